// Plays a run on the canvas: the moving messages, one caption for each step, the controls and the verdict.
import { drawn, element } from "../kvorum.js";
import { div, icon, iconButton, prefersStill } from "./controls.js";
import { createFix } from "./fix.js";
import { capitalized } from "./format.js";
import { around, curveBetween, pathData, pointOn, reversed } from "./geometry.js";
import { wrap } from "./scene.js";
import { pill } from "./shapes.js";

/** How long a step's messages move, and how long the step is shown: a base, and more for each character of its caption. */
const [MOVE_MS, STEP_MS, CHARACTER_MS] = [800, 1200, 28];
const [LABEL_PIXELS_MAX, STORE_PIXELS_MAX, REST_PART] = [90, 130, 0.6];
const SPEEDS = [0.5, 1, 2, 4];

/** Draws a message and its trail. @param {import("./board.js").BoardParts} board @param {BoardTrip} trip @param {BoardRect[]} seats */
function drawTrip({ canvas, scene }, { path, label, tone }, seats) {
  const curves = path.slice(1).flatMap((to, at) => {
    const from = path[at];
    const link = scene().links.find((it) => it.from.id === from.id && it.to.id === to.id);
    const back = scene().links.find((it) => it.from.id === to.id && it.to.id === from.id);
    if (from === to) return [];
    return [
      link
        ? canvas.curveOf(link)
        : back
          ? reversed(canvas.curveOf(back))
          : curveBetween(
              from,
              to,
              seats.filter((it) => it !== from && it !== to),
            ),
    ];
  });
  if (curves.length === 0) return [];
  const [text] = wrap(label, LABEL_PIXELS_MAX, 1);
  const token = pill(tone === "lost" ? `✕ ${text}` : text, { class: "wb-token", "data-tone": tone });
  const trail = drawn(
    "g",
    { class: "wb-trail", "data-tone": tone },
    ...curves.map((it) => drawn("path", { d: pathData(it) })),
  );
  /** The message comes to rest on its last arrow, where it doesn't cover a box. @param {number} progress */
  const move = (progress) => {
    const way = progress * (curves.length - 1 + REST_PART);
    const { x, y } = pointOn(curves[Math.floor(way)], way % 1);
    token.setAttribute("transform", `translate(${x} ${y})`);
  };
  return [{ token, trail, move }];
}

