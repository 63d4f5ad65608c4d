// Runs the static site's WebAssembly modules, each on a thread of its own.

import { data, isHosted } from "../deployment.js";
import { buildQuery, file } from "../files.js";
import { ledger } from "../ledger.js";
import { queue } from "../turns.js";
import { zone } from "../zone.js";

const WAIT_MS_MAX = 20_000;
// Its text is the worker's program: a page in a folder may not name a file for that.
const worker = () => {
  let started;
  const decode = (base64) => {
    const text = atob(base64);
    const bytes = new Uint8Array(text.length);
    for (let at = 0; at < text.length; at += 1) bytes[at] = text.charCodeAt(at);
    return bytes;
  };
  /** @param {{ url?: string, base64?: string }} source The gzipped module. */
  const compile = async ({ url, base64 }) => {
    const gzipped = url ? await fetch(url) : new Response(decode(base64));
    if (!gzipped.ok) throw new Error(`HTTP status ${gzipped.status}`);
    const program = gzipped.body?.pipeThrough(new DecompressionStream("gzip"));
    const response = new Response(program, { headers: { "Content-Type": "application/wasm" } });
    return WebAssembly.compileStreaming(response);
  };
  /** @type {WebAssembly.Module | undefined} */
  let unshared;
  /** @param {{ url?: string, base64?: string, program?: WebAssembly.Module }} source */
  const start = async (source) => {
    const program = source.program ?? (await compile(source));
    // The workers of a page in a folder have another origin, so they can't share it.
    if (source.url) unshared = program;
    // The study module imports a clock, and functions that run Python. Only the exercise page's worker has those.
    const missing = () => {
      throw new Error("Python is not loaded");
    };
    const exercise = new Proxy({ clock_ms: () => performance.now() }, { get: (own, name) => own[name] ?? missing });
    return (await WebAssembly.instantiate(program, { exercise })).exports;
  };
  self.onmessage = async ({ data }) => {
    if (data.moduleSource) {
      // A failure is reported as the response to the first request.
      started = start(data.moduleSource).catch((error) => ({ error }));
      return;
    }
    const { error, memory, stage_room, stage_call } = await started;
    if (error) return postMessage({ startFailure: String(error) });
    postMessage({ isWorking: true, program: unshared });
    unshared = undefined;
    try {
      const room = (length) => {
        // Asked for first: memory that grows has a new buffer.
        const at = stage_room(length) >>> 0;
        return new Uint8Array(memory.buffer, at, length);
      };
      const asked = new TextEncoder().encode(JSON.stringify(data));
      room(asked.length).set(asked);
      postMessage(JSON.parse(new TextDecoder().decode(room(stage_call()))));
    } catch (broken) {
      postMessage({ crash: String(broken) });
    }
  };
};

// What to tell the reader when a module crashes or times out.
const ADVICE = {
  engine: {
    crashed: (cause) => `The engine crashed (${cause}). Try running the script with kvorum run.`,
    late: "The script timed out. Make its run and load commands shorter, or run it with kvorum run.",
  },
  study: {
    crashed: (cause) => `This step crashed (${cause}). Your saved answers are safe. Please report the bug.`,
    late: "This step timed out. Your saved answers are safe. Close other tabs, and try again.",
  },
};

// The challenges and the interview scenarios are in these files, so that editing them needs no new module.
const DATA_FILES = { engine: undefined, plan: "outlines", study: "data" };

/** A module is downloaded and compiled once for all workers. @type {Map<string, { program: WebAssembly.Module }>} */
const compiled = new Map();

/** Returns the URL of a gzipped module on a hosted site. @type {(name: KvorumModuleName) => Promise<string>} */
export const moduleAddress = async (name) => {
  // If a newer build has replaced the module's file, this says so.
  if (name !== "engine") await buildQuery();
  return new URL(data?.dataset[name] ?? "", location.href).href;
};

