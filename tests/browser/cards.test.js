// The cards: in a unit, in Review, as "Your interview so far", and as the board on the home page.
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { host, staticSite } from "./programs.js";
import { folder, learn, open, revealed, violations } from "./served.js";
import { pressMain } from "./units.js";

const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true };
const LAPTOP = { viewport: { width: 1366, height: 650 } };
const DAY_MS = 86_400_000;
const LABEL_PX_MIN = 12;
const REPAIR = "08-anti-entropy.html#card-anti-entropy";
const RUN_THROUGH = "speaking.html?mode=interview";

const shows = (page, selector, hasText) =>
  page.locator(selector, { hasText }).filter({ visible: true }).first().waitFor();
const study = (page, name, request = {}) =>
  page.evaluate((it) => window.kvorum.modules["core/call.js"].call(`study/${it.name}`, it.request), { name, request });
const go = async (page, address) => {
  const { href } = new URL(address, page.url());
  await page.goto("about:blank");
  await page.goto(href);
  await revealed(page);
};
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const inPhase = (page, state) => page.locator(`.card[data-state="${state}"][aria-busy="false"]`).waitFor();
/** Returns the labels of the board's marks that are in one of these states. */
const marksIn = (page, ...states) =>
  page
    .locator(".answer-board [data-label]")
    .evaluateAll(
      (all, states) => all.flatMap(({ dataset }) => (states.includes(dataset.state) ? dataset.label : [])),
      states,
    );
const ticks = (page) => page.locator(".card input").evaluateAll((all) => all.map((it) => it.checked));
const isAccessible = async (page) => assert.deepEqual(await violations(page), []);

/** Ticks off the units up to this number, some days ago. */
const finishUnits = async (page, last, daysAgo = 0) => {
  const fields = { kind: "poll", revision: "", seed: 0, answer: "", right: true, elapsed_ms: 0, hints: 0 };
  const lines = (await study(page, "path")).units.slice(0, last).map(({ id, lesson }) => {
    const at_ms = Date.now() - daysAgo * DAY_MS;
    return JSON.stringify({
      attempt: { ...fields, at_ms, item: `unit/${id}/checked-off`, lesson, misconceptions: [] },
    });
  });
  await study(page, "import", { text: lines.join("\n") });
};
/** Answers the open card with the keyboard, and ticks all of its points but `missed`. */
const answerCard = async (page, missed = 0) => {
  await inPhase(page, "answering");
  await page.keyboard.press("Enter");
  await inPhase(page, "ticking");
  for (const at of (await ticks(page)).keys()) if (at + 1 !== missed) await page.keyboard.press(`${at + 1}`);
  await page.keyboard.press("Enter");
  await page.locator('.card[data-state="ticking"]').waitFor({ state: "detached" });
};

/** Runs a test under `kvorum learn`, for a learner with no progress. */
const asNewLearner = (title, settings, body) =>
  test(title, async (context) => {
    const { child, link } = await learn({}, "0", join(mkdtempSync(join(folder, "cards-")), "record.sqlite"));
    context.after(() => child.kill("SIGINT"));
    const { page, wrong, close } = await open(link, { stepped: true, ...settings });
    context.after(close);
    await body(page, wrong);
    assert.deepEqual(wrong, []);
  });

for (const [device, colorScheme] of /** @type {const} */ ([
  [LAPTOP, "light"],
  [PHONE, "dark"],
]))
  asNewLearner(
    `by keyboard, each tick draws its mark and survives a reload, ${colorScheme}`,
    { ...device, colorScheme },
    async (page) => {
      await finishUnits(page, 23);
      await go(page, REPAIR);
      await inPhase(page, "answering");
      const [{ points }] = (await study(page, "cards", { mode: "one", card: "repair" })).cards;
      const text = await page.locator(".card").innerText();
      assert.ok(points.every((it) => !text.includes(it.text)) && !/Merkle/.test(text), text);
      await isAccessible(page);

      await page.keyboard.press("Enter");
      await inPhase(page, "ticking");
      assert.deepEqual(await marksIn(page, "ticked"), []);
      await shows(page, ".card-note", "Any points that you don't tick are due tomorrow.");
      await page.keyboard.type("12");
      for (const key of ["Tab", "Tab", "Space"]) await page.keyboard.press(key);
      await page.reload();
      await inPhase(page, "ticking");
      assert.deepEqual(await ticks(page), [true, true, false, true]);
      assert.deepEqual([(await marksIn(page, "ticked")).length, await marksIn(page, "missed")], [3, ["Merkle trees"]]);
      await shows(page, ".card-note", "The point that you missed is due tomorrow.");
      assert.equal(await page.getByRole("link", { name: "See it work" }).getAttribute("href"), points[2].href);
      await press(page, "The whole answer");
      await shows(page, ".card blockquote:focus", "Merkle");
      await isAccessible(page);

      await page.keyboard.press("Enter");
      await shows(page, ".unit-standing", "You can say 0 of 23 answers");
      await go(page, "index.html?path");
      await page.locator(`.answer-board [data-state="missed"] a[href="${points[2].href}"]`).first().waitFor();
      assert.deepEqual([(await marksIn(page, "said")).length, await marksIn(page, "missed")], [3, ["Merkle trees"]]);
      await isAccessible(page);

      await go(page, "speaking.html?card=repair");
      await press(page, "I'm done");
      await shows(page, ".card-note", "Only a day's first answer counts.");
    },
  );

