// Shows a recording on a scene. The recording has the nodes and each message, and the engine's facts add what the lenses need.
import { words } from "../narrator/words.js";
import { CLIENT, castOf } from "../scene/cast.js";
import { createScene } from "../scene/scene.js";

/** The fraction of its way that a lost message covers. */
const LOST_AT = 0.6;
/** @type {Record<string, string>} */
const FAULT_NAMES = { pause: "paused", FsyncIgnored: "no fsync" };
const REPLY_LABELS = ["ack", "appended", "hinted", "value", "digest", "done", "result", "vote", "pre-vote ok"];

/** The lenses that a recording has enough for, with their titles. @type {[SceneLens, string][]} */
export const FILM_LENSES = [
  ["count", "Quorums"],
  ["copies", "Copies"],
  ["versions", "Versions"],
  ["hints", "Hints"],
  ["liveness", "Failure detection"],
  ["log", "Logs"],
  ["inside", "Storage"],
];

/** Returns the lens for what happens in a run. @param {Film} film @returns {SceneLens} */
export function usualLens({ scene, frames, featured }) {
  const sights = frames.filter((it) => it.kind === "sight");
  if (scene.leaders) return "log";
  if (featured && scene.nodes.length === 1) return "inside";
  if (scene.keys.length === 0 && !scene.hides_values) return "liveness";
  const hasConflict = sights.some((it) => it.holds.some((it) => it.length > 1 || it[0]?.value === null));
  if (hasConflict || frames.some((it) => it.event?.kind === "ClockSkewed")) return "versions";
  if (Number(scene.settings?.zones) > 1) return "copies";
  return scene.settings?.sloppy === "on" ? "hints" : "count";
}

/** Returns the nodes that each node's messages don't reach. @param {Moment} moment */
function cutsOf({ faults }) {
  const pairs = faults.flatMap(({ groups = [], kind }) =>
    groups.flatMap((group, at) => {
      const others =
        kind === "oneway" ? groups.slice(at + 1) : kind === "hold" ? [] : groups.filter((it) => it !== group);
      return group.flatMap((from) => others.flat().map((to) => [from, to]));
    }),
  );
  return (/** @type {number} */ node) => pairs.filter((it) => it[0] === node).map((it) => it[1]);
}

/** Returns a number for each connected group of nodes. @param {number[]} nodes @param {(node: number) => number[]} cutFrom */
function sidesOf(nodes, cutFrom) {
  /** @type {Map<number, number>} */
  const sides = new Map();
  /** @param {number} node @param {number} side */
  const join = (node, side) => {
    if (sides.has(node)) return;
    sides.set(node, side);
    for (const peer of nodes) if (!cutFrom(node).includes(peer) || !cutFrom(peer).includes(node)) join(peer, side);
  };
  for (const node of nodes) join(node, node);
  return sides;
}

/** Returns what the facts say about a key at a moment. @param {Scene} scene @param {Moment} moment @param {number} key */
function factsAt({ moments }, { past, at }, key) {
  const line = past.findLast((it) => it.kind === "line")?.line ?? 0;
  return moments?.[key]?.findLast((it) => it.line < line || (it.line === line && it.at <= at));
}

/** A node's values are recorded just after its outputs, so a moment includes the snapshots that follow it. @param {Film} film @param {Moment} moment */
function settledSights({ frames }, { sights, past, at }) {
  const settled = new Map(sights);
  // The snapshot of a wiped node comes before its event instead.
  for (
    let next = past.length;
    frames[next]?.kind === "sight" && frames[next].at <= at + 1 && frames[next + 1]?.kind !== "wipe";
    next += 1
  )
    settled.set(frames[next].node, frames[next]);
  return settled;
}

