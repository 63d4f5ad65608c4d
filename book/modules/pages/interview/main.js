// The mock interview. The address selects the screen: `?id=kv-1` is an interview or its report, and anything else is the
// start screen.
import "./assistant.js";
import "./model.js";
import "./model-settings.js";
import { call } from "../../core/call.js";
import { refused } from "../../core/elements.js";
import * as work from "../../core/work/main.js";
import { parts } from "../../study/parts.js";
import { awayMsOf } from "./clock.js";
import { draftsOf, hooks, root } from "./page.js";
import { showReport } from "./report.js";
import { showRoom } from "./room.js";
import { showStart } from "./start.js";

// The tests play the language model.
export { hooks };

/** Aborted when the current screen is left. */
let screen = new AbortController();
/** @param {"start" | "room" | "report"} name */
const enter = (name) => {
  screen.abort();
  screen = new AbortController();
  Object.assign(root.dataset, { screen: name, step: name === "start" ? "start" : "over", busy: "false" });
  scrollTo({ top: 0, behavior: "instant" });
  return screen.signal;
};

/** @param {InterviewState} interview */
export const showInterview = (interview) => {
  if (new URLSearchParams(location.search).get("id") !== interview.id)
    history.pushState(null, "", `?id=${encodeURIComponent(interview.id)}`);
  if (interview.step.kind === "over") showReport(interview, enter("report"));
  else if (interview.assistant) hooks.assistantRoom?.(interview, enter("room"));
  else showRoom(interview, enter("room"));
};

/** @param {object} choice */
export const begin = async (choice) => {
  const interview = await call("interview/begin", choice);
  // A deleted interview may have had the same id.
  draftsOf(interview.id).clear();
  showInterview(interview);
};

let shownSearch = location.search;
const route = async () => {
  shownSearch = location.search;
  const id = new URLSearchParams(location.search).get("id");
  const signal = enter("start");
  root.dataset.busy = "true";
  root.replaceChildren(parts.aside("Loading…"));
  try {
    await work.drafts("interview/draft/").refresh();
    const reply = await (id
      ? call("interview/open", { id, away_ms: awayMsOf(id) })
      : call("interview/look", { lobby_only: true }));
    if (signal.aborted) return;
    if ("step" in reply) showInterview(reply);
    else showStart(reply);
  } catch (error) {
    if (signal.aborted) return;
    root.replaceChildren(
      refused(parts.sentence(error.message)),
      parts.row(
        parts.action("Try again", route, true),
        parts.link("All interviews", "interview.html", "kv-button plain"),
      ),
    );
  }
  if (!signal.aborted) root.dataset.busy = "false";
};

export async function start() {
  root.classList.add("study-app");
  addEventListener("popstate", () => {
    // A link to a heading also fires this event.
    if (root.dataset.screen !== "start" || location.search !== shownSearch) route();
  });
  // The time that a page spends in the back/forward cache is an absence too.
  addEventListener("pageshow", ({ persisted }) => persisted && root.dataset.screen === "room" && route());
  await route();
}
