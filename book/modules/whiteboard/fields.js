// Builds the controls of a form from the fields that the tables of options describe.
import { element } from "../core/elements.js";

/**
 * A field with the functions that read and write its value.
 * @typedef {BoardField & { id: string, read(): string, write(value: string): void }} BoundField
 */

/** Returns a row, and a function that shows the current value. @param {BoundField} field @param {HTMLElement} help */
export function createRow(field, help) {
  const { label, choices, about } = field;
  const isSwitch = `${choices}` === "off,on";
  const control = isSwitch
    ? element("input", { type: "checkbox", role: "switch" })
    : choices.length > 0
      ? element("select", {}, ...choices.map((it) => new Option(it, it)))
      : element("input", { type: "text", autocomplete: "off", spellcheck: false, autocapitalize: "off" });
  control.dataset.setting = field.id;
  control.ariaLabel = label;
  control.setAttribute("aria-description", about);
  /** The value that the control was last given. A text that the user is typing must not be replaced by it again. */
  let shown = /** @type {string | undefined} */ (undefined);
  control.onchange = () => {
    shown = undefined;
    field.write(isSwitch ? (/** @type {HTMLInputElement} */ (control).checked ? "on" : "off") : control.value.trim());
    show();
  };
  const row = element("label", { className: "wb-field" }, element("span", {}, label), control);
  row.onpointerenter = control.onfocus = () => {
    help.textContent = about;
  };
  const show = () => {
    const value = field.read();
    if (value === shown) return;
    shown = value;
    // The file can have a value that the form doesn't offer.
    if (control instanceof HTMLSelectElement && ![...control.options].some((it) => it.value === value))
      control.append(new Option(value, value));
    if (isSwitch) /** @type {HTMLInputElement} */ (control).checked = /^(on|true|yes)$/i.test(value);
    else control.value = value;
  };
  return { row, show };
}

/** Keeps the fields that the host offers, with its choices. @param {BoardField[]} fields @param {string} form @param {BoardOffer} offer */
export function offeredFields(fields, form, { settings }) {
  if (!settings) return fields;
  return fields.flatMap((field) => {
    const choices = settings[form]?.[field.name];
    return choices ? [{ ...field, is_main: true, choices: choices.length > 0 ? choices : field.choices }] : [];
  });
}

/** Returns a field that takes any text. @param {string} name @param {string} label @returns {BoardField} */
export function textField(name, label, about = "") {
  return { name, label, about, default: "", choices: [], is_main: true, architectures: [] };
}

/** Adds a field for each written setting that has none, so that nothing in the file is hidden. @param {BoardField[]} fields @param {BoardSettings} written */
export function withWritten(fields, written) {
  const others = Object.keys(written).filter((name) => name !== "label" && fields.every((it) => it.name !== name));
  const about = "The design file has this setting. Clear it to remove it.";
  return [...fields, ...others.map((name) => textField(name, name, about))];
}
