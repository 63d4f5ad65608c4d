// The path in the browser: a learner who only presses Continue finishes it, and a unit works by keyboard and on a phone.
// By default, Continue plays the first two units and lesson 3. EXHAUSTIVE=1 plays all of them.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { solveChallenge } from "./boards.js";
import { host, staticSite } from "./programs.js";
import { findUnshown } from "./scenes.js";
import { folder, open, revealed, violations } from "./served.js";
import { EXHAUSTIVE } from "./sweeps.js";
import { mainButton, playUnit, pressMain } from "./units.js";

const LESSON = "03-replication.html";
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true };
const LAPTOP = { viewport: { width: 1366, height: 650 } };
/** The most questions and spoken answers to skip between two units. */
const DETOURS_MAX = 12;

// Each browser context has its own progress in the static site.
const server = await host(staticSite(folder));
after(server.close);

const onPage = (title, name, settings, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(server.home + name, { stepped: true, ...settings });
    context.after(close);
    await body(page);
    assert.deepEqual(wrong, []);
  });

const readPath = (page) => page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/path", {}));
const shows = (page, selector, hasText) =>
  page.locator(selector, { hasText }).filter({ visible: true }).first().waitFor();
const anchorOf = (page) => new URL(page.url()).hash.slice(1);

/** Presses Continue, and skips any review or spoken answer, until a unit or the mock interview opens. */
const continueToUnit = async (page) => {
  const onward = page.locator("a, button").filter({ visible: true, hasText: /^(Continue(: .*)?|Skip)$/ });
  for (let detours = 0; detours < DETOURS_MAX; detours += 1) {
    const before = page.url();
    // A unit's address becomes that of a step once the saved place has been read.
    const hasArrived = (url) => url.href !== before && !url.hash.startsWith("#unit-");
    await onward.first().click();
    await page.waitForURL(hasArrived, { timeout: 5_000 }).catch(() => {});
    await revealed(page);
    if (/\/\d\d-[^#]*#(?!end-|unit-)|interview\.html/.test(page.url())) return;
  }
  assert.fail(`Continue doesn't lead on from ${page.url()}`);
};

onPage("Continue alone finishes the path, and passes its challenges", "index.html?path", LAPTOP, async (page) => {
  const { units } = await readPath(page);
  const played = units.filter(({ number, lesson }) => EXHAUSTIVE || number <= 2 || lesson === 3);
  for (const unit of played) {
    const isNext = unit.number === 1 || played.some(({ number }) => number === unit.number - 1);
    if (isNext) await continueToUnit(page);
    else await page.goto(server.home + unit.href);
    await shows(page, ".unit-bar", `Unit ${unit.number} of ${units.length}`);
    const { anchors } = await playUnit(page);
    // Two units of the worked interview have their own card among their steps.
    const card = [27, 30].includes(unit.number) ? [] : [`card-${unit.id}`];
    assert.deepEqual(anchors.slice(-2 - card.length), [`follow-up-${unit.id}`, ...card, `end-${unit.id}`]);
    await shows(page, ".unit-standing", `0 of ${units.length} units learned`);
    if (unit.challenges.length > 0) await shows(page, ".unit-gain", "✓");
    await page.locator(".unit-end .step-picture svg").first().waitFor();
  }
  const after = (await readPath(page)).units.filter(({ is_done }) => is_done);
  assert.deepEqual(
    after.map(({ id }) => id),
    played.map(({ id }) => id),
  );
  assert.deepEqual(
    after.flatMap(({ challenges }) => challenges.filter(({ is_passed }) => !is_passed)),
    [],
  );
  if (!EXHAUSTIVE) return;
  await continueToUnit(page);
  assert.match(page.url(), /interview\.html/);
});

onPage("a whole unit works by keyboard, and Teach me asks again", `${LESSON}#unit-quorums`, LAPTOP, async (page) => {
  const teach = page.getByRole("button", { name: "Teach me" });
  await teach.waitFor();
  for (let tabs = 0; !(await teach.evaluate((it) => it === document.activeElement)); tabs += 1) {
    assert.ok(tabs < 4, "Teach me is too many tabs away");
    await page.keyboard.press("Tab");
  }
  await page.keyboard.press("Enter");
  await shows(page, "h3", "Leaderless replication and quorums");
  const [text, picture] = await Promise.all(
    ["> p", ".step-picture"].map((it) => page.locator(`.lesson-step:not([hidden]) ${it}`).first().boundingBox()),
  );
  assert.ok(text.x + text.width < picture.x && picture.y + picture.height <= LAPTOP.viewport.height);
  assert.deepEqual(await violations(page), []);

  // A reload keeps the challenge behind the steps that explain it.
  await page.reload();
  /** Answers the question on the screen, if there is one, and otherwise presses Enter. */
  const pressKeys = async () => {
    if ((await mainButton(page).innerText()) !== "I don't know") return pressMain(page, { hasKeyboardOnly: true });
    const ranked = await page.locator(".unit-step .options.ordering li").count();
    await page.keyboard.type("123456789".slice(0, ranked || 1));
    await page.keyboard.press("Enter");
    await shows(page, ".verdict", /Correct|Not quite/);
  };
  const playUntil = async (prefix) => {
    await mainButton(page).waitFor();
    if (!anchorOf(page).startsWith(prefix)) await pressKeys().then(() => playUntil(prefix));
  };
  await playUntil("challenge-");
  await shows(page, ".store-challenge [data-main]", "Show the options");
  await page.keyboard.type("W = 2 and R = 2");
  await page.keyboard.press("Enter");
  await shows(page, ".store-challenge [data-main]", "Continue");
  await page.keyboard.press("Enter");
  await shows(page, ".unit-notice.is-good", "requirements");
  await playUntil("end-");
  await shows(page, ".step-buttons", "Continue");
  assert.deepEqual(await violations(page), []);
});

onPage(
  "typed words are sent by the main button, and survive Teach me",
  `${LESSON}#unit-replicas`,
  PHONE,
  async (page) => {
    const field = page.getByRole("textbox", { name: "Your answer" });
    await field.fill("keep three copies");
    await page.getByRole("button", { name: "Teach me" }).click();
    await page.getByRole("button", { name: "Back", exact: true }).click();
    assert.equal(await field.inputValue(), "keep three copies");
    assert.equal(await pressMain(page), "Show the options");
    await page.getByRole("button", { name: /to three different servers/ }).click();
    await shows(page, ".is-below", "keep three copies");
    await shows(page, ".challenge-lead h2", "That fixes it");
  },
);

onPage("the two-hour path starts on the home page, and has an ending", "index.html", PHONE, async (page) => {
  await page.getByRole("link", { name: "I only have two hours" }).click();
  await shows(page, ".path-unit", "Skipped");
  await shows(page, ".path-learned", "0 of 12 units learned");
  await page.goto(`${server.home}${LESSON}#end-replicas`);
  await shows(page, ".unit-bar", "Two-hour path: 5 of 12");
  await shows(page, ".unit-standing", "0 of 12 units learned");
  await page.getByRole("link", { name: "Back to the path" }).click();
  await shows(page, ".path-unit", "Skipped");
  await page.evaluate(async () => {
    const study = (name, sent) => window.kvorum.modules["core/call.js"].call(`study/${name}`, sent);
    for (const { id: unit } of (await study("path")).units.filter(({ is_short }) => is_short)) {
      const { id, seed } = (await study("next", { mode: "unit", unit })).question;
      await study("answer", { id, seed, answer: null });
    }
  });
  await page.reload();
  await shows(page, ".path-plan", /· \d+ min left/);
  await shows(page, ".path-note", "two-hour path");
  await page.locator(".path-next", { hasText: "Your interview so far" }).getByText("Continue").click();
  const main = page.locator('.card[aria-busy="false"] [data-main], .card-buttons a');
  while ((await main.innerText()) !== "Continue") await main.click();
  await main.click();
  await shows(page, ".path-farewell", "You have finished the two-hour path");
  assert.equal(await page.locator(".path-farewell .kv-button:not(.plain)").innerText(), "Cheat sheet");
  await shows(page, ".path-plan", "of skipped units");
  assert.doesNotMatch(await page.locator(".path").innerText(), /Skipped/);
  const [play, store] = await Promise.all(
    [".path-play", ".path-answer .path-flip"].map((it) => page.locator(it).boundingBox()),
  );
  assert.equal(play.y, store.y);
  await page.getByRole("button", { name: "Take the whole path" }).click();
  await shows(page, ".path-learned", "of 30 units learned");
  await page.goto(`${server.home}${LESSON}#end-replicas`);
  await shows(page, ".unit-bar", "Unit 8 of 30");
});

onPage("a crowded plan counts its done units, and has no two-hour ending", "index.html?path", LAPTOP, async (page) => {
  await page.evaluate(async () => {
    const study = (name, sent) => window.kvorum.modules["core/call.js"].call(`study/${name}`, sent);
    await study("plan", { date: "today", minutes: 30 });
    for (const { id: unit } of (await study("path")).units.filter(({ is_short }) => is_short)) {
      const { id, seed } = (await study("next", { mode: "unit", unit })).question;
      await study("answer", { id, seed, answer: null });
    }
    for (const { id } of (await study("path")).today) await study("plan", { put_off: id });
  });
  await page.reload();
  await shows(page, ".path-learned", "12 done · 0 of 30 units learned");
  const path = await readPath(page);
  assert.ok(path.is_short_first && path.is_day_done);
  assert.equal(await page.locator(".path-farewell").textContent(), "");
});

onPage("a phone's first screen has the tour's buttons and the two-hour path", "index.html", PHONE, async (page) => {
  const bar = await page.locator(".destinations").boundingBox();
  const isAboveBar = async (name) => {
    const { y, height } = await page.getByText(name, { exact: true }).boundingBox();
    assert.ok(y + height <= bar.y, `'${name}' ends at ${y + height} px, and the tab bar starts at ${bar.y} px`);
  };
  for (const name of ["I only have two hours", "Crash a node"]) await isAboveBar(name);
  await page.getByRole("button", { name: "Crash a node" }).click();
  await isAboveBar("It succeeds");
});

onPage("every kind of step has a top heading, and skips no level below it", LESSON, PHONE, async (page) => {
  const steps = {
    "challenge-dead-disk": ".store-challenge [data-main]",
    "concurrent-writes": ".step-picture",
    "puzzle-async": ".unit-stage button",
    "follow-up-replicas": ".unit-step .question",
    "card-replicas": ".card [data-main]",
    "end-replicas": ".unit-gain p",
  };
  for (const [anchor, selector] of Object.entries(steps)) {
    await page.goto(`${server.home}${LESSON}#${anchor}`);
    await shows(page, selector);
    assert.deepEqual(await violations(page, ["page-has-heading-one", "heading-order"]), [], anchor);
  }
});

onPage("a wrong pick plays, and stays marked", "01-single-node.html#challenge-power-failure", PHONE, async (page) => {
  const failed = page.locator(".challenge-choices .has-failed");
  assert.equal(await pressMain(page), "Show the options");
  await page.getByRole("button", { name: /other servers' memory/ }).click();
  await shows(page, "#challenge-question", "It still fails");
  await shows(page, ".scene text", "one of 3 replicas");
  assert.equal(await pressMain(page), "Show the options");
  await page.getByRole("button", { name: /backup power/ }).click();
  await failed.nth(1).waitFor();
  assert.match((await failed.allTextContents()).join(), /^2 Keep a copy[^,]*,5 Put the server[^,]*$/);
  assert.deepEqual(await violations(page), []);
});

onPage("a right answer goes on to the steps, and isn't asked again", `${LESSON}#unit-replicas`, PHONE, async (page) => {
  await solveChallenge(page, "replication");
  await page.setViewportSize({ width: 390, height: 560 });
  // The dock covers a part of the sentence to say, so a button leads to its end.
  const [more, sentence] = [".challenge-below", ".is-below blockquote"].map((it) => page.locator(it));
  await more.click();
  await more.waitFor({ state: "hidden" });
  const [said, dock] = await Promise.all([sentence, page.locator(".challenge-dock")].map((it) => it.boundingBox()));
  assert.ok(said.y + said.height < dock.y + 8);
  await page.setViewportSize(PHONE.viewport);
  await pressMain(page);
  await shows(page, ".unit-notice.is-good", "Replay the run");
  const { anchors } = await playUnit(page);
  assert.ok(!anchors.includes("challenge-dead-disk"), anchors.join());
  await page.goto(`${server.home}index.html`);
  await page.getByRole("button", { name: "Your store" }).click();
  await page.locator(".path-picture").scrollIntoViewIfNeeded();
  await shows(page, ".path-legend", /green|amber/);
  await page.evaluate(`window.findUnshown = ${findUnshown}; 0`);
  const unshown = await page.evaluate(() =>
    /** @type {any} */ (window).findUnshown(
      document.querySelector(".path-legend")?.textContent,
      document.querySelector(".path-picture"),
    ),
  );
  assert.deepEqual(unshown, []);
});

onPage("I know this goes to the follow-up, and a miss is explained", `${LESSON}#unit-regions`, PHONE, async (page) => {
  await page.getByRole("link", { name: "I know this" }).click();
  await shows(page, "h2", "The interviewer follows up");
  assert.equal((await readPath(page)).units.filter(({ is_done }) => is_done).length, 0);
  assert.equal(await pressMain(page), "I don't know");
  await shows(page, ".verdict-box", "Here is the answer");
  assert.deepEqual(await violations(page), []);
  await pressMain(page);
  assert.equal(anchorOf(page), "card-regions");
  await playUnit(page);
  await shows(page, ".unit-standing", "Review will ask you about this unit again");
  await page.getByRole("link", { name: "Go deeper" }).click();
  await shows(page, ".unit-step a", "Deep dive");
  // The unit waits until tomorrow, so there is nothing to review.
  await page.getByRole("link", { name: "Back to the path" }).click();
  await shows(page, ".path-learned", "0 of 30 units learned");
  assert.equal(await page.locator('main a[href^="review.html"]:visible').count(), 0);
});

onPage("a unit ends on its passing run, and records nothing", `${LESSON}#end-replicas`, LAPTOP, async (page) => {
  await shows(page, ".unit-gain", "✓");
  const first = await page.locator(".unit-gain p").innerText();
  await page.getByRole("region", { name: "After, which passes" }).locator("[data-seat]").first().waitFor();
  await page.locator(".unit-tabs button").first().click();
  await page.locator('.unit-outcome[aria-busy="false"]').waitFor();
  assert.notEqual(await page.locator(".unit-gain p").innerText(), first);
  assert.equal(await page.locator(".unit-end a").count(), 1);
  assert.deepEqual(await violations(page), []);
  await shows(page, ".step-buttons", "Continue: The leader dies");
  assert.equal((await readPath(page)).is_new, true);
});

for (const [device, settings] of Object.entries({ phone: PHONE, laptop: LAPTOP }))
  onPage(
    `on a ${device}, every unit ends on an uncovered picture, which is of its last challenge if any`,
    LESSON,
    settings,
    async (page) => {
      for (const { href, challenges, id } of (await readPath(page)).units) {
        if (!EXHAUSTIVE && !["ring", "hints", "whole-answer"].includes(id)) continue;
        await page.goto(server.home + href.replace("#unit-", "#end-"));
        await page.locator(".unit-end .step-picture svg").first().waitFor();
        if (challenges.length > 1)
          assert.equal(await page.locator(".unit-tabs button").last().getAttribute("aria-pressed"), "true", id);
        const covering = await page.locator(".unit-end .step-picture").evaluate((picture) => {
          const { top, bottom, left, right } = picture.getBoundingClientRect();
          const overlaps = (box) =>
            box.height > 1 && box.top < bottom - 1 && box.bottom > top + 1 && box.left < right && box.right > left;
          const others = [...picture.parentElement.children].filter((it) => it !== picture && it.tagName !== "H2");
          return others.filter((it) => overlaps(it.getBoundingClientRect())).map((it) => it.textContent);
        });
        assert.deepEqual(covering, [], id);
      }
    },
  );

onPage("a banner names only the parts that the course keeps", `${LESSON}#unit-replicas`, PHONE, async (page) => {
  await solveChallenge(page, "replication and zones");
  await shows(page, ".challenge-lead:not(.is-below)", "continues with only Replication");
  await pressMain(page);
  await shows(page, ".unit-notice.is-good", "continues with only Replication");
  assert.doesNotMatch(await page.locator(".unit-notice.is-good").innerText(), /Zones/);
});

onPage(
  "the remark on a wrong number precedes the right answer",
  `${LESSON}#follow-up-regions`,
  LAPTOP,
  async (page) => {
    const text = await page.evaluate(() => {
      const notes = [{ about: "75", right: false, text: "That is one way." }];
      const verdict = { line: "75", key: "150 ms", way: "2 * 75 = 150 ms", notes, explanation: "", interview: "" };
      return window.kvorum.modules["lesson/questions.js"].feedback({ kind: "numeric", options: [] }, verdict)
        .textContent;
    });
    assert.match(text, /Not quite.*That is one way.*Answer: 150 ms.*Calculation/);
  },
);

onPage("a checked question keeps its choices in place, and its hint after a reload", LESSON, LAPTOP, async (page) => {
  const study = (name, sent = {}) =>
    page.evaluate(([name, sent]) => window.kvorum.modules["core/call.js"].call(`study/${name}`, sent), [name, sent]);
  for (const { id: unit, href } of (await readPath(page)).units) {
    if ((await study("next", { mode: "unit", unit })).question.kind !== "multiple") continue;
    await page.goto(server.home + href.replace("#unit-", "#follow-up-"));
    break;
  }
  await page.getByRole("button", { name: "Hint" }).click();
  await shows(page, ".unit-step .hint", /./);
  await page.reload();
  await shows(page, ".unit-step .hint", /./);

  // Such a question has at least two right options, so one tick misses another.
  const choices = page.locator(".unit-step .options label");
  const places = () => choices.evaluateAll((all) => all.map((it) => it.getBoundingClientRect().toJSON()));
  await choices.first().click();
  const before = await places();
  await mainButton(page).getByText("Check").click();
  await shows(page, ".verdict", "Not quite");
  assert.deepEqual(await places(), before);
  assert.equal(await page.locator(".unit-step label.is-right:not(:has(:checked))").count(), 0);
  const mistakes = await page.locator(".unit-step label:is(.is-missed, .is-wrong)").count();
  assert.equal(await page.locator(".unit-step .verdict-box p:not(.verdict):visible").count(), mistakes);
  assert.ok(mistakes > 0);
  assert.deepEqual(await violations(page), []);
  assert.match((await study("export")).text, /"kind":"quiz".*"hints":1/);
});

onPage("an incomplete answer gets its advice in view", "02-consistent-hashing.html", PHONE, async (page) => {
  await page.goto(`${server.home}02-consistent-hashing.html#follow-up-uneven-load`);
  await page.locator('.unit-step .question[data-kind="ordering"] fieldset li').first().click();
  await mainButton(page).getByText("Check").click();
  const advice = await page.locator(".unit-step .refused").boundingBox();
  const bar = await page.locator(".step-buttons").boundingBox();
  assert.ok(advice.y + advice.height <= bar.y, `the advice is at ${advice.y} px`);
});

onPage("a unit resumes where the learner left it", `${LESSON}#unit-leader`, PHONE, async (page) => {
  const visibleSteps = page.locator(".lesson-step").filter({ visible: true });
  const position = async () => Number(await page.locator(".unit-progress").getAttribute("aria-valuenow"));
  assert.deepEqual([await visibleSteps.count(), await position()], [1, 1]);
  await page.keyboard.press("ArrowRight");
  const second = anchorOf(page);
  await page.getByRole("button", { name: "Back", exact: true }).click();
  assert.deepEqual([await visibleSteps.count(), await position()], [1, 1]);
  await page.goBack();
  await page.locator('.unit-progress[aria-valuenow="2"]').waitFor({ state: "attached" });
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.press("ArrowRight");

  // A link to one step, as from a quiz question, doesn't move the saved position.
  await page.goto(`${server.home}latency.html`);
  await page.goto(`${server.home}${LESSON}#electing-a-leader`);
  await shows(page, ".lesson-step h4", "Electing a leader");
  assert.equal(await visibleSteps.count(), 1);
  await page.getByRole("link", { name: "Back to the path" }).click();
  await page.goto(`${server.home}${LESSON}#unit-leader`);
  await shows(page, ".unit-notice", "You left off here");
  assert.equal(anchorOf(page), second);
  await page.getByRole("link", { name: "Start the unit over" }).click();
  await page.locator('.unit-progress[aria-valuenow="1"]').waitFor({ state: "attached" });
});

onPage("on a phone, a search leads to a step, and that to its chapter", "03-replication.html", PHONE, async (page) => {
  assert.equal(await page.locator(".lesson-outline a").last().textContent(), "Deep dives and exercises");
  await page.locator(".lesson-bar").getByRole("button", { name: "Search" }).click();
  await page.getByRole("searchbox").fill("heartbeats and timeouts");
  await page.locator('dialog.search a[href$="06-gossip.html#heartbeats-and-timeouts"]').click();
  await page.getByRole("button", { name: "Read as a chapter" }).click();
  await page.locator(".lesson-bar").getByText("Gossip Protocol").first().waitFor();
});

onPage("the chapter has every step, and leads to the path and back", LESSON, LAPTOP, async (page) => {
  const hiddenSteps = () => page.locator(".lesson-step[hidden]").count();
  assert.equal(await hiddenSteps(), 0);
  await page.locator(".lesson-outline summary").click();
  await page.locator(".lesson-outline").getByText("Electing a leader").click();
  await page.reload();
  assert.equal(await hiddenSteps(), 0);
  await page.getByRole("link", { name: /^Unit 11/ }).click();
  await shows(page, ".unit-bar", "A second region");
  await page.getByRole("link", { name: "I know this" }).click();
  await page.getByRole("button", { name: "Read as a chapter" }).click();
  assert.deepEqual([await hiddenSteps(), await page.locator(".unit-step").count()], [0, 0]);
  await page.goBack();
  await shows(page, "h2", "The interviewer follows up");

  // An optional step opens by itself, and returns to the step that linked to it.
  await page.goto(`${server.home}${LESSON}#end-quorums`);
  await page.getByRole("link", { name: "Go deeper" }).click();
  await page.locator(".unit-step a", { hasText: "a stale replica" }).click();
  await shows(page, ".unit-bar", "Optional step");
  await mainButton(page).getByText("Skip and watch").click();
  await mainButton(page).getByText("Back to the unit").click();
  await shows(page, ".unit-standing", "units learned");
  assert.equal(anchorOf(page), "end-quorums");
});
