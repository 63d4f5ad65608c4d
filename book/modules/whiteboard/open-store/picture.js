// The map of a store at rest, as a single SVG. A narrow map shows either the cluster or the inside of a node.
import { drawn } from "../../core/elements.js";
import { words } from "../../picture/narrator/words.js";
import { closestData, div } from "../controls.js";
import { svgDocument } from "../export.js";
import { drawCluster } from "./draw-cluster.js";
import { drawNode } from "./draw-node.js";
import { planPicture } from "./floor-plan.js";
import { label } from "./marks.js";

/** Below this width, the text of the whole picture would be too small. */
const WIDE_PIXELS_MIN = 820;
/** The smallest text is 13 px, which this scale keeps at 12 px. A picture scrolls in a box that is too low for it. */
const SCALE_MIN = 0.925;
/** The height of the line that says how many nodes a narrow picture draws. */
const SCALE_LINE_PIXELS = 16;
/** A picture of hash slots has no ring for these parts to describe. */
const RING_PARTS = ["hash ring", "virtual nodes"];
const PADDING_PIXELS = 8;

/**
 * A still picture has no controls, and is as high as it needs to be. Only a store that places its replicas by zone shows
 * them. With `showsScale`, the heading says how many of the design's nodes are drawn.
 * @param {string} name
 * @param {{ onPart?(name: string): void, onUpdate?(): void, isStill?: boolean, isNarrow?: boolean, showsScale?: boolean }} options
 */
export function createStorePicture(name, options) {
  const { onPart, onUpdate, isStill, isNarrow: isAlwaysNarrow } = options;
  const title = /\bstore$/i.test(name) ? name : `The store ${name}`;
  const svg = drawn("svg", { role: "group", "aria-label": title });
  const box = div("os-picture", svg);
  /** @type {{ recording: StoreRecording, store: StoreDescription } | undefined} */
  let shown;
  let [chosen, showsNode, isNarrow] = [0, false, false];
  /** @type {PartMarks} */
  let marks = {};
  const nameOf = (/** @type {number} */ node) => shown?.store.node_names[node - 1] ?? `n${node}`;
  /** @param {number} count The number of nodes that are drawn. */
  const describeSize = (count) => {
    const total = shown?.store.nodes ?? 0;
    return count >= total ? words.counted(count, "node") : options.showsScale ? `${count} of its ${total} nodes` : "";
  };

  /** @param {StoreDrawing} drawing @returns {{ shapes: Children, width: number, height: number }} */
  const compose = (drawing) => {
    const { plan, sight } = drawing;
    const { width, left, inside } = plan;
    const cluster = drawCluster(drawing);
    const isStacked = plan.isAlone || isStill;
    if (plan.isNarrow && !isStacked && !showsNode) {
      if (sight.nodes.length >= (shown?.store.nodes ?? 0) || !options.showsScale) return cluster;
      const scale = label(describeSize(sight.nodes.length), plan.width / 2, 12, "os-note");
      const shapes = [scale, drawn("g", { transform: `translate(0 ${SCALE_LINE_PIXELS})` }, ...cluster.shapes)];
      return { ...cluster, shapes, height: cluster.height + SCALE_LINE_PIXELS };
    }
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
      label(name, left + 16, 27, "os-title is-start", 120),
      label(describeSize(sight.nodes.length), left + 16, 45, "os-note is-start"),
      seat.facing.x < 0 ? drawn("path", { class: "os-lens", d: lens }) : "",
      ...cluster.shapes,
      node.shape,
    ];
    return { shapes, width, height };
  };

  const draw = (isWhole = false) => {
    if (!shown) return { width: 0, height: 0 };
    const { recording, store } = shown;
    const { sight } = recording;
    // A candidate draws the coordinator of a quorum, so it is there even if nobody has named it.
    const hasQuorums = !recording.hasLeaders && store.parts.some((it) => it.is_present && it.name === "quorums");
    const parts = store.parts.filter((it) => it.is_present || (hasQuorums && it.name === "coordinator"));
    const showsZones = parts.some((it) => it.name === "zones");
    const wide = planPicture(recording, false, showsZones);
    const widthMin = Math.max(WIDE_PIXELS_MIN, wide.width * SCALE_MIN + 2 * PADDING_PIXELS);
    isNarrow = isAlwaysNarrow ?? (box.clientWidth > 0 ? box.clientWidth < widthMin : isNarrow);
    const plan = isNarrow && !isWhole ? planPicture(recording, true, showsZones) : wide;
    if (!chosen) {
      const replicas = sight.nodes.filter((it) => it.state !== "idle");
      chosen = (replicas.find((it) => plan.zones[1].nodes.includes(it.node)) ?? replicas[0] ?? sight.nodes[0]).node;
    }
    const drawing = {
      recording,
      sight,
      plan,
      parts: parts.filter((it) => plan.kind !== "slots" || !RING_PARTS.includes(it.name)),
      designSettings: store.settings,
      marks,
      spareHeight:
        isStill || plan.isAlone
          ? Infinity
          : box.clientHeight / SCALE_MIN - plan.height - (options.showsScale ? SCALE_LINE_PIXELS + PADDING_PIXELS : 0),
      spareWidth: options.showsScale ? (box.clientWidth - 2 * PADDING_PIXELS) / SCALE_MIN - plan.width : 0,
      isPartitioned: store.is_partitioned,
      chosen,
      nameOf,
    };
    const { shapes, width, height } = compose(drawing);
    const focused = ["seat", "part"].map(
      (it) => svg.contains(document.activeElement) && closestData(document.activeElement, it),
    );
    svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
    svg.replaceChildren(...shapes);
    for (const control of isStill ? svg.querySelectorAll("[tabindex]") : [])
      for (const name of ["role", "tabindex", "aria-pressed", "aria-label"]) control.removeAttribute(name);
    svg.style.maxHeight = `${(plan.isNarrow ? Math.min(1.2, (box.clientWidth || width) / width) : 1.4) * height}px`;
    const scaleMin = isStill ? 0 : Math.min(SCALE_MIN, box.clientWidth / width);
    box.style.setProperty("--picture-height-min", `${Math.ceil(scaleMin * height)}px`);
    /** @type {SVGElement | null} */ (
      svg.querySelector(`[data-seat="${focused[0]}"], [data-part="${focused[1]}"]`)
    )?.focus();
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
    if (part) onPart?.(part);
    if (node) choose(Number(node));
  };
  /** @param {number} node */
  const choose = (node) => {
    chosen = node;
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
    choose,
    /** Whether the cluster and the inside of a node are separate views. */
    isSplit: () => isNarrow && !!shown && shown.recording.zones.size > 1,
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
    /** @param {StoreRecording} recording @param {StoreDescription} store */
    show(recording, store) {
      [shown, chosen, showsNode] = [{ recording, store }, 0, false];
      update();
    },
    /** Exports the whole picture, even from a narrow screen. */
    toSvg() {
      const { width, height } = draw(true);
      const parts = shown?.store.parts.filter((it) => it.is_present).map((it) => it.title);
      const area = { x: -12, y: -12, width: width + 24, height: height + 24 };
      const text = svgDocument(box, [...svg.children], area, title, `Parts: ${parts?.join(", ") || "none"}.`);
      draw();
      return text;
    },
  };
}
