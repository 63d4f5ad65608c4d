// Runs the searches behind provisional passes, one goal at a time, and shows a notice if one refutes its pass. Leaving the
// page ends a search, but the progress log still has it, so the next page starts it again.

import { call } from "../core/call.js";
import { button, element } from "../core/elements.js";
import { load } from "../core/files.js";
import { progress } from "../core/progress.js";
import { coalesced, queue } from "../core/turns.js";

/** @type {OpenSearch[]} */
let open = [];
/** @type {HTMLElement | undefined} */
let notice;
/** @type {Set<(outcome: SearchOutcome) => void>} */
const listeners = new Set();
const inTurn = queue();

/** Reads the log as `quizzes/src/provisional.rs` writes it, to save the download of the study module. @param {SavedAttempt[]} attempts */
function hasSearches(attempts) {
  const latest = new Map(attempts.map((it) => [`${it.at_ms} ${it.item}`, it]));
  return [...latest.values()].some(
    ({ at_ms, item, revision }) => revision?.startsWith("provisional ") && !latest.has(`${at_ms} dismissed/${item}`),
  );
}

/** Loads the open searches, after any event of one of them. @param {OpenSearch} [search] @param {SearchEvent} [event] */
const update = (search, event) =>
  inTurn(async () => {
    const sent = { update: search && event && { item: search.item, at_ms: search.at_ms, ...event } };
    open = (await call("study/searches", sent)).searches;
    await showNotice(open.find((it) => it.unmet));
  });

/** @param {OpenSearch} search */
const dismiss = (search) => update(search, { event: "dismissed" });

/** @param {OpenSearch | undefined} search */
async function showNotice(search) {
  const key = search && `${search.at_ms} ${search.item}`;
  if (key === notice?.dataset.search) return;
  notice?.remove();
  notice = undefined;
  if (!search) return;
  await load("modules/challenge-progress/notice.css");
  const link = element("a", { className: "kv-button", href: search.href }, "Watch it fail, and fix it");
  // The drill's page still has to read the counterexample, so it dismisses the notice itself.
  if (search.challenge)
    link.onclick = (event) => {
      event.preventDefault();
      dismiss(search).finally(() => location.assign(search.href));
    };
  const later = button("Not now", () => dismiss(search), { className: "kv-button plain" });
  const text = element("p", { role: "alert" }, search.message ?? "");
  notice = element("aside", { className: "search-notice", ariaLabel: "A withdrawn pass" }, text, link, later);
  notice.dataset.search = key;
  document.body.append(notice);
}

/** @param {OpenSearch} search @returns {Promise<OpenSearch["unmet"]>} */
async function findUnmet({ text, goals }) {
  for (const goal of goals) {
    // This call has its own worker, so no call that the learner waits for is behind it.
    /** @type {GoalResult} */
    const result = await call("challenge/search", { text, goal }, new AbortController().signal);
    if (result.status !== "holds") return result;
  }
  return null;
}

/** The searches that this page has run. One that ended in an error waits for the next page. @type {Set<string>} */
const tried = new Set();
const searchAll = coalesced(async () => {
  for (const search of open.filter((it) => !it.unmet && !tried.has(`${it.at_ms} ${it.item}`))) {
    tried.add(`${search.at_ms} ${search.item}`);
    /** @type {SearchOutcome} */
    const outcome = { search, isRefuted: false };
    try {
      const unmet = await findUnmet(search);
      await update(search, { event: "finished", unmet });
      outcome.isRefuted = !!unmet;
    } catch (error) {
      outcome.error = error;
    }
    for (const listener of listeners) listener(outcome);
  }
});

export const searches = {
  /** Continues the unfinished searches in the background, and returns all open ones. */
  async resume() {
    if (!(await progress.mayHave(hasSearches))) return [];
    await update();
    searchAll();
    return open;
  },
  /** @param {(outcome: SearchOutcome) => void} listener @param {AbortSignal} [signal] */
  onOutcome(listener, signal) {
    listeners.add(listener);
    signal?.addEventListener("abort", () => listeners.delete(listener));
  },
  /** Removes the notice about a refutation for good. */
  dismiss,
};
