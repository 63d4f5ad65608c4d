// Draws one of the learner's three stores, as far as it is built.
import { stillStore } from "../open-store/kit.js";
import { callChallenge, prepareRecording } from "./calls.js";

/** The ID of the store's box in every main challenge. */
const STORE_ID = "db";
/** @type {Record<string, StoreBranch>} */
const BRANCHES = { carts: "leaderless", orders: "leader", cache: "cache" };

/** The latest request for each place, so that a slow picture can't replace a newer one. @type {WeakMap<HTMLElement, object>} */
const wanted = new WeakMap();

/** @type {Kvorum["mountLearnerStore"]} */
export async function mountLearnerStore(parent, options) {
  wanted.set(parent, options);
  await prepareRecording("first-store");
  const { stores } = await callChallenge("list", {});
  const built = stores.find(({ branch }) => branch === BRANCHES[options.store]);
  if (!built) throw new Error(`There is no store '${options.store}'. Use ${Object.keys(BRANCHES).join(", ")}.`);
  const picture = await stillStore({ ...options, text: built.text, store: STORE_ID });
  if (wanted.get(parent) === options) parent.replaceChildren(picture);
}
