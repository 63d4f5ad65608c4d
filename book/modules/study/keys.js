// The keyboard shortcuts of a question on the review page. People also type an outcome such as "14%", or a range such as
// "1-3", so a key is read together with those before it.
import { element } from "../core/elements.js";

/** @type {() => { onkeydown(event: KeyboardEvent): void; onpointerdown(): void }} */
export const questionKeys = () => {
  /** The characters since the last click or other key, without spaces. */
  let typed = "";
  let isUnderstood = true;
  const reset = () => {
    [typed, isUnderstood] = ["", true];
  };

  /** @param {HTMLInputElement} input */
  const click = (input) => {
    input.focus();
    input.click();
  };

  /** Finds the only option that `typed` spells, with or without its unit. @param {HTMLInputElement[]} inputs */
  const spelledOption = (inputs) => {
    const spelled = inputs.filter((input) => {
      const label = (input.parentElement?.textContent ?? "").toLowerCase().replace(/\s|\.$/g, "");
      return label === typed || label.match(/^([\d.]+)\D{1,8}$/)?.[1] === typed;
    });
    return spelled.length === 1 ? spelled[0] : undefined;
  };

  /**
   * Selects what `typed` now means, and returns whether it means anything yet.
   * @param {HTMLInputElement[]} inputs @param {boolean} isOrdering
   */
  const select = (inputs, isOrdering) => {
    const digit = `[1-${inputs.length}]`;
    const last = Number(typed.at(-1));
    if (inputs[0].type === "radio") {
      const position = new RegExp(`^${digit}+$`).test(typed) ? inputs[last - 1] : undefined;
      const input = typed.length === 1 && position ? position : (spelledOption(inputs) ?? position);
      if (input) click(input);
      return input !== undefined;
    }
    const list = typed.replace(/to|through|\u2013|\.\./g, "-");
    if (!new RegExp(`^${digit}((,|-|>|and)?${digit})*$`).test(list)) return false;
    if (isOrdering || list.at(-2) !== "-") {
      click(inputs[last - 1]);
      return true;
    }
    const first = Number(list.at(-3));
    // A chain such as 1-3-4 could be a list or a range.
    if (first >= last || list.at(-4) === "-") return false;
    for (const input of inputs.slice(first - 1, last)) if (!input.checked) click(input);
    return true;
  };

  /** @param {KeyboardEvent} event */
  const onkeydown = (event) => {
    const [target, card] = /** @type {HTMLElement[]} */ ([event.target, event.currentTarget]);
    const { key } = event;
    // A key that is held down must not answer one question after another.
    if (key === "Enter" && event.repeat) return event.preventDefault();
    if (event.ctrlKey || event.metaKey || event.altKey || target.matches('textarea, input[type="text"]')) return;
    const inputs = /** @type {HTMLInputElement[]} */ ([...card.querySelectorAll(".options input:enabled")]);
    /** @param {string} selector */
    const press = (selector) => {
      event.preventDefault();
      /** @type {HTMLElement | null} */ (card.querySelector(selector))?.click();
    };

    if (key === "Enter" && !isUnderstood) {
      event.preventDefault();
      for (const input of inputs) input.checked = false;
      inputs[0]?.dispatchEvent(new Event("change", { bubbles: true }));
      const advice = `“${typed}” doesn't match the options. Press 1 to ${inputs.length} to select one.`;
      card.querySelector(".refusal")?.replaceChildren(element("p", { className: "refused" }, advice));
      reset();
    } else if (key === "Enter") {
      reset();
      if (!target.matches("a, button")) press(".question-bar :not(.plain)");
    } else if (key.length > 1) {
      if (key !== "Shift") reset();
    } else if (key.toLowerCase() === "h" && isUnderstood) press("button[name=hint]");
    // On their own, the space bar toggles an option and the slash opens the search.
    else if (inputs.length > 0 && (typed !== "" || !" /".includes(key))) {
      event.preventDefault();
      if (key === " ") return;
      typed += key.toLowerCase();
      isUnderstood = select(inputs, card.dataset.kind === "ordering");
    }
  };
  return { onkeydown, onpointerdown: reset };
};
