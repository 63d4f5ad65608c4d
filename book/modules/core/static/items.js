// Keeps the items of the learner's work in IndexedDB, and the places in local storage.
import { ledger } from "../ledger.js";
import { preferenceKeys, readPreference, writePreference } from "../preferences.js";
import { isSame } from "../same.js";
import { storage } from "../storage.js";

/** The database also has this browser's settings, such as a model's API key, which must never be exported. */
const WORK_KEYS = /^(challenge|drill|exercise|interview\/(journal|draft)|whiteboard\/drafts|copy|versions)\//;
/** A learner often leaves just after a step, and a closing page can finish only a synchronous write. */
const PLACE_PREFIX = "place/";
const LOCAL_PREFIX = "kvorum-";

/** @param {string} key */
function readPlace(key) {
  try {
    return JSON.parse(readPreference(LOCAL_PREFIX + key) ?? "");
  } catch {
    return undefined;
  }
}

/** @type {ProgressStore["read"]} */
export async function read(prefix) {
  const places = preferenceKeys()
    .filter((name) => name.startsWith(LOCAL_PREFIX + PLACE_PREFIX) && name.startsWith(LOCAL_PREFIX + prefix))
    .map((name) => name.slice(LOCAL_PREFIX.length))
    .map((key) => [key, readPlace(key)]);
  const keys = prefix.startsWith(PLACE_PREFIX) ? [] : (await storage.keys(prefix)).filter((key) => WORK_KEYS.test(key));
  const entries = await Promise.all(keys.map(async (key) => [key, await storage.get(key)]));
  return Object.fromEntries([...places, ...entries].filter(([, value]) => value !== undefined));
}

/** @type {ProgressStore["swap"]} */
export async function swap(key, expected, value) {
  if (key.startsWith(PLACE_PREFIX)) {
    const found = readPlace(key);
    if (!isSame(found, expected)) return { isSaved: false, found };
    writePreference(LOCAL_PREFIX + key, JSON.stringify(value) ?? null);
    return { isSaved: true, found: value };
  }
  let isSaved = false;
  const found = await storage.keep(key, (old) => {
    isSaved = isSame(old, expected);
    return isSaved ? value : old;
  });
  if (value !== undefined && !key.startsWith("versions/")) ledger.noteWork();
  return { isSaved, found };
}
