// The keyboard. The shortcuts are those of other drawing tools, except that letters start the name of a new box.
import { element } from "../core/elements.js";
import { aside, closestData, openDialog } from "./controls.js";
import { center } from "./geometry.js";

const [NUDGE_PIXELS, PAN_PIXELS, FAR_FACTOR] = [8, 60, 5];
export const ZOOM_FACTOR = 1.25;
/** @type {Record<string, [number, number]>} */
const DIRECTIONS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };
const SHORTCUTS = [
  ["Add a box by name", "Start typing, or double-click the canvas"],
  ["Add a box from the toolbar", "1 to 8"],
  ["Draw an arrow", "Drag a box's handle. Or press >, Tab to the other box, and Enter"],
  ["Insert a box on an arrow", "Drop it there, or select the arrow and add the box"],
  ["Open the settings", "Click, or Tab and Enter"],
  ["Select several boxes", "Drag on the canvas, Shift+click, Shift+Enter or Ctrl+A"],
  ["Move the selection", "Arrow keys, with Shift for larger steps"],
  ["Copy, cut, paste, duplicate", "Ctrl+C, Ctrl+X, Ctrl+V, Ctrl+D"],
  ["Delete", "Delete or Backspace"],
  ["Undo, redo", "Ctrl+Z, Ctrl+Shift+Z"],
  ["Pan", "Scroll, Space+drag, or the arrow keys with nothing selected"],
  ["Zoom", "Pinch, Ctrl+scroll, + or −"],
  ["Zoom to fit", "Shift+1"],
];

/** @param {HTMLElement} root */
export function showShortcuts(root) {
  const rows = SHORTCUTS.flatMap(([what, how]) => [element("dt", {}, what), element("dd", {}, how)]);
  const note = aside("On a Mac, use Command in place of Ctrl.");
  openDialog(root, "Shortcuts", element("dl", { className: "wb-shortcuts" }, ...rows), note);
}

/** @param {EventTarget | null} target */
export const isTextField = (target) =>
  target instanceof Element && target.matches("textarea, input[type=text], input[type=number]");

/** @param {import("./board.js").BoardParts} board @param {(index: number) => void} addFromToolbar */
export function attachKeys(board, addFromToolbar) {
  const { root, canvas, viewport, actions, design, state } = board;

  /** Returns what a key does with Control or Command. @param {KeyboardEvent} event */
  const commandOf = ({ key, code, shiftKey, target }) => {
    // A layout without Latin letters, such as Cyrillic, has the shortcuts where a US keyboard does.
    const letter = /^[ -~]$/.test(key) ? key : code.replace(/^Key/, "");
    const duplicate = () => {
      const part = actions.copy();
      if (part) actions.paste(part);
    };
    /** @type {Record<string, () => unknown>} */
    const commands = { z: shiftKey ? design.redo : design.undo, y: design.redo };
    if (canvas.box.contains(/** @type {Node} */ (target)))
      Object.assign(commands, { a: () => actions.select(board.scene().shapes.map((it) => it.key)), d: duplicate });
    return board.canEdit() || (state.store && !board.options.readOnly) ? commands[letter.toLowerCase()] : undefined;
  };

  /** Returns what a key does on the canvas. @param {KeyboardEvent} event @returns {(() => unknown) | undefined} */
  const canvasActionOf = ({ key, code, shiftKey, target }) => {
    const focused = closestData(target, "key") ?? "";
    const hasShapes = board.canEdit() && state.selected.some(board.shapeOf);
    if (key in DIRECTIONS) {
      const [dx, dy] = DIRECTIONS[key].map((it) => it * (shiftKey ? FAR_FACTOR : 1));
      if (hasShapes) return () => actions.nudge(dx * NUDGE_PIXELS, dy * NUDGE_PIXELS);
      return () => viewport.panBy(-dx * PAN_PIXELS, -dy * PAN_PIXELS);
    }
    if (key === "+" || key === "=") return () => viewport.zoomBy(ZOOM_FACTOR);
    if (key === "-") return () => viewport.zoomBy(1 / ZOOM_FACTOR);
    if (code === "Digit1" && shiftKey && key !== "1") return board.fitAll;
    if (key === "Enter" && board.review.isTracing()) return () => actions.tap(focused, viewport.middle());
    if (!board.canEdit()) return undefined;
    if (key === "?") return () => showShortcuts(root);
    if (key === "Delete" || key === "Backspace") return actions.remove;
    if (key === ">" && board.shapeOf(state.selected[0])?.id) return () => actions.startArrow(state.selected[0]);
    if (key === "Enter" && focused && shiftKey) {
      const others = gathered.filter((it) => it !== focused);
      return () => {
        gathered = others.length < gathered.length ? others : [...others, focused];
        actions.select(gathered);
      };
    }
    if (key === "Enter" && focused)
      return () => {
        actions.tap(focused, center(board.shapeOf(focused) ?? { ...viewport.middle(), width: 0, height: 0 }));
        if (state.showsSettings) board.focusSettings();
      };
    if (key === "Enter") return () => board.askForBox();
    if (/^[1-8]$/.test(key)) return () => addFromToolbar(Number(key) - 1);
    return /^\p{L}$/u.test(key) ? () => board.askForBox(undefined, key) : undefined;
  };
  /** The keys that Shift+Enter has gathered. While there are any, Tab leaves the selection alone. @type {string[]} */
  let gathered = [];

  const cancel = () => {
    if (state.store) return isTextField(document.activeElement) ? state.store.focus() : state.store.stop();
    if (state.playback) return board.stop();
    if (state.arrowFrom || state.isBreaking) return actions.endMode();
    const keeps = state.showsSettings;
    board.closeSheets();
    canvas.focus(keeps ? state.selected[0] : undefined);
    actions.select(keeps ? state.selected : []);
  };

  root.addEventListener("keydown", (event) => {
    const { key, target } = event;
    if (event.defaultPrevented || /** @type {Element} */ (target).closest("dialog")) return;
    // The book turns the page on an arrow key.
    if (key in DIRECTIONS) event.stopPropagation();
    const isOnCanvas = canvas.box.contains(/** @type {Node} */ (target)) && !event.altKey;
    const isCommand = event.ctrlKey || event.metaKey;
    const work =
      key === "Escape"
        ? cancel
        : isTextField(target)
          ? undefined
          : isCommand
            ? commandOf(event)
            : isOnCanvas && canvasActionOf(event);
    if (!work) return;
    event.preventDefault();
    work();
  });

  canvas.box.addEventListener("keyup", ({ key, target }) => {
    const focused = closestData(target, "key");
    if (key !== "Tab" || !focused) return;
    if (`${gathered}` !== `${state.selected}`) gathered = [];
    if (gathered.length === 0 && !state.arrowFrom && !state.isBreaking) actions.select([focused]);
    const shape = board.shapeOf(focused) ?? board.linkOf(focused)?.to;
    if (shape) viewport.reveal(shape);
  });
}
