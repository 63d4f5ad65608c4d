// The one way to Rust. `kvorum learn` answers natively, and the static site runs WebAssembly in workers.

import { live } from "./deployment.js";
import { callServer } from "./served/call.js";
import { callModule, PREPARATIONS } from "./static/call.js";

/** @type {Transport} */
let transport = live ? callServer : callModule;

/**
 * Makes one of the calls that `designs/page-calls/src/table.rs` lists. `signal` stops its work.
 * @template {keyof Calls} Name
 * @param {Name} name @param {Calls[Name]["request"]} request @param {AbortSignal} [signal] @param {CallOptions} [options]
 * @returns {Promise<Calls[Name]["reply"]>}
 */
export function call(name, request, signal, options = {}) {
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
