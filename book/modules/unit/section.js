// What the steps share that aren't part of the chapter's text.
import { button, element } from "../core/elements.js";

/** @param {Children} children */
export const createSection = (...children) => element("section", { className: "lesson-step unit-step" }, ...children);

/** Returns a hidden button, whose label and action the unit's main button takes over. @param {string} label @param {() => unknown} onclick */
export function mainAction(label, onclick) {
  const action = button(label, onclick, { hidden: true });
  action.dataset.main = "";
  return action;
}

/** @param {unknown} error */
export const failureMessage = (error) =>
  element("p", { className: "refused", role: "alert" }, error instanceof Error ? error.message : String(error));
