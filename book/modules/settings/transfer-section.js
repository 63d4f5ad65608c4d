// Says where progress is saved, and exports and imports it.
import { element, kvorum, prose } from "../kvorum.js";

/**
 * @typedef {object} ImportReport
 * @property {boolean} is_imported
 * @property {number} answers
 * @property {number} designs
 * @property {number} known The answers that the learner already had.
 * @property {string[]} notes
 * @property {{ error: string }[]} bad The first of the `bad_count` lines that can't be read.
 * @property {number} bad_count
 */

const { ledger, live, storage } = kvorum;

async function storageNote() {
  if (live)
    return "Your progress is saved in the progress database on your disk, which the `kvorum` command also uses.";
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

/** @param {() => Promise<void>} onImport */
export async function transferSection(onImport) {
  const { action, aside, counted, guarded, row, sentence } = kvorum.parts;
  const [note, refusal, status] = [element("p"), element("div"), element("div", { role: "status", tabIndex: -1 })];
  const showNote = async () => note.replaceChildren(...prose(await storageNote()));

  const save = guarded(refusal, async () => {
    const { summary } = await ledger.download();
    const contents = summary ? ` Besides your answers and saved designs, the file has ${summary}.` : "";
    status.replaceChildren(element("p", {}, "Your progress was exported.", contents));
    await showNote();
  });

  /** @param {File} file @param {boolean} skip_bad */
  const upload = (file, skip_bad) =>
    guarded(refusal, async () => {
      status.replaceChildren();
      /** @type {ImportReport} */
      const { is_imported, answers, designs, known, notes, bad, bad_count } = await ledger.upload(file, { skip_bad });
      const unreadable = counted(bad_count, "unreadable line");
      if (is_imported) {
        const skipped = [known > 0 && `${counted(known, "answer")} that you already had`, bad_count > 0 && unreadable];
        const rest = skipped.some(Boolean) ? ` Skipped ${skipped.filter(Boolean).join(" and ")}.` : "";
        const drawn = designs > 0 ? ` and ${counted(designs, "design")}` : "";
        status.replaceChildren(element("p", {}, `Imported ${counted(answers, "answer")}${drawn}.${rest}`));
        status.append(...notes.map((it) => element("p", {}, it)));
        await onImport();
      } else {
        status.replaceChildren(
          element("p", { className: "refused" }, `Nothing was imported, because ${file.name} has ${unreadable}.`),
          element("ul", {}, ...bad.map(({ error }) => element("li", {}, sentence(error)))),
          row(action("Import the other lines", upload(file, true))),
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
    "The file has the same format as `kvorum progress export`, and includes your saved designs, exercise code, interviews and drafts. Importing adds to your progress, and deletes nothing.";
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
