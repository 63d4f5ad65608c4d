// Replies that the builder of the static site got from the real calls, so that a first picture needs no WebAssembly.
// `book/src/builder/recordings.rs` writes them. A request that isn't recorded goes to its module as usual.
import { file } from "../files.js";
import { ledger } from "../ledger.js";

/** @typedef {{ call: string, request: object, reply: unknown }} RecordedCall */

/** @type {Map<string, unknown>} */
const replies = new Map();

/** The key doesn't depend on the order of the request's fields. @param {string} call @param {object} request */
const keyOf = (call, request) => JSON.stringify([call, Object.entries(request).sort()]);

/** The recordings were made on an empty progress log, and only a pass changes the store that they show. */
export const canUseRecordings = async () =>
  !(await ledger.read()).some(
    ({ item, right, revision }) => (right || revision?.startsWith("provisional ")) && item.startsWith("challenge/"),
  );

/** Adds a recording's replies, if it applies to this learner. @param {string} name */
export async function loadRecording(name) {
  if (!(await canUseRecordings())) return;
  const calls = /** @type {RecordedCall[] | undefined} */ (await file(`recorded/${name}`));
  for (const { call, request, reply } of calls ?? []) replies.set(keyOf(call, request), reply);
}

/** @param {string} call @param {object} request */
export const isRecorded = (call, request) => replies.size > 0 && replies.has(keyOf(call, request));

/**
 * Returns the recorded reply to a request, or else that of `send`.
 * @template Reply
 * @param {string} call @param {object} request @param {() => Promise<Reply>} send @returns {Promise<Reply>}
 */
export function recordedOr(call, request, send) {
  if (!isRecorded(call, request)) return send();
  return Promise.resolve(/** @type {Reply} */ (structuredClone(replies.get(keyOf(call, request)))));
}
