// The open store's call to the engine.
import { call } from "../../core/call.js";

/** Runs a script on the engine, and records what the picture needs. @param {string} script */
export const record = (script, edited = false) => call("run", { script, edited, still: false, open: true });
