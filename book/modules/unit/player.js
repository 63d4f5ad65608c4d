// Plays the units of a chapter, one step at a time. The address names the current step, so links and the Back button work,
// and a unit resumes where the learner left it.

import { prepare } from "../core/call.js";
import { button, element, isRendered } from "../core/elements.js";
import { fit } from "../core/fit.js";
import { places } from "../core/places.js";
import { createUnitBar } from "./bar.js";
import { createMainButton } from "./main-button.js";
import { convertOldPlace } from "./old-place.js";
import { createRoute } from "./route.js";
import { createSteps } from "./steps.js";

/** @typedef {{ outline: UnitOutline, steps: UnitStep[], optional: UnitStep[], route: ReturnType<typeof createRoute> }} PlayedUnit */
/** @typedef {{ unit: PlayedUnit, step: UnitStep, isResumed?: boolean }} UnitPlace */

/** These elements use the Enter and arrow keys themselves. */
const CONTROLS = "a, button, summary, input, textarea, select, [contenteditable], .lab-player *, .toy *, dialog *";

/** In a unit, a step's headings come right below the bar's title, whatever their level in the chapter. @param {HTMLElement} section @param {string | null} level */
function setHeadingLevel(section, level) {
  for (const heading of section.querySelectorAll(":scope > :is(h1, h3, h4)")) heading.ariaLevel = level;
}

/**
 * @param {number} lesson @param {HTMLElement[]} sections The chapter's sections.
 * @param {(anchor: string) => void} showChapter Leaves the path, and shows the chapter at this anchor.
 */
