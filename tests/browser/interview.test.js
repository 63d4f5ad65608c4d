// The mock interview's page, in the static site under a sub-path and under `kvorum learn`.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { addClaims, configure, example, fromMenu, source, typeFile } from "./boards.js";
import { host, KVORUM, kvorum, showProvisionalResults, staticSite } from "./programs.js";
import { findFaults } from "./scenes.js";
import { folder, learn, open, record, violations } from "./served.js";
import { deployments } from "./sweeps.js";

const site = await host(staticSite(folder));
after(site.close);

const DESKTOP = { viewport: { width: 1440, height: 900 } };
const LAPTOP = { viewport: { width: 1366, height: 650 } };
const PHONE = { viewport: { width: 360, height: 780 }, hasTouch: true, isMobile: true, colorScheme: "dark" };
const STATIC = `${site.home}interview.html`;
const SERVED = "interview.html";
/** The page allows a run this long. On a busy machine, one that searches for a fix takes over a minute. */
const STEP_MS_MAX = 300_000;
const LOSSY_CART = readFileSync(
  new URL("../../lessons/10-mock-interview/interview/cart/designs/latest.toml", import.meta.url),
  "utf8",
);
const FRESH = "get shows every acknowledged put";

const control = (page, role, name) => page.getByRole(role, { name, exact: true });
const field = (page) => control(page, "textbox", "Your answer");
/** Waits until the page is ready for the next action, and returns its step. */
const step = (page) =>
  page.locator('[data-app="interview"][data-busy="false"]').getAttribute("data-step", { timeout: STEP_MS_MAX });
const press = async (page, name) => {
  await control(page, "button", name).click();
  return step(page);
};
const start = async (page) => {
  await control(page, "button", "Start").click();
  await page.locator(".iv-room").waitFor();
};
const answer = async (page, text, button = "Answer") => {
  await field(page).fill(text);
  return press(page, button);
};
const end = async (page) => {
  await press(page, "End interview");
  assert.equal(await press(page, "End and see the report"), "over");
};
const askForFix = async (page, place) => {
  await page
    .locator(place)
    .getByRole("button", { name: /^Show a fix: / })
    .first()
    .click();
  await step(page);
};
const boardSettles = (page) => page.locator('.whiteboard:not(.is-read-only)[aria-busy="false"]').waitFor();
/** Checks the screen with axe-core, and checks that it doesn't scroll sideways. */
const isAccessible = async (page) => {
  assert.deepEqual(await violations(page, ["heading-order"]), []);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
};
/** Checks that a run's headline and its first failure are on screen, once its drawing has loaded. */
const showsVerdicts = async (page) => {
  await page.locator('.iv-results .whiteboard[aria-busy="false"]').waitFor();
  await page.waitForFunction(() =>
    [".iv-results > h2", ".iv-results .is-fails b"].every((selector) => {
      const part = document.querySelector(selector);
      const { x = 0, y = 0 } = part?.getBoundingClientRect() ?? {};
      return part?.contains(document.elementFromPoint(x + 8, y + 8));
    }),
  );
  assert.equal(await page.locator(".iv-results .wb-playback").count(), 0);
};
/** Moves on without answering, until the page reaches one of these steps. */
const skipTo = async (page, ...wanted) => {
  const buttons = { ask: "Next phase", mark: "Skip assessment", limit: "No" };
  for (let count = 0; count < 20 && !wanted.includes(await step(page)); count += 1)
    await press(page, buttons[await step(page)]);
  assert.ok(wanted.includes(await step(page)));
};

/** Gives this answer, worded a little differently each time, until the page shows `selector`. */
const talkUntil = async (page, selector, text) => {
  for (let count = 1; (await page.locator(selector).count()) === 0; count += 1) {
    assert.ok(count < 10, `${selector} never appeared`);
    await answer(page, `${text} That's point ${count}.`);
  }
};

/** Keeps each search from finishing, as a slow one would, until the returned function is called. */
const holdSearch = async (page) => {
  const gate = await page.evaluateHandle(() => {
    const [{ postMessage }, { fetch }, gate] = [Worker.prototype, window, { open() {} }];
    const opened = new Promise((open) => Object.assign(gate, { open }));
    Worker.prototype.postMessage = async function (message) {
      if (message.check === 1) await opened;
      postMessage.call(this, message);
    };
    window.fetch = async (address, options) => {
      if (`${options?.body}`.includes('"check":1,')) await opened;
      return fetch(address, options);
    };
    return gate;
  });
  return () => gate.evaluate((it) => it.open());
};

const onPage = (title, address, device, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(address, device);
    context.after(close);
    // Whether a question is asked during a search depends on its speed, so only the tests that hold a search get one.
    await showProvisionalResults(page, false);
    await page.addInitScript("window.kvorumSkipsProvisional = true");
    await body(page, wrong);
    assert.deepEqual(wrong, []);
  });

