// Draws the review of one table: heat maps of its partitions, and sample rows.
import { element } from "../core/elements.js";
import { aside, div } from "./controls.js";
import { percent } from "./format.js";

const ROLES = { partition: "partition key", sort: "sort key", other: "" };

/** @param {PartitionHeat} heat */
function drawHeat({ title, cells, caption }) {
  const squares = cells.map((load) => {
    const square = element("i", { className: load > 1 ? "is-hot" : "", title: percent(load) });
    square.style.setProperty("--load", `${100 * Math.min(1, load)}%`);
    return square;
  });
  const ariaLabel = `Partitions shown: ${cells.length}. Hot: ${cells.filter((it) => it > 1).length}.`;
  const map = element("div", { className: "wb-heat", role: "img", ariaLabel }, ...squares);
  map.style.setProperty("--cells", `${cells.length}`);
  return div("", element("b", {}, `${title} per partition`), map, aside(caption));
}

/** The rows of one partition form a group, which shows its key once. @param {SampleColumn[]} columns */
function drawRows(columns) {
  const keys = columns.filter((it) => it.role === "partition");
  const headings = columns.map((it) => element("th", { scope: "col" }, it.name, element("small", {}, ROLES[it.role])));
  const table = element("table", {}, element("thead", {}, element("tr", {}, ...headings)));
  for (const row of columns[0].values.keys()) {
    const isFirst = keys.some(({ values }) => values[row] !== values[row - 1]);
    if (isFirst) table.createTBody();
    const cells = columns
      .slice(isFirst ? 0 : keys.length)
      .map(({ role, values }) =>
        role === "partition"
          ? element("th", { scope: "rowgroup", rowSpan: 0 }, values[row])
          : element("td", {}, values[row]),
      );
    table.lastElementChild?.append(element("tr", {}, ...cells));
  }
  return element("div", { className: "wb-rows", role: "group", ariaLabel: "Sample rows", tabIndex: 0 }, table);
}

/** @param {TableReview} review */
export const drawTable = ({ heat, columns, accesses, size }) => [
  div("wb-table-part wb-heat-maps", ...heat.map(drawHeat)),
  div(
    "wb-table-part",
    div("", element("b", {}, "Sample rows"), drawRows(columns), aside(size)),
    ...accesses.map((it) => element("p", {}, it)),
  ),
];
