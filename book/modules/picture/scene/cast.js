// Chooses who appears in a scene, and gives each a seat that it keeps for the whole run. The replicas form a row, and three
// seats above it hold the clients and the other nodes. The ring lens lowers the row, and the inside lens enlarges one node.
import { HEIGHT, WIDTH } from "./shapes.js";

export const CLIENT = 0;
/** A card's lines are this far apart. */
export const CARD_LINE = 26;
const [CARD_WIDTH, WIDE_CLIENT_WIDTH, GAP] = [106, 164, 5];
const [TOP, TOP_HEIGHT, CLIENT_HEIGHT] = [8, 56, 44];
const [ROW, ROW_HEIGHT, NOTE_HEIGHT] = [122, 58, 16];
const [LENS_MARGIN, STRIP_HEIGHT] = [10, 26];
const [ROW_SEATS_MAX, TOP_SEATS] = [5, 3];
const RING_ROW = { y: 204, height: 70 };
const INSIDE = { x: 2, y: 62, width: WIDTH - 4, height: HEIGHT - 64 };

/** @param {Area} area */
export const centerOf = ({ x, width }) => x + width / 2;

/** Returns the number of the side of a partition that has the most nodes. @param {ShownFrame} frame */
export function mainSide({ nodes }) {
  const size = (/** @type {number} */ side) => nodes.filter((it) => it.side === side).length;
  return nodes.map((it) => it.side).sort((a, b) => size(b) - size(a))[0];
}

/** Says how much a node that isn't a replica matters in a frame, from 0. @param {ShownNode} node @param {ShownFrame} frame */
function importanceOf({ node, hints, side, is_down }, frame) {
  const wires = frame.wires.filter((it) => !it.is_lost && (it.from === node || it.to === node));
  if (hints.length > 0) return 3;
  if (wires.some((it) => it.purpose !== "gossip")) return 2;
  const isCutOff = side !== mainSide(frame) && frame.nodes.some((it) => it.is_replica && it.side === side);
  return Number(
    is_down || isCutOff || wires.some((it) => frame.nodes.some((to) => to.is_replica && to.node === it.to)),
  );
}

/** @param {number} column @param {number} count */
const columnX = (column, count) => ((column + 0.5) * WIDTH) / count;

/** @param {number[][]} groups The nodes of each seat. @param {(node: number) => string} nameOf @param {number} y @param {number} height @returns {Seat[]} */
function seatRow(groups, nameOf, y, height, widthMax = CARD_WIDTH) {
  const width = Math.min(widthMax, WIDTH / groups.length - (groups.length > 2 * ROW_SEATS_MAX ? 2 : GAP));
  return groups.map((nodes, column) => ({
    nodes,
    name: nodes.length > 2 ? `${nodes.length} others` : nodes.map(nameOf).join(", "),
    isTop: y === TOP,
    x: columnX(column, groups.length) - width / 2,
    y,
    width,
    height,
  }));
}

/** Gives each node a group of its own, and the last group to those that don't fit. @param {number[]} nodes @param {number} seats */
const shareSeats = (nodes, seats) =>
  nodes.length <= seats
    ? nodes.map((it) => [it])
    : [...nodes.slice(0, seats - 1).map((it) => [it]), nodes.slice(seats - 1)];

/**
 * Seats the clients and the other nodes, each above the replica that it belongs with if that place is free.
 * @param {ShownFrame[]} frames @param {ShownNode[]} others @param {Seat[]} row @param {CastOptions} options
 * @param {(node: number) => string} nameOf
 */
