// The question of a main challenge, Kvorum's reply with its choices, and the field for the learner's own words.
import { button, element } from "../core/elements.js";
import { readPreference, writePreference } from "../core/preferences.js";

const isTouchScreen = () => matchMedia("(pointer: coarse)").matches;

/** @param {string} id The challenge's ID. @param {(words: string) => void} onAnswer @param {() => void} onChange */
export function createAnswerForm(id, onAnswer, onChange) {
  // The words in the field wait there while the learner visits other steps, or reloads the page.
  const wordsKey = `kvorum-answer-${id}`;
  const question = element("h2", { id: "challenge-question" });
  const message = element("p", { className: "challenge-reply" });
  const remark = element("p", { className: "challenge-note" });
  const choices = element("ol", { className: "challenge-choices", ariaLabel: "Choices" });
  const field = element("textarea", {
    rows: 1,
    ariaLabel: "Your answer",
    autocomplete: "off",
    autocapitalize: "off",
    enterKeyHint: "send",
    value: readPreference(wordsKey) ?? "",
  });
  const box = element(
    "div",
    { className: "challenge-ask" },
    element("div", { role: "status" }, message, question, remark),
    choices,
    element("div", { className: "challenge-field" }, field),
  );
  // The field gets the focus, so a screen reader starts with the question.
  field.setAttribute("aria-describedby", question.id);
  /** What Kvorum last asked back, which replaces the challenge's own question. */
  let [askedBack, asked] = ["", ""];

  const update = () => {
    if (question.textContent !== (askedBack || asked)) question.textContent = askedBack || asked;
    [choices.hidden, remark.hidden] = [!askedBack, !!askedBack || !remark.textContent];
    field.placeholder = askedBack ? "Type a number, or your own words" : "Answer in your own words";
    writePreference(wordsKey, field.value || null);
    field.style.height = "";
    if (field.value) field.style.height = `${field.scrollHeight + field.offsetHeight - field.clientHeight}px`;
  };
  /** A touch screen's keyboard would cover the picture. */
  const focus = () => void (isTouchScreen() || field.focus({ preventScroll: true }));
  /** @param {string} words */
  const send = (words) => {
    if (isTouchScreen()) field.blur();
    else focus();
    onAnswer(words);
  };

  const submit = () => (field.value.trim() ? send(field.value.trim()) : field.focus());

  field.oninput = onChange;
  field.onkeydown = (event) => {
    if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
    event.preventDefault();
    if (!event.repeat) submit();
  };

  return {
    box,
    focus,
    submit,
    typed: () => field.value,
    hasChoices: () => !!askedBack,
    /** Empties the field, unless the learner has gone on typing since it had `typed`. @param {string} typed */
    clear(typed) {
      if (field.value === typed) field.value = "";
      update();
    },
    /** Selects words that changed nothing, so that the learner can either reword or replace them. @param {string} typed */
    select(typed) {
      if (field.value === typed && document.activeElement === field) field.select();
    },
    /** @param {string} text @param {string} note A sentence below the question. */
    ask(text, note) {
      asked = text;
      if (remark.textContent !== note) remark.textContent = note;
      update();
    },
    /** Shows a reply. With choices, it is the new question. @param {string} text @param {{ isWarning?: boolean, options?: string[] }} [look] */
    reply(text, { isWarning = false, options = [] } = {}) {
      askedBack = options.length > 0 ? text : "";
      message.textContent = askedBack ? "" : text;
      message.classList.toggle("is-warning", isWarning);
      const items = options.map((option, at) => {
        const choice = button(option, () => send(option), { className: "" });
        choice.prepend(element("i", {}, `${at + 1}`), " ");
        return element("li", {}, choice);
      });
      choices.replaceChildren(...items);
      update();
    },
  };
}
