// The lens that shows how keys are placed: the rule above, and each node's keys in its card.
import { drawn } from "../../core/elements.js";
import { POSITIONS, point } from "../ring.js";
import { NAME_SIZE } from "./cards.js";
import { centerOf } from "./cast.js";
import { arrow, arrowhead, box, chip, label, line, optional, textWidth, WIDTH } from "./shapes.js";

const RING = { x: 104, y: 92, radius: 78 };
/** With more nodes than this, a card has a bar in place of its sample keys. With more tokens, they have no names. */
const [DOTTED_NODES_MAX, NAMED_TOKENS_MAX] = [7, 9];
const [TOKEN_RADIUS, MOVES_MAX, NOTE_X, NOTE_MARGINS] = [11, 12, 278, 13];

/** @param {SampleKey} key */
const hasMoved = ({ owners, earlier }) => owners.some((it) => !earlier.includes(it));
/** A key that has moved is a diamond. @param {number} x @param {number} y @param {boolean} isMoved @param {number} r */
const drawKey = (x, y, isMoved, r) =>
  isMoved
    ? drawn("path", {
        class: "scene-fill scene-key is-work",
        d: `M${x} ${y - 1.4 * r}l${1.4 * r} ${1.4 * r}l${-1.4 * r} ${1.4 * r}l${-1.4 * r} ${-1.4 * r}z`,
      })
    : drawn("circle", { class: "scene-fill scene-key is-soft", cx: x, cy: y, r });

/**
 * Returns whole percentages that keep their sum as far as they can. The largest is rounded down, as it is in a caption.
 * @param {number[]} fractions
 */
function percentsOf(fractions) {
  const exact = fractions.map((it) => 100 * it);
  const whole = exact.map(Math.floor);
  const missing = Math.round(exact.reduce((sum, it) => sum + (it % 1), 0));
  const smaller = [...whole.keys()].filter((at) => whole[at] < Math.max(...whole) && exact[at] > whole[at]);
  for (const at of smaller.sort((a, b) => (exact[b] % 1) - (exact[a] % 1)).slice(0, missing)) whole[at] += 1;
  return whole;
}

/** @param {SceneRing} ring @param {Cast} cast @param {NodeShare} focus The node whose arcs are marked. */
function drawRing({ tokens, keys }, { nameOf }, focus) {
  const at = (/** @type {number} */ position, radius = RING.radius) => point(position, radius).map(Number);
  const arc = (/** @type {number} */ to) => `A${RING.radius},${RING.radius} 0 0 1 ${at(to)}`;
  const own = tokens.flatMap(({ position, node }, index) => {
    const start = index > 0 ? tokens[index - 1].position : tokens[tokens.length - 1].position - POSITIONS;
    return node === focus.node ? `M${at(start)}${arc((start + position) / 2)}${arc(position)}` : [];
  });
  /** Tokens that are too close for a label each share one. @type {{ x: number, y: number, nodes: number[] }[]} */
  const spots = [];
  const named = tokens.length > NAMED_TOKENS_MAX ? [] : tokens;
  for (const { position, node } of named.toSorted(
    (a, b) => Number(b.node === focus.node) - Number(a.node === focus.node),
  )) {
    const [x, y] = at(position);
    const near = spots.find((it) => Math.hypot(it.x - x, it.y - y) < 2 * TOKEN_RADIUS);
    if (near) near.nodes.push(node);
    else spots.push({ x, y, nodes: [node] });
  }
  const names = spots.map(({ x, y, nodes }) => {
    const text = [...new Set(nodes)].map(nameOf).join(",");
    const [width, height] = [Math.max(2 * TOKEN_RADIUS, nodes.length > 1 ? textWidth(text) + 8 : 0), 2 * TOKEN_RADIUS];
    const card = box({ x: x - width / 2, y: y - TOKEN_RADIUS, width, height }, TOKEN_RADIUS, "scene-card");
    return optional(drawn("g", {}, card, label(x, y, "", text), " "), nodes[0] !== focus.node);
  });
  const ticks = tokens.map((it) => `M${at(it.position, RING.radius - 5)}L${at(it.position, RING.radius + 5)}`);
  const dots = keys.map((key, index) => {
    const [x, y] = at(key.position, RING.radius - 18 - 7 * (index % 3));
    return drawKey(x, y, hasMoved(key), 2);
  });
  const name = nameOf(focus.node);
  const isReplicated = keys.some((it) => it.owners.length > 1);
  return [
    drawn(
      "g",
      { transform: `translate(${RING.x} ${RING.y})` },
      drawn("circle", { class: "scene-line scene-arc is-faint", r: RING.radius }),
      line(ticks.join(""), `is-soft${tokens.length > 200 ? " is-thin" : ""}`),
      line(own.join(""), "scene-arc is-work"),
      ...dots,
      ...names,
    ),
    optional(
      label(NOTE_X, 30, "is-soft", "a key goes to the ", drawn("tspan", { x: NOTE_X, dy: 17 }, "next node clockwise")),
    ),
    " ",
    label(
      NOTE_X,
      92,
      "is-work",
      own.length === 1 ? `${name} has this one arc` : `${name} has ${own.length} small arcs`,
      isReplicated ? drawn("tspan", { x: NOTE_X, dy: 17 }, " and copies of others") : "",
    ),
    " ",
  ];
}

