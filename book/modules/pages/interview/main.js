// The mock interview. The address selects the screen: `?id=kv-1` is an interview or its report, and anything else is the
// start screen.
"use strict";

window.kvorum.appStarted = (async (kvorum) => {
  const FILES =
    "../../core/static/interview voice clock talk review results board choices show-me composer tasks search room report start".split(" ");
  /** Files that add to `kvorum.interview.hooks`. @type {string[]} */
  const EXTENSIONS = [
    "model.css",
    "../../core/model-transport.js",
    "model-settings.js",
    "model.js",
    "assistant.css",
    "assistant.js",
  ];
  const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="interview"]'));
  const { refused } = kvorum;
  const app = /** @type {InterviewApp} */ ({ root, hooks: {} });
  kvorum.interview = app;

  try {
    const own = [...FILES.map((name) => `${name}.js`), ...EXTENSIONS].map((name) => `modules/pages/interview/${name}`);
    await kvorum.load("modules/study/parts.js", "modules/core/work/main.js", ...own);
  } catch (error) {
    root.prepend(refused(error.message));
    return;
  }
  const { parts } = kvorum;
  root.classList.add("study-app");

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

  app.show = (interview) => {
    if (new URLSearchParams(location.search).get("id") !== interview.id)
      history.pushState(null, "", `?id=${encodeURIComponent(interview.id)}`);
    if (interview.step.kind === "over") app.report(interview, enter("report"));
    else if (interview.assistant) app.hooks.assistantRoom?.(interview, enter("room"));
    else app.room(interview, enter("room"));
  };

  app.begin = async (choice) => {
    const interview = await app.call("begin", choice);
    // A deleted interview may have had the same id.
    app.drafts(interview.id).clear();
    app.show(interview);
  };

  let shownSearch = location.search;
  const route = async () => {
    shownSearch = location.search;
    const id = new URLSearchParams(location.search).get("id");
    const signal = enter("start");
    root.dataset.busy = "true";
    root.replaceChildren(parts.aside("Loading…"));
    try {
      await kvorum.work.drafts("interview/draft/").refresh();
      const reply = await (id
        ? app.call("open", { id, away_ms: app.awayMs(id) })
        : app.call("look", { lobby_only: true }));
      if (signal.aborted) return;
      if (id) app.show(reply);
      else app.start(reply);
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
  addEventListener("popstate", () => {
    // A link to a heading also fires this event.
    if (root.dataset.screen !== "start" || location.search !== shownSearch) route();
  });
  // The time that a page spends in the back/forward cache is an absence too.
  addEventListener("pageshow", ({ persisted }) => persisted && root.dataset.screen === "room" && route());
  await route();
})(window.kvorum);
