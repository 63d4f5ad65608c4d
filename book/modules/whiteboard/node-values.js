// Finds what each drawn node of a store holds during a counterexample, by replaying that store's script.
import { call } from "../core/call.js";

/** Returns a function from a step to the value on each drawn node, by the ID of its box. @param {CounterexampleStep[]} steps */
export async function readNodeValues(steps) {
  /** @type {Map<string, { numbers: Record<string, number>, lines: number[], play: ScenePlay }>} */
  const stores = new Map();
  for (const { inside } of steps) {
    if (!inside?.script || !inside.drawn_nodes) continue;
    const lines = [...new Set(steps.flatMap((it) => (it.inside?.store === inside.store ? it.inside.line : [])))];
    lines.sort((a, b) => a - b);
    const request = { script: inside.script, steps: lines.map((first_line) => ({ first_line, caption: "" })) };
    // A notebook has no engine, so there only the captions give the values.
    const play = await call("scenes", request).catch(() => undefined);
    if (play) stores.set(inside.store, { numbers: inside.drawn_nodes, lines, play });
  }
  return (/** @type {CounterexampleStep} */ { inside }) => {
    const store = inside && stores.get(inside.store);
    if (!store) return [];
    const { nodes } = store.play.steps[store.lines.indexOf(inside.line) - 1]?.frame ?? store.play.opening;
    return Object.entries(store.numbers).map(([id, number]) => {
      const values = nodes.find((it) => it.node === number)?.values ?? [];
      return { id, value: values.flatMap((it) => it.text ?? (it.is_tombstone ? "tombstone" : [])).join(" and ") };
    });
  };
}
