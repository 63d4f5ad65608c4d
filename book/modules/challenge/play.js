// Plays a main challenge. Its failure plays first, and a picked option or an exact name runs the store at once:
//
//   loading --> failed <--> running --> passed
//                  `--> edited --^
//
// The store is `edited` after a change that isn't a whole answer: one on a part's card, one from another tab, or one that
// Kvorum asks about. A failed try stays in the picture until the next answer, and Rust chooses the store that the answer
// applies to. A pass is provisional until its search has finished, and a refutation opens the challenge again.
import { call, prepare } from "../core/call.js";
import { button, element, isRendered } from "../core/elements.js";
import { queue } from "../core/turns.js";
import { mountStore } from "../whiteboard/open-store/kit.js";
import { createAnswerForm, saidParts } from "./answer-form.js";
import { whiteboardLink } from "./learner-store.js";
import { createWarning, headline, hintCards, note, otherAnswers, refusal, sentenceToSay, storyOf } from "./parts.js";
import { createRequirements } from "./requirements.js";

const RUNNING = "Checking every requirement…";
const READING = "Looking at your store…";
const SEARCHING = "This result is provisional. You can go on while Kvorum searches for other ways to break your store.";
/** The dock can cover this much of the picture's margin without hiding anything. */
const COVERED_PX_MIN = 8;
const NEXT_TRY = "Your next answer replaces this, unless the fix needs both.";
const CONFIRMED = "Kvorum also searched for other ways to break these requirements, and found none.";

/** A goal's run, and the design that it is from. @typedef {{ goal: ShownGoal, text: string }} ShownRun */
/** A button's label and its action. @typedef {[string, () => unknown]} Command */

/** @param {ChallengeVerdict} verdict */
const firstUnmet = ({ goals }) => goals.find((it) => it.status === "fails" || it.status === "unknown");

/**
 * Returns a reply without its question, and without the sentences that `changes` cover.
 * After several answers, "Added: A and B." covers "Added: B."
 * @param {string} reply @param {string[]} changes
 */
function withoutChanges(reply, changes) {
  const opening = (/** @type {string} */ sentence) => sentence.split(/[:=]/)[0];
  const sentences = reply.split(/(?<=\.) /);
  return sentences.filter((it) => !it.endsWith("?") && !changes.map(opening).includes(opening(it))).join(" ");
}

/**
 * Returns a function that plays the latest run again.
 * @param {import("./mount.js").ChallengeScreen} screen @param {ChallengeSession} session
 * @param {StoreChallengeOptions & { reopen(): void }} options @param {AbortSignal} signal
 */