onPage(
  "static site: a Raft design is drawn, fails, is fixed, and gets a report that survives a reload",
  STATIC,
  DESKTOP,
  async (page) => {
    assert.equal(await control(page, "combobox", "Scenario").inputValue(), "kv");
    assert.match(await control(page, "combobox", "Level").innerText(), /^Junior or mid-level: .+\nSenior: .+\nStaff: /);
    await isAccessible(page);
    await start(page);
    assert.equal(await page.locator(".iv-phases li").count(), 7);
    await boardSettles(page);
    assert.equal(await page.locator("[data-box]").count(), 0);
    assert.doesNotMatch(await page.locator(".talk").innerText(), /Agreed so far/);
    assert.doesNotMatch(await page.locator(".iv-workspace").innerText(), /no acknowledged put is lost/);
    await answer(page, "How many users are there?", "Ask a question");
    await press(page, "I have no more questions");
    const points = page.locator(".is-strong").first().getByRole("checkbox");
    await points.first().check();
    assert.match(
      await page.locator(".is-strong .card-note").first().innerText(),
      /will list the points that you missed/,
    );
    await answer(page, "No acknowledged write may be lost, and I'd leave out transactions.");
    await page.reload();
    await step(page);
    assert.deepEqual(await points.evaluateAll((all) => all.map((it) => it.checked)), [true, false, false]);
    await isAccessible(page);

    const numbers = page.locator(".iv-fields input");
    await numbers.first().fill("plenty");
    await press(page, "Check my estimates");
    assert.match(await page.locator(".iv-feedback [role=alert]").innerText(), /reads/i);
    assert.equal(await numbers.first().inputValue(), "plenty");
    await numbers.first().fill("3");
    await numbers.last().fill("90");
    await isAccessible(page);
    await press(page, "Check my estimates");
    assert.match(await page.locator(".talk .checked li").first().innerText(), /^Off[\s\S]*You said 3/);
    assert.match(await page.locator(".iv-feedback").innerText(), /Close estimates: 1 of 5/);
    await press(page, "Go back");
    await press(page, "Requirements");
    await answer(page, "Range scans are out of scope.");
    assert.match(await page.locator(".talk .interviewer").last().innerText(), /What's the API/);
    assert.equal(await answer(page, "Get, put and delete, with versions."), "design");

    assert.equal(await press(page, "Submit design"), "design");
    assert.match(await page.locator(".iv-feedback [role=alert]").innerText(), /isn't complete/);
    for (const kind of ["client", "store"]) await press(page, `Add ${kind}`);
    await page.getByText("The store has no parts yet").waitFor();
    await press(page, "Open the store");
    await control(page, "textbox", "Add a part").fill("Raft per partition");
    await page.keyboard.press("Enter");
    await page.locator("[data-seat]", { hasText: "leader" }).first().waitFor();
    assert.equal(await press(page, "Submit design"), "design");
    assert.match(await page.locator(".iv-feedback").innerText(), /How many nodes/);
    assert.equal(await page.getByText("ready to submit").isVisible(), false);
    assert.equal(await page.locator(":focus").getAttribute("data-setting"), "nodes");
    await page.setViewportSize({ width: 390, height: 664 });
    const [nodes, settings] = await Promise.all(
      ['[data-setting="nodes"]', ".wb-inspector-body"].map((it) => page.locator(it).boundingBox()),
    );
    assert.ok(nodes.y >= settings.y && nodes.y + nodes.height <= settings.y + settings.height, "a phone hides Nodes");
    await page.setViewportSize(DESKTOP.viewport);
    await configure(page, "store", "nodes", "57");
    await page.getByText("ready to submit").waitFor();
    await typeFile(page, (await source(page)).replace("parts = ", 'read = "replica", parts = '));
    await addClaims(page, "no acknowledged put is lost", "no put is refused by the majority", FRESH);
    await isAccessible(page);
    assert.notEqual(await press(page, "Submit design"), "design");
    await answer(page, "A partition map says which group has the key.");
    await answer(page, "The leader commits once a majority has the entry.");
    assert.match(await page.locator(".talk .interviewer").last().innerText(), /go deep on consistency/);
    assert.equal(await press(page, "Next phase"), "run");

    assert.equal(await page.locator(".iv-question :checked").count(), 0);
    assert.equal(await press(page, "Run my design"), "run");
    assert.match(await page.locator(".iv-feedback").innerText(), /1 prediction blank/);
    for (const question of await page.locator(".iv-question").all()) await question.getByRole("radio").first().check();
    await isAccessible(page);
    const release = await holdSearch(page);
    await control(page, "button", "Run my design").click();
    assert.equal(await press(page, "Cancel"), "run");
    await release();
    assert.equal(await press(page, "Run my design"), "ask");

    const fallen = page.locator(".iv-claim.is-fails").first();
    assert.match(await fallen.textContent(), new RegExp(`${FRESH}[\\s\\S]*\\d+ runs? tried`, "i"));
    assert.equal(await page.locator(".iv-cure").count(), 0, "the fix must wait for the candidate's explanation");
    await fallen.getByRole("button", { name: /^Play the counterexample/ }).click();
    await control(page, "button", "Skip to the result").click();
    assert.match(await page.locator(".wb-verdict").innerText(), /The claim fails/);
    assert.equal(await page.locator(".open-store .scene-shelf").count(), 3);
    await isAccessible(page);

    assert.equal(await answer(page, "A follower can lag, so reads must go to the leader."), "mend");
    await isAccessible(page);
    assert.equal(await press(page, "Run it again"), "mend");
    await askForFix(page, ".iv-task");
    await page.getByRole("button", { name: /^Apply this fix: / }).click();
    await step(page);
    await press(page, "Run it again");
    assert.equal(await page.locator(".iv-results > h2").innerText(), "Run 2 · All 18 hold.");

    // The twist makes the unchanged design fail under load, and its row links to that run.
    while (!/requirement changes/.test(await page.locator(".talk .interviewer").last().innerText()))
      await answer(page, "Reads go through the leader now.");
    assert.equal(await answer(page, "I think that this is enough."), "mend");
    await page.locator('.iv-board-place [data-box="client"]', { hasText: /1\.7\d?M requests/ }).waitFor();
    await press(page, "Keep my design");
    const row = page.locator(".iv-results .iv-claim", { hasText: "Keeps up while a zone is down" }).first();
    assert.match(await row.innerText(), /Fails/);
    await isAccessible(page);
    const chart = await page.context().newPage();
    await chart.goto(await row.getByRole("link").evaluate((link) => link.href));
    await chart.locator(".wb-figure").first().click();
    await chart
      .getByText(/The bottleneck is the CPU/)
      .first()
      .waitFor();
    await chart.close();
    assert.equal(await press(page, "Keep my design"), "ask");
    await answer(page, "Each partition is a Raft group.");
    assert.equal(await answer(page, "The leader of a hot partition is the limit."), "mark");
    await page.locator(".is-strong").last().getByRole("checkbox").first().waitFor();
    assert.equal(await press(page, "See the report"), "over");

    await control(page, "heading", "What to practice").waitFor();
    assert.match(
      await page.locator(".iv-report").innerText(),
      /Your first design failed 1 of 18 checks. You applied a fix that Kvorum showed. The last run, after a twist.* of 18 fail.*Your store.*What to practice.*What you asked about.*Close enough: 1 of 5.*In the last of them, 18 of 18 checks held.*fixed it after a hint.*you ticked 1 of 3 points/s,
    );
    assert.equal(await page.locator(":is(.iv-verdict, .iv-points)").count(), 0, "only a reader gives scores");
    const api = page.locator('[data-dimension="api"]');
    await api.locator("> summary").click();
    assert.match(await api.locator(".iv-compare").innerText(), /with versions[\s\S]*Model answer/);
    await isAccessible(page);
    await api.getByRole("checkbox").first().check();
    await api.getByRole("button", { name: "Save assessment" }).click();
    await control(page, "heading", "Your own scores").waitFor();
    await page.getByText("Add a friend's scores").click();
    for (const level of await page.getByRole("radio", { name: /^3\. / }).all()) await level.check();
    await press(page, "Save these scores");
    await page.locator(".iv-verdict", { hasText: /Verdict from a friend: hire.*the design failed/ }).waitFor();
    const sources = await page.locator(".iv-source").allInnerTexts();
    assert.deepEqual(sources, [...Array(8).fill("Assessed by a friend"), "Self-assessed"]);
    assert.equal(await page.locator(".iv-fixes > li").count(), 3);
    assert.match(await page.locator(".iv-unit").first().getAttribute("href"), /^\d\d-.*\.html#unit-/);
    const report = () => page.locator(":is(.iv-verdict, .iv-score)").allInnerTexts();
    const before = await report();

    await page.reload();
    assert.equal(await step(page), "over");
    assert.deepEqual(await report(), before);
    await control(page, "link", "All interviews").click();
    await page.locator(".iv-past").waitFor();
    await isAccessible(page);
    await page.getByRole("link", { name: /^Open report/ }).click();
    await page.locator(".iv-store .open-store [data-seat]").first().waitFor();
    assert.deepEqual(await report(), before);
    await isAccessible(page);
    const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Download")]);
    assert.match(readFileSync(await download.path(), "utf8"), /A follower can lag/);
    const items = await page.evaluate(async () =>
      (await window.kvorum.modules["core/ledger.js"].ledger.read()).map(({ item }) => item),
    );
    assert.ok(items.includes("interview/kv/api"), "the scores must reach the progress page");
    assert.ok(items.filter((it) => it.startsWith("assigned/")).length >= 3);
    assert.ok(items.filter((it) => /^unit\/.*\/assigned$/.test(it)).length >= 3, "the units must reach Review");
  },
);

for (const [mode, address] of Object.entries({ "static site": STATIC, "kvorum learn": SERVED }))
  onPage(
    `${mode}: drafts survive a pause, a reload and a second tab`,
    `${address}?scenario=cart&phase=requirements`,
    DESKTOP,
    async (page) => {
      await start(page);
      assert.match(await page.locator(".iv-title").innerText(), /cart[\s\S]*drill/i);
      await field(page).fill("Half");
      await press(page, "Add cache");
      await boardSettles(page);
      await press(page, "Pause");
      assert.match(await page.getByRole("timer").innerText(), /Paused/);
      await field(page).pressSequentially(" an");
      await press(page, "Resume");
      await field(page).pressSequentially(" answer");
      await page.reload();
      assert.equal(await field(page).inputValue(), "Half an answer");
      await page.locator('[data-box="cache"]').waitFor();
      await page.getByText("Everything is saved").waitFor();

      const second = await page.context().newPage();
      await second.goto(page.url());
      assert.equal(await field(second).inputValue(), "Half an answer");
      await press(second, "Add client");
      await page.locator('[data-box="client"]').waitFor();
      await press(second, "Answer");
      await page.locator(".talk .you", { hasText: "Half an answer" }).waitFor();
      assert.equal(await field(page).inputValue(), "");
      await second.close();

      await skipTo(page, "mark");
      assert.equal(await press(page, "Save assessment"), "mark", "saving no ticks needs a confirmation");
      await page.locator(".iv-review input").nth(1).check();
      await page.reload();
      assert.ok(await page.locator(".iv-review input").nth(1).isChecked());
      assert.equal(await press(page, "Save assessment"), "over");
      await page.locator('.iv-report [data-box="client"]').waitFor();
    },
  );

onPage("an interview moves between the terminal and the page", SERVED, DESKTOP, async (page) => {
  const terminal = (input, ...options) => {
    const { status, stderr } = spawnSync(KVORUM, ["interview", "--plain", "--db", record, ...options], {
      input,
      cwd: folder,
      encoding: "utf8",
    });
    assert.equal(status, 0, stderr);
  };
  terminal("A lock must have one holder.\n\n/stop\n", "--new", "--scenario", "locks", "--minutes", "45");
  await page.reload();
  await page.getByRole("link", { name: /^Continue: .*locks/i }).click();
  await page.locator(".talk .you", { hasText: "A lock must have one holder." }).waitFor();

  // An answer must not be recorded for a question that the page never showed.
  await field(page).fill("Typed in the page.");
  terminal("Typed in the terminal.\n\n/stop\n", "--open", "locks-1");
  await press(page, "Answer");
  assert.match(await page.locator(".iv-feedback").innerText(), /moved on in another tab or in the terminal/);
  assert.deepEqual(await page.locator(".talk .you p").allInnerTexts(), [
    "A lock must have one holder.",
    "Typed in the terminal.",
  ]);
  assert.equal(await page.locator(".iv-composer textarea").inputValue(), "Typed in the page.");

  await press(page, "End interview");
  await isAccessible(page);
  await press(page, "Keep going");
  await end(page);
  await control(page, "heading", "What to practice").waitFor();
  assert.match(kvorum("interview", "--db", record, "--open", "locks-1"), /What to practice/);
});

onPage(
  "an imported drawing gets the questions about its store",
  `${SERVED}?scenario=cart&phase=failures`,
  LAPTOP,
  async (page) => {
    await start(page);
    await boardSettles(page);
    await fromMenu(page, "Import…");
    await control(page, "textbox", "Drawing to import").fill("graph LR\nUsers --> API --> db[(Cassandra N=3, W=1)]");
    await control(page, "button", "Import").click();
    const review = control(page, "region", "Review");
    const confirm = async () => {
      await review.getByRole("button", { name: "Confirm" }).click();
      await boardSettles(page);
    };
    await review.getByRole("checkbox", { name: /^Cassandra/ }).check();
    for (let question = 0; question < 3; question++) await confirm();
    await review.locator('[data-answer="db.read"]').getByRole("radio", { name: "2" }).click();
    await isAccessible(page);
    await confirm();
    assert.ok(await review.isHidden());
    const file = await source(page);
    assert.match(file, /scenario = "cart"[\s\S]*read = 2, replication = 3, write = 1/);
    assert.doesNotMatch(file, /\[review\]|\[workload\]/);
    assert.equal(await press(page, "Submit design"), "ask");
  },
);

onPage(
  "on a phone, a design file is pasted, changed, run and kept",
  `${SERVED}?scenario=cart&phase=failures`,
  PHONE,
  async (page) => {
    await control(page, "button", "Start").waitFor();
    await isAccessible(page);
    await start(page);
    await typeFile(page, LOSSY_CART);
    assert.match(await page.locator(".wb-canvas").textContent(), /9 nodes/);
    await isAccessible(page);
    assert.equal(await press(page, "Submit design"), "run");

    // The run must not silently test something other than the board.
    await fromMenu(page, "Add a note");
    await press(page, "Close settings");
    await press(page, "Run my design");
    assert.match(await page.locator(".iv-feedback [role=alert]").innerText(), /Submit or discard/);
    await press(page, "Discard changes");
    await press(page, "Run my design");
    await isAccessible(page);
    await press(page, "Run my design");
    await showsVerdicts(page);
    await press(page, "Play the counterexample: no acknowledged add is lost");
    await control(page, "region", "Playback").waitFor();
    await isAccessible(page);
    assert.equal(await page.locator(".iv-cure").count(), 0);
    assert.equal(await press(page, "Skip question"), "mend");
    await isAccessible(page);
    assert.equal(await page.locator(".iv-cure").count(), 0, "a fix must wait for a request");
    await press(page, "Results");
    await askForFix(page, ".iv-results");
    await page.locator(".iv-results .iv-cure").first().waitFor();
    assert.ok((await page.locator(".iv-cure").count()) > 0);
    await press(page, "Keep my design");
    await skipTo(page, "mark");
    await isAccessible(page);
    await skipTo(page, "over");
    assert.match(await page.locator(".iv-report").innerText(), /The design ran once.*Failed:/s);
    await page.getByText("Show every check of the last run").click();
    await page.locator(".iv-results .whiteboard").waitFor();
    await isAccessible(page);
  },
);

onPage(
  "an unclear question gets topics, and prompts are read aloud only on request",
  `${SERVED}?phase=requirements`,
  DESKTOP,
  async (page) => {
    await page.evaluate("window.spoken = []; speechSynthesis.speak = ({ text }) => spoken.push(text); 0");
    const spoken = () => page.evaluate("spoken.splice(0).join(' ')");
    const lastLine = () => page.locator(".talk .interviewer p").last().innerText();
    await start(page);
    assert.equal(await spoken(), "");
    await control(page, "checkbox", "Read aloud").check();
    assert.equal(await spoken(), await lastLine());

    await answer(page, "How big?", "Ask a question");
    await isAccessible(page);
    await spoken();
    await control(page, "group", "Closest topics").getByRole("button").first().click();
    await step(page);
    assert.match(await page.locator(".talk .you p").last().innerText(), /^What about /);
    assert.equal(await spoken(), await lastLine());

    await page.addInitScript("Object.defineProperty(window, 'speechSynthesis', { value: undefined })");
    await page.reload();
    await field(page).fill("It works without speech.");
    await field(page).press("Control+Enter");
    await page.locator(".talk .you", { hasText: "It works without speech." }).waitFor();
    assert.equal(await control(page, "checkbox", "Read aloud").count(), 0);
  },
);

onPage(
  "the candidate talks and gets hints with the whiteboard in view",
  `${SERVED}?phase=high-level`,
  PHONE,
  async (page) => {
    const manual = page.getByText("The interview has the seven phases");
    assert.equal(await manual.isVisible(), false);
    await page.locator("#how-it-works > summary").click();
    assert.equal(await manual.isVisible(), true);
    await start(page);
    assert.equal(await step(page), "design");
    await press(page, "More chat");
    assert.equal(await press(page, "Get a hint"), "design");
    await press(page, "Less chat");
    assert.match(
      await page.locator(".talk .interviewer p").last().innerText(),
      /^Hint 1 of 3: Go through the requirements/,
    );
    for (const size of [
      { width: 1366, height: 650 },
      { width: 390, height: 664 },
    ]) {
      await page.setViewportSize(size);
      await control(page, "textbox", "Your message").fill("What's the latency target?");
      assert.equal(await press(page, "Say"), "design");
      assert.match(await page.locator(".talk .interviewer p").last().innerText(), /10 ms/);
      await page.locator(".iv-room").evaluate((room) => room.scrollIntoView({ block: "end", behavior: "instant" }));
      for (const part of [".talk", ".iv-composer", ".whiteboard", ".iv-actions"]) {
        const { y, height } = await page.locator(part).boundingBox();
        assert.ok(y >= 0 && y + height <= size.height + 1, `${part} is in view at a width of ${size.width}`);
      }
    }
    for (const kind of ["client", "store"]) await press(page, `Add ${kind}`);
    await page.locator(".talk").waitFor({ state: "hidden" });
    assert.ok(
      (await page.locator(".whiteboard").boundingBox()).height > 480,
      "drawing takes the space of the read lines",
    );
    await control(page, "textbox", "Your message").fill("How big is a value?");
    await press(page, "Say");
    assert.ok(await page.locator(".talk").isVisible());
    await isAccessible(page);
  },
);

onPage("hints reach the report, and silence can't be ticked", `${SERVED}?phase=api`, PHONE, async (page) => {
  await start(page);
  await press(page, "Get a hint");
  await answer(page, "Another hint, please");
  assert.match(await page.locator(".talk .interviewer p").last().innerText(), /^Hint 2 of 2/);
  await isAccessible(page);
  await skipTo(page, "mark");
  assert.equal(await page.locator(".iv-review input:enabled").count(), 0);
  await isAccessible(page);
  assert.equal(await press(page, "Continue"), "over");
  assert.match(await page.locator(".iv-report").innerText(), /Hints that you used.*Hint 2 of 2/s);
  assert.equal(await page.locator(".iv-points").count(), 0);
  await isAccessible(page);
  if (!process.env.SCREENS) return;
  for (const colorScheme of /** @type {const} */ (["dark", "light"])) {
    await page.emulateMedia({ colorScheme });
    await page.reload();
    await step(page);
    await page.screenshot({ path: join(process.env.SCREENS, `interview-report-${colorScheme}.png`), fullPage: true });
  }
});

onPage(
  "answers and a pasted reply stay text in the conversation, the report and its file",
  `${SERVED}?phase=api`,
  DESKTOP,
  async (page, wrong) => {
    const typed = "A cart is a Map<String, Item>. <img src=x onerror=alert(1)> I leave out *payment* &amp; [tax](x).";
    await start(page);
    await answer(page, "A long answer.\n".repeat(40).trim());
    assert.ok(await page.locator(".talk").evaluate((talk) => talk.scrollHeight > talk.clientHeight));
    await isAccessible(page);
    // Ending the interview submits what was typed.
    await field(page).fill(typed);
    await end(page);
    await page.getByText("Show the transcript").click();
    assert.equal(await page.locator(".iv-transcript .you p").last().innerText(), typed);
    assert.ok((await page.locator(".iv-transcript .is-strong li").count()) >= 2);

    const paste = (text) =>
      control(page, "textbox", "The assistant's reply")
        .fill(text)
        .then(() => press(page, "Add the reply"));
    await paste("I'd give it a 4.");
    await page.getByRole("alert").getByText("no JSON block").waitFor();
    await paste(
      JSON.stringify({ scores: [{ dimension: "api", quote: typed, comment: typed, score: 2 }], practice: [typed] }),
    );
    await page.getByText("added to the report: 1 of 1").waitFor();
    // The browser logs the one rejected request.
    assert.match(wrong.shift(), /status of 422/);
    assert.match(await page.locator(".iv-source").innerText(), /model-labeled/);
    assert.equal(await page.locator(".iv-comments li").innerText(), typed);
    await isAccessible(page);
    assert.equal(await page.locator("main img").count(), 0);

    // mdBook renders the report as CommonMark.
    const book = join(folder, "report");
    mkdirSync(join(book, "src"), { recursive: true });
    writeFileSync(join(book, "book.toml"), "[book]\n");
    writeFileSync(join(book, "src/SUMMARY.md"), "- [Report](verdict.md)\n");
    copyFileSync(await page.locator(".iv-report > p > code").innerText(), join(book, "src/verdict.md"));
    kvorum("book", "build", "--book", book, "--out", join(book, "site"));
    await page.goto(pathToFileURL(join(book, "site/verdict.html")).href);
    assert.equal(await page.locator("main :is(img, em, a[href='x'])").count(), 0);
    assert.ok((await page.locator("main").innerText()).includes(typed));
  },
);

onPage(
  "a hook can speak and score, and the interview goes on if it fails or hangs",
  `${SERVED}?phase=api`,
  DESKTOP,
  async (page) => {
    await control(page, "button", "Start").waitFor();
    await page.evaluate(() => {
      const model = "test-model";
      const { hooks } = window.kvorum.modules["pages/interview/main.js"];
      /** @param {object} reply */
      const outcomeOf = (reply) => ({ kind: "reply", text: JSON.stringify(reply) });
      hooks.isActive = () => true;
      hooks.afterSpeech = async (context, { text }) => {
        if (text === "Fail?") throw new Error("the model is down");
        if (text === "Hang?") await new Promise(() => {});
        await context.call("model-turn", {
          model,
          outcome: outcomeOf({ question: "Why does each value need a version?" }),
        });
      };
      const outcome = outcomeOf({ score: 2, quote: "Get and put with versions.", reason: "No errors." });
      hooks.beforeAssessment = (context, { dimension }) => context.call("model-turn", { model, dimension, outcome });
    });
    await start(page);
    assert.equal(await answer(page, "Fail?", "Ask a question"), "ask");
    assert.match(await page.locator(".iv-feedback").innerText(), /The model is down/);
    await field(page).fill("Hang?");
    await control(page, "button", "Ask a question").click();
    assert.equal(await press(page, "Continue without the model"), "ask");
    await answer(page, "Get and put with versions.");
    assert.match(await page.locator(".talk .interviewer").last().innerText(), /test-model[\s\S]*need a version\?/);
    await skipTo(page, "mark");
    assert.equal(await page.locator(".iv-task .iv-source").innerText(), "Assessed by test-model");
  },
);

onPage(
  "a wrong address or an overlong answer says what to do and loses nothing",
  `${STATIC}?id=kv-9`,
  DESKTOP,
  async (page) => {
    assert.match(await page.getByRole("alert").innerText(), /no interview 'kv-9'/);
    await page.goto(`${STATIC}?phase=lunch`);
    await page.getByText('There is no choice "lunch" for phase').waitFor();
    await start(page);
    const tooLong = "word ".repeat(14_000);
    await answer(page, tooLong);
    assert.match(await page.locator(".iv-feedback [role=alert]").innerText(), /too long/);
    assert.equal(await field(page).inputValue(), tooLong);
    await page.goBack();
    await page.getByRole("link", { name: /^Continue: / }).waitFor();
  },
);

onPage(
  "interviews from version 0.1.0 open, and a report prints without its controls",
  SERVED,
  DESKTOP,
  async (page) => {
    const ids = ["cart-1", "cart-2", "locks-1"];
    for (const id of ids) {
      const fixture = new URL(`../../practice/course/tests/fixtures/interviews-0.1.0/${id}`, import.meta.url);
      cpSync(fixture, join(folder, "interviews", `${id}00`), { recursive: true });
    }
    for (const id of ids.toReversed()) {
      await page.goto(new URL(`?id=${id}00`, page.url()).href);
      await page.locator(".whiteboard, .iv-report:not(:has(.iv-store))").first().waitFor();
      await isAccessible(page);
      assert.equal(await page.locator(".refused:not(:empty)").count(), 0);
    }
    assert.match(await page.locator(".iv-source").first().innerText(), /keyword match, earlier version/i);
    await page.evaluate("dispatchEvent(new Event('beforeprint'))");
    await page.emulateMedia({ media: "print" });
    assert.ok(await page.locator(".iv-transcript .you").first().isVisible());
    assert.equal(await page.locator("main button:visible").count(), 0);
  },
);

onPage(
  "on a small phone, a button leads from a strong answer to the next question's choices",
  `${SERVED}?scenario=shortener&phase=api`,
  { ...PHONE, viewport: { width: 390, height: 664 } },
  async (page) => {
    await start(page);
    await answer(page, "One call creates a link, and another one resolves it.");
    const [strong, conversation] = await Promise.all(
      [".is-strong", ".talk"].map((it) => page.locator(it).boundingBox()),
    );
    assert.ok(Math.abs(strong.y - conversation.y) <= 1, "the strong answer must be read first");
    await press(page, "Go on");
    // A button that is narrower than the conversation would hide a part of a line.
    const cue = await control(page, "button", "Show the choices").boundingBox();
    assert.equal(cue.width, (await page.locator(".talk").boundingBox()).width);
    await press(page, "Show the choices");
    await control(page, "button", "Show the choices").waitFor({ state: "hidden" });
    const talk = await page.locator(".talk").boundingBox();
    for (const radio of await page.getByRole("radio").all()) {
      const { y, height } = await radio.boundingBox();
      assert.ok(y >= talk.y && y + height <= talk.y + talk.height);
    }
    await end(page);
  },
);

onPage(
  "a puzzle keeps its moves across a reload, and the interviewer judges them",
  `${SERVED}?scenario=locks&phase=deep-dive`,
  LAPTOP,
  async (page) => {
    const scenarios = control(page, "combobox", "Scenario");
    await scenarios.waitFor();
    const first = await scenarios.locator("> option").evaluateAll((all) => all.map((it) => it.value));
    assert.deepEqual(first, ["kv", "cache", "cart", "locks"]);
    await start(page);
    await answer(page, "The leader commits once a majority has the entry.");
    const settles = () => page.locator('.puzzle[aria-busy="false"]').waitFor();
    const move = async (node, label) => {
      if (node) await page.locator(".puzzle [data-seat]", { has: page.getByText(node, { exact: true }) }).click();
      await page.locator(".puzzle-offers button", { hasText: label }).click();
      await settles();
    };
    await press(page, "Show it on the store");
    await settles();
    const measure = (part) => page.locator(`.puzzle-sheet ${part}`).boundingBox();
    const [offers, stage] = [await measure(".puzzle-offers"), await measure(".challenge-stage")];
    assert.ok(stage.y + stage.height >= LAPTOP.viewport.height - 1 && (await measure("[role=timer]")));
    await move("B", "Crash");
    assert.deepEqual(await measure(".puzzle-offers"), offers);
    await move("C", "Crash");
    await page.reload();
    await press(page, "Show it on the store");
    await settles();
    assert.equal(await page.locator(".puzzle-trail li").count(), 2);
    await move("A", "Put");
    await move("B", "Restart");
    await move("", "Wait");
    await move("A", "Get");
    await press(page, "Continue");
    assert.match(await page.locator(".talk").innerText(), /in 6 moves and without a hint/);
    await isAccessible(page);
    await end(page);
  },
);

const QUEUED = `scenario = "kv"
claims = ["read-your-writes"]
arrows = ["users -> queue -> worker -> db", "users -> db"]
boxes = { users = {}, queue = {}, worker = {}, db = {} }
`;

onPage(
  "a graph is submitted, and its counterexample plays on its own boxes",
  `${SERVED}?scenario=kv`,
  DESKTOP,
  async (page) => {
    await start(page);
    await boardSettles(page);
    await typeFile(page, QUEUED);
    await skipTo(page, "design");
    await press(page, "Submit design");
    await skipTo(page, "run");
    for (const question of await page.locator(".iv-question").all()) await question.getByRole("radio").first().check();
    await press(page, "Run my design");
    await press(page, "Play the counterexample: read-your-writes");
    await page.locator(".wb-playback", { hasText: 'Counterexample to "Read-your-writes"' }).waitFor();
    await press(page, "Next step");
    await press(page, "Next step");
    await page.locator('.is-playing [data-box="queue"][data-state="active"]').waitFor();
    await press(page, "Skip to the result");
    assert.match(await page.locator(".wb-verdict").innerText(), /The claim fails/);
    await isAccessible(page);
    await end(page);
  },
);

onPage(
  "the candidate predicts a run, watches it, and finds that moment in the report",
  `${STATIC}?scenario=cart`,
  DESKTOP,
  async (page) => {
    await start(page);
    await skipTo(page, "design");
    await typeFile(
      page,
      `scenario = "cart"\narrows = ["users -> api -> db"]\nboxes = { users = {}, api = { nodes = 9 }, db = { nodes = 60 } }`,
    );
    await press(page, "Submit design");
    assert.match(await page.locator(".talk .interviewer").last().innerText(), /For add.*api.*Is that right/s);
    await press(page, "Yes, that's right");
    assert.match(await page.locator(".talk .interviewer").last().innerText(), /How does it work inside/);
    await talkUntil(page, ".iv-board-question", "It has a hash ring, three replicas and quorums.");
    await control(page, "radio", "The clients on both sides").check();
    await page.reload();
    assert.ok(await control(page, "radio", "The clients on both sides").isChecked());
    await isAccessible(page);
    await press(page, "Answer");
    assert.match(await page.locator(".is-result").innerText(), /Wrong.*the answer is "Only the clients on the larger/s);
    const run = page.locator(".iv-answer-run");
    await run.getByRole("button", { name: "Skip to the result" }).click();
    assert.equal(await run.locator(".wb-playback h2").innerText(), "Example for the question");
    assert.equal(await run.locator(".wb-verdict").textContent(), "");
    await isAccessible(page);
    await end(page);
    await page.getByText("Show the model answer's drawing").click();
    await page.locator('details [data-box="store"]').waitFor();
    const fix = page.locator(".iv-fixes > li", { hasText: "Decide who is served during a network partition" });
    await fix.getByRole("button", { name: /^See the moment/ }).click();
    assert.match(await page.locator(".iv-line:focus").innerText(), /cuts one zone off/);
    await fix.getByRole("link", { name: /^Challenge/ }).click();
    await page.waitForURL(/#challenge-accept-writes$/);
  },
);

// The first run has a slow disk, and the second a zone outage that nothing detects.
for (const { conflict, gossip, claim, said } of [
  {
    conflict: "lww",
    gossip: true,
    claim: "no add is refused",
    said: /The request fails .*\. This check doesn't require every attempt to succeed/,
  },
  {
    conflict: "orset",
    gossip: false,
    claim: "no acknowledged add is lost",
    said: /n\d sends the write to .*The message from n\d to n\d is lost, because n\d is down/,
  },
])
  onPage(
    `on a phone, a drill states its problem first, and a run with ${conflict} hides neither a node nor the End button`,
    `${SERVED}?scenario=cart&phase=failures`,
    { ...PHONE, viewport: { width: 390, height: 664 } },
    async (page) => {
      await start(page);
      await boardSettles(page);
      const [talk, problem] = await Promise.all([".talk", ".iv-brief h2"].map((it) => page.locator(it).boundingBox()));
      assert.ok(problem.y >= talk.y - 1 && problem.y < talk.y + talk.height);
      const prompt = await page.locator(".iv-brief p").first().boundingBox();
      assert.ok(prompt.y + prompt.height <= talk.y + talk.height);
      await typeFile(page, LOSSY_CART.replace('"lww"', `"${conflict}"\ngossip = ${gossip}`));
      await press(page, "Submit design");
      for (const question of await page.locator(".iv-question").all())
        await question.getByRole("radio").first().check();
      await press(page, "Run my design");
      await press(page, `Play: ${claim}`);
      await page.locator(".wb-playback", { hasText: "A passing run" }).waitFor();
      const captions = [];
      while ((await page.locator(".is-at-end").count()) === 0) {
        captions.push(await page.locator(".wb-caption").innerText());
        assert.deepEqual(await page.locator(".iv-results .scene").evaluate(findFaults), [], captions.at(-1));
        await press(page, "Next step");
      }
      assert.match(captions.join(), said);
      assert.doesNotMatch(captions.join(), /“(replay|hinted)”/);
      for (const part of [".os-run", ".wb-playback-text"])
        assert.ok(
          await page.locator(`.iv-results ${part}`).evaluate((it) => it.scrollHeight <= it.clientHeight + 1),
          part,
        );
      await page
        .locator(".iv-results .whiteboard")
        .evaluate((it) => scrollBy({ top: it.getBoundingClientRect().top, behavior: "instant" }));
      const isOnTop = (button) => {
        const { x, y, width, height } = button.getBoundingClientRect();
        return document.elementFromPoint(x + width / 2, y + height / 2) === button;
      };
      assert.ok(await control(page, "button", "End interview").evaluate(isOnTop));
      await isAccessible(page);
      await end(page);
    },
  );

onPage(
  "a Raft log without fsync isn't drawn as if it had survived a power failure",
  `${STATIC}?scenario=kv`,
  LAPTOP,
  async (page) => {
    await start(page);
    await skipTo(page, "design");
    const store = `db = { architecture = "raft", nodes = 57, durability = "memory" }`;
    await typeFile(page, `scenario = "kv"\narrows = ["users -> db"]\nboxes = { users = {}, ${store} }`);
    await press(page, "Submit design");
    await talkUntil(page, ".iv-board-question", "The leader commits once a majority has the entry.");
    await page.getByRole("radio").first().check();
    await answer(page, "A majority is enough.");
    await press(page, "Watch the run");
    const run = page.locator(".iv-answer-run");
    await run.locator(".scene [data-seat]").first().waitFor();
    const caption = run.locator(".wb-caption");
    while (!/loses power/.test(await caption.innerText())) await run.getByRole("button", { name: "Next step" }).click();
    await run.getByRole("button", { name: "Skip to the result" }).click();
    assert.doesNotMatch(
      (await run.locator(".scene :is([data-seat], .scene-chip:not(.is-struck))").allTextContents()).join(),
      /v2/,
    );
    await end(page);
  },
);

onPage("the estimates don't mention a whiteboard that they hide", `${SERVED}?scenario=cart`, LAPTOP, async (page) => {
  await start(page);
  const advice = page.getByText("What to put on the whiteboard");
  await advice.waitFor();
  await press(page, "Next phase");
  await control(page, "heading", "Your estimates").waitFor();
  assert.ok(await advice.isHidden());
  await press(page, "Skip the estimates");
  await skipTo(page, "design");
  await isAccessible(page);
  await end(page);
});

onPage("on a laptop, the open store shows all of its parts", `${SERVED}?phase=high-level`, LAPTOP, async (page) => {
  await start(page);
  await boardSettles(page);
  const [parts] = example("key-value-store").match(/^parts = \[[^\]]*\]/m) ?? [];
  await typeFile(page, `scenario = "kv"\narrows = ["users -> db"]\n[boxes.users]\n[boxes.db]\nnodes = 57\n${parts}`);
  await press(page, "Open the store");
  const showsAll = async () => {
    await page.locator('.os-picture [data-part="gossip"]').waitFor();
    const desk = await page.locator(".iv-desk").boundingBox();
    for (const part of await page.locator(".os-picture :is([data-part], [data-seat])").all()) {
      const { y, height } = await part.boundingBox();
      assert.ok(y >= desk.y && y + height <= desk.y + desk.height, await part.textContent());
    }
    assert.equal(await page.locator('[data-part="all parts"]').count(), 0);
  };
  await showsAll();
  await press(page, "Submit design");
  await showsAll();
  await end(page);
});

const ONE_WRITE_CART = `scenario = "cart"
arrows = ["users -> db"]
boxes.users = {}
boxes.db = { nodes = 9, write = 1, parts = ["wal", "sstables", "compaction", "hash ring", "replication", "zones", "sloppy quorums", "crdts", "gossip", "hinted handoff"] }
`;

async function runOneWriteCart(page) {
  await start(page);
  await boardSettles(page);
  await typeFile(page, ONE_WRITE_CART);
  await press(page, "Submit design");
  for (const question of await page.locator(".iv-question").all()) await question.getByRole("radio").first().check();
  await press(page, "Run my design");
}

onPage(
  "the last write of a run is drawn when it's acknowledged",
  `${SERVED}?scenario=cart&phase=failures`,
  LAPTOP,
  async (page) => {
    await runOneWriteCart(page);
    await press(page, "Play: no add is refused");
    await page.locator(".wb-playback", { hasText: "A passing run" }).waitFor();
    await press(page, "Skip to the result");
    await press(page, "Previous step");
    assert.match(await page.locator(".wb-caption").innerText(), /acknowledges the write/);
    assert.equal(await page.locator(".iv-results .scene [data-seat]", { hasText: "tea" }).count(), 1);
    await end(page);
  },
);

onPage(
  "a lost write shows its lost messages, and a crashed node keeps its value until it loses its disk",
  `${SERVED}?scenario=cart&phase=failures`,
  LAPTOP,
  async (page) => {
    await runOneWriteCart(page);
    await press(page, "Play the counterexample: no acknowledged add is lost");
    await page.locator(".wb-playback", { hasText: "No acknowledged add is lost" }).waitFor();
    await press(page, "Skip to the result");
    const caption = page.locator(".wb-caption");
    while (!/messages from .* are lost/.test(await caption.innerText())) await press(page, "Previous step");
    assert.ok((await page.locator(".iv-results .scene-message.is-lost").count()) > 0);
    while (!/crashes/.test(await caption.innerText())) await press(page, "Previous step");
    const crashed = page.locator(".iv-results .scene [data-seat]", { hasText: "down" });
    assert.match(await crashed.textContent(), /pen/);
    await press(page, "Next step");
    assert.match(await crashed.textContent(), /nothing/);
    await end(page);
  },
);

const showsStep = (page, kind) =>
  page.locator(`[data-step="${kind}"][data-busy="false"]`).waitFor({ timeout: STEP_MS_MAX });
const recordedRuns = (page) => page.getByText(/^Run \d in the simulator$/).count();

/** Starts a failures drill's first run, and waits for its provisional results and the question that follows them. */
const startSearch = async (page) => {
  await start(page);
  await typeFile(page, LOSSY_CART);
  await press(page, "Submit design");
  for (const question of await page.locator(".iv-question").all()) await question.getByRole("radio").first().check();
  await showProvisionalResults(page);
  await control(page, "button", "Run my design").click();
  await showsStep(page, "ask");
  assert.match(await page.locator(".iv-results").innerText(), /Run 1 · Results so far.*OK so far/s);
  assert.match(
    await page.locator(".talk").innerText(),
    /predictions? (is|are) (wrong|right).*While the full search runs/s,
  );
};

for (const isStatic of deployments("served"))
  onPage(
    `${isStatic ? "static site" : "kvorum learn"}: the interview goes on during a search, and only its final result is recorded`,
    `${isStatic ? STATIC : SERVED}?scenario=cart&phase=failures&level=staff`,
    DESKTOP,
    async (page) => {
      const release = await holdSearch(page);
      await startSearch(page);
      await page.locator('.is-search progress[value^="0."]').waitFor();
      await press(page, "Pause");
      assert.match(await page.getByRole("timer").innerText(), /Paused/);
      await press(page, "Resume");

      await field(page).fill("I'd add replicas in another region.");
      await release();
      await page.getByText("The search has finished").waitFor({ timeout: STEP_MS_MAX });
      assert.equal(await recordedRuns(page), 0, "a result must not interrupt an answer");
      await press(page, "Answer");
      assert.equal(await recordedRuns(page), 1);
      assert.match(
        await page.locator(".talk").innerText(),
        /While the full search runs.*another region.*Run 1.*Can you explain why/s,
      );
      assert.doesNotMatch(await page.locator(".iv-results").innerText(), /so far/);
      await end(page);
    },
  );

onPage(
  "on a laptop, a counterexample's picture, caption and buttons are whole and stay in place at every step",
  `${SERVED}?scenario=cart&phase=failures`,
  LAPTOP,
  async (page) => {
    await holdSearch(page);
    await startSearch(page);
    await showsVerdicts(page);
    await isAccessible(page);
    await press(page, "Play the counterexample: no acknowledged add is lost");
    await page.locator(".iv-results .open-store:not(.is-opening) .wb-playback").waitFor();
    const measure = () =>
      page.locator(".iv-results").evaluate((results) => {
        const parts = [".scene > svg", ".wb-playback-top", ".wb-playback-text", ".wb-playback-controls"];
        const [desk, ...areas] = [results.parentElement, ...parts.map((it) => results.querySelector(it))].map((it) =>
          it?.getBoundingClientRect(),
        );
        const text = results.querySelector(".wb-playback-text");
        return {
          edges: areas.flatMap((it) => [it?.top, it?.bottom]).map(Number),
          room: [Number(desk?.top), Number(desk?.bottom)],
          isTextWhole: text?.scrollHeight === text?.clientHeight,
        };
      });
    const first = await measure();
    const [[top, bottom], [, pictureBottom, titleTop]] = [first.room, first.edges];
    assert.ok(pictureBottom <= titleTop && first.edges.every((it) => top <= it && it <= bottom), JSON.stringify(first));
    while ((await page.locator(".wb-playback.is-at-end").count()) === 0) {
      await press(page, "Next step");
      assert.deepEqual(await measure(), { ...first, isTextWhole: true });
    }
    assert.equal(await page.locator(".wb-verdict").innerText(), "The claim fails.");
  },
);

test("kvorum learn answers during a search that takes hours, and ending the interview drops that run", async (context) => {
  const { child, link } = await learn({ KVORUM_RANDOM_RUNS: "1000000" });
  context.after(() => child.kill("SIGKILL"));
  const { page, close } = await open(link, PHONE);
  context.after(close);
  await page.goto(new URL("interview.html?scenario=cart&phase=failures", link).href);
  await startSearch(page);
  await answer(page, "What's the latency target?", "Ask a question");
  await isAccessible(page);
  await press(page, "End interview");
  await page.getByText("this run won't count").waitFor();
  assert.equal(await press(page, "End and see the report"), "over");
  assert.equal(await recordedRuns(page), 0);
});

onPage(
  "kvorum learn: the clock counts the time with the page open, and not with it closed",
  SERVED,
  DESKTOP,
  async (page) => {
    await start(page);
    const address = new URL(page.url());
    // The interview began 22 minutes ago, and its page closed 20 minutes ago.
    const journal = join(folder, "interviews", `${address.searchParams.get("id")}`, "answers.jsonl");
    const begunMs = Date.now() - 22 * 60_000;
    await page.clock.setFixedTime(begunMs + 2 * 60_000);
    await page.goto(new URL("reference.html", address).href);
    writeFileSync(journal, readFileSync(journal, "utf8").replace(/"at_ms":\d+/g, `"at_ms":${begunMs}`));
    await page.clock.setSystemTime(Date.now());
    await page.goto(address.href);
    await step(page);
    assert.match(await page.locator(".iv-total").textContent(), /Total (1:5\d|[23]:\d\d) /);
  },
);

onPage(
  "kvorum learn: the candidate shares a whiteboard with the assistant that interviews them",
  SERVED,
  DESKTOP,
  async (page) => {
    await page.getByText("kvorum interview --skill").waitFor();
    const interview = (...words) => kvorum("interview", "--db", record, ...words);
    const [, id, file] = interview("--assistant", "start").match(/ID: (\S+)\nDesign file: (.+)/) ?? [];
    await page.goto(new URL(`?id=${id}`, page.url()).href);
    await boardSettles(page);
    // One small change fixes this design, which keeps the search for a fix short.
    const design = `scenario = "kv"
arrows = ["users -> db"]
[boxes]
users = { kind = "client" }
db = { kind = "store", nodes = 57, read = "replica", parts = ["LSM tree", "write-ahead log", "Raft per partition", "zones"] }
`;
    writeFileSync(file, design);
    await page.locator('[data-box="db"]').waitFor();
    interview("--assistant", "read");
    await typeFile(page, design.replace("57", "60"));
    await page.evaluate(async () => (await window.kvorum.import("core/work/main.js")).settled());
    assert.match(interview("--assistant", "read"), /Before: db: .*57 nodes.*\n(.*\n)*- Now: db: .*60 nodes/);

    interview("--assistant", "run");
    await page
      .getByRole("button", { name: /^Play the counterexample/ })
      .first()
      .click();
    await page
      .getByText(/^Counterexample to "/)
      .first()
      .waitFor();
    await isAccessible(page);

    const scores = join(folder, "scores.json");
    writeFileSync(scores, JSON.stringify({ scores: [{ dimension: "api", comment: "No errors.", score: 2 }] }));
    interview("--open", id, "--import-reply", scores);
    await page.getByRole("heading", { name: "Scores from your assistant" }).waitFor();
  },
);
