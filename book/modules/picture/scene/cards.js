// Draws the nodes, the clients and the network's cuts.
import { drawn } from "../../core/elements.js";
import { CARD_LINE, centerOf, mainSide } from "./cast.js";
import {
  box,
  chip,
  firstFitting,
  grown,
  HEIGHT,
  label,
  mark,
  optional,
  shortened,
  textWidth,
  valueChip,
  valuesChip,
  valueText,
  WIDTH,
  zigzag,
} from "./shapes.js";

export const NAME_SIZE = 17;
const [HEADER_Y, VALUE_Y, PADDING] = [15, 41, 9];
/** A narrower card has its note on a line of its own, and an even narrower one has no name. */
const [WIDE_CARD_MIN, NAMED_CARD_MIN] = [100, 28];
const CUT_MARGIN = 5;

/**
 * How a card shows its hints. It has room for one kind, so the first that it has is chosen.
 * @type {[HintState, (targets: string) => Chip][]}
 */
const HINT_CHIPS = [
  ["held", (targets) => ({ text: `for ${targets}`, tone: "work", isMail: true })],
  ["expired", () => ({ text: "hint expired", tone: "broken" })],
  ["lost", () => ({ text: "hint lost", tone: "broken" })],
  ["skipped", (targets) => ({ text: targets.includes(",") ? "no hints" : `no hint for ${targets}`, tone: "broken" })],
  ["delivered", () => ({ text: "sent", tone: "gone", isMail: true })],
];

/** Returns the word in a card's corner, and its tone. @param {ShownNode} node @param {ShownFrame} frame */
function noteOf(node, frame) {
  const { is_down, is_replica, is_replaced, role, clock_lead_seconds, side, hints } = node;
  if (is_down) return ["down", "broken"];
  if (node.note) return node.note;
  if (role) return is_replaced ? [`ex-${role}`, "old"] : [role, "work"];
  if (clock_lead_seconds > 0) return [`${clock_lead_seconds} s fast`, "broken"];
  if (!is_replica && hints.length > 0) return ["fallback", "work"];
  if (side !== mainSide(frame)) return ["cut off", "broken"];
  if (node.is_wiped) return ["new disk", "broken"];
  if (node.is_back) return [frame.inside ? "restarted" : "back", "soft"];
  return [is_replica || frame.nodes.every((it) => !it.is_replica) ? "" : "other", "soft"];
}

/** Says what a node believes about the peer that is down, or that it doubts. @param {ShownNode} node @param {ShownFrame} frame @param {Cast} cast @returns {Chip | undefined} */
function beliefChip({ node, beliefs, is_down }, { nodes }, { nameOf }) {
  const down = nodes.filter((it) => it.is_down).map((it) => it.node);
  if (is_down || (beliefs.length === 0 && down.length === 0)) return undefined;
  if (beliefs.length === 0) return { text: `thinks ${nameOf(down[0])} is up`, tone: "old" };
  const isDead = beliefs.some((it) => it.is_dead);
  const peers = beliefs.filter((it) => it.is_dead === isDead && it.peer !== node).map((it) => nameOf(it.peer));
  const text = isDead ? `${peers}${peers.length > 1 ? "" : " is"} dead` : `suspects ${peers}`;
  return { text, tone: "work" };
}

/** Returns the write that a follower has counted toward, if it hasn't applied it yet. @param {ShownNode} node @param {ShownFrame} frame @param {Cast} cast @returns {Chip[] | undefined} */
function countedEntry({ node, values, log, is_down }, { requests, has_leaders }, { isCropped }) {
  // A cropped scene doesn't draw the logs, so its cards keep showing the entry after a read.
  const write = isCropped ? requests.findLast((it) => it.is_write) : requests.at(-1);
  if (!has_leaders || is_down || !write?.is_write || write.outcome !== "ok" || !write.counted.includes(node)) return;
  const [value] = write.values;
  const isLogged = value?.text
    ? log.some((it) => it.text === value.text && it.state !== "discarded")
    : log.at(-1)?.state === "logged";
  if (!value || !isLogged || values.some((it) => it.text === value.text)) return;
  return [{ ...valueChip(value), tag: "(in log)" }];
}

