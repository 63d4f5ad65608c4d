// Polls: the side that is unfolded first counts.
"use strict";

(({ hasEngine, element, examine, ledger }) => {
  const makePoll = (poll) => {
    const { lesson, vote } = poll.dataset;
    const shownAt = performance.now();
    let voted = false;
    [...poll.querySelectorAll("details")].forEach((side, index) => {
      side.addEventListener("toggle", async () => {
        if (!side.open || voted) return;
        voted = true;
        const note = element("p", { className: "kept" });
        note.setAttribute("aria-live", "polite");
        side.append(note);
        try {
          const answer = await examine("vote", {
            lesson: Number(lesson),
            vote,
            side: index + 1,
            elapsed_ms: Math.round(performance.now() - shownAt),
          });
          note.textContent = answer.opening
            ? `Before the lesson you chose “${answer.opening.text}”, which ${answer.opening.holds ? "holds" : "does not hold"}. ${ledger.kept()}.`
            : `${ledger.kept()}.`;
        } catch (refused) {
          note.textContent = `Not kept: ${refused.message}`;
        }
      });
    });
  };

  if (hasEngine) document.querySelectorAll(".poll[data-vote]").forEach(makePoll);
})(window.kvorum);
