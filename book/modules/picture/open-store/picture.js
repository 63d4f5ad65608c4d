// The picture of one step, as a single SVG. A narrow picture shows either the cluster or the inside of a node.
import { drawn } from "../../core/elements.js";
import { closestData, div } from "../../whiteboard/controls.js";
import { svgDocument } from "../../whiteboard/export.js";
import { pointOn } from "../../whiteboard/geometry.js";
import { drawMessage } from "../../whiteboard/playback.js";
import { pillSize } from "../../whiteboard/text.js";
import { words } from "../narrator/words.js";
import { drawCluster } from "./draw-cluster.js";
import { drawNode } from "./draw-node.js";
import { curveOf, planPicture } from "./floor-plan.js";
import { CHIP_PITCH_PIXELS, label } from "./marks.js";
import { placeLabels } from "./placement.js";
import { CLIENT } from "./recording.js";

/** Below this width, the text of the whole picture would be too small. */
const WIDE_PIXELS_MIN = 820;
/** The smallest text is 13 px, which this scale keeps at 10 px. A picture scrolls in a box that is too low for it. */
const SCALE_MIN = 0.77;
/** In these runs, a narrow picture stays inside a node. In a power failure, it goes there between the requests. */
const STORAGE_REQUIREMENTS = ["memory", "overwrites", "searches", "diskless", "room"];
/** A picture of hash slots has no ring for these parts to describe. */
const RING_PARTS = ["hash ring", "virtual nodes"];
/** Where on its arrow a message rests if its usual place is taken. */
const OTHER_REST_PARTS = [0.5, 0.8, 0.35, 0.6, 0.72, 0.42, 0.25, 0.9, 0.15, 0.55, 0.85, 0.2, 0.1];
/** Only these runs show the zones of a store that ignores them. */
const ZONE_REQUIREMENTS = ["zone", "writable"];
const [WRITES_PIXELS, PADDING_PIXELS] = [18, 8];
/** A narrow picture shrinks to this scale to make room for its parts. */
const PARTS_SCALE_MIN = 0.92;
/** The parts that a check can turn off although the store has them, each with its engine setting and the reason. */
const SKIPPED_PARTS = [
  ["read repair", "readrepair", "It works in the background, so a read can't rely on it."],
  ["hinted handoff", "hints", "The run either has no failure, or has one that outlasts the hints."],
];

/** Returns a part as a run has it. @param {PartCard} part @param {StoreRecording} recording @returns {PartCard} */
function asRun(part, { settings }) {
  const [, setting, reason] = SKIPPED_PARTS.find(([name]) => name === part.name) ?? [];
  if (!setting || settings[setting] !== "off" || part.idle) return part;
  return {
    ...part,
    title: `${part.title}: off`,
    idle: `Your store has this part, but this run turns it off. ${reason}`,
  };
}

/**
 * Draws a step's messages.
 * @param {StoreDrawing} drawing @param {(places: BoardRect[]) => number} take Chooses where a message comes to rest.
 */
function drawMessages({ plan, step, sight }, take) {
  /** A node without keys still answers a request for its data. @param {StoreTrip} trip */
  const isEmpty = ({ label, from, to }) =>
    label === "data" &&
    sight.nodes.some((it) => (it.node === from || (step.isChapter && it.node === to)) && it.keyCount === 0);
  const trips = step.trips.filter((it) => !isEmpty(it));
  return trips.flatMap(({ from, to, label, tone, isUnfinished, round = 0 }) => {
    const [start, end] = [plan.seats.get(from), plan.seats.get(to)];
    if (!start || !end || start === end) return [];
    const curve = curveOf(start, end);
    const isBlocked =
      isUnfinished &&
      sight.moment.faults.some(
        ({ kind, groups }) => kind === "partition" && groups?.some((it) => it.includes(from) !== it.includes(to)),
      );
    // The client's messages rest on its side of the ring, where no others are.
    const usualPart = plan.isAlone
      ? 0.5
      : from === CLIENT || trips.filter((it) => it.to === to).length > 1
        ? 0.3
        : 0.66;
    const [parts, size] = [
      [usualPart, ...OTHER_REST_PARTS],
      pillSize(isBlocked || tone === "lost" ? `✕ ${label}` : label),
    ];
    const points = parts.map((it) => pointOn(curve, it));
    const best = take(points.map(({ x, y }) => ({ x: x - size.width / 2, y: y - size.height / 2, ...size })));
    const message = drawMessage([curve], label, isBlocked ? "lost" : tone, parts[best]);
    // A message that has no free place is only an arrow.
    if (best < 0) message.token.replaceChildren();
    return [{ ...message, round }];
  });
}

