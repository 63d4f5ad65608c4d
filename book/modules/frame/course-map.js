// Fills in the course map and the list of lessons with the reader's progress.
import { element, kvorum } from "../kvorum.js";
import { readPosition } from "./preferences.js";

/** @param {Element} link */
const lessonNumber = (link) => Number.parseInt(link.getAttribute("href") ?? "", 10);

/** @param {Element} status @param {number[]} finished */
function render(status, finished) {
  const lessons = [...document.querySelectorAll(".lesson-list a")];
  const unfinished = lessons.filter((link) => !finished.includes(lessonNumber(link)));
  const started = unfinished.find((link) => readPosition(lessonNumber(link)));
  const next = started ?? unfinished[0];
  for (const link of document.querySelectorAll(".course a")) {
    const lesson = lessonNumber(link);
    const isFinished = finished.includes(lesson);
    const fraction = isFinished ? 1 : (readPosition(lesson)?.fraction ?? 0);
    link.classList.toggle("is-finished", isFinished);
    link.classList.toggle("is-next", next !== undefined && lesson === lessonNumber(next));
    link.setAttribute("style", `--done: ${100 * fraction}%`);
    link.querySelector(".number")?.replaceChildren(isFinished ? "✓" : `${lesson}`);
  }
  const [text, href] = next
    ? [`${started ? "Continue" : "Start"} lesson ${lessonNumber(next)}`, next.getAttribute("href") ?? ""]
    : ["Take the mock interview", "interview.html"];
  status.replaceChildren(
    element("a", { className: "kv-button", href }, text),
    element("span", {}, `${lessons.length - unfinished.length} of ${lessons.length} lessons finished`),
  );
}

export function showCourseProgress() {
  const status = document.querySelector(".course-status");
  if (!status) return;
  // The map works without the marks, so a page that can't read them shows none.
  const refresh = async () => render(status, kvorum.hasEngine ? await kvorum.finishedLessons().catch(() => []) : []);
  refresh();
  kvorum.storage.onChange((key) => key === "answers" && refresh());
  addEventListener("pageshow", (event) => event.persisted && refresh());
}
