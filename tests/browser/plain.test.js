// The book as a folder of plain files, with the network off: the engine runs in the page.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { hasPart, reachChallenge, solveChallenge } from "./boards.js";
import { answerFirst } from "./downloads.js";
import { unreadableLabels } from "./labels.js";
import { host, KVORUM, kvorum, pagesOf, showProvisionalResults, staticSite } from "./programs.js";
import { folder, open, served, violations } from "./served.js";
import { everyKind, everyKindOfPage } from "./sweeps.js";

const site = staticSite(folder);
const STALE = "differs from the native engine; after a change of that, run book/wasm/build";
const LESSON = "03-replication.html";
const htmlOf = (name) => readFileSync(join(site, name), "utf8");
const address = (name) => new URL(name, pathToFileURL(`${site}/`)).href;

// A test on one page, on which nothing may go wrong.
const onPage = (title, name, body, settings = {}) =>
  test(title, async () => {
    const { page, wrong, close } = await open(address(name), { offline: true, ...settings });
    try {
      await body(page);
      assert.deepEqual(wrong, []);
    } finally {
      await close();
    }
  });

const press = (part, name) => part.getByRole("button", { name, exact: true }).click();
const shows = (part, selector, hasText) => part.locator(selector, { hasText }).first().waitFor();
const unfold = async (page, name) => {
  const lab = page.locator(`.lab[data-name="${name}"]`);
  await lab.locator(".lab-main").click();
  await lab.locator(".lab-caption > small:not(:empty)").waitFor();
  return lab;
};
const openInFullPlayer = async (page, name) => {
  const lab = await unfold(page, name);
  await lab.getByText("Script and settings").click();
  await lab.getByRole("link", { name: "Open in the full player" }).click();
  const player = page.locator(".sandbox");
  await shows(player, ".note", "trace");
  return player;
};
const natively = (script, ...flags) =>
  JSON.parse(
    spawnSync(KVORUM, ["run", "-", "--json", ...flags], { input: script, encoding: "utf8", maxBuffer: 1 << 26 }).stdout,
  );
const inPage = (page, call, sent) =>
  page.evaluate(([call, sent]) => window.kvorum.modules["core/call.js"].call(call, sent), [call, sent]);
const inAllPages = (page, selector) =>
  page.evaluate(
    ([pages, selector]) =>
      pages.flatMap((html) =>
        [...new DOMParser().parseFromString(html, "text/html").querySelectorAll(selector)].map((it) => ({
          ...it.dataset,
        })),
      ),
    [pagesOf(site).map(htmlOf), selector],
  );

onPage("a lab has the native trace hash in the page, the native film, and can be played", "play.html", async (page) => {
  const labs = await inAllPages(page, ".lab");
  assert.equal(labs.length, htmlOf("print.html").match(/<div class="lab"/g)?.length);
  const shared = new URL("../conformance/", import.meta.url);
  const vectors = readdirSync(shared).filter((name) => name.endsWith(".kv"));
  const scripts = [...labs, ...vectors.map((name) => ({ name, script: readFileSync(new URL(name, shared), "utf8") }))];
  // The sample has every verb, replication mode and conflict policy.
  const checked = everyKind(scripts, ({ script }) => script.match(/^[a-z]+(?= |$)|\b(mode|conflict)=\w+/gm) ?? []);
  for (const { name, script } of checked) {
    const json = await page.evaluate(async (script) => {
      const { modules } = window.kvorum;
      const { call } = modules["core/call.js"];
      const { createFilm } = modules["picture/player/film.js"];
      const { screen } = modules["picture/player/screen.js"];
      const { knobs } = modules["picture/player/knobs.js"];
      const ran = await call("run", { script, still: false });
      knobs(() => {}).show(script, ran, true);
      for (const scene of ran.scenes) {
        const whole = createFilm(scene, ran.steps, true);
        const { seek, choose } = screen(whole, undefined, () => {});
        choose({ node: 1 });
        for (let tenth = 0; tenth <= 10; tenth += 1) seek((whole.length * tenth) / 10);
      }
      return JSON.stringify(ran);
    }, script);
    const ran = JSON.parse(json);
    assert.equal(ran.trace_hash, natively(script).trace_hash, `${name} ${STALE}`);
    assert.deepEqual(ran, await served("run", { script, still: false }), `${name} ${STALE}`);
  }
  console.log(`${checked.length} of ${scripts.length} scripts are the same in the page`);
});

