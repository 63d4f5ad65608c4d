// The controls that the editors of tables and of access patterns share.
import { element } from "../core/elements.js";
import { div, textButton } from "./controls.js";
import { setValue } from "./edits.js";
import { createRow } from "./fields.js";

/**
 * The settings of one table, attribute or operation, which a form shows and changes.
 * @typedef {object} EditedEntry
 * @property {string} id
 * @property {() => BoardSettings} read
 * @property {(mutate: (settings: BoardSettings) => void) => unknown} change
 * @property {(() => void)[]} updates Each control adds the function that shows its current value.
 */

export const listOf = (text = "") =>
  text
    .split(",")
    .map((it) => it.trim())
    .filter(Boolean);

/** Moves an attribute to the end of one list, or out of it. @param {BoardSettings} settings @param {string} key @param {string} name @param {boolean} isMember */
export function setList(settings, key, name, isMember) {
  const others = listOf(settings[key]).filter((it) => it !== name);
  setValue(settings, key, [...others, ...(isMember ? [name] : [])].join(", "), "");
}

/** An attribute that is added to one list leaves those in `rivals`. @param {BoardSettings} settings @param {string} key @param {string} name @param {string[]} rivals */
function toggleAttribute(settings, key, name, rivals) {
  const isAdded = !listOf(settings[key]).includes(name);
  for (const each of isAdded ? [key, ...rivals] : [key]) setList(settings, each, name, isAdded && each === key);
}

/** Returns a button for each attribute that a list can have. @param {BoardField} field @param {EditedEntry} entry @param {string[]} known @param {string[]} rivals */
export function attributeRow({ name: key, label }, { read, change, updates }, known, rivals = []) {
  const chips = [...new Set([...known, ...listOf(read()[key])])].map((name) => {
    const chip = textButton(name, () => change((it) => toggleAttribute(it, key, name, rivals)), "is-chip");
    updates.push(() => {
      const parts = listOf(read()[key]);
      chip.ariaPressed = `${parts.includes(name)}`;
      chip.textContent = parts.length > 1 && parts.includes(name) ? `${parts.indexOf(name) + 1}. ${name}` : name;
    });
    return chip;
  });
  const group = { className: "wb-key", role: "group", ariaLabel: label };
  return element("div", group, element("b", {}, label), div("wb-chips", ...chips));
}

/** @param {BoardField} field @param {EditedEntry} entry @param {HTMLElement} help */
export function settingRow(field, { id, read, change, updates }, help) {
  const { name } = field;
  /** @param {string} value */
  const write = (value) => change((it) => setValue(it, name, value, field.default));
  const { row, show } = createRow(
    { ...field, id: `${id}.${name}`, read: () => read()[name] ?? field.default, write },
    help,
  );
  updates.push(show);
  return row;
}
