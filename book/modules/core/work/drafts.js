// This tab's view of the drafts. An edit shows at once, and is saved in the background. Edits that arrive during a save
// are joined, so at most one version of each draft waits.
import { progress } from "../progress.js";
import { isSame } from "../same.js";
import { storage } from "../storage.js";
import { queue } from "../turns.js";
import { recover, stash } from "./recovery.js";
import { randomId, read, swap, textOf } from "./store.js";

const RETRY_MS = 3_000;

/** The latest value of each draft. @type {Map<string, any>} */
const values = new Map();
/** The edits that aren't stored yet. @type {Map<string, import("./recovery.js").PendingEdit & DraftOptions>} */
const pending = new Map();
/** The prefixes that the page has loaded. @type {Set<string>} */
const prefixes = new Set();
const events = new EventTarget();
const inTurn = queue();
/** @type {string | undefined} */
let failure;
let [retryTimer, isSaveQueued] = [0, false];

/** Says why work isn't being saved, if it isn't. @type {() => string | undefined} */
export const problem = () => failure ?? progress.problem();
/** Like `problem`, but leaves out what the page's banner already says. */
export const saveFailure = () => failure;
/**
 * Calls `listener` after each attempt to save the drafts.
 * @type {(listener: () => unknown, signal?: AbortSignal) => void}
 */
export const onSave = (listener, signal) => events.addEventListener("save", listener, { signal });

/** Returns their version with the fields that this tab changed. @param {DraftConflict} conflict */
export function mergeFields({ base, theirs, mine }) {
  const changed = Object.keys({ ...base, ...mine }).filter((name) => !isSame(base?.[name], mine[name]));
  return { ...theirs, ...Object.fromEntries(changed.map((name) => [name, mine[name]])) };
}

/** @param {DraftConflict} conflict @param {DraftOptions["resolve"]} resolve */
function settleConflict(conflict, resolve) {
  const { key, base, theirs, mine } = conflict;
  // An edit wins over a removal.
  if (theirs === undefined || mine === undefined || isSame(theirs, mine)) return mine ?? theirs;
  if (resolve) return resolve(conflict);
  if (textOf(theirs) === undefined) return mine.constructor === Object ? mergeFields(conflict) : mine;
  if (![base, mine].map(textOf).includes(textOf(theirs))) set(`copy/${randomId()}`, { key, value: theirs });
  return mine;
}

/** Shows a value that didn't come from the page. @param {string} key @param {unknown} value */
function receive(key, value) {
  if (isSame(values.get(key), value)) return;
  values.set(key, value);
  events.dispatchEvent(new Event(key));
}

async function savePending() {
  isSaveQueued = false;
  clearTimeout(retryTimer);
  let cause;
  for (const [key, edit] of pending) {
    try {
      // After a failed request, the store may have either version.
      while (!isSame(edit.base, edit.value) || edit.sent.length > 0) {
        const { base, value } = edit;
        edit.sent = [...edit.sent.slice(0, 1), value];
        const { isSaved, found } = await swap(key, base, value);
        const isOwn = isSaved || edit.sent.some((it) => isSame(it, found));
        [edit.base, edit.sent] = [found, []];
        if (isOwn) continue;
        edit.value = settleConflict({ key, base, theirs: found, mine: edit.value }, edit.resolve);
        receive(key, edit.value);
      }
      pending.delete(key);
    } catch (error) {
      cause = error.message;
    }
  }
  failure = cause && `Your latest edits aren't saved yet. ${cause[0].toUpperCase()}${cause.slice(1)}`;
  if (failure) retryTimer = window.setTimeout(settled, RETRY_MS);
  events.dispatchEvent(new Event("save"));
}

/** Waits until every draft is saved, or has failed to save. @type {() => Promise<void>} */
export const settled = () => inTurn(savePending);

/** @param {string} key @param {unknown} edited @param {DraftOptions} options */
function set(key, edited, options = {}) {
  const [latest, mine] = [values.get(key), structuredClone(edited)];
  const { base, resolve } = { base: latest, ...options };
  const value = isSame(base, latest) ? mine : settleConflict({ key, base, theirs: latest, mine }, resolve);
  pending.set(key, Object.assign(pending.get(key) ?? { base: latest, sent: [] }, { value, resolve }));
  values.set(key, mine);
  receive(key, value);
  if (!isSaveQueued) settled();
  isSaveQueued = true;
}

/** @param {string} prefix */
const refresh = (prefix) =>
  inTurn(async () => {
    await recover();
    const items = await read(prefix);
    for (const key of new Set([...values.keys(), ...Object.keys(items)]))
      if (key.startsWith(prefix) && !pending.has(key)) receive(key, items[key]);
  });

/** @type {(prefix: string, onSet?: () => void) => Drafts} */
export function drafts(prefix, onSet) {
  /** @type {Drafts} */
  const own = {
    refresh() {
      prefixes.add(prefix);
      return refresh(prefix);
    },
    names: () =>
      [...values].flatMap(([key, it]) => (key.startsWith(prefix) && it !== undefined ? key.slice(prefix.length) : [])),
    get: (name) => structuredClone(values.get(prefix + name)),
    set(name, value, options) {
      onSet?.();
      set(prefix + name, value, options);
    },
    clear(except) {
      for (const name of own.names()) if (name !== except) own.set(name, undefined);
    },
    watch: (name, listener, signal) =>
      events.addEventListener(prefix + name, () => listener(own.get(name)), { signal }),
  };
  return own;
}

/** If this fails, the next save finds the change, or reports the failure. @param {string} prefix */
const catchUp = (prefix) => void refresh(prefix).catch(() => {});
storage.onChange((key) => !pending.has(key) && [...prefixes].some((it) => key.startsWith(it)) && catchUp(key));
// The terminal announces no changes, and a suspended tab misses those of other tabs.
for (const event of ["focus", "visibilitychange"])
  addEventListener(event, () => !document.hidden && prefixes.forEach(catchUp));

addEventListener("beforeunload", (event) => pending.size > 0 && event.preventDefault());
addEventListener("pagehide", () => stash(pending));
addEventListener("pageshow", () => stash(new Map()));
