// The small things that the whole picture uses: text, colors, and the buttons that stand for parts.
import { drawn } from "../../core/elements.js";
import { BOLD_FONT, pill, pillSize, widthOf, wrap } from "../../whiteboard/text.js";
import { movable } from "./placement.js";

export const CHIP_PITCH_PIXELS = 27;
/** The name of the chip that stands for the parts that a narrow picture has no room for. */
export const ALL_PARTS = "all parts";
const [CHIP_PIXELS, TINTS] = [24, 12];

/** Returns the number of a node's color. @param {number} node */
export const tintOf = (node) => ((node - 1) % TINTS) + 1;

/** Draws one line, which is shortened to `width`. The space keeps lines apart for a screen reader. @param {string} text @param {number} x @param {number} y */
export function label(text, x, y, className = "", width = Infinity) {
  const [line] = wrap(text.replaceAll(" ", "\u00a0"), widthOf(text) > width ? width - 8 : Infinity, 1);
  return drawn("text", { class: className, x, y }, `${line.replaceAll("\u00a0", " ")} `);
}

/** Returns the step's badge for a place, if it has one. @param {StoreDrawing} drawing @param {string} place */
export const badgeAt = ({ step }, place) => step.badges?.find((it) => it.place === place);

/**
 * Draws a badge on an edge of a box. It prefers the earlier of `sides`, and the place on an edge that `align` names.
 * @param {Pick<StepBadge, "text" | "tone">} badge @param {BoardRect} box @param {BadgeSide[]} sides
 * @param {"left" | "middle" | "right"} align
 */
export function drawBadge({ text, tone }, box, sides, align = "right") {
  const size = pillSize(text);
  const [right, bottom] = [box.x + box.width, box.y + box.height];
  const aligned = { right: right - size.width, left: box.x, middle: box.x + (box.width - size.width) / 2 };
  // The last two overhang the box, and keep only their end on it.
  const xs = [aligned[align], ...Object.values(aligned), right - 44, box.x + 44 - size.width];
  const ys = [box.y + (box.height - size.height) / 2, box.y, bottom - size.height];
  /** Each edge has a second row, for the badges of neighbors that are narrower than those. @param {number} row */
  const placesIn = (row) => {
    const gap = row * (size.height + 1);
    return {
      above: xs.map((x) => ({ x, y: box.y - size.height - gap })),
      below: xs.map((x) => ({ x, y: bottom + gap })),
      left: row ? [] : ys.map((y) => ({ x: box.x - size.width, y })),
      right: row ? [] : ys.map((y) => ({ x: right, y })),
      within: row ? [] : [{ x: right - size.width - 3, y: box.y + 7 }],
    };
  };
  const places = [0, 1].flatMap((row) => sides.flatMap((it) => placesIn(row)[it])).map((it) => ({ ...it, ...size }));
  return movable(pill(text, { class: "wb-badge", "data-tone": tone }), places);
}

/** @param {PartChip} part @param {StoreDrawing} drawing */
function chipText({ name, title }, { recording: { settings }, designSettings }) {
  if (name === "memtable" && settings.sstables === "off") return "Hash map";
  if (name === "write-ahead log" && settings.mode === "raft") return "Raft log (WAL)";
  if (name === "eviction") return `${title}: LRU`;
  if (name === "replication") return `${title}: N=${settings.replication}`;
  // A search's script gives each request its own level, so the design's counts come before the cluster's defaults.
  const levels = ["write", "read"].map(
    (it) =>
      Number(designSettings[it]) ||
      (settings[it] === "quorum" ? Math.floor(Number(settings.replication) / 2) + 1 : settings[it]),
  );
  return name === "quorums" ? `${title}: W=${levels[0]}, R=${levels[1]}` : title;
}

/**
 * Draws parts in rows of at most `width`, and returns them with their height. A width of 0 gives a column.
 * The rows below `heightMax` are left out.
 * @param {StoreDrawing} drawing @param {PartChip[]} parts @param {BoardPoint} corner
 */
export function drawChips(drawing, parts, corner, width = 0, heightMax = Infinity) {
  let [x, y, height] = [0, 0, 0];
  const chips = parts.flatMap((part) => {
    const text = chipText(part, drawing);
    const own = widthOf(text, BOLD_FONT) + 18;
    if (x > 0 && x + own > width) [x, y] = [0, y + CHIP_PITCH_PIXELS];
    if (y + CHIP_PITCH_PIXELS > heightMax) return [];
    height = y + CHIP_PITCH_PIXELS;
    const isActive =
      drawing.step.trips.some((it) => it.label === part.message) || badgeAt(drawing, part.name)?.text === "";
    const chip = drawn(
      "g",
      {
        class: "os-chip",
        role: "button",
        tabindex: 0,
        "data-part": part.name,
        "data-state": drawing.marks[part.name] ?? (part.idle ? "idle" : isActive ? "active" : ""),
        transform: `translate(${corner.x + x} ${corner.y + y})`,
        "aria-label": text,
      },
      drawn("title", {}, part.idle ?? part.purpose),
      drawn("rect", { width: own, height: CHIP_PIXELS, rx: CHIP_PIXELS / 2 }),
      drawn("text", { x: own / 2, y: 16.5 }, text),
    );
    x += own + 4;
    return chip;
  });
  return { chips, height };
}
