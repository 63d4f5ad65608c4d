// Keeps progress in the database and the files of `kvorum learn`, which the terminal shares.
import { call } from "../call.js";
import { readPosition, writePosition } from "../preferences.js";
import { storage } from "../storage.js";
import { queue } from "../turns.js";

const PLACE_PREFIX = "place/";

let home = "";

/** @type {ProgressStore["places"]} */
function places(lesson) {
  /** `cli/src/study/path/bookmarks.rs` has the same type. @type {WorkItems} */
  let stored = {};
  const inTurn = queue();

  /** Saves a place, and keeps the fields that only the terminal uses. @param {string} key @param {object} [place] */
  const save = async (key, place) => {
    for (;;) {
      const expected = stored[key];
      const value = place && { ...expected, ...place };
      const { is_saved, found } = await call("work/swap", { key, expected, value });
      stored[key] = is_saved ? value : (found ?? undefined);
      if (is_saved) return;
    }
  };

  return {
    load: () =>
      inTurn(async () => {
        stored = (await call("work/read", { prefix: PLACE_PREFIX })).items;
      }).catch(() => {}),
    // Earlier releases used local storage under `kvorum learn` too.
    get: (unit) => stored[PLACE_PREFIX + unit] ?? readPosition(lesson),
    set(unit, position) {
      writePosition(lesson, undefined);
      const place = position && { ...position, at_ms: Date.now() };
      inTurn(() => save(PLACE_PREFIX + unit, place)).catch(() => {});
    },
  };
}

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
  places,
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
