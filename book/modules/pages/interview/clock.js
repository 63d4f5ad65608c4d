// The list of phases and the clock. The interviewer measures the time, and this file only counts on between its replies.
import { element } from "../../core/elements.js";
import { storage } from "../../core/storage.js";
import { parts } from "../../study/parts.js";

const TICK_MS = 250;
const HEARTBEAT_MS = 2000;

// A page can be killed without any event, so it keeps noting that the interview is still on screen.
const heartbeatKey = (/** @type {string} */ id) => `kvorum-heartbeat/${id}`;
/** @param {InterviewState} interview */
const noteHeartbeat = ({ id }) => {
  try {
    if (storage.problem()?.kind !== "newer") localStorage.setItem(heartbeatKey(id), `${Date.now()}`);
  } catch {
    // Without a heartbeat, the absence starts at the interview's last event.
  }
};
/** Returns the time since a tab of this browser last showed the interview. @type {(id: string) => number} */
export const awayMsOf = (id) => {
  try {
    return Date.now() - Number(localStorage.getItem(heartbeatKey(id)));
  } catch {
    return Date.now();
  }
};

/** @type {(ms: number) => string} */
export const duration = (ms) => parts.clockText(Math.round(Math.abs(ms) / 1000));

/** @param {AbortSignal} signal */
export const createClock = (signal) => {
  const [left, detail, total] = [element("b"), element("span"), element("span", { className: "iv-total" })];
  const timer = element(
    "div",
    { className: "iv-clock", role: "timer", ariaLabel: "Time in this phase" },
    left,
    detail,
    total,
  );
  const phases = element("ol", { className: "iv-phases", ariaLabel: "Phases" });
  /** @type {InterviewState | undefined} */
  let shown;
  let since = 0;

  const tick = () => {
    if (!shown) return;
    const { clock_runs, paused, left_ms, spent_ms, total_ms } = shown;
    const passed = clock_runs ? performance.now() - since : 0;
    const isOver = left_ms < passed;
    total.textContent = ` · Total ${duration(spent_ms + passed)} / ${duration(total_ms)}`;
    left.textContent = `${duration(left_ms - passed)} ${isOver ? "over" : "left"}`;
    detail.textContent = paused ? "Paused" : clock_runs ? "in this phase" : "Clock stopped";
    timer.classList.toggle("is-over", isOver);
    for (const [at, phase] of shown.phases.entries()) {
      const used = (phase.spent_ms + passed) / (phase.minutes * 60_000);
      const fraction = { done: 1, current: Math.min(1, used), ahead: 0 }[phase.state];
      /** @type {HTMLElement} */ (phases.children[at]).style.setProperty("--used", `${100 * fraction}%`);
    }
  };
  const beat = () => shown && noteHeartbeat(shown);
  for (const interval of [setInterval(tick, TICK_MS), setInterval(beat, HEARTBEAT_MS)])
    signal.addEventListener("abort", () => clearInterval(interval));
  addEventListener("pagehide", beat, { signal });

  return {
    timer,
    phases,
    show(interview) {
      [shown, since] = [interview, performance.now()];
      const items = interview.phases.map(({ title, minutes, state }) =>
        element(
          "li",
          { className: `is-${state}`, ariaCurrent: state === "current" ? "step" : null },
          element("span", {}, title, " ", element("small", {}, state === "done" ? "✓ done" : `${minutes} min`)),
        ),
      );
      for (const [at, item] of items.entries()) item.style.flexGrow = `${interview.phases[at].minutes}`;
      phases.replaceChildren(...items);
      tick();
    },
  };
};
