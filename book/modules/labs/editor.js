// The fold in which a reader changes a lab: its settings as sliders, and its script.

import { call } from "../core/call.js";
import { div, element } from "../core/elements.js";
import { fit } from "../core/fit.js";
import { coalesced } from "../core/turns.js";
import { scriptForm } from "../picture/player/bench.js";
import { fork } from "../picture/player/fork.js";
import { knobs } from "../picture/player/knobs.js";

/**
 * @param {string} original
 * @param {string} focus The label of the line that the lab asks about.
 * @param {HTMLElement} transcript The fold whose steps are replaced after each run.
 * @param {(script: string, ran: Ran) => void} onRun
 */
export function createEditor(original, focus, transcript, onRun) {
  const result = element("p", { className: "result", ariaLive: "polite" });
  const [note, problem] = [element("span", { className: "note" }), element("div", { role: "alert" })];
  const link = element("a", {}, "Open in the full player");
  const { box: form, text, bar } = scriptForm(original, (script) => open(script, false), link, note);
  let isFromSlider = false;

  /** Shows a run everywhere but in the picture. @param {string} script @param {Ran} ran */
  const show = (script, ran) => {
    const unstated = fork.unstated(script, ran.steps);
    if (script === text.value) sliders.show(unstated, ran, !isFromSlider);
    const step = focus && ran.steps.find((it) => it.line === ran.focus?.line);
    result.replaceChildren(...(step ? [`${step.source} → `, element("b", {}, ran.focus?.result ?? "")] : []));
    note.textContent = `trace hash ${ran.trace_hash}`;
    link.href = `play.html#${new URLSearchParams({ script: script === original ? script : unstated })}`;
    problem.replaceChildren();
    // The engine has escaped every text in this HTML. A diagram of the original run doesn't describe a changed one.
    /** @type {HTMLElement} */ (transcript.querySelector(".steps")).outerHTML = ran.html;
    transcript.classList.toggle("is-changed", script !== original);
    fit(transcript);
  };

  const run = coalesced(async () => {
    const script = text.value;
    note.textContent = "Running…";
    try {
      const ran = await call("run", { script, edited: script !== original, still: false, focus });
      show(script, ran);
      onRun(script, ran);
    } catch (error) {
      note.textContent = "";
      problem.replaceChildren(element("p", { className: "refused" }, /** @type {Error} */ (error).message));
      (isFromSlider ? sliders.box : bar).after(problem);
    }
  });
  /** @param {string} script @param {boolean} isSlider */
  const open = (script, isSlider) => {
    [text.value, isFromSlider] = [script, isSlider];
    run();
  };
  const reset = () => open(original, false);
  const sliders = knobs((script) => open(script, true));
  return {
    box: div("bench", sliders.box, result, form),
    reset,
    /** @param {Ran} ran */
    showOriginal(ran) {
      [text.value, isFromSlider] = [original, false];
      show(original, ran);
    },
  };
}
