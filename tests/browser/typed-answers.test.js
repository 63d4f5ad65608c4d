// On the review page, a typed outcome or range means what it says, and unfinished input isn't graded.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { open } from "./served.js";

const { page, wrong, close } = await open("review.html", { serviceWorkers: "block" });
after(close);
const card = page.locator(".study-round");
const selected = () => card.locator(".options input:checked").evaluateAll((inputs) => inputs.map((it) => it.value));

/** Starts a round on lesson 2, and skips to the first question that fits. Returns its options. */
const skipTo = async (seed, fits) => {
  await page.goto(new URL(`review.html?mode=practice&lesson=2&count=40&seed=${seed}`, page.url()).href);
  for (let number = 1; ; number += 1) {
    await page.locator('.study-app[aria-busy="false"] .study-steps', { hasText: `question ${number} of` }).waitFor();
    const options = await card.locator(".options label > span").allTextContents();
    if (fits(await card.getAttribute("data-kind"), options)) return options;
    await card.getByRole("button", { name: "Skip", exact: true }).press("Enter");
  }
};

const assertRejected = async (text) => {
  await page.keyboard.type(`${text}\n`);
  await card.locator(".refused", { hasText: `“${text}”` }).waitFor();
  assert.deepEqual([await selected(), await card.locator(".verdict, .hint").count()], [[], 0]);
};

const savedAnswer = async () => {
  await card.locator(".verdict").waitFor();
  const { text } = await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/export", {}));
  const lines = text.trim().split("\n");
  return lines.map((line) => JSON.parse(line).attempt).findLast((it) => it?.kind === "quiz").answer;
};

test("a typed percentage selects that outcome, not the options that its digits name", async () => {
  const options = await skipTo(1, (kind, options) => kind === "predict" && options[0].endsWith("%"));
  for (const text of ["1999%", "nothing"]) await assertRejected(text);
  for (const [at, option] of options.entries()) {
    await page.keyboard.press("Escape");
    await page.keyboard.type(option);
    assert.deepEqual(await selected(), [`${at + 1}`], option);
  }
  await page.keyboard.press("Enter");
  assert.equal(await savedAnswer(), options.at(-1));
});

test("a range of options includes those between its ends", async () => {
  await skipTo(2, (kind) => kind === "multiple");
  for (const text of ["1-", "3-1"]) await assertRejected(text);
  await page.keyboard.type("1 - 3");
  assert.deepEqual(await selected(), ["1", "2", "3"]);
  await page.keyboard.press("Enter");
  assert.equal((await savedAnswer()).split(" | ").length, 3);
  assert.deepEqual(wrong, []);
});

test("a range of numbers isn't subtracted", async () => {
  await skipTo(3, (kind) => kind === "numeric");
  await card.locator(".typed input").fill("2-90");
  await page.keyboard.press("Enter");
  await card.locator(".refused", { hasText: "range" }).waitFor();
  assert.equal(await card.locator(".verdict").count(), 0);
});
