// The results of one run: its headline, the failures by their fix, the drawing that plays a run, and one line for each pass.

import { button, div, element, listItems, refused } from "../../core/elements.js";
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

/** @param {HTMLElement[]} items */
export const outcomeList = (items) => (items.length > 0 ? element("ul", { className: "iv-outcomes" }, ...items) : "");

/** @param {ShownClaim} claim */
const titleOf = ({ claim, required }) => sentence(claim) + (required ? "" : " (your own claim)");

/**
 * Lists a run's failures, with the worst first and each fix above those that it removes.
 * @param {InterviewRun} run @param {(claim: InterviewClaim) => Children} detailsOf
 * @param {{ onAsk?(): unknown, onApply?(edits: SettingEdit[]): unknown }} actions
 */
export const failureGroups = ({ overview, claims, hides_fixes }, detailsOf, { onAsk, onApply }) =>
  overview.failures.map(({ fix, rows }) => {
    /** @param {string} text @param {string} claim @param {() => unknown} act */
    const link = (text, claim, act) => button(text, act, { className: "iv-link", ariaLabel: `${text}: ${claim}` });
    const edits = claims[rows[0].index].cure_edits ?? [];
    const apply = onApply && edits.length > 0 ? link("Apply this fix", rows[0].claim, () => onApply(edits)) : "";
    const items = rows.map(({ index, claim, text, cause }) => {
      const item = outcomeItem(
        claimOutcome(claims[index]),
        titleOf(claims[index]),
        element("p", {}, nameNodes(`${text} ${cause ?? ""}`, claims[index].store_steps)),
        fix || hides_fixes ? "" : aside("Kvorum found no fix among the few changes that it tries."),
        div("iv-tools", hides_fixes && onAsk ? link("Show a fix", claim, onAsk) : "", ...detailsOf(claims[index])),
      );
      return Object.assign(item, { className: "iv-claim is-fails" });
    });
    const cure = fix ? element("p", { className: "iv-cure" }, element("b", {}, "A fix: "), `${fix} `, apply) : "";
    return div("iv-failures", cure, outcomeList(items));
  });

/** Lists the checks that weren't tested. Those with the same reason share it. @param {InterviewRun} run */
export const untestedItems = ({ overview: { untested }, claims, unclaimed }) => [
  ...untested.map(({ index, text }, at) =>
    outcomeItem(
      claimOutcome(claims[index]),
      titleOf(claims[index]),
      text === untested[at + 1]?.text ? "" : aside(text),
    ),
  ),
  ...unclaimed.map((it) =>
    outcomeItem(
      outcomeMark(false, "Missing"),
      sentence(it),
      aside("The problem requires this guarantee, but your design doesn't claim it."),
    ),
  ),
];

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

/** @param {HTMLElement} parent @param {AbortSignal} signal @param {() => unknown} [askForFixes] */
export const createResults = (parent, signal, askForFixes) => {
  const [title, stage, details] = [element("h2", { tabIndex: -1 }), element("div"), element("div")];
  const scale = aside(
    "The simulator scales a large cluster down, so a run may show fewer nodes than your design has. " +
      "A request counts as served if its retry succeeds after the cluster has reacted to a fault.",
  );
  const [failures, passed] = [element("div"), element("p")];
  parent.append(title, failures, stage, passed, details, scale);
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

  /** Returns the control that shows a claim's run. @param {ShownClaim} claim @param {string} text */
  const player = (claim, text) => {
    const [className, ariaLabel] = ["iv-link", `${text}: ${claim.claim}`];
    if (!claim.script && !claim.steps) return "";
    if (!claim.load) return button(text, () => play(claim), { className, ariaLabel });
    const href = `whiteboard.html#${new URLSearchParams({ file: claim.script })}`;
    return element("a", { href, target: "_blank", className, ariaLabel }, text);
  };

  /** @param {ShownClaim} claim */
  const failureTools = (claim) => {
    const { runs, why, script, steps, load } = claim;
    const record = fold(
      "Details",
      steps ? element("ol", {}, ...listItems(steps.map((it) => it.caption))) : "",
      element("p", {}, why),
      runs === null ? "" : aside(`${counted(runs, "run")} tried`),
      script && !load && !steps ? element("pre", {}, script.trimEnd()) : "",
    );
    return [player(claim, load ? "Open the load run" : "Play the counterexample"), record];
  };

  /** @param {ShownClaim} claim */
  const passItem = (claim) => {
    const limits = claim.limits ? element("small", {}, claim.limits) : "";
    const text = element("div", {}, titleOf(claim), limits);
    return element(
      "li",
      { className: "iv-pass" },
      claimOutcome(claim),
      text,
      player(claim, claim.load ? "Open" : "Play"),
    );
  };

  return {
    title,
    stop: async () => (await mounted?.board)?.stop(),
    /** @param {InterviewState} interview @param {number} at @param {InterviewRun} [provisional] */
    show(interview, at, provisional) {
      const run = runsOf(interview)[at] ?? provisional;
      const onAsk = interview.offers_fixes && run !== provisional ? askForFixes : undefined;
      const key = JSON.stringify([at, run, !!onAsk]);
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
      const { overview, changes, costs, hides_fixes } = run;
      const claims = /** @type {ShownClaim[]} */ (run.claims);
      // A short search can refute a claim, but its passes are only provisional.
      const soFar = `Results so far. ${overview.status === "fails" ? overview.headline : ""}`;
      title.textContent = `Run ${at + 1} · ${claims.some((it) => it.status === "provisional") ? soFar : overview.headline}`;
      const changeRows = changes.map((it) => [sentence(it.what), changeValue(it.before), changeValue(it.after)]);
      const costRows = costs.map(({ what, value }) => [sentence(what), value]);
      const isWaiting = hides_fixes && !onAsk && overview.status === "fails" && askForFixes;
      failures.replaceChildren(
        isWaiting ? aside("Explain the first failure, or skip that question. Then you can ask for a fix.") : "",
        ...failureGroups(run, failureTools, { onAsk }),
        outcomeList(untestedItems(run)),
      );
      details.replaceChildren(
        outcomeList(overview.passes.map((it) => passItem(claims[it.index]))),
        ...tableSection("Changes since the last run", ["Claim or cost", "Before", "After"], changeRows),
        ...tableSection("What this design costs", ["Cost", "Value"], costRows),
        costs.length > 0
          ? aside("Each latency is for one request to an idle, healthy cluster, without the client's own round trip.")
          : "",
      );
    },
  };
};
