// Prints a design's results as JSON for test_designs.py. It makes the whiteboard's calls to the browser's WebAssembly.
import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";

const [site, file, ...claims] = process.argv.slice(2);
const program = gunzipSync(readFileSync(new URL("../../book/wasm/study.wasm.gz", import.meta.url)));
// A design needs only the clock among the module's imports.
const exercise = new Proxy({}, { get: () => () => performance.now() });
const { memory, stage_room, stage_call } = (await WebAssembly.instantiate(program, { exercise })).instance.exports;

/** @param {number} length */
function buffer(length) {
  const address = stage_room(length) >>> 0;
  return Buffer.from(memory.buffer, address, length);
}

/** @param {object} request */
function call(request) {
  const bytes = Buffer.from(JSON.stringify(request));
  buffer(bytes.length).set(bytes);
  const reply = JSON.parse(buffer(stage_call()).toString());
  if (reply.error) throw new Error(reply.error);
  return reply;
}

const script = readFileSync(`${site}/data.js`, "utf8");
const sent = JSON.parse(script.slice(script.indexOf("{"), script.lastIndexOf(";")));
call({ call: "data/install", sent, random_runs: Number(process.env.KVORUM_RANDOM_RUNS) || undefined });
const text = call({ call: "board/edit", text: readFileSync(file, "utf8") }).run_text;
const findings = claims.map((claim) => call({ call: "board/check", text, claim }).finding);
console.log(JSON.stringify({ load: call({ call: "board/load", text }).load, claims: findings }));