/** @param {Version[]} held @param {KeyMoment | undefined} facts @param {number} at @returns {SceneValue[]} */
function valuesOf(held, facts, at) {
  const known = facts?.values ?? [];
  /** @param {string | null} text @param {boolean} is_tombstone @returns {SceneValue} */
  const describe = (text, is_tombstone) =>
    known.find((it) => it.text === text && it.is_tombstone === is_tombstone) ?? {
      text,
      is_tombstone,
      age: "unconfirmed",
    };
  if (held.length === 0) return [describe(null, false)];
  return held.map(({ value, deadline }) =>
    deadline !== null && deadline <= at
      ? { text: value ?? "a value", is_tombstone: false, age: "expired" }
      : describe(value, value === null),
  );
}

/** @param {ReplicaState} replica @param {PartitionView} view @param {boolean} isRaft @returns {SceneEntry[]} */
function entriesOf({ entries, discarded, commit, exercise }, view, isRaft) {
  /** @param {LogCell} entry @param {EntryState} state */
  const shown = ({ index, term, text }, state) => ({
    index,
    term,
    text: exercise ? text : text.replace(/^put \S+ /, "").replace(/^voters .*/, "conf"),
    state,
  });
  const isSafe = (/** @type {LogCell} */ it) =>
    isRaft ? it.index <= commit : (it.copiedAt ?? Infinity) <= view.changes;
  const all = [
    ...discarded.map((it) => shown(it, "discarded")),
    ...entries.map((it) => shown(it, isSafe(it) ? "applied" : "logged")),
  ];
  return all.sort((a, b) => a.index - b.index);
}

/** Returns the word for a node's fault or role. @param {Moment} moment @param {number} node @param {string | undefined} mode @returns {ShownNode["note"]} */
function noteOf({ faults, view, past }, node, mode) {
  const fault = faults.findLast((it) => it.node === node);
  const event = fault?.event;
  if (event?.kind === "ClockSkewed") return [`${words.time(event.by)} ${event.is_ahead ? "fast" : "slow"}`, "broken"];
  if (fault) return [FAULT_NAMES[fault.kind] ?? FAULT_NAMES[event?.kind ?? ""] ?? `${fault.kind} fault`, "broken"];
  const link = past.findLast(({ step }) => step?.verb === "link" && step.subject === `n${node}`);
  if (link?.step.command.includes("delay=")) return ["slow links", "broken"];
  const replica = view?.replicas.get(node);
  if (!replica || replica.role === "follower") return undefined;
  return [words.shortRole(replica, mode, view), words.isStale(replica, view) ? "old" : "work"];
}

/** Returns a replica's part in an election that isn't over. @param {ReplicaState} replica @param {PartitionView} view @param {Scene} scene @returns {Chip | undefined} */
function ballotOf(replica, view, scene) {
  const hasCandidate = [...view.replicas.values()].some((it) => it.role === "candidate" && it.term === replica.term);
  const isOpen = replica.votes.length > 0 || (scene.leaders?.mode === "raft" && hasCandidate);
  if (replica.refusals.length > 0) return { text: `refused by ${words.nodes(replica.refusals)}`, tone: "broken" };
  const text = isOpen && replica.role !== "leader" && words.vote(replica, scene);
  return text ? { text, tone: "work" } : undefined;
}

/** Lists a replica's role, term and vote. An exercise's replica also has the ends of its log. @param {ReplicaState} replica @param {PartitionView} view @param {Scene} scene */
const standingOf = (replica, view, scene) => [
  replica.role !== "down" && words.role(replica, scene.leaders?.mode, view),
  words.term(replica, scene.leaders?.mode),
  ballotOf(replica, view, scene)?.text ??
    ((scene.leaders?.mode === "primary" || replica.exercise) && words.vote(replica, scene)),
  replica.exercise && `log ${replica.last}`,
  replica.exercise === "replication" && `commit ${replica.commit}`,
];

