// Lints the Python exercises with Pyodide under Node.js, using the static site's own module and runner. Each starter
// must fail, each solution must pass, and each mutant must be caught by the same test layer as in the command.
// By default, one exercise of each kind is checked, with a sample of its mutants. EXHAUSTIVE=1 checks every exercise, and
// FULL=1 also checks every mutant. SEED=n picks another sample of mutants, and EXERCISE=2.1 checks one exercise.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { startRunner } from "../../book/modules/core/static/exercises/runner.js";
import { staticSite } from "./programs.js";
import { EXHAUSTIVE } from "./sweeps.js";

// A static import would make tsc check Pyodide's type declarations, which need Emscripten's globals.
const { loadPyodide } = await import(import.meta.resolve("pyodide"));
const { FULL, SEED = "1", EXERCISE } = process.env;
const folder = mkdtempSync(join(tmpdir(), "kvorum-pyodide-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const site = staticSite(folder);
const read = (name) => readFileSync(join(site, name), "utf8");

const dataScript = read("data.js");
const runner = await startRunner({
  wasm: gunzipSync(Buffer.from(read("study.js").split('"')[1], "base64")),
  dataFiles: JSON.parse(dataScript.slice(dataScript.indexOf("{"), dataScript.lastIndexOf(";"))),
  loadPyodide,
  onTest() {},
  onCall() {},
});
await runner.startPython();
const call = (name, sent) => runner.exchange({ call: `exercise/${name}`, sent, now_ms: 1 });

const numbers = [...read("exercises.html").matchAll(/<li id="(?!hunt-)([^"]+)">/g)].map(([, number]) => number);
assert.ok(numbers.length >= 42, `only ${numbers.length} exercises are listed`);

const ONE_OF_EACH_KIND = Object.values({
  bytes: "1.1",
  partOfCluster: "2.1",
  pureFunction: "2.2",
  wholeNode: "3.4",
  timed: "4.4",
  threads: "4.6",
  levels: "9.6",
});

for (const exercise of EXERCISE ? [EXERCISE] : EXHAUSTIVE ? numbers : ONE_OF_EACH_KIND) {
  test(`exercise ${exercise} is judged as in the command`, (context) => {
    const report = call("lint", { exercise, mutant: FULL ? null : Number(SEED) });
    if (call("open", { exercise }).told.needs_threads) {
      assert.match(report.error, /needs kvorum learn/);
      return;
    }
    assert.deepEqual(report.findings, [], report.error);
    assert.ok(report.mutants > 0);
    assert.equal(report.caught, report.mutants);
    context.diagnostic(`${report.caught} mutants caught`);
  });
}

const headlineOf = (body) => {
  const text = `import time\n\ndef jump_hash(key, buckets):\n    ${body}\n`;
  const { told, error } = call("check", { exercise: "2.2", text });
  return error ?? told.headline;
};

test("errors name the learner's line, and leave Python usable", () => {
  assert.equal(headlineOf("time.sleep(1000)"), "jump_hash.py:4  jump_hash did not finish within 2 s");
  assert.match(headlineOf("return jump_hash(key, buckets)"), /^jump_hash.py:4 {2}jump_hash raised RecursionError/);
  assert.match(headlineOf("return len(bytearray(1 << 30))"), /^jump_hash.py:4 {2}jump_hash raised MemoryError/);
  assert.match(headlineOf("return int(input())"), /raised EOFError: exercises have no input/);
  assert.match(headlineOf("raise SystemExit(3)"), /^jump_hash.py:4 {2}jump_hash raised SystemExit/);
  assert.match(headlineOf("raise ValueError('größe ✓')"), /raised ValueError: größe ✓$/);
  assert.match(headlineOf("return ("), /File "jump_hash.py", line 4[\s\S]*SyntaxError/);
  assert.match(headlineOf(`return 0 # ${"x".repeat(1 << 16)}`), /larger than 65536 bytes/);
});

test("a cluster failure has a diagram, and doesn't name a file that only the command writes", () => {
  const { told } = call("check", { exercise: "10.3", text: call("open", { exercise: "10.3" }).told.starter });
  assert.match(told.picture, /^<svg/);
  assert.match(told.details.join("\n"), /This script reproduces the failure/);
  assert.doesNotMatch(told.details.join("\n"), /failure\.svg/);
});

test("the playground runs programs", () => {
  const run = (text) => call("run", { exercise: "playground", text });
  const first = run(call("open", { exercise: "playground" }).told.starter);
  assert.equal(first.failure, null, first.printed);
  assert.match(first.printed, /consistent hashing: \d+% of the keys move/);

  const waits = "import asyncio\nasync def main():\n    await asyncio.sleep(0.01)\n    print(__name__)\n";
  assert.equal(run(`${waits}asyncio.run(main())`).printed, "__main__\n");
  const failed = run("import sys\nprint('before')\nsys.exit('no')");
  assert.deepEqual([failed.printed, failed.failure], ["before\nno\n", "The program failed with exit status: 1."]);
  const missing = run("import kvorum");
  assert.match(missing.printed, /^Traceback.*\n {2}File "playground.py", line 1/);
  assert.match(missing.advice, /kvorum learn/);
  assert.equal(run("print('x' * 100_000)").more, 100_001 - 65_536);
});

// This test must be the last one, because the interpreter can't be used afterward.
test("a crash of the interpreter is reported as an error, and not as a verdict", () => {
  const { exitCode } = process;
  assert.match(headlineOf("__import__('os')._exit(3)"), /^Python stopped while running your code/);
  assert.ok(runner.hasCrashed());
  // Under Node.js, Emscripten passes the status on to the process.
  process.exitCode = exitCode;
});
