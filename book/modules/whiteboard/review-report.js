// A finished review: its findings first, and then what was checked and what was assumed.
import { element } from "../core/elements.js";
import { aside, div, fixFold, textButton } from "./controls.js";
import { capitalized } from "./format.js";

const VERDICTS = { holds: ["Holds", "good"], fails: ["Fails", "bad"], unknown: ["Open", "warning"] };

/** @param {string} text @param {string} tone */
function tag(text, tone) {
  const mark = element("small", { className: "wb-tag" }, text);
  mark.dataset.tone = tone;
  return mark;
}

/** @param {boolean} isStated */
export const originTag = (isStated) => (isStated ? tag("Stated", "neutral") : tag("Assumed", "warning"));
/** @param {string} title @param {Children} content */
export const fold = (title, ...content) =>
  element("details", {}, element("summary", {}, title), div("wb-review-list", ...content));
/** @param {ReviewValue} value */
export const drawValue = ({ subject, text, is_stated }) =>
  div("wb-review-row", element("span", {}, element("b", {}, `${capitalized(subject)}: `), text), originTag(is_stated));

/** @param {ReviewCheck} check */
function drawCheck({ claim, verdict, assumption, summary }) {
  const [word, tone] = VERDICTS[verdict];
  const words = div(
    "",
    element("b", {}, capitalized(claim)),
    aside(assumption ? `This assumes that ${assumption}. ` : "", summary),
  );
  return div("wb-review-row", words, tag(word, tone));
}

/** A review is green only if it checked something, and every check holds without an assumption. @param {DesignReview} report @returns {BoardTone} */
export function toneOf({ findings, checks }) {
  if (findings.some((it) => !it.assumption)) return "bad";
  const isClear =
    findings.length === 0 && checks.length > 0 && checks.every((it) => it.verdict === "holds" && !it.assumption);
  return isClear ? "good" : "warning";
}

/** @param {ReviewFinding} finding @param {(finding: ReviewFinding) => void} onFix */
export const drawFix = (finding, onFix) =>
  fixFold(
    "Show a fix",
    element("p", {}, finding.fix),
    finding.fixed_design ? textButton("Apply this fix", () => onFix(finding), "is-link") : "",
  );

/** @param {DesignReview} report @param {Record<"onReplay" | "onFix", (finding: ReviewFinding) => void>} handlers */
export function drawReport(report, { onReplay, onFix }) {
  const { headline, findings, warnings, standard_questions: standard, checks, capacity, values } = report;
  const cards = findings.map((finding) => {
    const { text, why, question, steps, script, load_design, assumption } = finding;
    const card = element(
      "li",
      { className: "wb-finding" },
      element("b", {}, text),
      element("p", {}, "An interviewer would ask: ", element("q", {}, question)),
      steps.length > 0 || script || load_design
        ? textButton("Replay", () => onReplay(finding), "is-outlined", "play")
        : "",
      fixFold("Why", element("p", {}, why)),
      drawFix(finding, onFix),
    );
    card.dataset.tone = assumption ? "warning" : "bad";
    return card;
  });
  const assumed = values.filter((it) => !it.is_stated).length;
  const [open, decided] = [true, false].map((isOpen) => checks.filter((it) => (it.verdict === "unknown") === isOpen));
  const paragraph = (/** @type {string} */ text) => element("p", {}, text);
  /** @param {string} title @param {HTMLElement[]} rows */
  const list = (title, rows) => (rows.length > 0 ? fold(`${title} (${rows.length})`, ...rows) : "");
  return [
    cards.length > 0 ? element("ol", { className: "wb-review-list" }, ...cards) : element("b", {}, headline),
    ...[...warnings, capacity.join(" ")].map(paragraph),
    list("Standard questions for this problem", standard.map(paragraph)),
    list("Decided checks", decided.map(drawCheck)),
    list("Open checks", open.map(drawCheck)),
    fold(`Values (${values.length - assumed} stated, ${assumed} assumed)`, ...values.map(drawValue)),
  ];
}
