// The static site's answer log: one line of JSON per entry, in the format of `kvorum progress export`. Lines stay text,
// because JavaScript numbers would round a 63-bit seed. Under `kvorum learn`, the server saves the answers instead.

import { live, plain } from "./deployment.js";
import { button, element, prose, saveFile } from "./elements.js";
import { storage } from "./storage.js";
import { queue } from "./turns.js";

const CHANGE_KEY = "answers";
const EXPORTED_KEY = "answers/exported";
const WORK_SINCE_KEY = "answers/work-since";
// Earlier releases kept the log under this key in local storage.
const OLD_KEY = "kvorum-answers";
// The log also holds settings, marks and notes, which aren't answers. `quizzes/src/store/tally.rs` counts in the same way.
const MARK_ITEMS = /^(assigned|part|plan|reset|unit)\//;
// The entries of the saved designs and of other work aren't answers either.
const WORK_ITEMS = /^(design|work)\//;
const FILE = "kvorum-answers.jsonl";
// `quizzes/src/store/header.rs` defines the first line of an export.
const EXPORT_VERSION = 2;
const IMPORT_BYTES_MAX = 32 * 1024 * 1024;
// An export is due after this many answers, or when one has waited this long. Safari deletes data after seven days.
const REMIND_ANSWERS = 50;
const REMIND_MS = 3 * 24 * 60 * 60 * 1000;

/** This tab's copy of the log. It only grows, because an attempt's id is its position. @type {string[]} */
const lines = [];
/** The database key of the last line that was copied. */
let lastKey = 0;
/** The lines of the copy that the browser hasn't stored yet. @type {string[]} */
let unsaved = [];
let hasUnexported = false;
const inTurn = queue();

/** @param {string[]} some @returns {SavedAttempt[]} */
const attemptsIn = (some) => some.flatMap((line) => JSON.parse(line).attempt ?? []);
/** @param {string[]} list @param {string[]} more */
const extend = (list, more) => {
  for (const line of more) list.push(line);
};

/** Reads the lines that other tabs have added. @param {IDBObjectStore} store @param {StorageRead} read */
const newer = async (store, read) => {
  const range = IDBKeyRange.lowerBound(lastKey, true);
  const [found, keys] = await Promise.all([read(store.getAll(range)), read(store.getAllKeys(range))]);
  return { found, key: Number(keys.at(-1) ?? lastKey) };
};

/**
 * Appends `added`. If `isConditional` and another tab has written since the last read, it appends nothing and returns
 * false. Lines that can't be stored stay in this tab, and the next append tries them again.
 * @param {string[]} added @param {boolean} isConditional
 */
const append = async (added, isConditional) => {
  let seen = { found: /** @type {string[]} */ ([]), key: lastKey };
  let isStale = false;
  const isSaved = await storage.transact("log", CHANGE_KEY, async (store, read) => {
    seen = await newer(store, read);
    isStale = isConditional && seen.found.length > 0;
    if (isStale) return;
    const last = [...unsaved, ...added].map((line) => store.add(line)).at(-1);
    if (last) seen.key = Number(await read(last));
  });
  if (isStale) return false;
  if (isSaved) {
    extend(lines, seen.found);
    [lastKey, unsaved] = [seen.key, []];
    storage.persist();
  } else extend(unsaved, added);
  extend(lines, added);
  hasUnexported = !isSaved;
  storage.changed(CHANGE_KEY);
  return true;
};

const catchUp = () =>
  storage.transact("log", null, async (store, read) => {
    const { found, key } = await newer(store, read);
    extend(lines, found);
    lastKey = key;
  });

const oldText = () => {
  try {
    return localStorage.getItem(OLD_KEY);
  } catch {
    return null;
  }
};

/** @param {string} line */
const isAttempt = (line) => {
  try {
    return typeof JSON.parse(line).attempt.item === "string";
  } catch {
    return false;
  }
};

// Moves the answers of an earlier release into the log. Two tabs may do this at once, so it skips lines that are there.
const carryOver = async () => {
  const text = oldText();
  if (!text) return;
  const old = text.split("\n").filter(Boolean);
  const readable = old.filter(isAttempt);
  for (let isDone = false; !isDone; ) {
    await catchUp();
    const there = new Set(lines);
    const missing = readable.filter((line) => !there.has(line));
    isDone = missing.length === 0 || (await append(missing, true));
  }
  // The old copy is still there if these lines weren't stored, so leaving the page loses nothing.
  hasUnexported = false;
  const isComplete = unsaved.length === 0 && readable.length === old.length;
  if (isComplete && oldText() === text) localStorage.removeItem(OLD_KEY);
};

/** Returns the whole log. */
const current = () =>
  inTurn(async () => {
    if (plain) await catchUp();
    return lines;
  });

/** @type {KvorumLedger["transact"]} */
const transact = (work) =>
  inTurn(async () => {
    // Each repeat means that another tab's write succeeded, so the tabs can't block each other.
    for (;;) {
      await catchUp();
      const { told, added } = await work(lines, () => attemptsIn(lines));
      if (added.length === 0 || (await append(added, true))) return told;
    }
  });

/** Notes that some file has everything. @param {number | null} at_ms When this browser last exported, if it ever has. */
const noteBackup = (at_ms) =>
  Promise.all([storage.set(EXPORTED_KEY, { at_ms, lines: lines.length }), storage.remove(WORK_SINCE_KEY)]);

