// Draws how a store without leaders divides its keys: the ring's ranges, the remainders of hash mod N, or only sample keys.
import { drawn } from "../../core/elements.js";
import { words } from "../narrator/words.js";
import { drawRanges, POSITIONS, point } from "../ring.js";
import { fitted } from "./fitted.js";
import { label, tintOf } from "./marks.js";

/** With more ranges than this, they get no borders or names. */
const NAMED_RANGES_MAX = 12;
const [BAND_PIXELS, LINE_PIXELS, NAMED_POSITIONS_MIN] = [16, 16, 600];
/** Where the arrow along the ring starts and ends, in positions after the key. */
const WALK = { from: 300, to: 1300 };
const REMAINDER = { width: 54, height: 19 };
const REMAINDERS_MAX = 10;

/** @param {StoreDrawing} drawing @returns {{ end: number, length: number, node: number }[]} */
export function rangesOf({ sight: { layout } }) {
  const { partitions, tokens } = layout;
  if (partitions.length > 0)
    return partitions.map((it) => ({ ...it, length: it.end - it.start, node: it.leader ?? 0 }));
  return tokens.map(([end, node], at) => ({ end, node, length: (end - (tokens.at(at - 1)?.[0] ?? 0) + 1e4) % 1e4 }));
}

/** A search can run a store with virtual nodes that its design lacks. Their ranges aren't shown. @param {StoreDrawing} drawing */
function hasForeignRanges({ parts, sight: { layout } }) {
  const has = (/** @type {string} */ name) => parts.some((it) => it.name === name);
  return has("hash ring") && !has("virtual nodes") && layout.tokens.length > 2 * layout.members.length;
}

/** Returns the lines in the middle of the ring. @param {StoreDrawing} drawing @param {number} moved */
function describe(drawing, moved) {
  const { recording, nameOf } = drawing;
  const { layout, earlier, home } = drawing.sight;
  const { tokens, sample } = layout;
  const ranges = hasForeignRanges(drawing) ? "Hash ring" : words.counted(tokens.length, "range");
  if (earlier) return [`${moved} of ${sample.length}`, "sample keys", "moved"];
  if (tokens.length > 0 && home) return [ranges, `${recording.keyName} goes to`, home.owners.map(nameOf).join(", ")];
  if (tokens.length > 0) return hasForeignRanges(drawing) ? [ranges] : [ranges, "colored", "by node"];
  return ["Sample keys", "Each dot", "is a key"];
}

/** Hash mod N has no ring, so this is a table from each remainder to its node. @param {StoreDrawing} drawing @param {number} moved */
function drawRemainders({ sight: { layout, earlier, home }, recording, nameOf }, moved) {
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
  const before = earlier ? `${new Set(earlier.sample.map((it) => it[1])).size} → ` : "";
  const example = home ? `${recording.keyName} gives ${nodes.indexOf(home.owners[0])}` : "";
  return [
    label(`hash mod ${before}${nodes.length}`, 0, top - 6, "os-bold"),
    ...cells,
    label(
      earlier ? `${moved} of ${layout.sample.length} keys moved` : example,
      0,
      15 - top,
      earlier ? "is-bad" : "os-note",
    ),
  ];
}

/** Draws the walk from a key to its replicas. @param {number} position @param {number} radius */
function drawClockwise(position, radius) {
  const arc = `M${point(WALK.from - WALK.to, radius)}A${radius} ${radius} 0 0 1 0 ${-radius}m-6-4 6 4-6 4`;
  return drawn("path", { class: "os-arrow", d: arc, transform: `rotate(${(360 * (position + WALK.to)) / POSITIONS})` });
}

/** @param {StoreDrawing} drawing */
export function drawRing(drawing) {
  const { plan, sight, recording, nameOf } = drawing;
  const { layout, earlier, home } = sight;
  const group = drawn("g", {
    class: `os-ring${drawing.step.trips.length > 0 ? " is-crossed" : ""}`,
    transform: `translate(${plan.middle.x} ${plan.middle.y})`,
  });
  if (plan.isAlone) return group;
  if (!drawing.isPartitioned) {
    if (drawing.step.trips.length === 0)
      group.append(label("Every node stores", 0, -24, "os-note"), label("all the keys", 0, -8, "os-note"));
    return group;
  }
  const hasMoved = layout.sample.map(([, node], index) => !!earlier && earlier.sample[index][1] !== node);
  const moved = hasMoved.filter(Boolean).length;
  if (recording.settings.placement === "modulo") {
    const shapes = drawRemainders(drawing, moved);
    // Messages cross the middle, so they leave only the table's colors.
    group.append(...shapes.filter((it) => drawing.step.trips.length === 0 || it.tagName === "rect"));
    return group;
  }
  const [ranges, radius] = [rangesOf(drawing), plan.ring - BAND_PIXELS / 2];
  const at = (/** @type {number} */ position, offset = 0) => point(position, radius + offset).map(Number);
  group.append(
    hasForeignRanges(drawing)
      ? drawn("circle", { class: "os-plain-ring", r: radius, "stroke-width": BAND_PIXELS })
      : drawRanges(
          ranges.map((it) => [it.end, tintOf(it.node)]),
          radius,
        ),
  );
  for (const { end, length, node } of ranges.length <= NAMED_RANGES_MAX ? ranges : []) {
    const [x, y] = at(end - length / 2);
    group.append(drawn("path", { class: "os-border", d: `M${at(end, -BAND_PIXELS / 2)}L${at(end, BAND_PIXELS / 2)}` }));
    const [keyX, keyY] = home ? at(home.position, BAND_PIXELS / 2) : [Infinity, 0];
    const isUnderKey = Math.hypot(x - keyX, y - keyY) < BAND_PIXELS;
    if (node && drawing.step.trips.length === 0 && length >= NAMED_POSITIONS_MIN && !isUnderKey)
      group.append(label(nameOf(node), x, y + 4, "os-halo", 60));
  }
  for (const [index, [position, node]] of ranges.length === 0 || earlier ? layout.sample.entries() : []) {
    const [cx, cy] = at(position, ranges.length > 0 ? 12 + 2 * (index % 2) : 13 - 6 * (index % 3));
    const r = !earlier ? 3 : hasMoved[index] ? 3.6 : 1.3;
    group.append(drawn("circle", { class: `os-dot tint-${tintOf(node)}`, cx, cy, r }));
  }
  const lines = describe(drawing, moved);
  // Messages cross the middle.
  if (drawing.step.trips.length === 0)
    group.append(
      ...lines.map((it, row) =>
        fitted(it, 0, (row - lines.length / 2) * LINE_PIXELS + 12, row ? "os-note" : "os-bold", 2 * radius - 24),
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
    if (ranges.length > 0 && !earlier && drawing.step.trips.length === 0)
      group.append(drawClockwise(home.position, plan.ring + 6));
    group.append(drawn("path", { class: "os-key", d: `M${x} ${y - 7}l7 7-7 7-7-7z` }), facesZone ? "" : name);
  }
  return group;
}
