// The card: an interviewer's question beside the board. The learner answers first, and then ticks the points that they made.
//
//   answering --I'm done--> ticking --the main button--> saved
//       '--Skip--> due at once

import { call } from "../core/call.js";
import { button, div, element, prose } from "../core/elements.js";
import { load } from "../core/files.js";
import { parts } from "../study/parts.js";
import { createAnswering } from "./answering.js";
import { loadBoard } from "./board.js";
import { createTicking } from "./ticking.js";
import { keepTicks, readTicks } from "./unsaved-ticks.js";

/** Opens in another tab, because leaving this one would discard a recording. @param {string} text @param {string} href */
const lessonLink = (text, href) => element("a", { href, target: "_blank" }, ...prose(text));

/** Returns a card's own marks. @param {AskedCard} card @param {number[]} ticked @param {"said" | "ticked"} state @returns {DrawnMarks} */
export const marksOf = ({ points }, ticked, state) =>
  Object.fromEntries(
    points.flatMap(({ marks, href }, at) =>
      marks.map((name) => [name, { state: ticked.includes(at) ? state : "missed", href }]),
    ),
  );

/** Says when the points that are missing return, and links to them. @param {AskedCard} card @param {number[]} ticked @returns {Children} */
function describeMissed({ points, is_counted }, ticked) {
  const missed = points.filter((_, at) => !ticked.includes(at));
  const which = missed.length === 1 ? "The point that you missed is" : "The points that you missed are";
  // Until the first tick, the learner may not have missed anything.
  const subject = ticked.length === 0 ? "Any points that you don't tick are" : which;
  const outcome = is_counted ? `${subject} due tomorrow.` : "Only a day's first answer counts.";
  const sections = [...new Map(missed.map(({ href, heading }) => [href, heading ?? "The lesson"]))];
  if (sections.length === 1) return [`${outcome} `, lessonLink("See it work", sections[0][0])];
  const links = sections.flatMap(([href, heading], at) => [at > 0 ? " · " : "", lessonLink(heading, href)]);
  return [`${outcome} See them work: `, ...links];
}

/** Returns a card's layout: its text and its buttons beside a board. @param {Branch} branch */
export async function createSheet(branch) {
  const [board] = await Promise.all([loadBoard(branch), load("modules/card/card.css")]);
  const [text, problem, buttons] = [div("card-text"), div("card-problem"), div("card-buttons")];
  return { board, text, problem, buttons, root: div("card", text, div("card-dock", problem, buttons), board.box) };
}