/**
 * A still picture has no controls, and is as high as it needs to be. Only a store that places its
 * replicas by zone shows them, because a search gives any other store zones that its recording doesn't have.
 * @param {string} name
 * @param {{ onPart?(name: string, idle?: string | null): void, onUpdate?(): void, isStill?: boolean, isNarrow?: boolean }} options
 */
export function createStorePicture(name, options) {
  const { onPart, onUpdate, isStill, isNarrow: isAlwaysNarrow } = options;
  const title = /\bstore$/i.test(name) ? name : `The store ${name}`;
  const svg = drawn("svg", { role: "group", "aria-label": title });
  const box = div("os-picture", svg);
  /** @type {{ recording: StoreRecording, step: StoreStep, sight: StoreSight, store?: PicturedStore } | undefined} */
  let shown;
  let [chosen, showsNode, isNarrow] = [0, false, false];
  /** @type {PartMarks} */
  let marks = {};
  /** @type {(progress: number) => void} */
  let move = () => {};
  const nameOf = (/** @type {number} */ node) => shown?.store?.node_names[node - 1] ?? `n${node}`;
  /** Gives the sizes of the design and of the run, if the run is scaled down. */
  const describeScale = () => {
    const total = shown?.store?.nodes ?? 0;
    return Number(shown?.recording.settings.nodes) < total
      ? `${total} nodes, run on ${shown?.sight.nodes.length}`
      : undefined;
  };

  /** @param {StoreDrawing} drawing @returns {{ shapes: Children, width: number, height: number }} */
  const compose = (drawing) => {
    const { plan, sight } = drawing;
    const { width, left, inside } = plan;
    const cluster = drawCluster(drawing);
    const isStacked = plan.isAlone || isStill;
    if (plan.isNarrow && !isStacked && !showsNode) return cluster;
    const top = plan.isNarrow && isStacked ? cluster.height : 0;
    const node = drawNode(drawing, { ...inside, y: top });
    if (plan.isNarrow)
      return {
        shapes: [...(top ? cluster.shapes : []), node.shape],
        width: Math.max(top && width, inside.width + 8),
        height: top + node.height,
      };
    const y = Math.max(8, (plan.height - node.height) / 2);
    const height = Math.max(plan.height, node.height + 16);
    node.shape.setAttribute("transform", `translate(0 ${y})`);
    const seat = plan.seats.get(chosen) ?? plan.client;
    const lens = `M${seat.x + seat.width} ${seat.y + 6}L${inside.x} ${y + 10}v${node.height - 20}L${seat.x + seat.width} ${seat.y + seat.height - 6}z`;
    const shapes = [
      drawn("rect", { class: "os-frame", x: left, y: 1, width: width - left - 2, height: height - 2, rx: 16 }),
      label(shown?.store?.heading ?? name, left + 16, 27, "os-title is-start", 120),
      label(describeScale() ?? words.counted(sight.nodes.length, "node"), left + 16, 45, "os-note is-start"),
      seat.facing.x < 0 ? drawn("path", { class: "os-lens", d: lens }) : "",
      ...cluster.shapes,
      node.shape,
    ];
    return { shapes, width, height };
  };

  const draw = (isWhole = false) => {
    if (!shown) return { width: 0, height: 0 };
    const { recording, step, sight, store } = shown;
    // A candidate draws the coordinator of a quorum, so it is there even if nobody has named it.
    const hasQuorums =
      !recording.film.scene.leaders && store?.parts.some((it) => it.is_present && it.name === "quorums");
    const parts = store?.parts.filter((it) => it.is_present || (hasQuorums && it.name === "coordinator")) ?? [];
    const showsZones = parts.some((it) => it.name === "zones") || ZONE_REQUIREMENTS.includes(step.requirement ?? "");
    const wide = planPicture(recording, false, showsZones);
    const widthMin = Math.max(WIDE_PIXELS_MIN, wide.width * SCALE_MIN + 2 * PADDING_PIXELS);
    isNarrow = isAlwaysNarrow ?? (box.clientWidth > 0 ? box.clientWidth < widthMin : isNarrow);
    const plan = isNarrow && !isWhole ? planPicture(recording, true, showsZones) : wide;
    if (sight.nodes.every((it) => it.node !== chosen)) {
      const replicas = sight.nodes.filter((it) => it.isReplica);
      chosen = (replicas.find((it) => plan.zones[1].nodes.includes(it.node)) ?? replicas[0] ?? sight.nodes[0]).node;
    }
    // A requirement's run has one row of parts, so that the picture doesn't jump when a caption grows.
    const spareHeight =
      isStill || plan.isAlone
        ? Infinity
        : step.isChapter
          ? CHIP_PITCH_PIXELS
          : box.clientHeight / PARTS_SCALE_MIN - plan.height;
    const isPartitioned = store?.is_partitioned ?? true;
    const drawing = {
      recording,
      step,
      sight,
      plan,
      parts: parts
        .filter((it) => plan.kind !== "slots" || !RING_PARTS.includes(it.name))
        .map((it) => asRun(it, recording)),
      designSettings: store?.settings ?? {},
      marks,
      spareHeight,
      isPartitioned,
      chosen,
      nameOf,
    };
    const { shapes, width, height } = compose(drawing);
    const focused = ["seat", "part"].map(
      (it) => svg.contains(document.activeElement) && closestData(document.activeElement, it),
    );
    // A narrow picture lists the writes above everything else.
    const above = plan.isNarrow && step.writes ? WRITES_PIXELS : 0;
    svg.setAttribute("viewBox", `0 ${-above} ${width} ${height + above}`);
    svg.replaceChildren(...shapes);
    const messages = placeLabels(svg, { x: 0, y: -above, width, height: height + above }, (take) =>
      plan.isNarrow && showsNode && !plan.isAlone ? [] : drawMessages(drawing, take),
    );
    // The arrows pass behind the badges.
    svg.append(...messages.map((it) => it.trail), ...svg.querySelectorAll(":scope > .wb-badge"));
    svg.append(...messages.map((it) => it.token));
    for (const control of isStill ? svg.querySelectorAll("[tabindex]") : [])
      for (const name of ["role", "tabindex", "aria-pressed", "aria-label"]) control.removeAttribute(name);
    svg.style.maxHeight = `${(plan.isNarrow ? Math.min(1.2, (box.clientWidth || width) / width) : 1.4) * (height + above)}px`;
    const scaleMin = isStill ? 0 : Math.min(SCALE_MIN, box.clientWidth / width);
    box.style.setProperty("--picture-height-min", `${Math.ceil(scaleMin * (height + above))}px`);
    /** @type {SVGElement | null} */ (
      svg.querySelector(`[data-seat="${focused[0]}"], [data-part="${focused[1]}"]`)
    )?.focus();
    const rounds = 1 + Math.max(0, ...messages.map((it) => it.round));
    move = (progress) => {
      for (const it of messages) it.move(Math.min(1, progress * rounds - it.round));
    };
    move(1);
    return { width, height };
  };
  const update = () => {
    draw();
    onUpdate?.();
  };

  /** @param {Event} event */
  const activate = (event) => {
    const [node, part] = ["seat", "part"].map((it) => closestData(event.target, it));
    if (event instanceof KeyboardEvent && event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    const card = shown?.store?.parts.find((it) => it.name === part);
    if (part) onPart?.(part, shown && card && asRun(card, shown.recording).idle);
    if (!node) return;
    chosen = Number(node);
    update();
  };
  if (!isStill) svg.onclick = svg.onkeydown = activate;
  let drawnSize = "";
  new ResizeObserver(() => {
    const size = `${box.clientWidth} ${isNarrow && !isStill && box.clientHeight}`;
    if (size !== drawnSize) requestAnimationFrame(update);
    drawnSize = size;
  }).observe(box);

  return {
    box,
    nameOf,
    chosen: () => chosen,
    /** Whether the cluster and the inside of a node are separate views. */
    isSplit: () => isNarrow && !!shown && shown.recording.zones.size > 1,
    /** The title of the cluster's view. A narrow picture has no heading to say that the run is scaled down. */
    clusterTitle: () => describeScale() ?? "Cluster",
    showsNode: () => showsNode,
    /** @param {boolean} isInside */
    lookInside(isInside) {
      showsNode = isInside;
      update();
    },
    /** @param {PartMarks} marked */
    mark(marked) {
      marks = marked;
      draw();
    },
    /** Lets the next step choose the node to look inside. */
    forgetChoice() {
      chosen = 0;
    },
    /** Returns a function that moves the step's messages. @param {StoreRecording} recording @param {StoreStep} step @param {PicturedStore} [store] */
    show(recording, step, store) {
      const sight = recording.sightAt(step.place, step.isChapter);
      shown = { recording, step, sight, store };
      chosen = step.node ?? chosen;
      showsNode = step.requirement === "power" ? !step.request : STORAGE_REQUIREMENTS.includes(step.requirement ?? "");
      update();
      return (/** @type {number} */ progress) => move(progress);
    },
    /** Exports the whole picture, even from a narrow screen. */
    toSvg() {
      const { width, height } = draw(true);
      const parts = shown?.store?.parts.filter((it) => it.is_present).map((it) => it.title);
      const area = { x: -12, y: -12, width: width + 24, height: height + 24 };
      const text = svgDocument(box, [...svg.children], area, title, `Parts: ${parts?.join(", ") || "none"}.`);
      draw();
      return text;
    },
  };
}
