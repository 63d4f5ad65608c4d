// Says where progress is saved, and exports and imports it.

import { element, prose } from "../../core/elements.js";
import { ledger } from "../../core/ledger.js";
import { progress } from "../../core/progress.js";
import { storage } from "../../core/storage.js";
import { parts } from "../../study/parts.js";

/** @param {() => Promise<void>} onImport */
export async function transferSection(onImport) {
  const { action, aside, counted, guarded, row, sentence } = parts;
  const [note, refusal, status] = [element("p"), element("div"), element("div", { role: "status", tabIndex: -1 })];
  const showNote = async () => note.replaceChildren(...prose(await progress.describe()));

  const save = guarded(refusal, async () => {
    status.replaceChildren();
    const { summary, left_out } = await ledger.download(undefined, {
      onIncomplete: (message) => status.append(element("p", { className: "refused" }, ...prose(message))),
    });
    const contents = summary ? ` Besides your answers and saved designs, the file has ${summary}.` : "";
    status.prepend(element("p", {}, "Your progress was exported.", contents));
    if (left_out.length > 0)
      status.append(
        element("p", {}, "The file leaves out:"),
        element("ul", { className: "left-out" }, ...left_out.map((it) => element("li", {}, it))),
      );
    await showNote();
  });

  /** @param {File} file @param {boolean} skip_bad */
  const upload = (file, skip_bad) =>
    guarded(refusal, async () => {
      status.replaceChildren();
      /** @type {ProgressImportReply} */
      const report = await ledger.upload(file, { skip_bad });
      const { is_imported, is_cut, answers, designs, known, still_reset, restored, notes, bad } = report;
      const badCount = report.bad_count - Number(is_cut);
      const unreadable = counted(badCount, "unreadable line");
      if (is_imported) {
        const skipped = [known > 0 && `${counted(known, "answer")} that you already had`, badCount > 0 && unreadable];
        const rest = skipped.some(Boolean) ? ` Skipped ${skipped.filter(Boolean).join(" and ")}.` : "";
        const drawn = designs > 0 ? ` and ${counted(designs, "design")}` : "";
        status.replaceChildren(element("p", {}, `Imported ${counted(answers, "answer")}${drawn}.${rest}`));
        if (restored.length > 0) notes.unshift("The reset is undone, and your earlier answers count again.");
        if (still_reset > 0)
          notes.unshift(
            `The file also has ${counted(still_reset, "answer")} that you reset here, and a reset answer doesn't count. To undo a reset, import the backup that it saved, which has “before-reset” in its name.`,
          );
        status.append(...notes.map((it) => element("p", {}, it)));
        await onImport();
      } else {
        const problem = is_cut ? "is incomplete" : `has ${unreadable}`;
        status.replaceChildren(
          element("p", { className: "refused" }, `Nothing was imported, because ${file.name} ${problem}.`),
          element("ul", {}, ...bad.map(({ error }) => element("li", {}, sentence(error)))),
          row(action(is_cut ? "Import what is left" : "Import the other lines", upload(file, true))),
        );
      }
      status.focus();
    });

  const picker = element("input", { type: "file", hidden: true });
  picker.onchange = () => {
    const file = picker.files?.[0];
    // Clearing the input lets the learner choose the same file again after fixing it.
    if (file) upload(file, false)();
    picker.value = "";
  };
  await showNote();
  storage.onChange(showNote);
  const format =
    "The file has the same format as `kvorum progress export`, and includes your saved designs, exercise code, interviews and drafts. Importing adds to your progress, and never takes any away. If a draft changed on only one device, you get that version.";
  return element(
    "div",
    {},
    note,
    row(
      action("Export progress", save),
      action("Import progress", () => picker.click()),
      picker,
    ),
    refusal,
    status,
    aside(...prose(format)),
  );
}
