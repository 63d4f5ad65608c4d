// Measures, wraps and draws short texts.
import { drawn } from "../core/elements.js";

const SMALL_FONT = '13px "Open Sans", sans-serif';
export const BOLD_FONT = `600 ${SMALL_FONT}`;

const ruler = document.createElement("canvas").getContext("2d");
/** @param {string} text */
export function widthOf(text, font = SMALL_FONT) {
  if (!ruler) return 0;
  // Hinting would change the widths with the zoom, so canvas.css turns it off too.
  [ruler.font, ruler.textRendering] = [font, "geometricPrecision"];
  return ruler.measureText(text).width;
}

/** Breaks text into lines, and ends the last with an ellipsis if there are too many. @param {string} text @param {number} width @param {number} linesMax */
export function wrap(text, width, linesMax, font = SMALL_FONT) {
  const lines = [];
  for (const paragraph of text.split("\n")) {
    let line = "";
    for (const character of paragraph) {
      line += character;
      if (lines.length > linesMax) break;
      if (widthOf(line.trimEnd(), font) <= width) continue;
      const end = Math.max(line.lastIndexOf(" "), line.lastIndexOf("-")) + 1 || line.length - character.length;
      lines.push(line.slice(0, end).trimEnd());
      line = line.slice(end);
    }
    lines.push(line);
  }
  return lines.length > linesMax ? [...lines.slice(0, linesMax - 1), `${lines[linesMax - 1].trimEnd()}…`] : lines;
}

/** @param {string} text */
export const pillSize = (text) => ({ width: Math.max(20, widthOf(text, BOLD_FONT) + 14), height: 20 });

/** Draws a short text on a rounded background, around the origin. @param {string} text @param {object} attributes */
export function pill(text, attributes) {
  const { width, height } = pillSize(text);
  const background = drawn("rect", { x: -width / 2, y: -height / 2, width, height, rx: height / 2 });
  return drawn("g", attributes, background, drawn("text", { y: 4.5 }, text));
}
