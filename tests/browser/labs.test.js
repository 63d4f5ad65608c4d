// Labs: the choices and then the explanation are in view, and the reader can change the run.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findFaults, findUnshown } from "./scenes.js";
import { open, servedLink, violations } from "./served.js";
import { everyKind, roleOf } from "./sweeps.js";

const [PHONE, DESKTOP] = [
  { width: 390, height: 664 },
  { width: 1366, height: 650 },
];
const STEPS_MAX = 100;
const ELECTION = "03-replication.html";

/** @param {string} name */
const htmlOf = async (name) => (await fetch(new URL(name, await servedLink()))).text();
/** @param {string} html */
const countLabs = (html) => html.match(/<div class="lab"/g)?.length ?? 0;
/** Returns what decides the layout of a page's labs: their subjects, modes and types of question. @param {string} html */
const kindsOfLabs = (html) =>
  (html.match(/<div class="lab"[^>]*/g) ?? []).flatMap((tag) => [
    tag.includes("data-ask=") ? "prediction" : "no prediction",
    ...(tag.match(/subject&quot;:&quot;\w+|mode=\w+/g) ?? []),
  ]);

/**
 * Runs in the page. It goes to each lab and gives the longest answer, and returns what the reader can't see at that point.
 * In a unit, it never scrolls. On other pages, it scrolls only to the lab.
 */
