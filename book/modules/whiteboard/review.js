// Reviews a drawing as an interviewer would: the user confirms how it was read, and then gets the findings.
//
// The calls have no state. Each sends the original text with the answers so far, and returns the design that they give.
// That design replaces the one on the board, so the board can't be edited while a question is open.
// An interview's import asks only the questions about the store, and gets no review.

import { call } from "../core/call.js";
import { element } from "../core/elements.js";
import { aside, div, iconButton, prefersStill, textButton, whenChanged } from "./controls.js";
import { capitalized, sentence } from "./format.js";
import { drawGuesses } from "./guesses.js";
import { withLegibleLayout } from "./import-layout.js";
import { boxesOfPath, drawQuestion, drawTrace, NO_PATH } from "./review-questions.js";
import { drawFix, drawReport, fold, toneOf } from "./review-report.js";

const CONTROLS = "input, select, button, summary";

/**
 * @typedef {object} ReviewSession
 * @property {string} text The pasted text or the design file.
 * @property {string} [interview] The lines that the design keeps, if this is an interview's import.
 * @property {BoardSettings} answers
 * @property {"asking" | "running" | "done"} phase
 * @property {number} step The position of the open question.
 * @property {QuestionsReply} [asked]
 * @property {string} [runText] The design that the questions and the report are about.
 * @property {string} [shownPath]
 * @property {{ field: AnswerField, path: string[] }} [trace] The path that is being tapped.
 * @property {DesignReview} [report]
 * @property {LoadResult} [load] The load run of a finding, while it is replayed.
 * @property {string} [error]
 */

/** Drops the answers that depend on `name`, which are those of the later questions. @param {ReviewSession} own @param {string} name */
function answersThatSurvive({ answers, asked }, name) {
  const questions = asked?.questions ?? [];
  // The list of guesses can change a kind that no question has.
  const positionOf = (/** @type {string} */ name) =>
    name.endsWith(".kind")
      ? questions.findIndex((it) => it.id === "problem")
      : questions.findIndex((it) => it.fields.some((field) => field.name === name));
  const survives = (/** @type {string} */ it) => it !== name && positionOf(it) <= positionOf(name);
  return Object.fromEntries(Object.entries(answers).filter(([it]) => survives(it)));
}

/** @param {DrawingQuestion} question */
const lacksAnswer = ({ fields }) => fields.some((it) => it.is_required && !it.is_stated);

