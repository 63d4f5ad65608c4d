// A lab's question. It leads from the choices, through the run, to the verdict.

import { call } from "../core/call.js";
import { hasEngine } from "../core/capabilities.js";
import { button, div, element, prose } from "../core/elements.js";
import { progress } from "../core/progress.js";
import { hadThat } from "../lesson/had-that.js";

/** @type {Record<string, number>} */
const SECONDS_PER_UNIT = { us: 1e-6, ms: 1e-3 };
/** Returns the first number in an output, in seconds if it is a time. @param {string} text */
const firstNumber = (text) => {
  const [, number, unit] = text.match(/\b(\d[\d.]*) ?([um]s\b)?/) ?? [];
  return Number(number) * (SECONDS_PER_UNIT[unit ?? ""] ?? 1) || 0;
};

/** @param {NonNullable<GradedPrediction["misconception"]>} misconception */
function misconceptionNote({ name, truth, where }) {
  const link = element("a", { href: where.replace(/#|$/, ".html$&") }, "“", ...prose(name), "”");
  return element("p", { className: "feedback" }, "This is a common misconception: ", link, " ", ...prose(truth));
}

/**
 * Replaces a lab's question with a form.
 * @param {HTMLElement} lab
 * @param {number} number The lab's position on the page.
 * @param {{watch(isNew: boolean): void, explain(): void, retry(): void}} on Shows the run, its explanation, or neither.
 */
export function createPrediction(lab, number, on) {
  const question = /** @type {HTMLElement} */ (lab.querySelector(".lab-question"));
  const { path = "", ask = "", offered = "[]" } = lab.dataset;
  const result = lab.querySelector(".lab-result samp")?.textContent ?? "";
  const shownAt = performance.now();
  /** The words of each choice, by the output that it predicts. @type {Map<string, string>} */
  const labels = new Map(JSON.parse(offered));
  const choices = [...labels]
    .sort(([a], [b]) => firstNumber(a) - firstNumber(b))
    .map(([answer, label]) => {
      const choice = button(label, () => submit(answer, choice), { className: "lab-choice" });
      return choice;
    });
  const field = element("input", {
    type: "text",
    id: `predict-${number}`,
    autocomplete: "off",
    ariaLabel: "Your prediction",
  });
  field.setAttribute("autocapitalize", "off");
  const check = element("button", { type: "submit", className: "plain" }, "Check");
  // Only a lab that has no entry in predictions.toml takes a typed answer.
  const typed = ask && choices.length === 0 ? div("lab-typed", field, check) : "";
  const inputs = element("fieldset", {}, div("lab-choices", ...choices), typed);
  inputs.setAttribute("aria-label", question.textContent);
  const outcome = element("div", { className: "outcome", ariaLive: "polite", tabIndex: -1 });
  const main = button("", () => (phase === "choose" ? skip() : on.explain()), { className: "plain lab-main" });
  const form = element("form", { className: "prediction" });
  question.replaceWith(form);
  form.append(question, inputs, outcome, main);
  /** What follows the explanation: the misconception and the buttons. */
  const afterword = div("outcome lab-afterword");
  lab.querySelector(".lab-transcript")?.before(afterword);
  const focus = () => outcome.focus({ preventScroll: true });

  /** @type {"choose" | "watch" | "why"} */
  let phase = "choose";
  /** The verdict and the afterword, which wait for the end of the run. @type {[Children, Children]} */
  let pending = [[], []];
  /** @param {typeof phase} next */
  const enter = (next) => {
    lab.dataset.phase = phase = next;
    [inputs.hidden, main.hidden] = [phase !== "choose", phase === "why"];
    main.textContent = phase === "watch" ? "Show why" : ask ? "Skip and watch" : "Run the lab";
    main.toggleAttribute("data-main", phase !== "why");
    inputs.classList.toggle("is-unanswered", phase === "choose" && Boolean(ask));
    outcome.replaceChildren(...(phase === "why" ? pending[0] : []));
    afterword.replaceChildren(...(phase === "why" ? pending[1] : []));
  };
  enter("choose");

  const retry = () => {
    [inputs.disabled, field.value] = [false, ""];
    enter("choose");
    on.retry();
    (choices[0] ?? field).focus({ preventScroll: true });
  };

  /** @param {string} prediction */
  const quoted = (prediction) => ["You predicted ", element("q", {}, labels.get(prediction) ?? prediction), "."];

  /**
   * @param {string} className @param {string} verdict @param {string | undefined} wrongAnswer
   * @param {string | null} [feedback] @param {Children} notes @param {Children} actions
   */
  const prepare = (className, verdict, wrongAnswer, feedback, notes = [], actions = []) => {
    const summary = [element("strong", {}, verdict), " The result is ", element("samp", {}, result), ". "];
    const again = button(className ? "Predict again" : "Make a prediction", retry);
    pending = [
      [
        element(
          "p",
          { className: `lab-verdict ${className}` },
          ...summary,
          ...(wrongAnswer ? quoted(wrongAnswer) : []),
        ),
        feedback ? element("p", { className: "feedback" }, ...prose(feedback)) : "",
      ],
      [...notes, div("lab-actions", again, ...actions)],
    ];
  };

  /** @param {GradedPrediction} graded */
  const prepareGrade = ({ right, prediction, feedback, misconception, tolerance, attempt }) => {
    const saved = element("small", {}, `${progress.kept()}.`);
    if (right) return prepare("is-right", "✓ Correct.", undefined, null, [], [saved]);
    // A typed answer may be right in other words, or close to the result.
    const isTyped = !labels.has(prediction);
    if (isTyped && tolerance) saved.append(` ${tolerance}`);
    const notes = misconception ? [misconceptionNote(misconception)] : [];
    prepare("is-wrong", "✗ Not quite.", prediction, feedback, notes, isTyped ? [hadThat(attempt), saved] : [saved]);
  };

  /** @param {Children} reminder */
  const watch = (...reminder) => {
    enter("watch");
    outcome.append(element("p", { className: "lab-waiting" }, ...reminder, " Watch what happens…"));
    focus();
    on.watch(true);
  };

  const skip = () => {
    if (inputs.disabled) return;
    if (ask) prepare("", "", undefined);
    watch();
  };

  /** @param {string} prediction @param {HTMLElement} pressed */
  const submit = async (prediction, pressed) => {
    [inputs.disabled, pressed.ariaBusy] = [true, "true"];
    // On a slow network, the engine may still be downloading.
    outcome.replaceChildren(element("p", { className: "lab-waiting" }, "Checking your answer…"));
    const request = { lab: path, step: ask, prediction, elapsed_ms: Math.round(performance.now() - shownAt) };
    // Only the engine grades. Without it, the reader compares the prediction with the result.
    try {
      if (hasEngine) prepareGrade(await call("predict", request));
      else prepare("is-ungraded", "Compare.", prediction);
    } catch (error) {
      const problem = `Your answer was not saved: ${/** @type {Error} */ (error).message}`;
      prepare("is-ungraded", "Compare.", prediction, problem);
    }
    pressed.ariaBusy = null;
    watch(...quoted(prediction));
  };

  form.onsubmit = (event) => {
    event.preventDefault();
    if (field.value.trim() === "") outcome.textContent = "Type a prediction first.";
    else submit(field.value.trim(), check);
  };

  return {
    box: form,
    result,
    skip,
    isWatching: () => phase === "watch",
    /** Shows the verdict, and returns it. */
    showVerdict() {
      const hadFocus = document.activeElement === main;
      enter("why");
      if (hadFocus) focus();
      return outcome.firstElementChild ?? question;
    },
    /** @param {GradedPrediction} graded */
    restore(graded) {
      if (inputs.disabled || phase !== "choose") return;
      prepareGrade(graded);
      enter("why");
      on.watch(false);
    },
  };
}
