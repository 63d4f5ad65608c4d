// Draws how a store without leaders divides its keys: the ring's ranges, the remainders of hash mod N, or only sample keys.
import { drawn } from "../../core/elements.js";
import { words } from "../../picture/narrator/words.js";
import { drawRanges, POSITIONS, point } from "../../picture/ring.js";
import { fitted } from "./fitted.js";
import { label, tintOf } from "./marks.js";

/** With more ranges than this, they get no borders or names. */
const NAMED_RANGES_MAX = 12;
const [BAND_PIXELS, LINE_PIXELS, NAMED_POSITIONS_MIN] = [16, 16, 600];
/** Where the arrow along the ring starts and ends, in positions after the key. */
const WALK = { from: 300, to: 1300 };
const REMAINDER = { width: 54, height: 19 };
const REMAINDERS_MAX = 10;

/** @param {StoreDrawing} drawing */
const rangesOf = ({ sight: { layout } }) =>
  layout.tokens.map(([end, node], at, all) => ({
    end,
    node,
    length: (end - (all.at(at - 1)?.[0] ?? 0) + POSITIONS) % POSITIONS,
  }));

/** Returns the lines in the middle of the ring. @param {StoreDrawing} drawing */
function describe({ recording, nameOf, sight: { layout, home } }) {
  const ranges = words.counted(layout.tokens.length, "range");
  if (layout.tokens.length === 0) return ["Sample keys", "Each dot", "is a key"];
  return home
    ? [ranges, `${recording.keyName} goes to`, home.owners.map(nameOf).join(", ")]
    : [ranges, "colored", "by node"];
}

/** Hash mod N has no ring, so this is a table from each remainder to its node. @param {StoreDrawing} drawing */
function drawRemainders({ sight: { layout, home }, recording, nameOf }) {
  const { width, height } = REMAINDER;
  const nodes = layout.members.map(([node]) => node).sort((a, b) => a - b);
  const rows = Math.ceil(Math.min(nodes.length, REMAINDERS_MAX) / 2);
  const top = -(rows * height) / 2;
  const cells = nodes.slice(0, REMAINDERS_MAX).flatMap((node, remainder) => {
    const [x, y] = [remainder < rows ? -width : 0, top + (remainder % rows) * height];
    const isRest = nodes.length > REMAINDERS_MAX && remainder === REMAINDERS_MAX - 1;
    return [
      drawn("rect", { class: `os-remainder tint-${tintOf(node)}`, x, y, width, height, rx: 4 }),
      label(isRest ? "…" : `${remainder} → ${nameOf(node)}`, x + width / 2, y + 14, "", width),
    ];
  });
  const example = home ? `${recording.keyName} gives ${nodes.indexOf(home.owners[0])}` : "";
  return [label(`hash mod ${nodes.length}`, 0, top - 6, "os-bold"), ...cells, label(example, 0, 15 - top, "os-note")];
}

/** Draws the walk from a key to its replicas. @param {number} position @param {number} radius */
function drawClockwise(position, radius) {
  const arc = `M${point(WALK.from - WALK.to, radius)}A${radius} ${radius} 0 0 1 0 ${-radius}m-6-4 6 4-6 4`;
  return drawn("path", { class: "os-arrow", d: arc, transform: `rotate(${(360 * (position + WALK.to)) / POSITIONS})` });
}

/** @param {StoreDrawing} drawing */
export function drawRing(drawing) {
  const { plan, sight, recording, nameOf } = drawing;
  const { layout, home } = sight;
  const group = drawn("g", { class: "os-ring", transform: `translate(${plan.middle.x} ${plan.middle.y})` });
  if (plan.isAlone) return group;
  if (!drawing.isPartitioned) {
    group.append(label("Every node stores", 0, -24, "os-note"), label("all the keys", 0, -8, "os-note"));
    return group;
  }
  if (recording.settings.placement === "modulo") {
    group.append(...drawRemainders(drawing));
    return group;
  }
  const [ranges, radius] = [rangesOf(drawing), plan.ring - BAND_PIXELS / 2];
  const at = (/** @type {number} */ position, offset = 0) => point(position, radius + offset).map(Number);
  group.append(
    drawRanges(
      ranges.map((it) => [it.end, tintOf(it.node)]),
      radius,
    ),
  );
  for (const { end, length, node } of ranges.length <= NAMED_RANGES_MAX ? ranges : []) {
    const [x, y] = at(end - length / 2);
    group.append(drawn("path", { class: "os-border", d: `M${at(end, -BAND_PIXELS / 2)}L${at(end, BAND_PIXELS / 2)}` }));
    const [keyX, keyY] = home ? at(home.position, BAND_PIXELS / 2) : [Infinity, 0];
    const isUnderKey = Math.hypot(x - keyX, y - keyY) < BAND_PIXELS;
    if (length >= NAMED_POSITIONS_MIN && !isUnderKey) group.append(label(nameOf(node), x, y + 4, "os-halo", 60));
  }
  for (const [index, [position, node]] of ranges.length === 0 ? layout.sample.entries() : []) {
    const [cx, cy] = at(position, 13 - 6 * (index % 3));
    group.append(drawn("circle", { class: `os-dot tint-${tintOf(node)}`, cx, cy, r: 3 }));
  }
  const lines = describe(drawing);
  group.append(
    ...lines.map((it, row) =>
      fitted(it, 0, (row - lines.length / 2) * LINE_PIXELS + 12, row ? "os-note" : "os-bold", 2 * radius - 18),
    ),
  );
  if (home) {
    const [[x, y], [textX, textY]] = [at(home.position, BAND_PIXELS / 2), at(home.position, BAND_PIXELS + 4)];
    // In a narrow picture, the client and its route are to the left of the ring.
    const isCrowded = plan.isNarrow && textX < -radius / 2 && textY < radius / 2;
    const name = isCrowded
      ? label(recording.keyName, textX + 6, -radius - 2, "os-halo", 70)
      : label(recording.keyName, textX, textY + 4, `os-halo ${x < 0 ? "is-end" : "is-start"}`, 70);
    // The zones leave no room for the name on the other three sides, and the middle of the ring has it anyway.
    const facesZone = plan.isNarrow && !isCrowded && (textX > 0 || Math.abs(textY) > radius);
    if (ranges.length > 0) group.append(drawClockwise(home.position, plan.ring + 6));
    group.append(drawn("path", { class: "os-key", d: `M${x} ${y - 7}l7 7-7 7-7-7z` }), facesZone ? "" : name);
  }
  return group;
}
