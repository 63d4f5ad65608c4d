// The requirements as a checklist, and the dialog in which the user chooses them.
import { element, listItems } from "../core/elements.js";
import {
  aside,
  div,
  fixFold,
  icon,
  iconButton,
  openDialog,
  panelSection,
  textButton,
  whenChanged,
} from "./controls.js";
import { createFix } from "./fix.js";
import { capitalized } from "./format.js";

export const STATUS_WORDS = {
  passed: "Holds",
  provisional: "OK so far",
  failed: "Fails",
  unknown: "Not tested",
  pending: "Checking…",
};
const STATUS_ICONS = { passed: "good", provisional: "", failed: "bad", unknown: "box", pending: "" };
/** The requirements that an empty list suggests. */
const COMMON_CLAIMS = ["durable", "exactly once", "highly available", "no stale reads"];
/** A duration or a number in a claim. */
const PARAMETER = /(?<= )\d[\w.%]*/;

/** @param {string} claim */
const withoutParameter = (claim) => claim.replace(PARAMETER, "_").toLowerCase();

/** @param {import("./board.js").BoardParts} board @param {string} title */
function showPicker(board, title) {
  const { design } = board;
  const chosen = design.sketch()?.claims ?? [];
  const listed = design.view().claims;
  const unlisted = chosen.filter((claim) =>
    listed.every((it) => withoutParameter(it.sentence) !== withoutParameter(claim)),
  );
  const taken = new Set();
  /** @param {Pick<BoardClaim, "sentence" | "about" | "required">} choice */
  const row = ({ sentence, about, required }) => {
    const isVariant = (/** @type {string} */ it) =>
      !required && !taken.has(it) && withoutParameter(it) === withoutParameter(sentence);
    let claim = chosen.find((it) => it === sentence) ?? chosen.find(isVariant) ?? sentence;
    const tick = element("input", { type: "checkbox", checked: chosen.includes(claim), ariaLabel: claim });
    taken.add(claim);
    const name = element("b", {}, capitalized(claim));
    /** @param {string} next */
    const update = (next) => {
      const old = claim;
      [claim, name.textContent, tick.ariaLabel] = [next, capitalized(next), next];
      design.edit((sketch) => {
        const others = sketch.claims.filter((it) => it !== old && it !== next);
        sketch.claims = tick.checked ? [...others, next] : others;
      });
    };
    tick.onchange = () => update(claim);
    const [value] = (!required && PARAMETER.exec(claim)) || [];
    const limit = element("input", {
      type: "text",
      value: value ?? "",
      ariaLabel: `Limit in: ${sentence}`,
      hidden: !value,
    });
    limit.onchange = () => {
      tick.checked = true;
      update(sentence.replace(PARAMETER, () => limit.value.replaceAll(" ", "")));
    };
    const words = element("span", {}, name, element("small", {}, about));
    return div("wb-choice", element("label", {}, tick, words), limit);
  };
  const own = unlisted.map((sentence) => ({ sentence, about: "", required: false }));
  const intro = aside(
    "Kvorum runs your design with crashes, delays and lost messages, and looks for a run that breaks each one.",
  );
  const done = textButton("Done", () => dialog.close(), "is-primary wb-done");
  const dialog = openDialog(board.root, title, intro, ...[...own, ...listed].map(row), done);
}

