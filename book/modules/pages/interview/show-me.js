// Opens a "Show me" puzzle over the interview. The interviewer judges each move, and the journal keeps the moves.
import { element } from "../../core/elements.js";

/**
 * Covers the page with the puzzle, and returns once it is open.
 * @type {(room: InterviewRoom, puzzle: InterviewPuzzle) => Promise<void>}
 */
export const playPuzzle = async (room, { id, moves }) => {
  const { mountPuzzle } = await import("../../challenge/main.js");
  const sheet = element("dialog", { className: "puzzle-sheet", ariaLabel: "Show me" });
  let isFirst = true;
  /** @param {PuzzleRequest} request */
  const play = async (request) => {
    const reply = await room.call("say", { puzzle: isFirst ? { id, moves } : request });
    isFirst = false;
    return /** @type {PuzzleView} */ (reply.puzzle);
  };
  const onContinue = () => {
    sheet.close();
    const { step } = room.interview;
    if (step.kind === "ask" && step.puzzle?.id === id) room.act(() => room.call("say", { text: "" }));
  };
  const puzzle = await mountPuzzle(sheet, { id, onContinue, play });
  const remove = () => {
    puzzle.destroy();
    sheet.remove();
  };
  sheet.addEventListener("close", remove);
  document.body.appendChild(sheet).showModal();
  // A win can end the interview, and the result must stay on screen then.
  addEventListener("popstate", remove, { once: true });
};
