// The order of a unit's steps. Teach me moves a challenge behind the steps that explain it.

/**
 * Returns the steps that explain a challenge. They end with its `until`, or else before the next challenge or the follow-up.
 * @param {UnitStep[]} steps @param {number} index
 */
function stepsAfter(steps, index) {
  const later = steps.slice(index + 1);
  const last = later.findIndex(({ anchor }) => anchor === steps[index]?.until);
  const next = later.findIndex(({ kind }) => kind === "challenge" || kind === "follow-up");
  return later.slice(0, last < 0 ? next : last + 1);
}

/** @param {UnitStep[]} steps The steps as the author ordered them. @param {Set<string>} taught The anchors of the moved challenges. */
export function createRoute(steps, taught) {
  /** @param {string} anchor */
  const explanation = (anchor) =>
    stepsAfter(
      steps,
      steps.findIndex((step) => step.anchor === anchor),
    );
  return {
    explanation,
    list() {
      const ordered = [...steps];
      for (const challenge of steps.filter(({ anchor }) => taught.has(anchor))) {
        const index = ordered.indexOf(challenge);
        ordered.splice(index, 1);
        ordered.splice(index + explanation(challenge.anchor).length, 0, challenge);
      }
      return ordered;
    },
  };
}
