// Plays the path as a learner does who only presses the main button.
import assert from "node:assert/strict";

const [POLL_MS, POLLS_MAX] = [50, 1800];

/** The main button of a unit's step, or of its challenge or card. */
export const mainButton = (page) =>
  page
    .locator(':is(.store-challenge, .card)[aria-busy="false"] [data-main], .step-buttons .kv-button:last-child')
    .filter({ visible: true, hasNotText: "Loading…" });

/** Returns what a press can change. It runs in the page. */
const describeScreen = () => {
  const step = document.querySelector(".lesson-step:not([hidden])");
  const [challenge, question] = [".store-challenge, .card", ".question"].map((it) => step?.querySelector(it));
  const state = [challenge?.getAttribute("data-state"), question?.getAttribute("data-id")];
  const action = step?.querySelector("[data-main]")?.textContent;
  return JSON.stringify([location.pathname + location.hash, ...state, action]);
};

/** Presses the main button, or Enter, and waits for its effect. Returns the button's label. */
export const pressMain = async (page, { hasKeyboardOnly = false } = {}) => {
  const button = mainButton(page);
  const label = await button.innerText();
  const before = await page.evaluate(describeScreen);
  // In a puzzle, the first move has the focus.
  if (hasKeyboardOnly && (await page.locator(".puzzle").count()) > 0) await button.focus();
  await (hasKeyboardOnly ? page.keyboard.press("Enter") : button.click());
  // The page's security policy forbids compiling a condition from text, and a press can open another page.
  for (let polls = 0; (await page.evaluate(describeScreen).catch(() => before)) === before; polls += 1) {
    assert.ok(polls < POLLS_MAX, `'${label}' did nothing at ${before}`);
    await page.waitForTimeout(POLL_MS);
  }
  return label;
};

/** Plays until a unit's last step offers the next task. Returns the anchor of each step that was shown, and the labels pressed. */
export const playUnit = async (page, onStep = async () => {}) => {
  const [anchors, labels] = /** @type {string[][]} */ ([[], []]);
  for (;;) {
    await mainButton(page).waitFor();
    const anchor = new URL(page.url()).hash.slice(1);
    if (anchors.at(-1) !== anchor) {
      anchors.push(anchor);
      await onStep();
    }
    if (anchor.startsWith("end-")) return { anchors, labels };
    labels.push(await pressMain(page));
  }
};
