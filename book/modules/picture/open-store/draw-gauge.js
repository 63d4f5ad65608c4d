// Draws a step's measurement as a bar, with a tick at its limit.
import { drawn } from "../../core/elements.js";
import { wrap } from "../../whiteboard/text.js";
import { fitted } from "./fitted.js";
import { label } from "./marks.js";

const [CARD_PIXELS, PADDING_PIXELS, LINE_PIXELS, NARROW_BAR_PIXELS] = [144, 8, 14, 64];
const TITLE_LINES_MAX = 3;

/** @param {StepGauge} gauge */
const toneOf = ({ value, limit }) => (value <= limit ? "is-good" : "is-bad");

/** The limit is in the middle, unless the value needs more room. @param {StepGauge} gauge @param {BoardPoint} corner @param {number} width */
function drawBar(gauge, { x, y }, width) {
  const scale = width / (Math.max(gauge.value, 2 * gauge.limit) || 1);
  const bar = { x, y, height: 9, rx: 2 };
  return [
    drawn("rect", { class: "os-track", ...bar, width }),
    drawn("rect", { class: `os-fill ${toneOf(gauge)}`, ...bar, width: gauge.value * scale }),
    drawn("rect", { class: "os-key", x: x + gauge.limit * scale - 2, y: y - 3, width: 4, height: 15 }),
  ];
}

/** A narrow picture has one line for it at the top, and a wide one has the corner below the client. @param {StoreDrawing} drawing */
export function drawGauge({ plan, step: { gauge } }) {
  if (!gauge) return "";
  const tone = toneOf(gauge);
  if (plan.isNarrow) {
    const x = Math.min(plan.width, plan.inside.width) - NARROW_BAR_PIXELS - 4;
    return drawn(
      "g",
      { class: "os-gauge" },
      fitted(`${gauge.title}: ${gauge.text}`, 4, -5, `os-note is-start ${tone}`, x - 10),
      ...drawBar(gauge, { x, y: -14 }, NARROW_BAR_PIXELS),
    );
  }
  const width = CARD_PIXELS - 2 * PADDING_PIXELS;
  const title = wrap(gauge.title, width, TITLE_LINES_MAX);
  const y = title.length * LINE_PIXELS + 22;
  const height = y + 38;
  const limit = `limit: ${Number(gauge.limit.toPrecision(3))}${gauge.unit}`;
  return drawn(
    "g",
    { class: "os-gauge", transform: `translate(2 ${plan.height - height - 1})` },
    drawn("rect", { class: "os-section", width: CARD_PIXELS, height, rx: 9 }),
    ...title.map((it, row) => label(it, PADDING_PIXELS, 17 + row * LINE_PIXELS, "os-note is-start")),
    label(gauge.text, PADDING_PIXELS, y, `os-title is-start ${tone}`),
    ...drawBar(gauge, { x: PADDING_PIXELS, y: y + 7 }, width),
    label(limit, PADDING_PIXELS, y + 32, "os-note is-start"),
  );
}
