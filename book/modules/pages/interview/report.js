// The report of a finished interview, where an assistant, a friend and the candidate can add their scores.
import { call } from "../../core/call.js";
import { button, div, element, listItems, saveFile } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { createQuestionRun } from "./choices.js";
import { duration } from "./clock.js";
import { begin } from "./main.js";
import { draftsOf, hooks, root } from "./page.js";
import { createResults, showDrawing } from "./results.js";
import { createReview, friendForm, scoreCard } from "./review.js";
import { linesOf, runsOf } from "./talk.js";

const { aside, fold, heading, link, sentence } = parts;

/** @param {string} title @param {HTMLElement[]} items */
const listed = (title, items, className = "") =>
  items.length > 0 ? [heading(title), element("ul", { className }, ...items)] : [];

/** @param {string} text */
const paragraph = (text, className = "") => (text ? element("p", { className }, text) : "");

/** @param {string[]} lines */
const bullets = (lines) => (lines.length > 0 ? element("ul", {}, ...listItems(lines)) : "");

/** @param {ReportSection["items"]} items */
const itemList = (items) =>
  items.length > 0
    ? element("ul", {}, ...items.map(({ text, details }) => element("li", {}, text, bullets(details))))
    : "";

/** @param {ReportSection} section */
const sectionOf = ({ title, summary, items }) => div("iv-facts", heading(title), paragraph(summary), itemList(items));

/** @param {ScoreSheet} sheet */
const sheetOf = ({ title, headline, unmet, note, scores, advice }) =>
  div(
    "iv-sheet",
    heading(title),
    headline || note
      ? div(
          "iv-verdict",
          headline ? element("h3", {}, headline) : "",
          paragraph(unmet.join(" "), "iv-unmet"),
          paragraph(note),
        )
      : "",
    element("ul", { className: "iv-scores" }, ...scores.map((it) => element("li", {}, scoreCard(it, it.points)))),
    advice.length > 0 ? div("iv-comments", element("h3", {}, "This reader's advice"), bullets(advice)) : "",
  );

/** @param {ReportOutline["study"][number]} place */
const studyItem = ({ name, lesson, read, section, exercise, exercise_url }) => {
  const reading = link(section ? `lesson ${lesson}, ${section}` : `lesson ${lesson}`, read);
  const doing = link(`exercise ${exercise}`, exercise_url);
  return element("li", {}, element("b", {}, `${name}: `), "read ", reading, ", and then do ", doing, ".");
};

