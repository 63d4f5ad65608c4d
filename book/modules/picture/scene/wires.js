// Routes messages so that no wire crosses a card. In a step, two seats share one wire, which shows their latest message.
import { drawn } from "../../core/elements.js";
import { CLIENT, centerOf } from "./cast.js";
import { arrowhead, box, chip, chipArea, grown, line, mark, overlap, valuesChip, WIDTH } from "./shapes.js";

/** How far a lost message gets. */
const LOST_AT = 0.62;
/** The places along a wire that its chip tries, in order. */
const CHIP_PLACES = [0.5, 0.4, 0.6, 0.3, 0.7, 0.22, 0.78];
const SEGMENTS = 24;

/** The mechanism behind each kind of background message. @type {Partial<Record<WirePurpose, string>>} */
const MECHANISMS = {
  handoff: "hint",
  repair: "read repair",
  sync: "anti-entropy",
  log: "copy",
  copy: "copy",
  gossip: "gossip",
};

/**
 * @typedef {object} Route
 * @property {SceneWire} wire
 * @property {string} pair
 * @property {number} round The messages of one round travel at the same time.
 * @property {(along: number) => number[]} pointAt
 * @property {{ along: number, content: Chip }} [rest] Where its chip stays, if there is room.
 */

/** Returns the control points of the curve between two seats. @param {Seat} a @param {Seat} b */
function curveBetween(a, b) {
  const [fromX, toX, way] = [centerOf(a), centerOf(b), Math.sign(centerOf(b) - centerOf(a))];
  const isFar = Math.abs(toX - fromX) > 1.5 * a.width;
  if (a.isAcross && b.isAcross) {
    const [start, end, y] = [fromX + way * (a.width / 2 + 2), toX - way * (b.width / 2 + 2), a.y + 22];
    return [start, y, (2 * start + end) / 3, y, (start + 2 * end) / 3, y, end, y];
  }
  if (a.isTop === b.isTop) {
    const edge = (/** @type {typeof a} */ seat) => (seat.isTop ? seat.y + seat.height + 2 : seat.y - 2);
    const [inset, rise] = isFar ? [6, 66] : [a.width / 4, 34];
    const [start, end, bend] = [fromX + way * inset, toX - way * inset, edge(a) + (a.isTop ? rise * 0.6 : -rise)];
    return [start, edge(a), start + way * 10, bend, end - way * 10, bend, end, edge(b)];
  }
  const [upper, lower] = a.isTop ? [a, b] : [b, a];
  const [side, bottom, top] = [
    Math.sign(Math.trunc((centerOf(lower) - centerOf(upper)) / 40)),
    upper.y + upper.height + 2,
    lower.y - 2,
  ];
  const [start, port] = [centerOf(upper) + side * 22, centerOf(lower) + (side * lower.width) / 4.4];
  const middle = upper.y + upper.height / 2;
  // A client that has the top row to itself can use its sides, which leaves the space below it to the replicas' wires.
  const points =
    side !== 0 &&
    upper.nodes.length === 0 &&
    upper.width > 120 &&
    Math.abs(port - centerOf(upper)) > upper.width / 2 + 20
      ? [
          [centerOf(upper) + side * (upper.width / 2 + 2), middle],
          [port - side * 10, middle],
          [port, middle + 30],
          [port, top],
        ]
      : [
          [start, bottom],
          [start, bottom + 0.55 * (top - bottom)],
          [port - side * 0.38 * lower.width, top - 0.55 * (top - bottom)],
          [port - side * 0.38 * lower.width, top],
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
  if (purpose === "confirm") return [{ text: "still leader?", tone: "work" }];
  if (values.length === 0) return [{ text: mechanism ?? "get", tone: "work" }];
  const value = valuesChip(values);
  return [
    { ...value, isMail, tag: mechanism && purpose !== "hint" ? `(${mechanism})` : value.tag },
    { ...value, isMail, tag: "" },
    { ...value, tag: "" },
  ];
}

/** Returns the routes that aren't replaced by a later one between the same seats. @param {Route[]} routes */
const latestOf = (routes) => routes.filter((route) => route === routes.findLast((it) => it.pair === route.pair));

/** @param {ShownFrame} frame @param {Cast} cast @param {number} chipsMax @returns {Route[]} */
export function routesOf({ wires, requests }, cast, chipsMax) {
  /** @type {Route[]} */
  const routes = [];
  for (const wire of wires) {
    const client = requests.find((it) => it.id === wire.request)?.client;
    const [from, to] = [wire.from, wire.to].map((it) => cast.seatOf(it, client));
    if (!from || !to || from === to || cast.lens === "ring") continue;
    // Messages that are lost in one direction share the shortest wire.
    const isBetween = (x = from.x) => (x - from.x) * (to.x - x) > 0;
    if (wire.is_lost && wires.some((it) => it.is_lost && it.from === wire.from && isBetween(cast.seatOf(it.to)?.x)))
      continue;
    const current = routes.filter((it) => it.round >= 0);
    const [previous, cause] = [current.at(-1), current.findLast((it) => it.wire.to === wire.from && !it.wire.is_lost)];
    const isAlike = previous?.wire.purpose === wire.purpose;
    const round = Math.max((cause?.round ?? -1) + 1, previous ? previous.round + (isAlike ? 0 : 1) : 0);
    const pair = `${[from.name, to.name].sort()}`;
    routes.push({ wire, round: wire.is_earlier ? -1 : round, pair, pointAt: along(curveBetween(from, to)) });
  }

  // The background work is what a step is about, so it keeps its wire and gets a chip first.
  const isWork = (/** @type {Route} */ { wire }) => !!MECHANISMS[wire.purpose] && wire.purpose !== "gossip";
  const shown = routes.filter(
    (route) => isWork(route) || !routes.some((it) => isWork(it) && it.round < 0 && it.pair === route.pair),
  );
  const kept = latestOf(shown).sort((a, b) => Number(isWork(b)) - Number(isWork(a)));
  /** @type {Area[]} */
  const taken = [...cast.seats, ...cast.clients];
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
  return shown;
}

/** Draws the messages at a time, which counts in rounds. @param {Route[]} routes @param {number} time */
export function drawWires(routes, time) {
  const drawings = latestOf(routes.filter((it) => it.round < time)).map(({ wire, round, pointAt, rest }) => {
    const progress = Math.min(1, time - round);
    const end = progress * (wire.is_lost ? LOST_AT : 1);
    const points = Array.from({ length: SEGMENTS + 1 }, (_, at) => pointAt((end * at) / SEGMENTS));
    const style = MECHANISMS[wire.purpose] ? "background" : wire.purpose === "reply" ? "reply" : "request";
    const [tone, [x, y]] = [wire.is_lost && progress === 1 ? "broken" : "work", points[SEGMENTS]];
    const tip = tone === "broken" ? mark(x, y, false) : arrowhead(points[SEGMENTS - 1], [x, y], tone);
    const path = line(`M${points.slice(0, -1).join("L")}`, `scene-wire is-${tone} is-${style}`);
    const [chipX, chipY] = pointAt((rest?.along ?? 0) * progress);
    return [drawn("g", {}, path, tip), rest ? chip(chipX, chipY, rest.content) : ""];
  });
  return [...drawings.map((it) => it[0]), ...drawings.map((it) => it[1])];
}

/** Draws the single links that are cut, and those whose delay a lab is about. @param {ShownFrame} frame @param {Cast} cast */
export function drawLinks({ nodes, links = [] }, cast) {
  const cuts = nodes.flatMap(({ node, cut_from }) => cut_from.map((to) => ({ from: node, to, label: "" })));
  return [...links, ...cuts].flatMap(({ from, to, label }) => {
    const [a, b] = [from, to].map((it) => cast.seatOf(it));
    const isMutual = cuts.some((it) => it.from === to && it.to === from);
    if (!a || !b || a === b || cast.hasOwnCards || (!label && isMutual && from > to)) return [];
    const pointAt = along(curveBetween(a, b));
    const points = Array.from({ length: SEGMENTS + 1 }, (_, at) => pointAt(at / SEGMENTS));
    const [x, y] = pointAt(0.5);
    if (label) return [line(`M${points.join("L")}`, "is-faint"), chip(x, y, { text: label, tone: "plain" })];
    const tip = isMutual ? "" : arrowhead(points[SEGMENTS - 1], points[SEGMENTS], "broken");
    return [line(`M${points.join("L")}`, "scene-wire is-reply is-broken"), tip, mark(x, y, false)];
  });
}

/** Draws a recording's messages. Each stays in the page while it travels, so that it can be pressed. */
export function createFlights() {
  const [trails, tokens] = [drawn("g", { class: "scene-wires" }), drawn("g", {})];
  /** @type {Map<object, { token: SVGElement, target: SVGElement, face: SVGElement }>} */
  const travelers = new Map();

  /** @param {Flight} flight @param {Cast} cast */
  const travelerOf = ({ id, label, from, to, onPress }, { nameOf }) => {
    const ends = [from, to].map((it) => (it === CLIENT ? "client" : nameOf(it))).join(" to ");
    const [target, face] = [box({ x: -14, y: -14, width: 28, height: 28 }, 14, "scene-target"), drawn("g", {})];
    const button = onPress ? { role: "button", tabindex: 0, "aria-label": `${label}, ${ends}` } : {};
    const token = drawn("g", { class: "scene-message", ...button }, face, target);
    token.onclick = () => onPress?.();
    token.onkeydown = ({ key }) => void (key === "Enter" && onPress?.());
    travelers.set(id, { token: tokens.appendChild(token), target, face });
    return { token, target, face };
  };

  return {
    layer: drawn("g", {}, trails, tokens),
    /** @param {Flight[]} flights @param {Cast} cast @param {number} chipsMax */
    show(flights, cast, chipsMax) {
      const routed = flights.flatMap((flight) => {
        const [from, to] = [flight.from, flight.to].map((it) => cast.seatOf(it));
        return from && to && from !== to ? { flight, pointAt: along(curveBetween(from, to)) } : [];
      });
      for (const [id, { token }] of travelers) {
        if (routed.some((it) => it.flight.id === id)) continue;
        token.remove();
        travelers.delete(id);
      }
      /** @type {Area[]} */
      const taken = [...cast.seats, ...cast.clients];
      const links = [...(trails.ownerSVGElement?.querySelectorAll(".scene-cuts .scene-chip > rect") ?? [])];
      for (const it of links) {
        const [x, y, width, height] = ["x", "y", "width", "height"].map((name) => Number(it.getAttribute(name)));
        taken.push({ x, y, width, height });
      }
      let chips = 0;
      const lines = routed.flatMap(({ flight, pointAt }) => {
        const { label, gone, style, isBad, isLost, id } = flight;
        const [tone, [x, y]] = [isBad || isLost ? "broken" : "work", pointAt(gone)];
        const content = { text: label, tone, widthMax: 104 };
        // A label trails its message, so that it covers no card.
        const place = [gone, ...CHIP_PLACES.filter((it) => Math.abs(it - gone) < 0.5)].map(pointAt).find(([x, y]) => {
          const area = chipArea(x, y, content);
          return area.x >= 0 && area.x + area.width <= WIDTH && !taken.some((it) => overlap(area, it));
        });
        const [chipX, chipY] = place ?? [x, y];
        const hasChip = !!place && style !== "pulse" && !isLost && chips < chipsMax;
        if (hasChip) taken.push(chipArea(chipX, chipY, content));
        chips += Number(hasChip);
        const { token, face } = travelers.get(id) ?? travelerOf(flight, cast);
        token.setAttribute("transform", hasChip ? `translate(${chipX} ${chipY})` : `translate(${x} ${y})`);
        token.classList.toggle("is-lost", isLost);
        const dot = drawn("circle", { class: `scene-fill is-${tone}`, r: style === "pulse" ? 3 : 5 });
        face.replaceChildren(isLost ? mark(0, 0, false) : hasChip ? chip(0, 0, content) : dot);
        if (style === "pulse") return [];
        const points = Array.from({ length: SEGMENTS + 1 }, (_, at) => pointAt((Math.max(gone, 0.02) * at) / SEGMENTS));
        const head = hasChip ? arrowhead(points[SEGMENTS - 1], points[SEGMENTS], tone) : "";
        return [line(`M${points.join("L")}`, `scene-wire is-${tone} is-${style}`), head];
      });
      trails.replaceChildren(...lines);
    },
  };
}
