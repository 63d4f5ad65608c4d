// Opens a main challenge in a unit's step, and keeps the path open if the challenge can't start.
import { prepare } from "../core/call.js";
import { button, element } from "../core/elements.js";
import { load } from "../core/files.js";
import { action, brokenDraft, refusal, storyOf, waiting } from "./parts.js";
import { playStoreChallenge } from "./play.js";
import { openSession } from "./session.js";

/** @typedef {Record<"root" | "lead" | "notes" | "dock" | "stage", HTMLElement>} ChallengeScreen */

/** @returns {ChallengeScreen} */
function createScreen() {
  const [lead, notes, dock, stage] = ["lead", "notes", "dock", "stage"].map((name) =>
    element("div", { className: `challenge-${name}` }),
  );
  const text = { className: "challenge-text", tabIndex: 0, role: "region", ariaLabel: "Story and requirements" };
  // The picture comes last, so that its many controls aren't between the field and the buttons.
  const root = element("div", { className: "store-challenge" }, element("div", text, lead, notes), dock, stage);
  return { root, lead, notes, dock, stage };
}

/**
 * Fills `parent`, which needs a definite height. The challenge shows its own progress and errors.
 * @type {(parent: HTMLElement, options: StoreChallengeOptions) => Promise<StoreChallenge>}
 */
export async function mountStoreChallenge(parent, options) {
  const screen = createScreen();
  const { root, lead, notes, dock, stage } = screen;
  let attempt = new AbortController();
  let replay = () => {};

  /** @param {Children} explanation @param {string} label @param {() => unknown} retry */
  const showProblem = (explanation, label, retry) => {
    const skip = action("Skip", options.onContinue);
    skip.dataset.main = "";
    lead.replaceChildren(...explanation);
    stage.replaceChildren();
    dock.replaceChildren(element("div", { className: "challenge-buttons" }, skip, button(label, retry)));
    [root.dataset.state, root.ariaBusy] = ["broken", "false"];
  };

  const start = async () => {
    attempt.abort();
    attempt = new AbortController();
    const { signal } = attempt;
    [root.dataset.state, root.ariaBusy] = ["loading", "true"];
    for (const part of [lead, notes, dock]) part.replaceChildren();
    stage.replaceChildren(waiting("Starting your store…"));
    /** @type {ChallengeSession | undefined} */
    let session;
    try {
      await Promise.all([
        load("modules/challenge/parts.css", "modules/challenge/store.css"),
        prepare("first-challenge"),
      ]);
      session = await openSession(
        options.id,
        new URLSearchParams(location.search).get("review") === options.id,
        signal,
      );
      // The picture takes a moment to start, which leaves time to read the story.
      lead.replaceChildren(storyOf(session.challenge));
      if (!signal.aborted) replay = await playStoreChallenge(screen, session, { ...options, reopen: start }, signal);
    } catch (error) {
      if (!session || session.draft.text === session.challenge.design.text)
        return showProblem([refusal(error.message)], "Try again", start);
      const { discardDraft } = session;
      showProblem(brokenDraft(error), "Start this challenge over", () => discardDraft().then(start));
    }
  };

  parent.replaceChildren(root);
  start();
  return {
    replay: () => replay(),
    destroy() {
      attempt.abort();
      root.remove();
    },
  };
}
