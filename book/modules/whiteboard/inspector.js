// The settings of the selection, in a card beside it. On a narrow screen, the card is a sheet at the bottom.
import { element, fold } from "../core/elements.js";
import { aside, div, iconButton, textButton, whenChanged } from "./controls.js";
import * as edits from "./edits.js";
import { actionOf, failuresOf, toggleFailure } from "./failures.js";
import { createRow, offeredFields, textField, withWritten } from "./fields.js";
import { around, beside, clamp, overlap, pointOn, pointRect, SIDES } from "./geometry.js";
import { behaviorOf, fieldsOf, kindOf, kindOptions, nameOf, offeredKinds, settingOf } from "./kinds.js";
import { drawValue } from "./review-report.js";

const [GAP_PIXELS, MARGIN_PIXELS, HEIGHT_PIXELS_MIN, NAME_CHARACTERS_MAX] = [30, 8, 340, 200];

/**
 * What the card shows for one selection.
 * @typedef {object} InspectorForm
 * @property {{ label: string, read(): string, write(value: string): void, isLong?: boolean } | string} title
 * @property {import("./fields.js").BoundField[]} fields
 * @property {HTMLElement[]} tools
 * @property {HTMLSelectElement} [type]
 * @property {string} [about]
 */

/** @param {import("./board.js").BoardParts} board */
export function createInspector(board) {
  const { design, actions, state, offer, viewport } = board;
  const box = element("section", { className: "wb-inspector wb-island", ariaLabel: "Settings", hidden: true });
  const [help, problem] = [aside(), element("p", { className: "wb-problem" })];
  const origins = div("wb-review-list");
  const rebuild = whenChanged();
  /** @type {(() => void)[]} */
  let updates = [];
  /** The side of the selection that the card is on. It stays there while the card is open. @type {BoardPoint | undefined} */
  let side;
  let shownKey = "";

  /** Binds fields to a table of settings. @param {BoardField[]} fields @param {(sketch: Sketch) => BoardSettings | undefined} tableOf */
  const bind = (fields, tableOf, prefix = "") =>
    fields.map((field) => ({
      ...field,
      id: prefix + field.name,
      read() {
        const sketch = design.sketch();
        return (sketch && tableOf(sketch)?.[field.name]) ?? field.default;
      },
      write: (/** @type {string} */ value) =>
        design.edit((sketch) => edits.setValue(tableOf(sketch) ?? {}, field.name, value, field.default)),
    }));

  /** @param {SketchBox} drawn @returns {InspectorForm} */
  const boxForm = (drawn) => {
    const { id } = drawn;
    const [view, key] = [design.view(), `box:${id}`];
    const [behavior, kind, isLocked] = [behaviorOf(view, drawn), kindOf(view, drawn.kind), actions.isLocked(key)];
    const current = () => design.sketch()?.boxes.find((it) => it.id === id) ?? drawn;
    /** @param {(box: SketchBox, sketch: Sketch) => void} mutate */
    const change = (mutate) =>
      design.edit((sketch) => {
        const found = edits.findBox(sketch, id);
        if (found) mutate(found, sketch);
      });
    // An open store has its other settings on its parts.
    const { parts, ...written } = drawn.settings;
    const fields = fieldsOf(view, drawn).filter((it) => parts === undefined || !it.belongs_to_part);
    const own = offeredFields(
      withWritten(fields, behavior === "store" ? written : drawn.settings),
      behavior,
      offer,
    ).map((field) => ({
      ...field,
      id: field.name,
      is_main: field.is_main || changedOnOpen.includes(field.name),
      read: () => settingOf(design.view(), current(), field.name),
      write: (/** @type {string} */ value) => change((it) => edits.configure(it, design.view(), field.name, value)),
    }));
    const shared = [
      ...(board.hasWorkload ? bind(view.forms.workload, (it) => it.workload, "workload.") : []),
      ...bind(offeredFields(view.forms.regions, "regions", offer), (it) => it.regions, "regions."),
    ];
    const kinds = offeredKinds(view, offer);
    const type = element(
      "select",
      { ariaLabel: "Type", disabled: isLocked || kinds.length === 0 },
      ...kindOptions(kinds),
    );
    if (!kinds.some((it) => it.preset === kind?.preset))
      type.prepend(new Option(drawn.kind, kind?.preset ?? drawn.kind));
    type.value = kind?.preset ?? drawn.kind;
    type.onchange = () => change((it) => edits.retype(it, design.view(), type.value));
    /** @param {string} name */
    const write = (name) =>
      change((it, sketch) => {
        edits.rename(sketch, it, name, !board.options.offer);
        if (state.selected.includes(key)) state.selected = [`box:${it.id}`];
      });
    return {
      title: isLocked ? nameOf(drawn) : { label: "Name", read: () => nameOf(current()), write },
      type,
      about: kind?.about,
      fields: isLocked ? [] : behavior === "client" ? [...shared, ...own] : own,
      tools: [
        textButton("Connect", () => actions.startArrow(key), "", "arrow"),
        ...(behavior === "store" ? [textButton("Open", () => board.openStore(id), "", "ring")] : []),
        ...(behavior === "store" && board.tables.isOffered()
          ? [textButton("Tables", () => board.tables.open(id))]
          : []),
      ],
    };
  };

  /** @param {SketchArrow} arrow @param {number} index @returns {InspectorForm} */
  const arrowForm = (arrow, index) => {
    const view = design.view();
    const operations = ["auto", "all", "reads", "writes", ...(view.reading?.operations.map((it) => it.name) ?? [])];
    const listed = view.forms.arrow.map((it) =>
      it.name === "operations" ? { ...it, choices: [...new Set(operations)] } : it,
    );
    /** @param {Sketch} sketch */
    const tableOf = (sketch) => sketch.arrows[index]?.settings;
    const [label] = bind([textField("label", "Label")], tableOf);
    const fields = offeredFields(withWritten(listed, arrow.settings), "arrow", offer);
    const reverse = () => design.edit(({ arrows }) => Object.assign(arrows[index], { from: arrow.to, to: arrow.from }));
    return {
      title: label,
      about: `From ${board.nameOf(arrow.from)} to ${board.nameOf(arrow.to)}.`,
      fields: bind(
        fields.map((it) => ({ ...it, is_main: it.is_main || changedOnOpen.includes(it.name) })),
        tableOf,
      ),
      tools: [
        textButton("Reverse", reverse, "", "reverse"),
        textButton("Insert a box", () => board.askForBox(), "", "plus"),
      ],
    };
  };

  /** @param {number} index @returns {InspectorForm} */
  const noteForm = (index) => ({
    title: {
      label: "Note",
      isLong: true,
      read: () => design.sketch()?.notes[index]?.text ?? "",
      write: (text) => design.edit(({ notes }) => Object.assign(notes[index] ?? {}, { text })),
    },
    fields: [],
    tools: [],
  });

  /** The settings that differed from their defaults when the card opened. They aren't folded away. @type {string[]} */
  let changedOnOpen = [];

  /** @param {InspectorForm["title"]} title */
  const titleControl = (title) => {
    if (typeof title === "string") return element("h2", { className: "wb-title", tabIndex: -1 }, title);
    const control = title.isLong
      ? element("textarea", { rows: 4 })
      : element("input", { type: "text", maxLength: NAME_CHARACTERS_MAX, autocomplete: "off" });
    Object.assign(control, { className: "wb-title", ariaLabel: title.label, placeholder: title.label });
    control.onchange = () => title.write(control.value.trim());
    control.onkeydown = (event) => {
      if (event.key !== "Enter" || title.isLong) return;
      event.preventDefault();
      close();
    };
    updates.push(() => {
      if (document.activeElement !== control) control.value = title.read();
    });
    return control;
  };

  /** @param {string} key */
  const failureChips = (key) => {
    const chips = (board.hasFailures ? failuresOf(board, key) : []).map(({ label, action }) => {
      const chip = textButton(label, () => toggleFailure(board, action), "is-chip is-danger");
      updates.push(() => {
        chip.ariaPressed = `${!!design.sketch()?.events.map(actionOf).includes(action)}`;
      });
      return chip;
    });
    return chips.length > 0 ? fold("Failures", div("wb-chips", ...chips)) : "";
  };

  const close = () => {
    // Moving the focus commits a text that is being typed, which can change the selection's key.
    board.canvas.focus();
    actions.closeSettings();
    board.canvas.focus(state.selected[0]);
  };

  /** @param {InspectorForm} form @param {string} key */
  const build = ({ title, fields, tools, type, about = "" }, key) => {
    const focused = box.contains(document.activeElement) ? document.activeElement?.ariaLabel : undefined;
    const wasOpen =
      key === shownKey ? [...box.querySelectorAll("details[open]")].map((it) => it.firstChild?.textContent) : [];
    updates = [];
    /** @param {boolean} isMain */
    const rows = (isMain) =>
      fields
        .filter((it) => it.is_main === isMain)
        .map((field) => {
          const { row, show } = createRow(field, help);
          updates.push(show);
          return row;
        });
    const more = rows(false);
    help.textContent = about;
    const remove = actions.isLocked(key) ? "" : iconButton("delete", "Delete", actions.remove);
    box.replaceChildren(
      div("wb-inspector-top", titleControl(title), remove, iconButton("close", "Close settings", close)),
      div(
        "wb-inspector-body",
        problem,
        type ? element("label", { className: "wb-field" }, element("span", {}, "Type"), type) : "",
        ...rows(true),
        more.length > 0 ? fold("More settings", ...more) : "",
        failureChips(key),
        origins,
      ),
      about ? div("wb-help", help) : "",
      tools.length > 0 ? div("wb-inspector-tools", ...tools) : "",
    );
    for (const each of box.querySelectorAll("details")) each.open = wasOpen.includes(each.firstChild?.textContent);
    if (focused)
      [...box.querySelectorAll("input"), ...box.querySelectorAll("select")]
        .find((it) => it.ariaLabel === focused)
        ?.focus();
  };

  const place = () => {
    if (box.hidden) return;
    const [shape, link] = [board.shapeOf(shownKey), board.linkOf(shownKey)];
    const anchor = shape ?? (link && around([pointRect(pointOn(board.canvas.curveOf(link), 0.5))], MARGIN_PIXELS));
    if (board.isNarrow() || !anchor) return box.removeAttribute("style");
    // The card leaves the toolbar free, unless the board is too low for both.
    const { clientWidth, clientHeight } = board.stage;
    const stage = {
      width: clientWidth,
      height: Math.min(clientHeight, Math.max(HEIGHT_PIXELS_MIN, board.toolbarTop())),
    };
    box.style.maxHeight = `${stage.height - 2 * MARGIN_PIXELS}px`;
    const size = { width: box.offsetWidth, height: box.offsetHeight };
    const seen = viewport.toScreen(anchor);
    /** @param {BoardPoint} toward */
    const spot = (toward) => {
      const { x, y } = beside(seen, toward, size, GAP_PIXELS);
      return {
        x: clamp(x, MARGIN_PIXELS, stage.width - size.width - MARGIN_PIXELS),
        y: clamp(toward.x ? seen.y - GAP_PIXELS : y, MARGIN_PIXELS, stage.height - size.height - MARGIN_PIXELS),
        ...size,
      };
    };
    const others = [...board.extent().map(viewport.toScreen), ...board.coveredAreas()];
    /** The card must not cover its own box, and should cover few others. @param {BoardPoint} toward */
    const cost = (toward) =>
      100 * overlap(spot(toward), around([seen], GAP_PIXELS / 2)) +
      others.reduce((sum, it) => sum + overlap(spot(toward), it), 0);
    const isCovering = !side || overlap(spot(side), seen) > 0;
    if (!side || isCovering) side = SIDES.reduce((best, it) => (cost(it) < cost(best) ? it : best));
    const { x, y } = spot(side);
    Object.assign(box.style, { left: `${x}px`, top: `${y}px` });
  };
  new ResizeObserver(place).observe(box);

  return {
    box,
    place,
    focus() {
      const title = /** @type {HTMLElement | null} */ (box.querySelector(".wb-title"));
      title?.focus({ preventScroll: true });
      if (title instanceof HTMLInputElement) title.select();
    },
    /** Focuses a setting, and scrolls it into view. @param {string} id */
    focusSetting(id) {
      const control = /** @type {HTMLElement | null} */ (box.querySelector(`[data-setting="${id}"]`));
      control?.closest("details")?.setAttribute("open", "");
      control?.focus();
      control?.scrollIntoView({ block: "nearest" });
    },
    show() {
      const [[key = ""], sketch] = [state.selected, design.sketch()];
      const [arrowIndex, noteIndex] = ["arrow", "note"].map((type) => Number(edits.partOf(key, type)));
      const [drawn, arrow] = [sketch?.boxes.find((it) => `box:${it.id}` === key), sketch?.arrows[arrowIndex]];
      const exists = drawn || arrow || sketch?.notes[noteIndex];
      const [wasShown, isOpening] = [!box.hidden, box.hidden || key !== shownKey];
      box.hidden = !exists || !state.showsSettings || state.selected.length > 1 || !board.canEdit();
      // The drawing made way for the sheet, and moves back once it has closed.
      if (box.hidden && wasShown && board.isNarrow() && !viewport.isChosen() && !state.isPointerDown) board.fit();
      if (box.hidden) return;
      if (isOpening) [side, changedOnOpen] = [undefined, Object.keys((drawn ?? arrow)?.settings ?? {})];
      const form = drawn ? boxForm(drawn) : arrow ? arrowForm(arrow, arrowIndex) : noteForm(noteIndex);
      const fields = form.fields.map((it) => [it.id, it.is_main, it.choices]);
      rebuild([key, fields, drawn?.kind, form.about, form.tools.map((it) => it.textContent)], () => build(form, key));
      shownKey = key;
      for (const update of updates) update();
      const values = board.review
        .report()
        ?.values.filter((it) => drawn && [drawn.id, board.shapeOf(key)?.runsAs].includes(it.box_id ?? ""));
      origins.replaceChildren(...(values ?? []).map(drawValue));
      problem.textContent = board.problemOf(drawn?.id) ?? "";
      place();
      const anchor = board.shapeOf(key) ?? board.linkOf(key)?.from;
      if (isOpening && anchor && board.isNarrow()) viewport.reveal(anchor);
    },
  };
}
