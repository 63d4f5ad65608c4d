// Checks off the plan's reading tasks, and leads to the next task.

import { call } from "../core/call.js";
import { hasEngine } from "../core/capabilities.js";
import { button, element } from "../core/elements.js";

/** The pages that are one task each, by the `task` in their address. @type {Record<string, string>} */
const PAGE_QUESTIONS = {
  sheet: "Finished this cheat sheet?",
  "deep-dive": "Finished this deep dive?",
  "model-answer": "Finished the model answer?",
};

/** Adds a box that checks off the page. @param {ReadingKind} task */
function showPageEnd(task) {
  const name = decodeURIComponent(location.pathname.replace(/.*\/|\.html$/g, ""));
  const lesson = Number.parseInt(name, 10) || null;
  const status = element("p", { ariaLive: "polite" }, "Check it off, and go on with the path.");
  const finish = async () => {
    if (box.ariaBusy === "true") return;
    box.ariaBusy = "true";
    try {
      await call("study/read", { task, lesson, section: name.replace(/^\d+-dive-/, "") });
      const { next, is_day_done } = await call("study/path", {});
      // The path's page says that the day's plan has ended.
      location.assign(is_day_done ? "index.html?path" : next.href);
    } catch (error) {
      status.replaceChildren(element("span", { className: "refused" }, `Not saved: ${error.message}`));
      box.scrollIntoView({ block: "nearest" });
    }
    box.ariaBusy = "false";
  };
  const done = button("Mark as read", finish, { className: "kv-button" });
  const box = element("div", { className: "lesson-end" }, element("h2", {}, PAGE_QUESTIONS[task]), status, done);
  // A model answer is only a part of its chapter.
  if (task === "model-answer") return [...document.querySelectorAll('[data-part="Interview"]')].at(-1)?.append(box);
  const main = document.querySelector("main");
  main?.insertBefore(box, main.querySelector(":scope > :is(.pager, .ledger)"));
}

export function checkOffReading() {
  const task = new URLSearchParams(location.search).get("task") ?? "";
  if (hasEngine && Object.hasOwn(PAGE_QUESTIONS, task)) showPageEnd(/** @type {ReadingKind} */ (task));
}
