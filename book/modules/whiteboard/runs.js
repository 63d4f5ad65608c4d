// Runs the design after each edit: first under load, then the short sweep for every claim, and then the full search.
// A newer edit or Cancel stops the work.
import { call } from "../core/call.js";
import { queue } from "../core/turns.js";
import { inLanes } from "./lanes.js";

/** How long the board waits for a further edit before it starts a run. */
const PAUSE_MS = 200;
/** @type {Record<string, BoardCheck["status"]>} */
export const STATUSES = { holds: "passed", fails: "failed", unknown: "unknown" };

/** @param {string} label @param {ClaimReply} reply @param {boolean} isPartial @returns {BoardCheck} */
function toCheck(label, { finding, brief, why }, isPartial) {
  const { status, summary, example, steps, fix } = finding;
  if (isPartial && status === "holds") {
    const detail = "A short search found no counterexample, but the full search can still find one.";
    return { label, status: "provisional", isPartial, brief, detail };
  }
  // The example of a load run is a design file, which the charts already show.
  const isPlayable = example && !example.fault.startsWith("load-");
  return {
    label,
    status: STATUSES[status],
    isPartial,
    brief,
    detail: status === "fails" ? why : summary,
    fix: brief.fix,
    edits: fix?.changes,
    example: isPlayable ? { ...example, steps } : undefined,
  };
}

/** @param {WhiteboardOptions} options @param {() => void} onUpdate */
export function createRuns({ onVerdict }, onUpdate) {
  /** @type {BoardResult} */
  let result = { status: "idle", checks: [] };
  /** The last result of another version of the design. @type {BoardResult | undefined} */
  let previous;
  /** The load run that stays on the board until the next one has finished. @type {LoadResult | undefined} */
  let outdated;
  /** @type {AbortController | undefined} */
  let running;
  /** @type {{ view: BoardView, key: string } | undefined} */
  let current;

  /** @param {BoardView} view @param {AbortSignal} signal */
  const work = async (view, signal) => {
    /** @param {Partial<BoardResult>} part */
    const report = (part) => {
      if (signal.aborted) return;
      result = { ...result, ...part };
      onUpdate();
    };
    // The lanes take turns, so that the checks and their overview always change together.
    const inTurn = queue();
    /** @param {BoardCheck} check */
    const record = async (check) => {
      const checks = result.checks.map((it) => (it.label === check.label ? check : it));
      report({ checks, overview: await call("board/overview", { briefs: checks.map((it) => it.brief ?? null) }) });
    };
    /** @param {boolean} provisional */
    const checkClaims = (provisional) =>
      inLanes(result.checks, async ({ label }, lane) => {
        const request = { text: view.run_text, claim: label, provisional };
        const check = toCheck(label, await call("board/check", request, signal, { lane }), provisional);
        await inTurn(() => record(check));
      });
    try {
      await new Promise((resolve) => setTimeout(resolve, result.checks.length > 0 || previous ? PAUSE_MS : 0));
      signal.throwIfAborted();
      report(await call("board/load", { text: view.run_text }, signal));
      if (!window.kvorumSkipsProvisional) await checkClaims(true);
      await checkClaims(false);
      report({ status: "done" });
      if (!signal.aborted) onVerdict?.({ ...result, text: view.text });
    } catch (error) {
      report({ status: "done", error: error.message });
    }
  };

  /** @param {BoardView} view */
  const start = (view) => {
    running?.abort();
    const hasResults = result.status === "done" || result.checks.every((it) => it.status !== "pending");
    if (result.load && (hasResults || !previous)) previous = result;
    outdated = view.ready ? (result.load ?? outdated) : undefined;
    const labels = [...new Set(view.sketch?.claims)];
    const checks = labels.map((label) => ({ label, status: /** @type {const} */ ("pending") }));
    result = { status: view.ready ? "running" : "idle", checks };
    running = new AbortController();
    if (view.ready) work(view, running.signal);
  };

  return {
    result: () => result,
    previous: () => previous,
    latestLoad: () => result.load ?? (result.status === "running" ? outdated : undefined),
    /** Starts a run, unless only positions or notes have changed. @param {BoardView} view */
    follow(view) {
      const key = `${view.ready} ${view.run_text}`;
      const isNew = key !== current?.key;
      current = { view, key };
      if (isNew) start(view);
    },
    /** Stops an unfinished run, which the next `follow` starts again. */
    suspend() {
      if (result.status !== "running") return;
      running?.abort();
      [result, current] = [{ ...result, status: "idle" }, undefined];
    },
    restart() {
      if (current) start(current.view);
      onUpdate();
    },
    cancel() {
      running?.abort();
      if (result.status === "running") result = { ...result, status: "canceled" };
      onUpdate();
    },
    /** Forgets everything, because another design is about to open. */
    reset() {
      running?.abort();
      result = { status: "idle", checks: [] };
      previous = current = outdated = undefined;
    },
    /** Shows the result of a run that the host has made. @param {LoadResult | undefined} load */
    showLoad(load) {
      result = { status: "done", checks: [], load };
      onUpdate();
    },
  };
}
