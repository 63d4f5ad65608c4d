// Assembles the whiteboard. Each part reads the shared state, and `render` makes all of them show it.
//
//   pointer, keys, forms --> actions --> design (the file's text) --> runs
//                                           |                           |
//                                           '--> picture, header, panels <--'

import { call } from "../core/call.js";
import { element } from "../core/elements.js";
import { createActions } from "./actions.js";
import { createCanvas } from "./canvas.js";
import { createChecklist } from "./checklist.js";
import { commandsOf } from "./commands.js";
import { div, iconButton, loadStyles, prefersStill } from "./controls.js";
import { createDesign } from "./design.js";
import { createDrawer } from "./drawer.js";
import { createFailureList } from "./failures.js";
import { createFix } from "./fix.js";
import { capitalized, sentence } from "./format.js";
import { around } from "./geometry.js";
import { attachGestures } from "./gestures.js";
import { createHeader } from "./header.js";
import { createHints } from "./hints.js";
import { createInspector } from "./inspector.js";
import { attachKeys } from "./keys.js";
import { behaviorOf, kindOf, nameOf } from "./kinds.js";
import { readNodeValues } from "./node-values.js";
import { recordCounterexample } from "./open-store/runs.js";
import { createOpenStore } from "./open-store/store.js";
import { createPicture } from "./picture.js";
import { createQuickAdd } from "./quick-add.js";
import { createReview } from "./review.js";
import { createRuns } from "./runs.js";
import { flowOf, LEGIBLE_SCALE, nearestStore, scaleToFit, sceneOf } from "./scene.js";
import { drawThumbnail } from "./shapes.js";
import { playSystemRun } from "./system-run.js";
import { createTables } from "./tables.js";
import { createToolbar } from "./toolbar.js";
import { createPaths, createRateControl } from "./traffic.js";
import { attachTransfer } from "./transfer.js";
import { createViewport } from "./viewport.js";

/** Below the first width, panels are sheets. From the second, the side panel starts open. */
const [NARROW_PIXELS, WIDE_PIXELS] = [640, 1100];
const MARGIN_PIXELS = 18;
/** The extra margin at each side, which keeps a box's handles in view. */
const HANDLE_MARGIN_PIXELS = 8;
/** A growing drawing is zoomed out to this scale, and panned after that. */
const FOLLOW_SCALE_MIN = 0.75;
const REPLAY_MS = 5000;
let instances = 0;

/**
 * What the user is doing, apart from the design itself.
 * @typedef {object} BoardUiState
 * @property {string[]} selected The keys of the selected shapes and arrows.
 * @property {boolean} showsSettings
 * @property {boolean} isBreaking
 * @property {boolean} isPanelOpen
 * @property {boolean} [isPointerDown]
 * @property {boolean} ignoresPositions Whether the boxes are rearranged for this screen.
 * @property {boolean} replaysNextRun
 * @property {ReturnType<typeof createOpenStore>} [store] The open store, which covers the canvas.
 * @property {string} [arrowFrom] The key of the box whose new arrow waits for its other end.
 * @property {BoardPoint} [pointer] The mouse's place in the drawing.
 * @property {string} [operation] The operation whose steps are numbered.
 * @property {number} [moment] The window of the load run that is shown, in place of its peak.
 * @property {string} [drawerTab]
 * @property {ReturnType<typeof playSystemRun>} [playback]
 */

