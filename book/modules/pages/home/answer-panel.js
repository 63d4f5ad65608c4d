// The board that the learner can fill from memory, and the way to say it as one interview.

import { button, div, element, refused } from "../../core/elements.js";
import { parts } from "../../study/parts.js";

/** @type {Branch[]} */
const BRANCHES = ["dynamo", "raft"];

/** The legend explains only what the board has. @param {DrawnMarks} marks */
function describeMarks(marks) {
  const has = (/** @type {MarkState} */ state) => Object.values(marks).some((it) => it.state === state);
  if (!has("said") && !has("missed")) return "Each unit ends with an answer. What you say in it fills this board.";
  return [
    has("said") && "Solid: you said it.",
    has("missed") && "Dashed: you missed it last time.",
    has("unasked") && "Gray: it belongs to a card that you haven't answered.",
  ]
    .filter(Boolean)
    .join(" ");
}

/** @param {HTMLElement} toStore Shows the store's map instead. @param {(branch: Branch) => unknown} chooseBranch */
export function createAnswerPanel(toStore, chooseBranch) {
  const [place, legend] = [div("path-board"), element("small", { className: "path-legend" })];
  const play = parts.link("", "speaking.html?mode=interview", "path-play");
  const switches = BRANCHES.map((it) => button(parts.sentence(it), () => chooseBranch(it), { className: "" }));
  const branches = element("div", { role: "group", ariaLabel: "Your design" }, ...switches);
  const header = element("header", {}, element("h2", {}, "Your answer so far"), branches, play, toStore);
  /** @type {LearnerBoard} */
  let wanted;

  const draw = async () => {
    const own = wanted;
    try {
      const { loadBoard } = await import("../../card/board.js");
      const board = await loadBoard(own.branch);
      board.draw(own.marks);
      if (own !== wanted) return;
      place.replaceChildren(board.box);
      // A phone shows one panel at a time, and the first answers fill only the notes.
      const first = board.box.querySelector('[data-mark]:not([data-state="unasked"])')?.closest("svg");
      if (first) board.box.scrollLeft = first.getBoundingClientRect().right - place.getBoundingClientRect().right;
    } catch (error) {
      place.replaceChildren(refused(parts.sentence(error.message)), parts.action("Try again", draw));
    }
  };

  return {
    box: element("section", { className: "path-answer" }, header, legend, place),
    /** @param {StudyPath} path */
    update({ board }) {
      wanted = board;
      legend.textContent = describeMarks(board.marks);
      [play.textContent, play.hidden] = [`Say it all · ${board.minutes} min`, board.minutes === 0];
      branches.hidden = !board.can_switch;
      for (const [at, it] of switches.entries()) it.ariaPressed = `${BRANCHES[at] === board.branch}`;
      draw();
    },
  };
}