let isWorkNoted = false;
storage.onChange((key) => {
  if (key === EXPORTED_KEY) isWorkNoted = false;
});
const noteWork = () => {
  if (isWorkNoted || storage.problem()) return;
  isWorkNoted = true;
  storage.persist();
  storage.update(WORK_SINCE_KEY, (old) => old ?? Date.now());
};

const reminder = async () => {
  const stored = live ? [] : [EXPORTED_KEY, WORK_SINCE_KEY].map(storage.get);
  const [all, exported, workMs] = await Promise.all([current(), ...stored]);
  const since = attemptsIn(all.slice(exported?.lines ?? 0)).filter(({ item }) => !MARK_ITEMS.test(item));
  // A corrected grade is a second line for the same answer.
  const answered = since.filter(({ item }) => !WORK_ITEMS.test(item));
  const answers = new Set(answered.map(({ at_ms, seed, item }) => `${at_ms} ${seed} ${item}`)).size;
  const has_work = answered.length < since.length || !!workMs;
  const times = [workMs, ...since.map(({ at_ms }) => at_ms)];
  const is_due = answers >= REMIND_ANSWERS || times.some((ms) => Date.now() - ms >= REMIND_MS);
  const date =
    exported?.at_ms && new Date(exported.at_ms).toLocaleDateString("en-US", { month: "long", day: "numeric" });
  const count = answers === 1 ? "1 answer is" : `${answers} answers are`;
  const last = date ? `Your last export was on ${date}.` : "You haven't exported your progress yet.";
  const unexported = answers > 0 ? count : has_work && "Your latest work is";
  const message = unexported ? `${unexported} saved only in this browser. ${last}` : last;
  return { is_due, answers, has_work, exported_ms: exported?.at_ms ?? null, message };
};

const loadWork = () => import("./work/main.js");

/** @type {KvorumLedger["download"]} */
const download = async (file = FILE, { before_reset, onIncomplete = (message) => alert(message) } = {}) => {
  let exported;
  try {
    exported = await (await loadWork()).transfer("export", { before_reset });
  } catch (error) {
    // This file couldn't undo a reset.
    if (live || before_reset) throw error;
    // Everything must get out even if the study module can't be loaded. Only that module knows which resets apply.
    const answers = (await current()).filter((line) => /^\{"(attempt|plan)":/.test(line));
    const work = await loadWork().then(
      (loaded) => loaded.exportLines(),
      () => undefined,
    );
    const omitted = work ? [] : ["it has no code, interviews or drafts; reload the page, and export again"];
    const all = [...answers, ...(work ?? [])];
    const header = JSON.stringify({ export: { version: EXPORT_VERSION, lines: all.length, omitted } });
    exported = { text: [header, ...all, ""].join("\n"), omitted, left_out: [] };
  }
  saveFile(file, "application/jsonl", exported.text);
  hasUnexported = false;
  if (exported.omitted.length > 0) onIncomplete(`The export is incomplete: ${exported.omitted.join("; ")}.`);
  else if (!live) await noteBackup(Date.now());
  return exported;
};

/** @type {KvorumLedger["upload"]} */
const upload = async (file, options = {}) => {
  if (file.size > IMPORT_BYTES_MAX) {
    throw new Error(
      `This file is larger than ${IMPORT_BYTES_MAX >> 20} MB. Delete its first line, split it, and import each part.`,
    );
  }
  const bytes = new Uint8Array(await file.arrayBuffer());
  // Windows PowerShell writes UTF-16 when it redirects `kvorum progress export` to a file.
  const encoding = { "255,254": "utf-16le", "254,255": "utf-16be" }[bytes.slice(0, 2).join()] ?? "utf-8";
  let text;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error("This is not a text file. Choose a .jsonl file that Kvorum exported.");
  }
  const before = await reminder();
  const imported = await (await loadWork()).transfer("import", { ...options, text });
  // The imported answers are in a file already, so they don't call for an export.
  const hasNew = imported.answers + imported.designs + imported.notes.length > 0;
  if (!live && before.answers === 0 && !before.has_work && hasNew) await noteBackup(before.exported_ms);
  return imported;
};

/** @type {KvorumLedger} */
export const ledger = {
  read: async () => attemptsIn(await current()),
  async add(attempts) {
    const added = attempts.map((attempt) => JSON.stringify({ attempt }));
    if (added.length > 0) await inTurn(() => append(added, false));
  },
  lines: current,
  hasUnsaved: () => unsaved.length > 0,
  transact,
  reminder,
  noteWork,
  download,
  upload,
};

/** Opens the static site's log, and offers its export. */
export function startLedger() {
  if (!plain) return;
  storage.offerExport(() => download());
  inTurn(carryOver);
  addEventListener("beforeunload", (event) => hasUnexported && event.preventDefault());

  // The study pages have their own export controls.
  if (document.querySelector("[data-app]")) return;
  const offer = element(
    "p",
    { className: "ledger kv-controls", hidden: true },
    button("Export my answers", () => download()),
    ...prose(
      ` Your answers are saved only in this browser. Export them for a backup, or to move them to another browser or to \`kvorum progress import ${FILE}\`.`,
    ),
    " Safari deletes saved answers if you don't visit this site for seven days, so export them before you take a break.",
  );
  document.querySelector("main")?.append(offer);
  const showOffer = async () => {
    offer.hidden = (await current()).length === 0;
  };
  storage.onChange((key) => key === CHANGE_KEY && showOffer());
  showOffer();
}
