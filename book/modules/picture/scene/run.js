// Plays the scenes of a run, or of two runs side by side: the failure, and the same moves on a changed store.
import { call } from "../../core/call.js";
import { button, div, drawn, element } from "../../core/elements.js";
import { castOf } from "./cast.js";
import { createScene } from "./scene.js";

/** How long a step is shown: a base, and more for each character of its caption. */
const [STEP_MS, CHARACTER_MS] = [1500, 22];
/** The letters that Rust gives to the key's replicas, and to the other nodes. */
const [REPLICA_LETTERS, OTHER_LETTERS] = [[..."ABCDEFGHIJKL"], [..."XYZVUTSQPM"]];
const ICONS = {
  Play: "M8 5v14l11-7z",
  Pause: "M7 5h4v14H7zm6 0h4v14h-4z",
  "Previous step": "M15 5l-7 7 7 7 1.6-1.6L11.2 12l5.4-5.4z",
  "Next step": "M9 5l7 7-7 7-1.6-1.6L12.8 12 7.4 6.6z",
  "Skip to the result": "M16 6h2v12h-2zM6 6v12l9-6z",
};

/** @param {StoreStory} result @returns {Promise<ScenePlay>} */
export const recordScenes = ({ script, key, lens, steps }, has_letters = true) =>
  call("scenes", { script, key, lens, steps, has_letters });

/** @param {ScenePlay} play */
export const framesOf = ({ opening, steps }) => [opening, ...steps.map((it) => it.frame)];

/**
 * Returns a function that shows one step of a run on a scene.
 * @param {ReturnType<typeof createScene>} scene @param {ScenePlay} play @param {Omit<CastOptions, "lens">} [options]
 */
export function showSteps(scene, play, options) {
  const frames = framesOf(play);
  /** @type {Map<SceneLens, Cast>} */
  const casts = new Map();
  /** @param {number} index @param {boolean} isAnimated @param {StepRemarks} [remarks] */
  return (index, isAnimated, remarks) => {
    const { lens, frame } = play.steps[index];
    const cast = casts.get(lens) ?? castOf(frames, play.names, { ...options, lens });
    casts.set(lens, cast);
    return scene.show(cast, frame, isAnimated ? frames[index] : undefined, remarks);
  };
}

/**
 * A figure can be too high although the request succeeds, so its step blames no client.
 * @param {{ kind?: string, gauge?: unknown, client_note?: string | null, badges?: StepBadge[] }} step @returns {StepRemarks}
 */
export const remarksOn = ({ kind, gauge, client_note, badges }) => ({
  isWrong: kind === "violation" && !gauge,
  isReplyWrong: badges?.some((it) => it.place === "client" && it.tone === "bad"),
  clientNote: client_note,
});

/** Returns, for each position of the step bar, the index of each run's step. A run that has ended stays at its last. @param {RequirementStep[][]} runs */
function alignSteps(runs) {
  const moves = runs.map((steps) =>
    steps.map(
      (step, at) =>
        (step.move_number || at) +
        steps.slice(0, at).filter((it) => it.move_number && it.move_number === step.move_number).length / 1e3,
    ),
  );
  const all = [...new Set(moves.flat())].sort((a, b) => a - b);
  return all.map((move) =>
    moves.map((own) =>
      Math.max(
        0,
        own.findLastIndex((it) => it <= move),
      ),
    ),
  );
}

/**
 * Gives a later run's other nodes the letters that they have in the first, so that X is one node in both pictures. A, B and C
 * are the key's replicas in each, unless the runs are about which machines have the copies. Then every machine that the first
 * picture draws keeps its letter.
 * @param {ScenePlay} play @param {ScenePlay} first @returns {ScenePlay}
 */
function withLettersOf(play, first) {
  const isOther = (/** @type {string} */ name) => OTHER_LETTERS.includes(name);
  if (play === first || play.opening.ring) return play;
  const isAboutCopies = first.steps[0]?.lens === "copies" && play.names.indexOf("A") === first.names.indexOf("A");
  const seats = isAboutCopies ? castOf(framesOf(first), first.names, { lens: "copies" }).seats : [];
  const kept = seats.flatMap((it) => it.nodes.map((node) => first.names[node - 1]));
  const free = OTHER_LETTERS.filter((it) => !first.names.includes(it));
  const freeForReplicas = REPLICA_LETTERS.filter((it) => !kept.includes(it));
  const names = play.names.map((name, at) => {
    if (kept.includes(first.names[at]) || (isOther(name) && isOther(first.names[at]))) return first.names[at];
    return (isOther(name) ? free.shift() : isAboutCopies ? freeForReplicas.shift() : name) ?? `n${at + 1}`;
  });
  const rename = (/** @type {string} */ text) =>
    text
      .replace(/\b[A-Z]\b/g, (name) => names[play.names.indexOf(name)] ?? name)
      .replace(/\b[A-Z](, [A-Z])* and [A-Z]\b/g, (list) => {
        const sorted = list.split(/, | and /).sort();
        return list.replace(/[A-Z]/g, () => sorted.shift() ?? "");
      });
  const steps = play.steps.map((it) => ({ ...it, claim: it.claim && rename(it.claim), caption: rename(it.caption) }));
  return { ...play, names, steps };
}

