// The drill: the learner draws a store from memory and answers questions about it, and Rust then grades everything.

import { call } from "../../core/call.js";
import { button, element } from "../../core/elements.js";
import * as work from "../../core/work/main.js";
import { parts } from "../../study/parts.js";
import { createTrace, mountStore } from "../../whiteboard/open-store/kit.js";
import { drillResult } from "./result.js";

export async function start() {
  const { action, aside, heading } = parts;
  const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="drill"]'));

  const LESSON_MAX = 10;
  const STAGES = ["Draw it from memory", "Trace two requests", "Explain the parts"];
  /** A page beside this one. It has no scheme, host or folder, so a link can't send the learner to another site. */

  /** @type {OpenedDrill} */
  let drill;
  /** @type {DrillDraft} */
  let draft;
  /** @type {DrillQuestions | undefined} */
  let questions;
  /** @type {DrillResult | undefined} */
  let result;
  /** @type {MountedStore} */
  let store;
  /** The latest words, if they changed nothing. */
  let lastWords = "";
  const board = element("div", { className: "drill-board" });

  const drafts = work.drafts("drill/");
  const draftName = () => `${drill.id.brief}/${drill.id.lesson}`;
  /** The stored version that this page is based on. @type {DrillDraft | undefined} */
  let base;
  let savedMs = Date.now();
  const remember = () => {
    draft.elapsed_ms += Math.max(0, Date.now() - savedMs);
    drafts.set(draftName(), draft, { base });
    [base, savedMs] = [structuredClone(draft), Date.now()];
  };
  const forget = () => {
    drafts.set(draftName(), undefined, { base });
    return work.settled();
  };
  const resumed = aside(
    "You are continuing an unfinished drawing. ",
    button("Start over", () => forget().then(() => location.reload()), { className: "drill-restart" }),
  );
  const unsaved = element("p", { className: "refused", role: "alert", hidden: true });
  work.onSave(() => Object.assign(unsaved, { textContent: work.saveFailure(), hidden: !work.saveFailure() }));

  const refutation = element("p", { className: "refused" });
  const drawn = aside();
  const listParts = () => {
    const titles = store.parts().flatMap((it) => (it.is_built_in ? [] : it.title));
    root.classList.toggle("has-parts", titles.length > 0);
    drawn.textContent =
      titles.length > 0
        ? `So far: ${titles.join(", ")}.`
        : "You start with a hash map that holds a sample key, cart. Type what you would add, set or remove.";
  };

  /** @param {number} stage */
  const stageBar = (stage) => {
    const bar = parts.steps(`Step ${stage + 1} of ${STAGES.length}: ${STAGES[stage]}`, stage, STAGES.length);
    bar.querySelector("a")?.setAttribute("title", "Leave this drawing. It is saved, and counts after its run.");
    return bar;
  };

  /** Continues an unfinished drill that fits the address, or else starts one. */
  const choose = async () => {
    const wanted = [new URLSearchParams(location.search).get("brief"), parts.wholeNumber("lesson", LESSON_MAX)];
    const unfinished = drafts.names().map((it) => it.split("/"));
    const [brief, lesson] = unfinished.find((own) => wanted.every((it, at) => !it || `${it}` === own[at])) ?? wanted;
    drill = await call("study/drill-open", { brief: brief?.toString(), lesson: lesson ? Number(lesson) : undefined });
    base = drafts.get(draftName());
    draft = drafts.get(draftName()) ?? { text: drill.text, is_drawn: false, traces: [], failures: [], elapsed_ms: 0 };
  };

  /** A result stays in its history entry, for the way back from a lesson. Version 0.3.0 kept unfinished drills there too. */
  const restore = ({ text, answers = [], ...entry }) => {
    ({ drill, questions, result } = entry);
    const count = questions?.traces.length ?? 0;
    const failures = answers.slice(count).map((ids, at) => [questions?.parts[at].name ?? "", ids[0] ?? ""]);
    draft = { text, is_drawn: !!questions, traces: answers.slice(0, count), failures, elapsed_ms: 0 };
    if (result) return;
    remember();
    history.replaceState(null, "");
  };

  const open = async () => {
    await drafts.refresh();
    await (history.state?.drill ? restore(history.state.drill) : choose());
    resumed.hidden = !base;
    store = await mountStore({
      parent: board,
      text: draft.text,
      store: drill.store,
      async edit(kind, request) {
        if (kind !== "add-part") return call(`board/${kind}`, request);
        const edit = await call("study/drill-edit", {
          text: request.text,
          words: request.name,
          lesson: drill.id.lesson,
        });
        lastWords = edit.is_changed ? "" : request.name;
        return edit;
      },
      onChange(text) {
        draft.text = text;
        remember();
        listParts();
      },
    });
    listParts();
    if (new URLSearchParams(location.search).has("refuted") && !result) await replayRefutation();
  };

  /** Continues the store whose pass the search has withdrawn, and plays the counterexample. */
  const replayRefutation = async () => {
    const { searches } = await import("../../challenge-progress/main.js");
    const search = (await searches.resume()).find((it) => it.unmet && location.href.endsWith(it.href));
    if (!search?.unmet) return;
    const { text, story, detail } = search.unmet;
    refutation.textContent = `${search.message} ${story ? "" : detail}`;
    // An unfinished drawing stays, and the run then has its own picture.
    if (!base) await store.setText(search.text);
    if (story) await store.play({ title: base ? "Your earlier store" : "Your store", detail: text, result: story });
    await searches.dismiss(search);
  };

  const advance = async () => {
    resumed.hidden = true;
    remember();
    await show();
    parts.focus(root);
  };

  /** @param {number} stage @param {Children} content @param {Children} controls */
  const layOut = (stage, content, controls) => [
    element(
      "div",
      { className: "question study-round drill-round" },
      stageBar(stage),
      element("div", { className: "drill-task" }, ...content, resumed, unsaved),
      board,
      element("div", { className: "actions" }, ...controls),
    ),
  ];

  const lessonChoice = () => {
    const { id, lesson_count } = drill;
    const options = Array.from(
      { length: lesson_count },
      (_, at) => new Option(at ? `Lessons 1 to ${at + 1}` : "Lesson 1", `${at + 1}`, false, at + 1 === id.lesson),
    );
    const select = element("select", { ariaLabel: "Start a drawing on other lessons" }, ...options);
    select.onchange = () => location.assign(`drill.html?lesson=${select.value}`);
    return select;
  };

  /** A phone can't show a long brief and the drawing at once, so this button scrolls from one to the other. */
  const flip = action("See drawing", () => scrollTo({ top: scrollY > 0 ? 0 : document.documentElement.scrollHeight }));
  flip.classList.add("drill-flip");
  addEventListener("scroll", () => {
    flip.textContent = scrollY > 0 ? "See brief" : "See drawing";
  });

  const drawing = () => {
    const { id, title, story, needs } = drill;
    const refusal = element("div");
    const finish = parts.guarded(refusal, async () => {
      // Words that are still in the field count too. If they add nothing, the learner has to see why.
      const field = /** @type {HTMLInputElement} */ (store.editor.querySelector("input"));
      const [before, hasWords] = [await store.text(), !["", lastWords].includes(field.value.trim())];
      if (hasWords) field.form?.requestSubmit();
      draft.text = await store.text();
      field.value = "";
      if (hasWords && draft.text === before) return;
      questions = await call("study/drill-questions", { id, text: draft.text });
      draft.is_drawn = true;
      await advance();
    });
    return layOut(
      0,
      [
        element("div", { className: "drill-title" }, heading(title), lessonChoice()),
        element("p", { className: "drill-story" }, story),
        refutation.textContent ? refutation : "",
        element("ul", { ariaLabel: "What the product needs" }, ...needs.map((it) => element("li", {}, it))),
        drawn,
      ],
      [store.editor, refusal, parts.row(flip, action("My store is finished", finish))],
    );
  };

  /**
   * Returns the buttons under a question, of which the first is disabled.
   * @param {() => string[]} chosen @param {(ids: string[]) => unknown} record
   */
  const answerButtons = (chosen, record) => {
    /** @param {string[]} ids */
    const answer = (ids) => {
      record(ids);
      advance();
    };
    const [next, skip] = [action("Next", () => answer(chosen()), true), action("I don't know", () => {})];
    // The second click of a double click would skip the next question.
    skip.onclick = (event) => event.detail < 2 && answer([]);
    next.disabled = true;
    return [next, skip];
  };

  /** @param {DrillQuestions["traces"][number]} question */
  const tracing = ({ prompt, options }) => {
    const [next, skip] = answerButtons(
      () => trace.chosen(),
      (ids) => draft.traces.push(ids),
    );
    const trace = createTrace({
      prompt,
      steps: options,
      onChange(ids) {
        next.disabled = ids.length === 0;
      },
    });
    trace.box.tabIndex = -1;
    return layOut(1, [trace.box], [parts.row(next, skip)]);
  };

  /** @param {DrillQuestions["parts"][number]} question */
  const explaining = ({ name, prompt, options }) => {
    const inputs = options.map(({ id }) => element("input", { type: "radio", name: "failure", value: id }));
    const [next, skip] = answerButtons(
      () => inputs.filter((it) => it.checked).map((it) => it.value),
      (ids) => draft.failures.push([name, ids[0] ?? ""]),
    );
    const items = options.map(({ text }, at) =>
      element("li", {}, element("label", {}, inputs[at], element("span", {}, text))),
    );
    const group = element(
      "div",
      { role: "radiogroup", ariaLabel: prompt },
      element("ol", { className: "options" }, ...items),
    );
    group.onchange = () => {
      next.disabled = false;
    };
    store.highlight([name]);
    return layOut(2, [heading(prompt), group], [parts.row(next, skip)]);
  };

  const grade = async () => {
    root.replaceChildren(aside("Running your store through the failures in the brief…"));
    /** @type {DrillResult} */
    const graded = await call("study/drill-check", {
      id: drill.id,
      .../** @type {DrillDraft & Omit<DrillCheckRequest, "id">} */ (draft),
      defers_search: !window.kvorumSkipsProvisional,
    });
    history.replaceState({ drill: { drill, text: draft.text, questions, result: graded } }, "");
    await forget();
    return graded;
  };

  const show = () =>
    parts.screen(root, async () => {
      if (!store) await open();
      const { text, is_drawn, traces, failures } = draft;
      store.setEditable(!is_drawn);
      if (!is_drawn) return drawing();
      store.highlight([]);
      if (!result) {
        questions ??= /** @type {DrillQuestions} */ (await call("study/drill-questions", { id: drill.id, text }));
        if (traces.length < questions.traces.length) return tracing(questions.traces[traces.length]);
        // On a later day, the drill may ask about other parts.
        const part = questions.parts.find(({ name }) => failures.every(([answered]) => answered !== name));
        if (part && failures.length < questions.parts.length) return explaining(part);
        result = await grade();
      }
      return drillResult(drill, result, store, board);
    });
  await show();
}
