// Takes the README's screenshot of a puzzle, and its animations of an answer and of a scene, and writes them to book/pictures.
// Usage: node tests/browser/readme-pictures.js. It reads KVORUM and CHROMIUM as programs.js describes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { KVORUM, launch, newFolder, terminalIn } from "./programs.js";

const VIEWPORT = { width: 1366, height: 650 };
const [UNITS_DONE, CARDS_SHOWN, CARD_MS] = [28, 11, 2500];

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
/** @param {string} name @param {{ image: Buffer, ms: number }[]} frames */
function saveAnimation(name, frames, size) {
  const animation = animate(frames, size);
  if (animation.length > ANIMATION_BYTES_MAX) throw new Error(`The ${name} has ${animation.length} bytes.`);
  writeFileSync(new URL(`../../book/pictures/${name}.webp`, import.meta.url), animation);
}

const folder = newFolder();
const terminal = terminalIn(folder);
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
  await page.evaluate(async (done) => {
    const study = (name, sent) => window.kvorum.modules["core/call.js"].call(`study/${name}`, sent);
    const fields = { kind: "poll", revision: "", seed: 0, answer: "", right: true, elapsed_ms: 0, hints: 0 };
    const lines = (await study("path", {})).units.slice(0, done).map(({ id, lesson }) => {
      const attempt = { ...fields, at_ms: Date.now(), item: `unit/${id}/checked-off`, lesson, misconceptions: [] };
      return JSON.stringify({ attempt });
    });
    await study("import", { text: lines.join("\n") });
  }, UNITS_DONE);
  await page.goto(new URL("speaking.html?mode=interview", link).href);
  const answers = [];
  for (let card = 0; card < CARDS_SHOWN; card++) {
    for (const state of ["answering", "ticking"]) {
      await page.locator(`.card[data-state="${state}"][aria-busy="false"]`).waitFor();
      if (state === "ticking") {
        for (const point of await page.locator(".card input").all()) await point.check();
        const { data } = await devtools.send("Page.captureScreenshot", { format: "webp", quality: 60 });
        answers.push({ image: Buffer.from(data, "base64"), ms: CARD_MS });
      }
      await page.locator(".card [data-main]").click();
    }
  }
  saveAnimation("answer", answers, VIEWPORT);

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
  saveAnimation("scene", frames, { width, height });
} finally {
  await browser.close();
  server.kill("SIGINT");
}