/** Describes one node's storage. @param {Film} film @param {Moment} moment @param {number} node @param {(key: number) => SceneValue[]} valuesAt @returns {SceneInside} */
function insideOf({ scene, stores }, { place }, node, valuesAt) {
  const states = stores.get(node)?.filter((it) => it.place <= place) ?? [];
  const state = states.at(-1);
  const records = state?.records.filter((it) => it.key && !it.key.includes("\ufffd")) ?? [];
  const isUp = (state?.status ?? "up") === "up";
  const applied = state?.records.filter((it) => !it.isLost && it.sequence <= state.sequence) ?? [];
  const lastUnnamed = applied.findLast((it) => !it.key)?.sequence ?? 0;
  /** The log says what the memtable has. The node's values fill in what a record doesn't name, such as a batch of repairs. @param {Key} key @param {number} at */
  const inMemory = ({ name }, at) => {
    const [own, held] = [records.filter((it) => it.key === name), valuesAt(at)];
    const newest = own.findLast((it) => applied.includes(it));
    if (!newest) return state?.flushed || (own.length > 0 && lastUnnamed === 0) ? [] : held;
    const [is_tombstone, text] = [newest.action === "delete", newest.action === "put" ? newest.value : null];
    const isVague = (text === null && !is_tombstone) || text?.endsWith("…") || newest.sequence < lastUnnamed;
    if (isVague || held.some((it) => it.text === text && it.is_tombstone === is_tombstone)) return held;
    return [{ text, is_tombstone, age: /** @type {const} */ ("unconfirmed") }];
  };
  const restart = states.findLast((it) => it.cause === "restart");
  const entries = scene.keys.flatMap((key, at) =>
    isUp && !words.isGenerated(key)
      ? inMemory(key, at).flatMap((value) =>
          value.text === null && !value.is_tombstone ? [] : { key: key.name, value },
        )
      : [],
  );
  const tables = (/** @type {StoreState[]} */ some) => new Set(some.flatMap((it) => it.tables.map((it) => it.id))).size;
  const sinceWipe = states.slice(
    Math.max(
      0,
      states.findLastIndex((it) => it.cause === "wipe"),
    ),
  );
  const [hasWal, hasTables] = [scene.settings?.wal !== "off", scene.settings?.sstables !== "off"];
  return {
    node,
    has_wal: hasWal,
    has_sstables: hasTables,
    memory_bytes: isUp ? (state?.memtable_bytes ?? 0) : 0,
    memory_bytes_max: hasTables ? (state?.memtable_bytes_max ?? 0) : 0,
    entries,
    log: records.slice(-3).map((it) => ({
      text: it.action === "put" ? `${it.key} = ${it.value}` : words.record(it),
      state: it.isLost ? "lost" : it.sequence > (state?.synced ?? 0) ? "volatile" : "durable",
    })),
    has_more_records: records.length > 3,
    is_replayed:
      hasWal && isUp && !!restart && restart.appended === state?.appended && records.some((it) => !it.isLost),
    files: (state?.tables ?? []).map(({ id, bytes }) => ({ id, bytes, replaced: 0, lookup: "unvisited", bits: [] })),
    merged_files: tables(sinceWipe) - (state?.tables.length ?? 0),
    sought: null,
    recency: [],
    age_ms: null,
    ttl_ms: null,
  };
}

/** Returns the links whose delay a lab is about. @param {Scene} scene */
function delaysOf({ nodes, delays = [] }) {
  const pairs = nodes.flatMap((from) => nodes.filter((to) => to > from).map((to) => ({ from, to })));
  return pairs.flatMap(({ from, to }) => {
    const found = delays.findLast(({ ends }) => (ends ? ends.includes(from) && ends.includes(to) : nodes.length <= 3));
    return found ? { from, to, label: found.delay.replace(/(?<=\d)(?=[a-z])/, " ") } : [];
  });
}

/**
 * @param {Film} film
 * @param {FilmSceneOptions} options
 * @returns {View & { setLens(lens: SceneLens, node?: number): void }}
 */
