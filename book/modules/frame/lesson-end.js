// The box at the end of a chapter, which records that the chapter is read and leads back to the path.

import { hasEngine } from "../core/capabilities.js";
import { button, element } from "../core/elements.js";
import { progress } from "../core/progress.js";
import { storage } from "../core/storage.js";

/** @param {HTMLElement} box @param {number} lesson */
export function createLessonEnd(box, lesson) {
  if (!hasEngine) return;
  const title = element("h2", { tabIndex: -1 });
  const status = element("p", { ariaLive: "polite" });
  const onward = element("a", { className: "kv-button", href: "index.html?path" }, "Back to the path");
  const practice = element(
    "a",
    { className: "kv-button plain", href: `review.html?mode=practice&lesson=${lesson}` },
    "Practice this lesson",
  );

  /** @param {boolean} isFinished */
  const render = (isFinished) => {
    [markRead.hidden, onward.hidden] = [isFinished, !isFinished];
    box.classList.toggle("is-finished", isFinished);
    title.textContent = isFinished ? `You finished lesson ${lesson}` : `Finished lesson ${lesson}?`;
    status.textContent = isFinished ? "Review will ask you about it." : "Mark it to tick off its units.";
  };

  const finish = async () => {
    if (box.ariaBusy === "true") return;
    box.ariaBusy = "true";
    try {
      await progress.finish(lesson);
      const hadFocus = document.activeElement === markRead;
      render(true);
      if (hadFocus) title.focus();
    } catch (error) {
      status.replaceChildren(element("span", { className: "refused" }, `Not saved: ${error.message}`));
    }
    box.ariaBusy = "false";
  };
  const markRead = button("Mark as read", finish, { className: "kv-button" });
  box.append(title, status, element("div", {}, markRead, onward, practice));
  render(false);

  // Another tab can also finish the lesson.
  const refresh = async () => {
    const finished = await progress.finishedLessons().catch(() => undefined);
    if (!finished || box.ariaBusy === "true") return;
    if (finished.includes(lesson) !== box.classList.contains("is-finished")) render(finished.includes(lesson));
  };
  refresh();
  storage.onChange((key) => key === "answers" && refresh());
  addEventListener("pageshow", (event) => event.persisted && refresh());
}
