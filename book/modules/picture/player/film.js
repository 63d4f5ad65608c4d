// A scene laid out for playing. Its frames get places: a millisecond in which much happens takes more room than an idle hour.

import { words } from "../narrator/words.js";
import { followElections } from "./elections.js";
import { replicas } from "./replicas.js";
import { dataServices } from "./services.js";
import { featuredNode, followStores } from "./stores.js";

// The room of a usual message's flight, of the longest wait, of a line of text, and of a tick.
const [FLIGHT, WAIT_MAX, TEXT, TICK] = [1.3, 2, 0.5, 0.03];
// The room of a request's trip from the client to its coordinator, or of the response's trip back.
const TRIP = 0.7;
const SILENT = ["send", "arrive", "lose", "stored", "sight", "replica", "store", "output", "report"];

/** What is worth a look. @param {Scene} scene @param {Map<number, Step>} steps */
const shownFrames = (scene, steps, hasRoutine) => {
  const hidden = new Set(scene.frames.filter((it) => it.is_routine && !hasRoutine).map((it) => it.id));
  /** @type {Frame[]} */
  const frames = [];
  let step;
  for (const [index, frame] of scene.frames.entries()) {
    if (frame.kind === "line") step = steps.get(frame.line);
    if (frame.kind === "line" && step.ok && ["expect", "show", "at"].includes(step.verb)) continue;
    if (frame.event?.kind === "LineEchoed") continue;
    if (["send", "arrive", "lose"].includes(frame.kind) && hidden.has(frame.id)) continue;
    const text = frame.event?.kind === "Scanned" ? words.counted(frame.event.count, "key") : frame.text;
    // The narrator's notes follow a node's snapshot, and that of a wiped node is recorded before the wipe itself.
    const place = frame.kind === "wipe" ? frames.findLastIndex((it) => it.kind !== "note" || !it.effect) + 1 : Infinity;
    const notes = frames.splice(place).map((it) => ({ ...it, index: index + 1 }));
    frames.push({ ...frame, text, step, index }, ...notes);
  }
  return frames;
};

/** Inserts a frame for each change of one node's store. @param {Frame[]} frames @param {StoreState[]} states */
const withStore = (frames, states) => {
  const merged = [];
  let next = 0;
  for (const state of states.slice(1)) {
    while (frames[next]?.index < state.frames_before) merged.push(frames[next++]);
    const { at, node, text, summary, label, frames_before } = state;
    const mark = state.lost > 0 ? "discarded" : undefined;
    state.frame = /** @type {Frame} */ ({
      kind: "store",
      at,
      node,
      text,
      summary,
      label,
      mark,
      index: frames_before - 1,
    });
    state.frame.step = merged.at(-1)?.step;
    merged.push(state.frame);
  }
  return [...merged, ...frames.slice(next)];
};

/** Places each state of a store between the frames that surround it. @param {Frame[]} frames @param {StoreState[]} states */
const placeStore = (frames, states, placeOf) => {
  let next = 0;
  for (const [at, state] of states.entries()) {
    while (frames[next]?.index < state.frames_before) next += 1;
    const [earliest, latest] = [frames[next - 1]?.place ?? 0, frames[next]?.place ?? Infinity];
    const isInitial = at === 0 && state.cause === "work";
    state.place = isInitial ? 0 : (state.frame?.place ?? Math.min(Math.max(placeOf(state.at), earliest), latest));
  }
};

/** Ties each end to its beginning. @param {Frame[]} frames */
const pair = (frames) => {
  const begun = { send: new Map(), call: new Map() };
  const BEGINNING = { arrive: "send", lose: "send", answer: "call" };
  for (const frame of frames) {
    begun[frame.kind]?.set(frame.id, frame);
    frame.start = begun[BEGINNING[frame.kind]]?.get(frame.id);
    if (frame.start) frame.start.end ??= frame;
  }
};

/** Returns the corners of the curve from place to time. @param {Frame[]} frames */
const place = (frames, start, end) => {
  const flights = frames.filter((it) => it.kind === "arrive").map((it) => it.at - it.start.at);
  const usual = flights.sort((a, b) => a - b)[flights.length >> 2] || end / 20;
  const corners = [{ place: 0, at: start }];
  let [place, at] = [0, start];
  const pass = (room, until = at) => {
    [place, at] = [place + room, until];
    corners.push({ place, at });
  };
  const passUntil = (until) => {
    const gap = (until - at) / usual;
    if (gap > 0) pass(gap < 1 ? Math.max(0.1, gap * FLIGHT) : Math.min(WAIT_MAX, FLIGHT + Math.log10(gap) / 2), until);
  };
  for (const [index, frame] of frames.entries()) {
    // Where messages are folded, all that is seen is counts that tick.
    const isCount = (it) => ["sight", "stored", "replica", "output", "report"].includes(it.kind) && !it.headline;
    const ticks = index > 2 && frames.slice(index - 3, index + 1).every(isCount);
    if (ticks && frame.at > at) pass(TICK, frame.at);
    passUntil(frame.at);
    const hasText = !SILENT.includes(frame.kind) || frame.headline || (frame.kind === "store" && frame.text);
    if (hasText) pass(frame.kind === "call" ? TRIP : TEXT / 2);
    frame.place = place;
    // A change of role, a flush or a compaction stays on the screen long enough to be read.
    const isNotable = frame.headline || (frame.kind === "store" && frame.label);
    if (hasText) pass(isNotable ? TEXT * 1.5 : frame.kind === "answer" ? TRIP : TEXT / 2);
  }
  passUntil(end);
  pass(TEXT);
  return corners;
};

