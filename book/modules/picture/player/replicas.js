// Rebuilds the roles, votes and logs of a leader-based cluster from its recording.
// The player shows one partition at a time, so the other partitions' messages are left out.
import { leaderOf } from "../leader.js";
import { narrator } from "../narrator/narrator.js";
import { words } from "../narrator/words.js";

// The number of discarded entries that stay in view for each replica.
const DISCARDED_MAX = 16;

/** @param {ReplicaState} [replica] */
const campaigns = (replica) => replica?.role === "candidate" || replica?.role === "pre-candidate";

/** Tracks one partition. Its `replicas` map is replaced on every change, so a view can keep an old one. */
const group = (mode) => {
  /** Every entry seen so far, by position. @type {Map<string, LogCell>} */
  const cells = new Map();
  /** The log of the newest leader, by index. @type {Map<number, LogCell>} */
  const winning = new Map();
  const state = { replicas: /** @type {Map<number, ReplicaState>} */ (new Map()), leaderTerm: 0, changes: 0 };

  const put = (node, replica) => {
    state.replicas = new Map(state.replicas);
    if (replica) state.replicas.set(node, replica);
    else state.replicas.delete(node);
  };
  /** @param {LogCell} entry */
  const noteCopy = (entry, node) => {
    if (entry.origin !== node) entry.copiedAt ??= state.changes;
  };
  // Terms never decrease along a log, so an entry has also lost if the leader has a later term before it.
  const hasLost = ({ index, term }) =>
    [...winning.values()].some((it) => (it.index === index ? it.term !== term : it.index < index && it.term > term));

  /** Applies a replica's frame, and narrates it. @param {Frame} frame */
  const apply = (frame) => {
    const { node, state: sent } = frame;
    const was = state.replicas.get(node);
    state.changes += 1;
    if (!sent) {
      put(node, undefined);
      Object.assign(frame, narrator.replica(frame, was, undefined, [], mode));
      return;
    }
    const byIndex = new Map(was?.entries.map((entry) => [entry.index, entry]));
    for (const entry of sent.entries) {
      // A learner's bug can put different commands at one position.
      const position = `${entry.index}@${entry.term}${sent.exercise ? ` ${entry.text}` : ""}`;
      const cell = cells.get(position) ?? { ...entry, origin: node };
      cells.set(position, cell);
      byIndex.set(entry.index, cell);
      noteCopy(cell, node);
    }
    const entries = [...byIndex.values()].filter(({ index }) => sent.first <= index && index <= sent.last);
    entries.sort((a, b) => a.index - b.index);
    const hasNewBase = sent.base > (was?.base ?? 0);
    const isDropped = (entry) =>
      entry.index >= sent.first ? !entries.includes(entry) : hasNewBase && sent.term > entry.term && hasLost(entry);
    const dropped = was?.entries.filter(isDropped) ?? [];
    const discarded = [...(was?.discarded ?? []), ...dropped].filter((entry) => !entries.includes(entry));
    const keepsVotes = campaigns(was) && was?.role === sent.role && was.term === sent.term;
    // A learner's node doesn't report which votes it has counted.
    const votes = sent.exercise ? [] : keepsVotes ? was.votes : [node];
    const tally = { votes: campaigns(sent) ? votes : [], refusals: keepsVotes ? was.refusals : [] };
    const is = { ...sent, ...tally, entries, discarded: discarded.slice(-DISCARDED_MAX) };
    if (is.role === "leader" && is.term >= state.leaderTerm) {
      if (is.term > state.leaderTerm) for (const index of winning.keys()) if (index > is.last) winning.delete(index);
      for (const entry of entries) winning.set(entry.index, entry);
      state.leaderTerm = is.term;
    }
    if (hasNewBase && is.term >= state.leaderTerm)
      for (const entry of winning.values()) if (entry.index <= is.base) noteCopy(entry, node);
    put(node, is);
    const isElected = is.role === "leader" && (was?.role !== "leader" || was.term !== is.term);
    if (was && is.role !== "down") frame.mark = dropped.length > 0 ? "discarded" : isElected ? "elected" : undefined;
    Object.assign(frame, narrator.replica(frame, was, is, dropped, mode));
  };

  /** The term of each node's latest request for votes. */
  const ballots = new Map();
  /** Counts a vote when it reaches a candidate. @param {Frame} message */
  const count = ({ node, to, label, ballot }, hasArrived) => {
    const retally = (candidate, change) => {
      const replica = state.replicas.get(candidate);
      if (replica) put(candidate, { ...replica, votes: change(replica.votes) });
    };
    if (label.endsWith("?") && !hasArrived) {
      const isNew = ballots.get(node) !== ballot;
      ballots.set(node, ballot);
      // A pre-vote isn't binding, so a pre-candidate that asks again has to win it again.
      retally(node, (votes) => votes.filter((it) => it === node || !(isNew || (label === "pre-vote?" && it === to))));
    }
    const role = { vote: "candidate", "pre-vote": "pre-candidate" }[label];
    if (hasArrived && role && state.replicas.get(to)?.role === role && ballots.get(to) === ballot)
      retally(to, (votes) => [...new Set([...votes, node])].sort((a, b) => a - b));
  };

  /** Counts a refused vote when it reaches the candidate. @param {Frame} message */
  const refuse = (message, hasArrived) => {
    const candidate = state.replicas.get(message.to);
    if (hasArrived && candidate && campaigns(candidate))
      put(message.to, { ...candidate, refusals: [...new Set([...candidate.refusals, message.node])] });
  };
  return { state, apply, count, refuse };
};

