// Says what needs review. While a review is due, Continue opens it, so the strip has no button.
import { element } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { dot } from "./lessons.js";

const TITLES_MAX = 2;

/** @param {PathUnit[]} units @returns {Children} */
function nameUnits(units) {
  const [first, second] = units.map(({ title }) => element("b", {}, title));
  if (units.length === 1) return ["One unit needs review: ", first, "."];
  if (units.length === TITLES_MAX) return ["Two units need review: ", first, " and ", second, "."];
  return [`${units.length} units need review, including `, first, " and ", second, "."];
}

/** @param {StudyPath} path @returns {Children} */
export function reviewStrip({ review, units }) {
  const { link } = parts;
  const waiting = units.filter(({ status }) => status === "needs_review");
  if (review) {
    const text = waiting.length > 0 ? nameUnits(waiting) : ["Today starts with a review."];
    return [dot("needs_review"), element("p", {}, ...text)];
  }
  if (units.every(({ status }) => status === "new"))
    return [
      element("p", {}, "Know some of this already? A short test gives you credit for it."),
      link("Take the placement test", "review.html?mode=placement", "kv-button plain"),
    ];
  const text = waiting.length > 0 ? [...nameUnits(waiting), " Kvorum will ask again soon."] : ["Nothing is due."];
  return [
    dot(waiting.length > 0 ? "needs_review" : "ready"),
    element("p", {}, ...text),
    link("Review", "review.html", "kv-button plain"),
  ];
}
