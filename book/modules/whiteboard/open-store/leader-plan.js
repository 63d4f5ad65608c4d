// Decides where everything goes in a store with leaders. A Raft group is a row across its nodes, and a store with primaries
// has its hash slots above its zones.
//
//   client -> router ... partition map          client   [ hash slots    ]
//
//   | n1 | n4 |  | n2 | n5 |  | n3 | n6 |       zone 1   [ n1 ]     [ n4 ]
//   | p1-|----|--|----|-p1-|--|-p1 |    |       zone 2   [ n2 ]     [ n5 ]
//     zone 1       zone 2       zone 3          zone 3   [ n3 ]     [ n6 ]
import { around, clamp } from "../geometry.js";

const HEADER_PIXELS = 62;
/** The room for a node's name, role and value, above the rows of the Raft groups. */
export const NODE_HEAD_PIXELS = 60;
const [ZONE_TITLE_PIXELS, LEGEND_PIXELS] = [16, 25];
/** `corridor` is the room in which the messages fly. */
const GROUPS = {
  narrow: { corridor: 62, node: { min: 36, max: 114 }, gap: 2, padding: 2, rowsMax: 4, row: 17, router: 66 },
  wide: { corridor: 74, node: { min: 60, max: 132 }, gap: 3, padding: 3, rowsMax: 6, row: 23, router: 84 },
};
const SLOTS = {
  narrow: { corridor: 104, seat: { width: 130, height: 54 }, padding: 3, gap: 3 },
  wide: { corridor: 128, seat: { width: 146, height: 56 }, padding: 9, gap: 8 },
};
/** With more rows of nodes than this, they are lower, and have no line for a note. */
const [FULL_ROWS_MAX, LOW_SEAT_PIXELS] = [3, 39];
const DATABASE = { narrow: { width: 32, height: 30 }, wide: { width: 104, height: 21 } };

/** @param {StoreRecording} recording @param {NodeGroup[]} groups @param {PlanFrame} frame @returns {ClusterPlan} */
export function planRaftGroups({ settings }, groups, { isNarrow, area, client }) {
  const { corridor, node: limits, gap, padding, rowsMax, row, ...size } = GROUPS[isNarrow ? "narrow" : "wide"];
  const count = groups.flatMap((it) => it.nodes).length;
  const zoneGap = 2 * padding + gap + 1;
  const spacing = 2 * padding + (count - groups.length) * gap + (groups.length - 1) * zoneGap;
  const width = clamp((area.width - spacing) / count, limits.min, limits.max);
  const right = area.x + Math.max(area.width, count * width + spacing);
  const rowsHeight = Math.min(rowsMax, Number(settings.partitions)) * row;
  const [y, height] = [area.y + HEADER_PIXELS + corridor, NODE_HEAD_PIXELS + rowsHeight + 3];
  let x = (area.x + right - count * width - spacing) / 2 + padding;
  /** @type {Map<number, StoreSeat>} */
  const seats = new Map();
  const zones = groups.map(({ title, nodes }) => {
    const own = nodes.map((node, at) => {
      const seat = { x: x + at * (width + gap), y, width, height, facing: { x: 0, y: -1 }, reach: corridor - 6 };
      seats.set(node, seat);
      return seat;
    });
    const zone = around(own, padding);
    x += nodes.length * (width + gap) - gap + zoneGap;
    return {
      title,
      nodes,
      titleY: y + height + 14,
      area: { ...zone, height: height + padding + ZONE_TITLE_PIXELS + 2 },
    };
  });
  const routerX = isNarrow ? client.x + client.width + 18 : area.x + 40;
  const router = { x: routerX, y: area.y + 8, width: size.router, height: HEADER_PIXELS - 16 };
  const tableX = router.x + router.width + (isNarrow ? 14 : 50);
  return {
    kind: "groups",
    client,
    entry: { ...router, facing: { x: 0, y: 1 }, reach: 16 },
    table: { x: tableX, y: area.y, width: right - tableX, height: HEADER_PIXELS },
    seats,
    zones,
    right,
    bottom: y + height + ZONE_TITLE_PIXELS + 2 + LEGEND_PIXELS,
  };
}

/** @param {StoreRecording} recording @param {NodeGroup[]} groups @param {PlanFrame} frame @returns {ClusterPlan} */
export function planSlots({ settings }, groups, { isNarrow, area, client: usual }) {
  const size = isNarrow ? "narrow" : "wide";
  const { corridor, seat: full, padding, gap } = SLOTS[size];
  const rows = groups.reduce((sum, it) => sum + Math.ceil(it.nodes.length / 2), 0);
  const seat = rows > FULL_ROWS_MAX ? { ...full, height: LOW_SEAT_PIXELS } : full;
  const right = area.x + 2 * (seat.width + padding) + corridor;
  // A store that evicts keys is a cache, which has a database beside its client.
  const isCache = settings.eviction === "lru";
  const client = isNarrow && isCache ? { ...usual, x: usual.x + DATABASE.narrow.width + 7 } : usual;
  const database = isNarrow
    ? { x: usual.x, y: client.y + 16, ...DATABASE.narrow }
    : { x: client.x + 10, y: client.y - 28, ...DATABASE.wide };
  const isSparse = groups.every((it) => it.nodes.length === 1);
  let y = area.y + HEADER_PIXELS + (isNarrow ? 6 : 30);
  /** @type {Map<number, StoreSeat>} */
  const seats = new Map();
  const zones = groups.map(({ title, nodes }, zone) => {
    const top = y;
    for (const [at, node] of nodes.entries()) {
      const isLeft = (isSparse ? zone : at) % 2 === 0;
      seats.set(node, {
        x: isLeft ? area.x + padding : right - padding - seat.width,
        y: top + ZONE_TITLE_PIXELS + padding / 3 + Math.floor(at / 2) * (seat.height + gap),
        ...seat,
        facing: { x: isLeft ? 1 : -1, y: 0 },
        reach: corridor * 0.6,
      });
    }
    const height = ZONE_TITLE_PIXELS + (4 * padding) / 3 + Math.ceil(nodes.length / 2) * (seat.height + gap) - gap;
    y += height + gap;
    return { title, nodes, titleY: top + 13, area: { x: area.x, y: top, width: right - area.x, height } };
  });
  const tableX = isNarrow ? client.x + client.width + 8 : area.x;
  const start = isNarrow ? { x: client.x + client.width, y: area.y + 56 } : { x: area.x + 100, y: area.y + 74 };
  return {
    kind: "slots",
    client,
    entry: { ...start, width: 0, height: 0, facing: { x: 1, y: 0 }, reach: (area.x + right) / 2 - start.x + 20 },
    table: { x: tableX, y: area.y, width: right - tableX, height: isNarrow ? 52 : HEADER_PIXELS },
    database: isCache ? database : undefined,
    seats,
    zones,
    right,
    bottom: y - gap,
  };
}
