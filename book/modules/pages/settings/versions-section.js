// Lists the versions that lost a conflict or an import, and lets them choose.

import { element } from "../../core/elements.js";
import { randomId, read, recover, swap, textOf } from "../../core/work/main.js";
import { parts } from "../../study/parts.js";
import { differences } from "./differences.js";
import { draftTitle } from "./draft-titles.js";

/** @param {unknown} value */
const shownText = (value) => textOf(value) ?? JSON.stringify(value, null, 2) ?? "";

/**
 * Returns the section of the Settings page that lists the conflict copies.
 * @type {() => HTMLElement}
 */
export function versionsSection() {
  const { action, aside, fold, guarded, heading, row } = parts;
  const [list, refusal, status] = [element("div"), element("div"), element("p", { role: "status", tabIndex: -1 })];

  /** @param {[string, { key: string, value: unknown }]} entry */
  const version = async ([copyKey, copy]) => {
    const { key, value } = copy;
    const current = (await read(key))[key];
    const title = await draftTitle(key, value);
    /** @param {string} message */
    const remove = async (message) => {
      await swap(copyKey, copy, undefined);
      await show();
      status.textContent = message;
      status.focus();
    };
    const use = async () => {
      if (current !== undefined) await swap(`copy/${randomId()}`, undefined, { key, value: current });
      if (!(await swap(key, current, value)).isSaved)
        throw new Error("This draft has just changed. Reload the page to compare it again.");
      await remove(`“${title}” now uses the version that you chose.`);
    };
    const comparison = element("div");
    const box = fold(
      title,
      comparison,
      row(
        action("Use the other version", guarded(refusal, use)),
        action(
          "Delete the other version",
          guarded(refusal, () => remove("The other version was deleted.")),
        ),
      ),
    );
    // Comparing long texts takes time, so it waits until the learner looks.
    box.ontoggle = () => {
      if (comparison.hasChildNodes()) return;
      if (current === undefined) comparison.append(aside("You have no version of this in use."));
      comparison.append(differences(shownText(current), shownText(value)));
    };
    return box;
  };
  const show = async () => {
    await recover();
    const versions = await Promise.all(Object.entries(await read("copy/")).map(version));
    const advice = aside(
      "These versions come from an import or another tab. If you switch versions, the replaced one stays here.",
    );
    list.replaceChildren(...(versions.length > 0 ? [heading("Other versions"), advice, ...versions] : []));
  };
  guarded(refusal, show)();
  return element("div", {}, list, refusal, status);
}
