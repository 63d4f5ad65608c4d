// Draws the client, the nodes in their zones, the broken links, and the parts that act outside a node.
import { drawn } from "../../core/elements.js";
import { percent } from "../../whiteboard/format.js";
import { around, center, pathData, pointOn } from "../../whiteboard/geometry.js";
import { pill, widthOf, wrap } from "../../whiteboard/text.js";
import { words } from "../narrator/words.js";
import { POSITIONS } from "../ring.js";
import { drawClient, drawClientBadge, drawRoute } from "./draw-client.js";
import { drawPartitions, slotsOf } from "./draw-partitions.js";
import { drawRing, rangesOf } from "./draw-ring.js";
import { fitted } from "./fitted.js";
import { curveOf } from "./floor-plan.js";
import { ALL_PARTS, badgeAt, CHIP_PITCH_PIXELS, drawBadge, drawChips, label, tintOf } from "./marks.js";
import { movable } from "./placement.js";

/** A node with this many times the average share of the ring is marked. */
const OVERLOAD_FACTOR = 2;
/** In these runs, a node's number of keys matters more than its slots. */
const STORED_REQUIREMENTS = ["disk", "room", "expiry"];
/** A lower box has no third line. */
const FOOTED_SEAT_PIXELS_MIN = 50;
/** The room for a badge below a zone, and for a zone's title. */
const [BADGE_PIXELS, TITLE_PIXELS] = [16, 13];
/** The width of a narrow picture's corner, which fits the longest part or badge. */
const CORNER_PIXELS = 160;
const PLACE_TITLES = { ring: "Placing the keys", request: "On each request", replicas: "Between the nodes" };

/** Says what a node has of the key that the picture follows. @param {StoreDrawing} drawing @param {NodeLook} look */
export function holdingOf({ recording: { keyName, settings }, sight }, look) {
  const { value, hasLostMemory, isReplica, storage, awaited, logged } = look;
  if (storage?.status === "wiped" && settings.wal !== "off") return "disk lost";
  if (logged && !value) return `log: ${logged}`;
  if (awaited && !value) return `write ${awaited}`;
  if (value) return `${keyName} = ${value}`;
  if (hasLostMemory) return "memory lost";
  return isReplica && sight.home ? `no ${keyName}` : "";
}

/** Returns a node's share of the keys' positions, if the step shows that instead of a count. @param {StoreDrawing} drawing @param {number} node */
function shareOf(drawing, node) {
  const { step, sight, plan, isPartitioned } = drawing;
  // The few stored keys would make even a balanced ring look uneven.
  const replacesCount =
    !step.isChapter && !step.hidesCounts && isPartitioned && !plan.isAlone && sight.layout.tokens.length > 0;
  const arcs = replacesCount || step.requirement === "balance" ? rangesOf(drawing) : [];
  return arcs.reduce((sum, it) => sum + (it.node === node ? it.length : 0), 0) / POSITIONS;
}

/** Returns the texts of a node's box. @param {StoreDrawing} drawing @param {NodeLook} look */
function describeSeat(drawing, look) {
  const { plan, step, nameOf } = drawing;
  const { node, value, isBehind, hints, keyCount, awaited, logged } = look;
  const share = shareOf(drawing, node);
  const isMeasured = step.requirement === "balance" && share > 0;
  const hintCount = hints.reduce((sum, it) => sum + it[1], 0);
  // Each retry of a write leaves its own hint, so a larger count wouldn't match the writes in the story.
  const hintNote = look.hasExpiredHints
    ? "hints expired"
    : hintCount > 0 && `${hintCount === 1 ? "1 hint" : "hints"} for ${hints.map((it) => nameOf(it[0])).join(", ")}`;
  // The captions of these runs are about all possible keys, which the few stored ones would contradict.
  const showsCount = keyCount !== undefined && !step.hidesCounts && !["scale", "join"].includes(step.requirement ?? "");
  const count = showsCount ? words.counted(keyCount, "key") : "";
  const amount = isMeasured
    ? `of the ${plan.kind === "ring" ? "ring" : "keys"}`
    : share > 0
      ? `${Math.round(100 * share)}% of ring`
      : plan.kind === "ring" || step.isChapter
        ? count
        : "";
  const slots =
    plan.kind === "slots" &&
    !isMeasured &&
    !STORED_REQUIREMENTS.includes(step.requirement ?? "") &&
    slotsOf(drawing, node);
  const usual = [plan.siteOf?.(node), slots || amount].filter(Boolean).join(" · ");
  return {
    role: look.role,
    holding: isMeasured ? percent(share) : holdingOf(drawing, look),
    note: value && logged ? `log: ${logged}` : value && awaited ? `update ${awaited}` : usual,
    warning: hintNote || (isBehind ? (value || logged ? "stale" : "missing") : ""),
    isOverloaded: isMeasured && share * drawing.sight.nodes.length > OVERLOAD_FACTOR,
  };
}

