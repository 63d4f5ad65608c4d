// Connects an instance of the study module to Pyodide, so that the Rust checks call Python synchronously. The worker
// uses this file, and so do the tests under Node.js.

const SIGINT = 2;
// The signal repeats, because a bare `except:` may have swallowed the first one.
const SIGNAL_AGAIN_MS = 100;
// A longer gap between two polls counts only this much, because the device may have been asleep.
const POLL_GAP_MS_MAX = 500;
const WASM_PAGE_BYTES = 1 << 16;

// Pyodide polls `buffer[0]` for a signal while Python code runs. Normally another thread writes to that buffer, but
// shared memory needs HTTP headers that static hosts can't set. This buffer reads the clock instead.
const makeTimer = () => {
  let leftMs = Infinity;
  let polledMs = 0;
  const buffer = {
    get 0() {
      const nowMs = performance.now();
      leftMs -= Math.min(nowMs - polledMs, POLL_GAP_MS_MAX);
      polledMs = nowMs;
      if (leftMs > 0) return 0;
      leftMs = SIGNAL_AGAIN_MS;
      return SIGINT;
    },
    set 0(_cleared) {},
  };
  /** @param {number} seconds */
  const set = (seconds) => {
    leftMs = seconds > 0 ? seconds * 1000 : Infinity;
    polledMs = performance.now();
  };
  return { buffer, set };
};

/**
 * Makes Python raise MemoryError at the limit. Only Pyodide grows its memory through JavaScript.
 * @param {number} bytesMax
 */
const limitMemory = (bytesMax) => {
  const { grow } = WebAssembly.Memory.prototype;
  WebAssembly.Memory.prototype.grow = function (pages) {
    if (this.buffer.byteLength + pages * WASM_PAGE_BYTES > bytesMax) throw new RangeError("out of memory");
    return grow.call(this, pages);
  };
};

/** @type {StartRunner} */
export const startRunner = async ({ wasm, dataFiles, loadPyodide, onTest, onCall }) => {
  const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];
  /** @type {((line: string) => string) | undefined} */
  let respond;
  let response = new Uint8Array();
  let hasCrashed = false;

  /** @type {(at: number, length: number) => Uint8Array} */
  const bytesAt = (at, length) => new Uint8Array(exports.memory.buffer, at >>> 0, length);
  const exercise = {
    python_call(at, length) {
      onCall();
      try {
        if (!respond) throw new Error("it is not loaded");
        response = encoder.encode(respond(decoder.decode(bytesAt(at, length))));
        return response.length;
      } catch (error) {
        hasCrashed = true;
        const cause = String(error?.message ?? error).trim();
        response = encoder.encode(cause.split("\n").at(-1) || "unknown error");
        return -response.length;
      }
    },
    python_response: (at) => bytesAt(at, response.length).set(response),
    report_test: (at, length) => onTest(decoder.decode(bytesAt(at, length))),
    clock_ms: () => performance.now(),
  };
  const exports = /** @type {any} */ ((await WebAssembly.instantiate(wasm, { exercise })).instance.exports);

  /** @param {object} request */
  const exchange = (request) => {
    const bytes = encoder.encode(JSON.stringify(request));
    bytesAt(exports.stage_room(bytes.length), bytes.length).set(bytes);
    const length = exports.stage_call();
    return JSON.parse(decoder.decode(bytesAt(exports.stage_room(length), length)));
  };
  exchange({ call: "data/install", sent: dataFiles });
  const setup = exchange({ call: "exercise/setup" });

  const startPython = async () => {
    if (respond) return;
    // A fixed hash seed makes sets iterate in the same order every time, so that failures are reproducible.
    const pyodide = await loadPyodide({ env: { PYTHONHASHSEED: "0", HOME: "/home/pyodide" } });
    pyodide.FS.mkdir("/kvorum");
    for (const [name, text] of Object.entries(setup.modules)) pyodide.FS.writeFile(`/kvorum/${name}`, text);
    const timer = makeTimer();
    const server = pyodide.runPython(
      "import sys; sys.path.append('/kvorum'); import kvorum_embedded; kvorum_embedded.Server",
    );
    respond = server(setup.call_seconds_max, timer.set).respond.copy();
    pyodide.setInterruptBuffer(timer.buffer);
    limitMemory(setup.memory_mib_max * 2 ** 20);
  };
  return { setup, exchange, startPython, hasCrashed: () => hasCrashed };
};
