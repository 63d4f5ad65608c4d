// Opens a "Show me" puzzle over the interview. The interviewer judges each move, and the journal keeps the moves.
import { button, element } from "../../core/elements.js";

/**
 * Covers the page with the puzzle, and returns once it is open.
 * @type {(room: InterviewRoom, puzzle: InterviewPuzzle) => Promise<void>}
 */
export const playPuzzle = async (room, { id, moves }) => {
  const { mountPuzzle } = await import("../../challenge/main.js");
  // The clock keeps running, so it moves to the sheet until that closes.
  const [{ timer }, timerPlace, stage] = [room, element("div"), element("div")];
  const header = element(
    "header",
    {},
    button("Back to the interview", () => sheet.close()),
  );
  const sheet = element("dialog", { className: "puzzle-sheet iv-puzzle", ariaLabel: "Show me" }, header, stage);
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
  const puzzle = await mountPuzzle(stage, { id, onContinue, play });
  const remove = () => {
    puzzle.destroy();
    timerPlace.replaceWith(timer);
    sheet.remove();
  };
  timer.replaceWith(timerPlace);
  header.append(timer);
  sheet.addEventListener("close", remove);
  document.body.appendChild(sheet).showModal();
  // A win can end the interview, and the result must stay on screen then.
  addEventListener("popstate", remove, { once: true });
};
