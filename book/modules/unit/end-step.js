// A unit's last step: what the store gained or the unit showed, and a Continue that names the next task.
import { call } from "../core/call.js";
import { div, element } from "../core/elements.js";
import { describeLearned } from "../study/short-path.js";
import { createSection, failureMessage, mainAction } from "./section.js";

const HOME = "index.html?path";

/** Returns what Continue opens. A learner who has left the plan's order goes on from there. @param {StudyPath} path @param {UnitOutline} unit */
function nextTask({ next, units, is_short, is_short_first }, unit) {
  const isBehind = units.some(({ id, number }) => id === next.unit && number < unit.number);
  const isOnShortPath = is_short && units.some((it) => it.is_short && !it.is_done);
  // After the two-hour path, a plan takes the other units by their importance.
  const wasPlanned = is_short_first && units.some((it) => it.id === unit.id && it.is_today && !it.is_short);
  const hasLeft = !wasPlanned && (isBehind || (is_short && !isOnShortPath && next.unit !== null));
  const later = units.find((it) => it.number > unit.number && !it.is_done && (it.is_short || !isOnShortPath));
  return hasLeft && later ? later : next;
}

/** @param {StudyPath} path @param {UnitOutline} unit */
function describeStanding(path, { id }) {
  const { units, can_say, answers, is_day_done, interview } = path;
  const state = units.find((it) => it.id === id)?.state;
  return [
    answers > 0 ? element("b", {}, `You can say ${can_say} of ${answers} answer${answers === 1 ? "" : "s"}. `) : "",
    `${describeLearned(path)}.`,
    state === "done" ? " Review will ask you about this unit again." : "",
    state === "new" ? " Answer the follow-up to finish this unit." : "",
    is_day_done && interview ? " That completes today's plan." : "",
  ];
}

/** Returns the unit's first dial, or else its first puzzle. @param {UnitOutline} unit */
function findControl({ steps }) {
  const headings = steps.map((step) => (step.kind === "section" ? document.getElementById(step.id) : null));
  const dial = headings.map((it) => it?.closest(".lesson-step")?.querySelector(".dial")).find(Boolean);
  return dial ?? steps.find(({ kind }) => kind === "puzzle");
}

/** Returns a copy of the unit's last picture. @param {UnitOutline} unit */
function copyLastPicture({ steps }) {
  const anchors = steps.map((step) => (step.kind === "card" ? step.anchor : step.kind === "section" ? step.id : ""));
  const headings = anchors.map((it) => document.getElementById(it));
  const pictures = headings.map((it) => it?.closest(".lesson-step")?.querySelector(".step-picture"));
  return pictures.findLast(Boolean)?.cloneNode(true);
}

/** @param {UnitOutline} unit @returns {UnitStep} */
export function createEndStep(unit) {
  const challenges = unit.steps.flatMap((step) => (step.kind === "challenge" ? step : []));
  const control = findControl(unit);
  const hasRun = challenges.length > 0 || !!control;
  const still = hasRun ? undefined : copyLastPicture(unit);
  const [summary, picture] = [div("unit-gain"), div("step-picture unit-outcome")];
  const standing = element("span", { ariaLive: "polite" });
  const actions = div("");
  const title = challenges.length > 0 ? "What the store gained" : "What this unit showed";
  const section = createSection(
    element("h2", {}, title),
    ...(hasRun ? [summary, picture] : [still ?? ""]),
    element(
      "p",
      { className: "unit-standing" },
      standing,
      " ",
      element("a", { href: `#deeper-${unit.id}` }, "Go deeper"),
    ),
    actions,
  );
  section.classList.add("unit-end");
  section.classList.toggle("has-picture", hasRun || !!still);
  let visit = new AbortController();

  /** @param {AbortSignal} signal */
  const showOutcome = async (signal) => {
    picture.replaceChildren(element("p", { role: "status" }, "Running the store…"));
    const { playPassingRuns, showDial, showPuzzle } = await import("./outcome.js");
    if (signal.aborted) return;
    if (challenges.length > 0) playPassingRuns(challenges, summary, picture, signal);
    else if (control instanceof HTMLElement) showDial(unit, JSON.parse(control.dataset.dial ?? ""), summary, picture);
    else await showPuzzle(unit.id, summary, picture);
  };
  /** @param {string} label @param {string} href */
  const leaveFor = (label, href) => mainAction(label, () => location.assign(href));

  const enter = async () => {
    visit = new AbortController();
    // The picture may need the simulator, so nothing else waits for it.
    if (hasRun) showOutcome(visit.signal).catch((error) => picture.replaceChildren(failureMessage(error)));
    actions.replaceChildren(mainAction("Loading…", () => {}));
    try {
      const path = await call("study/path", {});
      const { title, href } = nextTask(path, unit);
      standing.replaceChildren(...describeStanding(path, unit));
      actions.replaceChildren(leaveFor(`Continue: ${title.replaceAll("`", "")}`, href));
    } catch (error) {
      actions.replaceChildren(failureMessage(error), leaveFor("Back to the path", HOME));
    }
  };
  return { kind: "end", anchor: `end-${unit.id}`, section, enter, leave: () => visit.abort() };
}

/** Returns the optional step that "Go deeper" opens. @param {UnitOutline} unit @returns {UnitStep} */
export function createDeeperStep({ id, chapter, extras, optional, probes, deep_dives }) {
  const steps = optional.map((anchor) => {
    const title = document.getElementById(anchor)?.textContent ?? "";
    return { title, note: "Optional step", href: `#${anchor}` };
  });
  // The chapter keeps each deep dive's anchor beside the link to its page.
  const dives = deep_dives.flatMap((anchor) => {
    const link = document.getElementById(anchor)?.parentElement?.querySelector("a");
    return link ? { title: link.querySelector("b")?.textContent ?? "", note: "Deep dive", href: link.href } : [];
  });
  const whole = { title: chapter, note: "The whole chapter", href: location.pathname };
  const asks = probes.map(({ ask, anchor }) => ({ title: ask, note: "Follow-up", href: `#answer-${anchor}` }));
  const links = [...asks, ...extras, ...steps, ...dives, whole].map(({ title, note, href }) =>
    element("li", {}, element("a", { href }, element("b", {}, title), " ", element("small", {}, note))),
  );
  const section = createSection(element("h2", {}, "Go deeper"), element("ul", { className: "link-list" }, ...links));
  return { kind: "optional", anchor: `deeper-${id}`, section };
}
