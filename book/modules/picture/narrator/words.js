// Puts times, versions, roles and results into words, for the narrator and for the labels of pictures.
import { inWords } from "../../core/elements.js";

/** @type {[string, number][]} */
const UNITS = [
  ["h", 36e11],
  ["min", 6e10],
  ["s", 1e9],
];
/** @type {(ns: number) => string} */
const time = (ns) => {
  const [unit, size] = UNITS.find(([, size]) => ns >= 2 * size) ?? ["ms", 1e6];
  if (size > 1e9) {
    const parts = Math.round((60 * ns) / size);
    const rest = parts % 60 ? ` ${parts % 60} ${unit === "h" ? "min" : "s"}` : "";
    return `${Math.floor(parts / 60)} ${unit}${rest}`;
  }
  return `${Number((ns / size).toFixed(unit === "ms" && ns >= size ? 1 : 3))} ${unit}`;
};

/** @type {[string, number][]} */
const SPOKEN_UNITS = [
  ["day", 864e11],
  ["hour", 36e11],
  ["minute", 6e10],
  ["second", 1e9],
  ["millisecond", 1e6],
];
const LISTED_NODES_MAX = 5;

/** @param {number} count @param {string} noun */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;
/** @param {number} bytes */
const size = (bytes) => {
  if (bytes < 1024) return `${bytes} B`;
  return bytes < 2 ** 20 ? `${Math.round(bytes / 1024)} KiB` : `${(bytes / 2 ** 20).toFixed(1)} MiB`;
};
/** Spells out a duration exactly. Only seconds and smaller units have fractions. @param {number} ns */
const duration = (ns) => {
  const [unit, size] = SPOKEN_UNITS.find(([, size]) => ns >= size && (size <= 1e9 || ns % size === 0)) ?? [
    "microsecond",
    1e3,
  ];
  return counted(ns / size, unit);
};
/** @param {number[]} ids */
const nodes = (ids, countMax = LISTED_NODES_MAX) => {
  const names = [...new Set(ids)].sort((a, b) => a - b).map((node) => `n${node}`);
  return names.length > countMax ? `${names.length} nodes` : inWords(names);
};
/**
 * Returns the error code of a response or of a line's result.
 * @type {(outcome: RunEvent | Step["result"] | undefined) => string | undefined}
 */
const errorOf = (outcome) => (outcome?.kind === "Rejected" ? outcome.code : undefined);
/** @param {StoredRecord} record */
const record = ({ action, key, value }) => [action, key, value].filter(Boolean).join(" ");

/** @param {Version} version @param {number} at */
const value = ({ value, deadline }, at) => {
  if (value === null) return "tombstone";
  return deadline !== null && deadline <= at ? `${value} (expired)` : value;
};
/** @type {(held: Version[] | undefined, at: number) => string} */
const values = (versions, at) => versions?.map((it) => value(it, at)).join(", ") || "nothing";

/** @param {Version} version @param {number} at */
const version = (version, at) => {
  const left = (version.deadline ?? 0) - at;
  return `${value(version, at)}, version ${version.name}${left > 0 ? `, expires in ${time(left)}` : ""}`;
};
/** @type {(held: Version[] | undefined, at: number) => string} */
const versions = (held, at) => held?.map((it) => version(it, at)).join("; ") || "nothing";

/** @param {Frame} sight */
const beliefs = ({ hints, doubts }) => [
  ...hints.map(([node, count]) => `stores ${count} hint${count === 1 ? "" : "s"} for n${node}`),
  ...doubts.map(([node, how]) => (how === "dead" ? `has marked n${node} as down` : `suspects n${node}`)),
];

/** @type {(of: { term: number }, mode: string | undefined) => string} */
const term = ({ term }, mode) => `${mode === "raft" ? "term" : "epoch"} ${term}`;

/** @type {(replica: { role: string; term: number } | undefined, view?: PartitionView) => boolean} */
const isStale = (replica, view) => replica?.role === "leader" && !!view && replica.term < view.leaderTerm;

/**
 * With a view, a leader that has been replaced is called stale.
 * @type {(of: { role: string; term: number }, mode: string | undefined, view?: PartitionView) => string}
 */
const role = (replica, mode, view) => (isStale(replica, view) ? "stale " : "") + roleName(replica.role, mode);

/** The same for a narrow box. @type {typeof role} */
const shortRole = (replica, mode, view) =>
  replica.role === "pre-candidate" ? "candidate" : (isStale(replica, view) ? "ex-" : "") + roleName(replica.role, mode);

/** @param {string} role @param {string | undefined} mode */
const roleName = (role, mode) => (mode === "primary" && { leader: "primary", follower: "replica" }[role]) || role;

/** A replica's vote, or the votes that it has as a candidate. @param {ReplicaState} replica @param {Scene} scene */
const vote = ({ role, vote, votes, voters }, { leaders, nodes }) => {
  const isRaft = leaders?.mode === "raft";
  // In primary mode, every node of the cluster votes.
  const needed = Math.floor((isRaft ? voters : nodes.length) / 2) + 1;
  if (votes.length > 0) return `${votes.length} of ${needed} votes`;
  if (!vote) return "";
  return isRaft ? `voted for n${vote}` : ["leader", "down"].includes(role) ? "" : `follows n${vote}`;
};

/** @param {Frame} message */
const isRefusal = ({ label }) => label === "no vote" || label === "no pre-vote";

/** Rewords a script line's output so that it completes "The result is". @param {string} printed */
const result = (printed) =>
  printed
    .replace(/^\(nothing\)$/, "nothing")
    .replaceAll("(nothing)", "no value")
    .replace(/^([a-z]+(?:_[a-z]+)+) (\d+)$/, (_, name, count) => `${count} ${name.replaceAll("_", " ")}`)
    .replace(
      /^failed: (.*)/,
      (_, /** @type {string} */ reason) => `a failed check: ${reason.replace(/^\w+/, (it) => it.replaceAll("_", " "))}`,
    );

/** @param {Key} key */
const key = ({ name, table }) => (table ? `${name} (${table})` : name);

/** The keys that `load` generates mean nothing to the reader. @param {Key} [key] */
const isGenerated = (key) => /^key-\d+$/.test(key?.name ?? "");

export const words = {
  isGenerated,
  time,
  values,
  versions,
  beliefs,
  term,
  role,
  shortRole,
  vote,
  isRefusal,
  isStale,
  result,
  errorOf,
  key,
  counted,
  size,
  duration,
  nodes,
  record,
};
