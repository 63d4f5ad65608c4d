// The progress page shows the report that the Rust code calculates from the learner's answers.
"use strict";

window.kvorum.appStarted = (async (kvorum) => {
  const { element, prose, study } = kvorum;
  await kvorum.load(
    "apps/study/parts.js",
    "apps/progress/chart.js",
    "apps/progress/data.js",
    "apps/progress/store.js",
    "apps/work/main.js",
  );
  const { aside, counted, fold, heading, link, percent, ...parts } = kvorum.parts;
  const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="progress"]'));

  const WEAK_SHOWN_MAX = 5;
  // With fewer answers, the comparison of predicted and actual scores is mostly noise.
  const CALIBRATION_ANSWERS_MIN = 20;

  /** @param {ProgressReport} report */
  const outlook = ({ measured, forecast, interview }) => {
    if (!measured)
      return element(
        "p",
        {},
        "To measure your readiness, take the ",
        link("placement test", "review.html?mode=placement"),
        ".",
      );
    const when = interview ? "on the day of your interview" : `in ${counted(forecast.days, "day")}`;
    return element(
      "p",
      {},
      "Readiness is your estimated score today on questions that you haven't seen. ",
      forecast.days > 0
        ? `If you follow the plan, expect about ${percent(forecast.with_plan)} ${when}. Without more study, expect ${percent(forecast.without_study)}.`
        : "",
    );
  };

  /** @param {ProgressReport} report */
  const completion = (report) => {
    const card = parts.completion(report);
    const items = report.completion.parts.map(({ name, done, total }) =>
      element(
        "li",
        {},
        element("span", {}, parts.sentence(name)),
        element("progress", { max: total, value: done, ariaHidden: "true" }),
        element("span", {}, `${done} of ${total}`),
      ),
    );
    card.append(element("ul", { className: "progress-parts" }, ...items));
    return card;
  };

  /** @param {LessonReport} lesson */
  const lessonRow = ({ lesson, title, href, readiness, ...report }) => {
    const facts = [
      report.is_finished && "✓ Finished",
      `${report.known} of ${report.questions} questions known`,
      report.due > 0 && `${report.due} due`,
      report.exercises_tried > 0 && `${counted(report.exercises_passed, "exercise")} passed`,
    ];
    const practice = link("Practice", report.practice_href, "kv-button plain");
    practice.ariaLabel = `Practice lesson ${lesson}`;
    return element(
      "li",
      {},
      element("div", {}, link(`${lesson}. ${title}`, href), aside(facts.filter(Boolean).join(" · "))),
      parts.meter(readiness),
      element("b", { ariaHidden: "true" }, percent(readiness.share)),
      practice,
    );
  };

  /** @param {ProgressReport["weak"]} weak */
  const weakTopics = (weak) => {
    if (weak.length === 0) return [aside("Your recent answers show no misconceptions.")];
    const items = weak.map((it) =>
      element(
        "li",
        {},
        element("b", {}, ...prose(`“${it.name}”`)),
        element("p", {}, ...prose(it.truth)),
        parts.reread(it),
      ),
    );
    /** @param {HTMLElement[]} some */
    const list = (some) => element("ul", { className: "progress-weak" }, ...some);
    const rest = items.splice(WEAK_SHOWN_MAX);
    return [
      aside("Your recent wrong answers point to these misconceptions."),
      list(items),
      rest.length > 0 ? fold(`${rest.length} more`, list(rest)) : "",
    ];
  };

  /** @param {ProgressReport["calibration"]} groups */
  const calibration = (groups) => {
    if (groups.reduce((sum, group) => sum + group.answers, 0) < CALIBRATION_ANSWERS_MIN) return "";
    const items = groups.map(({ foretold, right, answers }) =>
      element(
        "li",
        {},
        `Predicted ${percent(foretold)} correct, actual ${percent(right)} (${counted(answers, "answer")})`,
      ),
    );
    return fold("How accurate the estimates were", element("ul", {}, ...items));
  };

  /** @param {ProgressReport["interviews"]} held */
  const interviews = (held) => {
    const items = held.map(({ begun_ms, scenario, marks }) =>
      element(
        "li",
        {},
        element("b", {}, `${new Date(begun_ms).toLocaleDateString("en", { dateStyle: "medium" })}, ${scenario}: `),
        marks.map(([dimension, score]) => `${dimension} ${score}`).join(", "),
      ),
    );
    if (items.length === 0) return [];
    return [heading("Mock interviews"), aside("Each score is from 1 to 4."), element("ul", {}, ...items)];
  };

  /** @type {HTMLElement | undefined} */
  let stores;
  /** @type {ProgressReport["lessons"]} */
  let lessons = [];
  const reportBox = element("div");
  const dateBox = element("div");
  const dateStatus = element("p", { role: "status" });

  /** @param {boolean} hasNewDate Whether the date form is rebuilt, which discards what was typed into it. */
  const refresh = (hasNewDate) =>
    parts.screen(reportBox, async () => {
      /** @type {ProgressReport} */
      const report = await study("progress");
      ({ lessons } = report);
      const saved = async () => {
        await refresh(false);
        dateStatus.textContent = "Saved. Your plan is up to date.";
      };
      if (hasNewDate || !dateBox.firstChild) dateBox.replaceChildren(parts.dateForm(report, "Save", saved));
      const hasHistory = report.history.some((day) => day.answers > 0);
      if (hasNewDate || !stores) stores = kvorum.ownStores(report.has_store);
      return [
        stores,
        completion(report),
        await parts.exportReminder(),
        parts.figures(report),
        outlook(report),
        parts.nextStep(report),
        heading("Readiness by lesson"),
        aside(
          report.measured
            ? "The line across the end of each bar is its 90% interval."
            : "Readiness comes from quiz questions, so it appears once you have answered more of them.",
        ),
        element(
          "ol",
          { className: `progress-lessons${report.measured ? "" : " is-unmeasured"}` },
          ...report.lessons.map(lessonRow),
        ),
        heading("Weak topics"),
        ...weakTopics(report.weak),
        heading("History"),
        hasHistory
          ? kvorum.historyChart(report.history)
          : aside("You haven't answered any questions in the last four weeks."),
        calibration(report.calibration),
        ...interviews(report.interviews),
      ];
    });

  dateBox.oninput = dateBox.onclick = () => dateStatus.replaceChildren();
  root.replaceChildren(reportBox);
  await refresh(true);
  const versions = element("div", {}, kvorum.work.versionsSection());
  const refreshAll = () => {
    versions.replaceChildren(kvorum.work.versionsSection());
    return refresh(true);
  };
  // Exporting works even if the report can't be shown.
  const [data, reset] = [kvorum.progressData(refreshAll), kvorum.work.resetSection(lessons, refreshAll)];
  root.append(heading("Your interview"), dateBox, dateStatus, heading("Export and import"), data, versions, reset);
  addEventListener("pageshow", (event) => event.persisted && refresh(true));
})(window.kvorum);
