// A lab's picture, with its caption and controls. The picture keeps its size, whatever it shows.

import { button, div, drawn, element } from "../core/elements.js";
import { words } from "../picture/narrator/words.js";
import { createPlayback } from "../picture/player/playback.js";

// A step lasts long enough to read its caption and to follow its messages, up to a limit.
const [READING_SECONDS_MIN, READING_SECONDS_PER_CHARACTER, STEP_SECONDS_MAX] = [0.7, 0.024, 4.5];
const UNITS_PER_SECOND = 1.8;
const SPEEDS = [1, 2, 4, 0.5];
// Playback pauses while less than this fraction of the picture is on the screen.
const VISIBLE_FRACTION_MIN = 0.4;
const ICONS = {
  Play: "M8 5v14l11-7z",
  Pause: "M7 5h4v14H7zm6 0h4v14h-4z",
  Replay: "M12 5V2L7 6l5 4V7a5.5 5.5 0 1 1-5.5 5.5h-2A7.5 7.5 0 1 0 12 5z",
  "Step back": "M6 6h2v12H6zm12 0v12l-9-6z",
  "Step forward": "M16 6h2v12h-2zM6 6v12l9-6z",
};

/** @param {HTMLButtonElement} control @param {keyof typeof ICONS} name */
function setIcon(control, name) {
  if (control.ariaLabel === name) return control;
  control.ariaLabel = control.title = name;
  control.replaceChildren(
    drawn("svg", { viewBox: "0 0 24 24", "aria-hidden": true }, drawn("path", { d: ICONS[name] })),
  );
  return control;
}

/** Returns the pace, in units per second, that gives the step at `place` its time. @param {LabAnimation} animation @param {number} place */
function paceAt({ steps, length, paceLimitAt }, place) {
  const index = steps.findLastIndex((it) => it.place <= place);
  const units = (steps[index + 1]?.place ?? length) - (steps[index]?.place ?? 0);
  const reading = READING_SECONDS_MIN + READING_SECONDS_PER_CHARACTER * (steps[index]?.caption.length ?? 0);
  const seconds = Math.max(reading, Math.min(units / UNITS_PER_SECOND, STEP_SECONDS_MAX));
  return Math.min(units / seconds || UNITS_PER_SECOND, paceLimitAt?.(place) ?? Infinity);
}

/**
 * @param {() => void} onVisible Called whenever the picture comes onto the screen.
 * @param {() => void} onAnswer Called whenever the picture stops at the answer or after it.
 */
