// What the pages say about the plan, and where the path leads next.
import assert from "node:assert/strict";
import { test } from "node:test";
import { open, served, violations } from "./served.js";
import { pressMain } from "./units.js";

const LAPTOP = { viewport: { width: 1366, height: 650 }, stepped: true };

// The tests follow one learner, so each builds on the progress of those before it.
const onPage = (title, name, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(name, LAPTOP);
    context.after(close);
    await body(page);
    assert.deepEqual(wrong, []);
  });
const shows = (page, selector, hasText) =>
  page.locator(selector, { hasText }).filter({ visible: true }).first().waitFor();
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const go = async (page, address) => {
  const { href } = new URL(address, page.url());
  await page.evaluate(() => window.kvorum.modules["core/places.js"].places.load());
  await page.goto("about:blank");
  await page.goto(href);
};
const finishUnits = async (isWanted) => {
  for (const { id: unit } of (await served("study/path", {})).units.filter(isWanted)) {
    const { id, seed } = (await served("study/next", { mode: "unit", unit })).question;
    await served("study/answer", { id, seed, answer: null });
  }
};

onPage("a closing poll ticks off nothing, and the chapter's end still asks", "03-replication.html", async (page) => {
  await page.locator('.poll[data-vote="closing"] summary').first().click();
  await shows(page, ".poll .kept", "Saved");
  await page.reload();
  await shows(page, ".lesson-end", "Finished lesson 3?");
  assert.equal((await served("study/path", {})).units.filter(({ is_done }) => is_done).length, 0);
});

onPage("after I know this, the unit reopens at its follow-up", "03-replication.html#unit-leader", async (page) => {
  await page.keyboard.press("ArrowRight");
  await page.getByRole("link", { name: "I know this" }).click();
  await shows(page, "h2", "The interviewer follows up");
  await go(page, "03-replication.html#unit-leader");
  await page.waitForURL(/#follow-up-leader$/);
});

onPage("Enter makes a puzzle's first move, and doesn't skip it", "03-replication.html#puzzle-async", async (page) => {
  await page.locator(".puzzle-offers :first-child:focus").waitFor();
  await page.keyboard.press("Enter");
  await shows(page, ".puzzle-trail", "1. ");
});

onPage("a learner without a plan hears nothing of one", "index.html?path", async (page) => {
  await finishUnits(({ is_short }) => is_short);
  await finishUnits(({ number }) => number === 16);
  const { today } = await served("study/path", {});
  for (const { id } of today.filter(({ is_done }) => !is_done)) await served("study/plan", { put_off: id });
  assert.equal((await served("study/path", {})).is_day_done, true);
  await page.reload();
  await shows(page, ".path-next", "min");
  assert.doesNotMatch(await page.locator(".path").innerText(), /plan/i);
});

onPage(
  "after the two-hour path, a unit leads to the next one, and the whole path is offered",
  "index.html?short",
  async (page) => {
    await page.getByRole("button", { name: "Take the whole path" }).waitFor();
    const { units, today } = await served("study/path", {});
    for (const { id } of today.filter(({ is_done }) => !is_done)) await served("study/plan", { put_off: id });
    await page.reload();
    await page.getByRole("button", { name: "Take the whole path" }).waitFor();
    await go(page, units[15].href.replace("#unit-", "#end-"));
    assert.equal(await pressMain(page), `Continue: ${units[16].title}`);
  },
);

onPage("a saved plan is shown, with its longer days marked", "index.html?path", async (page) => {
  await press(page, "Take the whole path");
  await press(page, "Set your interview date");
  await press(page, "2 weeks");
  await press(page, "Save");
  await shows(page, "dialog h2", "Your plan");
  const { days, minutes_per_day } = await served("study/path", {});
  const marks = await page.locator("dialog li").evaluateAll((all) => all.map((it) => !!it.querySelector("mark")));
  assert.deepEqual(
    marks,
    days.map(({ minutes }) => minutes > minutes_per_day),
  );
  assert.ok(marks.includes(true), "the mock interview takes longer than a day's 30 minutes");
  assert.deepEqual(await violations(page), []);
  await page.keyboard.press("Enter");
  await shows(page, ".path-date:focus", "Interview in 14 days");
});