onPage("toys, curves and every question of the pages answer as the native engine does", "play.html", async (page) => {
  const ring = (nodes) => ({ each: 4, members: nodes.map((node) => ({ node, zone: node, weight: 1, tokens: [] })) });
  const deeds = [...Array(90).fill({ pour: [10, 10] }), "kill", { get: 7 }];
  for (const [call, sent] of [
    ["ring", { before: ring([1, 2, 3]), after: ring([1, 3]), copies: 2 }],
    ...["leveled", "tiered", "lazy"].map((policy) => ["tree", { policy, bits: 4, deeds }]),
    ...["staleness", "latency", "hits"].map((name) => ["curve", { name }]),
    ...["none", "crash", "partition", "slow"].map((fault) => ["compare", { fault }]),
  ]) {
    assert.deepEqual(await inPage(page, call, sent), await served(call, sent), `${call} ${STALE}`);
  }
  let judged = 0;
  // A page carries only its own questions.
  for (const name of pagesOf(site).filter((name) => htmlOf(name).includes('class="question"'))) {
    await page.goto(address(name));
    const questions = page.locator('.question:not([data-kind="ordering"])');
    for (const id of await questions.evaluateAll((all) => all.map((question) => question.dataset.id))) {
      const sent = { id, answer: "2" };
      assert.deepEqual(await inPage(page, "answer", sent), await served("answer", sent), `${id} ${STALE}`);
      judged += 1;
    }
  }
  assert.ok(judged > 30, `${judged}`);
});

onPage(
  "a lab is played, forked, shared, and opened again from its link",
  LESSON,
  async (page) => {
    const lab = await openInFullPlayer(page, "second-ack.kv");
    await lab.getByLabel("Speed").selectOption("4");
    await page.clock.install();
    await press(lab, "Play");
    for (let frame = 0; (await lab.locator(".play").innerText()) !== "Play"; frame += 1) {
      assert.ok(frame < 500, "the run never ends");
      await page.clock.fastForward(200);
    }
    assert.deepEqual(await lab.locator("[data-seat] .scene-chip text").allTextContents(), ["milk", "milk", "milk"]);
    await lab.locator(".mark.acknowledged").click();
    await shows(lab, ".inspector", "Line 5: put cart:alice milk via n1");
    await press(lab, /^n2 .*nothing/);
    await shows(lab, ".inspector", "cart:alice: nothing");

    // Without the fast owner's answer the put waits for the slow one's.
    await press(lab, "Step back");
    await press(lab, "Step back");
    await press(lab, "ack, n3 to n1");
    await shows(lab, ".inspector", "arrives after 4.5 ms");
    await press(lab, "Drop message");
    await shows(lab, ".differences", /ok, after 9\.\d ms\s*ok, after 40\.\d ms/);
    assert.equal(await lab.locator(".scene").count(), 2);
    await lab.locator(".mark.lost").click();
    await lab.locator(".scene").last().getByRole("button", { name: /^n2/ }).click();
    await press(lab, "Kill");
    await shows(lab, ".differences", "error ambiguous");
    await press(lab, "Show script");
    const { steps } = natively(await lab.getByLabel("Script for this run").inputValue());
    assert.equal(steps.find((step) => step.source.startsWith("put")).printed, "error ambiguous");

    await lab.locator(".mark.refused").click();
    await press(lab, "Share");
    assert.deepEqual(await violations(page), []);
    const seen = (part) => part.locator(".clock, .caption, .differences, [data-seat]").allTextContents();
    const other = await open(await lab.getByLabel("Link to this run", { exact: true }).inputValue(), { offline: true });
    await shows(other.page, ".note", "trace");
    assert.deepEqual([await seen(other.page), other.wrong], [await seen(lab), []]);
    await other.close();
  },
  { reducedMotion: "no-preference" },
);

