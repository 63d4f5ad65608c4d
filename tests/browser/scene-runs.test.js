// Every frame of the challenges, the labs and random runs is readable on a phone, and a lab's frames match the engine. The
// Rust tests of the replays compare the other frames with it. SCENE_SHOTS=FOLDER also saves the last frames of each challenge's two runs.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { compareFrames, comparePlacement, readScene } from "./lab-states.js";
import { findFaults, findUntruths, PHONE, randomIndexes } from "./scenes.js";
import { open, served } from "./served.js";
import { EXHAUSTIVE, everyKind } from "./sweeps.js";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const read = (path) => readFileSync(`${ROOT}${path}`, "utf8");
const RANDOM_RUNS = EXHAUSTIVE ? 100 : 8;

/** Opens a page that has the scene's modules and `findFaults` as globals, and an empty `#frames`. */
async function openScenes(context, settings) {
  const { page, wrong, close } = await open("glossary.html", settings);
  context.after(close);
  const contents = ["scene/run", "scene/scene", "player/film", "player/film-scene", "replay"]
    .map((it) => `export * from "./picture/${it}.js";`)
    .concat('export * from "./labs/cluster.js";', 'export * from "./labs/placement.js";');
  const stdin = { contents: contents.join("\n"), resolveDir: `${ROOT}book/modules` };
  const [bundle] = buildSync({ stdin, bundle: true, write: false, globalName: "scenes" }).outputFiles;
  await page.evaluate(
    `${bundle.text}; Object.assign(window, { scenes, findFaults: ${findFaults}, findUntruths: ${findUntruths}, readScene: ${readScene} }); 0`,
  );
  await page.evaluate(async () => {
    document.body.innerHTML = '<div id="frames" style="position: fixed; inset: 0"></div>';
    await Promise.all(["13px", "600 13px", "700 17px"].map((it) => document.fonts.load(`${it} "Open Sans"`)));
  });
  return { page, wrong };
}

/** Steps through one run, or two side by side, and returns the faults of every frame. It runs in the page. */
function findRunFaults(runs) {
  const { scenes, findFaults, findUntruths } = /** @type {any} */ (window);
  const player = scenes.createRunPlayer(runs);
  document.querySelector("#frames")?.replaceChildren(player.box);
  player.start();
  const position = player.box.querySelector("input");
  const faults = [];
  for (const [side, tab] of [...player.box.querySelectorAll(".scene-tab")].entries()) {
    tab.click();
    for (let step = 0; step <= Number(position.max); step += 1) {
      position.value = step;
      position.oninput();
      const shown = player.box.querySelector(".is-chosen");
      // Only a challenge's captions are written for its picture.
      const untruths = runs[side].goal ? findUntruths(shown, runs[side].result.script) : [];
      const found = [...findFaults(shown.querySelector(".scene")), ...untruths];
      faults.push(...found.map((it) => `${runs[side].title} ${step + 1}: ${it}`));
    }
  }
  return faults;
}

const course = read("lessons/challenges/data/store-course.toml");
const challenges = [...course.matchAll(/^\[challenges\.([\w-]+)\]\n([\s\S]*?)\n\n/gm)].map(([, id, entry]) => {
  const words = (list) => JSON.parse(entry.match(new RegExp(`^${list} = (.*)`, "m"))?.[1] ?? "[]").map((it) => it[0]);
  return {
    id,
    answers: [...words("answers"), ...words("mistakes")],
    lesson: entry.match(/^lesson = (\d+)/m)?.[1] ?? "",
  };
});

/** Returns a challenge's failure, and the run that each answer leads to. */
async function runsOf({ id, answers }) {
  const { start: failing } = await served("study/challenge-open", { id, review: false });
  const runOf = async (title, text, wanted) => {
    const { goals } = await served("study/challenge-check", {
      id,
      round: 0,
      text,
      is_preview: true,
      provisional: true,
    });
    const goal = goals.find((it) => it.status === "fails") ?? goals.find((it) => it.id === wanted);
    if (!goal?.story) return undefined;
    const play = await served("scenes", { ...goal.story, has_letters: true });
    return { title, detail: "", goal: goal.id, result: goal.story, play };
  };
  const before = await runOf("Before", failing);
  const after = [];
  for (const words of answers) {
    const { text } = await served("study/challenge-answer", { id, round: 0, text: failing, words });
    after.push({ words, run: await runOf("After", text, before?.goal) });
  }
  return { before, after };
}

