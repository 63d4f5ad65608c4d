// The picture at a unit's end: the course's answer to a challenge, in the run that failed without it. A unit without a
// challenge shows its dial or its puzzle at the goal. None of them records anything.
import { call } from "../core/call.js";
import { button, div, element } from "../core/elements.js";
import { drawDialAtGoal } from "../dial/main.js";
import { castOf } from "../picture/scene/cast.js";
import { createRunPlayer, recordScenes } from "../picture/scene/run.js";
import { createScene } from "../picture/scene/scene.js";
import { failureMessage } from "./section.js";

/** Runs a challenge's opening and its answer, and returns the answer's result for the goal that the opening misses. @param {string} id */
async function runAnswer(id) {
  const { round, start, solution } = await call("study/challenge-open", { id, review: false });
  /** @param {string} text @returns {Promise<ChallengeVerdict>} */
  const check = (text) => call("study/challenge-check", { id, round, text, is_preview: true, defers_search: true });
  const [before, after] = await Promise.all([check(start), check(solution)]);
  const failure = before.goals.find((it) => it.status !== "holds");
  const goal = after.goals.find((it) => it.id === failure?.id);
  if (!goal?.story) throw new Error("This challenge has no run to show.");
  return { changes: after.changes ?? [], goal, result: goal.story, play: await recordScenes(goal.story) };
}

/**
 * Plays the last challenge's run in `picture`, and says in `summary` what changed. The earlier ones get a button, since a
 * later challenge can replace their parts.
 * @param {{ id: string, title: string }[]} challenges @param {HTMLElement} summary @param {HTMLElement} picture
 * @param {AbortSignal} signal
 */
export function playPassingRuns(challenges, summary, picture, signal) {
  /** @type {ReturnType<typeof createRunPlayer> | undefined} */
  let player;
  /** Counts the choices, so that only the last one plays. */
  let turns = 0;
  const told = element("p", { ariaLive: "polite" });

  /** @param {number} index */
  const choose = async (index) => {
    const turn = ++turns;
    const isCurrent = () => turn === turns && !signal.aborted;
    for (const [at, tab] of tabs.entries()) tab.ariaPressed = `${at === index}`;
    player?.pause();
    picture.ariaBusy = "true";
    try {
      const { changes, goal, result, play } = await runAnswer(challenges[index].id);
      if (!isCurrent()) return;
      const mark = goal.status === "holds" ? "✓" : "✕";
      told.replaceChildren(element("b", {}, changes.join(" ")), " ", element("span", {}, `${mark} ${goal.text}`));
      player?.destroy();
      player = createRunPlayer([{ title: "After", detail: "", result, play }]);
      picture.replaceChildren(player.box);
      player.start();
    } catch (error) {
      if (!isCurrent()) return;
      told.replaceChildren();
      picture.replaceChildren(failureMessage(error));
    }
    picture.ariaBusy = "false";
  };

  const tabs = challenges.map(({ title }, at) => button(title, () => choose(at), { className: "" }));
  summary.replaceChildren(tabs.length > 1 ? div("unit-tabs", ...tabs) : "", told);
  signal.addEventListener("abort", () => player?.destroy());
  choose(challenges.length - 1);
}

/** @param {HTMLElement} summary @param {string} goal @param {string} detail */
const describeGoal = (summary, goal, detail) =>
  summary.replaceChildren(element("p", {}, element("b", {}, goal), " ", element("span", {}, detail)));

/** @param {UnitOutline} unit @param {Dial} dial @param {HTMLElement} summary @param {HTMLElement} picture */
export function showDial(unit, { goal, control, positions, goal_index }, summary, picture) {
  describeGoal(summary, goal, `${control}: ${positions[goal_index].label}`);
  picture.replaceChildren(drawDialAtGoal(unit) ?? "");
}

/** Shows the end of a solution. @param {string} unit @param {HTMLElement} summary @param {HTMLElement} picture */
export async function showPuzzle(unit, summary, picture) {
  const { puzzle } = await call("study/solved-puzzle", { unit });
  if (!puzzle) throw new Error("This unit's puzzle has no run to show.");
  const { run, node_names, lens } = puzzle.played;
  const [scene, frames] = [createScene(), [run.opening, ...run.moves.map((it) => it.scene)]];
  describeGoal(summary, puzzle.ask, run.moves.map((it) => it.label).join(" → "));
  picture.replaceChildren(div("unit-still", scene.box, element("p", {}, run.moves.at(-1)?.caption ?? "")));
  scene.show(castOf(frames, node_names, { lens }), frames[frames.length - 1]);
}
