// The narrator's sentences for the difference between two states of a replica, or of a storage engine.
import { inWords } from "../../core/elements.js";
import { words } from "./words.js";

const { counted } = words;

/** @param {LogCell[]} entries */
const named = (entries) =>
  entries.length === 1
    ? `entry ${entries[0].index} (${entries[0].text})`
    : `entries ${entries[0].index} to ${entries[entries.length - 1].index}`;

/** Returns whether a replica's only news is its vote. @param {ReplicaState} was @param {ReplicaState} is */
const castsVote = (was, is) =>
  !["down", "leader"].includes(was.role) &&
  !["leader", "pre-candidate", "candidate"].includes(is.role) &&
  !(was.role === "learner" && is.role === "follower") &&
  !!is.vote &&
  (is.vote !== was.vote || is.term !== was.term);

/** Describes a change of role, term or vote. @param {ReplicaState} was @param {ReplicaState} is @param {string} mode */
const roleChange = (was, is, mode) => {
  const [term, isRaft] = [words.term(is, mode), mode === "raft"];
  if (was.role === is.role && was.term === is.term && was.vote === is.vote) return "";
  // A new replica has no real role until its first snapshot tells it the group's members.
  if (is.voters === 0) return "";
  if (was.role === "down")
    return `comes back as ${is.role === "leader" ? "the" : "a"} ${words.role(is, mode)} in ${term}`;
  if (is.role === "leader") {
    const votes = was.votes.length > 1 ? ` with votes from ${words.nodes(was.votes, Infinity)}` : "";
    return `becomes the ${words.role(is, mode)} of ${term}${votes}`;
  }
  if (is.role === "pre-candidate") return "has stopped hearing from a leader, so it asks for pre-votes";
  if (is.role === "candidate")
    return isRaft ? `becomes a candidate in ${term} and votes for itself` : "asks all nodes to make it the primary";
  if (was.role === "leader") return is.term > was.term ? `learns of ${term} and steps down` : "steps down";
  if (was.role === "learner" && is.role === "follower") return isRaft ? "becomes a voter" : "becomes a full replica";
  if (castsVote(was, is))
    return isRaft ? `votes for n${is.vote} in ${term}` : `follows n${is.vote}, the primary of ${term}`;
  return `is now a ${words.role(is, mode)} in ${term}`;
};

/** @param {ReplicaState} was @param {ReplicaState} is @param {LogCell[]} dropped @param {string} mode */
const discardClause = (was, is, dropped, mode) => {
  if (was.role === "down" && is.term <= was.term)
    return [`has lost ${named(dropped)}`, ", which never reached its disk"];
  const isUncommitted = mode === "raft" && dropped[0].index > was.commit;
  return [`discards ${isUncommitted ? "uncommitted " : ""}${named(dropped)}`];
};

/** @type {Narrator["replica"]} */
const replica = (frame, was, is, dropped, mode) => {
  /** @param {(string | false | undefined)[]} clauses @param {string} [headline] */
  const tell = (clauses, headline) => {
    const [first, ...rest] = clauses.flatMap((it) => it || []);
    const main = first ? `n${frame.node} ${first}` : "";
    const more = rest.length > 0 ? `. It ${inWords(rest)}` : "";
    return { text: main + more, headline, summary: headline ? main : "" };
  };
  if (!is) return tell([`no longer has a replica of ${frame.partition}`], "replica removed");
  if (!was) return tell([`creates a replica of ${frame.partition}`], "new replica");
  if (is.role === "down") return tell([]);
  const role = roleChange(was, is, mode);
  const added = is.entries.filter((entry) => !was.entries.includes(entry) && entry.index > was.base);
  const installs = is.base > was.base && (is.base > was.last || dropped.length > 0);
  const commits = mode === "raft" && is.commit > was.commit && is.commit > is.base;
  const votes = role && mode === "raft" && castsVote(was, is);
  const discards = dropped.length > 0 ? discardClause(was, is, dropped, mode) : [];
  const told = tell(
    [
      role,
      discards.join(""),
      is.base > was.base && `${installs ? "installs a snapshot" : "compacts its log"} through entry ${is.base}`,
      added.length > 0 && `appends ${named(added)}`,
      commits &&
        (is.role === "leader"
          ? `commits entry ${is.commit}${is.exercise ? "" : ", because a majority has it"}`
          : `learns that entry ${is.commit} is committed`),
    ],
    (dropped.length > 0 && `drops ${named(dropped)}`) ||
      (installs && "installs a snapshot") ||
      (votes && `votes for n${is.vote}`) ||
      (role && `${words.role(is, mode)}, ${words.term(is, mode)}`),
  );
  if (dropped.length > 0) told.summary = `n${frame.node} ${discards[0]}`;
  else if (commits && is.role === "leader")
    told.summary = `A majority has entry ${is.commit}, so n${frame.node} commits it`;
  // The message that carries a vote has the summary.
  else if (votes && !installs) told.summary = "";
  return told;
};

