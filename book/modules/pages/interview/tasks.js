// The steps that need more than a typed answer: the estimates, the design, the predictions and the self-assessment.

import { div, element, fold, listItems } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { createRadios } from "./choices.js";
import { failureGroups, outcomeList, untestedItems } from "./results.js";
import { createReview, scoreCard } from "./review.js";
import { runsOf } from "./talk.js";

const { counted, sentence } = parts;

/** @param {InterviewRoom} room @param {string} text @param {() => Promise<unknown>} work @param {boolean} [isPrimary] */
const action = (room, text, work, isPrimary) => parts.action(text, () => room.act(work), isPrimary);

/** @param {InterviewRoom} room @param {InterviewEstimateForm} form @param {AbortSignal} signal @returns {InterviewTask} */
const estimate = (room, { given, fields }, signal) => {
  const values = () => Object.fromEntries(inputs.map(({ name, value }) => [name, value]));
  const submit = async () => {
    if (inputs.every(({ value }) => !value.trim()))
      throw new Error("Enter at least one number, or skip the estimates.");
    await room.call("estimate", { values: values() });
    // The next question scrolls the result out of view.
    const checked = room.interview.said.flatMap((line) => (line?.who === "estimates" ? line.estimates : []));
    const close = checked.filter(({ right }) => right).length;
    room.notice(`Close estimates: ${close} of ${checked.length}. Scroll up for the calculations.`);
  };
  const inputs = fields.map(({ id }) => {
    const input = element("input", {
      type: "text",
      name: id,
      id: `iv-${id}`,
      autocomplete: "off",
      spellcheck: false,
    });
    input.oninput = () => room.drafts.set("estimates", { ...room.drafts.get("estimates"), [input.name]: input.value });
    input.onkeydown = ({ key }) => {
      if (key !== "Enter") return;
      const next = inputs[inputs.indexOf(input) + 1];
      if (next) next.focus();
      else room.act(submit);
    };
    return input;
  });
  /** @param {Record<string, string> | undefined} draft */
  const fill = (draft) => {
    for (const input of inputs) input.value = draft?.[input.name] ?? "";
  };
  fill(room.drafts.get("estimates"));
  room.drafts.watch("estimates", fill, signal);
  // The node count's hint describes the hardware, so it belongs with the other assumptions.
  const assumptions = element("p", { className: "iv-given" }, given.map((it) => `${sentence(it)}. `).join(""));
  const rows = fields.map(({ label, hint, unit }, at) => {
    const first = fields.findIndex((it) => it.hint === hint);
    const id = `iv-${fields[first].id}-hint`;
    inputs[at].setAttribute("aria-describedby", id);
    const row = element("div", {}, element("label", { htmlFor: inputs[at].id }, label), inputs[at]);
    if (unit === "nodes") assumptions.append(element("span", { id }, hint));
    else if (at === first) row.append(element("small", { id }, hint));
    return row;
  });
  return {
    title: "Your estimates",
    body: [assumptions, div("iv-fields", ...rows)],
    actions: [
      action(room, "Check my estimates", submit, true),
      action(room, "Skip the estimates", () => room.call("say", { text: "" })),
    ],
  };
};

/** @param {string[]} required */
const requirements = (required) =>
  fold(`What I'll check (${required.length})`, element("ul", {}, ...listItems(required.map(sentence))));

/** @param {InterviewRoom} room @param {string} say @param {string[]} required @param {boolean} [isTwist] @returns {InterviewTask} */
const mend = (room, say, required, isTwist) => {
  /** @param {SettingEdit[]} edits */
  const apply = async (edits) => {
    room.showView("board");
    await room.board.applyCure(edits);
    room.notice("The fix is on the whiteboard. Check it, and then run the design again.");
  };
  const actions = {
    onAsk: room.interview.offers_fixes ? room.askForFixes : undefined,
    onApply: (/** @type {SettingEdit[]} */ edits) => room.act(() => apply(edits)),
  };
  const run = runsOf(room.interview).at(-1);
  const unmet = run ? [...failureGroups(run, () => [], actions), outcomeList(untestedItems(run))].filter(Boolean) : [];
  const again = async () => {
    if (!(await room.board.isChanged())) throw new Error("The design hasn't changed. Edit it, or keep it as it is.");
    await submit(room.board.submit());
  };
  /** @param {Promise<unknown>} sent */
  const submit = async (sent) => {
    await sent;
    if (room.interview.step.kind === "run") await room.search.start({});
  };
  return {
    title: isTwist ? "Meet the new requirement" : "Revise your design",
    body: [
      element("p", {}, say),
      isTwist && unmet.length > 0
        ? element("p", {}, "Before this change, your design already failed these checks:")
        : "",
      ...unmet,
      requirements(required),
    ],
    actions: [
      action(room, "Run it again", again, true),
      action(room, "Keep my design", () => submit(room.call("design"))),
    ],
  };
};

