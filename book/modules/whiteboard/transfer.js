// Brings things in and takes them out: the clipboard, dropped files, and the review of an imported drawing.

import { call } from "../core/call.js";
import { element } from "../core/elements.js";
import { aside, div, openDialog, textButton } from "./controls.js";
import { findBox, retype } from "./edits.js";
import { sentence } from "./format.js";
import { drawGuesses } from "./guesses.js";
import { withLegibleLayout } from "./import-layout.js";
import { isTextField } from "./keys.js";

const CLIPBOARD_TYPE = "kvorum/clipboard";
/** This is the importer's own limit. The page checks it first, so that a huge file is never read. */
const IMPORT_BYTES_MAX = 8 << 20;
const SIGNATURE_BYTES = 1024;
const NOTE_CHARACTERS_MAX = 2000;
/** A line that only a design file has. */
const DESIGN_LINE = /^\s*(\[(boxes|board|workload)[\].]|(arrows|boxes|scenario|claims|architecture|nodes)\s*=)/m;

/** Returns the boxes that the board itself has copied, if `text` is that. @param {string} text */
function parseClipboard(text) {
  if (!text.startsWith(`{"type":"${CLIPBOARD_TYPE}"`)) return undefined;
  const { boxes, arrows, notes } = JSON.parse(text);
  return [boxes, arrows, notes].every(Array.isArray) ? { boxes, arrows, notes } : undefined;
}

/** Reads a file, which Windows may have saved as UTF-16. @param {Blob} file */
async function readText(file) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  return new TextDecoder({ "255,254": "utf-16le", "254,255": "utf-16be" }[`${bytes.slice(0, 2)}`]).decode(bytes);
}

/** @param {import("./board.js").BoardParts} board @param {ImportedDrawing} imported */
function showGuesses({ design, root }, imported) {
  const content = drawGuesses(design, imported, (id, kind) =>
    design.edit((sketch) => {
      const box = findBox(sketch, id);
      if (box) retype(box, design.view(), kind);
    }),
  );
  const done = textButton("Done", () => dialog.close(), "is-primary wb-done");
  const dialog = openDialog(root, "Check the import", ...content, done);
  dialog.classList.add("is-aside");
}

