// Keeps the items of the learner's work in IndexedDB.
import { ledger } from "../ledger.js";
import { isSame } from "../same.js";
import { storage } from "../storage.js";

/** The database also has this browser's settings, such as a model's API key, which must never be exported. */
const WORK_KEYS = /^(challenge|drill|exercise|interview\/(journal|draft)|whiteboard\/drafts|copy|versions)\//;

/** @type {ProgressStore["read"]} */
export async function read(prefix) {
  const keys = (await storage.keys(prefix)).filter((key) => WORK_KEYS.test(key));
  const entries = await Promise.all(keys.map(async (key) => [key, await storage.get(key)]));
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** @type {ProgressStore["swap"]} */
export async function swap(key, expected, value) {
  let isSaved = false;
  const found = await storage.keep(key, (old) => {
    isSaved = isSame(old, expected);
    return isSaved ? value : old;
  });
  if (value !== undefined && !key.startsWith("versions/")) ledger.noteWork();
  return { isSaved, found };
}
