// A starred beat of the worked interview. The style sheet hides the strong answer while the step has this action.
import { mainAction } from "./section.js";

/** @param {HTMLElement} section */
export function offerTurn(section) {
  const turn = section.querySelector(".your-turn");
  if (!turn) return;
  const reveal = mainAction("Show a strong answer", () => {
    reveal.remove();
    // The focus moves so that a screen reader reads the answer.
    const answer = /** @type {HTMLElement} */ (turn.nextElementSibling);
    answer.tabIndex = -1;
    answer.focus();
  });
  turn.append(reveal);
}
