// The home page. A first visit shows the guided tour, and every other visit shows the path beside the learner's board.

import { call } from "../../core/call.js";
import { readPreference, writePreference } from "../../core/preferences.js";
import { progress } from "../../core/progress.js";
import { parts } from "../../study/parts.js";
import { createPathView } from "./path-view.js";
import { showWelcome } from "./welcome.js";

const TOUR_SEEN_KEY = "kvorum-tour-seen";

const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="home"]'));
const query = new URLSearchParams(location.search);
/** @type {ReturnType<typeof createPathView> | undefined} */
let view;

const leaveTour = () => writePreference(TOUR_SEEN_KEY, "yes");

/** @param {StudyPath} [known] The path, if it has just been read. */
async function showPath(known) {
  leaveTour();
  document.documentElement.classList.add("has-path");
  await parts.screen(root, async () => {
    const path = known ?? (await call("study/path", {}));
    view = createPathView(path);
    return view.render();
  });
  view?.showStore();
}

const showTour = () => showWelcome(root, leaveTour);

export async function start() {
  if (query.has("tour")) return showTour();
  if (["path", "plan", "short"].some((name) => query.has(name))) {
    history.replaceState(null, "", location.pathname);
    await showPath();
    if (query.has("plan")) view?.editPlan();
    if (query.has("short")) await view?.chooseShortPath();
    return;
  }
  if (readPreference(TOUR_SEEN_KEY)) return showPath();
  const { isNew, path } = await progress.firstVisit();
  return isNew ? showTour() : showPath(path);
}

// The Back button can restore the page from memory, with a path that is out of date.
addEventListener("pageshow", (event) => event.persisted && location.reload());
// A phone keeps the page open for days, and a unit may have been finished in another tab or in the terminal.
document.addEventListener("visibilitychange", () => document.hidden || view?.refresh());
