// The exercises page, under `kvorum learn` with this machine's Python, and in the static site with Pyodide.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { host, kvorum, staticSite } from "./programs.js";
import { folder, open, record, violations } from "./served.js";

const lessonFile = (path) => readFileSync(new URL(`../../lessons/${path}`, import.meta.url), "utf8");
const SOLUTION = lessonFile("02-consistent-hashing/exercises/jump-hash/python/solution.py");
const HUNT_SOLUTION = lessonFile("02-consistent-hashing/hunts/one-of-five.toml")
  .split('solution = """\n')[1]
  .split('"""')[0];
const PHONE = { width: 360, height: 800 };

const site = staticSite(folder);
const hosted = await host(site);
after(() => hosted.close());
const STATIC = `${hosted.home}exercises.html`;
const SERVED = "exercises.html";

// Runs a test on one page, on which nothing may go wrong.
const onPage = (title, address, body, settings = {}) =>
  test(title, async () => {
    const { page, wrong, close } = await open(address, { serviceWorkers: "block", ...settings });
    try {
      await body(page);
      assert.deepEqual(wrong, []);
    } finally {
      await close();
    }
  });

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
const editorOf = (page) => page.locator(".workspace").getByRole("textbox");
const type = async (page, text) => {
  await editorOf(page).click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
};
const write = async (page, text) => {
  await type(page, text);
  await shows(page, ".where", /Saved$/);
};
const go = async (page, anchor, title) => {
  await page.evaluate((hash) => Object.assign(location, { hash }) && undefined, anchor);
  await shows(page, ".workspace h1", title);
};

// Returns the attempts at an item as [is right, hints], from the export of either mode.
const attemptsAt = async (page, item) => {
  const { text } = await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/export", {}));
  const attempts = text.split("\n").flatMap((line) => (line ? (JSON.parse(line).attempt ?? []) : []));
  return attempts.filter((attempt) => attempt.item === item).map(({ right, hints }) => [right, hints]);
};

onPage("a hidden tab saves its draft in a timer, which a frozen page never runs", STATIC, async (page) => {
  // The periodic save must not get there first.
  await page.evaluate(() => void Object.assign(window, { setInterval: () => 0 }));
  await page.getByRole("link", { name: /^2\.2/ }).click();
  await write(page, "# Saved");
  await page.evaluate(() => {
    const held = [];
    Object.assign(window, { held, setTimeout: (work) => held.push(work) });
  });
  await type(page, "# Not saved yet");
  const counts = await page.evaluate(async () => {
    const { held, kvorum } = /** @type {any} */ (window);
    let saves = 0;
    // This reports a failure, so the draft stays unsaved.
    kvorum.modules["pages/exercises/main.js"].backend.save = () => Promise.reject(new Error(`Save ${++saves}`));
    const settle = async () => {
      for (let turn = 0; turn < 20; turn += 1) await undefined;
      return saves;
    };
    held.length = 0;
    document.dispatchEvent(new Event("visibilitychange"));
    const before = await settle();
    for (const work of held.splice(0)) work();
    return [before, await settle()];
  });
  assert.deepEqual(counts, [0, 1]);
});

