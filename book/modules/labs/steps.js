// Divides a run into the steps of a lab: one for each event that the narrator has a summary for.
import { narrator } from "../picture/narrator/narrator.js";

// Captions closer together than this are one step.
const STEP_UNITS_MIN = 0.005;

/**
 * @param {Film} film
 * @param {{place: number, line: number, result: string} | undefined} answer The line that the lab asks about.
 * @returns {import("../picture/replay.js").ReplayStep[]}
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