/**
 * What the parts of one board share.
 * @typedef {object} BoardParts
 * @property {number} number Makes the IDs of this board's elements unique.
 * @property {WhiteboardOptions} options
 * @property {BoardOffer} offer
 * @property {AbortSignal} signal Aborts when the board is destroyed.
 * @property {BoardUiState} state
 * @property {HTMLElement} root
 * @property {HTMLElement} stage The canvas and everything that floats over it.
 * @property {boolean} hasRuns
 * @property {boolean} hasPanel
 * @property {boolean} hasReview
 * @property {ReturnType<typeof createReview>} review
 * @property {Whiteboard["play"]} play
 * @property {boolean} hasFailures
 * @property {boolean} hasWorkload
 * @property {import("./design.js").BoardDesign} design
 * @property {ReturnType<typeof createRuns>} runs
 * @property {import("./canvas.js").BoardCanvas} canvas
 * @property {import("./viewport.js").BoardViewport} viewport
 * @property {ReturnType<typeof createActions>} actions
 * @property {ReturnType<typeof createTables>} tables
 * @property {() => BoardScene} scene
 * @property {() => BoardRect[]} extent
 * @property {(key: string) => BoardShape | undefined} shapeOf
 * @property {(key: string) => BoardLink | undefined} linkOf
 * @property {(id: string) => string} nameOf
 * @property {(link: BoardLink) => BoardMark["flow"]} flowOf
 * @property {(problem: BoardProblem) => string} describeProblem
 * @property {(id: string | undefined) => string | undefined} problemOf
 * @property {() => LoadResult | undefined} shownLoad The latest load run, or the one before while the next is running.
 * @property {() => boolean} canEdit
 * @property {() => boolean} canDrag
 * @property {() => boolean} isNarrow
 * @property {() => { width: number, height: number }} room
 * @property {() => BoardRect[]} coveredAreas
 * @property {() => number} toolbarTop
 * @property {() => void} render
 * @property {() => void} fit
 * @property {() => void} fitAll Shows the whole drawing with its notes, however small that makes it.
 * @property {(part?: BoardRect) => void} fitLegibly Fits the drawing, or shows only `part` if the text would be too small.
 * @property {() => void} keepInView
 * @property {() => void} stop
 * @property {Whiteboard["openStore"]} openStore
 * @property {() => void} replayRun
 * @property {() => void} closeSheets
 * @property {() => void} focusSettings
 * @property {() => void} showImport
 * @property {(isOpen?: boolean) => void} togglePanel
 * @property {(moment?: number) => void} showMoment
 * @property {(tab: string | undefined) => void} openDrawer
 * @property {(placement?: import("./actions.js").BoxPlacement, typed?: string) => void} askForBox
 * @property {(problem: BoardProblem) => void} showProblem
 * @property {(check: BoardCheck) => void} playCheck
 * @property {(text: string, isNew: boolean, isExample?: boolean) => Promise<void>} replaceDesign
 * @property {(message: string) => void} notify
 * @property {(error: Error) => void} fail
 */

