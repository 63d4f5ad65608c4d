// The progress page: the learner's history, their weak topics, and a summary of their store.

import { call } from "../../core/call.js";
import { element } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { cheatSheet } from "./cheat-sheet.js";
import { historySection } from "./history.js";
import { weakTopics } from "./weak-topics.js";

const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="progress"]'));

/** @param {string} id @param {string} title @param {Children} content */
const section = (id, title, content) => element("section", { id }, parts.heading(title), ...content);

async function render() {
  const report = await call("study/progress", {});
  return [
    section("history", "History", historySection(report)),
    section("weak-topics", "Weak topics", weakTopics(report.weak)),
    cheatSheet(report.has_store),
  ];
}

export async function start() {
  await parts.screen(root, render);
  // The sections didn't exist when the browser looked for the address's anchor.
  document.getElementById(location.hash.slice(1))?.scrollIntoView();
  addEventListener("pageshow", (event) => event.persisted && parts.screen(root, render));
}
