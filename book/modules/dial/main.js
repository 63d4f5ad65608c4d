// A dial is a slider that the learner drags toward a goal. The build has computed every position, so nothing is called.
import { button, div, element } from "../core/elements.js";
import { castOf } from "../picture/scene/cast.js";
import { createScene } from "../picture/scene/scene.js";
import { WIDTH } from "../picture/scene/shapes.js";
import { drawCards } from "./cards.js";
import { describeGauges, drawGauges } from "./gauges.js";

/** @param {HTMLElement} root @returns {Dial} */
const dialOf = (root) => JSON.parse(root.dataset.dial ?? "");

/** Returns the picture and its caption, which can show any position. @param {Dial} dial */
function createFigure({ positions, scene: options }) {
  const [scene, drawings] = [options && createScene(), div("scene")];
  const picture = div("dial-picture", ...(scene ? [scene.box] : []), drawings);
  // All captions share one cell, so that the slider stays in place.
  const captions = positions.map(({ caption }) => element("p", {}, caption));
  /** @param {SceneNode} node @returns {ShownNode} */
  const withRemarks = (node) => {
    const note = options?.notes[`n${node.node}`];
    return {
      ...node,
      note: note ? [note, "old"] : undefined,
      site: options?.site ? `${options.site} ${node.zone}` : undefined,
    };
  };
  const frames = positions.flatMap(({ scene }) =>
    scene ? { ...scene.frame, nodes: scene.frame.nodes.map(withRemarks) } : [],
  );
  return {
    picture,
    caption: div("dial-caption", ...captions),
    /** @param {number} index */
    show(index) {
      const { scene: own, cards, gauges } = positions[index];
      if (scene && options && own) {
        const { lens, is_cropped: isCropped } = options;
        // Positions with the same nodes share their seats.
        const alike = frames.filter((_, at) => `${positions[at].scene?.names}` === `${own.names}`);
        const cast = castOf(alike, own.names, { lens, isCropped, hasNoClient: isCropped, compared: frames });
        // A single row of cards has no room for messages, and a cropped scene has none for its lens.
        scene.show(
          cast,
          isCropped && cast.seats.every((it) => !it.isTop) ? { ...frames[index], wires: [] } : frames[index],
        );
        if (isCropped) scene.box.querySelector(".scene-bands")?.replaceChildren();
      }
      drawings.replaceChildren(cards.length > 0 ? drawCards(cards) : "", gauges.length > 0 ? drawGauges(gauges) : "");
      const height = [...picture.querySelectorAll("svg")].reduce((sum, it) => sum + it.viewBox.baseVal.height, 0);
      picture.style.setProperty("--aspect", `${WIDTH / height}`);
      for (const [at, caption] of captions.entries()) caption.classList.toggle("is-shown", at === index);
    },
  };
}

/** @param {HTMLElement} root */
function startDial(root) {
  const dial = dialOf(root);
  const { positions } = dial;
  const figure = createFigure(dial);
  const input = element("input", { type: "range", min: "0", max: `${positions.length - 1}`, value: "0" });
  const ticks = positions.map(({ label }, at) => element("span", { onclick: () => turnTo(at) }, label));
  const goal = element("p", { className: "dial-goal is-unanswered" }, element("b", {}, "Goal: "), dial.goal);
  const insight = element("p", { className: "dial-insight", role: "status" });
  const skip = button("Show me", () => turnTo(dial.goal_index, true), { className: "kv-button plain lab-main" });
  skip.dataset.main = "";

  const show = (isSkipped = false) => {
    const index = input.valueAsNumber;
    const { label, caption, gauges, meets_goal } = positions[index];
    figure.show(index);
    input.ariaValueText = `${label}. ${caption} ${describeGauges(gauges)}`.trim();
    for (const [at, tick] of ticks.entries()) tick.classList.toggle("is-chosen", at === index);
    goal.classList.toggle("is-met", meets_goal);
    if (!meets_goal || insight.hasChildNodes()) return;
    goal.classList.remove("is-unanswered");
    if (document.activeElement === skip) input.focus();
    skip.remove();
    insight.append(isSkipped ? "" : element("b", {}, "You did it. "), dial.insight);
  };
  // On a phone, the slider sticks to the bottom of the window. This brings out the picture that it covers.
  const move = (isSkipped = false) => {
    show(isSkipped);
    panel.scrollIntoView({ block: "nearest" });
  };
  // Scrolling to the insight waits for the end of a drag, because it moves the slider.
  let isInsightSeen = false;
  const revealInsight = () => {
    if (isInsightSeen || !insight.hasChildNodes()) return;
    isInsightSeen = true;
    insight.scrollIntoView({ block: "nearest" });
  };
  /** @param {number} index */
  const turnTo = (index, isSkipped = false) => {
    input.valueAsNumber = index;
    move(isSkipped);
    revealInsight();
  };
  input.oninput = () => move();
  input.onchange = revealInsight;

  const labels = element("div", { className: "dial-ticks", ariaHidden: "true" }, ...ticks);
  const slider = div("dial-slider", element("label", {}, dial.control, input), labels);
  slider.style.setProperty("--count", `${positions.length}`);
  const panel = div("dial-panel", figure.picture, figure.caption, slider);
  root.replaceChildren(goal, panel, insight, skip);
  show();
}

export function startDials() {
  // The page for printing keeps the list of all positions.
  if (document.body.classList.contains("whole-book")) return;
  for (const root of document.querySelectorAll(".dial")) if (root instanceof HTMLElement) startDial(root);
}

/** Returns a still picture of a unit's first dial at its goal, with its caption, if the unit has one. @param {UnitOutline} unit */
export function drawDialAtGoal({ steps }) {
  const headings = steps.map((step) => (step.kind === "section" ? document.getElementById(step.id) : null));
  const root = headings.map((it) => it?.closest(".lesson-step")?.querySelector(".dial")).find(Boolean);
  if (!(root instanceof HTMLElement)) return undefined;
  const dial = dialOf(root);
  const figure = createFigure(dial);
  figure.show(dial.goal_index);
  return div("dial-panel", figure.picture, figure.caption);
}
