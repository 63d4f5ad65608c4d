// Finds the parts of the store that the learner has written, and marks them in a picture. The home page uses this too.
import { call } from "../core/call.js";
import { drawn } from "../core/elements.js";

const STAR_PATH = "M0-6 1.6-2.2 5.7-1.9 2.6.8 3.5 4.9 0 2.7-3.5 4.9-2.6.8-5.7-1.9-1.6-2.2z";

/** Returns the parts that the learner can write. It runs none of their code. @returns {Promise<WritablePart[]>} */
export async function loadWritableParts() {
  return (await call("exercise/parts", {})).parts;
}

/** Puts a star on the upper right corner of a part's chip. @param {Element} chip */
function addStar(chip) {
  const x = Number(chip.querySelector("rect")?.getAttribute("width")) - 1;
  const star = drawn(
    "g",
    { class: "os-own", transform: `translate(${x} 2)`, role: "img", "aria-label": "your code" },
    drawn("circle", { r: 8, style: "fill: var(--fg)" }),
    drawn("path", { d: STAR_PATH, style: "fill: var(--bg)" }),
  );
  chip.append(star);
  if (chip.ariaLabel) chip.ariaLabel = `${chip.ariaLabel}, your code`;
}

/** Marks the named parts in any picture inside `box`, whenever it is drawn. @param {HTMLElement} box @param {() => string[]} names */
export function keepOwnPartsMarked(box, names) {
  const mark = () => {
    for (const chip of box.querySelectorAll(".os-chip:not(:has(.os-own))"))
      if (names().includes(chip.getAttribute("data-part") ?? "")) addStar(chip);
  };
  new MutationObserver(mark).observe(box, { childList: true, subtree: true });
  return mark;
}
