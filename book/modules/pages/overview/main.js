// Plays the five-minute page, one chapter at a time. Without scripts, and on paper, the chapters follow each other.
import { button, div, element } from "../../core/elements.js";

const WORDS_PER_MINUTE = 125;
/** The part of a chapter's time in which its new shapes appear, one after another. */
const DRAWING_FRACTION = 0.6;
const SHAPE_FADE_MS = 400;
const SHAPE_MARGIN_PX = 6;

/** @typedef {{ heading: HTMLElement, section: HTMLElement, board: HTMLElement, durationMs: number }} OverviewChapter */

/** Moves each heading, its text and its board into a section. @param {HTMLElement} root @returns {OverviewChapter[]} */
function groupChapters(root) {
  return [...root.querySelectorAll("h2")].map((heading) => {
    const text = div("overview-text");
    while (heading.nextElementSibling?.matches(":not(figure)")) text.append(heading.nextElementSibling);
    const board = /** @type {HTMLElement} */ (heading.nextElementSibling);
    const words = (text.textContent ?? "").trim().split(/\s+/).length;
    text.prepend(heading);
    const section = element("section", { className: "overview-chapter" }, text, board);
    Object.assign(board, { tabIndex: 0, ariaLabel: "The whiteboard" });
    return { heading, section, board, durationMs: (words / WORDS_PER_MINUTE) * 60_000 };
  });
}

/** On a phone, the board scrolls below the text. This brings a shape into view. @param {HTMLElement} board @param {Element} shape */
function reveal(board, shape) {
  const [outer, { top, bottom }] = [board, shape].map((it) => it.getBoundingClientRect());
  const below = Math.max(0, bottom + SHAPE_MARGIN_PX - outer.bottom);
  board.scrollBy(0, Math.min(below, top - SHAPE_MARGIN_PX - outer.top));
}

/** Starts drawing the shapes that a chapter adds. @param {OverviewChapter} chapter */
function drawAdditions({ section, board, durationMs }) {
  if (matchMedia("(prefers-reduced-motion: reduce)").matches) return [];
  return [...section.querySelectorAll(".is-new")].map((shape, at, all) => {
    const delay = (at / all.length) * DRAWING_FRACTION * durationMs;
    const fade = shape.animate({ opacity: [0, 1] }, { delay, duration: SHAPE_FADE_MS, fill: "backwards" });
    fade.onfinish = () => reveal(board, shape);
    return fade;
  });
}

/** @param {HTMLElement} root */
export function start(root) {
  const chapters = groupChapters(root);
  let current = 0;
  /** The chapter's clock, followed by its shapes. It is empty until the chapter starts to play. @type {Animation[]} */
  let animations = [];
  let [isPlaying, hasEnded] = [false, false];
  /** Keeps the screen on while the page plays, if the browser allows that. @type {Promise<WakeLockSentinel | undefined> | undefined} */
  let wakeLock;

  const play = () => {
    if (animations.length === 0) {
      const { durationMs } = chapters[current];
      const clock = fills[current].animate({ scale: ["0 1", "1 1"] }, durationMs);
      clock.onfinish = () => {
        hasEnded = current === chapters.length - 1;
        if (hasEnded) setPlaying(false);
        else show(current + 1, true);
        if (root.getBoundingClientRect().top > 0) bringIntoView();
      };
      animations = [clock, ...drawAdditions(chapters[current])];
    }
    // Playing a finished animation would rewind it.
    for (const animation of animations) if (animation.playState === "paused") animation.play();
    setPlaying(true);
  };
  const pause = () => {
    for (const animation of animations) if (animation.playState === "running") animation.pause();
    setPlaying(false);
  };
  /** @param {boolean} value */
  const setPlaying = (value) => {
    if (value && !isPlaying) wakeLock = navigator.wakeLock?.request("screen").catch(() => undefined);
    if (!value && isPlaying) wakeLock?.then((it) => it?.release());
    isPlaying = value;
    toggle.textContent = value ? "Pause" : "Play";
  };

  /** @param {number} index @param {boolean} shouldPlay */
  const show = (index, shouldPlay) => {
    for (const animation of animations) animation.cancel();
    const { heading, board } = chapters[index];
    // A reload then opens the same chapter.
    if (index !== current) history.replaceState(history.state, "", `#${heading.id}`);
    [current, animations, hasEnded] = [index, [], false];
    for (const [at, { section }] of chapters.entries()) {
      section.classList.toggle("is-current", at === index);
      fills[at].classList.toggle("is-done", at <= index);
    }
    for (const shape of [...board.querySelectorAll(".is-new")].reverse()) reveal(board, shape);
    menu.selectedIndex = index;
    next.hidden = index === chapters.length - 1;
    if (shouldPlay) play();
    else setPlaying(false);
  };

  const toggle = button("Play", () => (isPlaying ? pause() : hasEnded ? show(0, true) : play()), {
    className: "kv-button",
  });
  const forward = () => {
    show(current + 1, isPlaying);
    if (next.hidden) menu.focus();
  };
  const next = button("Next", forward, { className: "kv-button plain" });
  const options = chapters.map(({ heading }, at) => element("option", {}, `${at + 1}. ${heading.textContent}`));
  const onchange = () => show(menu.selectedIndex, isPlaying);
  const menu = element("select", { ariaLabel: "Chapter", onchange }, ...options);
  const fills = chapters.map(() => element("i", {}));
  const track = div("overview-track", ...fills.map((fill) => element("span", {}, fill)));
  const bar = div("overview-bar", toggle, menu, next, track);
  // A chapter that is half drawn would be printed that way.
  addEventListener("beforeprint", () => show(current, false));
  root.replaceChildren(bar, ...chapters.map(({ section }) => section));

  // Using a control brings the whole chapter into view. A reader who has scrolled on to the labs stays there.
  const bringIntoView = () => {
    const { top, bottom } = root.getBoundingClientRect();
    const barHeight = Number.parseFloat(getComputedStyle(document.body).paddingBottom);
    if (top < 0 || bottom > innerHeight - barHeight) root.scrollIntoView();
  };
  for (const control of [toggle, next]) control.addEventListener("click", bringIntoView);
  menu.addEventListener("change", bringIntoView);

  const addressed = () => chapters.findIndex(({ heading }) => `#${heading.id}` === location.hash);
  addEventListener("hashchange", () => addressed() >= 0 && show(addressed(), false));
  document.addEventListener("visibilitychange", () => document.hidden && pause());
  show(Math.max(addressed(), 0), false);
}
