// Spreads a design's long calls over several workers.

/** The most runs at once. Each has its own worker, with a copy of the module. */
const LANES_MAX = 4;
/** How long the first lane works alone. A small design is done by then, and starts no other worker. */
const ONE_LANE_MS = 1000;

/** Calls `work` for each item, on several lanes if that takes long. @template T @param {T[]} items @param {(item: T, lane: number) => Promise<void>} work */
export async function inLanes(items, work) {
  const waiting = [...items];
  /** @param {number} lane */
  const drain = async (lane) => {
    try {
      while (waiting.length > 0) await work(waiting.splice(0, 1)[0], lane);
    } finally {
      waiting.length = 0;
    }
  };
  const first = drain(0);
  await Promise.race([first, new Promise((resolve) => setTimeout(resolve, ONE_LANE_MS))]);
  const length = Math.min(LANES_MAX, navigator.hardwareConcurrency || 1);
  await Promise.all(Array.from({ length }, (_, lane) => (lane === 0 ? first : drain(lane))));
}
