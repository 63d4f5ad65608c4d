// One lab. The reader chooses an answer under a still picture, watches the run in the same place, and then reads why.

import { call } from "../core/call.js";
import { hasEngine } from "../core/capabilities.js";
import { button, element, isRendered, pageLoaded } from "../core/elements.js";
import { fit } from "../core/fit.js";
import { words } from "../picture/narrator/words.js";
import { fork } from "../picture/player/fork.js";
import { clusterAnimation, clusterStill, settingOf } from "./cluster.js";
import { createEditor } from "./editor.js";
import { placementAnimation, placementStill } from "./placement.js";
import { createPlayer } from "./player.js";
import { createPrediction } from "./prediction.js";
import { scrollIntoViewTogether } from "./scroll.js";

/** Returns the index of the cluster on which a run's focused line ran. @param {Ran} ran */
function focusedScene({ scenes, focus }) {
  const index = scenes.findIndex((scene) => scene.frames.some((frame) => frame.line === focus?.line));
  return index < 0 ? scenes.length - 1 : index;
}

/** Names each cluster by the settings in which the clusters differ. @param {Scene[]} scenes */
function sceneNames(scenes) {
  return scenes.map(({ settings }, index) => {
    const differs = (/** @type {string} */ name) => scenes.some((other) => other.settings[name] !== settings[name]);
    const [name] = Object.keys(settings).filter(differs);
    return name ? `Run ${index + 1}: ${name}=${settings[name]}` : `Run ${index + 1} of ${scenes.length}`;
  });
}

