// The pieces of text that the main and the system challenges both show. `modules/challenge/parts.css` styles them.
import { button, element } from "../core/elements.js";

const STATUS_NAMES = { holds: "Met", provisional: "Provisional", fails: "Missed", unknown: "Unknown", open: "Goal" };

/** @param {string} text @param {() => unknown} onclick */
export const action = (text, onclick, look = "") => button(text, onclick, { className: `kv-button ${look}` });
/** @param {string} text */
export const note = (text) => (text.trim() ? element("p", { className: "challenge-note" }, text) : "");
/** @param {string} text */
export const headline = (text, tone = "") =>
  element("h2", { className: tone }, element("span", { role: "status" }, text));
/** @param {string} text */
export const waiting = (text) => element("p", { className: "challenge-prompt is-running", role: "status" }, text);
/** @param {string} text */
export const refusal = (text) =>
  element("p", { className: "refused", role: "alert" }, text.charAt(0).toUpperCase() + text.slice(1));
/** @param {OpenedChallenge} challenge */
export const storyOf = ({ story }) => element("p", { className: "challenge-story" }, story);

/** Returns a small heading. It has a headline's level, because some screens have no headline above it. @param {string} text */
export const sectionTitle = (text) => element("h3", { ariaLevel: "2" }, text);
/** @param {string} title @param {string[]} texts */
export const titledList = (title, texts) =>
  texts.length > 0 ? [sectionTitle(title), element("ul", {}, ...texts.map((it) => element("li", {}, it)))] : [];

/** @param {ChallengeDebrief} debrief */
export const sentenceToSay = ({ say, note }) => [
  sectionTitle("Say this in the interview"),
  element("blockquote", {}, say),
  ...(note ? [element("p", {}, note)] : []),
];
/** @param {ChallengeDebrief} debrief */
export const otherAnswers = ({ solutions, mistakes }) => [
  ...titledList("What works", solutions),
  ...titledList("What doesn't", mistakes),
];

/** Returns the hints that the learner has taken. @param {ChallengeSession} session */
export const hintCards = ({ hints, challenge }) =>
  hints().map((hint, at) =>
    element(
      "p",
      { className: "challenge-hint" },
      element("b", {}, `Hint ${at + 1} of ${challenge.hint_count}. `),
      hint,
    ),
  );

/** Returns a line that shows the session's warning, because a challenge covers the page's own banner. @param {ChallengeSession} session */
export function createWarning(session) {
  const line = refusal("");
  const update = () => {
    if (line.textContent !== session.warning()) line.textContent = session.warning();
    line.hidden = !line.textContent;
  };
  session.onWarning(update);
  update();
  return { line, update };
}

/** Explains that a draft can't be shown, as after a mistake in its file. @param {Error} error */
export const brokenDraft = (error) => [
  refusal(`Your draft can't be shown: ${error.message}`),
  element("p", {}, "Fix its file and reload this page, or start over. The Whiteboard page will keep a copy."),
];

/** @param {ShownGoal} goal */
export const isMet = ({ status }) => status === "holds" || status === "provisional";

/**
 * @template {ShownGoal} Goal
 * @param {Goal[]} goals @param {(goal: Goal) => (() => void) | undefined} [watcherOf] Returns what plays a goal's run.
 */
export function goalList(goals, watcherOf) {
  // The goals that need work come first, because a phone shows only a few lines.
  const sorted = goals.toSorted((one, other) => Number(isMet(one)) - Number(isMet(other)));
  const items = sorted.map((goal) => {
    const status = goal.status ?? "open";
    const watch = watcherOf?.(goal);
    const detail = goal.steps ? goal.summary : goal.detail;
    const item = element(
      "li",
      {},
      element("i", { role: "img", ariaLabel: STATUS_NAMES[status] }),
      element(
        "b",
        {},
        goal.text,
        goal.tag ? element("mark", { className: goal.is_new ? "is-new" : "" }, ` ${goal.tag}`) : "",
      ),
      detail && !(status === "holds" && goal.is_claim) ? element("small", {}, detail) : "",
      watch ? button(isMet(goal) ? "Watch it pass" : "Watch it fail", watch) : "",
    );
    item.dataset.status = status;
    return item;
  });
  return element("ul", { className: "challenge-goals", ariaLabel: "Goals" }, ...items);
}
