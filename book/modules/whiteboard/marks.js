// Turns a load run into marks on the drawing: meters, backlogs, failed boxes and the direction of the traffic.
import { drawnNode, parseAction, shapesNamed } from "./failures.js";
import { count, percent } from "./format.js";
import { HIGH_UTILIZATION, toneOfLoad } from "./shapes.js";

/** @type {Record<string, string>} */
const EVENT_BADGES = { fail: "down", restart: "restarts", isolate: "cut off", rebuild: "rebuilds" };

/** @param {string} target */
const isPlace = (target) => /^(zone|region) \d+$/.test(target);

/** Returns the events at one window of the run, or all of them. @param {LoadResult | undefined} load @param {number} [moment] */
export function eventsAt(load, moment) {
  const now = moment === undefined ? undefined : load?.timeline[moment]?.end_seconds;
  const active = load?.events.filter((it) => now === undefined || (it.start_seconds < now && now <= it.end_seconds));
  return (active ?? []).map((it) => parseAction(it.text));
}

/** Gives a box the average utilization of its other nodes. @param {BoxLoad} load */
function withoutBusiestNode(load) {
  const { machines, mean_utilization: means, utilization: highest } = load;
  if (machines < 2) return load;
  return { ...load, utilization: means.map((it, at) => Math.max(0, (it * machines - highest[at]) / (machines - 1))) };
}

/** @param {BoardShape} shape @param {LoadResult} load @param {number} [moment] @returns {BoardMark} */
function loadMark(shape, { boxes, backlogs, bottleneck, events, timeline }, moment) {
  // The first drawn node stands for the busiest one, unless an event can have loaded another.
  const isFurtherNode = Number(shape.node) > 1 && events.length === 0;
  const own = boxes
    .filter((it) => it.id === shape.runsAs && it.zone === null && it.tier !== "balancer")
    .map((it) => (isFurtherNode ? withoutBusiestNode(it) : it));
  if (own.length === 0) return {};
  /** @param {"utilization" | "queue"} name @param {number} [at] */
  const highest = (name, at) => Math.max(...own.flatMap((it) => (at === undefined ? it[name] : it[name][at])));
  const [utilization, waiting] = [highest("utilization", moment), highest("queue", moment)];
  const description = isFurtherNode
    ? `Apart from the busiest one, the nodes average ${percent(utilization)} of their capacity.`
    : `Its busiest node is at ${percent(utilization)} of its capacity.`;
  const hasBacklog = backlogs.some((it) => it.id === shape.runsAs) && waiting >= 1;
  const fill = shape.behavior === "queue" ? waiting / Math.max(1, highest("queue")) : undefined;
  /** @type {BoardMark} */
  const mark = { utilization, fill: fill !== undefined && waiting < 1 ? 0 : fill, description };
  // The drawing shows the failures and the peaks together, although a peak can come later, while a backlog drains.
  const isLate =
    moment === undefined &&
    events.length > 0 &&
    timeline.every(
      (it, at) =>
        highest("utilization", at) < HIGH_UTILIZATION || events.every((event) => event.end_seconds < it.end_seconds),
    );
  const badge = `${percent(utilization)} ${isLate ? "afterward" : "load"}`;
  if (bottleneck.id === shape.runsAs && bottleneck.resource === "space" && bottleneck.utilization > 1)
    return { ...mark, state: "overloaded", tone: "bad", badge: "full", description: bottleneck.sentence };
  if (utilization >= 1) return { ...mark, state: "overloaded", tone: "bad", badge };
  if (hasBacklog) return { ...mark, tone: "warning", badge: `${count(waiting)} waiting` };
  return utilization < HIGH_UTILIZATION ? mark : { ...mark, tone: toneOfLoad(utilization), badge };
}

/**
 * Returns the marks for one window of the run, or for its peak.
 * @param {BoardScene} scene @param {LoadResult | undefined} load @param {number | undefined} moment
 * @param {(link: BoardLink) => BoardMark["flow"]} flowOf
 */
export function marksOf({ shapes, links }, load, moment, flowOf) {
  /** @type {Map<string, BoardMark>} */
  const marks = new Map();
  if (!load) return marks;
  for (const shape of shapes) marks.set(shape.key, loadMark(shape, load, moment));
  const events = eventsAt(load, moment);
  /** Names a zone or a region, or counts them if the same thing happens to several. @param {string} target @param {string} verb */
  const placesLike = (target, verb) => {
    const [kind] = target.split(" ");
    const alike = events.filter((it) => it.verb === verb && isPlace(it.target) && it.target.startsWith(kind));
    const { size } = new Set(alike.map((it) => it.target));
    return size > 1 ? `${size} ${kind}s` : target;
  };
  for (const { verb, target, node, factor } of events) {
    // A zone or a region has no box of its own, so the stores in it show the event.
    if (isPlace(target) && !factor)
      for (const { key } of shapes.filter((it) => it.behavior === "store" && marks.get(it.key)?.state !== "overloaded"))
        marks.set(key, {
          ...marks.get(key),
          state: "troubled",
          badge: `${placesLike(target, verb)} ${EVENT_BADGES[verb]}`,
          tone: "warning",
        });
    const named = verb === "spike" ? shapes.filter((it) => it.behavior === "client") : shapesNamed(shapes, target);
    const drawn = drawnNode(shapes, target, node);
    for (const { key } of drawn ? [drawn] : named) {
      const isWhole = (drawn || !node) && !factor;
      const what = verb === "spike" ? `${factor} traffic` : verb === "slow" ? `${factor} slower` : EVENT_BADGES[verb];
      const badge = node && !drawn ? `node ${node} ${what}` : what;
      const state = !isWhole ? "troubled" : verb === "isolate" ? "isolated" : "down";
      marks.set(key, { ...(isWhole ? {} : marks.get(key)), state, badge, tone: isWhole ? "bad" : "warning" });
    }
  }
  /** @param {BoardShape} shape */
  const isOut = (shape) => ["down", "isolated"].includes(marks.get(shape.key)?.state ?? "");
  /** @param {BoardShape} shape */
  const isIdle = ({ runsAs }) => {
    const own = load.boxes.filter((it) => it.id === runsAs && it.zone === null);
    return (
      own.length > 0 &&
      own.every(({ throughput }) => (moment === undefined ? Math.max(...throughput) : throughput[moment]) === 0)
    );
  };
  for (const link of links) {
    const flow = flowOf(link);
    const [source, target] = flow === "backward" ? [link.to, link.from] : [link.from, link.to];
    if (isOut(target)) marks.set(link.key, { state: "broken" });
    else marks.set(link.key, { flow: isOut(source) || isIdle(target) ? undefined : flow });
  }
  return marks;
}

/** Numbers the boxes of a path, and once it is complete, fades the arrows that aren't on it. @param {BoardScene} scene @param {string[]} path */
export function marksOfPath({ shapes, links }, path, isComplete = true) {
  /** One drawn node stands for its whole store. @param {BoardShape} shape */
  const numberOf = ({ runsAs }) =>
    1 + path.findIndex((id) => (shapes.find((it) => it.id === id)?.runsAs ?? id) === runsAs);
  /** @type {Map<string, BoardMark>} */
  const marks = new Map();
  for (const shape of shapes.filter((it) => it.id && numberOf(it)))
    marks.set(shape.key, {
      state: "active",
      badge: `${numberOf(shape)}`,
      description: `Step ${numberOf(shape)} of the path.`,
    });
  for (const { key, from, to } of isComplete ? links : [])
    marks.set(key, { state: numberOf(from) && numberOf(to) ? "chosen" : "faded" });
  return marks;
}
