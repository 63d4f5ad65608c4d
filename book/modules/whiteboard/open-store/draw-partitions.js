// Draws how a store with leaders divides its keys: the router, the partition map and the Raft groups, or else the hash slots.
import { drawn } from "../../core/elements.js";
import { words } from "../../picture/narrator/words.js";
import { POSITIONS } from "../../picture/ring.js";
import { center, pathData } from "../geometry.js";
import { showsCacheAside } from "./draw-client.js";
import { fitted } from "./fitted.js";
import { curveOf } from "./floor-plan.js";
import { NODE_HEAD_PIXELS } from "./leader-plan.js";
import { label, tintOf } from "./marks.js";

/** The number of hash slots in Redis Cluster. */
const SLOTS = 16_384;
const [TITLE_PIXELS, ROW_PIXELS_MIN, MAP_CELL_PIXELS_MIN, MAP_ROWS] = [17, 17, 56, 2];

/** @typedef {ReturnType<typeof partitionsOf>[number]} ShownPartition */

/** @param {StoreDrawing} drawing */
const partitionsOf = ({ sight: { layout, home } }) =>
  layout.partitions.map((it) => ({
    ...it,
    hasKey: !!home && it.start <= home.position && home.position < it.end,
    leader: it.leader ?? undefined,
  }));

/** Returns as many partitions as there is room for, including the key's. @param {ShownPartition[]} partitions @param {number} count */
function firstOf(partitions, count) {
  const late = partitions.slice(count).filter((it) => it.hasKey);
  return [...partitions.slice(0, count - late.length), ...late];
}

/** Says which slots a node is the primary of. @param {StoreDrawing} drawing @param {number} node */
export function slotsOf(drawing, node) {
  const slot = (/** @type {number} */ position) => Math.round((position * SLOTS) / POSITIONS);
  const own = drawing.isPartitioned ? partitionsOf(drawing).filter((it) => it.leader === node) : [];
  if (own.length === 0 || drawing.sight.layout.partitions.length === 1) return "";
  return own.length > 1 ? `owns ${own.length} slot ranges` : `owns ${slot(own[0].start)}–${slot(own[0].end) - 1}`;
}

/** @param {BoardRect} area @param {number | undefined} node @param {boolean} hasKey */
const cell = (area, node, hasKey, className = "") =>
  drawn("rect", {
    class: `os-cell tint-${node ? tintOf(node) : "none"}${hasKey ? " has-key" : ""} ${className}`,
    ...area,
    rx: 4,
  });

/** Draws a table's title, with a note at its other end. @param {BoardRect} table @param {string} title @param {string} note */
const heading = ({ x, y, width }, title, note, titlePixels = 90) => [
  fitted(title, x + 2, y + 12, "os-bold is-start", note ? titlePixels : width),
  fitted(note, x + width - 2, y + 12, "os-note is-end", width - titlePixels - 8),
];

/** @param {StoreDrawing} drawing @param {BoardRect} table @param {ShownPartition[]} partitions */
function drawMap({ recording, nameOf }, table, partitions) {
  const columns = Math.min(Math.floor(table.width / MAP_CELL_PIXELS_MIN), Math.ceil(partitions.length / MAP_ROWS));
  const [width, height] = [table.width / columns, (table.height - TITLE_PIXELS) / MAP_ROWS];
  const cells = firstOf(partitions, columns * MAP_ROWS).flatMap(({ name, leader, hasKey }, at) => {
    const [x, y] = [table.x + (at % columns) * width, table.y + TITLE_PIXELS + Math.floor(at / columns) * height];
    return [
      cell({ x: x + 1, y: y + 1, width: width - 2, height: height - 2 }, leader, hasKey),
      fitted(`${name} → ${leader ? nameOf(leader) : "?"}`, x + width / 2, y + height / 2 + 4, "", width - 6),
    ];
  });
  const home = partitions.find((it) => it.hasKey);
  return [...heading(table, "Partition map", home ? `${recording.keyName} in ${home.name}` : ""), ...cells];
}

