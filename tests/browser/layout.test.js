// Nothing on the screen may move while a page loads, because the reader may be about to click it.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { host, staticSite } from "./programs.js";
import { folder, open, revealed } from "./served.js";
import { fixture, writeStorage } from "./stored.js";

/** @typedef {import("playwright-core").Page} Page */

const site = staticSite(folder);
const server = await host(site);
after(server.close);

// A page that loads too slowly is shown unfinished. These tests raise those limits, so the machine's load doesn't matter.
const LIMIT = /\b(START_MS_MAX = |holdMsMax:[\w$]+=)\w+/;
for (const [path, text] of server.files) {
  if (/theme\/.*\.js$/.test(path)) assert.match(text.toString(), LIMIT);
  if (/\.html$|theme\/.*\.js$/.test(path))
    server.files.set(path, Buffer.from(text.toString().replace(LIMIT, "$1 600_000")));
}

/** Each page, with the part of it that appears last. */
const FIRST_VISIT = {
  "index.html": ".home-shortcuts a",
  "03-replication.html": ".lesson-bar",
  "02-consistent-hashing.html#unit-hot-keys": ".step-buttons",
  "03-dive-hedged-reads.html": ".lab-picture",
  "03-code.html": ".tab-list",
  "play.html": '.bench[aria-busy="false"]',
  "ring.html": ".wheel [role=slider]",
  "review.html?mode=placement&seed=1": ".study-round",
  "speaking.html": ".card-clock",
  "exercises.html#hunt-1": ".cm-content",
  "whiteboard.html": '.whiteboard[aria-busy="false"]',
};
const LATER_VISIT = {
  "index.html": ".path-next",
  "exercises.html": ".passed",
  "progress.html": "#weak-topics",
  "settings.html": ".work-reset",
  "interview.html": ".iv-start",
  "interview.html?id=kv-1": "[data-box]",
};

/** Runs in the page. It defines `takeShifts`, which describes what has moved since its last call. */
function observeShifts() {
  /** @type {any[]} */
  const entries = [];
  const observer = new PerformanceObserver((list) => entries.push(...list.getEntries()));
  observer.observe({ type: "layout-shift" });
  const describe = ({ node, previousRect: from, currentRect: to }) =>
    `${node?.nodeName}.${node?.classList ?? ""} “${node?.textContent.trim().slice(0, 20)}” moved from ${[from.x, from.y].map(Math.round)} to ${[to.x, to.y].map(Math.round)}`;
  const takeShifts = () =>
    [...entries.splice(0), ...observer.takeRecords()].flatMap(({ sources }) => sources.map(describe));
  Object.assign(window, { takeShifts });
}

/** @param {Page} page */
const painted = (page) =>
  page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));

/** @param {Page} page @returns {Promise<string[]>} */
const shifts = async (page) => {
  await revealed(page);
  await painted(page);
  return page.evaluate("takeShifts()");
};

/** Returns where a control is, after saving a screenshot. @param {import("playwright-core").Locator} control @param {string} name */
const placeOf = async (control, name) => {
  const page = control.page();
  await control.waitFor();
  await revealed(page);
  if (process.env.SCREENS)
    await page.screenshot({ path: join(process.env.SCREENS, `layout-${page.viewportSize()?.width}-${name}.png`) });
  return control.evaluate((it) =>
    [it.getBoundingClientRect().x, it.getBoundingClientRect().y + scrollY].map(Math.round),
  );
};

/** @param {Page} page @param {Record<string, string>} pages */
const shiftsWhileLoading = async (page, pages) => {
  const found = [];
  for (const [name, last] of Object.entries(pages)) {
    await page.goto(server.home + name);
    await page.locator(last).first().waitFor();
    found.push(...(await shifts(page)).map((shift) => `${name}: ${shift}`));
  }
  return found;
};

for (const viewport of [
  { width: 390, height: 664 },
  { width: 1366, height: 650 },
]) {
  /** @param {string} title @param {(page: Page) => Promise<string[]>} findShifts */
  const staysStill = (title, findShifts) =>
    test(`at ${viewport.width} px, nothing moves ${title}`, async (context) => {
      const { page, wrong, close } = await open(`${server.home}reference.html`, { viewport, stepped: true });
      context.after(close);
      await page.addInitScript(observeShifts);
      // As on a slow network, the page is painted before each script arrives. A page that is being left can't paint.
      await page.route(/\.js\b/, (route) =>
        painted(page)
          .catch(() => {})
          .then(() => route.continue()),
      );
      const problems = [...(await findShifts(page)), ...wrong];
      assert.ok(problems.length === 0, problems.join("\n"));
    });

  staysStill("while a new visitor's pages load", (page) => shiftsWhileLoading(page, FIRST_VISIT));

  staysStill("while saved progress loads", async (page) => {
    await writeStorage(page, fixture("storage-3c2402d7"));
    return shiftsWhileLoading(page, LATER_VISIT);
  });

  staysStill("when the result of a click arrives", async (page) => {
    const button = (name) => page.getByRole("button", { name, exact: true });
    await page.goto(`${server.home}exercises.html#hunt-1`);
    const check = await placeOf(button("Check"), "exercise");
    await button("Check").click();
    await page.locator(".verdict").waitFor();
    assert.deepEqual(await placeOf(button("Check"), "exercise-checked"), check);

    await page.goto(`${server.home}index.html`);
    await button("Crash a node").click();
    await button("It succeeds").waitFor();
    await page.emulateMedia({ reducedMotion: "no-preference" });
    // The messages stand still until the test gives the page its clock back.
    await page.evaluate("performance.now = () => 0; undefined");
    await button("It succeeds").click();
    await page.getByText("Watch the messages").waitFor();
    const shortcut = await placeOf(page.getByRole("link", { name: "See the path" }), "tour");
    await page.evaluate("{ let now = 0; performance.now = () => (now += 1000); } undefined");
    await button("Next").waitFor();
    assert.deepEqual(await placeOf(page.getByRole("link", { name: "See the path" }), "tour-answered"), shortcut);

    await page.goto(`${server.home}03-replication.html#finish`);
    await button("Mark as read").click();
    await page.locator(".lesson-end.is-finished").waitFor();
    return shifts(page);
  });
}

for (const [stalled, name] of [
  ["**/generated/frame-*.js", "03-replication.html"],
  ["**/study-*.bin", "whiteboard.html"],
])
  test(`${name} still appears if a download stalls`, async (context) => {
    const unchanged = await host(site);
    context.after(unchanged.close);
    const { page, close } = await open(`${unchanged.home}reference.html`);
    context.after(close);
    await page.route(stalled, () => {});
    await Promise.all([page.waitForRequest(stalled), page.goto(unchanged.home + name, { waitUntil: "commit" })]);
    await page.locator("h1").waitFor();
    await revealed(page);
  });
