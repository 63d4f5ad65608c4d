// Measures a first visit to each lesson of a static site: node tests/browser/measure.js SITE [--runs 7] [--only 03]
import { parseArgs } from "node:util";
import { lessonsOf, readLesson, totalBytes } from "./downloads.js";
import { host, launch } from "./programs.js";

const SLOWDOWN = 4;
const VIEWPORT = { width: 360, height: 740 };

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: "string", default: "7" }, only: { type: "string", default: "" } },
});
const [site] = positionals;
const runs = Number(values.runs);
const lessons = site ? lessonsOf(site).filter((name) => name.startsWith(values.only)) : [];
if (!Number.isInteger(runs) || runs < 1 || lessons.length === 0) {
  console.error(
    "Usage: node tests/browser/measure.js SITE [--runs COUNT] [--only LESSON], for example --runs 3 --only 03",
  );
  process.exit(2);
}

/**
 * Runs in the page, before its scripts. It goes to the first diagram or the first lab as soon as that exists, and sets
 * `window.measured` to a promise of the times since the page request, in milliseconds.
 * @param {"diagram" | "lab"} goal
 */
const watch = (goal) => {
  /** Waits for an element. @param {string} selector @returns {Promise<Element>} */
  const found = (selector) =>
    new Promise((resolve) => {
      const look = () => {
        const element = document.querySelector(selector);
        if (element) resolve(element);
        else requestAnimationFrame(look);
      };
      look();
    });
  const painted = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  const firstText = new Promise((resolve) =>
    new PerformanceObserver((list) => {
      for (const entry of list.getEntriesByName("first-contentful-paint")) resolve(entry.startTime);
    }).observe({ type: "paint", buffered: true }),
  );
  const diagram = async () => {
    // The first step's diagram is complete once the parser has reached the second step.
    await found(".lesson-step + .lesson-step");
    const drawing = await found(".lesson-diagram svg");
    do await painted();
    while (!drawing.checkVisibility());
    const shown = performance.now();
    const text = await firstText;
    return { text, diagram: Math.max(shown, text) };
  };
  const lab = async () => {
    await new Promise((resolve) => addEventListener("DOMContentLoaded", resolve));
    const fold = await found(".lab-run");
    location.hash = fold.closest(".lesson-step")?.firstElementChild?.id ?? "";
    fold.setAttribute("open", "");
    const finished = await found('.lab[aria-busy="false"]');
    if (finished.querySelector(".refused")) throw new Error("The first lab failed.");
    await painted();
    return { lab: performance.now() };
  };
  Object.assign(window, { measured: goal === "lab" ? lab() : diagram() });
};

const [browser, server] = await Promise.all([launch({ isTimed: true }), host(site, { gzip: true })]);

/** @param {string} name @param {"diagram" | "lab"} goal @returns {Promise<Record<string, number>>} */
const visit = async (name, goal) => {
  const context = await browser.newContext({ viewport: VIEWPORT });
  const page = await context.newPage();
  // This starts the browser's rendering process, which is not part of loading a page.
  await page.goto(`${server.home}icon.svg`);
  await page.addInitScript(watch, goal);
  await (await context.newCDPSession(page)).send("Emulation.setCPUThrottlingRate", { rate: SLOWDOWN });
  await page.goto(server.home + name, { waitUntil: "commit" });
  const times = await page.evaluate("measured");
  await context.close();
  return times;
};

console.log("| Lesson | Download (bytes) | Text (ms) | First diagram (ms) | First lab responds (ms) |");
console.log("|---|---:|---:|---:|---:|");
for (const name of lessons) {
  const all = [];
  while (all.length < runs) all.push({ ...(await visit(name, "diagram")), ...(await visit(name, "lab")) });
  const medians = ["text", "diagram", "lab"].map((key) => all.map((run) => run[key]).sort((a, b) => a - b)[runs >> 1]);
  const figures = [totalBytes(await readLesson(browser, server, name)), ...medians];
  console.log(
    `| ${Number.parseInt(name, 10)} | ${figures.map((it) => Math.round(it).toLocaleString("en")).join(" | ")} |`,
  );
}
console.log(
  `\nTimes are medians of ${runs} runs from the page request, with the page's thread slowed ${SLOWDOWN} times.`,
);
await browser.close();
server.close();