/** Returns whether a run uses only keys that its scene doesn't follow, so that no node may be said to have nothing. @param {ShownFrame[]} frames */
const isAboutOtherKeys = (frames) =>
  frames.some((it) => it.others) &&
  frames.every((it) => it.requests.length === 0 && it.nodes.every(({ values }) => values.every((it) => !it.text)));

/** Returns the chips below a card's name, with the values first. @param {ShownNode} node @param {ShownFrame} frame @param {Cast} cast @param {number} lines @returns {Chip[]} */
function chipsOf(node, frame, cast, lines) {
  const { values, hints, log, site } = node;
  const [state, hintChip] = HINT_CHIPS.find(([state]) => hints.some((it) => it.state === state)) ?? [];
  const targets = new Set(hints.filter((it) => it.state === state).map((it) => cast.nameOf(it.target)));
  // The bands that mark the zones enclose only the replicas.
  const needsZone = cast.lens === "copies" && frame.has_zones && !node.is_replica && node.is_down;
  const remark =
    hintChip?.([...targets].sort().join(",")) ??
    node.ballot ??
    (cast.lens === "liveness" ? beliefChip(node, frame, cast) : undefined) ??
    (needsZone ? { text: `in zone ${node.zone}`, tone: "gone" } : undefined) ??
    (site && values.length < 2 ? { text: site, tone: "gone" } : undefined);
  // A replica doesn't fsync what it applies, so after a crash its log may be all that it has.
  const isOnlyLogged = !frame.logLegend && values[0]?.text === null && log.some((it) => it.state === "logged");
  // A hint that is gone isn't worth putting two siblings in one chip.
  if (state === "delivered" && values.length > 1 && values.length === lines) return values.map(valueChip);
  const room = lines - (remark ? 1 : 0);
  const held = isAboutOtherKeys(cast.frames) ? [] : values.map(valueChip);
  const own = countedEntry(node, frame, cast) ?? (isOnlyLogged ? [{ text: "log only", tone: "plain" }] : held);
  const joined = own.length > room && room > 0 ? [...own.slice(0, room - 1), valuesChip(values.slice(room - 1))] : own;
  return [...joined.slice(0, room), ...(remark ? [remark] : [])];
}

/** @param {Seat} seat @param {ShownFrame} frame @param {Cast} cast */
export function drawSeat(seat, frame, cast) {
  const { x, y, width, height } = seat;
  const members = frame.nodes.filter((it) => seat.nodes.includes(it.node));
  const [node, downCount] = [members[0], members.filter((it) => it.is_down).length];
  const look = !node ? " is-absent" : downCount === members.length ? " is-down" : "";
  const card = box({ x, y, width, height }, Math.min(10, width / 4), `scene-card${look}`);
  if (seat.nodes.length > 1) {
    const hinting = members.filter((it) => it.hints.some((it) => it.state === "held")).length;
    const remark = hinting > 0 ? `${hinting} with hints` : downCount > 0 && `${downCount} down`;
    const tone = hinting > 0 ? "is-work" : "is-broken";
    return [
      card,
      label(centerOf(seat), y + HEADER_Y, "is-soft", seat.name),
      " ",
      remark ? label(centerOf(seat), y + VALUE_Y, tone, shortened(remark, width - 4)) : "",
    ];
  }
  if (width < NAMED_CARD_MIN) return [card];
  const isNarrow = width < WIDE_CARD_MIN;
  const [note, tone] = node && cast.lens !== "ring" ? noteOf(node, frame) : [""];
  const hasRoom =
    isNarrow || textWidth(`${note} t${node?.term}`) + textWidth(seat.name, 700, NAME_SIZE) < width - 2 * PADDING;
  const term = node?.term !== undefined && hasRoom ? ` t${node.term}` : "";
  const name = shortened(seat.name, width - 2 * PADDING - (isNarrow || !note ? 0 : 40), NAME_SIZE);
  const noteRoom = isNarrow ? width - 4 : width - 2 * PADDING - textWidth(name, 700, NAME_SIZE) - textWidth(term, 400);
  const noteLabel = isNarrow
    ? label(centerOf(seat), y + height - 11, `is-${tone}`, shortened(note, noteRoom))
    : label(x + width - PADDING + 2, y + HEADER_Y, `scene-note is-${tone}`, shortened(note, noteRoom));
  const lines = Math.max(1, Math.floor((height - VALUE_Y + CARD_LINE / 2) / CARD_LINE));
  const chips = node && !cast.hasOwnCards ? chipsOf(node, frame, cast, lines) : [];
  const timer = { x: x + PADDING, y: y + height - 4, width: (width - 2 * PADDING) * (node?.timer ?? 0), height: 3 };
  return [
    card,
    label(x + Math.min(PADDING, width / 4), y + HEADER_Y, "scene-name", name, term && drawn("tspan", {}, term)),
    " ",
    !note ? "" : optional(noteLabel, tone === "soft" || (isNarrow && !node?.is_down)),
    " ",
    ...chips.map((it, row) =>
      optional(
        chip(centerOf(seat), y + VALUE_Y + row * CARD_LINE, { ...it, widthMax: width - 2 }),
        (!!node?.is_down && !node.is_replica) || (isNarrow && row > 0),
      ),
    ),
    node?.timer === undefined ? "" : box(timer, 1.5, "scene-fill scene-timer is-work"),
  ];
}

