// A unit's graded questions: one between its steps, or the interviewer's follow-up at its end. Rust chooses and grades them.
import { call } from "../core/call.js";
import { element, prose } from "../core/elements.js";
import { answerForm, stemParts } from "../lesson/questions.js";
import { createSection, failureMessage, mainAction } from "./section.js";

/**
 * Returns a question with its form. The unit's main button says "I don't know" until there is an answer to check.
 * @param {QuizQuestion} question @param {() => void} advance
 */
function createCard({ id, seed, kind, accepts, options, stem, script }, advance) {
  const shownAt = performance.now();
  const { form, bar, outcome, attempt, restore } = answerForm(
    { id, kind, accepts, options: options.map(prose) },
    {
      hint: async () => prose((await call("study/hint", { id, seed })).hint),
      answer: (sent) => call("study/answer", { id, seed, ...sent }),
      mark: (sent) => call("study/mark", sent),
      answered(verdict) {
        form.classList.remove("is-unanswered");
        form.oninput = null;
        if (verdict.is_proposed) return bar.firstElementChild?.setAttribute("data-main", "");
        bar.replaceChildren(mainAction("Next", advance));
        // On a laptop, the choices stay in their pane, and the feedback appears below the question.
        form.after(outcome);
        outcome.focus({ preventScroll: true });
        // On a phone, scrolling to the end of a long feedback would take the choices off the screen.
        const isBeside = getComputedStyle(form).position === "fixed";
        (isBeside ? outcome : outcome.querySelector(".verdict"))?.scrollIntoView({ block: "nearest" });
      },
    },
  );
  const giveUp = mainAction("I don't know", () =>
    attempt(async () => {
      const elapsed_ms = Math.round(performance.now() - shownAt);
      restore({ ...(await call("study/answer", { id, seed, answer: null, elapsed_ms })), line: "" });
    }),
  );
  bar.append(giveUp);
  form.classList.add("is-unanswered", "step-picture");
  form.oninput = () => {
    form.classList.remove("is-unanswered");
    bar.querySelector("[type=submit]")?.setAttribute("data-main", "");
  };
  const card = element(
    "section",
    { className: "question" },
    element("div", { className: "stem" }, ...stemParts(stem)),
    script ? element("pre", {}, element("code", {}, script.trim())) : "",
    form,
  );
  Object.assign(card.dataset, { id, kind });
  return card;
}

/**
 * @param {Pick<UnitStep, "kind" | "anchor">} identity @param {string} heading
 * @param {{ unit: string, question?: string }} wanted @param {UnitControls} controls
 * @returns {UnitStep}
 */
function createAskingStep(identity, heading, wanted, controls) {
  const [title, box] = [
    element("h2", { className: "question-title", tabIndex: -1 }, heading),
    element("div", { className: "quiz" }),
  ];
  const section = createSection(title, box);
  section.classList.add("has-picture");
  let isStarted = false;

  const ask = async () => {
    box.replaceChildren(mainAction("Loading…", () => {}));
    try {
      const [{ question }, { questionKeys }] = await Promise.all([
        call("study/next", { mode: "unit", ...wanted }),
        import("../study/keys.js"),
      ]);
      if (!question) throw new Error("This unit has no question to ask.");
      const card = createCard(question, controls.advance);
      box.replaceChildren(card);
      // The player handles Enter, except while there is an answer to check.
      const keys = questionKeys();
      section.onpointerdown = keys.onpointerdown;
      section.onkeydown = (event) => {
        if (event.key !== "Enter" || card.querySelector("[type=submit]")) keys.onkeydown(event);
      };
      if (!section.isConnected) return;
      // On a phone, focusing the field would open a keyboard that covers the question.
      const field = matchMedia("(pointer: fine)").matches ? card.querySelector(".typed :is(input, textarea)") : null;
      (field instanceof HTMLElement ? field : title).focus({ preventScroll: true });
      scrollTo(0, 0);
    } catch (error) {
      const skip = element("button", { className: "unit-link", onclick: controls.advance }, "Skip the question");
      box.replaceChildren(failureMessage(error), skip, mainAction("Try again", ask));
    }
  };

  const enter = () => {
    if (!isStarted) ask();
    isStarted = true;
  };
  return { ...identity, section, enter };
}

/** @param {UnitOutline} unit @param {string} id @param {UnitControls} controls */
export const createQuestionStep = (unit, id, controls) =>
  createAskingStep(
    { kind: "question", anchor: `ask-${id}` },
    "Check your understanding",
    { unit: unit.id, question: id },
    controls,
  );

/** @param {UnitOutline} unit @param {UnitControls} controls */
export const createFollowUpStep = ({ id }, controls) =>
  createAskingStep(
    { kind: "follow-up", anchor: `follow-up-${id}` },
    "The interviewer follows up",
    { unit: id },
    controls,
  );
