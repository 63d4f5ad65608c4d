// The picture of the ring toy: arcs, keys, and tokens that are dragged, or moved by the arrow keys.
import { drawn } from "../../core/elements.js";

// Radii: of the keys, of the band, of the nodes' names.
const [KEYS, BAND, NAMES] = [86, 108, 135];
// Past so many tokens only whole nodes are dragged.
const HANDLES_MAX = 40;
const around = (turn, radius) => [radius * Math.sin(2 * Math.PI * turn), -radius * Math.cos(2 * Math.PI * turn)];
const arc = (from, to) => {
  const bow = (turn) => `A${BAND},${BAND} 0 0 1 ${around(turn, BAND)}`;
  return `M${around(from, BAND)}${bow((from + to) / 2)}${bow(to)}`;
};

/** @param {() => void} grab @param {(node: number, index: number | undefined, by: number) => void} move */
export const wheel = (grab, move) => {
  const [band, grips] = [drawn("g", { "aria-hidden": true }), drawn("g", {})];
  const box = drawn(
    "svg",
    { class: "wheel", viewBox: "-150 -150 300 300", role: "group", "aria-label": "Hash ring" },
    band,
    grips,
  );
  // They stay while the rest is drawn again, and with them the pointer and the focus.
  const handles = new Map();

  const turnOf = ({ clientX, clientY }) => {
    const { x, y, width, height } = box.getBoundingClientRect();
    return Math.atan2(clientX - x - width / 2, y + height / 2 - clientY) / (2 * Math.PI);
  };

  // Of one token, or without an index of all that a node has.
  const makeHandle = (name, node, index) => {
    const look =
      index === undefined ? [drawn("circle", { r: 13 }), drawn("text", { y: 4 }, name)] : [drawn("circle", { r: 6 })];
    const handle = drawn(
      "g",
      { class: `handle tint-${node}`, tabindex: 0, role: "slider", "aria-label": name },
      drawn("circle", { class: "grip", r: 15 }),
      ...look,
    );
    let last;
    handle.onpointerdown = (event) => {
      handle.setPointerCapture(event.pointerId);
      last = turnOf(event);
      grab();
    };
    handle.onpointermove = (event) => {
      if (!handle.hasPointerCapture(event.pointerId)) return;
      move(node, index, turnOf(event) - last);
      last = turnOf(event);
    };
    // A thumb on a handle drags it; elsewhere it scrolls the page.
    handle.addEventListener("touchstart", (event) => event.preventDefault(), { passive: false });
    handle.addEventListener("focus", grab);
    handle.onkeydown = (event) => {
      const by = { ArrowRight: 0.01, ArrowUp: 0.01, ArrowLeft: -0.01, ArrowDown: -0.01 }[event.key];
      if (!by) return;
      event.preventDefault();
      move(node, index, by);
    };
    return grips.appendChild(handle);
  };

  const showHandles = (members, tokens) => {
    const wanted = [
      ...members.map(({ node, tokens }) => ({ name: `n${node}`, node, turn: tokens[0] })),
      ...(tokens.length > HANDLES_MAX
        ? []
        : tokens.map((it) => ({ ...it, name: `token ${it.index + 1} of n${it.node}` }))),
    ];
    for (const [name, handle] of handles)
      if (!wanted.some((it) => it.name === name) && handles.delete(name)) handle.remove();
    for (const { name, node, index, turn } of wanted) {
      if (!handles.has(name)) handles.set(name, makeHandle(name, node, index));
      handles.get(name).setAttribute("transform", `translate(${around(turn, index === undefined ? NAMES : BAND)})`);
      handles.get(name).setAttribute("aria-valuenow", Math.round(100 * turn));
    }
  };

  const show = ({ ring, keys }, moved) => {
    const tokens = ring.members.flatMap(({ node, tokens }) => tokens.map((turn, index) => ({ node, turn, index })));
    tokens.sort((a, b) => a.turn - b.turn);
    const arcs = tokens.map(({ node, turn }, at) =>
      drawn("path", { class: `tint-${node}`, d: arc(tokens.at(at - 1).turn - (at === 0 ? 1 : 0), turn) }),
    );
    const dots = keys.map(({ name, turn, owners, has_moved }, at) => {
      const [cx, cy] = around(turn, KEYS + 7 - (at % 3) * 7);
      const title = drawn("title", {}, `${name}: ${owners.map((node) => `n${node}`).join(", ")}`);
      return drawn(
        "circle",
        { class: `key tint-${owners[0]}${has_moved ? " moved" : ""}`, cx, cy, r: has_moved ? 4.5 : 2.5 },
        title,
      );
    });
    band.replaceChildren(
      ...arcs,
      ...dots,
      drawn("text", { class: "large" }, moved),
      drawn("text", { y: 20 }, "of the keys moved"),
    );
    showHandles(ring.members, tokens);
  };
  return { box, show };
};
