// What the store and system challenges share: the screen, the saved draft, the judge's calls, the hints, and what comes next.
"use strict";

window.kvorum.openChallengeSession = async (root, challenge) => {
  const { kvorum } = window;
  const { element, study, work } = kvorum;
  const { action, addressOf, fillWindow, link, refusal, waiting, wayBack } = kvorum.challengeParts;
  const { id, round, lesson, next, design, store } = challenge;
  /** On a phone, the full search can take longer than `study` allows. */
  const CHECK_MS_MAX = 300_000;

  const [drafts, name] = [work.drafts(`challenge/${id}/`), `${round}`];
  await drafts.refresh();
  /** The stored version that the board is based on. @type {ChallengeDraft | undefined} */
  let base = drafts.get(name);
  const isSolved = design.origin === "solved";
  /** Returns whether a draft belongs to the design that the challenge opens with now. @param {ChallengeDraft} it */
  const continues = (it) =>
    (it.opening === undefined ? !isSolved : it.opening === design.text) || (isSolved && !!it.passed);
  // A solution that was shown must not be waiting when its challenge comes back.
  const isSpoiled = !!base?.solution && [base.solution, base.passed].includes(base.text);
  const isResumed = !!base && continues(base) && !isSpoiled;
  /** @type {ChallengeDraft} */
  const draft = { text: design.text, hints: 0, ...(isResumed && base), opening: design.text };
  // The hints were counted with the pass.
  if (isSolved && base?.opening !== design.text) draft.hints = 0;
  /** Says where a drawing that this one replaced is kept. */
  let replaced = "";
  /** @param {ChallengeDraft} other @param {string} cause */
  const setAside = (other, cause) => {
    if (![draft.text, other.opening, other.passed, other.solution].includes(other.text))
      replaced = `${cause} ${kvorum.drawings.keepCopy(challenge.title, other.text)}`;
  };
  /** A pass changes the design that the challenge opens with elsewhere. @param {ChallengeDraft} it */
  const isShared = (it) => continues(it) || !!it.passed;
  /** @param {DraftConflict} conflict */
  const resolve = ({ base, theirs, mine }) => {
    const baseText = base?.text ?? design.text;
    if (isShared(theirs)) draft.hints = Math.max(mine.hints, theirs.hints);
    if (isShared(theirs) && mine.text === baseText)
      return { ...theirs, ...mine, hints: draft.hints, text: theirs.text };
    if (theirs.text !== baseText) setAside(theirs, "Another tab or the terminal had different edits.");
    return { ...mine, hints: draft.hints };
  };
  const saveDraft = () => {
    const edited = base;
    base = { ...draft };
    drafts.set(name, draft, { base: edited, resolve });
    return work.settled();
  };
  if (base && !isResumed) {
    setAside(base, "Your earlier draft started from a different design.");
    await saveDraft();
  }
  const warning = refusal("");
  // The challenge covers the page's own banner about storage.
  const showWarning = () => {
    warning.textContent = work.problem() ?? replaced;
    if (warning.textContent) body.prepend(warning);
    else warning.remove();
  };

  const stage = element("div", { className: "challenge-board" });
  const body = element("div", {
    className: "challenge-body",
    tabIndex: 0,
    role: "region",
    ariaLabel: "Goals and results",
  });
  const actions = element("div", { className: "challenge-actions" });

  work.onSave(showWarning);

  const view = fillWindow(
    root,
    {
      back: store ? wayBack(lesson.href) : "challenges.html#system-challenges",
      place: store ? `Lesson ${lesson.lesson} challenge` : round > 0 ? "Review" : "System challenge",
      title: challenge.title,
    },
    stage,
    element("div", { className: "challenge-panel" }, body, actions),
  );
  view.classList.add(store ? "is-store" : "is-system");
  view.dataset.state = "loading";
  // The board takes a moment to start, which leaves time to read the story.
  const story = element("p", { className: "challenge-story" }, challenge.story);
  body.append(story);
  actions.append(waiting("Loading the picture…"));

  /** Makes a call that may run the design. @param {string} name @param {object} request */
  const call = (name, request) => {
    const sent = { id, round, ...request };
    return kvorum.live
      ? study(`challenge-${name}`, sent)
      : kvorum
          .module("study")
          .record({ call: `study/challenge-${name}`, sent }, { bankCall: "study/bank", timeoutMs: CHECK_MS_MAX });
  };

  let startedMs = Date.now();
  /** The hints, and the design that they are about. @type {{ text: string, hints: string[] }} */
  let advice = { text: "", hints: [] };
  /** Another tab's draft, while the board loads it. @type {ChallengeDraft | undefined} */
  let arriving;

  const loadHints = async () => {
    const { text } = draft;
    if (draft.hints > 0 && advice.text !== text) advice = { text, ...(await call("hints", { text })) };
  };

  /** Returns the course's next step: a challenge, the rest of the lesson, or its end. @returns {Promise<[string, string]>} */
  const nextInCourse = async () => {
    if (!store) return ["All challenges", "challenges.html#system-challenges"];
    if (next) return ["Next challenge", addressOf(next.id)];
    /** @type {ChallengeList} */
    const list = await study("challenge-list");
    return list.next && list.next.track !== "next" && list.next.id !== id
      ? ["Next challenge", addressOf(list.next.id)]
      : ["Your three stores", "challenges.html?stores=1"];
  };

  return {
    challenge,
    draft,
    view,
    stage,
    body,
    actions,
    story,
    call,
    showWarning,
    loadHints,
    keep(text) {
      draft.text = text;
      if (text === arriving?.text) base = arriving;
      else saveDraft();
    },
    offerRestart(error) {
      if (draft.text === design.text) throw error;
      const restart = async () => {
        kvorum.drawings.keepCopy(challenge.title, draft.text);
        draft.text = design.text;
        await saveDraft();
        location.reload();
      };
      const advice = "Fix its file and reload this page, or start over. The Whiteboard page will keep a copy.";
      body.replaceChildren(refusal(`Your draft can't be shown: ${error.message}`), element("p", {}, advice));
      actions.replaceChildren(action("Start this challenge over", restart));
    },
    async judge(request, onProvisional) {
      const sent = { hints: draft.hints, elapsed_ms: Date.now() - startedMs, ...request };
      replaced = "";
      /** @type {ChallengeVerdict} */
      let verdict = await call("check", { ...sent, provisional: !window.kvorumSkipsProvisional });
      if (verdict.provisional) {
        for (const goal of verdict.goals.filter((it) => it.status === "met" && (it.finding || it.run)))
          [goal.status, goal.detail] = ["provisional", "No counterexample so far. Still searching…"];
        onProvisional(verdict);
        verdict = await call("check", sent);
      }
      if (!request.is_preview) startedMs = Date.now();
      if (verdict.is_passed && !request.is_preview) {
        draft.passed = request.text;
        await saveDraft();
      }
      return verdict;
    },
    async takeSolution() {
      const { text } = await call("solution", { text: draft.text });
      draft.solution = text;
      return text;
    },
    async takeHint() {
      draft.hints = Math.min(draft.hints + 1, challenge.hint_count);
      await Promise.all([saveDraft(), loadHints()]);
    },
    lastHint: () => advice.hints.at(-1),
    hints: () =>
      advice.hints
        .slice(0, draft.hints)
        .map((hint, at) =>
          element(
            "aside",
            { className: "challenge-hint" },
            element("b", {}, `Hint ${at + 1} of ${challenge.hint_count}. `),
            hint,
          ),
        ),
    async onward() {
      const [text, href] = await nextInCourse();
      /** @type {StudySummary | undefined} */
      const plan = kvorum.live || (await kvorum.ledger.hasPlan()) ? await study("summary") : undefined;
      const isPlanned = plan?.blocks.some((it) => new URL(it.href, location.href).searchParams.get("challenge") === id);
      // Without an interview date, the plan is only a suggestion, so building comes first.
      if (!plan?.interview || !isPlanned || (!plan.is_day_done && plan.next.href === href)) {
        const other =
          store && !next
            ? link(`Read lesson ${lesson.lesson}`, lesson.href, "plain")
            : plan?.interview
              ? link("Today", "index.html", "plain")
              : link("Make a plan", "index.html?plan", "plain");
        return { advice: "", buttons: [other, link(text, href)] };
      }
      return {
        advice: plan.is_day_done ? "That completes today's plan." : `Next in today's plan: ${plan.next.what}.`,
        buttons: [
          link(text, href, "plain"),
          plan.is_day_done ? link("Today", "index.html") : link("Continue", plan.next.href),
        ],
      };
    },
    followOtherTabs(settle, setText) {
      const follow = kvorum.coalesced(async () => {
        await settle();
        /** @type {ChallengeDraft | undefined} */
        const stored = drafts.get(name);
        if (!stored || !isShared(stored)) return;
        draft.hints = Math.max(draft.hints, stored.hints);
        if (stored.text === draft.text) return;
        arriving = stored;
        await setText(stored.text);
        arriving = undefined;
      });
      drafts.watch(name, follow);
      showWarning();
    },
  };
};
