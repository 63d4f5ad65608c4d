// Chooses who appears in a scene, and gives each a seat that it keeps for the whole run. The replicas form a row. Each seat
// above it belongs to the other node in that replica's zone, and the client takes one that is free.
import { HEIGHT, WIDTH } from "./shapes.js";

export const CLIENT = 0;
const [CARD_WIDTH, WIDE_CLIENT_WIDTH] = [106, 140];
const [TOP, TOP_HEIGHT, CLIENT_HEIGHT] = [8, 56, 44];
const [ROW, ROW_HEIGHT, HINT_HEIGHT] = [122, 58, 26];
const [LENS_MARGIN, STRIP_HEIGHT] = [10, 26];

/** @typedef {import("./shapes.js").Area & { node: number, name: string, column: number, isTop: boolean }} Seat */
/**
 * @typedef {object} Cast
 * @property {Map<number, Seat>} seats The client has one unless all three above the row are taken.
 * @property {Seat[]} row The replicas, from left to right.
 * @property {import("./shapes.js").Area} lens The room below the row.
 * @property {(node: number) => string} nameOf
 */

/** @param {import("./shapes.js").Area} area */
export const centerOf = ({ x, width }) => x + width / 2;

/** Returns the number of the side of a partition that has the most nodes. @param {SceneFrame} frame */
export function mainSide({ nodes }) {
  const size = (/** @type {number} */ side) => nodes.filter((it) => it.side === side).length;
  return nodes.map((it) => it.side).sort((a, b) => size(b) - size(a))[0];
}

/** @param {SceneNode} node @param {SceneFrame} frame */
const takesPart = ({ node, hints, side, is_down }, frame) =>
  is_down ||
  hints.length > 0 ||
  (side !== mainSide(frame) && frame.nodes.some((it) => it.is_replica && it.side === side)) ||
  frame.wires.some((it) => !it.is_lost && (it.from === node || it.to === node));

/**
 * @param {SceneFrame[]} frames Every frame that may be shown.
 * @param {string[]} names The name of each node, from n1. In their alphabetical order, the replicas come first, and the
 * other nodes follow in the order of the replicas' zones.
 * @param {boolean} hasEveryNode
 * @returns {Cast}
 */
export function castOf(frames, names, hasEveryNode) {
  const nameOf = (/** @type {number} */ node) => names[node - 1] ?? `n${node}`;
  const nodes = frames[0].nodes.toSorted((a, b) => nameOf(a.node).localeCompare(nameOf(b.node)));
  const [replicas, others] = [true, false].map((is) => nodes.filter((it) => it.is_replica === is));
  const hasHints = frames.some((frame) => frame.nodes.some((it) => it.is_replica && it.hints.length > 0));
  const rowHeight = ROW_HEIGHT + (hasHints ? HINT_HEIGHT : 0);

  /** @type {Cast["seats"]} */
  const seats = new Map();
  /** @param {number} node @param {number} column @param {number} y @param {number} height */
  const place = (node, column, y, height, width = CARD_WIDTH) => {
    const x = ((column + 0.5) * WIDTH) / replicas.length - width / 2;
    const seat = { node, name: nameOf(node), column, isTop: y === TOP, x, y, width, height };
    seats.set(node, seat);
    return seat;
  };
  const row = replicas.map(({ node }, column) => place(node, column, ROW, rowHeight));
  for (const [column, { node }] of others.entries()) {
    const isIn = (/** @type {SceneFrame} */ frame) =>
      frame.nodes.some((it) => it.node === node && takesPart(it, frame));
    if (hasEveryNode || frames.some(isIn)) place(node, column, TOP, TOP_HEIGHT);
  }
  const taken = [...seats.values()].filter((it) => it.isTop).map((it) => it.column);
  const free = [1, 2, 0].find((it) => !taken.includes(it));
  if (free !== undefined) place(CLIENT, free, TOP, CLIENT_HEIGHT, taken.length ? CARD_WIDTH : WIDE_CLIENT_WIDTH);

  const top = ROW + rowHeight + LENS_MARGIN;
  const lens = { x: 0, y: top, width: WIDTH, height: HEIGHT - top - (free === undefined ? STRIP_HEIGHT : 2) };
  return { seats, row, lens, nameOf };
}
