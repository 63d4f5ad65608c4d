// A unit's step that plays a failure on the learner's store, or a puzzle. Its code downloads only when the step opens.
import { button, element } from "../core/elements.js";
import { createSection, failureMessage } from "./section.js";

/** @param {Extract<UnitStepOutline, { kind: "challenge" | "puzzle" }>} outline @param {UnitControls} controls @returns {UnitStep} */
export function createChallengeStep({ kind, id, title, reading, until }, controls) {
  const anchor = `${kind}-${id}`;
  const section = createSection();
  /** @type {{ destroy(): void } | undefined} */
  let mounted;
  /** The element that the challenge fills. Each visit has its own, so that a slow download can't fill a later one. @type {HTMLElement | undefined} */
  let stage;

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

  const enter = async () => {
    const own = element("div", { className: "unit-stage" });
    stage = own;
    section.replaceChildren(element("h2", { className: "unit-hidden-title" }, title), own);
    try {
      const { mountPuzzle, mountStoreChallenge } = await import("../challenge/main.js");
      if (stage !== own) return;
      const teaching = controls.teaching(anchor);
      /** @type {(...given: Parameters<typeof mountStoreChallenge>) => Promise<{ destroy(): void }>} */
      const mount = kind === "puzzle" ? mountPuzzle : mountStoreChallenge;
      const challenge = await mount(own, {
        id,
        reading: reading ?? undefined,
        isTaught: teaching === "taught",
        onTeachMe: teaching === "unexplained" ? undefined : () => controls.teach(anchor),
        onPassed: announcePass,
        onContinue: controls.advance,
      });
      if (stage === own) mounted = challenge;
      else challenge.destroy();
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
  return { kind, isStage: true, anchor, until, section, enter, leave };
}
