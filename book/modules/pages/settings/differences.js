// Shows how another version of a text differs from the one in use.
import { diffLines, diffWordsWithSpace } from "diff";
import { div, element } from "../../core/elements.js";

/** The number of unchanged lines to show on each side of a change. */
const CONTEXT_LINES = 2;
/** A draft can have megabytes. After this time, a comparison gives up, and all of the text counts as changed. */
const LINES_MS_MAX = 500;
const WORD_EDITS_MAX = 100;

/** @param {"del" | "ins"} name @param {Children} text @returns {HTMLElement} */
const changed = (name, ...text) => element(name, { className: "work-change" }, ...text);

/** @param {string} text @param {boolean} isFirst @param {boolean} isLast @returns {HTMLElement[]} */
function unchanged(text, isFirst, isLast) {
  const lines = text.split(/(?<=\n)/);
  const [start, end] = [isFirst ? 0 : CONTEXT_LINES, lines.length - (isLast ? 0 : CONTEXT_LINES)];
  if (end - start < 2) return [div("work-same", text)];
  return [
    div("work-same", lines.slice(0, start).join("")),
    div("work-gap", `${end - start} lines are the same`),
    div("work-same", lines.slice(end).join("")),
  ].filter((it) => it.textContent);
}

/** Marks the words that differ within some replaced lines. @param {string} current @param {string} other */
function replaced(current, other) {
  const words = diffWordsWithSpace(current, other, { maxEditLength: WORD_EDITS_MAX });
  if (!words) return [changed("del", current), changed("ins", other)];
  /** @param {"added" | "removed"} hidden */
  const without = (hidden) =>
    words.filter((it) => !it[hidden]).map((it) => (it.added || it.removed ? element("mark", {}, it.value) : it.value));
  return [changed("del", ...without("added")), changed("ins", ...without("removed"))];
}

/** @param {string} current @param {string} other */
export function differences(current, other) {
  const options = { timeout: LINES_MS_MAX, stripTrailingCr: true, ignoreNewlineAtEof: true };
  const changes = diffLines(current, other, options);
  if (changes?.every((it) => !it.added && !it.removed)) return element("p", {}, "Both versions have the same lines.");
  const blocks = changes?.flatMap(({ added, removed, value }, at) => {
    if (removed) return changes[at + 1]?.added ? replaced(value, changes[at + 1].value) : changed("del", value);
    if (added) return changes[at - 1]?.removed ? [] : changed("ins", value);
    return unchanged(value, at === 0, at === changes.length - 1);
  }) ?? [changed("del", current), changed("ins", other)];
  const legend = div(
    "work-legend",
    changed("del", "Only in the version that you use"),
    changed("ins", "Only in the other version"),
  );
  const properties = { className: "work-lines", tabIndex: 0, role: "group", ariaLabel: "Differences" };
  return div("work-differences", legend, element("div", properties, ...blocks));
}
