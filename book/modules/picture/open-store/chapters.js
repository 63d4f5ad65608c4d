// Turns the run of a requirement into a few steps. The judge writes their captions, and the recording has their messages.
import { words } from "../narrator/words.js";
import { momentaryBadges, storageBadges, waitBadges } from "./badges.js";
import { CLIENT, describeSkew, recordingAt } from "./recording.js";
import { messageLabel, TRANSFERS } from "./story.js";

const TRIPS_MAX = 5;
/** What a message means within a client's request, by the request's verb and the message's name. @type {Record<string, string>} */
const LABELS_IN_REQUESTS = { "get heartbeat": "still leader?", "delete put": "delete" };
const KEY_VERBS = ["put", "get", "delete", "add"];

/** A write that times out may still take effect. @param {{ code: string }} rejection */
const failureOf = ({ code }) => (code === "ambiguous" ? "timeout" : "failed");

/** Returns one arrow for all messages between two nodes, including the replies. @param {Frame[]} sends @param {StoreTrip[]} trips */
function withMessages(sends, trips = []) {
  const isRequest = trips.length > 0;
  for (const send of sends) {
    const { node: from, to, end } = send;
    const cause = trips.find((it) => it.to === from && it.tone !== "lost");
    if (trips.some((it) => [it.from, it.to].every((node) => node === from || node === to))) continue;
    if (isRequest && !cause) continue;
    const label = LABELS_IN_REQUESTS[`${trips[0]?.label} ${send.label}`] ?? messageLabel(send);
    const tone = end?.kind === "lose" ? "lost" : isRequest ? "request" : "reply";
    trips.push({ from, to, label, tone, isUnfinished: !end, round: isRequest ? (cause?.round ?? 0) + 1 : 0 });
  }
  return trips.slice(0, TRIPS_MAX);
}

/** Grays out the messages whose replies the client didn't have to wait for. @param {StoreRecording} recording @param {StoreStep} step */
function withoutWaiting({ film }, { request, trips }) {
  const frames = film.frames.filter((it) => it.step === request);
  /** Returns the reply to a message. @param {StoreTrip} [trip] */
  const replyTo = (trip) =>
    frames.findLast((it) =>
      trip?.from === CLIENT ? it.kind === "answer" : it.kind === "send" && it.node === trip?.to && it.to === trip.from,
    );
  /** @param {StoreTrip} trip */
  const isAwaited = (trip) => {
    const [arrival, own] = [replyTo(trip)?.end, replyTo(trips.find((it) => it.to === trip.from))];
    return trip.from === CLIENT || trip.tone === "lost" || (!!arrival && !!own && arrival.index < own.index);
  };
  return trips.map((it) => (isAwaited(it) ? it : { ...it, tone: "background" }));
}

/**
 * Sums up some lines: the path of their last request for the key, or else their other writes, or else their repairs.
 * @param {StoreRecording} recording @param {number} firstLine @param {number} lastLine
 * @returns {Pick<StoreStep, "trips" | "request">}
 */
export function summarizeLines(recording, firstLine, lastLine) {
  const { film, key } = recording;
  const frames = film.frames.filter(({ step }) => firstLine <= step?.line && step.line <= lastLine);
  const [sends, calls] = ["send", "call"].map((kind) => frames.filter((it) => it.kind === kind));
  const request = frames.findLast(
    ({ step }) => KEY_VERBS.includes(step.verb) && step.subject === film.scene.keys[key]?.name,
  )?.step;
  if (request) {
    // A client retries through other nodes. The caption names its first attempt, so that is drawn unless a later one succeeds.
    const attempts = calls.filter((it) => it.step === request);
    const call = attempts.find((it) => it.end?.event?.kind !== "Rejected") ?? attempts[0];
    if (!call) return { request, trips: [] };
    const own = sends.filter((it) => it.request === call.id && it.step === request);
    const trips = withMessages(own, [{ from: CLIENT, to: call.node, label: request.verb, tone: "request" }]);
    const repairs = sends.filter((it) => it.label === "read repair" && it.node === call.node && it.place > call.place);
    return { request, trips: [...trips, ...withMessages(repairs).map((it) => ({ ...it, round: 2 }))] };
  }
  const other = calls.find((it) => it.event?.kind === "Put");
  if (other) return { trips: [{ from: CLIENT, to: other.node, label: "many puts", tone: "request", isBulk: true }] };
  const named = new Set(frames.map((it) => it.step.subject));
  const isTransfer = (/** @type {Frame} */ it) => named.has(`n${it.to}`) && !isEmptyRefill(recording, it);
  return { trips: withMessages(sends.filter((it) => (TRANSFERS.includes(it.label) ? isTransfer(it) : it.repairs))) };
}

/** Returns the largest moves of sample keys, which can also be between old nodes. @param {StoreSight} sight @returns {StoreTrip[]} */
function movesOf({ layout, earlier = layout }) {
  /** @type {Map<string, { from: number, to: number, count: number }>} */
  const moves = new Map();
  for (const [at, [, to]] of layout.sample.entries()) {
    const from = earlier.sample[at][1];
    if (from !== to) moves.set(`${from} ${to}`, { from, to, count: 1 + (moves.get(`${from} ${to}`)?.count ?? 0) });
  }
  const largest = [...moves.values()].sort((a, b) => b.count - a.count).slice(0, TRIPS_MAX);
  return largest.map(({ from, to, count }) => ({ from, to, label: words.counted(count, "key"), tone: "reply" }));
}

/**
 * A node that has lost its data asks every other node for its keys. If each zone has at most one replica of a key, the
 * nodes in its own zone have none to send.
 * @param {StoreRecording} recording @param {Frame} send
 */
