// The end of a drill: the run of the learner's store beside the model, and the feedback on each answer.

import { call } from "../../core/call.js";
import { element } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { stillStore } from "../../whiteboard/open-store/kit.js";

/**
 * @type {(drill: OpenedDrill, result: DrillResult, store: MountedStore, board: HTMLElement) =>
 * Promise<Children>}
 */
export const drillResult = async (drill, result, store, board) => {
  const { action, aside, counted, fold, heading, link } = parts;
  const { forgotten, extra, goals } = result;

  /** @param {boolean} isRight @param {Children} content */
  const marked = (isRight, ...content) => {
    const mark = { className: isRight ? "is-right" : "is-wrong", role: "img", ariaLabel: isRight ? "Yes:" : "No:" };
    return element("li", {}, element("b", mark, isRight ? "✓" : "✗"), element("div", {}, ...content));
  };
  /** @param {HTMLElement[]} items */
  const list = (items) => element("ul", { className: "drill-marks" }, ...items);

  /** @param {DrillResult["goals"][number]} goal */
  const play = ({ text, story, status }) => {
    observer.disconnect();
    if (!story) return;
    playing.textContent = `This run uses a small cluster${status === "holds" ? "" : ", and its last caption has the failure"}.`;
    store.play({ title: "Your store", detail: text, result: story });
  };
  const playing = aside(result.is_passed ? "To watch a run, open the requirements under the picture." : "");
  /** @param {DrillResult["goals"][number]} goal */
  const goalItem = (goal) => {
    const need = drill.needs[drill.need_goals.findIndex((ids) => ids.includes(goal.id))];
    const details = goal.status === "holds" ? [] : [aside(`The brief says: “${need}”`), aside(goal.detail)];
    const item = marked(goal.status === "holds", goal.text, ...details);
    const watch = action("Watch", () => {
      play(goal);
      board.scrollIntoView({ block: "center" });
    });
    watch.ariaLabel = `Watch: ${goal.text}`;
    item.append(goal.story?.script ? watch : "");
    return item;
  };
  const [met, missed] = [goals.filter((it) => it.status === "holds"), goals.filter((it) => it.status !== "holds")];

  /** @type {PartMarks} */
  const marks = Object.fromEntries(forgotten.map((it) => [it.name, "bad"]));
  const [model, path] = await Promise.all([
    stillStore({ text: result.model, store: drill.store, name: "Model", marks }),
    call("study/path", {}),
  ]);
  // On a phone the picture is below the fold, so the first failure waits until it can be seen.
  const observer = new IntersectionObserver((entries) => entries.some((it) => it.isIntersecting) && play(missed[0]), {
    threshold: 0.8,
  });
  if (missed.length > 0) observer.observe(board);

  const again = action("Another drawing", () => {
    history.replaceState(null, "", `drill.html?lesson=${drill.id.lesson}`);
    scrollTo({ top: 0, behavior: "instant" });
    location.reload();
  });
  const traces = result.traces.map(({ title, is_right, explanation, steps }) => {
    const order = element("ol", {}, ...steps.map((it) => element("li", {}, it.text)));
    return marked(is_right, title, ...(is_right ? [] : [aside(explanation, " The steps are:"), order]));
  });
  const explanations = result.explanations.map(({ part, is_right, correction }) =>
    marked(
      is_right,
      link(part.title, part.href),
      `. Without this part: ${part.failure}`,
      correction && aside(correction),
    ),
  );
  const [headline, searchNote] = [heading(result.headline), element("p", { role: "status" })];
  /** Keeps the outcome for the way back from a lesson. @param {SearchOutcome} outcome */
  const showOutcome = ({ search, isRefuted, error }) => {
    if (search.at_ms !== awaitedMs) return;
    if (error) {
      searchNote.textContent = `This result is provisional. Its search will start again on the next page. ${error.message}`;
      return;
    }
    headline.textContent = isRefuted ? "The search broke your store" : "Your store meets the brief";
    searchNote.textContent = isRefuted
      ? ""
      : "Kvorum also searched for other ways to break these requirements, and found none.";
    const saved = { ...result, headline: headline.textContent, is_passed: !isRefuted, is_provisional: isRefuted };
    history.replaceState({ drill: { ...history.state.drill, result: saved } }, "");
  };
  let awaitedMs = 0;
  if (result.is_passed && result.is_provisional) {
    const { searches } = await import("../../challenge-progress/main.js");
    searches.onOutcome(showOutcome);
    const own = (await searches.resume()).findLast((it) => it.item === `drill/${drill.id.brief}` && !it.unmet);
    awaitedMs = own?.at_ms ?? 0;
    if (own)
      searchNote.textContent =
        "This result is provisional. You can go on while Kvorum searches for other ways to break your store.";
  }
  const tally = `It meets ${counted(met.length, "requirement")}`;
  /** @param {PartNote} part */
  const forgottenItem = ({ title, href, purpose }) => marked(false, link(title, href), `: ${purpose}`);
  return [
    element(
      "div",
      { className: "study-result" },
      headline,
      searchNote,
      forgotten.length > 0 ? element("b", {}, `You left out: ${forgotten.map((it) => it.title).join(", ")}.`) : "",
      element("p", {}, result.scores),
    ),
    element(
      "div",
      { className: "drill-pictures" },
      element(
        "section",
        { className: "drill-run" },
        heading(missed.length > 0 ? "What breaks in your store" : "Your store"),
        list(missed.map(goalItem)),
        playing,
        board,
        met.length > 0 ? fold(tally, list(met.map(goalItem))) : "",
      ),
      element(
        "section",
        { className: "drill-model" },
        heading("A model answer"),
        element("p", {}, result.decision, forgotten.length > 0 ? " You left out the parts in red." : ""),
        model,
      ),
    ),
    ...(forgotten.length > 0
      ? [
          heading("Parts that you left out"),
          aside("Some are needed only once you have the others. Your next drawings bring these back."),
          list(forgotten.map(forgottenItem)),
        ]
      : []),
    heading("Your traces and explanations"),
    list([...traces, ...explanations]),
    extra.length > 0
      ? fold(
          `The price of your ${counted(extra.length, "part")} that the model doesn't have`,
          element("ul", {}, ...extra.map((it) => element("li", {}, `${it.title}: ${it.price}`))),
        )
      : "",
    parts.nextStep(path, again, link("See your store summary", "progress.html#cheat-sheet", "kv-button plain")),
  ];
};
