// Draws the nodes, the client and the network's cuts.
import { drawn } from "../../core/elements.js";
import { CLIENT, centerOf, mainSide } from "./cast.js";
import {
  box,
  chip,
  chipWidth,
  grown,
  HEIGHT,
  label,
  mark,
  textWidth,
  valueChip,
  valuesChip,
  valueText,
  WIDTH,
  zigzag,
} from "./shapes.js";

const [HEADER_Y, VALUE_Y, HINT_Y, PADDING] = [15, 41, 67, 9];
const CUT_MARGIN = 5;

/**
 * How a card shows its hints. It has room for one kind, so the first that it has is chosen.
 * @type {[HintState, (targets: string) => import("./shapes.js").Chip][]}
 */
const HINT_CHIPS = [
  ["held", (targets) => ({ text: `for ${targets}`, tone: "work", isMail: true })],
  ["expired", () => ({ text: "hint expired", tone: "broken" })],
  ["lost", () => ({ text: "hint lost", tone: "broken" })],
  ["skipped", (targets) => ({ text: targets.includes(",") ? "no hints" : `no hint for ${targets}`, tone: "broken" })],
  ["delivered", () => ({ text: "sent", tone: "gone", isMail: true })],
];

/** Returns the word in a card's corner, and its tone. @param {SceneNode} node @param {SceneFrame} frame */
function noteOf({ is_down, is_replica, is_replaced, role, clock_lead_seconds, side, values, hints }, frame) {
  if (is_down) return ["down", "broken"];
  if (role) return is_replaced ? [`ex-${role}`, "old"] : [role, "work"];
  if (clock_lead_seconds > 0) return [`clock +${clock_lead_seconds} s`, "broken"];
  if (!is_replica && hints.length > 0) return ["fallback", "work"];
  if (side !== mainSide(frame)) return ["cut off", "broken"];
  // Siblings have no room for their own tags.
  if (values.length > 1 && values.every((it) => it.age === "old")) return ["old", "old"];
  return [is_replica ? "" : "other node", "soft"];
}

/** @param {SceneNode} node @param {import("./cast.js").Seat} seat */
function drawValues({ values, log }, seat) {
  const [x, y] = [centerOf(seat), seat.y + VALUE_Y];
  // A replica doesn't fsync what it applies, so after a crash its log may be all that it has.
  if (values[0]?.text === null && log.some((it) => it.state === "logged"))
    return [chip(x, y, { text: "log only", tone: "plain" })];
  if (values.length < 2) return values.map((it) => chip(x, y, valueChip(it)));
  const chips = values.slice(0, 2).map((it) => ({ ...valueChip(it), tag: "" }));
  if (values.length > 2) chips[1] = { text: `+${values.length - 1}`, tag: "", tone: "plain" };
  const [left, right] = chips.map(chipWidth);
  return [chip(x - right / 2 - 1, y, chips[0]), chip(x + left / 2 + 1, y, chips[1])];
}

/** @param {SceneNode} node @param {SceneFrame} frame @param {import("./cast.js").Cast} cast */
export function drawNode(node, frame, { seats, nameOf }) {
  const seat = /** @type {import("./cast.js").Seat} */ (seats.get(node.node));
  const [note, tone] = noteOf(node, frame);
  const [state, hintChip] = HINT_CHIPS.find(([state]) => node.hints.some((it) => it.state === state)) ?? [];
  const targets = new Set(node.hints.filter((it) => it.state === state).map((it) => nameOf(it.target)));
  const hintY = seat.y + (node.is_replica ? HINT_Y : VALUE_Y);
  const { x, y, width, height } = seat;
  return [
    box({ x, y, width, height }, 10, `scene-card${node.is_down ? " is-down" : ""}`),
    label(x + PADDING, y + HEADER_Y, "scene-name", seat.name),
    " ",
    note ? label(x + width - PADDING + 2, y + HEADER_Y, `scene-note is-${tone}`, note) : "",
    " ",
    ...drawValues(node, seat),
    hintChip ? chip(centerOf(seat), hintY, hintChip([...targets].sort().join(","))) : "",
  ];
}

/** Returns what a client asked for, what it got, and whether that is good. @param {SceneRequest} request */
function describeRequest({ is_write, outcome, values }) {
  const asked = !is_write ? "get" : values[0]?.is_tombstone ? "delete" : `put ${values.map(valueText).join(", ")}`;
  if (is_write || outcome !== "ok") return { asked, result: outcome, isGood: outcome === "ok" };
  const { text, tag } = valuesChip(values);
  return { asked, result: `${text} ${tag}`.trim(), isGood: !tag };
}

/** @param {SceneFrame} frame @param {import("./cast.js").Cast} cast @param {boolean} hasResult */
export function drawClient({ requests }, { seats, nameOf }, hasResult) {
  const request = requests.findLast((it) => it.is_new);
  const { asked = "", result = "", isGood = true } = request ? describeRequest(request) : {};
  const [seat, tone] = [seats.get(CLIENT), isGood ? "" : "is-broken"];
  const verdict = (/** @type {number} */ x, /** @type {number} */ y) =>
    request && hasResult ? mark(x, y, isGood) : "";
  if (!seat) {
    const text = request && `Client: ${asked} via ${nameOf(request.via)}${hasResult ? ` → ${result}` : ""}`;
    const area = { x: 50, y: HEIGHT - 23, width: WIDTH - 100, height: 22 };
    const strip = [box(area, 11, ""), label(WIDTH / 2, HEIGHT - 12, "", text ?? ""), verdict(area.x, HEIGHT - 12)];
    return drawn("g", { class: "scene-client" }, ...(text ? strip : []));
  }
  const { x, y, width, height } = seat;
  const title = textWidth(`Client: ${asked}`) < width - PADDING ? `Client${asked && `: ${asked}`}` : asked;
  return drawn(
    "g",
    { class: "scene-client" },
    box({ x, y, width, height }, 18, ""),
    label(centerOf(seat), y + (request ? 13 : height / 2), "", title),
    " ",
    request && hasResult ? label(centerOf(seat), y + 31, `scene-result ${tone}`, result) : "",
    verdict(x + width - 5, y + 3),
  );
}

/** Outlines each side of a partition, apart from the largest. @param {SceneFrame} frame @param {import("./cast.js").Cast} cast */
export function drawCuts(frame, { seats }) {
  const cutOff = frame.nodes.filter((it) => it.side !== mainSide(frame) && seats.has(it.node));
  const groupOf = (/** @type {SceneNode} */ { node, side }) => `${side} ${seats.get(node)?.column}`;
  return [...new Set(cutOff.map(groupOf))].map((group) => {
    const members = cutOff.flatMap((it) => (groupOf(it) === group && seats.get(it.node)) || []);
    const top = Math.min(...members.map((it) => it.y));
    const bottom = Math.max(...members.map((it) => it.y + it.height));
    return zigzag(grown({ ...members[0], y: top, height: bottom - top }, CUT_MARGIN));
  });
}
