// The cluster in the guided tour. The simulator is deterministic, so a longer script repeats the earlier part of the run,
// and only the new part is played.

import { call } from "../../core/call.js";
import { showSteps } from "../../picture/scene/run.js";
import { createScene } from "../../picture/scene/scene.js";

/**
 * Returns a function that runs a script, and returns the request of its last line. It plays that line if `isPlayed`, and
 * otherwise shows the end of the run. `finished` resolves when the picture shows the end.
 * @param {Element} box
 * @returns {(lines: string[], isPlayed: boolean) => Promise<{ request: SceneRequest | undefined, finished: Promise<void> }>}
 */
export function createTourCluster(box) {
  const scene = createScene();
  return async (lines, isPlayed) => {
    // The client's reply comes before the last copy of a write arrives, so a step lets a moment pass.
    const script = [...lines, "run 20ms"].join("\n");
    const steps = [{ first_line: lines.length + (isPlayed ? 0 : 1), caption: "" }];
    const play = await call("scenes", { script, key: "cart", lens: "count", steps });
    if (!scene.box.isConnected) box.replaceChildren(scene.box);
    const finished = showSteps(scene, play)(0, isPlayed);
    return { request: play.steps[0].frame.requests.at(-1), finished };
  };
}