/** @param {ComparedRun} run @param {ComparedRun | undefined} other */
function createSide({ title, detail, result, play }, other) {
  const scene = createScene();
  const show = showSteps(scene, play, { compared: other && framesOf(other.play) });
  const [mark, tone] = [
    () => element("i", { ariaHidden: "true" }),
    { holds: "good", fails: "bad", unknown: "" }[result.status],
  ];
  const heading = element("h3", { title: detail }, mark(), element("b", {}, title), detail && ` ${detail}`);
  const caption = element("p", { className: "scene-caption", tabIndex: 0 });
  const outcome = { holds: "passes", fails: "fails", unknown: "isn't tested" }[result.status];
  const box = element(
    "section",
    { className: "scene-side", ariaLabel: `${title}, which ${outcome}` },
    heading,
    scene.box,
    caption,
  );
  const tab = element("button", { type: "button", className: "scene-tab is-side" }, mark(), title);
  heading.dataset.tone = tab.dataset.tone = tone;
  let shown = -1;
  return {
    box,
    tab,
    caption,
    /** @param {number} index @param {boolean} isAnimated */
    show(index, isAnimated) {
      const { claim, caption: text, frame } = play.steps[index];
      const isRepeated = frame.wires.some((it) => it.is_earlier && it.request !== null);
      const { client_note, badges } = result.steps[index - Number(isRepeated)];
      if (index !== shown) show(index, isAnimated, remarksOn({ ...result.steps[index], client_note, badges }));
      if (index !== shown) caption.replaceChildren(claim ? element("b", {}, `${claim} `) : "", text);
      shown = index;
    },
  };
}

/**
 * Plays one run, or two whose steps come from the same script. A narrow screen shows the last, and has a switch. Each step sends
 * the event `scene-step`.
 * @param {ComparedRun[]} runs @param {HTMLElement[]} tabs The host's own buttons, which follow that switch.
 */
export function createRunPlayer(runs, ...tabs) {
  const sides = runs.map((run) =>
    createSide(
      { ...run, play: withLettersOf(run.play, runs[0].play) },
      runs.find((it) => it !== run),
    ),
  );
  const positions = alignSteps(runs.map((it) => it.result.steps));
  const last = positions.length - 1;
  let [index, timer, isPlaying] = [0, 0, false];

  /** @param {HTMLElement} control @param {keyof typeof ICONS} name */
  const setIcon = (control, name) => {
    control.ariaLabel = control.title = name;
    control.replaceChildren(
      drawn("svg", { viewBox: "0 0 24 24", "aria-hidden": true }, drawn("path", { d: ICONS[name] })),
    );
    return control;
  };
  /** @param {number} wanted @param {boolean} isAnimated */
  const show = (wanted, isAnimated) => {
    clearTimeout(timer);
    index = Math.max(0, Math.min(last, wanted));
    isPlaying &&= index < last;
    for (const [at, side] of sides.entries()) side.show(positions[index][at], isAnimated);
    [position.value, counter.textContent] = [`${index}`, `Step ${index + 1} of ${last + 1}`];
    box.classList.toggle("is-at-end", index === last);
    box.dispatchEvent(new Event("scene-step", { bubbles: true }));
    setIcon(toggle, isPlaying ? "Pause" : "Play");
    const length = sides[sides.length - 1].caption.textContent?.length ?? 0;
    if (isPlaying) timer = window.setTimeout(() => show(index + 1, true), STEP_MS + CHARACTER_MS * length);
  };
  /** @param {number} wanted */
  const seek = (wanted, isAnimated = false) => {
    isPlaying = false;
    show(wanted, isAnimated);
  };
  const play = () => {
    isPlaying = true;
    show(index === last ? 0 : index, true);
  };
  /** @param {(typeof sides)[number]} chosen */
  const choose = (chosen) => {
    for (const side of sides) {
      side.box.classList.toggle("is-chosen", side === chosen);
      [side.tab.ariaPressed, side.caption.ariaLive] = [`${side === chosen}`, side === chosen ? "polite" : "off"];
    }
  };
  for (const side of sides) side.tab.onclick = () => choose(side);
  choose(sides[sides.length - 1]);

  /** @param {keyof typeof ICONS} name @param {() => void} run */
  const control = (name, run, className = "") => setIcon(button("", run, { className }), name);
  const toggle = control("Play", () => (isPlaying ? seek(index) : play()));
  const position = element("input", { type: "range", min: "0", max: `${last}`, ariaLabel: "Position" });
  position.oninput = () => seek(Number(position.value));
  const counter = element("small");
  const controls = div(
    "scene-controls",
    ...sides.map((it) => it.tab),
    control("Previous step", () => seek(index - 1), "scene-previous"),
    toggle,
    control("Next step", () => seek(index + 1, true)),
    control("Skip to the result", () => seek(last)),
    position,
    counter,
    ...tabs,
  );
  const box = element(
    "section",
    { className: "scene-run", ariaLabel: "Playback" },
    div("scene-sides", ...sides.map((it) => it.box)),
    controls,
  );
  box.onkeydown = ({ key, target }) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
    if (step && target !== position) seek(index + step, step > 0);
  };

  return {
    box,
    /** Plays the run. If the user prefers reduced motion, it shows the last step instead. */
    start: () => (matchMedia("(prefers-reduced-motion: reduce)").matches ? seek(last) : play()),
    pause: () => isPlaying && seek(index),
    destroy() {
      clearTimeout(timer);
      box.remove();
    },
  };
}
