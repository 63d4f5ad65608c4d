// The cluster on the home page. Every request and crash adds lines to one script, which the engine then runs again.
// The simulator is deterministic, so the earlier part of the run stays the same and only the new part is played.
"use strict";

(({ button, ask, film, stage, coalesced }) => {
  const NODES = [1, 2, 3];
  const CLUSTER = "cluster nodes=3 replication=3 read=2 write=2 conflict=lww digests=off seed=7";
  const VALUES = ["eggs", "tea", "rice", "jam", "milk"];
  // The script starts over after this many lines, so that each run stays quick.
  const SCRIPT_LINES_MAX = 40;
  const PLACES_PER_SECOND = 1.8;
  const FRAME_MS_MAX = 200;
  const calm = matchMedia("(prefers-reduced-motion: reduce)");

  /** Explains what the engine returned. @param {number[]} down @param {Step[]} steps A write and a read. */
  const explanation = (down, steps) => {
    if (down.length === 0) return "Three nodes each store a copy of a shopping cart. Click a node to crash it.";
    const names = `${new Intl.ListFormat("en").format(down.map((node) => `n${node}`))} ${down.length > 1 ? "are" : "is"} down`;
    return steps.every((step) => !step.printed.startsWith("error"))
      ? `${names}, but reads and writes still succeed, because two of three replicas are a quorum. Crash another node.`
      : `${names}. Without a quorum of two replicas, requests fail. Click a crashed node to restart it.`;
  };

  window.kvorum.homeCluster = (box) => {
    /** @type {Set<number>} */
    const down = new Set();
    /** @type {string[]} */
    let lines = [];
    /** The crashes and restarts that aren't in the script yet. @type {string[]} */
    const faults = [];
    /** @type {{whole: Film, view: View, place: number} | undefined} */
    let playing;
    let [rounds, frame, lastMs, isPaused, isVisible] = [0, 0, 0, false, true];
    const caption = /** @type {HTMLElement} */ (box.querySelector(".home-caption"));
    caption.ariaLive = "polite";
    /** @param {string} text */
    const say = (text) => {
      if (caption.textContent !== text) caption.textContent = text;
    };

    /** @param {number} nowMs */
    const tick = (nowMs) => {
      if (!playing || !box.isConnected) return;
      playing.place += (Math.min(nowMs - (lastMs || nowMs), FRAME_MS_MAX) / 1000) * PLACES_PER_SECOND;
      lastMs = nowMs;
      playing.view.show(playing.whole.momentAt(Math.min(playing.place, playing.whole.length)), 0);
      if (playing.place < playing.whole.length) frame = requestAnimationFrame(tick);
      else nextRound();
    };
    const resume = () => {
      cancelAnimationFrame(frame);
      lastMs = 0;
      if (!isPaused && !calm.matches && isVisible) frame = requestAnimationFrame(tick);
    };

    const nextRound = coalesced(async () => {
      cancelAnimationFrame(frame);
      const crashed = NODES.filter((node) => down.has(node));
      const changes = faults.splice(0);
      if (lines.length === 0 || lines.length > SCRIPT_LINES_MAX)
        lines = [CLUSTER, "put cart milk write=3", ...crashed.map((node) => `kill n${node}`)];
      else lines.push(...changes);
      const up = NODES.filter((node) => !down.has(node));
      const via = `via n${up[rounds % up.length] ?? 1}`;
      lines.push(`put cart ${VALUES[rounds % VALUES.length]} ${via}`, `get cart ${via}`);
      rounds += 1;
      try {
        const ran = await ask("run", { script: lines.join("\n"), edited: true, still: false });
        const whole = film(ran.scenes[0], ran.steps, false);
        const start = whole.frames.find(({ kind, line }) => kind === "line" && line === lines.length - 1)?.place ?? 0;
        const view = stage(whole, ({ node }) => node && toggle(node));
        playing = { whole, view, place: isPaused || calm.matches ? whole.length : start };
        view.show(whole.momentAt(playing.place), 0);
        const focused = document.activeElement?.closest(".home-cluster .node")?.querySelector("b")?.textContent;
        box.querySelector(".stage")?.replaceWith(view.box);
        for (const name of view.box.querySelectorAll(".node b"))
          if (name.textContent === focused) name.parentElement?.focus({ preventScroll: true });
        say(explanation(crashed, ran.steps.slice(-2)));
        resume();
      } catch (error) {
        say(error.message);
      }
    });

    /** @param {number[]} nodes */
    const toggle = (...nodes) => {
      for (const node of nodes) {
        faults.push(`${down.has(node) ? "restart" : "kill"} n${node}`);
        if (!down.delete(node)) down.add(node);
      }
      breaker.textContent = down.size > 1 ? "Restart the nodes" : "Crash a node";
      nextRound();
    };
    const breaker = button("Crash a node", () =>
      down.size > 1 ? toggle(...down) : toggle(NODES.findLast((node) => !down.has(node)) ?? 1),
    );
    const pause = button("Pause", () => {
      isPaused = !isPaused;
      pause.textContent = isPaused ? "Play" : "Pause";
      resume();
    });
    pause.hidden = calm.matches;
    box.querySelector(".kv-bar")?.append(breaker, pause);
    // A click on the still picture takes effect as soon as the engine has loaded.
    for (const [at, node] of box.querySelectorAll(".still-node").entries())
      node.addEventListener("click", () => toggle(NODES[at]));

    new IntersectionObserver((entries) => {
      isVisible = entries[entries.length - 1].isIntersecting;
      resume();
    }).observe(box);
    nextRound();
  };
})(window.kvorum);
