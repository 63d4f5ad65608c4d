// The clock of a player. It moves a position through a run, and tells its owner to draw each new position.

// After a slow animation frame, playback slows down instead of skipping ahead.
const FRAME_MS_MAX = 200;
const calm = matchMedia("(prefers-reduced-motion: reduce)");
// Only one player on a page runs at a time.
let pauseRunning = () => {};

/**
 * @type {(run: { length: number; stops: number[]; paceAt(place: number): number; draw(place: number, isPlaying:
 * boolean): void; isActive(): boolean }) => Playback}
 */
export const createPlayback = ({ length, stops, paceAt, draw, isActive }) => {
  let [place, frame] = [0, 0];

  const seek = (to) => {
    cancelAnimationFrame(frame);
    [place, frame] = [Math.max(0, Math.min(to, length)), 0];
    draw(place, false);
  };
  const pause = () => {
    if (frame) seek(place);
  };
  const play = (until = length) => {
    pauseRunning();
    pauseRunning = pause;
    if (place >= length) place = 0;
    let [reached, last] = [place, 0];
    const tick = (now) => {
      reached += last ? (Math.min(now - last, FRAME_MS_MAX) / 1000) * paceAt(reached) : 0;
      last = now;
      if (reached >= until || !isActive()) return seek(Math.min(reached, until));
      place = calm.matches ? (stops.findLast((stop) => stop <= reached) ?? 0) : reached;
      draw(place, true);
      frame = requestAnimationFrame(tick);
    };
    frame = requestAnimationFrame(tick);
    draw(place, true);
  };
  return {
    seek,
    play,
    pause,
    start: (until = length) => (calm.matches || place >= until ? seek(until) : play(until)),
    forth: () => seek(stops.find((stop) => stop > place) ?? length),
    back: () => seek(stops.findLast((stop) => stop < place) ?? 0),
    place: () => place,
    isPlaying: () => frame !== 0,
  };
};