export async function playStoreChallenge({ root, lead, notes, dock, stage }, session, options, signal) {
  const { challenge, draft } = session;
  const { design, start: failing } = challenge;
  const solved = design.origin === "solved" && design.text;
  const isSolved = design.origin === "solved" && [design.text, draft.passed].includes(draft.text);
  /** Whether the store opens without the failure, so that there is nothing to answer. */
  let isSettled = isSolved;

  /** @type {"loading" | "failed" | "edited" | "running" | "passed"} */
  let state = "loading";
  /** The latest run of the learner's store. @type {{ text: string, verdict: ChallengeVerdict } | undefined} */
  let latest;
  /** The run in the picture. @type {ShownRun | undefined} */
  let playing;
  /** The failure that the story tells, once it has played. @type {ShownRun | undefined} */
  let failure;
  /** What Kvorum remembers of its last question. @type {ChallengeRequest["pending"]} */
  let pending;
  /** Whether that question is about a change that the answer has already made. */
  let isIncomplete = false;
  let [busy, error] = ["", ""];
  /** The model answer, if it made the latest change, and the reply to that change. */
  let [modelWords, lastReply] = ["", ""];
  /** What the learner typed before the options. */
  let idea = "";
  let [isTaught, wantsHelp] = [!!options.isTaught, false];
  /** Whether the latest pass still awaits its search, and the sentence about that search. */
  let [isProvisional, searchNote] = [false, ""];
  const resumed = draft.text !== design.text && draft.text;

  const store = await mountStore({
    parent: stage,
    text: draft.text,
    store: challenge.store ?? "",
    async edit(kind, request) {
      const reply = await call(`board/${kind}`, request);
      form.reply(reply.message);
      return reply;
    },
    onChange(text) {
      session.keep(text);
      [state, playing, pending, isSettled, lastReply] = ["edited", undefined, undefined, false, ""];
      render();
    },
  });
  if (signal.aborted) store.destroy();
  signal.throwIfAborted();
  signal.addEventListener("abort", store.destroy);
  stage.querySelector(":scope > .challenge-prompt")?.remove();

  const inTurn = queue();
  /** Runs `work` after the earlier tasks, and shows `label` meanwhile. @param {string} label @param {() => Promise<unknown>} work */
  const task = (label, work) =>
    inTurn(async () => {
      if (signal.aborted) return;
      [busy, error] = [label, ""];
      render();
      await work().catch((/** @type {Error} */ thrown) => {
        error = thrown.message;
        if (state === "running" || state === "loading") [state, isSettled] = ["edited", false];
      });
      busy = "";
      render();
    });

  /** Returns the failure that the story tells. */
  const findFailure = async () => {
    failure ??= await session.call("check", { text: failing, is_preview: true, provisional: true }).then((verdict) => {
      const goal = firstUnmet(verdict);
      return goal && { goal, text: failing };
    });
    return failure;
  };
  /** Plays a run beside the story's failure, if both have the same moves. @param {ShownRun | undefined} run */
  const watch = async (run) => {
    playing = run;
    if (!run?.goal.story) return;
    const [{ goal, text }, result] = [run, run.goal.story];
    const before = text === failing ? undefined : (await findFailure())?.goal;
    if (signal.aborted || playing !== run) return;
    const hasSameMoves = before?.id === goal.id && before?.story?.id === result.id && !!result.steps[0]?.move_number;
    const changes = latest?.text === text ? latest.verdict.changes?.join(" ") : "";
    const own = {
      title: text === failing ? "Before" : latest?.verdict.is_passed ? "After" : "Your try",
      detail: ((hasSameMoves || !latest?.verdict.is_passed) && changes) || goal.text,
      result,
    };
    await store.play(
      ...(hasSameMoves && before?.story ? [{ title: "Before", detail: "", result: before.story }] : []),
      own,
    );
  };
  /** On a phone, this scrolls the story away, so that the picture stays above a field that has grown. */
  const showPicture = () => root.scrollTo({ top: stage.offsetTop });

  /** Plays a design's failure, which isn't an attempt. @param {string} text */
  const preview = async (text) => {
    const verdict = await session.call("check", { text, is_preview: true, provisional: true });
    const goal = firstUnmet(verdict);
    if (text === failing) failure = goal && { goal, text };
    if (text !== draft.text) return;
    const hasFailed = !!goal || !!verdict.problems?.length;
    [latest, state] = hasFailed ? [{ text, verdict }, "failed"] : [undefined, "edited"];
    await watch(goal && { goal, text });
    if (hasFailed) await session.loadHints();
  };

  const run = async () => {
    const text = await store.text();
    [draft.text, state, latest, busy] = [text, "running", undefined, RUNNING];
    render();
    const hints = Math.max(draft.hints, Number(!!draft.has_picked));
    const isRepeat = isSettled;
    const verdict = await session.judge({ text, hints, is_preview: isRepeat });
    [isProvisional, searchNote] = [!!verdict.is_passed && !!verdict.provisional, ""];
    if (isProvisional) {
      searchNote = SEARCHING;
      // The search for an earlier pass may have finished long ago.
      if (!(await resumeSearches()) && isRepeat) [isProvisional, searchNote] = [false, ""];
    }
    // Another tab may have changed the store.
    if (text !== draft.text || signal.aborted) return;
    latest = { text, verdict };
    isSettled &&= !!verdict.is_passed;
    const goal = firstUnmet(verdict) ?? verdict.goals.find((it) => it.id === failure?.goal.id) ?? verdict.goals[0];
    await watch(goal && { goal, text });
    state = verdict.is_passed ? "passed" : "failed";
    if (verdict.is_passed) return;
    showPicture();
    await session.loadHints();
  };

  /** @param {ChallengeVerdict} verdict */
  const describeChange = ({ changes = [] }) => changes.join(" ") || "Your store meets every requirement.";
  const goOn = () => {
    if (state === "passed" && latest) {
      const total = latest.verdict.goals.length;
      // The next steps are about the course's store, which lacks any other parts of this answer.
      const change = latest.verdict.debrief?.note ?? describeChange(latest.verdict);
      options.onPassed?.({ change, met: total, total, isProvisional });
    }
    options.onContinue();
  };

  /** @param {Error} error */
  const showStoppedSearch = ({ message }) => {
    searchNote = `This result is provisional. Its search has stopped, and will start again on the next page. ${message}`;
    render();
  };
  /** The time of this challenge's latest pass that awaits its search. */
  let awaitedMs = 0;
  /** @param {SearchOutcome} outcome */
  const showOutcome = ({ search, isRefuted, error }) => {
    if (search.challenge !== challenge.id || search.at_ms !== awaitedMs || !isProvisional) return;
    if (error) return showStoppedSearch(error);
    if (isRefuted) return options.reopen();
    [isProvisional, searchNote] = [false, CONFIRMED];
    render();
  };
  /** Continues the searches, and returns whether one of this challenge is unfinished. */
  const resumeSearches = async () => {
    try {
      const { searches } = await import("../challenge-progress/main.js");
      searches.onOutcome(showOutcome, signal);
      const own = (await searches.resume()).filter((it) => it.challenge === challenge.id);
      awaitedMs = own.at(-1)?.at_ms ?? 0;
      // The challenge itself now tells about the refutation.
      if (design.origin === "refuted") await Promise.all(own.filter((it) => it.unmet).map(searches.dismiss));
      return own.some((it) => !it.unmet);
    } catch (error) {
      showStoppedSearch(error);
      return true;
    }
  };

  /** Applies a reply, and runs a store that is a whole try. @param {ChallengeAnswer} reply */
  const apply = async (reply) => {
    const { text, is_changed, is_ready, message } = reply;
    // On a phone, the options would cover the run of a wrong pick, so they wait for the main button.
    if (is_ready && matchMedia("(width < 900px)").matches)
      Object.assign(reply, { question: "", choices: [], rows: [], pending: undefined });
    form.reply(message, reply);
    if (is_changed) {
      await store.setText(text);
      lastReply = message;
    }
    [pending, isIncomplete] = [reply.pending, !is_ready && (is_changed || isIncomplete)];
    if (state !== "edited") return;
    if (is_ready) await run();
    else if (text === failing) await preview(text);
  };
  /** Sends the words, and then any picks for the rows that follow. @param {string} words @param {string[]} picks */
  const answer = (words, ...picks) => {
    const typed = form.typed();
    return task(READING, async () => {
      // A second Enter may have been waiting behind the answer that passed.
      if (state === "passed") return;
      const text = await store.text();
      let reply = await session.call("answer", { text, words, pending });
      for (const pick of picks) reply = await session.call("answer", { text, words: pick, pending: reply.pending });
      [wantsHelp, modelWords, idea] = [!!reply.wants_help, "", reply.idea ?? idea];
      if (reply.counts_as_hint) session.notePick();
      if (reply.counts_as_hint && !reply.is_search) form.markFailed(words);
      if (!reply.is_search || words !== typed.trim()) form.clear(typed);
      if (!wantsHelp) return apply(reply);
      form.reply("");
      // The choices are gone from the screen, so a number must not pick one.
      pending = undefined;
      if (reply.wants_help === "teach" && !isTaught) teach();
      else if (reply.wants_help === "hint" && draft.hints < challenge.hint_count) showHint();
      else form.reply(isTaught ? "Take a hint, or see the model answer." : "Those are all the hints. Try Teach me.");
    });
  };
  const showModelAnswer = () =>
    task(READING, async () => {
      const reply = await session.call("answer", { text: await store.text(), wants_model: true });
      [wantsHelp, modelWords] = [false, reply.words ?? ""];
      await apply(reply);
    });
  /** @param {number} [count] */
  const showHint = (count) =>
    task(READING, async () => {
      await session.takeHint(count);
      // A phone has no room for both, and the last hint says what to type.
      if (wantsHelp || form.hasChoices()) form.reply("");
      pending = form.isSearch() ? pending : undefined;
      wantsHelp = false;
      render();
      showPicture();
    });
  const teach = () => {
    if (options.onTeachMe) return options.onTeachMe();
    isTaught = true;
    // The last hint is the model answer, which the main button offers next.
    showHint(challenge.hint_count - 1);
  };
  const restart = () =>
    task(READING, async () => {
      form.reply("");
      [modelWords, idea, isProvisional] = ["", "", false];
      await store.setText(failing);
      await preview(await store.text());
      render();
      form.focus();
    });
  /** @param {ShownRun} run */
  const showRun = (run) => watch(run).then(render).then(showPicture);

  const isAsking = () => !isSettled && state !== "passed";
  /** Returns the line above the field. */
  const question = () => {
    if (state === "running") return "Does that fix it?";
    if (state === "edited") return "Run your store, or change something else.";
    if (state === "loading" || draft.text === failing) return challenge.ask;
    return playing && !playing.goal.is_new
      ? `An earlier requirement now fails: “${playing.goal.text}”. ${challenge.ask}`
      : `It still fails. ${challenge.ask}`;
  };

  /** @returns {Children} */
  const leadParts = () => {
    // These sentences are about the store that the challenge opened with.
    const changes = draft.text === design.text && design.origin !== "start" ? design.changes : [];
    const origin = [draft.text === resumed && !isSolved ? "This is your try from last time." : "", ...changes].join(
      " ",
    );
    const opening = [story, origin.trim() && element("p", { className: "challenge-changes" }, origin.trim())];
    if (state !== "passed" || !latest?.verdict.debrief) return opening;
    const title = isSettled ? "You have passed this challenge" : "That fixes it";
    const model = modelWords && `The model answer is “${modelWords}”. `;
    // A reply can say more than what changed, such as which part runs instead of one that the engine lacks.
    const remarks = withoutChanges(lastReply, latest.verdict.changes ?? []);
    return [
      ...(isSettled ? opening : []),
      headline(isProvisional ? `${isSettled ? "Passed" : title} so far` : title, "good"),
      element("p", { className: "challenge-change" }, `${model}${describeChange(latest.verdict)}`),
      note(`${remarks} ${latest.verdict.debrief.note ?? ""}`),
    ];
  };

  /** Returns whether the store can run. It can't while a question about the answer's own change is open. */
  const canRun = () => state === "edited" && !(form.hasChoices() && isIncomplete);
  /** Returns whether the main button leads on to the teaching, because the learner has seen the options. */
  const isTeachingNext = () => form.hasChoices() && !form.typed().trim() && !canRun();
  /** Returns the main button, and whether it has to wait for the current task. @returns {[...Command, boolean]} */
  const mainCommand = () => {
    if (!isAsking()) return ["Continue", goOn, state !== "passed" && !isSolved];
    if (isTeachingNext())
      return isTaught ? ["Show the model answer", showModelAnswer, true] : ["Teach me", teach, !options.onTeachMe];
    if (canRun() && !form.typed().trim()) return ["Run my store", () => task(RUNNING, run), true];
    const label = form.isSearch() && form.typed().trim() ? "Try it" : "Show the options";
    return [label, form.submit, busy === READING || state === "running"];
  };
  /** Returns the other buttons, by a key that stays the same when a label changes. @returns {Record<string, Command | false>} */
  const otherCommands = () => {
    const canRestart = draft.text !== failing && state !== "loading";
    return {
      parts: isAsking() && form.hasChoices() && ["Something else", () => answer("Something else")],
      hint: isAsking() && draft.hints < challenge.hint_count && ["Hint", () => showHint()],
      teach: isAsking() && !isTeachingNext() && (isTaught ? ["Model answer", showModelAnswer] : ["Teach me", teach]),
      run: isAsking() && canRun() && !!form.typed().trim() && ["Run", () => task(RUNNING, run)],
      // A failed try needs no undoing, because the next answer replaces it.
      restart: canRestart && (state === "edited" || state === "passed") && ["Start over", restart],
      skip: isAsking() && isTaught && ["Skip", options.onContinue],
    };
  };

  const story = storyOf(challenge);
  const warning = createWarning(session);
  const form = createAnswerForm(challenge.id, answer, () => render());
  const requirements = createRequirements(challenge, (goal) =>
    goal.status === "fails" && goal.story?.script && goal.id !== playing?.goal.id
      ? () => showRun({ goal, text: draft.text })
      : undefined,
  );
  const [outcome, debrief, advice] = [element("div"), element("div"), element("div", { role: "status" })];
  const more = element("details", { className: "challenge-fold" }, element("summary", {}, "Other answers"), debrief);
  const progress = element("p", { className: "challenge-prompt is-running", role: "status" });
  // The button's action changes after a click, so a double click must count as one.
  const main = element("button", { type: "button", className: "kv-button" });
  main.onclick = ({ detail }) => void (detail > 1 || main.ariaDisabled === "true" || mainCommand()[1]());
  // The buttons stay in the page, so that none loses the focus while a task runs.
  const others = Object.keys(otherCommands()).map((key) => {
    const made = button("", () => (otherCommands()[key] || [])[1]?.());
    made.dataset.command = key;
    return made;
  });
  const buttons = element("div", { className: "challenge-buttons" }, main, ...others);
  // The sentence to say and the note on the search are with the requirements, so that a phone has room for the passing run and its caption.
  const [toSay, searchStatus] = [element("div", { className: "challenge-lead is-below" }), element("div")];
  const coveredPx = () => {
    const caption = stage.querySelector(".is-chosen > .scene-caption");
    // A caption's box has room for more lines than it may have.
    const lines = new Range();
    if (caption) lines.selectNodeContents(caption);
    const last = toSay.querySelector("blockquote") ?? (isRendered(caption) ? lines : stage);
    return last.getBoundingClientRect().bottom - dock.getBoundingClientRect().top;
  };
  /** On a phone, the start of the story makes way for a failure's long caption. */
  const followCaption = () => {
    if (state === "failed" && !busy)
      root.scrollBy({ top: Math.max(0, Math.min(Math.ceil(coveredPx()), stage.offsetTop - root.scrollTop)) });
    showBelow();
  };
  stage.addEventListener("scene-step", followCaption, { signal });
  const scrollDown = () => root.scrollBy({ top: Math.min(coveredPx(), root.clientHeight - dock.offsetHeight) });
  const below = button("More ↓", scrollDown, { className: "challenge-below", tabIndex: -1, ariaHidden: "true" });
  // On a phone the dock covers whatever doesn't fit, so a button shows that the run, or the sentence to say, continues under it.
  const showBelow = () => {
    below.hidden = coveredPx() < COVERED_PX_MIN;
  };
  const sizes = new ResizeObserver(showBelow);
  for (const part of [root, lead, stage, toSay, dock]) sizes.observe(part);
  root.addEventListener("scroll", showBelow, { signal });
  signal.addEventListener("abort", () => sizes.disconnect());
  lead.replaceChildren(warning.line, outcome, requirements.open);
  const toWhiteboard = element("a", { className: "challenge-note" }, "Open this store on the whiteboard");
  notes.replaceChildren(toSay, searchStatus, requirements.fold, more, toWhiteboard);
  dock.replaceChildren(below, advice, form.box, progress, buttons);

  /** Replaces children only if their text changes, so that a screen reader doesn't repeat them. @param {HTMLElement} box @param {Children} parts */
  const fill = (box, parts) => {
    const text = parts.map((it) => (typeof it === "string" ? it : it.textContent)).join("");
    if (text !== box.textContent) box.replaceChildren(...parts);
  };
  const render = () => {
    if (signal.aborted) return;
    const verdict = latest?.text === draft.text ? latest.verdict : undefined;
    const [hasJustPassed, focused] = [state === "passed" && root.dataset.state !== state, document.activeElement];
    const hadFocus = root.contains(focused);
    [root.dataset.state, root.ariaBusy] = [state, `${!!busy}`];
    const hasFailedTry = state === "failed" && draft.text !== failing;
    root.classList.toggle("has-failed-try", hasFailedTry);
    root.classList.toggle("wants-help", wantsHelp);
    dock.classList.toggle("teaches-by-hints", isTaught && !options.onTeachMe);
    store.setEditable(isAsking());
    warning.update();
    fill(outcome, leadParts());
    const said = idea && !modelWords ? element("p", { className: "challenge-said" }, ...saidParts(idea)) : "";
    fill(
      toSay,
      state === "passed" && verdict?.debrief ? [...sentenceToSay({ ...verdict.debrief, note: null }), said] : [],
    );
    fill(searchStatus, state === "passed" ? [note(searchNote)] : []);
    requirements.show(verdict?.goals ?? [], state === "passed" ? isProvisional : !!verdict?.provisional);
    [more.hidden, toWhiteboard.hidden] = [state !== "passed", state !== "passed" && draft.text !== solved];
    toWhiteboard.href = whiteboardLink(draft.text);
    fill(debrief, verdict?.debrief ? otherAnswers(verdict.debrief) : []);

    const { reading } = options;
    const link = isTaught && reading && element("a", { href: reading.href }, reading.text);
    fill(advice, [
      ...(error ? [error] : (verdict?.problems ?? [])).map(refusal),
      ...(isAsking() ? [...hintCards(session), link ? element("p", { className: "challenge-note" }, link) : ""] : []),
    ]);
    form.box.hidden = !isAsking();
    form.ask(question(), hasFailedTry ? NEXT_TRY : "");
    progress.textContent = busy;

    const [label, , waits] = mainCommand();
    [main.textContent, main.ariaDisabled] = [label, `${waits && !!busy}`];
    // No button may stand out beside the options.
    main.className = isAsking() && isTeachingNext() ? "plain" : "kv-button";
    main.toggleAttribute("data-main", !busy);
    const commands = Object.values(otherCommands());
    for (const [at, other] of others.entries())
      [other.hidden, other.textContent] = [!commands[at], (commands[at] || [""])[0]];

    if (hasJustPassed) root.scrollTo({ top: 0 });
    const isLost = hadFocus && !isRendered(focused);
    // The focus stays with a learner who is using the picture or the rest of the page.
    const isIdle = focused === document.body || focused?.contains(root) || dock.contains(focused);
    if (isLost || (hasJustPassed && isIdle)) main.focus({ preventScroll: true });
  };

  render();
  if (isAsking()) form.focus();
  else main.focus({ preventScroll: true });
  if (design.origin === "refuted") resumeSearches();
  session.followOtherTabs(store.text, store.setText);
  task("Running your store…", async () => {
    await preview(isSettled ? failing : draft.text);
    if (isSettled) await run();
  }).then(() => {
    followCaption();
    prepare("judge");
  });
  return () => void watch(playing);
}
