// The learner's named designs. Every edit goes to a draft in the browser at once, and to the progress log after a pause,
// because that log only grows. An example or a link becomes a design of its own when it is first changed.
import { kvorum } from "../kvorum.js";

/** Earlier releases stored only the first key, whose value is the text. */
const [DRAFT_KEY, DRAFT_INFO_KEY] = ["whiteboard/draft", "whiteboard/draft-info"];
const SAVE_PAUSE_MS = 20_000;
const EARLIER_DRAFT_NAME = "My design";

/** @typedef {{ name: string, text: string, version: string, saved_ms: number }} SavedDesign */
/**
 * The design on the board. It has no `version` until it has been saved.
 * @typedef {{ name: string, text: string, version?: string, isUnsaved?: boolean }} OpenDesign
 */

/** @returns {Promise<OpenDesign | undefined>} */
export async function readDraft() {
  const [text, info] = await Promise.all(
    [DRAFT_KEY, DRAFT_INFO_KEY].map((it) => kvorum.storage.get(it).catch(() => undefined)),
  );
  return typeof text === "string" ? { ...(info ?? { name: EARLIER_DRAFT_NAME, isUnsaved: true }), text } : undefined;
}

/**
 * @param {OpenDesign} current @param {OpenDesign | undefined} draft The stored draft, which may be another design.
 * @param {{ onUpdate(): void, onError(error: Error): void }} listeners
 */
export function createLibrary(current, draft, { onUpdate, onError }) {
  const inTurn = kvorum.queue();
  let timer = 0;

  /** Writes a design to the progress log. It never replaces another design. @param {OpenDesign} design */
  const commit = async (design) => {
    if (!design.isUnsaved) return;
    const { name, text, version } = design;
    const { design: saved } = await kvorum.study("save-design", {
      name,
      text,
      ...(version ? { version } : { is_new: true }),
    });
    Object.assign(design, { name: saved.name, version: saved.version, isUnsaved: design.text !== text });
    onUpdate();
  };
  /** Makes a design the stored draft, but only after the one before it is safe. @param {OpenDesign} design */
  const keep = async (design) => {
    if (draft && draft !== design) await commit(draft);
    draft = design;
    const { text, ...info } = design;
    await Promise.all([kvorum.storage.set(DRAFT_KEY, text), kvorum.storage.set(DRAFT_INFO_KEY, info)]);
  };
  const save = () => {
    const design = current;
    clearTimeout(timer);
    return inTurn(async () => {
      const pending = design.isUnsaved ? design : draft;
      if (!pending?.isUnsaved) return;
      await commit(pending);
      await keep(pending);
    });
  };
  document.addEventListener("visibilitychange", () => {
    if (!document.hidden) return;
    // Safari freezes a page that the user leaves, and its open transaction would block the next page's answers. A frozen
    // page runs no timers, and its draft is already stored.
    if (kvorum.live) save().catch(onError);
    else setTimeout(() => save().catch(onError));
  });

  return {
    current: () => current,
    /** @param {string} text */
    change(text) {
      const design = Object.assign(current, { text, isUnsaved: true });
      inTurn(() => keep(design)).catch(onError);
      clearTimeout(timer);
      timer = window.setTimeout(() => save().catch(onError), SAVE_PAUSE_MS);
    },
    /** Saves the current design, and switches to another. @param {OpenDesign} design */
    async open(design) {
      await save();
      current = design;
      onUpdate();
      if (design.version) await inTurn(() => keep(design));
    },
    /** @param {string} name */
    async rename(name) {
      const design = current;
      await inTurn(async () => {
        if (design.version) {
          const { design: renamed } = await kvorum.study("rename-design", { name: design.name, to: name });
          Object.assign(design, { name: renamed.name, version: renamed.version });
        } else Object.assign(design, { name, isUnsaved: true });
        await commit(design);
        await keep(design);
      });
    },
    /** @param {string} name */
    remove: (name) =>
      inTurn(async () => {
        await kvorum.study("delete-design", { name });
        // The drawing stays on the board, and is saved again only if it changes.
        if (current.version && current.name === name) current.version = undefined;
        if (draft?.name !== name) return;
        draft = undefined;
        await Promise.all([DRAFT_KEY, DRAFT_INFO_KEY].map((it) => kvorum.storage.remove(it)));
      }),
    /** @returns {Promise<SavedDesign[]>} */
    async list() {
      await save();
      return (await kvorum.study("designs")).designs;
    },
  };
}