/** @param {WhiteboardOptions} options @returns {Promise<Whiteboard>} */
export async function mountBoard(options) {
  const { parent, scenario, readOnly, offer = {} } = options;
  const [first] = await Promise.all([call("board/edit", { scenario, text: options.text ?? "" }), loadStyles()]);
  const lifetime = new AbortController();
  const [root, stage] = [element("section", { className: "whiteboard", ariaLabel: "Whiteboard" }), div("wb-stage")];
  root.classList.toggle("is-read-only", !!readOnly);
  root.classList.toggle("shows-tables", !!options.showsTables);
  const hasRuns = !scenario && (options.results ?? !readOnly);
  /** @type {BoardUiState} */
  const state = {
    selected: [],
    showsSettings: false,
    isBreaking: false,
    isPanelOpen: false,
    ignoresPositions: false,
    replaysNextRun: false,
  };
  let [replayFrame, plays, isRendering] = [0, 0, false];
  /** Whether the design that is opening should be arranged and fitted, and whether it is an example. @type {{ isExample: boolean } | undefined} */
  let opening;
  /** Whether the design is new on the board, so that its store may open by itself. */
  let isNewDesign = true;
  /** @type {number | undefined} */
  let requiredRate;

  const render = () => {
    // Hiding a focused field commits its text, which asks for another render.
    if (isRendering) return queueMicrotask(render);
    if (lifetime.signal.aborted) return;
    isRendering = true;
    try {
      if (design.isBusy() && (state.playback || state.store?.isReplay)) endPlayback();
      if (!design.isBusy()) followStore();
      // An open store has its own checks, which must not wait for those of the whole system.
      if ((state.store && !state.store.isReplay) || board.review.isAsking()) runs.suspend();
      else if (hasRuns && !design.isBusy()) runs.follow(design.view());
      if (requiredRate) design.view().rate = requiredRate;
      state.store?.show();
      const opened = design.isBusy() ? undefined : opening;
      if (opened) picture.arrange(opened.isExample);
      side.hidden = !board.hasPanel || !state.isPanelOpen || !!state.playback || board.review.isOpen();
      for (const part of parts) part.show();
      root.classList.toggle("is-playing", !!state.playback);
      root.dataset.tool = state.isBreaking
        ? "break"
        : state.arrowFrom
          ? "arrow"
          : board.review.isAsking()
            ? "review"
            : "select";
      root.dataset.ready = `${design.view().ready}`;
      root.ariaBusy = `${design.isBusy() || board.review.isBusy() || state.store?.isLoading() || drawer.source.isTyping() || runs.result().status === "running"}`;
      canvas.box.classList.toggle("is-stale", !design.sketch());
      if (opened) {
        opening = undefined;
        board.fit();
      }
    } finally {
      isRendering = false;
    }
    if (state.replaysNextRun && !design.isBusy() && runs.result().load) {
      state.replaysNextRun = false;
      if (!prefersStill()) board.replayRun();
    }
  };

  /** @param {string | undefined} id @param {OpenStoreOptions["replay"]} [replay] */
  const setStore = (id, replay) => {
    const [old, box] = [state.store, design.sketch()?.boxes.find((it) => it.id === id)];
    const hadFocus = old?.box.contains(document.activeElement);
    old?.destroy();
    state.store =
      box &&
      createOpenStore({
        design,
        id: box.id,
        name: kindOf(design.view(), box.kind)?.is_part ? "Store" : nameOf(box),
        isEditable: !readOnly && !offer.settings && !offer.locked?.includes(box.id),
        hasTray: true,
        hasExperiments: !readOnly,
        requirements: hasRuns ? undefined : [],
        ...(replay ? { replay, isEditable: false, requirements: [] } : options.store),
        hasFixes: board.hasReview,
        onUpdate: render,
        onClose: () => board.openStore(undefined),
      });
    root.classList.toggle("has-store", !!state.store);
    if (state.store) stage.append(state.store.box);
    if (hadFocus) focus();
  };
  /** Opens a new design that is only a store with parts, and closes a store that is gone. */
  const followStore = () => {
    const boxes = design.sketch()?.boxes;
    const main = boxes?.filter((it) => !["client", "balancer"].includes(behaviorOf(design.view(), it))) ?? [];
    const isOnlyStore = main.length === 1 && "parts" in main[0].settings && design.view().ready && !scenario;
    if (isNewDesign) setStore(isOnlyStore ? main[0].id : undefined);
    else if (state.store && boxes?.every((it) => it.id !== state.store?.id)) setStore(undefined);
    isNewDesign = false;
  };
  const focus = () => (state.store ?? state.playback ?? canvas).focus();

  const endPlayback = () => {
    plays += 1;
    if (state.store?.isReplay) setStore(undefined);
    if (state.playback?.box.contains(document.activeElement)) canvas.focus();
    state.playback?.destroy();
    state.playback = undefined;
    requestAnimationFrame(() => viewport.isChosen() || !inspector.box.hidden || board.fit());
  };
  /** @type {Whiteboard["play"]} */
  const play = async (outcome) => {
    await settled();
    endPlayback();
    const [turn, { steps }] = [plays, outcome];
    try {
      if (!outcome.script && !steps) throw new Error("no simulation was needed for this claim.");
      const inside = await recordCounterexample(outcome);
      const valuesAt = await readNodeValues(inside ? [] : (steps ?? []));
      if (turn !== plays) return;
      const claim = capitalized(outcome.claim);
      const labels = {
        title: outcome.title ?? (outcome.held ? `A passing run: ${claim}` : `Counterexample to "${claim}"`),
        verdict: outcome.title ? "" : `The ${scenario ? "claim" : "requirement"} ${outcome.held ? "holds" : "fails"}.`,
        tone: outcome.held ? "good" : "bad",
        why: outcome.why,
        fix: outcome.fix ? createFix(board, outcome) : outcome.remedy,
      };
      const takesFocus = root.contains(document.activeElement) || document.activeElement === document.body;
      board.showMoment();
      board.closeSheets();
      Object.assign(state, { selected: [], isBreaking: false, arrowFrom: undefined });
      const named = board.scene().shapes.find((it) => it.runsAs === inside?.id);
      if (inside) setStore((named ?? nearestStore(board.scene())).id, { run: inside.run, labels });
      else {
        setStore(undefined);
        state.playback = playSystemRun(board, steps ?? [], labels, valuesAt);
        stage.append(state.playback.box);
      }
      render();
      board.fit();
      state.playback?.start();
      await state.store?.loaded();
      if (takesFocus) focus();
      root.scrollIntoView({ block: "nearest" });
    } catch (error) {
      if (turn !== plays) return;
      board.stop();
      hints.notify(`This run can't be shown: ${error.message}`, true);
    }
  };
  const settled = () => {
    drawer.source.send();
    return design.state();
  };

  /** Returns the places of some panels in the stage. @param {(HTMLElement | undefined)[]} panels */
  const areasOf = (panels) =>
    panels.flatMap((it) =>
      it?.offsetParent ? [{ x: it.offsetLeft, y: it.offsetTop, width: it.offsetWidth, height: it.offsetHeight }] : [],
    );
  const freeArea = (includesSheets = true) => {
    const [isNarrow, [panel]] = [board.isNarrow(), board.coveredAreas()];
    const sheets = isNarrow && includesSheets ? [inspector.box, side, board.review.box] : [];
    const below = areasOf([toolbar.boxes[0], state.playback?.box, ...sheets]);
    const [right, bottom] = [
      panel && !isNarrow ? panel.x : stage.clientWidth,
      Math.min(stage.clientHeight, ...below.map((it) => it.y)),
    ];
    const x = isNarrow || readOnly ? 0 : HANDLE_MARGIN_PIXELS;
    return around([{ x, y: 0, width: right - 2 * x, height: bottom }], -MARGIN_PIXELS);
  };

  /** @type {Omit<BoardParts, "design" | "runs" | "canvas" | "viewport" | "actions" | "tables" | "review">} */
  const shared = {
    number: ++instances,
    options,
    offer,
    signal: lifetime.signal,
    state,
    root,
    stage,
    hasRuns,
    hasPanel: !readOnly && options.results !== false,
    hasReview: hasRuns && !readOnly && !options.offer,
    play,
    hasFailures: hasRuns && offer.failures !== false,
    hasWorkload: hasRuns && offer.workload !== false,
    render,
    scene: () => picture.scene(),
    extent: () => picture.scene().shapes,
    shapeOf: (key) => board.scene().shapes.find((it) => it.key === key),
    linkOf: (key) => board.scene().links.find((it) => it.key === key),
    nameOf: (id) => board.shapeOf(`box:${id}`)?.name ?? id,
    flowOf: (link) => flowOf(design.view(), link),
    describeProblem: ({ message, box }) =>
      sentence(box ? message.replace(`box '${box}': `, `${board.nameOf(box)}: `) : message),
    problemOf(id) {
      const problem = design.view().problems.find((it) => id && it.box === id);
      return problem && sentence(problem.message.replace(`box '${id}': `, ""));
    },
    shownLoad: () => (board.review.hidesLoad() ? undefined : (board.review.replayedLoad() ?? runs.latestLoad())),
    canEdit: () => !readOnly && !state.playback && !state.store && !board.review.isAsking() && !!design.sketch(),
    canDrag: () => board.canEdit() && !state.isBreaking && !state.arrowFrom,
    isNarrow: () => root.clientWidth < NARROW_PIXELS,
    room() {
      const { width, height } = freeArea(false);
      return { width: Math.max(1, width), height: Math.max(1, height) };
    },
    coveredAreas: () => areasOf([side, board.review.box]),
    toolbarTop: () => toolbar.boxes[0].offsetTop,
    fit() {
      const { shapes } = board.scene();
      const boxes = shapes.filter((it) => it.id);
      const showsNotes = boxes.length === 0 || scaleToFit(shapes, freeArea()) >= LEGIBLE_SCALE;
      // The boxes that a caption or a review names must be legible, so a large drawing is panned instead of shrinking.
      const staysLegible = !!state.playback || board.review.exists();
      viewport.fit(showsNotes ? shapes : boxes, staysLegible ? FOLLOW_SCALE_MIN : undefined);
      const first = boxes.find((it) => it.behavior === "client") ?? boxes[0];
      if (first && staysLegible && !state.playback) viewport.reveal(first);
    },
    fitAll: () => viewport.fit(board.extent()),
    fitLegibly(part) {
      viewport.fit(board.extent(), part && FOLLOW_SCALE_MIN);
      if (part) viewport.reveal(part);
    },
    keepInView() {
      const selected = around(board.scene().shapes.filter((it) => state.selected.includes(it.key)));
      if (viewport.shows(viewport.isChosen() ? selected : around(board.extent()))) return;
      if (viewport.isChosen()) viewport.reveal(selected);
      else board.fitLegibly(selected);
    },
    stop() {
      endPlayback();
      render();
    },
    openStore(id) {
      endPlayback();
      Object.assign(state, { showsSettings: false, isBreaking: false, arrowFrom: undefined, drawerTab: undefined });
      setStore(id);
      render();
      focus();
    },
    showMoment(moment) {
      cancelAnimationFrame(replayFrame);
      if (moment === state.moment) return;
      state.moment = moment;
      render();
    },
    replayRun() {
      const [start, windows] = [performance.now(), board.shownLoad()?.timeline.length ?? 0];
      const step = () => {
        const moment = Math.floor(((performance.now() - start) / REPLAY_MS) * windows);
        board.showMoment(moment < windows && !design.isBusy() ? moment : undefined);
        if (state.moment !== undefined) replayFrame = requestAnimationFrame(step);
      };
      board.closeSheets();
      step();
    },
    closeSheets() {
      if (board.isNarrow() && state.isPanelOpen) board.togglePanel(false);
    },
    togglePanel(isOpen = !state.isPanelOpen || board.review.isOpen()) {
      if (isOpen) board.review.close();
      if (isOpen && state.playback) endPlayback();
      if (isOpen) setStore(undefined);
      state.isPanelOpen = isOpen;
      if (isOpen && board.isNarrow()) Object.assign(state, { showsSettings: false, drawerTab: undefined });
      render();
      if (!viewport.isChosen()) board.fit();
    },
    openDrawer(tab) {
      if (board.review.isAsking()) board.review.close();
      if (!tab && drawer.box.contains(document.activeElement)) focus();
      if (state.playback) endPlayback();
      board.closeSheets();
      Object.assign(state, { drawerTab: tab, moment: undefined });
      render();
    },
    focusSettings: () => inspector.focus(),
    askForBox: (placement, typed) => quickAdd.open(placement, typed),
    showImport: () => showImport(),
    showProblem({ box, line }) {
      if (box && board.shapeOf(`box:${box}`) && design.sketch()) return select(box);
      board.openDrawer("File");
      drawer.source.selectLine(line ?? 1);
    },
    playCheck: ({ label, status, detail = "", example, fix, edits }) =>
      void play({
        claim: label,
        held: status === "passed",
        why: detail,
        steps: example?.steps,
        script: example?.script,
        fix,
        edits,
      }),
    async replaceDesign(text, isNew, isExample = false) {
      drawer.source.send();
      Object.assign(state, { selected: [], operation: undefined, moment: undefined });
      if (isNew) board.review.reset();
      const done = isNew ? design.open(text) : design.setText(text);
      if (isNew) runs.reset();
      [opening, isNewDesign] = [{ isExample }, isNew];
      await done;
    },
    notify: (message) => hints.notify(message),
    fail: (error) => hints.notify(sentence(error.message), true),
  };
  const board = /** @type {BoardParts} */ (shared);

  const design = createDesign(first, scenario, {
    onUpdate: render,
    onChange: (changed) => options.onChange?.(changed),
    onError: (error) => hints.notify(`The last change was not applied: ${error.message}`, true),
  });
  const runs = createRuns(options, render);
  const canvas = createCanvas({
    ignores: ({ type }) => /^(mousedown|touchstart)$/.test(type) && isOwnGesture(),
    onSelect(keys) {
      if (`${keys}` !== `${state.selected}`) board.actions.select(keys);
    },
    onMove: (moves, onto) => board.actions.move(moves, onto),
  });
  const viewport = createViewport(
    canvas,
    freeArea,
    () => areasOf(toolbar.boxes.slice(1)),
    () => inspector.place(),
  );
  Object.assign(board, { design, runs, canvas, viewport });
  board.review = createReview(board);
  board.actions = createActions(board);
  board.tables = createTables(board);
  const picture = createPicture(board);
  const [header, drawer, hints] = [
    createHeader(board, () => commandsOf(board)),
    createDrawer(board),
    createHints(board),
  ];
  const [toolbar, inspector, quickAdd] = [createToolbar(board), createInspector(board), createQuickAdd(board)];
  const sections = [
    createChecklist(board),
    board.tables,
    ...(hasRuns ? [createFailureList(board)] : []),
    ...(board.hasWorkload ? [createRateControl(board)] : []),
    createPaths(board),
  ];
  const closeSide = iconButton("close", "Close the panel", () => board.togglePanel(false));
  closeSide.classList.add("wb-close-side");
  const side = element(
    "aside",
    { className: "wb-side wb-island", ariaLabel: "Results", tabIndex: 0 },
    closeSide,
    ...sections.map((it) => it.box),
  );
  const parts = [picture, header, toolbar, hints, drawer, ...sections, board.review, inspector];
  const isOwnGesture = attachGestures(board);
  const showImport = attachTransfer(board);
  attachKeys(board, toolbar.add);
  /** Warns if an edit hasn't reached the host yet. A field commits its text when it loses the focus. @param {Event} event */
  const warn = (event) => {
    if (root.contains(document.activeElement)) canvas.focus();
    drawer.source.send();
    if (design.isBusy()) event.preventDefault();
  };
  if (options.onChange) addEventListener("beforeunload", warn, { signal: lifetime.signal });

  /** @param {string} id @param {string} [setting] */
  const select = (id, setting) => {
    const shape = board.shapeOf(`box:${id}`);
    if (!shape) return;
    setStore(undefined);
    board.stop();
    board.closeSheets();
    board.actions.select([shape.key], true);
    viewport.reveal(shape);
    if (setting) inspector.focusSetting(setting);
  };

  stage.append(...toolbar.boxes, canvas.box, inspector.box, quickAdd.box, side, board.review.box, ...hints.boxes);
  if (options.showsTables) stage.append(board.tables.pane);
  root.append(header.box, stage, drawer.box);
  parent.append(root);
  /** The width of the board when it was last arranged. A hidden board has none. */
  let arrangedWidth = 0;
  const resize = () => {
    if (stage.clientWidth === 0) return;
    canvas.graph.resize(stage.clientWidth, stage.clientHeight);
    if (arrangedWidth === 0) state.isPanelOpen = root.clientWidth >= WIDE_PIXELS;
    const isTurned = arrangedWidth === 0 || arrangedWidth < NARROW_PIXELS !== board.isNarrow();
    if (isTurned) {
      arrangedWidth = root.clientWidth;
      // The first render shows the panels, whose sizes the arrangement needs.
      render();
      opening ??= { isExample: !!options.isExample };
    }
    render();
    if (!viewport.isChosen() && !root.contains(document.activeElement?.closest(".wb-island") ?? null)) board.fit();
  };
  const observer = new ResizeObserver(() => requestAnimationFrame(resize));
  observer.observe(stage);
  render();
  resize();

  return {
    element: root,
    state: settled,
    setText: (text) => board.replaceDesign(text, false),
    open: (text, { isExample } = {}) => board.replaceDesign(text, true, isExample),
    applyFix: design.applyFix,
    select,
    focus,
    openStore: board.openStore,
    sketch: design.sketch,
    showRate(rate) {
      if (rate === requiredRate) return;
      requiredRate = rate;
      render();
    },
    showProblems() {
      board.stop();
      if (design.sketch()?.claims.length === 0 && design.view().problems.length === 1) board.togglePanel(true);
      header.focus();
    },
    showLoad: runs.showLoad,
    showImport,
    notify: board.notify,
    play,
    stop: board.stop,
    replayRun: board.replayRun,
    closeSheets(keepsStore) {
      if (!keepsStore) setStore(undefined);
      board.stop();
      board.closeSheets();
      board.actions.closeSettings();
    },
    thumbnail: (sketch) =>
      drawThumbnail(sceneOf({ ...design.view(), reading: null }, sketch, { width: Infinity, height: Infinity })),
    destroy() {
      runs.reset();
      endPlayback();
      setStore(undefined);
      lifetime.abort();
      cancelAnimationFrame(replayFrame);
      observer.disconnect();
      canvas.graph.dispose();
      root.remove();
    },
  };
}
