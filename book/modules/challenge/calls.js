// The calls that `book/study/src/quiz/challenge.rs` answers.
import { kvorum } from "../kvorum.js";
import { loadRecording, recordedOr } from "../core/static/recorded.js";

/** On a phone, the full search of a system challenge can take longer than `kvorum.study` allows. */
const CALL_MS_MAX = 300_000;
const BANK_CALL = "study/bank";

/** The recordings were made on an empty progress log, and only a pass changes the store that they show. */
const canUseRecordings = async () =>
  !kvorum.live &&
  !(await kvorum.ledger.read()).some(
    ({ item, right, revision }) => (right || revision?.startsWith("provisional ")) && item.startsWith("challenge/"),
  );

/** Loads a recording, if it applies to this learner. @param {"first-store" | "first-challenge"} name */
export async function prepareRecording(name) {
  if (await canUseRecordings()) await loadRecording(name);
}

/**
 * @template {keyof ChallengeReplies} Name
 * @param {Name} name @param {object} sent @returns {Promise<ChallengeReplies[Name]>}
 */
export async function callChallenge(name, sent) {
  if (kvorum.live) return kvorum.study(`challenge-${name}`, sent);
  const call = `study/challenge-${name}`;
  const send = () => kvorum.module("study").record({ call, sent }, { bankCall: BANK_CALL, timeoutMs: CALL_MS_MAX });
  return (await canUseRecordings()) ? recordedOr(call, sent, send) : send();
}

/** Returns the searches behind provisional passes. */
export const loadSearches = () => kvorum.load("modules/challenge-progress/main.js").then(() => kvorum.searches);

/** Starts the downloads that an answer needs. If one fails, the call that needs it tries again and reports it. */
export function preloadJudge() {
  if (kvorum.live) return;
  Promise.allSettled([kvorum.module("study").preload(BANK_CALL), kvorum.module("engine").preload()]);
}
