// What the replays of the labs and of the open store share.
import { narrator } from "./narrator/narrator.js";

/**
 * One step of a replay. `place` is its place in the film or the animation.
 * @typedef {{ place: number, caption: string }} ReplayStep
 */

/** A place this far before a frame doesn't include it. */
const BEFORE_UNITS = 0.01;

/** Returns the place at which a line of the script has ended, and the next one hasn't begun. @param {Film} film @param {number} line */
export function placeAfter(film, line) {
  const frame = film.frames.find((it) => it.step?.line > line);
  return frame ? Math.max(0, frame.place - BEFORE_UNITS) : film.length;
}

// Captions closer together than this are one step.
const STEP_UNITS_MIN = 0.005;

/**
 * Divides a run into steps: one for each event that the narrator has a summary for.
 * @param {Film} film
 * @param {{place: number, line: number, result: string}} [answer] The line that the lab asks about.
 * @returns {ReplayStep[]}
 */
export function stepsOf(film, answer) {
  const summarize = narrator.summarizer(film);
  const steps = [{ place: 0, caption: `${narrator.start(film.scene)}.` }];
  /** Retries and gossip repeat themselves, so each script line reports an event once. */
  const reported = new Set();
  for (const frame of film.frames) {
    const [sentence, { event, kind, place, step }] = [summarize(frame), frame];
    if (!sentence) continue;
    const topic = `${step?.line} ${event?.kind === "PeerSeen" ? [event.peer, event.liveness] : sentence}`;
    const isExchange = !frame.story && (kind === "call" || kind === "answer");
    if (reported.has(topic) && !isExchange) continue;
    if (place - steps[steps.length - 1].place < STEP_UNITS_MIN) continue;
    reported.add(topic);
    steps.push({ place, caption: `${sentence}.` });
  }

  // A line that prints statistics has no event of its own, so its result needs a caption.
  if (answer && !film.frames.some((it) => it.step?.line === answer.line && narrator.tellsResult(it)))
    steps.push({ place: answer.place, caption: `${narrator.output(answer.result)}.` });
  return steps.sort((a, b) => a.place - b.place);
}
