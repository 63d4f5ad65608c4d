// A store challenge. Its states follow each other in this order, and a run that fails goes back to the second:
//
//   intro --> failed --> edited --> question --> running --> explain --> passed
"use strict";

window.kvorum.playStoreChallenge = async (session) => {
  const { element, button, storeKit, challengeParts } = window.kvorum;
  const { action, debrief, goalList, headline, note, outcome, refusal, sectionTitle, titledList, waiting } =
    challengeParts;
  const { challenge, draft, view, stage, body, actions, story, call } = session;
  const { design, lesson, failing } = challenge;

  /** `shown` plays the failure of another store, because the learner's doesn't have it.
   * @type {"intro" | "shown" | "failed" | "edited" | "question" | "running" | "explain" | "passed"} */
  let state = "intro";
  /** The latest run, with its design and the feedback on its prediction. @type {{ text: string, verdict: ChallengeVerdict, feedback?: HTMLElement } | undefined} */
  let latest;
  /** @type {ReturnType<typeof createQuestion> | undefined} */
  let question;
  /** The questions whose answers the learner has seen. @type {Set<string>} */
  const answered = new Set();
  /** @type {ChallengeOnward} */
  let onward = { advice: "", buttons: [] };
  /** The goal whose run is in the picture. @type {ChallengeGoal | undefined} */
  let playing;
  let [busy, error, solutionNote, hasSeenTray] = ["", "", "", false];
  /** The latest hint stays above the field until the store changes, so that a phone shows it with the picture. */
  let isHintPinned = false;
  /** The result of the prediction, which a phone repeats above the buttons. */
  let guessNote = "";

  const store = await storeKit.mountStore({
    parent: stage,
    text: draft.text,
    store: challenge.store ?? "",
    label: "Your answer",
    placeholder: "Answer in your own words",
    tray: challenge.tray.map((it) => it.name),
    edit: (kind, request) =>
      kind === "add" ? call("answer", { text: request.text, words: request.name }) : storeKit.callStore(kind, request),
    onChange(text) {
      session.keep(text);
      [state, playing, isHintPinned] = ["edited", undefined, false];
      render();
      view.scrollTop = 0;
      // A phone's keyboard would hide the changed picture.
      if (matchMedia("(pointer: coarse)").matches && ask.contains(document.activeElement))
        actions.focus({ preventScroll: true });
    },
  });

  /** Returns a button's handler, which shows `label` while it works. @param {string} label @param {() => Promise<unknown>} work */
  const task = (label, work) => async () => {
    if (busy) return;
    [busy, error] = [label, ""];
    render();
    await work().catch((thrown) => {
      error = thrown.message;
      if (state === "running") state = "edited";
    });
    busy = "";
    render();
  };

  /** @param {ChallengeGoal | undefined} goal @param {string} [text] */
  const watch = async (goal, text) => {
    playing = goal;
    if (goal?.run) await store.play(goal.run, { id: goal.id, title: goal.text }, text);
  };
  const unmet = (/** @type {ChallengeGoal[]} */ goals) =>
    goals.filter((it) => it.status === "missed" || it.status === "unknown");

  const showFailure = task("Running the store…", async () => {
    /** @type {ChallengeVerdict} */
    const verdict = await call("check", { text: failing, is_preview: true, provisional: true });
    latest = { text: failing, verdict };
    await watch(unmet(verdict.goals)[0], failing);
    state = failing === draft.text ? "failed" : "shown";
    if (state === "failed") await session.loadHints();
  });

  /** @param {RunQuestion} asked */
  const createQuestion = ({ kind, prompt, options }) => {
    const trace = kind === "trace" && storeKit.createTrace({ prompt, steps: options, onChange: renderActions });
    const radios = options.map(({ id }) =>
      element("input", { type: "radio", name: "guess", value: id, onchange: renderActions }),
    );
    const labels = options.map(({ text }, at) => element("label", {}, radios[at], text));
    const chosen = () => (trace ? trace.chosen() : radios.filter((it) => it.checked).map((it) => it.value));
    const named = (/** @type {string[]} */ ids) => ids.flatMap((id) => options.filter((it) => it.id === id));
    return {
      key: JSON.stringify([prompt, options]),
      box: trace
        ? trace.box
        : element("fieldset", { className: "challenge-choices" }, element("legend", {}, prompt), ...labels),
      chosen,
      /** @param {NonNullable<ChallengeVerdict["guess"]>} result */
      feedback({ is_right, answer, explanation }) {
        const title = `Your ${trace ? "trace" : "prediction"} was ${is_right ? "right" : "off"}. `;
        if (trace) trace.reveal(named(answer));
        const detail = !trace ? explanation : is_right ? "" : trace.box;
        guessNote = title + (trace ? "" : explanation);
        return element("aside", { className: "challenge-guess" }, element("b", {}, title), detail);
      },
    };
  };

  const judge = async () => {
    const text = await store.text();
    [state, latest, isHintPinned] = ["running", undefined, false];
    store.clearReply();
    render();
    const request = { text, guess: question?.chosen(), hints: Math.max(draft.hints, Number(hasSeenTray)) };
    const verdict = await session.judge(request, (early) => {
      latest = { text, verdict: early };
      render();
    });
    // Another tab may have changed the store.
    if (text !== draft.text) return;
    latest = { text, verdict, feedback: verdict.guess ? question?.feedback(verdict.guess) : undefined };
    if (question) answered.add(question.key);
    if (verdict.is_passed) onward = await session.onward();
    else await session.loadHints();
    await watch(unmet(verdict.goals)[0] ?? verdict.goals[0]);
    state = verdict.is_passed ? "explain" : "failed";
  };
  const askThenJudge = task("Checking every requirement…", async () => {
    const { question: asked } = await call("question", { text: await store.text() });
    question = asked ? createQuestion(asked) : undefined;
    if (question && answered.has(question.key)) question = undefined;
    if (!question) return judge();
    state = "question";
  });

  const showHint = task("Looking at your store…", async () => {
    await session.takeHint();
    store.clearReply();
    isHintPinned = true;
  });
  const showSolution = task("Looking at your store…", async () => {
    const before = store.parts().map((it) => it.name);
    await session.loadHints();
    await store.setText(await session.takeSolution());
    const added = store.parts().find((it) => !before.includes(it.name));
    solutionNote = added ? `${added.title}: ${added.purpose}` : `The last hint was: ${session.lastHint()}`;
    state = "edited";
  });
  const showTray = () => {
    hasSeenTray = true;
    store.showTray();
  };
  const restart = () => store.setText(challenge.start).then(() => enter("intro"));
  /** @param {typeof state} next */
  const enter = (next) => {
    if (next === "edited" || next === "intro") store.rest();
    state = next;
    render();
  };

  /** Returns the requirements, with their results if those are about the current store. @returns {(Partial<ChallengeGoal> & { text: string })[]} */
  const goals = () =>
    latest?.text === draft.text && latest.verdict.goals.length > 0 ? latest.verdict.goals : challenge.requirements;
  const requirementParts = () => {
    const rows = goals().map((goal) => ({
      ...goal,
      tag: goal.is_new ? "New" : goal.status === "missed" ? "Now fails" : "",
      // The picture explains a run.
      finding: null,
      detail: goal.status === "unknown" || (goal.status === "missed" && !goal.run?.script) ? goal.detail : "",
    }));
    /** @param {ChallengeGoal} goal */
    const watcherOf = (goal) =>
      goal.status === "missed" && goal.run?.script && goal.id !== playing?.id
        ? () =>
            watch(goal)
              .then(render)
              .then(() => stage.scrollIntoView())
        : undefined;
    return [
      sectionTitle("Requirements so far"),
      goalList(rows, watcherOf),
      ...titledList("Given up", challenge.given_up),
      element(
        "p",
        { className: "challenge-note" },
        element("a", { href: lesson.href }, `Lesson ${lesson.lesson}`),
        " teaches this.",
      ),
      draft.text === challenge.start || busy ? "" : button("Start this challenge over", restart),
    ];
  };

  /** @returns {Children} */
  const leadParts = () => {
    const { verdict, feedback = "" } = latest ?? {};
    if (state === "question") return [note("Before the run"), question?.box ?? ""];
    if (state === "running") return [];
    if (verdict && state === "explain") return [...outcome(verdict), feedback];
    if (verdict?.debrief && state === "passed")
      return [...outcome(verdict), note(onward.advice), ...debrief(verdict.debrief, feedback)];
    if (state !== "intro")
      return [story, state === "failed" ? feedback : "", ...session.hints().slice(0, isHintPinned ? -1 : undefined)];
    const origin =
      draft.text !== design.text
        ? ["Your changes from last time are kept."]
        : design.origin === "solved"
          ? ["You have passed with this store."]
          : [];
    const changes = [...origin, ...design.changes].join(" ");
    return [story, changes && element("p", { className: "challenge-changes" }, changes)];
  };

  /** Returns what has to be next to the buttons, where a phone always shows it. */
  const remark = () => {
    if (state === "shown") return note("This is a store without your fix.");
    if (state === "edited" && draft.text === draft.solution) return note(solutionNote);
    if (isHintPinned && !ask.hidden) return session.hints().at(-1) ?? "";
    if (state !== "explain") return "";
    const question = element("b", {}, "It works. How would you tell an interviewer? ");
    return element(
      "p",
      { className: "challenge-turn" },
      latest?.feedback ? element("small", { className: "challenge-guess-note", ariaHidden: "true" }, guessNote) : "",
      question,
      "Say aloud what you changed, why, and what it costs.",
    );
  };
  /** Returns the line above the field. */
  const prompt = () => {
    if (challenge.is_already_met && draft.text === design.text) return "Your store needs no change. Run it to check.";
    if (state === "edited")
      return draft.text === draft.solution
        ? "This solution is now in your store."
        : "Run it, or change something else.";
    if (draft.text === failing) return challenge.ask;
    return playing && !playing.is_new
      ? `An earlier requirement now fails: “${playing.text}”.`
      : "It still fails. What would you change?";
  };
  /** @returns {Children} */
  const buttonParts = () => {
    const hint =
      draft.hints < challenge.hint_count ? button("Hint", showHint) : button("Show a solution", showSolution);
    switch (state) {
      case "intro":
        return draft.text === failing
          ? [action("Watch it fail", showFailure)]
          : [action("See the problem", showFailure, "plain"), action("Go to my store", () => enter("edited"))];
      case "shown":
        return [action("Go to my store", () => enter("edited"))];
      case "failed":
        return [hint, button("Show parts to choose from", showTray)];
      case "edited":
        return [
          ...(draft.text === draft.solution ? [] : [hint, button("Parts", showTray)]),
          action("Run my store", askThenJudge),
        ];
      case "question": {
        const run = action("Run it", task("Checking every requirement…", judge));
        run.disabled = !question?.chosen().length;
        return [action("Back", () => enter("edited"), "plain"), run];
      }
      case "explain":
        return [action("Show what to say", () => enter("passed"))];
      default:
        return onward.buttons;
    }
  };

  const [lead, list] = [element("div"), element("div", { className: "challenge-list-so-far" })];
  const [title, buttons] = [headline(""), element("div", { className: "challenge-buttons" })];
  const [problems, ask] = [element("div"), element("div", { className: "challenge-ask" }, title, store.editor)];
  const tally = button("", () => list.scrollIntoView(), { className: "challenge-tally" });
  body.replaceChildren(lead, list);
  actions.replaceChildren(problems, ask, buttons);
  actions.tabIndex = -1;
  view.querySelector("header")?.append(tally);
  new ResizeObserver(() =>
    requestAnimationFrame(() => view.style.setProperty("--actions-height", `${actions.offsetHeight}px`)),
  ).observe(actions);

  const renderActions = () => {
    const hadFocus = buttons.contains(document.activeElement);
    const reasons = error ? [error] : (state === "failed" && latest?.verdict.problems) || [];
    ask.hidden = state !== "failed" && state !== "edited";
    title.children[0].textContent = prompt();
    store.setEditable(!ask.hidden);
    problems.replaceChildren(...reasons.map(refusal), remark());
    buttons.replaceChildren(...(busy ? [waiting(busy)] : buttonParts()));
    if (hadFocus) actions.focus({ preventScroll: true });
  };
  const render = () => {
    const isNewState = state !== view.dataset.state;
    [view.dataset.state, view.ariaBusy] = [state, `${!!busy}`];
    lead.replaceChildren(...leadParts());
    list.replaceChildren(...requirementParts());
    const [all, met] = [goals(), goals().filter((it) => it.status === "met")];
    const isJudged = all.every((it) => it.status && it.status !== "provisional");
    tally.replaceChildren(
      element("small", {}, "Requirements "),
      isJudged ? `${met.length} of ${all.length} met` : `${all.length} to meet`,
    );
    tally.classList.toggle("bad", isJudged && met.length < all.length);
    renderActions();
    session.showWarning();
    if (!isNewState) return;
    view.scrollTop = body.scrollTop = 0;
    if (state === "question")
      /** @type {HTMLElement | null} */ (lead.querySelector("input, button"))?.focus({ preventScroll: true });
  };
  render();
  session.followOtherTabs(store.text, store.setText);
};