function isEmptyRefill({ film, settings, zones }, { label, node, to, place }) {
  const isSpread = settings.zoneaware !== "off" && new Set(zones.values()).size >= Number(settings.replication);
  const isWiped = film.frames.some((it) => it.kind === "wipe" && it.node === to && it.place < place);
  return label === "stream page" && isWiped && isSpread && zones.get(node) === zones.get(to);
}

/** @param {StoreRecording} run @param {RequirementStep[]} steps @param {string} [requirement] Its ID. @returns {StoreStep[]} */
export function chaptersOf(run, steps, requirement) {
  /** @type {{ value: string, text: string }[]} */
  const writes = [];
  /** The acknowledgments that named clients got, which show that two of them won. @type {StoreTrip[]} */
  const replies = [];
  const chapters = steps.map(({ first_line, last_line, kind, caption, node, client }) => {
    const recording = recordingAt(run, first_line);
    const { request, trips } = summarizeLines(recording, first_line, last_line);
    if (requirement === "join" && trips.some((it) => it.label === "data"))
      trips.splice(0, trips.length, ...movesOf(recording.sightAt(recording.placeAfter(last_line))));
    if (kind === "violation" && !request) trips.push(...replies.slice(-2));
    // The machines that stay empty are drawn where these writes would be.
    if (kind === "violation" && requirement === "scale") trips.length = 0;
    const {
      event,
      end,
      place = 0,
      node: via,
    } = recording.film.frames.find((it) => it.kind === "call" && it.step === request) ?? {};
    if (event?.kind === "Put" || event?.kind === "Delete") {
      const value = event.kind === "Put" ? event.value : "delete";
      const fault = recording.film.momentAt(place).faults.find((it) => it.node === via)?.event;
      const skew = fault?.kind === "ClockSkewed" && describeSkew(fault);
      const remark =
        request?.result?.kind === "Rejected"
          ? failureOf(request.result)
          : writes.some((it) => it.value === value)
            ? "retry"
            : skew || client?.toLowerCase();
      if (client && via && end?.event?.kind === "Acknowledged")
        replies.push({ from: via, to: CLIENT, label: `ok, ${client}`, tone: "reply", isBulk: true });
      writes.push({ value, text: remark && remark !== value.toLowerCase() ? `${value} (${remark})` : value });
    } else if (event?.kind === "Update" && request?.verb === "put" && client)
      writes.push({
        value: client,
        text: `by ${client}${request.result?.kind === "Rejected" ? ` (${failureOf(request.result)})` : ""}`,
      });
    const { sights, past } = recording.film.momentAt(recording.placeAfter(last_line));
    // Otherwise, it would seem that the hints are on nodes that coordinated nothing.
    const entry = trips.find((it) => it.isBulk && it.from === CLIENT)?.to;
    const isForwarded =
      [...sights.values()].some((it) => it.hints?.length) &&
      past.some((it) => it.label === "ask" && it.node === entry && it.step?.line >= first_line);
    const forwarding = ` If n${entry} isn't a key's replica, it forwards the write to one, which coordinates it.`;
    return {
      recording,
      place: recording.placeAfter(last_line),
      caption: isForwarded ? caption + forwarding : caption,
      request,
      trips,
      client,
      requirement,
      writes: writes.map((it) => it.text),
      node: node ? Number(node.slice(1)) : undefined,
      isChapter: true,
      isReplyLost: requirement === "retry" && kind === "fault",
      isWrong: kind === "violation",
    };
  });
  return withBadges(chapters, steps);
}

/** Adds the badges and the latest gauge to each step. @param {(StoreStep & { recording: StoreRecording })[]} chapters @param {RequirementStep[]} steps */
function withBadges(chapters, steps) {
  /** The badges that stay until their place gets another. @type {Map<string, StepBadge>} */
  const lasting = new Map();
  const isTimed = steps.at(-1)?.gauge?.unit === " ms";
  return chapters.map((own, at) => {
    const { recording } = own;
    // A last step that only measures keeps the client's latest request in view.
    const isRecap =
      at === steps.length - 1 &&
      !!steps[at].gauge &&
      own.trips.length === 0 &&
      chapters[at - 1]?.trips[0]?.from === CLIENT;
    const { trips, request } = isRecap ? chapters[at - 1] : own;
    const step = { ...own, trips, request, gauge: steps.slice(0, at + 1).findLast((it) => it.gauge)?.gauge };
    const showsWaits = isTimed && !!request && at >= steps.length - 2;
    if (showsWaits) step.trips = withoutWaiting(recording, step);
    const written = steps.slice(isRecap ? at - 1 : at, at + 1).flatMap((it) => it.badges ?? []);
    lasting.delete("client");
    for (const it of [...storageBadges(recording, own, chapters[at - 1]?.place ?? 0), ...written])
      lasting.set(it.place, it);
    const all = [
      ...lasting.values(),
      ...momentaryBadges(recording, step),
      ...(showsWaits ? waitBadges(recording, step) : []),
    ];
    return { ...step, badges: all.filter((it) => it === all.find(({ place }) => place === it.place)) };
  });
}

/** Returns a counterexample of the whole design as the run of one store, if nothing else takes part. @param {CounterexampleStep[]} steps */
export function asStoreRun(steps) {
  const [id, script] = [steps[0]?.boxes[0], steps[0]?.inside?.script];
  if (!script || steps.some((it) => `${it.boxes}` !== id || !it.inside)) return undefined;
  const lineOf = (/** @type {number} */ at) => steps[at]?.inside?.line ?? Infinity;
  const chapters = steps.map((it, at) => ({
    ...it,
    first_line: lineOf(at),
    last_line: lineOf(at + 1) - 1,
    node: null,
    client: null,
  }));
  return { id, script, chapters };
}