/** @param {import("./board.js").BoardParts} board */
export function createReview(board) {
  const { design, state } = board;
  /** @type {ReviewSession | undefined} */
  let session;
  let [isOpen, pending, queue, running] = [false, 0, Promise.resolve(), new AbortController()];
  const isCurrent = () => !!session && session.runText === design.view().run_text;
  const question = () => (isOpen && session?.phase === "asking" ? session.asked?.questions[session.step] : undefined);
  const shownPath = () => {
    const fields = question()?.id === "paths" ? question()?.fields : undefined;
    return fields?.find((it) => it.name === session?.shownPath) ?? fields?.[0];
  };

  /** Runs calls in order, so that "Confirm" waits for the answer before it. @param {(own: ReviewSession, signal: AbortSignal) => unknown} work */
  const enqueue = (work) => {
    const [own, { signal }] = [session, running];
    pending += 1;
    queue = queue.then(async () => {
      try {
        if (own && !signal.aborted) await work(own, signal);
      } catch (error) {
        if (own && !signal.aborted) own.error = sentence(error.message);
      }
      pending -= 1;
      board.render();
    });
    board.render();
    return queue;
  };
  const cancel = () => {
    running.abort();
    running = new AbortController();
  };
  board.signal.addEventListener("abort", cancel);
  /** @param {Partial<ReviewSession>} change */
  const update = (change) => {
    Object.assign(session ?? {}, change);
    board.render();
  };

  /** @param {ReviewSession} own @param {AbortSignal} signal @param {BoardSettings} answers */
  const ask = async (own, signal, answers) => {
    const asked = await call("board/questions", { text: own.text, answers, is_for_interview: !!own.interview });
    const isNew = !!asked.import && asked.import.diagram !== own.asked?.import?.diagram;
    const text = await withLegibleLayout(board, (own.interview ?? "") + asked.design, !isNew);
    signal.throwIfAborted();
    state.ignoresPositions = false;
    await design.setText(text);
    // An answer can add or remove other questions.
    const same = asked.questions.findIndex((it) => it.id === own.asked?.questions[own.step]?.id);
    const kept = same >= 0 ? same : Math.max(0, Math.min(own.step, asked.questions.length - 1));
    const unanswered = asked.questions.findIndex(lacksAnswer);
    const step = unanswered >= 0 ? Math.min(unanswered, kept) : kept;
    Object.assign(own, { asked, answers, step, runText: design.view().run_text, error: undefined, trace: undefined });
    board.render();
    if (isNew) board.fit();
  };
  /** An empty value brings the suggestion back. @param {string} name @param {string} value */
  const answer = (name, value) =>
    enqueue((own, signal) =>
      ask(own, signal, { ...answersThatSurvive(own, name), ...(value ? { [name]: value } : {}) }),
    );

  /** @param {ReviewSession} own @param {AbortSignal} signal */
  const run = async (own, signal) => {
    update({ phase: "running", report: undefined, load: undefined, error: undefined, runText: design.view().run_text });
    try {
      own.report = await call("board/review", { text: design.view().text }, signal);
    } finally {
      own.phase = "done";
    }
  };
  /** A rejected answer keeps its question open. @param {number} steps */
  const advance = (steps, confirms = false) =>
    enqueue(async (own, signal) => {
      if (own.error && confirms) return;
      if (confirms) {
        const fields = own.asked?.questions[own.step]?.fields ?? [];
        if (fields.some((it) => !it.value)) return update({ error: "Choose an answer first." });
        await ask(own, signal, { ...own.answers, ...Object.fromEntries(fields.map((it) => [it.name, it.value])) });
      }
      const isDone = own.step + steps >= (own.asked?.questions.length ?? 0);
      if (isDone) return own.interview ? setOpen(false) : run(own, signal);
      update({ step: Math.max(0, own.step + steps), error: undefined });
    });
  /** Reviews the design on the board, after changing it to `fixed`. @param {string | null} [fixed] */
  const runAgain = (fixed) =>
    enqueue(async (own, signal) => {
      if (fixed) await design.setText(await withLegibleLayout(board, fixed, true));
      if (fixed || !isCurrent()) Object.assign(own, { text: (await design.state()).text, answers: {} });
      await run(own, signal);
    });
  /** @param {ReviewFinding} finding */
  const onFix = (finding) => runAgain(finding.fixed_design);
  /** @param {ReviewFinding} finding */
  const onReplay = (finding) => {
    const { claim, assumption, steps, script, load_design: text } = finding;
    const why = assumption ? `This run assumes that ${assumption}. ${finding.why}` : finding.why;
    if (steps.length > 0 || !text)
      return board.play({
        claim,
        why,
        held: false,
        steps: steps.length > 0 ? steps : null,
        script,
        remedy: drawFix(finding, onFix),
      });
    enqueue(async (own, signal) => {
      own.load = (await call("board/load", { text }, signal)).load;
      board.openDrawer("Charts");
      board.fit();
      if (!prefersStill()) board.replayRun();
    });
  };

  /** @param {boolean} wanted */
  const setOpen = (wanted) => {
    if (!wanted && session?.phase === "asking") cancel();
    if (!wanted && box.contains(document.activeElement)) board.canvas.focus();
    isOpen = wanted;
    if (wanted) board.openStore(undefined);
    if (!wanted && session?.interview) session = undefined;
    update({ trace: undefined, load: undefined });
    if (!board.viewport.isChosen()) board.fit();
  };
  /** Asks about a pasted text, or else about the design on the board. @param {string} [pasted] @param {string} [interview] */
  const start = async (pasted, interview) => {
    const { text } = await design.state();
    cancel();
    const kept =
      !pasted && isCurrent()
        ? { text: session?.text ?? text, answers: session?.answers ?? {}, asked: session?.asked }
        : {};
    session = { text: pasted ?? text, interview, answers: {}, phase: "asking", step: 0, ...kept };
    state.selected = [];
    const asking = enqueue(async (own, signal) => {
      await ask(own, signal, own.answers);
      if (interview && !question()) setOpen(false);
    });
    setOpen(true);
    await asking;
  };
  /** @param {string} id */
  const tap = (id) => {
    if (!session?.trace) return;
    const { field, path } = session.trace;
    update({ trace: { field, path: path.includes(id) ? path.filter((it) => it !== id) : [...path, id] } });
  };

  /** @typedef {{ title: string, content: Children, buttons: [string, () => unknown, string?][] }} ReviewPage */
  /** @param {NonNullable<ReviewSession["trace"]>} trace @returns {ReviewPage} */
  const tracePage = ({ field, path }) => ({
    title: `${capitalized(field.label)}: tap its boxes in order`,
    content: drawTrace(field, path, tap),
    buttons: [
      ["Cancel", () => update({ trace: undefined, error: undefined })],
      path.length > 0
        ? ["Use this path", () => answer(field.name, `${session?.trace?.path}`), "is-primary"]
        : ["It isn't drawn", () => answer(field.name, NO_PATH), "is-outlined"],
    ],
  });
  /** @param {ReviewSession} own @param {DrawingQuestion} open @returns {ReviewPage} */
  const questionPage = ({ asked, step }, open) => {
    const rest = asked?.questions.slice(step) ?? [];
    // The canvas shows the chosen diagram, so its title is enough.
    const titles = asked?.import?.diagrams.map(({ title }, at) => ({ value: `${at + 1}`, label: title })) ?? [];
    const shown = open.fields.map((it) => (it.name === "diagram" ? { ...it, choices: titles } : it));
    const fields = drawQuestion(
      { ...open, fields: shown },
      {
        onAnswer: answer,
        onShowPath: ({ name }) => update({ shownPath: name }),
        onTrace: (field) => update({ shownPath: field.name, trace: { field, path: [] } }),
        shownPath: shownPath()?.name,
      },
    );
    const guesses = asked?.import && drawGuesses(design, asked.import, (id, kind) => answer(`${id}.kind`, kind));
    /** @type {ReviewPage["buttons"]} */
    const buttons = [["Confirm", () => advance(1, true), "is-primary"]];
    if (!open.fields.some((it) => it.is_required)) buttons.unshift(["Not sure", () => advance(1)]);
    if (rest.length > 1 && !rest.some(lacksAnswer)) buttons.unshift(["Skip the rest", () => advance(Infinity)]);
    if (step > 0) buttons.unshift(["Back", () => advance(-1)]);
    return { title: open.text, content: [...fields, guesses ? fold("Check the import", ...guesses) : ""], buttons };
  };
  /** @param {ReviewSession} own @returns {ReviewPage} */
  const pageOf = (own) => {
    const [open, { trace, phase, report }] = [question(), own];
    if (open) return trace ? tracePage(trace) : questionPage(own, open);
    if (phase === "asking") return { title: own.error ? "Review" : "Reading your drawing…", content: [], buttons: [] };
    if (phase === "running") {
      const content = [
        element("progress", { ariaLabel: "Progress of the review" }),
        aside("Kvorum runs it under load, and with crashes, delays and lost messages."),
      ];
      return { title: "Reviewing your design…", content, buttons: [["Cancel", cancel]] };
    }
    /** @type {ReviewPage["buttons"]} */
    const buttons = [["Change my answers", () => start(), "is-outlined"]];
    if (report && isCurrent()) {
      buttons.push(["Edit the design", () => setOpen(false), "is-primary"]);
      return { title: "Review", content: drawReport(report, { onReplay, onFix }), buttons };
    }
    buttons.push(["Review again", () => runAgain(), "is-primary"]);
    return {
      title: "Review",
      content: [aside(report ? "The design has changed since its review." : "The review didn't finish.")],
      buttons,
    };
  };

  const [title, count, foot] = [element("h2", { tabIndex: -1 }), element("small"), div("wb-review-buttons")];
  const body = element("div", { className: "wb-review-body", tabIndex: 0 });
  const alert = element("p", { className: "wb-problem", role: "alert" });
  const top = div(
    "wb-review-top",
    div("", count, title),
    iconButton("close", "Close the review", () => setOpen(false)),
  );
  const box = element(
    "section",
    { className: "wb-review wb-island", ariaLabel: "Review", hidden: true },
    top,
    body,
    alert,
    foot,
  );
  const [rebuild, rebuildButtons] = [whenChanged(), whenChanged()];

  /** Replaces the panel's content. Within one page, it keeps the focus and the open folds. @param {ReviewPage} page */
  const draw = (page) => {
    const [isSame, old] = [title.textContent === page.title, document.activeElement];
    const controls = () => /** @type {HTMLElement[]} */ ([...body.querySelectorAll(CONTROLS)]);
    const [focused, folds] = [
      controls().indexOf(/** @type {HTMLElement} */ (old)),
      [...body.querySelectorAll("details")],
    ];
    const takesFocus = box.contains(old) || !!question();
    title.textContent = page.title;
    body.replaceChildren(...page.content);
    // A button must survive between the press, which commits a typed answer, and the click.
    rebuildButtons([page.title, page.buttons.map((it) => it[0])], () =>
      foot.replaceChildren(...page.buttons.map((it) => textButton(...it))),
    );
    if (isSame) {
      for (const [at, each] of [...body.querySelectorAll("details")].entries()) each.open = !!folds[at]?.open;
      controls()[focused]?.focus({ preventScroll: true });
      return;
    }
    body.scrollTop = 0;
    if (takesFocus) title.focus({ preventScroll: true });
    if (!board.viewport.isChosen()) board.fit();
  };
  // Replacing a field would lose what is being typed in it, so the panel waits until that is committed.
  let isTyping = false;
  body.oninput = ({ target }) => {
    isTyping = target instanceof HTMLInputElement && target.type === "text";
  };
  for (const type of ["change", "focusout"])
    body.addEventListener(type, () => {
      isTyping = false;
    });

  return {
    box,
    start,
    tap,
    close: () => isOpen && setOpen(false),
    /** Shows the last review, or starts one. */
    open: () => (session && session.phase !== "asking" ? setOpen(true) : start()),
    /** Forgets the review, because another design is about to open. */
    reset() {
      cancel();
      [session, isOpen] = [undefined, false];
    },
    isOpen: () => isOpen,
    exists: () => !!session,
    isBusy: () => pending > 0,
    isAsking: () => isOpen && session?.phase === "asking",
    /** An unconfirmed sketch has no bill, because its figures would describe the defaults. */
    hidesLoad: () => isOpen && !!session && !session.load && !session.report?.is_confirmed,
    isTracing: () => !!session?.trace,
    report: () => (isCurrent() ? session?.report : undefined),
    replayedLoad: () => (isCurrent() && state.drawerTab ? session?.load : undefined),
    /** Returns the boxes to number on the canvas. */
    path() {
      const field = shownPath();
      return session?.trace?.path ?? (field && boxesOfPath(field));
    },
    /** @returns {BoardHeadline | undefined} */
    headline() {
      if (isOpen && session?.phase === "asking")
        return {
          tone: "neutral",
          text: "Nothing is checked yet",
          detail: "Answer the questions about your drawing.",
        };
      if (session?.phase === "running") return { tone: "neutral", text: "Reviewing your design…" };
      const report = isCurrent() ? session?.report : undefined;
      if (!report) return undefined;
      const [worst] = report.findings;
      const text = (worst?.text ?? report.headline).replace(/\.$/, "");
      return { tone: toneOf(report), text, detail: worst && report.headline };
    },
    show() {
      const isCovered = board.isNarrow() && (state.showsSettings || state.isBreaking || !!state.drawerTab);
      box.hidden = !isOpen || !!state.playback || !!state.store || isCovered;
      if (!session || box.hidden) return;
      const [own, { phase, step, asked, trace, report, error }] = [session, session];
      if (!state.drawerTab) own.load = undefined;
      box.dataset.phase = trace ? "tracing" : phase;
      count.textContent = question() ? `Question ${step + 1} of ${asked?.questions.length}` : "";
      const message = error ?? (question() && asked?.obstacle ? sentence(asked.obstacle) : "");
      if (alert.textContent !== message) alert.textContent = message;
      const signature = [
        phase,
        step,
        asked,
        trace,
        report,
        own.shownPath,
        phase === "done" && isCurrent(),
        !asked && error,
      ];
      if (!isTyping) rebuild(signature, () => draw(pageOf(own)));
    },
  };
}
