// The results of one run: each claim, played on the drawing that was tested, and then the predictions and the costs.

import { button, element, refused } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { mountWhiteboard } from "./board.js";
import { claimOutcome, nameNodes, outcomeItem, outcomeMark, runsOf } from "./talk.js";

/** @param {ShownClaim} claim */
const isPassing = ({ status }) => status === "holds" || status === "provisional";
/** The journal stores a failure as "fell". @param {string} value */
const changeValue = (value) => (value === "fell" ? "failed" : value);
const { aside, counted, fold, sentence } = parts;

/** Returns a titled table, unless it has no rows. @param {string} title @param {string[]} headings @param {(string | Node)[][]} rows */
const tableSection = (title, headings, rows) => {
  const head = element("tr", {}, ...headings.map((text) => element("th", {}, text)));
  const body = rows.map((row) => element("tr", {}, ...row.map((text) => element("td", {}, text))));
  const table = element("table", {}, element("thead", {}, head), element("tbody", {}, ...body));
  return rows.length > 0 ? [element("h3", {}, title), table] : [];
};

/** @param {HTMLElement[]} items @param {string | null} ariaLabel */
const outcomeList = (items, ariaLabel = null) =>
  element("ul", { className: "iv-outcomes is-roomy", ariaLabel }, ...items);

/** @param {CheckedPrediction} prediction */
const predictionItem = ({ question, options, given, actual, right, why }) => {
  const yours = given === null ? "You didn't answer." : `You predicted "${options[given]}".`;
  return outcomeItem(
    outcomeMark(right, right ? "Right" : given === null ? "Blank" : "Wrong"),
    question,
    element("p", {}, `${yours} The result was "${options[actual]}".`),
    aside(why),
  );
};

/**
 * Shows a design on a read-only whiteboard.
 * @type {(parent: HTMLElement, scenario: string, text: string, signal: AbortSignal) => Promise<Whiteboard | undefined>}
 */
export const showDrawing = async (parent, scenario, text, signal) => {
  try {
    const board = await mountWhiteboard({ parent, scenario, text, readOnly: true }, signal);
    return signal.aborted ? undefined : board;
  } catch (error) {
    parent.append(refused(`The drawing can't be shown: ${error.message}`));
    return undefined;
  }
};

