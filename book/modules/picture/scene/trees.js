// The lens that follows two replicas' Merkle trees from their roots to the key that differs.
import { words } from "../narrator/words.js";
import { box, chip, label, line, WIDTH } from "./shapes.js";

const [TREE_WIDTH, ROW_HEIGHT] = [116, 12];

/** @type {Lens} */
export function trees({ trees, nodes }, { area, nameOf, seatOf }) {
  if (!trees || area.height < 64) return [];
  const { fanout, branch, leaf, path, shared_keys, differing_keys } = trees;
  const sides = trees.nodes
    .map((node, at) => ({ node, root: path?.roots[at], order: seatOf(node)?.x ?? 0 }))
    .sort((a, b) => a.order - b.order)
    .map((it, at) => ({ ...it, x: at === 0 ? 2 : WIDTH - TREE_WIDTH - 2 }));
  const [top, bottom] = [area.y + 11, area.y + area.height - ROW_HEIGHT];
  const [middle, pitch] = [(top + bottom) / 2 + 2, TREE_WIDTH / fanout];
  /** Draws a row of hashes, with those that differ marked. @param {number} x @param {number} y @param {number[]} marked @param {string} tone */
  const drawRow = (x, y, marked, tone) =>
    Array.from({ length: fanout }, (_, at) => {
      const [isMarked, cell] = [marked.includes(at), { x: x + at * pitch, y, width: pitch - 1, height: ROW_HEIGHT }];
      return isMarked
        ? box({ x: cell.x - 1, y: y - 2, width: pitch + 1, height: ROW_HEIGHT + 4 }, 1, `scene-fill is-${tone}`)
        : box(cell, 1, "scene-fill is-faint");
    });

  if (!path) {
    const strips = sides.flatMap(({ node, x }) => {
      const isOld = nodes.some((it) => it.node === node && it.values.every((it) => it.age === "old"));
      const marked = drawRow(x, middle, differing_keys > 0 ? [leaf] : [], isOld ? "old" : "current");
      return [
        label(x + TREE_WIDTH / 2, middle - 14, "is-soft", `${nameOf(node)}'s ${words.counted(shared_keys, "key")}`),
        " ",
        ...marked,
      ];
    });
    const text = differing_keys === 0 ? "all equal" : `${differing_keys} differ${differing_keys === 1 ? "s" : ""}`;
    return [...strips, label(WIDTH / 2, middle + ROW_HEIGHT / 2, differing_keys > 0 ? "is-old" : "is-soft", text)];
  }
  const drawings = sides.flatMap(({ node, root, x }) => {
    const [center, branchX] = [x + TREE_WIDTH / 2, x + (branch + 0.4) * pitch];
    /** @param {number} fromX @param {number} fromY @param {number} toY @param {number} followed */
    const fan = (fromX, fromY, toY, followed) => [
      line(
        [0, 0.25, 0.5, 0.75, 1].map((it) => `M${fromX} ${fromY}L${x + it * TREE_WIDTH} ${toY}`).join(""),
        "is-faint",
      ),
      line(`M${fromX} ${fromY}L${x + (followed + 0.4) * pitch} ${toY}`, "scene-wire is-work"),
    ];
    return [
      ...fan(center, top + 11, middle, branch),
      ...fan(branchX, middle + ROW_HEIGHT, bottom, leaf),
      ...drawRow(x, middle, path.branches, "work"),
      ...drawRow(x, bottom, path.leaves, "work"),
      chip(center, top, { text: `${nameOf(node)}: hash ${root}`, tone: "work", widthMax: TREE_WIDTH }),
    ];
  });
  /** @param {number[]} marked @param {string} one @param {string} many */
  const differ = ({ length }, one, many) => (length === 1 ? `1 ${one} differs` : `${length} ${many} differ`);
  return [
    ...drawings,
    label(WIDTH / 2, top, "is-work", "roots differ"),
    " ",
    label(WIDTH / 2, middle + ROW_HEIGHT / 2, "is-work", differ(path.branches, "branch", "branches")),
    " ",
    label(WIDTH / 2, bottom + ROW_HEIGHT / 2 - 1, "is-work", differ(path.leaves, "leaf", "leaves")),
  ];
}
