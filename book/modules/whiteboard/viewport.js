// Which part of the drawing is in view.
import { around, center, clamp, overlap } from "./geometry.js";
import { LEGIBLE_SCALE, scaleToFit } from "./scene.js";

const [SCALE_MIN, SCALE_MAX, GRID_PIXELS] = [0.1, 3, 24];
/** Below this scale, the grid is coarser, and the traffic is too small to be worth animating. */
const FAR_SCALE = 0.45;
/** A small drawing is enlarged up to this scale. */
const FIT_SCALE_MAX = 1.1;
const BUTTON_GAP_PIXELS = 10;

/**
 * @param {import("./canvas.js").BoardCanvas} canvas
 * @param {() => BoardRect} freeArea Returns the part of the canvas that no panel covers.
 * @param {() => BoardRect[]} buttonAreas Returns the places of the buttons that float over that part.
 * @param {() => void} onMove
 */
export function createViewport({ box, graph }, freeArea, buttonAreas, onMove) {
  let [x, y, scale] = [0, 0, 1];
  /** Whether the user has chosen the view. Until then, it follows the drawing. */
  let isChosen = false;
  const apply = () => {
    graph.matrix(new DOMMatrix([scale, 0, 0, scale, x, y]));
    box.classList.toggle("is-far", scale < FAR_SCALE);
    const pitch = GRID_PIXELS * scale * (scale < FAR_SCALE ? 4 : 1);
    Object.assign(box.style, { backgroundPosition: `${x}px ${y}px`, backgroundSize: `${pitch}px ${pitch}px` });
    onMove();
  };
  /** @param {BoardRect} rect */
  const toScreen = (rect) => ({
    x: rect.x * scale + x,
    y: rect.y * scale + y,
    width: rect.width * scale,
    height: rect.height * scale,
  });
  /** Returns a pointer's position in the canvas's own pixels. @param {{ clientX: number, clientY: number }} event */
  const pointerOf = ({ clientX, clientY }) => {
    const { left, top } = box.getBoundingClientRect();
    return { x: clientX - left, y: clientY - top };
  };
  /** @param {BoardPoint} point */
  const toDrawing = (point) => ({ x: (point.x - x) / scale, y: (point.y - y) / scale });

  return {
    toScreen,
    toDrawing,
    pointerOf,
    isChosen: () => isChosen,
    /** Returns the point of the drawing in the middle of the view. */
    middle: () => toDrawing(center(freeArea())),
    /** @param {number} dx @param {number} dy */
    panBy(dx, dy) {
      [x, y, isChosen] = [x + dx, y + dy, true];
      apply();
    },
    /** @param {number} factor @param {BoardPoint} [fixed] The point of the canvas that stays in place. */
    zoomBy(factor, fixed = center(freeArea())) {
      const point = toDrawing(fixed);
      scale = clamp(scale * factor, SCALE_MIN, SCALE_MAX);
      [x, y, isChosen] = [fixed.x - point.x * scale, fixed.y - point.y * scale, true];
      apply();
    },
    /** @param {BoardRect[]} rects */
    fit(rects, scaleMin = SCALE_MIN) {
      const [area, all] = [freeArea(), around(rects)];
      if (area.width <= 0 || area.height <= 0 || !box.isConnected) return;
      /** @param {BoardRect} part */
      const fitInto = (part) => {
        const room = { width: part.width / FIT_SCALE_MAX, height: part.height / FIT_SCALE_MAX };
        scale = rects.length > 0 ? Math.max(scaleMin, scaleToFit(rects, room) * FIT_SCALE_MAX) : 1;
        [x, y] = [center(part).x - center(all).x * scale, center(part).y - center(all).y * scale];
      };
      fitInto(area);
      // The drawing moves below a button that would cover a box, unless that makes its text too small.
      const button = buttonAreas().find(
        (it) => it.y <= area.y && rects.some((rect) => overlap(toScreen(rect), it) > 0),
      );
      if (button) {
        const [wasLegible, top] = [scale >= LEGIBLE_SCALE, button.y + button.height + BUTTON_GAP_PIXELS];
        fitInto({ ...area, y: top, height: area.y + area.height - top });
        if (wasLegible && scale < LEGIBLE_SCALE) fitInto(area);
      }
      isChosen = false;
      apply();
    },
    /** Pans as little as possible to show a rectangle. @param {BoardRect} rect */
    reveal(rect) {
      const [area, seen] = [freeArea(), toScreen(rect)];
      if (area.height <= 0) return;
      x += clamp(seen.x, area.x, area.x + area.width - seen.width) - seen.x;
      y += clamp(seen.y, area.y, area.y + area.height - seen.height) - seen.y;
      apply();
    },
    /** @param {BoardRect} rect */
    shows(rect) {
      const [area, seen] = [freeArea(), toScreen(rect)];
      const both = around([area, seen]);
      return both.width <= area.width + 1 && both.height <= area.height + 1;
    },
  };
}

/** @typedef {ReturnType<typeof createViewport>} BoardViewport */
