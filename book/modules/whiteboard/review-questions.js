// The controls with which the user answers one question of a review.
import { element } from "../core/elements.js";
import { aside, div, textButton, toggleButton } from "./controls.js";
import { capitalized } from "./format.js";
import { titleOf } from "./kinds.js";
import { originTag } from "./review-report.js";

export const NO_PATH = "none";
const UNKNOWN = "unknown";
/** A longer list of choices is a menu. */
const RADIOS_MAX = 8;

/**
 * @typedef {object} QuestionHandlers
 * @property {(name: string, value: string) => void} onAnswer
 * @property {(field: AnswerField) => void} onShowPath
 * @property {(field: AnswerField) => void} onTrace
 * @property {string} [shownPath] The name of the field whose path is numbered on the canvas.
 */

/** @param {AnswerField} field */
export const boxesOfPath = ({ value }) => (value === NO_PATH ? [] : value.split(",").map((it) => it.trim()));

/** @param {AnswerField} field @param {QuestionHandlers} handlers */
function drawChoice({ name, label, value, choices }, { onAnswer }) {
  if (choices.length > RADIOS_MAX) {
    const textOf = (/** @type {typeof choices[number]} */ it) =>
      it.label === it.value ? titleOf(it.value) : capitalized(it.label);
    const options = choices.map((it) => new Option(textOf(it), it.value, false, it.value === value));
    if (!value) options.unshift(new Option("Choose one…", "", false, true));
    const menu = element("select", { ariaLabel: label }, ...options);
    menu.onchange = () => onAnswer(name, menu.value);
    return [menu];
  }
  return choices.map((it) => {
    // A click on the suggested answer states it, although nothing changes.
    const radio = element("input", {
      type: "radio",
      name,
      checked: it.value === value,
      onclick: () => onAnswer(name, it.value),
    });
    return element("label", { className: "wb-review-option" }, radio, capitalized(it.label));
  });
}

/** @param {AnswerField} field @param {QuestionHandlers} handlers */
const drawCounts = (field, handlers) => [div("wb-review-counts", ...drawChoice(field, handlers))];

/** Draws a question with several answers. @param {AnswerField} field @param {QuestionHandlers} handlers */
function drawCheckboxes({ name, value, choices }, { onAnswer }) {
  const boxes = choices.map((it) =>
    element("input", { type: "checkbox", value: it.value, checked: value.split(",").includes(it.value) }),
  );
  const onchange = () => onAnswer(name, `${boxes.filter((it) => it.checked).map((it) => it.value)}`);
  return choices.map((it, at) => element("label", { className: "wb-review-option", onchange }, boxes[at], it.label));
}

/** Shows the labels that state an answer. @param {AnswerField} field */
function drawQuotes({ quotes }) {
  const said = quotes.flatMap((it, at) => [at > 0 ? " and " : "", element("q", {}, it)]);
  return quotes.length > 0 ? aside("Your drawing says ", ...said, ".") : "";
}

/** @param {AnswerField} field @param {QuestionHandlers} handlers */
function drawFigure({ name, label, value, choices }, { onAnswer }) {
  const input = element("input", { type: "text", value, ariaLabel: label, autocomplete: "off", spellcheck: false });
  input.onchange = () => onAnswer(name, input.value.trim());
  const offers = choices.map((it) => {
    const offer = toggleButton(it.value, it.value === value, () => onAnswer(name, it.value));
    return div("wb-review-option", offer, aside(it.label));
  });
  return [input, ...offers];
}

/** @param {AnswerField} field @param {QuestionHandlers} handlers */
function drawPath(field, { onShowPath, onTrace, shownPath }) {
  const show = toggleButton("Show it", shownPath === field.name, () => onShowPath(field));
  const correct = textButton("Correct it", () => onTrace(field), "is-chip");
  return [element("p", {}, field.text), div("wb-chips", show, correct)];
}

/** Draws one row of the checklist. Pressing the chosen answer again makes the part unknown. @param {AnswerField} field @param {QuestionHandlers} handlers */
function drawPart({ name, label, value, text, choices }, { onAnswer }) {
  const chips = choices
    .filter((it) => it.value !== UNKNOWN)
    .map((it) =>
      toggleButton(it.label, it.value === value, () => onAnswer(name, it.value === value ? UNKNOWN : it.value)),
    );
  const isPlain = choices.some((it) => it.label === text);
  return [div("wb-review-row wb-review-part", div("", label, isPlain ? "" : aside(text)), ...chips)];
}

/** @type {Record<string, (field: AnswerField, handlers: QuestionHandlers) => HTMLElement[]>} */
const CONTROLS_BY_QUESTION = {
  copies: drawCounts,
  quorums: drawCounts,
  paths: drawPath,
  traffic: drawFigure,
  values: drawCheckboxes,
};

/** @param {DrawingQuestion} question @param {QuestionHandlers} handlers */
export const drawQuestion = ({ id, fields }, handlers) =>
  fields.map((field) => {
    const draw = CONTROLS_BY_QUESTION[id] ?? (field.choices.length === 0 ? drawFigure : drawChoice);
    // Nothing is assumed in place of a required answer.
    const origin = field.is_required && !field.is_stated ? "" : originTag(field.is_stated);
    const top = div("wb-review-row", element("b", {}, capitalized(field.label)), origin);
    const group = element(
      "div",
      { className: "wb-answer", role: "group", ariaLabel: field.label },
      ...(id === "parts" ? drawPart(field, handlers) : [top, drawQuotes(field), ...draw(field, handlers)]),
    );
    group.dataset.answer = field.name;
    return group;
  });

/** Shows the boxes that have been tapped. The list reaches those that are out of view. @param {AnswerField} field @param {string[]} path @param {(id: string) => void} onTap */
export function drawTrace({ choices }, path, onTap) {
  const names = path.map((id) => choices.find((it) => it.value === id)?.label ?? id);
  const chips = choices.map(({ value, label }) => toggleButton(label, path.includes(value), () => onTap(value)));
  const said = names.join(" → ") || "Start with the client. To take a box out, tap it again.";
  return [element("p", { role: "status" }, said), div("wb-chips", ...chips)];
}