for (const [mode, address] of [
  ["served", SERVED],
  ["static", STATIC],
]) {
  onPage(`${mode}: a learner fails, takes a hint, passes, and finds it recorded`, address, async (page) => {
    await shows(page, ".tally", /^0 of \d+ exercises passed, and 0 of \d+ bug hunts/);
    await page.getByRole("link", { name: /^2\.2/ }).click();
    await write(page, "def jump_hash(key, buckets):\n    print('<b>', key)\n    return 0\n");
    await press(page, "Check");
    await shows(page, ".verdict.is-wrong", /jump_hash\.py:1 +jump_hash returned the wrong result/);
    assert.match(await page.locator(".outcome").innerText(), /jump_hash\(42, 57\)\s+expected 43\s+got +0[\s\S]*<b> 42/);
    await press(page, "Hint (3 left)");
    await shows(page, ".hints li", "");

    await write(page, SOLUTION);
    await page.keyboard.press("Control+Enter");
    await shows(page, ".verdict.is-right", "passed");
    assert.match(await page.locator(".outcome").innerText(), /A strong answer goes further[\s\S]*Next: 2\.3/);
    assert.deepEqual(await attemptsAt(page, "jump-hash"), [
      [false, 0],
      [true, 1],
    ]);
    if (mode === "served") {
      assert.equal(readFileSync(join(folder, "kvorum-exercises/2.2-jump-hash/jump_hash.py"), "utf8"), SOLUTION);
      assert.match(
        kvorum("progress", "--db", record),
        /2: Consistent Hashing\n( .*\n)* +exercises: 1 passed, 1 attempted/,
      );
    }

    await page.reload();
    await shows(page, ".editor", SOLUTION.trimEnd().split("\n").at(-1));
    await page.getByRole("link", { name: "All exercises" }).click();
    await shows(page, '[id="2.2"] .passed', "Passed");
    await shows(page, ".tally", /^1 of/);
  });

  onPage(`${mode}: levels are revealed one at a time, against the clock`, `${address}#9.6`, async (page) => {
    const solution = lessonFile("09-expiry/exercises/in-memory-db/python/solution.py");
    const levelOne = solution.replace("def scan(", "def other(");
    await press(page, "Start a 90-minute clock");
    await shows(page, ".level-clock", /\d+:\d\d left/);
    await press(page, "Hint (3 left)");
    await shows(page, ".hints li", "A record is a map");
    assert.doesNotMatch(await page.locator(".task").textContent(), /prefix|TTL/);

    await write(page, levelOne);
    await press(page, "Check");
    await shows(page, ".verdict.is-right", "Level 1 of 4: passed");
    await press(page, "Read the new level");
    await shows(page, ".level-tasks summary:focus", "Level 2: Prefix scans");
    await press(page, "Hint (3 left)");
    await shows(page, ".hints li:only-child", "trie");
    assert.deepEqual(await attemptsAt(page, "in-memory-db"), []);
    assert.deepEqual(await violations(page), []);

    await page.reload();
    await shows(page, ".level-steps .is-current", "Level 2");
    await shows(page, ".level-clock", /\d+:\d\d left/);
    assert.doesNotMatch(await page.locator(".task").textContent(), /TTL/);
    await press(page, "Check");
    await shows(page, ".verdict.is-wrong", "no attribute 'scan'");

    await write(page, solution);
    await press(page, "Check");
    await shows(page, ".verdict.is-right", "four levels: passed");
    await shows(page, ".level-clock", "within the limit of 90");
    assert.equal(await page.locator(".level-steps .is-passed").count(), 4);
  });

  onPage(`${mode}: a hunt is solved and explained`, `${address}#hunt-one-of-five`, async (page) => {
    await press(page, "Incident trace");
    await shows(page, ".task .picture svg", "cart-7");
    await press(page, "Check");
    await shows(page, ".verdict.is-wrong", "passes on the broken cluster too");
    await write(page, "cluster nodes=5\nkil n1\n");
    await press(page, "Check");
    await shows(page, ".verdict.is-wrong", /one-of-five\.kv:2:1/);
    await write(page, `cluster nodes=9\n${"load 100000\n".repeat(20)}`);
    await press(page, "Check");
    await press(page, "Stop");
    await shows(page, ".outcome", "Stopped.");
    await press(page, "Solution");
    await press(page, "Show the solution");
    await shows(page, ".solution", "kill n1");
    await write(page, HUNT_SOLUTION);
    await press(page, "Check");
    await shows(page, ".verdict.is-right", "found");
    await press(page, "The node that went down had the only copy of the cart.");
    await shows(page, ".outcome", "No. Try the read");
    await press(page, "The same node is counted as two of a cart's three replicas.");
    await shows(page, ".outcome", "In real systems:");
    assert.deepEqual(await attemptsAt(page, "hunt-one-of-five"), [[true, 3]]);
    assert.deepEqual(await violations(page), []);
  });

  onPage(`${mode}: the playground's first Run succeeds`, `${address}#playground`, async (page) => {
    await press(page, "Run");
    await shows(page, ".outcome pre", /milk|of the keys move/);
    assert.equal(await page.locator(".verdict").count(), 0);
    await type(page, "print('<b>', 6 * 7)");
    await page.keyboard.press("Control+Enter");
    await shows(page, ".outcome", "<b> 42");
  });
}

onPage("static: a coding round exercise fails when it is slow, and then shows its follow-ups", STATIC, async (page) => {
  const solution = lessonFile("04-consistency/exercises/time-store/python/solution.py");
  const scan = "count = sum(version.timestamp <= timestamp for version in history)";
  await page.getByRole("link", { name: "coding round track" }).click();
  await page.locator("#coding-round ~ ul").getByRole("link", { name: "Time-based store" }).click();
  await write(page, solution.replace("count = count_until(history, timestamp)", scan));
  await press(page, "Check");
  await shows(page, ".verdict", "get is too slow on large inputs");
  await write(page, solution);
  await press(page, "Check");
  await shows(page, ".verdict", "4.4 Time-based store: passed");
  assert.equal(await page.getByText("Follow-up question:").count(), 3);
});

onPage("static: a round runs up to its threads, offers its cards, and can be reset", `${STATIC}#9.8`, async (page) => {
  await write(page, lessonFile("09-expiry/exercises/cache-round/python/solution.py"));
  await press(page, "Check");
  await shows(page, ".verdict.is-right", "Level 2 of 3: passed");
  await shows(page, ".level-ending", /real threads.*kvorum learn/);
  await shows(page, ".level-ending a", "follow-ups");
  await press(page, "Reset");
  await press(page, "Replace my code");
  await shows(page, ".level-steps .is-current", "Level 1");
  assert.doesNotMatch(await page.locator(".task").textContent(), /TTL/);
});

