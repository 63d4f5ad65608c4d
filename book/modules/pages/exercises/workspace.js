// The workspace: a task, its editor and its results.
import { call, prepare } from "../../core/call.js";
import { button, div, element, makeReachable, prose } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { createDraft } from "./draft.js";
import { describeResult } from "./results.js";
import { askToConfirm, taskPanel } from "./task.js";

const LANGUAGES = { python: "Python", java: "Java" };
/** The label and the tooltip of each button that runs the learner's code. */
const ACTIONS = {
  check: ["Check", "Test your code"],
  run: ["Run", "Run your file as a program, and see what it prints"],
  replay: ["Replay", "Check your code, and watch a store run on it"],
};
const KEYS_ID = "editor-keys";

/** @param {ExerciseTask} task */
const titleOf = ({ kind, number, title }) =>
  kind === "playground" ? "Playground" : `${kind === "hunt" ? `Hunt ${number}:` : number} ${title}`;

/** The first action is the main one. @param {ExerciseTask} task @returns {WorkspaceAction[]} */
const actionsOf = ({ kind, story }) => {
  if (kind !== "exercise") return [kind === "hunt" ? "check" : "run"];
  return story ? ["check", "run", "replay"] : ["check", "run"];
};

/**
 * @param {ExerciseTask} task
 * @param {WorkspaceHost} host
 * @param {LevelsView} [levels]
 * @returns {{ parts: HTMLElement[], open(): void } & WorkspaceLifetime}
 */
const workbench = (task, host, levels) => {
  const actions = actionsOf(task);
  const draft = createDraft(task, KEYS_ID);
  const status = element("span", { className: "note status" });
  const placeholder = task.kind === "playground" ? "Your program's output" : "The results of the checks";
  const invitation = task.story ? ` Replay runs the story “${task.story}” on a store that uses your code.` : "";
  const invitationNote = element("p", { className: "note" }, `${placeholder} will appear here.`, invitation);
  const outcome = element(
    "div",
    { className: "outcome", role: "region", ariaLabel: "Results", ariaLive: "polite", tabIndex: 0 },
    invitationNote,
  );
  /** @param {Error} error */
  const refusal = (error) => element("p", { className: "refused" }, ...prose(error.message));

  /** @param {any} told */
  const show = (told) => {
    outcome.replaceChildren(...describeResult(told));
    if (told.levels) levels?.update(told.levels);
    if (told.unlocked) outcome.append(button("Read the new level", () => levels?.focusLatest()));
    const line = Number((told.failed_check ?? told).headline?.match(/^[^\s:]+:(\d+)/)?.[1] ?? told.failed?.[0]?.line);
    if (line && !told.passed) {
      draft.editor.mark(line);
      draft.editor.scrollTo(line);
    }
    if (told.ends_well) outcome.append(" ", element("a", { href: "#store" }, "Run all of your parts together"));
    if (!told.passed) return;
    host.onPass();
    const watch = button("See it run in the store", () => execute("replay"));
    if (task.story) outcome.firstElementChild?.after(element("p", {}, watch));
    if (host.isPlanned) outcome.firstElementChild?.after(element("p", {}, parts.continueLink()));
    else if (host.next)
      outcome.append(element("p", {}, "Next: ", element("a", { href: host.next.href }, host.next.title)));
  };

  /** @type {AbortController | undefined} */
  let running;
  /** @param {WorkspaceAction} [action] The running action's button stops it, and the others wait. */
  const showButtons = (action) => {
    for (const [at, own] of actions.entries()) {
      starts[at].textContent = own === action ? "Stop" : ACTIONS[own][0];
      starts[at].disabled = action !== undefined && own !== action;
    }
  };
  /** @param {WorkspaceAction} action */
  const execute = async (action) => {
    if (running) {
      running.abort();
      return;
    }
    const current = new AbortController();
    running = current;
    showButtons(action);
    status.textContent = "Running…";
    outcome.ariaBusy = "true";
    /** @param {string} text */
    const onProgress = (text) => {
      if (running === current) status.textContent = text;
    };
    try {
      if (!(await draft.settle())) throw new Error("The file is not saved yet.");
      const obstacle = action === "check" && levels?.obstacle();
      if (obstacle) throw new Error(obstacle);
      const replays = action === "replay" && (await import("./replay/main.js"));
      const { exercise, language } = task;
      const told = await call(`exercise/${action}`, { exercise, language }, current.signal, { onProgress });
      show(told);
      if (replays && !(/** @type {CodeReplay} */ (told).failed_check)) {
        // The dialog returns the focus to this button.
        starts.at(-1)?.focus();
        await replays.play(/** @type {CodeReplay} */ (told));
      }
    } catch (error) {
      outcome.replaceChildren(refusal(error));
    }
    running = undefined;
    showButtons();
    status.textContent = "";
    outcome.ariaBusy = "false";
    outcome.scrollTop = 0;
    makeReachable(outcome);
    outcome.firstElementChild?.scrollIntoView({ block: "nearest" });
  };
  const starts = actions.map((action, at) =>
    button(ACTIONS[action][0], () => execute(action), {
      className: at > 0 ? "plain" : "",
      title: ACTIONS[action][1],
    }),
  );

  const question = element("div", { className: "conflict", role: "alert" });
  const warning = levels
    ? "Return to level 1 with the starter, and clear the clock? Ctrl+Z brings your code back."
    : "Replace your code with the starter? Ctrl+Z brings it back.";
  const reset = button("Reset", () =>
    askToConfirm(question, warning, "Replace my code", () => {
      draft.replace(task.starter);
      levels?.reset();
      if (levels) outcome.replaceChildren(invitationNote);
      showCode();
    }),
  );
  // A starter begins with a copy of the task, which the page already shows, and an example.
  const showCode = () => {
    const lines = draft.editor.text().split("\n");
    const first = lines.findIndex((line) =>
      /^(public |final |abstract |async )*(class|def|record|interface) /.test(line),
    );
    if (task.kind !== "exercise") return;
    const title = lines.findIndex((line) => line.includes(`Exercise ${task.number}`));
    const example = lines.slice(0, first).findIndex((line) => line.endsWith("An example:"));
    if (title >= 0 && example > title + 1) draft.editor.fold(title + 1, example - 1, "Show the task here too");
    draft.editor.scrollTo(Math.max(first, 0) + 1);
  };

  const keys = `Tab indents, and Esc and then Tab leaves the editor. Ctrl+Enter ${actions[0]}s your code.`;
  const code = div(
    "code",
    element("p", { className: "where" }, element("code", {}, task.file), " ", draft.note),
    draft.question,
    draft.box,
    element("p", { className: "keys", id: KEYS_ID }, keys),
    div("workspace-bar", ...starts, reset, status),
    question,
  );
  /** @param {KeyboardEvent} event */
  const onKey = (event) => {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    event.stopPropagation();
    if (!event.repeat) execute(actions[0]);
  };
  code.addEventListener("keydown", onKey, true);

  return {
    parts: [code, outcome],
    open() {
      showCode();
      // Python loads while the learner reads the task. If that fails, the first check tries again and reports it.
      if (task.kind !== "hunt") prepare("python");
    },
    settle: draft.settle,
    close() {
      running?.abort();
      draft.close();
    },
  };
};

