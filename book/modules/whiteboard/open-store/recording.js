// Reads the recording of a store at rest: where its keys are, and what each node holds.
import { call } from "../../core/call.js";
import { words } from "../../picture/narrator/words.js";
import { createFilm } from "../../picture/player/film.js";
import { replicas } from "../../picture/player/replicas.js";

export const CLIENT = 0;

/** Starts a small cluster of a store, and writes one key. @param {StoreDescription} store */
export async function recordAtRest({ script, key: keyName }) {
  const ran = await call("run", { script, edited: true, still: false, open: true });
  const [scene] = ran.scenes;
  const key = Math.max(
    0,
    scene.keys.findIndex((it) => it.name === keyName),
  );
  const film = createFilm(scene, ran.steps, false, scene.keys[key] ? { key } : {});
  const [moment, { settings }] = [film.momentAt(film.length), scene];
  const layout = /** @type {ClusterLayout} */ (ran.steps.findLast((it) => it.layout)?.layout);
  const home = /** @type {ClusterLayout["keys"][number] | undefined} */ (layout.keys[key]);

  /** @param {number} node @returns {NodeLook} */
  const lookOf = (node) => {
    const [replica, held] = [moment.view?.replicas.get(node), moment.sights.get(node)?.holds[key] ?? []];
    const isReplica = !!replica || !!home?.owners.includes(node);
    const plainRole = isReplica && settings.replication !== "1" ? "replica" : "";
    return {
      node,
      state: replicas.leaderOf(moment.view) === node ? "leader" : isReplica ? "" : "idle",
      role: replica ? words.shortRole(replica, scene.leaders?.mode, moment.view) : plainRole,
      value: held.length > 0 ? words.values(held, moment.at) : "",
      memoryBytes: layout.usage.find((it) => it[0] === node)?.[2],
      storage: film.stores.get(node)?.at(-1),
    };
  };

  return {
    hasLeaders: !!scene.leaders,
    settings,
    keyName,
    zones: new Map(layout.members),
    sight: { moment, layout, home, nodes: layout.members.map(([node]) => lookOf(node)) },
  };
}
