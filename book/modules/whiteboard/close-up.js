// Opens a store: a leaderless one into its hash ring, and any other into its partitions and their leaders.
import { drawn } from "../kvorum.js";
import { center, curveBetween, freeSide, pathData } from "./geometry.js";
import { settingOf } from "./kinds.js";

const [RING_NODES_MAX, COLUMNS_MAX, ROWS_MAX] = [16, 9, 4];
const [RING_PIXELS, CELL_PIXELS, LINE_PIXELS, WIDTH_PIXELS] = [78, 30, 17, 280];

/** @typedef {{ nodes: number, replication: number, zones: number, partitions: number, vnodes: string, isRaft: boolean }} StoreSize */
/** @typedef {(number: number, at: BoardPoint, isReplica?: boolean) => SVGElement} DrawNode */

/** @param {string} text @param {number} x @param {number} y */
const label = (text, x, y, className = "wb-detail") => drawn("text", { class: className, x, y }, text);

/** @param {StoreSize} store @param {DrawNode} drawNode */
function ring({ nodes, replication, zones, vnodes }, drawNode) {
  const [shown, middle] = [Math.min(nodes, RING_NODES_MAX), { x: WIDTH_PIXELS / 2, y: RING_PIXELS + 58 }];
  const replicas = Math.min(replication, shown);
  /** @param {number} place The nodes are at 0, 1 and so on, clockwise. */
  const at = (place, radius = RING_PIXELS) => {
    const angle = ((place + 0.5) / shown) * 2 * Math.PI;
    return { x: middle.x + radius * Math.sin(angle), y: middle.y - radius * Math.cos(angle) };
  };
  const [key, last] = [at(-0.5), at(replicas - 1)];
  const arc = `M${key.x} ${key.y}A${RING_PIXELS} ${RING_PIXELS} 0 ${Number(replicas - 0.5 > shown / 2)} 1 ${last.x} ${last.y}`;
  return {
    title: "Consistent hashing ring",
    width: WIDTH_PIXELS,
    height: middle.y + RING_PIXELS + 20,
    parts: [
      drawn("circle", { class: "wb-ring", cx: middle.x, cy: middle.y, r: RING_PIXELS }),
      drawn("path", { class: "wb-ring is-walk", d: arc }),
      drawn("path", { class: "wb-key", d: `M${key.x} ${key.y - 6}l6 6-6 6-6-6z` }),
      label("key", key.x, key.y - 12),
      label(`N = ${replication}`, middle.x, middle.y - 2, "wb-name"),
      label(zones === 1 ? "1 zone" : `${zones} zones`, middle.x, middle.y + LINE_PIXELS),
      ...Array.from({ length: shown }, (_, index) => drawNode(index + 1, at(index), index < replicas)),
    ],
    captions: [
      `A key goes to the next ${replicas === 1 ? "node" : `${replicas} nodes`} clockwise.`,
      shown < nodes ? `The picture has ${shown} of the ${nodes} nodes.` : "",
      vnodes === "auto" ? "" : `Each node has ${vnodes} virtual nodes.`,
    ],
  };
}

/** @param {StoreSize} store @param {DrawNode} drawNode */
function partitionGrid({ nodes, replication, partitions, isRaft }, drawNode) {
  const [columns, rows] = [Math.min(nodes, COLUMNS_MAX), Math.min(partitions, ROWS_MAX)];
  const width = Math.max(WIDTH_PIXELS, (columns + 2) * CELL_PIXELS);
  const at = (/** @type {number} */ column, /** @type {number} */ row) => ({
    x: width / 2 + (column - columns / 2 + 1) * CELL_PIXELS,
    y: 52 + (row + 1) * CELL_PIXELS,
  });
  const parts = Array.from({ length: columns }, (_, column) => drawNode(column + 1, at(column, -1)));
  for (let row = 0; row < rows; row += 1) {
    parts.push(label(`P${row + 1}`, at(-1, row).x, at(-1, row).y + 4));
    for (let copy = 0; copy < Math.min(replication, columns); copy += 1) {
      const { x, y } = at((row * 2 + copy) % columns, row);
      const cell = drawn("rect", { x: x - 12, y: y - 11, width: 24, height: 22, rx: 5 });
      const letter = copy > 0 ? (isRaft ? "F" : "R") : isRaft ? "L" : "P";
      parts.push(
        drawn("g", { class: `wb-copy${copy === 0 ? " is-leader" : ""}` }, cell, label(letter, x, y + 4.5, "")),
      );
    }
  }
  return {
    title: isRaft ? "One Raft group per partition" : "One primary per partition",
    width,
    height: at(0, rows).y - 8,
    parts,
    captions: [
      isRaft ? "L is the leader, and F is a follower." : "P is the primary, and R is a replica.",
      rows < partitions ? `The picture has ${rows} of the ${partitions} partitions.` : "",
      columns < nodes ? `It has ${columns} of the ${nodes} nodes.` : "",
    ],
  };
}

/** Draws the card of a close-up, and the line to its store. @param {BoardRect} shape @param {BoardRect} area @param {string} title @param {Children} parts */
export const drawCard = (shape, area, title, parts) =>
  drawn(
    "g",
    { class: "wb-close-up" },
    drawn("path", { class: "wb-tether", d: pathData(curveBetween(shape, area)) }),
    drawn("rect", { class: "wb-card", ...area, rx: 14 }),
    label(title, center(area).x, area.y + 24, "wb-name"),
    ...parts,
  );

/**
 * Returns the picture and the area that it covers.
 * @param {BoardView} view @param {SketchBox} box @param {BoardShape} shape @param {BoardRect[]} others
 * @param {(node: number, zone: number) => boolean} isDown
 */
export function drawCloseUp(view, box, shape, others, isDown) {
  const text = (/** @type {string} */ name) => settingOf(view, box, name);
  const number = (/** @type {string} */ name) =>
    Math.max(1, Math.round(Number(text(name).replaceAll(",", "").replace(/k$/i, "e3").replace(/M$/, "e6"))) || 1);
  const [nodes, replication, zones, partitions] = ["nodes", "replication", "zones", "partitions"].map(number);
  const store = {
    nodes,
    replication,
    zones,
    partitions,
    vnodes: text("vnodes"),
    isRaft: text("architecture") === "raft",
  };
  /** The load model deals the nodes out to the zones in turn. @param {number} node */
  const zoneOf = (node) => ((node - 1) % zones) + 1;
  /** @type {DrawNode} */
  const drawNode = (node, { x, y }, isReplica = false) =>
    drawn(
      "g",
      {
        class: `wb-node${isReplica ? " is-replica" : ""}`,
        "data-node": `${box.id} node ${node}`,
        "data-state": isDown(node, zoneOf(node)) ? "down" : "",
      },
      drawn("title", {}, `Node ${node}, in zone ${zoneOf(node)}`),
      drawn("circle", { cx: x, cy: y, r: 13 }),
      label(`${node}`, x, y + 4.5, ""),
    );
  const picture = (text("architecture") === "leaderless" ? ring : partitionGrid)(store, drawNode);
  const captions = picture.captions.filter(Boolean);
  const area = freeSide(
    shape,
    { width: picture.width, height: picture.height + captions.length * LINE_PIXELS + 14 },
    others,
    32,
  );
  const rows = captions.map((it, at) => label(it, picture.width / 2, picture.height + (at + 1) * LINE_PIXELS - 2));
  const inside = drawn("g", { transform: `translate(${area.x} ${area.y})` }, ...picture.parts, ...rows);
  return { area, picture: drawCard(shape, area, picture.title, [inside]) };
}
