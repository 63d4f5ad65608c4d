// The lenses about which nodes have a write: the quorums, the copies in their zones, and the hints.
import { words } from "../narrator/words.js";
import { centerOf } from "./cast.js";
import {
  arrow,
  box,
  chip,
  firstFitting,
  LINE_HEIGHT,
  label,
  mark,
  optional,
  valuesChip,
  valueText,
  WIDTH,
} from "./shapes.js";

/** @param {SceneRequest} request @param {ShownFrame} frame */
const quorumOf = ({ is_write, needed }, { has_leaders }) =>
  has_leaders ? words.counted(needed ?? 0, "node") : `${is_write ? "W" : "R"} = ${needed}`;

/** Shades some seats down to `bottom`, with one band for each run of neighbors. @param {Seat[]} seats @param {Seat[]} row @param {number} margin @param {number} bottom @param {string} tone */
function drawBands(seats, row, margin, bottom, tone) {
  const hasNeighbor = (/** @type {Seat} */ seat, /** @type {number} */ way) =>
    seats.includes(row[row.indexOf(seat) + way]);
  return seats.flatMap((first) => {
    if (hasNeighbor(first, -1)) return [];
    const last = seats.find((it) => it.x >= first.x && !hasNeighbor(it, 1)) ?? first;
    const [x, y] = [Math.max(1, first.x - margin), first.y - margin];
    const width = Math.min(WIDTH - 1, last.x + last.width + margin) - x;
    return box({ x, y, width, height: bottom - y }, 12, `scene-band is-${tone}`);
  });
}

/** Shades the replicas that counted toward the client's request. A read also gets the write that it has to overlap. @type {Lens} */
export function count(frame, { row, area }) {
  // A recording's client keeps showing its latest request.
  const last = frame.requests.findLast((it) => it.is_new || frame.exchange);
  const latest = last ? [last, frame.requests.findLast((it) => it.is_write)] : [];
  const groups = frame.requests
    .filter((it) => latest.includes(it) && row.length > 1)
    .map((request) => ({ request, seats: row.filter((it) => it.nodes.some((it) => request.counted.includes(it))) }))
    .filter((it) => it.seats.length > 0);
  // With little room, each group's words share a line.
  const [isLow, isNarrow] = [area.height < 5 * LINE_HEIGHT, row.length > 3];
  const step = (area.height - LINE_HEIGHT) / 2;
  const bands = groups.flatMap(({ request, seats }) => {
    const { is_write, outcome, counted } = request;
    const isUpper = is_write && (groups.length > 1 || !isLow);
    const [margin, bottom] = [is_write ? 3 : 6, area.y + (isUpper ? LINE_HEIGHT + step : area.height)];
    const tone = outcome === "ok" ? "work" : "broken";
    const isOwn = (/** @type {Seat} */ seat) =>
      groups.every((it) => it.request === request || !it.seats.includes(seat));
    const labeled = seats.find(isOwn) ?? seats[0];
    const x = centerOf(labeled);
    // A line between two bands would seem to include the nodes that it passes, so each band has its own label.
    const firsts = seats.filter((it) => !seats.includes(row[row.indexOf(it) - 1]));
    const others = firsts.filter((it) => it !== firsts.findLast((first) => first.x <= labeled.x));
    const noun = is_write ? "write" : "read";
    const verb = outcome !== "ok" ? `got ${counted.length} of` : is_write ? "waited for" : "used";
    const action = isNarrow ? (outcome === "ok" ? noun : verb) : `${noun} ${verb}`;
    return [
      ...drawBands(seats, row, isNarrow ? margin / 3 : margin, bottom, tone),
      ...others.map((it) =>
        optional(label(centerOf(it), bottom - 10, `is-${tone} is-light`, isNarrow ? noun : `same ${noun}`)),
      ),
      " ",
      isLow && groups.length > 1 ? "" : label(x, bottom - 10 - LINE_HEIGHT, `is-${tone} is-light`, action),
      " ",
      label(x, bottom - 10, `is-${tone}`, quorumOf(request, frame)),
      " ",
    ];
  });
  // Only a read that succeeds after the write has to overlap it.
  const [write, read] = groups;
  if (
    !read ||
    read.request.is_write ||
    groups.some((it) => it.request.outcome !== "ok") ||
    area.height < 4 * LINE_HEIGHT
  )
    return bands;
  const shared = write.seats.filter((it) => read.seats.includes(it));
  if (shared.length > 0)
    return [
      ...bands,
      ...shared.map((it) => optional(label(centerOf(it), area.y + 2, "", "in both"), shared[0] !== it)),
    ];
  // A fallback node can be in both groups.
  if (read.request.counted.some((it) => write.request.counted.includes(it))) return bands;
  const between = row.find((seat) => groups.every((it) => !it.seats.includes(seat))) ?? read.seats[0];
  const isStale = read.request.values.every((it) => it.age === "old");
  return [
    ...bands,
    label(
      Math.max(40, Math.min(WIDTH - 40, centerOf(between))),
      area.y + 2,
      isStale ? "is-broken" : "is-soft",
      "no overlap",
    ),
  ];
}

