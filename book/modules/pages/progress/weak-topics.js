// The misconceptions and the requests that the learner's recent wrong answers point to.

import { element, prose } from "../../core/elements.js";
import { parts } from "../../study/parts.js";

const SHOWN_MAX = 5;

/** @param {ProgressReply["weak"]} weak @returns {Children} */
export function weakTopics(weak) {
  const { aside, fold, reread } = parts;
  if (weak.length === 0) return [aside("Your recent answers show no misconceptions.")];
  const items = weak.map((it) =>
    element(
      "li",
      {},
      element("b", {}, ...prose(it.is_misconception ? `“${it.name}”` : it.name)),
      element("p", {}, ...prose(it.truth)),
      reread(it),
    ),
  );
  /** @param {HTMLElement[]} some */
  const list = (some) => element("ul", { className: "progress-weak" }, ...some);
  const rest = items.splice(SHOWN_MAX);
  return [
    aside("Your recent wrong answers point to these topics."),
    list(items),
    rest.length > 0 ? fold(`${rest.length} more`, list(rest)) : "",
  ];
}