/** Draws a rule that has no ring, with an arrow to each node. @param {SceneRing} ring @param {Cast} cast @param {number} earlierCount */
function drawRule({ rule, shares, keys }, { seatOf, isCropped }, earlierCount) {
  const top = isCropped ? 142 : 70;
  const text = { everywhere: "every key", modulo: `hash(key) mod ${shares.length}` }[rule] ?? `placed by ${rule}`;
  if (keys.some(hasMoved))
    return rule === "modulo"
      ? [
          chip(88, 24, { text: `hash(key) mod ${earlierCount}`, tone: "gone", isStruck: true }),
          ...arrow([160, 24], [198, 24], "soft"),
          chip(272, 24, { text, tone: "work" }),
        ]
      : [chip(WIDTH / 2, 24, { text, tone: "work" })];
  const arrows = shares.flatMap(({ node }, remainder) => {
    const seat = seatOf(node);
    if (!seat) return [];
    const to = [centerOf(seat), seat.y - 2];
    const number = chip((WIDTH / 2 + 3 * to[0]) / 4, (top + 12 + 3 * to[1]) / 4, {
      text: `${remainder}`,
      tone: "work",
    });
    return [
      ...arrow([WIDTH / 2, top + 12], to, "work"),
      rule === "modulo" && shares.length <= DOTTED_NODES_MAX && !isCropped ? optional(number) : "",
    ];
  });
  return [...arrows, chip(WIDTH / 2, top, { text, tone: "work" })];
}

/** Draws an arrow for each pair of nodes between which sample keys have moved. @param {SceneRing} ring @param {Cast} cast */
function drawMoves({ keys, tokens }, { seatOf }) {
  const pairs = keys.flatMap(({ owners, earlier }) => {
    const [from, to] = [earlier.find((it) => !owners.includes(it)), owners.find((it) => !earlier.includes(it))];
    return from && to ? `${from} ${to}` : [];
  });
  return [...new Set(pairs)].slice(0, MOVES_MAX).flatMap((pair) => {
    const [from, to] = pair.split(" ").map((it) => seatOf(Number(it)));
    if (!from || !to) return [];
    const way = Math.sign(to.x - from.x);
    const [start, end, y] = [centerOf(from) + way * 4, centerOf(to) - way * from.width * 0.3, from.y - 2];
    const rise =
      tokens.length > 0 ? 16 + Math.abs(end - start) / 14 : 20 + Math.abs(end - start) * (way > 0 ? 0.55 : 0.4);
    return [
      line(`M${start} ${y}C${start} ${y - rise} ${end} ${y - rise} ${end} ${y - 6}`, "is-work"),
      arrowhead([end, y - 9], [end, y], "work"),
    ];
  });
}

/** @param {SampleKey[]} own The keys that the card's node has. @param {Seat} seat @param {number} countMax */
function drawKeys(own, { x, y, width, height, nodes }, countMax) {
  const [across, down] = [width - 10, height - 32];
  const pitch = Math.min(9, 0.9 * Math.sqrt((across * down) / Math.max(1, countMax)));
  const columns = Math.floor(across / pitch);
  const isNew = (/** @type {SampleKey} */ key) => !key.earlier.includes(nodes[0]);
  return own
    .toSorted((a, b) => Number(isNew(a)) - Number(isNew(b)))
    .map((key, at) =>
      drawKey(
        x + 5 + ((at % columns) + 0.5) * pitch,
        y + 28 + (Math.floor(at / columns) + 0.5) * pitch,
        isNew(key),
        pitch / 3,
      ),
    );
}