/** @param {HTMLElement} lab @param {number} number The lab's position on the page. */
export function createLab(lab, number) {
  const part = (/** @type {string} */ selector) => /** @type {HTMLDetailsElement} */ (lab.querySelector(selector));
  const [resultFold, scriptFold, transcript] = [".lab-run", ".lab-script", ".lab-transcript"].map(part);
  const original = (lab.dataset.script ?? "").trimEnd();
  const focus = lab.dataset.ask ?? "";
  /** @type {LabOpening | undefined} */
  const opening = lab.dataset.opening ? JSON.parse(lab.dataset.opening) : undefined;

  /** The script that is playing, and the faults that the reader has injected into it. */
  let current = /** @type {{script: string, ran: Ran, scene: number, faults: Change[]} | undefined} */ (undefined);
  let originalRun = /** @type {Promise<Ran> | undefined} */ (undefined);
  let [isRevealed, hasStill, isPrinting] = [false, false, false];
  /** Counts the reader's actions, so that a slow run can't replace the result of a later one. */
  let action = 0;

  const runOriginal = () => {
    originalRun ??= call("run", { script: original, still: false, focus });
    originalRun.catch(() => {
      originalRun = undefined;
    });
    return originalRun;
  };

  const showStill = () => {
    hasStill = true;
    if (opening?.subject === "placement") player.showStill(placementStill(opening.placement));
    else if (opening) player.showStill(clusterStill(opening));
  };

  /** @param {Ran} ran @param {number} scene @param {number} [startLine] */
  const animationOf = (ran, scene, startLine) => {
    const isFocused = scene === focusedScene(ran);
    const asked = ran.steps.find((step) => step.line === ran.focus?.line);
    if (isFocused && ran.focus?.placement) return placementAnimation(ran.focus.placement, asked?.result);
    // One node without a crash has nothing to show on its disk.
    const isPlain =
      opening?.subject === "cluster" && ran.scenes[scene].nodes.length === 1 && !ran.scenes[scene].leaders;
    const lens = opening?.lens ?? (isPlain ? "count" : undefined);
    // The opening and the right choice describe only the run that the question is about.
    const isAsked = isFocused && current?.script === original;
    const result = isAsked && ran === current?.ran ? prediction.result : undefined;
    const setting = isAsked && opening ? settingOf(opening) : undefined;
    const options = { startLine, lens, hasAnswer: isFocused && focus !== "", result, setting };
    return clusterAnimation(ran, scene, options, injectFault);
  };

  /** @param {string} script @param {Ran} ran @param {number} scene @param {boolean} shouldPlay */
  const showRun = (script, ran, scene, shouldPlay) => {
    current = { script, ran, scene, faults: [] };
    player.setStatus();
    if (scene < 0) return player.showStill({ box: element("div"), caption: "This script doesn't start a cluster." });
    const isOpened = script === original && scene === focusedScene(ran) && opening?.subject !== "placement";
    player.offerRuns(sceneNames(ran.scenes), scene, (chosen) => showRun(script, ran, chosen, true));
    player.open(animationOf(ran, scene, isOpened ? opening?.line : undefined), shouldPlay ? "play" : "answer");
  };

  /** @type {LabFaultHandler} */
  const injectFault = async (line, at, summary) => {
    if (!current) return;
    const [base, own] = [current, ++action];
    const rounded = fork.rounded(base.ran.scenes[base.scene], at);
    // A later fault belongs to a future that this one replaces.
    const faults = [...base.faults.filter((it) => it.at <= rounded), { at: rounded, line }];
    const undo = button("Undo", () => {
      action += 1;
      showRun(base.script, base.ran, base.scene, false);
      player.focus();
    });
    try {
      const { ran, table } = await fork.run(base.script, base.ran, base.scene, faults, focus);
      if (own !== action) return;
      base.faults = faults;
      player.open(animationOf(ran, base.scene), { at });
      const [before, after] = [base.ran, ran].map((it) => it.focus?.result);
      const outcome = [
        ` The result is ${after === before ? "still" : "now"} `,
        element("samp", {}, words.result(after ?? "")),
        ".",
      ];
      const differences = element("details", {}, element("summary", {}, "Compare with the original run"), table);
      player.setStatus(element("p", {}, summary, ...(focus ? outcome : [])), undo, differences);
    } catch (error) {
      if (own === action) player.setStatus(errorMessage(error), undo);
    }
  };

  /** @param {unknown} error */
  const errorMessage = (error) => element("p", { className: "refused" }, /** @type {Error} */ (error).message);

  const editor = createEditor(original, focus, transcript, (script, ran) => {
    action += 1;
    showRun(script, ran, focusedScene(ran), true);
    const isChanged = script !== original;
    if (isChanged) player.setStatus(element("p", {}, "This is your changed script."), button("Reset", editor.reset));
  });

  /** Runs the lab and shows the run. @param {boolean} shouldPlay */
  const start = async (shouldPlay) => {
    const own = ++action;
    lab.ariaBusy = "true";
    player.showWaiting();
    try {
      const ran = await runOriginal();
      if (own !== action) return;
      // The reader may have asked for the explanation while the engine was starting.
      showRun(original, ran, focusedScene(ran), shouldPlay && prediction.isWatching());
      editor.showOriginal(ran);
      if (focusedScene(ran) < 0) explain();
    } catch (error) {
      if (own !== action) return;
      showStill();
      const retry = button("Try again", () => start(true));
      player.setStatus(errorMessage(error), retry);
      explain();
    } finally {
      lab.ariaBusy = "false";
    }
  };

  /** What to do when the lab next becomes visible. */
  let whenVisible = /** @type {(() => void) | undefined} */ (undefined);

  /** @param {boolean} isNew False for a prediction from an earlier visit, which is shown without playing. */
  const reveal = (isNew) => {
    [isRevealed, resultFold.open] = [true, !isNew];
    lab.classList.add("is-revealed");
    // Without a prediction or an explanation, the answer to the question is in the transcript.
    if (!focus && !lab.querySelector(".lab-explanation")) transcript.open = true;
    if (hasEngine) {
      player.showControls();
      scriptFold.querySelector("summary")?.replaceChildren("Script and settings");
      scriptFold.append(editor.box);
      if (isNew || player.isVisible()) start(isNew);
      else whenVisible = () => start(false);
    }
    if (isNew && hasEngine) scrollIntoViewTogether(player.box, prediction.box, player.box);
    else explain();
  };

  /** Ends the watching, and brings the verdict and its explanation into view. */
  const explain = () => {
    if (!prediction.isWatching()) return;
    const verdict = prediction.showVerdict();
    resultFold.open = true;
    if (isRendered(lab))
      scrollIntoViewTogether(player.box, lab.querySelector(".lab-explanation > *") ?? prediction.box, verdict);
  };

  const conceal = () => {
    action += 1;
    [isRevealed, resultFold.open, current, whenVisible] = [false, false, undefined, undefined];
    lab.classList.remove("is-revealed");
    scriptFold.querySelector("summary")?.replaceChildren("Script");
    editor.box.remove();
    showStill();
    player.hideControls();
  };

  const player = createPlayer(() => {
    if (!hasStill && !current) showStill();
    // The run is ready by the time the reader has answered. If it fails, it is tried again then.
    if (hasEngine) pageLoaded.then(runOriginal).catch(() => {});
    whenVisible?.();
    whenVisible = undefined;
  }, explain);
  const hasServices = opening?.subject === "cluster" && opening.services.length > 0;
  player.box.dataset.subject = hasServices ? "services" : (opening?.subject ?? "cluster");
  // The nodes that aren't replicas need a second row.
  if (opening && opening.subject !== "placement") player.box.dataset.rows = opening.scene.nodes.length > 3 ? "2" : "1";
  lab.querySelector(".lab-title")?.after(player.box, player.status);
  lab.classList.add("is-enhanced");

  const skipToAnswer = () => {
    explain();
    player.showAnswer();
  };
  const prediction = createPrediction(lab, number, { watch: reveal, explain: skipToAnswer, retry: conceal });

  resultFold.addEventListener("toggle", () => {
    // A search in the page can open the fold.
    if (!resultFold.open || isPrinting) return;
    if (!isRevealed) prediction.skip();
    if (prediction.isWatching()) skipToAnswer();
  });
  transcript.addEventListener("toggle", () => transcript.open && fit(transcript));

  // On paper, the result and the transcript are unfolded. The transcript has the script's lines.
  /** @type {HTMLDetailsElement[]} */
  let openedForPrint = [];
  addEventListener("beforeprint", () => {
    isPrinting = true;
    openedForPrint.push(...[resultFold, transcript].filter((fold) => !fold.open));
    for (const fold of openedForPrint) fold.open = true;
  });
  addEventListener("afterprint", () => {
    for (const fold of openedForPrint) fold.open = false;
    [isPrinting, openedForPrint] = [false, []];
  });

  return { path: lab.dataset.path ?? "", restore: prediction.restore };
}