test("every frame of the challenges' answers and mistakes is readable on a phone", async (context) => {
  assert.equal(challenges.length, 26);
  const { page, wrong } = await openScenes(context, PHONE);
  const shots = process.env.SCENE_SHOTS;
  const laptop =
    shots && (await openScenes(context, { viewport: { width: 940, height: 590 }, colorScheme: process.env.SCHEME }));
  const faults = [];
  const wanted = challenges.filter((it) => process.env.CHALLENGE?.split(",").includes(it.id) ?? true);
  for (const challenge of shots ? wanted : everyKind(wanted, (it) => [it.lesson])) {
    const { before, after } = await runsOf(challenge);
    for (const [at, { words, run }] of after.entries()) {
      if (!run) continue;
      const hasSameMoves = run.goal === before?.goal && run.result.story === before?.result.story;
      if (at === 0 && !hasSameMoves)
        faults.push(`${challenge.id}: the model answer doesn't replay the failure's moves`);
      const runs = hasSameMoves ? [before, run] : [run];
      faults.push(...(await page.evaluate(findRunFaults, runs)).map((it) => `${challenge.id}, ${words}: ${it}`));
      if (!laptop) continue;
      await laptop.page.evaluate(findRunFaults, runs);
      await laptop.page.screenshot({ path: `${shots}/${challenge.id}-${at}.png` });
    }
  }
  assert.deepEqual([...faults, ...wrong], []);
});

const DRAWN_PARTS =
  "wal, sstables, compaction, bloom filters, tombstones, ring, vnodes, replication, zones, quorums, sloppy quorums, " +
  "vector clocks, idempotency keys, gossip, hinted handoff, read repair, merkle trees";

// A drill plays each requirement's own run, which no challenge shows, on a store that no challenge has.
test("each failure of a drawing that lacks a part is drawn as its caption says", async (context) => {
  const { page, wrong } = await openScenes(context, PHONE);
  const parts = DRAWN_PARTS.split(", ");
  const faults = [];
  const { id, text: empty } = await served("study/drill-open", { brief: "carts", lesson: 8 });
  for (const missing of EXHAUSTIVE ? parts : ["sstables", "vnodes", "read repair"]) {
    const words = parts.filter((it) => it !== missing).join(", ");
    const { text } = await served("study/drill-edit", { text: empty, words, lesson: id.lesson });
    const { goals } = await served("study/drill-check", { id, text, traces: [[], []], failures: [], elapsed_ms: 0 });
    const failed = goals.filter((it) => it.status === "fails" && it.story?.steps.length > 0);
    assert.ok(EXHAUSTIVE || failed.length > 0, missing);
    for (const { id: goal, story: result } of failed) {
      const play = await served("scenes", { ...result, has_letters: true });
      const found = await page.evaluate(findRunFaults, [{ title: goal, detail: "", goal, result, play }]);
      faults.push(...found.map((it) => `without ${missing}, ${it}`));
      if (process.env.SCENE_SHOTS) await page.screenshot({ path: `${process.env.SCENE_SHOTS}/${missing}-${goal}.png` });
    }
  }
  assert.deepEqual([...faults, ...wrong], []);
});

test("a client's partition map leaves room for a leader's messages", async (context) => {
  const { page } = await openScenes(context, PHONE);
  const { after } = await runsOf({ id: "fast-reads", answers: ["Add a partition map"] });
  assert.deepEqual(await page.evaluate(findRunFaults, [after[0].run]), []);
  assert.match(await page.locator(".is-chosen .scene-client").textContent(), /map says A/);
});

