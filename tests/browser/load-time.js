// Times the load model's benchmark design in the static site, at its own request rate and at ten times that rate.
// Usage: node tests/browser/load-time.js. It reads KVORUM, CHROMIUM and SITE as programs.js describes.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { host, launch, staticSite } from "./programs.js";

const RUNS = 5;
const design = readFileSync(new URL("../../lessons/load-model/benches/design.toml", import.meta.url), "utf8");
const folder = mkdtempSync(join(tmpdir(), "kvorum-load-time-"));
const [site, browser] = [await host(staticSite(folder)), await launch({ isTimed: true })];
try {
  const page = await browser.newPage();
  await page.goto(`${site.home}whiteboard.html`);
  // The page's first run starts the module, so the times below don't include that.
  await page.locator(".wb-bottleneck").waitFor();
  const call = (request) =>
    page.evaluate(async (request) => {
      const start = performance.now();
      const { text, workload } = await window.kvorum.module("study").exchange({ call: "interview/board", ...request });
      return { text, rate: workload?.rate, ms: Math.round(performance.now() - start) };
    }, request);
  const usual = await call({ sandbox: "edit", text: design });
  const tenfold = await call({ sandbox: "edit", text: design, set: { "workload.rate": `${usual.rate * 10}` } });
  for (const { text, rate } of [usual, tenfold]) {
    const times = [];
    while (times.length < RUNS) times.push((await call({ sandbox: "load", text })).ms);
    times.sort((a, b) => a - b);
    console.log(`${rate} requests per second: median ${times[RUNS >> 1]} ms, slowest of ${RUNS} ${times.at(-1)} ms`);
  }
} finally {
  await browser.close();
  site.close();
  rmSync(folder, { recursive: true, force: true });
}