async function answerEveryLab() {
  const WAIT_FRAMES_MAX = 3600;
  const CAPTION_LINES_MAX = 3;
  const nextFrame = () => new Promise(requestAnimationFrame);
  const boxOf = (element) => element.getBoundingClientRect();
  const isInside = (inner, outer) =>
    inner.height > 0 &&
    inner.top >= outer.top - 1 &&
    inner.bottom <= outer.bottom + 1 &&
    inner.left >= outer.left - 1 &&
    inner.right <= outer.right + 1;
  /** Returns the part of the screen that no bar covers. */
  const freeArea = (box = { left: 0 }) => {
    const bars = [...document.querySelectorAll(".top-bar, .lesson-bar, .unit-bar, .destinations, .step-buttons")]
      .filter((bar) => /fixed|sticky/.test(getComputedStyle(bar).position) && bar.checkVisibility())
      .map(boxOf);
    const top = Math.max(0, ...bars.filter((it) => it.top < innerHeight / 2).map((it) => it.bottom));
    // On a laptop, a unit's buttons are only below its text.
    const below = bars.filter((it) => it.top > innerHeight / 2 && it.right > box.left);
    const bottom = Math.min(innerHeight, ...below.map((it) => it.top));
    return { top, bottom, left: 0, right: innerWidth };
  };

  const problems = [];
  const labs = /** @type {HTMLElement[]} */ ([...document.querySelectorAll(".lab")]);
  for (const lab of labs) {
    const name = lab.dataset.name ?? lab.querySelector(".lab-title")?.textContent;
    const all = (selector) =>
      /** @type {HTMLElement[]} */ ([...lab.querySelectorAll(selector)]).filter((it) => it.checkVisibility());
    const waitFor = async (selector) => {
      for (let frame = 0; all(selector).length === 0; frame += 1) {
        if (frame === WAIT_FRAMES_MAX) throw new Error(`${name} never shows ${selector}: ${lab.textContent}`);
        await nextFrame();
      }
    };
    const check = (when, selectors) => {
      const report = (problem) => problems.push(`${name} at ${innerWidth} px, ${when}: ${problem}`);
      for (const selector of selectors) {
        const boxes = all(selector).map(boxOf);
        if (boxes.length === 0 || !boxes.every((box) => isInside(box, freeArea(box))))
          report(`${selector} is out of view`);
      }
      const [[picture], [caption]] = [all(".lab-picture"), all(".lab-caption > span")];
      for (const part of all(".lab-picture :is([data-seat], .scene text)"))
        if (!isInside(boxOf(part), boxOf(picture))) report(`the picture cuts off “${part.textContent}”`);
      const lines = Math.round(boxOf(caption).height / Number.parseFloat(getComputedStyle(caption).lineHeight));
      if (lines < 1 || lines > CAPTION_LINES_MAX) report(`the caption “${caption.textContent}” has ${lines} lines`);
      /** @type {any} */ (window).findUnshown(caption.textContent, picture).forEach(report);
    };

    // This opens the lab's step if a unit has it, and otherwise the whole chapter.
    const heading = lab.closest(".lesson-step")?.firstElementChild;
    if (heading) history.replaceState({ view: "path" }, "", `#${heading.id}`);
    dispatchEvent(new PopStateEvent("popstate"));
    const step = document.documentElement.classList.contains("is-stepped");
    await waitFor(".lab-picture");
    // A reload restores the prediction that was made at the other size.
    if (lab.dataset.phase === "why") all(".lab-actions button")[0].click();
    const [player] = all(".lab-player");
    if (!step) {
      // Which bars cover the screen depends on the scroll position.
      scrollBy(0, boxOf(player).top);
      scrollBy(0, boxOf(player).top - freeArea().top);
    }
    await waitFor(".lab-picture :is(.service-card, svg)");
    // A picture that was hidden while the window changed its size places its nodes again before it is painted.
    // A frame calls resize observers after its animation callbacks, so their work is only complete in the second frame.
    await nextFrame();
    await nextFrame();
    const choices = all(".lab-choice").sort((a, b) => b.textContent.length - a.textContent.length);

    if (choices.length === 0) {
      // This lab asks for no prediction, so its answer is the run itself.
      /** @type {HTMLElement} */ (lab.querySelector(".lab-main")).click();
      await waitFor(".lab-caption > small:not(:empty)");
      check("after the run", [lab.querySelector(".lab-explanation") ? ".lab-question" : ".lab-picture"]);
      continue;
    }
    check("before the answer", [".lab-picture", ".lab-question", ".lab-choice"]);
    const question = boxOf(all(".prediction")[0]);
    const covered = all("[data-seat]").filter(
      (node) => boxOf(node).bottom > question.top && boxOf(node).left < question.right,
    );
    if (covered.length > 0) problems.push(`${name} at ${innerWidth} px: the question covers a node`);
    choices[0].click();
    await waitFor(".lab-verdict");
    await waitFor(".lab-caption > small:not(:empty)");
    const why = [".prediction .feedback", ".lab-explanation > :first-child"].filter((it) => all(it).length > 0);
    check("after the answer", [".lab-verdict", ...why]);
    all(".lab-actions button")[0].click();
  }
  return { count: labs.length, problems };
}

