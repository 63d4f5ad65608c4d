// The bar above a unit: the way back to the path, the unit's phases, the time that is left, and "I know this".
import { drawn, element } from "../core/elements.js";

/** The time for a drawing from memory, as in `quizzes/src/internal/drills.rs`. */
const DRILL_MINUTES = 5;
/** The kinds of step in each phase. @type {[string, UnitStep["kind"][]][]} */
const PHASES = [
  ["Fix the failure", ["challenge"]],
  ["How it works", ["section", "summary", "question", "puzzle", "drill"]],
  ["Follow-up", ["follow-up"]],
];

/** Returns a link to each phase that the unit has. @param {UnitStep[]} route @param {UnitStep} step */
function phaseLinks(route, step) {
  const index = route.indexOf(step);
  return PHASES.flatMap(([name, kinds]) => {
    const own = route.filter(({ kind }) => kinds.includes(kind));
    if (own.length === 0) return [];
    const position = own.length > 1 && own.includes(step) ? ` · ${own.indexOf(step) + 1} of ${own.length}` : "";
    const target = own.find((it) => route.indexOf(it) >= index) ?? own[0];
    return element(
      "a",
      { href: `#${target.anchor}`, ariaCurrent: own.includes(step) ? "step" : null },
      name + position,
    );
  });
}

/** A drawing has its own time, and the other steps share the rest. @param {UnitOutline} unit @param {UnitStep[]} steps @param {number} index */
function minutesLeft({ minutes }, steps, index) {
  const [all, left] = [steps, steps.slice(index)].map((list) => {
    const drills = list.filter(({ kind }) => kind === "drill").length;
    return { drillMinutes: drills * DRILL_MINUTES, others: list.length - drills };
  });
  return left.drillMinutes + Math.ceil(((minutes - all.drillMinutes) * left.others) / all.others);
}

/** @param {() => void} showChapter */
export function createUnitBar(showChapter) {
  const cross = drawn(
    "svg",
    { viewBox: "0 0 24 24", "aria-hidden": true },
    drawn("path", { d: "M5 5l14 14M19 5L5 19" }),
  );
  const exit = element("a", { className: "unit-exit", href: "index.html?path", ariaLabel: "Back to the path" }, cross);
  const [place, title, time] = [element("small"), element("b"), element("span", { className: "unit-time" })];
  const phases = element("nav", { className: "unit-phases", ariaLabel: "Parts of this unit" });
  const chapter = element("button", { className: "unit-link unit-chapter", onclick: showChapter }, "Read as a chapter");
  const skip = element("a", { className: "unit-link" }, "I know this");
  const progress = element("div", {
    className: "unit-progress",
    role: "progressbar",
    ariaLabel: "Progress through this unit",
  });
  return {
    bar: element(
      "header",
      { className: "unit-bar" },
      element("div", { className: "unit-name" }, exit, element("div", {}, place, title)),
      phases,
      element("div", { className: "unit-tools" }, time, chapter, skip),
      progress,
    ),
    /** @param {UnitOutline} unit @param {UnitStep[]} route @param {UnitStep} step An optional step isn't on the route. */
    update(unit, route, step) {
      const [index, last] = [Math.max(route.indexOf(step), 0), route.length - 1];
      place.replaceChildren(element("span", {}, `${unit.chapter} · `), `Unit ${unit.number} of ${unit.count}`);
      title.textContent = unit.title;
      phases.replaceChildren(...phaseLinks(route, step));
      const minutes = minutesLeft(unit, route.slice(0, last), index);
      time.textContent = step.kind === "optional" ? "Optional step" : minutes > 0 ? `${minutes} min left` : "";
      skip.href = `#${route[last - 1].anchor}`;
      skip.hidden = index >= last - 1;
      [progress.ariaValueNow, progress.ariaValueMax] = [`${index + 1}`, `${route.length}`];
      progress.style.setProperty("--done", `${(100 * (index + 1)) / route.length}%`);
    },
  };
}
