// The entries of the board's menu.

import { call } from "../core/call.js";
import { saveFile } from "../core/elements.js";
import { exportSvg } from "./export.js";
import { showShortcuts } from "./keys.js";

/** @param {import("./board.js").BoardParts} board @returns {BoardCommand[]} */
export function commandsOf(board) {
  const { design, actions, options, root } = board;
  const [canEdit, hasFiles] = [board.canEdit() && !options.showsTables, board.offer.files !== false];
  const text = async () => (await design.state()).text;
  const exportMermaid = async () =>
    saveFile("design.mmd", "text/plain", (await call("board/mermaid", { text: await text() })).text);
  const exportPicture = async () => {
    await design.state();
    await board.state.store?.loaded();
    saveFile("design.svg", "image/svg+xml", board.state.store?.toSvg() ?? exportSvg(board));
  };
  const toggleFullScreen = () => (document.fullscreenElement ? document.exitFullscreen() : root.requestFullscreen());
  /** @type {[label: string, isOffered: unknown, run: () => unknown][]} */
  const entries = [
    ["Add a box by name", canEdit && board.isNarrow(), () => board.askForBox()],
    ["Add a note", canEdit && board.isNarrow(), () => actions.addNote("")],
    ["Review this design", board.hasReview && design.sketch()?.arrows.length, board.review.open],
    ["Tidy up", canEdit, actions.tidy],
    ["Tables", board.tables.isOffered() && !options.showsTables, () => board.tables.open()],
    ["Charts and cost", board.shownLoad() && !board.state.store, () => board.openDrawer("Charts")],
    ["Edit as text", hasFiles && !options.readOnly, () => board.openDrawer("File")],
    ["Import…", hasFiles && !options.readOnly, () => board.showImport()],
    ["Download the file", hasFiles, async () => saveFile("design.toml", "application/toml", await text())],
    ["Export Mermaid", hasFiles, exportMermaid],
    ["Export SVG", true, exportPicture],
    ["Full screen", document.fullscreenEnabled && !options.fillsPage, toggleFullScreen],
    ["Shortcuts", canEdit && !board.isNarrow(), () => showShortcuts(root)],
  ];
  return [...entries.filter((it) => it[1]).map(([label, , run]) => ({ label, run })), ...(options.commands ?? [])];
}
