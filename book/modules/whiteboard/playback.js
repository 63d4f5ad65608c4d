// Plays a run on the canvas or in an open store: the moving messages, one caption for each step, the controls and the verdict.
import { canLinkToPages } from "../core/capabilities.js";
import { drawn, element } from "../core/elements.js";
import { div, icon, iconButton, prefersStill } from "./controls.js";
import { pathData, pointOn } from "./geometry.js";
import { pill, wrap } from "./text.js";

/** How long a step's messages move, and how long the step is shown: a base, and more for each character of its caption. */
const [MOVE_MS, STEP_MS, CHARACTER_MS] = [800, 1200, 28];
const [LABEL_PIXELS_MAX, STORE_PIXELS_MAX, REST_PART] = [90, 130, 0.6];
const SPEEDS = [0.5, 1, 2, 4];

/** Draws a message and its trail. @param {BoardCurve[]} curves @param {string} label @param {string} tone */
export function drawMessage(curves, label, tone) {
  const [tip, behind] = [1, 0.96].map((it) => pointOn(curves[curves.length - 1], it));
  const degrees = (Math.atan2(tip.y - behind.y, tip.x - behind.x) * 180) / Math.PI;
  const [text] = wrap(label, LABEL_PIXELS_MAX, 1);
  const token = pill(tone === "lost" ? `✕ ${text}` : text, { class: "wb-token", "data-tone": tone });
  const trail = drawn(
    "g",
    { class: "wb-trail", "data-tone": tone },
    ...curves.map((it) => drawn("path", { d: pathData(it) })),
    tone === "lost"
      ? ""
      : drawn("path", { d: "M-8-5-1 0-8 5", transform: `translate(${tip.x} ${tip.y}) rotate(${degrees})` }),
  );
  /** The message comes to rest on its last arrow, where it doesn't cover a box. Below 0, it hasn't left. @param {number} progress */
  const move = (progress) => {
    for (const it of [token, trail]) it.style.opacity = progress < 0 ? "0" : "";
    const way = Math.max(0, progress) * (curves.length - 1 + REST_PART);
    const { x, y } = pointOn(curves[Math.floor(way)], way % 1);
    token.setAttribute("transform", `translate(${x} ${y})`);
  };
  return { token, trail, move };
}

/**
 * @param {PlaybackLabels | undefined} labels A run without them has no verdict, and can't be closed.
 * @param {number} length @param {() => void} onClose @param {(index: number, isAnimated: boolean) => PlaybackFrame} draw
 */
export function createPlayback(labels, length, onClose, draw) {
  const last = length - 1;
  let [index, animation, timer, isPlaying] = [0, 0, 0, false];
  const halt = () => {
    cancelAnimationFrame(animation);
    clearTimeout(timer);
  };
  /** @param {number} wanted */
  const show = (wanted, isAnimated = false) => {
    halt();
    index = Math.max(0, Math.min(last, wanted));
    isPlaying &&= index < last;
    const frame = draw(index, isAnimated);
    caption.replaceChildren(frame.claim ? element("b", {}, `${frame.claim} `) : "", frame.caption);
    clock.replaceChildren(`Step ${index + 1} of ${length}`, frame.time && element("span", {}, ` · ${frame.time}`));
    box.classList.toggle("is-at-end", index === last);
    position.value = `${index}`;
    [link.hidden, link.href] = [!frame.href || !canLinkToPages, frame.href ?? "play.html"];
    link.textContent = frame.store ? `Look inside ${wrap(frame.store, STORE_PIXELS_MAX, 1)[0]}` : "Open in the player";
    toggle.ariaLabel = toggle.title = isPlaying ? "Pause" : "Play";
    toggle.replaceChildren(icon(isPlaying ? "pause" : "play"));
    // The last caption can already say what went wrong, which leaves only the cause to add.
    const why = labels?.why
      .split(/(?<=\.) /)
      .filter((it) => !frame.caption.includes(it))
      .join(" ");
    verdict.textContent = labels && index === last ? `${labels.verdict} ${why}`.trim() : "";
    if (labels?.fix) labels.fix.hidden = index < last;

    const [start, pace] = [performance.now(), Number(speed.value)];
    const move = () => {
      const progress = isAnimated && !prefersStill() ? Math.min(1, ((performance.now() - start) * pace) / MOVE_MS) : 1;
      frame.move(progress * (2 - progress));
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
  const [caption, clock] = [element("p", { className: "wb-caption", ariaLive: "polite" }), element("small")];
  const verdict = element("p", { className: "wb-verdict", role: "status" });
  verdict.dataset.tone = labels?.tone ?? "neutral";
  const link = element("a", { target: "_blank" });
  const [title, close] = labels
    ? [element("h2", {}, labels.title), iconButton("close", "Close playback", onClose)]
    : [];
  const box = element(
    "section",
    { className: `wb-playback${labels ? "" : " is-plain"}${last > 0 ? "" : " is-still"}`, ariaLabel: "Playback" },
    div("wb-playback-top", title ?? "", clock, link, close ?? ""),
    element("div", { className: "wb-playback-text", tabIndex: 0 }, caption, verdict, labels?.fix ?? ""),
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
  box.onkeydown = ({ key, target }) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
    if (step && target !== position && target !== speed) seek(index + step, step > 0);
  };

  return {
    box,
    isAtEnd: () => index === last,
    /** Plays the run. If the user prefers reduced motion, it shows the first or the last step instead. */
    start: (restsAtEnd = false) => (prefersStill() ? seek(restsAtEnd ? last : 0) : play()),
    pause: () => isPlaying && seek(index),
    focus: () => toggle.focus({ preventScroll: true }),
    destroy() {
      halt();
      box.remove();
    },
  };
}
