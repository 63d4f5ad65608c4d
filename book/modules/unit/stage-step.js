// A unit's steps that take the whole window: a failure on the learner's store, a puzzle, or a card. Their code downloads only
// when the step opens.
import { button, element } from "../core/elements.js";
import { createSection, failureMessage } from "./section.js";

/**
 * @param {Omit<UnitStep, "section">} identity @param {string} title @param {UnitControls} controls
 * @param {() => Promise<(stage: HTMLElement) => Promise<{ destroy(): void }>>} download Returns what fills the stage.
 * @returns {UnitStep}
 */
function createStageStep(identity, title, controls, download) {
  const section = createSection();
  /** @type {{ destroy(): void } | undefined} */
  let mounted;
  /** The element that the step fills. Each visit has its own, so that a slow download can't fill a later one. @type {HTMLElement | undefined} */
  let stage;

  const enter = async () => {
    const own = element("div", { className: "unit-stage" });
    stage = own;
    section.replaceChildren(element("h2", { className: "unit-hidden-title" }, title), own);
    try {
      const mount = await download();
      if (stage !== own) return;
      const filled = await mount(own);
      if (stage === own) mounted = filled;
      else filled.destroy();
    } catch (error) {
      if (stage !== own) return;
      own.classList.add("has-failed");
      own.append(failureMessage(error), button("Skip", controls.advance, { className: "kv-button" }));
    }
  };

  const leave = () => {
    mounted?.destroy();
    [mounted, stage] = [undefined, undefined];
  };
  return { ...identity, isStage: true, section, enter, leave };
}

/** @param {Extract<UnitStepOutline, { kind: "challenge" | "puzzle" }>} outline @param {UnitControls} controls */
export function createChallengeStep({ kind, id, title, reading, until }, controls) {
  const anchor = `${kind}-${id}`;
  /** @param {{ change: string, met: number, total: number, isProvisional: boolean }} result */
  const announcePass = ({ change, met, total, isProvisional }) =>
    controls.announce(
      element(
        "p",
        { className: "unit-notice is-good" },
        `✓ ${change} Your store meets ${met} of ${total} requirements${isProvisional ? " so far" : ""}. `,
        element("a", { href: `#${anchor}` }, "Replay the run"),
      ),
    );

  return createStageStep({ kind, anchor, until }, title, controls, async () => {
    const { mountPuzzle, mountStoreChallenge } = await import("../challenge/main.js");
    const teaching = controls.teaching(anchor);
    /** @type {(...given: Parameters<typeof mountStoreChallenge>) => Promise<{ destroy(): void }>} */
    const mount = kind === "puzzle" ? mountPuzzle : mountStoreChallenge;
    return (stage) =>
      mount(stage, {
        id,
        reading: reading ?? undefined,
        isTaught: teaching === "taught",
        onTeachMe: teaching === "unexplained" ? undefined : () => controls.teach(anchor),
        onPassed: announcePass,
        onContinue: controls.advance,
      });
  });
}

/**
 * @param {Omit<UnitStep, "section">} identity @param {string} id The card's ID. @param {UnitOutline} unit
 * @param {UnitControls} controls @param {UnitOutline["probes"]} probes The follow-ups to offer after the answer.
 */
export const createCardStep = (identity, id, unit, controls, probes = []) =>
  createStageStep(identity, "Answer the interviewer", controls, async () => {
    const { mountUnitCard } = await import("../card/main.js");
    const followUps = probes.map(({ ask, anchor }) => ({ ask, open: () => controls.jumpTo(`answer-${anchor}`) }));
    return (stage) =>
      mountUnitCard(stage, id, unit.id, {
        onwardLabel: "Next",
        // The learner may have left while the answer was being saved.
        onDone: () => stage.isConnected && controls.advance(),
        followUps,
      });
  });
