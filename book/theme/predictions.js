// Predictions, picked or typed before the run is unfolded. They are there again when the reader comes back.
"use strict";

(({ live, hasEngine, element, button, prose, examine, ledger, hadThat }) => {
  const byNumbers = (one, other) => one.match(/[\d.]+|$/)[0] - other.match(/[\d.]+|$/)[0];
  const quoted = (text) => element("q", { textContent: text });

  const feedbackOf = ({ feedback, misconception }) => {
    if (!feedback) return [];
    const told = element("p", { className: "feedback" }, ...prose(feedback));
    if (!misconception) return [told];
    const href = misconception.where.replace(/#|$/, ".html$&");
    const idea = element(
      "p",
      { className: "feedback" },
      "This is a common misconception: ",
      element("a", { href }, "“", ...prose(misconception.name), "”"),
      " ",
      ...prose(misconception.truth),
    );
    return [told, idea];
  };

  const makePrediction = (lab, number) => {
    const run = lab.querySelector(".lab-run");
    const { path, ask, printed, offered = "[]" } = lab.dataset;
    const shownAt = performance.now();
    const picks = JSON.parse(offered)
      .sort(byNumbers)
      .map((answer) => button(answer, () => commit(answer)));
    const field = element("input", {
      type: "text",
      id: `predict-${number}`,
      autocomplete: "off",
      placeholder: picks.length > 0 ? "or type an answer" : "",
    });
    const question = lab.querySelector(".lab-question");
    const label = element("label", { htmlFor: field.id }, ...question.childNodes);
    const where = element(
      "p",
      { className: "kv-aside" },
      "Predict the output of the line marked ",
      element("code", {}, `${ask}:`),
      " in the script below.",
    );
    const bar = element(
      "fieldset",
      { className: "question-bar" },
      ...picks,
      field,
      element("button", { type: "submit" }, "Check"),
    );
    const outcome = element("div", { className: "outcome", ariaLive: "polite", tabIndex: -1 });
    const form = element("form", { className: "prediction" }, label, where, bar, outcome);

    const again = () => {
      [bar.hidden, bar.disabled, run.open, field.value] = [false, false, false, ""];
      outcome.replaceChildren();
      field.focus();
    };
    const compare = (verdict, told, ...after) => {
      bar.hidden = true;
      const said = element(
        "p",
        {},
        element("strong", {}, verdict),
        " You predicted ",
        quoted(told),
        ", and the simulator printed ",
        quoted(printed),
        ".",
      );
      outcome.replaceChildren(said, ...after, " ", button("Predict again", again));
    };
    const tell = (answer) =>
      compare(
        answer.right ? "✓ Correct." : "✗ Not quite.",
        answer.prediction,
        ...feedbackOf(answer),
        element("p", { className: "kv-aside" }, `${ledger.kept()}. ${answer.tolerance ?? ""}`),
        answer.right ? "" : hadThat(answer.attempt),
      );
    const commit = async (prediction) => {
      bar.disabled = true;
      const sent = { lab: path, step: ask, prediction, elapsed_ms: Math.round(performance.now() - shownAt) };
      // Only the engine judges: without it the reader compares.
      if (hasEngine)
        await examine("predict", sent).then(tell, (refused) =>
          compare("Compare.", prediction, `Your answer was not saved: ${refused.message}`),
        );
      else compare("Compare.", prediction);
      outcome.focus({ preventScroll: true });
      run.open = true;
    };
    form.onsubmit = (event) => {
      event.preventDefault();
      if (field.value.trim() === "") outcome.textContent = "Choose or type a prediction first.";
      else commit(field.value.trim());
    };
    question.replaceWith(form);
    return { path, restore: (answer) => bar.disabled || tell(answer) };
  };

  const restore = async (labs) => {
    // The bank is not loaded for nothing.
    const saved = await ledger.read();
    const isKept = ({ path }) => live || saved.some(({ item }) => item.startsWith(`lab/${path}#`));
    if (!hasEngine || !labs.some(isKept)) return;
    const kept = await examine("recall", { labs: labs.map((lab) => lab.path) });
    for (const lab of labs) if (kept[lab.path]) lab.restore(kept[lab.path]);
  };

  // Where that fails the lab asks again, and says then what is wrong.
  restore([...document.querySelectorAll(".lab[data-ask]")].map(makePrediction)).catch(() => {});
})(window.kvorum);
