// Renders the parts of a challenge's screen.
"use strict";

(({ element, drawn, button }) => {
  const STATUS_NAMES = { met: "Met", provisional: "Provisional", missed: "Missed", unknown: "Unknown", open: "Goal" };

  /** Returns a small heading. It has a headline's level, because some screens have no headline above it. @param {string} text */
  const sectionTitle = (text) => element("h3", { ariaLevel: "2" }, text);
  /** @param {string} title @param {string[]} texts */
  const titledList = (title, texts) =>
    texts.length > 0 ? [sectionTitle(title), element("ul", {}, ...texts.map((it) => element("li", {}, it)))] : [];

  window.kvorum.challengeParts = {
    sectionTitle,
    titledList,
    addressOf: (id) => `challenges.html?challenge=${id}`,
    wayBack: (href) =>
      document.referrer.includes(href.replace(".html", "")) ? `${href}#challenges` : "challenges.html",
    link: (text, href, look = "") => element("a", { href, className: `kv-button ${look}` }, text),
    action: (text, onclick, look = "") => button(text, onclick, { className: `kv-button ${look}` }),
    note: (text) => (text.trim() ? element("p", { className: "challenge-note" }, text) : ""),
    headline: (text, tone = "") => element("h2", { className: tone }, element("span", { role: "status" }, text)),
    waiting: (text) => element("p", { className: "challenge-prompt is-running", role: "status" }, text),
    refusal: (text) =>
      element("p", { className: "refused", role: "alert" }, text.charAt(0).toUpperCase() + text.slice(1)),

    fillWindow(root, { back, place, title }, ...content) {
      const header = element(
        "header",
        {},
        element(
          "a",
          { href: back, ariaLabel: "Leave this challenge", title: "Leave this challenge. Your design is saved." },
          drawn("svg", { viewBox: "0 0 24 24", "aria-hidden": true }, drawn("path", { d: "M5 5l14 14M19 5L5 19" })),
        ),
        element("div", {}, element("small", {}, place), element("h1", {}, title)),
      );
      const view = element("section", { className: "challenge", id: "challenge" }, header, ...content);
      root.replaceChildren(view);
      document.body.classList.add("has-challenge");
      document.title = `${title} - ${document.title}`;
      return view;
    },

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
          element("b", {}, goal.text, goal.tag ? element("mark", {}, ` ${goal.tag}`) : ""),
          detail && !(status === "met" && goal.finding) ? element("small", {}, detail) : "",
          watch ? button(isMet(goal) ? "Watch it pass" : "Watch it fail", watch) : "",
        );
        item.dataset.status = status;
        return item;
      });
      return element("ul", { className: "challenge-goals", ariaLabel: "Goals" }, ...items);
    },

    outcome({ status }) {
      const { headline, note } = window.kvorum.challengeParts;
      return status === "passed"
        ? [headline("Passed", "good")]
        : [
            headline("The solution works"),
            note("You've seen the solution, so this challenge will come back for you to solve."),
          ];
    },

    debrief: ({ say, solutions, mistakes }, feedback = "") => [
      sectionTitle("Say this in the interview"),
      element("blockquote", {}, say),
      feedback,
      ...titledList("What works", solutions),
      ...titledList("What doesn't", mistakes),
    ],
  };
})(window.kvorum);
