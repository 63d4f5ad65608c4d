// The learner's own stores, with what they remember of each part. The one that is shown prints on one page.

import { call } from "../../core/call.js";
import { div, element, listItems } from "../../core/elements.js";
import { parts as studyParts } from "../../study/parts.js";

/** @type {Record<PartStanding, string>} */
const STANDINGS = { known: "✓ Yes", due: "↻ Due", missed: "✗ Missed", untested: "Not asked" };
const TITLE = "Store summary";

const loadKit = () => import("../../whiteboard/open-store/kit.js");
const courseSheetLink = () => studyParts.link("Course cheat sheet", "cheatsheet.html", "kv-button");

function invitation() {
  const { aside, heading, row } = studyParts;
  return [
    heading(TITLE),
    aside("After your first challenge, your own store appears here, and prints on one page."),
    row(courseSheetLink()),
  ];
}

/** @param {StoreSheet} sheet */
function partTable({ parts }) {
  const isTested = parts.some((it) => it.recall !== "untested" || it.explain !== "untested");
  const skills = isTested ? [["Recall"], ["Explain"]] : [];
  const columns = [["Part"], ["Without it", "failure"], ["Its price", "price"], ...skills].map(
    ([title, className = ""]) => element("th", { scope: "col", className }, title),
  );
  const rows = parts.map(({ title, href, failure, price, recall, explain }) =>
    element(
      "tr",
      {},
      element("th", { scope: "row" }, studyParts.link(title, href)),
      element("td", { className: "failure" }, failure),
      element("td", { className: "price" }, price),
      ...(isTested ? [recall, explain] : []).map((it) => element("td", { className: `is-${it}` }, STANDINGS[it])),
    ),
  );
  return element("table", {}, element("thead", {}, element("tr", {}, ...columns)), element("tbody", {}, ...rows));
}

/** @param {StoreSheet} sheet */
function partMarks({ parts }) {
  /** @type {PartMarks} */
  const marks = {};
  for (const { name, recall, explain } of parts) {
    if (recall === "missed") marks[name] = "bad";
    else if (explain === "missed" || [recall, explain].includes("due")) marks[name] = "warning";
    else if (recall === "known") marks[name] = "good";
  }
  return marks;
}

/** @param {StoreSheet} sheet */
function describeMemory({ parts }) {
  /** @param {"recall" | "explain"} skill */
  const score = (skill) => {
    const asked = parts.filter((it) => it[skill] !== "untested");
    return `${asked.filter((it) => it[skill] !== "missed").length} of ${asked.length}`;
  };
  return parts.every((it) => it.recall === "untested")
    ? "This is your store. Draw it from memory to see which parts you can recall and explain."
    : `Of the parts asked so far, you recalled ${score("recall")} and explained ${score("explain")}. Red parts were left out, and amber ones need review.`;
}

/** @param {string} title @param {string[]} steps */
const requestPath = (title, steps) =>
  element("div", {}, element("h3", {}, title), element("ol", {}, ...listItems(steps)));

/** @param {HTMLElement} box @param {StoreSheet[]} sheets @param {StoreSheet} sheet @returns {Promise<Children>} */
async function renderSheet(box, sheets, sheet) {
  const { action, aside, heading, link, row, screen } = studyParts;
  const { stillStore } = await loadKit();
  const source = { text: sheet.text, store: sheet.store, marks: partMarks(sheet) };
  const [picture, printed] = await Promise.all(
    [matchMedia("(max-width: 720px)").matches, false].map((isNarrow) => stillStore({ ...source, isNarrow })),
  );
  const choice = element(
    "select",
    { ariaLabel: "Store" },
    ...sheets.map((it) => new Option(it.title, it.title, false, it === sheet)),
  );
  choice.onchange = async () => {
    await screen(box, () => renderSheet(box, sheets, sheets[choice.selectedIndex]));
    box.querySelector("select")?.focus();
  };
  return [
    element("header", {}, heading(TITLE), sheets.length > 1 ? choice : sheet.title),
    aside(describeMemory(sheet)),
    row(
      courseSheetLink(),
      link("Draw it from memory", "drill.html", "kv-button plain"),
      action("Print", () => print()),
    ),
    div("on-screen", picture),
    div("on-paper", printed),
    partTable(sheet),
    div("on-paper paths", requestPath("A write", sheet.write), requestPath("A read", sheet.read)),
  ];
}

/** @param {boolean} hasStore */
export function cheatSheet(hasStore) {
  const box = element("section", { id: "cheat-sheet", className: "progress-store" });
  if (!hasStore) box.append(...invitation());
  // The picture needs the simulator, so the rest of the page doesn't wait for it.
  else
    studyParts.screen(box, async () => {
      const [{ sheets }] = await Promise.all([call("study/drill-store", {}), loadKit()]);
      return sheets.length > 0 ? renderSheet(box, sheets, sheets[0]) : invitation();
    });
  return box;
}
