// The end of a round: the score, the next step, and every question with its feedback.

import { call } from "../../core/call.js";
import { element, prose } from "../../core/elements.js";
import { feedback, stemParts } from "../../lesson/questions.js";
import { parts } from "../../study/parts.js";
import { describeLearned } from "../../study/short-path.js";

const { aside, counted, heading, link } = parts;
/** The most cards that the speaking page plays in one round. */
const CARDS_MAX = 99;
const EMPTY = {
  review: ["Nothing is due for review", "Each question comes back when you are about to forget it."],
  exam: ["No exam questions are left", "You have seen all the questions that are reserved for the exam."],
  practice: ["No questions right now", "The units that you have done have no more questions today."],
  placement: ["Placement is complete", "You have already answered its questions."],
};

const otherPractice = () =>
  element(
    "nav",
    { className: "review-more", ariaLabel: "More practice" },
    link("Your interview so far", "speaking.html?mode=interview"),
    link("Answer aloud", "speaking.html"),
    link("Draw your store from memory", "drill.html"),
    link("More questions", "review.html?mode=practice"),
    link("Take an exam", "review.html?mode=exam"),
  );

/** @type {(round: ReviewRound, changed: () => void) => Promise<Children>} */
export const roundSummary = async (round, changed) => {
  const { results, mode } = round;
  /** @type {StudyPath} */
  const path = await call("study/path", {});
  // The plan offers the cards that fit into the day. A review of everything that is due goes on with all of them.
  const hasCards = mode === "review" && path.due_cards > 0 && !new URLSearchParams(location.search).has("count");
  const cards = `speaking.html?count=${Math.min(path.due_cards, CARDS_MAX)}`;
  if (hasCards && results.length === 0) {
    location.replace(cards);
    return [aside("Opening the cards that are due…")];
  }
  const toCards = hasCards ? [link(`Answer ${counted(path.due_cards, "card")} aloud`, cards, "kv-button plain")] : [];
  const onward = [parts.nextStep(path, ...toCards), otherPractice()];
  if (results.length === 0)
    return [
      element("div", { className: "study-result" }, heading(EMPTY[mode][0]), element("p", {}, EMPTY[mode][1])),
      ...onward,
    ];

  const title = heading("");
  const showScore = () => {
    const right = results.filter(({ verdict }) => verdict?.right).length;
    title.textContent = `You got ${right} of ${counted(results.length, "question")} right`;
  };
  showScore();

  /** @param {ReviewRound["results"][number]} result @returns {HTMLElement} */
  const resultItem = (result) => {
    const { question, verdict } = result;
    const [symbol, ariaLabel, className] = !verdict
      ? ["–", "Skipped:", ""]
      : verdict.right
        ? ["✓", "Correct:", "is-right"]
        : ["✗", "Wrong:", "is-wrong"];
    const body = element("div", {}, verdict ? "" : aside("You skipped this question."));
    if (verdict) {
      const regrade = async () => {
        await call("study/mark", { attempt: verdict.attempt });
        result.verdict = { ...verdict, right: true, is_regraded: true };
        changed();
        showScore();
        const updated = resultItem(result);
        item.replaceWith(updated);
        updated.querySelector("summary")?.focus();
      };
      body.append(
        ...(question.stem.includes("\n") ? stemParts(question.stem).slice(1, -1) : []),
        question.script ? element("pre", {}, question.script.trim()) : "",
        aside("Your answer: ", ...(question.options.length > 0 ? prose(verdict.answer) : [verdict.line])),
        feedback(question, verdict, regrade),
        parts.reread(verdict),
      );
    }
    const mark = element("b", { className, role: "img", ariaLabel }, symbol);
    const label = element("summary", {}, mark, element("span", {}, ...prose(question.stem.replace(/\n.*\n/s, " "))));
    const item = element("li", { className: "question" }, element("details", {}, label, body));
    return item;
  };

  const placed = round.step?.placed?.units ?? [];
  const due = path.due > 0 ? ` · ${counted(path.due, "question")} to review` : "";
  const outcome =
    placed.length > 0 ? `The path now skips what you know: ${placed.join("; ")}.` : describeLearned(path) + due;
  return [
    element("div", { className: "study-result" }, title, element("p", {}, outcome)),
    ...onward,
    await parts.exportReminder(),
    heading("Your answers"),
    element("ol", { className: "review-results" }, ...results.map(resultItem)),
  ];
};
