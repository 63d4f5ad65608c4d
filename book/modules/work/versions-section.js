// Lists the versions that conflicted with the learner's own, and lets them choose.
import { element, kvorum } from "../kvorum.js";
import { recover } from "./recovery.js";
import { randomId, read, swap, textOf } from "./store.js";

/** @param {string} key */
function titleOf(key) {
  const [kind, first, second, third] = key.split("/");
  /** @type {Record<string, string>} */
  const titles = {
    challenge: `Challenge ${first}`,
    drill: `Drill ${first}, up to lesson ${second}`,
    exercise: `Code for ${second}`,
    interview: `Interview ${second}: ${third}`,
  };
  return titles[kind] ?? "A whiteboard draft";
}

/** @param {string} title @param {unknown} value */
function preview(title, value) {
  const text = value === undefined ? "You have no draft." : (textOf(value) ?? JSON.stringify(value, null, 2));
  return element("figure", {}, element("figcaption", {}, title), element("pre", { tabIndex: 0 }, text));
}

/** @type {KvorumWork["versionsSection"]} */
export function versionsSection() {
  const { action, aside, fold, guarded, heading, row } = kvorum.parts;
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
    return fold(
      titleOf(key),
      element("div", { className: "work-versions" }, preview("In use", current), preview("Other version", value)),
      row(
        action("Use the other version", guarded(refusal, use)),
        action(
          "Delete the other version",
          guarded(refusal, () => remove("The other version was deleted.")),
        ),
      ),
    );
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
