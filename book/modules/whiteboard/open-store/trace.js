// Lets the learner trace a request by tapping its steps in order. The host grades the answer.
import { element } from "../../core/elements.js";
import { aside, div, textButton } from "../controls.js";

/**
 * @type {<Id>(options: { prompt: string; steps: { id: Id; text: string }[]; onChange?(ids: Id[]): void }) => { box:
 * HTMLElement; chosen(): Id[]; reveal(right: { id: Id; text: string }[]): void }}
 */
export function createTrace({ prompt, steps, onChange }) {
  /** @type {(typeof steps)[number]["id"][]} */
  let chosen = [];
  const rows = steps.map(({ id, text }) => {
    const button = textButton(text, () => {
      chosen = chosen.includes(id) ? chosen.filter((it) => it !== id) : [...chosen, id];
      show();
      onChange?.(chosen);
    });
    const number = element("i");
    button.prepend(number, " ");
    button.dataset.step = `${id}`;
    return { id, button, number };
  });
  const show = () => {
    for (const { id, button, number } of rows)
      [button.ariaPressed, number.textContent] = [`${chosen.includes(id)}`, `${chosen.indexOf(id) + 1 || ""}`];
  };
  const title = element("p", {}, prompt);
  const box = div(
    "whiteboard os-inline os-trace",
    title,
    aside("Tap the steps in order, and skip any that doesn't happen. Tap a step again to undo it."),
    div("os-trace-steps", ...rows.map((it) => it.button)),
  );
  Object.assign(box, { role: "group", ariaLabel: prompt });
  show();

  /** @param {string} text */
  const remark = (text) => {
    const made = element("small", {}, text);
    made.dataset.tone = "warning";
    return made;
  };
  return {
    box,
    chosen: () => chosen,
    reveal(right) {
      const ids = right.map((it) => it.id);
      const [given, wanted] = [chosen.filter((it) => ids.includes(it)), ids.filter((it) => chosen.includes(it))];
      const items = right.map(({ id, text }) => {
        const moved = given.indexOf(id) === wanted.indexOf(id) ? "" : `You had this as step ${chosen.indexOf(id) + 1}.`;
        return element("li", {}, `${text} `, remark(chosen.includes(id) ? moved : "You left this out."));
      });
      const extra = steps.filter(({ id }) => chosen.includes(id) && !ids.includes(id));
      box.replaceChildren(
        title,
        element("ol", {}, ...items),
        ...extra.map(({ text }) => div("", remark(`This doesn't happen: ${text}`))),
      );
    },
  };
}
