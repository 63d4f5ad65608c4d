// The conversation, for the interview and for the report's transcript. Every text is inserted as text.
"use strict";

(({ interview: app, element, button, parts }) => {
  app.outcome = (isGood, text) =>
    element("span", { className: `iv-outcome ${isGood === null ? "" : isGood ? "is-good" : "is-bad"}` }, text);
  app.claimOutcome = ({ status }) =>
    status === "untested"
      ? app.outcome(null, "Not tested")
      : app.outcome(status === "held", status === "held" ? "Holds" : "Fails");
  app.runs = ({ said }) => said.filter((line) => line?.who === "run");

  /** @param {InterviewEstimate} estimate */
  const estimateItem = ({ label, given, expected, right, working }) =>
    element(
      "li",
      {},
      app.outcome(right, right ? "Close" : given ? "Off" : "Blank"),
      element(
        "div",
        {},
        element("b", {}, label),
        element("div", {}, given ? `You said ${given}. Expected: ${expected}.` : `Expected: ${expected}.`),
        element("small", {}, working),
      ),
    );

  /** @param {string} className @param {string} speaker @param {Children} children */
  const bubble = (className, speaker, ...children) =>
    element(
      "div",
      { className: `iv-line ${className}` },
      element("div", { className: "iv-speaker" }, speaker),
      ...children,
    );

  app.lines = (interview, showRun) => {
    const runs = app.runs(interview);
    /** @param {InterviewLine} line */
    const lineOf = (line) => {
      if (line.who === "phase") return element("h3", {}, line.text);
      if (line.who === "you") return bubble("you", "You", element("p", {}, line.text));
      if (line.who === "interviewer")
        return bubble(
          "interviewer",
          line.model ? `Interviewer (${line.model})` : "Interviewer",
          element("p", {}, line.text),
        );
      if (line.who === "estimates") {
        const list = element("ul", { className: "iv-outcomes" }, ...line.estimates.map(estimateItem));
        return bubble("checked", "Your estimates, checked", list);
      }
      const at = runs.indexOf(line);
      const items = line.claims.map((claim) => element("li", {}, app.claimOutcome(claim), parts.sentence(claim.claim)));
      const open = button(`Show run ${at + 1}`, () => showRun(at), { className: "iv-link" });
      return bubble(
        "checked",
        `Run ${at + 1} in the simulator`,
        element("ul", { className: "iv-outcomes" }, ...items),
        open,
      );
    };
    return interview.said.filter(Boolean).map(lineOf);
  };

  app.talk = (interview, showRun) => {
    const isAsked = interview.said.some((line) => line?.who === "interviewer" && line.text.includes(interview.prompt));
    const settled = element("p", { className: "iv-settled" });
    const brief = element(
      "div",
      { className: "iv-brief" },
      element("h2", {}, "The problem"),
      isAsked ? "" : element("p", {}, interview.prompt),
      settled,
    );
    const box = element("div", { className: "talk", role: "log", ariaLabel: "Conversation", tabIndex: 0 }, brief);
    // The box gets shorter when the answer field or the topic buttons appear, and the newest line must stay in view.
    const showNewest = () => {
      const offset = (box.lastElementChild ?? box).getBoundingClientRect().top - box.getBoundingClientRect().top;
      box.scrollBy({ top: offset, behavior: "instant" });
    };
    new ResizeObserver(showNewest).observe(box);
    let count = 0;
    return {
      box,
      showNewest,
      show(next) {
        const agreed = next.settled && `Agreed so far: ${next.settled}`;
        brief.hidden = isAsked && !agreed;
        if (settled.textContent !== agreed) settled.textContent = agreed;
        // Only new lines are added, so a screen reader announces each one once.
        const added = app.lines(next, showRun).slice(count);
        box.append(...added);
        count += added.length;
        if (added.length > 0) showNewest();
      },
    };
  };
})(window.kvorum);