/** @param {ExerciseTask} task @param {WorkspaceHost} host */
export const createWorkspace = (task, host) => {
  const title = element("h1", { tabIndex: -1 }, titleOf(task));
  const languages = Object.entries(LANGUAGES).map(([language, name]) =>
    button(name, () => host.switchTo(/** @type {Language} */ (language)), {
      ariaPressed: String(language === task.language),
    }),
  );
  const header = element(
    "header",
    {},
    element(
      "a",
      { className: "back", href: host.isPlanned ? "index.html?path" : "#all" },
      host.isPlanned ? "Path" : "All exercises",
    ),
    title,
    ...(task.kind === "hunt" ? [] : [element("div", { role: "group", ariaLabel: "Language" }, ...languages)]),
  );
  const { panel, levels } = taskPanel(task, host.hasPassed);
  const bench = task.obstacle ? undefined : workbench(task, host, levels);
  const parts = bench?.parts ?? [element("p", { className: "obstacle" }, ...prose(task.obstacle ?? ""))];
  const section = element("section", { className: "workspace kv-controls" }, header, panel, ...parts);
  // The page's shortcut for search must not take keys from the editor.
  section.addEventListener("keydown", (event) => event.stopPropagation());
  return {
    section,
    title: titleOf(task),
    open() {
      bench?.open();
      makeReachable(panel);
      title.focus({ preventScroll: true });
    },
    settle: async () => (await bench?.settle()) ?? true,
    close() {
      bench?.close();
      section.remove();
    },
  };
};
