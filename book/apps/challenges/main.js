// The challenges page. The whiteboard edits the design and plays the runs, and the Rust judge decides what passes.
"use strict";

window.kvorum.appStarted = (async (kvorum) => {
  const { element, drawn, button, study, storage } = kvorum;
  const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="challenges"]'));
  const query = new URLSearchParams(location.search);
  const LESSON_COUNT = 10;
  /** On a phone, the full search can take longer than `study` allows. */
  const CHECK_MS_MAX = 300_000;

  /** @param {object} sent */
  const check = (sent) =>
    kvorum.live
      ? study("challenge-check", sent)
      : kvorum
          .module("study")
          .record({ call: "study/challenge-check", sent }, { bankCall: "study/bank", timeoutMs: CHECK_MS_MAX });

  /** @param {string} id */
  const addressOf = (id) => `challenges.html?challenge=${id}`;
  /** @param {string} text @param {string} href @param {string} [look] */
  const link = (text, href, look = "") => element("a", { href, className: `kv-button ${look}` }, text);
  /** @param {string} text @param {() => unknown} onclick @param {string} [look] */
  const action = (text, onclick, look = "") => button(text, onclick, { className: `kv-button ${look}` });
  /** @param {string} text */
  const note = (text) => (text.trim() ? element("p", { className: "challenge-note" }, text) : "");
  /** @param {string} text */
  const refusal = (text) =>
    element("p", { className: "refused", role: "alert" }, text.charAt(0).toUpperCase() + text.slice(1));

  /** The list is in the page already, so this only adds the link to the next challenge. */
  const showList = async () => {
    root.replaceChildren();
    // The static site would have to download the study module to learn that nothing is passed.
    const isNew = !kvorum.live && (await kvorum.ledger.isEmpty());
    /** @type {{ next: ChallengeOutline | null }} */
    const { next } = isNew ? { next: null } : await study("challenge-list");
    const first = document.querySelector("[data-challenge]")?.getAttribute("data-challenge") ?? "";
    if (isNew) root.append(link("Start the first challenge", addressOf(first)));
    else if (next) root.append(link(`Next: ${next.title}`, addressOf(next.id)));
  };

  /** @param {string} id */
  const showChallenge = async (id) => {
    root.replaceChildren(note("Loading…"));
    /** @type {[OpenedChallenge, unknown]} */
    const [challenge] = await Promise.all([
      study("challenge-open", { id, review: query.get("review") === "1" }),
      kvorum.load("apps/challenges/parts.js", "apps/study/drawings.js", "apps/whiteboard/whiteboard.js"),
    ]);
    const { goalList, originNote, debrief } = kvorum.challengeParts;
    const { round, hints, lesson, next, design } = challenge;
    const draftKey = `challenge/${id}/${round}`;
    /** @type {ChallengeDraft | undefined} */
    const saved = await storage.get(draftKey);
    /** @type {ChallengeDraft} */
    const draft = { opening: design.text, text: design.text, hints: 0, ...(saved?.opening === design.text && saved) };
    /** The drawing that this tab last read from storage or wrote to it. */
    let seen = draft.text;
    /** Says where a drawing that this one replaced is kept. */
    let replaced = "";
    const saveDraft = async () => {
      await storage.keep(draftKey, (/** @type {ChallengeDraft} */ stored = draft) => {
        const isShared = stored.opening === draft.opening;
        if (isShared) draft.hints = Math.max(draft.hints, stored.hints);
        if (isShared && draft.text === seen) return { ...stored, ...draft, text: stored.text };
        if (![seen, draft.text, stored.opening, stored.passed].includes(stored.text)) {
          const cause = isShared
            ? "Another tab had different edits."
            : "Your earlier draft started from a different design.";
          replaced = `${cause} ${kvorum.drawings.keepCopy(challenge.title, stored.text)}`;
        }
        seen = draft.text;
        return { ...draft };
      });
      showWarning();
    };
    const warning = refusal("");
    // The challenge covers the page's own banner about storage.
    const showWarning = () => {
      warning.textContent = storage.problem()?.message ?? replaced;
      if (warning.textContent) body.prepend(warning);
      else warning.remove();
    };

    /** The latest run, with the design that it was for. @type {{ text: string, verdict: ChallengeVerdict, isPreview: boolean } | undefined} */
    let latest;
    /** The short sweep's result, while the full search runs. @type {{ text: string, verdict: ChallengeVerdict } | undefined} */
    let provisional;
    /** The reasons why the drawing can't run, as the board sees them. @type {string[]} */
    let drawingProblems = [];
    /** Where today's plan continues after a pass, if this challenge is part of it. @type {{ text: string, href: string, advice: string } | undefined} */
    let planned;
    /** The solution's text as the board writes it, once the learner has asked for it. */
    let shownSolution = "";
    let [isRunning, error, startedMs] = [false, "", Date.now()];

    // The staff-level chapter and the further topics have no step that lists their challenges.
    const isInLesson = challenge.track !== "next" && lesson.lesson <= LESSON_COUNT;
    const back = isInLesson ? `${lesson.href}#challenges` : "challenges.html";
    const place = round > 0 ? "Review" : isInLesson ? `Lesson ${lesson.lesson} challenge` : "Challenge";
    const stage = element("div", { className: "challenge-board" });
    const body = element("div", {
      className: "challenge-body",
      tabIndex: 0,
      role: "region",
      ariaLabel: "Goals and results",
    });
    const actions = element("div", { className: "challenge-actions" });
    const view = element(
      "section",
      { className: "challenge", id: "challenge" },
      element(
        "header",
        {},
        element(
          "a",
          { href: back, ariaLabel: "Leave this challenge", title: "Leave this challenge. Your design is saved." },
          drawn("svg", { viewBox: "0 0 24 24", "aria-hidden": true }, drawn("path", { d: "M5 5l14 14M19 5L5 19" })),
        ),
        element("div", {}, element("small", {}, place), element("h1", {}, challenge.title)),
      ),
      stage,
      element("div", { className: "challenge-panel" }, body, actions),
    );
    // The board takes a moment to start, which leaves time to read the story.
    body.append(element("p", { className: "challenge-story" }, challenge.story));
    actions.append(element("p", { className: "challenge-prompt is-running" }, "Loading the whiteboard…"));
    root.replaceChildren(view);
    document.body.classList.add("has-challenge");
    document.title = `${challenge.title} - ${document.title}`;

    /** Another tab's drawing, while the board loads it. @type {string | undefined} */
    let arriving;
    const board = await kvorum.whiteboard({
      parent: stage,
      text: draft.text,
      results: false,
      offer: {
        ...challenge.offer,
        featured: challenge.new_settings,
        workload: false,
        requirements: false,
        failures: false,
        files: false,
      },
      onChange({ text, problems }) {
        [draft.text, drawingProblems] = [text, problems.map(({ message }) => message)];
        if (text === arriving) seen = text;
        else saveDraft();
        board.showLoad(text === latest?.text ? (latest.verdict.load ?? undefined) : undefined);
        render();
      },
    });

    /** Returns a function that plays a goal's failure, if there is one to watch. @param {ChallengeGoal} goal */
    const watcherOf = (goal) => {
      const { text, finding } = goal;
      const { goals = [], load } = (provisional ?? latest)?.verdict ?? {};
      if (finding?.example?.steps) {
        const { title, why, steps } = finding.example;
        return () => {
          board.focus();
          board.play({ claim: text, held: false, why: `${title} ${why}`, steps });
        };
      }
      // The last goal is the budget. The others share one load run, which is worth watching if something happens in it.
      const first = goals.slice(0, -1).find((it) => it.status === "missed" && !it.finding);
      return goal === first && load?.events.length ? board.replayRun : undefined;
    };

    /** The first run of the opening design shows the problem, and isn't recorded as an attempt. */
    const run = async (isPreview = !latest && draft.text === design.text) => {
      if (isRunning) return;
      [isRunning, error, replaced] = [true, "", ""];
      render();
      try {
        // The board may still be applying the last edit.
        const { text } = await board.state();
        draft.text = text;
        // On a phone, a sheet would cover the result.
        board.closeSheets();
        const sent = { id, round, text, is_preview: isPreview, hints: draft.hints, elapsed_ms: Date.now() - startedMs };
        /** @type {ChallengeVerdict} */
        let verdict = await check({ ...sent, provisional: !window.kvorumSkipsProvisional });
        if (verdict.provisional) {
          for (const goal of verdict.goals.filter((it) => it.status === "met" && it.finding))
            [goal.status, goal.detail] = ["provisional", "No counterexample so far. Still searching…"];
          provisional = { text, verdict };
          if (text === draft.text) board.showLoad(verdict.load ?? undefined);
          render();
          verdict = await check(sent);
        }
        if (verdict.is_passed && !isPreview) {
          draft.passed = text;
          await saveDraft();
        }
        latest = { text, verdict, isPreview };
        if (!isPreview) startedMs = Date.now();
        if (text === draft.text) board.showLoad(verdict.load ?? undefined);
        if (verdict.is_passed && (kvorum.live || (await kvorum.ledger.hasPlan()))) {
          /** @type {StudySummary} */
          const { blocks, is_day_done, next: task } = await study("summary");
          if (blocks.some(({ href }) => new URL(href, location.href).searchParams.get("challenge") === id))
            planned = is_day_done
              ? { text: "Today", href: "index.html", advice: "That completes today's plan." }
              : { text: "Continue", href: task.href, advice: `Next: ${task.what}.` };
        }
      } catch (thrown) {
        error = thrown.message;
      }
      const isUsingBoard = provisional && stage.contains(document.activeElement);
      [isRunning, provisional] = [false, undefined];
      render();
      body.scrollTop = 0;
      if (!isUsingBoard) body.focus({ preventScroll: true });
    };

    /** @param {string} text */
    const replaceDesign = async (text) => {
      await board.setText(text);
      [draft.text, drawingProblems] = [(await board.state()).text, []];
      saveDraft();
      board.showLoad(undefined);
      render();
    };

    const showHint = async () => {
      board.closeSheets();
      draft.hints = Math.min(draft.hints + 1, hints.length + 1);
      saveDraft();
      if (draft.hints > hints.length) {
        await replaceDesign(challenge.solution);
        shownSolution = draft.text;
        body.scrollTop = 0;
        return render();
      }
      render();
      body.querySelector(".challenge-hint:last-of-type")?.scrollIntoView({ block: "nearest" });
    };

    const hintParts = () =>
      hints
        .slice(0, draft.hints)
        .map((hint, at) =>
          element(
            "aside",
            { className: "challenge-hint" },
            element("b", {}, `Hint ${at + 1} of ${hints.length}. `),
            hint,
          ),
        );

    /** @param {string} text @param {string} [tone] */
    const headline = (text, tone = "") => element("h2", { className: tone, role: "status" }, text);
    const story = () => element("p", { className: "challenge-story" }, challenge.story);
    const openGoals = () => goalList(challenge.goals.map((text) => ({ text })));
    const restart = () => button("Start over with the starting design", () => replaceDesign(challenge.start));
    const hintButton = () => action(draft.hints < hints.length ? "Hint" : "Show a solution", showHint, "plain");

    /** Returns the name of the current state, the panel's contents and its buttons. @returns {[string, Children, Children]} */
    const describe = () => {
      if (provisional?.text === draft.text)
        return ["provisional", [headline("Results so far"), goalList(provisional.verdict.goals, watcherOf)], []];
      if (!latest) {
        const parts = [
          story(),
          note(originNote(challenge)),
          element("h3", {}, "Goals"),
          openGoals(),
          ...drawingProblems.map(refusal),
        ];
        return ["intro", parts, [action("Run the design", () => run())]];
      }
      const { verdict, isPreview } = latest;
      const rest = [...hintParts(), element("h3", {}, "What happened"), story(), restart()];
      if (draft.text !== latest.text && draft.text === shownSolution) {
        const parts = [
          headline("The drawing now has a solution"),
          note("It follows the last hint."),
          ...hintParts().slice(-1),
        ];
        return ["edited", [...parts, openGoals(), restart()], [action("Run the solution", () => run())]];
      }
      if (draft.text !== latest.text) {
        const parts = [...drawingProblems.map(refusal), headline("Will your change meet the goals?"), openGoals()];
        return ["edited", [...parts, ...rest], [hintButton(), action("Run my design", () => run())]];
      }
      if (verdict.is_passed && isPreview && design.origin !== "solved") {
        const text = "Your earlier choices cover this. To see the problem, try a design that has it.";
        const buttons = [
          action("See it fail", () => replaceDesign(challenge.start).then(() => run(true)), "plain"),
          action("Count it as passed", () => run(false)),
        ];
        return [
          "covered",
          [headline("Your design already passes", "good"), note(text), goalList(verdict.goals)],
          buttons,
        ];
      }
      if (verdict.debrief) {
        const [text, href] =
          next && round === 0
            ? ["Next challenge", addressOf(next.id)]
            : isInLesson && round === 0
              ? ["Back to the lesson", `${lesson.href}#in-the-interview`]
              : ["All challenges", "challenges.html"];
        const buttons =
          planned && planned.href !== href
            ? [link(text, href, "plain"), link(planned.text, planned.href)]
            : [link("Today", "index.html", "plain"), link(text, href)];
        const moment = verdict.load?.events.length ? "The drawing shows the run's worst moment." : "";
        const parts = [
          headline("Passed", "good"),
          note(`${moment} ${planned?.advice ?? ""}`),
          ...debrief(verdict.debrief),
          element("h3", {}, "Goals"),
        ];
        return ["passed", [...parts, goalList(verdict.goals), restart()], buttons];
      }
      const missed = verdict.goals.filter(({ status }) => status !== "met").length;
      const title = missed > 0 ? `${missed} of ${verdict.goals.length} goals not met` : "This design can't run";
      const prompt = element(
        "p",
        { className: "challenge-prompt" },
        challenge.offer.kinds.length > 0 ? "Change or add a box" : "Change a box's settings",
      );
      const goals = missed > 0 ? goalList(verdict.goals, watcherOf) : openGoals();
      return [
        "failed",
        [headline(title, "bad"), ...verdict.problems.map(refusal), goals, ...rest],
        [hintButton(), prompt],
      ];
    };

    const render = () => {
      const hadFocus = actions.contains(document.activeElement);
      const [state, parts, buttons] = describe();
      if (state !== view.dataset.state) body.scrollTop = 0;
      [view.dataset.state, view.ariaBusy] = [state, `${isRunning}`];
      body.replaceChildren(error ? refusal(error) : "", ...parts);
      showWarning();
      const waiting = element("p", { className: "challenge-prompt is-running", role: "status" }, "Running the design…");
      actions.replaceChildren(...(isRunning ? [waiting] : buttons));
      if (hadFocus) (actions.querySelector("button") ?? body).focus({ preventScroll: true });
    };
    render();

    const followOtherTabs = kvorum.coalesced(async () => {
      const before = seen;
      /** @type {ChallengeDraft | undefined} */
      const stored = await storage.get(draftKey);
      if (stored?.opening !== draft.opening) return;
      draft.hints = Math.max(draft.hints, stored.hints);
      await board.state();
      if (stored.text === before || draft.text !== before) return;
      arriving = stored.text;
      await board.setText(arriving);
      arriving = undefined;
    });
    storage.onChange((key) => key === draftKey && followOtherTabs());
    document.addEventListener("visibilitychange", () => !document.hidden && followOtherTabs());
    if (saved && saved.opening !== draft.opening) saveDraft();
  };

  const id = query.get("challenge");
  try {
    await (id === null ? showList() : showChallenge(id));
  } catch (error) {
    root.replaceChildren(refusal(error.message));
  }
})(window.kvorum);
