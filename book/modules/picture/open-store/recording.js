// Reads a recorded run: where the keys are, and what each node holds, at any place of its film.
import { words } from "../narrator/words.js";
import { createFilm } from "../player/film.js";
import { replicas } from "../player/replicas.js";
import { placeAfter } from "../replay.js";

export const CLIENT = 0;
/** A node that uses more of its memory than this has no room for another value. */
const FULL_FRACTION = 0.93;
const WRITE_MESSAGES = ["put", "append", "replicate"];

/**
 * Returns the values that a current replica can hold: those of the last acknowledged write and of any later one.
 * Null stands for a delete.
 * @param {Moment} moment @param {number} key @param {boolean} hasUniqueValues Whether a repeated value is a retry.
 */
function currentValues({ past, place }, key, hasUniqueValues) {
  const writes = past.filter((it) => it.kind === "call" && it.key === key && it.event?.kind !== "Get");
  const isAcknowledged = (/** @type {Frame} */ { end }) => end?.event?.kind === "Acknowledged" && end.place <= place;
  /** An update has no recorded value, so all of them look alike. @param {Frame} write @param {number} at */
  const isRetry = ({ event }, at) =>
    event?.kind !== "Update" &&
    writes.slice(0, at).some((it) => isAcknowledged(it) && JSON.stringify(it.event) === JSON.stringify(event));
  const originals = writes.filter((it, at) => !hasUniqueValues || !isRetry(it, at));
  const last = originals.findLastIndex(isAcknowledged);
  const events = last < 0 ? [] : originals.slice(last).map((it) => it.event);
  // The result of a CRDT's update depends on the other updates.
  if (events.some((it) => it?.kind !== "Put" && it?.kind !== "Delete")) return [];
  return events.map((it) => (it?.kind === "Put" ? it.value : null));
}

/**
 * Returns whether one of these versions is concurrent with the latest write: no replica that has that write has ever
 * stored it, so the write didn't replace it.
 * @param {Version[]} held @param {Moment} moment @param {number} key @param {(string | null)[]} current
 */
function hasConcurrentVersion(held, { past, sights }, key, current) {
  const hasLatest = (/** @type {number} */ node) =>
    sights.get(node)?.holds[key]?.some((it) => current.includes(it.value));
  const seen = past.flatMap((it) => (it.kind === "sight" && hasLatest(it.node) && it.holds[key]) || []);
  return seen.length > 0 && held.some(({ name }) => seen.every((it) => it.name !== name));
}

/** @param {{ is_ahead: boolean, by: number }} skew */
export const describeSkew = ({ is_ahead, by }) => `clock ${is_ahead ? "+" : "−"}${words.time(by)}`;

/** @param {Fault} fault */
function describeFault({ kind, event }) {
  if (event?.kind === "ClockSkewed") return describeSkew(event);
  if (event?.kind === "FsyncIgnored") return "no fsync";
  return kind === "pause" ? "paused" : `${kind} fault`;
}

/** Returns the first requested key. A workload has many, so there it prefers one on the node that crashes. @param {Scene} scene @param {Step[]} steps @param {boolean} isWorkload */
function chooseKey({ frames }, steps, isWorkload) {
  const keys = frames.flatMap((it) => (it.kind === "call" ? (it.key ?? []) : []));
  const crashed = frames.find((it) => it.kind === "kill")?.node ?? CLIENT;
  const homes = isWorkload ? steps.findLast((it) => it.layout)?.layout?.keys : undefined;
  return keys.find((it) => homes?.[it]?.owners.includes(crashed)) ?? keys[0] ?? 0;
}

/**
 * Follows one key through a scene. By default, that is the scene in which the run fails, or else its first.
 * @param {string} script @param {Ran} ran @param {string} [keyName] @param {Scene} [wanted]
 */
