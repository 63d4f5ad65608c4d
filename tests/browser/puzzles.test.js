// The "Show me" puzzles: on the path, in Review, and on a phone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { press } from "./boards.js";
import { open, served, violations } from "./served.js";

const DAY_MS = 86_400_000;
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true, colorScheme: "dark" };
const LAPTOP = { viewport: { width: 1366, height: 650 } };

const inPuzzle = (title, address, device, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(address, { stepped: true, ...device });
    context.after(close);
    await settled(page);
    await body(page);
    assert.deepEqual(wrong, []);
  });
const settled = (page) => page.locator('.puzzle[aria-busy="false"] [data-seat]').first().waitFor();
const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
// A lesson's hidden steps have pictures too, such as a dial's, so every part of a picture is looked up inside the puzzle.
const seat = (page, name) => page.locator(".puzzle [data-seat]", { has: page.getByText(name, { exact: true }) });
const trail = (page) => page.locator(".puzzle-trail li").allTextContents();
/** Selects a node, presses a move, and waits for its caption. */
const play = async (page, node, move, caption) => {
  if (node) await seat(page, node).click();
  await press(page, node ? `${move} ${node}` : move);
  await shows(page, '.puzzle[aria-busy="false"] .puzzle-caption', caption);
};
const assertAllInView = async (page) => {
  for (const part of [".challenge-lead", ".scene", ".puzzle-trail", ".puzzle-caption", ".challenge-buttons"]) {
    const { y, height } = await page.locator(`.puzzle ${part}`).boundingBox();
    assert.ok(y >= 0 && y + height <= page.viewportSize().height + 1, `${part} ends at ${y + height} px`);
  }
};

// This comes first, because a review offers no puzzle after two have been finished that day.
test("a review ends with a puzzle of a unit from an earlier day", async (context) => {
  const attempt = {
    at_ms: Date.now() - 2 * DAY_MS,
    kind: "poll",
    item: "unit/anti-entropy/checked-off",
    revision: "",
    lesson: 8,
    seed: 0,
    answer: "",
    right: true,
    elapsed_ms: 0,
    hints: 0,
    misconceptions: [],
    confidence: null,
    challenge: null,
    forecast: null,
    exam: false,
  };
  await served("study/import", { text: `${JSON.stringify({ attempt })}\n` });
  const { page, wrong, close } = await open("review.html?count=1", LAPTOP);
  context.after(close);
  await press(page, "Skip");
  await shows(page, ".puzzle-ask", "You have hinted handoff");
  await page.locator(".puzzle-offers :first-child:focus").waitFor();
  await page.locator(".puzzle [data-main]", { hasText: "Skip" }).click();
  await shows(page, "h2", "You got 0 of 1");
  assert.deepEqual(wrong, []);
});

inPuzzle(
  "a Raft replica shows a value that is only in its log",
  "review.html?puzzle=semi-sync",
  PHONE,
  async (page) => {
    await play(page, "C", "Cut off", "C is cut off");
    await play(page, "A", "Put via", "A and B confirmed it");
    await play(page, "A", "Crash", "A is down");
    await play(page, "B", "Crash", "B is down");
    await play(page, "", "Heal", "work again");
    await play(page, "", "Wait", "C is now the primary");
    await play(page, "C", "Get via", "had acknowledged eggs");
    await press(page, "Replay on another store");
    await shows(page, ".puzzle-caption", "Raft needs a majority");
    await assertAllInView(page);
    for (const name of ["A", "B"]) assert.match(await seat(page, name).textContent(), /down milk \(old\)/);
    assert.deepEqual(await page.locator(".puzzle .scene-bands .is-waiting text").allTextContents(), [
      "#4 eggs",
      "#4 eggs",
    ]);
    assert.match(await seat(page, "C").textContent(), / milk \(old\)\s*$/);
  },
);