/** @param {import("./board.js").BoardParts} board @param {BoardOutcome} outcome @param {BoardRun} run */
export function createPlayback(board, outcome, run) {
  const { canvas, viewport } = board;
  const last = run.length - 1;
  let [index, animation, timer, isPlaying] = [0, 0, 0, false];
  /** @type {Map<string, BoardMark>} */
  let marks = new Map();

  /** The boxes and nodes that the step is about. @type {BoardRect[]} */
  let involved = [];
  const reveal = () => {
    if (run.area) viewport.reveal(run.area);
    if (involved.length > 0) viewport.reveal(around(involved));
  };
  const halt = () => {
    cancelAnimationFrame(animation);
    clearTimeout(timer);
  };
  /** @param {number} wanted */
  const show = (wanted, isAnimated = false) => {
    halt();
    index = Math.max(0, Math.min(last, wanted));
    isPlaying &&= index < last;
    const frame = run.frameAt(index);
    const trips = frame.trips.flatMap((it) => drawTrip(board, it, run.seats ?? []));
    marks = frame.marks;
    canvas.layers.run.replaceChildren(...frame.scenery, ...trips.map((it) => it.trail), ...trips.map((it) => it.token));
    caption.textContent = frame.caption;
    clock.textContent = `Step ${index + 1} of ${run.length} · ${frame.time}`;
    position.value = `${index}`;
    // A notebook's frame has no address, so it can't link to another page.
    [link.hidden, link.href] = [!frame.href || location.protocol === "about:", frame.href ?? "play.html"];
    link.textContent = frame.store ? `Look inside ${wrap(frame.store, STORE_PIXELS_MAX, 1)[0]}` : "Open in the player";
    toggle.ariaLabel = toggle.title = isPlaying ? "Pause" : "Play";
    toggle.replaceChildren(icon(isPlaying ? "pause" : "play"));
    // The last caption can already say what went wrong, which leaves only the cause to add.
    const why = outcome.why.replace(frame.caption, "");
    verdict.textContent =
      index === last
        ? `The ${board.options.scenario ? "claim" : "requirement"} ${outcome.held ? "holds" : "fails"}. ${why}`.trim()
        : "";
    fix.hidden = index < last || !outcome.fix;
    board.render();
    involved = [
      ...board.scene().shapes.filter((it) => marks.has(it.key)),
      ...frame.trips.flatMap((it) => it.path.slice(-2)),
    ];
    reveal();

    const [start, pace] = [performance.now(), Number(speed.value)];
    const move = () => {
      const progress = isAnimated && !prefersStill() ? Math.min(1, ((performance.now() - start) * pace) / MOVE_MS) : 1;
      for (const trip of trips) trip.move(progress * (2 - progress));
      if (progress < 1) animation = requestAnimationFrame(move);
    };
    move();
    if (isPlaying)
      timer = window.setTimeout(() => show(index + 1, true), (STEP_MS + CHARACTER_MS * frame.caption.length) / pace);
  };
  /** @param {number} wanted */
  const seek = (wanted, isAnimated = false) => {
    isPlaying = false;
    show(wanted, isAnimated);
  };
  const play = () => {
    isPlaying = true;
    show(index === last ? 0 : index, true);
  };

  const toggle = iconButton("play", "Play", () => (isPlaying ? seek(index) : play()));
  toggle.classList.add("is-primary");
  const speed = element(
    "select",
    { ariaLabel: "Speed" },
    ...SPEEDS.map((it) => new Option(`${it}×`, `${it}`, it === 1, it === 1)),
  );
  const position = element("input", { type: "range", min: "0", max: `${last}`, ariaLabel: "Position" });
  position.oninput = () => seek(Number(position.value));
  const [caption, clock] = [element("p", { className: "wb-caption" }), element("small")];
  const verdict = element("p", { className: "wb-verdict", role: "status" });
  verdict.dataset.tone = outcome.held ? "good" : "bad";
  const link = element("a", { target: "_blank" });
  const fix = createFix(board, outcome);
  const title = element(
    "h2",
    {},
    `${outcome.held ? "A passing run" : "Counterexample"}: ${capitalized(outcome.claim)}`,
  );
  const box = element(
    "section",
    { className: "wb-playback wb-island", ariaLabel: "Playback" },
    div("wb-playback-top", title, clock, link, iconButton("close", "Close playback", board.stop)),
    element("div", { className: "wb-playback-text", tabIndex: 0 }, caption, verdict, fix),
    div(
      "wb-playback-controls",
      iconButton("previous", "Previous step", () => seek(index - 1)),
      toggle,
      iconButton("next", "Next step", () => seek(index + 1, true)),
      iconButton("end", "Skip to the result", () => seek(last)),
      position,
      speed,
    ),
  );
  // A longer caption makes the panel cover more of the drawing.
  const observer = new ResizeObserver(reveal);
  observer.observe(box);
  box.onkeydown = ({ key, target }) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
    if (step && target !== position && target !== speed) seek(index + step, step > 0);
  };

  return {
    box,
    area: run.area,
    marks: () => marks,
    isAtEnd: () => index === last,
    start() {
      if (prefersStill()) seek(0);
      else play();
      if (board.root.contains(document.activeElement) || document.activeElement === document.body)
        toggle.focus({ preventScroll: true });
    },
    destroy() {
      halt();
      observer.disconnect();
      canvas.layers.run.replaceChildren();
      box.remove();
    },
  };
}