onPage(
  "nothing moves for who wants no motion, and a value put at the very end still arrives",
  LESSON,
  async (page) => {
    const lab = await openInFullPlayer(page, "second-ack.kv");
    await press(lab, "Run");
    await shows(lab, "[data-seat]", "milk");
    assert.equal(await lab.locator(".play").innerText(), "Play");
    await press(lab, /^n2 .*milk/);
    await lab.getByLabel("Value to write").fill("<b> tea");
    await press(lab, "Put");
    await shows(lab, ".differences", /cart:alice on n3.*<b> tea/);
    await press(lab, "Undo changes");
    await lab.locator(".differences").waitFor({ state: "detached" });
  },
  { reducedMotion: "reduce" },
);

onPage("a knob rewrites the script, its result is no failure, and arrows stay in the lab", LESSON, async (page) => {
  const lab = await unfold(page, "second-ack.kv");
  await lab.getByText("Script and settings").click();
  await lab.locator(".lab-transcript > summary").click();
  await lab.getByRole("button", { name: "Run", exact: true }).press("ArrowRight");
  await lab.getByRole("slider", { name: "W", exact: true }).press("ArrowRight");
  await shows(lab, ".result", "ok after 40");
  assert.match(await lab.locator(".try textarea").inputValue(), /^cluster .* write=3 /m);
  assert.equal(await lab.locator(".wrong").count(), 0);
  await lab.getByRole("slider", { name: "N", exact: true }).press("Home");
  await shows(lab, ".steps", /write=1 .*replication=1/);
  assert.equal(page.url(), address(LESSON));
});

onPage("the ring is dragged, and a join is compared", "ring.html", async (page) => {
  const token = page.getByRole("slider", { name: "token 1 of n1" });
  const turn = Number(await token.getAttribute("aria-valuenow")) / 100 + 0.5;
  await token.hover();
  const { x, y, width } = await page.locator(".wheel").boundingBox();
  assert.equal(await page.locator(".moved").count(), 0);
  await page.mouse.down();
  await page.mouse.move(
    x + width * (0.5 + Math.sin(2 * Math.PI * turn) / 3),
    y + width * (0.5 - Math.cos(2 * Math.PI * turn) / 3),
  );
  await page.mouse.up();
  await page.locator(".moved").first().waitFor();
  assert.ok(Math.abs(Number(await token.getAttribute("aria-valuenow")) / 100 - (turn % 1)) < 0.02);
  await press(page, "Add a node");
  await shows(page, ".compared tr", /^modulo(79|80)\./);
  assert.deepEqual(await violations(page), []);
});

onPage("the tree compacts, and lives through a kill", "tree.html", async (page) => {
  const runs = () => page.locator(".figures b").nth(1).innerText();
  assert.ok(Number(await runs()) > 1);
  // Each batch of writes replaces the caption, so the clock stands still until the test has read it.
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(3_600_000);
  await press(page, "Start writes");
  for (let batch = 0; !(await page.locator(".caption").innerText()).includes("Compaction is done"); batch += 1) {
    assert.ok(batch < 100, "no compaction finished");
    await page.clock.runFor(350);
    await page.evaluate(() => window.kvorum.modules["core/static/wasm.js"].modules.engine.preload().then(Boolean));
  }
  await press(page, "Crash");
  await page.clock.resume();
  await shows(page, ".caption", "1000 of 1000 keys");
  await press(page, "Compact all");
  await shows(page, ".caption", "All SSTables are now compacted");
  assert.equal(await runs(), "1");
  assert.deepEqual(await violations(page), []);
});

