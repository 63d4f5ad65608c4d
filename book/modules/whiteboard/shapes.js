// Draws the inside of a box or a note, with what the latest run shows on it.
import { drawn } from "../core/elements.js";
import { ICONS } from "./controls.js";
import { around, beside, curveBetween, pathData, pointRect, SIDES } from "./geometry.js";
import { NOTE_LINE_PIXELS, PADDING_PIXELS } from "./scene.js";
import { pill, widthOf } from "./text.js";

const [NAME_LINE_PIXELS, METER_INSET_PIXELS, QUEUE_SLOTS, HANDLE_GAP_PIXELS] = [16, 14, 12, 14];
export const HIGH_UTILIZATION = 0.8;

/** @param {number} utilization @returns {BoardTone} */
export const toneOfLoad = (utilization) =>
  utilization >= 1 ? "bad" : utilization >= HIGH_UTILIZATION ? "warning" : "good";

/** Draws the utilization, or a queue's backlog as slots that fill up. @param {BoardShape} shape @param {BoardMark} mark */
function meter({ width, height }, { utilization, fill }) {
  const bar = { x: METER_INSET_PIXELS, y: height - 9, width: width - 2 * METER_INSET_PIXELS, height: 3, rx: 1.5 };
  if (fill !== undefined) {
    const pitch = (bar.width + 2) / QUEUE_SLOTS;
    const slots = Array.from({ length: QUEUE_SLOTS }, (_, at) => {
      const className = at < Math.ceil(fill * QUEUE_SLOTS) ? "" : "wb-meter-track";
      return drawn("rect", {
        ...bar,
        class: className,
        x: bar.x + at * pitch,
        y: bar.y - 2,
        width: pitch - 2,
        height: 6,
      });
    });
    return drawn("g", { class: "wb-meter", "data-tone": fill > 0 ? "warning" : "neutral" }, ...slots);
  }
  if (utilization === undefined) return "";
  return drawn(
    "g",
    { class: "wb-meter", "data-tone": toneOfLoad(utilization) },
    drawn("rect", { ...bar, class: "wb-meter-track" }),
    drawn("rect", { ...bar, width: bar.width * Math.min(1, utilization) }),
  );
}

/** Draws the four handles from which an arrow starts. @param {BoardShape} shape */
const handles = ({ width, height }) =>
  SIDES.map((side, at) => {
    const { x, y } = beside({ x: 0, y: 0, width, height }, side, pointRect(side), HANDLE_GAP_PIXELS);
    return drawn(
      "g",
      { class: "wb-handle", "data-side": at, transform: `translate(${x} ${y})` },
      drawn("circle", { class: "wb-reach", r: HANDLE_GAP_PIXELS + 1 }),
      drawn("circle", { r: 8 }),
      // A handle can cover the head of an incoming arrow, so its symbol must have no direction.
      drawn("path", { d: "M-3.5 0h7M0-3.5v7" }),
    );
  });

/** @param {BoardShape} shape @param {BoardMark} mark @returns {Children} */
export function drawShape(shape, mark = {}) {
  const { width, height, lines, detail, behavior } = shape;
  const outline = drawn("rect", { class: "wb-outline", x: -4, y: -4, width: width + 8, height: height + 8, rx: 15 });
  const body = drawn("rect", { class: "wb-body", width, height, rx: behavior === "note" ? 4 : 11 });
  // The spaces keep the lines apart in the text that a screen reader gets.
  if (behavior === "note") {
    const top = PADDING_PIXELS + NOTE_LINE_PIXELS - 5;
    const row = (/** @type {string} */ line, /** @type {number} */ at) =>
      drawn("text", { class: "wb-note-text", x: PADDING_PIXELS, y: top + at * NOTE_LINE_PIXELS }, `${line} `);
    return [outline, body, ...lines.map(row)];
  }
  const top = (detail ? 26 : 35) - (lines.length - 1) * 2;
  const names = lines.map((line, at) =>
    drawn("text", { class: "wb-name", x: width / 2, y: top + at * NAME_LINE_PIXELS }, `${line} `),
  );
  const symbol = drawn(
    "g",
    { class: "wb-symbol", transform: "translate(-7 -11)" },
    drawn("rect", { width: 24, height: 24, rx: 7 }),
    drawn("path", { d: ICONS[behavior], transform: "translate(3 3) scale(.75)" }),
  );
  const badge = mark.badge ?? "";
  const corner = `translate(${width - widthOf(badge) / 2 - 2} -2)`;
  return [
    outline,
    body,
    ...names,
    detail
      ? drawn("text", { class: "wb-detail", x: width / 2, y: top + lines.length * NAME_LINE_PIXELS + 1 }, `${detail} `)
      : "",
    meter(shape, mark),
    symbol,
    ...handles(shape),
    badge && pill(badge, { class: "wb-badge", "data-tone": mark.tone ?? "neutral", transform: corner }),
  ];
}

/** Draws a whole design without its text, for a list of designs. @param {BoardScene} scene */
export function drawThumbnail({ shapes, links }) {
  const boxes = shapes.filter((it) => it.id);
  const { x, y, width, height } = around(boxes, 24);
  const arrows = links.map(({ from, to }) => drawn("path", { class: "wb-line", d: pathData(curveBetween(from, to)) }));
  const cards = boxes.map((it) =>
    drawn(
      "g",
      { "data-kind": it.behavior, transform: `translate(${it.x} ${it.y})` },
      drawn("rect", { class: "wb-body", width: it.width, height: it.height, rx: 14 }),
      drawn("path", {
        d: ICONS[it.behavior],
        transform: `translate(${it.width / 2 - 24} ${it.height / 2 - 24}) scale(2)`,
      }),
    ),
  );
  const viewBox = `${x} ${y} ${width || 1} ${height || 1}`;
  return drawn("svg", { class: "wb-thumbnail", viewBox, "aria-hidden": "true" }, ...arrows, ...cards);
}
