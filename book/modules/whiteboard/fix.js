// The fold "Show a fix", which is beside every failed requirement.
import { aside, div, fixFold, textButton } from "./controls.js";
import { sentence } from "./format.js";
import { fieldsOf } from "./kinds.js";

const NO_FIX = "Kvorum found no fix among the few changes that it tries, so start from the failure's cause.";

/** @param {import("./design.js").BoardDesign} design @param {boolean} canApply @param {BoardRemedy} remedy */
function describeFix(design, canApply, { fix, edits }) {
  const changed = design
    .sketch()
    ?.boxes.flatMap((box) =>
      fieldsOf(design.view(), box).filter(({ name }) => edits?.some((it) => it.key === `boxes.${box.id}.${name}`)),
    );
  return [
    aside(fix ?? NO_FIX),
    ...[...new Set(changed?.map(({ label, about }) => `${label}: ${about}`))].map((it) => aside(it)),
    edits?.length && canApply ? textButton("Apply this fix", () => design.applyFix(edits), "is-link") : "",
  ];
}

/** @param {import("./board.js").BoardParts} board @param {BoardRemedy} remedy */
export const createFix = ({ design, options }, remedy) =>
  fixFold("Show a fix", ...describeFix(design, !options.readOnly, remedy));

/** Returns a fold that starts the search when it opens. @param {import("./design.js").BoardDesign} design @param {() => Promise<BoardRemedy>} search */
export function createFixSearch(design, search) {
  const found = Object.assign(div(""), { role: "status" });
  const fold = fixFold("Show a fix", found);
  fold.ontoggle = async () => {
    if (!fold.open) return;
    found.replaceChildren(aside("Looking for a fix…"));
    try {
      found.replaceChildren(...describeFix(design, true, await search()));
    } catch (error) {
      found.replaceChildren(aside(sentence(error.message)));
    }
    fold.scrollIntoView({ block: "nearest" });
  };
  return fold;
}
