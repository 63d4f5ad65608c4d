// The dials: each position is readable on a phone, the slider works by pointer and keyboard, and nothing is called.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findFaults, findUntruths } from "./scenes.js";
import { open, served, violations } from "./served.js";
import { mainButton } from "./units.js";

const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, stepped: true };
const FIRST = "01-single-node.html#unit-requirements";
const OTHERS = [
  "02-consistent-hashing.html#tokens-per-server",
  "02-consistent-hashing.html#hot-keys",
  "03-replication.html#disaster-recovery-targets",
  "05-lsm-tree.html#three-kinds-of-amplification",
  "06-gossip.html#a-paused-node",
  "07-conflicts.html#a-crdt-for-shopping-carts",
  "09-expiry.html#the-thundering-herd",
  "10-mock-interview.html#finding-the-bottleneck",
  "10-mock-interview.html#gray-failures",
];
/** The slider may settle by this many pixels when the window scrolls to the picture. */
const SHIFT_MAX = 8;

const dialOn = (page) => page.locator(".lesson-step:not([hidden]) .dial");

test("the course opens with a dial, whose insight waits for the goal", async (context) => {
  const { page, wrong, close } = await open(FIRST, { ...PHONE, colorScheme: "dark" });
  context.after(close);
  const [slider, insight] = [page.getByRole("slider", { name: "Customers" }), page.locator(".dial-insight")];
  const box = await slider.boundingBox();
  assert.equal(await mainButton(page).innerText(), "Show me");
  assert.deepEqual(await violations(page), []);
  await page.context().setOffline(true);
  await page.mouse.move(box.x + 14, box.y + box.height / 2);
  await page.mouse.down();
  await page.mouse.move(box.x + 0.8 * box.width, box.y + box.height / 2, { steps: 4 });
  assert.match(await slider.getAttribute("aria-valuetext"), /^30\. .*The carts fit.*memory: 60 GB/);
  await page.mouse.up();
  assert.deepEqual([await insight.textContent(), await dialOn(page).locator("rect.is-broken").count()], ["", 0]);

  await page.keyboard.press("ArrowRight");
  assert.match(await insight.innerText(), /^You did it. Memory runs out first: 50 million customers need 100 GB/);
  assert.equal(await dialOn(page).locator("rect.is-broken").count(), 100 - 64);
  const [shown, bar] = await Promise.all([insight, page.locator(".step-buttons")].map((it) => it.boundingBox()));
  assert.ok(shown.y + shown.height <= bar.y, "the insight is in view");
  await mainButton(page).getByText("Next").waitFor();
  assert.deepEqual([await violations(page), wrong], [[], []]);
});

test("every position is readable on a phone, and Show me goes to the goal", async (context) => {
  const { page, wrong, close } = await open(FIRST, PHONE);
  context.after(close);
  for (const address of [FIRST, ...OTHERS]) {
    await page.goto(new URL(address, page.url()).href);
    const [dial, slider] = [dialOn(page), dialOn(page).getByRole("slider")];
    const { y, height } = await slider.boundingBox();
    assert.ok(y + height <= (await page.locator(".step-buttons").boundingBox()).y, `${address}: the slider is in view`);
    const cover = await dial.locator(".dial-slider").boundingBox();
    for (const gauges of await dial.locator("svg:has(.gauge-value)").all()) {
      const result = await gauges.boundingBox();
      assert.ok(result.y + result.height <= cover.y, `${address}: the slider covers the result`);
    }
    for (let at = 0; at < (await dial.locator(".dial-ticks > *").count()); at += 1) {
      // This is an input event without the end of a drag.
      await slider.evaluate((it, at) => Object.assign(it, { value: at }).dispatchEvent(new Event("input")), at);
      assert.ok(Math.abs((await slider.boundingBox()).y - y) <= SHIFT_MAX, `${address}: the slider moves at ${at}`);
      for (const scene of await dial.locator(".scene:has(svg)").all())
        assert.deepEqual(await scene.evaluate(findFaults), [], `${address} at ${at}`);
      if ((await dial.locator("[data-seat]").count()) > 0) assert.deepEqual(await dial.evaluate(findUntruths), []);
    }
    await page.reload();
    await mainButton(page).getByText("Show me").click();
    assert.equal(await dial.locator(".dial-goal.is-met").count(), 1, address);
    assert.match(await dial.locator(".dial-insight").innerText(), /^(?!You did it).+/);
  }
  assert.deepEqual(wrong, []);
});

test("a unit's dial can be drawn at its goal, and a place at a replaced step resumes", async (context) => {
  const { page, close } = await open("06-gossip.html", { stepped: true });
  context.after(close);
  const captions = await page.locator("[data-unit]").evaluateAll((units) =>
    units.map((it) => {
      const drawn = window.kvorum.modules["dial/main.js"].drawDialAtGoal(JSON.parse(it.dataset.unit));
      return drawn?.querySelector(".is-shown").textContent.slice(0, 42) ?? null;
    }),
  );
  assert.deepEqual(captions, [null, "After 10 seconds, B and C consider A dead,"]);

  const value = { anchor: "lab-two-replicas-are-down", at_ms: Date.now() };
  await served("work/swap", { key: "place/slow-nodes", expected: null, value });
  await page.getByRole("link", { name: /^Unit 19/ }).click();
  await page.getByText("You left off here").waitFor();
  assert.equal(new URL(page.url()).hash, "#a-paused-node");
});