/** Counts the key's copies. If a whole zone goes down in the run, it also groups them by zone. @type {Lens} */
export function copies({ nodes }, { row, area, frames }) {
  const nodeOf = (/** @type {Seat} */ seat) => nodes.find((it) => it.node === seat.nodes[0]);
  /** @param {ShownNode[]} all @param {number} zone */
  const isZoneDown = (all, zone) => all.every((it) => it.is_down === (it.zone === zone));
  const hasOutage = frames.some((it) => it.has_zones && it.nodes.some(({ zone }) => isZoneDown(it.nodes, zone)));
  const zones = hasOutage ? [...new Set(row.flatMap((it) => nodeOf(it)?.zone ?? []))] : [];
  const bottom = area.y + Math.min(40, area.height - 24);
  const bands = zones.flatMap((zone) => {
    const [seats, isDown] = [row.filter((it) => nodeOf(it)?.zone === zone), isZoneDown(nodes, zone)];
    const tone = isDown ? "broken" : "work";
    const text = firstFitting(
      [`zone ${zone}${isDown ? " is down" : ""}`, `zone ${zone}`],
      seats[0].width * (seats.length > 2 ? 2 : 1) + 4,
    );
    const seat = seats[Math.floor((seats.length - 1) / 2)];
    return [...drawBands(seats, row, 2, bottom, tone), label(centerOf(seat), bottom - 16, `is-${tone}`, text), " "];
  });
  const replicas = nodes.filter((it) => it.is_replica);
  // A node that is only down may come back with its copy.
  const isWaiting = replicas.some((it) => it.is_down && !it.is_wiped);
  // A replica answers even if the key has no value yet. It has lost its copy only if it was wiped, and has got none since.
  const isLost = (/** @type {ShownNode} */ it) => it.is_wiped && it.values.every(({ text }) => text === null);
  const usable = replicas.filter((it) => !it.is_down && (isWaiting || !isLost(it))).length;
  const counted = replicas.length === 1 ? "1 copy" : `${replicas.length} copies`;
  const total = `${counted} of each key`;
  const isWhole = usable === replicas.length || frames.every((it) => it.requests.length === 0);
  const state =
    replicas.length === 1
      ? `the only copy is ${isWaiting ? "unreachable" : "lost"}`
      : `${usable || "none"} of the ${replicas.length} replicas ${usable > 1 ? "are" : "is"} ${isWaiting ? "reachable" : "left"}`;
  const text = isWhole ? total : state;
  const hasFault = replicas.some((it) => it.is_down || it.is_wiped);
  return [
    ...bands,
    label(
      WIDTH / 2,
      zones.length > 0 ? bottom + 15 : area.y + 22,
      usable === 0 && hasFault ? "is-broken" : "is-work",
      hasFault ? text : total,
    ),
  ];
}

