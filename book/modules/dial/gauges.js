// Draws a dial's measurements in the scene's style. What exceeds a gauge's limit is red.
import { drawn } from "../core/elements.js";
import { box, label, line, WIDTH } from "../picture/scene/shapes.js";

const [TITLE_HEIGHT, NOTE_HEIGHT, GAP] = [24, 20, 8];
const [BAR_HEIGHT, COLUMNS_HEIGHT, COLUMN_PITCH_MAX] = [20, 140, 56];
const [CELL_PITCH_MAX, CELL_MARGIN] = [30, 5];
/** A grid of cells is about this many times as wide as it is high. */
const GRID_ASPECT = 3.2;

/** @typedef {{ height: number, shapes: (SVGElement | string)[] }} DrawnGauge */

/** @param {number} value @param {Gauge} gauge */
const toneOf = (value, { limit }) => (limit && value > limit[0] ? "is-broken" : "is-work");

/** @param {Gauge} gauge @returns {DrawnGauge} */
function drawBar(gauge) {
  const { value, max, limit } = gauge;
  const xOf = (/** @type {number} */ it) => (WIDTH - 2) * (it / (max || 1));
  const whole = { x: 1, y: 2, width: WIDTH - 2, height: BAR_HEIGHT };
  const shapes = [
    box(whole, 4, "scene-shelf"),
    value > 0 ? box({ ...whole, width: Math.max(3, xOf(value)) }, 4, `scene-fill ${toneOf(value, gauge)}`) : "",
  ];
  if (!limit) return { height: BAR_HEIGHT + 3, shapes };
  const x = 1 + xOf(limit[0]);
  const note = label(x, BAR_HEIGHT + 14, `is-soft ${x < WIDTH / 2 ? "is-start" : "scene-note"}`, limit[1]);
  return {
    height: BAR_HEIGHT + NOTE_HEIGHT + 2,
    shapes: [...shapes, line(`M${x} -1V${BAR_HEIGHT + 5}`, "is-unconfirmed"), note],
  };
}

/** The cells up to the limit fill a card, and the others spill out below it. @param {Gauge} gauge @returns {DrawnGauge} */
function drawCells(gauge) {
  const { value, max, limit } = gauge;
  const inside = Math.ceil(limit?.[0] ?? max);
  const wanted = Math.ceil(Math.max(Math.sqrt(max * GRID_ASPECT), WIDTH / CELL_PITCH_MAX));
  const evenly = Array.from({ length: wanted }, (_, at) => wanted - 2 + at).find((it) => inside % it === 0);
  const columns = evenly ?? wanted;
  const pitch = (WIDTH - 2 - 2 * CELL_MARGIN) / columns;
  const down = Math.min(pitch, 18);
  const cardHeight = Math.ceil(inside / columns) * down + 2 * CELL_MARGIN + (limit ? NOTE_HEIGHT - 4 : 0);
  const cells = Array.from({ length: Math.ceil(Math.max(inside, value)) }, (_, at) => {
    const [index, top] = at < inside ? [at, CELL_MARGIN + 2] : [at - inside, cardHeight + CELL_MARGIN];
    const [x, y] = [2.5 + CELL_MARGIN + (index % columns) * pitch, top + Math.floor(index / columns) * down];
    const tone = at < value ? toneOf(at + 1, gauge) : "is-faint";
    return box({ x, y, width: pitch - 3, height: down - 3 }, 3, `scene-fill ${tone}`);
  });
  return {
    height: cardHeight + CELL_MARGIN + Math.ceil((max - inside) / columns) * down,
    shapes: [
      box({ x: 1, y: 1, width: WIDTH - 2, height: cardHeight }, 8, "scene-card"),
      ...cells,
      limit ? label(WIDTH - 9, cardHeight - 10, "is-soft scene-note", limit[1]) : "",
    ],
  };
}

/** @param {Gauge} gauge @returns {DrawnGauge} */
function drawColumns(gauge) {
  const { per_node, max, limit } = gauge;
  const pitch = Math.min(COLUMN_PITCH_MAX, WIDTH / per_node.length);
  const heightOf = (/** @type {number} */ it) => (COLUMNS_HEIGHT - 8) * (it / (max || 1));
  const shapes = per_node.flatMap((value, at) => {
    const [x, height] = [(WIDTH - pitch * per_node.length) / 2 + at * pitch + 1.5, heightOf(value)];
    const fill = { x: x + 2, y: COLUMNS_HEIGHT - 2 - height, width: pitch - 7, height };
    return [
      box({ x, y: 2, width: pitch - 3, height: COLUMNS_HEIGHT - 2 }, 4, "scene-shelf"),
      box(fill, 2, `scene-fill ${toneOf(value, gauge)}`),
    ];
  });
  const y = COLUMNS_HEIGHT - 2 - heightOf(limit?.[0] ?? 0);
  return {
    height: COLUMNS_HEIGHT + NOTE_HEIGHT,
    shapes: [
      ...shapes,
      limit ? line(`M0 ${y}H${WIDTH}`, "scene-wire is-reply is-unconfirmed") : "",
      label(1, COLUMNS_HEIGHT + 12, "is-soft is-start", "each column is a node"),
      " ",
      limit ? label(WIDTH - 1, COLUMNS_HEIGHT + 12, "is-soft scene-note", `dashed line: ${limit[1]}`) : "",
    ],
  };
}

const KINDS = { bar: drawBar, cells: drawCells, columns: drawColumns };

/** @param {Gauge[]} gauges */
export const describeGauges = (gauges) => gauges.map(({ title, text }) => `${title}: ${text}.`).join(" ");

/** Draws gauges below each other. Their height is the same at every position. @param {Gauge[]} gauges */
export function drawGauges(gauges) {
  let height = 0;
  const groups = gauges.map((gauge) => {
    const own = KINDS[gauge.kind](gauge);
    const group = drawn(
      "g",
      { class: "gauge", transform: `translate(0 ${height + TITLE_HEIGHT})` },
      label(1, -11, "is-start", gauge.title),
      " ",
      label(WIDTH - 1, -12, `gauge-value ${toneOf(gauge.value, gauge)}`, gauge.text),
      " ",
      ...own.shapes,
    );
    height += TITLE_HEIGHT + own.height + GAP;
    return group;
  });
  const description = describeGauges(gauges);
  return drawn("svg", { viewBox: `0 0 ${WIDTH} ${height - GAP}`, role: "img", "aria-label": description }, ...groups);
}
