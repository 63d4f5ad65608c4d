// The worker that runs checks in the static site. `checker.js` is the other end.
import { startRunner } from "./runner.js";

const PYODIDE = new URL("../../../../pyodide/", location.href).href;
const HEARTBEAT_MS = 500;
let beatMs = 0;

/** @param {object} options */
const loadPyodide = (options) =>
  new Promise((resolve, reject) => {
    // Pyodide's loader needs the MIME type application/wasm, and waits forever if the download fails.
    WebAssembly.instantiateStreaming = async (source, imports) => {
      try {
        const response = await source;
        if (!response.ok) throw new Error(`HTTP status ${response.status}`);
        return await WebAssembly.instantiate(await response.arrayBuffer(), imports);
      } catch (error) {
        reject(error);
        throw error;
      }
    };
    Promise.all([import(`${PYODIDE}pyodide.js`), import(`${PYODIDE}pyodide.asm.js`)])
      .then(([loader, core]) =>
        loader.loadPyodide({ ...options, indexURL: PYODIDE, createPyodideModule: core.default }),
      )
      .then(resolve, reject);
  });

/** @param {string} url The gzipped study module. @param {object} dataFiles */
const start = async (url, dataFiles) => {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`HTTP status ${response.status}`);
  const unzipped = response.body?.pipeThrough(new DecompressionStream("gzip"));
  return startRunner({
    wasm: await new Response(unzipped).arrayBuffer(),
    dataFiles,
    loadPyodide,
    onTest: (test) => postMessage({ test }),
    onCall() {
      if (performance.now() - beatMs < HEARTBEAT_MS) return;
      beatMs = performance.now();
      postMessage({});
    },
  });
};

/** @type {ExerciseRunner} */
let runner;
self.onmessage = async ({ data: { module, dataFiles, needsPython, request } }) => {
  try {
    runner ??= await start(module, dataFiles);
    if (needsPython) await runner.startPython();
  } catch (error) {
    const advice = "Check your network connection, and try again.";
    postMessage({ response: { error: `Could not start Python (${error?.message}). ${advice}` }, isBroken: true });
    return;
  }
  postMessage({ limits: runner.setup });
  try {
    const response = request ? runner.exchange(request) : {};
    postMessage({ response, isBroken: runner.hasCrashed() });
  } catch (error) {
    const advice = "Please report the bug, and include your code.";
    postMessage({ response: { error: `The check crashed (${error}). ${advice}` }, isBroken: true });
  }
};