/** @param {ReturnType<typeof describeSeat>} texts @param {NodeLook} look @param {string} name @param {BoardRect} seat */
function drawBoxText({ role, holding, note, warning }, { value, hints }, name, { width, height }) {
  // Siblings that don't fit on one line take the note's place.
  const room = width - 14 - (warning ? widthOf(warning) + 4 : 0);
  const hasFooter = height >= FOOTED_SEAT_PIXELS_MIN;
  const valueRoom = hasFooter ? width - 14 : room;
  const shown = value && widthOf(holding) > valueRoom ? value : holding;
  const [first, second] = hasFooter && !warning ? wrap(shown, width - 12, 2) : [shown];
  const keepsNote = hasFooter && !second && hints.length === 0 && (!warning || widthOf(note) <= room);
  const nameWidth = Math.min(widthOf(name) + 2, Math.max(20, width - 28 - widthOf(role)));
  return [
    drawn("circle", { class: "os-dot", cx: 13, cy: 13, r: 5 }),
    fitted(name, 22, 17, "os-bold is-start", nameWidth),
    fitted(role, width - 7, 17, "os-note os-role is-end", width - 35 - nameWidth),
    fitted(valueRoom > 0 ? first : "", 8, 33, "os-value is-start", valueRoom + 2),
    second ? label(second, 8, height - 7, "os-value is-start") : "",
    keepsNote ? fitted(note, 8, height - 7, "os-note is-start", room) : "",
    fitted(warning, width - 7, hasFooter ? height - 7 : 33, "os-note is-end is-warning", width - 14),
  ];
}

/** A node with Raft groups is a narrow column, which has three lines under its name. @param {ReturnType<typeof describeSeat>} texts @param {NodeLook} look @param {string} name @param {BoardRect} seat */
function drawColumnText({ role, holding, note, warning }, { value, awaited, logged }, name, { width }) {
  const room = width - 4;
  /** Breaks a phrase after its first half. @param {string} text @param {string} className @param {number} linesMax */
  const linesOf = (text, className, linesMax) => {
    const words = text.split(" ");
    const half =
      linesMax > 1 && words.length > 1 && widthOf(text) > room + 8 ? Math.ceil(words.length / 2) : words.length;
    return [words.slice(0, half), words.slice(half)]
      .map((it) => ({ text: it.join(" "), className }))
      .filter((it) => it.text);
  };
  const remark = warning || (value && awaited && !logged && widthOf(note) > width ? "updating" : note);
  const roles = linesOf(role, "os-note os-role", warning ? 1 : 2);
  const lines = [
    ...(roles.length > 0 ? roles : [{ text: "", className: "" }]),
    ...linesOf(value && widthOf(holding) > room - 4 ? value : holding, "os-value", warning || roles.length > 1 ? 1 : 2),
    ...linesOf(remark, `os-note${warning ? " is-warning" : ""}`, 1),
  ];
  return [
    fitted(name, width / 2, 15, "os-bold", room),
    ...lines.slice(0, 3).map(({ text, className }, row) => fitted(text, width / 2, 28.5 + 14 * row, className, room)),
  ];
}

