// The one way to Rust. `kvorum learn` answers natively, and the static site runs WebAssembly in workers.
import { live } from "./deployment.js";
import { callServer } from "./served/call.js";
import { callModule, PREPARATIONS } from "./static/call.js";

/** @type {Transport} */
let transport = live ? callServer : callModule;

/**
 * Makes a call. `signal` stops its work. In the static site, a call with a signal doesn't delay those without one.
 * @param {string} name @param {object} [request] @param {AbortSignal} [signal] @param {CallOptions} [options]
 * @returns {Promise<any>}
 */
export function call(name, request = {}, signal = undefined, options = {}) {
  return transport(name, request, signal, options);
}

/** Starts the downloads that later calls need. If one fails, the call tries again and reports it. @param {keyof typeof PREPARATIONS} need */
export async function prepare(need) {
  if (!live) await PREPARATIONS[need]().catch(() => {});
}

/** Answers all calls with `recorded`, for a single file that has no engine. @param {Transport} recorded */
export function answerWith(recorded) {
  transport = recorded;
}
