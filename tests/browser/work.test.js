// All of the learner's work moves between the terminal, `kvorum learn` and the static site, and a reset can be undone.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { control, hasPart, press, reachChallenge } from "./boards.js";
import { host, KVORUM, newFolder, staticSite, terminalIn } from "./programs.js";
import { folder, learn, open, record, violations } from "./served.js";
import { fixture, readStorage, writeStorage } from "./stored.js";

const site = await host(staticSite(folder));
after(site.close);

const CHALLENGE = "kvorum-challenges/power-failure.toml";
const RELEASED = fixture("storage-0db0bad0");

const go = (page, address) => page.goto(new URL(address, page.url()).href);
const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
const settled = (page) => page.evaluate(async () => (await window.kvorum.import("core/work/main.js")).settled());
const answerField = (page) => control(page, "textbox", "Your answer");

/** Splits an export into its answers and designs, and its work by key. Visiting a page adds the day's plan. */
const contents = (text) => {
  const attempts = text.split("\n").flatMap((line) => (line && JSON.parse(line).attempt) || []);
  const documents = new Map();
  for (const { item, answer } of attempts)
    if (item.startsWith("work/")) documents.set(item, (documents.get(item) ?? "") + answer);
  const work = [...documents.values()].map((it) => JSON.parse(it)).map(({ key, value }) => [key, value]);
  return { answers: attempts.filter(({ item }) => !/^(work|plan|reset)\//.test(item)), work: Object.fromEntries(work) };
};
const download = async (page, name = "Export progress") => {
  const [file] = await Promise.all([page.waitForEvent("download"), control(page, "button", name).click()]);
  return readFileSync(await file.path(), "utf8");
};
const upload = async (page, text, result) => {
  await page
    .locator("input[type=file]")
    .setInputFiles({ name: "a.jsonl", mimeType: "text/plain", buffer: Buffer.from(text) });
  await shows(page, "[role=status], [role=alert]", result);
};

const onPage = (title, address, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(address, { serviceWorkers: "block" });
    context.after(close);
    await body(page, context, wrong);
    assert.deepEqual(wrong, []);
  });

onPage(
  "one of each kind of work goes from the command to the static site and back",
  `${site.home}settings.html`,
  async (page) => {
    const [first, second] = [newFolder(), newFolder()];
    const [terminal, other] = [first, second].map(terminalIn);
    terminal("quiz --count 1 --seed 3", "1\n1 2\n4 3 2 1\n5 4 3 2 1\nok\n".repeat(9));
    for (const line of [
      "challenge start",
      "challenge answer replication",
      "challenge hint",
      "hunt start 1",
      "exercise start 2.1 --lang java",
      "exercise start 2.1 --lang python",
      "exercise hint",
    ])
      terminal(line);
    const code = readdirSync(first, { recursive: true, encoding: "utf8" }).filter((it) =>
      /\/(ring\.py|Ring\.java|[^/]*\.kv)$/.test(it),
    );
    assert.equal(code.length, 3);
    for (const file of code) writeFileSync(join(first, file), "# “Marmalade” <b>🍊</b>\n".repeat(200));
    terminal("challenge draw --lesson 2", "wal\n");
    terminal("interview --no-model --minutes 45", "No marmalade order may be lost.\n\n/stop\n");
    writeFileSync(join(first, "interviews/kv-1/design.toml"), RELEASED.interview.board.text);
    terminal("progress import -", RELEASED.exported.replace(/^(?!.*"design\/).*\n/gm, ""));
    const sent = terminal("progress export");
    assert.equal(Object.keys(contents(sent).work).length, 8);

    await control(page, "button", "Import progress").waitFor();
    const empty = await readStorage(page);
    await upload(page, sent.replace("Marmalade", "Marmelade"), /Nothing was imported[\s\S]*incomplete or was changed/);
    await upload(page, sent.replace(/.*\n$/, ""), "Nothing was imported, because a.jsonl is incomplete");
    await assert.rejects(
      page.evaluate(
        (text) => window.kvorum.modules["core/ledger.js"].ledger.upload(new Blob([text, "\n".repeat(32 << 20)])),
        sent,
      ),
      /larger than 32 MB/,
    );
    assert.deepEqual(await readStorage(page), empty);

    await upload(page, sent, /1 design.*1 challenge draft, 3 code files, 1 interview and 1 unfinished drawing/);
    other("progress import -", await download(page));
    assert.deepEqual(contents(other("progress export")), contents(sent));
    for (const file of [...code, "interviews/kv-1/design.toml"])
      assert.equal(readFileSync(join(second, file), "utf8"), readFileSync(join(first, file), "utf8"));

    await go(page, "challenges.html?challenge=power-failure");
    await hasPart(page, "Replication");
    await go(page, "drill.html");
    await shows(page, ".drill-task", "So far: Write-ahead log");
    await go(page, "exercises.html#2.1");
    await shows(page, ".editor", "<b>🍊</b>");
    await go(page, "interview.html?id=kv-1");
    await shows(page, ".talk .you", "No marmalade order");
    await answerField(page).fill("Nor a quince");
    await press(page, "Answer");
    await shows(page, ".talk .you", "Nor a quince");

    await go(page, "settings.html");
    terminal("progress import -", await download(page));
    assert.match(terminal("interview --export-prompt kv-1"), /marmalade[\s\S]*quince/);

    // Code that changed on one device replaces the other's. Code that changed on both is a conflict.
    const RING = "exercise/draft/ring";
    const ring = "kvorum-exercises/2.1-ring/ring.py";
    appendFileSync(join(second, ring), "# Sooner");
    const sooner = other("progress export");
    await upload(page, sooner, /Imported 1 code file\.\s*The import replaced 1 of your drafts/);
    assert.ok(Object.values(contents(await download(page)).work).some((it) => it.value === contents(sent).work[RING]));
    await page.getByText(/^Exercise 2\.1: /).click();
    await press(page, "Delete the other version");
    await shows(page, "[role=status]", "The other version was deleted");
    assert.equal(await page.getByText("Other versions", { exact: true }).count(), 0);
    appendFileSync(join(first, ring), "# Later");
    await upload(page, terminal("progress export"), "1 imported draft differs from yours");
    await page.getByText(/^Exercise 2\.1: /).click();
    assert.deepEqual(await violations(page), []);
    await press(page, "Use the other version");
    await shows(page, "[role=status]", "now uses the version that you chose");
    const { work } = contents(await download(page));
    assert.match(work[RING], /# Later$/);
    assert.ok(Object.values(work).some((it) => it.value === contents(sooner).work[RING]));
  },
);

onPage("the drafts of 0db0bad0 open, and come back after a reset", `${site.home}reference.html`, async (page) => {
  await page.clock.setSystemTime(RELEASED.saved_ms);
  await writeStorage(page, RELEASED);
  await page.evaluate(({ state, address }) => history.replaceState(state, "", address), RELEASED.drill);
  await page.reload();
  await shows(page, ".drill-task", /So far: .*ring/i);
  await go(page, "settings.html");
  await page.evaluate(() =>
    window.kvorum.modules["core/storage.js"].storage.set("interview/model", { key: "a secret" }),
  );
  await page.getByLabel("What to reset").selectOption("2");
  const backup = await download(page, "Reset");
  assert.doesNotMatch(backup, /a secret/);
  await page.evaluate(() => window.kvorum.modules["core/storage.js"].storage.remove("interview/model"));
  await press(page, "Reset lesson 2");
  await shows(
    page,
    ".work-reset [role=status]",
    /removed 1 code file and 1 unfinished drawing.*import kvorum-before-reset/,
  );
  await page.getByLabel("What to reset").selectOption("");
  const courseBackup = await download(page, "Reset");
  await press(page, "Reset the whole course");
  await shows(page, ".work-reset [role=status]", "You reset the whole course");
  const status = async () =>
    (await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/challenge-list", {}))).statuses[
      "power-failure"
    ];
  assert.equal(await status(), "new");
  assert.deepEqual(Object.keys(contents(await download(page)).work), [
    "exercise/draft/playground",
    "exercise/settings",
  ]);

  await upload(page, backup.replace(/^.*\n/, ""), /Skipped .*that a reset removed here/);
  assert.equal(await status(), "new");
  await upload(page, courseBackup, /The reset is undone.*Imported .*1 interview/);
  await upload(page, backup, /Imported .*1 unfinished drawing/);
  assert.deepEqual(contents(await download(page)), contents(backup));
  assert.equal(await status(), "passed");
  const { designs } = await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/designs", {}));
  assert.deepEqual(designs.map((it) => it.text).sort(), [RELEASED.designs[0].text, RELEASED.whiteboard.text].sort());
  for (const [anchor, { text, hints }] of Object.entries(RELEASED.exercises)) {
    await go(page, `exercises.html#${anchor}`);
    await shows(page, ".editor", text.trim().split("\n").at(-1));
    assert.deepEqual(await page.locator(".hints li").allTextContents(), hints);
  }
  await go(page, `challenges.html?challenge=${RELEASED.challenge.id}`);
  await hasPart(page, "Replication");
  await go(page, "interview.html?id=kv-1");
  assert.equal(await answerField(page).inputValue(), RELEASED.interview.answer);
  assert.equal(contents(backup).work["interview/draft/kv-1/board"], RELEASED.interview.board.text);

  // The work gets out even if the module that writes exports can't be loaded.
  await page.route("**/{plan,study}-*.bin", (route) => route.fulfill({ body: "" }));
  await go(page, "settings.html");
  assert.match(terminalIn(newFolder())("progress import -", await download(page)), /3 code files, 1 interview/);
});

onPage("the terminal and every port share one draft of a challenge", "reference.html", async (page, context, wrong) => {
  const [terminal, file] = [terminalIn(folder), join(folder, CHALLENGE)];
  terminal("challenge start");
  terminal("challenge answer WAL and checksums");
  const edited = readFileSync(file, "utf8");
  writeFileSync(file, "arrows = [");
  await go(page, "challenges.html?challenge=power-failure");
  await shows(page, ".store-challenge .refused", "Your draft can't be shown");
  assert.match(wrong.splice(0).join(), /^[^,]*status of 400[^,]*$/);
  writeFileSync(file, edited);
  await page.reload();
  await hasPart(page, "Checksums");
  await reachChallenge(page, "edited");
  await press(page, "Run my store");
  await reachChallenge(page, "passed");
  assert.match(terminal("challenge start power-failure"), /This design meets the goals so far/);
  terminal("challenge answer replication");
  await page.evaluate(() => dispatchEvent(new Event("focus")));
  await hasPart(page, "Replication");

  const { child, link } = await learn();
  context.after(() => child.kill());
  const other = await page.context().newPage();
  await other.goto(link);
  await go(other, "challenges.html?challenge=power-failure");
  await hasPart(other, "Replication");
  await go(other, "settings.html");
  await control(other, "button", "Reset").click();
  await press(other, "Reset lesson 1");
  await shows(other, ".work-reset [role=status]", "before-reset-1.jsonl");
  await page.reload();
  await reachChallenge(page, "failed");
  assert.equal(await page.locator('[data-part="replication"]').count(), 0);
});

onPage("Settings names what an export leaves out", "settings.html", async (page) => {
  terminalIn(folder)("project start");
  await download(page);
  await shows(page, "[role=status] li", "your project in kvorum-project");
});

onPage("the terminal and the browser share the place in a unit", "reference.html", async (page) => {
  const play = (input) => execFileSync(KVORUM, ["--db", record], { cwd: folder, input, encoding: "utf8" });
  // Teach me moves the challenge behind its explanation.
  assert.match(play("8\nt\nq\n"), /Fix the failure[\s\S]*Why replicate data/);
  const { units } = await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/path", {}));
  await go(page, units[7].href);
  await page.getByRole("heading", { name: /Why replicate data/ }).waitFor();
  await Promise.all([page.waitForResponse("**/work/swap"), page.keyboard.press("ArrowRight")]);
  const { hash } = new URL(page.url());
  const resumed = play("\nq\n");
  assert.match(resumed, /Unit 8, .*where you stopped[\s\S]*Fix the failure[\s\S]*t model answer/);
  assert.doesNotMatch(resumed, /Why replicate data/);
  await go(page, units[7].href);
  await page.waitForURL((url) => url.hash === hash);
});

onPage("kvorum learn moves the drafts that 0db0bad0 kept in the browser", "reference.html", async (page) => {
  await writeStorage(page, RELEASED);
  await go(page, "settings.html");
  await download(page);
  const { work } = contents(terminalIn(folder)("progress export"));
  const key = "challenge/double-charge/0";
  assert.deepEqual(work[key], Object.fromEntries(RELEASED.stores.values)[key]);
  assert.equal(work["interview/draft/kv-1/answer"], RELEASED.interview.answer);
  const { designs } = await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/designs", {}));
  assert.ok(designs.some((it) => it.text === RELEASED.whiteboard.text));
  assert.doesNotMatch(
    JSON.stringify(await readStorage(page)),
    /"(challenge\/double-charge\/0|whiteboard\/|kvorum-interview\/)/,
  );
});

onPage(
  "what is typed while the server is down is saved after a reload",
  "interview.html?scenario=cart",
  async (page, _, wrong) => {
    await press(page, "Start");
    await answerField(page).fill("Half");
    await settled(page);
    await page.route("**/work/swap", (route) => route.abort());
    await answerField(page).fill("Half an answer");
    await shows(page, ".iv-saved", "aren't saved yet");
    const address = page.url();
    await go(page, "reference.html");
    await page.unroute("**/work/swap");
    await page.goto(address);
    assert.equal(await answerField(page).inputValue(), "Half an answer");
    assert.ok(wrong.splice(0).every((it) => /ERR_FAILED/.test(it)));
  },
);
