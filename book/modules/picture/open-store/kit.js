// An open store for pages that have no whiteboard and do their own judging, such as the challenges and the drill.

import { call } from "../../core/call.js";
import { element } from "../../core/elements.js";
import { div, loadStyles, prefersStill, textButton } from "../../whiteboard/controls.js";
import { createDesign } from "../../whiteboard/design.js";
import { sentence } from "../../whiteboard/format.js";
import { record } from "./calls.js";
import { createPartEditor } from "./parts.js";
import { createStorePicture } from "./picture.js";
import { playOnPicture, recordRequirement } from "./play.js";
import { readRecording } from "./recording.js";

export { createTrace } from "./trace.js";

/** A longer caption would crowd out a phone's picture. */
const RECAP_CHARACTERS_MAX = 260;
const [DEFAULT_NAME, OTHER_NAME] = ["Your store", "Without the fix"];

/** Describes a store, and records it with one key and no faults. @param {string} text @param {string} id */
async function recordAtRest(text, id) {
  const store = await call("board/describe-store", { text, store: id });
  const recording = readRecording(store.script, await record(store.script, true), store.key);
  return {
    store,
    recording,
    step: { place: recording.film.length, caption: "", trips: [], showsRouter: true, hidesCounts: true },
  };
}

/**
 * Without motion, a run opens at its end, so this adds the event that the run is about to the last caption. It leaves
 * out an event whose faults have changed since, which would contradict the picture.
 * @param {Awaited<ReturnType<typeof recordRequirement>>} run @param {RequirementResult} result @param {string} requirement
 */
function recallEvent({ recording, steps, labels }, result, requirement) {
  const [earlier, end] = [steps.slice(0, -1), steps[steps.length - 1]];
  const event =
    requirement === "join"
      ? earlier.find(({ trips }) => trips.some((it) => it.tone === "reply"))
      : // The second write is the one on the isolated side.
        requirement === "writable" && result.status === "held"
        ? earlier.find((it) => it.writes?.length === 2)
        : earlier.findLast((_, at) => result.steps[at]?.kind === "fault");
  const faultsAt = (/** @type {StoreStep} */ step) => JSON.stringify(recording.film.momentAt(step.place).faults);
  if (!event || faultsAt(event) !== faultsAt(end)) return;
  // The verdict gives the cause.
  const ending = end.caption.replace(labels.why, "").trim();
  // A last step that only measures still shows the request before it.
  const request = ending ? undefined : earlier.findLast((it) => it.request && it.request === end.request);
  const caption = [...new Set([event.caption, request?.caption, ending])].filter(Boolean).join(" ");
  if (caption.length <= RECAP_CHARACTERS_MAX) end.caption = caption;
}

/**
 * Returns the whole picture. A narrow one has the inside of a node below the cluster. By default, its width decides.
 * @type {(options: StoreSource & { marks?: PartMarks; isNarrow?: boolean }) => Promise<HTMLElement>}
 */
export async function stillStore({ text, store: id, name = DEFAULT_NAME, marks = {}, isNarrow }) {
  const [{ store, recording, step }] = await Promise.all([recordAtRest(text, id), loadStyles()]);
  const picture = createStorePicture(name, { isStill: true, isNarrow });
  picture.mark(marks);
  picture.show(recording, step, store);
  return div("whiteboard os-inline", picture.box);
}

/**
 * The picture fills the parent's height.
 * @type {(options: StoreSource & PartEditorOptions & { parent: HTMLElement; onChange?(text: string): void }) =>
 * Promise<MountedStore>}
 */
