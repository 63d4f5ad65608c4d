// Decides where everything goes. In a store without leaders, the nodes surround the ring on three sides, one for each zone,
// and the client has the fourth. leader-plan.js has the other stores.
//
//                   [ zone 2 ]   parts      .-------------.
//            parts                          | inside      |
//   client -------->  ( ring )   [ zone 1 ] | one node    |
//            parts                          |             |
//                   [ zone 3 ]   parts      '-------------'
import { around, center } from "../geometry.js";
import { planRaftGroups, planSlots } from "./leader-plan.js";
import { CLIENT } from "./recording.js";

const WIDE = { seat: { width: 132, height: 56 }, client: 124, ring: 92, left: 190, gap: 40, height: 412, margin: 12 };
const NARROW = { seat: { width: 114, height: 54 }, client: 92, ring: 56, left: 12, gap: 16, height: 296, margin: 1 };
const SLIM_SEAT = { width: 84, height: 54 };
const [SEAT_GAP_PIXELS, ZONE_PADDING_PIXELS, ZONE_TITLE_PIXELS, CLIENT_PIXELS] = [10, 6, 16, 62];
/** The room for the parts that act between nodes, above and below the zone on the right. */
const CORNER = { width: 180, height: 112 };
const INSIDE = { width: 240, height: 388 };
const NARROW_INSIDE = { x: 4, y: 4, width: 372, height: 344 };
/** Where a store with leaders has its cluster. A wide picture has the parts to the left of it. */
const LEADER_AREA = { narrow: { x: 2, y: 1, width: 374 }, wide: { x: 330, y: 28, width: 446 } };
const SIDES = 3;
const NO_GROUP = { title: "", nodes: [] };

/**
 * Divides the nodes into their zones or regions, or else into `count` groups without a title.
 * @param {StoreRecording} recording @param {boolean} showsZones @param {number} count @param {number} groupsMax
 */
function groupNodes({ zones, settings }, showsZones, count, groupsMax) {
  const regions = Number(settings.regions) || 1;
  // The simulator deals the zones out to the regions in turn.
  const siteOf = (/** @type {number} */ node) =>
    regions > 1 ? `Region ${(((zones.get(node) ?? 1) - 1) % regions) + 1}` : `Zone ${zones.get(node)}`;
  const nodes = [...zones.keys()].sort((a, b) => a - b);
  const sites = showsZones || regions > 1 ? [...new Set(nodes.map(siteOf))].sort() : [];
  const groups =
    sites.length > 1 && sites.length <= groupsMax
      ? sites.map((title) => ({ title, nodes: nodes.filter((it) => siteOf(it) === title) }))
      : nodes.slice(0, count).map((_, side) => ({ title: "", nodes: nodes.filter((_, at) => at % count === side) }));
  return { groups, siteOf: sites.length > groupsMax ? siteOf : undefined };
}

/** @param {StoreRecording} recording @param {NodeGroup[]} groups @param {boolean} isNarrow @param {number} left */
function planRing(recording, groups, isNarrow, left) {
  const { ring, margin, ...size } = isNarrow ? NARROW : WIDE;
  // The first group gets the next node, and a column can grow without making the picture wider.
  const sides =
    groups.length === 2 ? [groups[0], NO_GROUP, groups[1]] : [groups[1] ?? NO_GROUP, groups[0], groups[2] ?? NO_GROUP];
  const seat = isNarrow && sides[0].nodes.length > 2 ? SLIM_SEAT : size.seat;
  const span = (/** @type {number} */ count, /** @type {number} */ each) =>
    count * (each + SEAT_GAP_PIXELS) - SEAT_GAP_PIXELS;
  const isAlone = recording.zones.size === 1;
  const rowWidth = span(Math.max(2, sides[0].nodes.length, sides[2].nodes.length), seat.width);
  const edge = margin + ZONE_PADDING_PIXELS + ZONE_TITLE_PIXELS;
  const corner = isNarrow ? edge : CORNER.height;
  const column = span(sides[1].nodes.length, seat.height) + 2 * (corner + ZONE_TITLE_PIXELS);
  const height = isAlone && isNarrow ? seat.height + 54 : Math.max(size.height, column);
  const middle = { x: Math.max(left + size.left + ring, rowWidth / 2 + (isNarrow ? 8 : left + 164)), y: height / 2 };
  // A narrow picture's rows start at its left edge, which leaves the whole height to the column.
  const rowMiddle = isNarrow ? rowWidth / 2 + 7 : middle.x;
  const right = isAlone && !isNarrow ? middle.x - 40 : rowMiddle + rowWidth / 2 + size.gap;

  const client = clientAt(middle.y - CLIENT_PIXELS / 2, isNarrow);
  /** @type {Map<number, StoreSeat>} */
  const seats = new Map([[CLIENT, client]]);
  const zones = sides.map(({ title, nodes }, side) => {
    const own = nodes.map((node, at) => {
      const along = (/** @type {number} */ each) => at * (each + SEAT_GAP_PIXELS) - span(nodes.length, each) / 2;
      const place = [
        { x: rowMiddle + along(seat.width), y: edge, facing: { x: 0, y: 1 } },
        { x: right, y: middle.y + along(seat.height), facing: { x: -1, y: 0 } },
        { x: rowMiddle + along(seat.width), y: height - edge - seat.height, facing: { x: 0, y: -1 } },
      ][side];
      // In a narrow picture, the client is between the rows, so their messages bend around it.
      seats.set(node, { ...place, ...seat, bendMinX: isNarrow ? middle.x - ring + 4 : 0 });
      return { ...place, ...seat };
    });
    const area = around(own, ZONE_PADDING_PIXELS);
    const y = side === 2 ? area.y : area.y - ZONE_TITLE_PIXELS;
    const titleY = side === 2 ? y + area.height + 10 : y + 15;
    return { title, nodes, titleY, area: { ...area, y, height: area.height + ZONE_TITLE_PIXELS } };
  });
  const inside = insideAt(right + CORNER.width + (isAlone ? 40 : 0), height, isNarrow);
  if (isAlone && !isNarrow) inside.width += 100;
  const width = isNarrow ? right + seat.width + 7 : inside.x + inside.width + 14;
  return { kind: /** @type {const} */ ("ring"), width, height, right, middle, client, seats, zones, inside };
}

