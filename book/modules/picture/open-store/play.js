// Plays a recorded run on a store's picture.

import { createPlayback } from "../../whiteboard/playback.js";
import { words } from "../narrator/words.js";
import { record } from "./calls.js";
import { chaptersOf } from "./chapters.js";
import { readRecording } from "./recording.js";
import { wholeStoryOf } from "./story.js";

const OUTCOMES = {
  held: ["A passing run", "This run meets the requirement.", "good"],
  fell: ["Counterexample", "The requirement fails.", "bad"],
  untested: ["Not tested", "The requirement isn't tested.", "warning"],
};

/** @param {RequirementResult} result @param {{ id: string, title: string }} requirement */
export async function recordRequirement(result, { id, title }) {
  const recording = readRecording(result.script, await record(result.script), result.key);
  const [kind, verdict, tone] = OUTCOMES[result.status];
  return {
    recording,
    steps: result.steps.length > 0 ? chaptersOf(recording, result.steps, id) : wholeStoryOf(recording),
    labels: { title: `${kind}: ${title}`, verdict, tone, why: result.status === "held" ? "" : result.summary },
  };
}

/**
 * @param {ReturnType<typeof import("./picture.js").createStorePicture>} picture @param {PicturedStore | undefined} store
 * @param {{ recording: StoreRecording, steps: StoreStep[], labels?: PlaybackLabels }} run @param {() => void} onClose
 */
export function playOnPicture(picture, store, run, onClose) {
  const { steps, labels } = run;
  /** @param {string} text */
  const named = (text) => text.replace(/\bn(\d+)\b/g, (name, node) => store?.node_names[node - 1] ?? name);
  return createPlayback(labels && { ...labels, why: named(labels.why) }, steps.length, onClose, (index) => {
    const step = steps[index];
    const recording = step.recording ?? run.recording;
    // The verdict gives the cause, so the last caption needn't.
    const caption =
      (labels?.why && index === steps.length - 1 && step.caption.replace(labels.why, "").trim()) || step.caption;
    const isAllowedFailure = labels?.tone === "good" && step.trips.some((it) => it.tone === "error");
    return {
      move: picture.show(recording, step, store),
      caption: named(isAllowedFailure ? `${caption} This check doesn't require every attempt to succeed.` : caption),
      // A chapter's time is scaled down, so its caption says how much passes.
      time: step.isChapter ? "" : words.time(recording.film.momentAt(step.place).at),
      href: recording.linkTo(step.place),
    };
  });
}
