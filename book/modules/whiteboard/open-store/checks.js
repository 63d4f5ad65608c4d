// Checks the store after each edit: the selected requirement first, then the others and the figures, and then each one in full.
import { call } from "../../core/call.js";
import { dollars } from "../format.js";

/** @typedef {CheckResult & { isFinal: boolean, isRefuted: boolean }} CheckedRequirement */
/** @typedef {{ results: Map<string, CheckedRequirement>, figures: StoreFigure[] }} StoreFindings */

/** @param {string} store @param {{ selected(): string | undefined, onUpdate(): void, onError(error: Error): void }} host */
export function createChecks(store, { selected, onUpdate, onError }) {
  /** @returns {StoreFindings} */
  const nothing = () => ({ results: new Map(), figures: [] });
  let [now, before, running, isRunning] = [nothing(), nothing(), new AbortController(), false];

  /** The searches for fixes that the user has asked for since the last edit. @type {Map<string, Promise<BoardRemedy>>} */
  const fixes = new Map();

  /** @param {string} text @param {string[]} ids @param {StoreFindings} found @param {AbortSignal} signal */
  const work = async (text, ids, found, signal) => {
    /** @param {string} name @param {boolean} provisional @param {AbortSignal} [stop] */
    const check = async (name, provisional, stop) => {
      const result = await call("board/check-requirement", { text, store, name, provisional }, stop, {
        isQuick: provisional,
      });
      signal.throwIfAborted();
      const isRefuted = found.results.get(name)?.status === "holds" && result.status === "fails";
      found.results.set(name, { ...result, isFinal: !provisional || result.status === "fails", isRefuted });
      onUpdate();
    };
    /** @param {string[]} waiting */
    const takeNext = (waiting) => waiting.splice(Math.max(0, waiting.indexOf(selected() ?? "")), 1)[0];
    const waiting = [...ids];
    // The editor's worker is free, whereas the other one may still be busy with the previous design.
    await check(takeNext(waiting), true);
    while (waiting.length > 0) await check(takeNext(waiting), true, signal);
    const { figures } = await call("board/store-figures", { text, store }, signal, { isQuick: true });
    signal.throwIfAborted();
    found.figures = figures;
    onUpdate();
    const { load } = await call("board/load", { text }, signal);
    const usd = load.cost.total_usd;
    found.figures = [...figures, { id: "cost", title: "Cost per month", value: usd, unit: "USD", text: dollars(usd) }];
    onUpdate();
    const open = ids.filter((it) => !found.results.get(it)?.isFinal);
    while (open.length > 0) await check(takeNext(open), false, signal);
  };

  return {
    now: () => now,
    /** The latest findings from before the last edit. */
    before: () => before,
    isRunning: () => isRunning,
    /** The search has its own lane, so that it doesn't wait for the checks. @param {string} text @param {string} name */
    findFix(text, name) {
      const search =
        fixes.get(name) ?? call("board/fix-requirement", { text, store, name }, running.signal, { lane: 1 });
      fixes.set(name, search);
      search.catch(() => fixes.get(name) === search && fixes.delete(name));
      return search;
    },
    /** Stops the work, and sets its findings aside. */
    stop() {
      running.abort();
      fixes.clear();
      const figures = now.figures.length > 0 ? now.figures : before.figures;
      before = { results: new Map([...before.results, ...now.results]), figures };
      [now, isRunning] = [nothing(), false];
    },
    /** @param {string} text @param {string[]} ids */
    async start(text, ids) {
      if (ids.length === 0) return;
      [running, isRunning] = [new AbortController(), true];
      const { signal } = running;
      await work(text, ids, now, signal).catch((error) => signal.aborted || onError(error));
      if (signal.aborted) return;
      isRunning = false;
      onUpdate();
    },
  };
}
