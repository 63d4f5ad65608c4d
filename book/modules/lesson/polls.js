// Polls. The side that is unfolded is the one that counts.

import { call } from "../core/call.js";
import { hasEngine } from "../core/capabilities.js";
import { element } from "../core/elements.js";
import { progress } from "../core/progress.js";
import { queue } from "../core/turns.js";

/** @param {HTMLElement} poll @param {HTMLDetailsElement[]} sides */
function saveVotes(poll, sides) {
  const { lesson, vote } = /** @type {{ lesson: string, vote: PollRound }} */ (poll.dataset);
  const shownAt = performance.now();
  const note = element("p", { className: "kept", ariaLive: "polite" });
  const inTurn = queue();
  /** @type {HTMLDetailsElement | undefined} */
  let chosen;

  /** A closing poll reveals its answer, so the first vote is final. @param {HTMLDetailsElement} [side] */
  const choose = (side) => {
    chosen = side;
    for (const other of sides)
      if (other.firstElementChild)
        other.firstElementChild.ariaDisabled = vote === "closing" && side && other !== side ? "true" : null;
  };

  /** @param {HTMLDetailsElement} side */
  const save = async (side) => {
    try {
      const { opening } = await call("vote", {
        lesson: Number(lesson),
        vote,
        side: sides.indexOf(side) + 1,
        elapsed_ms: Math.round(performance.now() - shownAt),
      });
      if (chosen !== side) return;
      note.textContent = opening
        ? `In the opening poll, you chose “${opening.text}”, which was ${opening.holds ? "correct" : "incorrect"}. ${progress.kept()}.`
        : `${progress.kept()}.`;
    } catch (refused) {
      if (chosen !== side) return;
      note.textContent = `Not saved: ${refused.message}`;
      choose(undefined);
    }
  };

  for (const side of sides) {
    const summary = side.firstElementChild;
    summary?.addEventListener("click", (event) => {
      if (summary.ariaDisabled || (side === chosen && side.open)) event.preventDefault();
    });
    side.addEventListener("toggle", () => {
      if (!side.open || side === chosen) return;
      // The browser's search in the page also unfolds a side.
      if (chosen && summary?.ariaDisabled) return void Object.assign(chosen, { open: true });
      choose(side);
      note.textContent = "";
      side.append(note);
      inTurn(() => save(side));
    });
  }
}

export function startPolls() {
  for (const poll of document.querySelectorAll(".poll")) {
    const sides = [...poll.querySelectorAll("details")];
    // Safari before 17.2 and Firefox before 130 don't fold the other elements that have the same name.
    for (const side of sides)
      side.addEventListener("toggle", () => {
        if (side.open) for (const other of sides) other.open = other === side;
      });
    if (hasEngine && poll instanceof HTMLElement && poll.dataset.vote) saveVotes(poll, sides);
  }
}