/** @param {StoreRecording} recording @param {NodeGroup[]} groups @param {boolean} isNarrow */
function planLeaders(recording, groups, isNarrow) {
  const area = LEADER_AREA[isNarrow ? "narrow" : "wide"];
  const client = clientAt(isNarrow ? area.y : (WIDE.height - CLIENT_PIXELS) / 2, isNarrow);
  const planCluster = recording.settings.mode === "raft" ? planRaftGroups : planSlots;
  const { bottom, ...cluster } = planCluster(recording, groups, { isNarrow, area, client });
  const height = isNarrow ? bottom + 1 : Math.max(WIDE.height, bottom + 8);
  const inside = insideAt(cluster.right + 14, height, isNarrow);
  const absent = { ...NO_GROUP, titleY: 0, area: around([]) };
  return {
    ...cluster,
    width: isNarrow ? cluster.right + 2 : inside.x + inside.width + 14,
    height,
    middle: { x: (area.x + cluster.right) / 2, y: center(cluster.client).y },
    seats: new Map([[CLIENT, cluster.entry], ...cluster.seats]),
    zones: [...cluster.zones, absent],
    inside,
  };
}

/** @param {number} y @param {boolean} isNarrow @returns {StoreSeat} */
const clientAt = (y, isNarrow) => ({
  x: 2,
  y,
  width: (isNarrow ? NARROW : WIDE).client,
  height: CLIENT_PIXELS,
  facing: { x: 1, y: 0 },
});

/** @param {number} x @param {number} height The picture's height. @param {boolean} isNarrow */
const insideAt = (x, height, isNarrow) =>
  isNarrow ? NARROW_INSIDE : { x, y: (height - INSIDE.height) / 2, ...INSIDE };

/**
 * The plan depends only on the cluster, so a node stays in its place whatever happens to it.
 * @param {StoreRecording} recording @param {boolean} isNarrow Whether the inside of a node is a separate picture.
 * @param {boolean} showsZones
 */
export function planPicture(recording, isNarrow, showsZones) {
  const { client, ring } = isNarrow ? NARROW : WIDE;
  const [isAlone, left] = [recording.zones.size === 1, client + (isNarrow ? 16 : 28)];
  const mode = isAlone ? "" : recording.settings.mode;
  const hasLeaders = mode === "raft" || mode === "primary";
  const { groups, siteOf } = groupNodes(
    recording,
    showsZones,
    mode === "raft" ? 1 : SIDES,
    hasLeaders ? Infinity : SIDES,
  );
  const cluster = hasLeaders ? planLeaders(recording, groups, isNarrow) : planRing(recording, groups, isNarrow, left);
  return { ...cluster, isNarrow, isAlone, showsZones, left, ring, siteOf };
}

/** Returns the curve from one seat to another, through the space between the zones. @param {StoreSeat} from @param {StoreSeat} to @returns {BoardCurve} */
export function curveOf(from, to) {
  const port = (/** @type {StoreSeat} */ { x, y, width, height, facing }, reach = 2) => ({
    x: x + width / 2 + facing.x * (width / 2 + reach),
    y: y + height / 2 + facing.y * (height / 2 + reach),
  });
  const bend = (/** @type {StoreSeat} */ seat) => {
    const { x, y } = port(seat, seat.reach ?? 48);
    return { x: Math.max(x, seat.bendMinX ?? x), y };
  };
  return [port(from), bend(from), bend(to), port(to)];
}
