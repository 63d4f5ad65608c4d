// The box in a lesson's last step, which records that the lesson is finished and leads to the next step of the plan.
import { button, element, kvorum, prose } from "../kvorum.js";

/**
 * @param {HTMLElement} box
 * @param {number} lesson
 * @param {(href: string) => void} onNext Receives the address of the next step whenever it changes.
 * @returns {() => Promise<void>} A function that marks the lesson as read.
 */
export function createLessonEnd(box, lesson, onNext) {
  if (!kvorum.hasEngine) return async () => {};
  // The plan can assign the model answer alone, whether or not its lesson is finished.
  const task = new URLSearchParams(location.search).get("task") === "model-answer" ? "model-answer" : undefined;
  const subject = task ? "the model answer" : `lesson ${lesson}`;
  const title = element("h2", { tabIndex: -1 });
  const status = element("p", { ariaLive: "polite" });
  const onward = element("a", { className: "kv-button onward" }, "Continue");
  const practice = element(
    "a",
    { className: "kv-button plain", href: `review.html?mode=practice&lesson=${lesson}` },
    "Practice this lesson",
  );

  /** @param {boolean} isFinished @param {{ what: string, href: string }} [next] */
  const render = (isFinished, next) => {
    [markRead.hidden, onward.hidden, onward.href] = [isFinished, !isFinished, next?.href ?? "index.html"];
    box.classList.toggle("is-finished", isFinished);
    title.textContent = isFinished ? `You finished ${subject}` : `Finished ${subject}?`;
    const advice = isFinished ? "Today's plan has your next step." : "Mark it as read, and your plan moves on.";
    status.replaceChildren(...prose(next ? `Next: ${next.what}.` : advice));
    onNext(onward.href);
  };

  const finish = async () => {
    if (box.ariaBusy === "true") return;
    box.ariaBusy = "true";
    try {
      await (task ? kvorum.study("read", { lesson, task }) : kvorum.finish("read", { lesson }));
      // Naming the next step takes the study module, which only a learner with a plan has already downloaded.
      const hasPlan = kvorum.live || (await kvorum.ledger.hasPlan());
      const hadFocus = document.activeElement === markRead;
      const summary = hasPlan ? await kvorum.study("summary") : undefined;
      render(true, summary?.is_day_done ? undefined : summary?.next);
      if (hadFocus) title.focus();
    } catch (error) {
      status.replaceChildren(element("span", { className: "refused" }, `Not saved: ${error.message}`));
    }
    box.ariaBusy = "false";
  };
  const markRead = button("Mark as read", finish, { className: "kv-button" });
  box.append(title, status, element("div", {}, markRead, onward, task ? "" : practice));
  render(false);

  // A vote in the closing poll, or another tab, can also finish the lesson.
  const refresh = async () => {
    const finished = await kvorum.finishedLessons().catch(() => undefined);
    if (!finished || task || box.ariaBusy === "true") return;
    if (finished.includes(lesson) !== box.classList.contains("is-finished")) render(finished.includes(lesson));
  };
  refresh();
  kvorum.storage.onChange((key) => key === "answers" && refresh());
  document.addEventListener("voted", refresh);
  addEventListener("pageshow", (event) => event.persisted && refresh());
  return finish;
}