asNewLearner(
  "on a phone, the board is above the points, with each ticked mark legible and in view",
  PHONE,
  async (page) => {
    await finishUnits(page, 28);
    await go(page, RUN_THROUGH);
    for (const { points } of (await study(page, "cards", { mode: "interview" })).cards) {
      await press(page, "I'm done");
      for (const [at, { marks }] of points.entries()) {
        await page.locator(".card-points label").nth(at).click();
        if (marks.length === 0) continue;
        const { below, sizes } = await page.locator(".answer-board").evaluate((board, marks) => {
          const { top, bottom } = board.getBoundingClientRect();
          const shapes = [...board.querySelectorAll("[data-mark]")].filter((it) => marks.includes(it.dataset.mark));
          const boxes = shapes.map((it) => [it, it.getBoundingClientRect()]);
          const inView = boxes.filter(([, box]) => box.top >= top - 1 && box.bottom <= bottom + 1);
          const sizeOf = (it) => Number.parseFloat(getComputedStyle(it).fontSize) * it.getScreenCTM().a;
          const sizes = inView.map(([it]) => Math.min(Infinity, ...[...it.querySelectorAll("text")].map(sizeOf)));
          return { below: bottom <= (document.querySelector(".card-text")?.getBoundingClientRect().top ?? 0), sizes };
        }, marks);
        assert.ok(below && sizes.length > 0 && sizes.every((it) => it >= LABEL_PX_MIN), `${marks}: ${sizes}`);
      }
      await page.locator(".card [data-main]").click();
    }
    await shows(page, ".card h2", "You said 12 of 12 answers in full");
  },
);

asNewLearner("a typed answer needs no microphone, has no time limit, and is never saved", PHONE, async (page) => {
  const words = "<b>zebra</b> 12";
  await go(page, "speaking.html?card=repair");
  const sent = [];
  page.on("request", (request) => sent.push(request.postData()));
  await press(page, "Type");
  await page.keyboard.type(words);
  await page.evaluate(() => {
    const later = performance.now() + 600_000;
    performance.now = () => later;
  });
  await shows(page, "[role=timer]", /^10:/);
  await inPhase(page, "answering");
  await isAccessible(page);
  await page.keyboard.press("Control+Enter");
  await shows(page, ".card-typed", words);
  assert.deepEqual(await ticks(page), [false, false, false, false]);
  const stored = await page.evaluate(() => JSON.stringify([sessionStorage, localStorage, history.state]));
  await press(page, "Finish");
  await shows(page, ".card h2", "You said 0 of 1 answer in full");
  assert.doesNotMatch([stored, ...sent, (await study(page, "export")).text].join(), /zebra/);
});

asNewLearner("a skipped card is due at once, and Review asks it", LAPTOP, async (page) => {
  await go(page, REPAIR);
  await press(page, "Skip");
  await shows(page, ".unit-standing", "units learned");
  await go(page, "index.html?path");
  await page.getByRole("link", { name: "Review what's due" }).click();
  await shows(page, ".speaking-bar", "you skipped it");
  await answerCard(page);
  assert.equal((await study(page, "path")).due_cards, 0);
});

asNewLearner(
  "ticks that can't be saved stay on the screen, and a double click saves nothing",
  LAPTOP,
  async (page, wrong) => {
    await go(page, "speaking.html?card=repair");
    await page.locator(".card [data-main]").dblclick();
    await inPhase(page, "ticking");
    await page.keyboard.type("1234");
    await page.route("**/study/spoken", (route) => route.abort(), { times: 1 });
    await press(page, "Finish");
    await shows(page, ".card-problem .refused", /./);
    assert.deepEqual([await ticks(page), wrong.splice(0).length], [[true, true, true, true], 1]);
    await press(page, "Finish");
    await shows(page, ".card h2", "You said 1 of 1 answer in full");
  },
);

