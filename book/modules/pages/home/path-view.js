// The path beside the learner's board, or their store. It reads the path again after each change to the plan.

import { call } from "../../core/call.js";
import { canGoOffline } from "../../core/capabilities.js";
import { button, div, element } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import {
  describeLearned,
  hasEndedShortPath,
  hasShortPathLeft,
  isOnShortPath,
  rememberShortPath,
} from "../../study/short-path.js";
import { createAnswerPanel } from "./answer-panel.js";
import { lessonList, nextCard } from "./lessons.js";
import { openPlanDialog } from "./plan-dialog.js";
import { createStorePanel } from "./store-panel.js";

const EXACT_MINUTES_MAX = 120;
const SHORT_FIRST_NOTE = "The whole path doesn't fit before your interview, so the two-hour path's units come first.";
/** Below this width the path is above the board, as in main.css. */
const narrow = matchMedia("(width < 900px)");

/** @param {StudyPath} path */
function describeTimeLeft(path) {
  const { minutes_left: minutes, interview } = path;
  if (minutes === 0) return "No units left";
  // Beside "Interview today", "left" would read as a countdown.
  const toGo = interview?.days === 0 ? "of units to go" : "left";
  const ending = isOnShortPath(path) && !hasShortPathLeft(path) ? "of skipped units" : toGo;
  // The units' lengths are estimates, so a long sum is rounded to half an hour.
  if (minutes >= EXACT_MINUTES_MAX) return `About ${Math.round(minutes / 30) / 2} h ${ending}`;
  const [hours, rest] = [Math.floor(minutes / 60), minutes % 60];
  return `${hours > 0 ? `${hours} h ` : ""}${rest > 0 ? `${rest} min ` : ""}${ending}`;
}

/** @param {StudyPath} path */
function describeShortPath({ units }) {
  const count = units.filter(({ is_short }) => is_short).length;
  return `The two-hour path builds the Dynamo answer in ${count} of the ${units.length} units. It skips Raft, Bloom filters, compaction, hot keys, caching and sizing.`;
}

/** @param {StudyPath} path */
function describeDone({ units, learned }) {
  const done = units.filter((unit) => unit.is_done).length;
  return done > learned ? `${done} done · ` : "";
}

/** @param {StudyPath["interview"]} interview */
function describeInterview(interview) {
  if (!interview) return "Set your interview date";
  return `Interview ${["today", "tomorrow"][interview.days] ?? `in ${interview.days} days`}`;
}

function afterShortPath() {
  const { link, row } = parts;
  return [
    element(
      "div",
      {},
      element("h2", {}, "You have finished the two-hour path"),
      element(
        "p",
        {},
        "Read the cheat sheet before your interview. If you have more time, rehearse, or take the units that you skipped.",
      ),
    ),
    row(
      link("Draw it from memory", "drill.html", "kv-button plain"),
      link("Mock interview", "interview.html?scenario=cart", "kv-button plain"),
      link("Cheat sheet", "cheatsheet.html", "kv-button"),
    ),
  ];
}

/** @param {StudyPath} path */
function placementOffer({ units }) {
  if (units.some(({ state }) => state !== "new")) return [];
  return [
    element("p", {}, "Know some of this already? A short test gives you credit for it."),
    parts.link("Take the placement test", "review.html?mode=placement", "kv-button plain"),
  ];
}

function pageLinks() {
  const { link } = parts;
  return element(
    "nav",
    { className: "path-links", ariaLabel: "Your progress" },
    link("History", "progress.html#history"),
    link("Weak topics", "progress.html#weak-topics"),
    link("Store summary", "progress.html#cheat-sheet"),
    canGoOffline ? link("Study offline", "settings.html#study-offline") : "",
  );
}