test("five replicas keep their values, and a machine keeps its letter when its copy moves", async (context) => {
  const { page } = await openScenes(context, PHONE);
  const { before, after } = await runsOf({ id: "zone-outage", answers: ["Set N = 5", "Add zones"] });
  assert.deepEqual(await page.evaluate(findRunFaults, [after[0].run]), []);
  assert.deepEqual(await page.evaluate(findRunFaults, [before, after[1].run]), []);
  const [first, second] = await page
    .locator(".scene-side")
    .evaluateAll((sides) =>
      sides.map((side) => [...side.querySelectorAll("[data-seat]:has(.is-down)")].map((it) => it.dataset.seat).sort()),
    );
  assert.deepEqual(second, first);
});

test("a ring names every node, and the shares add up to 100%", async (context) => {
  const { page } = await openScenes(context, PHONE);
  const labelsOf = async (id, pick, selector) => {
    const challenge = challenges.find((it) => it.id === id);
    assert.ok(challenge);
    await page.evaluate(findRunFaults, [pick(await runsOf(challenge))]);
    return page.locator(`.is-chosen .scene ${selector}`).allTextContents();
  };
  const names = await labelsOf("uneven-ring", (it) => it.before, "g:has(> .scene-arc) text");
  assert.equal(names.join().split(",").sort().join(""), "ABCDEFGHI");
  const shares = await labelsOf("full-disk", (it) => it.after[0].run, ".scene-note");
  const total = shares.reduce((sum, it) => sum + Number.parseInt(it, 10), 0);
  assert.equal(total, 100);
});

test("a letter that isn't a replica's names one node in both pictures, and no caption is cut off", async (context) => {
  const { page } = await openScenes(context, { viewport: { width: 820, height: 540 } });
  for (const id of ["zone-outage", "stale-read"]) {
    const challenge = challenges.find((it) => it.id === id);
    assert.ok(challenge);
    const { before, after } = await runsOf({ ...challenge, answers: challenge.answers.slice(0, 1) });
    const found = await page.evaluate(
      (runs) => {
        const player = /** @type {any} */ (window).scenes.createRunPlayer(runs);
        document.querySelector("#frames")?.replaceChildren(player.box);
        player.box.querySelector('[aria-label="Skip to the result"]').click();
        const [first, second] = player.box.querySelectorAll(".scene-side");
        const differing = [..."XYZVUT"].filter((name) => {
          const [a, b] = [first, second].map((it) => it.querySelector(`[data-seat="${name}"] .scene-card`));
          return a && b && a.matches(".is-down") !== b.matches(".is-down");
        });
        const captions = [...player.box.querySelectorAll(".scene-caption")];
        return [
          ...differing,
          ...captions.filter((it) => it.scrollHeight > it.clientHeight + 1).map((it) => it.textContent),
        ];
      },
      [before, after[0].run],
    );
    assert.deepEqual(found, [], id);
  }
});

const STORES = [
  "parts = ['dynamo']",
  "parts = ['cassandra']",
  "parts = ['raft per partition']",
  "parts = ['redis cluster']",
  "parts = ['write-ahead log']",
  "parts = ['lsm tree', 'hash mod n', 'replication']",
  "conflict = 'siblings', replication = 5, zones = 5, nodes = 10",
  "replication = 4, nodes = 4, sloppy = true",
];
const MOVES = "put put put get get edit delete crash crash restart cut link zone heal wait wipe skew join load".split(
  " ",
);
const VALUES = ["eggs", "tea", "a longer value", "WWWWWWWWWWWWWWWW"];
const LENSES = "count copies versions retries hints handoff log latency liveness ring inside expiry trees".split(" ");

