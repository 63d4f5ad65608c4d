// The pointer gestures that X6 lacks: panning, pinching, taps, and drawing an arrow from a handle.
import { drawn } from "../core/elements.js";
import { SHAKE_PIXELS } from "./canvas.js";
import { closestData } from "./controls.js";
import { curveBetween, distance, pathData, pointRect } from "./geometry.js";

const [DOUBLE_TAP_MS, DOUBLE_TAP_PIXELS, TOUCH_SHAKE_PIXELS] = [400, 24, 10];
/** How close to a box an arrow must end. */
const SNAP_PIXELS = 16;
/** The wheel's movement that zooms by a factor of e, and the most that one event counts for. */
const [ZOOM_PIXELS, WHEEL_PIXELS_MAX, LINE_PIXELS] = [120, 24, 16];

/** @param {Event} event */
const preventDefault = (event) => event.cancelable && event.preventDefault();

/** @param {import("./board.js").BoardParts} board */
export function attachGestures(board) {
  const { canvas, viewport, actions, state, signal } = board;
  const { box } = canvas;
  /** The pointers that are down, with their latest positions. @type {Map<number, BoardPoint>} */
  const pointers = new Map();
  /** @type {{ start: BoardPoint, target: EventTarget | null, kind: "pan" | "arrow" | "pinch" | "other", isDrag: boolean } | undefined} */
  let gesture;
  let [isSpaceDown, lastTap] = [false, { time: -Infinity, point: { x: 0, y: 0 }, key: "" }];

  /** Draws the arrow that is being made. @param {string} key @param {BoardPoint} point */
  const showDraft = (key, point) => {
    const [from, to] = [board.shapeOf(key), canvas.shapeAt(point, SNAP_PIXELS)];
    if (!from) return;
    const isOwn = to?.key === key;
    canvas.aimAt(isOwn ? undefined : to?.key);
    const d = isOwn ? "" : pathData(curveBetween(from, to ?? pointRect(point)));
    canvas.layers.draft.replaceChildren(drawn("path", { class: "wb-draft", d }));
  };

  /** @param {PointerEvent} event */
  const onDown = (event) => {
    if (event.button > 1) return;
    if (event.isPrimary) pointers.clear();
    const start = viewport.pointerOf(event);
    pointers.set(event.pointerId, start);
    state.isPointerDown = true;
    if (pointers.size > 1) {
      gesture = { start, target: null, kind: "pinch", isDrag: true };
      canvas.layers.draft.replaceChildren();
      return canvas.restore();
    }
    const { target, button, pointerType } = event;
    const isOnBox = closestData(target, "kind");
    const pans = button === 1 || isSpaceDown || !board.canDrag() || (pointerType === "touch" && !isOnBox);
    const kind = pans ? "pan" : closestData(target, "side") ? "arrow" : "other";
    gesture = { start, target, kind, isDrag: false };
  };

  /** @param {PointerEvent} event */
  const onMove = (event) => {
    const [old, point] = [pointers.get(event.pointerId), viewport.pointerOf(event)];
    if (event.pointerType === "mouse")
      state.pointer = box.contains(/** @type {Node} */ (event.target)) ? viewport.toDrawing(point) : undefined;
    if (state.arrowFrom && state.pointer) showDraft(state.arrowFrom, state.pointer);
    if (!old || !gesture) return;
    const shake = event.pointerType === "touch" ? TOUCH_SHAKE_PIXELS : SHAKE_PIXELS;
    gesture.isDrag ||= distance(gesture.start, point) > shake;
    if (!gesture.isDrag) return;
    pointers.set(event.pointerId, point);
    const other = [...pointers].find(([id]) => id !== event.pointerId)?.[1];
    if (other) {
      viewport.panBy((point.x - old.x) / 2, (point.y - old.y) / 2);
      const middle = { x: (point.x + other.x) / 2, y: (point.y + other.y) / 2 };
      viewport.zoomBy(distance(point, other) / (distance(old, other) || 1), middle);
    } else if (gesture.kind === "arrow") showDraft(closestData(gesture.target, "key") ?? "", viewport.toDrawing(point));
    else if (gesture.kind !== "other") viewport.panBy(point.x - old.x, point.y - old.y);
    if (gesture.kind !== "pan") actions.closeSettings();
  };

  /** @param {PointerEvent} event */
  const onUp = (event) => {
    if (!pointers.delete(event.pointerId) || !gesture || pointers.size > 0) return;
    const [{ kind, target, isDrag }, seen] = [gesture, viewport.pointerOf(event)];
    const [key, point] = [closestData(target, "key") ?? "", viewport.toDrawing(seen)];
    [gesture, state.isPointerDown] = [undefined, false];
    canvas.layers.draft.replaceChildren();
    if (kind === "arrow") canvas.aimAt();
    if (event.type === "pointercancel") return canvas.restore();
    if (kind === "arrow")
      return isDrag ? actions.endArrow(key, canvas.shapeAt(point, SNAP_PIXELS), point) : actions.startArrow(key);
    if (isDrag || event.button !== 0) return;
    const isDouble =
      event.timeStamp - lastTap.time < DOUBLE_TAP_MS && distance(lastTap.point, seen) < DOUBLE_TAP_PIXELS;
    const isRepeat = isDouble && lastTap.key === key;
    lastTap = { time: isRepeat || !board.canDrag() ? -Infinity : event.timeStamp, point: seen, key };
    // X6 adds to the selection on such a click.
    if (event.shiftKey || event.ctrlKey || event.metaKey) return;
    if (isRepeat && board.canDrag()) actions.doubleTap(key, point);
    else actions.tap(key, point);
  };

  box.addEventListener("pointerdown", onDown, { signal });
  addEventListener("pointermove", onMove, { signal });
  addEventListener("pointerup", onUp, { signal });
  addEventListener("pointercancel", onUp, { signal });
  // The first finger of a pinch may be on a box, which X6 must then stop dragging.
  addEventListener("touchmove", (event) => gesture?.kind === "pinch" && event.stopPropagation(), {
    signal,
    capture: true,
  });
  // Without this, a tap is repeated as mouse events, which land on whatever it has just opened.
  // The listener is on the touched element, because the tap can redraw its box and so take it out of the canvas.
  box.addEventListener("touchstart", ({ target }) => target?.addEventListener("touchend", preventDefault), {
    signal,
    capture: true,
    passive: true,
  });

  /** @param {WheelEvent} event */
  const onWheel = (event) => {
    const unit = event.deltaMode === WheelEvent.DOM_DELTA_PIXEL ? 1 : LINE_PIXELS;
    const [dx, dy] = [event.deltaX * unit, event.deltaY * unit];
    // A trackpad reports a pinch as the wheel with the Control key.
    if (event.ctrlKey || event.metaKey) {
      const pixels = Math.sign(dy) * Math.min(Math.abs(dy), WHEEL_PIXELS_MAX);
      viewport.zoomBy(Math.exp(-pixels / ZOOM_PIXELS), viewport.pointerOf(event));
    } else if (!board.options.fillsPage && !box.contains(document.activeElement)) return;
    else if (event.shiftKey && dx === 0) viewport.panBy(-dy, 0);
    else viewport.panBy(-dx, -dy);
    event.preventDefault();
  };
  box.addEventListener("wheel", onWheel, { signal, passive: false });

  /** @param {Event} event */
  const onSpace = (event) => {
    if (event instanceof KeyboardEvent && event.key !== " ") return;
    isSpaceDown = event.type === "keydown" && box.contains(document.activeElement);
    box.classList.toggle("is-panning", isSpaceDown);
    if (isSpaceDown) event.preventDefault();
  };
  for (const type of ["keydown", "keyup", "blur"]) addEventListener(type, onSpace, { signal });

  /** Returns whether a gesture of this file is in progress, so that X6 must not start its own. */
  return () => !!gesture && gesture.kind !== "other";
}
