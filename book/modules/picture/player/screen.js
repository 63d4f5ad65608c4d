// A film in motion: its views, its buttons and its clock. Beside it may run the film that it was forked from.

import { button, div, element } from "../../core/elements.js";
import { narrator } from "../narrator/narrator.js";
import { words } from "../narrator/words.js";
import { diagram } from "./diagram.js";
import { FILM_LENSES, filmScene, usualLens } from "./film-scene.js";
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
    if (what.node) setLens(lens.value, what.node);
    seek(timeline.place());
  };
  /** @type {number | undefined} */
  let insideNode;
  /** The storage lens looks inside `node`. @param {string} name */
  const setLens = (name, node = insideNode) => {
    [lens.value, insideNode] = [name, node];
    for (const view of [own, other]) view?.setLens(/** @type {SceneLens} */ (name), node);
  };
  /** @param {SceneLens} name */
  const isOffered = (name) =>
    name === "inside" ? film.stores.size > 0 : name === "copies" ? keys.length > 0 : (name === "log") === !!leaders;
  const lenses = FILM_LENSES.filter(([name]) => isOffered(name)).map(([name, title]) => new Option(title, name));
  const lens = element(
    "select",
    { ariaLabel: "What to show", hidden: lenses.length < 2 || !!film.scene.hides_values },
    ...lenses,
  );
  lens.value = usualLens(film);
  lens.onchange = () => {
    setLens(lens.value);
    draw(timeline.place(), timeline.isPlaying());
  };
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
    for (const view of [own, slider, still, board, debug]) view?.show(moment, key, chosen);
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
    const subject = film.scene.hides_values ? "" : `, each with its value for ${name}`;
    legend.textContent = keys[key] ? `The lower row has the key's replicas${subject}.` : "";
    if (leaders?.timers?.length)
      legend.append(" Each heartbeat, a small dot, refills the election timer under a replica.");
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
  const [own, slider, still] = [
    filmScene(film, { choose: chooseAndReveal }),
    track(film, seek, choose),
    diagram(film, seek, choose),
  ];
  const board = film.services && serviceBoard(film);
  const debug = debugPanel?.(film, seek);
  const killLeader = () => {
    const { view, at } = film.momentAt(timeline.place());
    const leader = replicas.leaderOf(view);
    if (leader) change([`kill n${leader}`], at);
  };
  const killer = button(`Kill the ${leaders?.mode === "raft" ? "leader" : "primary"}`, killLeader);
  const other = before && filmScene(before, { lens: usualLens(film) });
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
    ...(board ? [board.box] : []),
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
      element("p", { className: "kv-aside kv-controls" }, legend, " ", lens, " ", (leaders && picker) || followed),
    ),
    still.box,
  );
  return {
    box,
    seek,
    choose,
    /** Returns the lens that the reader has picked, if any. */
    pickedLens: () => (lens.value === usualLens(film) ? undefined : { name: lens.value, node: insideNode }),
    /** @param {{ name: string, node?: number }} picked */
    offerLens: ({ name, node }) =>
      lenses.some((it) => it.value === name) && setLens(name, film.stores.has(node ?? 0) ? node : undefined),
    place: timeline.place,
    start: () => timeline.start(),
  };
};
