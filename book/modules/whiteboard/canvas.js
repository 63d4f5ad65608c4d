// Shows a scene with X6, whose plugins move, select and align the boxes. The canvas never edits the design.

import { Edge, Graph, Selection, Snapline } from "@antv/x6";
import { drawn, element } from "../core/elements.js";
import { LABEL_LINE_PIXELS, placeLabels } from "./arrow-labels.js";
import { whenChanged } from "./controls.js";
import { center, contains, curveBetween, distance, pathData, pointOn, samplesOf } from "./geometry.js";
import { drawShape } from "./shapes.js";

/** How close to an arrow a box must be dropped to be inserted there. */
const INSERT_PIXELS = 26;
/** A shorter drag is a click with a shaky hand. */
export const SHAKE_PIXELS = 5;

const ARROW = {
  zIndex: 1,
  markup: [
    { tagName: "path", selector: "reach", className: "wb-reach" },
    { tagName: "path", selector: "line", className: "wb-line" },
    { tagName: "path", selector: "traffic", className: "wb-traffic" },
    { tagName: "path", selector: "head", className: "wb-head" },
    { tagName: "g", selector: "label", className: "wb-label" },
  ],
  attrs: {
    reach: { connection: true },
    line: { connection: true },
    traffic: { connection: true },
    head: { d: "M1 0-8 4.5V-4.5Z" },
  },
};

/**
 * Returns an arrow's path, and moves its head and label. X6 would place those by subdividing the curve for every frame.
 * @param {import("@antv/x6").EdgeView} view
 */
function routeArrow({ cell, container }) {
  /** @type {BoardCurve} */
  const curve = cell.getData().curve();
  const [[, , control, tip], middle] = [curve, pointOn(curve, cell.getData().labelPart)];
  const degrees = (Math.atan2(tip.y - control.y, tip.x - control.x) * 180) / Math.PI;
  container.querySelector(".wb-head")?.setAttribute("transform", `translate(${tip.x} ${tip.y}) rotate(${degrees})`);
  container.querySelector(".wb-label")?.setAttribute("transform", `translate(${middle.x} ${middle.y})`);
  return pathData(curve);
}
Graph.registerConnector("board", (_from, _to, _route, _options, view) => routeArrow(view), true);

/** @param {Element} target @param {Record<string, string | undefined>} attributes */
function setAttributes(target, attributes) {
  for (const [name, value] of Object.entries(attributes))
    if (value) target.setAttribute(name, value);
    else target.removeAttribute(name);
}

/**
 * @param {object} handlers
 * @param {(event: any) => boolean} handlers.ignores Whether X6 must leave a mouse or touch event alone.
 * @param {(keys: string[]) => void} handlers.onSelect
 * @param {(moves: Map<string, BoardPoint>, onto?: BoardLink) => void} handlers.onMove
 */
