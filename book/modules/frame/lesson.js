// A lesson's page has two views. The address of a unit or of one of its steps plays that unit of the path. Any other address
// shows the whole chapter, as the page does without JavaScript.
import { hasEngine } from "../core/capabilities.js";
import { fit } from "../core/fit.js";
import { readPreference } from "../core/preferences.js";
import { createUnitPlayer } from "../unit/player.js";
import { createLessonBar } from "./lesson-bar.js";
import { createLessonEnd } from "./lesson-end.js";
import { anchorTarget } from "./moved-anchors.js";

/** If this is "page", the address of a heading opens the chapter. Earlier releases had a switch that set it. */
const VIEW_KEY = "kvorum-lesson-view";

/** @param {HTMLElement[]} sections */
export function startLesson(sections) {
  const { classList } = document.documentElement;
  const endBox = /** @type {HTMLElement} */ (document.getElementById("finish"));
  const lesson = Number(endBox.dataset.number);
  createLessonEnd(endBox, lesson);
  document.getElementById("mdbook-content")?.before(createLessonBar(lesson, sections));
  /** A link to a heading keeps the current view. @type {"path" | "chapter"} */
  let view = readPreference(VIEW_KEY) === "page" ? "chapter" : "path";

  const showAddress = () => {
    const target = anchorTarget();
    if (target?.dataset.moved) return;
    const place = player?.find(target?.id ?? location.hash.slice(1));
    const isHeading = place?.step.kind === "section" || (place?.step.kind === "optional" && !place.step.isStage);
    const wasStepped = classList.contains("is-stepped");
    view = !place ? "chapter" : isHeading && !target?.dataset.unit ? (history.state?.view ?? view) : "path";
    classList.toggle("is-stepped", view === "path");
    if (place && view === "path") {
      history.replaceState({ view }, "", `#${place.step.anchor}`);
      return player?.show(place);
    }
    history.replaceState({ view }, "");
    player?.close();
    for (const section of sections) section.hidden = false;
    fit(document);
    if (wasStepped) target ? target.scrollIntoView() : scrollTo(0, 0);
  };

  /** @param {string} anchor */
  const showChapter = (anchor) => {
    history.pushState({ view: "chapter" }, "", anchor ? `#${anchor}` : location.pathname);
    showAddress();
  };
  // The path grades answers and runs the store, which a book from the standard mdBook can't do.
  const player = hasEngine ? createUnitPlayer(lesson, sections, showChapter) : undefined;
  const openAddress = async () => {
    // A unit's address opens the step at which the learner left it, perhaps in the terminal.
    if (location.hash.startsWith("#unit-")) await player?.loadPlaces();
    document.body.classList.add("has-steps");
    showAddress();
  };
  if (!location.hash.startsWith("#unit-")) player?.loadPlaces();
  openAddress();
  // A link within the page also causes this event.
  addEventListener("popstate", openAddress);
}
