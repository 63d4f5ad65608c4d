// Draws the hash ring around the origin, for the labs and the open store.
import { drawn } from "../core/elements.js";

// The engine gives positions on the ring as whole numbers below this.
export const POSITIONS = 10_000;

/** @param {number} position @param {number} radius */
export function point(position, radius) {
  const angle = (2 * Math.PI * position) / POSITIONS;
  return [radius * Math.sin(angle), -radius * Math.cos(angle)].map((it) => it.toFixed(1));
}

/** Draws each node's ranges as one path. A token owns the range that ends at it. @param {KeyLayout["tokens"]} tokens @param {number} radius */
export function drawRanges(tokens, radius) {
  /** @type {Map<number, string>} */
  const paths = new Map();
  const arc = (/** @type {number} */ to) => `A${radius},${radius} 0 0 1 ${point(to, radius)}`;
  for (const [index, [end, node]] of tokens.entries()) {
    const start = index > 0 ? tokens[index - 1][0] : tokens[tokens.length - 1][0] - POSITIONS;
    paths.set(node, `${paths.get(node) ?? ""}M${point(start, radius)}${arc((start + end) / 2)}${arc(end)}`);
  }
  return drawn("g", { class: "ranges" }, ...[...paths].map(([node, d]) => drawn("path", { class: `tint-${node}`, d })));
}
