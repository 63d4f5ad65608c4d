// The workspace's task panel: the instructions, the hints and the solution.
import { call } from "../../core/call.js";
import { button, div, element, makeReachable, prose, refused } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { createLevels } from "./levels.js";
import { pictureOf } from "./results.js";

const { link } = parts;

/** @param {ExerciseTask} task */
const instructions = ({ kind, task }) => {
  if (kind === "playground")
    return [
      element("p", {}, "Write any program here to try out an idea or to test part of a solution. It isn't graded."),
      element(
        "p",
        {},
        ...prose("Under `kvorum learn`, a program can start a cluster with Kvorum's Python package or JAR, "),
        "if you installed one. Without them, you can run a cluster in ",
        link("the cluster player", "play.html"),
        ".",
      ),
    ];
  // The task is the course's own text.
  const text = element("div", { innerHTML: task ?? "" });
  if (kind === "exercise") return [text];
  return [
    element("p", {}, "The on-call engineer reports:"),
    text,
    element(
      "p",
      {},
      "Edit the script until it fails on this broken cluster but passes on a healthy one. ",
      link("The scenario language", "language.html"),
      " lists the commands.",
    ),
  ];
};

/**
 * Makes a call about a task. It passes the reply to `show`, or puts the error in `problem`.
 * @type {(task: ExerciseTask, problem: HTMLElement, name: "hint" | "solution" | "incident" | "levels",
 * show: (told: any) => void, more?: object) => Promise<void>}
 */
export const requestFor = async ({ exercise, language }, problem, name, show, more) => {
  problem.textContent = "";
  try {
    show(await call(`exercise/${name}`, { exercise, language, ...more }));
  } catch (error) {
    problem.textContent = error.message;
  }
};

/** @type {(place: HTMLElement, question: string, answer: string, act: () => void) => void} */
export const askToConfirm = (place, question, answer, act) => {
  const opener = /** @type {HTMLElement | null} */ (document.activeElement);
  const close = () => {
    place.replaceChildren();
    opener?.focus();
  };
  const cancel = button("Cancel", close);
  const agree = button(answer, () => {
    close();
    act();
  });
  place.replaceChildren(element("p", {}, question), agree, cancel);
  cancel.focus();
};

/** @type {(task: ExerciseTask, hasPassed: () => boolean) => { parts: HTMLElement[], setHints(to: RevealedHints): void }} */
const aids = (task, hasPassed) => {
  const problem = refused();
  /** @type {(name: "hint" | "solution" | "incident", show: (told: any) => void) => Promise<void>} */
  const request = (name, show) => requestFor(task, problem, name, show);
  const shown = element("div", {});
  /** @type {(title: string, content: HTMLElement) => void} */
  const reveal = (title, content) => {
    const summary = element("summary", {}, title);
    shown.append(element("details", { open: true }, summary, content));
    makeReachable(shown);
    summary.focus();
    summary.scrollIntoView({ block: "center" });
  };

  const hints = element("ol", { className: "hints", ariaLive: "polite" });
  const showHints = ({ hints: texts, left }) => {
    hints.append(...texts.slice(hints.children.length).map((text) => element("li", {}, ...prose(text))));
    if (left === 0 && document.activeElement === hint) solution.focus();
    hint.disabled = left === 0;
    hint.textContent = left === 0 ? "No more hints" : `Hint (${left} left)`;
  };
  const hint = button("Hint", async () => {
    await request("hint", showHints);
    hints.lastElementChild?.scrollIntoView({ block: "nearest" });
  });

  const question = element("div", { className: "conflict", role: "alert" });
  const showSolution = () =>
    request("solution", (told) => {
      solution.disabled = true;
      reveal("Solution", element("pre", { className: "solution" }, told.solution));
    });
  const solution = button("Solution", () => {
    const warning = "You haven't passed yet. Seeing the solution counts as taking all of the hints.";
    if (hasPassed()) showSolution();
    else askToConfirm(question, warning, "Show the solution", showSolution);
  });

  const incident = button("Incident trace", () =>
    request("incident", (told) => {
      incident.disabled = true;
      reveal("Incident trace", pictureOf(told.picture));
    }),
  );
  if (task.revealed) showHints(task.revealed);
  const buttons = task.kind === "hunt" ? [incident, hint, solution] : [hint, solution];
  return {
    parts: [hints, div("workspace-bar", ...buttons), question, problem, shown],
    setHints(revealed) {
      hints.replaceChildren();
      showHints(revealed);
    },
  };
};

/** @type {(task: ExerciseTask, hasPassed: () => boolean) => { panel: HTMLElement; levels?: LevelsView }} */
export const taskPanel = (task, hasPassed) => {
  const help = task.kind === "playground" ? undefined : aids(task, hasPassed);
  const levels = task.levels ? createLevels(task, ({ revealed }) => help?.setHints(revealed)) : undefined;
  if (task.levels) levels?.update(task.levels);
  const panel = element(
    "details",
    { className: "task", open: true },
    element("summary", {}, task.kind === "playground" ? "About" : "Task"),
    ...instructions(task),
    ...(levels?.parts ?? []),
    ...(help?.parts ?? []),
  );
  return { panel, levels };
};
