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

for (const colorScheme of ["light", "dark"]) {
  const settings = { stepped: true, colorScheme, ...PHONE };
  onPage(`a starred beat waits for the learner, ${colorScheme}`, `${LESSON}#the-hash-ring`, settings, async (page) => {
    const step = page.locator(".lesson-step:not([hidden])");
    const ring = step.locator(".board text", { hasText: "Hash ring" });
    await step.getByText("Your turn.").waitFor();
    assert.equal(await countVisible(step, "blockquote, .probe, .is-new"), 0);
    assert.ok(await step.locator(".board text", { hasText: "Memtable" }).isVisible());
    assert.deepEqual(await violations(page), []);
    assert.equal(await pressMain(page), "Show a strong answer");
    await ring.waitFor();
    assert.match(await page.locator(":focus").innerText(), /consistent hashing/);
    assert.deepEqual(await violations(page), []);
    assert.equal(await pressMain(page), "Next");
    assert.match(page.url(), /#coordinating-a-request$/);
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

onPage("the first visit links to the five-minute page", "index.html", PHONE, async (page) => {
  await page.getByRole("link", { name: "Watch the design in five minutes" }).click();
  await page.locator(".overview-bar").waitFor();
});

onPage("the five-minute page reads without scripts", OVERVIEW, { javaScriptEnabled: false }, async (page) => {
  assert.equal(await countVisible(page, ".overview h2"), CHAPTERS);
  assert.equal(await countVisible(page, ".overview .board"), CHAPTERS);
});
