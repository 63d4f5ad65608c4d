// Rebuilds the roles, votes and logs of a leader-based cluster from its recording, and narrates each change.
// The player shows one partition at a time, so the other partitions' messages are left out.
"use strict";

(({ words }) => {
  // The number of discarded entries that stay in view for each replica.
  const DISCARDED_MAX = 16;
  // A script line that names a key in order to find one of its replicas, such as `kill leader(cart)`.
  const NAMED_KEY = /(?:\b(?:leader|followers?|owner)\(|^(?:leader|follower|owner|split|transfer) )("[^"]*"|[^\s)]+)/;
  // A node's own trace note about a partition, such as `n1: p2: steps down`, unless it reports a split.
  const PARTITION_NOTE = /^n\d+: p[\d.]+: (?!splits)/;
  // A trace note of the failure detector or the topology protocol. Neither has any part in an election.
  const MEMBERSHIP_NOTE = /^n\d+: (sees n\d+ as|enters epoch) /;

  /** @param {ReplicaState} [replica] */
  const campaigns = (replica) => /candidate/.test(replica?.role ?? "");
  const listed = (nodes) => window.kvorum.inWords(nodes.map((node) => `n${node}`));

  /** @param {LogCell[]} entries */
  const named = (entries) =>
    entries.length === 1
      ? `entry ${entries[0].index} (${entries[0].text})`
      : `entries ${entries[0].index} to ${entries[entries.length - 1].index}`;

  /** Describes a change of role, term or vote. @param {ReplicaState} was @param {ReplicaState} is */
  const roleChange = (was, is, mode) => {
    const [term, isRaft] = [words.term(is, mode), mode === "raft"];
    if (was.role === is.role && was.term === is.term && was.vote === is.vote) return "";
    // A new replica has no real role until its first snapshot tells it the group's members.
    if (is.voters === 0) return "";
    if (was.role === "down")
      return `comes back as ${is.role === "leader" ? "the" : "a"} ${words.role(is, mode)} in ${term}`;
    if (is.role === "leader") {
      const votes = was.votes.length > 1 ? ` with votes from ${listed(was.votes)}` : "";
      return `becomes the ${words.role(is, mode)} of ${term}${votes}`;
    }
    if (is.role === "pre-candidate") return "has stopped hearing from a leader, so it asks for pre-votes";
    if (is.role === "candidate")
      return isRaft ? `becomes a candidate in ${term} and votes for itself` : "asks all nodes to make it the primary";
    if (was.role === "leader") return is.term > was.term ? `learns of ${term} and steps down` : "steps down";
    if (was.role === "learner" && is.role === "follower") return isRaft ? "becomes a voter" : "becomes a full replica";
    if (is.vote && (is.vote !== was.vote || is.term !== was.term))
      return isRaft ? `votes for n${is.vote} in ${term}` : `follows n${is.vote}, the primary of ${term}`;
    return `is now a ${words.role(is, mode)} in ${term}`;
  };

  /** @param {ReplicaState} was @param {ReplicaState} is @param {LogCell[]} dropped */
  const discardReason = (was, is, dropped, mode) => {
    if (was.role === "down" && is.term <= was.term) return `has lost ${named(dropped)}, which never reached its disk`;
    const isUncommitted = mode === "raft" && dropped[0].index > was.commit;
    return `discards ${isUncommitted ? "uncommitted " : ""}${named(dropped)}`;
  };

  /**
   * Adds a caption to a replica's frame. A notable change also gets a `headline` for the timeline.
   * @param {Frame} frame @param {ReplicaState | undefined} was @param {ReplicaState | undefined} is
   * @param {LogCell[]} dropped
   */
  const narrate = (frame, was, is, dropped, mode) => {
    const tell = (clauses, headline) => {
      const [first, ...rest] = clauses.filter(Boolean);
      const more = rest.length > 0 ? `. It ${window.kvorum.inWords(rest)}` : "";
      frame.text = first ? `n${frame.node} ${first}${more}` : "";
      frame.headline = headline;
    };
    if (!is) return tell([`no longer has a replica of ${frame.partition}`], "replica removed");
    if (!was) return tell([`creates a replica of ${frame.partition}`], "new replica");
    if (is.role === "down") return tell([]);
    const role = roleChange(was, is, mode);
    const added = is.entries.filter((entry) => !was.entries.includes(entry) && entry.index > was.base);
    const installs = is.base > was.base && (is.base > was.last || dropped.length > 0);
    const commits = mode === "raft" && is.commit > was.commit && is.commit > is.base;
    const isElected = is.role === "leader" && (was.role !== "leader" || was.term !== is.term);
    frame.mark = dropped.length > 0 ? "discarded" : isElected ? "elected" : undefined;
    tell(
      [
        role,
        dropped.length > 0 && discardReason(was, is, dropped, mode),
        is.base > was.base && `${installs ? "installs a snapshot" : "compacts its log"} through entry ${is.base}`,
        added.length > 0 && `appends ${named(added)}`,
        commits &&
          (is.role === "leader"
            ? `commits entry ${is.commit}${is.exercise ? "" : ", because a majority has it"}`
            : `learns that entry ${is.commit} is committed`),
      ],
      (dropped.length > 0 && `drops ${named(dropped)}`) ||
        (installs && "installs a snapshot") ||
        (role.startsWith("votes") && `votes for n${is.vote}`) ||
        (role && `${words.role(is, mode)}, ${words.term(is, mode)}`),
    );
  };

  /** Says which of Raft's voting rules a candidate fails. @param {ReplicaState} voter @param {ReplicaState} candidate */
  const refusalReason = (voter, candidate) => {
    const [own, other] = [voter, candidate].map((it) => it.entries.at(-1));
    if (own && other && (own.term - other.term || own.index - other.index) > 0) return "its own log is more up to date";
    if (voter.term > candidate.term) return `it is already in term ${voter.term}`;
    const hasVoted = candidate.role === "candidate" && voter.term === candidate.term && voter.vote;
    return hasVoted ? `it has already voted for n${voter.vote}` : undefined;
  };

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
        return narrate(frame, was, undefined, [], mode);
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
      narrate(frame, was, is, dropped, mode);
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

    /** Explains a refused vote when it is sent, and counts it when it reaches the candidate. @param {Frame} message */
    const refuse = (message, hasArrived) => {
      const [voter, candidate] = [state.replicas.get(message.node), state.replicas.get(message.to)];
      if (!hasArrived && mode === "raft") message.reason = voter && candidate && refusalReason(voter, candidate);
      if (hasArrived && candidate && campaigns(candidate))
        put(message.to, { ...candidate, refusals: [...new Set([...candidate.refusals, message.node])] });
    };
    return { state, apply, count, refuse };
  };

  /** Replica frames already tell what most notes about a partition say. @param {Frame} frame */
  const isRelevant = ({ kind, text }) =>
    kind === "note" ? !MEMBERSHIP_NOTE.test(text) && !PARTITION_NOTE.test(text) : kind !== "stored";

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
        const text = `In ${frame.partition}, n${frame.node} becomes the ${leaders.mode === "raft" ? "leader" : "primary"}`;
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
        const name = frame.step.source.match(NAMED_KEY)?.[1].replace(/^"|"$/g, "");
        const key = keys.findIndex((it) => it.name === name);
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

  /** Returns the running leader with the highest term. @param {PartitionView} [view] */
  const leaderOf = (view) =>
    [...(view?.replicas ?? [])]
      .filter(([, it]) => it.role === "leader")
      .sort(([, a], [, b]) => b.term - a.term)[0]?.[0];

  window.kvorum.replicas = { follow, leaderOf };
})(window.kvorum);
