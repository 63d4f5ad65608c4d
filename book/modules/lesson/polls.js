// Polls: the side that is unfolded first counts.

import { call } from "../core/call.js";
import { hasEngine } from "../core/capabilities.js";
import { element } from "../core/elements.js";
import { progress } from "../core/progress.js";

const makePoll = (poll) => {
  const { lesson, vote } = poll.dataset;
  const shownAt = performance.now();
  let voted = false;
  [...poll.querySelectorAll("details")].forEach((side, index) => {
    side.addEventListener("toggle", async () => {
      if (!side.open || voted) return;
      voted = true;
      const note = element("p", { className: "kept", ariaLive: "polite" });
      side.append(note);
      try {
        const answer = await call("vote", {
          lesson: Number(lesson),
          vote,
          side: index + 1,
          elapsed_ms: Math.round(performance.now() - shownAt),
        });
        document.dispatchEvent(new Event("voted"));
        note.textContent = answer.opening
          ? `In the opening poll, you chose “${answer.opening.text}”, which was ${answer.opening.holds ? "correct" : "incorrect"}. ${progress.kept()}.`
          : `${progress.kept()}.`;
      } catch (refused) {
        note.textContent = `Not saved: ${refused.message}`;
      }
    });
  });
};

export function startPolls() {
  if (hasEngine) document.querySelectorAll(".poll[data-vote]").forEach(makePoll);
}
