// Shows the learner's progress in every list of challenges.

import { call } from "../core/call.js";
import { element } from "../core/elements.js";
import { progress } from "../core/progress.js";

/** @type {Record<string, string>} */
const LABELS = { begun: "Started", seen: "Solution seen", passed: "Passed", due: "Due for review" };

async function addMarks() {
  // The static site would have to download the study module to learn that nothing was tried.
  if (!(await progress.mayHave((all) => all.some(({ item }) => item.startsWith("challenge/"))))) return;
  const { statuses } = await call("study/challenge-list", {});
  for (const item of document.querySelectorAll("[data-challenge]")) {
    const status = statuses[item.getAttribute("data-challenge") ?? ""];
    if (!Object.hasOwn(LABELS, status)) continue;
    item.setAttribute("data-status", status);
    item.querySelector("small")?.append(" · ", element("em", {}, LABELS[status]));
  }
}

export function markChallenges() {
  const observer = new IntersectionObserver((entries) => {
    if (!entries.some((it) => it.isIntersecting)) return;
    observer.disconnect();
    // The lists work without the marks, so a page that can't read them shows none.
    addMarks().catch(() => {});
  });
  for (const list of document.querySelectorAll(".challenge-list")) observer.observe(list);
}
