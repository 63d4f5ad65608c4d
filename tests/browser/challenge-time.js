// Times the provisional result of every main challenge in the checked-in study module, and in that of a release. It exits
// with 1 if the challenges take longer in total than they did in that release.
// Usage: node tests/browser/challenge-time.js [RELEASE [COMMIT]]. They are 0db0bad0 and the working tree by default.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";

/** Each challenge counts with its fastest round, and the first round also warms up the compiler. */
const ROUNDS = 4;
/** This allows for noise. */
const RATIO_MAX = 1.05;
const FILE_BYTES_MAX = 64 << 20;
const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const DATA_FILES =
  /^(quizzes\/(bank\/)?[\w-]+|lessons\/(challenges|10-mock-interview\/interview)\/.+|.+\/wordings)\.(toml|kv)$/;
/** A main challenge's ID, and the words of its first answer. */
const MODEL_ANSWER = /^\[challenges\.([\w-]+)\].*?^answers = \[\s*\["([^"]+)"/gms;

const git = (...words) => execFileSync("git", words, { cwd: ROOT, maxBuffer: FILE_BYTES_MAX });

/** Returns the model answers, and a function that starts the module. Without a commit, they are the working tree's. */
function load(commit) {
  const read = (path) => (commit ? git("show", `${commit}:${path}`) : readFileSync(ROOT + path));
  const paths = `${commit ? git("ls-tree", "-r", "--name-only", commit) : git("ls-files")}`.split("\n");
  const texts = Object.fromEntries(paths.filter((it) => DATA_FILES.test(it)).map((it) => [it, `${read(it)}`]));
  const program = new WebAssembly.Module(gunzipSync(read("book/wasm/study.wasm.gz")));
  const data = Object.fromEntries(Object.entries(texts).map(([path, text]) => [path, { text }]));
  const bank = {
    questions: Object.entries(texts).flatMap(([path, text]) => (path.includes("/bank/") ? text : [])),
    ...Object.fromEntries(["misconceptions", "polls", "prompts"].map((it) => [it, texts[`quizzes/${it}.toml`]])),
    exercises: [],
  };
  const start = () => {
    // The imports are a clock, and functions that only the exercises call.
    const exercise = new Proxy({}, { get: () => () => performance.now() });
    const { memory, stage_room, stage_call } = /** @type {any} */ (
      new WebAssembly.Instance(program, { exercise }).exports
    );
    const room = (length) => {
      const at = stage_room(length) >>> 0;
      return new Uint8Array(memory.buffer, at, length);
    };
    const send = (call, sent) => {
      const request = Buffer.from(JSON.stringify({ call, sent, log: "", now_ms: 0 }));
      room(request.length).set(request);
      const reply = JSON.parse(new TextDecoder().decode(room(stage_call())));
      if (reply.error) throw new Error(`${call} in ${commit ?? "the working tree"}: ${reply.error}`);
      return reply.told;
    };
    send("data/install", data);
    send("study/bank", bank);
    return send;
  };
  const answers = texts["lessons/challenges/data/store-course.toml"].matchAll(MODEL_ANSWER);
  return { start, answers: new Map([...answers].map(([, id, words]) => [id, words])) };
}

/** Returns the processor time of a check in milliseconds, and its number of goals. A new instance remembers no results. */
function timeCheck({ start, answers }, id) {
  const send = start();
  const opened = send("study/challenge-open", { id });
  const { text } = send("study/challenge-answer", { id, text: opened.start, words: answers.get(id) });
  const before = process.cpuUsage();
  const { goals } = send("study/challenge-check", { id, round: 0, text, provisional: true });
  const { user, system } = process.cpuUsage(before);
  if (goals.length === 0 || goals.some((it) => it.status !== "holds"))
    throw new Error(`${id} fails with its model answer`);
  return { ms: (user + system) / 1000, goals: goals.length };
}

const [release = "0db0bad0", current, ...rest] = process.argv.slice(2);
if (rest.length > 0) throw new Error("Name at most two commits.");
const checksum = () => readFileSync(`${ROOT}book/wasm/study.checksum`);
if (!current && !execFileSync("book/wasm/sources", ["study"], { cwd: ROOT }).equals(checksum()))
  throw new Error("study.wasm.gz is older than its sources. Run book/wasm/build, or name two commits.");
const sides = [release, current].map(load);
const ids = [...sides[1].answers.keys()].filter((id) => sides[0].answers.has(id));
const best = ids.map(() => sides.map(() => ({ ms: Number.POSITIVE_INFINITY, goals: 0 })));
// The two modules take turns, so a busy machine slows both alike.
for (let round = 0; round < ROUNDS; round += 1)
  for (const [row, id] of ids.entries())
    for (const [side, module] of sides.entries()) {
      const timed = timeCheck(module, id);
      if (timed.ms < best[row][side].ms) best[row][side] = timed;
    }

const print = (name, ...cells) => console.log(name.padEnd(18) + cells.map((it) => `${it}`.padStart(12)).join(""));
print("challenge", `${release.slice(0, 8)} ms`, "now ms", "ratio", "goals");
for (const [row, [old, now]] of best.entries())
  print(ids[row], old.ms.toFixed(0), now.ms.toFixed(0), (now.ms / old.ms).toFixed(2), `${old.goals}, ${now.goals}`);
const [oldMs, nowMs] = sides.map((_, side) => best.reduce((sum, row) => sum + row[side].ms, 0));
print("total", oldMs.toFixed(0), nowMs.toFixed(0), (nowMs / oldMs).toFixed(2));
if (!(nowMs / oldMs <= RATIO_MAX)) process.exitCode = 1;
