// Plays a replay on a scene, beside the calls that each step made to the learner's code.

import { div, element, prose } from "../../../core/elements.js";
import { load } from "../../../core/files.js";
import { showSteps } from "../../../picture/scene/run.js";
import { createScene } from "../../../picture/scene/scene.js";
import { iconButton, loadStyles } from "../../../whiteboard/controls.js";
import { createPlayback } from "../../../whiteboard/playback.js";

/** @param {ReplayStep["calls"]} calls */
function describeCalls({ summary, shown, printed }) {
  const items = shown.map(({ code, result, is_wrong }) =>
    element(
      "li",
      { className: is_wrong ? "is-wrong" : "" },
      element("code", {}, code),
      result ? element("samp", {}, ` → ${result}`) : "",
    ),
  );
  return [
    element("p", { className: "note" }, summary),
    element("ol", {}, ...items),
    ...(printed.length > 0 ? [element("p", { className: "note" }, "Your code printed:")] : []),
    ...(printed.length > 0 ? [element("pre", {}, printed.join("\n"))] : []),
  ];
}

/** @param {CodeReplay} told */
function describeCause({ headline, remark }) {
  const cause = headline ?? remark;
  return cause ? element("p", { className: "cause" }, ...(headline ? [cause] : prose(cause))) : "";
}

/** Plays a replay in a dialog. @type {(told: CodeReplay) => Promise<void>} */
export async function play(told) {
  const { steps } = told.scenes;
  if (steps.length === 0) return;
  await Promise.all([loadStyles(), load("modules/pages/exercises/replay/replay.css")]);
  const scene = createScene();
  const show = showSteps(scene, told.scenes);

  const calls = element("section", { className: "replay-calls", ariaLabel: "Calls to your code", tabIndex: 0 });
  const labels = { title: told.title, verdict: told.conclusion, tone: told.ends_well ? "neutral" : "bad", why: "" };
  /** @type {() => void} */
  const close = () => dialog.close();
  const playback = createPlayback(labels, steps.length, close, (index, isAnimated) => {
    const [{ claim, caption }, step] = [steps[index], told.replay[index]];
    calls.replaceChildren(index === steps.length - 1 ? describeCause(told) : "", ...describeCalls(step.calls));
    calls.scrollTop = 0;
    show(index, isAnimated, { isWrong: step.kind === "violation" });
    return { claim: claim ?? "", caption, time: "", move() {} };
  });
  // A step that moves on by itself would take the calls away from a learner who is reading them.
  calls.onpointerdown = calls.onfocus = calls.onwheel = playback.pause;

  const stage = element(
    "section",
    { className: "open-store shows-run" },
    div("os-run", scene.box),
    div("os-bottom", playback.box),
  );
  const header = element(
    "header",
    { className: "whiteboard" },
    element("h2", {}, told.title),
    element("p", { className: "replay-parts" }, `Your code: ${told.own_parts.join(", ")}`),
    iconButton("close", "Close the replay", close),
  );
  const dialog = element(
    "dialog",
    { className: "code-replay", ariaLabel: `Replay: ${told.title}` },
    header,
    div("whiteboard os-alone", stage),
    calls,
  );
  const listeners = new AbortController();
  addEventListener("hashchange", close, { signal: listeners.signal });
  dialog.onclose = () => {
    listeners.abort();
    playback.destroy();
    dialog.remove();
  };
  // The page's shortcuts must not take the arrow keys.
  dialog.onkeydown = (event) => event.stopPropagation();
  document.body.append(dialog);
  dialog.showModal();
  playback.start();
  playback.focus();
}
