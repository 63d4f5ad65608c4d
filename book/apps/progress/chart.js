// The chart of the answers on each day.
"use strict";

(({ element, parts }) => {
  const SCALE_STEP_ANSWERS = 10;
  const format = new Intl.DateTimeFormat("en", { month: "short", day: "numeric", timeZone: "UTC" });
  /** @param {StudyDay} day */
  const dateOf = ({ date }) => format.format(new Date(date));

  window.kvorum.historyChart = (days) => {
    const top = SCALE_STEP_ANSWERS * Math.ceil(Math.max(1, ...days.map((day) => day.answers)) / SCALE_STEP_ANSWERS);
    /** @param {StudyDay} day */
    const describe = (day) => `${dateOf(day)}: ${day.right} of ${day.answers} correct`;
    /** @param {string} className @param {number} answers */
    const bar = (className, answers) => {
      const part = element("div", { className });
      part.style.height = `${(100 * answers) / top}%`;
      return part;
    };
    /** @param {string} className @param {string[]} labels */
    const axis = (className, labels) =>
      element("div", { className, ariaHidden: "true" }, ...labels.map((label) => element("span", {}, label)));
    const columns = days.map((day) =>
      element("div", { title: describe(day) }, bar("missed", day.answers - day.right), bar("correct", day.right)),
    );
    const active = days.filter((day) => day.answers > 0).map(describe);
    const chart = element(
      "figure",
      { className: "progress-chart" },
      axis("scale", [`${top}`, `${top / 2}`, "0"]),
      element(
        "div",
        { className: "days", role: "img", ariaLabel: "Answers per day. The numbers are listed below." },
        ...columns,
      ),
      axis("dates", [dateOf(days[0]), dateOf(days[days.length >> 1]), "Today"]),
      element(
        "figcaption",
        {},
        "Answers per day:\u2003",
        element("span", { className: "correct" }),
        "correct\u2003",
        element("span", { className: "missed" }),
        "wrong",
      ),
    );
    const list = element("ul", {}, ...active.reverse().map((text) => element("li", {}, text)));
    return element("div", {}, chart, parts.fold("The numbers for each day", list));
  };
})(window.kvorum);
