// Opens a "Show me" puzzle over the interview. The interviewer judges each move, and the journal keeps the moves.
"use strict";

(({ interview: app, element, load }) => {
  app.playPuzzle = async (room, { id, moves }) => {
    await load("modules/challenge/main.js");
    const sheet = element("dialog", { className: "puzzle-sheet", ariaLabel: "Show me" });
    let isFirst = true;
    /** @param {PuzzleRequest} request */
    const play = async (request) => {
      const reply = await room.call("say", { puzzle: isFirst ? { id, moves } : request });
      isFirst = false;
      return reply.puzzle;
    };
    const onContinue = () => {
      sheet.close();
      const { step } = room.interview;
      if (step.kind === "ask" && step.puzzle?.id === id) room.act(() => room.call("say", { text: "" }));
    };
    const puzzle = await window.kvorum.mountPuzzle(sheet, { id, onContinue, play });
    const remove = () => {
      puzzle.destroy();
      sheet.remove();
    };
    sheet.addEventListener("close", remove);
    document.body.appendChild(sheet).showModal();
    // A win can end the interview, and the result must stay on screen then.
    addEventListener("popstate", remove, { once: true });
  };
})(window.kvorum);
