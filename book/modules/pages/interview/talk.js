// The conversation, for the interview and for the report's transcript. Every text is inserted as text.
"use strict";

(({ interview: app, element, listItems, div, button, parts }) => {
  const QUESTION_PIXELS_MIN = 56;

  app.outcome = (isGood, text) =>
    element("span", { className: `iv-outcome ${isGood === null ? "" : isGood ? "is-good" : "is-bad"}` }, text);
  app.outcomeItem = (outcome, title, ...details) =>
    element("li", {}, outcome, element("div", {}, element("b", {}, title), ...details));

  app.claimOutcome = ({ status }) =>
    status === "untested" || status === "provisional"
      ? app.outcome(null, status === "untested" ? "Not tested" : "OK so far")
      : app.outcome(status === "held", status === "held" ? "Holds" : "Fails");
  app.nameNodes = (text, storeSteps) => {
    const store = storeSteps?.[0].inside?.store;
    return store ? text.replaceAll(`${store} node n`, "n") : text;
  };
  app.runs = ({ said }) => said.filter((line) => line?.who === "run");

  /** @param {InterviewEstimate} estimate */
  const estimateItem = ({ label, given, expected, right, working }) =>
    app.outcomeItem(
      app.outcome(right, right ? (given === expected ? "Right" : "Close") : given ? "Off" : "Blank"),
      label,
      element("div", {}, given ? `You said ${given}. Expected: ${expected}.` : `Expected: ${expected}.`),
      element("small", {}, working),
    );

  /** @param {string} className @param {string} speaker @param {Children} children */
  const bubble = (className, speaker, ...children) =>
    div(`iv-line ${className}`, div("iv-speaker", speaker), ...children);

  app.lines = (interview, showRun, watch, from = 0) => {
    const runs = app.runs(interview);
    /** @param {InterviewLine} line */
    const lineOf = (line) => {
      if (line.who === "phase") return element("h3", {}, line.text);
      if (line.who === "you") return bubble("you", "You", element("p", {}, line.text));
      if (line.who === "interviewer" && line.credit !== undefined) {
        const { credit, run, text } = line;
        const word = credit === null ? "Blank" : credit === 1 ? "Right" : credit === 0 ? "Wrong" : "Half right";
        const open = run ? button("Watch the run", () => watch(run), { className: "iv-link" }) : "";
        const outcome = app.outcome(credit === 0 || credit === 1 ? credit === 1 : null, word);
        const [result, advice] = app.nameNodes(text, run?.store_steps).split("\n");
        const method = advice ? parts.fold("How to work it out", element("p", {}, advice)) : "";
        return bubble("checked is-result", "Your answer, checked", outcome, element("p", {}, result), open, method);
      }
      if (line.who === "interviewer")
        return bubble(
          "interviewer",
          line.model ? `Interviewer (${line.model})` : "Interviewer",
          element("p", {}, line.question ?? line.text),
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
    /** @param {string[]} points */
    const strongAnswer = (points) =>
      bubble("is-strong", "A strong answer, in general", element("ul", {}, ...listItems(points)));
    return interview.said
      .slice(from)
      .filter(Boolean)
      .flatMap((line) => [
        Object.assign(lineOf(line), { id: `moment-${line.entry}` }),
        ...(line.who === "you" && line.strong ? [strongAnswer(line.strong)] : []),
      ]);
  };

  app.talk = (interview, showRun, watch) => {
    const isAsked = interview.said.some((line) => line?.who === "interviewer" && line.text.includes(interview.prompt));
    // A drill without the requirements phase has to state them.
    const given = interview.drill && !isAsked && interview.settled;
    const brief = element(
      "div",
      { className: "iv-brief", hidden: isAsked },
      element("h2", {}, "The problem"),
      isAsked ? "" : element("p", {}, interview.prompt),
      given ? element("p", {}, given) : "",
    );
    const box = element("div", { className: "talk", role: "log", ariaLabel: "Conversation", tabIndex: 0 }, brief);
    // The box gets shorter when the answer field or the topic buttons appear, and the newest line must stay in view.
    const showNewest = () => {
      // Options belong to the line before them, and a result must be read before the next question.
      let first = box.lastElementChild ?? box;
      if (first.matches(".iv-board-question")) first = first.previousElementSibling ?? first;
      if (first.previousElementSibling?.matches(".is-result")) first = first.previousElementSibling;
      // So must a strong answer, if it leaves room for the start of what follows.
      const strong = [...box.querySelectorAll(".you")].at(-1)?.nextElementSibling;
      const lead =
        strong?.matches(".is-strong") && first.getBoundingClientRect().top - strong.getBoundingClientRect().top;
      if (strong && lead && lead < box.clientHeight - QUESTION_PIXELS_MIN) first = strong;
      // A drill can open with a drawing, and the candidate has to know the problem first.
      if (!isAsked && first.matches(".iv-task") && !box.querySelector(".you, .checked")) first = brief;
      const offset = first.getBoundingClientRect().top - box.getBoundingClientRect().top;
      box.scrollBy({ top: offset, behavior: "instant" });
    };
    new ResizeObserver(showNewest).observe(box);
    let count = 0;
    return {
      box,
      showNewest,
      show(next, choices) {
        // Only new lines are added, so a screen reader announces each one once.
        const added = app.lines(next, showRun, watch, count);
        box.append(...added);
        if (added.length > 0 && next.step.kind === "ask" && next.step.board) box.append(choices);
        count = next.said.length;
        if (added.length > 0) showNewest();
      },
    };
  };
})(window.kvorum);
