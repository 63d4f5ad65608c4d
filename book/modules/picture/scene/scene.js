// A scene plays one step of a run: the nodes that take part, the step's messages, and one mechanism at work. It draws only
// what the step's frame has, and Rust makes each frame from the engine's facts.
import { div, drawn } from "../../core/elements.js";
import { drawClient, drawCuts, drawNode } from "./cards.js";
import { CLIENT } from "./cast.js";
import { LENSES } from "./lenses.js";
import { HEIGHT, WIDTH } from "./shapes.js";
import { drawWires, routesOf } from "./wires.js";

/** A reader can't take in more. The chips on the wires give way first. */
const LABELS_MAX = 20;
const [ROUND_MS, STEP_MS_MAX] = [450, 1200];

/** @param {(name: string) => void} onNode Called when a node is pressed. */
export function createScene(onNode) {
  const [lensLayer, cutLayer, clientLayer, seatLayer, wireLayer] = ["lens", "cuts", "clients", "seats", "wires"].map(
    (name) => drawn("g", { class: `scene-${name}` }),
  );
  const attributes = { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: "group", "aria-label": "The store" };
  const svg = drawn("svg", attributes, lensLayer, cutLayer, clientLayer, seatLayer, wireLayer);
  /** The seats stay in the page, so that none loses the focus. @type {Map<string, SVGElement>} */
  const buttons = new Map();
  let animation = 0;

  /** @param {string} name */
  const buttonOf = (name) => {
    const made = buttons.get(name) ?? drawn("g", { role: "button", tabindex: 0, "data-seat": name });
    made.onclick = () => onNode(name);
    made.onkeydown = (event) => {
      if (event.key !== "Enter" && event.key !== " ") return;
      event.preventDefault();
      event.stopPropagation();
      onNode(name);
    };
    buttons.set(name, made);
    if (!made.parentNode) seatLayer.append(made);
    return made;
  };

  return {
    box: div("scene", svg),
    /** @param {(name: string) => boolean} isSelected */
    select(isSelected) {
      for (const [name, button] of buttons) button.setAttribute("aria-pressed", `${isSelected(name)}`);
    },
    /**
     * Plays a step. Without the frame before it, or without motion, this shows its end at once.
     * @param {import("./cast.js").Cast} cast @param {SceneLens | null} lens @param {SceneFrame} frame @param {SceneFrame} [before]
     */
    show(cast, lens, frame, before) {
      cancelAnimationFrame(animation);
      const names = [...cast.seats.values()].filter((it) => it.node !== CLIENT).map((it) => it.name);
      for (const [name, button] of buttons) if (!names.includes(name)) button.remove();
      cutLayer.replaceChildren(...drawCuts(frame, cast));
      /** @param {(node: number) => boolean} hasChanged @param {boolean} isOver */
      const drawState = (hasChanged, isOver) => {
        for (const node of frame.nodes
          .filter((it) => cast.seats.has(it.node))
          .sort((a, b) => cast.nameOf(a.node).localeCompare(cast.nameOf(b.node)))) {
          const { values, hints } =
            (!hasChanged(node.node) && before?.nodes.find((it) => it.node === node.node)) || node;
          buttonOf(cast.nameOf(node.node)).replaceChildren(...drawNode({ ...node, values, hints }, frame, cast));
        }
        clientLayer.replaceChildren(drawClient(frame, cast, isOver));
        lensLayer.replaceChildren(...(lens ? LENSES[lens]((!isOver && before) || frame, cast) : []));
      };
      wireLayer.replaceChildren();
      drawState(() => true, true);
      const routes = routesOf(frame, cast, Math.max(0, LABELS_MAX - svg.querySelectorAll("text").length));
      const rounds = (routes.at(-1)?.round ?? -1) + 1;
      const isStill = !before || matchMedia("(prefers-reduced-motion: reduce)").matches;
      const [start, roundMs] = [performance.now(), Math.min(ROUND_MS, STEP_MS_MAX / rounds)];
      let drawnRound = rounds;
      const advance = () => {
        const time = isStill ? rounds : Math.min(rounds, (performance.now() - start) / roundMs);
        // A node's card changes when a message that carries a value reaches it.
        const arrivals = routes.filter(
          ({ wire, round }) => round + 1 <= time && !wire.is_lost && wire.purpose !== "reply",
        );
        const hasChanged = (/** @type {number} */ node) =>
          time === rounds || arrivals.some(({ wire }) => wire.to === node && wire.values.length > 0);
        if (drawnRound !== Math.floor(time)) drawState(hasChanged, time === rounds);
        drawnRound = Math.floor(time);
        wireLayer.replaceChildren(...drawWires(routes, time));
        if (time < rounds) animation = requestAnimationFrame(advance);
      };
      advance();
    },
  };
}
