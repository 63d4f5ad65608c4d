// A script to work with: its knobs, its player, what its lines did, and its text.

import { call } from "../../core/call.js";
import { hasEngine } from "../../core/capabilities.js";
import { button, div, element, showWhenReady } from "../../core/elements.js";
import { fit } from "../../core/fit.js";
import { coalesced } from "../../core/turns.js";
import { fork } from "./fork.js";
import { knobs } from "./knobs.js";
import { player } from "./player.js";

const MODES = {
  leaderless: "Leaderless (Dynamo)",
  raft: "Raft per partition",
  primary: "Primary and replicas",
};

const ROWS_MAX = 24;

/**
 * The form in which a script is edited. `extras` follow its buttons.
 * @param {string} original @param {(script: string) => unknown} open @param {Children} extras
 */
export const scriptForm = (original, open, ...extras) => {
  const rows = Math.min(original.split("\n").length + 1, ROWS_MAX);
  const text = element("textarea", { value: original, rows, spellcheck: false, wrap: "off" });
  text.setAttribute("autocapitalize", "off");
  text.onkeydown = (event) => {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    open(text.value);
  };
  const run = button("Run", () => open(text.value), { className: "", title: "Ctrl+Enter" });
  const reset = button("Reset", () => open(original));
  const bar = div("kv-controls kv-bar", run, reset, ...extras);
  return { box: div("try", element("label", {}, "Edit the script and run it again", text), bar), text, bar };
};

/** @type {(script: string) => { box: HTMLElement; open(script: string, link?: URLSearchParams): Promise<void> }} */
export const bench = (original) => {
  // The mode that the reader has just chosen, until the script has been rewritten for it.
  let wantedMode;
  let [isTurned, link] = [false, undefined];
  const note = element("span", { className: "note" });
  const { box: editor, text, bar } = scriptForm(original, (script) => open(script), note);
  const [output, refusal] = [div("try-output"), element("div", { role: "alert" })];
  const shown = player();

  const run = coalesced(async () => {
    const [written, mode] = [text.value, wantedMode];
    const edited = isTurned || !!mode;
    wantedMode = undefined;
    [note.textContent, box.ariaBusy] = ["Running…", "true"];
    try {
      const ran = await call("run", { script: written, edited, still: false, mode });
      const unstated = fork.unstated(ran.script ?? written, ran.steps);
      const script = mode ? unstated : written;
      if (written === text.value) text.value = script;
      modes.value = wantedMode ?? ran.scenes[0]?.leaders?.mode ?? "leaderless";
      removed.textContent = ran.ignored?.length ? `Removed because it doesn't apply: ${ran.ignored.join(" ")}` : "";
      // The engine has escaped every text in this.
      output.innerHTML = ran.html;
      refusal.replaceChildren();
      if (script === text.value) dials.show(unstated, ran, !isTurned);
      await shown.open(edited ? unstated : script, ran, link);
      fit(output);
      note.textContent = ran.passed
        ? `trace hash ${ran.trace_hash}`
        : "Some lines did not print their expected results.";
    } catch (refused) {
      refusal.replaceChildren(element("p", { className: "refused" }, refused.message));
      (isTurned ? dials.box : bar).after(refusal);
      note.textContent = "";
    }
    box.ariaBusy = "false";
  });
  const open = (script, from) => {
    [text.value, isTurned, link] = [script, false, from];
    return run();
  };
  const modes = element("select", {}, ...Object.entries(MODES).map(([mode, name]) => new Option(name, mode)));
  modes.onchange = () => {
    wantedMode = modes.value;
    open(text.value);
  };
  const removed = element("span", { className: "kv-aside", ariaLive: "polite" });
  const dials = knobs((script) => {
    [text.value, isTurned, link] = [script, true, undefined];
    run();
  });
  const choice = element("label", {}, "Replication mode ", modes);
  const modeBar = div("kv-controls kv-bar", choice, removed);
  const box = div("bench", modeBar, dials.box, shown.box, output, editor);
  return { box, open };
};

// A page with a sandbox plays its own script, or the one in its link.
export function startSandbox() {
  const room = /** @type {HTMLElement | null} */ (document.querySelector(".sandbox"));
  if (!room || !hasEngine) return;
  const own = room.textContent.trimEnd();
  const { box, open } = bench(own);
  room.replaceChildren(box);
  for (const example of document.querySelectorAll(".player-example pre")) {
    const play = () => {
      open(example.textContent.trim());
      box.scrollIntoView();
    };
    example.after(div("kv-controls kv-bar", button("Play this example", play)));
  }
  const follow = () => {
    const link = new URLSearchParams(location.hash.slice(1));
    return link.has("script") ? open(link.get("script") ?? "", link) : undefined;
  };
  addEventListener("hashchange", follow);
  const opened = follow() ?? open(own);
  showWhenReady(opened);
  // A link from a counterexample is about one moment, so it skips the introduction and the settings.
  if (new URLSearchParams(location.hash.slice(1)).has("line"))
    opened.then(() => requestAnimationFrame(() => box.querySelector(".player")?.scrollIntoView()));
}
