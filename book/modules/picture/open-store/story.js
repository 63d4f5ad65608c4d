// Turns a recorded run of one store into steps with captions and messages. What happens, and in which order, comes only
// from the recording.

import { narrator } from "../narrator/narrator.js";
import { words } from "../narrator/words.js";
import { replicas } from "../player/replicas.js";
import { CLIENT } from "./recording.js";

/** The most rounds of messages that are shown in a row, during a client's request and outside one. */
const [REQUEST_ROUNDS_MAX, BACKGROUND_ROUNDS_MAX] = [6, 4];
const FAULTS = "kill restart pause partition cut oneway hold release heal disk clock wipe".split(" ");
/** Any other fault can destroy only the messages that are sent to its node. */
const LINK_FAULTS = ["partition", "cut", "oneway"];
const REQUEST_VERBS = ["put", "get", "mget", "delete", "transact", "query", "blob"];

/** The usual terms for the messages whose names in the engine differ. @type {Record<string, string>} */
const MESSAGE_LABELS = {
  ask: "forward",
  "read digest": "read",
  replay: "hint",
  cells: "repair",
  "stream page": "data",
};

/** The replies that a request waits for. A lab has no captions for them. @type {Record<string, string>} */
const REPLIES = {
  ack: "an acknowledgment",
  appended: "an acknowledgment",
  hinted: "an acknowledgment",
  value: "the result of the read",
  digest: "a hash of the result",
  "stream page": "its share of the keys",
  done: "the result",
  result: "the result",
};
/** The messages that move data to a new node. The others of a join only agree on the membership. */
export const TRANSFERS = ["stream page", "snapshot", "full-resync"];

/** @param {Frame} send */
export const messageLabel = ({ label }) => MESSAGE_LABELS[label] ?? label;

