// Draws the client, the nodes in their zones, and the parts that act outside a node.
import { drawn } from "../../core/elements.js";
import { words } from "../../picture/narrator/words.js";
import { around, center } from "../geometry.js";
import { widthOf } from "../text.js";
import { drawClient, drawRoute } from "./draw-client.js";
import { drawPartitions, slotsOf } from "./draw-partitions.js";
import { drawRing } from "./draw-ring.js";
import { fitted } from "./fitted.js";
import { ALL_PARTS, CHIP_PITCH_PIXELS, drawChips, label, tintOf } from "./marks.js";

/** A lower box has no third line. */
const FOOTED_SEAT_PIXELS_MIN = 50;
const PLACE_TITLES = { ring: "Placing the keys", request: "On each request", replicas: "Between the nodes" };

/** The height of a place's title, and the least and the most width of the list beside a narrow picture. */
const [TITLE_PIXELS, SIDE_PIXELS_MIN, SIDE_PIXELS_MAX] = [20, 360, 480];

/** Says what a node has of the key that the picture follows. @param {StoreDrawing} drawing @param {NodeLook} look */
export const holdingOf = ({ recording }, { value }) => value && `${recording.keyName} = ${value}`;

/** @param {StoreDrawing} drawing @param {NodeLook} look @param {BoardRect} seat */
function drawSeatText(drawing, look, { width, height }) {
  const { plan, nameOf } = drawing;
  const [{ node, role, value }, holding] = [look, holdingOf(drawing, look)];
  const name = nameOf(node);
  // A node with Raft groups is a narrow column.
  if (plan.kind === "groups")
    return [
      fitted(name, width / 2, 15, "os-bold", width - 4),
      fitted(role, width / 2, 31, "os-note os-role", width - 4),
      fitted(holding, width / 2, 47, "os-value", width - 4, value),
    ];
  const note = [plan.siteOf?.(node), plan.kind === "slots" && slotsOf(drawing, node)].filter(Boolean).join(" · ");
  const nameWidth = Math.min(widthOf(name) + 2, Math.max(20, width - 28 - widthOf(role)));
  const roleWidth = width - 33 - nameWidth;
  return [
    drawn("circle", { class: "os-dot", cx: 13, cy: 13, r: 5 }),
    fitted(name, 22, 17, "os-bold is-start", nameWidth),
    fitted(role, width - 7, 17, "os-note os-role is-end", roleWidth, ""),
    fitted(holding, 8, 33, "os-value is-start", width - 12, value),
    height >= FOOTED_SEAT_PIXELS_MIN ? fitted(note, 8, height - 7, "os-note is-start", width - 14) : "",
  ];
}

/** @param {StoreDrawing} drawing @param {NodeLook} look */
function drawSeat(drawing, look) {
  const [{ plan, chosen }, { node, state }] = [drawing, look];
  const seat = plan.seats.get(node) ?? plan.client;
  const { x, y, width, height } = seat;
  const site = plan.zones.find((it) => it.nodes.includes(node))?.title;
  return drawn(
    "g",
    {
      class: `os-seat tint-${tintOf(node)}`,
      role: "button",
      tabindex: 0,
      "aria-pressed": node === chosen,
      ...(site ? { "aria-description": site } : {}),
      "data-seat": node,
      "data-state": state,
      transform: `translate(${x} ${y})`,
    },
    drawn("rect", { class: "os-outline", x: -3, y: -3, width: width + 6, height: height + 6, rx: 12 }),
    drawn("rect", { class: "os-body", width, height, rx: 9 }),
    ...drawSeatText(drawing, look, seat),
  );
}

/** @param {Omit<StorePlan["zones"][number], "nodes">} zone */
function drawZone({ title, titleY, area }) {
  const inset = Math.max(3, Math.min(10, (area.width - widthOf(title)) / 2));
  return [
    drawn("rect", { class: "os-zone", ...area, rx: 13 }),
    fitted(title, area.x + inset, titleY, "os-note is-start", area.width - 6),
  ];
}

/**
 * Lists the parts of each place below its title, and returns them with the list's lower edge.
 * @param {StoreDrawing} drawing @param {Record<string, string>} titles @param {BoardPoint} corner @param {number} width
 */
function drawPlaces(drawing, titles, { x, y }, width) {
  const chips = Object.entries(titles).flatMap(([place, title]) => {
    const parts = drawing.parts.filter((it) => it.place === place);
    if (parts.length === 0) return [];
    const row = drawChips(drawing, parts, { x, y }, width);
    const heading = label(title, x + 4, y - 6, "os-note is-start");
    y += row.height + TITLE_PIXELS;
    return [heading, ...row.chips];
  });
  return { chips, bottom: y - TITLE_PIXELS };
}

/** Lists the parts of a store with leaders to the left of its cluster. @param {StoreDrawing} drawing */
function drawPartList(drawing) {
  const { left, client, zones, kind } = drawing.plan;
  const at = (/** @type {string} */ place) => drawing.parts.filter((it) => it.place === place);
  const corner = { x: left + 18, y: kind === "slots" ? 128 : 104 };
  const lists = drawPlaces(drawing, PLACE_TITLES, corner, zones[0].area.x - corner.x - 6).chips;
  return [...drawChips(drawing, at("client"), { x: client.x, y: client.y + client.height + 8 }).chips, ...lists];
}

