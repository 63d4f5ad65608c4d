// An interview in progress: the conversation on one side, and the current task, the whiteboard and the results on the other.
import { call } from "../../core/call.js";
import { button, div, element, refused } from "../../core/elements.js";
import { queue } from "../../core/turns.js";
import { onSave, saveFailure, settled, problem as workProblem } from "../../core/work/main.js";
import { parts } from "../../study/parts.js";
import { createBoard } from "./board.js";
import { createQuestionRun } from "./choices.js";
import { createClock } from "./clock.js";
import { createComposer } from "./composer.js";
import { showInterview } from "./main.js";
import { draftsOf, hooks, root } from "./page.js";
import { createResults } from "./results.js";
import { createSearch } from "./search.js";
import { createTalk, runsOf } from "./talk.js";
import { taskOf } from "./tasks.js";
import { createVoice } from "./voice.js";

/** A call that takes longer than this gets a progress bar. */
const SLOW_MS = 600;
/** The conversation counts as being on screen while this much of it is visible. */
const IN_VIEW_FRACTION = 0.5;
/** In these phases the whiteboard hides its claims and its checklist, which would give the requirements away. */
const SKETCH_PHASES = ["requirements", "estimation", "api"];

/** Returns a text that changes whenever the interviewer expects something different. @param {InterviewState} interview */
const turnOf = ({ phase, step, design }) =>
  JSON.stringify([
    phase?.id,
    step.kind,
    "say" in step && step.say,
    step.kind === "mark" && step.review?.dimension,
    step.kind !== "ask" && design,
  ]);
/** @param {InterviewState} interview @param {number} from The first line to include. */
const spoken = ({ said, step }, from) => [
  ...said.slice(from).flatMap((line) => (line?.who === "interviewer" || line?.who === "predictions" ? line.text : [])),
  ...(step.kind !== "ask" && "say" in step ? [step.say] : []),
];

/** Builds the place that shows progress, errors and notices. */
const makeFeedback = () => {
  const [message, seconds] = [element("span", { role: "status" }), element("span", { ariaHidden: "true" })];
  const bar = element("progress", { ariaLabel: "Working" });
  const progress = element("div", { className: "iv-progress", hidden: true }, message, seconds, bar);
  const [error, notice] = [refused(), element("p", { role: "status" })];
  const box = div("iv-feedback", progress, error, notice);
  let timer = 0;
  /** @param {string} text An empty text hides the progress bar. @param {number} [done] From 0 to 1, if it is known. */
  const status = (text, done) => {
    [progress.hidden, message.textContent] = [!text, text];
    if (done === undefined) bar.removeAttribute("value");
    else bar.value = done;
    // The seconds keep counting while the same work advances.
    if (done === 1) clearInterval(timer);
    if (done) return;
    clearInterval(timer);
    const since = performance.now();
    seconds.textContent = "";
    const count = () => Object.assign(seconds, { textContent: `${Math.round((performance.now() - since) / 1000)} s` });
    if (text) timer = window.setInterval(count, 1000);
  };
  return { box, progress, error, notice, status };
};

/** @param {HTMLElement} warning @param {() => void} end */
const makeEndDialog = (warning, end) => {
  const confirm = () => {
    dialog.close();
    end();
  };
  const dialog = element(
    "dialog",
    { ariaLabel: "End the interview" },
    element("h2", {}, "End the interview?"),
    element(
      "p",
      {},
      "You'll get a report on what you have done so far, but you can't continue afterward. To take a break instead, pause the interview and come back later.",
    ),
    warning,
    parts.row(
      parts.action("Keep going", () => dialog.close()),
      parts.action("End and see the report", confirm, true),
    ),
  );
  return dialog;
};

/**
 * Builds the button that moves between the conversation and the whiteboard, which a phone shows one above the other.
 * @param {HTMLElement} conversation @param {HTMLElement} boardView @param {InterviewRoom} room
 */
const makeJump = (conversation, boardView, room) => {
  let isInConversation = true;
  const go = () => {
    if (isInConversation) room.showView("board");
    (isInConversation ? boardView : conversation).scrollIntoView({ block: "start" });
  };
  const jump = button("Whiteboard", go, { className: "iv-quiet iv-jump" });
  const observer = new IntersectionObserver(
    (entries) => {
      isInConversation = entries[entries.length - 1].intersectionRatio >= IN_VIEW_FRACTION;
      jump.textContent = isInConversation ? "Whiteboard" : "Chat";
      jump.ariaLabel = `Go to the ${jump.textContent.toLowerCase()}`;
    },
    { threshold: IN_VIEW_FRACTION },
  );
  observer.observe(conversation);
  room.signal.addEventListener("abort", () => observer.disconnect());
  return jump;
};

