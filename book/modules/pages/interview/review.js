// A dimension's score with its source, and the forms in which a friend and the candidate give scores.

import { div, element } from "../../core/elements.js";
import { parts } from "../../study/parts.js";

const SCORE_MAX = 4;

/**
 * Shows `points` out of 4, or no number if that is null.
 * @type {(score: DimensionScore, points?: number | null) => HTMLElement}
 */
export const scoreCard = ({ name, score, source, source_label, summary, evidence, quote }, shown = score) => {
  const dots = "●".repeat(score ?? 0) + "○".repeat(SCORE_MAX - (score ?? 0));
  const points = element(
    "span",
    { className: "iv-points" },
    element("span", { ariaHidden: "true" }, dots),
    ` ${shown} of ${SCORE_MAX}`,
  );
  const found = evidence.map(({ text, good }) =>
    element(
      "li",
      {},
      element(
        "span",
        { className: good ? "is-good" : "is-bad", role: "img", ariaLabel: good ? "Met" : "Not met" },
        good ? "✓" : "✗",
      ),
      text,
    ),
  );
  return div(
    "iv-score",
    div(
      "iv-score-head",
      element("h3", {}, name),
      element("span", { className: `iv-source is-${source ?? "none"}` }, parts.sentence(source_label)),
      shown === null ? "" : points,
    ),
    element("p", {}, summary),
    quote ? element("blockquote", {}, quote) : "",
    found.length > 0 ? element("ul", { className: "iv-evidence" }, ...found) : "",
  );
};

/**
 * Returns the form in which a friend chooses a level of each dimension.
 * @type {(rubric: PageReport["rubric"], context: InterviewContext) => HTMLElement}
 */
export const friendForm = (rubric, context) => {
  const groups = rubric.map(({ id, name, levels }) => {
    const options = levels.map((level, at) =>
      element(
        "label",
        { className: "iv-option" },
        element("input", { type: "radio", name: id, value: `${at + 1}` }),
        `${at + 1}. ${level}`,
      ),
    );
    return element("fieldset", {}, element("legend", {}, name), ...options);
  });
  const [refusal, message] = [element("div"), element("p", { role: "status" })];
  const form = div("iv-friend", parts.aside("Have your friend choose a level for what they heard or read."), ...groups);
  const save = parts.guarded(refusal, async () => {
    message.textContent = "";
    const chosen = [...form.querySelectorAll("input")].filter((input) => input.checked);
    const scores = chosen.map(({ name, value }) => ({ dimension: name, score: Number(value) }));
    await context.call("mark", { reader: "friend", scores });
    message.textContent = "The report now has your friend's scores.";
    message.scrollIntoView({ block: "nearest" });
  });
  form.append(refusal, parts.row(parts.action("Save these scores", save, true)), message);
  return form;
};

/** @param {InterviewReview["answers"][number]} answer */
const answerOf = ({ ask, text, strong }) => [
  element("p", { className: "iv-asked" }, ask),
  element("p", { className: "iv-typed" }, text || "(skipped)"),
  strong ? parts.fold("A strong answer to this question, in general", element("p", {}, strong)) : "",
];

/** @param {InterviewReview} review @param {Drafts} drafts @param {AbortSignal} signal */
export const createReview = (review, drafts, signal) => {
  const draftName = `ticks/${review.dimension}`;
  const covered = () => boxes.filter((box) => box.checked).map((box) => box.value);
  const boxes = review.points.map(({ id }, at) =>
    element("input", {
      type: "checkbox",
      value: id,
      disabled: !!review.unanswered,
      onchange() {
        // Another tab may have changed the other boxes.
        const { checked } = boxes[at];
        tick(drafts.get(draftName) ?? covered());
        boxes[at].checked = checked;
        drafts.set(draftName, covered());
      },
    }),
  );
  /** @param {string[] | undefined} ids */
  const tick = (ids) => {
    for (const box of boxes) box.checked = (ids ?? review.covered ?? []).includes(box.value);
  };
  tick(drafts.get(draftName));
  drafts.watch(draftName, tick, signal);

  const answers = review.answers.flatMap(answerOf);
  const box = div(
    "iv-review",
    div(
      "iv-compare",
      element(
        "div",
        {},
        element("h3", {}, "Your answers"),
        ...(answers.length > 0 ? answers : [parts.aside("You typed no explanation in this phase.")]),
      ),
      div(
        "iv-model",
        element("h3", {}, "Model answer"),
        ...review.model_answer.split(/\n\s*\n/).map((text) => element("p", {}, text)),
      ),
    ),
    element(
      "fieldset",
      {},
      element("legend", {}, "Which key points did you cover?"),
      parts.aside(review.note),
      ...review.points.map(({ text }, at) => element("label", { className: "iv-option" }, boxes[at], text)),
    ),
  );
  return { box, covered, forget: () => drafts.set(draftName, undefined) };
};
