// The learner's place in each unit and puzzle. A place that can't be read or saved makes it start from its beginning.
import { progress } from "./progress.js";
import { queue } from "./turns.js";

/**
 * A unit's step and the challenges that wait for their explanation, or a puzzle's moves and hints.
 * `cli/src/study/path/bookmarks.rs` and `cli/src/study/challenge/puzzle.rs` store the same fields.
 * @typedef {{ anchor: string, taught?: string[], moves?: string[], hints?: number }} Place
 */

const PREFIX = "place/";

/** @type {WorkItems} */
let stored = {};
const inTurn = queue();

/** Saves a place, and keeps the fields that only the terminal uses. @param {string} key @param {Place} place */
async function save(key, place) {
  for (;;) {
    const expected = stored[key];
    // An import keeps the later place, so this one must come after one from a fast clock.
    const at_ms = Math.max(Date.now(), (expected?.at_ms ?? 0) + 1);
    const { isSaved, found } = await progress.swap(key, expected, { ...(place.anchor && expected), ...place, at_ms });
    stored[key] = found;
    if (isSaved) return;
  }
}

export const places = {
  /** Reads the places, which the terminal, an import or another tab may have changed. */
  load: () =>
    inTurn(async () => {
      stored = await progress.read(PREFIX);
    }).catch(() => {}),
  /** @param {string} name A unit's ID, or a puzzle's anchor. @returns {Place | undefined} */
  get: (name) => stored[PREFIX + name],
  /**
   * A place without an anchor is the beginning. Unlike a missing one, it keeps an import from bringing back an earlier place.
   * @param {string} name @param {Place} place
   */
  set: (name, place = { anchor: "" }) => inTurn(() => save(PREFIX + name, place)).catch(() => {}),
};
