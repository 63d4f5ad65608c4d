// Moves work into the store: the last edits of a page that closed before it could save them, and the drafts of earlier
// releases. The original goes only after the store has it.
import { progress } from "../progress.js";
import { storage } from "../storage.js";
import { adopt, randomId, read } from "./store.js";

/** @typedef {{ base: unknown, sent: unknown[], value: unknown }} PendingEdit The store has `base`, or one of `sent`. */

const STASH_PREFIX = "kvorum-unsaved/";
const OWN_STASH = STASH_PREFIX + randomId();
const OLD_INTERVIEW_PREFIX = "kvorum-interview/";

/** A closing page can finish only a synchronous write. @param {Map<string, PendingEdit>} pending */
export function stash(pending) {
  try {
    if (pending.size === 0 || storage.problem()?.kind === "newer") localStorage.removeItem(OWN_STASH);
    else localStorage.setItem(OWN_STASH, JSON.stringify({ home: progress.home(), edits: [...pending] }));
  } catch {
    // The page has already warned about leaving.
  }
}

/** @param {() => Promise<unknown>} store @param {() => unknown} removeOriginal */
async function move(store, removeOriginal) {
  try {
    if ((await store()) !== false && !progress.problem()) await removeOriginal();
  } catch {
    // The original stays for the next page, and must not keep this one from opening.
  }
}

/** @param {string} name @param {any} value Returns false if the value belongs to another progress database. */
async function adoptLocal(name, value) {
  if (name.startsWith(OLD_INTERVIEW_PREFIX))
    return adopt(name.replace(OLD_INTERVIEW_PREFIX, "interview/draft/"), value);
  await read("copy/");
  if (value.home !== progress.home()) return false;
  for (const [key, edit] of value.edits) await adopt(key, edit.value, [edit.base, ...edit.sent]);
}

/** @returns {[string, string][]} */
function localEntries() {
  try {
    return Object.entries(localStorage);
  } catch {
    return [];
  }
}

async function recoverAll() {
  // The first whiteboards had one draft for all tabs, and the very first stored only its text.
  const text = await storage.get("whiteboard/draft");
  if (storage.problem()?.kind === "newer") return;
  /** A tab of the earlier release may have written more in the meantime. @param {string} key @param {unknown} value */
  const remove = (key, value) =>
    storage.update(key, (old) => (JSON.stringify(old) === JSON.stringify(value) ? undefined : old));
  if (typeof text === "string") {
    const info = (await storage.get("whiteboard/draft-info")) ?? { name: "My design", isUnsaved: true };
    const key = `whiteboard/drafts/${randomId()}`;
    await move(
      () => adopt(key, { ...info, key, text, used_ms: Date.now() }),
      () => remove("whiteboard/draft", text),
    );
  }
  for (const key of await progress.strayDrafts()) {
    const value = await storage.get(key);
    await move(
      () => adopt(key, value),
      () => remove(key, value),
    );
  }
  for (const [name, json] of localEntries())
    if ([STASH_PREFIX, OLD_INTERVIEW_PREFIX].some((it) => name.startsWith(it)))
      await move(
        () => adoptLocal(name, JSON.parse(json)),
        () => localStorage.getItem(name) === json && localStorage.removeItem(name),
      );
}

/** @type {Promise<void> | undefined} */
let recovered;
export function recover() {
  recovered ??= recoverAll();
  return recovered;
}
