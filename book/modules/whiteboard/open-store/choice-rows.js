// Rows of numbers, such as W and R. Nothing is selected at first, and nothing is sent until each row has a pick.
import { element } from "../../core/elements.js";

/** @param {ChoiceRow[]} rows @param {(picked: string[]) => void} onPicked */
export function choiceRows(rows, onPicked) {
  const picked = rows.map(() => "");
  return rows.map(({ ask, choices }, at) => {
    const buttons = choices.map((choice) => {
      const onclick = () => {
        picked[at] = choice;
        for (const it of buttons) it.ariaPressed = `${it.textContent === choice}`;
        if (picked.every(Boolean)) onPicked(picked);
      };
      return element("button", { type: "button", ariaPressed: "false", onclick }, choice);
    });
    const label = element("span", { ariaHidden: "true" }, ask);
    return element("div", { className: "os-choice-row", role: "group", ariaLabel: ask }, label, ...buttons);
  });
}
