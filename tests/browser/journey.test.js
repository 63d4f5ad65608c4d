// One learner's first day, from the home page to an export that the command reads. It runs in the static site, which is
// hosted under a sub-path, in Chromium and Firefox, and under `kvorum learn`.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { host, kvorum, launch, launchFirefox, staticSite } from "./programs.js";
import { folder, servedLink } from "./served.js";

const WAIT_MS = 90_000;
const DAYS_TO_INTERVIEW = 14;
const SOLUTION = readFileSync(
  new URL("../../lessons/02-consistent-hashing/exercises/jump-hash/python/solution.py", import.meta.url),
  "utf8",
);

const hosted = await host(staticSite(folder));
after(hosted.close);

/**
 * Waits for the only file in a folder to be complete. Playwright doesn't report Firefox's downloads.
 * @param {string} downloads
 */
const downloaded = async (downloads) => {
  for (const deadline = Date.now() + WAIT_MS; Date.now() < deadline; await sleep(100)) {
    const names = readdirSync(downloads);
    if (names.length !== 1 || /^\.|\.(part|crdownload)$/.test(names[0])) continue;
    const file = join(downloads, names[0]);
    if (readFileSync(file, "utf8").endsWith("\n")) return file;
  }
  throw new Error("The browser didn't download the export.");
};

/** @param {import("playwright-core").Page} page @param {string} home @param {string} downloads */
const journey = async (page, home, downloads) => {
  /** @param {string} name @param {Pick<typeof page, "getByRole">} part */
  const press = (name, part = page) => part.getByRole("button", { name, exact: true }).click();
  const follow = (name) => page.locator("main").getByRole("link", { name }).first().click();
  const menu = (name) => page.locator("#mdbook-sidebar").getByRole("link", { name }).first().click();
  const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
  const card = page.locator(".study-round");

  /** Picks the first option, or types a number. It claims every point of a short answer. */
  const answer = async (question) => {
    const kind = await question.getAttribute("data-kind");
    const options = await question.locator(".options input").all();
    for (const option of kind === "ordering" ? options : options.slice(0, 1)) await option.check();
    if (options.length === 0) await question.locator(".typed :is(input, textarea)").fill("7");
    await press("Check", question);
    if (kind === "short") {
      await question.locator(".points").waitFor();
      for (const point of await question.locator(".points input").all()) await point.check();
      await press("Confirm these points", question);
    }
    await question.locator(".verdict").waitFor();
  };
  /** Answers the questions of a round, and returns their number. */
  const answerRound = async () => {
    for (let count = 0; ; count += 1) {
      await shows('.study-app[aria-busy="false"]', new RegExp(`question ${count + 1} of|You got`, "i"));
      if ((await card.count()) === 0) return count;
      await answer(card);
      await card.getByRole("button", { name: /^(Next question|See your results)$/ }).click();
    }
  };

  // Set a date, and take the placement test.
  await page.goto(home);
  await shows(".home-cluster .node", "n3");
  await follow(/^Start$/);
  await press("2 weeks");
  await press("Continue to placement");
  const placed = await answerRound();
  await shows("h2", new RegExp(`You got \\d+ of ${placed} questions right`));

  // Read a lesson: predict and run a lab, answer a question, and finish.
  await menu(/Replication/);
  const lab = page.locator('.lab[data-name="window.kv"]');
  await press("milk", lab);
  await shows(".prediction .outcome", "Correct.");
  await lab.locator(".note", { hasText: "trace hash" }).waitFor();
  await lab.locator(".stage .node").first().waitFor();
  await answer(page.locator(".quiz .question").first());
  await press("Mark as read", page.locator(".lesson-end").last());
  await shows(".lesson-end", "You finished lesson 3. Next:");

  // Review it.
  await follow("Practice this lesson");
  const reviewed = await answerRound();
  assert.ok(placed > 0 && reviewed > 0);

  // Fail an exercise, and then pass it.
  await menu(/^(\d+\. )?Exercises$/);
  await follow(/^2\.2/);
  const submit = async (code) => {
    await page.locator(".workspace").getByRole("textbox").click();
    await page.keyboard.press("Control+a");
    await page
      .locator(".workspace")
      .getByRole("textbox")
      .evaluate((editor, text) => {
        // Typing would trigger automatic indentation, and a browser gives tests no clipboard.
        const clipboardData = { getData: () => text };
        editor.dispatchEvent(Object.assign(new Event("paste", { bubbles: true, cancelable: true }), { clipboardData }));
      }, code);
    await press("Check");
  };
  await submit("def jump_hash(key, buckets):\n    return 0\n");
  await shows(".verdict.is-wrong", "jump_hash returned the wrong result");
  await submit(SOLUTION);
  await shows(".verdict.is-right", "passed");

  // Everything is still there after a reload.
  await page.reload();
  await shows(".editor", SOLUTION.trimEnd().split("\n").at(-1));
  await shows("#mdbook-sidebar a:has(.finished-mark)", "Replication");
  await page.goto(new URL("index.html", home).href);
  await shows(".study-figures", `${DAYS_TO_INTERVIEW} days`);

  // The command reads the export, and computes the same readiness.
  await menu(/Progress/);
  await press("Export progress");
  const file = await downloaded(downloads);
  const database = ["--db", `${downloads}.sqlite`];
  kvorum("progress", "import", file, ...database);
  const report = JSON.parse(kvorum("progress", "--json", ...database));
  const percent = ({ readiness }) => `${Math.round(100 * readiness.share)}%`;
  assert.deepEqual(await page.locator(".progress-lessons li > b").allTextContents(), report.lessons.map(percent));
  assert.match((await page.locator(".study-figures").textContent()) ?? "", new RegExp(`Readiness${percent(report)}`));
  const untouched = JSON.parse(kvorum("progress", "--json", "--db", join(folder, "empty.sqlite")));
  assert.notDeepEqual(report.lessons.map(percent), untouched.lessons.map(percent));

  const lines = kvorum("progress", "export", ...database)
    .trim()
    .split("\n");
  const attempts = lines.flatMap((line) => JSON.parse(line).attempt ?? []);
  const ofKind = (kind) => attempts.filter((attempt) => attempt.kind === kind);
  // Confirming the points of a short answer adds a second line with the same time.
  assert.equal(new Set(ofKind("quiz").map(({ at_ms, item }) => `${at_ms} ${item}`)).size, placed + 1 + reviewed);
  assert.deepEqual(
    ofKind("exercise").map(({ right }) => right),
    [false, true],
  );
  assert.equal(ofKind("poll").length, 2, "the prediction, and the mark of the lesson");
};

for (const { name, start, isStatic } of [
  { name: "the static site in Chromium", start: launch, isStatic: true },
  { name: "the static site in Firefox", start: launchFirefox, isStatic: true },
  { name: "kvorum learn in Chromium", start: launch, isStatic: false },
])
  test(`a learner's first day: ${name}`, async (context) => {
    const downloadsPath = mkdtempSync(join(folder, "downloads-"));
    const browser = await start({ downloadsPath });
    context.after(() => browser.close());
    const home = isStatic ? `${hosted.home}index.html` : await servedLink();
    /** The two versions of Playwright have different types. @type {any} */
    const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
    page.setDefaultTimeout(WAIT_MS);
    const problems = [];
    page.on("console", (message) => message.type() === "error" && problems.push(message.text()));
    page.on("pageerror", (error) => problems.push(String(error)));
    await journey(page, home, downloadsPath);
    assert.deepEqual(problems, []);
  });
