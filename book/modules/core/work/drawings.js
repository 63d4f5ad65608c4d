// The whiteboard's drafts, until they are saved as designs. Each has its own key, so tabs don't overwrite each other, and
// any tab can save what a closed one left behind.
import { call } from "../call.js";
import { queue } from "../turns.js";
import { drafts, mergeFields, settled } from "./drafts.js";
import { randomId } from "./store.js";

const PREFIX = "whiteboard/drafts/";
/** This many drafts stay after they are saved, so that their tabs can reopen them. */
const SAVED_DRAFTS_MAX = 20;
const COPY_TITLE_CHARACTERS_MAX = 60;
const [own, byKey] = [drafts(PREFIX), drafts("")];
const inTurn = queue();

/** If both tabs have edited the drawing, this tab's version becomes a new draft. @param {DraftConflict} conflict */
function resolve(conflict) {
  const { key, base, theirs, mine } = conflict;
  if ([base?.text, mine.text].includes(theirs.text)) {
    const merged = mergeFields(conflict);
    return { ...merged, isUnsaved: merged.isUnsaved || mine.text !== theirs.text };
  }
  // This tab has only saved the text that the other one went on to edit.
  if (mine.text === base?.text && !mine.isUnsaved)
    return theirs.version === base.version ? { ...theirs, name: mine.name, version: mine.version } : theirs;
  const copy = { ...mine, key: drawings.newKey(), version: undefined };
  drawings.keep(copy);
  drawings.onFork?.(key, copy);
  return theirs;
}

/** @param {DrawingDraft} draft */
async function save({ key, name, text, version, isUnsaved }) {
  if (!isUnsaved) return;
  const { design } = await call("study/save-design", { name, text, ...(version ? { version } : { is_new: true }) });
  const old = drawings.get(key);
  if (old && old.version === version)
    drawings.keep({ ...old, name: design.name, version: design.version, isUnsaved: old.text !== text }, old);
}

/** @type {KvorumDrawings} */
export const drawings = {
  newKey: () => PREFIX + randomId(),
  async list() {
    await own.refresh();
    const all = own.names().map(own.get);
    return all.sort((one, other) => one.used_ms - other.used_ms);
  },
  get: (key) => byKey.get(key ?? ""),
  keep: (draft, base) => byKey.set(draft.key, draft, { base, resolve }),
  forget({ key }) {
    if (!drawings.get(key)?.isUnsaved) byKey.set(key, undefined);
  },
  save: (draft) => inTurn(() => save(draft)),
  saveAll: () =>
    inTurn(async () => {
      const all = await drawings.list();
      let failure;
      for (const draft of all)
        await save(draft).catch((error) => {
          failure = new Error(`“${draft.name}” isn't saved to your progress yet: ${error.message}`);
        });
      all.slice(0, -SAVED_DRAFTS_MAX).forEach(drawings.forget);
      await settled();
      if (failure) throw failure;
    }),
  keepCopy(title, text) {
    const name = `${title.slice(0, COPY_TITLE_CHARACTERS_MAX)} (other version)`;
    drawings.keep({ key: drawings.newKey(), name, text, isUnsaved: true, used_ms: 0 });
    return `The Whiteboard page keeps that drawing under Designs, as “${name}”.`;
  },
};
