// The helpers for the items of the learner's work.
import { progress } from "../progress.js";

export const randomId = () => crypto.getRandomValues(new Uint32Array(2)).join("-");

/** Returns the code, the drawing or the answer in an item. @param {any} value @returns {string | undefined} */
export const textOf = (value) => (typeof value === "string" ? value : value?.text);

export const { read, swap } = progress;

/**
 * Stores a value that no open page is editing. It replaces only one of its `ancestors`, and otherwise becomes a copy.
 * @param {string} key @param {unknown} value @param {unknown[]} ancestors
 */
export async function adopt(key, value, ancestors = []) {
  let found;
  for (const expected of [...ancestors, undefined]) {
    const result = await swap(key, expected ?? undefined, value);
    if (result.isSaved) return;
    ({ found } = result);
  }
  if (textOf(value) !== undefined && textOf(value) !== textOf(found))
    await swap(`copy/${randomId()}`, undefined, { key, value });
}