asNewLearner(
  "the run-through starts on an empty board, keeps each answer's marks, and ends its task",
  LAPTOP,
  async (page) => {
    await go(page, RUN_THROUGH);
    await shows(page, ".card h2", "Nothing to say yet");
    await finishUnits(page, 15, 1);
    // The run-through replaces the review on the last days before the interview.
    const tomorrow = await page.evaluate((ms) => new Date(Date.now() + ms).toLocaleDateString("sv"), DAY_MS);
    await study(page, "plan", { date: tomorrow, minutes: 120, short: false });
    for (let { next } = await study(page, "path"); next.kind !== "run_through"; { next } = await study(page, "path")) {
      assert.ok(next.is_today, "today's plan has no run-through");
      await study(page, "plan", { put_off: next.id });
    }
    await go(page, "index.html?path");
    await page.locator(".path-next", { hasText: "Your interview so far" }).getByText("Continue").click();
    await shows(page, ".speaking-bar", /1 of 7.*Minute 1/);
    await inPhase(page, "answering");
    assert.deepEqual(await marksIn(page, "said", "missed", "unasked", "ticked"), []);
    await answerCard(page, 1);
    await inPhase(page, "answering");
    const drawn = [await marksIn(page, "said"), await marksIn(page, "missed")];
    assert.ok(drawn[0].length > 0 && drawn[1].length === 1, drawn.join(" / "));
    await page.reload();
    await shows(page, ".speaking-bar", "2 of 7");
    await inPhase(page, "answering");
    assert.deepEqual([await marksIn(page, "said"), await marksIn(page, "missed")], drawn);
    for (let left = 6; left > 0; left -= 1) await answerCard(page);
    await shows(page, ".card h2", "You said 6 of 7 answers in full");
    assert.ok(!(await marksIn(page, "said", "missed")).includes("Bloom filters"));
    await isAccessible(page);
    const { today } = await study(page, "path");
    assert.equal(today.find(({ kind }) => kind === "run_through").is_done, true);
  },
);

asNewLearner(
  "after unit 29, the board and the run-through switch to Raft, and never mix the two",
  LAPTOP,
  async (page) => {
    await finishUnits(page, 28);
    await go(page, "index.html?path");
    await shows(page, ".answer-board", "Gossip");
    assert.equal(await page.getByRole("button", { name: "Raft" }).count(), 0);
    await finishUnits(page, 29);
    await page.reload();
    await press(page, "Raft");
    await shows(page, ".answer-board", "Control plane");
    assert.doesNotMatch(await page.locator(".answer-board").textContent(), /Gossip/);
    await page.getByRole("link", { name: /^Say it all/ }).click();
    await shows(page, ".speaking-bar", "1 of 10");
    await press(page, "Switch to Dynamo");
    await shows(page, ".speaking-bar", "1 of 12");
    assert.equal((await study(page, "path")).board.branch, "dynamo");
  },
);

asNewLearner(
  "a new learner's home page shows what will fill the board, and the store is one tap away",
  LAPTOP,
  async (page) => {
    await go(page, "index.html?path");
    await shows(page, ".answer-board text", "Hash ring");
    assert.deepEqual(await marksIn(page, "said", "missed", "hidden"), []);
    assert.doesNotMatch(await page.locator("main").innerText(), /0 of 0/);
    await isAccessible(page);
    await press(page, "Your store");
    await shows(page, ".path-picture", "Hash map");
    await page.keyboard.press("Enter");
    await shows(page, ".answer-board text", "Hash ring");
    await finishUnits(page, 2);
    await go(page, "speaking.html?card=scope");
    await answerCard(page);
    await go(page, "index.html?path");
    await shows(page, ".path h1", "You can say 1 of 2 answers");
  },
);

asNewLearner(
  "the worked interview offers its follow-ups as cards, and an opening has the finished board",
  LAPTOP,
  async (page) => {
    await go(page, "10-mock-interview.html#answer-one-machine");
    await inPhase(page, "answering");
    const step = Number(await page.locator(".unit-progress").getAttribute("aria-valuenow"));
    await go(page, "10-mock-interview.html#answer-api-design");
    await press(page, "I'm done");
    await page
      .getByRole("button", { name: /^Follow-up: / })
      .first()
      .click();
    await shows(page, ".unit-bar", "Optional step");
    await answerCard(page);
    await inPhase(page, "answering");
    assert.equal(await page.locator(".unit-progress").getAttribute("aria-valuenow"), `${step}`);

    await go(page, (await study(page, "path")).units.at(-1).href);
    await pressMain(page);
    await inPhase(page, "answering");
    assert.deepEqual(await marksIn(page, "unasked", "missed"), []);
    assert.ok((await marksIn(page, "said")).includes("Merkle trees"));
  },
);

test("in the static site, a card needs only the plan module, and works offline", async (context) => {
  const site = await host(staticSite(folder));
  context.after(site.close);
  const { page, close } = await open(`${site.home}speaking.html?card=scope`, { serviceWorkers: "block", ...PHONE });
  context.after(close);
  await inPhase(page, "answering");
  await go(page, "index.html?path");
  await shows(page, ".answer-board text", "Hash ring");
  await go(page, "speaking.html?card=scope");
  await inPhase(page, "answering");
  const modules = [...site.sent.keys()].flatMap((path) => /(\w+)-\w+\.bin$/.exec(path)?.[1] ?? []);
  assert.deepEqual(modules, ["plan"]);
  await page.context().setOffline(true);
  await answerCard(page, 1);
  await shows(page, ".card h2", "You said 0 of 1 answer in full");
  await page.context().setOffline(false);
  await go(page, "index.html?path");
  await page.locator('.answer-board [data-state="missed"]').first().waitFor();
});