/** Replica frames tell what a note about a replica says, and membership has no part in an election. @param {Frame} frame */
const isRelevant = ({ kind, event }) =>
  kind !== "stored" && event?.kind !== "ReplicaChanged" && event?.kind !== "PeerSeen" && event?.kind !== "EpochEntered";

/** A node's state is recorded after its outputs. This moves it before them, so that causes precede effects. */
const causesFirst = (frames) => {
  const ordered = [];
  for (const frame of frames) {
    const isOutput = (it) => ["send", "answer"].includes(it?.kind) && it.node === frame.node && it.at === frame.at;
    let place = ordered.length;
    while (frame.kind === "replica" && isOutput(ordered[place - 1])) place -= 1;
    ordered.splice(place, 0, frame);
  }
  return ordered;
};

/** @param {Scene} scene @param {Frame[]} frames @param {Pinned} pinned */
const follow = ({ keys, leaders }, frames, pinned) => {
  if (!leaders) return { frames };
  const groups = new Map(leaders.partitions.map((name) => [name, group(leaders.mode)]));
  const homeOf = (key) => {
    const homes = leaders.homes[key] ?? [];
    return homes.find((name) => groups.get(name)?.state.changes) ?? homes.at(-1);
  };
  const keyIn = (partition) => keys.findIndex((_, key) => homeOf(key) === partition);
  let [recent, unkeyed] = [0, leaders.partitions[0]];

  /** @type {PartitionView} */
  let view;
  const look = () => {
    const used = pinned.key ?? recent;
    const partition = pinned.partition ?? homeOf(used) ?? unkeyed;
    const key = homeOf(used) === partition ? used : keyIn(partition);
    const { state } = groups.get(partition) ?? group(leaders.mode);
    if (view?.key !== key || view.partition !== partition || view.replicas !== state.replicas)
      view = { key, partition, ...state };
    return view;
  };
  // An election for another of the script's keys takes over the view, unless this partition needs a leader too.
  /** @param {Frame} frame */
  const turnToElection = ({ partition, state }) => {
    const replicas = [...look().replicas.values()];
    if (!campaigns(state) || replicas.some(campaigns) || !replicas.some((it) => it.role === "leader")) return;
    if (keys.length === 0) unkeyed = partition;
    else if (keyIn(partition) >= 0) recent = keyIn(partition);
  };

  const sent = new Map();
  /** Updates the state with a frame, and returns whether the frame is shown. @param {Frame} frame */
  const take = (frame) => {
    if (frame.kind === "replica") {
      turnToElection(frame);
      if (leaders.is_exercise) unkeyed = frame.partition;
      groups.get(frame.partition)?.apply(frame);
      if (frame.partition === look().partition) return true;
      const text = narrator.otherElection(frame, leaders.mode);
      const isElected = frame.mark === "elected";
      Object.assign(frame, { kind: "note", text, mark: undefined });
      return isElected;
    }
    if (frame.kind === "send") sent.set(frame.id, { message: frame, isShown: true });
    const flight = ["send", "arrive", "lose"].includes(frame.kind) && sent.get(frame.id);
    if (flight) {
      const { partition, ballot } = flight.message;
      if (frame.kind === "send" && partition) flight.isShown = partition === look().partition;
      if (ballot && frame.kind !== "lose") groups.get(partition)?.count(flight.message, frame.kind === "arrive");
      if (words.isRefusal(flight.message) && frame.kind !== "lose")
        groups.get(partition)?.refuse(flight.message, frame.kind === "arrive");
      return flight.isShown;
    }
    if (frame.kind === "call") recent = frame.key ?? recent;
    if (frame.kind === "line") {
      const key = keys.findIndex((it) => it.name === frame.step.named_key);
      if (key >= 0) recent = key;
    }
    return true;
  };

  // The recording starts with the state that the first elections left behind.
  const start = frames.findIndex((frame) => frame.kind !== "replica");
  for (const frame of frames.slice(0, start < 0 ? undefined : start)) groups.get(frame.partition)?.apply(frame);
  const first = look();
  const shown = causesFirst(frames.slice(start < 0 ? frames.length : start).filter(isRelevant)).filter((frame) => {
    const isShown = take(frame);
    frame.view = look();
    return isShown;
  });
  return { frames: shown, first, last: look() };
};

export const replicas = { follow, leaderOf };