/** @param {StudyPath} path */
export function createPathView(path) {
  const { action, exportReminder, guarded, row } = parts;
  const refusal = element("div");
  const title = element("h1", { tabIndex: -1 });
  const review = parts.link("Review what's due", "review.html", "path-review");
  const timeLeft = element("span");
  const note = element("p", { className: "path-note", role: "status" });
  const sitting = element("p", { className: "path-note path-sitting" });
  const [farewell, list, placement, reminder] = ["path-farewell", "path-list", "path-placement", "path-reminder"].map(
    (className) => div(className),
  );
  const learned = element("span", { className: "path-learned" });
  /** @param {boolean} isStore */
  const showSide = (isStore) => {
    [store.box.hidden, answer.box.hidden] = [!isStore, isStore];
    (isStore ? toAnswer : toStore).focus({ preventScroll: true });
  };
  const toStore = button("Your store", () => showSide(true), { className: "path-flip" });
  const toAnswer = button("Your answer", () => showSide(false), { className: "path-flip" });
  const store = createStorePanel(toAnswer);
  const answer = createAnswerPanel(toStore, (branch) => guarded(refusal, () => changePlan({ branch }))());
  store.box.hidden = true;

  const reload = async () => {
    const latest = await call("study/path", {});
    // Drawing the same path again would close the lesson that the learner has opened.
    if (JSON.stringify(latest) === JSON.stringify(path)) return;
    path = latest;
    draw();
  };
  /** @param {object} change */
  const changePlan = async (change) => {
    const plan = await call("study/plan", change);
    await reload();
    return plan;
  };
  const editPlan = () => openPlanDialog(path, changePlan, () => dateButton.focus());
  const dateButton = button("", editPlan, { className: "path-date", ariaHasPopup: "dialog" });
  const shortButton = button(
    "",
    guarded(refusal, () => changePlan({ short: !path.is_short })),
    { className: "path-short" },
  );

  /** @param {string} date */
  const afterInterview = (date) => {
    const keepStudying = guarded(refusal, () => changePlan({ date: null }).then(() => title.focus()));
    return [
      element(
        "div",
        {},
        element("h2", {}, "How did your interview go?"),
        element("p", {}, `It was on ${date}, and we hope that it went well. Your progress is saved either way.`),
      ),
      row(action("Plan for another interview", editPlan), action("Keep studying without a date", keepStudying)),
    ];
  };

  /** A round needs a keyboard and 45 minutes, so the learner can put it off. @param {PathSitting} next */
  const describeSitting = ({ day, task }) => {
    const putOff = guarded(refusal, () => changePlan({ put_off: task.id }).then(() => title.focus()));
    const link = parts.link(`Coding round ${task.is_today ? "" : "on "}${day}`, task.href);
    return [
      link,
      ` · ${task.minutes} min`,
      ...(task.is_today ? [" · ", button("Not today", putOff, { className: "path-date" })] : []),
    ];
  };

  const drawList = () => {
    // A phone can't show all ten lessons at once, so Continue comes before them.
    const isInList = path.next.unit !== null && !narrow.matches;
    list.replaceChildren(isInList ? "" : nextCard(path), lessonList(path, isInList));
  };
  const draw = () => {
    title.textContent = path.answers > 0 ? parts.describeAnswers(path) : "Learn to say the whole answer";
    learned.textContent = describeDone(path) + describeLearned(path);
    rememberShortPath(path);
    review.hidden = path.due + path.due_cards === 0;
    dateButton.textContent = describeInterview(path.interview);
    timeLeft.textContent = describeTimeLeft(path);
    shortButton.textContent = path.is_short ? "Take the whole path" : "I only have two hours";
    note.textContent = path.is_short ? describeShortPath(path) : path.is_short_first ? SHORT_FIRST_NOTE : "";
    note.hidden = !hasShortPathLeft(path);
    sitting.replaceChildren(...(path.sitting && !path.past_interview ? describeSitting(path.sitting) : []));
    shortButton.hidden = note.hidden && !(path.is_short && path.minutes_left > 0);
    if (path.past_interview) farewell.replaceChildren(...afterInterview(path.past_interview));
    else farewell.replaceChildren(...(hasEndedShortPath(path) ? afterShortPath() : []));
    placement.replaceChildren(...placementOffer(path));
    drawList();
    store.update(path);
    answer.update(path);
  };
  draw();
  narrow.addEventListener("change", drawList);

  const header = element(
    "header",
    {},
    title,
    div("path-figure", learned, review),
    div("path-plan", element("span", {}, dateButton, " · ", timeLeft), shortButton),
    note,
    sitting,
    refusal,
  );
  return {
    editPlan,
    chooseShortPath: guarded(refusal, () => changePlan({ short: true })),
    refresh: guarded(refusal, reload),
    showStore: store.start,
    async render() {
      reminder.append(await exportReminder());
      return [
        farewell,
        element("section", { className: "path", ariaLabel: "The path" }, header, list, pageLinks()),
        div("path-side", answer.box, store.box, placement, reminder),
      ];
    },
  };
}