/** @param {StoreDrawing} drawing @param {NodeLook} look */
function drawSeat(drawing, look) {
  const { plan, chosen, nameOf } = drawing;
  const { node, state } = look;
  const seat = plan.seats.get(node) ?? plan.client;
  const { x, y, width, height } = seat;
  const texts = describeSeat(drawing, look);
  const site = plan.zones.find((it) => it.nodes.includes(node))?.title;
  const drawText = plan.kind === "groups" ? drawColumnText : drawBoxText;
  return drawn(
    "g",
    {
      class: `os-seat tint-${tintOf(node)}${look.isBehind || texts.isOverloaded ? " is-behind" : ""}`,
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
    ...drawText(texts, look, nameOf(node), seat),
  );
}

/** Shows what a store without partitioning can't do, which no message or value would. @param {StoreDrawing} drawing */
function drawLimit({ step, isPartitioned, plan, sight }) {
  if (!step.isWrong || isPartitioned || (step.requirement !== "scale" && step.requirement !== "join")) return [];
  const badges = sight.nodes.map(({ node, isFull }) =>
    drawNodeBadge(plan, { text: isFull ? "full" : "gets every key", tone: "bad" }, [
      plan.seats.get(node) ?? plan.client,
    ]),
  );
  const { x, y } =
    plan.kind !== "ring"
      ? { x: center(plan.table).x, y: plan.table.y + 37 }
      : plan.isAlone && !plan.isNarrow
        ? { x: plan.right + 66, y: plan.middle.y + 104 }
        : plan.middle;
  const spare = drawn(
    "g",
    { transform: `translate(${x} ${y})` },
    drawn("rect", { class: "os-section is-spare", x: -60, y: -36, width: 120, height: 60, rx: 9 }),
    label(step.requirement === "join" ? "New machine" : "Other machines", 0, -10, "os-bold"),
    label("no keys", 0, 8, "is-bad"),
  );
  return [spare, ...badges];
}

/** Draws a remark on the edge of some nodes, if possible on the side where no messages are.
 * @param {StorePlan} plan @param {Pick<StepBadge, "text" | "tone">} badge @param {StoreSeat[]} seats */
function drawNodeBadge(plan, badge, seats) {
  const box = around(seats);
  // A centered badge leaves room for the zone's title, which is on the same line.
  if (plan.kind === "groups") return drawBadge(badge, box, ["below", "above", "right", "left"], "middle");
  // Below a row of slots, a badge would look like that of the next row.
  if (plan.kind === "slots") return drawBadge(badge, box, ["above", "right", "left"]);
  const isBelow = center(box).y >= plan.middle.y;
  return drawBadge(badge, box, isBelow ? ["below", "above", "right", "left"] : ["above", "below", "right", "left"]);
}

/** @param {StoreDrawing} drawing */
const drawNodeBadges = (drawing) =>
  drawing.sight.nodes.flatMap(({ node }) => {
    const [badge, seat] = [badgeAt(drawing, `n${node}`), drawing.plan.seats.get(node)];
    return badge && seat ? drawNodeBadge(drawing.plan, badge, [seat]) : [];
  });

/** Draws a zone's title. To make way for a badge, it moves to the other end of its line, or else outside the zone.
 * @param {Omit<StorePlan["zones"][number], "nodes">} zone */
function drawZoneTitle({ title, titleY, area }) {
  const [width, height] = [Math.min(widthOf(title), area.width - 6), TITLE_PIXELS];
  const inset = Math.min(10, (area.width - width) / 2);
  const outside = [area.y - height - 2, area.y + area.height + 2];
  const ys = [titleY - 10, ...(titleY < center(area).y ? outside : outside.reverse())];
  const places = ys.flatMap((y) =>
    [area.x + inset, area.x + area.width - 3 - width, area.x + 3].map((x) => ({ x, y, width, height })),
  );
  return movable(fitted(title, 0, 3.5, "os-note", area.width - 6), places, true);
}

/** Draws a broken link as a crossed line, and a network partition as a fence around the smaller side. @param {StoreDrawing} drawing */
function drawCuts({ plan, sight, nameOf }) {
  const seatsOf = (/** @type {number[]} */ nodes) => nodes.flatMap((it) => plan.seats.get(it) ?? []);
  return sight.moment.faults.flatMap(({ kind, groups = [] }) => {
    if (kind === "oneway" || kind === "hold") {
      const [from, to] = seatsOf(groups.flat().sort());
      const curve = curveOf(from, to);
      const { x, y } = pointOn(curve, 0.4);
      const mark = { class: "wb-token", "data-tone": "error", transform: `translate(${x} ${y})` };
      return [drawn("path", { class: "wb-fence", d: pathData(curve) }), pill(kind === "hold" ? "slow" : "cut", mark)];
    }
    const minorities = groups.toSorted((a, b) => a.length - b.length).slice(0, -1);
    return minorities.flatMap((group) =>
      plan.zones.flatMap(({ nodes, title, area: zone }) => {
        const inside = seatsOf(nodes.filter((it) => group.includes(it)));
        const blocks = inside.length > 1 && inside.length === nodes.length ? [inside] : inside.map((it) => [it]);
        return blocks.flatMap((block) => {
          const area = title && block.length === nodes.length ? zone : around(block, plan.kind === "ring" ? 4 : 2);
          const others = group.filter((it) => seatsOf([it]).some((seat) => !block.includes(seat)));
          const text =
            others.length === 0
              ? "cut off"
              : others.length === 1
                ? `reaches only ${nameOf(others[0])}`
                : "cut off together";
          const fence = drawn("rect", { class: "wb-fence", rx: 13, ...area });
          return [fence, drawNodeBadge(plan, { text, tone: "bad" }, block)];
        });
      }),
    );
  });
}

/** Lists the parts of a store with leaders to the left of its cluster. @param {StoreDrawing} drawing */
function drawPartList(drawing) {
  const { left, client, zones, kind } = drawing.plan;
  const at = (/** @type {string} */ place) => drawing.parts.filter((it) => it.place === place);
  const corner = { x: left + 18, y: kind === "slots" ? 128 : 104 };
  const lists = Object.entries(PLACE_TITLES).flatMap(([place, title]) => {
    if (at(place).length === 0) return [];
    const { chips, height } = drawChips(drawing, at(place), corner, zones[0].area.x - corner.x - 6);
    const heading = label(title, corner.x + 4, corner.y - 6, "os-note is-start");
    corner.y += height + 20;
    return [heading, ...chips];
  });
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

/**
 * Lists as many parts as fit in a narrow picture, and returns them with the picture's size. They are below the cluster.
 * A requirement's caption needs that height, so its ring has them in the free corner.
 * @param {StoreDrawing} drawing
 */
function drawNarrowParts(drawing) {
  const { plan, parts, marks, step, spareHeight } = drawing;
  const outer = parts
    .filter((it) => plan.isNarrow && it.place !== "node")
    // The marked parts come first, and then the cluster's own, from the latest lesson back.
    .reverse()
    .sort((a, b) => Number(a.place === "client") - Number(b.place === "client"))
    .sort((a, b) => Number(b.name in marks) - Number(a.name in marks));
  const isInCorner = step.isChapter && plan.kind === "ring" && !plan.isAlone;
  const side = plan.zones[1]?.area;
  const corner = isInCorner
    ? { x: plan.right - 4, y: side.y + side.height + BADGE_PIXELS }
    : { x: 4, y: plan.height + 4 };
  const { chips, height } = isInCorner
    ? drawChips(drawing, outer, corner, 0, plan.height - corner.y + 3)
    : drawChips(drawing, outer, corner, plan.width - 8, spareHeight);
  if (chips.length < outer.length) {
    const title = words.counted(parts.filter((it) => it.is_present).length, "part");
    const rest = { name: ALL_PARTS, title: `${title}…`, message: null, purpose: "List the store's parts", idle: null };
    const x = isInCorner ? corner.x : plan.kind === "slots" ? plan.middle.x - 40 : plan.width - 92;
    chips.push(...drawChips(drawing, [rest], { x, y: isInCorner ? 4 : plan.height - CHIP_PITCH_PIXELS + 2 }).chips);
  }
  return {
    chips,
    width: isInCorner ? corner.x + CORNER_PIXELS : plan.width,
    height: Math.max(plan.height, height && corner.y + height - 1),
  };
}

/** @param {StoreDrawing} drawing @returns {{ shapes: Children, width: number, height: number }} */
export function drawCluster(drawing) {
  const { plan, sight, step } = drawing;
  const { client, isNarrow } = plan;
  const all = around(plan.zones.filter((it) => it.nodes.length > 0).map((it) => it.area));
  const isOneZone =
    plan.showsZones &&
    new Set(drawing.recording.zones.values()).size === 1 &&
    (!plan.isAlone || step.requirement === "zone");
  const zones = (
    isOneZone
      ? [{ title: "Zone 1", titleY: plan.kind === "ring" ? all.y + 15 : plan.zones[0].titleY, area: all }]
      : plan.zones
  )
    .filter((it) => it.title)
    .flatMap((it) => [drawn("rect", { class: "os-zone", ...it.area, rx: 13 }), drawZoneTitle(it)]);
  const limit = drawLimit(drawing);
  const outer = drawNarrowParts(drawing);
  const { behind, front } =
    plan.kind === "ring"
      ? { behind: step.trips.length + limit.length === 0 ? drawRoute(drawing) : [], front: drawRing(drawing) }
      : drawPartitions(drawing, plan, limit.length === 0);
  const isClientOnTop = isNarrow && plan.kind !== "ring";
  const outages = sight.downServices.map((it, row) =>
    isClientOnTop
      ? label(`${it} down`, plan.width - 4, client.y + client.height + 14 + 16 * row, "os-bold is-bad is-end")
      : label(`${it} down`, 4, client.y - 10 - 16 * row, "os-bold is-bad is-start"),
  );
  const shapes = [
    ...zones,
    ...behind,
    // The client's steps at rest refer to a database, so they need a plan that has room for one.
    drawClient(plan.kind === "ring" || plan.database ? drawing : { ...drawing, step: { ...step, showsRouter: false } }),
    ...outages,
    ...(isNarrow ? outer.chips : plan.kind === "ring" ? drawParts(drawing) : drawPartList(drawing)),
    ...sight.nodes.map((it) => drawSeat(drawing, it)),
    front,
    drawClientBadge(drawing),
    ...drawCuts(drawing),
    ...(limit.length > 0 ? limit : drawNodeBadges(drawing)),
  ];
  return { shapes, width: outer.width, height: outer.height };
}