export function readRecording(script, ran, keyName, wanted) {
  const failed = ran.steps.find((step) => !step.ok);
  const scene =
    wanted ?? ran.scenes.find((it) => it.frames.some((frame) => failed && frame.line === failed.line)) ?? ran.scenes[0];
  const named = scene.keys.findIndex((it) => it.name === keyName);
  const key = named < 0 ? chooseKey(scene, ran.steps, !!keyName) : named;
  const film = createFilm(scene, ran.steps, false, scene.keys[key] ? { key } : {});
  const lines = scene.frames.filter((it) => it.kind === "line").map((it) => it.line);
  const firstLine = ran.steps.findLast((it) => it.layout && it.line < lines[0])?.line ?? lines[0];
  const layouts = ran.steps.flatMap(({ line, layout }) =>
    layout && line >= firstLine && line <= lines[lines.length - 1] ? [{ ...layout, line }] : [],
  );
  const layoutAfter = (/** @type {number} */ line) => layouts.findLast((it) => it.line <= line) ?? layouts[0];
  const { settings } = scene;
  /** A workload's values are only padding. */
  const isFiller = film.frames.every((it) => it.kind !== "call" || it.key !== key || it.step?.verb === "load");
  const evicts = settings.eviction === "lru";
  const keepsSiblings = settings.conflict === "siblings" && !scene.leaders;

  /** @param {number} place */
  const sightAt = (place, hasUniqueValues = false) => {
    const moment = film.momentAt(place);
    const [line, next] = [moment.past.at(-1)?.step?.line ?? 0, film.frames[moment.past.length]];
    // A layout is taken at the end of a line. Only a new member or key appears earlier, because messages refer to it.
    const after = layoutAfter(line);
    const finished = next?.step?.line === line ? line - 1 : line;
    const layout = layoutAfter(finished);
    const expired = ran.steps.findLast((it) => it.line <= finished)?.expired_hints?.[key] ?? [];
    const home = layout.keys[key] ?? after.keys[key];
    const deadline = moment.past.findLast((it) => it.kind === "sight" && it.holds[key]?.length)?.holds[key][0].deadline;
    // A replica that has dropped an expired or evicted value isn't behind.
    const mayBeGone = (deadline ?? Infinity) <= moment.at || (isFiller && evicts);
    const current = mayBeGone ? [] : currentValues(moment, key, hasUniqueValues);

    const puts = moment.past.flatMap(({ kind, event, ...call }) =>
      kind === "call" && call.key === key && event?.kind === "Put" ? event.value : [],
    );
    /** Returns the key's latest value in a Raft log, unless the replica knows that it is committed. @param {ReplicaState} [replica] */
    const unappliedValue = (replica) =>
      replica?.entries
        .filter((it) => settings.mode === "raft" && !isFiller && it.index > replica.commit)
        .flatMap(({ text }) => puts.filter((value) => text === `put ${scene.keys[key].name} ${value}`))
        .at(-1);

    /** @param {number} node @returns {NodeLook} */
    const lookOf = (node) => {
      const faults = moment.faults.filter((it) => it.node === node);
      const replica = moment.view?.replicas.get(node);
      const storage = film.stores.get(node)?.findLast((it) => it.frames_before <= (next?.index ?? Infinity));
      const isDown = faults.some((it) => it.kind === "kill") || storage?.status === "wiped";
      const isLeader = replicas.leaderOf(moment.view) === node && replica?.term === moment.view?.leaderTerm;
      const trouble = faults.map(describeFault).at(-1);
      const isReplica = !!replica || !!home?.owners.includes(node);
      const plainRole = isReplica && settings.replication !== "1" ? "replica" : "";
      const role = replica ? words.shortRole(replica, scene.leaders?.mode, moment.view) : plainRole;
      // Only a restart shows what has survived such a crash. A Raft node loses no value if it has fsynced its log.
      const hasLostWrite = settings.mode !== "raft" && !!storage?.records.some((it) => it.isLost);
      const skipsFsync = faults.some((it) => it.event?.kind === "FsyncIgnored");
      const hasLostMemory = isDown && (settings.wal === "off" || skipsFsync || hasLostWrite);
      const held = (!hasLostMemory && moment.sights.get(node)?.holds[key]) || [];
      const values = held.length > 0 ? held.map((it) => it.value) : [null];
      const [, keyCount, memoryBytes] = (!isDown && layout.usage.find((it) => it[0] === node)) || [];
      const lacksLatest = isReplica && !isDown && current.length > 0 && !values.some((it) => current.includes(it));
      const lacksWrite = lacksLatest && !(keepsSiblings && hasConcurrentVersion(held, moment, key, current));
      // A follower applies an entry only once it hears that the entry is committed.
      const leader = moment.view?.replicas.get(replicas.leaderOf(moment.view) ?? 0);
      const isLogged =
        replica &&
        leader &&
        replica.term === leader.term &&
        replica.commit < leader.commit &&
        replica.last >= leader.commit;
      const isSent = moment.flights.some(
        (it) => it.to === node && WRITE_MESSAGES.includes(it.label) && it.end?.kind === "arrive",
      );
      const logged = unappliedValue(replica);
      const awaited = !lacksWrite
        ? ""
        : isLogged || (logged && current.includes(logged))
          ? "in its log"
          : isSent
            ? "on its way"
            : "";
      const isTroubled = trouble || words.isStale(replica, moment.view);
      return {
        node,
        state: isDown ? "down" : isTroubled ? "troubled" : isLeader ? "leader" : isReplica ? "" : "idle",
        role: isDown ? "down" : (trouble ?? role),
        // Retries can leave equal siblings.
        value: [...new Set(held.map((it) => (isFiller && it.value ? "data" : words.values([it], moment.at))))].join(
          " and ",
        ),
        isReplica,
        isBehind: lacksWrite && !awaited,
        awaited,
        logged: logged && !values.includes(logged) && storage?.status !== "wiped" && !hasLostMemory ? logged : "",
        hints: moment.sights.get(node)?.hints ?? [],
        hasExpiredHints: expired.includes(node),
        keyCount,
        memoryBytes,
        hasLostMemory,
        skipsFsync,
        isFull:
          settings.sstables === "off" &&
          !evicts &&
          (memoryBytes ?? 0) > FULL_FRACTION * (layout.memory_limit || Infinity),
        deadline: held[0]?.deadline ?? undefined,
        storage,
      };
    };

    const size = (/** @type {ClusterLayout} */ it) => new Set(it.sample.map(([, node]) => node)).size;
    const { cards = {} } = moment.past.findLast((it) => it.services)?.services ?? {};
    return {
      moment,
      layout,
      home,
      /** The layout before the last node joined or left. */
      earlier: layouts.findLast((it) => it.line < layout.line && size(it) !== size(layout)),
      nodes: after.members.map(([node]) => lookOf(node)),
      downServices: Object.keys(cards).filter((name) => cards[name].isDown),
    };
  };

  return {
    source: { script, ran, keyName, scene },
    film,
    key,
    failed,
    settings,
    sightAt,
    keyName: scene.keys[key] ? (scene.keys[key].short_name ?? scene.keys[key].name) : "",
    /** The zone of every node that is ever a member. */
    zones: new Map(layouts.flatMap((it) => it.members)),
    /** @param {number} line */
    placeAfter: (line) => placeAfter(film, line),
    /** Returns the address of a place in the full player. @param {number} place */
    linkTo: (place) =>
      `play.html#${new URLSearchParams({ script, scene: `${ran.scenes.indexOf(scene)}`, place: `${place}` })}`,
  };
}

/**
 * Returns the recording of the cluster that runs a line. When every node of an in-memory store loses power, the script
 * continues on a new, empty cluster.
 * @param {StoreRecording} recording @param {number} line @returns {StoreRecording}
 */
export function recordingAt(recording, line) {
  const { script, ran, keyName, scene } = recording.source;
  const found = ran.scenes.findLast(({ frames }) => frames.some((it) => it.kind === "line" && it.line <= line));
  return found && found !== scene ? readRecording(script, ran, keyName, found) : recording;
}
