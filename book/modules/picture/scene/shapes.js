// The scene's small shapes. A value looks the same in a node, on a wire and in a lens, and scene.css gives each tone its color.
import { drawn } from "../../core/elements.js";

/** The size of the drawing, which is the same on every screen. */
export const [WIDTH, HEIGHT] = [360, 300];
export const [CHIP_HEIGHT, LINE_HEIGHT] = [22, 16];
const [TEXT_SIZE, CHIP_PADDING, TAG_PADDING, ENVELOPE_WIDTH] = [13, 7, 3, 19];

const ruler = document.createElement("canvas").getContext("2d");
/** @param {string} text */
export function textWidth(text, weight = 600, size = TEXT_SIZE) {
  if (!ruler) return 0.6 * size * text.length;
  ruler.font = `${weight} ${size}px "Open Sans", sans-serif`;
  return ruler.measureText(text).width;
}

/** Cuts off a text that is wider than `width`. @param {string} text @param {number} width */
export function shortened(text, width, size = TEXT_SIZE) {
  if (textWidth(text, 600, size) <= width) return text;
  const letters = [...text].slice(0, Math.ceil(width / 3));
  while (letters.length > 1 && textWidth(`${letters.join("")}…`, 600, size) > width) letters.pop();
  return `${letters.join("").trimEnd()}…`;
}

/** Returns the first text that fits, or else the last one, shortened. @param {string[]} texts @param {number} width */
export const firstFitting = (texts, width) =>
  texts.find((it) => textWidth(it) <= width) ?? shortened(texts[texts.length - 1], width);

/** Marks a shape as one that a crowded scene leaves out. @param {SVGElement} shape */
export function optional(shape, isOptional = true) {
  shape.classList.toggle("is-optional", isOptional);
  return shape;
}

/** Returns text that is centered on `y`. @param {number} x @param {number} y @param {string} className @param {Children} text */
export const label = (x, y, className, ...text) => drawn("text", { x, y, dy: "0.36em", class: className }, ...text);

/** @param {Area} area @param {number} rx @param {string} className */
export const box = (area, rx, className) => drawn("rect", { ...area, rx, class: className });

/** @param {string} d @param {string} className */
export const line = (d, className) => drawn("path", { d, class: `scene-line ${className}` });

/** @param {Area} area @param {number} margin @returns {Area} */
export const grown = ({ x, y, width, height }, margin) => ({
  x: x - margin,
  y: y - margin,
  width: width + 2 * margin,
  height: height + 2 * margin,
});

/** @param {Area} a @param {Area} b */
export const overlap = (a, b) =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

/** Returns a check mark or a cross. @param {number} x @param {number} y @param {boolean} isGood */
export const mark = (x, y, isGood) =>
  drawn(
    "g",
    { class: `scene-mark ${isGood ? "is-current" : "is-broken"}`, transform: `translate(${x} ${y})` },
    drawn("circle", { r: 8 }),
    drawn("path", { d: isGood ? "M-4 0l3 3l5 -6" : "M-3 -3l6 6m0 -6l-6 6" }),
  );

/** Returns an arrow's head, which points from `from` to `to`. @param {number[]} from @param {number[]} to @param {string} tone */
export function arrowhead([fromX, fromY], [x, y], tone) {
  const degrees = (Math.atan2(y - fromY, x - fromX) * 180) / Math.PI;
  const transform = `translate(${x} ${y}) rotate(${degrees})`;
  return drawn("path", { d: "M0 0l-9 -4.5v9z", class: `scene-head is-${tone}`, transform });
}

/** Returns an arrow, which goes on to `end` if there is one. @param {number[]} from @param {number[]} to @param {string} tone @param {number[]} [end] */
export const arrow = (from, to, tone, style = "", end = undefined) => [
  line(`M${from}L${to}${end ? `L${end}` : ""}`, `is-${tone} ${style && `scene-wire ${style}`}`),
  arrowhead(end ? to : from, end ?? to, tone),
];