export function createUnitPlayer(lesson, sections, showChapter) {
  /** The anchors of the challenges that wait for their explanation. @type {Set<string>} */
  const taught = new Set();
  /** @type {UnitPlace | undefined} */
  let current;
  /** The last step on a unit's route that was shown. An optional step returns to it. @type {UnitPlace | undefined} */
  let lastOnRoute;
  /** The lines above the current step, and the one that waits for the next step. @type {HTMLElement[]} */
  let notices = [];
  /** @type {HTMLElement | undefined} */
  let announcement;

  /** @type {UnitControls} */
  const controls = {
    advance: () => turn(1),
    jumpTo(anchor) {
      const place = find(anchor);
      if (place) goTo(place);
    },
    teaching(anchor) {
      if (taught.has(anchor)) return "taught";
      return current?.unit.route.explanation(anchor).some(({ kind }) => kind === "section") ? "offered" : "unexplained";
    },
    teach(anchor) {
      if (!current) return;
      taught.add(anchor);
      announcement = element("p", { className: "unit-notice" }, "Here is how it works. Then you can fix your store.");
      goTo({ unit: current.unit, step: current.unit.route.explanation(anchor)[0] });
    },
    announce(notice) {
      announcement = notice;
    },
  };

  /** @type {PlayedUnit[]} */
  const units = [...document.querySelectorAll("[data-unit]")].map((marker) => {
    const outline = JSON.parse(marker.getAttribute("data-unit") ?? "");
    const { steps, optional } = createSteps(outline, controls);
    return { outline, steps, optional, route: createRoute(steps, taught) };
  });

  const restoreTaught = () => {
    taught.clear();
    for (const { outline, steps } of units)
      for (const { anchor } of steps) if (places.get(outline.id)?.taught?.includes(anchor)) taught.add(anchor);
  };

  /** Returns the step at which a saved anchor resumes. @param {PlayedUnit} unit @param {string} left */
  const savedStep = ({ route, outline }, left) =>
    route.list().find(({ anchor, heading = anchor }) => heading === left || heading === outline.moved[left]);

  const loadPlaces = async () => {
    await places.load();
    await convertOldPlace(lesson, (anchor) => units.find((unit) => savedStep(unit, anchor))?.outline.id);
    restoreTaught();
    if (current) updateControls(current);
  };

  /** @param {PlayedUnit} unit @returns {UnitPlace} */
  const resume = (unit) => {
    const route = unit.route.list();
    const saved = savedStep(unit, places.get(unit.outline.id)?.anchor ?? "");
    return { unit, step: saved ?? route[0], isResumed: saved !== undefined && saved !== route[0] };
  };

  /** Returns the step that has an anchor. @param {string} anchor @returns {UnitPlace | undefined} */
  const find = (anchor) => {
    const named = units.find(({ outline }) => anchor === `unit-${outline.id}`);
    if (named) return resume(named);
    const all = units.flatMap((unit) => [...unit.steps, ...unit.optional].map((step) => ({ unit, step })));
    const target = document.getElementById(anchor);
    return (
      all.find(({ step }) => step.anchor === anchor) ??
      all.find(({ step }) => step.kind !== "summary" && step.section.contains(target)) ??
      all.find(({ unit, step }) => step.anchor === unit.outline.moved[anchor])
    );
  };

  /** Returns the challenge whose Teach me leads to this step. Back undoes that. @param {UnitPlace} place */
  const leftFor = ({ unit, step }) =>
    unit.steps.find(({ anchor }) => taught.has(anchor) && unit.route.explanation(anchor)[0] === step);

  const close = () => {
    current?.step.leave?.();
    if (current) setHeadingLevel(current.step.section, null);
    if (current && !sections.includes(current.step.section)) current.step.section.remove();
    for (const notice of notices) notice.remove();
    [current, notices] = [undefined, []];
  };

  /** @param {UnitPlace} place */
  const noticesFor = ({ unit, isResumed }) => {
    const [first] = unit.route.list();
    const restart = element("a", { href: `#${first.anchor}` }, "Start the unit over");
    restart.onclick = () => places.set(unit.outline.id);
    return [
      announcement,
      isResumed && element("p", { className: "unit-notice" }, "You left off here. ", restart),
    ].filter((it) => it instanceof HTMLElement);
  };

  /** @param {UnitPlace} place */
  const updateControls = (place) => {
    const route = place.unit.route.list();
    updateBar(place.unit.outline, route, place.step);
    back.hidden = route.indexOf(place.step) <= 0 && !leftFor(place);
  };

  /** @param {UnitPlace} place */
  const show = (place) => {
    const { unit, step } = place;
    if (current?.step === step) return;
    close();
    current = place;
    if (step.kind !== "optional") lastOnRoute = { unit, step };
    const route = unit.route.list();
    const layout = step.section.classList.contains("has-picture") ? "picture" : "text";
    document.documentElement.dataset.step = step.isStage ? "challenge" : layout;
    for (const section of sections) section.hidden = section !== step.section;
    if (!sections.includes(step.section)) sections[0].before(step.section);
    // A challenge needs the whole window.
    notices = step.isStage ? [] : noticesFor(place);
    announcement = undefined;
    step.section.before(...notices);
    updateControls(place);
    step.enter?.();
    setHeadingLevel(step.section, "2");
    follow(step.section, step.kind === "optional" ? "Back to the unit" : "Next");
    fit(step.section);
    const heading = /** @type {HTMLElement} */ (step.section.firstElementChild);
    heading.tabIndex = -1;
    heading.focus({ preventScroll: true });
    scrollTo(0, 0);
    // The questions need a download in the static site, which starts one step early. Asking reports any failure.
    const next = route[route.indexOf(step) + 1]?.kind;
    if (!step.isStage && (next === "question" || next === "follow-up" || next === "card")) prepare("questions");
  };

  /** Moves to a step. Unlike a link to it, this changes the place at which the unit resumes. @param {UnitPlace} place */
  const goTo = (place) => {
    const { anchor, kind, heading = anchor } = place.step;
    history.pushState({ view: "path" }, "", `#${anchor}`);
    show(place);
    if (kind === "end") taught.clear();
    if (kind !== "optional")
      places.set(place.unit.outline.id, kind === "end" ? undefined : { anchor: heading, taught: [...taught] });
  };

  /** @param {1 | -1} direction */
  const turn = (direction) => {
    if (!current) return;
    const { unit, step } = current;
    const route = unit.route.list();
    if (step.kind === "optional") {
      const from = lastOnRoute?.unit === unit ? lastOnRoute : resume(unit);
      // The step that offered a follow-up is over.
      const later = step.isStage && from === lastOnRoute && route[route.indexOf(from.step) + 1];
      return goTo(later ? { unit, step: later } : from);
    }
    const left = direction < 0 && leftFor(current);
    if (left) taught.delete(left.anchor);
    const other = left || route[route.indexOf(step) + direction];
    if (other) goTo({ unit, step: other });
  };

  const leaveForChapter = () => {
    const isInChapter = current && sections.includes(current.step.section);
    const steps = isInChapter ? [current?.step] : (current?.unit.steps ?? []);
    const section = steps.find((it) => it?.kind === "section" || it?.kind === "optional");
    showChapter(current?.step.heading ?? section?.anchor ?? "");
  };
  const { bar, update: updateBar } = createUnitBar(leaveForChapter, controls.jumpTo);
  const back = button("Back", () => turn(-1), { className: "kv-button plain" });
  const { main, follow } = createMainButton(controls.advance);
  const content = /** @type {HTMLElement} */ (document.getElementById("mdbook-content"));
  content.before(bar);
  content.after(element("nav", { className: "step-buttons", ariaLabel: "Steps" }, back, main));

  addEventListener("keydown", (event) => {
    const { key, target } = event;
    const hasModifier = event.altKey || event.ctrlKey || event.metaKey || event.shiftKey;
    if (!current || hasModifier || event.defaultPrevented) return;
    // The arrow keys pass a card as they pass a question, unless it has ticks to save.
    const { isStage, kind, section } = current.step;
    const isOpenCard = (kind === "card" || kind === "closing") && !section.querySelector(".card-points");
    if (isStage && !(isOpenCard && key.startsWith("Arrow"))) return;
    const isFree = target instanceof Element && !target.matches(CONTROLS);
    if (!isFree && (key === "Enter" || (target !== main && target !== back))) return;
    const choices = [...section.querySelectorAll(".lab-choice")].filter(isRendered);
    const choice = choices[Number(key) - 1];
    if (choice instanceof HTMLElement) choice.click();
    else if (key === "Enter" && !event.repeat) main.click();
    else if (key === "ArrowRight" || key === "ArrowLeft") turn(key === "ArrowRight" ? 1 : -1);
    else return;
    event.preventDefault();
  });

  return { find, show, close, loadPlaces };
}