/** Puts each part where it acts: at the client, beside the ring, on the request's way, or between the zones. @param {StoreDrawing} drawing */
function drawParts(drawing) {
  const { middle, left, right, ring, client, zones, height, isAlone } = drawing.plan;
  const at = (/** @type {string} */ place) => drawing.parts.filter((it) => it.place === place);
  /** @param {string} title @param {PartCard[]} parts @param {number} x @param {number} y */
  const column = (title, parts, x, y, tether = "") =>
    parts.length === 0
      ? []
      : [
          tether && !isAlone ? drawn("path", { class: "os-tether", d: tether }) : "",
          label(title, x + 4, y - 6, "os-note is-start"),
          ...drawChips(drawing, parts, { x, y }).chips,
        ];
  const heightOf = (/** @type {PartCard[]} */ parts) => parts.length * CHIP_PITCH_PIXELS;
  const between = at("replicas");
  const [upper, lower] = [true, false].map((isUpper) =>
    between.filter((it) => (it.group === between[0].group) === isUpper),
  );
  const [top, side, bottom] = zones.map((it) => it.area);
  /** @param {BoardRect} row @param {number} y */
  const link = (row, y) => `M${row.x + row.width} ${center(row).y}H${right + 30}V${side.width ? y : middle.y}`;
  const toRing = `M${left + 40} ${middle.y - 61}H${middle.x - Math.sqrt(ring ** 2 - 61 ** 2)}`;
  const lowerY = Math.min(center(bottom).y - 12, height - 6 - heightOf(lower));
  return [
    ...column("", at("client"), client.x, client.y + client.height + 8),
    ...column(PLACE_TITLES.ring, at("ring"), left + 12, middle.y - 46 - heightOf(at("ring")), toRing),
    ...column(
      PLACE_TITLES.request,
      at("request"),
      left + 12,
      Math.min(middle.y + 62, height - 6 - heightOf(at("request"))),
    ),
    ...column(PLACE_TITLES.replicas, upper, right - 6, upper.length > 2 ? 26 : 50, link(top, side.y)),
    ...column("", lower, right - 6, isAlone ? middle.y + 62 : lowerY, link(bottom, side.y + side.height)),
  ];
}

/** Lists all parts beside a narrow picture's cluster, or else as many as fit below it, and returns them with the picture's size. @param {StoreDrawing} drawing */
function drawNarrowParts(drawing) {
  const { plan, parts, marks, spareHeight, spareWidth } = drawing;
  if (plan.isNarrow && !plan.isAlone && spareWidth >= SIDE_PIXELS_MIN) {
    const width = Math.min(SIDE_PIXELS_MAX, spareWidth);
    const titles = { client: "At the client", ...PLACE_TITLES, node: "Inside each node" };
    const { chips, bottom } = drawPlaces(drawing, titles, { x: plan.width + 20, y: TITLE_PIXELS }, width - 24);
    return { chips, width: plan.width + width, height: Math.max(plan.height, bottom) };
  }
  const outer = parts
    .filter((it) => plan.isNarrow && it.place !== "node")
    // The marked parts come first, and then the cluster's own, from the latest lesson back.
    .reverse()
    .sort((a, b) => Number(a.place === "client") - Number(b.place === "client"))
    .sort((a, b) => Number(b.name in marks) - Number(a.name in marks));
  const corner = { x: 4, y: plan.height + 4 };
  const { chips, height } = drawChips(drawing, outer, corner, plan.width - 8, spareHeight);
  if (chips.length < outer.length) {
    const title = words.counted(parts.filter((it) => it.is_present).length, "part");
    const rest = { name: ALL_PARTS, title: `${title}…`, purpose: "List the store's parts", idle: null };
    const x = plan.kind === "slots" ? plan.middle.x - 40 : plan.width - 92;
    chips.push(...drawChips(drawing, [rest], { x, y: plan.height - CHIP_PITCH_PIXELS + 2 }).chips);
  }
  return { chips, width: plan.width, height: Math.max(plan.height, height && corner.y + height - 1) };
}

/** @param {StoreDrawing} drawing @returns {{ shapes: Children, width: number, height: number }} */
export function drawCluster(drawing) {
  const { plan, sight, recording } = drawing;
  const all = around(plan.zones.filter((it) => it.nodes.length > 0).map((it) => it.area));
  const isOneZone = plan.showsZones && new Set(recording.zones.values()).size === 1 && !plan.isAlone;
  const only = { title: "Zone 1", titleY: plan.kind === "ring" ? all.y + 15 : plan.zones[0].titleY, area: all };
  const outer = drawNarrowParts(drawing);
  const { behind, front } =
    plan.kind === "ring" ? { behind: drawRoute(drawing), front: drawRing(drawing) } : drawPartitions(drawing, plan);
  const shapes = [
    ...(isOneZone ? [only] : plan.zones).filter((it) => it.title).flatMap(drawZone),
    ...behind,
    drawClient(drawing),
    ...(plan.isNarrow ? outer.chips : plan.kind === "ring" ? drawParts(drawing) : drawPartList(drawing)),
    ...sight.nodes.map((it) => drawSeat(drawing, it)),
    front,
  ];
  return { shapes, width: outer.width, height: outer.height };
}