/** @param {InterviewRoom} room @param {string} say @param {OpenPrediction[]} questions @param {AbortSignal} signal @returns {InterviewTask} */
const predict = (room, say, questions, signal) => {
  // The draft is keyed by question, because submitting a changed design can change the questions.
  const groups = questions.map(({ id, question, options }) => {
    const { labels, chosen, choose } = createRadios(`iv-predict-${id}`, options);
    const onchange = () => room.drafts.set("predictions", { ...room.drafts.get("predictions"), [question]: chosen() });
    const content = [element("legend", {}, question), element("div", {}, ...labels)];
    const box = element("fieldset", { className: "iv-question", onchange }, ...content);
    return { id, question, box, chosen, choose };
  });
  /** @param {Record<string, number> | undefined} draft */
  const fill = (draft) => {
    for (const { question, choose } of groups) choose(draft?.[question]);
  };
  fill(room.drafts.get("predictions"));
  room.drafts.watch("predictions", fill, signal);

  let hasWarned = false;
  const submit = async () => {
    if (questions.length > 0 && (await room.board.isChanged()))
      throw new Error("Submit or discard your changes to the whiteboard first.");
    const blank = groups.filter(({ chosen }) => chosen() < 0);
    if (blank.length > 0 && !hasWarned) {
      hasWarned = true;
      blank[0].box.scrollIntoView({ block: "center" });
      return room.notice(
        `You left ${counted(blank.length, "prediction")} blank. To run anyway, press the button again.`,
      );
    }
    await room.search.start(
      Object.fromEntries(groups.filter((group) => !blank.includes(group)).map(({ id, chosen }) => [id, chosen()])),
    );
  };
  return {
    title: questions.length > 0 ? "Predict the results" : "Run your design",
    body: [element("p", {}, say), ...groups.map(({ box }) => box)],
    actions: [action(room, "Run my design", submit, true)],
  };
};

/** @param {InterviewRoom} room @param {InterviewReview} review @param {AbortSignal} signal @returns {InterviewTask} */
const assess = (room, review, signal) => {
  const form = createReview(review, room.drafts, signal);
  /** @param {object} choice */
  const send = async (choice) => {
    await room.call("assess", { dimension: review.dimension, ...choice });
    form.forget();
  };
  let hasWarned = false;
  const save = async () => {
    // The key points can be below the fold, and saving none of them gives the lowest score.
    if (form.covered().length > 0 || hasWarned) return send({ covered: form.covered() });
    hasWarned = true;
    form.box.querySelector("fieldset")?.scrollIntoView({ block: "center" });
    room.notice("You haven't ticked any key points. If you covered none of them, press the button again.");
  };
  const saveButton = review.unanswered
    ? action(room, "Continue", () => send({ covered: [] }), true)
    : action(room, "Save assessment", save, true);
  return {
    title: `Self-assessment: ${review.name}`,
    body: [
      review.score && review.score.source !== "self" && (!review.counts || review.score.source === "model")
        ? scoreCard({ ...review.score, evidence: [] })
        : "",
      form.box,
    ],
    actions: [saveButton, action(room, "Skip assessment", () => send({ skip: true }))],
  };
};

/** @type {(room: InterviewRoom, signal: AbortSignal) => InterviewTask | undefined} */
export const taskOf = (room, signal) => {
  const { step } = room.interview;
  switch (step.kind) {
    case "ask":
      return step.estimate && estimate(room, step.estimate, signal);
    case "design": {
      // The failures phase can't do without a design.
      const skip =
        room.interview.phase?.id === "failures" ? [] : [action(room, "Draw it later", () => room.call("next"))];
      const how = room.interview.builds_store
        ? "Your design needs a client, and a store that you open and build from its parts."
        : "Once you have a store, choose Tables in the whiteboard's menu to give it a partition key.";
      return {
        title: "Draw your design",
        body: [element("p", {}, step.say), element("p", {}, how), requirements(step.titles)],
        actions: [action(room, "Submit design", room.board.submit, true), ...skip],
      };
    }
    case "mend":
      return mend(room, step.say, step.titles, step.twist);
    case "run":
      return room.search.stage() ? undefined : predict(room, step.say, step.predictions, signal);
    case "mark":
      return assess(room, /** @type {InterviewReview} */ (step.review), signal);
    default:
      return undefined;
  }
};
