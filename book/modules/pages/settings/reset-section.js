// Resets a lesson or the whole course, after a backup.

import { div, element, prose } from "../../core/elements.js";
import { progress } from "../../core/progress.js";
import { transfer } from "../../core/work/main.js";
import { parts } from "../../study/parts.js";
import { removeOldPlace } from "../../unit/old-place.js";

/** @type {(lessons: { lesson: number; title: string }[], onReset: () => Promise<unknown>) => HTMLElement} */
export function resetSection(lessons, onReset) {
  const { action, aside, guarded, heading, row } = parts;
  const [refusal, status] = [element("div"), element("div", { role: "status", tabIndex: -1 })];
  const scope = element(
    "select",
    { ariaLabel: "What to reset", onchange: () => status.replaceChildren() },
    ...lessons.map(({ lesson, title }) => new Option(`Lesson ${lesson}: ${title}`, `${lesson}`)),
    new Option("The whole course", ""),
  );
  /** @param {string} text @param {HTMLElement[]} buttons */
  const say = (text, ...buttons) => {
    status.replaceChildren(element("p", {}, ...prose(text)), row(...buttons));
    status.focus();
  };

  const ask = guarded(refusal, async () => {
    const lesson = Number(scope.value) || null;
    const subject = lesson ? `lesson ${lesson}` : "the whole course";
    // A page can't tell whether a download succeeded, so the learner confirms that before anything is removed.
    const file = `kvorum-before-reset-${new Date().toISOString().slice(0, 19).replace(/\D/g, "-")}.jsonl`;
    // The backup names its reset, so that no other file undoes it.
    const planned = { lesson, at_ms: Date.now() };
    const downloaded = await progress.backUp(file, planned);
    const reset = guarded(refusal, async () => {
      if (downloaded && downloaded.text !== (await transfer("export", { before_reset: planned })).text)
        throw new Error("Your work has changed since that backup. Press Reset again to download a new one.");
      const { removed, has_code, backup = file } = await transfer("reset", planned);
      for (const it of lessons) if (it.lesson === (lesson ?? it.lesson)) removeOldPlace(it.lesson);
      await onReset();
      const code = has_code ? " Your code files are unchanged, and each exercise has its own Reset button." : "";
      say(
        `You reset ${subject}${removed ? `, which removed ${removed}` : ""}.${code} To undo this, import \`${backup}\`.`,
      );
    });
    say(
      downloaded
        ? `Check that your downloads have the backup \`${file}\`.`
        : "Kvorum will save a backup on your disk first.",
      action(`Reset ${subject}`, reset, true),
      action("Cancel", () => say("Nothing was reset.")),
    );
  });
  return div(
    "work-reset",
    heading("Start over"),
    aside(
      `A lesson's answers stop counting, and ${progress.resetRemoves} are removed. Resetting the whole course also removes your interviews. Your saved designs stay, and you get a backup first. Your other devices keep their progress.`,
    ),
    row(scope, action("Reset", ask)),
    refusal,
    status,
  );
}