/** @param {StoreDrawing} drawing @param {BoardRect} table @param {ShownPartition[]} partitions */
function drawSlots({ nameOf }, table, partitions) {
  const height = (table.height - TITLE_PIXELS) / 2;
  const cells = partitions.flatMap(({ start, end, leader, replicas, hasKey }) => {
    const [x, width] = [table.x + (table.width * start) / POSITIONS, (table.width * (end - start)) / POSITIONS];
    const others = replicas.filter((it) => it !== leader).map(nameOf);
    const y = table.y + TITLE_PIXELS;
    return [
      cell({ x: x + 1, y, width: width - 2, height: 2 * height }, leader, hasKey, "is-faint"),
      cell({ x: x + 2, y: y + 1, width: width - 4, height: height - 1 }, leader, false),
      fitted(leader ? nameOf(leader) : "?", x + width / 2, y + height / 2 + 5, "os-bold", width - 4),
      fitted(others.join(" "), x + width / 2, y + 1.5 * height + 4, "", width - 5, `+${others.length}`),
    ];
  });
  return [...heading(table, "Hash slots", "primary above its replicas", 68), ...cells];
}

/** Draws each Raft group as a row, with a replica on each of its nodes. @param {StoreDrawing} drawing @param {ShownPartition[]} partitions */
function drawGroups({ plan, sight }, partitions) {
  const [first] = sight.nodes.flatMap((it) => plan.seats.get(it.node) ?? []);
  const room = first.height - NODE_HEAD_PIXELS - 3;
  const shown = firstOf(partitions, Math.floor(room / ROW_PIXELS_MIN));
  const pitch = room / shown.length;
  const rows = shown.map(({ name, replicas, leader, hasKey }, row) => {
    const y = first.y + NODE_HEAD_PIXELS + (row + 0.5) * pitch;
    const members = sight.nodes.filter((it) => replicas.includes(it.node));
    const xs = members.map((it) => center(plan.seats.get(it.node) ?? first).x);
    const [width, height] = [Math.min(44, first.width - 8), Math.min(19, pitch - 2)];
    const marks = members.map(({ node }, at) =>
      drawn(
        "g",
        {
          class: `os-replica tint-${tintOf(node)}${node === leader ? " is-leading" : ""}`,
        },
        drawn("rect", { x: xs[at] - width / 2, y: y - height / 2, width, height, rx: height / 2 }),
        fitted(name, xs[at], y + 3.5, "", width - 4),
      ),
    );
    const line = drawn("path", { d: `M${Math.min(...xs)} ${y}H${Math.max(...xs)}` });
    return drawn("g", { class: `os-group${hasKey ? " has-key" : ""}` }, line, ...marks);
  });
  const count =
    shown.length < partitions.length
      ? `${shown.length} of ${partitions.length} Raft groups`
      : words.counted(shown.length, "Raft group");
  const { x, y, height } = plan.zones[0].area;
  return [...rows, label(`${count}. Filled replicas lead.`, x + 4, y + height + 17, "os-note is-start")];
}

/** @param {BoardCurve} curve */
function drawArrow(curve, className = "") {
  const [, , behind, tip] = curve;
  const degrees = (Math.atan2(tip.y - behind.y, tip.x - behind.x) * 180) / Math.PI;
  return [
    drawn("path", { class: `os-arrow ${className}`, d: pathData(curve) }),
    drawn("path", {
      class: "os-arrow",
      d: "M-7-5 0 0-7 5",
      transform: `translate(${tip.x} ${tip.y}) rotate(${degrees})`,
    }),
  ];
}

