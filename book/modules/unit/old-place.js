// Earlier releases kept one place per lesson in local storage, as a step's anchor and those of the taught challenges.
import { places } from "../core/places.js";
import { readPreference, writePreference } from "../core/preferences.js";

/** @param {number} lesson */
const keyOf = (lesson) => `kvorum-lesson-${lesson}`;

/** @param {number} lesson */
export const removeOldPlace = (lesson) => writePreference(keyOf(lesson), null);

/**
 * Moves a lesson's place to its unit, unless that has a place already.
 * @param {number} lesson @param {(anchor: string) => string | undefined} unitOf Returns the ID of a step's unit.
 */
export async function convertOldPlace(lesson, unitOf) {
  const [anchor, ...taught] = readPreference(keyOf(lesson))?.split(" ") ?? [];
  const unit = anchor && unitOf(anchor);
  if (!unit) return;
  if (!places.get(unit)) await places.set(unit, { anchor, taught });
  // The original goes only after the store has its successor.
  await places.load();
  if (places.get(unit)) removeOldPlace(lesson);
}
