// Renders the parts of a challenge's panel.
"use strict";

(({ element, button }) => {
  const STATUS_NAMES = { met: "Met", provisional: "Provisional", missed: "Missed", unknown: "Unknown", open: "Goal" };

  /** @param {number} usd */
  const dollars = (usd) => `$${usd.toLocaleString("en-US")}`;

  /** @param {string} title @param {string[]} texts */
  const titledList = (title, texts) => [
    element("h3", {}, title),
    element("ul", {}, ...texts.map((text) => element("li", {}, text))),
  ];

  window.kvorum.challengeParts = {
    goalList(goals, watcherOf) {
      // The goals that need work come first, because a phone shows only a few lines.
      const isMet = (/** @type {Partial<ChallengeGoal>} */ { status }) => status === "met" || status === "provisional";
      const sorted = goals.toSorted((one, other) => Number(isMet(one)) - Number(isMet(other)));
      const items = sorted.map((goal) => {
        const status = goal.status ?? "open";
        const watch = watcherOf?.(/** @type {ChallengeGoal} */ (goal));
        const detail = goal.finding?.example?.steps ? goal.finding.summary : goal.detail;
        const item = element(
          "li",
          {},
          element("i", { role: "img", ariaLabel: STATUS_NAMES[status] }),
          element("b", {}, goal.text),
          detail && !(status === "met" && goal.finding) ? element("small", {}, detail) : "",
          watch ? button("Watch it fail", watch) : "",
        );
        item.dataset.status = status;
        return item;
      });
      return element("ul", { className: "challenge-goals", ariaLabel: "Goals" }, ...items);
    },

    originNote({ design: { origin, changes }, after, round }) {
      const notes = {
        start:
          round > 0
            ? "This review has other numbers."
            : after && changes.length === 0
              ? `You haven't passed “${after.title}”, so this is a starting design.`
              : "",
        carried: `This is your design from “${after?.title}”.`,
        merged: `The boxes are new, and they have your settings from “${after?.title}”.`,
        solved: "You have passed with this design. Can you make it cheaper?",
      };
      return [notes[origin], ...changes].join(" ");
    },

    debrief({ cost_usd, best_usd, say, solutions, mistakes }) {
      /** @param {string} name @param {number} usd */
      const cost = (name, usd) => element("div", {}, element("dt", {}, name), element("dd", {}, dollars(usd)));
      const remark =
        cost_usd < best_usd
          ? "You beat the best known design."
          : cost_usd === best_usd
            ? "You matched the best known design."
            : `You could save ${dollars(cost_usd - best_usd)} per month.`;
      return [
        element(
          "dl",
          { className: "challenge-costs" },
          cost("Your cost per month", cost_usd),
          cost("Best known", best_usd),
        ),
        element("p", { className: "challenge-note" }, remark),
        element("h3", {}, "Say this in the interview"),
        element("blockquote", {}, say),
        ...titledList("What works", solutions),
        ...titledList("What doesn't", mistakes),
      ];
    },
  };
})(window.kvorum);
