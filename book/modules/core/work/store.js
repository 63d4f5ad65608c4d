// Where work is stored: by the server under `kvorum learn`, and in IndexedDB in the static site. Every write is a
// compare-and-swap, so neither a tab nor the terminal can overwrite a version that it hasn't seen.
import { kvorum } from "../../kvorum.js";

const { live, post, storage } = kvorum;
/** The database also has this browser's settings, such as a model's API key, which must never be exported. */
const WORK_KEYS = /^(challenge|drill|exercise|interview\/(journal|draft)|whiteboard\/drafts|copy|versions)\//;

/** Identifies the progress database, once something has been read from it. */
export let home = "";

export const randomId = () => crypto.getRandomValues(new Uint32Array(2)).join("-");

/** Compares JSON values, whatever the order of their fields. @param {any} one @param {any} other @returns {boolean} */
export function isSame(one, other) {
  if (!one || !other || typeof one !== "object" || typeof other !== "object") return one === other;
  return Object.keys({ ...one, ...other }).every((name) => isSame(one[name], other[name]));
}

/** Returns the code, the drawing or the answer in an item. @param {any} value @returns {string | undefined} */
export const textOf = (value) => (typeof value === "string" ? value : value?.text);

/** @type {KvorumWork["read"]} */
export async function read(prefix) {
  if (live) {
    const reply = await post("/api/internal/work/read", { prefix });
    home = reply.home;
    return reply.items;
  }
  const keys = (await storage.keys(prefix)).filter((key) => WORK_KEYS.test(key));
  const entries = await Promise.all(keys.map(async (key) => [key, await storage.get(key)]));
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** @type {KvorumWork["swap"]} */
export async function swap(key, expected, value) {
  if (live) {
    const { is_saved, found } = await post("/api/internal/work/swap", { key, expected, value });
    if (is_saved) storage.changed(key);
    return { isSaved: is_saved, found: is_saved ? value : (found ?? undefined) };
  }
  let isSaved = false;
  const found = await storage.keep(key, (old) => {
    isSaved = isSame(old, expected);
    return isSaved ? value : old;
  });
  if (value !== undefined && !key.startsWith("versions/")) kvorum.ledger.noteWork();
  return { isSaved, found };
}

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
