// Plays a store's runs on a scene: a requirement's, a counterexample, or the user's own moves.
import { call } from "../../core/call.js";
import { narrator } from "../../picture/narrator/narrator.js";
import { words } from "../../picture/narrator/words.js";
import { createFilm } from "../../picture/player/film.js";
import { filmScene, keyAt } from "../../picture/player/film-scene.js";
import { serviceBoard } from "../../picture/player/service-board.js";
import { placeAfter, stepsOf } from "../../picture/replay.js";
import { recordScenes, remarksOn, showSteps } from "../../picture/scene/run.js";
import { createScene } from "../../picture/scene/scene.js";
import { div } from "../controls.js";
import { createPlayback } from "../playback.js";

const OUTCOMES = {
  holds: ["A passing run", "This run meets the requirement.", "good"],
  fails: ["Counterexample", "The requirement fails.", "bad"],
  unknown: ["Not tested", "The requirement isn't tested.", "warning"],
};

/** @param {string} script @param {Record<string, string>} place */
const linkTo = (script, place) => `play.html#${new URLSearchParams({ script, ...place })}`;

/**
 * @param {ScenePlay} play @param {{ first_line: number, kind?: string, client_note?: string | null }[]} steps @param {string} script
 * @returns {StoreRun}
 */
export const runOfScenes = (play, steps, script) => ({
  length: play.steps.length,
  mount(nameOf, onNode) {
    const scene = createScene(onNode && ((_, node) => onNode(node)));
    const show = showSteps(
      scene,
      { ...play, names: play.names.map((_, at) => nameOf(at + 1)) },
      { hasEveryNode: !!onNode },
    );
    return {
      box: scene.box,
      select: (node) => scene.select((name) => name === nameOf(node)),
      draw(index, isAnimated) {
        const [{ claim, caption }, step] = [play.steps[index], steps[index]];
        show(index, isAnimated, remarksOn(step));
        return {
          claim: claim ?? "",
          caption,
          time: "",
          move() {},
          href: linkTo(script, { line: `${step.first_line}` }),
        };
      },
    };
  },
});

/** Plays a script that has no captions of its own, up to the line that fails. @param {string} script @returns {Promise<StoreRun>} */
async function recordFilm(script) {
  const ran = await call("run", { script, still: false });
  const failed = ran.steps.find((step) => !step.ok);
  const scene =
    ran.scenes.find((it) => it.frames.some((frame) => failed && frame.line === failed.line)) ?? ran.scenes[0];
  const film = createFilm(scene, ran.steps, false);
  const end = placeAfter(film, failed?.line ?? Infinity);
  const steps = [
    ...stepsOf(film).filter((it) => it.place < end),
    { place: end, caption: narrator.ending(scene, failed) },
  ];
  return {
    length: steps.length,
    mount() {
      const view = film.services ? serviceBoard(film) : filmScene(film, {});
      return {
        box: div("player", view.box),
        draw(index) {
          const [from, to] = [steps[index - 1]?.place ?? 0, steps[index].place];
          /** @param {number} progress */
          const move = (progress) => {
            const moment = film.momentAt(from + (to - from) * progress);
            view.show(moment, keyAt(moment));
          };
          const href = linkTo(script, { scene: `${ran.scenes.indexOf(scene)}`, place: `${to}` });
          const hasError = film.frames.some(
            (it) => it.kind === "answer" && it.mark === "refused" && from < it.place && it.place <= to,
          );
          return { hasError, caption: steps[index].caption, time: words.time(film.momentAt(to).at), move, href };
        },
      };
    },
  };
}

/** @param {StoreStory} result @param {string} title */
export async function recordRequirement(result, title) {
  const [kind, verdict, tone] = OUTCOMES[result.status];
  const { script, steps, status, summary } = result;
  return {
    run: steps.length > 0 ? runOfScenes(await recordScenes(result, false), steps, script) : await recordFilm(script),
    labels: { title: `${kind}: ${title}`, verdict, tone, why: status === "holds" ? "" : summary },
  };
}

/** The engine has no fact for a link's delay, so the script says which nodes have slow links. @param {ShownFrame} frame @param {string[]} lines */
function markSlowLinks({ nodes }, lines) {
  for (const node of nodes) {
    const latest = lines.findLast((it) => it.startsWith(`link n${node.node} `));
    if (latest?.includes("delay=")) node.note = ["slow links", "broken"];
  }
}

/**
 * Records a claim's run if only one store takes part in it, and returns it with the ID of that store's box.
 * @param {{ script?: string | null, steps?: CounterexampleStep[] | null }} outcome
 */
export async function recordCounterexample({ script: own, steps: all }) {
  if (!all) return own ? { run: await recordFilm(own), id: undefined } : undefined;
  const [id, script] = [all[0]?.boxes[0], all[0]?.inside?.script];
  if (!script || all.some((it) => `${it.boxes}` !== id || !it.inside)) return undefined;
  const steps = all.map(({ inside, caption, kind }) => ({ first_line: inside?.line ?? 1, caption, kind }));
  const play = await call("scenes", { script, steps });
  for (const [at, { frame }] of play.steps.entries())
    markSlowLinks(frame, script.split("\n").slice(0, (steps[at + 1]?.first_line ?? Infinity) - 1));
  return { run: runOfScenes(play, steps, script), id };
}

/**
 * Returns a run's picture and its controls. The user's own run has no `labels`, and its nodes can be chosen.
 * @param {StoreRun} run @param {PlaybackLabels | undefined} labels
 * @param {{ nameOf(node: number): string, onNode?(node: number): void, onClose(): void }} host
 */
export function mountRun(run, labels, { nameOf, onNode, onClose }) {
  const view = run.mount(nameOf, onNode);
  /** @param {string} text */
  const named = (text) => text.replace(/\bn(\d+)\b/g, (_, node) => nameOf(Number(node)));
  const playback = createPlayback(
    labels && { ...labels, why: named(labels.why) },
    run.length,
    onClose,
    (index, isAnimated) => {
      const frame = view.draw(index, isAnimated);
      // The verdict gives the cause, so the last caption needn't.
      const caption =
        (labels?.why && index === run.length - 1 && frame.caption.replace(labels.why, "").trim()) || frame.caption;
      const excuse =
        labels?.tone === "good" && frame.hasError ? " This check doesn't require every attempt to succeed." : "";
      return { ...frame, claim: named(frame.claim ?? ""), caption: named(caption) + excuse };
    },
  );
  return { ...playback, picture: div("os-run", view.box), select: view.select };
}
