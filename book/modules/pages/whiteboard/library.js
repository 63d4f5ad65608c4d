// The learner's named designs. Every edit goes to a draft at once, and to the progress log after a pause,
// because that log only grows. An example or a link becomes a design of its own when it is first changed.

import { call } from "../../core/call.js";
import { progress } from "../../core/progress.js";
import { queue } from "../../core/turns.js";
import * as work from "../../core/work/main.js";
import { drawings } from "../../core/work/main.js";

const SAVE_PAUSE_MS = 20_000;

/**
 * The design on the board, as this tab last stored it. A copy is one that parted from another tab's draft.
 * @typedef {{ name: string, text: string, isCopy?: boolean } & Partial<DrawingDraft>} OpenDesign
 */

const savedDesigns = async () => (await call("study/designs", {})).designs;

/** Returns the design that this tab had before a reload, or else the latest one. @returns {Promise<OpenDesign | undefined>} */
export async function readDraft() {
  const drafts = await drawings.list();
  const own = drafts.find(({ key }) => key === history.state?.draft);
  // Another tab may have a later version of a saved design.
  const draft = own?.isUnsaved ? own : drafts.findLast((it) => !own || (it.version && it.name === own.name));
  return draft && { ...draft };
}

/** @param {OpenDesign} current @param {{ onUpdate(): void, onError(error: Error): void }} listeners */
export function createLibrary(current, { onUpdate, onError }) {
  const savesInTurn = queue();
  let timer = 0;

  const show = () => {
    if (history.state?.draft !== current.key) history.replaceState({ ...history.state, draft: current.key }, "");
    onUpdate();
  };
  /** Takes the name and the version that any tab has saved this design under. */
  const refresh = () => {
    const stored = drawings.get(current.key);
    if (stored?.text === current.text) {
      if (stored.name !== current.name && (current.version || current.isCopy))
        onError(new Error(`This design changed in another tab, so this tab's version is saved as “${stored.name}”.`));
      Object.assign(current, { version: undefined }, stored);
    }
    // Otherwise, the tab that continued this draft saves it.
    else current.isUnsaved &&= !stored;
    show();
  };
  /** @param {OpenDesign} design @param {Partial<DrawingDraft>} change */
  const keep = (design, change) => {
    refresh();
    const base = /** @type {DrawingDraft} */ ({ ...design });
    drawings.keep(Object.assign(design, change, { key: design.key ?? drawings.newKey(), used_ms: Date.now() }), base);
    show();
  };
  drawings.onFork = (key, copy) => {
    if (key === current.key) Object.assign(current, copy, { isCopy: true });
    saveAfter(0);
  };
  work.onSave(() => {
    refresh();
    if (work.saveFailure()) onError(new Error(work.saveFailure()));
  });

  const save = () =>
    savesInTurn(async () => {
      clearTimeout(timer);
      await drawings.list();
      // The draft is gone if the learner has cleared the site's data.
      if (current.isUnsaved && !drawings.get(current.key)) keep(current, {});
      await drawings.saveAll();
    });
  /** @param {number} pauseMs */
  const saveAfter = (pauseMs) => {
    clearTimeout(timer);
    timer = window.setTimeout(() => save().catch(onError), pauseMs);
  };
  document.addEventListener("visibilitychange", () => {
    if (!document.hidden) return;
    progress.beforeClose(
      () => save().catch(onError),
      () => savesInTurn(() => drawings.save(/** @type {DrawingDraft} */ (current))).catch(onError),
    );
  });
  // A closing tab's request may have succeeded unseen. Repeating it before the next edit gets its version, which avoids a copy.
  saveAfter(progress.canSaveWhileClosing ? 0 : SAVE_PAUSE_MS);
  work.settled();

  return {
    current: () => current,
    /** @param {string} text */
    change(text) {
      keep(current, { text, isUnsaved: true });
      saveAfter(SAVE_PAUSE_MS);
    },
    /** Saves the current design, and switches to another. @param {OpenDesign} design */
    async open(design) {
      await save().catch((error) => (current.isUnsaved ? Promise.reject(error) : onError(error)));
      current = design;
      show();
      if (design.version) keep(design, {});
    },
    /** @param {string} name */
    rename(name) {
      const design = current;
      return savesInTurn(async () => {
        // If another tab has saved a later version, that one keeps the old name.
        const own = design.version && (await savedDesigns()).find((it) => it.version === design.version);
        if (own) {
          const { design: renamed } = await call("study/rename-design", { name: own.name, to: name });
          keep(design, { name: renamed.name, version: renamed.text === own.text ? renamed.version : undefined });
        } else keep(design, { name, version: undefined, isUnsaved: true });
      }).then(save);
    },
    /** @param {string} name */
    async remove(name) {
      await call("study/delete-design", { name });
      (await drawings.list()).filter((it) => it.name === name).forEach(drawings.forget);
      // The drawing stays on the board, and is saved again only if it changes.
      if (current.name === name) current.version = undefined;
    },
    /** A draft that can't be saved doesn't hide the list. @param {(error: Error) => unknown} onUnsaved */
    async list(onUnsaved) {
      await save().catch(onUnsaved);
      return savedDesigns();
    },
  };
}
