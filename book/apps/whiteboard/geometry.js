// Points and rectangles in the board's coordinates.
"use strict";

(() => {
  // The gap between a box and the end of an arrow.
  const GAP_PIXELS = 2;

  /** @param {BoardRect} rect */
  const center = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });

  /** Returns where a line from the center of `rect` to `point` leaves it. @param {BoardRect} rect @param {BoardPoint} point */
  const exit = (rect, point) => {
    const { x, y } = center(rect);
    const [dx, dy] = [point.x - x, point.y - y];
    const part = Math.min(
      1,
      (rect.width / 2 + GAP_PIXELS) / Math.abs(dx),
      (rect.height / 2 + GAP_PIXELS) / Math.abs(dy),
    );
    return { x: x + dx * part, y: y + dy * part };
  };

  window.kvorum.whiteboardParts.geometry = {
    center,
    // An arrow to a lower or higher row joins the two facing sides, so it doesn't cross the boxes next to its ends.
    between(from, to) {
      const [start, end] = [center(from), center(to)];
      const facing = (rect, own, other, isUpper) => ({
        x: own.x + Math.max(-rect.width / 3, Math.min(rect.width / 3, (other.x - own.x) / 5)),
        y: isUpper ? rect.y + rect.height + GAP_PIXELS : rect.y - GAP_PIXELS,
      });
      const gap = Math.max(to.y - from.y - from.height, from.y - to.y - to.height);
      if (gap < 24) return [exit(from, end), exit(to, start)];
      return [facing(from, start, end, start.y < end.y), facing(to, end, start, end.y < start.y)];
    },
    around(rects, margin) {
      const [x, y] = [Math.min(...rects.map((it) => it.x)) - margin, Math.min(...rects.map((it) => it.y)) - margin];
      const right = Math.max(...rects.map((it) => it.x + it.width)) + margin;
      const bottom = Math.max(...rects.map((it) => it.y + it.height)) + margin;
      return { x, y, width: right - x, height: bottom - y };
    },
    contains: (rect, { x, y }) => rect.x <= x && x <= rect.x + rect.width && rect.y <= y && y <= rect.y + rect.height,
  };
})();