test("every frame of a random run is readable on a phone, through any lens", async (context) => {
  const { page, wrong } = await openScenes(context, PHONE);
  const faults = [];
  const first = Number(process.env.SEED ?? 1);
  for (let seed = first; seed < first + (process.env.SEED ? 1 : RANDOM_RUNS); seed += 1) {
    const pick = randomIndexes(seed * 7919 + 104729);
    const text = `arrows = ["users -> db"]\n[boxes]\nusers = { kind = "client" }\ndb = { kind = "store", ${STORES[seed % STORES.length]} }\n`;
    const moves = Array.from({ length: 10 }, () => {
      const kind = MOVES[pick(MOVES.length)];
      const value = ["put", "edit"].includes(kind) ? VALUES[pick(VALUES.length)] : undefined;
      const node = ["heal", "wait", "join", "load"].includes(kind) ? undefined : 1 + pick(6);
      return { kind, value, node, other: kind === "link" ? 1 + pick(6) : undefined };
    });
    const { run } = await served("board/experiment", { text, store: "db", moves });
    const steps = run?.moves.filter((it) => !it.is_impossible) ?? [];
    if (steps.length === 0) continue;
    for (const lens of [undefined, LENSES[seed % LENSES.length]]) {
      const play = await served("scenes", {
        script: run.script,
        key: "cart",
        lens,
        steps,
        has_letters: seed % 2 === 0,
      });
      const runs = [{ title: lens ?? "usual lens", detail: "", result: { status: "holds", steps }, play }];
      faults.push(...(await page.evaluate(findRunFaults, runs)).map((it) => `SEED=${seed}: ${it}`));
    }
  }
  assert.deepEqual([...faults, ...wrong], []);
});

