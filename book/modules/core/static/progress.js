// Keeps progress in this browser: the answers in the log, and the work in IndexedDB.
import { call } from "../call.js";
import { ledger } from "../ledger.js";
import { storage } from "../storage.js";
import { read, swap } from "./items.js";

const FINISHED_KEY = "answers/finished";

/**
 * Only the study module knows which answers a reset discards. Without resets, the engine that a lesson already has
 * gives the same result.
 */
const hasResets = async () => (await ledger.lines()).some((line) => line.startsWith('{"reset"'));

/** A page avoids loading either module by reusing the last result until the log gains a line that could change it. */
async function finishedLessons() {
  const count = (await ledger.lines()).filter((line) => /\/(read|closing)"|^\{"(reset|merged)"/.test(line)).length;
  if (count === 0) return [];
  const cached = await storage.get(FINISHED_KEY);
  if (cached?.count === count) return cached.finished;
  const { finished } = await call((await hasResets()) ? "study/finished" : "finished", {});
  await storage.set(FINISHED_KEY, { count, finished });
  return finished;
}

async function describe() {
  // Blocked storage shows its problem only after it has been read.
  const { exported_ms } = await ledger.reminder();
  if (storage.problem()) return "This browser isn't saving your progress. Export it before you close this page.";
  const risk = (await storage.isPersistent())
    ? "The browser has agreed to keep it, but clearing your site data deletes it."
    : "The browser may delete it when disk space is low, and Safari deletes it if you don't visit for seven days.";
  const last = exported_ms
    ? `You last exported it on ${new Date(exported_ms).toLocaleDateString("en", { dateStyle: "medium" })}.`
    : "You haven't exported it yet.";
  return `Your progress is saved only in this browser. ${risk} ${last}`;
}

/** @type {ProgressStore} */
export const staticProgress = {
  read,
  swap,
  home: () => "",
  problem: () => storage.problem()?.message,
  strayDrafts: async () => [],
  async transfer(name, sent, adopt) {
    const work = await read("");
    const { changes = {}, ...reply } = await call(`study/${name}`, { ...sent, work });
    for (const [key, value] of Object.entries(changes)) await adopt(key, value ?? undefined, [work[key]]);
    return reply;
  },
  backUp: (file, before_reset) => ledger.download(file, { before_reset }),
  mayHave: async (test) => test(await ledger.read()),
  firstVisit: async () => ({ isNew: (await ledger.lines()).length === 0 }),
  finish: async (lesson) => call((await hasResets()) ? "study/read" : "read", { lesson }),
  finishedLessons,
  // Safari freezes a page that the user leaves, and its open transaction would block the next page. A frozen page runs
  // no timers, so this saves in one.
  beforeClose: (save) => void setTimeout(save),
  canSaveWhileClosing: false,
  kept: () =>
    ledger.hasUnsaved() ? "Not saved: export your answers before you leave this page" : "Saved in this browser",
  describe,
  otherEditor: "in another tab",
  resetRemoves: "its drafts and code",
};
