// The frame of every page. It runs after the classic scripts, so a page's labs, polls and questions already exist.
import { kvorum } from "../kvorum.js";
import { enhanceCodeBlocks } from "./code-blocks.js";
import { markDestination } from "./destinations.js";
import { startLesson } from "./lesson.js";
import { followMovedAnchors } from "./moved-anchors.js";
import { enableSearch } from "./search.js";
import { checkOffReading } from "./task-end.js";
import { enableThemeSwitch } from "./theme.js";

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
  addEventListener("load", () => kvorum.fit(document));
}
// A page works without the challenges' marks and searches, so it ignores a failed download.
if (kvorum.hasEngine && !isWholeBook)
  kvorum.ledger
    .read()
    .then((all) => kvorum.live || all.some(({ item }) => /^(challenge|drill)\//.test(item)))
    .then((hasTried) => (hasTried ? kvorum.load("modules/challenge-progress/main.js") : undefined))
    .catch(() => {});
