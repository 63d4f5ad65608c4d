// Keeps progress in the database and the files of `kvorum learn`, which the terminal shares.
import { call } from "../call.js";
import { storage } from "../storage.js";

let home = "";

/** @type {ProgressStore} */
export const servedProgress = {
  async read(prefix) {
    const reply = await call("work/read", { prefix });
    home = reply.home;
    return reply.items;
  },
  async swap(key, expected, value) {
    const { is_saved, found } = await call("work/swap", { key, expected, value });
    if (is_saved) storage.changed(key);
    return { isSaved: is_saved, found: is_saved ? value : (found ?? undefined) };
  },
  home: () => home,
  problem: () => undefined,
  strayDrafts: async () => (await storage.keys()).filter((key) => /^(challenge|whiteboard\/drafts)\//.test(key)),
  transfer: (name, sent) => call(name === "reset" ? "work/reset" : `study/${name}`, sent),
  backUp: async () => undefined,
  mayHave: async () => true,
  async firstVisit() {
    // The server responds at once, so the welcome stays in place until it does. The path reports any failure.
    const path = await call("study/path", {}).catch(() => undefined);
    return { isNew: !!path?.is_new, path };
  },
  finish: (lesson) => call("study/read", { lesson }),
  finishedLessons: async () => (await call("study/finished", {})).finished,
  beforeClose: (save, saveInOneRequest = save) => void saveInOneRequest(),
  canSaveWhileClosing: true,
  kept: () => "Saved to your progress",
  describe: async () =>
    "Your progress is saved in the progress database on your disk, which the `kvorum` command also uses.",
  otherEditor: "on disk",
  resetRemoves: "its drafts",
};