const labs = readdirSync(`${ROOT}lessons`)
  .filter((it) => /^\d\d-/.test(it))
  .flatMap((folder) => {
    const lesson = read(`lessons/${folder}/lesson.md`);
    const [essentials] = lesson.split("\n## In the interview");
    return [...(EXHAUSTIVE ? lesson : essentials).matchAll(/\{\{#lab (\S+)([^}]*)/g)].map(([text, path, settings]) => {
      const [focus = "", lens, sites] = ["ask", "lens", "sites"].map((it) => settings.match(` ${it}=(\\S+)`)?.[1]);
      return { path, focus, lens, sites, isOnPath: folder < "11" && essentials.includes(text) };
    });
  });
// Lesson 10's essentials get their labs from the worked interview.
for (const run of read("lessons/10-mock-interview/interview/kv/worked.toml").split("[beat.run]").slice(1)) {
  const table = run.split("\n\n")[0];
  const [path = "", focus = "", lens] = ["script", "ask", "lens"].map((it) => table.match(`\n${it} = "(.+)"`)?.[1]);
  labs.push({ path, focus, lens, sites: undefined, isOnPath: true });
}

test("every step of a lab is readable on a phone", async (context) => {
  const { page, wrong } = await openScenes(context, PHONE);
  const faults = [];
  for (const { path, focus, lens, sites } of everyKind(labs, (it) => [it.path.slice(0, 2)])) {
    const ran = await served("run", { script: read(`lessons/${path}`), still: false, focus });
    const found = await page.evaluate(
      ({ ran, lens, sites }) => {
        const { scenes, findFaults } = /** @type {any} */ (window);
        const options = { lens, hasAnswer: false, setting: { sites } };
        const animations = ran.focus?.placement
          ? [scenes.placementAnimation(ran.focus.placement)]
          : ran.scenes.map((_, at) => scenes.clusterAnimation(ran, at, options, () => {}));
        return animations.flatMap(({ views, steps, length }) =>
          ["Cluster", "Storage", "Ring"].flatMap((name) => {
            if (!views[name]) return [];
            const { box, draw } = views[name]();
            document.querySelector("#frames")?.replaceChildren(box);
            box.firstChild.style.cssText = "width: 360px; height: 300px";
            const places = steps.flatMap(({ place }, at) => [place, (place + (steps[at + 1]?.place ?? length)) / 2]);
            return [...places, length].flatMap((place) => {
              draw(place);
              return findFaults(box);
            });
          }),
        );
      },
      { ran, lens, sites },
    );
    faults.push(...[...new Set(found)].map((it) => `${path}: ${it}`));
  }
  assert.deepEqual([...faults, ...wrong], []);
});

/** Draws each step of a lab, and the end of each line. It runs in the page. */
function readLabFrames({ ran, lens }) {
  const { scenes, readScene } = /** @type {any} */ (window);
  return ran.scenes.flatMap((scene, at) => {
    const film = scenes.createFilm(scene, ran.steps, false);
    const { views, steps } = scenes.clusterAnimation(ran, at, { lens, hasAnswer: false }, () => {});
    const lines = [...new Set(film.frames.flatMap((it) => it.step?.line ?? []))];
    const ends = lines.map((line) => scenes.placeAfter(film, line));
    return [views.Cluster, views.Storage].filter(Boolean).flatMap((view) => {
      const { box, draw } = view();
      document.querySelector("#frames")?.replaceChildren(box);
      return [...ends, ...steps.slice(1).map((it) => it.place)].map((place, index) => {
        const moment = film.momentAt(place);
        const line = moment.past.findLast((it) => it.step)?.step.line;
        draw(place);
        return {
          at: Math.round(moment.at),
          line,
          next: lines.find((it) => it > line),
          isEnd: index < ends.length,
          key: scene.keys[scenes.keyAt(moment)]?.name,
          picture: readScene(box),
        };
      });
    });
  });
}

/** Returns the first and the last picture of a lab about placement. It runs in the page. */
function readPlacement({ focus, steps }) {
  const { scenes, readScene } = /** @type {any} */ (window);
  const { result } = steps.find((it) => it.line === focus.line);
  const { views, length, steps: captions } = scenes.placementAnimation(focus.placement, result);
  const { box, draw } = views.Ring();
  document.querySelector("#frames")?.replaceChildren(box);
  return [0, length].map((place) => {
    draw(place);
    return { ...readScene(box), caption: captions.findLast((it) => it.place <= place).caption };
  });
}

test("a picture that misplaces a lab's value, or shows a node before it joins, is caught", async (context) => {
  const { page } = await openScenes(context, PHONE);
  const script = "cluster nodes=3\nput cart milk write=3\njoin n4\nexpect moved within=60s\n";
  const frames = await page.evaluate(readLabFrames, { ran: await served("run", { script, still: false }) });
  assert.deepEqual(compareFrames(script, frames).wrong, []);
  const { seats } = frames.find((it) => it.isEnd && it.line === 2).picture;
  seats.find((it) => it.name === "n1").chips = ["eggs"];
  seats.find((it) => it.name === "n4").isAbsent = false;
  assert.deepEqual(compareFrames(script, frames).wrong.sort(), [
    "after line 2, cart: n1 has eggs",
    "after line 2, cart: n4 is up",
  ]);
});

test("every frame of a lab on the path draws what the nodes have", async (context) => {
  const { page } = await openScenes(context, PHONE);
  const onPath = labs.filter((it) => it.isOnPath);
  const faults = [];
  for (const { path, focus, lens } of everyKind(onPath, (it) => [it.path.slice(0, 2)])) {
    const script = read(`lessons/${path}`);
    const ran = await served("run", { script, still: false, focus });
    const { count, wrong } = ran.focus?.placement
      ? comparePlacement(script, ran.focus, await page.evaluate(readPlacement, ran))
      : compareFrames(script, await page.evaluate(readLabFrames, { ran, lens }));
    faults.push(...[...wrong, ...(count > 0 ? [] : ["nothing was compared"])].map((it) => `${path}: ${it}`));
  }
  assert.deepEqual(faults, []);
});

/** Returns the picture at the end of a script's recording. */
async function showEndOf(page, script) {
  await page.evaluate(
    (ran) => {
      const { createFilm, filmScene } = /** @type {any} */ (window).scenes;
      const film = createFilm(ran.scenes[0], ran.steps, false);
      const view = filmScene(film, {});
      document.querySelector("#frames")?.replaceChildren(view.box);
      view.show(film.momentAt(film.length), 0);
    },
    await served("run", { script, still: false }),
  );
  return page.locator("#frames");
}

test("an unexpected reply gets no check mark, and each node that counted toward a write has it", async (context) => {
  const { page } = await openScenes(context, PHONE);
  for (const [expected, tone] of Object.entries({ milk: "current", eggs: "broken" })) {
    const picture = await showEndOf(page, `cluster nodes=3\nput cart milk\nget cart -> ${expected}`);
    assert.equal(await picture.locator(`.scene-client .scene-mark.is-${tone}`).count(), 1, expected);
  }
  const picture = await showEndOf(page, "cluster nodes=3 mode=raft\nput cart milk\nrun 1s\nput cart eggs");
  assert.ok((await picture.locator("[data-seat]", { hasText: "eggs" }).count()) >= 2);
});
