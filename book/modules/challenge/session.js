// What the main and the system challenges share: the saved draft, the edits of other tabs, the judge and the hints.
import { call } from "../core/call.js";
import { coalesced } from "../core/turns.js";

/** @param {string} id @param {boolean} isReview @param {AbortSignal} [signal] Stops the session's listeners. */
export async function openSession(id, isReview, signal) {
  const [challenge, work] = await Promise.all([
    call("study/challenge-open", { id, review: isReview }),
    import("../core/work/main.js"),
  ]);
  const { drawings } = work;
  const { round, design } = challenge;

  const [drafts, name] = [work.drafts(`challenge/${challenge.id}/`), `${round}`];
  await drafts.refresh();
  /** The stored version that the board is based on. @type {ChallengeDraft | undefined} */
  let base = drafts.get(name);
  const isSolved = design.origin === "solved";
  /** Returns whether a draft belongs to the design that the challenge opens with now. @param {ChallengeDraft} it */
  const continues = (it) =>
    (it.opening === undefined ? !isSolved : it.opening === design.text) || (isSolved && !!it.passed);
  // A solution that was shown must not be waiting when its challenge comes back.
  const isSpoiled = !!base?.solution && [base.solution, base.passed].includes(base.text);
  const isResumed = !!base && continues(base) && !isSpoiled;
  /** @type {ChallengeDraft} */
  const draft = { text: design.text, hints: 0, ...(isResumed && base), opening: design.text };
  // The hints were counted with the pass.
  if (isSolved && base?.opening !== design.text) [draft.hints, draft.has_picked] = [0, undefined];
  /** Says where a drawing that this one replaced is kept. */
  let replaced = "";
  /** @param {ChallengeDraft} other @param {string} cause */
  const setAside = (other, cause) => {
    if (![draft.text, other.opening, other.passed, other.solution].includes(other.text))
      replaced = `${cause} ${drawings.keepCopy(challenge.title, other.text)}`;
  };
  /** A pass changes the design that the challenge opens with elsewhere. @param {ChallengeDraft} it */
  const isShared = (it) => continues(it) || !!it.passed;
  /** @param {{ base?: ChallengeDraft, theirs: ChallengeDraft, mine: ChallengeDraft }} conflict */
  const resolve = ({ base, theirs, mine }) => {
    const baseText = base?.text ?? design.text;
    if (isShared(theirs)) draft.hints = Math.max(mine.hints, theirs.hints);
    if (isShared(theirs) && mine.text === baseText)
      return { ...theirs, ...mine, hints: draft.hints, text: theirs.text };
    if (theirs.text !== baseText) setAside(theirs, "Another tab or the terminal had different edits.");
    return { ...mine, hints: draft.hints };
  };
  const saveDraft = () => {
    const edited = base;
    base = { ...draft };
    drafts.set(name, draft, { base: edited, resolve });
    return work.settled();
  };
  if (base && !isResumed) {
    setAside(base, "Your earlier draft started from a different design.");
    await saveDraft();
  }

  /**
   * @template {"answer" | "hints" | "solution" | "check"} Name
   * @param {Name} name @param {Omit<Calls[`study/challenge-${Name}`]["request"], "id" | "round">} request
   */
  const callAbout = (name, request) => call(`study/challenge-${name}`, { id: challenge.id, round, ...request });

  let startedMs = Date.now();
  /** The hints, and the design that they are about. @type {{ text: string, hints: string[] }} */
  let advice = { text: "", hints: [] };
  /** Another tab's draft, while the board loads it. @type {ChallengeDraft | undefined} */
  let arriving;

  /** Updates the hints that were taken, so that they are about the current design. */
  const loadHints = async () => {
    const { text } = draft;
    if (draft.hints > 0 && advice.text !== text) advice = { text, ...(await callAbout("hints", { text })) };
  };

  return {
    challenge,
    draft,
    call: callAbout,
    loadHints,
    hints: () => advice.hints.slice(0, draft.hints),
    /** Says that the work isn't being saved, or that another version was set aside. */
    warning: () => work.problem() ?? replaced,
    /** Calls `listener` when the warning may have changed. @param {() => void} listener */
    onWarning: (listener) => work.onSave(listener, signal),
    /** Saves an edit. @param {string} text */
    keep(text) {
      draft.text = text;
      if (text === arriving?.text) base = arriving;
      else saveDraft();
    },
    /** Remembers a wrong pick or a search of the parts, which counts as a hint. */
    notePick() {
      draft.has_picked = true;
      saveDraft();
    },
    /** Starts over, and keeps a copy of the draft on the Whiteboard page. */
    async discardDraft() {
      drawings.keepCopy(challenge.title, draft.text);
      draft.text = design.text;
      await saveDraft();
    },
    /**
     * Runs a design, and records the attempt unless it is a preview. A store's search is left to `challenge-progress`.
     * @param {{ text: string, is_preview?: boolean, hints?: number }} request
     * @param {(verdict: ChallengeVerdict) => void} [onProvisional] Gets the early results of a system challenge.
     */
    async judge(request, onProvisional) {
      const sent = { hints: draft.hints, elapsed_ms: Date.now() - startedMs, ...request };
      if (!request.is_preview) replaced = "";
      const effort = challenge.store ? "defers_search" : "provisional";
      /** @type {ChallengeVerdict} */
      let verdict = await callAbout("check", { ...sent, [effort]: !window.kvorumSkipsProvisional });
      if (verdict.provisional && !challenge.store) {
        for (const goal of verdict.goals.filter((it) => it.status === "holds" && it.is_claim))
          [goal.status, goal.detail] = ["provisional", "No counterexample so far. Still searching…"];
        onProvisional?.(verdict);
        verdict = await callAbout("check", sent);
      }
      if (!request.is_preview) startedMs = Date.now();
      if (verdict.is_passed && !request.is_preview) {
        draft.passed = request.text;
        await saveDraft();
      }
      return verdict;
    },
    /** Returns a solution. A pass in the same sitting then counts only as seen. */
    async takeSolution() {
      const { text } = await callAbout("solution", { text: draft.text });
      draft.solution = text;
      return text;
    },
    /** Reveals the next hint, or the first `count` of them. */
    async takeHint(count = draft.hints + 1) {
      draft.hints = Math.min(Math.max(draft.hints, count), challenge.hint_count);
      await Promise.all([saveDraft(), loadHints()]);
    },
    /** @param {() => Promise<unknown>} settle Waits for the board's edits. @param {(text: string) => Promise<void>} setText */
    followOtherTabs(settle, setText) {
      const follow = coalesced(async () => {
        await settle();
        /** @type {ChallengeDraft | undefined} */
        const stored = drafts.get(name);
        if (!stored || !isShared(stored)) return;
        draft.hints = Math.max(draft.hints, stored.hints);
        if (stored.text === draft.text) return;
        arriving = stored;
        await setText(stored.text);
        arriving = undefined;
      });
      drafts.watch(name, follow, signal);
    },
  };
}
