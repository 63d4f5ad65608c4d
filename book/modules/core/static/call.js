// Carries a call to one of the static site's WebAssembly modules, with what this browser has saved.
import { isHosted } from "../deployment.js";
import { ledger } from "../ledger.js";
import { callWithJournals } from "./interview.js";
import { canUseRecordings, loadRecording, recordedOr } from "./recorded.js";
import { makeModule, moduleFor, modules } from "./wasm.js";

const BANK_CALL = "study/bank";
/** On a phone, testing a design can take minutes. */
const CALL_MS_MAX = 300_000;

/** Long calls have their own workers, so that an edit or a reply never waits for one. @type {Record<string, KvorumModule>} */
const runners = {};
/** @param {string | number} lane */
const runner = (lane) => {
  runners[lane] ??= makeModule("study");
  return runners[lane];
};

/** Grades with the engine, which knows this page's questions. @param {string} call @param {object} sent */
const examine = (call, sent) =>
  ledger.transact(async (_, attempts) => {
    const request = { call, sent, kept: attempts(), now_ms: Date.now() };
    const { told, added } = await modules.engine.exchange(request, { bankCall: "bank" });
    return { told, added: added.map((/** @type {object} */ attempt) => JSON.stringify({ attempt })) };
  });

const loadExercises = () => import("./exercises/main.js");

/** @type {Transport} */
export async function callModule(call, sent, signal, options) {
  const [group, action] = call.split("/");
  const timeoutMs = CALL_MS_MAX;
  if (group === "board") {
    const [path, request] = ["interview/board", { ...sent, action }];
    const send = (worker = modules.study) =>
      worker.exchange({ ...request, call: path }, { timeoutMs, signal: options.isQuick ? undefined : signal });
    return signal ? send(runner(options.lane ?? 0)) : recordedOr(path, request, send);
  }
  if (group === "interview") {
    const worker = action === "run" && !sent.meanwhile && !sent.prepare ? runner(group) : modules.study;
    return callWithJournals(call, sent, (request) => worker.exchange({ ...request, call }, { timeoutMs, signal }));
  }
  if (call === "search") return runner(call).exchange({ ...sent, call: "internal/search" }, { timeoutMs, signal });
  if (call === "exercise/parts") return modules.study.record({ call });
  if (group === "exercise") return (await loadExercises()).callExercise(call, sent, signal, options);
  if (call.startsWith("study/challenge-")) {
    const send = () => modules.study.record({ call, sent }, { bankCall: BANK_CALL, timeoutMs });
    return (await canUseRecordings()) ? recordedOr(call, sent, send) : send();
  }
  if (group === "study") return moduleFor(action).record({ call, sent }, { bankCall: BANK_CALL });
  if (!["run", "ring", "tree", "curve", "compare"].includes(call)) return examine(call, sent);
  return recordedOr(call, sent, async () => (await modules.engine.exchange({ call, sent }, { signal })).told);
}

/** What a page can ask to have ready. */
export const PREPARATIONS = {
  questions: () => moduleFor("next").preload(BANK_CALL),
  // From a folder, the study module grades a prediction by itself.
  prediction: async () => isHosted && modules.engine.preload(),
  judge: () => Promise.all([modules.study.preload(BANK_CALL), modules.engine.preload()]),
  python: async () => (await loadExercises()).startPython(),
  "first-store": () => loadRecording("first-store"),
  "first-challenge": () => loadRecording("first-challenge"),
};