/** Lists the replies that a request needed, which shows when a fallback node took a replica's place. @type {Lens} */
export function hints(frame, { row, area, nameOf }) {
  const { requests, nodes } = frame;
  const write = requests.findLast((it) => it.is_write);
  // Once a disk is lost, what matters is who had the write.
  const request = write && nodes.some((it) => it.is_wiped && write.counted.includes(it.node)) ? write : requests.at(-1);
  if (!request?.needed || area.height < 44) return [];
  const { is_write, counted, needed, replies } = request;
  const [slots, y] = [Math.max(needed, counted.length), area.y + Math.min(area.height - 15, 46)];
  const width = Math.min(150, WIDTH / slots - 4);
  const drawSlot = (/** @type {unknown} */ _, /** @type {number} */ at) => {
    const [node, x] = [counted[at], WIDTH / 2 + (at - slots / 2) * (width + 4) + 2];
    const written = row.some((it) => it.nodes.includes(node)) ? ["stored it"] : ["kept a hint", "hint"];
    const did = is_write ? written : [`had ${replies[at]?.map(valueText).join(", ")}`];
    const texts = node ? [...did.map((it) => `${nameOf(node)} ${it}`), nameOf(node)] : ["no reply", "none"];
    return [
      box({ x, y: y - 14, width, height: 28 }, 8, `scene-band is-${node ? "work" : "broken"}`),
      mark(x + 14, y, !!node),
      label(x + width / 2 + 10, y, node ? "is-work" : "is-broken", firstFitting(texts, width - 28)),
      " ",
    ];
  };
  const title = `the ${is_write ? "write" : "read"} needed ${quorumOf(request, frame)}`;
  return [label(WIDTH / 2, y - 25, "is-work", title), " ", ...Array.from({ length: slots }, drawSlot).flat()];
}

/** Draws a replica's outage on an axis of time, with the write that it missed and the hint that outlasts it. @type {Lens} */
export function handoff({ nodes, requests }, { area, nameOf }) {
  const absent = nodes.find((it) => it.is_replica && it.outage_seconds !== null);
  if (!absent || area.height < 64) return [];
  const [name, y] = [nameOf(absent.node), area.y + area.height - 14];
  const bar = { x: 8, y: y - 11, width: absent.is_down ? 230 : 290, height: 22 };
  const outage = [
    ...arrow([0, y], [WIDTH - 1, y], "soft"),
    box(bar, 6, "scene-bar is-broken"),
    label(centerOf(bar) + 20, y, "is-broken", `${name} is down for ${absent.outage_seconds} s`),
    " ",
    label(WIDTH - 30, y - 14, "is-soft", "time"),
    " ",
  ];
  const write = requests.findLast((it) => it.is_write && it.outcome === "ok");
  const hint = (/** @type {ShownNode} */ { hints }) =>
    hints.find((it) => it.target === absent.node && ["held", "delivered"].includes(it.state));
  const holder = nodes.find(hint);
  if (!write || !(holder || absent.values.every((it) => it.age === "old"))) return outage;
  const [x, top, end] = [52, y - 36, bar.x + bar.width];
  const put = chip(x, top, { ...valuesChip(write.values), text: `put ${valuesChip(write.values).text}`, widthMax: 96 });
  const missed = [...arrow([x, top + 11], [x, y - 16], "broken"), mark(x, y - 9, false), put];
  if (!holder) return [...outage, ...missed, label(x + 100, top, "is-broken", `${name} misses it`)];
  const isOver = hint(holder)?.state === "delivered";
  return [
    ...outage,
    ...arrow(
      [x + 44, top],
      [isOver ? end : end - 10, top],
      "work",
      "is-background",
      isOver ? [end, y - 12] : undefined,
    ),
    ...missed,
    label((x + 44 + end) / 2, top - 12, "is-work", `the hint waits on ${nameOf(holder.node)}`),
  ];
}
