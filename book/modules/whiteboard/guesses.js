// What an import guessed and changed, with a way to correct each box's type.
import { element, listItems } from "../core/elements.js";
import { findBox } from "./edits.js";
import { sentence } from "./format.js";
import { kindOptions, offeredKinds } from "./kinds.js";

/** @param {number} size @param {string} one @param {string} many */
const counted = (size, one, many) => `${size} ${size === 1 ? one : many}`;

/** @param {import("./design.js").BoardDesign} design @param {ImportedDrawing} imported @param {(id: string, kind: string) => void} onRetype */
export function drawGuesses(design, { format, guesses, remarks }, onRetype) {
  const sketch = design.sketch();
  if (!sketch) return [];
  const rows = guesses
    .toSorted((a, b) => Number(a.confident) - Number(b.confident))
    .map(({ id, label, kind, reason, confident }) => {
      const type = element(
        "select",
        { ariaLabel: `Type of ${label}` },
        ...kindOptions(offeredKinds(design.view(), {})),
      );
      type.value = findBox(sketch, id)?.kind ?? kind;
      type.onchange = () => onRetype(id, type.value);
      const words = element("span", {}, element("b", {}, label), element("small", {}, sentence(reason)));
      return element("label", { className: `wb-guess${confident ? "" : " is-unsure"}` }, words, type);
    });
  const total = `Imported ${counted(sketch.boxes.length, "box", "boxes")} and ${counted(sketch.arrows.length, "arrow", "arrows")} from ${format}.`;
  const advice = guesses.length > 0 ? " Each type is a guess, so correct any that is wrong." : "";
  const changes = element("ul", { className: "wb-remarks" }, ...listItems(remarks));
  return [element("p", {}, total + advice), ...rows, changes];
}