export async function mountStore(options) {
  const { parent, store: id, name = DEFAULT_NAME } = options;
  let [view, resting] = await Promise.all([
    call("board/edit", { text: options.text }),
    recordAtRest(options.text, id),
    loadStyles(),
  ]);
  /** @type {ReturnType<typeof playOnPicture> | undefined} */
  let playback;
  /** Counts the requests to show something, so that only the last one is shown. */
  let turns = 0;
  let loaded = Promise.resolve();

  const ownParts = () => resting.store.parts.filter((it) => it.is_present);
  /** @param {Error} error */
  const fail = (error) => problem.replaceChildren(sentence(error.message));
  const render = () => {
    tabBar.hidden = !picture.isSplit();
    tabs[1].textContent = `Inside ${picture.nameOf(picture.chosen())}`;
    for (const [at, tab] of tabs.entries()) tab.ariaPressed = `${picture.showsNode() === (at === 1)}`;
    editor.show();
  };
  const clear = () => {
    if (bottom.contains(document.activeElement)) box.focus({ preventScroll: true });
    playback?.destroy();
    problem.replaceChildren();
    picture.forgetChoice();
  };
  const rest = () => {
    turns += 1;
    clear();
    picture.show(resting.recording, resting.step, resting.store);
  };
  /** @param {string[]} names */
  const highlight = (names) => {
    const parts = ownParts().filter((it) => names.includes(it.name));
    picture.mark(Object.fromEntries(parts.map((it) => [it.name, "active"])));
    if (parts.length > 0) picture.lookInside(parts.every((it) => it.place === "node"));
  };
  /** Shows an edited store, with its new parts highlighted. @param {string} text */
  const load = async (text) => {
    const next = await recordAtRest(text, id);
    if (text !== design.view().text) return;
    const before = ownParts().map((it) => it.name);
    resting = next;
    rest();
    highlight(ownParts().flatMap((it) => (before.includes(it.name) ? [] : it.name)));
    editor.showSettings();
  };
  const settled = async () => {
    await editor.settled();
    const { text } = await design.state();
    await loaded;
    return text;
  };

  const design = createDesign(view, undefined, {
    onUpdate: render,
    onError: fail,
    onChange({ text }) {
      loaded = load(text)
        .catch(fail)
        .then(() => void (text === design.view().text && options.onChange?.(text)));
    },
  });
  const box = element("section", { className: "open-store", ariaLabel: name, tabIndex: -1 });
  const offer = { ...options, design, id, isEditable: true };
  const editor = createPartEditor(offer, box, () => resting.store);
  const picture = createStorePicture(name, { onPart: editor.showCard, onUpdate: render });
  const tabs = ["Cluster", "Inside"].map((title, at) => {
    const choose = () => {
      if (playback?.box.isConnected) playback.pause();
      picture.lookInside(at === 1);
    };
    return textButton(title, choose, "is-tab");
  });
  const [tabBar, bottom] = [div("os-tabs", ...tabs), div("os-bottom")];
  const problem = element("p", { className: "os-problem", role: "alert" });
  const [root, field] = [div("whiteboard os-alone", box), div("whiteboard os-inline", editor.box)];
  box.append(tabBar, picture.box, problem, bottom);
  parent.append(root);
  rest();

  return {
    editor: field,
    text: settled,
    parts: ownParts,
    showTray: editor.showTray,
    clearReply: editor.clearReply,
    rest,
    highlight,
    async setText(text) {
      editor.clearReply();
      await design.setText(text);
      await loaded;
    },
    canUndo: () => design.can("undo"),
    async undo() {
      await design.undo();
      await loaded;
    },
    setEditable(isEditable) {
      offer.isEditable = isEditable;
      render();
    },
    async play(result, requirement, text) {
      await settled();
      if (!result.script) return rest();
      const turn = ++turns;
      const run = await recordRequirement(result, requirement).catch(fail);
      const other = text && (await call("board/describe-store", { text, store: id }).catch(fail));
      if (!run || turn !== turns) return;
      if (prefersStill()) recallEvent(run, result, requirement.id);
      const last = result.steps.at(-1);
      // A figure has no cause to add, and the list of requirements may be out of sight.
      if (result.status === "fell" && result.summary === last?.caption) {
        run.labels.verdict = `That fails the requirement “${requirement.title}”.`;
        if (last.gauge) run.labels.why = "";
      }
      clear();
      playback = playOnPicture(picture, other ? { ...other, heading: OTHER_NAME } : resting.store, run, rest);
      bottom.append(playback.box);
      playback.start(true);
    },
    destroy() {
      turns += 1;
      playback?.destroy();
      root.remove();
      field.remove();
    },
  };
}
