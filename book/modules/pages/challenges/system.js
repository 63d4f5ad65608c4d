// A system challenge. The whiteboard edits the design and plays the runs.

import {
  action,
  createWarning,
  goalList,
  headline,
  hintCards,
  note,
  otherAnswers,
  refusal,
  sectionTitle,
  sentenceToSay,
  storyOf,
  waiting,
} from "../../challenge/parts.js";
import { call } from "../../core/call.js";
import { button, element } from "../../core/elements.js";
import { LIST_ADDRESS } from "./screen.js";

/** @param {ChallengeVerdict} verdict */
const outcome = ({ status }) =>
  status === "passed"
    ? [headline("Passed", "good")]
    : [
        headline("The solution works"),
        note("You've seen the solution, so this challenge will come back for you to solve."),
      ];

/** @param {ReturnType<typeof import("./screen.js").fillWindow>} screen @param {ChallengeSession} session */
export async function playSystemChallenge({ view, stage, body, actions }, session) {
  const { challenge, draft } = session;
  const [story, warning] = [storyOf(challenge), createWarning(session)];
  const { design } = challenge;
  const hasTables = "table" in challenge.offer.settings;

  /** The latest run, with the design that it was for. @type {{ text: string, verdict: ChallengeVerdict } | undefined} */
  let latest;
  /** The short sweep's result, while the full search runs. @type {{ text: string, verdict: ChallengeVerdict } | undefined} */
  let provisional;
  /** The reasons why the drawing can't run, as the board sees them. @type {string[]} */
  let drawingProblems = [];
  /** What comes next on the path, after a pass. @type {PathTask | undefined} */
  let next;
  let [isRunning, error] = [false, ""];

  const { mountBoard } = await import("../../whiteboard/main.js");
  const board = await mountBoard({
    parent: stage,
    text: draft.text,
    results: false,
    showsTables: hasTables,
    offer: {
      ...challenge.offer,
      workload: false,
      requirements: false,
      failures: false,
      files: false,
    },
    onChange({ text, problems }) {
      drawingProblems = problems.map(({ message }) => message);
      session.keep(text);
      board.showLoad(text === latest?.text ? (latest.verdict.load ?? undefined) : undefined);
      render();
    },
  });

  /** Returns a function that plays a goal's failure, if there is one to watch. @param {ChallengeGoal} goal */
  const watcherOf = (goal) => {
    const { text, example, steps } = goal;
    const { goals = [], load } = (provisional ?? latest)?.verdict ?? {};
    if (example && steps) {
      const { title, why } = example;
      return () => {
        board.focus();
        board.play({ claim: text, held: false, why: `${title} ${why}`, steps });
      };
    }
    // The last goal is the budget. The others share one load run, which is worth watching if something happens in it.
    const first = goals.slice(0, -1).find((it) => it.status === "fails" && !it.is_claim);
    return goal === first && load?.events.length ? board.replayRun : undefined;
  };

  /** The first run of the opening design shows the problem, and isn't recorded as an attempt. */
  const run = async (isPreview = !latest && draft.text === design.text) => {
    if (isRunning) return;
    [isRunning, error] = [true, ""];
    render();
    try {
      // The board may still be applying the last edit.
      const { text } = await board.state();
      draft.text = text;
      // On a phone, a sheet would cover the result.
      board.closeSheets();
      const verdict = await session.judge({ text, is_preview: isPreview }, (early) => {
        provisional = { text, verdict: early };
        if (text === draft.text) board.showLoad(early.load ?? undefined);
        render();
      });
      latest = { text, verdict };
      if (text === draft.text) board.showLoad(verdict.load ?? undefined);
      if (verdict.is_passed) next = (await call("study/path", {})).next;
      else await session.loadHints();
    } catch (thrown) {
      error = thrown.message;
    }
    const isUsingBoard = provisional && stage.contains(document.activeElement);
    [isRunning, provisional] = [false, undefined];
    render();
    body.scrollTop = 0;
    if (!isUsingBoard) body.focus({ preventScroll: true });
  };

  /** @param {string} text */
  const replaceDesign = async (text) => {
    await board.setText(text);
    drawingProblems = [];
    session.keep((await board.state()).text);
    board.showLoad(undefined);
    render();
  };

  const showHint = async () => {
    board.closeSheets();
    const wantsSolution = draft.hints >= challenge.hint_count;
    try {
      if (wantsSolution) await replaceDesign(await session.takeSolution());
      else await session.takeHint();
    } catch (thrown) {
      error = thrown.message;
    }
    render();
    if (wantsSolution || error) body.scrollTop = 0;
    else body.querySelector(".challenge-hint:last-of-type")?.scrollIntoView({ block: "nearest" });
  };

  const origin =
    design.origin === "solved"
      ? "You have passed with this design."
      : challenge.round > 0
        ? "This review has other numbers."
        : "";
  const openGoals = () => goalList(challenge.goals.map((text) => ({ text })));
  const restart = () => button("Start over with the starting design", () => replaceDesign(challenge.start));
  const hintButton = () => action(draft.hints < challenge.hint_count ? "Hint" : "Show a solution", showHint, "plain");

  /** Returns the name of the current state, the panel's contents and its buttons. @returns {[string, Children, Children]} */
  const describe = () => {
    if (provisional?.text === draft.text)
      return ["provisional", [headline("Results so far"), goalList(provisional.verdict.goals, watcherOf)], []];
    if (!latest) {
      const parts = [
        story,
        note([origin, ...design.changes].join(" ")),
        sectionTitle("Goals"),
        openGoals(),
        ...drawingProblems.map(refusal),
      ];
      return ["intro", parts, [action("Run the design", () => run())]];
    }
    const { verdict } = latest;
    const rest = [...hintCards(session), sectionTitle("What happened"), story, restart()];
    if (draft.text !== latest.text && draft.text === draft.solution) {
      const parts = [
        headline(hasTables ? "The tables now have a solution" : "The drawing now has a solution"),
        note("It follows the last hint."),
        ...hintCards(session).slice(-1),
      ];
      return ["edited", [...parts, openGoals(), restart()], [action("Run the solution", () => run())]];
    }
    if (draft.text !== latest.text) {
      const parts = [...drawingProblems.map(refusal), headline("Will your change meet the goals?"), openGoals()];
      return ["edited", [...parts, ...rest], [hintButton(), action("Run my design", () => run())]];
    }
    if (verdict.debrief) {
      const moment = verdict.load?.events.length ? "The drawing shows the run's worst moment." : "";
      const parts = [
        ...outcome(verdict),
        note(`${moment} ${next ? `Next: ${next.title}.` : ""}`),
        ...sentenceToSay(verdict.debrief),
        ...otherAnswers(verdict.debrief),
        sectionTitle("Goals"),
      ];
      const links = [
        element("a", { href: LIST_ADDRESS, className: "kv-button plain" }, "All challenges"),
        element("a", { href: next?.href ?? "index.html?path", className: "kv-button" }, "Continue"),
      ];
      return ["passed", [...parts, goalList(verdict.goals), restart()], links];
    }
    const missed = verdict.goals.filter(({ status }) => status !== "holds").length;
    const title = missed > 0 ? `${missed} of ${verdict.goals.length} goals not met` : "This design can't run";
    const boxes = challenge.offer.kinds.length > 0 ? "Change or add a box" : "Change a box's settings";
    const prompt = element("p", { className: "challenge-prompt" }, hasTables ? "Change or add a table" : boxes);
    const goals = missed > 0 ? goalList(verdict.goals, watcherOf) : openGoals();
    return [
      "failed",
      [headline(title, "bad"), ...(verdict.problems ?? []).map(refusal), goals, ...rest],
      [hintButton(), prompt],
    ];
  };

  const render = () => {
    const hadFocus = actions.contains(document.activeElement);
    const [state, parts, buttons] = describe();
    if (state !== view.dataset.state) body.scrollTop = 0;
    [view.dataset.state, view.ariaBusy] = [state, `${isRunning}`];
    body.replaceChildren(warning.line, error ? refusal(error) : "", ...parts);
    warning.update();
    actions.replaceChildren(...(isRunning ? [waiting("Running the design…")] : buttons));
    if (hadFocus) (actions.querySelector("button") ?? body).focus({ preventScroll: true });
  };
  render();

  session.followOtherTabs(board.state, board.setText);
}