/**
 * Returns the ways to word a request with its result, from the longest, and whether that result is good.
 * @param {SceneRequest} request @param {boolean} hasResult @param {boolean} [isMerged]
 */
function describeRequest({ is_write, outcome, values }, hasResult, isMerged) {
  const change = values.length === 0 ? "update" : values[0].is_tombstone ? "delete" : isMerged ? "add" : "put";
  const verb = is_write ? change : "get";
  const asked = verb === "put" || verb === "add" ? `${verb} ${values.map(valueText).join(", ")}` : verb;
  if (!hasResult) return { texts: [asked, verb], isGood: true };
  if (outcome !== "ok") return { texts: [`${asked}: ${outcome}`, `${verb}: ${outcome}`, outcome], isGood: false };
  if (is_write) return { texts: [`${asked}: ok`, asked, `${verb}: ok`], isGood: true };
  const { text, tag } = valuesChip(values);
  const result = `${text} ${tag}`.trim();
  const shortest = values.length > 1 ? `${values.length} siblings` : text;
  return {
    texts: [`get: ${result}`, result, shortest],
    isGood: values.some((it) => it.age !== "old" && it.age !== "expired"),
  };
}

/** Returns a client's name, what it has asked for, and whether it is acting. @param {Seat | undefined} seat @param {ShownFrame} frame @param {Cast} cast @param {boolean} isOver */
function describeClient(seat, { requests, others, exchange, is_merged }, { frames }, isOver) {
  if (exchange) {
    const { name, asked, via, result, isGood } = exchange;
    return { name, via, texts: [asked], result, isGood, isDone: result !== undefined, isActive: true };
  }
  const request = requests.findLast((it) => (seat?.name ? (it.client ?? "Client") === seat.name : it.is_new));
  const isBulk = others && (!request?.is_new || others.failures > 0) && ["", "Client"].includes(seat?.name ?? "");
  if (isBulk) {
    const { count, failures } = others;
    const all = count === 1 ? "1 request" : `${count} requests`;
    const texts = failures > 0 ? [`${failures} of ${all} fail`, `${failures} failed`] : [`${all}: ok`, all];
    if (count === 1 && failures > 0) texts[0] = "error";
    return { name: "Client", texts, isGood: failures === 0, isDone: true };
  }
  const name = seat?.name || request?.client || "Client";
  // A client that the run doesn't name has no story of its own, so its earlier request would only distract.
  if (!request || (name === "Client" && !request.is_new)) return { name, texts: [], isGood: true };
  const isDone = isOver || !request.is_new;
  // A later write doesn't make an earlier read wrong, so that keeps the result that it had at the time.
  const isEarlierRead = !request.is_new && !request.is_write;
  const told = (isEarlierRead && frames.flatMap((it) => it.requests).find((it) => it.id === request.id)) || request;
  return { name, via: request.via, ...describeRequest(told, isDone, is_merged), isDone, isActive: request.is_new };
}

