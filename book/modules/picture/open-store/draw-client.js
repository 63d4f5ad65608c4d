// Draws the client: the request of this step with its result, and the writes so far.
import { drawn } from "../../core/elements.js";
import { center } from "../../whiteboard/geometry.js";
import { BOLD_FONT, widthOf } from "../../whiteboard/text.js";
import { drawGauge } from "./draw-gauge.js";
import { fitted } from "./fitted.js";
import { badgeAt, drawBadge, label } from "./marks.js";
import { CLIENT } from "./recording.js";

const [LINE_PIXELS, WRITES_MAX, NARROW_WRITES_MAX] = [16, 5, 3];
const ROUTER = { width: 104, height: 21 };
/** @type {Record<string, string>} */
const ERROR_NAMES = { ambiguous: "timeout", conflict: "conflict" };
const CACHE_ASIDE_STEPS = ["1. Read cache", "2. Read DB", "3. Fill cache"];

/** A store that evicts keys is a cache, so its resting picture has the database behind it. @param {StoreDrawing} drawing */
const showsCacheAside = ({ step, parts, plan }) =>
  step.showsRouter && !plan.isAlone && parts.some((it) => it.name === "eviction");

/** @param {StoreDrawing} drawing */
function drawWrites({ plan: { client, isNarrow, width }, step: { writes = [], gauge }, recording }) {
  if (writes.length === 0 || (isNarrow && gauge)) return [];
  if (isNarrow)
    return [label(`Last writes: ${writes.slice(-NARROW_WRITES_MAX).join(" → ")}`, 4, -5, "os-note is-start", width)];
  // A story can start after the writes that set up its run.
  const [title, room] = [`Last writes to ${recording.keyName}`, client.width + 30];
  const top = client.y - (WRITES_MAX + 2) * LINE_PIXELS;
  const lines = writes.map((it, at) => `${at + 1}. ${it}`).slice(-WRITES_MAX);
  return [
    fitted(title, 4, top, "os-bold is-start", room, "Last writes"),
    ...lines.map((it, row) => label(it, 4, top + (row + 1) * LINE_PIXELS, "os-note is-start", room)),
  ];
}

/** Lists the values that a read returns, or counts them if there is no room. @param {string[]} values @param {number} width */
function describeValues(values, width) {
  const list = values.join(" and ") || "nothing";
  return values.length > 1 && widthOf(list, BOLD_FONT) > width ? `${values.length} siblings` : list;
}

/** @param {StoreDrawing} drawing */
export function drawClient(drawing) {
  const { plan, sight, step, recording } = drawing;
  const [{ client, isNarrow }, { moment }] = [plan, sight];
  const last = moment.past.findLast((it) => it.kind === "call" && it.key === recording.key);
  const isSending = step.trips.some((it) => !it.isBulk && (it.from === CLIENT || it.to === CLIENT));
  const line = step.request ?? (isSending || (last && moment.calls.includes(last)) ? last?.step : undefined);
  // A request to a node that is down never becomes a call.
  const call = last?.step === line ? last : undefined;
  const response = !call ? line?.result : call.end && call.end.place <= moment.place ? call.end.event : undefined;
  const value = call?.event?.kind === "Put" ? call.event.value : "";
  const asked = value && isNarrow ? value : [recording.keyName, value].filter(Boolean).join(" = ");
  const isRejected = response?.kind === "Rejected";
  const level = recording.settings[line?.verb === "get" ? "read" : "write"];
  const usesQuorum = !recording.film.scene.leaders && !["1", "one"].includes(level);
  const lacksQuorum = call && usesQuorum && isRejected && response.code === "unavailable";
  const result =
    response?.kind === "Found"
      ? describeValues(response.values, client.width - 6)
      : isRejected
        ? lacksQuorum
          ? "no quorum"
          : (ERROR_NAMES[response.code] ?? "error")
        : step.isReplyLost
          ? "reply lost"
          : "ok";
  const [{ x, y }, { facing: _, ...area }] = [center(client), client];
  const steps = !line && showsCacheAside(drawing) ? CACHE_ASIDE_STEPS : [];
  // A requirement can allow an error in place of a stale value.
  const isAllowed = isRejected && badgeAt(drawing, "client")?.tone === "good";
  const tone = isAllowed
    ? "os-note"
    : line?.ok === false || isRejected || step.isReplyLost || (step.isWrong && !recording.failed && !step.gauge)
      ? "is-bad"
      : "is-good";
  return drawn(
    "g",
    { class: "os-client" },
    drawn("rect", { class: "os-body", ...area, rx: 11 }),
    label(step.client ?? "Client", x, steps.length > 0 ? y - 16 : line ? y - 12 : y + 5, "os-title"),
    ...steps.map((it, row) => fitted(it, x - 41, y - 2 + 13.5 * row, "os-note is-start", 84)),
    line ? label(`${line.verb} ${asked}`, x, y + 6, "", client.width - 4) : "",
    response ? label(result, x, y + 23, `os-bold ${tone}`, client.width - 6) : "",
    ...drawWrites(drawing),
    drawGauge(drawing),
  );
}

/** A narrow picture lists the writes above the client. @param {StoreDrawing} drawing */
export function drawClientBadge(drawing) {
  const [badge, { client, isNarrow }] = [badgeAt(drawing, "client"), drawing.plan];
  return badge ? drawBadge(badge, client, isNarrow ? ["below", "above", "right"] : ["above", "right"], "left") : "";
}

/** Draws the client's way into the store, with the box that chooses its node if the step asks for that. @param {StoreDrawing} drawing */
export function drawRoute(drawing) {
  const { plan, step, parts, isPartitioned } = drawing;
  const { client, middle, isNarrow, isAlone } = plan;
  const end = (isAlone || !isPartitioned ? plan.right - 6 : middle.x - plan.ring) - 3;
  /** @param {string} start */
  const arrow = (start) => drawn("path", { class: "os-arrow", d: `${start}H${end}m-7-5 7 5-7 5` });
  const direct = arrow(`M${client.x + client.width} ${middle.y}`);
  if (!step.showsRouter || isAlone) return [direct];
  const { width, height } = ROUTER;
  /** @param {string} text @param {number} x @param {number} y */
  const box = (text, x, y) => [
    drawn("rect", { class: "os-body", x, y, width, height, rx: 6 }),
    fitted(text, x + width / 2, y + 15, "os-note", width - 8),
  ];
  const [x, top] = [center(client).x, client.y - height - 7];
  const link = drawn("path", { class: "os-arrow", d: `M${x} ${client.y}v-7` });
  const left = Math.max(1, x - width / 2);
  if (showsCacheAside(drawing)) return [direct, link, ...box("Database (DB)", left, top)];
  if (parts.some((it) => it.name === "partition map")) return [direct, link, ...box("Metadata service", left, top)];
  if (!isNarrow) return [direct, ...box("Load balancer", plan.left + 24, middle.y - height / 2)];
  return [arrow(`M${left + width - 8} ${top + height}V${middle.y}`), link, ...box("Load balancer", left, top)];
}
