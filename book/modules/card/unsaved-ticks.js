// Keeps the ticks of the open card in this tab until they are saved, so that a reload doesn't ask a question whose points were shown.

const KEY = "kvorum-card-ticks";

/** @typedef {{ ticked: number[], elapsedMs: number }} UnsavedTicks */

/** @param {string} id */
const stampOf = (id) => `${id} ${new Date().toDateString()}`;

/** @param {string} id A card's ID. @returns {UnsavedTicks | undefined} */
export function readTicks(id) {
  try {
    return JSON.parse(sessionStorage.getItem(KEY) ?? "{}")[stampOf(id)];
  } catch {
    return undefined;
  }
}

/** Without `ticks`, this forgets them. @param {string} id @param {UnsavedTicks} [ticks] */
export function keepTicks(id, ticks) {
  try {
    sessionStorage.setItem(KEY, JSON.stringify({ [stampOf(id)]: ticks }));
  } catch {
    // In a browser that blocks storage, a reload starts the card again.
  }
}
