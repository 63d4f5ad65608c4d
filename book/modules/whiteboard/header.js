// The strip above the canvas: the host's title, the headline, the key figures with their last change, and the menu.
import { element } from "../core/elements.js";
import { div, icon, iconButton, textButton, whenChanged } from "./controls.js";
import { actionOf, describeAction } from "./failures.js";
import { capitalized, dollars, latency, percent, sentence } from "./format.js";
import { headlineOf, worstErrors } from "./headline.js";
import { isTextField } from "./keys.js";

/** A figure that changes by a smaller fraction is neither better nor worse. */
const SMALL_CHANGE = 0.05;

/** @type {[label: string, tab: string, read: (load: LoadResult) => number | null, format: (value: number) => string][]} */
const FIGURES = [
  ["p99", "Charts", (it) => it.overall.p99_ms, latency],
  ["Peak errors", "Charts", (it) => worstErrors(it.timeline, (window) => window.error_ratio)[0], percent],
  ["Per month", "Cost", (it) => it.cost.total_usd, dollars],
];

/** Lists the requirements and the figures that have changed noticeably. @param {BoardResult} result @param {BoardResult} [previous] */
function describeChanges({ load, checks }, previous) {
  const before = previous?.load;
  const fixed = checks
    .filter(
      ({ label, status }) =>
        status === "passed" && previous?.checks.some((it) => it.label === label && it.status === "failed"),
    )
    .map(({ label }) => `“${capitalized(label)}” now holds`);
  const changes = FIGURES.map(([label, , read, format]) => {
    const [now, was] = [load && read(load), before && read(before)];
    if (typeof now !== "number" || typeof was !== "number" || format(now) === format(was)) return "";
    return Math.abs(now - was) < SMALL_CHANGE * was ? "" : `${label} ${format(was)} → ${format(now)}`;
  });
  // No-break spaces keep each figure on one line.
  return [...fixed, ...changes.map((it) => it.replaceAll(" ", "\u00a0"))].filter(Boolean).join(" · ");
}

/** @param {import("./board.js").BoardParts} board @param {() => BoardCommand[]} commands */
function createMenu(board, commands) {
  const list = div("wb-menu wb-island");
  const setOpen = (/** @type {boolean} */ isOpen) => {
    [list.hidden, opener.ariaExpanded] = [!isOpen, `${isOpen}`];
  };
  /** @param {BoardCommand} command */
  const item = ({ label, run }) =>
    textButton(label, () => {
      setOpen(false);
      opener.focus();
      Promise.resolve().then(run).catch(board.fail);
    });
  const opener = iconButton("menu", "Menu", () => {
    list.replaceChildren(...commands().map(item));
    setOpen(!!list.hidden);
  });
  const box = div("wb-menu-place", opener, list);
  setOpen(false);
  box.onkeydown = (event) => {
    const items = [...list.querySelectorAll("button")];
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (list.hidden || (!step && event.key !== "Escape")) return;
    event.preventDefault();
    if (step) return items.at((items.findIndex((it) => it.matches(":focus")) + step) % items.length)?.focus();
    setOpen(false);
    opener.focus();
  };
  for (const type of ["pointerdown", "focusin"])
    addEventListener(type, ({ target }) => target instanceof Node && !box.contains(target) && setOpen(false), {
      signal: board.signal,
    });
  return box;
}