test("a lab opens with its picture and choices in view, and ends with its explanation in view", async (context) => {
  const links = [...(await htmlOf("toc.html")).matchAll(/<a href="([^"#]+\.html)"/g)].map(([, name]) => name);
  const pages = new Map();
  for (const name of links) pages.set(name, await htmlOf(name));
  const labsIn = (some) => some.reduce((sum, name) => sum + countLabs(pages.get(name)), 0);
  const withLabs = links.filter((name) => labsIn([name]) > 0);
  const names = everyKind(withLabs, (name) => [roleOf(name), ...kindsOfLabs(pages.get(name))]);

  const { page, wrong, close } = await open(names[0], { stepped: true });
  context.after(close);
  const problems = [];
  const counts = new Map([PHONE, DESKTOP].map(({ width }) => [width, 0]));
  const viewports = [PHONE, DESKTOP];
  for (const name of names) {
    await page.goto(new URL(name, page.url()).href);
    // Each page starts at the size at which the last one ended.
    for (const viewport of viewports.reverse()) {
      await page.setViewportSize(viewport);
      // A lab without a prediction has no "Predict again", so only a reload lets it run a second time.
      if ((await page.locator('.lab[data-phase="why"]').count()) > 0) await page.reload({ waitUntil: "networkidle" });
      await page.evaluate(`window.findUnshown = ${findUnshown}; 0`);
      const found = await page.evaluate(answerEveryLab);
      problems.push(...found.problems.map((problem) => `${name}: ${problem}`));
      counts.set(viewport.width, (counts.get(viewport.width) ?? 0) + found.count);
    }
  }
  assert.deepEqual([...problems, ...wrong], []);
  const total = countLabs(await htmlOf("print.html"));
  assert.ok(total > 100, `the book has ${total} labs`);
  assert.equal(labsIn(links), total);
  assert.deepEqual([...counts.values()], [labsIn(names), labsIn(names)]);
});

/** A test of one lab, which the reader hasn't answered yet. */
const inLab = (title, name, selector, body, settings = {}) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open("reference.html", settings);
    context.after(close);
    // The tests share a progress database.
    await page.route("**/api/recall", (route) => route.fulfill({ json: {} }));
    await page.goto(new URL(name, page.url()).href);
    const lab = page.locator(selector);
    await lab.scrollIntoViewIfNeeded();
    await body(lab, page);
    assert.deepEqual(wrong, []);
  });

const named = (name) => `.lab[data-name="${name}"]`;
const press = (lab, name) => lab.getByRole("button", { name, exact: true }).click();
const captionOf = (lab) => lab.locator(".lab-caption > span").textContent();
const card = (lab, node) => lab.locator(`[data-seat="${node}"]`);
const chips = (lab, layer) => lab.locator(`.scene-${layer} .scene-chip text`).allTextContents();
const timeSlider = (lab) => lab.getByRole("slider", { name: "Time", exact: true });
const waitForRun = (lab) => lab.locator(".lab-caption > small:not(:empty)").waitFor();
const skip = async (lab) => {
  await lab.locator(".lab-main").click();
  await waitForRun(lab);
};
const stepTo = async (lab, pattern) => {
  for (let step = 0; step < STEPS_MAX; step += 1) {
    await timeSlider(lab).press("ArrowRight");
    if (pattern.test(await captionOf(lab))) return;
  }
  assert.fail(`no caption matches ${pattern}`);
};
/** Returns the width of what is left of a node's election timer. */
const timerOf = async (lab, node) => Number(await card(lab, node).locator(".scene-timer").getAttribute("width"));

inLab(
  "an election shows its timers, a refused vote and the new leader",
  ELECTION,
  named("election.kv"),
  async (lab, page) => {
    await card(lab, "n1").waitFor();
    assert.match(await captionOf(lab), /n1 is the leader\. n2 is cut off/);
    assert.doesNotMatch(await lab.locator(".lab-player").innerText(), /eggs/, "the picture gives the answer away");
    await press(lab, "eggs");
    await waitForRun(lab);
    assert.equal(await captionOf(lab), "n2 returns eggs. It comes from the leader, n3.");

    await timeSlider(lab).press("Home");
    await stepTo(lab, /A majority has entry 4/);
    assert.equal(await lab.locator(".scene-timer").count(), 2);
    assert.equal(await lab.locator(".scene-bands .scene-chip.is-work", { hasText: "#4" }).count(), 1);
    assert.equal(await lab.locator(".scene-cut").count(), 1);
    assert.doesNotMatch(await card(lab, "n3").textContent(), /voted/);
    await stepTo(lab, /The network heals/);
    assert.ok((await timerOf(lab, "n2")) < (await timerOf(lab, "n3")), "the stale follower's timer is shorter");
    await stepTo(lab, /The election timer of n2 expires, so it becomes a candidate in term 2/);
    assert.equal(await timerOf(lab, "n2"), 0);
    await stepTo(lab, /n3 refuses to vote for n2, because its own log is more up to date/);
    await lab.getByRole("button", { name: "no vote, n3 to n2" }).waitFor();
    assert.deepEqual(await violations(page), []);
    await stepTo(lab, /The election timer of n3 expires/);
    assert.match(await card(lab, "n2").textContent(), /refused by n3/);
    await stepTo(lab, /n3 becomes the leader of term 3/);
  },
  { viewport: PHONE, colorScheme: "dark" },
);