function seatTop(frames, others, row, { hasEveryNode, hasNoClient }, nameOf) {
  const weight = (/** @type {number} */ node) =>
    Math.max(...frames.flatMap((frame) => frame.nodes.map((it) => (it.node === node ? importanceOf(it, frame) : 0))));
  const present = others.map((it) => it.node).filter((it) => hasEveryNode || weight(it) > 0);
  const requests = frames.flatMap((it) => it.requests);
  const named = [...new Set(requests.map((it) => it.client ?? "Client"))];
  const needsEverySeat = present.filter((it) => hasEveryNode || weight(it) > 2).length >= TOP_SEATS;
  const fitting = named.length > 1 && named.length + present.length <= TOP_SEATS ? named : [""];
  const clients = hasNoClient || needsEverySeat ? [] : fitting;
  if (present.length + clients.length > TOP_SEATS) present.sort((a, b) => weight(b) - weight(a));

  // A node that relays the client's requests sits across from it, which leaves room for their wire.
  const isRelay = (/** @type {SceneWire} */ it) => it.from === CLIENT && it.to === present[0];
  const isAcross = present.length + clients.length === 2 && frames.some((it) => it.wires.some(isRelay));
  const free = isAcross ? [0, 2] : [1, 2, 0];
  /** @param {Seat | undefined} below */
  const take = (below) => {
    const wanted = below && Math.floor((TOP_SEATS * centerOf(below)) / WIDTH);
    return columnX(free.splice(Math.max(0, free.indexOf(wanted ?? -1)), 1)[0], TOP_SEATS);
  };
  const zoneOf = (/** @type {number} */ node) => frames.at(-1)?.nodes.find((it) => it.node === node)?.zone;
  const seats = shareSeats(present, TOP_SEATS - clients.length).map((nodes) => {
    const x = take(row.find((it) => zoneOf(it.nodes[0]) === zoneOf(nodes[0])));
    return { ...seatRow([nodes], nameOf, TOP, TOP_HEIGHT)[0], x: x - CARD_WIDTH / 2, isAcross };
  });
  const width = clients.length + seats.length === 1 ? WIDE_CLIENT_WIDTH : CARD_WIDTH;
  const clientSeats = clients
    .toSorted((a, b) => Number(a === "Client") - Number(b === "Client"))
    .map((name) => {
      const via = requests.find((it) => it.client === name)?.via ?? 0;
      const x = take(row.length > 1 ? row.find((it) => it.nodes.includes(via)) : undefined) - width / 2;
      return { nodes: [], name, isTop: true, x, y: TOP, width, height: CLIENT_HEIGHT, isAcross };
    });
  return { seats, clients: clientSeats };
}

/**
 * @param {ShownFrame[]} frames Every frame that may be shown.
 * @param {string[]} names The name of each node, from n1. The nodes sit in the order of their names.
 * @param {CastOptions} options
 * @returns {Cast}
 */
export function castOf(frames, names, options) {
  const nameOf = (/** @type {number} */ node) => names[node - 1] ?? `n${node}`;
  const everyNode = frames.flatMap((it) => it.nodes);
  const nodes = [...new Map(everyNode.map((it) => [it.node, it])).values()];
  nodes.sort((a, b) => nameOf(a.node).localeCompare(nameOf(b.node), "en", { numeric: true }));
  const ids = nodes.map((it) => it.node);
  const whole = { x: 0, y: 0, width: WIDTH, height: HEIGHT };
  /** @param {Seat[]} row @param {{ seats: Seat[], clients: Seat[] }} top @param {Area} lens @returns {Cast} */
  const finish = (row, { seats, clients }, lens, hasOwnCards = false) => ({
    ...options,
    row,
    seats: [...row, ...seats],
    clients,
    area: lens,
    hasOwnCards,
    frames,
    nameOf,
    seatOf: (node, client) =>
      node === CLIENT
        ? (clients.find((it) => it.name === (client ?? "Client")) ?? clients[0])
        : [...row, ...seats].find((it) => it.nodes.includes(node)),
  });

  if (options.lens === "ring") {
    const row = seatRow(shareSeats(ids, Infinity), nameOf, RING_ROW.y, RING_ROW.height, 140);
    if (options.isCropped && frames[0].ring?.tokens.length) row.length = 0;
    return finish(row, { seats: [], clients: [] }, whole, true);
  }
  if (options.lens === "inside" || options.lens === "expiry") {
    const node = frames.findLast((it) => it.inside)?.inside?.node ?? ids[0];
    const row = [{ ...seatRow([[node]], nameOf, INSIDE.y, INSIDE.height)[0], ...INSIDE }];
    const client = { x: (WIDTH - 230) / 2, y: 3, width: 230, height: 42 };
    return finish(row, { seats: [], clients: [{ nodes: [], name: "", isTop: true, ...client }] }, INSIDE, true);
  }

  const replicas = ids.filter((node) => everyNode.some((it) => it.node === node && it.is_replica));
  const seated = replicas.length > 0 ? replicas : ids.slice(0, TOP_SEATS);
  /** @param {ShownNode} it */
  const needsLine = (it) =>
    it.hints.length > 0 || it.values.length > 1 || !!(it.site || it.ballot) || options.lens === "liveness";
  const hasThirdLine = everyNode.some((it) => seated.includes(it.node) && needsLine(it));
  const height = ROW_HEIGHT + (hasThirdLine ? CARD_LINE : 0) + (seated.length > TOP_SEATS ? NOTE_HEIGHT : 0);
  const row = seatRow(shareSeats(seated, ROW_SEATS_MAX), nameOf, ROW, height);
  const others = nodes.filter((it) => !seated.includes(it.node));
  const top = seatTop(frames, others, row, options, nameOf);
  const y = ROW + height + LENS_MARGIN;
  const hasStrip = top.clients.length === 0 && !options.hasNoClient;
  return finish(row, top, { ...whole, y, height: HEIGHT - y - (hasStrip ? STRIP_HEIGHT : 2) });
}