/** @type {(interview: InterviewState, signal: AbortSignal) => void} */
export const showReport = (first, signal) => {
  if (first.step.kind !== "over") return;
  const { report: opened, file } = first.step;
  let interview = first;
  const drafts = draftsOf(first.id);
  drafts.clear("board");
  const [overview, scores, transcript] = [element("div"), element("div"), fold("Show the transcript")];
  const assistant = div("iv-assistant");
  const checklists = element("div");
  const message = element("p", { role: "status" });
  /** @param {string} text */
  const notice = (text) => void Object.assign(message, { textContent: text });

  /** @type {InterviewContext} */
  const context = {
    get interview() {
      return interview;
    },
    async call(name, body) {
      /** @type {any} */
      const reply = await call(`interview/${name}`, { ...body, id: first.id });
      if (reply.step && !signal.aborted) {
        interview = reply;
        draw();
      }
      return reply;
    },
    status: notice,
    notice,
    signal,
  };

  /** @param {InterviewReview} review */
  const checklistOf = (review) => {
    const { dimension, name, covered, points, unanswered } = review;
    const form = createReview(review, drafts, signal);
    const refusal = element("div");
    const save = parts.guarded(refusal, async () => {
      await context.call("assess", { dimension, covered: form.covered() });
      form.forget();
      /** @type {HTMLElement | null} */ (
        checklists.querySelector(`[data-dimension="${dimension}"] > summary`)
      )?.focus();
    });
    const ticked = covered && !unanswered ? `: you ticked ${covered.length} of ${points.length}` : "";
    const actions = unanswered ? "" : parts.row(parts.action("Save assessment", save, true));
    const item = fold(name + ticked, form.box, refusal, actions);
    item.dataset.dimension = dimension;
    return item;
  };

  /** @param {NextFix} fix */
  const fixItem = ({
    title,
    evidence,
    mistakes = [],
    entry,
    time,
    lesson,
    read,
    section,
    unit,
    challenge,
    challenge_title,
  }) => {
    const showMoment = () => {
      transcript.open = true;
      const moment = Object.assign(document.getElementById(`moment-${entry}`) ?? transcript, { tabIndex: -1 });
      moment.scrollIntoView({ block: "center" });
      moment.focus({ preventScroll: true });
    };
    return element(
      "li",
      {},
      element("h3", {}, title),
      element("p", {}, evidence),
      bullets(mistakes),
      element(
        "div",
        {},
        unit ? link(`Unit: ${unit.title}`, unit.href, "iv-link iv-unit") : "",
        link(`Lesson ${lesson}: ${section}`, read, "iv-link"),
        challenge ? link(`Challenge: ${challenge_title}`, `challenges.html?challenge=${challenge}`, "iv-link") : "",
        time ? button(`See the moment (${time})`, showMoment, { className: "iv-link" }) : "",
      ),
    );
  };

  const draw = () => {
    if (interview.step.kind !== "over") return;
    const { outline, reviews } = interview.step.report;
    const { fixes_title, fixes, fixes_note } = outline;
    overview.replaceChildren(
      fixes.length > 0 || fixes_note ? heading(fixes_title) : "",
      fixes.length > 0 ? element("ul", { className: "iv-fixes" }, ...fixes.map(fixItem)) : "",
      fixes_note ? aside(fixes_note) : "",
      ...outline.facts.map(sectionOf),
    );
    scores.replaceChildren(
      ...outline.sheets.map(sheetOf),
      ...outline.remarks.map(sectionOf),
      ...listed("What to study next", outline.study.map(studyItem)),
    );
    checklists.replaceChildren(
      reviews.length > 0
        ? div("iv-checklists", heading("Compare your answers with the model answers"), ...reviews.map(checklistOf))
        : "",
    );
  };

  const { result, store } = opened.outline;
  const drawing = first.design ?? drafts.get("board");
  const board = div("iv-store");
  const storeTitle = store?.title ?? (first.design ? "Your design" : "Your whiteboard, which you didn't submit");

  const runCount = runsOf(first).length;
  const runView = div("iv-results");
  const runs = fold("Show every check of the last run, and play it", runView);
  /** @type {ReturnType<typeof createResults> | undefined} */
  let results;
  /** Opens the results, which mount a second whiteboard. @param {number} at */
  const openRun = (at) => {
    results ??= createResults(runView, signal);
    results.show(interview, at);
    runs.open = true;
    return results;
  };
  runs.addEventListener("toggle", () => results ?? openRun(runCount - 1));

  const { reference, deciding, replay } = opened;
  const modelDesign = fold("Show the model answer's drawing");
  if (reference)
    modelDesign.addEventListener("toggle", () => showDrawing(modelDesign, first.scenario, reference, signal), {
      once: true,
    });

  const refusal = element("div");
  const again = first.drill ? replay : undefined;
  const repeat = parts.guarded(refusal, () =>
    begin({ scenario: first.scenario, level: first.level.id, phase: replay.id }),
  );
  const download = () => {
    if (interview.step.kind === "over")
      saveFile(`interview-${first.id}.md`, "text/markdown", interview.step.report.markdown);
  };
  // An interview without phases took place elsewhere, so Kvorum has neither its answers nor its time.
  const hasAnswers = first.phase !== null;
  const about = [
    "Interview report",
    first.level.title,
    first.length,
    first.practice && !first.drill && "Practice mode",
    opened.ended_early && "Ended early",
    hasAnswers && `${duration(first.spent_ms)} used`,
  ];
  root.replaceChildren(
    div(
      "iv-report",
      element("p", { className: "iv-back" }, link("All interviews", "interview.html")),
      element("h1", { tabIndex: -1 }, first.title),
      aside(about.filter(Boolean).join(" · ")),
      result ? div("iv-last-run", heading(result.title), paragraph(result.summary), itemList(result.items)) : "",
      runCount > 0 ? runs : "",
      drawing
        ? div("iv-facts", heading(storeTitle), paragraph(store?.summary ?? ""), board, itemList(store?.items ?? []))
        : "",
      overview,
      scores,
      message,
      hasAnswers ? assistant : "",
      fold("Add a friend's scores", friendForm(opened.rubric, context)),
      checklists,
      ...(deciding ? [heading("The requirement that drives the design"), paragraph(sentence(deciding))] : []),
      reference ? modelDesign : "",
      heading("Transcript"),
      transcript,
      refusal,
      parts.row(
        parts.continueLink(),
        again ? parts.action(`Practice "${again.title}"`, repeat) : "",
        link("Start another interview", "interview.html", "kv-button plain"),
        parts.action("Download", download),
        parts.action("Print", () => print()),
      ),
      aside(
        ...(file
          ? ["This report is also saved in ", element("code", {}, file), "."]
          : ["This report is saved only in this browser. Download it to keep a copy."]),
      ),
    ),
  );
  hooks.reportActions?.(assistant, context);
  draw();
  parts.focus(root);
  if (drawing)
    showDrawing(board, first.scenario, drawing, signal).then(async (made) => {
      await made?.state();
      made?.showRate(first.peak_rate);
      const built = made?.sketch()?.boxes.find(({ settings }) => settings.parts);
      if (!built || !first.builds_store) return;
      board.classList.add("is-open");
      made?.openStore(built.id);
    });

  /** @param {number} at */
  const showRun = (at) => openRun(at).title.focus();
  const answerView = element("div");
  const playAnswer = createQuestionRun(answerView, signal);
  /** @param {QuestionRun} run */
  const watch = (run) => {
    const line = first.said.find((it) => it?.who === "interviewer" && it.run === run);
    document.getElementById(`moment-${line?.entry}`)?.after(answerView);
    playAnswer(run).catch((error) => notice(error.message));
  };
  transcript.append(...linesOf(first, showRun, watch));
  transcript.className = "iv-transcript";
  addEventListener("beforeprint", () => Object.assign(transcript, { open: true }), { signal });
};
