// Controls the worker that runs checks in the static site. Python interrupts a slow call by itself. If that fails, or
// if the learner presses Stop, the worker is terminated and the next request starts a new one.
import { file } from "../../files.js";
import { queue } from "../../turns.js";
import { moduleAddress } from "../wasm.js";

const HUNT_SECONDS_MAX = 60;
// How many times the limit for one call may pass without a sign of life. The last call of a batch may start late.
const SILENCE_FACTOR = 3;

/** @type {Worker | undefined} */
let worker;
const inTurn = queue();

/** @type {(call: string, needsPython: boolean, limits: any) => number} */
const silenceSecondsMax = (call, needsPython, limits) => {
  if (!needsPython) return HUNT_SECONDS_MAX;
  if (call === "exercise/run") return limits.program_seconds_max + limits.call_seconds_max;
  return SILENCE_FACTOR * limits.call_seconds_max;
};

/** @type {ExerciseExchange} */
const send = async (request, { needsPython, signal, onProgress }) => {
  const [module, dataFiles] = worker ? [] : await Promise.all([moduleAddress("study"), file("data")]);
  if (signal?.aborted) throw new Error("Stopped.");
  worker ??= new Worker("modules/core/static/exercises/worker.js", { type: "module" });
  const running = worker;
  let watchdog;
  let stop = () => {};
  const { response, isBroken } = await new Promise((resolve) => {
    const fail = (error) => resolve({ response: { error }, isBroken: true });
    let silentSeconds = 0;
    let started = 0;
    stop = () => fail("Stopped.");
    signal?.addEventListener("abort", stop);
    running.onerror = () => fail("Could not start the checks. Check your network connection, and try again.");
    running.onmessage = ({ data }) => {
      silentSeconds = 0;
      if (data.response) resolve(data);
      if (data.test) onProgress?.(`${started++} passed, now checking: ${data.test}`);
      if (!data.limits || !request) return;
      onProgress?.("Running…");
      const secondsMax = silenceSecondsMax(request.call, needsPython, data.limits);
      const advice = needsPython
        ? "Look for an endless loop or a huge computation."
        : "Make its run and load commands shorter.";
      // Ticks are counted, so that time during which the device was asleep is not.
      watchdog = setInterval(() => {
        silentSeconds += 1;
        if (silentSeconds > secondsMax) fail(`Your code was stopped after ${secondsMax} seconds. ${advice}`);
      }, 1000);
    };
    running.postMessage({ module, dataFiles, needsPython, request });
  });
  clearInterval(watchdog);
  signal?.removeEventListener("abort", stop);
  if (isBroken) {
    running.terminate();
    worker = undefined;
  }
  if (response.error) throw new Error(response.error);
  return response;
};

/** @type {ExerciseExchange} */
export const exchange = (request, options) => {
  const done = inTurn(() => send(request, options));
  // Stop takes effect at once, even while the request is waiting for Pyodide to download.
  return new Promise((resolve, reject) => {
    options.signal?.addEventListener("abort", () => reject(new Error("Stopped.")));
    done.then(resolve, reject);
  });
};
