// The engine's still pictures where there is little room: a ring stands above its legend; the others scroll, and stay readable.
import { makeReachable } from "./elements.js";

const narrow = matchMedia("screen and (max-width: 720px)");
// Pixels.
const [MARGIN, WIDTH_MAX] = [6, 400];

/** @param {SVGSVGElement} picture */
const stack = (picture) => {
  const copy = /** @type {SVGSVGElement} */ (picture.cloneNode(true));
  copy.classList.add("stacked");
  picture.before(copy);
  const panels = [.../** @type {NodeListOf<SVGGElement>} */ (copy.querySelectorAll(".kv-panel"))];
  const width = Math.min(picture.parentElement?.clientWidth || WIDTH_MAX, WIDTH_MAX);
  let height = MARGIN;
  for (const panel of panels) {
    // What is too wide shrinks, all but its labels.
    const scale = Math.min(1, (width - 2 * MARGIN) / panel.getBBox().width);
    panel.style.setProperty("--shrunk", `${scale}`);
    const box = panel.getBBox();
    panel.setAttribute(
      "transform",
      `translate(${width / 2} ${height}) scale(${scale}) translate(${-box.x - box.width / 2} ${-box.y})`,
    );
    height += scale * box.height + 2 * MARGIN;
  }
  copy.setAttribute("viewBox", `0 0 ${width} ${height}`);
  for (const [name, value] of Object.entries({ width, height })) copy.setAttribute(name, `${value}`);
};

// Sentences are hard to read while scrolling sideways, so a table of sentences that is too wide becomes a list of rows.
const SENTENCE_CHARS_MIN = 30;
/** @param {HTMLTableElement} table */
const stackRows = (table) => {
  if (!table.matches(".table-wrapper > table")) return;
  const cells = [...table.querySelectorAll("td")];
  const hasSentences = table.textContent.length >= SENTENCE_CHARS_MIN * cells.length;
  if (!hasSentences || table.offsetWidth <= (table.parentElement?.clientWidth ?? 0)) return;
  for (const cell of cells) cell.dataset.heading = table.tHead?.rows[0].cells[cell.cellIndex]?.textContent ?? "";
  table.classList.add("stacked-rows");
};

/** @type {(part: ParentNode) => void} */
export const fit = (part) => {
  const pictures = narrow.matches ? part.querySelectorAll("svg.kv-pic:only-of-type:has(.kv-panel)") : [];
  for (const picture of pictures)
    if (!picture.closest("details:not([open])")) stack(/** @type {SVGSVGElement} */ (picture));
  if (narrow.matches) part.querySelectorAll("table").forEach(stackRows);
  makeReachable(part);
};
narrow.addEventListener("change", () => fit(document));
