// What the tests of the whiteboard do on it, with the mouse or by touch.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

export const linkTo = (text) => `whiteboard.html#design=${Buffer.from(text).toString("base64url")}`;
export const example = (id) => readFileSync(new URL(`../../lessons/gallery/${id}.toml`, import.meta.url), "utf8");
export const control = (page, role, name) => page.getByRole(role, { name, exact: true });
export const box = (page, id) => page.locator(`[data-box="${id}"]`);
export const source = (page) => page.getByLabel("Design file", { exact: true }).first().inputValue();
const hasTouch = (page) => page.evaluate(() => matchMedia("(pointer: coarse)").matches);

export const press = async (page, name) =>
  control(page, "button", name).first()[(await hasTouch(page)) ? "tap" : "click"]();

/** Waits for the edits and the runs, and returns the headline with its tone. */
export const settle = async (page) => {
  const headline = page.locator('.whiteboard:not(.is-read-only)[aria-busy="false"] .wb-headline');
  const tone = await headline.getAttribute("data-tone");
  return `${tone}: ${(await headline.locator("[role=status] > *").allTextContents()).join(". ")}`;
};

export const middle = async (locator) => {
  const { x, y, width, height } = await locator.boundingBox();
  return { x: x + width / 2, y: y + height / 2 };
};
export const middleOfBox = (page, id) => middle(box(page, id).locator(".wb-body"));
/** Returns a point on an arrow's curve. */
export const middleOfArrow = (page, ends) =>
  page.locator(`[data-arrow="${ends}"] .wb-line`).evaluate((path) => {
    const { x, y } = path.getPointAtLength(path.getTotalLength() / 2).matrixTransform(path.getScreenCTM());
    return { x, y };
  });

export const tap = async (page, { x, y }) =>
  (await hasTouch(page)) ? page.touchscreen.tap(x, y) : page.mouse.click(x, y);

/** Moves some fingers, each from its first point to its second. */
export const swipe = async (page, ...fingers) => {
  const session = await page.context().newCDPSession(page);
  const at = (part) =>
    fingers.map(([from, to], id) => ({ id, x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part }));
  const touch = (type, touchPoints) => session.send("Input.dispatchTouchEvent", { type, touchPoints });
  for (let count = 1; count <= fingers.length; count += 1) await touch("touchStart", at(0).slice(0, count));
  for (let step = 1; step <= 8; step += 1) await touch("touchMove", at(step / 8));
  await touch("touchEnd", []);
  await session.detach();
};

export const drag = async (page, from, to) => {
  if (await hasTouch(page)) return swipe(page, [from, to]);
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(to.x, to.y, { steps: 8 });
  await page.mouse.up();
};

/** Closes the settings of a box, which can cover other things. */
export const closeSettings = async (page) => {
  if (await control(page, "region", "Settings").isVisible()) await press(page, "Close settings");
};

/** Opens a box's settings with the keyboard, which needs no position on the screen. */
export const openSettings = async (page, id) => {
  await closeSettings(page);
  await box(page, id).first().press("Enter");
  await control(page, "region", "Settings").waitFor();
};

/** Changes one setting of a box. */
export const configure = async (page, id, name, value) => {
  await openSettings(page, id);
  const field = page.locator(`[data-setting="${name}"]`);
  if (!(await field.isVisible())) await page.locator(".wb-inspector summary", { hasText: "More settings" }).click();
  if (typeof value === "boolean") await field.setChecked(value);
  else if (await field.evaluate((it) => it.matches("select"))) await field.selectOption(value);
  else await field.fill(value).then(() => field.press("Enter"));
  await closeSettings(page);
  return settle(page);
};

export const connect = async (page, from, to) => {
  await openSettings(page, from);
  await press(page, "Connect");
  await box(page, to).press("Enter");
  return settle(page);
};

export const fromMenu = async (page, name) => {
  await press(page, "Menu");
  await press(page, name);
};

export const openPanel = async (page) => {
  if (!(await page.locator(".wb-side").first().isVisible())) await page.locator(".wb-panel-button").first().click();
};

/** Ticks claims in the dialog that lists them. */
export const addClaims = async (page, ...claims) => {
  await openPanel(page);
  await page.getByRole("button", { name: /^Add (claims|requirements)$/ }).click();
  for (const claim of claims) await control(page, "checkbox", claim).check();
  await press(page, "Done");
  return settle(page);
};

/** Replaces the design file as if it was typed. */
export const typeFile = async (page, text) => {
  await fromMenu(page, "Edit as text");
  await control(page, "textbox", "Design file").fill(text);
  await press(page, "Close the drawer");
  return settle(page);
};

/** Returns each requirement's status, by its text. */
export const checks = async (page) => {
  await settle(page);
  const rows = await page.$$eval(".wb-check", (all) =>
    all.map((it) => [it.querySelector("summary span").textContent, it.dataset.status]),
  );
  return Object.fromEntries(rows);
};

/** Returns the arrows, as `from>to`. */
export const arrows = async (page) => {
  await settle(page);
  return page.$$eval("[data-arrow]", (all) => all.map((it) => it.dataset.arrow.replace(" ", ">")).sort());
};

export const assertNear = (a, b, message) =>
  assert.ok(Math.hypot(a.x - b.x, a.y - b.y) < 12, `${message}: ${JSON.stringify([a, b])}`);

/** Waits until a main or a system challenge is idle in one of these states. */
export const reachChallenge = (page, ...states) =>
  page
    .locator(states.map((it) => `:is(.challenge, .store-challenge)[data-state="${it}"][aria-busy="false"]`).join())
    .waitFor();

/** Submits an answer to a main challenge, and waits for the reply and for any run that it starts. */
export const answerChallenge = async (page, words) => {
  await reachChallenge(page, "failed", "edited");
  // The options take the place of the field, until a letter starts a new answer.
  if (await page.locator(".challenge-field").isHidden()) await page.locator(".challenge-options").press("x");
  await control(page, "textbox", "Your answer").fill(words);
  await page.keyboard.press("Enter");
  await reachChallenge(page, "failed", "edited", "passed");
};

/** Passes a main challenge, which leaves its Continue button to press. */
export const solveChallenge = async (page, words) => {
  await answerChallenge(page, words);
  await reachChallenge(page, "passed");
};

/** Waits until the store's map has a part. A challenge keeps its map behind the run. */
export const hasPart = (page, hasText) => page.locator(".os-chip", { hasText }).first().waitFor({ state: "attached" });