/** @type {Lens} */
export function ring({ ring, requests, others }, cast) {
  if (!ring) return [];
  const { keys, shares, tokens, unit } = ring;
  const all = [...cast.frames, ...(cast.compared ?? [])].flatMap((it) => it.ring ?? []);
  const fullest = shares.reduce((most, it) => (it.fraction > most.fraction ? it : most));
  const focus = shares.find((it) => it.is_new) ?? fullest;
  const hasMoves = all.some((it) => it.keys.some(hasMoved));
  const hasDots = cast.row.length <= DOTTED_NODES_MAX && unit === "keys" && (hasMoves || tokens.length === 0);
  const keysOf = (/** @type {number} */ node) => keys.filter((it) => it.owners.includes(node));
  const countMax = Math.max(...shares.map((it) => keysOf(it.node).length));
  const fractionMax = Math.max(...all.flatMap((it) => it.shares.map((it) => it.fraction)));
  const average = shares.reduce((sum, it) => sum + it.fraction, 0) / shares.length;
  /** @param {Seat} seat @param {number} fraction */
  const barTop = ({ y, height, width }, fraction) =>
    y + height - 3 - (height - (width < 28 ? 6 : 30)) * (fraction / (fractionMax || 1));

  const percents = percentsOf(shares.map((it) => it.fraction));
  const cards = shares.flatMap((share, at) => {
    const seat = cast.seatOf(share.node);
    if (!seat) return [];
    const { x, y, width, height } = seat;
    const note = share.is_full ? ["full", "broken"] : share.is_new ? ["new", "work"] : [`${percents[at]}%`, "soft"];
    const fits = textWidth(seat.name, 700, NAME_SIZE) + textWidth(note[0]) + NOTE_MARGINS < width;
    const hasNote = fits && (share.is_full || share.is_new || (share.fraction > 0 && !hasMoves));
    const top = barTop(seat, share.fraction);
    const bar = box(
      { x: x + 3, y: top, width: width - 6, height: y + height - 3 - top },
      2,
      `scene-fill is-${share === focus ? "work" : "faint"}`,
    );
    return [
      hasNote ? optional(label(x + width - 3, y + 15, `scene-note is-${note[1]}`, note[0]), note[1] === "soft") : "",
      " ",
      ...(hasDots ? drawKeys(keysOf(share.node), seat, countMax) : [bar]),
    ];
  });
  const moved = keys.filter(hasMoved).length;
  // A key with several replicas stays on most of them, so "moved" would overstate it.
  const outcome = keys.some((it) => it.owners.length > 1) ? "keys get a new replica" : "sample keys moved";
  const [summary, tone] =
    moved > 0
      ? [`${focus.is_new ? `${cast.nameOf(focus.node)} is new: ` : ""}◆ ${moved} of ${keys.length} ${outcome}`, "work"]
      : hasDots || average === 0
        ? [hasDots ? "the dots are only a sample of the keys" : "", "soft"]
        : [
            `${cast.nameOf(fullest.node)} has ${(fullest.fraction / average).toFixed(1)}× the average of the ${unit}`,
            "",
          ];
  if (cast.isCropped && tokens.length > 0) return drawRing(ring, cast, focus);
  // The client's line takes the place of the summary.
  const hasClient = !cast.hasNoClient && (!!others || requests.some((it) => it.is_new));
  const averageY = barTop(cast.row[0], average);
  return [
    ...(tokens.length > 0 ? drawRing(ring, cast, focus) : drawRule(ring, cast, all[0].shares.length)),
    ...drawMoves(ring, cast),
    ...cards,
    hasDots || average === 0 ? "" : line(`M0 ${averageY}H${WIDTH}`, "scene-wire is-reply is-thin is-unconfirmed"),
    summary && !hasClient ? label(WIDTH / 2, cast.area.height - 10, `is-${tone}`, summary) : "",
  ];
}