/** Draws the way of a write in a healthy store: to the key's leader, and from a primary on to its replicas. @param {StoreDrawing} drawing @param {LeaderPlan} plan @param {ShownPartition[]} partitions @param {boolean} hasMap */
function drawUsualPath({ sight }, plan, partitions, hasMap) {
  const home = partitions.find((it) => it.hasKey);
  const leader = home?.leader && plan.seats.get(home.leader);
  if (!leader) return [];
  const replicas = plan.kind === "slots" ? home.replicas.flatMap((it) => plan.seats.get(it) ?? []) : [];
  // Without a map, the router picks any node, which forwards the request.
  const others = sight.nodes.flatMap((it) => (it.node === home.leader ? [] : (plan.seats.get(it.node) ?? [])));
  const via = plan.kind === "groups" && !hasMap && others[0];
  return [
    ...drawArrow(curveOf(plan.entry, via || leader)),
    ...(via ? drawArrow(curveOf(via, leader)) : []),
    ...replicas.flatMap((it) => (it === leader ? [] : drawArrow(curveOf(leader, it), "is-dashed"))),
  ];
}

/** Draws the client's way to where its messages enter the cluster. @param {StoreDrawing} drawing @param {LeaderPlan} plan @param {boolean} hasMap */
function drawEntry(drawing, { client, entry, table, database, left, isNarrow, kind }, hasMap) {
  const [from, to] = [center(client), center(entry)];
  const start = `M${client.x + client.width} ${from.y}${isNarrow ? "" : `H${left + 9}V${to.y}`}`;
  /** @param {BoardRect} area */
  const box = ({ x, y, width, height }) => drawn("rect", { class: "os-body", x, y, width, height, rx: 8 });
  // With the map, the client itself knows the leader, so no router is on its way.
  if (kind === "groups" && hasMap)
    return [
      drawn("path", { class: "os-arrow", d: `${start}H${to.x}V${entry.y + entry.height + 2}` }),
      drawn("path", { class: "os-tether", d: `M${to.x} ${to.y}H${table.x}` }),
      fitted("by the map", to.x, to.y - 7, "os-note", entry.width),
    ];
  if (kind === "groups")
    return [
      drawn("path", { class: "os-arrow", d: `${start}H${entry.x - 2}m-7-5 7 5-7 5` }),
      box(entry),
      label("Router", to.x, to.y - 2, "os-bold"),
      fitted("to any node", to.x, to.y + 14, "os-note", entry.width - 6, "any node"),
    ];
  const wire = isNarrow ? [] : [drawn("path", { class: "os-arrow", d: `${start}H${entry.x + 2}m-7-5 7 5-7 5` })];
  if (!database || !showsCacheAside(drawing)) return wire;
  const { x, y } = center(database);
  return [
    ...wire,
    drawn("path", { class: "os-arrow", d: `M${from.x} ${from.y}L${x} ${y}` }),
    box(database),
    fitted(isNarrow ? "DB" : "Database (DB)", x, y + 4, "os-note", database.width - 8),
  ];
}

/**
 * Returns the shapes that go behind the client and the nodes, and those that go in front of them.
 * @param {StoreDrawing} drawing @param {LeaderPlan} plan
 */
export function drawPartitions(drawing, plan) {
  const partitions = partitionsOf(drawing);
  const hasMap = drawing.parts.some((it) => it.name === "partition map");
  const { x, y } = center(plan.table);
  const table =
    partitions.length === 0
      ? []
      : !drawing.isPartitioned
        ? [label("Every node stores", x, y - 4, "os-note"), label("all the keys", x, y + 12, "os-note")]
        : plan.kind === "groups"
          ? hasMap
            ? drawMap(drawing, plan.table, partitions)
            : []
          : partitions.length > 1
            ? drawSlots(drawing, plan.table, partitions)
            : [];
  const groups = plan.kind === "groups" && partitions.length > 0 ? drawGroups(drawing, partitions) : [];
  return {
    behind: [...drawEntry(drawing, plan, hasMap), ...drawUsualPath(drawing, plan, partitions, hasMap)],
    front: drawn("g", { class: "os-partitions" }, ...table, ...groups),
  };
}
