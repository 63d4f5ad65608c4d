// Draws one of the course's three stores, as far as the learner has passed its challenges.
import { call, prepare } from "../core/call.js";
import { stillStore } from "../whiteboard/open-store/kit.js";

/** The ID of the store's box in every main challenge. */
const STORE_ID = "db";
/** @type {Record<string, StoreBranch>} */
const BRANCHES = { carts: "leaderless", orders: "leader", cache: "cache" };

/** The latest request for each place, so that a slow picture can't replace a newer one. @type {WeakMap<HTMLElement, object>} */
const wanted = new WeakMap();

/** Returns the address that opens a design on the whiteboard. @param {string} file */
export const whiteboardLink = (file) => `whiteboard.html#${new URLSearchParams({ file })}`;

/**
 * Replaces the children of `parent` with a picture of the store at rest. The last call wins. `challengeMarks` colors the
 * parts by the IDs of the challenges that add them. It returns the address of the learner's own version, if there is one.
 * @type {(parent: HTMLElement, options: { store: "carts" | "orders" | "cache"; challengeMarks?: PartMarks; isNarrow?:
 * boolean }) => Promise<string | undefined>}
 */
export async function mountLearnerStore(parent, options) {
  wanted.set(parent, options);
  await prepare("first-store");
  const { stores, origins } = await call("study/challenge-list", {});
  const built = stores.find(({ branch }) => branch === BRANCHES[options.store]);
  if (!built) throw new Error(`There is no store '${options.store}'. Use ${Object.keys(BRANCHES).join(", ")}.`);
  const parts = Object.entries(origins?.[stores.indexOf(built)] ?? {});
  const marks = Object.fromEntries(
    parts.map(([part, id]) => [part, options.challengeMarks?.[id]]).filter((it) => it[1]),
  );
  const picture = await stillStore({ ...options, marks, text: built.course, store: STORE_ID });
  if (wanted.get(parent) === options) parent.replaceChildren(picture);
  return built.last ? whiteboardLink(built.text) : undefined;
}
