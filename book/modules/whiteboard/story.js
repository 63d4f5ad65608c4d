// Turns a recorded run of one store into steps with captions and messages. What happens, and in which order, comes only
// from the recording.
import { kvorum } from "../kvorum.js";

/** The most rounds of messages that are shown in a row, during a client's request and outside one. */
const [REQUEST_ROUNDS_MAX, BACKGROUND_ROUNDS_MAX] = [6, 4];
/** A slow replica can respond this long after its coordinator has answered the client. */
const STRAGGLER_NS = 200e6;
const FAULTS = "kill restart pause partition cut oneway hold release heal disk clock wipe".split(" ");
const REQUEST_VERBS = ["put", "get", "mget", "delete", "transact", "query", "blob"];

/** Returns the scene in which the run fails, or else its first, and the key to follow. @param {Ran} ran */
export function filmOfRun(ran) {
  const failed = ran.steps.find((step) => !step.ok);
  const scene =
    ran.scenes.find((it) => it.frames.some((frame) => failed && frame.line === failed.line)) ?? ran.scenes[0];
  const key = scene.frames.find((it) => it.kind === "call" && Number.isInteger(it.key))?.key ?? 0;
  return { failed, key, film: kvorum.film(scene, ran.steps, false, scene.keys[key] ? { key } : {}) };
}

/**
 * @param {ReturnType<typeof filmOfRun>} recording @param {BoardPlace[]} route The boxes from a client to the store.
 * @param {(node: number) => BoardPlace} seatOf
 */
