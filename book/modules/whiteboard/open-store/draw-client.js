// Draws the client, and its way into the store.
import { drawn } from "../../core/elements.js";
import { center } from "../geometry.js";
import { fitted } from "./fitted.js";
import { label } from "./marks.js";

const ROUTER = { width: 116, height: 21 };
const CACHE_ASIDE_STEPS = ["1. Read cache", "2. Read DB", "3. Fill cache"];

/** A store that evicts keys is a cache, so the map has the database behind it, if there is room. @param {StoreDrawing} drawing */
export const showsCacheAside = ({ parts, plan }) =>
  !plan.isAlone && (plan.kind === "ring" || !!plan.database) && parts.some((it) => it.name === "eviction");

/** @param {StoreDrawing} drawing */
export function drawClient(drawing) {
  const [{ x, y }, { facing: _, ...area }] = [center(drawing.plan.client), drawing.plan.client];
  const steps = showsCacheAside(drawing) ? CACHE_ASIDE_STEPS : [];
  return drawn(
    "g",
    { class: "os-client" },
    drawn("rect", { class: "os-body", ...area, rx: 11 }),
    label("Client", x, steps.length > 0 ? y - 16 : y + 5, "os-title"),
    ...steps.map((it, row) => fitted(it, x - 41, y - 2 + 13.5 * row, "os-note is-start", 84)),
  );
}

/** Draws the client's way into the store, with the box that chooses its node. @param {StoreDrawing} drawing */
export function drawRoute(drawing) {
  const { plan, parts, isPartitioned } = drawing;
  const { client, middle, isNarrow, isAlone } = plan;
  const end = (isAlone || !isPartitioned ? plan.right - 6 : middle.x - plan.ring) - 3;
  /** @param {string} start */
  const arrow = (start) => drawn("path", { class: "os-arrow", d: `${start}H${end}m-7-5 7 5-7 5` });
  const direct = arrow(`M${client.x + client.width} ${middle.y}`);
  if (isAlone) return [direct];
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
