// A unit's main button. It leads through the activity of the current step before it turns to the next step.
// An activity marks its next action with `data-main`, and has the class `is-unanswered` until the reader responds.
import { element } from "../core/elements.js";

/** @param {() => void} advance Turns to the next step. */
export function createMainButton(advance) {
  /** @type {HTMLElement | undefined} */
  let step;
  let onwardLabel = "";
  const action = () => /** @type {HTMLElement | null | undefined} */ (step?.querySelector("[data-main]"));
  const isUnanswered = () => Boolean(step?.querySelector(".is-unanswered"));
  /** @param {MouseEvent} event */
  const press = ({ detail }) => {
    // A double click on Next must not give up the question that it opens, or leave the unit's ending.
    if (detail > 1 && (isUnanswered() || step?.matches(".unit-end"))) return;
    if (action()) action()?.click();
    else advance();
  };
  const main = element("button", { type: "button", className: "kv-button", onclick: press });

  const update = () => {
    const label = action()?.textContent ?? onwardLabel;
    if (main.textContent !== label) main.textContent = label;
    main.classList.toggle("is-quiet", isUnanswered());
  };
  const observer = new MutationObserver(update);

  return {
    main,
    /** @param {HTMLElement} section @param {string} label What the button says when the step has nothing left to do. */
    follow(section, label) {
      [step, onwardLabel] = [section, label];
      observer.disconnect();
      // A lab's picture changes with every frame, and has no action.
      const activity = section.querySelector(".prediction") ?? section;
      observer.observe(activity, { subtree: true, childList: true, attributeFilter: ["class", "data-main"] });
      update();
    },
  };
}
