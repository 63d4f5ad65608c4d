// A puzzle's picture. It shows one move of a run at a time, and its nodes can be selected.
import { record } from "../picture/open-store/calls.js";
import { summarizeLines } from "../picture/open-store/chapters.js";
import { createStorePicture } from "../picture/open-store/picture.js";
import { readRecording, withoutHintsOn } from "../picture/open-store/recording.js";
import { div, loadStyles, prefersStill } from "../whiteboard/controls.js";

const MOVE_MS = 900;
/** The cluster is all that the picture shows, so it can be larger than beside the inside of a node. */
const SCALE_MAX = 1.7;

/** Records a run for the picture. @param {PuzzleRun} played */
export async function recordRun(played) {
  const { script } = played.run;
  const [ran] = await Promise.all([record(script, true), loadStyles()]);
  return { ...played, recording: readRecording(script, ran) };
}

/** @typedef {Awaited<ReturnType<typeof recordRun>>} RecordedRun */

/** @param {(name: string) => void} onNode @param {(name: string) => boolean} isSelected */
export function createPuzzleBoard(onNode, isSelected) {
  let animation = 0;
  const showSelection = () => {
    for (const seat of picture.box.querySelectorAll("[data-seat]"))
      seat.setAttribute("aria-pressed", `${isSelected(picture.nameOf(Number(seat.getAttribute("data-seat"))))}`);
  };
  const picture = createStorePicture("for this puzzle", {
    isNarrow: true,
    hasZones: true,
    scaleMax: SCALE_MAX,
    onUpdate: showSelection,
    onNode: (node) => onNode(picture.nameOf(node)),
  });

  return {
    box: div("whiteboard os-alone puzzle-board", div("open-store", picture.box)),
    showSelection,
    /** Plays the move with this index. At -1, it shows the store before the first move. @param {RecordedRun} run @param {number} index */
    show({ recording, node_names, run }, index) {
      cancelAnimationFrame(animation);
      const played = run.moves[index];
      const lastLine = played?.last_line ?? (run.moves[0]?.first_line ?? Infinity) - 1;
      const summary = played ? summarizeLines(recording, played.first_line, lastLine) : { trips: [] };
      // The first message of a repair only asks, so its arrow would point against the data.
      summary.trips = summary.trips.filter((it) => (played?.reply ? it.label !== "down" : it.label === "hint"));
      const expired = played?.expired_hints ?? [];
      const step = {
        place: recording.placeAfter(lastLine),
        caption: "",
        hidesCounts: true,
        marksOthers: true,
        isUnjudged: true,
        expired,
        ...summary,
      };
      const store = { node_names, nodes: node_names.length, parts: [] };
      const move = picture.show(withoutHintsOn(expired, recording), step, store);
      const start = performance.now();
      const advance = () => {
        const progress = prefersStill() ? 1 : Math.min(1, (performance.now() - start) / MOVE_MS);
        move(progress * (2 - progress));
        if (progress < 1) animation = requestAnimationFrame(advance);
      };
      advance();
    },
  };
}
