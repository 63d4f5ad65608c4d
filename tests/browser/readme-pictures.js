// Takes the README's screenshots of the path and of a puzzle, and its animation of a scene, and writes them to book/pictures.
// Usage: node tests/browser/readme-pictures.js. It reads KVORUM and CHROMIUM as programs.js describes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { KVORUM, launch, newFolder, terminalIn } from "./programs.js";

const VIEWPORT = { width: 1366, height: 650 };
const UNITS_DONE = 10;
const TWO_WEEKS_MS = 14 * 24 * 60 * 60 * 1000;

const [FRAME_MS, LAST_FRAME_MS, ANIMATION_BYTES_MAX] = [100, 4000, 1e6];

/** @param {number} value */
const threeBytes = (value) => [value & 255, (value >> 8) & 255, value >> 16];
/** @param {string} name @param {(Buffer | number[])[]} parts */
function chunk(name, ...parts) {
  const body = Buffer.concat(parts.map((it) => Buffer.from(it)));
  return Buffer.concat([Buffer.from(name), Buffer.from([...threeBytes(body.length), 0]), body]);
}
/** Joins opaque WebP images into one that loops. @param {{ image: Buffer, ms: number }[]} frames */
function animate(frames, { width, height }) {
  const size = [width - 1, height - 1].flatMap(threeBytes);
  const parts = frames.map(({ image, ms }) =>
    chunk("ANMF", Buffer.alloc(6), size, [...threeBytes(ms), 0], image.subarray(image.indexOf("VP8 "))),
  );
  return chunk(
    "RIFF",
    Buffer.from("WEBP"),
    chunk("VP8X", [2, 0, 0, 0], size),
    chunk("ANIM", Buffer.alloc(6)),
    ...parts,
  );
}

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
  // The learner has said the cards of the finished units, and missed one point of the last.
  await page.evaluate(async (done) => {
    const study = (name, sent) => window.kvorum.modules["core/call.js"].call(`study/${name}`, sent);
    const { cards } = await study("cards", { mode: "due", count: done });
    for (const [at, { id, points }] of cards.entries())
      await study("spoken", { id, said: points.map((_, index) => index + 1).slice(at === done - 1 ? 1 : 0) });
  }, UNITS_DONE);
  await page.reload({ waitUntil: "networkidle" });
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

  await page.goto(new URL("challenges.html?challenge=stale-read", link).href);
  await page.getByRole("region", { name: "After, which passes" }).waitFor();
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(1000);
  const area = await page.locator(".scene-sides").boundingBox();
  const [x, y, width, height] = [area?.x, area?.y, area?.width, area?.height].map((it) => Math.floor(it ?? 0));
  await page.getByRole("button", { name: "Play", exact: true }).dispatchEvent("click");
  const frames = [];
  for (let framesLeft = 15; framesLeft > 0; framesLeft -= await page.locator(".scene-run.is-at-end").count()) {
    const clip = { x, y, width, height, scale: 1 };
    const { data } = await devtools.send("Page.captureScreenshot", { format: "webp", quality: 55, clip });
    const image = Buffer.from(data, "base64");
    if (!frames.at(-1)?.image.equals(image)) frames.push({ image, ms: 0 });
    frames[frames.length - 1].ms += framesLeft > 1 ? FRAME_MS : LAST_FRAME_MS;
    await page.clock.runFor(FRAME_MS);
  }
  const animation = animate(frames, { width, height });
  if (animation.length > ANIMATION_BYTES_MAX) throw new Error(`The animation has ${animation.length} bytes.`);
  writeFileSync(new URL("../../book/pictures/scene.webp", import.meta.url), animation);
} finally {
  await browser.close();
  server.kill("SIGINT");
}
