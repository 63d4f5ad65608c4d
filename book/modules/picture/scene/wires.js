// Routes a step's messages. Two seats share one wire, which shows their latest message, and no wire crosses a card.
import { drawn } from "../../core/elements.js";
import { centerOf } from "./cast.js";
import { arrowhead, chip, chipArea, grown, line, mark, overlap, valuesChip, WIDTH } from "./shapes.js";

/** How far a lost message gets. */
const LOST_AT = 0.62;
/** The places along a wire that its chip tries, in order. */
const CHIP_PLACES = [0.5, 0.4, 0.6, 0.3, 0.7, 0.22, 0.78];
const SEGMENTS = 24;

/** The mechanism behind each kind of background message. @type {Partial<Record<WirePurpose, string>>} */
const MECHANISMS = { handoff: "hint", repair: "read repair", sync: "anti-entropy", log: "log", copy: "copy" };

/**
 * @typedef {object} Route
 * @property {SceneWire} wire
 * @property {string} pair
 * @property {number} round The messages of one round travel at the same time.
 * @property {(along: number) => number[]} pointAt
 * @property {{ along: number, content: import("./shapes.js").Chip }} [rest] Where its chip stays, if there is room.
 */

/** Returns the control points of the curve between two seats. @param {import("./cast.js").Seat} a @param {import("./cast.js").Seat} b */
function curveBetween(a, b) {
  const [fromX, toX, way] = [centerOf(a), centerOf(b), Math.sign(b.column - a.column)];
  const isFar = Math.abs(b.column - a.column) > 1;
  if (a.isTop === b.isTop) {
    const edge = (/** @type {typeof a} */ seat) => (seat.isTop ? seat.y + seat.height + 2 : seat.y - 2);
    const [inset, rise] = isFar ? [6, 66] : [28, 34];
    const [start, end, bend] = [fromX + way * inset, toX - way * inset, edge(a) + (a.isTop ? rise * 0.6 : -rise)];
    return [start, edge(a), start + way * 10, bend, end - way * 10, bend, end, edge(b)];
  }
  const [upper, lower] = a.isTop ? [a, b] : [b, a];
  const [side, bottom, top] = [Math.sign(lower.column - upper.column), upper.y + upper.height + 2, lower.y - 2];
  const [start, port] = [centerOf(upper) + side * 22, centerOf(lower) + side * 24];
  const middle = upper.y + upper.height / 2;
  // A client that has the top row to itself can use its sides, which leaves the space below it to the replicas' wires.
  const points =
    side !== 0 && upper.width > lower.width
      ? [
          [centerOf(upper) + side * (upper.width / 2 + 2), middle],
          [port - side * 10, middle],
          [port, middle + 30],
          [port, top],
        ]
      : [
          [start, bottom],
          [start, bottom + 34],
          [side ? port - side * 40 : port, top - 34],
          [side ? port - side * 40 : port, top],
        ];
  return (a.isTop ? points : points.reverse()).flat();
}

/** @param {number[]} curve @returns {Route["pointAt"]} */
const along = (curve) => (t) =>
  [0, 1].map(
    (axis) =>
      (1 - t) ** 3 * curve[axis] +
      3 * (1 - t) ** 2 * t * curve[2 + axis] +
      3 * (1 - t) * t ** 2 * curve[4 + axis] +
      t ** 3 * curve[6 + axis],
  );

/** Returns the chips that could label a message, with the most informative first. @param {SceneWire} wire */
function chipsOf({ purpose, values }) {
  const [mechanism, isMail] = [MECHANISMS[purpose], purpose === "hint" || purpose === "handoff"];
  if (values.length === 0) return [{ text: mechanism ?? "get", tone: "work" }];
  const value = valuesChip(values);
  return [
    { ...value, isMail, tag: mechanism && !isMail ? `(${mechanism})` : value.tag },
    { ...value, tag: "" },
  ];
}

/** Returns the routes that aren't replaced by a later one between the same seats. @param {Route[]} routes */
const latestOf = (routes) => routes.filter((route) => route === routes.findLast((it) => it.pair === route.pair));

/** @param {SceneFrame} frame @param {import("./cast.js").Cast} cast @param {number} chipsMax @returns {Route[]} */
export function routesOf({ wires }, { seats }, chipsMax) {
  /** @type {Route[]} */
  const routes = [];
  for (const wire of wires) {
    const [from, to, previous] = [seats.get(wire.from), seats.get(wire.to), routes.at(-1)];
    if (!from || !to) continue;
    // Messages that are lost in one direction share the shortest wire.
    const isBetween = (column = from.column) => (column - from.column) * (to.column - column) > 0;
    if (wire.is_lost && wires.some((it) => it.is_lost && it.from === wire.from && isBetween(seats.get(it.to)?.column)))
      continue;
    const cause = routes.findLast((it) => it.wire.to === wire.from && !it.wire.is_lost);
    const isAlike = previous?.wire.purpose === wire.purpose;
    const round = Math.max((cause?.round ?? -1) + 1, previous ? previous.round + (isAlike ? 0 : 1) : 0);
    routes.push({ wire, round, pair: `${[wire.from, wire.to].sort()}`, pointAt: along(curveBetween(from, to)) });
  }

  const kept = latestOf(routes);
  /** @type {import("./shapes.js").Area[]} */
  const taken = [...seats.values()];
  for (const { pointAt, wire } of kept) {
    const [x, y] = pointAt(wire.is_lost ? LOST_AT : 1);
    taken.push(grown({ x, y, width: 0, height: 0 }, 8));
  }
  for (const route of kept.filter((it) => !it.wire.is_lost).slice(0, chipsMax)) {
    const choices = chipsOf(route.wire).flatMap((content) => CHIP_PLACES.map((along) => ({ along, content })));
    route.rest = choices.find(({ along, content }) => {
      const [x, y] = route.pointAt(along);
      const area = chipArea(x, y, content);
      const isFree = area.x >= 0 && area.x + area.width <= WIDTH && !taken.some((it) => overlap(area, it));
      if (isFree) taken.push(grown(area, 1));
      return isFree;
    });
  }
  return routes;
}

/** Draws the messages at a time, which counts in rounds. @param {Route[]} routes @param {number} time */
export function drawWires(routes, time) {
  const drawings = latestOf(routes.filter((it) => it.round < time)).map(({ wire, round, pointAt, rest }) => {
    const progress = Math.min(1, time - round);
    const end = progress * (wire.is_lost ? LOST_AT : 1);
    const points = Array.from({ length: SEGMENTS + 1 }, (_, at) => pointAt((end * at) / SEGMENTS));
    const style = MECHANISMS[wire.purpose] ? "background" : wire.purpose;
    const [tone, [x, y]] = [wire.is_lost && progress === 1 ? "broken" : "work", points[SEGMENTS]];
    const tip = tone === "broken" ? mark(x, y, false) : arrowhead(points[SEGMENTS - 1], [x, y], tone);
    const path = line(`M${points.slice(0, -1).join("L")}`, `scene-wire is-${tone} is-${style}`);
    const carried = rest ?? (progress < 1 ? { along: end / progress, content: chipsOf(wire)[0] } : undefined);
    const [chipX, chipY] = pointAt((carried?.along ?? 0) * progress);
    return [drawn("g", {}, path, tip), carried ? chip(chipX, chipY, carried.content) : ""];
  });
  return [...drawings.map((it) => it[0]), ...drawings.map((it) => it[1])];
}
