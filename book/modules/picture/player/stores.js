// Follows each node's write-ahead log (WAL), memtable and SSTables through the snapshots in a recording.
import { narrator } from "../narrator/narrator.js";
import { words } from "../narrator/words.js";

// The number of WAL records that a state remembers.
const RECORDS_MAX = 64;
// The number of those that a description lists.
const LISTED_RECORDS_MAX = 8;

const { counted, size } = words;
/** @param {StoredTable[]} tables */
const bytesOf = (tables) => tables.reduce((sum, table) => sum + table.bytes, 0);
/** @param {StoredTable[]} tables @param {StoredTable[]} others */
const without = (tables, others) => tables.filter(({ id }) => others.every((other) => other.id !== id));

/** @param {StoreState | undefined} was @param {StoreSnapshot} snapshot @returns {StoreState} */
const next = (was, { records: sent, tables: numbers, ...snapshot }) => {
  const { cause } = snapshot;
  const appended = sent.map(([number, sequence, action, key, value]) => ({ number, sequence, action, key, value }));
  const kept = cause === "wipe" ? undefined : was;
  const hasGap = appended.length > 0 && appended[0].number > (was?.appended ?? 0) + 1;
  const flushed = Math.max(snapshot.flushed ?? 0, cause === "work" || !numbers ? (kept?.flushed ?? 0) : 0);
  const isLost = (it) => it.isLost || (cause === "crash" && it.sequence > snapshot.sequence);
  // After a gap, an older record may have been overwritten by one that the recording omits.
  const all = [...((!hasGap && kept?.records) || []), ...appended]
    .map((it) => (isLost(it) ? { ...it, isLost: true } : it))
    .filter((it) => it.sequence > flushed);
  const omitted = Math.max(hasGap ? appended[0].sequence - 1 : 0, all.at(-RECORDS_MAX - 1)?.sequence ?? 0);
  const tables = numbers?.flatMap((level, at) =>
    at % 3 ? [] : { level, id: numbers[at + 1], bytes: numbers[at + 2] },
  );
  const is = /** @type {StoreState} */ ({
    ...was,
    ...snapshot,
    status: numbers ? ({ crash: "down", wipe: "wiped" }[cause] ?? "up") : "damaged",
    flushed,
    tables: tables ?? was?.tables ?? [],
    records: all.slice(-RECORDS_MAX),
    appended: appended.at(-1)?.number ?? was?.appended ?? 0,
    omittedThrough: Math.min(Math.max(omitted, kept?.omittedThrough ?? 0), snapshot.sequence ?? Infinity),
  });
  if (!was) return Object.assign(is, { text: "", summary: "", label: "" });
  const canRecover = cause === "crash" && is.status !== "damaged";
  is.lost = canRecover ? was.records.filter((it) => !it.isLost && it.sequence > is.sequence).length : 0;
  const [added, removed] = [without(is.tables, was.tables), without(was.tables, is.tables)];
  return Object.assign(is, narrator.store({ was, is, appended, added, removed }));
};

/** @param {Scene} scene */
export const followStores = ({ stores = [] }) => {
  /** @type {Map<number, StoreState[]>} */
  const states = new Map();
  for (const snapshot of stores) {
    const own = states.get(snapshot.node) ?? [];
    own.push(next(own.at(-1), snapshot));
    states.set(snapshot.node, own);
  }
  return states;
};

/** A run is about storage if it has only one node, or if a disk loses or damages data. @param {Scene} scene */
export const featuredNode = ({ nodes, frames, leaders, stores }) => {
  if (leaders || !stores) return undefined;
  if (nodes.length === 1) return nodes[0];
  return frames.find(
    ({ event }) => event?.kind === "FsyncIgnored" || event?.kind === "FsyncFailing" || event?.kind === "BitFlipped",
  )?.node;
};

/** Lists the newest records of the WAL. @param {StoreState} state */
const describeLog = ({ records, synced, omittedThrough, flushed }) => {
  const listed = records
    .slice(-LISTED_RECORDS_MAX)
    .map((it) => `${words.record(it)} (${it.isLost ? "lost" : it.sequence <= synced ? "on disk" : "not on disk"})`);
  const isCut = records.length > LISTED_RECORDS_MAX || omittedThrough > flushed;
  return `WAL: ${[...(isCut ? ["earlier records"] : []), ...listed].join("; ") || "no writes"}`;
};

/** @param {StoreState} state */
const describeLevels = ({ tables }) =>
  [...new Set(tables.map((it) => it.level))]
    .sort((a, b) => a - b)
    .map((level) => {
      const own = tables.filter((it) => it.level === level);
      return `L${level}: ${counted(own.length, "file")}, ${size(bytesOf(own))}`;
    });

/** Lists a store's files, and says what a crash would do to it. @param {StoreState} state @param {boolean} isLastRecorded */
export const describeStore = (state, isLastRecorded) => {
  const count = (test) => state.records.filter(test).length;
  const [lost, open] = [count((it) => it.isLost), count((it) => !it.isLost && it.sequence > state.synced)];
  const isPartial = state.omittedThrough > Math.max(state.synced, state.flushed);
  return [
    describeLog(state),
    ...describeLevels(state),
    state.status === "damaged" && "The disk is damaged, so the store can't be opened.",
    state.is_poisoned && "An fsync failed, so the store rejects writes until the node restarts.",
    state.status === "up" &&
      (open > 0
        ? `A crash now could lose ${isPartial ? "at least " : ""}${counted(open, "WAL record")}.`
        : "Every write in the WAL is on disk."),
    state.status === "down" && "The node is down. This is what recovery will find on its disk.",
    state.status === "wiped" && "The node is down, and it will start with no data.",
    lost > 0 && `A crash lost ${counted(lost, "record")} that had not reached the disk.`,
    state.tables.length > 0
      ? `The store has ${counted(state.tables.length, "SSTable")}, ${size(bytesOf(state.tables))} in total.`
      : state.memtable_bytes_max > 0 &&
        `There are no SSTables yet, because the memtable is flushed only at ${size(state.memtable_bytes_max)}.`,
    isLastRecorded && "The recording of the store ends here.",
  ].filter(Boolean);
};
