// The ten lessons. Each has a dot for every unit, and the open one lists its units.

import { button, div, element, prose } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { hasShortPathLeft } from "../../study/short-path.js";

/** @type {Record<PathUnit["state"], string>} */
const STATES = { new: "Not started", done: "Not learned yet", learned: "Learned" };

/** @param {StudyPath} path @param {PathUnit} unit */
const isSkipped = (path, unit) => path.is_short && hasShortPathLeft(path) && !unit.is_short && unit.state === "new";

/** @param {PathUnit["state"] | "next" | "skipped"} state */
function dot(state) {
  const mark = element("i", { className: "path-dot", ariaHidden: "true" });
  mark.dataset.state = state;
  return mark;
}

/** @param {StudyPath} path @param {PathUnit} unit */
function unitDot(path, unit) {
  if (unit.id === path.next.unit && unit.state === "new") return dot("next");
  return dot(isSkipped(path, unit) ? "skipped" : unit.state);
}

/** @param {StudyPath} path @param {PathUnit} unit */
function describeUnit(path, unit) {
  if (unit.state !== "new") return STATES[unit.state];
  if (isSkipped(path, unit)) return "Skipped";
  return `${unit.is_today ? "Today · " : ""}${unit.minutes} min`;
}

/** Returns the next task with the page's one Continue button. @param {StudyPath} path */
export function nextCard(path) {
  const { next } = path;
  const unit = path.units.find(({ id }) => id === next.unit);
  return div(
    "path-next",
    unit ? unitDot(path, unit) : dot("next"),
    element(
      "p",
      {},
      element("b", {}, ...prose(unit?.title ?? next.title)),
      element("small", {}, parts.describeNext(path)),
    ),
    parts.link("Continue", next.href, "kv-button"),
  );
}

/** @param {StudyPath} path @param {PathUnit} unit */
function unitLink(path, unit) {
  return element(
    "a",
    { className: "path-unit", href: unit.href },
    unitDot(path, unit),
    element("span", {}, unit.title),
    " ",
    element("small", {}, describeUnit(path, unit)),
  );
}

/** @param {StudyPath} path @param {PathUnit[]} units */
function dotRow(path, units) {
  const counts = Object.entries(STATES).flatMap(([state, text]) => {
    const count = units.filter((unit) => unit.state === state).length;
    return count > 0 ? `${text}: ${count}.` : [];
  });
  const dots = units.map((unit) => Object.assign(unitDot(path, unit), { title: unit.title }));
  return element("span", { className: "path-dots", role: "img", ariaLabel: counts.join(" ") }, ...dots);
}

/**
 * @param {StudyPath} path
 * @param {boolean} hasContinue Whether the next unit has the Continue button. It then shows even if its lesson is closed.
 */
export function lessonList(path, hasContinue) {
  const current =
    path.units.find(({ id }) => id === path.next.unit) ??
    path.units.find((unit) => !unit.is_done && !isSkipped(path, unit));

  const lessons = path.lessons.map(({ lesson, title, href }) => {
    const units = path.units.filter((unit) => unit.lesson === lesson);
    /** @param {PathUnit} unit */
    const isPinned = (unit) => hasContinue && unit.id === path.next.unit;
    const rows = units.map((unit) => element("li", {}, isPinned(unit) ? nextCard(path) : unitLink(path, unit)));
    const toggle = button(`${lesson}. ${title}`, () => open(toggle.ariaExpanded === "true" ? undefined : lesson), {
      className: "",
    });
    const chapter = parts.link("Read as a chapter", href);
    const dots = dotRow(path, units);
    /** @param {boolean} isOpen */
    const setOpen = (isOpen) => {
      [toggle.ariaExpanded, chapter.hidden, dots.hidden] = [`${isOpen}`, !isOpen, isOpen];
      for (const [at, row] of rows.entries()) row.hidden = !isOpen && !isPinned(units[at]);
    };
    const heading = div("path-lesson", toggle, dots, chapter);
    return { lesson, setOpen, item: element("li", {}, heading, element("ol", {}, ...rows)) };
  });

  /** @param {number | undefined} chosen */
  const open = (chosen) => {
    for (const { lesson, setOpen } of lessons) setOpen(lesson === chosen);
  };
  open(current?.lesson);
  return element("ol", { className: "path-lessons" }, ...lessons.map(({ item }) => item));
}
