// A main challenge's requirements. Those that need work are listed, and the others fold into one line.
import { element } from "../core/elements.js";
import { words } from "../picture/narrator/words.js";
import { goalList, isMet, titledList } from "./parts.js";

/** @param {ShownGoal[]} goals @param {number} foldedCount */
function describeFold(goals, foldedCount) {
  if (goals.some((it) => !it.status)) return words.counted(foldedCount, "earlier requirement");
  const soFar = goals.some((it) => it.status === "provisional") ? " so far" : "";
  return `${foldedCount} of ${words.counted(goals.length, "requirement")} met${soFar}`;
}

/** @param {OpenedChallenge} challenge @param {(goal: ShownGoal) => (() => void) | undefined} watcherOf */
export function createRequirements({ requirements, given_up }, watcherOf) {
  const [open, summary, folded] = [element("div"), element("summary"), element("div")];
  const fold = element("details", { className: "challenge-fold" }, summary, folded);

  return {
    /** Those that need work. They follow the story, because a phone's dock covers whatever is below the picture. */
    open,
    fold,
    /** @param {ChallengeGoal[]} results The results for the current store, if it has run. @param {boolean} isProvisional */
    show(results, isProvisional) {
      /** A figure has no search. @type {(goal: ChallengeGoal) => ChallengeGoal} */
      const mark = (goal) =>
        isProvisional && goal.status === "holds" && goal.is_claim ? { ...goal, status: "provisional" } : goal;
      /** @type {ShownGoal[]} */
      const goals = results.length > 0 ? results.map(mark) : requirements;
      const rows = goals.map((goal) => ({
        ...goal,
        tag: goal.is_new ? "New" : goal.status === "fails" ? "Now fails" : "",
        // The picture explains a run.
        steps: undefined,
        detail: goal.status === "unknown" || (goal.status === "fails" && !goal.story?.script) ? goal.detail : "",
      }));
      const isFolded = (/** @type {ShownGoal} */ goal) => (goal.status ? isMet(goal) : !goal.is_new);
      const [done, left] = [rows.filter(isFolded), rows.filter((it) => !isFolded(it))];
      open.replaceChildren(left.length > 0 ? goalList(left, watcherOf) : "");
      const dropped = given_up.length > 0 ? `, and ${given_up.length} given up` : "";
      summary.textContent = describeFold(goals, done.length) + dropped;
      folded.replaceChildren(goalList(done, watcherOf), ...titledList("Given up", given_up));
      fold.hidden = done.length === 0;
    },
  };
}
