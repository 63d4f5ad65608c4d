// The design's tables: their list in the side panel, and the editor of their keys. The editor is a dialog, unless the
// host shows it in place of the drawing.
import { element } from "../core/elements.js";
import { createAccessPatterns, nameData } from "./access-patterns.js";
import { aside, div, openDialog, panelSection, textButton, toggleButton, whenChanged } from "./controls.js";
import { offeredFields } from "./fields.js";
import { behaviorOf } from "./kinds.js";
import { attributeRow, settingRow } from "./table-fields.js";
import { drawTable } from "./table-picture.js";

const KEYS = ["partition", "sort"];
const KEYS_HELP = "The partition key decides where an item lives. The sort key orders a partition.";
const PROBLEMS = {
  hot: "hot partition",
  split: "busy key",
  large: "large partition",
  scan: "scan",
  filter: "wasteful read",
};

/** @param {import("./board.js").BoardParts} board */
export function createTables(board) {
  const { design, offer } = board;
  const givesAdvice = !offer.settings && !board.options.scenario;
  const [list, tabs] = [div("wb-chips wb-table-list"), div("wb-chips")];
  const [form, picture] = [div("wb-table-part"), div("wb-table-picture")];
  const problems = element("div", { className: "wb-table-part", role: "status" });
  const box = panelSection("Tables", "", list);
  const [rebuildList, rebuildForm, rebuildPicture] = [whenChanged(), whenChanged(), whenChanged()];
  /** @type {(() => void)[]} */
  let updates = [];
  /** The name of the table that the editor shows, and the store that it was opened for. */
  let [chosen, home] = ["", ""];

  const all = (sketch = design.sketch()) => sketch?.tables ?? [];
  const current = (sketch = design.sketch()) => all(sketch).find((it) => it.name === chosen) ?? all(sketch).at(0);
  const reviewOf = (name = "") => design.view().reading?.tables?.find((it) => it.name === name);
  const stores = () =>
    (design.sketch()?.boxes ?? []).filter((it) => behaviorOf(design.view(), it) === "store").map((it) => it.id);
  const canEdit = () => !board.options.readOnly && (!offer.settings || !!offer.settings.table);
  const ownsData = () => canEdit() && !offer.settings && design.view().data?.is_given === false;
  const isOffered = () =>
    all().length > 0 || ((ownsData() || (canEdit() && !!design.view().data?.attributes.length)) && stores().length > 0);
  const patterns = createAccessPatterns(board, () => ownsData() && all().length > 0);
  const content = div("wb-table", form, div("wb-table-part wb-table-result", problems, picture), patterns.box);
  const pane = element("section", { className: "wb-tables wb-tables-pane", ariaLabel: "Tables" });
  if (board.options.showsTables) pane.append(tabs, content);
  /** @param {(settings: BoardSettings) => void} mutate */
  const change = (mutate) => design.edit((sketch) => mutate(current(sketch)?.settings ?? {}));

  const add = () =>
    design.edit((sketch) => {
      const isFirst = ownsData() && !design.view().data?.names.length;
      if (ownsData()) nameData(sketch, design.view());
      const [tables, names = []] = [all(sketch), design.view().data?.names];
      const holds = names.find((name) => tables.every((it) => it.settings.holds !== name)) ?? names[0] ?? "item";
      chosen = holds;
      for (let number = 2; tables.some((it) => it.name === chosen); number += 1) chosen = `${holds}-${number}`;
      /** @type {BoardSettings} */
      const settings = { holds, store: home || (stores()[0] ?? "") };
      if (isFirst) settings.partition = sketch.attributes?.[0].name ?? "";
      sketch.tables = [...tables, { name: chosen, settings }];
    });
  const remove = () =>
    design.edit((sketch) => {
      sketch.tables = all(sketch).filter((it) => it !== current(sketch));
    });

  /** @param {SketchEntry} table */
  const formRows = (table) => {
    const [{ forms, data }, help] = [design.view(), aside(KEYS_HELP)];
    const entry = { id: "table", read: () => current()?.settings ?? {}, change, updates };
    const known = data?.attributes.map((it) => it.name) ?? [];
    /** @type {Record<string, string[] | undefined>} */
    const lists = { holds: data?.names, store: stores() };
    const fields = offeredFields(forms.table, "table", offer);
    const others = fields.filter(({ name }) => !KEYS.includes(name) && `${lists[name] ?? ""}` !== table.settings[name]);
    const rows = others.map((it) => settingRow({ ...it, choices: lists[it.name] ?? it.choices }, entry, help));
    const keys = fields.filter((it) => KEYS.includes(it.name));
    const otherKeys = (/** @type {string} */ name) => KEYS.filter((key) => key !== name);
    const keyRows = keys.map((it) => attributeRow(it, entry, known, otherKeys(it.name)));
    return [...keyRows, div("wb-table-fields", ...rows, help)];
  };

  const buildForm = () => {
    const [table, hadFocus] = [current(), tabs.contains(document.activeElement)];
    updates = [];
    const buttons = all().map(({ name }) => toggleButton(name, name === table?.name, () => open(name), "is-tab"));
    if (canEdit()) buttons.push(textButton("Add a table", add, "is-link", "plus"));
    if (canEdit() && table) buttons.push(textButton("Delete", remove, "is-link", "delete"));
    tabs.replaceChildren(...buttons);
    if (hadFocus) (buttons.find((it) => it.ariaPressed === "true") ?? buttons[0]).focus();
    const optional = "Tables are optional. Add one to choose its keys, and to see how the load spreads.";
    form.replaceChildren(
      ...(table && canEdit() ? formRows(table) : [table ? (reviewOf(table.name)?.keys ?? "") : optional]),
    );
  };

  const show = () => {
    const view = design.view();
    // A design that names no data offers the editor only in the menu, so that the panel leaves room for the canvas.
    box.hidden = !isOffered() || (all().length === 0 && !view.data?.attributes.length);
    const entries = all().map(({ name }) => [
      name,
      ...new Set(reviewOf(name)?.problems.map((it) => PROBLEMS[it.kind])),
    ]);
    rebuildList(entries, () => {
      const chips = entries.map((it) =>
        textButton(it.join(" · "), () => open(it[0]), it.length > 1 ? "is-chip is-faulty" : "is-chip"),
      );
      list.replaceChildren(...(chips.length > 0 ? chips : [textButton("Choose keys", () => open(), "is-chip")]));
    });
    if (!form.isConnected) return;
    const choices = [view.data?.names, view.data?.attributes.map((it) => it.name), stores()];
    rebuildForm([all().map((it) => it.name), current()?.name, choices], buildForm);
    patterns.box.hidden = all().length === 0 && !view.data?.patterns.length;
    patterns.show();
    for (const update of updates) update();
    if (design.isBusy()) return;
    const review = reviewOf(current()?.name);
    const texts = view.reading
      ? (review?.problems.map((it) => (givesAdvice ? `${it.text} ${it.advice}` : it.text)) ?? [])
      : view.problems.map(board.describeProblem);
    rebuildPicture([review, texts], () => {
      problems.replaceChildren(...texts.map((it) => element("p", { className: "wb-problem" }, it)));
      picture.replaceChildren(...(review ? drawTable(review) : []));
    });
  };

  const open = (name = chosen) => {
    chosen = name;
    if (!form.isConnected) openDialog(board.root, "Tables", tabs, content).classList.add("is-wide", "wb-tables");
    show();
  };

  return {
    box,
    pane,
    show,
    isOffered,
    /** Opens the editor, at the first table of a store if one is given. */
    open(store = "") {
      home = store;
      open(all().find((it) => it.settings.store === store)?.name);
    },
  };
}
