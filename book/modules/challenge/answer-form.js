// The question of a main challenge. The learner says or types an idea, and then the options take the place of the field.
import { call } from "../core/call.js";
import { button, element } from "../core/elements.js";
import { readPreference, writePreference } from "../core/preferences.js";
import { choiceRows } from "../whiteboard/open-store/choice-rows.js";

const isTouchScreen = () => matchMedia("(pointer: coarse)").matches;

/** @param {string} id The challenge's ID. @param {(...words: string[]) => void} onAnswer @param {() => void} onChange */
export function createAnswerForm(id, onAnswer, onChange) {
  // The words in the field wait there while the learner visits other steps, or reloads the page.
  const wordsKey = `kvorum-answer-${id}`;
  const question = element("h2", { id: "challenge-question" });
  const said = element("p", { className: "challenge-said" });
  const message = element("p", { className: "challenge-reply" });
  const remark = element("p", { className: "challenge-note" });
  const list = element("ol", { className: "challenge-choices", ariaLabel: "Choices" });
  const choices = element("div", { className: "challenge-options", role: "group", tabIndex: -1 });
  const field = element("textarea", {
    rows: 1,
    ariaLabel: "Your answer",
    autocomplete: "off",
    autocapitalize: "off",
    enterKeyHint: "send",
    value: readPreference(wordsKey) ?? "",
  });
  const fieldRow = element("div", { className: "challenge-field" }, field);
  const status = element("div", { role: "status" }, said, message, question, remark);
  const box = element("div", { className: "challenge-ask" }, status, choices, fieldRow);
  // One of these gets the focus, so a screen reader starts with the question.
  field.setAttribute("aria-describedby", question.id);
  choices.setAttribute("aria-labelledby", question.id);
  /** What Kvorum last asked back, which replaces the challenge's own question. */
  let [askedBack, asked] = ["", ""];
  let isSearch = false;
  /** The texts of the listed options. @type {string[]} */
  let listed = [];
  /** The texts of the options that have failed. @type {Set<string>} */
  const failed = new Set();

  const hasChoices = () => !!askedBack && !isSearch;
  const update = () => {
    if (question.textContent !== (askedBack || asked)) question.textContent = askedBack || asked;
    [choices.hidden, remark.hidden] = [!askedBack, !!askedBack || !remark.textContent];
    fieldRow.hidden = hasChoices() && !field.value && document.activeElement !== field;
    field.placeholder = isSearch ? "Type a part's name" : "Say your idea aloud, or type it";
    writePreference(wordsKey, field.value || null);
    field.style.height = "";
    if (field.value) field.style.height = `${field.scrollHeight + field.offsetHeight - field.clientHeight}px`;
  };
  /** A touch screen's keyboard would cover the picture. */
  const focus = () => void (isTouchScreen() || field.focus({ preventScroll: true }));
  /** @param {string[]} words */
  const send = (...words) => {
    if (isTouchScreen()) field.blur();
    onAnswer(...words);
  };
  const submit = () => send(field.value.trim());

  /** @param {PartSuggestion[]} options */
  const showList = (options) => {
    const items = options.map(({ label, text }, at) => {
      const choice = button(label, () => send(text), { className: "" });
      if (!isSearch) choice.prepend(element("i", {}, `${at + 1}`), " ");
      if (failed.has(text)) {
        choice.className = "has-failed";
        choice.setAttribute("aria-description", "You tried this, and it failed.");
      }
      return element("li", {}, choice);
    });
    listed = options.map(({ text }) => text);
    list.replaceChildren(...items);
    choices.replaceChildren(items.length > 0 ? list : "");
  };

  field.oninput = async () => {
    onChange();
    const typed = field.value;
    // Enter makes the same search, and reports any error.
    const found = isSearch && (await call("board/search-parts", { typed }).catch(() => {}));
    if (found && isSearch && field.value === typed) showList(found.suggestions);
  };
  field.onkeydown = (event) => {
    if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
    event.preventDefault();
    if (!event.repeat) submit();
  };
  // A digit picks an option, or a number in the first row without one. A letter starts a new answer.
  choices.onkeydown = (event) => {
    const { key, target } = event;
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (/^\d$/.test(key) && !event.repeat) {
      const open = choices.querySelector('ol, .os-choice-row:not(:has([aria-pressed="true"]))');
      open?.querySelectorAll("button")[Number(key) - 1]?.click();
      event.preventDefault();
    } else if (/^\p{L}$/u.test(key)) {
      fieldRow.hidden = false;
      field.focus();
    } else if (key !== "Enter" || target !== choices) return;
    event.stopPropagation();
  };

  return {
    box,
    focus,
    submit,
    typed: () => field.value,
    hasChoices,
    isSearch: () => isSearch,
    /** Marks an option from now on. @param {string} words Its text or its number. */
    markFailed: (words) => void failed.add(listed[Number(words) - 1] ?? words),
    /** Empties the field, unless the learner has gone on typing since it had `typed`. @param {string} typed */
    clear(typed) {
      if (field.value === typed) field.value = "";
      update();
    },
    /** @param {string} text @param {string} note A sentence below the question. */
    ask(text, note) {
      asked = text;
      if (remark.textContent !== note) remark.textContent = note;
      update();
    },
    /** Shows a message, and the question that a reply leaves open. @param {string} text @param {ChallengeAnswer} [reply] */
    reply(text, reply) {
      const hadFocus = !!box.parentElement?.contains(document.activeElement) || isTouchScreen();
      [askedBack, isSearch] = [reply?.question ?? "", !!reply?.is_search];
      said.replaceChildren(...(reply?.idea ? saidParts(reply.idea) : []));
      message.textContent = text;
      message.classList.toggle("is-warning", !!reply && (!reply.is_changed || reply.counts_as_hint));
      const rows = reply?.rows ?? [];
      if (rows.length > 0) {
        askedBack = rows.length > 1 ? "Pick both numbers." : "Pick a number.";
        choices.replaceChildren(...choiceRows(rows, (picked) => send(...picked)));
      } else showList((reply?.choices ?? []).map((it) => ({ label: it, text: it })));
      [choices.hidden, fieldRow.hidden] = [!askedBack, false];
      if (isSearch) field.focus({ preventScroll: true });
      else if (hadFocus && askedBack && !field.value) choices.focus({ preventScroll: true });
      else if (hadFocus && reply) focus();
      update();
    },
  };
}

/** Returns the learner's own words, under a label. @param {string} idea */
export const saidParts = (idea) => [element("small", {}, "You said "), element("q", {}, idea)];
