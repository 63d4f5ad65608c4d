// A scene plays one step of a run: the nodes that take part, the step's messages, and one mechanism at work. It draws only
// what the step's frame has, and Rust makes each frame from the engine's facts.
import { div, drawn } from "../../core/elements.js";
import { drawClients, drawCuts, drawSeat } from "./cards.js";
import { inside } from "./inside.js";
import { log, retries, versions } from "./order.js";
import { copies, count, handoff, hints } from "./replicas.js";
import { ring } from "./ring.js";
import { HEIGHT, label, optional, shortened, WIDTH } from "./shapes.js";
import { latency, liveness } from "./time.js";
import { trees } from "./trees.js";
import { createFlights, drawLinks, drawWires, routesOf } from "./wires.js";

/** @type {Record<SceneLens, Lens>} */
const LENSES = {
  count,
  copies,
  versions,
  retries,
  hints,
  handoff,
  log,
  latency,
  liveness,
  ring,
  inside,
  expiry: inside,
  trees,
};
/** A reader can't take in more. The optional labels give way first, and then the chips on the wires. */
const LABELS_MAX = 20;
const [ROUND_MS, STEP_MS_MAX] = [450, 1200];

/** @param {(name: string, node: number) => void} [onNode] Called when a node is pressed. Without it, a node isn't a button. */
export function createScene(onNode) {
  const layers = ["bands", "cuts", "clients", "seats", "lens", "wires"].map((name) =>
    drawn("g", { class: `scene-${name}` }),
  );
  const [bandLayer, cutLayer, clientLayer, seatLayer, lensLayer, wireLayer] = layers;
  const flights = createFlights();
  const attributes = { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: "group", "aria-label": "The store" };
  const svg = drawn("svg", attributes, ...layers, flights.layer);
  /** The seats stay in the page, so that none loses the focus. @type {Map<string, SVGElement>} */
  const seats = new Map();
  let [animation, drawnState] = [0, ""];

  /** @param {Seat} seat */
  const elementOf = ({ name, nodes }) => {
    const isButton = onNode && nodes.length === 1;
    const made =
      seats.get(name) ??
      drawn("g", { ...(isButton ? { role: "button", tabindex: 0 } : { role: "group" }), "data-seat": name });
    if (isButton) {
      made.onclick = () => onNode(name, nodes[0]);
      made.onkeydown = (event) => {
        if (event.key !== "Enter" && event.key !== " ") return;
        event.preventDefault();
        event.stopPropagation();
        onNode(name, nodes[0]);
      };
    }
    seats.set(name, made);
    if (!made.parentNode) seatLayer.append(made);
    return made;
  };

  /** Draws everything but the messages. @param {Cast} cast @param {ShownFrame} frame @param {ShownFrame} lensFrame @param {boolean} isOver @param {StepRemarks} remarks */
  const drawState = (cast, frame, lensFrame, isOver, remarks) => {
    const top = Math.min(
      ...cast.seats.map((it) => it.y),
      frame.links?.length || frame.nodes.some((it) => it.cut_from.length) ? 56 : HEIGHT,
    );
    const [from, to] =
      cast.lens === "ring" ? (frame.ring?.tokens.length ? [0, 186] : [126, HEIGHT]) : [top - 8, cast.area.y - 2];
    svg.setAttribute("viewBox", cast.isCropped ? `0 ${from} ${WIDTH} ${to - from}` : attributes.viewBox);
    for (const [name, seat] of seats) if (cast.seats.every((it) => it.name !== name)) seat.remove();
    for (const seat of cast.seats) {
      const made = elementOf(seat);
      made.replaceChildren(...drawSeat(seat, frame, cast));
      const [node, ...others] = frame.nodes.filter((it) => seat.nodes.includes(it.node));
      if (others.length === 0 && node?.description) made.setAttribute("aria-description", node.description);
      else made.removeAttribute("aria-description");
      // A card that is too narrow for its name still needs one.
      made.ariaLabel = onNode && !made.textContent?.trim() ? seat.name : null;
    }
    const corner = cast.seats.concat(cast.clients).some((it) => it.isTop && it.x < 90);
    const subject =
      frame.subject &&
      !corner &&
      !cast.isCropped &&
      !cast.hasOwnCards &&
      label(2, 14, "is-start is-soft", shortened(frame.subject, 92));
    cutLayer.replaceChildren(...drawCuts(frame, cast), ...drawLinks(frame, cast), subject ? optional(subject) : "");
    clientLayer.replaceChildren(...drawClients(frame, cast, isOver, remarks));
    const shapes = cast.lens ? LENSES[cast.lens](lensFrame, cast) : [];
    bandLayer.replaceChildren(...(cast.hasOwnCards ? [] : shapes));
    lensLayer.replaceChildren(...(cast.hasOwnCards ? shapes : []));
  };
  const countLabels = () => svg.querySelectorAll("text").length;
  /** Returns how many chips the wires can have. */
  const spareLabels = () =>
    Math.max(
      0,
      LABELS_MAX -
        layers
          .slice(0, -1)
          .flatMap((it) => [...it.querySelectorAll("text")])
          .filter((it) => !it.closest(".is-optional")).length,
    );
  /** @param {number} chips The number of chips that are about to be added. */
  const hideOptional = (chips) => {
    const optionals = [...svg.querySelectorAll(".is-optional")];
    while (countLabels() + chips > LABELS_MAX && optionals.length > 0) optionals.pop()?.remove();
  };

  return {
    box: div("scene", svg),
    /** @param {(name: string) => boolean} isSelected */
    select(isSelected) {
      for (const [name, seat] of seats)
        if (seat.role === "button") seat.setAttribute("aria-pressed", `${isSelected(name)}`);
    },
    /**
     * Plays a step. Without the frame before it, or without motion, this shows its end at once. The promise resolves at the end.
     * @param {Cast} cast @param {ShownFrame} frame @param {ShownFrame} [before] @param {StepRemarks} [remarks]
     */
    show(cast, frame, before, remarks = {}) {
      cancelAnimationFrame(animation);
      wireLayer.replaceChildren();
      drawState(cast, frame, frame, true, remarks);
      const routes = routesOf(frame, cast, spareLabels());
      const chips = routes.filter((it) => it.rest).length;
      hideOptional(chips);
      const rounds = Math.max(-1, ...routes.map((it) => it.round)) + 1;
      const isStill = !before || matchMedia("(prefers-reduced-motion: reduce)").matches;
      const [start, roundMs] = [performance.now(), Math.min(ROUND_MS, STEP_MS_MAX / Math.max(1, rounds))];
      let drawnRound = rounds;
      /** @param {() => void} finish */
      const advance = (finish) => {
        const time = isStill ? rounds : Math.min(rounds, (performance.now() - start) / roundMs);
        // A node's card changes when a message that carries a value reaches it.
        const arrivals = routes.filter(
          ({ wire, round }) => round + 1 <= time && !wire.is_lost && wire.purpose !== "reply",
        );
        /** @param {ShownNode} node */
        const nodeNow = (node) => {
          const hasChanged =
            time === rounds || arrivals.some(({ wire }) => wire.to === node.node && wire.values.length > 0);
          const { values, hints } = (!hasChanged && before?.nodes.find((it) => it.node === node.node)) || node;
          return { ...node, values, hints };
        };
        if (drawnRound !== Math.floor(time)) {
          wireLayer.replaceChildren();
          drawState(
            cast,
            { ...frame, nodes: frame.nodes.map(nodeNow) },
            (time < rounds && before) || frame,
            time === rounds,
            remarks,
          );
          hideOptional(chips);
        }
        drawnRound = Math.floor(time);
        wireLayer.replaceChildren(...drawWires(routes, time));
        if (time < rounds) animation = requestAnimationFrame(() => advance(finish));
        else finish();
      };
      return /** @type {Promise<void>} */ (new Promise(advance));
    },
    /** Shows one moment of a recording, whose own clock moves the messages. @param {Cast} cast @param {ShownFrame} frame @param {Flight[]} messages */
    showMoment(cast, frame, messages) {
      const state = JSON.stringify([frame, cast.lens, cast.seats, messages.length]);
      if (state !== drawnState) drawState(cast, frame, frame, true, {});
      drawnState = state;
      flights.show(messages, cast, spareLabels());
      hideOptional(0);
    },
  };
}
