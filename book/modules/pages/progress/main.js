// The progress page: the learner's history, their weak topics, and a summary of their store.
import { element, kvorum } from "../../kvorum.js";
import { cheatSheet } from "./cheat-sheet.js";
import { historySection } from "./history.js";
import { weakTopics } from "./weak-topics.js";

const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="progress"]'));

/** @param {string} id @param {string} title @param {Children} content */
const section = (id, title, content) => element("section", { id }, kvorum.parts.heading(title), ...content);

async function render() {
  const report = await kvorum.study("progress");
  return [
    section("history", "History", historySection(report)),
    section("weak-topics", "Weak topics", weakTopics(report.weak)),
    cheatSheet(report.has_store),
  ];
}

async function start() {
  await kvorum.load("modules/study/parts.js");
  await kvorum.parts.screen(root, render);
  // The sections didn't exist when the browser looked for the address's anchor.
  document.getElementById(location.hash.slice(1))?.scrollIntoView();
  addEventListener("pageshow", (event) => event.persisted && kvorum.parts.screen(root, render));
}

kvorum.appStarted = start();
