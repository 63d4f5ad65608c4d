// The cluster in the guided tour. The simulator is deterministic, so a longer script repeats the earlier part of the run,
// and only the new part is played.

import { call } from "../../core/call.js";
import { stage } from "../../picture/cluster-drawings.js";
import { createFilm } from "../../picture/player/film.js";

const PLACES_PER_SECOND = 2.2;
const FRAME_MS_MAX = 200;

/**
 * Returns a function that runs a script, and returns the result of its last line. It plays that line if `isPlayed`, and
 * otherwise shows the end of the run. `finished` resolves when the picture shows the end.
 * @param {Element} box
 * @returns {(lines: string[], isPlayed: boolean) => Promise<{ result: Step["result"], finished: Promise<void> }>}
 */
export function createTourCluster(box) {
  const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
  return async (lines, isPlayed) => {
    const ran = await call("run", { script: lines.join("\n"), edited: true, still: false });
    const film = createFilm(ran.scenes[0], ran.steps, false);
    const view = stage(film, () => {});
    // The text beside the picture says everything that it shows, and the tour decides which nodes crash.
    view.box.inert = true;
    const lastLine = film.frames.find(({ kind, line }) => kind === "line" && line === lines.length);
    let place = isPlayed && !reducedMotion.matches ? (lastLine?.place ?? 0) : film.length;
    view.show(film.momentAt(place), 0);
    box.replaceChildren(view.box);

    /** @type {Promise<void>} */
    const finished = new Promise((resolve) => {
      let previousMs = performance.now();
      const advance = () => {
        if (place >= film.length || !view.box.isConnected) return resolve();
        const nowMs = performance.now();
        place = Math.min(place + (Math.min(nowMs - previousMs, FRAME_MS_MAX) / 1000) * PLACES_PER_SECOND, film.length);
        previousMs = nowMs;
        view.show(film.momentAt(place), 0);
        requestAnimationFrame(advance);
      };
      advance();
    });
    return { result: ran.steps.at(-1)?.result, finished };
  };
}