/** Returns a jagged outline around an area. @param {Area} area */
export function zigzag({ x, y, width, height }) {
  const corners = [
    [x, y],
    [x + width, y],
    [x + width, y + height],
    [x, y + height],
  ];
  const points = corners.flatMap(([fromX, fromY], at) => {
    const [toX, toY] = corners[(at + 1) % corners.length];
    const teeth = 2 * Math.round(Math.hypot(toX - fromX, toY - fromY) / 12);
    return Array.from({ length: teeth }, (_, tooth) => {
      const [along, aside] = [tooth / teeth, tooth % 2 ? 1.5 : -1.5];
      const [dx, dy] = at % 2 ? [aside, 0] : [0, aside];
      return `${fromX + (toX - fromX) * along + dx} ${fromY + (toY - fromY) * along + dy}`;
    });
  });
  return line(`M${points.join("L")}z`, "scene-cut is-broken");
}

/** @param {SceneValue} value */
export const valueText = ({ text, is_tombstone }) => text ?? (is_tombstone ? "deleted" : "nothing");

/** @param {SceneValue} value @returns {Chip} */
export function valueChip(value) {
  const isAbsent = value.text === null && !value.is_tombstone;
  const tone = isAbsent && value.age === "current" ? "plain" : value.age;
  if (value.age === "expired") return { text: valueText(value), tag: "(expired)", tone: "gone" };
  return { text: valueText(value), tag: value.age === "old" && !isAbsent ? "(old)" : "", tone };
}

/** Returns one chip for several siblings, which is current if any of them is. @param {SceneValue[]} values @returns {Chip} */
export const valuesChip = (values) => ({
  ...valueChip(values.find((it) => it.age !== "old") ?? values[0]),
  // Each attempt of a write can leave a sibling with the same value.
  text:
    values.length > 1 && values.every((it) => it.text && it.text === values[0].text)
      ? `${values[0].text} ×${values.length}`
      : values.map(valueText).join(values.some((it) => it.text?.includes(",")) ? " | " : ", "),
});

/** @param {Chip} chip */
const fullWidth = ({ text, tag, isMail }) =>
  textWidth(text) +
  (tag ? textWidth(` ${tag}`, 400) + TAG_PADDING : 0) +
  2 * CHIP_PADDING +
  (isMail ? ENVELOPE_WIDTH : 0);

/** Drops the tag of a chip that is too wide, then its envelope, and then the end of its text. @param {Chip} chip @returns {Chip} */
function fitted(chip) {
  const { text, widthMax = WIDTH / 2 } = chip;
  const plain = { ...chip, tag: "", isMail: false };
  const fitting = [chip, { ...chip, tag: "" }].find((it) => fullWidth(it) <= widthMax);
  return fitting ?? { ...plain, text: shortened(text, widthMax - CHIP_PADDING) };
}

/** @param {Chip} chip */
export const chipWidth = (chip) => Math.min(chip.widthMax ?? Infinity, fullWidth(fitted(chip)));

/** Returns the area of a chip with this center. @param {number} x @param {number} y @param {Chip} content @returns {Area} */
export function chipArea(x, y, content) {
  const width = chipWidth(content);
  return { x: x - width / 2, y: y - CHIP_HEIGHT / 2, width, height: CHIP_HEIGHT };
}

/** @param {number} x @param {number} y @param {Chip} content */
export function chip(x, y, content) {
  const [{ text, tag, tone, isStruck, isMail }, area] = [fitted(content), chipArea(x, y, content)];
  const left = area.x + CHIP_PADDING;
  return drawn(
    "g",
    { class: `scene-chip is-${tone}${isStruck ? " is-struck" : ""}` },
    box(area, CHIP_HEIGHT / 2, ""),
    isMail ? line(`M${left + 1} ${y - 5}h14v10h-14zl7 6l7 -6`, "") : "",
    label(x + (isMail ? ENVELOPE_WIDTH / 2 : 0), y, "", text, tag ? drawn("tspan", {}, ` ${tag}`) : ""),
    " ",
  );
}
