// Lets the reader step through a diagram's numbered path. Without scripts, all steps are shown at once.
import { button, div, element } from "../core/elements.js";

/** @param {Element} list */
const addControls = (list) => {
  const items = [...list.querySelectorAll("li")];
  const shapes = list.closest(".lesson-diagram")?.querySelectorAll("[data-step]") ?? [];
  // Step 0 shows the whole path.
  let current = 0;

  /** @param {number} step */
  const show = (step) => {
    current = step;
    for (const shape of shapes) {
      const own = Number(shape.getAttribute("data-step"));
      shape.classList.toggle("is-earlier", own < step);
      shape.classList.toggle("is-later", step > 0 && own > step);
    }
    for (const [index, item] of items.entries()) item.ariaCurrent = index + 1 === step ? "step" : null;
    next.textContent = step === 0 ? "Step through" : step === items.length ? "Show all" : "Next";
    back.hidden = step === 0;
    status.textContent = step === 0 ? "" : `Step ${step} of ${items.length}`;
  };

  const next = button("", () => show((current + 1) % (items.length + 1)));
  const back = button("Back", () => {
    show(current - 1);
    if (back.hidden) next.focus();
  });
  const status = element("span", { ariaLive: "polite" });
  for (const [index, item] of items.entries()) item.onclick = () => show(index + 1);
  list.prepend(div("question-bar kv-controls", next, back, status));
  show(0);
};

export function startDiagrams() {
  document.querySelectorAll(".diagram-steps").forEach(addControls);
}
