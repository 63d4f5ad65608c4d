// Turns the page's labs into pictures that ask a question and play the answer.

import { call } from "../core/call.js";
import { hasEngine } from "../core/capabilities.js";
import { pageLoaded } from "../core/elements.js";
import { progress } from "../core/progress.js";
import { createLab } from "./lab.js";

/** @param {string} selector */
const all = (selector) => [.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(selector))];

/** Shows the predictions that the reader made on an earlier visit. @param {ReturnType<typeof createLab>[]} labs */
async function restorePredictions(labs) {
  const asking = labs.filter((lab) => lab.path !== "");
  if (!hasEngine || asking.length === 0) return;
  await pageLoaded;
  // Grading needs the engine, so the static site first checks that there is something to grade.
  const isPredicted = (/** @type {SavedAttempt} */ { item }) =>
    asking.some(({ path }) => item.startsWith(`lab/${path}#`));
  if (!(await progress.mayHave((all) => all.some(isPredicted)))) return;
  const graded = await call("recall", { labs: asking.map((lab) => lab.path) });
  for (const lab of asking) if (graded[lab.path]) lab.restore(graded[lab.path]);
}

export function startLabs() {
  // If this fails, the lab asks again, and reports the problem when the reader answers.
  restorePredictions(all(".lab").map(createLab)).catch(() => {});
}
