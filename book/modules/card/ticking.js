// The second half of a card: the points to tick, what the ticks mean, and the whole answer. The mock interview shows it
// after each of the candidate's answers.
import { button, element, prose } from "../core/elements.js";

/** @param {TickingOptions} options */
export function createTicking({ points, ticked, wholeAnswer, describeMissed, onTick }) {
  const note = element("p", { className: "card-note" });
  /** @param {number[]} now */
  const describe = (now) =>
    note.replaceChildren(...(now.length === points.length ? ["You made every point."] : describeMissed(now)));
  /** @type {HTMLInputElement[]} */
  const boxes = points.map((_, at) => {
    const onchange = () => {
      const now = [...boxes.keys()].filter((other) => boxes[other].checked);
      describe(now);
      onTick(now, at);
    };
    return element("input", { type: "checkbox", checked: ticked.includes(at), onchange });
  });
  describe(ticked);
  const labels = points.map((text, at) => element("label", {}, boxes[at], element("span", {}, ...prose(text))));
  const legend = element("legend", { tabIndex: -1 }, "Which of these did you say?");
  const list = element("fieldset", { className: "card-points" }, legend, ...labels);

  const whole = element("blockquote", { className: "card-whole", tabIndex: -1, hidden: true }, ...wholeAnswer);
  const showWhole = () => {
    whole.hidden = !whole.hidden;
    toggle.ariaExpanded = `${!whole.hidden}`;
    if (!whole.hidden) whole.focus();
  };
  const toggle = button("The whole answer", showWhole, { ariaExpanded: "false" });
  return { legend, list, note, whole, toggle };
}
