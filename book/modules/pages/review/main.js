// The review page asks one round of questions: the due ones, unless its address names another mode. The Rust scheduler
// chooses each question, and the Rust grader marks it.

import { call, prepare } from "../../core/call.js";
import { button, element, prose } from "../../core/elements.js";
import { answerForm, stemParts } from "../../lesson/questions.js";
import { questionKeys } from "../../study/keys.js";
import { parts } from "../../study/parts.js";
import { roundSummary } from "./summary.js";

export async function start() {
  const { aside, link } = parts;
  const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="review"]'));

  const COUNT_DEFAULT = 10;
  const COUNT_MAX = 500;
  const LESSON_MAX = 11;
  const SEED_MAX = 2 ** 32 - 1;
  const MODES = { practice: "Practice", review: "Review", exam: "Exam", placement: "Placement" };
  const INTRODUCTIONS = {
    placement:
      "The placement test asks the follow-up questions of the two-hour path. A correct answer checks off its unit, so don't guess.",
    exam: "The exam has no hints, and it shows the answers at the end.",
  };

  /** @type {ReviewRound} */
  let round;
  // The round is part of the history entry, so it survives a reload and a visit to a lesson.
  const remember = () => history.replaceState({ round }, "");

  /** @param {RoundMode} mode @returns {ReviewRound} */
  const newRound = (mode) => {
    if (!Object.hasOwn(MODES, mode))
      throw new Error(`In this page's address, mode must be one of these: ${Object.keys(MODES).join(", ")}.`);
    // A review asks its whole queue, which is the number that the path shows.
    const usual = mode === "review" ? COUNT_MAX : COUNT_DEFAULT;
    const count = mode === "placement" ? COUNT_MAX : (parts.wholeNumber("count", COUNT_MAX) ?? usual);
    // The same seed and the same progress give the same round.
    const seed = parts.wholeNumber("seed", SEED_MAX);
    return {
      mode,
      lesson: parts.wholeNumber("lesson", LESSON_MAX),
      count,
      seed,
      results: [],
    };
  };

  /** @param {string} script */
  const listing = (script) => {
    const lines = script.trim().split("\n");
    return element(
      "pre",
      {},
      ...lines.map((line) => element("span", { className: /^\s*#/.test(line) ? "is-comment" : "" }, line)),
    );
  };

  /** @param {number} optionCount @param {boolean} hasHint @param {boolean} isLong */
  const keyHelp = (optionCount, hasHint, isLong) => {
    const hasOptions = optionCount > 0;
    /** @param {string} key @param {string} effect */
    const help = (key, effect) => [element("kbd", {}, key), ` ${effect}\u2003`];
    const line = aside(
      ...(hasOptions ? help(`1–${optionCount}`, "select") : []),
      ...help(isLong ? "Ctrl+Enter" : "Enter", "check and continue"),
      ...(hasOptions && hasHint ? help("H", "hint") : []),
    );
    line.classList.add("review-keys");
    return line;
  };

  /** @param {MouseEvent} event */
  const ignoreDoubleClick = (event) => {
    if (event.detail !== 2) return;
    event.preventDefault();
    event.stopPropagation();
  };

  /** @param {ReviewStep} step @param {QuizQuestion} question */
  const questionCard = (step, question) => {
    const { id, seed, kind, accepts } = question;
    // Grading a prediction needs the simulator, which downloads while the learner thinks. The answer reports any failure.
    if (kind === "predict") prepare("prediction");
    const [isExam, isPlacement] = [round.mode === "exam", round.mode === "placement"];
    const [number, total] = [round.results.length + 1, Math.min(step.of, round.count)];
    const advance = () => {
      if (round.step !== step) return;
      round.results.push({ question, verdict: round.verdict });
      [round.step, round.verdict] = [{ ...step, question: null }, undefined];
      remember();
      show();
    };
    const hint = async () => {
      const { hint, href } = await call("study/hint", { id, seed });
      return [...prose(hint), " ", link("Open the lesson", href)];
    };
    const hasHint = !isExam && !isPlacement;
    const { form, bar, outcome, restore, attempt } = answerForm(
      { id, kind, accepts, options: question.options.map(prose) },
      {
        hint: hasHint ? hint : undefined,
        answer: (sent) => call("study/answer", { id, seed, ...sent }),
        mark: (sent) => call("study/mark", sent),
        isWithheld: isExam,
        answered(verdict, isNew) {
          round.verdict = verdict;
          remember();
          if (isExam && !verdict.is_proposed) return advance();
          if (!verdict.is_proposed) {
            outcome.append(parts.reread(verdict));
            // A puzzle may come before the results.
            const label = number === total ? "Finish the questions" : "Next question";
            bar.replaceChildren(button(label, advance, { className: "" }));
          }
          if (isNew) outcome.scrollIntoView({ block: "nearest" });
        },
      },
    );
    // The placement test saves "I don't know" as a wrong answer. Otherwise the plan would ask that question again.
    const shownMs = performance.now();
    const skip = async () => {
      const elapsed_ms = Math.round(performance.now() - shownMs);
      if (isPlacement) await call("study/answer", { id, seed, answer: null, elapsed_ms });
      advance();
    };
    bar.append(button(isPlacement ? "I don't know" : "Skip", () => attempt(skip)));
    const stem = element("div", { className: "stem", id: "review-stem", tabIndex: -1 }, ...stemParts(question.stem));
    form.querySelector("fieldset")?.setAttribute("aria-describedby", stem.id);
    // On a phone, focusing the field would open a keyboard that covers the question.
    if (round.verdict) restore(round.verdict);
    else if (matchMedia("(pointer: fine)").matches)
      form.querySelector(".typed :is(input, textarea)")?.setAttribute("data-first", "");
    const card = element(
      "section",
      { className: "question study-round", ...questionKeys() },
      parts.steps(
        `${MODES[round.mode]}: question ${number} of ${isPlacement ? "at most " : ""}${total}`,
        number - 1,
        total,
      ),
      number === 1 && INTRODUCTIONS[round.mode] ? aside(INTRODUCTIONS[round.mode]) : "",
      aside(
        `Lesson ${question.lesson}, ${question.lesson_title}`,
        step.reason ? ` · ${parts.sentence(step.reason)}` : "",
      ),
      stem,
      question.script ? listing(question.script) : "",
      form,
      keyHelp(question.options.length, hasHint, kind === "short"),
    );
    // Check is replaced by Next question, so a double click would skip the feedback.
    bar.addEventListener("click", ignoreDoubleClick, { capture: true });
    Object.assign(card.dataset, { id, kind });
    return card;
  };

  /** Covers the page with a puzzle, until the learner finishes or skips it. @param {string} id @param {string} title */
  const playPuzzle = async (id, title) => {
    const { mountPuzzle } = await import("../../challenge/main.js");
    const stage = element("div");
    const header = element(
      "header",
      {},
      element("b", { tabIndex: -1 }, title),
      button("Close", () => sheet.close()),
    );
    const sheet = element("dialog", { className: "puzzle-sheet", ariaLabel: "Show me" }, header, stage);
    const puzzle = await mountPuzzle(stage, { id, onContinue: () => sheet.close() });
    document.body.appendChild(sheet).showModal();
    // With the focus on a button, one more Enter after the last question would skip the puzzle.
    header.querySelector("b")?.focus();
    await new Promise((resolve) => sheet.addEventListener("close", resolve));
    puzzle.destroy();
    sheet.remove();
  };

  const render = async () => {
    const address = new URLSearchParams(location.search);
    const [mode, named] = [/** @type {RoundMode} */ (address.get("mode") || "review"), address.get("puzzle")];
    if (named !== null) {
      const again = link("Play it again", location.href);
      playPuzzle(named, "Puzzle").catch((error) => again.replaceWith(error.message));
      return [element("h2", {}, "Show me"), element("p", {}, again), parts.nextStep(await call("study/path", {}))];
    }
    round ??= history.state?.round ?? newRound(mode);
    if (!round.step?.question && !round.isOver) {
      const skipped = mode === "placement" ? false : null;
      const asked = round.results.map(({ question, verdict }) => ({
        id: question.id,
        right: verdict?.right ?? skipped,
      }));
      if (asked.length < round.count)
        round.step = await call("study/next", {
          mode,
          lesson: round.lesson,
          seed: round.step?.seed ?? round.seed,
          asked,
        });
      if (!round.step?.question) await parts.leaveTask(mode === "review" ? "review" : undefined);
      round.isOver = !round.step?.question;
      remember();
      // A puzzle that can't load mustn't hide the results.
      const puzzle = round.isOver && mode === "review" && (await call("study/path", {})).puzzle;
      if (puzzle) await playPuzzle(puzzle, "Your review ends with a puzzle").catch(() => {});
    }
    return round.step?.question ? [questionCard(round.step, round.step.question)] : roundSummary(round, remember);
  };

  const show = async () => {
    await parts.screen(root, render);
    if (round) parts.focus(root);
  };
  // Browsers can treat a link to the current address as a reload, which would show the finished round again.
  root.addEventListener("click", ({ target }) => {
    if (/** @type {Element} */ (target).closest("a")?.href === location.href) history.replaceState(null, "");
  });
  await show();
}