const mapTexts = (/** @type {string} */ node) => [`Client's map says ${node}`, `map says ${node}`];

/** @param {ShownFrame} frame @param {Cast} cast @param {boolean} isOver @param {StepRemarks} remarks */
export function drawClients(frame, cast, isOver, { isWrong, isReplyWrong, clientNote }) {
  /** @param {Seat} [seat] */
  const drawOne = (seat) => {
    const client = describeClient(seat, frame, cast, isOver);
    const { name, via, result, isDone, isActive } = client;
    // What goes wrong inside a node needn't be the fault of the request that the picture still shows.
    const isGood = client.isGood && !(isActive && isOver && (isReplyWrong || (isWrong && !frame.inside)));
    // A success can be the failure, as when two buyers both get the last item. A red "ok" alone would contradict itself.
    const isWrongSuccess = client.isGood && !isGood && client.texts[0]?.endsWith(": ok");
    const texts = isWrongSuccess ? [`${client.texts[0]} (wrongly)`, "ok (wrongly)"] : client.texts;
    const isSpare = cast.clients.length > 1 || cast.lens === "handoff" || cast.lens === "trees";
    if (isSpare && name === "Client" && texts.length === 0 && frame.requests.length > 0) return "";
    const verdict = (/** @type {number} */ x, /** @type {number} */ y) => (isDone ? mark(x, y, isGood) : "");
    const resultClass = `${isDone ? "scene-result" : "is-light"} ${isGood ? "" : "is-broken"}`;
    if (!seat) {
      if (!texts[0]) return "";
      const area = { x: 10, y: HEIGHT - 23, width: WIDTH - 20, height: 22 };
      const start = `${name}${via ? ` via ${cast.nameOf(via)}` : ""}: `;
      const text = shortened(`${start}${texts[0]}${result ? ` → ${result}` : ""}`, area.width - 26);
      const strip = [box(area, 11, ""), label(WIDTH / 2, HEIGHT - 12, resultClass, text), verdict(area.x, HEIGHT - 12)];
      return drawn("g", { class: "scene-client" }, ...strip);
    }
    const { x, y, width, height } = seat;
    const room = width - 10;
    // A recorded request has a line of its own, because its result can be any text.
    const [title, text] = frame.exchange
      ? [shortened(texts[0] || name, room), result && shortened(result, room)]
      : [
          // The only note that a client can have is its partition map.
          firstFitting([...(clientNote && via ? mapTexts(cast.nameOf(via)) : []), name], room),
          texts.length > 0 && firstFitting(texts, room),
        ];
    return drawn(
      "g",
      { class: "scene-client" },
      box({ x, y, width, height }, 16, ""),
      label(centerOf(seat), y + (text ? height / 2 - 9 : height / 2), "", title),
      " ",
      text ? label(centerOf(seat), y + height / 2 + 9, resultClass, text) : "",
      " ",
      verdict(x + width - 4, y + 3),
    );
  };
  if (cast.hasNoClient) return [];
  return cast.clients.length > 0 ? cast.clients.map(drawOne) : [drawOne()];
}

/** Outlines each side of a partition, apart from the largest. @param {ShownFrame} frame @param {Cast} cast */
export function drawCuts(frame, { seats, hasOwnCards }) {
  const sidesOf = (/** @type {Seat} */ seat) =>
    frame.nodes.filter((it) => seat.nodes.includes(it.node)).map((it) => it.side);
  const cutOff = seats.filter((it) => !hasOwnCards && sidesOf(it).length > 0 && !sidesOf(it).includes(mainSide(frame)));
  const groupOf = (/** @type {Seat} */ seat) => `${sidesOf(seat)[0]} ${seat.x} ${seat.width}`;
  return [...new Set(cutOff.map(groupOf))].map((group) => {
    const members = cutOff.filter((it) => groupOf(it) === group);
    const top = Math.min(...members.map((it) => it.y));
    const bottom = Math.max(...members.map((it) => it.y + it.height));
    const margin = members[0].width < WIDE_CARD_MIN ? 1.5 : CUT_MARGIN;
    return zigzag(grown({ ...members[0], y: top, height: bottom - top }, margin));
  });
}
