// Draws text in the narrow places of the store's picture.
import { drawn } from "../../core/elements.js";
import { widthOf, wrap } from "../text.js";

/** Text that is condensed further than this is hard to read. */
const SCALE_MIN = 0.85;

/** Returns the font that open-store.css gives a text. @param {string} className */
const fontOf = (className) => {
  const weight = /os-(bold|title|halo)|is-(warning|bad)/.test(className) ? 600 : 400;
  return `${weight} ${className.includes("os-title") ? 15 : 13}px "Open Sans", sans-serif`;
};

/**
 * Draws one line that is at most `width` wide. A longer one is condensed, or else replaced by `shorter`, or else cut off.
 * @param {string} text @param {number} x @param {number} y @param {string} className @param {number} width
 */
export function fitted(text, x, y, className, width, shorter = text) {
  const font = fontOf(className);
  const fits = (/** @type {string} */ it) => widthOf(it, font) * SCALE_MIN <= width;
  const [cut] = wrap(shorter.replaceAll(" ", "\u00a0"), width - 8, 1, font);
  const line = [text, shorter].find(fits) ?? cut.replaceAll("\u00a0", " ");
  const condensed = widthOf(line, font) > width ? { textLength: width, lengthAdjust: "spacingAndGlyphs" } : {};
  // The space keeps lines apart for a screen reader.
  return drawn("text", { class: className, x, y, ...condensed }, `${line} `);
}
