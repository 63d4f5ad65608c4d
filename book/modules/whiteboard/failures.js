// The failures and spikes of the load run: which ones a box or an arrow can have, and how they read as sentences.
import { element } from "../core/elements.js";
import { iconButton, panelSection, textButton, whenChanged } from "./controls.js";
import { findBox } from "./edits.js";
import { capitalized } from "./format.js";
import { hasMachines } from "./kinds.js";

const RUN_SECONDS_DEFAULT = 60;
/** @type {Record<string, string>} */
const SYNONYMS = { kill: "fail", crash: "fail", replace: "rebuild" };
/** @type {Record<string, string>} */
const PREDICATES = { fail: "is down", restart: "restarts", isolate: "is unreachable", rebuild: "is rebuilt" };

/** Returns an event without its times, such as `fail db`. @param {string} event */
export const actionOf = (event) =>
  event
    .replace(/^[^:]*:/, "")
    .trim()
    .toLowerCase()
    .replace(/\s+/g, " ");

/** Splits an action into its verb, its target, and any node and factor. @param {string} action */
export function parseAction(action) {
  const [, verb = "", target = "", node, factor] =
    /^(\S+)(?: (?!\S+x$)(.+?))?(?: node ([\d.]+))?(?: (\S+x))?$/.exec(action) ?? [];
  return { verb: SYNONYMS[verb] ?? verb, target, node, factor };
}

/** Returns the shapes that an event's target names, by ID or else by type. @param {BoardShape[]} shapes @param {string} target */
export function shapesNamed(shapes, target) {
  const named = shapes.filter((it) => it.id && [it.id, it.runsAs].some((id) => id.toLowerCase() === target));
  return named.length > 0 ? named : shapes.filter((it) => it.behavior === target);
}

/** Returns the shape that is drawn for exactly the machines of an event. @param {BoardShape[]} shapes @param {string} target @param {string} [node] */
export const drawnNode = (shapes, target, node) => shapesNamed(shapes, target).find((it) => node && it.node === node);

/** Returns a clause such as "Cassandra is down". @param {BoardShape[]} shapes @param {string} action */
export function describeAction(shapes, action) {
  const { verb, target, node, factor } = parseAction(action);
  if (verb === "spike") return `traffic spikes to ${factor}`;
  const whole = shapesNamed(shapes, target).find((it) => it.id === it.runsAs || it.id.toLowerCase() === target);
  const name = whole?.name ?? target;
  const subject = drawnNode(shapes, target, node)?.name ?? (node ? `node ${node} of ${name}` : name);
  return `${subject} ${verb === "slow" ? `is ${factor} slower` : (PREDICATES[verb] ?? verb)}`;
}

/** Lists what can happen to a box or an arrow. The Break tool causes the first. @param {import("./board.js").BoardParts} board @param {string} key */
export function failuresOf(board, key) {
  const [shape, link, sketch] = [board.shapeOf(key), board.linkOf(key), board.design.sketch()];
  const target =
    (link && (board.flowOf(link) === "backward" || link.to.behavior === "client" ? link.from : link.to)) ?? shape;
  const box = sketch && target && findBox(sketch, target.id);
  if (!target || !box) return [];
  if (target.behavior === "client") return link ? [] : [{ label: "Traffic spike", action: "spike 3x" }];
  const whole = target.runsAs.toLowerCase();
  const id = target.node ? `${whole} node ${target.node}` : whole;
  if (link) return [{ label: `Cut off ${target.name}`, action: `isolate ${id}` }];
  const machines = [
    target.node
      ? { label: "Crash all nodes", action: `fail ${whole}` }
      : { label: "Crash one node", action: `fail ${whole} node 1` },
    { label: "Slow down", action: `slow ${id} 10x` },
  ];
  return [
    { label: "Crash", action: `fail ${id}` },
    { label: "Restart", action: `restart ${id}` },
    ...(hasMachines(board.design.view(), box) ? machines : []),
  ];
}

/** Adds an event early enough to show the recovery, or removes it. @param {import("./board.js").BoardParts} board @param {string} action */
export function toggleFailure({ design, state }, action) {
  const sixth = Math.max(1, Math.round((design.view().seconds ?? RUN_SECONDS_DEFAULT) / 6));
  const times = action.startsWith("restart") ? `${sixth}s` : `${sixth}s..${3 * sixth}s`;
  design.edit((sketch) => {
    const others = sketch.events.filter((it) => actionOf(it) !== action.toLowerCase());
    state.replaysNextRun = others.length === sketch.events.length;
    sketch.events = state.replaysNextRun ? [...others, `${times}: ${action}`] : others;
  });
}

/** The side panel's list of events, each with its times. @param {import("./board.js").BoardParts} board */
export function createFailureList(board) {
  const { design, state } = board;
  const list = element("ul", { className: "wb-events" });
  const replay = textButton("Replay", () => board.replayRun(), "is-link", "play");
  const box = panelSection("Failures", replay, list);
  const rebuild = whenChanged();

  /** @param {string} event @param {number} index @param {string} clause */
  const row = (event, index, clause) => {
    const times = element("input", { type: "text", value: event.split(":")[0].trim(), ariaLabel: `When ${clause}` });
    times.title = "A start such as 10s, or a period such as 10s..30s";
    times.onchange = () =>
      design.edit((sketch) => sketch.events.splice(index, 1, `${times.value}: ${actionOf(event)}`));
    const repair = iconButton("close", `Remove: ${clause}`, () =>
      design.edit((sketch) => sketch.events.splice(index, 1)),
    );
    const controls = board.hasFailures ? [times, repair] : [element("small", {}, times.value)];
    return element("li", { className: "wb-event" }, element("span", {}, capitalized(clause)), ...controls);
  };

  return {
    box,
    show() {
      const events = design.sketch()?.events ?? [];
      const clauses = events.map((it) => describeAction(board.scene().shapes, actionOf(it)));
      box.hidden = events.length === 0;
      replay.hidden = !board.runs.result().load || state.moment !== undefined;
      rebuild([events, clauses], () => list.replaceChildren(...events.map((it, at) => row(it, at, clauses[at]))));
    },
  };
}
