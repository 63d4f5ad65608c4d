// The learner's place in each unit of a lesson. Under `kvorum learn`, a place is an item of their work, which the terminal
// shares. The static site keeps one place per lesson in local storage. A place that can't be read or saved only makes a unit
// start at its first step.
import { readPosition, writePosition } from "../core/preferences.js";
import { kvorum } from "../kvorum.js";

/** @typedef {import("../core/preferences.js").ReadingPosition} ReadingPosition */

const PREFIX = "place/";

/** @param {number} lesson */
export function createPlaces(lesson) {
  /** `cli/src/study/path/bookmarks.rs` has the same type. @type {Record<string, ReadingPosition | undefined>} */
  let stored = {};
  const inTurn = kvorum.queue();

  /** Saves a place, and keeps the fields that only the terminal uses. @param {string} key @param {object} [place] */
  const save = async (key, place) => {
    for (;;) {
      const expected = stored[key];
      const value = /** @type {ReadingPosition | undefined} */ (place && { ...expected, ...place });
      const { is_saved, found } = await kvorum.post("/api/internal/work/swap", { key, expected, value });
      stored[key] = is_saved ? value : (found ?? undefined);
      if (is_saved) return;
    }
  };

  return {
    /** Reads the places that the terminal or another tab has saved. */
    load: () =>
      inTurn(async () => {
        stored = (await kvorum.post("/api/internal/work/read", { prefix: PREFIX })).items;
      }).catch(() => {}),
    /** Earlier releases used local storage under `kvorum learn` too. @param {string} unit */
    get: (unit) => stored[PREFIX + unit] ?? readPosition(lesson),
    /** @param {string} unit @param {ReadingPosition | undefined} position */
    set(unit, position) {
      writePosition(lesson, kvorum.live ? undefined : position);
      const place = position && { ...position, at_ms: Date.now() };
      if (kvorum.live) inTurn(() => save(PREFIX + unit, place)).catch(() => {});
    },
  };
}