onPage("a prediction gets its feedback, is there after a reload, and goes into the record", LESSON, async (page) => {
  const prediction = page.locator('.lab[data-name="failover.kv"]');
  await press(prediction, "eggs");
  await shows(prediction, ".feedback", "This is a common misconception");
  const told = await prediction.locator(".outcome").allInnerTexts();
  await page.reload();
  await shows(prediction, ".outcome", "Not quite");
  assert.deepEqual(await prediction.locator(".outcome").allInnerTexts(), told);
  await press(prediction, "Predict again");
  await press(prediction, "milk");
  await shows(prediction, ".outcome", "Correct");
  await page.locator(".poll[data-vote] summary").first().click();
  await shows(page, ".kept", "Saved in this browser");
  const question = page.locator('.question[data-kind="numeric"]').first();
  await question.locator("input").first().fill("1");
  await press(question, "Check");
  await shows(question, ".verdict", /Correct|Not quite/);

  const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Export my answers")]);
  const record = ["--db", join(folder, "imported.sqlite")];
  kvorum("progress", "import", await download.path(), ...record);
  const kept = kvorum("progress", "export", ...record)
    .trim()
    .split("\n")
    .slice(1)
    .map((line) => JSON.parse(line).attempt);
  assert.deepEqual(
    kept.map((it) => it.kind),
    ["poll", "poll", "poll", "quiz"],
  );
  assert.deepEqual([kept[0].answer, kept[0].misconceptions.length, kept[1].right], ["eggs", 1, true]);
});

onPage("one file plays a run with its seed, from the check that failed", "latency.html", async (page) => {
  const file = join(folder, "alone.html");
  const script = '\ncluster nodes=3 seed=1 # </script>\r\nput cart "</pre>"\nget cart -> eggs\nrun 1s';
  natively(script, "--html", file, "--seed", "9");
  await page.goto(pathToFileURL(file).href);
  await shows(page, ".inspector", /Line 4: get cart.*expected: eggs/);
  assert.equal(
    natively(await page.locator(".try textarea").inputValue()).trace_hash,
    natively(script, "--seed", "9").trace_hash,
  );
  // As a notebook shows it.
  writeFileSync(
    file,
    `<iframe srcdoc="${readFileSync(file, "utf8").replaceAll("&", "&amp;").replaceAll('"', "&quot;")}"></iframe>`,
  );
  await page.reload();
  await shows(page.frameLocator("iframe"), ".inspector", "expected: eggs");
});

