// The task panel's part for an exercise in levels: the progress, the optional clock and each revealed level's task.

import { call } from "../../core/call.js";
import { canRunThreads } from "../../core/capabilities.js";
import { button, div, element, fold, makeReachable, prose, refused } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { endingOf } from "./results.js";
import { askToConfirm, requestFor } from "./task.js";

const TICK_MS = 500;
const NEEDS_THREADS =
  "This level uses real threads, which Python in a browser doesn't have. To check it, install Kvorum, run `kvorum learn`, and paste your code there.";

/** @param {number} leftMs */
const countdown = (leftMs) => `${parts.clockText(Math.max(0, Math.ceil(leftMs / 1000)))} left`;

/**
 * `onChange` is called when the learner reaches another level.
 * @type {(task: ExerciseTask, onChange: (levels: LevelsState) => void) => LevelsView}
 */
export const createLevels = (task, onChange) => {
  const steps = element("ol", { className: "level-steps", ariaLabel: "Levels" });
  const time = element("span", { className: "time", role: "timer" });
  const result = element("span", { role: "status" });
  const question = element("div", { className: "conflict", role: "alert" });
  const problem = refused();
  const [ending, sections] = [div("level-ending"), div("level-tasks")];
  /** @type {LevelsState} */
  let state;
  /** @type {number | undefined} */
  let ticking;

  /** @param {"start" | "stop"} [clock] */
  const request = (clock) => requestFor(task, problem, "levels", update, { clock });
  const toggle = button("", () => {
    if (!state.clock.status) request("start");
    else if (state.clock.left_ms === null) request("stop");
    else askToConfirm(question, "Stop the clock? It can't be resumed.", "Stop it", () => request("stop"));
  });

  /** @param {LevelsState["clock"]} clock */
  const showClock = ({ minutes, status, left_ms }) => {
    clearInterval(ticking);
    const stop = left_ms === null ? "Clear the clock" : "Stop the clock";
    toggle.textContent = status ? stop : `Start a ${minutes}-minute clock`;
    result.textContent = left_ms === null ? status : "";
    time.textContent = left_ms === null ? "" : countdown(left_ms);
    if (left_ms === null) return;
    const deadline = Date.now() + left_ms;
    ticking = window.setInterval(() => {
      time.textContent = countdown(deadline - Date.now());
      if (time.isConnected && Date.now() < deadline) return;
      clearInterval(ticking);
      if (time.isConnected) request();
    }, TICK_MS);
  };

  /** @param {LevelsState} levels */
  const showSteps = ({ count, passed }) =>
    steps.replaceChildren(
      ...Array.from({ length: count }, (_, index) => {
        const kind = index < passed ? "passed" : index === passed ? "current" : "locked";
        const properties = { className: `is-${kind}`, ariaCurrent: kind === "current" ? "step" : null };
        return element("li", properties, `Level ${index + 1}`, element("small", {}, kind));
      }),
    );

  const obstacle = () =>
    task.needs_threads && !canRunThreads && state.shown.length === state.count ? NEEDS_THREADS : undefined;

  /** The plan can't see the clock or the levels. @param {number | null} end_ms */
  const saveSitting = (end_ms) =>
    call("study/sitting", { exercise: task.exercise, end_ms }).catch((error) => {
      problem.textContent = error.message;
    });

  /** @param {LevelsState} levels */
  const update = (levels) => {
    const endMs = levels.sitting_end_ms ?? null;
    if (endMs !== (state?.sitting_end_ms ?? null)) saveSitting(endMs);
    const isNewLevel = levels.shown.length !== state?.shown.length;
    state = levels;
    showSteps(levels);
    showClock(levels.clock);
    const blocked = obstacle();
    ending.replaceChildren(
      blocked ? element("p", { className: "note" }, ...prose(blocked)) : "",
      ...(levels.summary || blocked ? endingOf(levels) : []),
    );
    if (!isNewLevel) return;
    // The task is the course's own text.
    sections.replaceChildren(
      ...levels.shown.map(({ title, task: html }, index) =>
        Object.assign(fold(title, element("div", { innerHTML: html })), { open: index === levels.shown.length - 1 }),
      ),
    );
    makeReachable(sections);
    onChange(levels);
  };

  const clock = div("level-clock", time, result, toggle);
  return {
    parts: [steps, clock, question, problem, ending, sections],
    update,
    obstacle,
    reset: () => requestFor(task, problem, "levels", update, { reset: true }),
    focusLatest() {
      const summary = /** @type {HTMLElement} */ (sections.lastElementChild?.firstElementChild);
      sections.closest("details")?.setAttribute("open", "");
      summary.focus();
      summary.scrollIntoView({ block: "center" });
    },
  };
};
