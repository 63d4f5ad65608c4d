// Recorded text is only for display. These tests run the player's scripts in Node.js, on recordings of the native engine.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { served } from "./served.js";
import { everyKind } from "./sweeps.js";

const ROOT = new URL("../../", import.meta.url);
const RECORDED_TEXT = ["text", "phrase", "source", "command", "printed", "expected", "detail"];

const read = (/** @type {string} */ path) => readFileSync(new URL(path, ROOT), "utf8");
Object.assign(globalThis, { window: { kvorum: {} }, document: { readyState: "complete" }, matchMedia: () => ({}) });
const { narrator } = await import("../../book/modules/picture/narrator/narrator.js");
const { createFilm } = await import("../../book/modules/picture/player/film.js");
const { stepsOf } = await import("../../book/modules/picture/replay.js");

/** @param {string} script @returns {Promise<Ran>} */
const run = (script) => served("run", { script, still: false, focus: "", open: true });

/** Replaces each text with its hash, so that equal texts stay equal. @param {Ran} ran @returns {Ran} */
const scramble = (ran) =>
  JSON.parse(JSON.stringify(ran), (name, value) =>
    value && RECORDED_TEXT.includes(name) ? createHash("sha256").update(value).digest("hex").slice(0, 16) : value,
  );

/** Returns all that the pictures of a run are drawn from, except for the text that they quote. @param {Ran} ran */
function picturesOf(ran) {
  const withoutText = (/** @type {unknown} */ state) =>
    JSON.stringify(state, (name, value) => (name === "text" ? undefined : value instanceof Map ? [...value] : value));
  return ran.scenes.map((scene) => {
    /** @type {Film} */
    const film = createFilm(scene, ran.steps, false);
    return {
      frames: film.frames.map(({ kind, index, place, mark, story }) => [kind, index, place, mark, story && "told"]),
      replicas: [...new Set(film.frames.map((it) => it.view))].map(withoutText),
      services: [film.services, ...film.frames.map((it) => it.services)].flatMap((it) =>
        it ? { ...it, request: !!it.request, result: !!it.result } : [],
      ),
      faults: film.faults.map(({ index, until }) => [index, until]),
      featured: film.featured,
      lab: stepsOf(film, ran.focus && { ...ran.focus, place: film.length }).map((it) => it.place),
    };
  });
}

const folders = readdirSync(new URL("lessons", ROOT)).filter((name) => /^\d/.test(name));
const paths = ["tests/conformance", ...folders.map((name) => `lessons/${name}`)]
  .flatMap((folder) => readdirSync(new URL(folder, ROOT)).map((name) => `${folder}/${name}`))
  .filter((path) => path.endsWith(".kv"));
// The sample has every verb, replication mode, disk fault and command of a service.
const FEATURES = /^((disk \S+|blob|index|consumer|migration|coordinator) )?[a-z]+(?= |$)|\b(mode|method)=\w+/gm;

for (const path of everyKind(paths, (path) => read(path).match(FEATURES) ?? []))
  test(`scrambling the recorded text of ${path} changes no picture`, async () => {
    const ran = await run(read(path));
    assert.notDeepEqual(scramble(ran).steps, ran.steps);
    assert.deepEqual(picturesOf(scramble(ran)), picturesOf(ran));
  });

test("a value that looks like a message is shown as a value", async () => {
  const ran = await run('cluster nodes=3\nput a "error conflict"\nput b ok\nget a via n1\nget b via n1');
  /** @type {Film} */
  const film = createFilm(ran.scenes[0], ran.steps, false);
  const reads = film.frames.filter((it) => it.kind === "answer").slice(2);
  assert.deepEqual(
    reads.map((it) => it.mark),
    ["acknowledged", "acknowledged"],
  );
  assert.deepEqual(reads.map(narrator.summarizer(film)), [
    "n1 returns error conflict. The replies meet R = 2: n1 and n2 had error conflict",
    "n1 returns ok. The replies meet R = 2: n1 and n3 had ok",
  ]);
});

test("an index entry keeps its key and term, whatever words they have", async () => {
  const ran = await run('cluster mode=raft\nindex create place\nput cat "asleep under a bed"\nrun 2s');
  const { items = {} } = picturesOf(ran)[0].services.at(-1)?.cards["Index place"] ?? {};
  assert.deepEqual(
    Object.values(items).map((it) => it.text),
    ["asleep under a bed → cat"],
  );
});

test("a canceled migration empties the new cluster's card, and the next one fills it again", async () => {
  const copy = "migration start\nrun 3s";
  const ran = await run(`cluster mode=raft\nput cart milk\n${copy}\nmigration cancel\n${copy}`);
  const cards = picturesOf(ran)[0].services.map((it) => it.cards["New cluster"]);
  const texts = cards.map((it) => it.items?.["#cart"]?.text ?? "");
  assert.deepEqual(
    texts.filter((it, at) => it !== texts[at - 1]),
    ["", "cart = milk", "", "cart = milk"],
  );
});

test("a scene shows the empty cluster that replaces one whose memory was lost", async () => {
  const script = "cluster nodes=3\nput key v2\nkill n1 n2 n3\ncluster nodes=3\nrun 1s\nget key\n";
  const steps = [2, 4].map((first_line) => ({ first_line, caption: "" }));
  const [crashed, restarted] = (await served("scenes", { script, steps })).steps.map((it) => it.frame.nodes);
  assert.deepEqual(
    crashed.map((it) => it.is_down),
    [true, true, true],
  );
  assert.deepEqual(
    restarted.map((it) => [it.is_down, it.values[0].text]),
    Array(3).fill([false, null]),
  );
});