export function createPlayer(onVisible, onAnswer) {
  /** @type {{animation: LabAnimation, playback: Playback, picture: LabPicture} | undefined} */
  let showing;
  let [viewName, speed] = ["", SPEEDS[0]];
  let [isVisible, isInView, resumesInView, isPointingAtMessage] = [false, false, false, false];

  const frame = div("lab-picture");
  const [counter, sentence] = [element("small"), element("span")];
  const caption = element("p", { className: "lab-caption" }, counter, sentence);
  const status = element("div", { className: "lab-status player kv-controls", ariaLive: "polite" });

  /** Playback pauses at the answer first, and then plays the rest. */
  const nextPause = () => {
    const { animation, playback } = /** @type {NonNullable<typeof showing>} */ (showing);
    return playback.place() < animation.answer ? animation.answer : animation.length;
  };
  /** Runs one of the reader's commands. @param {(playback: Playback, animation: LabAnimation) => void} command */
  const control = (command) => () => {
    resumesInView = false;
    if (showing) command(showing.playback, showing.animation);
  };
  const togglePlay = control((playback, { length }) => {
    if (playback.isPlaying()) return playback.pause();
    if (playback.place() >= length) playback.seek(0);
    playback.play(nextPause());
  });
  const [back, forth] = [control((it) => it.back()), control((it) => it.forth())];
  const toggle = setIcon(button("", togglePlay, { className: "play" }), "Play");
  const slider = element("input", { type: "range", step: "any", value: "0", ariaLabel: "Time" });
  slider.oninput = control((it) => it.seek(slider.valueAsNumber));
  slider.onkeydown = (event) => {
    const step = { ArrowLeft: back, ArrowRight: forth }[event.key];
    if (step) event.preventDefault();
    step?.();
  };
  const speedButton = button("1×", () => {
    speed = SPEEDS[(SPEEDS.indexOf(speed) + 1) % SPEEDS.length];
    [speedButton.textContent, speedButton.ariaLabel] = [`${speed}×`, `Speed: ${speed}×`];
  });
  speedButton.ariaLabel = "Speed: 1×";
  const tabs = element("div", { className: "lab-views", role: "group", ariaLabel: "View" });
  const runs = element("select", { ariaLabel: "Run to show", hidden: true });
  const [hint, clock] = [element("small", { className: "lab-hint" }), element("small", { className: "clock" })];
  const controls = element(
    "div",
    { className: "lab-controls", hidden: true },
    div(
      "lab-transport",
      toggle,
      setIcon(button("", back), "Step back"),
      setIcon(button("", forth), "Step forward"),
      div("track", slider),
      clock,
      speedButton,
    ),
    div("lab-options", tabs, runs, hint),
  );
  const box = div("lab-player player", frame, caption, controls);

  /** @param {number} place @param {boolean} isPlaying */
  const draw = (place, isPlaying) => {
    if (!showing) return;
    const { steps, length, timeAt } = showing.animation;
    showing.picture.draw(place);
    const index = Math.max(
      0,
      steps.findLastIndex((it) => it.place <= place),
    );
    caption.ariaLive = isPlaying ? "off" : "polite";
    if (sentence.textContent !== steps[index].caption) sentence.textContent = steps[index].caption;
    clock.textContent = timeAt ? words.time(timeAt(place)) : "";
    counter.textContent = `${index + 1}/${steps.length}`;
    [slider.valueAsNumber, slider.ariaValueText] = [place, `Step ${index + 1} of ${steps.length}`];
    slider.style.setProperty("--played", `${(100 * place) / length}%`);
    setIcon(toggle, isPlaying ? "Pause" : place < length ? "Play" : "Replay");
    if (!isPlaying && place >= showing.animation.answer) onAnswer();
  };

  /** @param {LabAnimation} animation @param {string} name */
  const mountView = (animation, name) => {
    viewName = name;
    for (const tab of tabs.children) tab.ariaPressed = `${tab.textContent === name}`;
    const picture = animation.views[name]((place) => control((it) => it.seek(place))());
    frame.replaceChildren(picture.box);
    return picture;
  };

  const resume = () => {
    if (!showing || !isInView || !resumesInView) return;
    resumesInView = false;
    showing.playback.start(nextPause());
  };
  new IntersectionObserver(
    (entries) => {
      const { isIntersecting, intersectionRatio } = entries[entries.length - 1];
      const hasAppeared = isIntersecting && !isVisible;
      [isVisible, isInView] = [isIntersecting, intersectionRatio >= VISIBLE_FRACTION_MIN];
      if (hasAppeared) onVisible();
      if (!isInView && showing?.playback.isPlaying()) {
        resumesInView = true;
        showing.playback.pause();
      }
      resume();
    },
    { threshold: [0, VISIBLE_FRACTION_MIN] },
  ).observe(frame);
  // A message stops under the mouse pointer, so that it can be clicked.
  frame.onpointermove = frame.onpointerleave = ({ type, pointerType, target }) => {
    isPointingAtMessage =
      type === "pointermove" && pointerType === "mouse" && /** @type {Element} */ (target).matches(".scene-target");
  };

  const close = () => {
    showing?.playback.pause();
    [showing, resumesInView, isPointingAtMessage] = [undefined, false, false];
  };

  return {
    box,
    status,
    isVisible: () => isVisible,
    focus: () => toggle.focus({ preventScroll: true }),
    /** @param {Children} parts */
    setStatus: (...parts) => status.replaceChildren(...parts),
    showAnswer: control((playback, { answer }) => playback.seek(answer)),
    showWaiting() {
      sentence.textContent = "Starting the simulation…";
    },
    showControls() {
      controls.hidden = false;
    },
    hideControls() {
      controls.hidden = true;
      status.replaceChildren();
    },
    /** @param {{box: HTMLElement, caption: string, draw?: () => void}} still */
    showStill(still) {
      close();
      frame.replaceChildren(still.box);
      still.draw?.();
      counter.textContent = clock.textContent = "";
      sentence.textContent = still.caption;
    },
    /** @param {string[]} names @param {number} selected @param {(index: number) => void} onChoose */
    offerRuns(names, selected, onChoose) {
      runs.replaceChildren(...names.map((name) => new Option(name)));
      [runs.selectedIndex, runs.hidden] = [selected, names.length < 2];
      runs.onchange = () => onChoose(runs.selectedIndex);
    },
    /**
     * @param {LabAnimation} animation
     * @param {"play" | "answer" | {at: number}} from Plays from the start, shows the answer, or plays from a simulated time.
     */
    open(animation, from) {
      const hadFocus = frame.contains(document.activeElement);
      close();
      const names = Object.keys(animation.views);
      const select = (/** @type {string} */ name) => {
        if (!showing) return;
        showing.picture = mountView(animation, name);
        draw(showing.playback.place(), showing.playback.isPlaying());
      };
      tabs.replaceChildren(...names.map((name) => button(name, () => select(name))));
      [tabs.hidden, hint.textContent, slider.max] = [names.length < 2, animation.hint ?? "", `${animation.length}`];
      const playback = createPlayback({
        length: animation.length,
        stops: animation.steps.map((it) => it.place),
        paceAt: (place) => (isPointingAtMessage ? 0 : speed * paceAt(animation, place)),
        draw,
        isActive: () => frame.isConnected,
      });
      showing = { animation, playback, picture: mountView(animation, names.includes(viewName) ? viewName : names[0]) };
      if (typeof from === "object") playback.seek(animation.placeOf?.(from.at) ?? 0);
      else playback.seek(from === "play" ? animation.start : animation.answer);
      if (hadFocus) toggle.focus({ preventScroll: true });
      resumesInView = from !== "answer";
      resume();
    },
  };
}
