// A script to work with: its knobs, its player, what its lines did, and its text.
"use strict";

(({ element, div, button, ask, coalesced, player, knobs, fork }) => {
  const MODES = {
    leaderless: "Leaderless (Dynamo)",
    raft: "Raft per partition",
    primary: "Primary and replicas",
  };

  const ROWS_MAX = 24;

  window.kvorum.scriptForm = (original, open, ...extras) => {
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

  window.kvorum.bench = (original) => {
    // The mode that the reader has just chosen, until the script has been rewritten for it.
    let wantedMode;
    let [isTurned, link] = [false, undefined];
    const note = element("span", { className: "note" });
    const { box: editor, text, bar } = window.kvorum.scriptForm(original, (script) => open(script), note);
    const [output, refusal] = [div("try-output"), element("div", { role: "alert" })];
    const shown = player();

    const run = coalesced(async () => {
      const [written, mode] = [text.value, wantedMode];
      const edited = isTurned || !!mode;
      wantedMode = undefined;
      [note.textContent, box.ariaBusy] = ["Running…", "true"];
      try {
        const ran = await ask("run", { script: written, edited, still: false, mode });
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
        window.kvorum.fit(output);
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
})(window.kvorum);

// A page with a sandbox plays its own script, or the one in its link.
(({ div, button, hasEngine, bench, showWhenReady }) => {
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
})(window.kvorum);
