// The learner's answers on each day, and their mock interviews.

import { div, element, listItems } from "../../core/elements.js";
import { parts } from "../../study/parts.js";

/** @typedef {HistoryDay & { interviews: number }} ChartDay */

const SCALE_STEP_ANSWERS = 10;
const format = new Intl.DateTimeFormat("en", { month: "short", day: "numeric", timeZone: "UTC" });
/** @param {ChartDay} day */
const dateOf = ({ date }) => format.format(new Date(date ?? ""));
/** Returns the date in the browser's time zone as YYYY-MM-DD. @param {Date} time */
const localDate = (time) =>
  new Date(Date.UTC(time.getFullYear(), time.getMonth(), time.getDate())).toISOString().slice(0, 10);

/** @param {ChartDay} day */
const builds = (day) => day.challenges + day.drawings + day.interviews;
/** @param {ChartDay} day */
const isActive = (day) => day.answers + builds(day) > 0;

/** @param {ChartDay} day */
function describe(day) {
  const { counted } = parts;
  const facts = [
    day.challenges > 0 && `${counted(day.challenges, "challenge")} passed`,
    day.drawings > 0 && `${counted(day.drawings, "drawing")} from memory`,
    day.interviews > 0 && counted(day.interviews, "mock interview"),
    (day.answers > 0 || !isActive(day)) && `${day.right} of ${day.answers} correct`,
  ];
  return `${dateOf(day)}: ${facts.filter(Boolean).join(", ")}`;
}

/** @param {ChartDay[]} days */
function chartOf(days) {
  const top =
    SCALE_STEP_ANSWERS * Math.ceil(Math.max(1, ...days.map((day) => day.answers + builds(day))) / SCALE_STEP_ANSWERS);
  /** @param {string} className @param {number} answers */
  const bar = (className, answers) => {
    const part = div(className);
    part.style.height = `${(100 * answers) / top}%`;
    return part;
  };
  /** @param {string} className @param {string[]} labels */
  const axis = (className, labels) =>
    element("div", { className, ariaHidden: "true" }, ...labels.map((label) => element("span", {}, label)));
  const columns = days.map((day) =>
    element(
      "div",
      { title: describe(day) },
      bar("missed", day.answers - day.right),
      bar("correct", day.right),
      bar("built", builds(day)),
    ),
  );
  const active = days.filter(isActive).map(describe);
  const chart = element(
    "figure",
    { className: "progress-chart" },
    axis("scale", [`${top}`, `${top / 2}`, "0"]),
    element(
      "div",
      { className: "days", role: "img", ariaLabel: "Your work on each day. The numbers are listed below." },
      ...columns,
    ),
    axis("dates", [dateOf(days[0]), dateOf(days[days.length >> 1]), "Today"]),
    element(
      "figcaption",
      {},
      element("span", { className: "correct" }),
      "Correct answers\u2003",
      element("span", { className: "missed" }),
      "Wrong answers\u2003",
      element("span", { className: "built" }),
      "Challenges, drawings and interviews",
    ),
  );
  const list = element("ul", {}, ...listItems(active.reverse()));
  return element("div", {}, chart, parts.fold("The numbers for each day", list));
}

/** @param {ProgressReply["interviews"][number]["sources"][number]} source */
function describeScores({ label, marks }) {
  const scores = marks.map(([dimension, score]) => `${dimension} ${score}`).join(", ");
  return label ? `${parts.sentence(label)}: ${scores}` : scores;
}

/** @param {ProgressReply} report @returns {Children} */
export function historySection({ history, interviews, totals }) {
  const { aside, counted } = parts;
  const sums = aside(
    `So far: ${counted(totals.challenges, "challenge")} passed, ${counted(totals.drawings, "drawing")} from memory and ${counted(totals.interviews, "mock interview")}. An interview that you end early doesn't count.`,
  );
  const dates = interviews.map(({ begun_ms }) => localDate(new Date(begun_ms)));
  const days = history.map((day) => ({ ...day, interviews: dates.filter((it) => it === day.date).length }));
  const chart = days.some(isActive) ? chartOf(days) : aside("There is nothing to chart for the last four weeks.");
  if (interviews.length === 0) return [sums, chart];
  const items = interviews.map(({ begun_ms, scenario, sources }) =>
    element(
      "li",
      {},
      element("b", {}, `${new Date(begun_ms).toLocaleDateString("en", { dateStyle: "medium" })}, ${scenario}: `),
      sources.length > 0 ? element("ul", {}, ...listItems(sources.map(describeScores))) : "Nobody has scored it.",
    ),
  );
  return [
    sums,
    chart,
    element("h3", {}, "Mock interviews"),
    aside("Each score is from 1 to 4, and a fraction is rounded down."),
    element("ul", {}, ...items),
  ];
}
