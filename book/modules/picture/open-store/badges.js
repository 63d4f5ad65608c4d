// Finds in a recording what a step of a requirement's run should mark. The judge adds the badges that only it can know.
import { words } from "../narrator/words.js";
import { CLIENT } from "./recording.js";

/** @param {string} place @param {string} text @returns {StepBadge} */
const badge = (place, text, tone = "neutral") => ({ place, text, tone, count: null });

/** Returns whether the script has slowed a node's links, and hasn't reset them. @param {Moment} moment @param {string} name */
const hasSlowLinks = ({ past }, name) =>
  past.findLast(({ step }) => step?.verb === "link" && step.subject === name)?.step.command.includes("delay=");

/** Marks the nodes that have lost their data, have no room, have slow links, or stand in for a replica.
 * @param {StoreRecording} recording @param {StoreSight} sight */
function nodeBadges({ settings }, { nodes, moment }) {
  const hasDisk = settings.wal !== "off" || settings.sstables !== "off";
  return nodes.flatMap(({ node, state, keyCount, isFull, isReplica, hints }) => {
    const place = `n${node}`;
    if (moment.past.some((it) => it.kind === "wipe" && it.node === node))
      return state !== "down" && keyCount
        ? badge(place, hasDisk ? "new disk, refilled" : "refilled")
        : badge(place, hasDisk ? "its disk died" : "lost its data", "bad");
    if (isFull) return badge(place, "full", "bad");
    if (hasSlowLinks(moment, place)) return badge(place, "slow links", "warning");
    return settings.sloppy === "on" && !isReplica && hints.length > 0 ? badge(place, "fallback node") : [];
  });
}

/** If a request can't reach every replica, this says so, and lights up the part that decides whether that is enough.
 * @param {StoreRecording} recording @param {StoreSight} sight @param {StoreStep} step */
function reachBadges({ film }, { nodes, moment }, { trips, request }) {
  if (!request || film.scene.leaders || trips[0]?.from !== CLIENT) return [];
  const sides = moment.faults.flatMap((it) => (["partition", "cut"].includes(it.kind) && it.groups) || []);
  const replicas = nodes.filter((it) => it.isReplica);
  const { length } = replicas.filter(
    ({ node, state }) => state !== "down" && sides.every((it) => it.includes(node) === it.includes(trips[0].to)),
  );
  const tone = request.result?.kind === "Rejected" ? "bad" : "neutral";
  const text = `reaches ${length} of ${words.counted(replicas.length, "replica")}`;
  return length < replicas.length ? [badge("client", text, tone), badge("quorums", "")] : [];
}

/** Shows where a request spends its time. @param {StoreRecording} recording @param {StoreStep} step */
export function waitBadges(recording, { trips, place }) {
  const awaited = trips.filter((it) => it.tone !== "background");
  const nodes = awaited.filter((it) => it.from === CLIENT || it.label === "forward").map((it) => it.to);
  const doubts = recording.film.momentAt(place).sights.get(nodes[0])?.doubts ?? [];
  const avoided = doubts.filter(([node, how]) => how === "dead" && trips.every((it) => it.to !== node));
  const waits = nodes.flatMap((node) => {
    const own = awaited.filter((it) => it.from === node);
    const lost = own.find((it) => it.tone === "lost");
    if (lost)
      return [
        badge(`n${node}`, `times out on n${lost.to}`, "bad"),
        badge(`n${lost.to}`, "not known to be down", "bad"),
      ];
    if (own.length === 0) return badge(`n${node}`, "replies at once", "good");
    if (own[0].label === "forward") return badge(`n${node}`, "extra hop", "warning");
    return badge(`n${node}`, `waits for ${words.nodes(own.map((it) => it.to))}`, "warning");
  });
  return [...waits, ...avoided.map(([node]) => badge(`n${node}`, "known to be down", "good"))];
}

/** Returns the badges that apply only to this step. @param {StoreRecording} recording @param {StoreStep} step */
export function momentaryBadges(recording, step) {
  const sight = recording.sightAt(step.place, true);
  return [...nodeBadges(recording, sight), ...reachBadges(recording, sight, step)];
}

/** Says what the storage engine of a step's node has done since the place `start`. @param {StoreRecording} recording @param {StoreStep} step @param {number} start */
export function storageBadges({ film }, { node = 0, place }, start) {
  const states = film.stores.get(node)?.filter((it) => it.place <= place) ?? [];
  const [before, now] = [states.findLast((it) => it.place <= start), states.at(-1)];
  if (!now || now === before || now.status !== "up") return [];
  const { counted } = words;
  const flushes = now.flushes - (before?.flushes ?? 0);
  // Each flush adds one file, so compaction has removed the rest.
  const merged = (before?.tables.length ?? 0) + flushes - now.tables.length;
  if (flushes <= 0) return [];
  return [badge("sstables", merged > 0 ? `${merged} merged away` : `${counted(flushes, "file")} added`)];
}
