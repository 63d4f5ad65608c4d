// Turns the page's labs into pictures that ask a question and play the answer.
import { kvorum } from "../kvorum.js";
import { createLab } from "./lab.js";

/** @param {string} selector */
const all = (selector) => [.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(selector))];

/** Shows the predictions that the reader made on an earlier visit. @param {ReturnType<typeof createLab>[]} labs */
async function restorePredictions(labs) {
  const asking = labs.filter((lab) => lab.path !== "");
  if (!kvorum.hasEngine || asking.length === 0) return;
  await kvorum.pageLoaded;
  // Grading needs the engine, so the static site first checks that there is something to grade.
  const saved = await kvorum.ledger.read();
  if (!kvorum.live && !asking.some(({ path }) => saved.some(({ item }) => item.startsWith(`lab/${path}#`)))) return;
  const graded = await kvorum.examine("recall", { labs: asking.map((lab) => lab.path) });
  for (const lab of asking) if (graded[lab.path]) lab.restore(graded[lab.path]);
}

// If this fails, the lab asks again, and reports the problem when the reader answers.
restorePredictions(all(".lab").map(createLab)).catch(() => {});
