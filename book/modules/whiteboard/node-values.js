// Finds what each drawn node of a store holds during a counterexample, by replaying that store's script.
import { record } from "../picture/open-store/calls.js";
import { readRecording, recordingAt } from "../picture/open-store/recording.js";

/** Returns a function from a step to the value on each drawn node, by the ID of its box. @param {CounterexampleStep[]} steps */
export async function readNodeValues(steps) {
  /** @type {Map<string, { numbers: Record<string, number>, recording: StoreRecording }>} */
  const stores = new Map();
  for (const { inside } of steps) {
    if (!inside?.script || !inside.drawn_nodes) continue;
    // A notebook has no engine, so there only the captions give the values.
    const ran = await record(inside.script).catch(() => undefined);
    if (ran) stores.set(inside.store, { numbers: inside.drawn_nodes, recording: readRecording(inside.script, ran) });
  }
  return (/** @type {CounterexampleStep} */ { inside }) => {
    const store = inside && stores.get(inside.store);
    if (!store) return [];
    const recording = recordingAt(store.recording, inside.line);
    const { nodes } = recording.sightAt(recording.placeAfter(inside.line - 1));
    return Object.entries(store.numbers).map(([id, number]) => ({
      id,
      value: nodes.find((it) => it.node === number)?.value,
    }));
  };
}
