// Browser storage that is safe across tabs, and that tells the learner when it is full or blocked. It uses IndexedDB,
// whose transactions are atomic across tabs. Local storage has no such guarantee.

import { live } from "./deployment.js";
import { button, element } from "./elements.js";

const DATABASE = "kvorum";
// Raise this when an earlier release would misread what is stored. That release then refuses to open the database.
const FORMAT_VERSION = 1;
const channel = new BroadcastChannel("kvorum-storage");
/** @type {Set<(key: string) => void>} */
const listeners = new Set();
/** @param {string} key */
const notify = (key) => {
  for (const listener of listeners) listener(key);
};
channel.onmessage = ({ data }) => notify(data);

/** @type {Promise<IDBDatabase> | undefined} */
let opened;
const open = () => {
  opened ??= new Promise((resolve, reject) => {
    const request = indexedDB.open(DATABASE, FORMAT_VERSION);
    request.onupgradeneeded = () => {
      request.result.createObjectStore("values");
      request.result.createObjectStore("log", { autoIncrement: true });
    };
    request.onerror = () => reject(request.error);
    request.onsuccess = () => {
      const database = request.result;
      // The connection closes when the learner clears the site's data, or when a later release upgrades it.
      database.onclose = database.onversionchange = () => {
        database.close();
        opened = undefined;
      };
      resolve(database);
    };
  });
  return opened;
};

const LOST = live ? "New settings" : "New answers and drafts";
const MESSAGES = {
  full: `This browser's storage is full. ${LOST} will be lost when you leave this page. Free some disk space to save them again.`,
  blocked: `This browser is blocking storage for this site. ${LOST} will be lost when you leave this page. Allow site data in the browser's settings to save them.`,
  newer: `A newer version of Kvorum saved the data in this browser, so this version won't read or change it. ${LOST} will be lost when you leave this page. Reload the page, or update Kvorum.`,
};
/** The keys whose latest write failed, with the reason. The empty key stands for reads. @type {Map<string, keyof typeof MESSAGES>} */
const failures = new Map();
const problem = () => {
  const kind = [...failures.values()].at(-1);
  return kind ? { kind, message: MESSAGES[kind] } : null;
};

/** @type {HTMLElement | undefined} */
let banner;
/** @type {(() => unknown) | undefined} */
let exportAll;
const showProblem = () => {
  const message = problem()?.message;
  if (banner?.dataset.message === message) return;
  banner?.remove();
  banner = undefined;
  if (!message) return;
  banner = element("div", { className: "storage-problem kv-controls", role: "alert" }, element("p", {}, message));
  banner.dataset.message = message;
  if (exportAll) banner.append(button("Export now", exportAll));
  document.querySelector("main")?.prepend(banner);
};

// Browsers may evict storage that is not persistent. Firefox prompts the learner, so the page asks only once, and only
// when there is something to protect.
let hasAsked = false;
const persist = () => {
  if (!hasAsked) navigator.storage?.persist?.().catch(() => {});
  hasAsked = true;
};

/** @type {KvorumStorage["transact"]} */
const transact = async (name, key, work) => {
  /** @type {{ error: unknown } | undefined} */
  let thrown;
  try {
    const transaction = (await open()).transaction(name, key ? "readwrite" : "readonly", { durability: "strict" });
    await new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(thrown?.error ?? transaction.error);
      /** @type {StorageRead} */
      const read = (request) =>
        new Promise((done) => {
          request.onsuccess = () => done(request.result);
        });
      work(transaction.objectStore(name), read).catch((error) => {
        thrown = { error };
        transaction.abort();
      });
    });
  } catch (error) {
    const isFull = error?.name === "QuotaExceededError";
    // A bug in the caller, such as a value that can't be cloned, is not a storage problem.
    if (thrown && !isFull) throw error;
    if (!isFull) opened = undefined;
    failures.set(key ?? "", isFull ? "full" : error?.name === "VersionError" ? "newer" : "blocked");
    showProblem();
    return false;
  }
  failures.delete("");
  if (key) failures.delete(key);
  showProblem();
  return true;
};

/** @param {string} key */
const changed = (key) => {
  channel.postMessage(key);
  notify(key);
};

/** Values that couldn't be saved. A removed value is `undefined`. @type {Map<string, unknown>} */
const unsaved = new Map();
/** The keys whose latest write was the learner's work, and failed. @type {Set<string>} */
const atRisk = new Set();
let keeping = 0;
addEventListener("beforeunload", (event) => (keeping > 0 || atRisk.size > 0) && event.preventDefault());

/** @param {string} key @param {(old: any) => unknown} change */
const write = async (key, change) => {
  /** @type {{ value: unknown } | undefined} */
  let next;
  const isSaved = await transact("values", key, async (store, read) => {
    const old = await read(store.get(key));
    next = { value: change(unsaved.has(key) ? unsaved.get(key) : old) };
    if (next.value === undefined) store.delete(key);
    else store.put(next.value, key);
  });
  next ??= { value: change(unsaved.get(key)) };
  atRisk.delete(key);
  if (isSaved) unsaved.delete(key);
  else unsaved.set(key, next.value);
  changed(key);
  return { isSaved, value: next.value };
};

/** @type {KvorumStorage["keep"]} */
const keep = async (key, change) => {
  keeping += 1;
  try {
    const { isSaved, value } = await write(key, change);
    if (!isSaved) atRisk.add(key);
    return value;
  } finally {
    keeping -= 1;
  }
};

/** @type {KvorumStorage} */
export const storage = {
  async get(key) {
    let value;
    await transact("values", null, async (store, read) => {
      value = await read(store.get(key));
    });
    return unsaved.has(key) ? unsaved.get(key) : value;
  },
  async keys(prefix = "") {
    const keys = new Set(unsaved.keys());
    await transact("values", null, async (store, read) => {
      for (const key of await read(store.getAllKeys())) keys.add(String(key));
    });
    const isThere = (/** @type {string} */ key) => !unsaved.has(key) || unsaved.get(key) !== undefined;
    return [...keys].filter((key) => key.startsWith(prefix) && isThere(key)).sort();
  },
  set: async (key, value) => (await write(key, () => value)).isSaved,
  remove: async (key) => (await write(key, () => undefined)).isSaved,
  update: async (key, change) => (await write(key, change)).value,
  keep,
  problem,
  persist,
  isPersistent: async () => (await navigator.storage?.persisted?.().catch(() => false)) ?? false,
  onChange: (listener) => void listeners.add(listener),
  transact,
  changed,
  offerExport(download) {
    exportAll = download;
  },
};
