// The picture of a lab about key placement: sample keys on the hash ring, and each node's part of the keys or requests.
import { div, drawn, element } from "../core/elements.js";
import { drawRanges, POSITIONS, point } from "../picture/ring.js";

const BAND_RADIUS = 104;
// Keys sit on several circles, so that neighbors don't hide each other.
const KEY_RADII = [88, 79, 70];
// The places at which the ring changes, the keys start to move, the bars start to grow, and the animation ends.
const [RING_PLACE, KEYS_PLACE, BARS_PLACE, END_PLACE] = [0.5, 2.5, 8, 10];
// The bars are scaled to at least this multiple of a fair share.
const BAR_SCALE_MIN = 1.5;

/** @param {number} place @param {number} from @param {number} to */
const progress = (place, from, to) => Math.max(0, Math.min(1, (place - from) / (to - from)));
/** @param {number} fraction */
const percent = (fraction) => `${(100 * fraction).toFixed(1)}%`;

/** @param {KeyPlacement} placement @returns {LabPicture} */
function placementPicture({ measure, node: changed, hot, before, after = {} }) {
  const nodes = [...new Set([...before.nodes, ...(measure === "join" && changed ? [changed] : [])])];
  const [oldShares, newShares] = [new Map(before.shares), new Map(after.shares)];
  const scale = Math.max(BAR_SCALE_MIN / before.nodes.length, ...oldShares.values(), ...newShares.values());
  const [oldRanges, newRanges] = [before.tokens, after.tokens ?? []].map((it) => drawRanges(it, BAND_RADIUS));
  const dots = before.keys.map(([position], index) => {
    const [cx, cy] = point(position, KEY_RADII[index % KEY_RADII.length]);
    return drawn("circle", { cx, cy });
  });
  const [headline, detail] = [drawn("text", { class: "headline", y: 2 }), drawn("text", { y: 22 })];
  const wheel = drawn(
    "svg",
    { viewBox: "-116 -116 232 232", role: "img", "aria-label": `${dots.length} sample keys, arranged by their hashes` },
    drawn("circle", { class: "band", r: BAND_RADIUS }),
    oldRanges,
    newRanges,
    ...dots,
    headline,
    detail,
  );
  if (hot) {
    const [cx, cy] = point(hot[0], KEY_RADII[1]);
    wheel.append(drawn("circle", { class: `hot-key tint-${hot[1]}`, cx, cy, r: 12 }));
  }
  const rows = nodes.map((node) => {
    const [bar, value] = [element("i"), element("span")];
    const row = element(
      "li",
      { className: `tint-${node}` },
      element("b", {}, `n${node}`),
      " ",
      value,
      element("div", {}, bar),
    );
    return { node, row, bar, value };
  });
  const title = element("p", {}, measure === "requests" ? "Requests" : "Keys stored");
  const bars = div("lab-shares", title, element("ul", {}, ...rows.map(({ row }) => row)));

  /** @param {number} place */
  const draw = (place) => {
    const isChanged = after.keys !== undefined && place >= RING_PLACE;
    oldRanges.style.opacity = isChanged ? "0" : "1";
    newRanges.style.opacity = isChanged ? "1" : "0";
    // The keys are checked clockwise, like the hand of a clock.
    const reached = progress(place, KEYS_PLACE, BARS_PLACE) * POSITIONS;
    let moved = 0;
    for (const [index, [position, owner]] of before.keys.entries()) {
      const newOwner = position < reached ? after.keys?.[index][1] : undefined;
      const look = newOwner === undefined ? "" : newOwner === owner ? "stays" : "moves";
      moved += Number(look === "moves");
      dots[index].setAttribute("class", `sample tint-${newOwner ?? owner} ${look}`);
      dots[index].setAttribute("r", look === "moves" ? "4.6" : "3.2");
    }
    const isCounting = isChanged && reached > 0;
    headline.textContent = `${isCounting ? moved : dots.length}`;
    detail.textContent = isCounting ? `of ${dots.length} keys move` : "sample keys";

    const grown = progress(place, after.keys ? BARS_PLACE : RING_PLACE, END_PLACE);
    for (const { node, row, bar, value } of rows) {
      const share = (oldShares.get(node) ?? 0) * (1 - grown) + (newShares.get(node) ?? 0) * grown;
      const isKnown = grown > 0 || oldShares.has(node);
      value.textContent = isKnown ? percent(share) : node === changed ? "new" : "?";
      bar.style.width = percent(share / scale);
      row.classList.toggle("is-absent", node === changed && isChanged === (measure === "leave"));
    }
  };
  return { box: div("lab-placement", wheel, bars), draw };
}

/** @param {KeyPlacement} placement */
function describeStart({ hot, before }) {
  if (hot) return "Each dot is a key, in the color of its first replica. The large dot is the hot key.";
  const ranges = before.tokens.length > 0 ? " The band shows the nodes' ranges." : "";
  return `Each dot is a key, in the color of the node that stores it.${ranges}`;
}

/** @param {KeyPlacement} placement */
export function placementStill(placement) {
  const { box, draw } = placementPicture(placement);
  return { box, caption: describeStart(placement), draw: () => draw(0) };
}

/** @param {KeyPlacement} placement @param {Step["result"]} result  @returns {LabAnimation} */
export function placementAnimation(placement, result) {
  const { measure, node, before, after } = placement;
  const shares = after?.shares ?? [];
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
      [KEYS_PLACE, "Keys that move to another node grow and change color. The others fade."],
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
