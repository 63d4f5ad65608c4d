// What the replays of the labs and of the open store share.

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