export function createCanvas({ ignores, onSelect, onMove }) {
  const paper = element("div");
  const box = element("div", { className: "wb-canvas", role: "group", ariaLabel: "Canvas", tabIndex: 0 }, paper);
  const graph = new Graph({
    container: paper,
    width: 1,
    height: 1,
    async: false,
    grid: { size: 1, visible: false },
    // X6 has no pinch, so viewport.js does all the panning and zooming.
    panning: false,
    preventDefaultContextMenu: false,
    preventDefaultBlankAction: false,
    moveThreshold: 1,
    guard: ignores,
    interacting: { nodeMovable: true, edgeMovable: false, edgeLabelMovable: false, magnetConnectable: false },
    connecting: { anchor: "nodeCenter", connectionPoint: "anchor", connector: "board" },
  });
  const selection = new Selection({
    rubberband: true,
    multipleSelectionModifiers: ["shift", "ctrl", "meta"],
    eventTypes: ["leftMouseDown"],
  });
  graph.use(selection);
  graph.use(new Snapline({ tolerance: 7, sharp: true }));
  const layers = { steps: drawn("g", {}), run: drawn("g", {}), draft: drawn("g", {}) };
  graph.view.viewport.append(drawn("g", { class: "wb-overlay" }, ...Object.values(layers)));

  /** @type {BoardScene} */
  let scene = { shapes: [], links: [] };
  /** @type {Map<string, ReturnType<typeof whenChanged>>} */
  const painters = new Map();
  let isDrawing = false;

  /** @param {string} key */
  const elementOf = (key) => /** @type {SVGElement | undefined} */ (graph.findViewByCell(key)?.container);
  /** Returns where a shape is, also while it is dragged. @param {BoardShape} shape @returns {BoardRect} */
  const rectOf = (shape) => {
    const cell = graph.getCellById(shape.key);
    return cell?.isNode() ? { ...shape, ...cell.getPosition() } : shape;
  };
  /** @param {BoardLink} link */
  const curveOf = ({ from, to, lane }) => {
    const others = scene.shapes.filter((it) => it.id && it.key !== from.key && it.key !== to.key);
    return curveBetween(rectOf(from), rectOf(to), others, lane);
  };
  /** @param {BoardPoint} point */
  const linkAt = (point) => {
    const gaps = scene.links.map((link) => Math.min(...samplesOf(curveOf(link)).map((it) => distance(it, point))));
    const nearest = Math.min(...gaps);
    return nearest < INSERT_PIXELS ? scene.links[gaps.indexOf(nearest)] : undefined;
  };
  /** Shows where a dragged thing would go. @param {string} [key] */
  const aimAt = (key) => {
    for (const old of box.querySelectorAll(".is-target")) old.classList.remove("is-target");
    if (key) elementOf(key)?.classList.add("is-target");
  };

  const moves = () => scene.shapes.filter((it) => distance(it, rectOf(it)) > 0);
  /** Returns the arrow under the dragged box, if that box has no arrows yet. */
  const dropTarget = () => {
    const [moved, ...others] = moves();
    const isLoose = moved?.id && others.length === 0 && scene.links.every((it) => it.from !== moved && it.to !== moved);
    return isLoose ? linkAt(center(rectOf(moved))) : undefined;
  };
  const restore = () => {
    for (const { key, x, y } of moves()) /** @type {import("@antv/x6").Node} */ (graph.getCellById(key)).position(x, y);
    box.classList.remove("is-dragging");
    aimAt();
  };
  graph.on("node:moving", () => {
    box.classList.add("is-dragging");
    aimAt(dropTarget()?.key);
  });
  graph.on("node:moved", () => {
    const [moved, onto] = [moves(), dropTarget()];
    const isDrag = moved.some((it) => distance(it, rectOf(it)) * graph.zoom() > SHAKE_PIXELS);
    const places = new Map(moved.map((it) => [it.key, rectOf(it)]));
    restore();
    if (isDrag) onMove(places, onto);
  });
  graph.on("selection:changed", () => isDrawing || onSelect(selection.getSelectedCells().map((it) => it.id)));

  const whenLinksChange = whenChanged();
  const drawCells = () => {
    const keys = new Set([...scene.shapes, ...scene.links].map((it) => it.key));
    graph.removeCells(graph.getCells().filter((it) => !keys.has(it.id)));
    for (const key of painters.keys()) if (!keys.has(key)) painters.delete(key);
    for (const { key, x, y, width, height } of scene.shapes) {
      const cell = graph.getCellById(key);
      if (cell?.isNode()) cell.position(x, y).resize(width, height);
      else graph.addNode({ id: key, x, y, width, height, zIndex: 2, markup: [{ tagName: "g", selector: "inside" }] });
    }
    // Any box can be in an arrow's way, so all arrows are drawn again when one box moves.
    const places = scene.shapes.map(({ key, x, y, width, height }) => [key, x, y, width, height]);
    whenLinksChange([places, scene.links.map((it) => [it.key, it.from.key, it.to.key, it.label, it.lane])], () => {
      const focused = scene.links.find((it) => elementOf(it.key) === document.activeElement);
      graph.removeCells(graph.getEdges());
      for (const [at, { lines, part, top }] of placeLabels(scene, curveOf).entries()) {
        const link = scene.links[at];
        const data = { curve: () => curveOf(link), labelPart: part };
        graph.addEdge(new Edge({ ...ARROW, id: link.key, source: link.from.key, target: link.to.key, data }));
        const rows = lines.map((line, row) =>
          drawn("text", { class: "wb-arrow-label", y: top + (row + 1) * LABEL_LINE_PIXELS - 4 }, `${line} `),
        );
        elementOf(link.key)
          ?.querySelector(".wb-label")
          ?.replaceChildren(...rows);
      }
      if (focused) elementOf(focused.key)?.focus({ preventScroll: true });
    });
  };

  /** @param {Map<string, BoardMark>} marks @param {boolean} isEditable */
  const paint = (marks, isEditable) => {
    box.classList.toggle("has-marks", marks.size > 0);
    const [role, tabindex] = isEditable ? ["button", "0"] : ["img", undefined];
    for (const shape of scene.shapes) {
      const [target, mark = {}] = [elementOf(shape.key), marks.get(shape.key)];
      if (!target) continue;
      if (!painters.has(shape.key)) painters.set(shape.key, whenChanged());
      painters.get(shape.key)?.([{ ...shape, x: 0, y: 0 }, mark], () =>
        target.firstElementChild?.replaceChildren(...drawShape(shape, mark)),
      );
      setAttributes(target, {
        "data-key": shape.key,
        "data-box": shape.id,
        "data-kind": shape.behavior,
        "data-state": mark.state,
        "aria-label": isEditable ? undefined : shape.name,
        "aria-description": [shape.lines.join("").endsWith("…") && shape.name, mark.description]
          .filter(Boolean)
          .join(" "),
        role,
        tabindex,
      });
    }
    for (const { key, from, to, label, isDashed } of scene.links) {
      const [target, mark = {}] = [elementOf(key), marks.get(key)];
      if (!target) continue;
      target.classList.toggle("is-dashed", isDashed);
      setAttributes(target, {
        "data-key": key,
        "data-arrow": `${from.id} ${to.id}`,
        "data-state": mark.state,
        "data-flow": mark.flow,
        "aria-label": `Arrow from ${from.name} to ${to.name}${label && `: ${label}`}`,
        role,
        tabindex,
      });
    }
  };

  return {
    box,
    graph,
    layers,
    elementOf,
    curveOf,
    linkAt,
    aimAt,
    restore,
    paint,
    /** @param {BoardPoint} point */
    shapeAt: (point, margin = 0) => scene.shapes.findLast((it) => it.id && contains(it, point, margin)),
    /** @param {BoardScene} next @param {string[]} selected */
    draw(next, selected) {
      isDrawing = true;
      // A result can arrive during a drag, and must not put the box back.
      if (next !== scene && !box.classList.contains("is-dragging")) {
        scene = next;
        drawCells();
      }
      const current = selection.getSelectedCells().map((it) => it.id);
      if (`${current}` !== `${selected}`) selection.reset(selected.filter((it) => graph.hasCell(it)));
      box.classList.toggle("has-group", selected.length > 1);
      isDrawing = false;
    },
    /** @param {string} [key] */
    focus: (key) => ((key && elementOf(key)) || box).focus({ preventScroll: true }),
  };
}

/** @typedef {ReturnType<typeof createCanvas>} BoardCanvas */