inPuzzle(
  "on a phone, a failed attempt says why, and a win replays with its fix",
  "03-replication.html#puzzle-async",
  PHONE,
  async (page) => {
    assert.deepEqual(await violations(page), []);
    await play(page, "", "Heal", "No link is cut");
    assert.deepEqual(await trail(page), []);
    await play(page, "A", "Put via", "B and C have it too");
    await play(page, "B", "Get via", "That isn't stale");
    await assertAllInView(page);
    await play(page, "", "Undo", "B and C have it too");
    await play(page, "", "Start over", "Tap a node");
    await play(page, "A", "Cut off", "A is cut off");
    await play(page, "A", "Put via", "B and C still have milk");
    await play(page, "", "Wait", /[BC] is now the primary/);
    await play(page, "B", "Get via", "had acknowledged eggs");
    await shows(page, ".puzzle h2", /^Solved$/);
    assert.equal((await trail(page)).at(-1), "4. get via B → milk");
    assert.equal(await page.locator(".puzzle .scene-result").textContent(), "get: milk (old)");
    assert.equal(await page.locator(".puzzle .scene-client .is-current").count(), 0, "a stale value isn't green");

    await press(page, "Replay on another store");
    await shows(page, ".puzzle-trail [aria-current]", "2. put eggs via A → ok timeout");
    await shows(page, ".puzzle blockquote", "asynchronous primary");
    await assertAllInView(page);
    assert.deepEqual(await violations(page), []);
    await press(page, "Continue");
    await shows(page, ".lesson-step:not([hidden])", "Writes lost in a failover");
    assert.equal((await served("study/export", {})).text.match(/"puzzle\/async"/g).length, 1);
  },
);

inPuzzle("a replica with a concurrent version isn't stale", "review.html?puzzle=siblings", LAPTOP, async (page) => {
  const move = async (node, label) => {
    const count = (await trail(page)).length;
    await play(page, node, label, "");
    await page.locator('.puzzle[aria-busy="false"] .puzzle-trail li').nth(count).waitFor();
  };
  await move("A", "Cut off");
  await move("A", "Edit via");
  assert.match(await seat(page, "B").textContent(), /milk \(old\)/);
  await move("B", "Edit via");
  assert.doesNotMatch(await seat(page, "A").textContent(), /old/);
  for (const label of ["Heal", "Wait"]) await move("", label);
  await move("B", "Get via");
  for (const part of [seat(page, "A"), page.locator(".puzzle .scene-client"), page.locator(".puzzle-trail")])
    assert.match(await part.textContent(), /eggs(,| and)? tea/);
  assert.match(
    await page.locator(".puzzle .scene-bands").textContent(),
    /eggs \[A:2 B:0\].*tea \[A:1 B:1\].*both stay/,
  );
});

inPuzzle(
  "hints play a solution, and its captions say that a late write gets no hint",
  "review.html?puzzle=hint-lost",
  LAPTOP,
  async (page) => {
    for (const caption of ["C is down", "One day passes", "A keeps no hint for C"])
      await play(page, "", "Hint", caption);
    assert.match(await seat(page, "A").textContent(), /no hint for C/);
    assert.equal(await page.locator(".puzzle [data-seat] .scene-chip.is-work").count(), 0);
    for (const caption of ["running again", "Nothing is left"]) await play(page, "", "Hint", caption);
    await shows(page, ".puzzle h2", "Solved, with hints");
  },
);

inPuzzle(
  "a pointing question grades the whole set, and plays a wrong choice",
  "review.html?puzzle=who-writes",
  LAPTOP,
  async (page) => {
    for (const name of ["B", "C", "A", "X", "A"]) await seat(page, name).press("Enter");
    await shows(page, ".puzzle-caption", "Selected: B, C, X.");
    assert.deepEqual(await violations(page), []);
    await press(page, "Check");
    await shows(page, ".challenge-lead", "The answer is B, C, Y and Z. It doesn't include X.");
    await shows(page, ".puzzle-caption", "The write times out. X passes it to A, and gets no answer in time");
    await press(page, "Continue");
    await page.getByRole("link", { name: "Play it again" }).click({ trial: true });
  },
);
