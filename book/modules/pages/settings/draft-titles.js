// Names an item of the learner's work as the other pages do.
import { call } from "../../core/call.js";

/** `book/src/preprocess/titles.rs` writes these. @type {Record<string, string>} */
const TITLES = JSON.parse(document.querySelector("[data-titles]")?.getAttribute("data-titles") ?? "{}");

/** @type {Record<string, string>} */
const INTERVIEW_DRAFTS = {
  answer: "your unsent answer",
  board: "your drawing",
  choice: "your unsent choice",
  estimates: "your estimates",
  predictions: "your predictions",
  ticks: "the points that you ticked",
};

/** @param {string} brief @param {number} lesson */
async function drillTitle(brief, lesson) {
  // The other versions stay within reach even if the study module can't be loaded.
  const drill = await call("study/drill-open", { brief, lesson }).catch(() => undefined);
  return `Drawing from memory${drill ? `: ${drill.title}` : ""}, up to lesson ${lesson}`;
}

/** @param {string} name */
function codeTitle(name) {
  const id = name.replace(/\.java$/, "");
  const title = id === "playground" ? "The playground" : (TITLES[`exercise/draft/${id}`] ?? `Exercise ${id}`);
  return id === name ? title : `${title}, in Java`;
}

/** @param {string} key @param {any} value @returns {Promise<string>} */
export async function draftTitle(key, value) {
  const [kind, first, second, ...rest] = key.split("/");
  if (kind === "challenge")
    return (TITLES[`challenge/${first}`] ?? `Challenge ${first}`) + (second === "0" ? "" : `, review ${second}`);
  if (kind === "drill") return drillTitle(first, Number(second));
  if (kind === "whiteboard") return `Whiteboard: ${value.name}`;
  if (kind === "interview") return `Interview ${second}: ${INTERVIEW_DRAFTS[rest[0]] ?? "your notes"}`;
  if (first === "draft") return codeTitle(second);
  return first === "file" ? `Your file ${[second, ...rest].join("/")}` : "The exercises' hints and levels";
}
