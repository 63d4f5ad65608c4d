// Where the learner is on the two-hour path, which has its own counts and its own ending.
import { readPreference, writePreference } from "../core/preferences.js";

/** The IDs of the two-hour path's units, while the learner is on it. A unit's bar appears before the plan has downloaded. */
const UNITS_KEY = "kvorum-short-path";

/** Returns whether the two-hour path has a unit or its run-through left. After that, Continue opens the other units. @param {StudyPath} path */
export const hasShortPathLeft = ({ units, today, is_short }) =>
  units.some((unit) => unit.is_short && !unit.is_done) ||
  (is_short &&
    units.some((unit) => unit.is_short && unit.is_today) &&
    today.some((task) => task.kind === "run_through" && !task.is_done));

/** Returns whether the home page shows the two-hour path's ending. @param {StudyPath} path */
export const hasEndedShortPath = (path) =>
  path.is_short && !hasShortPathLeft(path) && path.minutes_left > 0 && path.is_day_done;

/** Returns whether the learner chose the two-hour path, and hasn't gone on to the other units since. @param {StudyPath} path */
export const isOnShortPath = (path) =>
  path.is_short && (hasShortPathLeft(path) || path.units.every((unit) => unit.is_short || !unit.is_done));

/** @param {StudyPath} path */
export function describeLearned(path) {
  if (!isOnShortPath(path)) return `${path.learned} of ${path.units.length} units learned`;
  const units = path.units.filter((unit) => unit.is_short);
  return `${units.filter((unit) => unit.state === "learned").length} of ${units.length} units learned`;
}

/** @param {StudyPath} path */
export function rememberShortPath(path) {
  const ids = path.units.flatMap((unit) => (unit.is_short ? unit.id : []));
  writePreference(UNITS_KEY, isOnShortPath(path) ? ids.join(" ") : null);
}

/** @param {UnitOutline} unit */
export function describeUnitPlace({ id, number, count }) {
  const ids = readPreference(UNITS_KEY)?.split(" ") ?? [];
  return ids.includes(id) ? `Two-hour path: ${ids.indexOf(id) + 1} of ${ids.length}` : `Unit ${number} of ${count}`;
}