/** @param {HTMLElement} parent @param {AbortSignal} signal */
export const createResults = (parent, signal) => {
  const [title, stage, details] = [element("h2", { tabIndex: -1 }), element("div"), element("div")];
  const scale = aside(
    "The simulator scales a large cluster down, so a run may show fewer nodes than your design has. " +
      "A request counts as served if its retry succeeds after the cluster has reacted to a fault.",
  );
  const unmet = element("div", {
    className: "iv-failed-checks",
    role: "group",
    ariaLabel: "Checks that didn't hold",
  });
  const passed = element("p");
  parent.append(title, unmet, stage, passed, scale, details);
  /** @type {{ design: string, board: Promise<Whiteboard | undefined>, drawn: AbortController } | undefined} */
  let mounted;
  let shown = "";
  signal.addEventListener("abort", () => mounted?.drawn.abort());

  /** @param {ShownClaim} claim */
  const play = async (claim) => {
    // The explanation goes below the picture, where it has room. A failure has its own card there.
    const held = isPassing(claim);
    passed.textContent = held ? `${sentence(claim.claim)}: ${nameNodes(claim.why, claim.store_steps)}` : "";
    return (await mounted?.board)?.play({ ...claim, held, why: "", steps: claim.store_steps ?? claim.steps });
  };

  /** Returns the control that shows a claim's run. @param {ShownClaim} claim @param {string} text @param {string} className */
  const player = (claim, text, className) => {
    const ariaLabel = `${text}: ${claim.claim}`;
    if (!claim.script && !claim.steps) return "";
    if (!claim.load) return button(text, () => play(claim), { className, ariaLabel });
    const href = `whiteboard.html#${new URLSearchParams({ file: claim.script })}`;
    return element("a", { href, target: "_blank", className, ariaLabel }, text);
  };

  /** @param {ShownClaim} claim */
  const requirementRow = (claim) => [
    claim.limits
      ? element("span", {}, sentence(claim.claim), element("br"), aside(claim.limits))
      : sentence(claim.claim),
    claimOutcome(claim),
    player(claim, claim.load ? "Open" : "Play", "iv-link"),
  ];

  /** @param {ShownClaim} claim */
  const claimItem = (claim) => {
    const { required, runs, why, script, instead, cure_hidden } = claim;
    const facts = [required ? "Required" : "", runs === null ? "" : `${counted(runs, "run")} tried`].filter(Boolean);
    const playVerb = claim.status === "fails" ? "Play the counterexample" : "Play a passing run";
    const item = outcomeItem(
      claimOutcome(claim),
      sentence(claim.claim),
      aside(facts.join(" · ")),
      element("p", {}, nameNodes(why, claim.store_steps)),
      instead ? element("p", { className: "iv-cure" }, element("b", {}, "A fix: "), instead) : "",
      cure_hidden
        ? aside("Explain this failure and try your own fix first. You can ask for one while you revise.")
        : "",
      player(claim, claim.load ? "Open the load run" : playVerb, "kv-button plain"),
      claim.steps ? fold("Steps", element("ol", {}, ...claim.steps.map((it) => element("li", {}, it.caption)))) : "",
      script && !claim.load && !claim.steps ? fold("Simulator script", element("pre", {}, script.trimEnd())) : "",
    );
    return Object.assign(item, { className: `iv-claim is-${claim.status}` });
  };

  /** Plays a check's counterexample, or else goes to its explanation. @param {ShownClaim} claim @param {HTMLElement} item */
  const unmetChip = (claim, item) => {
    const hasFailed = claim.status === "fails";
    const show = () => (hasFailed && !claim.load ? play(claim) : item.scrollIntoView({ block: "nearest" }));
    const text = `${hasFailed ? "Fails" : "Not tested"}: ${claim.claim}`;
    return button(text, show, { className: `iv-chip${hasFailed ? " is-bad" : ""}` });
  };

  return {
    title,
    play,
    stop: async () => (await mounted?.board)?.stop(),
    show(interview, at, provisional) {
      const run = runsOf(interview)[at] ?? provisional;
      const key = JSON.stringify([at, run]);
      if (key === shown) return;
      shown = key;
      passed.textContent = "";
      const design = run.design ?? "";
      if (mounted?.design !== design) {
        mounted?.drawn.abort();
        stage.replaceChildren();
        const drawn = new AbortController();
        mounted = {
          design,
          drawn,
          board: showDrawing(stage, interview.scenario, design, drawn.signal),
        };
      }
      mounted.board.then((board) => board?.showRate(run.peak_rate ?? interview.peak_rate));
      const { claims, unclaimed, changes, predictions, costs } =
        /** @type {Omit<InterviewRun, "claims"> & { claims: ShownClaim[] }} */ (run);
      const held = claims.filter(({ status }) => status === "holds").length;
      const tally = claims.some(({ status }) => status === "provisional")
        ? "results so far"
        : `${held} of ${counted(claims.length, "check")} held`;
      title.textContent = `Run ${at + 1}: ${tally}`;
      const advice = "The problem requires this guarantee, but your design doesn't claim it.";
      const missing = unclaimed.map((it) => outcomeItem(outcomeMark(false, "Missing"), sentence(it), aside(advice)));
      const required = claims.filter((claim) => claim.required);
      const listed = claims.filter((claim) => claim.claimed || !isPassing(claim));
      const changeRows = changes.map((it) => [sentence(it.what), changeValue(it.before), changeValue(it.after)]);
      const costRows = costs.map(({ what, value }) => [sentence(what), value]);
      const predicted = [
        element("h3", {}, "Your predictions"),
        aside("A prediction covers only the faults that it names. A check can still fail under others."),
        outcomeList(predictions.map(predictionItem)),
      ];
      const items = listed.map(claimItem);
      unmet.replaceChildren(...listed.flatMap((claim, at) => (isPassing(claim) ? [] : unmetChip(claim, items[at]))));
      details.replaceChildren(
        outcomeList([...items, ...missing], "Claims"),
        ...tableSection("Requirements", ["Requirement", "Result", "Run"], required.map(requirementRow)),
        ...tableSection("Changes since the last run", ["Claim or cost", "Before", "After"], changeRows),
        ...(predictions.length > 0 ? predicted : []),
        ...tableSection("What this design costs", ["Cost", "Value"], costRows),
        costs.length > 0
          ? aside("Each latency is for one request to an idle, healthy cluster, without the client's own round trip.")
          : "",
      );
    },
  };
};
