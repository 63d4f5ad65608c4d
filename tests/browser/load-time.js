// Times the benchmark designs in the static site: the load of one at two rates, and the load, claims and interview
// requirements of one with 20 boxes.
// Usage: node tests/browser/load-time.js. It reads KVORUM, CHROMIUM and SITE as programs.js describes.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { host, launch, staticSite } from "./programs.js";

const RUNS = 5;
const design = readFileSync(new URL("../../designs/load-model/benches/design.toml", import.meta.url), "utf8");
const graph = readFileSync(new URL("../../designs/check/benches/design.toml", import.meta.url), "utf8");
const folder = mkdtempSync(join(tmpdir(), "kvorum-load-time-"));
const [site, browser] = [await host(staticSite(folder)), await launch({ isTimed: true })];
try {
  const page = await browser.newPage();
  await page.goto(`${site.home}whiteboard.html`);
  // The page's first run starts the module, so the times below don't include that.
  await page.locator('.whiteboard[aria-busy="false"]').waitFor();
  const call = (request) =>
    page.evaluate(async (request) => {
      const start = performance.now();
      const { text, rate, sketch } = await window.kvorum.modules["core/static/wasm.js"].modules.study.exchange(request);
      return { text, rate, sketch, ms: Math.round(performance.now() - start) };
    }, request);
  const usual = await call({ call: "board/edit", text: design });
  const workload = { ...usual.sketch.workload, rate: `${usual.rate * 10}` };
  const tenfold = await call({ call: "board/edit", text: design, sketch: { ...usual.sketch, workload } });
  for (const { text, rate } of [usual, tenfold, { text: graph, rate: "20 boxes at 1000000" }]) {
    const times = [];
    while (times.length < RUNS) times.push((await call({ call: "board/load", text })).ms);
    times.sort((a, b) => a - b);
    console.log(`${rate} requests per second: median ${times[RUNS >> 1]} ms, slowest of ${RUNS} ${times.at(-1)} ms`);
  }
  const claims = [];
  const { sketch } = await call({ call: "board/edit", text: graph });
  for (const claim of sketch.claims) claims.push(await call({ call: "board/check", text: graph, claim }));
  console.log(`${claims.length} claims of the 20 boxes: ${claims.reduce((sum, { ms }) => sum + ms, 0)} ms`);

  const journal = { id: "kv-1", entries: /** @type {object[]} */ ([]) };
  const interview = async (name, sent) => {
    const journals = journal.entries.length > 0 ? [journal] : [];
    const { store } = await page.evaluate(
      (request) => window.kvorum.modules["core/static/wasm.js"].modules.study.exchange(request, { timeoutMs: 600_000 }),
      { call: `interview/${name}`, journals, now_ms: Date.now(), ...sent },
    );
    journal.entries.push(...store.append);
  };
  await interview("begin", { scenario: "kv", phase: "failures" });
  await interview("design", { text: graph.replace(/^claims = .*/m, 'scenario = "kv"') });
  await interview("say", { text: "" });
  const start = performance.now();
  await interview("run");
  console.log(`all requirements of the 20 boxes, in an interview: ${Math.round(performance.now() - start)} ms`);
} finally {
  await browser.close();
  site.close();
  rmSync(folder, { recursive: true, force: true });
}