/** Fills `parent`, which needs a definite height. @param {HTMLElement} parent @param {CardOptions} options */
export async function mountCard(parent, { card, seconds, onwardLabel, onDone, followUps = [], before = card.board }) {
  const { root, board, text, problem, buttons } = await createSheet(card.branch);
  const answering = createAnswering(card, seconds, problem);
  const ownMarks = card.points.flatMap((it) => it.marks);
  let playback = "";
  root.dataset.card = card.id;
  root.classList.toggle("has-no-marks", ownMarks.length === 0);

  /** Returns a click handler that runs `work`, unless the card is busy, and shows its failure. @param {() => Promise<unknown>} work */
  const act = (work) => {
    const run = parts.guarded(problem, async () => {
      root.ariaBusy = "true";
      await work().finally(() => root.setAttribute("aria-busy", "false"));
    });
    // Each screen has its buttons in the same places, so a double click would show the points, or save none of them.
    return (/** @type {MouseEvent | undefined} */ event = undefined) =>
      (event?.detail ?? 0) > 1 || root.ariaBusy === "true" || run();
  };
  const main = element("button", { type: "button", className: "kv-button" });
  main.dataset.main = "";
  /** @param {string} state @param {HTMLElement[]} tools @param {string} label @param {() => Promise<unknown>} work */
  const setPhase = (state, tools, label, work) => {
    main.onclick = act(work);
    [root.dataset.state, root.ariaBusy, main.textContent] = [state, "false", label];
    buttons.replaceChildren(...tools, main);
  };

  /** @param {import("./unsaved-ticks.js").UnsavedTicks} ticks @param {Children} ownAnswer */
  const startTicking = ({ ticked, elapsedMs }, ownAnswer) => {
    const draw = () => {
      keepTicks(card.id, { ticked, elapsedMs });
      board.draw({ ...before, ...marksOf(card, ticked, "ticked") });
      for (const link of board.box.querySelectorAll("a")) link.setAttribute("target", "_blank");
    };
    const { legend, list, note, whole, toggle } = createTicking({
      points: card.points.map((it) => it.text),
      ticked,
      wholeAnswer: [
        element("p", {}, ...prose(card.strong)),
        element("p", {}, lessonLink("Read it in the lesson", card.href)),
      ],
      describeMissed: (now) => describeMissed(card, now),
      onTick(now, changed) {
        ticked = now;
        draw();
        board.bringIntoView(card.points[changed].marks);
      },
    });
    /** @param {() => unknown} onward */
    const save = async (onward) => {
      await call("study/spoken", { id: card.id, said: ticked.map((at) => at + 1), elapsed_ms: elapsedMs });
      keepTicks(card.id);
      await onward();
    };
    const offers = followUps.map(({ ask, open }) =>
      button(
        `Follow-up: ${ask}`,
        act(() => save(open)),
        { className: "card-follow-up" },
      ),
    );
    const asked = element("p", { className: "card-label card-asked" }, ...prose(card.ask));
    text.replaceChildren(asked, ...ownAnswer, list, note, whole, ...offers);
    setPhase("ticking", [toggle], onwardLabel, () => save(() => onDone(ticked)));
    draw();
    board.bringIntoView(ownMarks);
    legend.focus({ preventScroll: true });
  };

  const finishAnswer = async () => {
    const { elapsedMs, text: typed, sound, wasRecorded } = await answering.finish();
    playback = sound ? URL.createObjectURL(sound) : "";
    startTicking({ ticked: [], elapsedMs }, [
      typed && element("p", { className: "card-typed", tabIndex: 0 }, typed),
      playback && element("audio", { controls: true, src: playback, ariaLabel: "Your recording" }),
      wasRecorded && !sound ? element("p", { className: "card-note" }, "The microphone didn't record any sound.") : "",
    ]);
  };
  const skip = async () => {
    await call("study/skip-card", { id: card.id });
    await onDone(undefined);
  };

  /** Enter presses the main button, and a digit ticks its point. @param {KeyboardEvent} event */
  const onKey = (event) => {
    const { key, target } = event;
    if (!(target instanceof Element) || !(root.contains(target) || target.contains(root))) return;
    const hasModifier = event.ctrlKey || event.metaKey;
    const point = hasModifier || event.altKey ? undefined : root.querySelectorAll("input")[Number(key) - 1];
    const isFree = target.matches("textarea") ? hasModifier : !target.matches("a, audio, button:not([data-main])");
    if (point) {
      point.focus();
      point.click();
    } else if (key !== "Enter" || !isFree) return;
    else if (!event.repeat) main.click();
    event.preventDefault();
  };
  addEventListener("keydown", onKey);

  parent.replaceChildren(root);
  const unsaved = readTicks(card.id);
  if (unsaved) {
    answering.finish();
    startTicking(unsaved, []);
  } else {
    text.replaceChildren(...answering.body);
    setPhase("answering", [...answering.tools, button("Skip", act(skip))], "I'm done", finishAnswer);
    board.draw(before);
    board.bringIntoView();
    answering.question.focus({ preventScroll: true });
  }
  board.box.classList.add("is-placed");
  return {
    destroy() {
      removeEventListener("keydown", onKey);
      answering.finish();
      URL.revokeObjectURL(playback);
      root.remove();
    },
  };
}

/** Plays one card as a step of a unit. @param {HTMLElement} parent @param {string} id @param {string} unit @param {Omit<CardOptions, "card" | "seconds">} options */
export async function mountUnitCard(parent, id, unit, options) {
  const { cards, seconds } = await call("study/cards", { mode: "one", card: id, unit });
  return mountCard(parent, { card: cards[0], seconds, ...options });
}
