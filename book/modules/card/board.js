// The worked interview's board, on which each point of a card has its marks. The build draws it, and this shows or hides its shapes.
import { div, drawn } from "../core/elements.js";
import { file, load } from "../core/files.js";

/** Returns the top of the window of `height` that holds the most boxes, with those in its middle. @param {DOMRect[]} boxes @param {number} height */
function fullestWindow(boxes, height) {
  const groups = boxes.map(({ top }) => boxes.filter((it) => it.top >= top && it.bottom <= top + height));
  const fullest = groups.reduce((best, group) => (group.length > best.length ? group : best), boxes.slice(0, 1));
  return (Math.min(...fullest.map((it) => it.top)) + Math.max(...fullest.map((it) => it.bottom)) - height) / 2;
}

/** Downloads the board of a branch. It starts with the client and the store's box. @param {Branch} branch @returns {Promise<AnswerBoard>} */
export async function loadBoard(branch) {
  const [boards] = await Promise.all([file("board"), load("modules/card/board.css")]);
  const box = div("answer-board");
  // The build made this HTML from the course's own files.
  box.innerHTML = /** @type {Record<Branch, string>} */ (boards)[branch];
  Object.assign(box, { role: "group", ariaLabel: "The whiteboard", tabIndex: 0 });
  // An image can't contain links.
  for (const panel of box.querySelectorAll("svg")) panel.role = "group";
  const shapes = /** @type {SVGGElement[]} */ ([...box.querySelectorAll(".diagram-svg > g")]);

  /** @param {SVGGElement} shape @param {string | undefined} href */
  const linkTo = (shape, href) => {
    const link = shape.querySelector("a");
    if (link) shape.replaceChildren(...link.childNodes);
    if (!href) return;
    // Each mark is one stop for the keyboard and for a screen reader, however many shapes it has.
    const { label } = shape.dataset;
    const name = label
      ? { "aria-label": `${shape.textContent} (${label}, missed)` }
      : { tabindex: -1, "aria-hidden": true };
    shape.append(drawn("a", { href, ...name }, ...shape.childNodes));
  };

  return {
    box,
    draw(marks) {
      for (const shape of shapes) {
        const { mark = "", neededBy = "", until = "" } = shape.dataset;
        const needs = neededBy.split(" ").flatMap((name) => marks[name]?.state ?? []);
        const isKnown = needs.some((state) => state !== "unasked");
        const fallback = needs.length === 0 ? "hidden" : mark || !isKnown ? "unasked" : "said";
        const isReplaced = until.split(" ").some((name) => marks[name]);
        const state = mark || neededBy ? (marks[mark]?.state ?? fallback) : isReplaced ? "hidden" : "said";
        if (shape.dataset.state === state) continue;
        shape.dataset.state = state;
        linkTo(shape, state === "missed" ? marks[mark].href : undefined);
      }
    },
    bringIntoView(names) {
      const isWanted = (/** @type {SVGGElement} */ { dataset }) =>
        names ? names.includes(dataset.mark ?? "") : dataset.state !== "hidden";
      const boxes = shapes.filter(isWanted).map((it) => it.getBoundingClientRect());
      const { top, bottom, height } = box.getBoundingClientRect();
      if (boxes.some((it) => it.top < top || it.bottom > bottom)) box.scrollBy(0, fullestWindow(boxes, height) - top);
    },
  };
}
