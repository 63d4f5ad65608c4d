// The board's icons, buttons and dialogs.

import { div, drawn, element, fold } from "../core/elements.js";
import { load } from "../core/files.js";
import { byBehavior } from "./behaviors.js";

/** Each icon is a path on a grid of 24 by 24. @type {Record<string, string>} */
export const ICONS = {
  ...byBehavior("icon"),
  box: "M9 9a3 3 0 1 1 4.5 2.6c-1 .6-1.5 1.2-1.5 2.4M12 18h.01",
  note: "M5 4h14v10l-6 6H5zM13 20v-6h6",
  text: "M5 7V5h14v2M12 5v14M9 19h6",
  break: "M13 3 5 14h6l-1 7 8-11h-6z",
  arrow: "M5 12h14M13 6l6 6-6 6",
  reverse: "M4 8h15M15 4l4 4-4 4M20 16H5M9 12l-4 4 4 4",
  undo: "M9 5 4 10l5 5M4 10h10a5 5 0 0 1 0 10h-3",
  redo: "m15 5 5 5-5 5M20 10H10a5 5 0 0 0 0 10h3",
  plus: "M12 5v14M5 12h14",
  minus: "M5 12h14",
  fit: "M4 9V4h5M20 9V4h-5M4 15v5h5M20 15v5h-5",
  close: "M6 6l12 12M18 6 6 18",
  delete: "M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13",
  menu: "M5 11a1 1 0 1 0 .01 0M12 11a1 1 0 1 0 .01 0M19 11a1 1 0 1 0 .01 0",
  list: "m4 7 2 2 3-4M13 7h7M4 16l2 2 3-4M13 16h7",
  chart: "M4 4v16h16M8 15l4-6 3 3 5-6",
  ring: "M12 5a7 7 0 1 0 0 14 7 7 0 0 0 0-14M12 3v4M19.8 16.5l-3.5-2M4.2 16.5l3.5-2",
  designs: "M4 4h7v7H4zM13 4h7v7h-7zM4 13h7v7H4zM13 13h7v7h-7z",
  import: "M12 4v11M7 10l5 5 5-5M5 20h14",
  play: "M8 5v14l11-7z",
  pause: "M8 5v14M16 5v14",
  previous: "m14 6-6 6 6 6",
  next: "m10 6 6 6-6 6",
  end: "m7 6 6 6-6 6M17 6v12",
  good: "m6 12.5 4 4 8-9",
  bad: "M7.5 7.5l9 9M16.5 7.5l-9 9",
  warning: "M12 6v7M12 17.5h.01",
  neutral: "M12 11v7M12 6.5h.01",
};

/** @param {string} name */
export const icon = (name) =>
  drawn("svg", { class: "wb-icon", viewBox: "0 0 24 24", "aria-hidden": "true" }, drawn("path", { d: ICONS[name] }));

export { div };
/** @param {Children} children */
export const aside = (...children) => element("p", { className: "wb-aside" }, ...children);

/** Returns a button with text, and optionally an icon. @param {string} text @param {() => unknown} onclick */
export const textButton = (text, onclick, className = "", iconName = "") =>
  element(
    "button",
    { type: "button", className: `wb-button ${className}`, onclick },
    iconName ? icon(iconName) : "",
    element("span", { className: "wb-button-text" }, text),
  );

/** Returns a button that shows whether it is chosen. @param {string} text @param {boolean} isPressed @param {() => unknown} onclick @returns {HTMLButtonElement} */
export const toggleButton = (text, isPressed, onclick, className = "is-chip") =>
  Object.assign(textButton(text, onclick, className), { ariaPressed: `${isPressed}` });

/** Returns a section of the side panel. @param {string} title @param {Node | string} tool Goes beside the title. @param {Children} content */
export const panelSection = (title, tool, ...content) =>
  element("section", { ariaLabel: title }, div("wb-section-top", element("h2", {}, title), tool), ...content);

/** Returns a fold inside a finding or a check. @param {string} title @param {Children} content */
export const fixFold = (title, ...content) => Object.assign(fold(title, ...content), { className: "wb-fix" });

/** @param {string} name @param {string} label @param {() => unknown} onclick */
export const iconButton = (name, label, onclick) =>
  element(
    "button",
    { type: "button", className: "wb-button is-icon", ariaLabel: label, title: label, onclick },
    icon(name),
  );

/** Returns a function that calls `build` only when its signature changes, so that the focus and clicks survive. */
export function whenChanged() {
  let last = "";
  return (/** @type {unknown} */ signature, /** @type {() => void} */ build) => {
    const next = JSON.stringify([signature]);
    if (next === last) return;
    last = next;
    build();
  };
}

/** Opens a modal dialog, which is removed when it closes. @param {HTMLElement} root @param {string} title @param {Children} content */
export function openDialog(root, title, ...content) {
  const close = iconButton("close", "Close", () => dialog.close());
  const heading = div("wb-dialog-top", element("h2", {}, title), close);
  const body = div("wb-dialog-body", ...content);
  /** @type {HTMLDialogElement} */
  const dialog = element("dialog", { className: "wb-dialog", ariaLabel: title }, heading, body);
  let isOnBackdrop = false;
  dialog.onclose = () => dialog.remove();
  // Only the backdrop is the dialog itself. A text selection that ends there must not close it.
  dialog.onpointerdown = ({ target }) => {
    isOnBackdrop = target === dialog;
  };
  dialog.onclick = () => {
    if (isOnBackdrop) dialog.close();
    isOnBackdrop = false;
  };
  root.append(dialog);
  dialog.showModal();
  return dialog;
}

export const prefersStill = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

/** @param {EventTarget | null} target @param {string} name */
export const closestData = (target, name) =>
  (target instanceof Element && target.closest(`[data-${name}]`)?.getAttribute(`data-${name}`)) || undefined;

const STYLES = [
  "modules/whiteboard/whiteboard.css",
  "modules/whiteboard/canvas.css",
  "modules/whiteboard/open-store/open-store.css",
];

/** Loads the styles, and the fonts that text is measured in. */
export const loadStyles = () =>
  Promise.all([
    load(...STYLES),
    ...["13px", "600 15px"].map((it) => document.fonts.load(`${it} "Open Sans"`).catch(() => {})),
  ]);