/** Returns the steps from a line of the script until the line that fails, if any. @param {StoreRecording} recording */
export function storyOf({ film, key, failed }, firstLine = 0) {
  const { scene } = film;
  const summarize = narrator.summarizer(film);
  const faults = film.frames.filter((it) => FAULTS.includes(it.kind));
  // A message that only a later fault destroys is shown on its way, because that fault isn't on the board yet.
  const isLost = (/** @type {Frame} */ { place, to, end }) =>
    end?.kind === "lose" &&
    !faults.some(
      (it) => place < it.place && it.place <= end.place && (it.node === to || LINK_FAULTS.includes(it.kind)),
    );

  const calls = new Map(film.frames.filter((it) => it.kind === "call").map((it) => [it.id, it]));
  /** The replica to which each node last handed a request. @type {Map<number, number>} */
  const delegates = new Map();
  /** Returns the request that a message serves, if any. @param {Frame} send */
  const callOf = ({ request = -1, repairs }) => (repairs ? undefined : calls.get(request));
  /** @param {Frame} send @returns {StoreTrip} */
  const tripOf = (send) => {
    const call = callOf(send);
    const toLeader = send.to === replicas.leaderOf(send.view) && send.label !== "forward";
    const isReply = scene.leaders
      ? toLeader || send.label === "result"
      : send.to === call?.node || send.label in REPLIES;
    const tone = isLost(send) ? "lost" : !call ? "background" : isReply ? "reply" : "request";
    return { from: send.node, to: send.to, label: messageLabel(send), tone };
  };

  /** Returns a client's request or its result, in a run with a data service. @param {Frame} frame @returns {StoreTrip[]} */
  const serviceTrips = ({ kind, step, text }) => {
    if (kind !== "line" && kind !== "result") return [];
    const { verb } = step;
    if (!REQUEST_VERBS.includes(verb)) return [];
    const node = film.frames.find((it) => it.kind === "call" && it.step === step)?.node ?? CLIENT;
    if (kind === "line") return [{ from: CLIENT, to: node, label: verb, tone: "request" }];
    const isError = words.errorOf(step.result);
    return [{ from: node, to: CLIENT, label: isError ? "error" : text, tone: isError ? "error" : "reply" }];
  };

  /** @type {StoreStep[]} */
  const steps = [];
  /** Messages or faults of one kind, which will be one step. @type {Frame[]} */
  let batch = [];
  let [rounds, hasSkipped] = [0, false];
  /** @param {number} place @param {string} caption @param {StoreTrip[]} [trips] */
  const add = (place, caption, trips = []) => {
    const omission = hasSkipped ? " (Some earlier messages are not shown.)" : "";
    // A node's values are recorded just after its outputs, so a step includes the snapshots that follow it.
    // The snapshot of a wiped node comes before its event instead.
    const later = film.frames.filter((it) => it.place > place);
    const count = later.findIndex(
      (it, at) => it.kind !== "sight" || it.at > film.momentAt(place).at + 1 || later[at + 1]?.kind === "wipe",
    );
    const last = count < 0 ? later.at(-1) : later[count - 1];
    steps.push({ place: last?.place ?? place, caption: `${caption}${omission}`, trips });
    [rounds, hasSkipped] = [0, false];
  };
  const endBatch = () => {
    const [frames, last] = [batch, batch.at(-1)];
    batch = [];
    if (!last) return;
    if (last.kind !== "send") return add(last.place, `${narrator.faults(frames)}.`);
    const [call, shown] = [callOf(last), rounds];
    const lost = frames.filter(isLost);
    const isPlain = frames.every((it) => it.node === last.node && it.place === last.place);
    const [senders, receivers] = [frames.map((it) => it.node), frames.map((it) => it.to)].map((it) => words.nodes(it));
    const verb = frames.every((it) => it.to === last.to) ? "gets" : "get";
    const reply =
      lost.length === 0 && REPLIES[last.label] && `${receivers} ${verb} ${REPLIES[last.label]} from ${senders}`;
    const labeled = frames.map((it) => ({ ...it, label: messageLabel(it) }));
    const effects = frames.flatMap((it) => it.effect ?? []).join(". ");
    const caption = effects || reply || narrator.round(labeled, lost, isPlain ? summarize(last) : undefined);
    if (shown >= (call ? REQUEST_ROUNDS_MAX : BACKGROUND_ROUNDS_MAX)) hasSkipped = true;
    else add(last.place, `${caption}.`, frames.map(tripOf));
    rounds = shown + 1;
  };
  /** @param {Frame} frame */
  const joinsBatch = (frame) =>
    batch.every(
      (it) =>
        it.kind === frame.kind &&
        messageLabel(it) === messageLabel(frame) &&
        (it.node !== frame.node || it.to !== frame.to),
    );

  /** The name of the node that is joining. @type {Step["subject"]} */
  let newcomer;
  /** Leaves out handshakes and bookkeeping. @param {Frame} send */
  const isWorthShowing = (send) => {
    const { label, node, to } = send;
    // Old nodes also exchange pages, even if no key moves between them.
    if (newcomer) return TRANSFERS.includes(label) && `n${to}` === newcomer;
    if (label === "ask") delegates.set(node, to);
    if (label === "accept" ? delegates.get(to) === node : label === "forward" && delegates.get(node) === to)
      return isLost(send);
    return !!callOf(send) || !!summarize(send);
  };

  const frames = film.frames.filter(({ step }) => step?.line >= firstLine && step.line <= (failed?.line ?? Infinity));
  for (const frame of frames) {
    const { kind, text, place, mark, start, step } = frame;
    // A workload is one step, because its requests are all alike.
    if (step.verb === "load" && ["call", "send", "answer", "folded"].includes(kind)) continue;
    if (kind === "line" && step.verb !== "run") newcomer = step.verb === "join" ? step.subject : undefined;
    if (kind === "send" ? !isWorthShowing(frame) : newcomer && kind !== "line") continue;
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
      hasSkipped ||= step.verb !== "run";
    }
    if (isGateway) {
      endBatch();
      add(place, `${narrator.describe(frame)}.`);
    }
    const isBatched = kind === "send" || FAULTS.includes(kind);
    const isLoad = kind === "line" && step.verb === "load";
    const isTurningPoint =
      kind === "replica"
        ? mark === "elected" || mark === "discarded"
        : (kind === "note" && !!frame.effect) || (kind === "line" && step.verb === "join" && !!summarize(frame));
    if (!isBatched && !isLoad && !isTurningPoint && kind !== "call" && kind !== "answer") continue;
    if (!isBatched || !joinsBatch(frame)) endBatch();
    const sentence = `${summarize(frame) || narrator.describe(frame, key)}.`;
    if (isBatched) batch.push(frame);
    else if (isLoad) add(place, `${narrator.event(step.action)?.split(". ")[0]}.`);
    else if (isTurningPoint) add(place, sentence);
    else if (kind === "call")
      add(place, sentence, [{ from: CLIENT, to: frame.node, label: text.split(" ")[0], tone: "request" }]);
    else {
      const tone = mark === "refused" ? "error" : "reply";
      add(place, sentence, [{ from: start.node, to: CLIENT, label: tone === "error" ? tone : text, tone }]);
    }
  }
  endBatch();
  return steps;
}

/** Returns the steps of a whole run, with an introduction and its result. @param {StoreRecording} recording @returns {StoreStep[]} */
export function wholeStoryOf(recording) {
  const { film, key, failed, settings, keyName, placeAfter } = recording;
  // The last step keeps the read that its caption is about in view.
  const request = failed?.verb === "get" && failed.subject === film.scene.keys[key]?.name ? failed : undefined;
  const opening = `This ${settings.nodes}-node simulation of the store follows the replicas of ${keyName || "one partition"}.`;
  return [
    { place: 0, caption: opening, trips: [] },
    ...storyOf(recording),
    {
      place: placeAfter(failed?.line ?? Infinity),
      caption: narrator.ending(film.scene, failed),
      trips: [],
      request,
    },
  ];
}
