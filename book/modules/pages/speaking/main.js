// The speaking page plays a round of cards: the due ones, one lesson's, a single one, or "Your interview so far".

import { createSheet, marksOf, mountCard } from "../../card/main.js";
import { call } from "../../core/call.js";
import { button, div, element, prose } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { hasEndedShortPath } from "../../study/short-path.js";

const COUNT_MAX = 99;
const LESSON_MAX = 11;
const MINUTE_MS = 60_000;

/**
 * A round is part of the history entry, so it survives a reload. An answer has the indexes of its ticked points, or is
 * null after a skip.
 * @typedef {SpeakingRound & { answers: (number[] | null)[], spentMs: number, isOver?: boolean }} PlayedRound
 */

/** @returns {CardsRequest} */
function readAddress() {
  const address = new URLSearchParams(location.search);
  const [mode, card] = [address.get("mode"), address.get("card")];
  if (mode === "interview") return { mode };
  if (mode) throw new Error("In this page's address, mode can only be interview.");
  if (card) return { mode: "one", card };
  return { mode: "due", lesson: parts.wholeNumber("lesson", LESSON_MAX), count: parts.wholeNumber("count", COUNT_MAX) };
}

/** Returns the marks that the round's answers have drawn. @param {PlayedRound} round @returns {DrawnMarks} */
const marksSoFar = ({ cards, answers }) =>
  Object.assign({}, ...answers.map((ticked, at) => marksOf(cards[at], ticked ?? [], "said")));

/** @param {PlayedRound} round @returns {Children} */
function describeResults({ cards, answers }) {
  if (cards.length === 0)
    return [
      parts.heading("Nothing to say yet"),
      parts.aside("Each unit ends with an answer. Those that make up the interview come together here."),
    ];
  const open = cards.flatMap((card, at) => {
    const count = answers[at]?.length;
    const result = count === undefined ? "Skipped" : `${count} of ${card.points.length} points`;
    return count === card.points.length
      ? []
      : element("li", {}, element("span", {}, ...prose(card.ask)), " ", element("small", {}, result));
  });
  return [
    parts.heading(`You said ${cards.length - open.length} of ${parts.counted(cards.length, "answer")} in full`),
    open.length > 0 ? element("ul", { className: "speaking-results", tabIndex: 0 }, ...open) : "",
  ];
}

/** Returns what Continue opens. On the two-hour path's last day, that is its ending, and not a skipped unit. @param {StudyPath} path */
function nextTask(path) {
  const isEnding = hasEndedShortPath(path) && path.units.some((unit) => unit.is_short && unit.is_today);
  return isEnding ? { title: "The end of the two-hour path", href: "index.html?path" } : path.next;
}

/** @param {HTMLElement} root */
export async function start(root) {
  /** @type {CardsRequest} */
  let request;
  /** @type {PlayedRound | undefined} */
  let round = history.state?.round;
  /** @type {{ destroy(): void } | undefined} */
  let mounted;
  let shownMs = 0;
  const remember = () => history.replaceState({ round }, "");
  const [title, position, tools] = [element("b"), div("speaking-position"), div("speaking-tools")];
  const bar = element("header", { className: "speaking-bar" }, div("", parts.exitLink(), title), position, tools);
  const stage = div("speaking-stage");

  const showMinute = () => {
    const minute = Math.floor(((round?.spentMs ?? 0) + performance.now() - shownMs) / MINUTE_MS) + 1;
    tools.querySelector("span")?.replaceChildren(`Minute ${minute}`);
  };
  setInterval(showMinute, 1000);

  /** Returns the switch that restarts the interview with the other design. @param {PlayedRound} played */
  const branchSwitch = ({ branch, can_switch }) => {
    if (!can_switch) return "";
    const other = branch === "raft" ? "dynamo" : "raft";
    return button(`Switch to ${parts.sentence(other)}`, () => restart(() => call("study/plan", { branch: other })));
  };

  /** @param {PlayedRound} played */
  const showCard = async (played) => {
    const { cards, answers, seconds } = played;
    const isInterview = request.mode === "interview";
    const card = cards[answers.length];
    position.textContent = cards.length > 1 ? `${answers.length + 1} of ${cards.length}` : "";
    const origin = element("small", {}, card.reason ? `Why now: ${card.reason}` : "");
    tools.replaceChildren(answers.length === 0 ? branchSwitch(played) : "", isInterview ? element("span") : origin);
    shownMs = performance.now();
    showMinute();
    mounted = await mountCard(stage, {
      card,
      seconds,
      before: isInterview ? marksSoFar(played) : undefined,
      onwardLabel: answers.length + 1 < cards.length ? "Next question" : "Finish",
      onDone(ticked) {
        answers.push(ticked ?? null);
        played.spentMs += performance.now() - shownMs;
        remember();
        return show();
      },
    });
  };

  /** Checks off the plan's task, or puts it off if it was skipped. @param {PlayedRound} played */
  const leaveTask = async ({ answers }) => {
    if (request.mode === "due" && !request.lesson) await parts.leaveTask("cards");
    if (request.mode !== "interview") return;
    await (answers.some(Boolean) ? call("study/finish-run-through", {}) : parts.leaveTask("run-through"));
  };

  /** @param {PlayedRound} played */
  const showResults = async (played) => {
    if (!played.isOver) await leaveTask(played);
    played.isOver = true;
    remember();
    const path = await call("study/path", {});
    const next = nextTask(path);
    const isOwnBoard = request.mode === "interview" && played.cards.length > 0;
    const sheet = await createSheet(isOwnBoard ? played.branch : path.board.branch);
    sheet.board.draw(isOwnBoard ? marksSoFar(played) : path.board.marks);
    sheet.text.append(
      ...describeResults(played),
      path.answers > 0 ? parts.aside(`${parts.describeAnswers(path)}.`) : "",
      element("p", { className: "speaking-next" }, ...prose(`Next: ${next.title}`)),
    );
    const again = button(request.mode === "due" ? "Another round" : "Say it again", () => restart());
    sheet.buttons.append(played.cards.length > 0 ? again : "", parts.continueLink(next.href));
    position.textContent = "";
    tools.replaceChildren(branchSwitch(played));
    stage.replaceChildren(sheet.root);
    sheet.board.bringIntoView();
    parts.focus(stage);
  };

  /** @param {() => Promise<unknown>} [first] */
  const show = async (first) => {
    try {
      await first?.();
      request = readAddress();
      title.textContent = request.mode === "interview" ? "Your interview so far" : "Answer aloud";
      round ??= { ...(await call("study/cards", request)), answers: [], spentMs: 0 };
      remember();
      mounted?.destroy();
      if (!stage.isConnected) root.replaceChildren(bar, stage);
      await (round.answers.length < round.cards.length ? showCard(round) : showResults(round));
    } catch (error) {
      mounted?.destroy();
      root.replaceChildren(...parts.failure(error, () => show(first)));
      parts.focus(root);
    }
  };
  /** @param {() => Promise<unknown>} [first] */
  const restart = (first) => {
    round = undefined;
    return show(first);
  };
  await show();
}
