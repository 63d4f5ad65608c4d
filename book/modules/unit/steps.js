// Makes the steps of a unit from its outline and from the chapter's sections.
import { element } from "../core/elements.js";
import { createChallengeStep } from "./challenge-step.js";
import { createDeeperStep, createEndStep } from "./end-step.js";
import { createFollowUpStep, createQuestionStep } from "./question-step.js";
import { createSection, mainAction } from "./section.js";
import { offerTurn } from "./your-turn.js";

/** What can go beside a step's text, in order of preference. */
const PICTURES = [".lab, .dial", ".toy, .load-lab", ".lesson-diagram, .picture", ".table-wrapper"];

/** @param {UnitStep["kind"]} kind @param {string} anchor @param {Element | null} content @returns {UnitStep[]} */
function chapterStep(kind, anchor, content) {
  const section = content?.closest(".lesson-step");
  if (!(section instanceof HTMLElement)) return [];
  const picture = PICTURES.map((it) => section.querySelector(`:scope > :is(${it})`)).find(Boolean);
  (picture?.querySelector(".lab-player, .dial-panel") ?? picture)?.classList.add("step-picture");
  section.classList.toggle("has-picture", Boolean(picture));
  offerTurn(section);
  return [{ kind, anchor, section }];
}

/** @param {UnitOutline} unit @param {UnitControls} controls @returns {UnitStep} */
function createDrillStep(unit, controls) {
  const then = `${location.pathname.replace(/.*\/|\.html$/g, "")}.html#follow-up-${unit.id}`;
  const section = createSection(
    element("h2", {}, "Draw it from memory"),
    element(
      "p",
      {},
      "In the interview, you start with an empty whiteboard. Read a product's requirements, put your store together ",
      "from memory, and see which failures it survives.",
    ),
    element("p", {}, element("button", { className: "unit-link", onclick: controls.advance }, "Skip the drawing")),
    mainAction("Start drawing", () => location.assign(`drill.html?${new URLSearchParams({ then })}`)),
  );
  return { kind: "drill", anchor: `drill-${unit.id}`, section };
}

/** Returns the unit's steps in order, and its optional steps. @param {UnitOutline} unit @param {UnitControls} controls */
export function createSteps(unit, controls) {
  const own = unit.steps.flatMap((step) => {
    if (step.kind === "challenge" || step.kind === "puzzle") return createChallengeStep(step, controls);
    if (step.kind === "question") return createQuestionStep(unit, step.id, controls);
    if (step.kind === "section") return chapterStep("section", step.id, document.getElementById(step.id));
    if (step.kind === "drill") return createDrillStep(unit, controls);
    return chapterStep("summary", `summary-${unit.id}`, document.querySelector("main h1"));
  });
  return {
    steps: [...own, createFollowUpStep(unit, controls), createEndStep(unit)],
    optional: [
      ...unit.optional.flatMap((anchor) => chapterStep("optional", anchor, document.getElementById(anchor))),
      createDeeperStep(unit),
    ],
  };
}
