// The field on the canvas in which a typed name, such as "Kafka" or "User DB", becomes a box of the right type.

import { call } from "../core/call.js";
import { element } from "../core/elements.js";
import { queue } from "../core/turns.js";
import { aside, div, icon } from "./controls.js";
import { clamp } from "./geometry.js";
import { kindOf, offeredKinds, titleOf } from "./kinds.js";

const [SUGGESTIONS_MAX, NAME_CHARACTERS_MAX, MARGIN_PIXELS] = [4, 200, 8];
const STARTERS = ["kafka", "redis", "postgres", "cassandra"];

/** @typedef {{ name: string, kind?: BoardKind }} BoxSuggestion Without a kind, it is a note. */

/** @param {import("./board.js").BoardParts} board */
export function createQuickAdd(board) {
  const { actions, design, viewport, canvas } = board;
  const input = element("input", {
    type: "text",
    role: "combobox",
    ariaLabel: "Name of the new box",
    ariaExpanded: "true",
  });
  Object.assign(input, {
    placeholder: board.offer.kinds ? "Choose a box, or type its name" : "Kafka, Redis, User DB…",
    maxLength: NAME_CHARACTERS_MAX,
    autocomplete: "off",
    spellcheck: false,
  });
  const list = element("div", { role: "listbox", ariaLabel: "Suggestions", id: `wb-suggestions-${board.number}` });
  input.setAttribute("aria-controls", list.id);
  const footer = aside();
  const box = div("wb-quick-add wb-island", input, list, footer);
  box.hidden = true;
  /** @type {import("./actions.js").BoxPlacement | undefined} */
  let placement;
  /** @type {BoxSuggestion[]} */
  let suggestions = [];
  let active = 0;
  const inOrder = queue();

  const close = () => {
    if (box.contains(document.activeElement)) canvas.focus(board.state.selected[0]);
    box.hidden = true;
  };
  /** @param {BoxSuggestion} chosen @param {typeof placement} place */
  const accept = ({ name, kind }, place) =>
    kind ? actions.add(kind.preset, name, place) : actions.addNote(name, place?.point);

  /** @param {string} typed @returns {Promise<BoxSuggestion[]>} */
  const suggest = async (typed) => {
    const view = design.view();
    const offered = offeredKinds(view, board.offer);
    const guess = typed && kindOf(view, (await call("board/guess", { text: typed })).kind ?? "");
    const stem = typed.toLowerCase().replaceAll(" ", "-");
    const completions = offered.flatMap((kind) => {
      const fits = (/** @type {string} */ it) =>
        stem ? it.startsWith(stem) : (board.offer.kinds ?? STARTERS).includes(it);
      const name = [kind.preset, ...kind.names].find(fits);
      return name && !(guess && kind === guess) ? [{ name: titleOf(name), kind }] : [];
    });
    if (!typed) return completions;
    const name = typed === typed.toLowerCase() ? titleOf(typed) : typed;
    const service = offered.find((it) => it.preset === "service");
    const own = guess && offered.includes(guess) ? [{ name, kind: guess }] : [];
    const fallback = own.length === 0 && service ? [{ name, kind: service }] : [];
    return [...own, ...completions.slice(0, SUGGESTIONS_MAX - 1), ...fallback, { name: typed }];
  };

  const show = () => {
    const options = suggestions.map((suggestion, at) => {
      const { name, kind } = suggestion;
      const type = element("small", {}, kind ? titleOf(kind.behavior) : "Note");
      const option = div("wb-option", icon(kind?.behavior ?? "note"), element("span", {}, name), type);
      Object.assign(option, { role: "option", id: `${list.id}-${at}`, ariaSelected: `${at === active}` });
      option.dataset.kind = kind?.behavior ?? "note";
      option.onmousedown = (event) => event.preventDefault();
      option.onclick = () => {
        close();
        accept(suggestion, placement);
      };
      return option;
    });
    list.replaceChildren(...options);
    input.setAttribute("aria-activedescendant", options[active]?.id ?? "");
    const { kind } = suggestions[active] ?? {};
    const { from, link } = placement ?? actions.placementFor(kind?.behavior);
    const place = link
      ? `It goes between ${link.from.name} and ${link.to.name}.`
      : from
        ? `It gets an arrow from ${from.name}.`
        : "";
    footer.textContent = kind ? `${kind.about} ${place}` : "";
  };
  const update = () => {
    const typed = input.value.trim();
    suggest(typed).then((found) => {
      if (typed !== input.value.trim()) return;
      [suggestions, active] = [found, 0];
      show();
    }, board.fail);
  };

  input.oninput = update;
  input.onblur = () => {
    box.hidden = true;
  };
  input.onkeydown = async (event) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.isComposing || (!step && event.key !== "Enter" && event.key !== "Escape")) return;
    event.preventDefault();
    if (event.key === "Escape") return close();
    if (step) {
      active = (active + step + suggestions.length) % suggestions.length;
      return show();
    }
    // The field closes at once, so that a fast typist's next name isn't added to this one.
    const [typed, place, chosen] = [input.value.trim(), placement, active > 0 ? suggestions[active] : undefined];
    close();
    if (!typed && !chosen) return;
    await inOrder(async () => {
      accept(chosen ?? (await suggest(typed))[0], place);
    }).catch(board.fail);
  };

  return {
    box,
    /** @param {import("./actions.js").BoxPlacement} [wanted] */
    open(wanted, typed = "") {
      if (offeredKinds(design.view(), board.offer).length === 0) return;
      placement = wanted;
      actions.closeSettings();
      [box.hidden, input.value, suggestions, active] = [false, typed, [], 0];
      const stage = board.stage.getBoundingClientRect();
      const point = wanted?.point && viewport.toScreen({ ...wanted.point, width: 0, height: 0 });
      const { x, y } = point ?? { x: stage.width / 2, y: stage.height / 8 };
      const left = clamp(x - box.offsetWidth / 2, MARGIN_PIXELS, stage.width - box.offsetWidth - MARGIN_PIXELS);
      // On a phone, the keyboard covers the lower half.
      const top = board.isNarrow() ? MARGIN_PIXELS : clamp(y - 22, MARGIN_PIXELS, stage.height * 0.5);
      Object.assign(box.style, { left: `${left}px`, top: `${top}px` });
      show();
      input.focus({ preventScroll: true });
      update();
    },
  };
}
