// An open store for pages that have no whiteboard and do their own judging, such as the challenges and the drill.

import { call } from "../../core/call.js";
import { element } from "../../core/elements.js";
import { createRunPlayer, recordScenes } from "../../picture/scene/run.js";
import { div, loadStyles, textButton } from "../controls.js";
import { createDesign } from "../design.js";
import { sentence } from "../format.js";
import { createPartEditor } from "./parts.js";
import { createStorePicture } from "./picture.js";
import { recordAtRest } from "./recording.js";

export { createTrace } from "./trace.js";

const DEFAULT_NAME = "Your store";

/** Describes a store, and records it with one key and no faults. @param {string} text @param {string} id */
async function describeAtRest(text, id) {
  const store = await call("board/describe-store", { text, store: id });
  return { store, recording: await recordAtRest(store) };
}

/**
 * Returns the whole picture. A narrow one has the inside of a node below the cluster. By default, its width decides.
 * @type {(options: StoreSource & { marks?: PartMarks; isNarrow?: boolean }) => Promise<HTMLElement>}
 */
export async function stillStore({ text, store: id, name = DEFAULT_NAME, marks = {}, isNarrow }) {
  const [{ store, recording }] = await Promise.all([describeAtRest(text, id), loadStyles()]);
  const picture = createStorePicture(name, { isStill: true, isNarrow });
  picture.mark(marks);
  picture.show(recording, store);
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
    describeAtRest(options.text, id),
    loadStyles(),
  ]);
  /** @type {ReturnType<typeof createRunPlayer> | undefined} */
  let playback;
  /** Counts the requests to show something, so that only the last one is shown. */
  let turns = 0;
  let loaded = Promise.resolve();

  const ownParts = () => resting.store.parts.filter((it) => it.is_present);
  /** @param {Error} error */
  const fail = (error) => problem.replaceChildren(sentence(error.message));
  const render = () => {
    [tabs[1].hidden, tabs[2].hidden] = [!picture.isSplit(), !playback];
    tabBar.hidden = tabs[1].hidden && tabs[2].hidden;
    tabs[0].textContent = picture.isSplit() ? "Cluster" : "Store";
    tabs[1].textContent = `Inside ${picture.nameOf(picture.chosen())}`;
    for (const [at, tab] of tabs.entries())
      tab.ariaPressed = `${at === Number(picture.showsNode() && picture.isSplit())}`;
    editor.show();
  };
  /** Switches between the run and the map. The focus follows. @param {boolean} showsRun */
  const setView = (showsRun) => {
    const hadFocus = box.contains(document.activeElement) && !document.activeElement?.closest("dialog");
    box.classList.toggle("is-covered", showsRun);
    playback?.pause();
    render();
    if (hadFocus) (showsRun ? toMap : playback ? tabs[2] : box).focus({ preventScroll: true });
  };
  const clear = () => {
    if (playback?.box.contains(document.activeElement)) box.focus({ preventScroll: true });
    playback?.destroy();
    playback = undefined;
    problem.replaceChildren();
  };
  const rest = () => {
    turns += 1;
    clear();
    box.classList.remove("is-covered");
    picture.show(resting.recording, resting.store);
  };
  /** @param {string[]} names */
  const highlight = (names) => {
    const parts = ownParts().filter((it) => names.includes(it.name));
    picture.mark(Object.fromEntries(parts.map((it) => [it.name, "active"])));
    if (parts.length > 0) picture.lookInside(parts.every((it) => it.place === "node"));
  };
  /** Shows an edited store, with its new parts highlighted. @param {string} text */
  const load = async (text) => {
    const next = await describeAtRest(text, id);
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
  const tabs = ["Cluster", "Inside", "Back to the run"].map((title, at) =>
    textButton(title, () => (at === 2 ? setView(true) : picture.lookInside(at === 1)), "is-tab"),
  );
  const toMap = element("button", { type: "button", className: "scene-tab", onclick: () => setView(false) }, "Store");
  const tabBar = div("os-tabs", ...tabs);
  const problem = element("p", { className: "os-problem", role: "alert" });
  const [root, field] = [div("whiteboard os-alone", box), div("whiteboard os-inline", editor.box)];
  box.append(tabBar, picture.box, problem);
  parent.append(root);
  rest();

  return {
    editor: field,
    text: settled,
    parts: ownParts,
    clearReply: editor.clearReply,
    rest,
    highlight,
    async setText(text) {
      editor.clearReply();
      await design.setText(text);
      await loaded;
    },
    setEditable(isEditable) {
      offer.isEditable = isEditable;
      render();
    },
    async play(...runs) {
      await settled();
      const shown = runs.filter((it) => it.result.steps.length > 0);
      if (shown.at(-1) !== runs.at(-1)) return rest();
      const turn = ++turns;
      const plays = await Promise.all(shown.map((it) => recordScenes(it.result))).catch(fail);
      if (!plays || turn !== turns) return;
      clear();
      playback = createRunPlayer(
        shown.map((it, at) => ({ ...it, play: plays[at] })),
        toMap,
      );
      box.append(playback.box);
      box.classList.add("is-covered");
      render();
      playback.start();
    },
    destroy() {
      turns += 1;
      playback?.destroy();
      root.remove();
      field.remove();
    },
  };
}