/** @param {import("./board.js").BoardParts} board */
export function createChecklist(board) {
  const { design, runs, options } = board;
  const title = options.scenario ? "Claims" : "Requirements";
  const isEditable = board.offer.requirements !== false;
  const add = textButton("Add", () => showPicker(board, title), "is-link", "plus");
  Object.assign(add, { hidden: !isEditable, ariaLabel: `Add ${title.toLowerCase()}` });
  const list = element("ul", { className: "wb-checks" });
  const empty = div("wb-no-checks");
  const box = Object.assign(panelSection(title, add, list, empty), { className: "wb-claims" });
  /** Each row is rebuilt separately, so that a late result doesn't close a fix that is being read. @type {ReturnType<typeof whenChanged>[]} */
  const rebuilds = [];
  /** The rows that the user has opened or closed. @type {Map<string, boolean>} */
  const folds = new Map();
  /** The labels in the overview's order. It lasts through an edit, so that the rows don't move while they are checked. @type {string[]} */
  let order = [];

  /** @param {BoardCheck} check @param {BoardCheck | undefined} before @param {boolean} isRunning */
  const row = (check, before, isRunning) => {
    const { label, status, brief, detail, example } = check;
    const word = !board.hasRuns ? "" : status === "pending" && !isRunning ? "Not run" : STATUS_WORDS[status];
    const isOpen = status === "pending" || status === "provisional";
    const was = before?.status === "provisional" ? "passed" : (before?.status ?? "pending");
    const hasChanged = !isOpen && was !== "pending" && was !== status;
    const verdict = element("small", {}, hasChanged ? `Now ${word.toLowerCase()}` : word);
    const symbol = div("wb-status-icon", STATUS_ICONS[status] && icon(STATUS_ICONS[status]));
    const name = element("span", {}, capitalized(label));
    const drop = () => design.edit((sketch) => sketch.claims.splice(sketch.claims.indexOf(label) >>> 0, 1));
    const remove = isEditable ? iconButton("delete", `Remove: ${label}`, drop) : "";
    const verb = status === "failed" ? "Play the counterexample" : "Play a passing run";
    const about = design.view().claims.find((it) => withoutParameter(it.sentence) === withoutParameter(label))?.about;
    const steps = element("ol", {}, ...listItems(example?.steps?.map((it) => it.caption) ?? []));
    const failure = () => [
      aside(`${brief?.text} ${brief?.cause ?? ""}`),
      check.isPartial ? aside(isRunning ? "Looking for a fix…" : "") : createFix(board, check),
      fixFold("Details", steps.children.length > 0 ? steps : "", aside(detail ?? "")),
    ];
    const fold = element(
      "details",
      { open: folds.get(`${status} ${label}`) ?? status === "failed" },
      element("summary", {}, symbol, name, verdict),
      ...(status === "failed" ? failure() : [aside(detail ?? about ?? "")]),
      div(
        "wb-check-tools",
        example ? textButton(verb, () => board.playCheck(check), "is-outlined", "play") : "",
        remove,
      ),
    );
    fold.ontoggle = () => folds.set(`${status} ${label}`, fold.open);
    const item = element("li", { className: "wb-check" }, fold);
    Object.assign(item.dataset, {
      label,
      status: isOpen && !isRunning ? "idle" : status,
      changed: `${hasChanged}`,
    });
    return item;
  };

  /** @param {string} claim */
  const suggestion = (claim) =>
    textButton(capitalized(claim), () => design.edit((sketch) => sketch.claims.push(claim)), "is-chip", "plus");
  const offered = options.scenario ? [] : COMMON_CLAIMS;
  const prompt = options.scenario
    ? "Add the guarantees that your design gives. The simulator will test them."
    : "What must this design guarantee?";
  if (isEditable) empty.append(aside(prompt), div("wb-chips", ...offered.map(suggestion)));

  return {
    box,
    show() {
      const { checks: results, overview, status } = runs.result();
      const claims = design.sketch()?.claims ?? [];
      if (overview && results.every((it) => it.brief)) order = overview.order.map((at) => results[at].label);
      const rank = (/** @type {BoardCheck} */ it) => [...order, it.label].indexOf(it.label);
      /** @type {BoardCheck[]} */
      const checks = board.hasRuns
        ? results.toSorted((a, b) => rank(a) - rank(b))
        : claims.map((label) => ({ label, status: "pending" }));
      const before = checks.map(({ label }) => runs.previous()?.checks.find((it) => it.label === label));
      [empty.hidden, box.hidden] = [checks.length > 0, checks.length === 0 && !isEditable];
      const rows = [...list.children];
      const focused = rows.findIndex((it) => it.contains(document.activeElement));
      for (const extra of rows.slice(checks.length)) extra.remove();
      rebuilds.length = checks.length;
      for (const [at, check] of checks.entries()) {
        const isRunning = status === "running" && (check.status === "pending" || !!check.isPartial);
        rebuilds[at] ??= whenChanged();
        rebuilds[at]([check, before[at]?.status, isRunning], () => {
          list.insertBefore(row(check, before[at], isRunning), rows[at] ?? null);
          rows[at]?.remove();
        });
      }
      if (focused < 0 || rows[focused].isConnected) return;
      const moved = checks.findIndex((it) => it.label === rows[focused].getAttribute("data-label"));
      (list.children[moved < 0 ? focused : moved]?.querySelector("summary") ?? add).focus();
    },
  };
}
