// Lists the versions that conflicted with the learner's own, and lets them choose.

import { div, element } from "../../core/elements.js";
import { randomId, read, recover, swap, textOf } from "../../core/work/main.js";
import { parts } from "../../study/parts.js";

/** @param {string} key */
function titleOf(key) {
  const [kind, first, second, third] = key.split("/");
  if (key.startsWith("exercise/file/")) return `File ${key.split("/").slice(2).join("/")}`;
  /** @type {Record<string, string>} */
  const titles = {
    challenge: `Challenge ${first}`,
    drill: `Drill ${first}, up to lesson ${second}`,
    exercise: `Code for ${second}`,
    interview: `Interview ${second}: ${third}`,
  };
  return titles[kind] ?? "A whiteboard draft";
}

/** @param {unknown} value */
const linesOf = (value) => (textOf(value) ?? JSON.stringify(value, null, 2) ?? "You have no draft.").split(/^/m);

/** Shows a version, and marks the lines that the other one lacks. @param {string} title @param {unknown} value @param {unknown} other */
function preview(title, value, other) {
  const shared = new Set(linesOf(other));
  const text = element("pre", { tabIndex: 0 });
  for (const line of linesOf(value)) text.append(shared.has(line) ? line : element("mark", {}, line));
  return element("figure", {}, element("figcaption", {}, title), text);
}

/**
 * Returns the sections of the Settings page that list the conflict copies, and that reset the course.
 * @type {() => HTMLElement}
 */
export function versionsSection() {
  const { action, aside, fold, guarded, heading, row } = parts;
  const [list, refusal, status] = [element("div"), element("div"), element("p", { role: "status", tabIndex: -1 })];

  /** @param {[string, { key: string, value: unknown }]} entry */
  const version = async ([copyKey, copy]) => {
    const { key, value } = copy;
    const current = (await read(key))[key];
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
      await remove(`${titleOf(key)} now uses the version that you chose.`);
    };
    const box = fold(
      titleOf(key),
      div("work-versions", preview("In use", current, value), preview("Other version", value, current)),
      row(
        action("Use the other version", guarded(refusal, use)),
        action(
          "Delete the other version",
          guarded(refusal, () => remove("The other version was deleted.")),
        ),
      ),
    );
    box.ontoggle = () => {
      const top = box.querySelector("mark")?.offsetTop ?? 0;
      for (const text of box.querySelectorAll("pre")) text.scrollTop = top - text.clientHeight / 3;
    };
    return box;
  };
  const show = async () => {
    await recover();
    const versions = await Promise.all(Object.entries(await read("copy/")).map(version));
    const advice = aside("These drafts changed in two places. If you switch versions, the replaced one stays here.");
    list.replaceChildren(...(versions.length > 0 ? [heading("Other versions"), advice, ...versions] : []));
  };
  guarded(refusal, show)();
  return element("div", {}, list, refusal, status);
}
