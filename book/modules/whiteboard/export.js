// Exports the canvas or an open store as a standalone SVG document, in the colors of the current theme.
import { drawn } from "../core/elements.js";
import { around, pointRect, samplesOf } from "./geometry.js";

const PROPERTIES = [
  "fill",
  "fill-opacity",
  "stroke",
  "stroke-width",
  "stroke-dasharray",
  "stroke-linecap",
  "stroke-linejoin",
  "opacity",
];
const TEXT_PROPERTIES = ["font-size", "font-weight", "font-style", "text-anchor", "paint-order"];
const GEOMETRY = ["transform", "x", "y", "width", "height", "rx", "r", "cx", "cy", "d"];
const EDITING_AIDS = ".wb-outline, .os-outline, .wb-handle, .wb-reach, .wb-traffic, title";
const MARGIN_PIXELS = 24;

/** Browsers report mixed colors as `color(srgb …)`, which many SVG editors can't read. @param {string} value */
const portable = (value) =>
  value.replace(/color\(srgb (\S+) (\S+) ([^\s)]+)[^)]*\)/, (_, ...rgb) => {
    const channels = rgb.slice(0, 3).map((it) => Math.round(it * 255));
    return `rgb(${channels.join(", ")})`;
  });

/** Copies an element with its computed style. @param {Element} source @returns {SVGElement} */
const copy = (source) => {
  const [name, style] = [/** @type {keyof SVGElementTagNameMap} */ (source.localName), getComputedStyle(source)];
  const styled = name === "g" ? [] : name === "text" ? [...PROPERTIES, ...TEXT_PROPERTIES] : PROPERTIES;
  const attributes = Object.fromEntries([
    ...GEOMETRY.filter((it) => source.hasAttribute(it)).map((it) => [it, source.getAttribute(it)]),
    ...styled.map((it) => [it, portable(style.getPropertyValue(it))]),
  ]);
  const children = [...source.children].filter((it) => !it.matches(EDITING_AIDS)).map(copy);
  return drawn(name, attributes, ...(name === "text" ? [source.textContent?.trim() ?? ""] : children));
};

/** @param {import("./board.js").BoardParts} board */
export function exportSvg({ canvas, scene, extent }) {
  const { shapes, links } = scene();
  const curves = links.flatMap((it) => samplesOf(canvas.curveOf(it)).map(pointRect));
  const area = around([...extent(), ...curves], MARGIN_PIXELS);
  const boxes = shapes.map((it) => it.name).join(", ");
  const arrows = links.map(({ from, to }) => `${from.name} to ${to.name}`).join(", ");
  const cells = [...canvas.box.querySelectorAll(".x6-cell, .wb-overlay")];
  return svgDocument(
    canvas.box,
    cells,
    area,
    "Design drawing",
    `Boxes: ${boxes || "none"}. Arrows: ${arrows || "none"}.`,
  );
}

/** @param {HTMLElement} paper @param {Element[]} shapes @param {BoardRect} area @param {string} title @param {string} description */
export function svgDocument(paper, shapes, { x, y, width, height }, title, description) {
  const svg = drawn(
    "svg",
    {
      viewBox: `${x} ${y} ${width} ${height}`,
      width,
      height,
      role: "img",
      "font-family": "Open Sans, Helvetica, Arial, sans-serif",
    },
    drawn("title", {}, title),
    drawn("desc", {}, description),
    drawn("rect", { x, y, width, height, fill: portable(getComputedStyle(paper).backgroundColor) }),
    ...shapes.map(copy),
  );
  return `${new XMLSerializer().serializeToString(svg)}\n`;
}
