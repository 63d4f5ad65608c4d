// The download budgets of a lesson in the static site. By default, the test reads the lesson with the largest page, because
// the other files are shared. EXHAUSTIVE=1 reads every lesson.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { answerFirst, lessonsOf, readLesson, totalBytes } from "./downloads.js";
import { host, launch, staticSite } from "./programs.js";
import { EXHAUSTIVE } from "./sweeps.js";

const FIRST_STEP_BYTES_MAX = 300_000;
const LESSON_BYTES_MAX = 1_790_000;
const HOME_BYTES_MAX = 1_500_000;

const folder = mkdtempSync(join(tmpdir(), "kvorum-budget-"));
const site = staticSite(folder);
const [server, browser] = await Promise.all([host(site, { gzip: true }), launch()]);
after(async () => {
  await browser.close();
  server.close();
  rmSync(folder, { recursive: true, force: true });
});

const pageBytes = (name) => server.bodyOf(`/book/${name}`)?.length ?? 0;
const lessons = lessonsOf(site).sort((one, other) => pageBytes(other) - pageBytes(one));
assert.ok(lessons.length > 0);

for (const name of EXHAUSTIVE ? lessons : lessons.slice(0, 1))
  test(`reading ${name} downloads at most ${LESSON_BYTES_MAX} bytes`, async (context) => {
    const sent = await readLesson(browser, server, name);
    const files = [...sent].sort(([, one], [, other]) => other - one).map(([path, bytes]) => `${bytes} ${path}`);
    context.diagnostic(`${totalBytes(sent)} bytes: ${files.join(", ")}`);
    assert.ok(totalBytes(sent) <= LESSON_BYTES_MAX, `${totalBytes(sent)} bytes`);
  });

test(`a first lesson step needs at most ${FIRST_STEP_BYTES_MAX} bytes, and the engine loads afterward`, async (context) => {
  server.sent.clear();
  const page = await browser.newPage({ viewport: { width: 390, height: 844 } });
  context.after(() => page.close());
  const isEngine = (path) => path.endsWith(".bin");
  const events = [];
  page.on("load", () => events.push("page"));
  page.on("request", (request) => isEngine(request.url()) && events.push("engine"));
  await Promise.all([page.waitForRequest((request) => isEngine(request.url())), page.goto(server.home + lessons[0])]);
  await page.evaluate(() => document.fonts.ready);
  assert.deepEqual(events, ["page", "engine"]);
  const bytes = totalBytes(new Map([...server.sent].filter(([path]) => !isEngine(path))));
  context.diagnostic(`${bytes} bytes`);
  assert.ok(bytes <= FIRST_STEP_BYTES_MAX, `${bytes} bytes`);
});

test(`the path appears after at most ${HOME_BYTES_MAX} bytes, and Review needs no simulator`, async (context) => {
  server.sent.clear();
  const page = await browser.newPage({ viewport: { width: 390, height: 664 } });
  context.after(() => page.close());
  await page.goto(`${server.home}index.html`);
  await page.getByRole("link", { name: "See the path" }).click();
  await page.getByRole("link", { name: "Continue" }).click({ trial: true });
  await page.evaluate(() => document.fonts.ready);
  const bytes = totalBytes(server.sent);
  context.diagnostic(`${bytes} bytes`);
  assert.ok(bytes <= HOME_BYTES_MAX, `${bytes} bytes: ${[...server.sent].join(" ")}`);

  await page.goto(`${server.home}review.html`);
  await page.locator('.study-app[aria-busy="false"]').waitFor();
  const modules = () => [...server.sent.keys()].flatMap((path) => /(\w+)-\w+\.bin$/.exec(path)?.[1] ?? []);
  assert.deepEqual([await answerFirst(page, "single"), modules()], [1, ["plan"]]);
  // The engine runs the script, the plan module repeats the call, and the answer is saved once.
  assert.deepEqual([await answerFirst(page, "predict"), modules()], [1, ["plan", "engine"]]);
});
