// Keeps the editor and the stored draft in sync. Typing is saved, and a change from another editor or tab is shown but
// never overwritten without asking.

import { button, div, element } from "../../core/elements.js";
import { progress } from "../../core/progress.js";
import { queue } from "../../core/turns.js";
import { backend } from "./backend.js";

const SAVE_AFTER_MS = 300;
const LOOK_EVERY_MS = 1500;

/** @param {ExerciseTask} task @param {string} describedBy */
export const createDraft = (task, describedBy) => {
  const note = element("span", { className: "note" });
  const question = element("div", { className: "conflict", role: "alert" });
  const box = div("editor hljs");
  /** @type {DraftVersion} */
  let { text: saved, version } = task;
  let isAsking = false;
  let timer;

  const changed = () => {
    note.textContent = "";
    clearTimeout(timer);
    timer = setTimeout(save, SAVE_AFTER_MS);
  };
  const editor = window.kvorum.editor.edit({
    parent: box,
    text: task.text,
    language: task.kind === "hunt" ? "script" : task.language,
    label: `${task.file}, your file`,
    describedBy,
    changed,
  });

  /** @param {DraftVersion} found */
  const take = (found) => {
    ({ text: saved, version } = found);
    editor.replace(found.text ?? "");
  };

  /** @param {DraftVersion} found */
  const ask = (found) => {
    isAsking = true;
    const choice = (text, act) =>
      button(text, () => {
        isAsking = false;
        question.replaceChildren();
        act();
        editor.focus();
      });
    const mine = choice("Keep the editor's version", () => {
      ({ version } = found);
      saved = null;
      save();
    });
    const isGone = found.text === null;
    const text = isGone
      ? "The file was deleted from your disk."
      : `The file changed both ${progress.otherEditor} and in this editor. Nothing is saved until you choose a version.`;
    const theirs = isGone ? [] : [choice(`Use the version ${progress.otherEditor}`, () => take(found))];
    question.replaceChildren(element("p", {}, text), ...theirs, mine);
  };

  // Requests run one at a time, because each names the version that the previous one returned.
  const enqueue = queue();
  /** @param {() => Promise<void>} work */
  const inTurn = (work) =>
    enqueue(work).catch((error) => {
      note.textContent = `Not saved: ${error.message}`;
    });
  const isSaved = () => editor.text() === saved;
  const save = () =>
    inTurn(async () => {
      if (isAsking || isSaved()) return;
      const text = editor.text();
      const answer = await backend.save(task, text, version);
      if (answer.found) {
        ask(answer.found);
        return;
      }
      ({ version } = answer);
      saved = text;
      if (isSaved()) note.textContent = progress.problem() ? "Not saved: copy your code before you leave" : "Saved";
    });
  const look = () =>
    inTurn(async () => {
      if (isAsking || document.hidden) return;
      const { found } = await backend.look(task, version);
      if (!found) return;
      if (found.text === null || !isSaved()) {
        ask(found);
        return;
      }
      take(found);
      note.textContent = `Reloaded because the file changed ${progress.otherEditor}`;
    });

  const looking = setInterval(() => (isSaved() ? look() : save()), LOOK_EVERY_MS);
  const listeners = new AbortController();
  const { signal } = listeners;
  /** @param {Event} event */
  const warn = (event) => {
    if (isSaved()) return;
    save();
    event.preventDefault();
  };
  addEventListener("beforeunload", warn, { signal });
  // Phones discard a hidden tab without `beforeunload`.
  document.addEventListener("visibilitychange", () => progress.beforeClose(save), { signal });
  return {
    box,
    note,
    question,
    editor,
    replace(text) {
      editor.replace(text);
      changed();
    },
    async settle() {
      await save();
      return isSaved();
    },
    close() {
      clearInterval(looking);
      clearTimeout(timer);
      listeners.abort();
      editor.close();
    },
  };
};
