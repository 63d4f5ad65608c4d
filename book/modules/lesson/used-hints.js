// The questions whose hint the learner has seen today and not yet answered. A reload must not make such an answer unaided.
import { readPreference, writePreference } from "../core/preferences.js";

/** Its value is a date, followed by the questions' IDs. */
const KEY = "kvorum-used-hints";

const today = () => new Date().toLocaleDateString("sv");
const readIds = () => {
  const [date, ...ids] = readPreference(KEY)?.split(" ") ?? [];
  return date === today() ? ids : [];
};

/** @param {string} id */
export const isHintUsed = (id) => readIds().includes(id);

/** @param {string} id @param {boolean} isUsed */
export function setHintUsed(id, isUsed) {
  const ids = [...readIds().filter((it) => it !== id), ...(isUsed ? [id] : [])];
  writePreference(KEY, ids.length > 0 ? [today(), ...ids].join(" ") : null);
}