onPage("served: a round ends with each level's time and two cards", `${SERVED}#4.7`, async (page) => {
  await press(page, "Start a 45-minute clock");
  await shows(page, ".level-clock", /\d+:\d\d left/);
  await write(page, lessonFile("04-consistency/exercises/transaction-round/python/solution.py"));
  await press(page, "Check");
  await shows(page, ".outcome li", /Level 1 took \d+:\d\d/);
  assert.deepEqual(await violations(page), []);
  await page.locator(".outcome").getByRole("link", { name: "Answer two follow-ups aloud" }).click();
  await shows(page, ".card-ask", "What does each call cost");
  await shows(page, ".speaking-position", "1 of 2");
});

onPage("served: a round's clock tells the plan when its sitting ends", `${SERVED}#1.4`, async (page) => {
  const savedAfter = async (/** @type {string} */ name) => {
    const [response] = await Promise.all([page.waitForResponse(/study\/sitting/), press(page, name)]);
    assert.ok(response.ok());
    return response.request().postDataJSON().end_ms;
  };
  assert.equal(Math.round(((await savedAfter("Start a 45-minute clock")) - Date.now()) / 60_000), 45);
  await press(page, "Stop the clock");
  assert.equal(await savedAfter("Stop it"), null);
});

onPage("static: an exercise with threads says that it needs kvorum learn", `${STATIC}#4.6`, async (page) => {
  await shows(page, ".obstacle", /real threads.*kvorum learn/);
  await shows(page, ".task", "linearizable");
  assert.equal(await page.getByRole("button", { name: "Check" }).count(), 0);
});

onPage("served: an exercise with threads shows the history of a race", `${SERVED}#4.6`, async (page) => {
  const solution = lessonFile("04-consistency/exercises/cas-store/python/solution.py");
  await write(page, solution.replaceAll("with self._lock:", "if True:"));
  await press(page, "Check");
  await shows(page, ".verdict.is-wrong", "not linearizable");
  await shows(page, ".outcome pre", /thread 1 +is paused at line/);
});

onPage("static: an endless loop is stopped, and the next check works", `${STATIC}#2.2`, async (page) => {
  await write(page, "def jump_hash(key, buckets):\n    while True: pass\n");
  await press(page, "Check");
  await shows(page, ".verdict", /jump_hash\.py:2 +jump_hash did not finish within 2 s/);

  // Python can't interrupt this loop, because it runs in C. The test's clock speeds up the page's watchdog.
  await page.clock.install();
  await write(page, "import itertools\ndef jump_hash(key, buckets):\n    return sum(itertools.repeat(0))\n");
  await press(page, "Check");
  await shows(page, ".status", "now checking");
  while (await page.getByRole("button", { name: "Stop" }).count()) await page.clock.runFor(13_000);
  await shows(page, ".outcome", "Your code was stopped after 12 seconds");
  await press(page, "Check");
  await press(page, "Stop");
  await shows(page, ".outcome", "Stopped.");

  await write(page, SOLUTION);
  await press(page, "Check");
  await shows(page, ".verdict.is-right", "passed");
});

