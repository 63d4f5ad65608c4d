// A lab about key placement, on the ring lens: sample keys, and each node's part of the keys or requests.
import { div } from "../core/elements.js";
import { POSITIONS } from "../picture/ring.js";
import { castOf } from "../picture/scene/cast.js";
import { createScene } from "../picture/scene/scene.js";

// The places at which the ring changes, the keys start to move, the last key has moved, and the animation ends.
const [RING_PLACE, KEYS_PLACE, BARS_PLACE, END_PLACE] = [0.5, 2.5, 8, 10];

/** @param {number} place @param {number} from @param {number} to */
const progress = (place, from, to) => Math.max(0, Math.min(1, (place - from) / (to - from)));
/** @param {number} fraction */
const percent = (fraction) => `${(100 * fraction).toFixed(1)}%`;

/** @param {KeyPlacement} placement @param {number} place @returns {ShownFrame} */
function frameAt({ measure, node: changed, before, after, earlier_shares: earlier, shares: later }, place) {
  const { nodes, tokens } = after && place >= RING_PLACE ? after : before;
  // The keys are checked clockwise, like the hand of a clock.
  const reached = progress(place, KEYS_PLACE, BARS_PLACE) * POSITIONS;
  const shares = new Map(place >= (after ? BARS_PLACE : END_PLACE) ? later : earlier);
  const ring = {
    rule: tokens.length > 0 ? "ring" : before.rule,
    tokens: tokens.map(([position, node]) => ({ position, node })),
    keys: before.keys.map(([position, node], index) => ({
      position,
      owners: [(position < reached && after?.keys[index][1]) || node],
      earlier: [node],
    })),
    shares: [...new Set([...before.nodes, ...nodes])].map((node) => ({
      node,
      fraction: shares.get(node) ?? 0,
      is_new: measure === "join" && node === changed,
      is_full: false,
    })),
    unit: measure === "requests" ? "requests" : "keys",
  };
  const members = ring.shares.map(
    ({ node }) =>
      /** @type {ShownNode} */ ({ node, is_down: !nodes.includes(node), cut_from: /** @type {number[]} */ ([]) }),
  );
  return /** @type {ShownFrame} */ ({ nodes: members, ring, requests: /** @type {SceneRequest[]} */ ([]) });
}

/** @param {KeyPlacement} placement @returns {LabPicture} */
function placementPicture(placement, isCropped = false) {
  const scene = createScene();
  const cast = castOf(
    [0, END_PLACE].map((it) => frameAt(placement, it)),
    [],
    { lens: "ring", isCropped },
  );
  return { box: div("", scene.box), draw: (place) => scene.showMoment(cast, frameAt(placement, place), []) };
}

/** @param {KeyPlacement} placement */
const describeStart = ({ before }) =>
  before.tokens.length > 0
    ? "Each dot is a key, and each tick on the ring is a node's token."
    : "Each dot is a key, in the node that stores it.";

/** @param {KeyPlacement} placement */
export function placementStill(placement) {
  const { box, draw } = placementPicture(placement, true);
  return { box, caption: describeStart(placement), draw: () => draw(0) };
}

/** @param {KeyPlacement} placement @param {Step["result"] | undefined} result @returns {LabAnimation} */
export function placementAnimation(placement, result) {
  const { measure, node, before, shares } = placement;
  const [busiest, share] = shares.reduce((most, it) => (it[1] > most[1] ? it : most), [0, 0]);
  const fair = `An even split would be ${percent(1 / shares.length)}.`;
  const hasRing = before.tokens.length > 0;
  /** @type {Record<KeyPlacement["measure"], [number, string][]>} */
  const steps = {
    join: [
      [
        RING_PLACE,
        hasRing
          ? `n${node} joins, and its tokens take over parts of the ring.`
          : `n${node} joins, so each key's node is computed again.`,
      ],
    ],
    leave: [
      [
        RING_PLACE,
        hasRing
          ? `n${node} leaves, and the next tokens take over its ranges.`
          : `n${node} leaves, so each key's node is computed again.`,
      ],
    ],
    balance: [
      [RING_PLACE, "The bars count the keys on each node."],
      [END_PLACE, `n${busiest} stores the most keys, ${percent(share)}. ${fair}`],
    ],
    requests: [
      [RING_PLACE, "Clients send their requests. The bars count the work of each node."],
      [END_PLACE, `n${busiest} is the busiest node, with ${percent(share)}. ${fair}`],
    ],
  };
  /** @type {[number, string][]} */
  const captions = [[0, describeStart(placement)], ...steps[measure]];
  if (result?.kind === "Moved")
    captions.push(
      [KEYS_PLACE, "A key that moves to another node turns into a blue diamond."],
      [BARS_PLACE, `Of all the keys in the cluster, ${result.percent}% move.`],
    );
  return {
    length: END_PLACE,
    start: RING_PLACE,
    answer: END_PLACE,
    steps: captions.map(([place, caption]) => ({ place, caption })),
    views: { Ring: () => placementPicture(placement) },
  };
}
