// Runs the submitted design in the background. The short sweep's results appear first, and the interviewer asks other
// questions until the full search has finished. Only the full search is recorded, and never in the middle of an answer.

import { parts } from "../../study/parts.js";
import { runsOf } from "./talk.js";

/** @param {InterviewRun | undefined} run */
const searchedClaims = (run) => run?.claims.filter(({ load }) => !load) ?? [];

/**
 * `showRun` shows results that aren't recorded yet. Without a run, it withdraws them.
 * @type {(room: InterviewRoom, host: { status: InterviewContext["status"]; showRun(run?: InterviewRun): void;
 * onChange(): unknown; onRecorded(): unknown }) => InterviewSearch}
 */
export const createSearch = (room, { status, showRun, onChange, onRecorded }) => {
  /** @type {{ stage: "sweep" | "full" | "done", stopped: AbortController, runCount: number } | undefined} */
  let current;
  const stop = () => {
    if (!current) return;
    current.stopped.abort();
    current = undefined;
    status("");
    if (!room.signal.aborted) showRun();
  };
  room.signal.addEventListener("abort", stop);

  /** @param {NonNullable<typeof current>} search @param {string[]} checks */
  const work = async (search, checks) => {
    /** @param {Omit<InterviewRunRequest, "id">} body */
    const call = async (body) => {
      const { run } = await room.call("run", body, search.stopped.signal);
      search.stopped.signal.throwIfAborted();
      return /** @type {InterviewRun} */ (run);
    };
    let soFar = "";
    if (!window.kvorumSkipsProvisional) {
      status("Running a short search first.");
      const run = await call({ provisional: true });
      const why = "A short search found no counterexample, but the full search can still find one.";
      for (const claim of searchedClaims(run).filter((it) => it.status === "holds"))
        Object.assign(claim, { status: "provisional", why, script: "" });
      showRun(run);
      soFar = `Provisional result: ${parts.counted(run.claims.filter((it) => it.status === "fails").length, "failure")}. `;
      search.stage = "full";
      onChange();
    }
    const total = checks.length + 1;
    for (const check of checks.keys()) {
      status(`${soFar}Check ${check + 1} of ${checks.length}.`, check / total);
      await call({ check });
    }
    status(`${soFar}Testing other claims and fixes.`, checks.length / total);
    showRun(await call({ full: true }));
    search.stage = "done";
    status("The search has finished. We'll get to it next.", 1);
  };

  const record = async () => {
    await room.call("run", {}).finally(stop);
    onRecorded();
  };

  return {
    stop,
    stage: () => current?.stage,
    async start(predictions) {
      const { step } = await room.call("run", { predictions, prepare: true });
      const { checks } = /** @type {{ checks: string[] }} */ (step);
      const stopped = new AbortController();
      current = { stage: "sweep", stopped, runCount: runsOf(room.interview).length };
      work(current, checks)
        .catch((error) => {
          if (stopped.signal.aborted) return;
          stop();
          room.fail(error);
        })
        .then(onChange);
    },
    async settle(isEnding) {
      // Another tab may have recorded this run.
      if (current?.runCount !== runsOf(room.interview).length) stop();
      if (isEnding && current?.stage === "done" && room.interview.step.kind === "ask")
        await room.call("say", { text: "" });
      if (room.interview.step.kind !== "run" || (room.interview.paused && !isEnding)) return;
      if (current?.stage === "done") await record();
      else if (current?.stage === "full" && !isEnding) await room.call("run", { meanwhile: true });
    },
  };
};
