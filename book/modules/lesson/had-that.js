import { call } from "../core/call.js";
import { button } from "../core/elements.js";

// Returns a button that counts a wrong answer as correct. Both scores are saved. `save` replaces the default request.
/** @type {(attempt: number, save?: () => Promise<unknown>) => HTMLButtonElement} */
export const hadThat = (attempt, save = () => call("mark", { attempt })) => {
  const correct = button("Count as correct", async () => {
    correct.disabled = true;
    try {
      await save();
      correct.replaceWith(" This answer now counts as correct. The original score is also saved.");
    } catch (refused) {
      correct.replaceWith(` Not saved: ${refused.message}`);
    }
  });
  return correct;
};