export function storyOf({ film, key, failed }, route, seatOf) {
  const [{ narrator, words, replicas }, { scene }] = [kvorum, film];
  /** @param {Frame} call */
  const requestPath = (call) => [...route, seatOf(call.node)];
  const faults = film.frames.filter((it) => FAULTS.includes(it.kind));
  // A message that only a later fault destroys is shown on its way, because that fault isn't on the board yet.
  const isLost = (/** @type {Frame} */ { place, end }) =>
    end?.kind === "lose" && !faults.some((it) => place < it.place && it.place <= end.place);

  /** The client requests that may still have messages in flight. @type {Frame[]} */
  let calls = [];
  /** Returns the request that a message serves, if any. @param {Frame} send */
  const callOf = ({ at, node, to, repairs }) => {
    const recent = repairs ? [] : calls.filter((it) => at <= (it.end?.at ?? Infinity) + STRAGGLER_NS);
    return recent.findLast((it) => scene.leaders || it.node === node) ?? recent.findLast((it) => it.node === to);
  };
  /** @param {Frame} send @returns {BoardTrip} */
  const tripOf = (send) => {
    const call = callOf(send);
    const toLeader = send.to === replicas.leaderOf(send.view) && send.label !== "forward";
    const isReply = scene.leaders ? toLeader || send.label === "result" : send.to === call?.node;
    const tone = isLost(send) ? "lost" : !call ? "background" : isReply ? "reply" : "request";
    return { path: [seatOf(send.node), seatOf(send.to)], label: send.label, tone };
  };

  /** Returns a client's request or its result, in a run with a data service. @param {Frame} frame @returns {BoardTrip[]} */
  const serviceTrips = ({ kind, step, text }) => {
    if (kind !== "line" && kind !== "result") return [];
    const { verb } = step;
    if (!REQUEST_VERBS.includes(verb)) return [];
    const way = [...route];
    if (kind === "line") return [{ path: way, label: verb, tone: "request" }];
    const isError = words.errorOf(step.result);
    return [{ path: way.reverse(), label: isError ? "error" : text, tone: isError ? "error" : "reply" }];
  };

  const subject = scene.keys[key] ? words.key(scene.keys[key]) : "one partition";
  const opening = `This ${scene.settings.nodes}-node simulation of the store follows the replicas of ${subject}.`;
  /** @type {{ place: number, caption: string, trips: BoardTrip[] }[]} */
  const steps = [{ place: 0, caption: opening, trips: [] }];
  /** Messages or faults of one kind, which will be one step. @type {Frame[]} */
  let batch = [];
  let [rounds, hasSkipped] = [0, false];
  /** @param {number} place @param {string} caption @param {BoardTrip[]} [trips] */
  const add = (place, caption, trips = []) => {
    const omission = hasSkipped ? " (Some earlier messages are not shown.)" : "";
    // A node's values are recorded just after its outputs, so a step includes the snapshots that follow it.
    const later = film.frames.filter((it) => it.place > place);
    const count = later.findIndex((it) => it.kind !== "sight" || it.at > film.momentAt(place).at + 1);
    steps.push({ place: later[count - 1]?.place ?? place, caption: `${caption}${omission}`, trips });
    [rounds, hasSkipped] = [0, false];
  };
  const endBatch = () => {
    const [frames, last] = [batch, batch.at(-1)];
    batch = [];
    if (!last) return;
    if (last.kind !== "send") {
      calls = calls.filter((it) => !it.end || it.end.place > last.place);
      return add(last.place, `${narrator.faults(frames)}.`);
    }
    const [call, shown] = [callOf(last), rounds];
    if (shown >= (call ? REQUEST_ROUNDS_MAX : BACKGROUND_ROUNDS_MAX)) hasSkipped = true;
    else add(last.place, `${narrator.round(frames, frames.filter(isLost))}.`, frames.map(tripOf));
    rounds = shown + 1;
  };
  /** @param {Frame} frame */
  const joinsBatch = ({ kind, label, node, to }) =>
    batch.every((it) => it.kind === kind && it.label === label && (it.node !== node || it.to !== to));

  // A line's frame comes before the requests that it sends, so a failed line ends where the next line starts.
  const failure = film.frames.findIndex((it) => it.mark === "failed");
  const next = film.frames.findIndex((it, at) => failure >= 0 && at > failure && it.kind === "line");
  const frames = film.frames.slice(0, next < 0 ? undefined : next);
  for (const frame of frames) {
    const { kind, text, place, mark, start, step } = frame;
    const isGateway = narrator.isGatewayEvent(frame.event);
    // A run with a data service has too many messages to show, so it follows the player's narration instead.
    if (film.services && !FAULTS.includes(kind) && kind !== "replica" && !isGateway) {
      const trips = serviceTrips(frame);
      if (!frame.story && trips.length === 0) continue;
      const plain = kind === "line" ? narrator.command(step) : narrator.output(text);
      endBatch();
      add(place, `${frame.story || plain}.`, trips);
      continue;
    }
    if (kind === "folded") {
      endBatch();
      hasSkipped = true;
    }
    if (isGateway) {
      endBatch();
      add(place, `${narrator.describe(frame)}.`);
    }
    const isBatched = kind === "send" || FAULTS.includes(kind);
    const isLoad = kind === "line" && step.verb === "load";
    const isTurningPoint = kind === "replica" && (mark === "elected" || mark === "discarded");
    if (!isBatched && !isLoad && !isTurningPoint && kind !== "call" && kind !== "answer") continue;
    if (!isBatched || !joinsBatch(frame)) endBatch();
    const sentence = `${narrator.describe(frame, key)}.`;
    if (isBatched) batch.push(frame);
    else if (isLoad) add(place, `${narrator.event(step.action)}.`);
    else if (isTurningPoint) add(place, sentence);
    else if (kind === "call") {
      calls.push(frame);
      add(place, sentence, [{ path: requestPath(frame), label: text.split(" ")[0], tone: "request" }]);
    } else {
      const tone = mark === "refused" ? "error" : "reply";
      add(place, sentence, [{ path: requestPath(start).reverse(), label: tone === "error" ? tone : text, tone }]);
    }
  }
  endBatch();
  add(next < 0 ? film.length : frames[next - 1].place, narrator.ending(scene, failed));
  return steps;
}