/** @param {import("./board.js").BoardParts} board */
export function attachTransfer(board) {
  const { root, actions, design, options, state, signal } = board;
  const takesFiles = board.offer.files !== false;

  /** @param {number} bytes */
  const checkSize = (bytes) => {
    if (bytes > IMPORT_BYTES_MAX)
      throw new Error(
        `This drawing is larger than ${IMPORT_BYTES_MAX >> 20} MiB. Remove its images, or copy only its boxes and arrows.`,
      );
  };
  /** Opens a drawing or a design file, and returns false for any other text. @param {string} text @param {string} [name] */
  const importText = async (text, name) => {
    checkSize(text.length);
    const { import: imported } = await call("board/import", { text });
    if (!imported && !DESIGN_LINE.test(text)) return false;
    await options.beforeImport?.(name?.replace(/\.\w+$/, "") ?? "Imported design");
    // An interview's design keeps its scenario and its claims.
    const kept =
      options.scenario && imported
        ? `scenario = "${options.scenario}"\nclaims = ${JSON.stringify(design.sketch()?.claims ?? [])}\n`
        : "";
    // An export has no guesses, and opens exactly as it was saved.
    const isForeign = !!imported && imported.guesses.length > 0;
    const file = imported ? kept + imported.text : text;
    const hasQuestions = isForeign && (board.hasReview || !!kept);
    await board.replaceDesign(
      isForeign && !hasQuestions ? await withLegibleLayout(board, file) : file,
      !!options.beforeImport,
    );
    if (options.beforeImport) options.onChange?.(await design.state());
    if (hasQuestions) board.review.start(text, kept);
    else if (imported) showGuesses(board, imported);
    return true;
  };
  /** @param {string} text @param {string} [name] */
  const importOrRefuse = async (text, name) => {
    if (!(await importText(text, name)))
      throw new Error(`${name ?? "This text"} isn't a Mermaid flowchart, an Excalidraw drawing or a design file.`);
  };
  /** @param {File} file */
  const importFile = async (file) => {
    // The importer names a picture by its first bytes, however large it is.
    const part = /^image\/|\/pdf$/.test(file.type) ? file.slice(0, SIGNATURE_BYTES) : file;
    checkSize(part.size);
    await importOrRefuse(await readText(part), file.name);
  };

  /** @param {string} text */
  const pasteText = async (text) => {
    const part = parseClipboard(text);
    if (part) return actions.paste(part, state.pointer);
    if (!text.trim() || (takesFiles && (await importText(text)))) return;
    if (text.length > NOTE_CHARACTERS_MAX)
      throw new Error(
        "The pasted text isn't a Mermaid flowchart or an Excalidraw drawing, and it is too long for a note.",
      );
    actions.addNote(text.trim(), state.pointer);
  };

  /** @param {ClipboardEvent} event */
  const onClipboard = (event) => {
    const focused = document.activeElement;
    const isOwn = root.contains(focused) || (options.fillsPage && !focused?.closest("main, header"));
    if (!isOwn || isTextField(focused) || focused?.closest("dialog") || !event.clipboardData) return;
    // What is pasted goes on the canvas, which an open store would hide.
    if (event.type === "paste" && state.store && !board.options.readOnly) board.openStore(undefined);
    if (event.type === "paste" && board.review.isAsking()) board.review.close();
    if (!board.canEdit()) return;
    if (event.type === "paste") {
      const [file] = takesFiles ? event.clipboardData.files : [];
      const text = event.clipboardData.getData("text/plain");
      (file && !text ? importFile(file) : pasteText(text)).catch(board.fail);
    } else {
      const part = getSelection()?.toString() ? undefined : actions.copy();
      if (!part) return;
      event.clipboardData.setData("text/plain", JSON.stringify({ type: CLIPBOARD_TYPE, ...part }));
      if (event.type === "cut") actions.remove();
    }
    event.preventDefault();
  };
  for (const type of /** @type {const} */ (["copy", "cut", "paste"]))
    document.addEventListener(type, onClipboard, { signal });

  root.ondragover = (event) => {
    if (!takesFiles || options.readOnly || isTextField(event.target)) return;
    event.preventDefault();
    root.classList.add("is-drop-target");
  };
  root.ondragleave = () => root.classList.remove("is-drop-target");
  root.ondrop = (event) => {
    if (!root.classList.contains("is-drop-target") || !event.dataTransfer) return;
    event.preventDefault();
    root.classList.remove("is-drop-target");
    const [file] = event.dataTransfer.files;
    (file ? importFile(file) : pasteText(event.dataTransfer.getData("text/plain"))).catch(board.fail);
  };

  /** Opens the dialog for those who can't paste on the canvas or drop a file, as on a phone. */
  return () => {
    const text = element("textarea", { ariaLabel: "Drawing to import", rows: 8, spellcheck: false });
    text.placeholder = "flowchart LR\n  User --> API --> Postgres";
    const [alert, chooser] = [
      element("p", { className: "wb-problem", role: "alert" }),
      element("input", { type: "file", hidden: true }),
    ];
    /** @param {Promise<void>} work */
    const finish = (work) =>
      work.then(
        () => dialog.close(),
        (error) => Object.assign(alert, { textContent: sentence(error.message) }),
      );
    chooser.onchange = () => chooser.files?.[0] && finish(importFile(chooser.files[0]));
    const dialog = openDialog(
      root,
      "Import a drawing",
      aside(
        "Paste a Mermaid flowchart, boxes copied from Excalidraw, or a design file. You can also paste or drop any of them on the canvas.",
      ),
      text,
      alert,
      div(
        "wb-dialog-buttons",
        textButton("Choose a file", () => chooser.click(), "is-outlined"),
        textButton("Import", () => finish(importOrRefuse(text.value)), "is-primary"),
        chooser,
      ),
    );
  };
}
