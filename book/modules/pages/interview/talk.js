// The conversation, for the interview and for the report's transcript. Every text is inserted as text.

import { createTicking } from "../../card/ticking.js";
import { button, div, element, listItems } from "../../core/elements.js";
import { parts } from "../../study/parts.js";

/** @type {(isGood: boolean | null, text: string) => HTMLElement} */
export const outcomeMark = (isGood, text) =>
  element("span", { className: `iv-outcome ${isGood === null ? "" : isGood ? "is-good" : "is-bad"}` }, text);
/**
 * Returns an item of a list of outcomes.
 * @type {(outcome: HTMLElement, title: string, ...details: Children) => HTMLElement}
 */
export const outcomeItem = (outcome, title, ...details) =>
  element("li", {}, outcome, element("div", {}, element("b", {}, title), ...details));

/** @type {(claim: ShownClaim) => HTMLElement} */
export const claimOutcome = ({ status }) =>
  status === "unknown" || status === "provisional"
    ? outcomeMark(null, status === "unknown" ? "Not tested" : "OK so far")
    : outcomeMark(status === "holds", status === "holds" ? "Holds" : "Fails");
/**
 * Calls a store's nodes n1, n2 and so on, as the open store does when it plays these steps.
 * @type {(text: string, storeSteps?: CounterexampleStep[] | null) => string}
 */
export const nameNodes = (text, storeSteps) => {
  const store = storeSteps?.[0].inside?.store;
  return store ? text.replaceAll(`${store} node n`, "n") : text;
};
/** @type {(interview: InterviewState) => InterviewRun[]} */
export const runsOf = ({ said }) => said.filter((line) => line?.who === "run");

/** @param {CheckedEstimate} estimate */
const estimateItem = ({ label, given, expected, right, working }) =>
  outcomeItem(
    outcomeMark(right, right ? (given === expected ? "Right" : "Close") : given ? "Off" : "Blank"),
    label,
    element("div", {}, given ? `You said ${given}. Expected: ${expected}.` : `Expected: ${expected}.`),
    element("small", {}, working),
  );

/** @param {CheckedPrediction} prediction */
const predictionItem = ({ question, options, given, actual, right, why }) => {
  const yours = given === null || right ? "" : `You said "${options[given]}", but `;
  return outcomeItem(
    outcomeMark(right, right ? "Right" : given === null ? "Blank" : "Wrong"),
    parts.sentence(`${yours}the answer is "${options[actual]}".`),
    parts.fold("Why", element("p", {}, question), element("p", {}, why)),
  );
};

/** @param {string} className @param {string} speaker @param {Children} children */
const bubble = (className, speaker, ...children) =>
  div(`iv-line ${className}`, div("iv-speaker", speaker), ...children);

/** Without `tick`, the points are only a list. @param {TranscriptLine} line @param {InterviewTicker} [tick] */
const strongAnswer = ({ entry, strong = [], strong_text = "", ticked = [] }, tick) => {
  const paragraphs = strong_text
    .split("\n\n")
    .filter(Boolean)
    .map((text) => element("p", {}, text));
  const { list, note, whole, toggle } = createTicking({
    points: strong,
    ticked,
    wholeAnswer: [parts.aside("This answer has its own design and numbers."), ...paragraphs],
    describeMissed: (now) => (now.length > 0 ? ["The report will list the points that you missed."] : []),
    onTick: (now) => tick?.(entry, now),
  });
  toggle.className = "iv-link";
  return bubble(
    "is-strong",
    "One strong answer",
    ...(tick ? [list, note] : [element("ul", {}, ...listItems(strong))]),
    ...(strong_text ? [toggle, whole] : []),
  );
};

/**
 * @type {(interview: InterviewState, showRun: (at: number) => void, watch: InterviewWatcher, from?: number,
 * tick?: InterviewTicker) => HTMLElement[]}
 */