/** @type {(interview: InterviewState, signal: AbortSignal) => void} */
export const showRoom = (first, signal) => {
  const { id } = first;
  const feedback = makeFeedback();
  const saved = element("span", { className: "iv-saved" });
  const showSaved = () => {
    const problem = workProblem();
    const advice = saveFailure() ?? "This browser can't save your work. Don't leave the page.";
    saved.textContent = problem ? advice : "Everything is saved";
    saved.classList.toggle("refused", !!problem);
  };
  onSave(showSaved, signal);
  const drafts = draftsOf(id, () => {
    // A message about the input no longer applies once the candidate has changed it.
    if (!isBusy) feedback.error.textContent = feedback.notice.textContent = "";
  });
  const tabs = new BroadcastChannel("kvorum-interview");
  signal.addEventListener("abort", () => {
    feedback.status("");
    tabs.onmessage = null;
  });
  const inTurn = queue();
  let isBusy = false;
  /** A search's results, until they are recorded. @type {InterviewRun | undefined} */
  let provisional;

  /** Runs a language model's hook, which the candidate can cut short. @param {(context: InterviewContext) => unknown} hook */
  const runHook = async (hook) => {
    const stopped = new AbortController();
    const stop = () => stopped.abort();
    const skip = button("Continue without the model", stop, { className: "iv-link" });
    signal.addEventListener("abort", stop, { signal: stopped.signal });
    feedback.progress.after(skip);
    /** @type {InterviewContext} */
    const context = {
      get interview() {
        return room.interview;
      },
      async call(name, body) {
        stopped.signal.throwIfAborted();
        return room.call(name, body);
      },
      status: (text) => !stopped.signal.aborted && room.status(text),
      notice: room.notice,
      signal: stopped.signal,
    };
    try {
      await Promise.race([hook(context), new Promise((resolve) => stopped.signal.addEventListener("abort", resolve))]);
    } catch (error) {
      if (!stopped.signal.aborted) room.notice(parts.sentence(error.message));
    }
    stop();
    skip.remove();
    room.status("");
  };

  /** The dimensions that `beforeAssessment` has been called for. @type {Set<string>} */
  const offered = new Set();
  const hasModel = () => !!hooks.beforeAssessment && !!hooks.isActive?.();
  // A full interview goes straight to its report, which has the whole self-assessment.
  const isAssessedInReport = !first.drill;
  // The report would replace the last strong answer, so it waits until the candidate has ticked their points.
  let wantsReport = false;
  const awaitsReport = () => {
    const { step } = room.interview;
    return isAssessedInReport && !wantsReport && step.kind === "mark" && step.awaits_ticks;
  };
  /** @returns {InterviewTask} */
  const lastTask = () => ({
    title: "That was the last question",
    body: [element("p", {}, "The clock has stopped. Tick the points that you made in your last answer.")],
    actions: [parts.action("See the report", () => room.act(async () => (wantsReport = true)), true)],
  });
  const hookedReview = () => {
    const { step } = room.interview;
    if (awaitsReport()) return undefined;
    const isDue =
      step.kind === "mark" && (isAssessedInReport || hasModel()) && !offered.has(step.review?.dimension ?? "");
    return isDue ? step.review : undefined;
  };
  /** Finishes the interviewer's turn. */
  const settle = async () => {
    if (room.interview.step.kind === "wait") await room.call("open");
    await search.settle();
    for (let review = hookedReview(); review; review = hookedReview()) {
      const due = review;
      if (hasModel()) await runHook((context) => hooks.beforeAssessment?.(context, due));
      offered.add(due.dimension);
      if (isAssessedInReport) await room.call("assess", { dimension: due.dimension, skip: true });
      else draw();
    }
  };

  /** Runs one action at a time, with progress and errors on screen. @param {() => Promise<unknown>} work */
  const busy = (work) => {
    [isBusy, root.dataset.busy] = [true, "true"];
    return inTurn(async () => {
      feedback.error.textContent = feedback.notice.textContent = "";
      const slow = setTimeout(() => feedback.progress.hidden && room.status("The interviewer is thinking."), SLOW_MS);
      await work().catch(room.fail);
      clearTimeout(slow);
      if (!signal.aborted) await settle().catch(room.fail);
      room.status("");
      isBusy = false;
      endTurn();
    });
  };
  const endTurn = () => {
    if (signal.aborted) return;
    if (wasSearching !== !!search.stage()) draw();
    unfinishedRun.hidden = !search.stage() || search.stage() === "done";
    const awaitsRun = !!search.stage() && room.interview.step.kind === "run" && !room.interview.paused;
    root.dataset.busy = `${isBusy || awaitsRun}`;
  };

  /** @type {InterviewRoom} */
  const room = {
    interview: first,
    drafts,
    signal,
    get board() {
      return board;
    },
    get timer() {
      return clock.timer;
    },
    get search() {
      return search;
    },
    status: feedback.status,
    notice: (text) => void Object.assign(feedback.notice, { textContent: text }),
    fail: (error) => void Object.assign(feedback.error, { textContent: parts.sentence(error.message) }),
    async call(name, body, canceled) {
      /** @type {any} */
      const reply = await call(`interview/${name}`, { ...body, id }, canceled);
      if (reply.step && !signal.aborted) {
        room.interview = reply;
        if (reply.step.kind === "over") showInterview(reply);
        else draw();
      }
      return reply;
    },
    async act(work, ifMovedOn) {
      if (isBusy) return;
      const [seen, hadSearch] = [turnOf(room.interview), search.stage()];
      await busy(async () => {
        // The terminal shares this interview, and an answer must not be recorded for a question that wasn't on screen.
        await room.call("open");
        if (turnOf(room.interview) === seen) await work();
        else if (ifMovedOn) await ifMovedOn();
        else if (hadSearch) room.notice("The interviewer has just moved on. Nothing was submitted.");
        else room.notice("This interview has moved on in another tab or in the terminal. Nothing was submitted.");
      });
      // Another tab must not show an answer as sent while its field still has the text.
      settled().then(() => tabs.postMessage(id));
    },
    async speak(call, text, onRecorded) {
      const hold = !!hooks.afterSpeech && !!hooks.isActive?.();
      await room.call(call, { text, hold });
      onRecorded();
      if (hold) await runHook((context) => hooks.afterSpeech?.(context, { call, text }));
      if (!task) focusAnswer();
    },
    showView(view) {
      enlargeChat(false);
      if (view !== "results") results.stop();
      [boardView.hidden, boardTab.ariaPressed] = [view !== "board", `${view === "board"}`];
      [resultsView.hidden, resultsTab.ariaPressed] = [view !== "results", `${view === "results"}`];
      [answerView.hidden, answerTab.ariaPressed] = [view !== "answer", `${view === "answer"}`];
    },
    askForFixes: () => room.act(() => room.call("fixes")),
  };

  // The search's news takes its turn, like a refresh.
  const followSearch = () =>
    inTurn(async () => {
      if (signal.aborted) return;
      await settle().catch(room.fail);
      endTurn();
      tabs.postMessage(id);
    });
  const searching = makeFeedback();
  const search = createSearch(room, {
    status: searching.status,
    onChange: followSearch,
    // A phone shows the results below the conversation.
    onRecorded: () => jump.offsetParent && results.title.scrollIntoView({ block: "start" }),
    showRun(run) {
      provisional = run;
      showTabs();
      if (run) showRun(runCount);
      else if (shownRun === runCount) {
        shownRun -= 1;
        room.showView("board");
      }
    },
  });
  const cancelSearch = () => {
    search.stop();
    room.notice("The run was canceled. You can start it again.");
    followSearch();
  };
  searching.progress.classList.add("is-search");
  searching.progress.lastChild?.before(button("Cancel", cancelSearch, { className: "iv-link" }));
  feedback.box.prepend(searching.progress);
  let wasSearching = false;

  // A refresh is not an action of the candidate, so it doesn't block one. It only takes its turn.
  const refresh = () =>
    !isBusy && !signal.aborted && inTurn(() => drafts.refresh().then(() => room.call("open"))).catch(room.fail);
  tabs.onmessage = ({ data }) => data === id && refresh();
  document.addEventListener("visibilitychange", () => !document.hidden && refresh(), { signal });

  let shownRun = -1;
  /** @param {number} at */
  const showRun = (at) => {
    const isAnother = at !== shownRun;
    shownRun = at;
    room.showView("results");
    results.show(room.interview, at, provisional);
    if (isAnother) desk.scrollTo({ top: 0, behavior: "instant" });
  };
  const showTabs = () => {
    resultsTab.hidden = !provisional && runsOf(room.interview).length === 0;
    switcher.hidden = resultsTab.hidden && answerTab.hidden;
  };
  /** @param {number} at */
  const goToRun = (at) => {
    showRun(at);
    results.title.focus();
  };

  const answerView = div("iv-board iv-answer-run");
  const answerTab = button("Last answer", () => room.showView("answer"), { hidden: true });
  const playAnswer = createQuestionRun(answerView, signal);
  /** @param {QuestionRun} run */
  const watch = async (run) => {
    switcher.hidden = answerTab.hidden = false;
    room.showView("answer");
    await playAnswer(run).catch(room.fail);
    answerView.scrollIntoView({ block: "nearest" });
  };
  const clearAnswer = () => {
    if (answerTab.hidden) return;
    answerTab.hidden = true;
    playAnswer();
    room.showView("board");
  };

  const desk = div("iv-desk");
  const clock = createClock(signal);
  const voice = createVoice(() => ("say" in room.interview.step ? [room.interview.step.say] : []), signal);
  /** A tick waits for its turn, so that none is dropped while the interviewer thinks. @type {InterviewTicker} */
  const tick = (answer, ticked) => inTurn(() => room.call("assess", { answer, ticked })).catch(room.fail);
  const talk = createTalk(first, goToRun, watch, tick);
  const composer = createComposer(room);
  const focusAnswer = () =>
    (composer.choices.isConnected ? composer.choices : composer.field).focus({ preventScroll: true });
  const pause = parts.action("Pause", () => {
    voice.stop();
    const name = room.interview.paused ? "resume" : "pause";
    const toggle = () => room.call(name);
    room.act(toggle, toggle);
  });
  const finish = async () => {
    await search.settle(true);
    search.stop();
    if (!signal.aborted) await room.call("end");
  };
  const unfinishedRun = element(
    "p",
    { hidden: true },
    "The search is still running. If you end now, this run won't count.",
  );
  const dialog = makeEndDialog(unfinishedRun, () => room.act(() => composer.flush().then(finish), finish));
  const boardTab = button("Whiteboard", () => room.showView("board"));
  const resultsTab = button("Results", () => showRun(shownRun));
  const switcher = element(
    "div",
    { className: "iv-views", role: "group", ariaLabel: "Workspace" },
    boardTab,
    resultsTab,
    answerTab,
  );
  const [boardPlace, boardHint] = [div("iv-board-place"), parts.aside()];
  const [boardView, resultsView] = [div("iv-board", boardHint, boardPlace), div("iv-results")];
  const taskBox = div("iv-task");
  const actions = div("iv-actions");
  desk.append(taskBox, switcher, boardView, resultsView, answerView);
  const title = div(
    "iv-title",
    element("h1", {}, first.title),
    parts.aside(
      `${first.level.title} · ${first.length}${first.practice && !first.drill ? " · Practice mode" : ""} · `,
      saved,
    ),
  );
  const conversation = div("iv-conversation", talk.box, talk.cue, composer.box);
  const jump = makeJump(conversation, boardView, room);
  const end = button("End", () => dialog.showModal(), { className: "iv-quiet", ariaLabel: "End interview" });
  /** On a phone, the conversation and the whiteboard share the screen while a design is due. @param {boolean} isLarge */
  const enlargeChat = (isLarge) => {
    conversation.classList.toggle("is-large", isLarge);
    resize.textContent = isLarge ? "Less chat" : "More chat";
  };
  const resize = button("", () => enlargeChat(!conversation.classList.contains("is-large")), {
    className: "iv-quiet iv-resize",
  });
  const layout = div(
    "iv-room",
    div("iv-head", title, voice.control),
    div("iv-time", clock.timer, jump, resize, pause, end),
    clock.phases,
    conversation,
    div("iv-workspace", desk, actions),
  );
  root.replaceChildren(layout, dialog);
  // On a phone, the lines that have been read make way for the drawing, until there is a new one.
  const board = createBoard(boardPlace, room, () => conversation.classList.add("is-read"));
  const results = createResults(resultsView, signal, room.askForFixes);
  room.showView("board");

  /** @type {InterviewTask | undefined} */
  let task;
  let taskShown = new AbortController();
  signal.addEventListener("abort", () => taskShown.abort());
  let [turn, lineCount, runCount] = ["", Math.max(0, first.said.length - 1), 0];
  let hidFix = false;

  const drawTask = () => {
    taskShown.abort();
    taskShown = new AbortController();
    if (awaitsReport()) task = lastTask();
    else if (hookedReview()) task = { title: "This phase is over", body: [], actions: [] };
    else task = taskOf(room, taskShown.signal);
    taskBox.hidden = actions.hidden = !task;
    // A design's instructions go in the conversation, which leaves the whole workspace to the whiteboard.
    const isDrawing = ["design", "mend"].includes(room.interview.step.kind);
    layout.classList.toggle("is-drawing", isDrawing);
    if (isDrawing) talk.box.append(taskBox);
    else desk.prepend(taskBox);
    if (!task) {
      taskBox.replaceChildren();
      actions.replaceChildren();
      composer.feedbackPlace.append(feedback.box);
      focusAnswer();
      // A phone shows the conversation above the workspace.
      if (runCount === 0 || shownRun === runCount || resultsView.hidden)
        conversation.scrollIntoView({ block: "nearest" });
      return;
    }
    const heading = parts.heading(task.title);
    taskBox.replaceChildren(heading, ...task.body);
    actions.replaceChildren(feedback.box, parts.row(...task.actions));
    heading.focus({ preventScroll: true });
    if (isDrawing) talk.showNewest();
    (isDrawing ? layout : awaitsReport() ? conversation : heading).scrollIntoView({
      block: isDrawing ? "end" : "start",
    });
  };

  const draw = () => {
    const { interview } = room;
    const { step, phase, paused, said } = interview;
    [root.dataset.step, wasSearching] = [step.kind, !!search.stage()];
    pause.textContent = paused ? "Resume" : "Pause";
    pause.classList.toggle("plain", !paused);
    boardHint.textContent = phase ? `What to put on the whiteboard in this phase: ${phase.board}.` : "";
    boardView.classList.toggle("is-sketch", SKETCH_PHASES.includes(phase?.id ?? ""));
    clock.show(interview);
    composer.show(interview);
    talk.show(interview, composer.choices);
    board.show();
    // The start screen shows this, because the list of interviews doesn't say how far each one got.
    draftsOf(id).set("position", phase ? { phase: phase.title, spent_ms: interview.spent_ms } : undefined);
    showSaved();

    const runs = runsOf(interview).length;
    const asksAboutDesign = step.kind === "ask" && !!step.board;
    if (asksAboutDesign && !turn.startsWith(turnOf(interview))) clearAnswer();
    for (const line of said.slice(lineCount)) {
      if (line?.who === "phase") clearAnswer();
      if (line?.who !== "interviewer" || line.credit === undefined) continue;
      // The run waits for its button on a phone, which has no room for both, and beside the next question about the
      // design, which it would seem to answer.
      if (line.run && !jump.offsetParent && !asksAboutDesign) watch(line.run);
      else room.showView("board");
    }
    showTabs();
    const hasNewRun = runs > runCount;
    if (hasNewRun) showRun(runs - 1);
    else if (runs > 0 && !resultsView.hidden) showRun(shownRun);
    runCount = runs;

    // The task stays on screen while a language model replies to a question about it.
    if (step.kind === "wait" && task) return;
    const awaitsRun = wasSearching && step.kind === "run";
    const hidesFix = step.kind === "mend" && interview.offers_fixes;
    const nextTurn = [turnOf(interview), !!hookedReview(), awaitsRun, hidesFix].join();
    const isNew = nextTurn !== turn;
    const hasNewFix = hidFix && step.kind === "mend";
    hidFix = hidesFix;
    if (isNew || said.length > lineCount) {
      conversation.classList.remove("is-read");
      voice.speak(spoken(interview, lineCount));
    }
    [turn, lineCount] = [nextTurn, said.length];
    if (!isNew) return;
    // A run that has just failed, or whose fix has just appeared, stays in view, although the candidate can revise the design.
    const showsFailure = hasNewFix || (hasNewRun && step.kind === "mend" && !step.twist);
    if (["design", "run", "mend"].includes(step.kind) && !awaitsRun && !showsFailure) room.showView("board");
    drawTask();
  };
  draw();
  if (hookedReview() || first.step.kind === "wait") busy(async () => {});
};