onPage("static: Pyodide loads only for an exercise, and Java says what it needs", STATIC, async (page) => {
  const requested = [];
  page.context().on("request", (request) => requested.push(request.url()));
  await page.reload();
  await shows(page, ".tally", "passed");
  await go(page, "hunt-1", "Hunt 1");
  assert.deepEqual(
    requested.filter((url) => url.includes("pyodide")),
    [],
  );
  assert.ok(!readFileSync(join(site, "offline.js"), "utf8").split("\n")[0].includes("pyodide/"));
  await page.goto(`${STATIC}#nothing`);
  await shows(page, ".refused", "unknown exercise 'nothing'");
  await go(page, "ring", "2.1");
  await press(page, "Java");
  await shows(page, ".obstacle", /Java can't run in a browser.*kvorum learn/);
});

onPage("static: a site without Pyodide says how to get it", STATIC, async (page) => {
  const body = readFileSync(join(site, "python.js"), "utf8").replace("true", "false");
  await page.route("**/python.js*", (route) => route.fulfill({ body, contentType: "text/javascript" }));
  await page.reload();
  await go(page, "2.1", "2.1");
  await shows(page, ".obstacle", /npm install pyodide@\d+/);
});

onPage(
  "a site in a folder runs hunts, and explains why it can't run Python",
  `${pathToFileURL(site)}/exercises.html#hunt-2`,
  async (page) => {
    await press(page, "Check");
    await shows(page, ".verdict", "Not found");
    await go(page, "2.1", "2.1");
    await shows(page, ".obstacle", "python3 -m http.server");
  },
);

onPage("static: two tabs share a draft, and neither overwrites the other", `${STATIC}#hunt-3`, async (page) => {
  const other = await page.context().newPage();
  await other.goto(`${STATIC}#hunt-3`);
  await write(other, "# theirs\n");
  await shows(page, ".editor", "theirs");
  // Keep this tab from noticing the next change, as if it were in the background.
  await page.evaluate(() => Object.defineProperty(document, "hidden", { value: true }) && undefined);
  await write(other, "# theirs again\n");
  await type(page, "# mine\n");
  await shows(page, ".conflict", "The file changed both in another tab and in this editor");
  await press(page, "Keep the editor's version");
  await shows(other, ".editor", "mine");

  await press(page, "Reset");
  await press(page, "Replace my code");
  await shows(other, ".editor", "cluster nodes=");
});

onPage(
  "served: what another editor writes is shown, and not overwritten unasked",
  `${SERVED}?exercise=plan-moves`,
  async (page) => {
    const file = join(folder, "kvorum-exercises/2.3-plan-moves/plan_moves.py");
    await write(page, "# mine\n");
    writeFileSync(file, "# theirs\n");
    await shows(page, ".editor", "theirs");
    // What is typed here now meets a file that the page has not seen.
    await page.route("**/api/exercise/look", (route) => route.fulfill({ json: {} }));
    writeFileSync(file, "# theirs again\n");
    await type(page, "# mine again\n");
    await shows(page, ".conflict", "Nothing is saved until you choose");
    assert.equal(readFileSync(file, "utf8"), "# theirs again\n");
    await press(page, "Keep the editor's version");
    await shows(page, ".where", "Saved");
    assert.equal(readFileSync(file, "utf8"), "# mine again\n");
  },
);

onPage(
  "a lesson links to the editor, where Tab indents only after typing",
  "02-consistent-hashing.html",
  async (page) => {
    await page.locator(".exercises").getByRole("link", { name: /^2\.1/ }).click();
    const code = editorOf(page);
    const isInside = () => code.evaluate((box) => box.contains(document.activeElement));
    await code.focus();
    await page.keyboard.press("Tab");
    assert.ok(!(await isInside()), "Tab moves on");
    await code.focus();
    await page.keyboard.press("Control+a");
    await page.keyboard.type("x");
    await page.keyboard.press("Tab");
    assert.equal((await code.innerText()).trim(), "x");
    assert.ok(await isInside(), "Tab indents");
    await page.keyboard.press("Escape");
    await page.keyboard.press("Tab");
    assert.ok(!(await isInside()), "after Escape it moves on");
  },
);

onPage(
  "an exercise from the path leads on with Continue, also after a reload",
  `${STATIC}?exercise=jump-hash`,
  async (page) => {
    await shows(page, ".workspace .back", "Path");
    await page.reload();
    await write(page, "def jump_hash(key, buckets):\n    return int(input())\n");
    await press(page, "Check");
    await shows(page, ".outcome", "exercises have no input");
    await write(page, SOLUTION);
    await press(page, "Check");
    await page.locator('a[href$="#unit-requirements"]', { hasText: "Continue" }).click();
    await page.waitForURL(/01-single-node/);
  },
  { viewport: PHONE },
);

for (const colorScheme of ["light", "dark"]) {
  const check = async (page) => {
    await shows(page, ".tally", "passed");
    assert.deepEqual(await violations(page), []);
    await go(page, "1.1", "1.1");
    await press(page, "Check");
    await shows(page, ".verdict", "");
    assert.deepEqual(await violations(page), []);
    const [page_px, screen_px] = await page.evaluate(() => [document.documentElement.scrollWidth, innerWidth]);
    assert.ok(page_px <= screen_px, `${page_px} px on ${screen_px} px`);
  };
  onPage(`the list and the workspace fit a phone and pass axe, ${colorScheme}`, SERVED, check, {
    viewport: PHONE,
    colorScheme,
  });
}

// This test must be the last one, because it stops the web server.
onPage(
  "static: after one exercise, Python works offline",
  STATIC,
  async (page) => {
    await page.evaluate(() => navigator.serviceWorker.register("offline.js").then(() => undefined));
    await page.waitForFunction(() => navigator.serviceWorker.controller);
    const posted = await page.evaluate(async () => (await fetch("manifest.json", { method: "POST" })).status);
    assert.equal(posted, 200, "the service worker lets other methods through");
    for (const isOffline of [false, true]) {
      await go(page, "2.2", "2.2");
      await press(page, "Check");
      await shows(page, ".verdict", "returned the wrong result");
      if (isOffline) return;
      hosted.close();
      await page.reload();
    }
  },
  { serviceWorkers: "allow" },
);
