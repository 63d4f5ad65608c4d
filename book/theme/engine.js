// The one way to the engine. `kvorum learn` answers natively; plain files run it as WebAssembly, on a thread of its own.
"use strict";

(({ live, plain, element, post }) => {
  const WAIT_MS_MAX = 20_000;

  // Its text is the worker's program: a page in a folder may not name a file for that.
  const worker = () => {
    let started;
    const start = async (base64) => {
      const text = atob(base64);
      const bytes = new Uint8Array(text.length);
      for (let at = 0; at < text.length; at += 1) bytes[at] = text.charCodeAt(at);
      const program = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
      const response = new Response(program, { headers: { "Content-Type": "application/wasm" } });
      // The study module imports functions that run Python. Only the exercise page's own worker provides them.
      const missing = () => {
        throw new Error("Python is not loaded");
      };
      const exercise = new Proxy({}, { get: () => missing });
      return (await WebAssembly.instantiateStreaming(response, { exercise })).instance.exports;
    };
    self.onmessage = async ({ data }) => {
      if (typeof data === "string") {
        started = start(data);
        return;
      }
      try {
        const { memory, stage_room, stage_call } = await started;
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

  // What a file of the site puts into `kvorum.files`; a folder's files can be run, but not read.
  const file = async (name) => {
    if (!(name in window.kvorum.files)) {
      await new Promise((onload, reject) => {
        const onerror = () =>
          reject(
            new Error(`Could not load ${name}.js. Check your network connection, and check that the file exists.`),
          );
        document.head.append(element("script", { src: `${name}.js`, onload, onerror }));
      });
    }
    return window.kvorum.files[name];
  };

  /** @type {Kvorum["queue"]} */
  const queue = () => {
    /** @type {Promise<any>} */
    let last = Promise.resolve();
    return (work) => {
      const done = last.then(work);
      last = done.catch(() => {});
      return done;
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

  const zone = () => ({ utc_offset_minutes: -new Date().getTimezoneOffset() });

  /** Returns a WebAssembly module whose worker starts with the first request. @param {"engine" | "study"} name */
  const makeModule = (name) => {
    /** @type {{ thread: Worker, hasBank: boolean } | undefined} */
    let running;
    const start = async () => {
      if (running) return running;
      const program = await file(name);
      const thread = new Worker(URL.createObjectURL(new Blob([`(${worker})()`], { type: "text/javascript" })));
      thread.postMessage(program);
      running = { thread, hasBank: false };
      return running;
    };

    /** @param {Worker} thread @param {object} request @param {number} timeoutMs */
    const send = async (thread, request, timeoutMs) => {
      let timer;
      const answer = await new Promise((resolve) => {
        timer = setTimeout(resolve, timeoutMs, { isLate: true });
        thread.onmessage = ({ data }) => resolve(data);
        thread.postMessage(request);
      });
      clearTimeout(timer);
      if (answer?.isLate || answer?.crash) {
        thread.terminate();
        running = undefined;
        throw new Error(answer.isLate ? ADVICE[name].late : ADVICE[name].crashed(answer.crash));
      }
      if (answer?.error) throw new Error(answer.error);
      return answer;
    };

    const inTurn = queue();
    /** @type {KvorumModule["exchange"]} */
    const exchange = (request, { timeoutMs = WAIT_MS_MAX, bankCall } = {}) =>
      inTurn(async () => {
        const [started, bank] = await Promise.all([start(), bankCall && file("bank")]);
        if (bankCall && !started.hasBank) {
          await send(started.thread, { call: bankCall, sent: bank }, WAIT_MS_MAX);
          started.hasBank = true;
        }
        return send(started.thread, request, timeoutMs);
      });

    /** @type {KvorumModule["record"]} */
    const record = (request, options) =>
      window.kvorum.ledger.transact((lines) =>
        exchange({ ...request, ...zone(), log: lines.join("\n"), now_ms: Date.now() }, options),
      );

    return { exchange, record, preload: () => inTurn(start) };
  };

  const modules = { engine: makeModule("engine"), study: makeModule("study") };

  const examine = (call, sent) =>
    window.kvorum.ledger.transact(async (_, attempts) => {
      const request = { call, sent, kept: attempts(), now_ms: Date.now() };
      const { told, added } = await modules.engine.exchange(request, { bankCall: "bank" });
      return { told, added: added.map((attempt) => JSON.stringify({ attempt })) };
    });

  const labsInTurn = queue();
  window.kvorum.queue = queue;
  window.kvorum.module = (name) => modules[name];
  window.kvorum.ask = async (call, sent) =>
    live ? labsInTurn(() => post(`/api/${call}`, sent)) : (await modules.engine.exchange({ call, sent })).told;
  window.kvorum.examine = (call, sent) => (live ? post(`/api/${call}`, sent) : examine(call, sent));
  window.kvorum.study = (call, sent = {}) =>
    live
      ? post(`/api/study/${call}`, { ...sent, ...zone() })
      : modules.study.record({ call: `study/${call}`, sent }, { bankCall: "study/bank" });

  // For knobs: what is asked for while `work` runs is done once afterwards, so that no calls pile up.
  window.kvorum.coalesced = (work) => {
    let [isBusy, isWanted] = [false, false];
    return async () => {
      isWanted = true;
      if (isBusy) return;
      isBusy = true;
      try {
        while (isWanted) {
          isWanted = false;
          await work();
        }
      } finally {
        isBusy = false;
      }
    };
  };

  // After the text is there, and before the reader is at the first lab.
  if (plain && document.querySelector(".lab")) addEventListener("load", modules.engine.preload);
})(window.kvorum);
