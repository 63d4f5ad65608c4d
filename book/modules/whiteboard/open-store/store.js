// Assembles the open store. It needs only a design, so any page that mounts the whiteboard can show it.
//
//   parts --> design (the file's text) --> checks --> requirements, figures
//                                             |
//                        experiments --> a script --> frames --> playback --> scene

import { call } from "../../core/call.js";
import { element } from "../../core/elements.js";
import { div, textButton } from "../controls.js";
import { createFixSearch } from "../fix.js";
import { sentence } from "../format.js";
import { isTextField } from "../keys.js";
import { createChecks } from "./checks.js";
import { createExperiments } from "./experiments.js";
import { createFigures } from "./figures.js";
import { createPartEditor } from "./parts.js";
import { createStorePicture } from "./picture.js";
import { recordAtRest } from "./recording.js";
import { createRequirementList } from "./requirements.js";
import { mountRun, recordRequirement } from "./runs.js";

/** Below this width, the requirements and the picture take turns. open-store.css has the same number. */
const NARROW_PIXELS = 720;

/** @param {OpenStoreOptions} options */
export function createOpenStore(options) {
  const { design, id, replay, command } = options;
  const box = element("section", { className: "open-store is-opening", ariaLabel: "Open store", tabIndex: -1 });
  /** @type {StoreDescription | undefined} */
  let store;
  /** @type {ReturnType<typeof mountRun> | undefined} */
  let playback;
  /** The ID of the requirement whose run is shown. @type {string | undefined} */
  let selected;
  /** The design that is described, and the run that is shown. A reply for any other is dropped. @type {{ text?: string, run?: string }} */
  const wanted = {};
  let [isLoading, showsList, showsRun] = [true, false, false];
  /** Whether the user has chosen the map while a run was loading. That run then waits behind its tab. */
  let keepsMap = false;
  const requirements = () => store?.requirements.filter((it) => options.requirements?.includes(it.id) ?? true) ?? [];

  const render = () => {
    const tally = list.show(requirements(), selected);
    const [isNarrow, hasList] = [box.clientWidth < NARROW_PIXELS, requirements().length > 0];
    const view = showsList && isNarrow ? 0 : showsRun ? 3 : picture.showsNode() && picture.isSplit() ? 2 : 1;
    const titles = [
      isNarrow && hasList && `Requirements ${tally}`,
      store && (picture.isSplit() ? "Cluster" : "Store"),
      picture.isSplit() && `Inside ${picture.nameOf(picture.chosen())}`,
      playback?.picture.isConnected && "Run",
    ];
    box.classList.toggle("shows-run", showsRun);
    playback?.select?.(picture.chosen());
    for (const [at, tab] of tabs.entries()) {
      if (tab.textContent !== titles[at]) tab.textContent = titles[at] || "";
      [tab.hidden, tab.ariaPressed] = [!titles[at], `${at === view}`];
    }
    tabBar.hidden = titles.filter(Boolean).length < 2;
    box.classList.toggle("shows-list", view === 0);
    box.ariaBusy = `${isLoading || design.isBusy() || checks.isRunning()}`;
    const home = isNarrow ? results : summary;
    if (figures.box.parentElement !== home) home.append(figures.box);
    figures.show(store?.scale_note ?? "");
    parts.show();
    experiments.show();
  };
  /** @param {Error} error */
  const fail = (error) => {
    problem.replaceChildren(
      sentence(error.message),
      textButton("Dismiss", () => problem.replaceChildren(), "is-link"),
    );
  };

  /** @param {StoreRun} run @param {PlaybackLabels} [labels] Missing for the user's own run. @param {boolean} [isAtRest] Whether the map says more than the run. */
  const play = (run, labels, isAtRest = false) => {
    const hadFocus =
      playback?.box.contains(document.activeElement) || playback?.picture.contains(document.activeElement);
    playback?.destroy();
    playback?.picture.remove();
    playback = mountRun(run, labels, {
      nameOf: picture.nameOf,
      onNode: labels ? undefined : picture.choose,
      onClose: stop,
    });
    experiments.box.hidden = !!labels || !options.hasExperiments;
    problem.replaceChildren();
    box.classList.remove("is-stale");
    showsRun = !isAtRest && !keepsMap;
    if (!isAtRest) picture.box.after(playback.picture);
    bottom.append(playback.box);
    playback.start(!labels);
    if (keepsMap) playback.pause();
    keepsMap = false;
    render();
    if (hadFocus) box.focus({ preventScroll: true });
  };

  /** @param {string} requirement */
  const fixFor = (requirement) =>
    options.hasFixes ? createFixSearch(design, () => checks.findFix(wanted.text ?? "", requirement)) : undefined;
  /** Plays the selected requirement's run, unless it is already on the screen. */
  const playSelected = async () => {
    const [result, requirement] = [
      checks.now().results.get(selected ?? ""),
      requirements().find((it) => it.id === selected),
    ];
    const run = `${selected} ${result?.status}`;
    if (!result || !requirement || run === wanted.run) return;
    wanted.run = run;
    const { text } = wanted;
    const { story } = result;
    if (!story?.script) {
      await select(undefined);
      throw new Error((story ?? result).summary);
    }
    const recorded = await recordRequirement(story, requirement.title);
    // A narrow store hides the list while a run plays.
    const fix = result.status === "fails" && box.clientWidth < NARROW_PIXELS ? fixFor(requirement.id) : undefined;
    if (run === wanted.run && text === wanted.text) play(recorded.run, { ...recorded.labels, fix });
  };
  /** Shows a requirement's run, or else the user's own. @param {string | undefined} requirement */
  const select = async (requirement) => {
    [selected, wanted.run] = [requirement, undefined];
    playback?.pause();
    experiments.stop();
    box.classList.add("is-stale");
    render();
    if (selected) await playSelected().catch(fail);
    else if (store) await experiments.start(store, wanted.text ?? "");
  };
  const stop = () => (selected ? void select(undefined) : options.onClose());

  /** @param {string} text */
  const load = async (text) => {
    [wanted.text, isLoading] = [text, true];
    checks.stop();
    try {
      // A recorded run can play without the names of the parts.
      const described = await call("board/describe-store", { text, store: id }).catch((error) =>
        replay ? undefined : Promise.reject(error),
      );
      const resting = described && (await recordAtRest(described));
      if (text !== wanted.text) return;
      store = described;
      if (store && resting) picture.show(resting, store);
      parts.showSettings();
      checks.start(
        text,
        requirements().map((it) => it.id),
      );
      if (!replay) return await select(selected);
      play(replay.run, replay.labels);
    } catch (error) {
      if (text !== wanted.text) return;
      box.classList.add("is-stale");
      fail(error);
    } finally {
      if (text === wanted.text) {
        isLoading = false;
        box.classList.remove("is-opening");
        options.onUpdate();
      }
    }
  };

  const checks = createChecks(id, {
    selected: () => selected,
    onError: fail,
    onUpdate() {
      render();
      playSelected().catch(fail);
    },
  });
  const parts = createPartEditor(options, box, () => store);
  const picture = createStorePicture(options.name, { onPart: parts.showCard, onUpdate: render, showsScale: true });
  const hasChecks = options.requirements?.length !== 0;
  const invitation = hasChecks
    ? "Choose a requirement to watch its test, or a part to see what it does."
    : "Choose a part to see what it does, or a node to look inside.";
  const experiments = createExperiments(box, picture, { ...options, play, fail, invitation });
  experiments.box.addEventListener("click", parts.clearReply);
  /** @param {string} requirement */
  const choose = (requirement) => {
    if (showsList) box.focus({ preventScroll: true });
    showsList = keepsMap = false;
    parts.clearReply();
    select(requirement);
  };
  const list = createRequirementList(checks, choose, fixFor);
  const figures = createFigures(checks, box);
  parts.box.append(list.broken, figures.biggest);
  const tabs = [0, 1, 2, 3].map((view) =>
    textButton(
      "",
      () => {
        [showsList, showsRun] = [view === 0, view === 0 ? showsRun : view === 3];
        keepsMap = (view === 1 || view === 2) && (isLoading || design.isBusy() || box.matches(".is-stale"));
        playback?.pause();
        picture.lookInside(view === 2);
      },
      "is-tab",
    ),
  );
  const [tabBar, bottom, summary] = [div("os-tabs", ...tabs), div("os-bottom", experiments.box), div("os-summary")];
  const results = div("os-results", command ? textButton(command.label, command.run, "is-link") : "", list.box);
  const problem = element("p", { className: "os-problem", role: "alert" });
  [experiments.box.hidden, results.hidden] = [true, !hasChecks];
  box.classList.toggle("has-list", hasChecks);
  box.append(div("os-side", results, parts.box), tabBar, picture.box, problem, bottom);
  // As on the canvas, a letter starts the name of something new.
  box.onkeydown = ({ key, target, ctrlKey, metaKey, altKey }) => {
    const isTaken =
      ctrlKey || metaKey || altKey || isTextField(target) || /** @type {Element} */ (target).closest("dialog, select");
    if (!isTaken && /^\p{L}$/u.test(key)) parts.focus();
  };
  let loaded = Promise.resolve();

  return {
    id,
    box,
    /** The figures, for the host's header. */
    summary,
    isReplay: !!replay,
    isLoading: () => isLoading,
    loaded: () => loaded,
    toSvg: picture.toSvg,
    /** Closes a requirement's run, or else the store. */
    stop,
    focus: () => (replay && playback ? playback.focus() : box.focus({ preventScroll: true })),
    show() {
      const { run_text, text } = design.view();
      if (!design.isBusy() && (run_text ?? text) !== wanted.text) loaded = load(run_text ?? text);
      render();
    },
    destroy() {
      wanted.text = wanted.run = undefined;
      checks.stop();
      experiments.stop();
      playback?.destroy();
      box.remove();
      summary.remove();
    },
  };
}
