// Carries a call to one of the static site's WebAssembly modules, with what this browser has saved.

import { isHosted } from "../deployment.js";
import { ledger } from "../ledger.js";
import { CALLS } from "../table.js";
import { callWithJournals } from "./interview.js";
import { canUseRecordings, isRecorded, loadRecording, recordedOr } from "./recorded.js";
import { makeModule, moduleFor, modules } from "./wasm.js";

const BANK_CALL = "study/bank";

/** Long calls have their own workers, so that an edit or a reply never waits for one. @type {Record<string, KvorumModule>} */
const runners = {};
/** @param {string} lane */
const runner = (lane) => {
  runners[lane] ??= makeModule("study");
  return runners[lane];
};

const loadExercises = () => import("./exercises/main.js");

/** @type {Transport} */
export async function callModule(name, sent, signal, options) {
  const { module, envelope, timeoutMs } = CALLS[name];
  if (name.startsWith("exercise/") && envelope !== "log")
    return (await loadExercises()).callExercise(name, sent, signal, options);
  if (module === null || module === "python") throw new Error(`The call ${name} needs kvorum learn.`);
  const shared = moduleFor(module);
  const limits = { timeoutMs, signal: options.isQuick ? undefined : signal };
  switch (envelope) {
    case "told":
      return recordedOr(name, sent, async () => (await shared.exchange({ call: name, sent }, limits)).told);
    case "attempts":
      return ledger.transact(async (_, attempts) => {
        const request = { call: name, sent, kept: attempts(), now_ms: Date.now() };
        const { told, added } = await shared.exchange(request, { ...limits, bankCall: "bank" });
        return { told, added: added.map((/** @type {object} */ attempt) => JSON.stringify({ attempt })) };
      });
    case "log": {
      const bankCall = name.startsWith("study/") ? BANK_CALL : undefined;
      const send = () => shared.record({ call: name, sent }, { ...limits, bankCall });
      return isRecorded(name, sent) && (await canUseRecordings()) ? recordedOr(name, sent, send) : send();
    }
    case "journals": {
      const worker = name === "interview/run" && !sent.meanwhile && !sent.prepare ? runner(name) : shared;
      return callWithJournals(name, sent, (request) => worker.exchange({ ...request, call: name }, limits));
    }
    default: {
      const send = (worker = shared) => worker.exchange({ ...sent, call: name }, limits);
      // The calls of one group share their workers.
      return signal ? send(runner(`${name.split("/")[0]} ${options.lane ?? 0}`)) : recordedOr(name, sent, send);
    }
  }
}

/** What a page can ask to have ready. */
export const PREPARATIONS = {
  questions: () => moduleFor("plan").preload(BANK_CALL),
  // From a folder, the study module grades a prediction by itself.
  prediction: async () => isHosted && modules.engine.preload(),
  judge: () => Promise.all([modules.study.preload(BANK_CALL), modules.engine.preload()]),
  python: async () => (await loadExercises()).startPython(),
  "first-store": () => loadRecording("first-store"),
  "first-challenge": () => loadRecording("first-challenge"),
};