/** Returns a WebAssembly module whose worker starts with the first request. @type {(name: KvorumModuleName) => KvorumModule} */
export const makeModule = (name) => {
  /** @type {{ thread: Worker, hasFailed: boolean, hasData: boolean, hasBank: boolean } | undefined} */
  let running;
  const start = async () => {
    if (running) return running;
    const moduleSource =
      compiled.get(name) ?? (isHosted ? { url: await moduleAddress(name) } : { base64: await file(name) });
    const thread = new Worker(URL.createObjectURL(new Blob([`(${worker})()`], { type: "text/javascript" })));
    thread.postMessage({ moduleSource });
    const started = { thread, hasFailed: false, hasData: false, hasBank: false };
    thread.onerror = () => {
      started.hasFailed = true;
    };
    running = started;
    return running;
  };

  /** @param {NonNullable<typeof running>} started @param {object} request @param {number} timeoutMs @param {AbortSignal} [signal] */
  const send = async ({ thread, hasFailed }, request, timeoutMs, signal) => {
    signal?.throwIfAborted();
    let timer;
    // A listener that outlived the call would keep its response in memory.
    const listening = new AbortController();
    const answer = await new Promise((resolve) => {
      // The time limit doesn't include the module's download.
      thread.onmessage = ({ data }) => {
        if (!data?.isWorking) return resolve(data);
        timer = setTimeout(resolve, timeoutMs, { isLate: true });
        if (data.program) compiled.set(name, { program: data.program });
      };
      const fail = () => resolve({ startFailure: "the browser didn't start its worker" });
      if (hasFailed) fail();
      thread.addEventListener("error", fail, { signal: listening.signal });
      signal?.addEventListener("abort", () => resolve({ isCanceled: true }), { signal: listening.signal });
      thread.postMessage(request);
    });
    clearTimeout(timer);
    listening.abort();
    if (answer?.isCanceled || answer?.isLate || answer?.crash || answer?.startFailure) {
      thread.terminate();
      running = undefined;
      signal?.throwIfAborted();
      if (answer.startFailure) {
        const advice = "Check your network connection, and then reload the page.";
        throw new Error(`Could not load the ${name} module (${answer.startFailure}). ${advice}`);
      }
      const advice = name === "engine" ? ADVICE.engine : ADVICE.study;
      throw new Error(answer.isLate ? advice.late : advice.crashed(answer.crash));
    }
    if (answer?.error) throw new Error(answer.error);
    return answer;
  };

  // The engine grades only this page's questions. The study module needs all of them.
  const loadBank = () => (name === "engine" ? JSON.parse(data?.textContent ?? "") : file("bank"));

  /** Returns a worker that has its data files, and the question bank if `bankCall` is given. @param {string} [bankCall] */
  const prepare = async (bankCall) => {
    const [started, dataFiles, bank] = await Promise.all([
      start(),
      DATA_FILES[name] && file(DATA_FILES[name]),
      bankCall && !running?.hasBank && loadBank(),
    ]);
    if (dataFiles && !started.hasData) {
      await send(started, { call: "data/install", sent: dataFiles }, WAIT_MS_MAX);
      started.hasData = true;
    }
    if (bankCall && !started.hasBank) {
      await send(started, { call: bankCall, sent: bank }, WAIT_MS_MAX);
      started.hasBank = true;
    }
    return started;
  };

  const inTurn = queue();
  /** @type {KvorumModule["preload"]} */
  const preload = (bankCall) => inTurn(() => prepare(bankCall));
  /** @type {KvorumModule["exchange"]} */
  const exchange = (request, { timeoutMs = WAIT_MS_MAX, bankCall, signal } = {}) =>
    inTurn(async () => send(await prepare(bankCall), request, timeoutMs, signal));

  /** @type {KvorumModule["record"]} */
  const record = async (request, options) => {
    // Every other use of the log waits for a transaction, so the download comes first.
    await preload(options?.bankCall);
    return ledger.transact(async (lines) => {
      const sent = { ...request, ...zone(), log: lines.join("\n"), now_ms: Date.now() };
      // The plan module has no simulator, so it asks for the output of a prediction's script.
      for (const outputs = []; ; ) {
        const response = await exchange({ ...sent, script_outputs: outputs }, options);
        const query = response.script_query;
        if (!query) return response;
        outputs.push([query, (await modules.engine.exchange({ call: "output", sent: query })).told]);
      }
    });
  };

  return { exchange, record, preload };
};

export const modules = { engine: makeModule("engine"), plan: makeModule("plan"), study: makeModule("study") };

/** The plan module only saves a download, so a page that already has the study module doesn't need it. @param {KvorumModuleName} name */
export const moduleFor = (name) =>
  name === "plan" && (!isHosted || compiled.has("study")) ? modules.study : modules[name];
