// A film in motion: its views, its buttons and its clock. Beside it may run the film that it was forked from.

import { button, div, element } from "../../core/elements.js";
import { logs, stage, stores } from "../cluster-drawings.js";
import { narrator } from "../narrator/narrator.js";
import { words } from "../narrator/words.js";
import { diagram } from "./diagram.js";
import { inspect } from "./inspector.js";
import { createPlayback } from "./playback.js";
import { replicas } from "./replicas.js";
import { serviceBoard } from "./service-board.js";
import { track } from "./track.js";

// At the usual speed: units of places a second, and the longest that a film takes.
const [PACE, SECONDS_MAX] = [1.4, 40];
// Within this many units of a change of role, even a long run plays at the usual speed.
const NOTABLE_UNITS = 2;
const titled = (title, box) => element("div", {}, element("p", { className: "side" }, title), box);

/** @param {Film} film @param {Film | undefined} before @param {ChangePast} change @param {HTMLElement} [picker] @param {DebugPanel} [debugPanel] */
export const screen = (film, before, change, picker, debugPanel) => {
  const { keys, leaders } = film.scene;
  let chosen;

  const seek = (to) => timeline.seek(to);
  const choose = (what) => {
    chosen = what;
    if (what.node) lookInside(what.node);
    seek(timeline.place());
  };
  // The view inside a node stays open during playback. In a storage lab it is always open, below the cluster.
  /** @type {(View & {node: number}) | undefined} */
  let store;
  const storeRoom = div("store-room");
  /** @param {number | undefined} node */
  const lookInside = (node) => {
    if (node === store?.node) return;
    const close = () => {
      lookInside(undefined);
      toggle.focus({ preventScroll: true });
    };
    store =
      node && film.stores.has(node)
        ? { node, ...stores.view(film, node, film.featured ? undefined : close) }
        : undefined;
    storeRoom.replaceChildren(...(store ? [store.box] : []));
  };
  lookInside(film.featured);
  // On a phone, the inspector and its buttons can be below the bottom of the screen.
  const chooseAndReveal = (what) => {
    choose(what);
    inside.scrollIntoView({ block: "nearest" });
  };
  const stops = film.frames.filter((it) => it.kind === "line" || narrator.describe(it)).map((it) => it.place);
  const notable = film.frames.filter((it) => it.headline || it.story).map((it) => it.place);
  const paceAt = (place) => {
    const isHurried = film.length / SECONDS_MAX > PACE && notable.every((it) => Math.abs(it - place) >= NOTABLE_UNITS);
    const pace = isHurried ? film.length / SECONDS_MAX : Math.min(PACE, film.elections.paceLimitAt(place));
    return pace * Number(speed.value);
  };

  const draw = (place, isPlaying) => {
    if (isPlaying) chosen = undefined;
    [toggle.textContent, caption.ariaLive] = isPlaying ? ["Pause", "off"] : ["Play", "polite"];
    const moment = film.momentAt(place);
    const recent = moment.past.findLast((it) => Number.isInteger(it.key))?.key ?? 0;
    const key = moment.view?.key ?? (followed.value ? Number(followed.value) : recent);
    for (const view of [own, slider, still, panel, board, store, debug]) view?.show(moment, key, chosen);
    killer.ariaDisabled = `${!replicas.leaderOf(moment.view)}`;
    if (before) {
      const same = before.scene.keys.findIndex((it) => keys[key] && words.key(it) === words.key(keys[key]));
      const then = before.momentAt(place < film.length ? before.placeOf(moment.at) : before.length);
      other?.show(then, then.view?.key ?? same);
    }
    const last = moment.past.at(-1);
    const told = moment.past
      .filter((it) => it.place === last?.place)
      .map((it) => narrator.describe(it, key))
      .filter(Boolean);
    // A service's step stays in the caption while Raft's messages carry it out.
    const story = board && moment.past.findLast((it) => it.story && it.step === last?.step)?.story;
    if (story && !told.includes(story)) told.unshift(story);
    line.textContent = last?.step ? `${last.step.line || "Scenario:"}  ${last.step.source}` : "";
    said.textContent = told
      .slice(0, 3)
      .map((it) => `${it}.`)
      .join(" ");
    clock.textContent = words.time(moment.at);
    const name = keys[key] && words.key(keys[key]);
    const subject = film.scene.hides_values
      ? `Replicas of ${name}`
      : `Each node shows its value for ${name}. Replicas of this key`;
    legend.textContent = keys[key]
      ? `${subject} have a solid border${leaders ? "" : ", and the node that receives a request is blue"}.`
      : "";
    if (leaders?.timers?.length) legend.append(" Each heartbeat, a small dot, restarts a replica's election timer.");
    inside.replaceChildren(...inspect(chosen, film, moment, key, (lines, at = moment.at) => change(lines, at)));
  };

  const timeline = createPlayback({ length: film.length, stops, paceAt, draw, isActive: () => box.isConnected });
  const { forth, back } = timeline;
  const toggle = button("Play", () => (timeline.isPlaying() ? timeline.pause() : timeline.play()), {
    className: "play",
  });
  const speeds = [0.25, 0.5, 1, 2, 4, 16].map((it) => new Option(`${it}×`, `${it}`, it === 1, it === 1));
  const speed = element("select", { ariaLabel: "Speed" }, ...speeds);
  const followed = element(
    "select",
    {
      ariaLabel: "Key to show on the nodes",
      hidden: keys.length < 2 || !!leaders,
      onchange: () => draw(timeline.place(), timeline.isPlaying()),
    },
    new Option("most recent key", ""),
    ...keys.map((key, at) => new Option(words.key(key), `${at}`)),
  );
  const [line, said, legend] = [element("code"), element("span"), element("span")];
  const caption = element("p", { className: "caption" }, line, said);
  const [clock, inside] = [element("span", { className: "clock" }), div("inspector")];
  const [own, slider, still] = [stage(film, chooseAndReveal), track(film, seek, choose), diagram(film, seek, choose)];
  const panel = leaders && logs(film, picker);
  const board = film.services && serviceBoard(film);
  const debug = debugPanel?.(film, seek);
  const killLeader = () => {
    const { view, at } = film.momentAt(timeline.place());
    const leader = replicas.leaderOf(view);
    if (leader) change([`kill n${leader}`], at);
  };
  const killer = button(`Kill the ${leaders?.mode === "raft" ? "leader" : "primary"}`, killLeader);
  const other = before && stage(before, () => {});
  for (const card of other?.box.querySelectorAll("button") ?? []) card.disabled = true;
  slider.box.onkeydown = (event) => {
    const step = { ArrowRight: forth, ArrowLeft: back }[event.key];
    if (step) event.preventDefault();
    step?.();
  };

  const steps = [button("‹", back, { ariaLabel: "Step back" }), button("›", forth, { ariaLabel: "Step forward" })];
  const box = element(
    "div",
    { className: other ? "screen forked" : "screen" },
    ...(other ? [titled("Original run", other.box), titled("Changed run", own.box)] : [own.box]),
    ...(panel ? [(board ?? panel).box] : []),
    ...(film.featured ? [storeRoom] : []),
    div(
      "deck",
      caption,
      slider.box,
      div(
        "kv-controls kv-bar",
        toggle,
        ...steps,
        speed,
        ...(leaders && !film.scene.is_read_only ? [killer] : []),
        clock,
      ),
      ...(debug ? [debug.box] : []),
      inside,
      ...(film.featured ? [] : [storeRoom]),
      element("p", { className: "kv-aside kv-controls" }, legend, " ", followed),
    ),
    ...(board && panel ? [panel.box] : []),
    still.box,
  );
  return {
    box,
    seek,
    choose,
    lookInside,
    insideOf: () => store?.node,
    place: timeline.place,
    start: () => timeline.start(),
  };
};