export function filmScene(film, { choose, lens: firstLens = usualLens(film), isStill }) {
  const { keys, leaders, regions, sites, settings, nodes, hides_values } = film.scene;
  const scene = createScene(choose && ((_, node) => choose({ node })));
  const [ids, names] = [
    nodes.toSorted((a, b) => a - b),
    Array.from({ length: Math.max(...nodes) }, (_, at) => `n${at + 1}`),
  ];
  const zones = Number(settings?.zones) > 1 ? Number(settings.zones) : sites ? nodes.length : 1;
  /** A node that replaces another takes its zone. @type {Map<number, number>} */
  const inherited = new Map();
  const zoneOf = (/** @type {number} */ node) => inherited.get(node) ?? ((node - 1) % zones) + 1;
  /** The place at which a line adds each new node. Until then, its seat is empty. @type {Map<number, number>} */
  const arrivals = new Map();
  for (const { kind, step, place } of film.frames) {
    const [, old, fresh] = (kind === "line" && step.command.match(/^(?:join|replace n(\d+)) n(\d+)/)) || [];
    const node = Number(fresh);
    if (old) inherited.set(node, zoneOf(Number(old)));
    const isKnown = () => film.frames.some((it) => it.place < place && it.node === node && it.kind !== "sight");
    if (fresh && !arrivals.has(node) && !isKnown()) arrivals.set(node, place);
  }
  /** @param {number} node */
  const siteOf = (node) =>
    regions?.[nodes.indexOf(node)].replace(/^region/, "region ") ??
    (zones > 1 ? `${sites?.toLowerCase() ?? "zone"} ${zoneOf(node)}` : undefined);
  const exchanges = film.frames.filter(({ kind }) => kind === "call" || kind === "answer");
  // A request that finds no running node has no frame of its own, so its line stands for the failed response.
  const unsent = film.frames.filter(
    ({ kind, step }) =>
      kind === "line" &&
      words.errorOf(step.result) &&
      step.verb !== "wait" &&
      !exchanges.some((it) => it.step === step),
  );
  const hasElection = film.frames.some((it) => it.state?.role === "candidate");
  let [lens, insideNode] = [firstLens, film.featured ?? ids[0]];

  /** @param {Moment} moment @returns {ShownFrame["exchange"]} */
  const exchangeAt = ({ trips, past }) => {
    const latest =
      trips.at(-1)?.frame ?? past.findLast((it) => it.kind === "call" || it.kind === "answer" || unsent.includes(it));
    if (!latest) return undefined;
    if (latest.kind === "line")
      return { name: "Client", asked: latest.step.source.replace(/ via .*/, ""), result: "error", isGood: false };
    const [call, isGood] = [latest.start ?? latest, latest.mark !== "refused"];
    const result =
      latest === call
        ? undefined
        : isGood
          ? latest.text
          : words.errorOf(latest.event) === "ambiguous"
            ? "timeout"
            : "error";
    // A reply can be a success for the store and still not be what the script expects.
    const isExpected = latest === call || latest.step?.ok !== false;
    const name = call.record === undefined ? "Client" : "Service";
    return { name, asked: call.text, via: call.node, result, isGood: isGood && isExpected };
  };

  /** @param {Moment} moment @param {number} key @returns {ShownFrame} */
  const frameAt = (moment, key) => {
    const [{ faults, view, past, at, place }, sights] = [moment, settledSights(film, moment)];
    const [facts, cutFrom] = [factsAt(film.scene, moment, key), cutsOf(moment)];
    const [sides, timers] = [sidesOf(ids, cutFrom), film.elections.timersAt(moment, place >= film.length)];
    /** @param {number} node @param {number} key */
    const valuesAt = (node, key) => valuesOf(sights.get(node)?.holds[key] ?? [], factsAt(film.scene, moment, key), at);
    /** @param {number} node @returns {ShownNode} */
    const describeNode = (node) => {
      const [sight, replica] = [sights.get(node), view?.replicas.get(node)];
      const is_replica = leaders ? !!replica : !!keys[key]?.owners.includes(node) || !!sight?.holds[key]?.length;
      const hasValue =
        is_replica && !hides_values && keys[key] && (!words.isGenerated(keys[key]) || sight?.holds[key]?.length);
      const has = (/** @type {string} */ kind) => past.some((it) => it.kind === kind && it.node === node);
      const [is_down, note] = [
        faults.some((it) => it.kind === "kill" && it.node === node),
        noteOf(moment, node, leaders?.mode),
      ];
      const description = [
        `n${node}`,
        siteOf(node),
        ...(replica && view ? standingOf(replica, view, film.scene) : []),
        hasValue && words.values(sight?.holds[key], at),
        ...(sight && !is_down ? words.beliefs(sight) : []),
        is_down ? "down" : note?.[1] === "broken" && note[0],
      ];
      return {
        node,
        is_replica,
        is_down,
        description: description.filter(Boolean).join(", "),
        ballot: replica && view && !is_down ? ballotOf(replica, view, film.scene) : undefined,
        is_back: has("restart"),
        is_wiped: has("wipe"),
        outage_seconds: null,
        zone: zoneOf(node),
        side: sides.get(node) ?? node,
        cut_from: cutFrom(node).filter((it) => sides.get(it) === sides.get(node)),
        beliefs: (sight?.doubts ?? []).map(([peer, how]) => ({ peer, is_dead: how === "dead" })),
        clock_lead_seconds: 0,
        role: null,
        is_replaced: false,
        values: hasValue ? valuesAt(node, key) : [],
        hints: (sight?.hints ?? []).map(([target]) => ({ target, state: "held" })),
        log: replica && view ? entriesOf(replica, view, leaders?.mode === "raft") : [],
        note,
        term: isStill ? undefined : replica?.term,
        timer: isStill || !timers.has(node) ? undefined : Number(timers.get(node)?.toFixed(2)),
        site: lens === "copies" && !isStill ? undefined : siteOf(node),
      };
    };
    const held = faults
      .filter((it) => it.kind === "hold")
      .map(({ groups = [] }) => ({ from: groups[0][0], to: groups[1][0], label: "held" }));
    const [exchange, read] = [exchangeAt(moment), facts?.requests.at(-1)];
    const isStale =
      read?.is_write === false && read.values.every((it) => it.age === "old" && it.text === exchange?.result);
    const legend =
      leaders?.mode === "raft"
        ? "logs: t is the term, and dashes mean uncommitted"
        : "logs: t is the epoch, and dashes mean unreplicated";
    return {
      nodes: ids.map(describeNode),
      wires: [],
      // A lab's own latencies leave out the client's trip.
      requests: (facts?.requests ?? []).map((it) => ({ ...it, time: null })),
      versions: facts?.versions ?? [],
      has_vectors: !!facts?.has_vectors,
      has_leaders: !!leaders,
      is_merged: false,
      has_zones: zones > 1,
      others: null,
      ring: null,
      trees: null,
      inside:
        lens === "inside" && !isStill ? insideOf(film, moment, insideNode, (key) => valuesAt(insideNode, key)) : null,
      exchange: exchange
        ? { ...exchange, isGood: exchange.isGood && !(isStale && read.values.length > 0) }
        : { name: "Client", asked: "", isGood: true },
      links: [...delaysOf(film.scene), ...held],
      subject: keys.length > 1 ? keys[key] && words.key(keys[key]) : undefined,
      logLegend: leaders && legend,
    };
  };

  /** @param {Moment} moment @returns {Flight[]} */
  const flightsAt = (moment) => [
    ...moment.trips.map(({ frame, gone }) => {
      const isRequest = frame.kind === "call";
      const label = isRequest ? frame.text.split(" ")[0] : frame.mark === "refused" ? "error" : frame.text;
      const [from, to] = isRequest ? [CLIENT, frame.node] : [frame.node, CLIENT];
      const style = /** @type {Flight["style"]} */ (isRequest ? "request" : "reply");
      return {
        id: frame,
        from,
        to,
        label,
        gone,
        style,
        isBad: frame.mark === "refused",
        isLost: false,
        onPress: choose && (() => choose({ mark: frame })),
      };
    }),
    ...[...moment.flights, ...(film.hasRoutine ? [] : film.elections.heartbeatsAt(moment))].map((frame) => {
      const [{ place }, { node: from, to, label, end, repairs, is_routine }] = [moment, frame];
      const part = Math.min(1, (place - frame.place) / ((end?.place ?? film.length) - frame.place || 1));
      const isPulse = is_routine && label === "heartbeat" && !film.hasRoutine;
      /** @type {Flight["style"]} */
      const style = isPulse
        ? "pulse"
        : repairs || is_routine
          ? "background"
          : REPLY_LABELS.includes(label)
            ? "reply"
            : "request";
      const [gone, isLost] = [part * (end?.kind === "arrive" ? 1 : LOST_AT), !!end && place >= end.place];
      const onPress = choose && !isPulse ? () => choose({ message: frame }) : undefined;
      return { id: frame, from, to, label, gone, style, isBad: words.isRefusal(frame), isLost, onPress };
    }),
  ];

  /** A cast depends on the whole run, and on which nodes are the replicas now. @type {Map<string, Cast>} */
  const casts = new Map();
  /** @param {ShownFrame} frame @param {number} key */
  const castFor = (frame, key) => {
    const id = `${lens} ${insideNode} ${key} ${frame.nodes.map((it) => it.is_replica)}`;
    const known = casts.get(id);
    if (known) return known;
    /** @param {ShownNode} node */
    const atMost = (node) => {
      const own = film.frames.filter((it) => it.kind === "sight" && it.node === node.node);
      const [hints, siblings] = [
        own.find((it) => it.hints.length > 0)?.hints ?? [],
        own.find((it) => it.holds[key]?.length > 1)?.holds[key] ?? [],
      ];
      return {
        ...node,
        hints: hints.map(([target]) => ({ target, state: /** @type {const} */ ("held") })),
        values: valuesOf(siblings, undefined, 0),
        ballot: hasElection && !isStill ? { text: "", tone: "work" } : undefined,
      };
    };
    /** @type {SceneWire[]} */
    const wires = [...new Set(exchanges.map((it) => it.node))].map((to) => ({
      from: CLIENT,
      to,
      purpose: "request",
      values: [],
      is_lost: false,
      request: null,
      is_earlier: false,
    }));
    const ends = [
      film.length,
      ...(film.stores
        .get(insideNode)
        ?.filter((it) => lens === "inside" && it.label)
        .map((it) => it.place) ?? []),
    ];
    const compared = ends.map((it) => frameAt(film.momentAt(it), key));
    const frames = [{ ...frame, nodes: frame.nodes.map(atMost), wires }, ...(lens === "copies" ? compared : [])];
    const hasNoClient = isStill || exchanges.length + unsent.length === 0;
    const made = castOf(frames, names, {
      lens: isStill ? null : lens,
      hasEveryNode: true,
      hasNoClient,
      isCropped: isStill,
      compared,
    });
    casts.set(id, made);
    return made;
  };

  return {
    box: scene.box,
    setLens(wanted, node = insideNode) {
      [lens, insideNode] = [wanted, node];
    },
    show(moment, key, chosen) {
      const frame = frameAt(moment, key);
      const present = frame.nodes.filter((it) => (arrivals.get(it.node) ?? 0) <= moment.place);
      scene.showMoment(castFor(frame, key), { ...frame, nodes: present }, isStill ? [] : flightsAt(moment));
      if (chosen !== undefined || choose) scene.select((name) => name === `n${chosen?.node}`);
    },
  };
}

/** Returns the index of the key that the nodes show. @param {Moment} moment */
export const keyAt = (moment) => moment.view?.key ?? moment.past.findLast((it) => Number.isInteger(it.key))?.key ?? 0;
