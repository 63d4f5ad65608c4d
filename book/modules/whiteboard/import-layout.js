// Arranges an imported drawing so that it can be read: no box covers a box or a label, and the notes go below.
import { call } from "../core/call.js";
import { measureLabel, placeLabels } from "./arrow-labels.js";
import { pin } from "./edits.js";
import { curveBetween, overlap } from "./geometry.js";
import { arrange, placeNotes } from "./layout.js";
import { endsOf, LEGIBLE_SCALE, scaleToFit, sceneOf } from "./scene.js";

/** The author's own arrangement is kept unless another is larger by this factor. */
const OWN_LAYOUT_BONUS = 1.15;
/** Each covered box or label counts as much as shrinking the drawing by this factor. */
const COVER_PENALTY = 0.6;

/** @param {BoardView} view @param {BoardScene} scene @param {{ width: number, height: number }} room */
function bestPlaces(view, { shapes, links }, room) {
  const boxes = shapes.filter((it) => it.id);
  /** @param {Map<string, BoardRect>} places */
  const rate = (places) => {
    const moved = new Map(boxes.map((it) => [it, { ...it, ...places.get(it.key) }]));
    const all = [...moved.values()];
    const labels = placeLabels({ shapes: all, links }, (link) => {
      const [from, to] = [link.from, link.to].map((it) => moved.get(it) ?? it);
      return curveBetween(
        from,
        to,
        all.filter((it) => it !== from && it !== to),
        link.lane,
      );
    });
    const covered =
      labels.filter((it) => it.covered > 0).length +
      all.filter((a) => all.some((b) => a !== b && overlap(a, b) > 0)).length;
    return Math.min(LEGIBLE_SCALE, scaleToFit(all, room)) * COVER_PENALTY ** covered;
  };
  // dagre puts the target of the last arrow first.
  const order = links.toReversed();
  const [ends, sizes] = [order.map((it) => endsOf(view, it)), order.map((it) => measureLabel(it.label))];
  const candidates = [1, 2].flatMap((spread) =>
    /** @type {const} */ (["across", "down"]).map((direction) => {
      const places = arrange(boxes.toReversed(), ends, direction, spread, sizes);
      return { places, score: rate(places) };
    }),
  );
  const own = new Map(boxes.map((it) => [it.key, it]));
  if (view.sketch?.boxes.some((it) => it.at)) candidates.push({ places: own, score: rate(own) * OWN_LAYOUT_BONUS });
  return candidates.reduce((best, it) => (it.score > best.score ? it : best)).places;
}

/**
 * Returns a design file with a position for everything. With `keepsPlaces`, it is another version of the design on the
 * board, whose boxes and notes stay where they are.
 * @param {import("./board.js").BoardParts} board @param {string} text @returns {Promise<string>}
 */
export async function withLegibleLayout(board, text, keepsPlaces = false) {
  const { scenario } = board.options;
  /** @type {BoardView} */
  const view = await call("board/edit", { scenario, text });
  const { sketch } = view;
  if (!sketch) return text;
  if (keepsPlaces) {
    sketch.notes = structuredClone(board.design.sketch()?.notes ?? sketch.notes);
    pin(sketch, board.scene().shapes);
  } else {
    const scene = sceneOf(view, sketch, board.room());
    const places = placeNotes(scene.shapes, bestPlaces(view, scene, board.room()));
    pin(
      sketch,
      scene.shapes.map((it) => ({ ...it, ...places.get(it.key) })),
    );
  }
  return (await call("board/edit", { scenario, text, sketch })).text;
}
