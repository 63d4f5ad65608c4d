// The board's calls. `kvorum learn` answers them natively, and the static site runs them in workers.
import { kvorum } from "../kvorum.js";

export const BOARD_PATH = "interview/board";
const CALL_MS_MAX = 300_000;

/** Runs have their own worker, so that an edit never waits for one. @type {KvorumModule | undefined} */
let runner;

/** Makes a quick call, such as an edit. @param {string} action @param {object} [request] @returns {Promise<any>} */
export const callEditor = (action, request) =>
  kvorum.live
    ? kvorum.post(`/api/${BOARD_PATH}`, { ...request, action })
    : kvorum.module("study").exchange({ ...request, action, call: BOARD_PATH }, { timeoutMs: CALL_MS_MAX });

/** Makes a long call. `signal` stops its work. @param {string} path @param {object} request @param {AbortSignal} signal */
export function callRunner(path, request, signal) {
  if (kvorum.live) return kvorum.post(`/api/${path}`, request, signal);
  runner ??= kvorum.newModule("study");
  return runner.exchange({ ...request, call: path }, { timeoutMs: CALL_MS_MAX, signal });
}
