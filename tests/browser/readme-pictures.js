// Takes the README's screenshots of the path and of a puzzle, and writes them to book/pictures.
// Usage: node tests/browser/readme-pictures.js. It reads KVORUM and CHROMIUM as programs.js describes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { KVORUM, launch, newFolder, terminalIn } from "./programs.js";

const VIEWPORT = { width: 1366, height: 650 };
const UNITS_DONE = 10;
const TWO_WEEKS_MS = 14 * 24 * 60 * 60 * 1000;

const folder = newFolder();
const terminal = terminalIn(folder);
terminal(`plan --minutes 120 --interview ${new Date(Date.now() + TWO_WEEKS_MS).toISOString().slice(0, 10)}`);
for (let unit = 0; unit < UNITS_DONE; unit++) terminal("plan --done");
// A challenge adds the parts of those that were skipped, so one pass gives the store of that unit.
for (const line of ["start stale-read", "answer R=2 and W=2", "check"]) terminal(`challenge ${line}`);

const server = spawn(KVORUM, ["learn", "--no-open", "--port", "0", "--db", "record.sqlite"], { cwd: folder });
const browser = await launch();
try {
  let printed = "";
  while (!/http:\S+\s/.test(printed)) printed += (await once(server.stdout, "data"))[0];
  const link = printed.match(/http:\S+/)?.[0] ?? "";
  const page = await browser.newPage({ viewport: VIEWPORT, reducedMotion: "reduce" });
  // Playwright's own screenshots can't be WebP, which takes a third of the bytes.
  const devtools = await page.context().newCDPSession(page);
  const save = async (/** @type {string} */ name) => {
    const { data } = await devtools.send("Page.captureScreenshot", { format: "webp", quality: 85 });
    writeFileSync(new URL(`../../book/pictures/${name}.webp`, import.meta.url), data, "base64");
  };

  await page.goto(link, { waitUntil: "networkidle" });
  await save("path");

  await page.goto(new URL("review.html?puzzle=stale", link).href);
  const waitForMoves = (/** @type {number} */ count) =>
    page.waitForFunction(
      (count) => document.querySelectorAll('.puzzle[aria-busy="false"] .puzzle-trail li').length >= count,
      count,
    );
  await page.locator('.puzzle[aria-busy="false"]').waitFor();
  const moves = [
    ["A", /^Cut off/],
    ["B", /^Put/],
  ];
  for (const [done, [node, move]] of moves.entries()) {
    await page.locator("[data-seat]", { has: page.getByText(node, { exact: true }) }).click();
    await page.locator(".puzzle-offers button", { hasText: move }).click();
    await waitForMoves(done + 1);
  }
  await save("puzzle");
} finally {
  await browser.close();
  server.kill("SIGINT");
}
