// Makes the steps of a unit from its outline and from the chapter's sections.
import { element } from "../core/elements.js";
import { createDeeperStep, createEndStep } from "./end-step.js";
import { createFollowUpStep, createQuestionStep } from "./question-step.js";
import { createCardStep, createChallengeStep } from "./stage-step.js";

/** What can go beside a step's text, in order of preference. */
const PICTURES = [".lab, .dial", ".toy", ".lesson-diagram, .picture", ".table-wrapper"];

/** @param {UnitStep["kind"]} kind @param {string} anchor @param {Element | null} content @returns {UnitStep[]} */
function chapterStep(kind, anchor, content) {
  const section = content?.closest(".lesson-step");
  if (!(section instanceof HTMLElement)) return [];
  const picture = PICTURES.map((it) => section.querySelector(`:scope > :is(${it})`)).find(Boolean);
  (picture?.querySelector(".lab-player, .dial-panel") ?? picture)?.classList.add("step-picture");
  section.classList.toggle("has-picture", Boolean(picture));
  return [{ kind, anchor, section }];
}

/**
 * Returns the unit's steps in order, and its optional steps. A card is played instead of its section, which a link to its
 * heading still opens.
 * @param {UnitOutline} unit @param {UnitControls} controls
 */
export function createSteps(unit, controls) {
  const { id, card, probes } = unit;
  const cards = unit.steps.filter((step) => step.kind === "card");
  /** @param {string} heading */
  const probesAfter = (heading) => probes.filter(({ after }) => after === heading);
  const own = unit.steps.flatMap((step) => {
    if (step.kind === "challenge" || step.kind === "puzzle") return createChallengeStep(step, controls);
    if (step.kind === "question") return createQuestionStep(unit, step.id, controls);
    if (step.kind === "card") {
      const identity = { kind: step.kind, anchor: `answer-${step.anchor}`, heading: step.anchor };
      return createCardStep(identity, step.id, unit, controls, probesAfter(step.anchor));
    }
    if (step.kind !== "section") return chapterStep("summary", `summary-${id}`, document.querySelector("main h1"));
    const found = chapterStep("section", step.id, document.getElementById(step.id));
    for (const { anchor, ask } of probesAfter(step.id))
      found[0]?.section.append(
        element("a", { className: "unit-probe", href: `#answer-${anchor}` }, `Follow-up: ${ask}`),
      );
    return found;
  });
  const lastProbes = probes.filter(({ after }) => !own.some((it) => after === (it.heading ?? it.anchor)));
  const closing = card
    ? [createCardStep({ kind: "closing", anchor: `card-${id}` }, card, unit, controls, lastProbes)]
    : [];
  const readings = [...unit.optional, ...cards.map(({ anchor }) => anchor).filter((it) => !it.startsWith("probe-"))];
  return {
    steps: [...own, createFollowUpStep(unit, controls), ...closing, createEndStep(unit)],
    optional: [
      ...readings.flatMap((anchor) => chapterStep("optional", anchor, document.getElementById(anchor))),
      ...probes.map((probe) => {
        const later = probesAfter(probe.after).filter((it) => probes.indexOf(it) > probes.indexOf(probe));
        return createCardStep({ kind: "optional", anchor: `answer-${probe.anchor}` }, probe.id, unit, controls, later);
      }),
      createDeeperStep(unit),
    ],
  };
}