test("the main button leads through choose, watch, why and next", async (context) => {
  const { page, close } = await open("reference.html", {
    stepped: true,
    viewport: PHONE,
    reducedMotion: "no-preference",
  });
  context.after(close);
  await page.route("**/api/recall", (route) => route.fulfill({ json: {} }));
  await page.goto(new URL(`${ELECTION}#lab-a-raft-election`, page.url()).href);
  const [lab, bar] = [page.locator(named("election.kv")), page.locator(".step-buttons")];
  await bar.getByRole("button", { name: "Skip and watch" }).waitFor();
  await press(lab, "milk");
  await lab.getByRole("button", { name: "Pause" }).waitFor();
  assert.equal(await lab.locator(".lab-verdict, .lab-explanation").filter({ visible: true }).count(), 0);
  await press(bar, "Show why");
  await lab.locator(".lab-explanation").waitFor();
  assert.equal(await captionOf(lab), "n2 returns eggs. It comes from the leader, n3.");
  await press(bar, "Back to the unit");
  assert.equal(await lab.isVisible(), false);
});

inLab("a picture shows the delays that the question is about", ELECTION, named("second-ack.kv"), async (lab) => {
  await card(lab, "n1").waitFor();
  assert.deepEqual((await chips(lab, "cuts")).sort(), ["20 ms", "4.5 ms"]);
  await skip(lab);
  assert.equal((await chips(lab, "cuts")).length, 2);
  assert.match(await lab.locator(".lab-verdict").innerText(), /The result is 9 ms\./);
});

inLab("a picture shows the zones", "03-replication.html", named("owners.kv"), async (lab) => {
  await card(lab, "n1").waitFor();
  const zones = (await chips(lab, "seats")).filter((it) => it.startsWith("zone"));
  assert.deepEqual([...new Set(zones)].sort(), ["zone 1", "zone 2", "zone 3"]);
});

inLab("a picture shows a read that finds no node", "01-single-node.html", named("one-machine.kv"), async (lab) => {
  await skip(lab);
  assert.match(await lab.locator(".scene-client").textContent(), /get cart:alice\s+error/);
});

inLab("each heartbeat restarts the follower's election timer", ELECTION, named("election.kv"), async (lab) => {
  await skip(lab);
  await timeSlider(lab).press("Home");
  await stepTo(lab, /The cluster runs for 1 second/);
  const samples = await timeSlider(lab).evaluate((slider) => {
    const lab = slider.closest(".lab");
    const found = [];
    while (!lab.querySelector(".scene-cut") && slider.valueAsNumber < Number(slider.max)) {
      const left = Number(lab.querySelector('[data-seat="n2"] .scene-timer').getAttribute("width"));
      found.push({ left, hasHeartbeat: lab.querySelector('.scene-message circle[r="3"]') !== null });
      slider.valueAsNumber += 0.005;
      slider.dispatchEvent(new Event("input"));
    }
    return found;
  });
  const beforeRestarts = samples.filter(({ left }, at) => samples[at + 1]?.left > left);
  assert.ok(beforeRestarts.filter((it) => it.hasHeartbeat).length >= 3, JSON.stringify(beforeRestarts));
  assert.ok(samples.every(({ left }) => left > 0));
});