export const linesOf = (interview, showRun, watch, from = 0, tick = undefined) => {
  const runs = runsOf(interview);
  // Only the report has a heading above the conversation.
  const phaseHeading = interview.step.kind === "over" ? "h3" : "h2";
  /** @param {InterviewLine} line */
  const lineOf = (line) => {
    if (line.who === "phase") return element(phaseHeading, {}, line.text);
    if (line.who === "you") return bubble("you", "You", element("p", {}, line.text));
    if (line.who === "interviewer" && line.credit !== undefined) {
      const { credit, run, text } = line;
      const word = credit === null ? "Blank" : credit === 1 ? "Right" : credit === 0 ? "Wrong" : "Half right";
      const open = run ? button("Watch the run", () => watch(run), { className: "iv-link" }) : "";
      const outcome = outcomeMark(credit === 0 || credit === 1 ? credit === 1 : null, word);
      const [result, advice] = nameNodes(text, run?.store_steps).split("\n");
      const method = advice ? parts.fold("How to work it out", element("p", {}, advice)) : "";
      return bubble("checked is-result", "Your answer, checked", outcome, element("p", {}, result), open, method);
    }
    if (line.who === "interviewer")
      return bubble(
        "interviewer",
        line.model ? `Interviewer (${line.model})` : "Interviewer",
        element("p", {}, line.question ?? line.text),
      );
    if (line.who === "estimates") {
      const list = element("ul", { className: "iv-outcomes" }, ...line.estimates.map(estimateItem));
      return bubble("checked", "Your estimates, checked", list);
    }
    if (line.who === "predictions") {
      const list = element("ul", { className: "iv-outcomes" }, ...line.predictions.map(predictionItem));
      const isWrong = line.predictions.some((it) => it.given !== null && !it.right);
      const className = `checked is-prediction${isWrong ? " is-wrong" : ""}`;
      return bubble(className, "Interviewer", element("p", {}, line.text), list);
    }
    const at = runs.indexOf(line);
    const open = button(`Show run ${at + 1}`, () => showRun(at), { className: "iv-link" });
    return bubble("checked", `Run ${at + 1} in the simulator`, element("p", {}, line.overview.headline), open);
  };
  return interview.said
    .slice(from)
    .filter(Boolean)
    .flatMap((line) => [
      Object.assign(lineOf(line), { id: `moment-${line.entry}` }),
      ...(line.who === "you" && line.strong ? [strongAnswer(line, tick)] : []),
    ]);
};

/**
 * @param {InterviewState} interview @param {(at: number) => void} showRun @param {InterviewWatcher} watch
 * @param {InterviewTicker} tick
 */
export const createTalk = (interview, showRun, watch, tick) => {
  const isAsked = interview.said.some((line) => line?.who === "interviewer" && line.text.includes(interview.prompt));
  // A drill without the requirements phase has to state them.
  const given = interview.drill && !isAsked && interview.settled;
  const brief = element(
    "div",
    { className: "iv-brief", hidden: isAsked },
    element("h2", {}, "The problem"),
    isAsked ? "" : element("p", {}, interview.prompt),
    given ? element("p", {}, given) : "",
  );
  const box = element("div", { className: "talk", role: "log", ariaLabel: "Conversation", tabIndex: 0 }, brief);
  /** @type {Element | undefined} */
  let unread;
  const choicesOf = () => /** @type {HTMLElement | null} */ (box.querySelector(".iv-board-question"));
  const showRest = () => {
    const target = unread ? undefined : choicesOf();
    unread = undefined;
    if (target) target.scrollIntoView({ block: "nearest" });
    else showNewest();
    (choicesOf() ?? box).focus({ preventScroll: true });
    showCue();
  };
  const more = button("", showRest, { className: "iv-chip" });
  // This button appears while the next question or some of its choices are below the visible conversation.
  const cue = element("div", { className: "iv-cue", hidden: true }, more);
  const showCue = () => {
    const last = unread ? box.lastElementChild : [...(choicesOf()?.querySelectorAll("input") ?? [])].at(-1);
    cue.hidden = !last || last.getBoundingClientRect().bottom <= box.getBoundingClientRect().bottom + 1;
    more.textContent = unread ? "Go on" : "Show the choices";
  };
  box.addEventListener("scroll", () => {
    showCue();
    if (cue.hidden) unread = undefined;
  });
  new MutationObserver(showCue).observe(box, { childList: true });
  // The box gets shorter when the answer field or the topic buttons appear, and the newest line must stay in view.
  const showNewest = () => {
    // Options belong to the line before them, and a result must be read before the next question.
    let first = box.lastElementChild ?? box;
    if (first.matches(".iv-board-question")) first = first.previousElementSibling ?? first;
    if (first.previousElementSibling?.matches(".is-result")) first = first.previousElementSibling;
    // So must a strong answer or a wrong prediction, until the candidate has moved past it.
    if (unread) first = unread;
    // A drill can open with a drawing, and the candidate has to know the problem first.
    if (!isAsked && first.matches(".iv-task") && !box.querySelector(".you, .checked")) first = brief;
    const offset = first.getBoundingClientRect().top - box.getBoundingClientRect().top;
    box.scrollBy({ top: offset, behavior: "instant" });
    showCue();
  };
  new ResizeObserver(showNewest).observe(box);
  let [count, design, offeredFixes] = [0, interview.design, false];
  return {
    box,
    cue,
    showNewest,
    show(next, choices) {
      // Only new lines are added, so a screen reader announces each one once.
      const added = linesOf(next, showRun, watch, count, tick);
      box.append(...added);
      if (added.length > 0 && next.step.kind === "ask" && next.step.board) box.append(choices);
      // A reload shows the open question, and the candidate's next move ends the wait.
      const moves = unread?.matches(".is-wrong") ? ".you" : ".you, .checked";
      const hasMoved = next.design !== design || (offeredFixes && !next.offers_fixes);
      if (hasMoved || added.some((it) => it.matches(moves))) unread = undefined;
      if (count > 0) unread = added.find((it) => it.matches(".is-strong, .is-wrong")) ?? unread;
      [count, design, offeredFixes] = [next.said.length, next.design, next.offers_fixes];
      if (added.length > 0) showNewest();
    },
  };
};