/** Whether a frame puts an end to a fault. @param {Frame} fault @param {Frame} frame */
const ends = (fault, frame) => {
  if (fault.groups) {
    const isReleased = fault.kind === "hold" && frame.kind === "release" && `${fault.groups}` === `${frame.groups}`;
    return frame.kind === "heal" || isReleased || (fault.kind === "partition" && frame.kind === "partition");
  }
  if (frame.node !== fault.node) return false;
  if (fault.kind === "kill") return frame.kind === "restart";
  if (fault.kind === "pause") return frame.kind === "kill";
  if (frame.kind === "wipe") return fault.kind === "disk";
  const cure = frame.event?.kind;
  const isFreed = fault.event?.kind === "DiskFilled" && cure === "DiskFreed";
  return frame.kind === fault.kind && (isFreed || cure === "DiskHealed" || cure === "ClockHealed");
};

/** @type {(RunEvent["kind"] | undefined)[]} */
const MOMENTARY = ["DiskHealed", "DiskFreed", "DiskBackedUp", "DiskRestored", "ClockHealed"];
/** @param {Frame} frame */
const lasts = ({ kind, event }) =>
  ["kill", "pause", "partition", "cut", "oneway", "hold", "disk", "clock"].includes(kind) &&
  !MOMENTARY.includes(event?.kind);

/** @param {Frame} frame */
const markOf = ({ kind, event, start, step, mark }) => {
  if (kind === "replica" || kind === "store") return mark;
  if (start?.record !== undefined && event?.kind !== "Rejected") return undefined;
  if (kind === "answer") return event?.kind === "Rejected" ? "refused" : "acknowledged";
  if (kind === "lose") return "lost";
  if (kind === "failure") return "failed";
  if (kind === "arrive" && start.repairs) return "repaired";
  return kind === "line" && !step.ok ? "failed" : undefined;
};

/** @type {(scene: Scene, steps: Step[], hasRoutine: boolean, pinned?: Pinned) => Film} */
export const createFilm = (scene, steps, hasRoutine, pinned = {}) => {
  const byLine = new Map(steps.map((step) => [step.line, step]));
  const all = shownFrames(scene, byLine, hasRoutine);
  const [stores, featured] = [followStores(scene), featuredNode(scene)];
  const merged = withStore(all, (featured && stores.get(featured)) || []);
  const { frames: narrated, first: services } = dataServices.follow(scene, merged, byLine);
  const { frames, first, last } = replicas.follow(scene, narrated, pinned);
  pair(frames);
  // A leader-based cluster holds its first elections before the recording starts.
  const corners = place(frames, scene.leaders ? (scene.frames[0]?.at ?? 0) : 0, scene.end);
  const length = corners[corners.length - 1].place;
  const along = (given, wanted) => (value) => {
    const next = corners.findIndex((corner) => corner[given] > value);
    if (next <= 0) return corners.at(next)?.[wanted];
    const [from, to] = [corners[next - 1], corners[next]];
    return from[wanted] + ((to[wanted] - from[wanted]) * (value - from[given])) / (to[given] - from[given]);
  };
  const [timeAt, placeOf] = [along("place", "at"), along("at", "place")];
  const faults = frames.filter(lasts).map((fault) => {
    const ended = frames.find((it) => it.place > fault.place && ends(fault, it))?.place ?? Infinity;
    const over = fault.at + (fault.span ?? Infinity);
    return { ...fault, until: Math.min(ended, over <= scene.end ? placeOf(over) : Infinity) };
  });
  for (const frame of frames) frame.mark = markOf(frame);
  for (const states of stores.values()) placeStore(frames, states, placeOf);
  const exchanges = frames.filter(({ kind }) => kind === "call" || kind === "answer");

  const momentAt = (place) => {
    const past = frames.filter((frame) => frame.place <= place);
    // A lost message stays in sight for a moment.
    const isOpen = ({ end }) => !end || end.place + (end.kind === "lose" ? TEXT : 0) > place;
    const open = (kind) => past.filter((frame) => frame.kind === kind).filter((it) => isOpen({ end: it.end }));
    return {
      place,
      at: timeAt(place),
      past,
      view: place >= length ? last : (past.at(-1)?.view ?? first),
      sights: new Map(past.filter((it) => it.kind === "sight").map((it) => [it.node, it])),
      faults: faults.filter((fault) => fault.place <= place && place < fault.until),
      flights: open("send"),
      calls: open("call"),
      trips: exchanges
        .map((frame) => ({ frame, gone: (place - frame.place) / TRIP + (frame.kind === "call" ? 1 : 0) }))
        .filter(({ gone }) => 0 <= gone && gone <= 1),
    };
  };
  const elections = followElections(scene, placeOf, timeAt);
  return { scene, frames, faults, stores, featured, services, length, hasRoutine, elections, placeOf, momentAt };
};
