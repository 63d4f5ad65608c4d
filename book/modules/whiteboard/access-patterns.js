// The attributes and operations that a design's tables serve. A free design edits them, and any other only lists them.
import { element } from "../core/elements.js";
import { aside, div, textButton, toggleButton, whenChanged } from "./controls.js";
import { attributeRow, setList, settingRow } from "./table-fields.js";

/** The name of the data in a design that hasn't named any. */
const DATA = "item";
/** The requests per second of a new operation, if the others have rates. */
const NEW_RATE = "100";

/** @param {BoardSettings} settings */
const isRead = ({ kind, reads }) => kind === "read" || reads !== undefined;

/**
 * Describes a design's data as it has been running, which is as items with one key, so that a table can hold them.
 * @param {Sketch} sketch @param {BoardView} view
 */
export function nameData(sketch, { forms }) {
  /** @param {string} name */
  const ofWorkload = (name) => sketch.workload[name] ?? forms.workload.find((it) => it.name === name)?.default;
  if (!sketch.attributes?.length)
    sketch.attributes = [{ name: "id", settings: { values: ofWorkload("keys"), skew: ofWorkload("skew") } }];
  if (!sketch.operations?.length)
    sketch.operations = [
      { name: "get", settings: { kind: "read" } },
      { name: "put", settings: {} },
    ];
  const by = sketch.attributes[0].name;
  for (const { settings } of sketch.operations.filter((it) => !it.settings.reads && !it.settings.writes))
    Object.assign(settings, { [isRead(settings) ? "reads" : "writes"]: DATA, by });
}

/** @param {Sketch} sketch @param {string} name */
function addRead(sketch, name) {
  const others = sketch.operations ?? [];
  const reads = others.map(({ settings }) => settings.writes ?? settings.reads).find(Boolean) ?? DATA;
  const hasRates = others.some((it) => it.settings.rate);
  sketch.operations = [...others, { name, settings: { reads, ...(hasRates && { rate: NEW_RATE }) } }];
}

/** Removes an attribute from the keys and the operations that have it. @param {Sketch} sketch @param {string} name */
function dropAttribute(sketch, name) {
  for (const { settings } of [...(sketch.tables ?? []), ...(sketch.operations ?? [])])
    for (const key of ["partition", "sort", "by", "order"]) setList(settings, key, name, false);
}

/** @param {import("./board.js").BoardParts} board @param {() => boolean} canEdit */
export function createAccessPatterns({ design }, canEdit) {
  const [box, rebuild, help] = [div("wb-patterns"), whenChanged(), aside()];
  /** @type {(() => void)[]} */
  let updates = [];
  /** The entry whose settings are shown, as its section and its name. */
  let chosen = { section: "", name: "" };

  /** @param {"attributes" | "operations"} section */
  const entriesOf = (section, sketch = design.sketch()) => sketch?.[section] ?? [];

  /** @param {"attributes" | "operations"} section @param {string} name */
  const settingsOf = (section, name) => {
    const find = (sketch = design.sketch()) =>
      entriesOf(section, sketch).find((it) => it.name === name)?.settings ?? {};
    /** @type {import("./table-fields.js").EditedEntry} */
    const entry = { id: section, read: find, change: (mutate) => design.edit((it) => mutate(find(it))), updates };
    const [{ forms }, known] = [design.view(), entriesOf("attributes").map((it) => it.name)];
    const [data, order] = isRead(find()) ? ["reads", ["order"]] : ["writes", []];
    const names =
      section === "attributes"
        ? ["grows", ...(find().grows && find().grows !== "off" ? [] : ["values", "skew", "hotkey"])]
        : [data, "by", ...order, "items", "size", find().rate ? "rate" : "weight"];
    const form = forms[section === "attributes" ? "attribute" : "operation"];
    const rows = names
      .flatMap((it) => form.find((field) => field.name === it) ?? [])
      .map((field) => {
        if (field.name === "by") return attributeRow(field, entry, known);
        if (field.name === "order")
          return settingRow({ ...field, default: "none", choices: ["none", ...known] }, entry, help);
        if (field.name !== "grows") return settingRow(field, entry, help);
        // An attribute that grows has no other settings.
        /** @type {typeof entry.change} */
        const change = (mutate) =>
          entry.change((settings) => {
            for (const key of Object.keys(settings)) delete settings[key];
            mutate(settings);
          });
        return settingRow(field, { ...entry, change }, help);
      });
    const remove = () =>
      design.edit((sketch) => {
        sketch[section] = entriesOf(section, sketch).filter((it) => it.name !== name);
        if (section === "attributes") dropAttribute(sketch, name);
      });
    return [...rows, help, div("", textButton(`Delete ${name}`, remove, "is-link", "delete"))];
  };

  /** @param {"attributes" | "operations"} section @param {string} title @param {string} prompt @param {(sketch: Sketch, name: string) => void} add */
  const listSection = (section, title, prompt, add) => {
    const names = entriesOf(section).map((it) => it.name);
    const open = chosen.section === section && names.includes(chosen.name) ? chosen.name : undefined;
    const tabs = names.map((name) => {
      const choose = () => {
        chosen = { section, name: name === open ? "" : name };
        show();
      };
      const tab = toggleButton(name, name === open, choose, "is-tab");
      tab.dataset.setting = `${section}:${name}`;
      return tab;
    });
    const input = element("input", { type: "text", placeholder: prompt, ariaLabel: prompt, autocapitalize: "off" });
    input.dataset.setting = section;
    input.onchange = () => {
      const name = input.value.trim();
      input.value = "";
      if (!name) return;
      chosen = { section, name };
      if (names.includes(name)) show();
      else design.edit((sketch) => add(sketch, name));
    };
    const list = div("wb-chips", ...tabs, input);
    const rows = open === undefined ? [] : settingsOf(section, open);
    return element("div", { role: "group", ariaLabel: title }, element("b", {}, title), list, ...rows);
  };

  const build = () => {
    const { data } = design.view();
    updates = [];
    if (!canEdit()) {
      const attributes = data?.attributes.map((it) => `'${it.name}' ${it.about}.`) ?? [];
      const sentences = [...(data?.patterns ?? []), attributes.join(" ")].map((it) => aside(it));
      return box.replaceChildren(div("", element("b", {}, "Access patterns"), ...sentences));
    }
    const focused = box.contains(document.activeElement) && document.activeElement?.getAttribute("data-setting");
    box.replaceChildren(
      listSection("attributes", "Attributes", "Add an attribute", (sketch, name) => {
        sketch.attributes = [...entriesOf("attributes", sketch), { name, settings: {} }];
      }),
      listSection("operations", "Access patterns", "Add a read", addRead),
    );
    const controls = [...box.querySelectorAll("[data-setting]")];
    /** @type {HTMLElement | undefined} */ (
      controls.find((it) => it.getAttribute("data-setting") === focused)
    )?.focus();
  };

  const show = () => {
    const attributes = entriesOf("attributes").map((it) => [it.name, it.settings.grows]);
    const operations = entriesOf("operations").map((it) => it.name);
    rebuild(canEdit() ? [attributes, operations, chosen] : design.view().data, build);
    for (const update of updates) update();
  };
  return { box, show };
}
