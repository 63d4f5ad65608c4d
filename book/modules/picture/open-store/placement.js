// Puts the labels that have a choice of places, such as badges, messages and zone titles, where they cover nothing else.
// It measures the drawn shapes itself, because a picture isn't always in a page yet.
import { around, center, overlap } from "../../whiteboard/geometry.js";
import { widthOf } from "../../whiteboard/text.js";
import { fontOf } from "./fitted.js";

/** What covering one pixel costs. A label on a box is readable, but it seems to belong to that box. */
const COSTS = { outside: 100, text: 30, box: 1 };
/** How far the letters reach above and below their baseline. */
const [ASCENT_PIXELS, DESCENT_PIXELS] = [10, 3];
/** Two labels can touch by this much. */
const SLACK_PIXELS = 1;
/** The shapes that a label shouldn't lie on, and those that it must not. */
const [BOXES, LABELS] = ["rect.os-body, rect.os-cell, rect.is-spare", ":is(.os-chip, .wb-token, .os-replica) > rect"];

/** @typedef {{ places: BoardRect[], yields: boolean }} Choices */
/** @type {WeakMap<Element, Choices>} */
const choicesOf = new WeakMap();

/**
 * Marks a shape that is drawn around the origin as one that `placeLabels` moves to one of `places`. It prefers the
 * earlier ones. A shape that `yields` chooses after the others.
 * @param {SVGElement} shape @param {BoardRect[]} places
 */
export function movable(shape, places, yields = false) {
  choicesOf.set(shape, { places, yields });
  return shape;
}

/** @param {BoardRect} rect @param {BoardPoint} offset */
const moved = (rect, { x, y }) => ({ ...rect, x: rect.x + x, y: rect.y + y });

/** Returns the area of a text's letters, or of a rectangle. @param {Element} shape @returns {BoardRect} */
function areaOf(shape) {
  const [x, y, width, height, textLength] = ["x", "y", "width", "height", "textLength"].map((it) =>
    Number(shape.getAttribute(it)),
  );
  if (shape.tagName === "rect") return { x, y, width, height };
  const own = textLength || widthOf(shape.textContent?.trim() ?? "", fontOf(`${shape.classList}`));
  const before = shape.matches(".is-start") ? 0 : shape.matches(".is-end") ? own : own / 2;
  return { x: x - before, y: y - ASCENT_PIXELS, width: own, height: ASCENT_PIXELS + DESCENT_PIXELS };
}

/**
 * Moves each movable shape below `root` to its best place. `addLabels` chooses the places of further labels, after the
 * badges and before the shapes that yield. Its argument takes some places, and returns the index of the best, or -1
 * if even that one would cover text.
 * @template Result
 * @param {Element} root @param {BoardRect} frame @param {(take: (places: BoardRect[]) => number) => Result} addLabels
 */
export function placeLabels(root, frame, addLabels) {
  /** @type {{ area: BoardRect, cost: number }[]} */
  const taken = [];
  /** @type {(Choices & { shape: Element, offset: BoardPoint })[]} */
  const waiting = [];
  /** @param {Element} shape @param {BoardPoint} offset */
  const visit = (shape, offset) => {
    const choices = choicesOf.get(shape);
    const cost = shape.matches(`text, ${LABELS}`) ? COSTS.text : shape.matches(BOXES) ? COSTS.box : 0;
    if (choices) return void waiting.push({ ...choices, shape, offset });
    if (cost) taken.push({ area: moved(areaOf(shape), offset), cost });
    const [, x = 0, y = 0] = shape.getAttribute("transform")?.match(/^translate\((\S+) (\S+)\)$/) ?? [];
    for (const child of shape.children) visit(child, { x: offset.x + Number(x), y: offset.y + Number(y) });
  };
  visit(root, { x: 0, y: 0 });

  /** @param {BoardRect[]} places @param {boolean} isOptional */
  const take = (places, isOptional) => {
    const costs = places.map((place) => {
      const outside = COSTS.outside * (place.width * place.height - overlap(place, frame));
      return Math.round(taken.reduce((sum, it) => sum + it.cost * overlap(it.area, place), outside));
    });
    const best = costs.indexOf(Math.min(...costs));
    const inner = around([places[best]], -SLACK_PIXELS);
    if (isOptional && taken.some((it) => it.cost === COSTS.text && overlap(it.area, inner) > 0)) return -1;
    taken.push({ area: places[best], cost: COSTS.text });
    return best;
  };
  /** @param {boolean} yields */
  const placeAll = (yields) => {
    for (const { shape, places, offset } of waiting.filter((it) => it.yields === yields)) {
      const { x, y } = center(
        places[
          take(
            places.map((it) => moved(it, offset)),
            false,
          )
        ],
      );
      shape.setAttribute("transform", `translate(${x} ${y})`);
    }
  };
  placeAll(false);
  const result = addLabels((places) => take(places, true));
  placeAll(true);
  return result;
}