/** Describes flushes and compactions. @param {StoreChange} change */
const maintenance = ({ was, is, added, removed }) => {
  const moved = is.tables.filter((it) => was.tables.some(({ id, level }) => id === it.id && level !== it.level));
  const named = (/** @type {StoredTable[]} */ tables) =>
    inWords([...new Set(tables.map(({ level }) => `L${level}`))].sort());
  const flushes = is.flushes - was.flushes;
  const merged = added.filter(({ level }) => level > 0 || flushes === 0);
  const [main, ...later] = [
    flushes > 0 && "flushes a full memtable to a new SSTable in L0",
    merged.length > 0 &&
      `compacts ${removed.length > 0 ? `SSTables from ${named(removed)}` : "it"} into ${counted(merged.length, "new SSTable")} in ${named(merged)}`,
    merged.length === 0 && removed.length > 0 && `compacts away ${counted(removed.length, "SSTable")}`,
    moved.length > 0 && `moves ${counted(moved.length, "SSTable")} to ${named(moved)} without rewriting any data`,
  ].filter(Boolean);
  const isCompacted = merged.length + removed.length + moved.length > 0;
  return [
    main || "",
    [flushes > 0 && "flush", isCompacted && "compaction"].filter(Boolean).join(", "),
    [flushes > 0 ? ", and no longer needs that part of the WAL" : "", ...later].join(". It then "),
  ];
};

/** @param {StoreState} was @param {StoreState} is */
const crash = (was, is) => {
  if (is.status === "damaged")
    return ["loses its memtable", "damaged disk", ". Its disk is damaged, so recovery will fail"];
  const live = was.records.filter((it) => !it.isLost);
  const { lost } = is;
  const lucky = live.filter((it) => it.sequence > was.synced).length - lost;
  const count = `${was.omittedThrough > is.sequence ? "at least " : ""}${counted(lost, "WAL record")}`;
  const survivors = lucky > 0 ? `. By chance, ${counted(lucky, "record")} reached the disk without an fsync` : "";
  if (lost > 0) return [`loses its memtable, and ${count} that no fsync had persisted`, `loses ${count}`, survivors];
  return [`loses its memtable${survivors ? "" : ", but everything in its WAL was fsynced"}`, "", survivors];
};

/** Returns a change's main clause, its label and the rest of its caption. @param {StoreChange} change */
const storeChange = (change) => {
  const [{ was, is, appended }, { cause }] = [change, change.is];
  if (cause === "crash") return crash(was, is);
  if (cause === "wipe") return ["has lost its WAL and its SSTables", ""];
  if (cause === "restart")
    return was.status === "wiped"
      ? ["starts with an empty store", ""]
      : ["replays its WAL to rebuild the memtable", "WAL replay"];
  const work = maintenance(change);
  if (work[0]) return work;
  if (is.is_poisoned && !was.is_poisoned) return ["rejects writes from now on, because an fsync failed", "fsync fails"];
  const isOmitting = is.omittedThrough > was.omittedThrough;
  if (isOmitting || appended.length === 0 || is.synced >= is.sequence) return ["", ""];
  const what = appended.length === 1 ? `“${words.record(appended[0])}”` : counted(appended.length, "record");
  return [`appends ${what} to its WAL and updates its memtable`, "", ". Only an fsync will make that durable"];
};

/** @type {Narrator["store"]} */
const store = (change) => {
  const [main, label, rest = ""] = storeChange(change);
  const summary = main && `n${change.is.node} ${main}`;
  return { summary, text: summary + rest, label };
};

/** @type {Narrator["otherElection"]} */
const otherElection = ({ partition, node }, mode) =>
  `In ${partition}, n${node} becomes the ${mode === "raft" ? "leader" : "primary"}`;

export const changes = { replica, otherElection, store };
