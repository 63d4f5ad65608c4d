// node tests/browser/measure.js SITE: what a first visit of the built book costs on a middling phone.
import { host, launch } from "./programs.js";

const [RUNS, SLOWED] = [7, 4];
const [browser, { home, sent, close }] = [await launch(), await host(process.argv[2])];

// Unfolds the first lab, and returns when that was and when its player stood.
const firstLab = async () => {
  const asked = performance.now();
  document.querySelector(".lab-run")?.setAttribute("open", "");
  while (!document.querySelector(".stage .node")) await new Promise(requestAnimationFrame);
  await new Promise(requestAnimationFrame);
  return [
    performance.getEntriesByName("first-contentful-paint")[0].startTime,
    performance.now() - asked,
    performance.now(),
  ];
};

const visit = async (name) => {
  const context = await browser.newContext({ viewport: { width: 360, height: 740 }, serviceWorkers: "block" });
  const page = await context.newPage();
  // The start of the browser's own process is none of the book's time.
  await page.goto(`${home}icon.svg`);
  await (await context.newCDPSession(page)).send("Emulation.setCPUThrottlingRate", { rate: SLOWED });
  sent.clear();
  await page.goto(home + name);
  const times = await page.evaluate(firstLab);
  await context.close();
  return [[...sent.values()].reduce((sum, bytes) => sum + bytes) / 1000, ...times];
};

const HEADS = ["KB", "text ms", "lab, unfolded ms", "lab, in all ms"];
const rows = {};
for (const name of ["introduction", "03-replication"]) {
  const runs = [];
  while (runs.length < RUNS) runs.push(await visit(`${name}.html`));
  const median = (at) => Math.round(runs.map((run) => run[at]).sort((a, b) => a - b)[RUNS >> 1]);
  rows[name] = Object.fromEntries(HEADS.map((head, at) => [head, median(at)]));
}
console.table(rows);
console.log(`Medians of ${RUNS}, gzip over loopback, the page's thread slowed ${SLOWED} times.`);
await browser.close();
close();
