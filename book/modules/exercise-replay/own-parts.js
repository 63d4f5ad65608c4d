// Finds the parts of the store that the learner has written, and marks them in a picture. The home page uses this too.
import { drawn, kvorum } from "../kvorum.js";

const TAG = { width: 38, height: 14 };

/** Returns the parts that the learner can write. It runs none of their code. @returns {Promise<WritablePart[]>} */
export async function loadWritableParts() {
  const reply = kvorum.live
    ? kvorum.post("/api/internal/exercise/parts", {})
    : kvorum.module("study").record({ call: "exercise/parts" });
  return (await reply).parts;
}

/** Puts a tag on the upper right corner of a part's chip. @param {Element} chip */
function addTag(chip) {
  const x = Number(chip.querySelector("rect")?.getAttribute("width")) - TAG.width - 2;
  const tag = drawn(
    "g",
    { class: "os-own", transform: `translate(${x} ${5 - TAG.height})` },
    drawn("rect", { ...TAG, rx: 4, style: "fill: var(--fg); stroke: none" }),
    drawn("text", { x: TAG.width / 2, y: 10.5, style: "font-size: 11px; fill: var(--bg)" }, "yours"),
  );
  chip.append(tag);
  if (chip.ariaLabel) chip.ariaLabel = `${chip.ariaLabel} yours`;
}

/** Marks the named parts in any picture inside `box`, whenever it is drawn. @param {HTMLElement} box @param {() => string[]} names */
export function keepOwnPartsMarked(box, names) {
  const mark = () => {
    for (const chip of box.querySelectorAll(".os-chip:not(:has(.os-own))"))
      if (names().includes(chip.getAttribute("data-part") ?? "")) addTag(chip);
  };
  new MutationObserver(mark).observe(box, { childList: true, subtree: true });
  return mark;
}
