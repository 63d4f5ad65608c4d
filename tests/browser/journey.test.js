// One learner's first day, from the home page to an export that the command reads. It runs in the static site, which is
// hosted under a sub-path, and under `kvorum learn`. EXHAUSTIVE=1 adds Firefox and WebKit, and `npm run smoke` runs only
// the static site in Chromium.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { playwrightDriver, webKitDriver } from "./drivers.js";
import { host, launch, launchFirefox, newFolder, staticSite, terminalIn } from "./programs.js";
import { folder, servedLink } from "./served.js";
import { EXHAUSTIVE } from "./sweeps.js";

const WAIT_MS = 90_000;
const DAYS_TO_INTERVIEW = 14;
const OPTIONS_MAX = 20;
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

/**
 * @param {import("./drivers.js").Driver} driver @param {string} home
 * @param {() => Promise<string>} exportProgress Returns the path of the exported file.
 */
const journey = async ({ goto, evaluate, shows, click, type }, home, exportProgress) => {
  const press = (name, part = "") => click(`${part} button`, new RegExp(`^${name}$`));
  const follow = (text) => click("main a", text);
  const destination = (name) => click(".top-bar a", new RegExp(name));
  /** @returns {Promise<string[]>} */
  const texts = (selector) =>
    evaluate((all) => [...document.querySelectorAll(all)].map((it) => it.textContent), selector);

  /** Picks the first option, or types a number. It claims every point of a short answer. @param {string} question */
  const answer = async (question, buttons = question) => {
    const kind = await evaluate((it) => document.querySelector(it).dataset.kind, question);
    const check = (boxes, count = OPTIONS_MAX) =>
      evaluate(
        ([boxes, count]) => [...document.querySelectorAll(boxes)].slice(0, count).map((box) => box.click()).length,
        [`${question} ${boxes}`, count],
      );
    const chosen = await check(".options input", kind === "ordering" ? undefined : 1);
    if (chosen === 0) await type(`${question} .typed :is(input, textarea)`, "7");
    await press("Check", buttons);
    if (kind === "short") {
      await shows(`${question} .points`);
      await check(".points input");
      await press("Confirm these points", buttons);
    }
    await shows(`${question} .verdict`);
  };
  /** Answers the questions of a round, and returns their number. */
  const answerRound = async () => {
    for (let count = 0; ; count += 1) {
      await shows('.study-app[aria-busy="false"]', new RegExp(`question ${count + 1} of|You got`, "i"));
      if ((await texts(".study-round")).length === 0) return count;
      await answer(".study-round");
      await press("(Next question|Finish the questions)");
    }
  };

  // Start the tour, see the path, set a date, and take the placement test.
  await goto(home);
  await press("Crash a node");
  await press("It succeeds");
  await shows(".tour-title", /Correct/);
  await follow(/See the path/);
  await shows(".answer-board text", /Hash ring/);
  await press("Your store");
  await shows(".path-picture", /Hash map/);
  await press("Set your interview date");
  await press("2 weeks");
  await press("Save");
  await press("Done");
  await shows(".path-date", new RegExp(`${DAYS_TO_INTERVIEW} days`));
  await follow(/Take the placement test/);
  const placed = await answerRound();
  await shows("h2", new RegExp(`You got \\d+ of ${placed} questions right`));

  // Continue to a unit, and answer its follow-up.
  await follow(/^Continue$/);
  await click("a, button", /^I know this$/);
  await shows(".unit-step .question");
  await answer(".unit-step .question", ".step-buttons");

  // Read a chapter: predict and run a lab, and mark the chapter as read.
  await goto(new URL("reference.html", home).href);
  await follow(/^Replication$/);
  await press("milk", '.lab[data-name="failover.kv"]');
  await evaluate(() =>
    /** @type {HTMLElement} */ (document.querySelector('[data-name="failover.kv"] .lab-run')).setAttribute("open", ""),
  );
  // Without reduced motion, the run plays for over a minute on a busy machine, so this presses "Show why".
  await shows(".prediction .outcome", /Watch what happens|Correct/);
  await shows('.lab[data-name="failover.kv"][aria-busy="false"] [data-seat]');
  await evaluate(() =>
    /** @type {HTMLElement | null} */ (document.querySelector('[data-phase="watch"] .lab-main'))?.click(),
  );
  await shows(".prediction .outcome", /Correct/);
  await press("Mark as read");
  await shows(".lesson-end", /You finished lesson 3/);

  // Review it.
  await follow(/Practice this lesson/);
  const reviewed = await answerRound();
  assert.ok(placed > 0 && reviewed > 0);

  // Fail an exercise, and then pass it.
  await destination("Code");
  await follow(/^2\.2/);
  const submit = async (code) => {
    await click('.workspace [role="textbox"]');
    await evaluate((text) => {
      const editor = /** @type {Element} */ (document.querySelector('.workspace [role="textbox"]'));
      editor.dispatchEvent(new KeyboardEvent("keydown", { key: "a", ctrlKey: true, bubbles: true }));
      // Typing would trigger automatic indentation, and a browser gives tests no clipboard.
      const clipboardData = { getData: () => text };
      editor.dispatchEvent(Object.assign(new Event("paste", { bubbles: true, cancelable: true }), { clipboardData }));
    }, code);
    await press("Check");
  };
  await submit("def jump_hash(key, buckets):\n    return 0\n");
  await shows(".verdict.is-wrong", /jump_hash returned the wrong result/);
  await submit(SOLUTION);
  await shows(".verdict.is-right", /passed/);

  // Everything is still there in a new page.
  const exercise = await evaluate(() => location.href);
  await destination("Path");
  await shows(".path-date", new RegExp(`${DAYS_TO_INTERVIEW} days`));
  await press("3. Replication");
  await shows(".path-unit", /A disk dies (Learned|Not learned yet)/);
  const [figure] = await texts(".path h1");
  await goto(exercise);
  await shows(".editor", /return/);
  assert.ok((await texts(".editor"))[0].includes(SOLUTION.trimEnd().split("\n").at(-1) ?? ""));

  // A view counter is drawn on the whiteboard. It survives an outage, counts a view twice, and is fixed.
  await destination("Whiteboard");
  await shows(".os-seat", /cart = milk/);
  await shows('[data-requirement="power"][data-tone="bad"]');
  await click(".wb-designs-button");
  await click("dialog button", /New design/);
  await shows(".wb-empty");
  for (const kind of ["client", "service", "queue", "worker", "store"]) {
    await click(`.wb-tool[data-kind="${kind}"]`);
    await shows(`.whiteboard[aria-busy="false"] [data-box="${kind}"]`);
  }
  await click(".wb-break");
  await click('[data-box="store"] .wb-name');
  await shows(".wb-headline", /while Store is down/);
  await shows('[data-box="queue"] .wb-badge', /waiting/);
  await click(".wb-headline button", /Repair/);
  await click(".wb-no-checks button", /Exactly once/);
  await click(".wb-headline button", /See why/);
  await click('[aria-label="Skip to the result"]');
  await shows(".wb-caption", /twice/);
  await click('[aria-label="Close playback"]');
  await shows('.whiteboard[aria-busy="false"] .wb-toolbar');
  await click('[data-box="worker"] .wb-name');
  await click('[data-setting="idempotent"]');
  await shows('.wb-check[data-status="passed"]', /Now holds/);

  // The command reads the export, and computes the same readiness.
  await destination("Settings");
  await shows(".work-reset");
  const file = await exportProgress();
  const terminal = terminalIn(newFolder());
  terminal("progress import -", readFileSync(file, "utf8"));
  assert.ok(terminal("progress").includes(figure), figure);

  const lines = terminal("progress export").trim().split("\n");
  const attempts = lines.flatMap((line) => JSON.parse(line).attempt ?? []);
  const ofKind = (kind) => attempts.filter((attempt) => attempt.kind === kind);
  // Confirming the points of a short answer adds a second line with the same time.
  assert.equal(new Set(ofKind("quiz").map(({ at_ms, item }) => `${at_ms} ${item}`)).size, placed + 1 + reviewed);
  assert.deepEqual(
    ofKind("exercise").map(({ right }) => right),
    [false, true],
  );
  const designs = attempts.filter(({ item }) => item.startsWith("design/"));
  assert.match(JSON.stringify(designs), /idempotent/, "the export has the last edit of the drawing");
  assert.equal(
    ofKind("poll").filter(({ item }) => !/^(design|plan|unit|work)\//.test(item)).length,
    2,
    "the prediction, and the mark of the lesson",
  );
};

for (const { name, start, isStatic } of [
  { name: "the static site in Chromium", start: launch, isStatic: true },
  { name: "the static site in Firefox", start: launchFirefox, isStatic: true },
  { name: "the static site in WebKit", start: undefined, isStatic: true },
  { name: "kvorum learn in Chromium", start: launch, isStatic: false },
])
  test(`a learner's first day: ${name}`, {
    skip: start !== launch && !EXHAUSTIVE && "set EXHAUSTIVE=1 to run it",
  }, async (context) => {
    const downloadsPath = mkdtempSync(join(folder, "downloads-"));
    const settings = start === launch ? { reducedMotion: "reduce" } : {};
    const driver = start ? await playwrightDriver(await start({ downloadsPath }), settings) : await webKitDriver();
    context.after(driver.close);
    await journey(driver, isStatic ? `${hosted.home}index.html` : await servedLink(), async () => {
      if (start) await driver.click("button", /^Export progress$/);
      else {
        // WebKit's WebDriver can't save a download.
        const text = await driver.evaluate(async () => {
          HTMLAnchorElement.prototype.click = () => {};
          await window.kvorum.modules["core/ledger.js"].ledger.download();
          return (await window.kvorum.modules["core/call.js"].call("study/export", {})).text;
        });
        writeFileSync(join(downloadsPath, "progress.jsonl"), text);
      }
      return downloaded(downloadsPath);
    });
    assert.deepEqual(await driver.errors(), []);
  });
