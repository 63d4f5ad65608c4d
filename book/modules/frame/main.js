// The script that every page of the book loads. The frame comes last, so a page's labs, polls and questions already exist.

import { hasEngine } from "../core/capabilities.js";
import { fit } from "../core/fit.js";
import { progress } from "../core/progress.js";
import { startCore } from "../core/start.js";
import { startDials } from "../dial/main.js";
import { startLabs } from "../labs/main.js";
import { startDiagrams } from "../lesson/diagrams.js";
import { startPolls } from "../lesson/polls.js";
import { startQuestions } from "../lesson/questions.js";
import { startTabs } from "../lesson/tabs.js";
import { startComparisons } from "../lesson/toys/compare.js";
import { startCurves } from "../lesson/toys/curve.js";
import { startRings } from "../lesson/toys/ring.js";
import { startTrees } from "../lesson/toys/tree.js";
import { startSandbox } from "../picture/player/bench.js";
import { enhanceCodeBlocks } from "./code-blocks.js";
import { markDestination } from "./destinations.js";
import { startLesson } from "./lesson.js";
import { followMovedAnchors } from "./moved-anchors.js";
import { startPages } from "./pages.js";
import { enableSearch } from "./search.js";
import { checkOffReading } from "./task-end.js";
import { enableThemeSwitch } from "./theme.js";

startCore();
startSandbox();
startRings();
startTrees();
startCurves();
startComparisons();
startTabs();
startDiagrams();
startDials();
startLabs();
startPolls();
startQuestions();
startPages();

followMovedAnchors();
markDestination();
enableThemeSwitch();
enableSearch();
enhanceCodeBlocks();
checkOffReading();

// The page for printing contains every other page, and shows only their text.
const isWholeBook = document.body.classList.contains("whole-book");
const steps = /** @type {HTMLElement[]} */ ([...document.querySelectorAll(".lesson-step")]);
if (steps.length > 0 && !isWholeBook) startLesson(steps);
else {
  document.documentElement.classList.remove("is-stepped");
  addEventListener("load", () => fit(document));
}
// A page works without the challenges' marks and searches, so it ignores a failed download.
if (hasEngine && !isWholeBook)
  progress
    .mayHave((all) => all.some(({ item }) => /^(challenge|drill)\//.test(item)))
    .then((hasTried) => (hasTried ? import("../challenge-progress/main.js") : undefined))
    .catch(() => {});
