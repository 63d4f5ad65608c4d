// The end of a round: the score, the next step, and every question with its feedback.
"use strict";

(({ element, prose, study, feedback, stemParts, parts }) => {
  const { aside, counted, heading, link, percent } = parts;
  const EMPTY = {
    review: ["Nothing is due for review", "Each question comes back when you are about to forget it."],
    exam: ["No exam questions are left", "You have seen all the questions that are reserved for the exam."],
    practice: ["No questions right now", "There is nothing to practice here at the moment."],
    placement: ["Placement is complete", "Kvorum already has enough answers to plan your study."],
  };

  /** @param {ReviewStep["placed"]} placed */
  const placement = (placed) => {
    if (!placed) return "";
    const lessons = new Intl.ListFormat("en").format(placed.known.map(String));
    const known =
      placed.known.length > 0 ? `Your plan shortens lesson${placed.known.length > 1 ? "s" : ""} ${lessons}. ` : "";
    const { start } = placed;
    if (!start) return element("p", {}, known, "You can go straight to practice.");
    return element("p", {}, known, "Start with ", link(`lesson ${start.lesson}, ${start.title}`, start.href), ".");
  };

  window.kvorum.roundSummary = async (round, changed) => {
    /** @type {StudySummary} */
    const summary = await study("summary");
    const { results, mode } = round;
    if (results.length === 0)
      return [
        element("div", { className: "study-result" }, heading(EMPTY[mode][0]), element("p", {}, EMPTY[mode][1])),
        parts.nextStep(summary),
      ];

    const title = heading("");
    const showScore = () => {
      const right = results.filter(({ verdict }) => verdict?.right).length;
      title.textContent = `You got ${right} of ${counted(results.length, "question")} right`;
    };
    showScore();

    /** @param {ReviewRound["results"][number]} result @returns {HTMLElement} */
    const resultItem = (result) => {
      const { question, verdict } = result;
      const [symbol, ariaLabel, className] = !verdict
        ? ["–", "Skipped:", ""]
        : verdict.right
          ? ["✓", "Correct:", "is-right"]
          : ["✗", "Wrong:", "is-wrong"];
      const body = element("div", {}, verdict ? "" : aside("You skipped this question."));
      if (verdict) {
        const regrade = async () => {
          await study("mark", { attempt: verdict.attempt });
          result.verdict = { ...verdict, right: true, is_regraded: true };
          changed();
          showScore();
          const updated = resultItem(result);
          item.replaceWith(updated);
          updated.querySelector("summary")?.focus();
        };
        body.append(
          ...(question.stem.includes("\n") ? stemParts(question.stem).slice(1, -1) : []),
          question.script ? element("pre", {}, question.script.trim()) : "",
          aside("Your answer: ", ...(question.options.length > 0 ? prose(verdict.answer) : [verdict.line])),
          feedback(question, verdict, regrade),
          parts.reread(verdict),
        );
      }
      const mark = element("b", { className, role: "img", ariaLabel }, symbol);
      const label = element("summary", {}, mark, element("span", {}, ...prose(question.stem.replace(/\n.*\n/s, " "))));
      const item = element("li", { className: "question" }, element("details", {}, label, body));
      return item;
    };

    const { share, low, high } = summary.readiness;
    const readiness = `Your readiness is now ${percent(share)} (likely ${percent(low)} to ${percent(high)}). `;
    return [
      element("div", { className: "study-result" }, title, placement(round.step?.placed)),
      parts.nextStep(
        summary,
        ...(mode === "placement" ? [] : [link("Another round", location.href, "kv-button plain")]),
      ),
      parts.completion(summary),
      summary.measured > 0 ? aside(readiness, link("See your progress", "progress.html")) : "",
      await parts.exportReminder(),
      heading("Your answers"),
      element("ol", { className: "review-results" }, ...results.map(resultItem)),
    ];
  };
})(window.kvorum);
