// Decides what the canvas shows: the scene of the sketch, with the marks of a run and step numbers.
import { whenChanged } from "./controls.js";
import { around } from "./geometry.js";
import { AUTO_NODES } from "./kinds.js";
import { marksOf, marksOfPath } from "./marks.js";
import { directionOf, LEGIBLE_SCALE, scaleToFit, sceneOf } from "./scene.js";
import { drawStepNumbers, stepsByArrow } from "./traffic.js";

/** @param {import("./board.js").BoardParts} board */
export function createPicture(board) {
  const { design, state, canvas } = board;
  /** @type {BoardScene} */
  let scene = { shapes: [], links: [] };
  const [rebuildScene, rebuildSteps] = [whenChanged(), whenChanged()];
  /** The size for which unplaced boxes are arranged. It doesn't follow every panel, or the boxes would jump. */
  let room = { width: 1, height: 1 };

  const update = () => {
    const [view, sketch] = [design.view(), design.sketch()];
    // While the file has an error, the last drawing stays.
    if (!sketch) return;
    const { boxes, arrows, notes } = sketch;
    const loads = board.shownLoad()?.boxes.filter((it) => it.zone === null && it.tier !== "balancer") ?? [];
    const sizes = new Map(loads.toReversed().map((it) => [it.id, it.machines]));
    rebuildScene(
      [
        boxes,
        arrows,
        notes,
        view.runs_as,
        view.node_numbers,
        view.rate,
        boxes.map((it) => it.settings.nodes === AUTO_NODES && sizes.get(it.id)),
        view.reading?.operations,
        room,
        state.ignoresPositions,
      ],
      () => {
        scene = sceneOf({ ...view, sizes }, sketch, room, state.ignoresPositions);
      },
    );
  };

  const currentMarks = () => {
    const marks = state.playback?.marks() ?? marksOf(scene, board.shownLoad(), state.moment, board.flowOf);
    const operation = state.playback
      ? undefined
      : design.view().reading?.operations.find((it) => it.name === state.operation);
    const numbers = operation ? stepsByArrow(scene.links, operation) : new Map();
    rebuildSteps([[...numbers], operation && scene.shapes], () =>
      canvas.layers.steps.replaceChildren(...drawStepNumbers(board, numbers)),
    );
    if (state.playback) return marks;
    const path = board.review.path();
    if (path) return marksOfPath(scene, path, !board.review.isTracing());
    for (const { key } of scene.links.filter((it) => it.isUnused)) marks.set(key, { state: "faded" });
    for (const { key } of operation ? scene.links : [])
      marks.set(key, numbers.has(key) ? { ...marks.get(key), state: "chosen" } : { state: "faded" });
    for (const { key, id } of scene.links.length > 0 ? scene.shapes : []) {
      const description = board.problemOf(id);
      if (description) marks.set(key, { state: "troubled", tone: "warning", badge: "!", description });
    }
    return marks;
  };

  return {
    scene: () => scene,
    /** Adapts the arrangement to the screen. An example, or a wide drawing on a tall screen, may ignore its positions. */
    arrange(isExample = false) {
      const [view, sketch] = [design.view(), design.sketch()];
      room = board.room();
      if (!sketch) return;
      const [own, auto] = [false, true].map((ignores) => sceneOf(view, sketch, room, ignores).shapes);
      const { width, height } = around(own);
      const isSideways = directionOf(room) === "down" && width > 1.5 * height;
      const scale = scaleToFit(own, room);
      state.ignoresPositions = (isExample || isSideways) && scale < LEGIBLE_SCALE && scaleToFit(auto, room) > scale;
    },
    show() {
      update();
      const keys = new Set([...scene.shapes, ...scene.links].map((it) => it.key));
      state.selected = state.selected.filter((it) => keys.has(it));
      canvas.draw(scene, state.selected);
      canvas.paint(currentMarks(), board.canEdit() || board.review.isTracing());
    },
  };
}