onPage(
  "at 360 px no page scrolls sideways, and every label is readable and at least 11 px high",
  "play.html",
  async (page) => {
    const wrong = [];
    const countDiagrams = (names) => names.flatMap((name) => htmlOf(name).match(/class="diagram-svg/g) ?? []).length;
    const names = everyKindOfPage(site, pagesOf(site));
    let diagrams = 0;
    for (const name of names) {
      await page.goto(address(name));
      await page.evaluate(() => document.fonts.ready);
      diagrams += await page.locator(".diagram-svg").count();
      for (const problem of await page.evaluate(unreadableLabels)) wrong.push(`${name}: ${problem}`);
      const [lab] = await page.locator(".lab").all();
      // labs.test.js plays the labs of the deep dives at a phone's width.
      if (lab && !name.includes("-dive-")) await unfold(page, await lab.getAttribute("data-name"));
      const [width, smallest] = await page.evaluate(() => {
        const labels = [...document.querySelectorAll("text")].filter((it) => it.getBoundingClientRect().width > 0);
        const scale = (matrix) => Math.hypot(matrix.a, matrix.b);
        const sizes = labels.map((it) => Number.parseFloat(getComputedStyle(it).fontSize) * scale(it.getScreenCTM()));
        const boxes = [document.documentElement, ...document.querySelectorAll(".content, .toy, .bench")];
        return [Math.max(...boxes.map((box) => box.scrollWidth)), Math.min(...sizes)];
      });
      if (width > 360 || smallest < 10.99) wrong.push(`${name}: ${width} px wide, labels of ${smallest} px`);
    }
    assert.deepEqual(wrong, []);
    assert.equal(diagrams, countDiagrams(names));
    assert.ok(countDiagrams(pagesOf(site)) > 100);
  },
  { viewport: { width: 360, height: 740 } },
);

onPage(
  "without scripts a dark page has dark pictures",
  "ring.html",
  async (page) => {
    assert.equal(await page.locator(".kv-card").evaluate((card) => getComputedStyle(card).fill), "rgb(23, 28, 34)");
  },
  { javaScriptEnabled: false, colorScheme: "dark" },
);

const download = async (page) => {
  await press(page, "Download for offline use");
  await shows(page, ".offline-copy", "The course is available offline");
};

for (const [how, start] of Object.entries({
  "asks for it": download,
  "installs the app": (page) => page.evaluate(() => dispatchEvent(new Event("appinstalled"))),
}))
  test(`the whole course works offline after the reader ${how}`, async (context) => {
    const server = await host(site);
    context.after(server.close);
    const { page, close } = await open(`${server.home}index.html`);
    context.after(close);
    await shows(page, ".offline-copy", "You can download");
    assert.equal(await page.evaluate(async () => (await navigator.serviceWorker.getRegistrations()).length), 0);
    await start(page);
    await page.waitForFunction(() => navigator.serviceWorker.controller);
    server.close();
    await page.goto(server.home + LESSON);
    await unfold(page, "second-ack.kv");
    await page.goto(`${server.home}progress.html`);
    await shows(page, "h2", "Weak topics");
    await page.goto(`${server.home}index.html?path`);
    await shows(page, ".path-learned", "0 of 30 units learned");
    await shows(page, ".answer-board", "Hash ring");
    await page.getByRole("button", { name: "Your store" }).click();
    await shows(page, ".path-picture", "Hash map");
    await page.getByRole("link", { name: "Study offline" }).click();
    await shows(page, ".offline-copy", "The course is available offline");
    assert.equal(await answerFirst(page, "predict"), 1);
  });

test("a challenge can be played from the offline copy, and the next one continues its store", async (context) => {
  const server = await host(site);
  context.after(server.close);
  const { page, close } = await open(`${server.home}index.html`, { stepped: true });
  context.after(close);
  await download(page);
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  server.close();
  await page.goto(`${server.home}challenges.html?challenge=power-failure`);
  await page.getByRole("region", { name: "Before, which fails" }).waitFor();
  await showProvisionalResults(page);
  await solveChallenge(page, "a write-ahead log");
  await page.getByRole("region", { name: "After, which passes" }).waitFor();
  await shows(page, ".challenge-notes", "and found none");
  await page.goto(`${server.home}challenges.html?challenge=double-charge`);
  await reachChallenge(page, "failed");
  await hasPart(page, "Write-ahead log");
});

test("a failed download says so, and can be tried again", async (context) => {
  const server = await host(site);
  context.after(server.close);
  const { page, close } = await open(`${server.home}index.html`);
  context.after(close);
  const files = new Map(server.files);
  server.files.delete(`/book/${LESSON}`);
  await press(page, "Download for offline use");
  await shows(page, ".offline-copy", "The download failed");
  for (const [path, bytes] of files) server.files.set(path, bytes);
  await download(page);
});

/** Opens the home page with an offline copy. `publish` replaces the build, whose worker acts as on a public host. */
const openOfflineCopy = async (context) => {
  const server = await host(site);
  context.after(server.close);
  const [settings, ...code] = `${server.files.get("/book/offline.js")}`.split("\n");
  const { python } = JSON.parse(settings.slice(settings.indexOf("{"), -1));
  const [home, build] = ["index.html", "build.txt"].map((name) => `${server.files.get(`/book/${name}`)}`);
  const publish = (version, pythonVersion = "1") => {
    // Two files keep each download short.
    const own = { version, files: ["index.html", "build.txt"], python: { ...python, version: pythonVersion } };
    const files = {
      "offline.js": `self.site = ${JSON.stringify(own)};${code.join("\n").replace("worker.location.hostname", '"public"')}`,
      "index.html": home.replaceAll(build, version),
      "build.txt": version,
      ...Object.fromEntries(python.files.map((name) => [`pyodide/${name}`, pythonVersion])),
    };
    for (const [name, text] of Object.entries(files)) server.files.set(`/book/${name}`, Buffer.from(text));
  };
  publish("build-1");
  const { page, close } = await open(`${server.home}index.html`);
  context.after(close);
  await page.evaluate(() => {
    navigator.storage.persist = async () => document.body.toggleAttribute("data-persistent", true);
  });
  await download(page);
  return { server, page, publish };
};
const showsBuild = (page, version) => page.locator(`[data-build="${version}"]`).waitFor({ state: "attached" });

test("the download asks for persistent storage, and a deleted copy can be downloaded again", async (context) => {
  const { server, page } = await openOfflineCopy(context);
  assert.equal(await page.locator("body[data-persistent]").count(), 1);
  await page.evaluate(async () => Promise.all((await caches.keys()).map((name) => caches.delete(name))));
  await page.reload();
  await shows(page, ".offline-copy", "The offline copy was deleted");
  const files = new Map(server.files);
  server.files.delete("/book/index.html");
  await press(page, "Download for offline use");
  await shows(page, ".offline-copy", "The download failed");
  for (const [path, bytes] of files) server.files.set(path, bytes);
  await download(page);
  server.close();
  await page.reload();
  await showsBuild(page, "build-1");
});

test("a new build is announced, starts with a button or a reload, and keeps Python offline", async (context) => {
  const { server, page, publish } = await openOfflineCopy(context);
  const fetchPython = (name) => page.evaluate(async (name) => (await fetch(`pyodide/${name}`)).text(), name);
  for (const name of ["pyodide.js", "python_stdlib.zip"]) await fetchPython(name);
  for (const { version, python, start } of [
    { version: "build-2", python: "1", start: () => press(page, "Update now") },
    { version: "build-3", python: "2", start: () => page.reload({ waitUntil: "commit" }) },
  ]) {
    publish(version, python);
    await page.evaluate(async () => void (await (await navigator.serviceWorker.ready).update()));
    await shows(page, ".offline-update", "A new version is ready");
    server.files.delete("/book/pyodide/python_stdlib.zip");
    await start();
    await showsBuild(page, version);
    await shows(page, ".offline-copy", "The course is available offline");
    assert.equal(await page.locator(".offline-update").count(), 0);
    assert.equal(await fetchPython("python_stdlib.zip"), python);
  }
  assert.equal(await page.evaluate(async () => (await caches.keys()).length), 2, "the older caches are deleted");
});

test("a lab says so if the engine can't be downloaded, and works once it can", async (context) => {
  const server = await host(site);
  context.after(server.close);
  const engines = [...server.files].filter(([path]) => path.endsWith(".bin"));
  for (const [path] of engines) server.files.delete(path);
  const { page, close } = await open(server.home + LESSON);
  context.after(close);
  const lab = page.locator(".lab").first();
  await lab.locator(".lab-main").click();
  await shows(lab, ".refused", "Could not load the engine module");
  for (const [path, bytes] of engines) server.files.set(path, bytes);
  await press(lab, "Try again");
  await lab.locator(".lab-caption > small:not(:empty)").waitFor();
});

test("the engine downloads after the page has loaded, and a lab's picture doesn't wait for it", async (context) => {
  const server = await host(site);
  context.after(server.close);
  const { page, wrong, close } = await open(`${server.home}latency.html`, { stepped: true });
  context.after(close);
  await page.addInitScript(() => {
    const { postMessage } = Worker.prototype;
    // The engine's worker starts its download when it gets the address. This one gets it when the test allows it.
    const allowed = new Promise((allowEngine) => Object.assign(window, { allowEngine }));
    Worker.prototype.postMessage = function (message) {
      if (message.moduleSource)
        document.body.dataset.engineRequested = `${performance.getEntriesByType("navigation")[0].toJSON().loadEventEnd > 0}`;
      allowed.then(() => postMessage.call(this, message));
    };
  });
  await page.goto(`${server.home}${LESSON}#unit-leader`);
  assert.equal(await page.locator("body[data-engine-requested]").getAttribute("data-engine-requested"), "true");
  assert.equal(await page.locator(".lab [data-seat]").count(), 0, "a lab in a hidden step was drawn");

  const lab = page.locator('.lab[data-name="election.kv"]');
  await lab.evaluate((lab) => location.assign(`#${lab.closest(".lesson-step").firstElementChild.id}`));
  await shows(lab, "[data-seat]", "leader");
  await press(lab, "eggs");
  await shows(lab, ".outcome", "Checking your answer");
  await page.evaluate("allowEngine()");
  await shows(lab, ".outcome", "Correct");
  assert.deepEqual(wrong, []);
});

test("an open page doesn't load the files of a newer build", async (context) => {
  const server = await host(site);
  context.after(server.close);
  const { page, close } = await open(`${server.home}latency.html`);
  context.after(close);
  server.files.set("/book/build.txt", Buffer.from("0123456789abcdef"));
  await assert.rejects(inPage(page, "study/path", {}), /has been updated. Reload/);
  await assert.rejects(
    page.evaluate(() => window.kvorum.import("study/keys.js")),
    /has been updated. Reload/,
  );
  assert.deepEqual(
    [...server.sent.keys()].filter((path) => /plan|study|bank/.test(path)),
    [],
  );
});

for (const [what, worker] of [
  ["has no service worker", undefined],
  ["answers every path with a page", "<title>Another site</title>"],
  ["is another build of the book", 'self.site = {"files":[],"version":"0"};'],
])
  test(`a local preview gives up its port to a site that ${what}`, async (context) => {
    const server = await host(site);
    context.after(server.close);
    const { page, close } = await open(`${server.home}index.html`);
    context.after(close);
    await download(page);
    await page.reload();
    assert.equal(await page.evaluate(async () => (await caches.keys()).length), 1, "the same build stays cached");

    server.files.clear();
    server.files.set("/book/index.html", Buffer.from("<title>Another site</title>"));
    if (worker) server.files.set("/book/offline.js", Buffer.from(worker));
    await page.reload();
    assert.equal(await page.title(), "Another site");
    const left = await page.evaluate(async () => [
      await caches.keys(),
      await navigator.serviceWorker.getRegistrations(),
    ]);
    assert.deepEqual(left, [[], []]);
  });

onPage("saving an answer asks for persistent storage, and the page warns about Safari", LESSON, async (page) => {
  await page.evaluate(() => {
    navigator.storage.persist = async () => {
      document.body.dataset.persistRequests = `${Number(document.body.dataset.persistRequests ?? 0) + 1}`;
      return false;
    };
  });
  for (const poll of (await page.locator(".poll[data-vote]").all()).slice(0, 2)) {
    await poll.locator("summary").first().click();
    await shows(poll, ".kept", "Saved in this browser");
  }
  assert.equal(await page.locator("body").getAttribute("data-persist-requests"), "1");
  await shows(page, ".ledger", /Safari deletes .* seven days/);
});

const PHONE = { viewport: { width: 390, height: 844 } };

onPage(
  "on a phone, tapping a node brings its actions into view",
  "play.html",
  async (page) => {
    await page.locator("[data-seat]").first().click();
    const { y, height } = await page.getByRole("button", { name: "Kill", exact: true }).boundingBox();
    assert.ok(y >= 0 && y + height <= PHONE.viewport.height, `Kill is at ${y} px`);
    assert.deepEqual(await violations(page), []);
  },
  PHONE,
);

onPage(
  "on a phone, every level of the rubric is on the screen with its heading",
  "10-dive-the-scoring-rubric.html",
  async (page) => {
    const cells = await page
      .locator("table", { hasText: "4: strong hire" })
      .locator("td")
      .evaluateAll((cells) =>
        cells.map((cell) => [cell.getBoundingClientRect().right, getComputedStyle(cell, "::before").content]),
      );
    assert.ok(Math.max(...cells.map(([right]) => right)) <= PHONE.viewport.width);
    assert.match(cells[4][1], /4: strong hire/);
  },
  PHONE,
);
