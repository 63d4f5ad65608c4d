// The open store's call to the engine.
import { kvorum } from "../../kvorum.js";
import { recordedOr } from "../../core/static/recorded.js";

/** Runs a script on the engine, and records what the picture needs. @param {string} script */
export function record(script, edited = false) {
  const request = { script, edited, still: false, open: true };
  return recordedOr("run", request, () => kvorum.ask("run", request));
}
