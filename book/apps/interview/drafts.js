// Keeps whatever the candidate has typed, ticked or drawn but not yet submitted. It uses local storage instead of
// `kvorum.storage`, because only a synchronous write is sure to save the last keystroke before a reload.
"use strict";

(({ interview: app, storage }) => {
  /** The drafts that the browser refused to store. @type {Map<string, string>} */
  const unsaved = new Map();
  addEventListener("beforeunload", (event) => unsaved.size > 0 && event.preventDefault());

  // A newer version's interviews can't be listed, so a new interview may get the id of one of them.
  const local = () => {
    if (storage.problem()?.kind === "newer") throw new Error("The saved drafts belong to a newer version.");
    return localStorage;
  };

  app.drafts = (id, onSave = () => {}) => {
    const prefix = `kvorum-interview/${id}/`;
    /** @type {InterviewDrafts} */
    const drafts = {
      get(name) {
        try {
          return JSON.parse(unsaved.get(prefix + name) ?? local().getItem(prefix + name) ?? "null") ?? undefined;
        } catch {
          return undefined;
        }
      },
      set(name, value) {
        const key = prefix + name;
        unsaved.delete(key);
        try {
          if (value === undefined) local().removeItem(key);
          else local().setItem(key, JSON.stringify(value));
        } catch {
          if (value !== undefined) unsaved.set(key, JSON.stringify(value));
        }
        onSave();
      },
      clear(except) {
        const keys = [...unsaved.keys()];
        try {
          keys.push(...Object.keys(local()));
        } catch {
          // Blocked storage holds nothing to remove.
        }
        for (const key of keys)
          if (key.startsWith(prefix) && key !== prefix + except) drafts.set(key.slice(prefix.length), undefined);
      },
      watch(name, listener, signal) {
        addEventListener("storage", ({ key }) => key === prefix + name && listener(drafts.get(name)), { signal });
        // A page in the back/forward cache misses those events.
        addEventListener("pageshow", ({ persisted }) => persisted && listener(drafts.get(name)), { signal });
      },
      isSaved: () => unsaved.size === 0,
    };
    return drafts;
  };
})(window.kvorum);
