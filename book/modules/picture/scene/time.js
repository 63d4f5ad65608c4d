// The lenses about what a request waits for.
import { centerOf } from "./cast.js";
import { count } from "./replicas.js";
import { box, chip, label, textWidth, WIDTH } from "./shapes.js";

const [BAR_HEIGHT, TIME_HEIGHT] = [24, 48];
const LEASE_RULE = "the followers promised not to vote for a while";

/** Returns the ways to name what a request waited for, from the longest. @param {SceneRequest} request @param {Cast} cast */
function describeWait({ time, missed, counted, coordinator }, { nameOf }) {
  const others = counted.filter((it) => it !== coordinator).map(nameOf);
  if (time?.wait === "confirmation") return ["asking the followers", "still leader?"];
  const names = (time?.wait === "silence" ? missed.map(nameOf) : others).join(", ");
  return [`waiting for ${names}`, `for ${names}`, names];
}

/** Draws the latest request's latency as a bar. The longest request of both runs fills the width. @type {Lens} */
function timeBar({ requests }, cast) {
  const request = requests.at(-1);
  if (!request?.time || !request.is_new) return [];
  const { total_ms, wait, wait_ms, detour_ms } = request.time;
  const last = [cast.frames, cast.compared ?? []].map((it) => it.at(-1)?.requests.at(-1)?.time?.total_ms ?? 0);
  const [scale, y] = [(WIDTH - 4) / Math.max(total_ms, ...last), cast.area.y + cast.area.height - BAR_HEIGHT];
  const via = cast.nameOf(request.via);
  /** @type {[number, string, string[]][]} */
  const parts = [
    [total_ms - wait_ms - detour_ms, "soft", wait ? [] : ["client's trip", "trip"]],
    [detour_ms, "work", [`detour through ${via}`, `via ${via}`]],
    [wait_ms, wait === "silence" ? "broken" : "work", describeWait(request, cast)],
  ];
  // A silent node is the first thing that a request waits for.
  if (wait === "silence") parts.reverse();
  let x = 2;
  const bars = parts.flatMap(([ms, tone, texts]) => {
    const part = { x, y, width: ms * scale, height: BAR_HEIGHT };
    const text = texts.find((it) => textWidth(it) < part.width - 6);
    x += part.width;
    if (part.width < 1) return [];
    return [
      box(part, 4, `scene-bar is-${tone}`),
      text ? label(centerOf(part), y + BAR_HEIGHT / 2, `is-${tone}`, text) : "",
      " ",
    ];
  });
  const title = `the ${request.is_write ? "write" : "read"} takes ${total_ms.toFixed(1)} ms`;
  return [label(2, y - 11, "is-start", title), " ", ...bars];
}

/** Shows whom a write waited for, or how a leader knew that it could serve a read, above the time that this took. @type {Lens} */
export function latency(frame, cast) {
  const request = frame.requests.findLast((it) => it.is_new);
  const area = { ...cast.area, height: cast.area.height - TIME_HEIGHT };
  const seat = request && cast.seatOf(request.coordinator);
  if (!request || !seat || area.height < 30) return timeBar(frame, cast);
  const x = Math.max(100, Math.min(WIDTH - 100, centerOf(seat)));
  const lease = { text: `${seat.name}'s lease: no new leader yet`, tone: "work", widthMax: 200 };
  // A lease that both runs have isn't what they are about.
  const above =
    request.has_lease && !cast.compared?.at(-1)?.requests.at(-1)?.has_lease
      ? [chip(x, area.y + 14, lease), " ", area.height > 44 ? label(WIDTH / 2, area.y + 36, "is-soft", LEASE_RULE) : ""]
      : request.is_write
        ? count({ ...frame, requests: [request] }, { ...cast, area })
        : [];
  return [...above, ...timeBar(frame, cast)];
}

/** The cards say what each node believes, so this adds only the request's time. @type {Lens} */
export const liveness = (frame, cast) => (cast.area.height < TIME_HEIGHT ? [] : timeBar(frame, cast));
