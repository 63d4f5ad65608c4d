// Checks off the plan's reading tasks, and leads to the next task.
import { button, element, kvorum, prose } from "../kvorum.js";

/** The pages that are one task each, by the `task` in their address. @type {Record<string, string>} */
const PAGE_QUESTIONS = {
  overview: "Finished the overview?",
  sheet: "Finished this cheat sheet?",
  "deep-dive": "Finished this deep dive?",
};
/** The parts of a lesson that are one task each. @type {Record<string, { task: string, done: string }>} */
const LESSON_PARTS = {
  Essentials: { task: "essentials", done: "You read the essentials." },
  Interview: { task: "model-answer", done: "You read the model answer." },
};

/** Adds a box that checks off the page. @param {string} task */
function showPageEnd(task) {
  const name = decodeURIComponent(location.pathname.replace(/.*\/|\.html$/g, ""));
  const lesson = Number.parseInt(name, 10) || null;
  const status = element("p", { ariaLive: "polite" }, "Check it off, and go on with today's plan.");
  const finish = async () => {
    if (box.ariaBusy === "true") return;
    box.ariaBusy = "true";
    try {
      await kvorum.study("read", { task, lesson, section: name.replace(/^\d+-dive-/, "") });
      /** @type {StudySummary} */
      const { is_day_done, next } = await kvorum.study("summary");
      location.assign(is_day_done ? "index.html" : next.href);
    } catch (error) {
      status.replaceChildren(element("span", { className: "refused" }, `Not saved: ${error.message}`));
      box.scrollIntoView({ block: "nearest" });
    }
    box.ariaBusy = "false";
  };
  const done = () => button("Mark as read", finish, { className: "kv-button" });
  const box = element("div", { className: "lesson-end" }, element("h2", {}, PAGE_QUESTIONS[task]), status, done());
  const main = document.querySelector("main");
  main?.insertBefore(box, main.querySelector(":scope > :is(#optional-labs, .pager, .ledger)"));
  // A reader who goes on to the optional labs has left the box far behind.
  if (document.getElementById("optional-labs"))
    main?.insertBefore(element("p", {}, done()), main.querySelector(":scope > :is(.pager, .ledger)"));
}

/** Checks off a part of a lesson when the reader goes past its last step. */
function followLessonParts() {
  const notice = element("p", { className: "resume-notice task-notice", role: "status" });
  document.addEventListener("lesson-advance", async (event) => {
    /** @type {{ lesson: number, from: HTMLElement, to: HTMLElement }} */
    const { lesson, from, to } = /** @type {CustomEvent} */ (event).detail;
    const part = LESSON_PARTS[from.dataset.part ?? ""];
    // The lesson's last step has a box that checks off the task by itself.
    if (!part || from.dataset.part === to.dataset.part || to.querySelector(".lesson-end")) return;
    // This takes the study module, which only a learner with a plan has already downloaded.
    if (!kvorum.live && !(await kvorum.ledger.hasPlan())) return;
    try {
      await kvorum.study("read", { task: part.task, lesson });
      /** @type {StudySummary} */
      const { blocks, is_day_done, next } = await kvorum.study("summary");
      const activity = part.task.replace("-", "_");
      if (!blocks.some((block) => block.activity === activity && block.lesson === lesson)) return;
      const [advice, href] = is_day_done
        ? ["That completes today's plan.", "index.html"]
        : [`Next: ${next.what}.`, next.href];
      notice.replaceChildren(
        element("span", {}, element("b", {}, `✓ ${part.done} `), ...prose(advice)),
        element("a", { className: "kv-button", href }, is_day_done ? "Today" : "Continue"),
      );
    } catch (error) {
      notice.replaceChildren(element("span", { className: "refused" }, `Not saved: ${error.message}`));
    }
    to.before(notice);
  });
}

export function checkOffReading() {
  if (!kvorum.hasEngine) return;
  const task = new URLSearchParams(location.search).get("task") ?? "";
  if (Object.hasOwn(PAGE_QUESTIONS, task)) showPageEnd(task);
  // A lesson's questions and its closing poll are about the essentials, which a short plan may never assign.
  const tests = '.lesson-step:is([data-part="Interview"]:has(.quiz), [data-part="Quiz"])';
  if (task === "model-answer") for (const step of document.querySelectorAll(tests)) step.remove();
  followLessonParts();
}
