// Finds what each drawn node of a store holds during a counterexample, by replaying that store's script.
import { record } from "../open-store/calls.js";
import { readRecording } from "../open-store/recording.js";
import { kindOf } from "./kinds.js";

/**
 * Gives the drawn positions to the key's replicas and their first leader, as `drawn_position` does for the captions.
 * @param {NodeLook[]} looks @param {Map<number, unknown>} zones @param {boolean} leads @param {number} drawnCount
 */
function inDrawnOrder(looks, zones, leads, drawnCount) {
  const order = looks.toSorted((a, b) => a.node - b.node);
  /** @param {number} at @param {NodeLook} [look] */
  const moveTo = (at, look = order[at]) => {
    order[order.indexOf(look)] = order[at];
    order[at] = look;
  };
  const leader = looks.find((it) => leads && it.state === "leader");
  moveTo(0, leader);
  const named = leads ? looks.filter((it) => it.isReplica).length : drawnCount;
  for (const replica of order.slice(named).filter((it) => it.isReplica)) {
    const free = order.slice(0, named).filter((it) => !it.isReplica);
    moveTo(order.indexOf(replica), free.find((it) => zones.get(it.node) === zones.get(replica.node)) ?? free[0]);
  }
  return order;
}

/**
 * Returns a function from a step to the value on each drawn node, by the key of its shape.
 * @param {import("./board.js").BoardParts} board @param {CounterexampleStep[]} steps
 */
export async function readNodeValues({ design, scene, nameOf }, steps) {
  const stores = await Promise.all(
    steps.map(async ({ inside }) => {
      const nodes = scene().shapes.filter((it) => Number(it.node) && nameOf(it.runsAs) === inside?.store);
      if (!inside?.script || nodes.length === 0 || Number(design.sketch()?.regions.count) > 1) return [];
      // A notebook has no engine, so there only the captions give the values.
      const ran = await Promise.resolve(inside.script)
        .then(record)
        .catch(() => undefined);
      if (!ran) return [];
      const recording = readRecording(inside.script, ran);
      /** @param {number} line */
      const looksBefore = (line) => recording.sightAt(recording.placeAfter(line - 1)).nodes;
      const first = design.sketch()?.boxes.find((box) => nodes.some((it) => it.id === box.id && it.node === "1"));
      const kind = kindOf(design.view(), first?.kind ?? "");
      const leads = kind?.preset === "leader" || !kind?.is_part;
      const order = inDrawnOrder(looksBefore(inside.line), recording.zones, leads, nodes.length);
      const numberOf = (/** @type {number} */ drawn) => order[drawn - 1]?.node;
      return [{ name: inside.store, nodes, looksBefore, numberOf }];
    }),
  );
  return (/** @type {CounterexampleStep} */ { inside }) => {
    const store = stores.flat().find((it) => it.name === inside?.store);
    const looks = store?.looksBefore(inside?.line ?? 0);
    return new Map(
      store?.nodes.map(({ key, node }) => [key, looks?.find((it) => it.node === store.numberOf(Number(node)))?.value]),
    );
  };
}