inLab("a click crashes a node or drops a message, and can be undone", ELECTION, named("election.kv"), async (lab) => {
  const status = lab.locator(".lab-status");
  await skip(lab);
  await timeSlider(lab).press("Home");
  await stepTo(lab, /n3 refuses to vote/);
  await card(lab, "n3").click();
  await status.getByText(/You crashed n3 at .* The result is now error/).waitFor();
  assert.match(await card(lab, "n3").textContent(), /down/);
  const { y, height } = await status.boundingBox();
  assert.ok(y > 0 && y + height < lab.page().viewportSize().height, `the outcome is at ${y} px`);
  await press(lab, "Undo");
  assert.deepEqual(
    [await captionOf(lab), await status.innerText()],
    ["n2 returns eggs. It comes from the leader, n3.", ""],
  );

  await timeSlider(lab).press("Home");
  await stepTo(lab, /n2 votes for n3/);
  await press(lab, "vote, n2 to n3");
  await status.getByText("You dropped “vote” from n2 to n3.").waitFor();
  await timeSlider(lab).press("Home");
  await stepTo(lab, /n2 votes for n3/);
  await stepTo(lab, /The message from n\d to n3 is lost/);
});

inLab(
  "a lab plays while it is in view, and waits while it isn't",
  ELECTION,
  named("election.kv"),
  async (lab, page) => {
    await press(lab, "milk");
    await lab.getByRole("button", { name: "Pause" }).waitFor();
    const first = await captionOf(lab);
    await lab.locator(".lab-caption > span").filter({ hasNotText: first }).waitFor();
    await page.evaluate(() => scrollTo(0, 0));
    await lab.getByRole("button", { name: "Play", exact: true }).waitFor();
    await lab.locator(".lab-picture").scrollIntoViewIfNeeded();
    await lab.getByRole("button", { name: "Pause" }).waitFor();
  },
  { viewport: PHONE, reducedMotion: "no-preference" },
);

inLab(
  "on a phone, an error is shown in full",
  "04-dive-why-the-cap-theorem-holds.html",
  named("majority.kv"),
  async (lab) => {
    await skip(lab);
    await timeSlider(lab).press("Home");
    await stepTo(lab, /error ambiguous/);
    assert.equal(await lab.locator(".scene-client .scene-result").textContent(), "timeout");
    assert.deepEqual(await lab.locator(".scene").evaluate(findFaults), []);
  },
  { viewport: PHONE },
);

inLab(
  "the script and the transcript are folded, and each appears once",
  ELECTION,
  named("second-ack.kv"),
  async (lab) => {
    const shown = () => lab.locator(":is(pre.kv, textarea, .steps):visible").count();
    assert.equal(await shown(), 0);
    await skip(lab);
    assert.equal(await shown(), 0);
    await lab.locator(".lab-script > summary").click();
    assert.equal(await shown(), 1);
    await lab.locator(".lab-transcript > summary").click();
    assert.equal(await shown(), 2);
  },
);

inLab(
  "a printed lab has its question, its result and its transcript",
  ELECTION,
  named("election.kv"),
  async (lab, page) => {
    const question = await lab.locator(".lab-question").innerText();
    await page.emulateMedia({ media: "print" });
    await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
    const printed = await lab.innerText();
    for (const text of [question, "The result is eggs.", "kill old"]) assert.ok(printed.includes(text), text);
    await page.evaluate(() => dispatchEvent(new Event("afterprint")));
    await page.emulateMedia({ media: "screen" });
    assert.doesNotMatch(await lab.innerText(), /The result is/);
  },
);

inLab("each node names its region", "language.html", named("regions.kv"), async (lab) => {
  await skip(lab);
  const labels = await lab
    .locator("[data-seat]")
    .evaluateAll((cards) => cards.map((it) => it.ariaDescription.split(", ", 2)));
  assert.equal((await chips(lab, "seats")).filter((it) => /^region [12]$/.test(it)).length, 4);
  assert.deepEqual(labels.map((it) => it.join(", ")).sort(), [
    "n1, region 1",
    "n2, region 2",
    "n3, region 1",
    "n4, region 2",
  ]);
});
