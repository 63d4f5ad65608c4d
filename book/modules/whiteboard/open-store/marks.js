// The small things that the whole picture uses: text, colors, and the buttons that stand for parts.
import { drawn } from "../../core/elements.js";
import { BOLD_FONT, widthOf, wrap } from "../text.js";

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

/** @param {PartChip} part @param {StoreDrawing} drawing */
function chipText({ name, title, idle }, { recording: { settings }, designSettings }) {
  if (name === "memtable" && settings.sstables === "off") return "Hash map";
  if (name === "write-ahead log" && settings.mode === "raft") return "Raft log (WAL)";
  if (name === "eviction") return `${title}: LRU`;
  if (name === "replication") return `${title}: N=${settings.replication}`;
  const levels = ["write", "read"].map(
    (it) =>
      Number(designSettings[it]) ||
      (settings[it] === "quorum" ? Math.floor(Number(settings.replication) / 2) + 1 : settings[it]),
  );
  return name === "quorums" && !idle ? `${title}: W=${levels[0]}, R=${levels[1]}` : title;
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
    const chip = drawn(
      "g",
      {
        class: "os-chip",
        role: "button",
        tabindex: 0,
        "data-part": part.name,
        "data-state": drawing.marks[part.name] ?? (part.idle ? "idle" : ""),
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
