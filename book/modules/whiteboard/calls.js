// The board's calls. `kvorum learn` answers them natively, and the static site runs them in workers.
import { kvorum } from "../kvorum.js";
import { recordedOr } from "../core/static/recorded.js";

const BOARD_PATH = "interview/board";
const CALL_MS_MAX = 300_000;
/** The most runs at once. Each has its own worker, with a copy of the module. */
const LANES_MAX = 4;
/** How long the first lane works alone. A small design is done by then, and starts no other worker. */
const ONE_LANE_MS = 1000;

/** Runs have their own workers, so that an edit never waits for one. @type {KvorumModule[]} */
const runners = [];

/**
 * Makes one of the calls that `lessons/design/board/src/request.rs` lists. With a signal, it runs in a worker for long calls.
 * @template {keyof BoardCalls} Action
 * @param {Action} action @param {BoardCalls[Action]["request"] & { provisional?: boolean }} request
 * @param {AbortSignal} [signal] @returns {Promise<BoardCalls[Action]["reply"]>}
 */
export function callBoard(action, request, signal, lane = 0) {
  const sent = { ...request, action };
  if (signal) return callRunner(BOARD_PATH, sent, signal, lane);
  if (kvorum.live) return kvorum.post(`/api/${BOARD_PATH}`, sent);
  return recordedOr(BOARD_PATH, sent, () =>
    kvorum.module("study").exchange({ ...sent, call: BOARD_PATH }, { timeoutMs: CALL_MS_MAX }),
  );
}

/**
 * Makes a long call. `signal` stops its work.
 * @template Reply
 * @param {string} path @param {object} request @param {AbortSignal} signal @returns {Promise<Reply>}
 */
export function callRunner(path, request, signal, lane = 0) {
  if (kvorum.live) return kvorum.post(`/api/${path}`, request, signal);
  runners[lane] ??= kvorum.newModule("study");
  return runners[lane].exchange({ ...request, call: path }, { timeoutMs: CALL_MS_MAX, signal });
}

/** Calls `work` for each item, on several lanes if that takes long. @template T @param {T[]} items @param {(item: T, lane: number) => Promise<void>} work */
export async function inLanes(items, work) {
  const waiting = [...items];
  /** @param {number} lane */
  const drain = async (lane) => {
    try {
      while (waiting.length > 0) await work(waiting.splice(0, 1)[0], lane);
    } finally {
      waiting.length = 0;
    }
  };
  const first = drain(0);
  await Promise.race([first, new Promise((resolve) => setTimeout(resolve, ONE_LANE_MS))]);
  const length = Math.min(LANES_MAX, navigator.hardwareConcurrency || 1);
  await Promise.all(Array.from({ length }, (_, lane) => (lane === 0 ? first : drain(lane))));
}
