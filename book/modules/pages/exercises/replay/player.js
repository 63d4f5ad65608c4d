// Plays a replay on the store's picture, beside the calls that each step made to the learner's code.

import { call } from "../../../core/call.js";
import { div, element, prose } from "../../../core/elements.js";
import { load } from "../../../core/files.js";
import { chaptersOf } from "../../../picture/open-store/chapters.js";
import { createStorePicture } from "../../../picture/open-store/picture.js";
import { readRecording } from "../../../picture/open-store/recording.js";
import { keepOwnPartsMarked } from "../../../study/own-parts.js";
import { iconButton, loadStyles, textButton } from "../../../whiteboard/controls.js";
import { createPlayback } from "../../../whiteboard/playback.js";

const STORE_ID = "db";

/** Describes the parts that the story's cluster has. @param {CodeReplay} told @param {string} nodes */
function describeStore({ parts }, nodes) {
  const store = `{ kind = "store", nodes = ${nodes}, parts = ${JSON.stringify(parts)} }`;
  const text = `arrows = ["users -> ${STORE_ID}"]\n[boxes]\nusers = { kind = "client" }\n${STORE_ID} = ${store}\n`;
  return call("board/describe-store", { text, store: STORE_ID });
}

/** @param {ReplayStep} step @returns {RequirementStep} */
function withBadge(step) {
  const { node, badge, searched, kind } = step;
  if (!node || !badge) return step;
  const tone = kind !== "step" ? "bad" : searched === null ? "neutral" : "good";
  return { ...step, badges: [{ place: searched === null ? node : "sstables", text: badge, tone, count: searched }] };
}

/** @param {ReplayStep["calls"]} calls */
function describeCalls({ summary, shown, printed }) {
  const items = shown.map(({ code, result, is_wrong }) =>
    element(
      "li",
      { className: is_wrong ? "is-wrong" : "" },
      element("code", {}, code),
      result ? element("samp", {}, ` → ${result}`) : "",
    ),
  );
  return [
    element("p", { className: "note" }, summary),
    element("ol", {}, ...items),
    ...(printed.length > 0 ? [element("p", { className: "note" }, "Your code printed:")] : []),
    ...(printed.length > 0 ? [element("pre", {}, printed.join("\n"))] : []),
  ];
}

/** @param {CodeReplay} told */
function describeCause({ headline, remark }) {
  const cause = headline ?? remark;
  return cause ? element("p", { className: "cause" }, ...(headline ? [cause] : prose(cause))) : "";
}

/** Plays a replay in a dialog. @type {(told: CodeReplay) => Promise<void>} */
export async function play(told) {
  if (!told.ran) return;
  const recording = readRecording(told.script, told.ran, told.key);
  const [store] = await Promise.all([
    describeStore(told, recording.settings.nodes),
    loadStyles(),
    load("modules/pages/exercises/replay/replay.css"),
  ]);
  // As in the challenge about a join, a transfer of data is drawn as the sample keys that move.
  const steps = chaptersOf(recording, told.replay.map(withBadge), "join");
  // A narrow picture stays inside the node during a story about its SSTables.
  const isInside = told.replay.some((it) => it.searched !== null);

  const showTabs = () => {
    tabBar.hidden = !picture.isSplit();
    tabs[1].textContent = `Inside ${picture.nameOf(picture.chosen())}`;
    for (const [at, tab] of tabs.entries()) tab.ariaPressed = `${picture.showsNode() === (at === 1)}`;
  };
  const partNote = element("p", { role: "status" });
  /** Says what a part does. The chip that stands for several parts lists them. @param {string} name */
  const onPart = (name) => {
    const present = store.parts.filter((it) => it.is_present);
    const part = present.find((it) => it.name === name);
    partNote.textContent = part ? `${part.title}: ${part.purpose}` : present.map((it) => it.title).join(", ");
    playback.pause();
    calls.scrollTop = 0;
  };
  const picture = createStorePicture("Your store", { onPart, onUpdate: showTabs });
  picture.mark(Object.fromEntries(told.own_parts.map((it) => [it, "active"])));
  keepOwnPartsMarked(picture.box, () => told.own_parts);
  /** @param {boolean} showsNode */
  const choose = (showsNode) => {
    playback.pause();
    picture.lookInside(showsNode);
  };
  const tabs = ["Cluster", "Inside"].map((title, at) => textButton(title, () => choose(at === 1), "is-tab"));
  const tabBar = div("os-tabs", ...tabs);

  const calls = element("section", { className: "replay-calls", ariaLabel: "Calls to your code", tabIndex: 0 });
  const labels = { title: told.title, verdict: told.conclusion, tone: told.ends_well ? "neutral" : "bad", why: "" };
  /** @type {() => void} */
  const close = () => dialog.close();
  const playback = createPlayback(labels, steps.length, close, (index) => {
    const step = steps[index];
    const cause = index === steps.length - 1 ? describeCause(told) : "";
    partNote.textContent = "";
    calls.replaceChildren(partNote, cause, ...describeCalls(told.replay[index].calls));
    calls.scrollTop = 0;
    const move = picture.show(recording, step, store);
    if (isInside) picture.lookInside(true);
    return { move, caption: step.caption, time: "" };
  });
  // A step that moves on by itself would take the calls away from a learner who is reading them.
  calls.onpointerdown = calls.onfocus = calls.onwheel = playback.pause;

  const stage = element("section", { className: "open-store" }, tabBar, picture.box, div("os-bottom", playback.box));
  const title = element("h2", {}, told.title);
  const legend = element("small", {}, "★ Your code");
  const header = element(
    "header",
    { className: "whiteboard" },
    title,
    legend,
    iconButton("close", "Close the replay", close),
  );
  const dialog = element(
    "dialog",
    { className: "code-replay", ariaLabel: `Replay: ${told.title}` },
    header,
    div("whiteboard os-alone", stage),
    calls,
  );
  const listeners = new AbortController();
  addEventListener("hashchange", close, { signal: listeners.signal });
  dialog.onclose = () => {
    listeners.abort();
    playback.destroy();
    dialog.remove();
  };
  // The page's shortcuts must not take the arrow keys.
  dialog.onkeydown = (event) => event.stopPropagation();
  document.body.append(dialog);
  dialog.showModal();
  playback.start();
  playback.focus();
}