/** @param {import("./board.js").BoardParts} board @param {() => BoardCommand[]} commands */
export function createHeader(board, commands) {
  const { design, runs, state, options } = board;
  const [symbol, text, detail] = [div("wb-status-icon"), element("b"), element("span")];
  const [words, buttons] = [
    element("div", { className: "wb-headline-text", role: "status" }, text, detail),
    div("wb-headline-buttons"),
  ];
  const headline = div("wb-headline", symbol, words, buttons);
  const figures = div("wb-figures");
  const tally = element("small");
  const panelLabel = options.scenario ? "Claims" : "Requirements";
  const panelButton = textButton(panelLabel, () => board.togglePanel(), "wb-panel-button", "list");
  panelButton.append(tally);
  const progress = element("progress", { className: "wb-progress", ariaLabel: "Progress of the checks" });
  const leave = textButton("System", () => board.openStore(undefined), "is-outlined", "fit");
  leave.title = "Close the store, and show the whole system";
  const tools = div("wb-header-tools", leave, board.hasPanel ? panelButton : "", createMenu(board, commands));
  const box = div("wb-header", div("wb-host-title", options.title ?? ""), headline, figures, tools, progress);
  const [rebuildButtons, rebuildFigures] = [whenChanged(), whenChanged()];
  let isOpen = false;
  words.onclick = () => {
    isOpen = !isOpen;
    board.render();
  };

  /** @returns {BoardHeadline & { check?: BoardCheck, problem?: BoardProblem, isUnchecked?: boolean, isReady?: boolean }} */
  const choose = () => {
    const [view, { shapes, links }] = [design.view(), board.scene()];
    const [problem] = view.problems;
    const boxes = shapes.filter((it) => it.id);
    if (!view.sketch)
      return { tone: "bad", text: "The design file has an error", detail: sentence(problem.message), problem };
    const [reviewed, replayed] = [board.review.headline(), board.review.replayedLoad()];
    // A review doesn't hide a requirement of the user's own that isn't known to hold.
    const isOverruled = reviewed?.tone === "good" && runs.result().checks.some((it) => it.status !== "passed");
    if (reviewed && !replayed && !isOverruled) return reviewed;
    if (boxes.length === 0)
      return { tone: "neutral", text: "Start with a client", detail: "Every request starts there." };
    if (problem && boxes.every((it) => it.behavior !== "client"))
      return { tone: "neutral", text: "Add a client, and connect it", detail: "Every request starts there." };
    if (problem && links.length === 0) {
      const next = boxes.length === 1 ? "Add the box that it calls" : "Connect the boxes";
      return { tone: "neutral", text: next, detail: "To draw an arrow, select a box and drag one of its handles." };
    }
    if (problem)
      return { tone: "warning", text: "The design can't run yet", detail: board.describeProblem(problem), problem };
    if (board.options.buildsStore && design.sketch()?.boxes.some((it) => it.settings.parts === ""))
      return { tone: "neutral", text: "The store has no parts yet" };
    if (!board.hasRuns) {
      // An interview asks for the size of such a store before it accepts the design.
      const isUnsized = design.sketch()?.boxes.some(({ settings }) => settings.parts && !settings.nodes);
      const text = isUnsized ? "The store has the default number of nodes" : "The design is ready to submit";
      return { tone: "neutral", text, isReady: true };
    }
    const found = headlineOf(replayed ? { status: "done", checks: [], load: replayed } : runs.result(), {
      nameOf: board.nameOf,
      tables: board.design.view().reading?.tables,
      describe: (it) => describeAction(shapes, actionOf(it)),
    });
    if (found.tone !== "good") return found;
    // An unfinished drawing has no errors either, but that isn't good news.
    const used = view.reading?.operations.flatMap((it) => it.steps.flatMap((step) => step.arrows.flat())) ?? [];
    const reached = boxes.filter((it) => used.includes(it.runsAs));
    const connected = new Set(reached);
    for (const shape of connected)
      for (const { from, to } of links) if (from === shape || to === shape) connected.add(from).add(to);
    const idle = boxes.find((it) => !connected.has(it));
    if (idle)
      return {
        tone: "neutral",
        text: `No request reaches ${idle.name} yet`,
        detail: "Drag a handle from one box to the box that it calls.",
      };
    if (!reached.some((it) => it.behavior === "store" || it.behavior === "cache"))
      return { tone: "neutral", text: "Nothing is stored yet", detail: "Keep going until the requests reach a store." };
    if (runs.result().checks.length > 0) return found;
    return { ...found, tone: "neutral", text: `${found.text}, but no requirement is checked yet`, isUnchecked: true };
  };

  /** @param {ReturnType<typeof choose>} chosen @returns {[string, () => unknown, string][]} */
  const buttonsFor = ({ check, problem, isUnchecked }) => {
    const { status, error } = runs.result();
    if (board.review.headline() && board.review.isOpen()) return [];
    if (problem)
      return problem.box || problem.line || !design.view().sketch
        ? [["Show me", () => board.showProblem(problem), ""]]
        : [];
    /** @type {[string, () => unknown, string][]} */
    const list = [];
    const repair = () => design.edit((sketch) => sketch.events.splice(0));
    if (check?.example && !state.playback && !state.store)
      list.push(["See why", () => board.playCheck(check), "is-primary"]);
    // Beside a counterexample, "Repair" would seem to fix the requirement.
    if (!check?.example && board.hasFailures && board.canEdit() && design.sketch()?.events.length)
      list.push(["Repair", repair, ""]);
    if (board.hasReview && list.length === 0 && !board.review.isOpen() && (isUnchecked || board.review.exists()))
      list.push(["Review", board.review.open, ""]);
    const built = design.sketch()?.boxes.find((it) => "parts" in it.settings);
    if (built && list.every((it) => it[0] === "Review") && board.canEdit())
      list.push(["Open the store", () => board.openStore(built.id), ""]);
    if (status === "running") list.push(["Cancel", runs.cancel, "is-quiet"]);
    if (status === "canceled" || error) list.push(["Run again", runs.restart, ""]);
    return list;
  };

  /** @param {LoadResult} load @param {LoadResult | undefined} before */
  const figureButtons = (load, before) =>
    FIGURES.map(([label, tab, read, format]) => {
      const [now, was] = [read(load), before && read(before)];
      const figure = element("button", {
        type: "button",
        className: "wb-figure",
        onclick: () => board.openDrawer(tab),
      });
      figure.title = tab === "Cost" ? "Open the bill" : "Open the charts";
      const change = element("small");
      if (now !== null && typeof was === "number" && format(now) !== format(was)) {
        change.textContent = `was ${format(was)}`;
        change.dataset.tone = Math.abs(now - was) < SMALL_CHANGE * was ? "neutral" : now > was ? "bad" : "good";
      }
      figure.append(
        element("span", {}, `${label} `),
        element("b", {}, `${now === null ? "none" : format(now)} `),
        change,
      );
      return figure;
    });

  return {
    box,
    focus() {
      words.tabIndex = -1;
      if (!isTextField(document.activeElement)) words.focus();
    },
    show() {
      const { load, checks, status } = runs.result();
      const isInStore = !!state.store && !state.store.isReplay;
      headline.hidden = isInStore || !(options.results ?? !options.readOnly);
      [leave.hidden, figures.hidden, panelButton.hidden] = [!isInStore, isInStore, isInStore];
      if (isInStore && state.store && !state.store.summary.isConnected) tools.before(state.store.summary);
      const chosen = choose();
      if (headline.dataset.tone !== chosen.tone) symbol.replaceChildren(icon(chosen.tone));
      headline.dataset.tone = chosen.tone;
      headline.classList.toggle("is-ready", !!chosen.isReady);
      if (text.textContent !== chosen.text) [text.textContent, isOpen] = [chosen.text, false];
      // A narrow board has its figures in the side panel, so the headline says how they have changed.
      const second =
        (board.isNarrow() && chosen.tone !== "bad" && describeChanges(runs.result(), runs.previous())) || chosen.detail;
      if (detail.textContent !== (second ?? "")) detail.textContent = second ?? "";
      words.title = `${chosen.text}\n${chosen.detail ?? ""}`;
      headline.classList.toggle("is-open", isOpen || (!!chosen.problem && !board.isNarrow()));
      const home = board.isNarrow() ? board.stage.querySelector(".wb-side") : box;
      if (home && figures.parentElement !== home) (home === box ? headline : home.firstElementChild)?.after(figures);
      const list = buttonsFor(chosen);
      rebuildButtons([list.map((it) => it[0]), chosen.problem, chosen.check, design.view().runs_as], () =>
        buttons.replaceChildren(...list.map((it) => textButton(...it))),
      );
      // A headline of two lines leaves only one for its detail.
      words.classList.toggle("is-long", text.offsetHeight > 1.5 * Number.parseFloat(getComputedStyle(text).lineHeight));
      const [shown, before] = [board.shownLoad(), load && runs.previous()?.load];
      rebuildFigures([shown?.overall, shown?.cost.total_usd, before?.overall, before?.cost.total_usd], () =>
        figures.replaceChildren(...(shown ? figureButtons(shown, before) : [])),
      );
      figures.classList.toggle("is-stale", !load);
      figures.classList.toggle("is-expected", status === "running");
      const claims = design.sketch()?.claims.length ?? 0;
      const passed = checks.some((it) => it.status === "pending" || it.status === "provisional")
        ? "?"
        : checks.filter((it) => it.status === "passed").length;
      tally.textContent = board.hasRuns ? (checks.length > 0 ? `${passed}/${checks.length}` : "") : `${claims}`;
      panelButton.ariaExpanded = `${state.isPanelOpen && !board.review.isOpen()}`;
      progress.hidden = status !== "running";
      const checked = checks.reduce((sum, it) => sum + (it.status === "pending" ? 0 : it.isPartial ? 0.3 : 1), 0);
      progress.value = (0.3 + Number(!!load) + checked) / (checks.length + 1.3);
    },
  };
}
