// The bar above a unit: the way back to the path, the unit's phases, the time that is left, and "I know this".
import { drawn, element } from "../core/elements.js";
import { describeUnitPlace } from "../study/short-path.js";

/** The kinds of step in each phase. @type {[string, UnitStep["kind"][]][]} */
const PHASES = [
  ["Fix the failure", ["challenge"]],
  ["How it works", ["section", "summary", "question", "puzzle"]],
  ["Your turn", ["card"]],
  ["Follow-up", ["follow-up", "closing"]],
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

/** @param {() => void} showChapter @param {(anchor: string) => void} jumpTo Moves the learner's place to a step. */
export function createUnitBar(showChapter, jumpTo) {
  const cross = drawn(
    "svg",
    { viewBox: "0 0 24 24", "aria-hidden": true },
    drawn("path", { d: "M5 5l14 14M19 5L5 19" }),
  );
  const exit = element("a", { className: "unit-exit", href: "index.html?path", ariaLabel: "Back to the path" }, cross);
  const [place, time] = [element("small"), element("span", { className: "unit-time" })];
  const title = element("b", { role: "heading", ariaLevel: "1" });
  const phases = element("nav", { className: "unit-phases", ariaLabel: "Parts of this unit" });
  const chapter = element(
    "button",
    { className: "unit-link unit-chapter", ariaLabel: "Read as a chapter", onclick: showChapter },
    element("span", {}, "Read as a "),
    "chapter",
  );
  const skip = element("a", { className: "unit-link" }, "I know this");
  for (const links of [skip, phases])
    links.addEventListener("click", (event) => {
      const link = /** @type {Element} */ (event.target).closest("a");
      if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      jumpTo(link.hash.slice(1));
    });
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
      place.replaceChildren(element("span", {}, `${unit.chapter} · `), describeUnitPlace(unit));
      title.textContent = unit.title;
      phases.replaceChildren(...phaseLinks(route, step));
      const minutes = Math.ceil((unit.minutes * (last - index)) / last);
      time.textContent = step.kind === "optional" ? "Optional step" : minutes > 0 ? `${minutes} min left` : "";
      skip.href = `#follow-up-${unit.id}`;
      skip.hidden = index >= route.findIndex(({ kind }) => kind === "follow-up");
      [progress.ariaValueNow, progress.ariaValueMax] = [`${index + 1}`, `${route.length}`];
      progress.style.setProperty("--done", `${(100 * (index + 1)) / route.length}%`);
    },
  };
}
