// The worked interview on the path and as one page, and the five-minute page that plays on its board.
import assert from "node:assert/strict";
import { test } from "node:test";
import { open, violations } from "./served.js";
import { pressMain } from "./units.js";

const LESSON = "10-mock-interview.html";
const OVERVIEW = "five-minutes.html";
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true };
const CHAPTERS = 10;

const onPage = (title, name, settings, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(name, settings);
    context.after(close);
    await body(page);
    assert.deepEqual(wrong, []);
  });
const countVisible = (page, selector) => page.locator(selector).filter({ visible: true }).count();

// This comes first, because the other tests save an answer.
onPage("the first visit links to the five-minute page", "index.html", PHONE, async (page) => {
  await page.getByRole("link", { name: "Watch the design in five minutes" }).click();
  await page.locator(".overview-bar").waitFor();
});

for (const colorScheme of ["light", "dark"]) {
  const settings = { stepped: true, colorScheme, ...PHONE };
  const address = `${LESSON}#answer-the-hash-ring`;
  onPage(`a starred beat waits for the learner, ${colorScheme}`, address, settings, async (page) => {
    const label = (hasText) => page.locator(".answer-board text", { hasText }).first();
    await label("Memtable").waitFor();
    assert.equal((await countVisible(page, "blockquote, .card-points")) + (await label("Hash ring").isVisible()), 0);
    assert.deepEqual(await violations(page), []);
    assert.equal(await pressMain(page), "I'm done");
    await label("Hash ring").waitFor();
    await page.getByRole("button", { name: "The whole answer" }).click();
    assert.match(await page.locator(":focus").innerText(), /consistent hashing/);
    assert.deepEqual(await violations(page), []);
    assert.equal(await pressMain(page), "Next");
    assert.match(page.url(), /#answer-(?!the-hash-ring)/);
    // A link to the beat's heading is for reading it.
    await page.goto(new URL("#the-hash-ring", page.url()).href);
    await page.locator(".lesson-step:not([hidden]) > blockquote", { hasText: "consistent hashing" }).waitFor();
  });
}

onPage("the chapter shows every answer at once", LESSON, {}, async (page) => {
  const answers = ".your-turn + blockquote";
  assert.ok((await page.locator(answers).count()) > 5);
  assert.equal(await countVisible(page, answers), await page.locator(answers).count());
});

const MOVING = { reducedMotion: "no-preference", ...PHONE };
onPage("the five-minute page plays, pauses and changes chapters", OVERVIEW, MOVING, async (page) => {
  const press = (name) => page.locator(".overview-bar").getByRole("button", { name }).click();
  const title = () => page.locator(".overview-chapter h2").filter({ visible: true }).innerText();
  const states = () =>
    page.evaluate(() => document.getAnimations().flatMap((it) => (it instanceof CSSTransition ? [] : it.playState)));
  const finishChapter = () =>
    page.evaluate(async () => {
      const [clock] = document.querySelector(".overview-track")?.getAnimations({ subtree: true }) ?? [];
      const finished = new Promise((resolve) => clock.addEventListener("finish", resolve));
      clock.finish();
      await finished;
    });
  await page.locator(".overview-bar").waitFor();
  assert.deepEqual(await violations(page), []);
  assert.deepEqual(await states(), []);
  await press("Play");
  assert.ok((await states()).length > 1, "the board is being drawn");
  await press("Pause");
  assert.deepEqual([...new Set(await states())], ["paused"]);
  await press("Play");
  await finishChapter();
  assert.equal(await title(), "Requirements");
  await page.getByLabel("Chapter", { exact: true }).selectOption({ index: CHAPTERS - 1 });
  assert.equal(await title(), "Summary");
  await finishChapter();
  assert.deepEqual(await states(), []);
  await press("Play");
  assert.equal(await title(), "What a key-value store is");
  await page.emulateMedia({ media: "print" });
  assert.equal(await countVisible(page, ".overview .board"), CHAPTERS);
  assert.equal(await countVisible(page, ".overview-bar"), 0);
});

onPage("the five-minute page fits a phone, stays awake and keeps its chapter", OVERVIEW, PHONE, async (page) => {
  const menu = page.getByLabel("Chapter", { exact: true });
  await page.evaluate(() => {
    navigator.wakeLock.request = async () => {
      document.body.dataset.awake = "yes";
      return /** @type {any} */ ({ release: () => delete document.body.dataset.awake });
    };
  });
  for (const [name, selector] of Object.entries({ Play: "body[data-awake]", Pause: "body:not([data-awake])" })) {
    await page.locator(".overview-bar").getByRole("button", { name }).click();
    await page.locator(selector).waitFor();
  }
  for (let index = 0; index < CHAPTERS; index += 1) {
    await menu.selectOption({ index });
    const [chapter, bar] = await Promise.all(
      [".overview-chapter.is-current", ".destinations"].map((it) => page.locator(it).boundingBox()),
    );
    assert.ok(chapter.y + chapter.height <= bar.y, `chapter ${index + 1} ends under the bar`);
  }
  await page.reload();
  assert.equal(await menu.inputValue(), `${CHAPTERS}. Summary`);
});

onPage("the five-minute page reads without scripts", OVERVIEW, { javaScriptEnabled: false }, async (page) => {
  assert.equal(await countVisible(page, ".overview h2"), CHAPTERS);
  assert.equal(await countVisible(page, ".overview .board"), CHAPTERS);
});
