// Adds, removes and explains parts: the field for a part's name, the tray, and the card of one part.
import { call } from "../../core/call.js";
import { canLinkToPages } from "../../core/capabilities.js";
import { element } from "../../core/elements.js";
import { queue } from "../../core/turns.js";
import { aside, div, iconButton, openDialog, textButton } from "../controls.js";
import { createRow } from "../fields.js";
import { sentence } from "../format.js";
import { choiceRows } from "./choice-rows.js";
import { ALL_PARTS } from "./marks.js";

const WORDING_CHARACTERS_MAX = 200;

/**
 * @param {Pick<OpenStoreOptions, "design" | "id" | "isEditable"> & PartEditorOptions} options
 * @param {HTMLElement} root @param {() => StoreDescription | undefined} described
 */
export function createPartEditor(options, root, described) {
  const { design, id, hasTray } = options;
  const inTurn = queue();
  const reply = element("div", { className: "os-reply", role: "status" });
  const partNamed = (/** @type {string} */ name) => described()?.parts.find((it) => it.name === name);
  /** What the open dialog does when the store changes. @type {(() => void)[]} */
  let updates = [];
  /** Counts the searches and the additions, so that a late list replaces nothing newer. */
  let searches = 0;

  /** A reply shows only its first lines, so a longer one gets a button for the rest. @param {HTMLElement} output */
  const offerWholeReply = (output) => {
    const text = /** @type {HTMLElement} */ (output.firstElementChild);
    if (text.scrollHeight <= text.clientHeight + 1) return;
    const sentences = (text.textContent ?? "").split(/(?<=[.?!]["”)]? +)(?=["“(]?[A-Z\d])/);
    const showAll = () =>
      openDialog(root, "The whole reply", ...sentences.map((it) => element("p", { className: "os-sentence" }, it)));
    text.after(textButton("Read all", showAll, "is-link"));
  };

  /** None of the parts is highlighted, so Enter never picks one. @param {PartSuggestion[]} suggestions */
  const listParts = (suggestions) =>
    div("wb-chips", ...suggestions.map(({ label, text }) => textButton(label, () => add(text), "is-chip", "plus")));

  /** Returns whether the store changed. @param {Parameters<PartEditCall>[0]} action @param {string} name @param {string} [value] */
  const edit = (action, name, value, output = reply) =>
    inTurn(async () => {
      try {
        const { text } = await design.state();
        const request = { text, store: id, name, value };
        /** @type {HostedPartEdit} */
        const {
          edits = [],
          text: edited = text,
          message,
          suggestions,
          rows,
        } = await (options.edit?.(action, request) ?? call(`board/${action}`, request));
        const isChanged = edits.length > 0 || edited !== text;
        reply.replaceChildren();
        output.replaceChildren(
          div("os-reply-text", message && sentence(message)),
          listParts(suggestions),
          ...choiceRows(rows, (picked) => add(picked.join(", "))),
        );
        offerWholeReply(output);
        output.dataset.tone = isChanged ? "neutral" : "warning";
        if (edits.length > 0) await design.applyFix(edits);
        else if (isChanged) await design.setText(edited);
        return isChanged;
      } catch (error) {
        [output.textContent, output.dataset.tone] = [sentence(error.message), "bad"];
        return false;
      }
    });
  /** @param {string} wording */
  const add = async (wording) => {
    const typed = input.value;
    searches += 1;
    if (reply.contains(document.activeElement)) input.focus();
    if ((await edit("add-part", wording)) && input.value === typed) input.value = "";
  };

  /** @param {string} name @param {string | null} [idle] Why the part does nothing, in the store or in the run that is shown. */
  const showCard = (name, idle = partNamed(name)?.idle) => {
    if (name === ALL_PARTS) return showTray(true);
    const [part, { isEditable }] = [partNamed(name), options];
    if (!part) return;
    const [help, problem] = [aside(), element("div", { className: "os-reply", role: "status" })];
    const { architecture = "" } = described() ?? {};
    const fields = (design.view().forms.store ?? []).filter(
      (it) =>
        part.settings.includes(it.name) && (it.architectures.length === 0 || it.architectures.includes(architecture)),
    );
    const rows = fields.map((field) => {
      /** The value that is on its way to the file. @type {string | undefined} */
      let sent;
      const read = () => sent ?? described()?.settings[field.name] ?? field.default;
      const write = async (/** @type {string} */ value) => {
        sent = value;
        const isChanged = await edit("set-store-setting", field.name, value, problem);
        sent = undefined;
        if (!isChanged) made.show();
      };
      const made = createRow({ ...field, id: field.name, read, write }, help);
      made.show();
      return made;
    });
    updates = rows.map((it) => it.show);
    const links = [
      ["Lesson", part.lesson],
      ["Exercise", part.exercise && `exercises.html#${part.exercise}`],
      ["Source code", part.source && `source/${part.source}.txt`],
    ].flatMap(([text, href]) => (href ? [element("a", { href, target: "_blank" }, text)] : []));
    const remove = async () => {
      dialog.close();
      root.focus();
      await edit("remove-part", name);
    };
    const dialog = openDialog(
      root,
      part.title,
      element("p", {}, part.purpose),
      element("p", {}, element("b", {}, "Its price: "), part.price),
      idle ? element("p", { className: "os-idle" }, sentence(idle)) : "",
      rows.length > 0 ? element("fieldset", { disabled: !isEditable }, ...rows.map((it) => it.row), help) : "",
      problem,
      div(
        "os-card-tools",
        ...(canLinkToPages ? links : []),
        isEditable && part.is_present ? textButton("Remove", remove, "is-outlined", "delete") : "",
      ),
    );
    dialog.classList.add("is-aside");
  };

  /** Lists every part that can be added, or only the store's own. @returns {void} */
  const showTray = (isOwn = false) => {
    const parts = described()?.parts.filter((it) => (isOwn ? it.is_present : !it.is_built_in)) ?? [];
    /** @param {PartCard} part */
    const entry = ({ name, title, purpose, is_present }) => {
      const onclick = () => {
        dialog.close();
        if (is_present) showCard(name);
        else add(name);
      };
      const button = textButton(title, onclick, "os-tray-part", is_present ? "good" : "plus");
      button.append(is_present && !isOwn ? element("mark", {}, " In your store ") : " ", element("small", {}, purpose));
      return button;
    };
    const groups = [...new Set(parts.map((it) => it.group))].map((group) =>
      element(
        "section",
        {},
        element("h3", {}, group),
        div("os-tray", ...parts.filter((it) => it.group === group).map(entry)),
      ),
    );
    const dialog = openDialog(root, isOwn ? "The store's parts" : "Parts", ...groups);
    dialog.classList.add("is-wide");
  };

  /** Explains the entries of the store's list that run as something else, or not at all. */
  const showUnrun = () => {
    /** @param {UnrunCard} card */
    const explain = ({ entry, note }) => {
      const remove = () => {
        dialog.close();
        root.focus();
        return edit("remove-part", entry);
      };
      const button = options.isEditable ? textButton("Remove", remove, "is-outlined", "delete") : "";
      return element("section", {}, element("p", {}, note), div("os-card-tools", button));
    };
    const dialog = openDialog(root, "What runs differently", ...(described()?.unrun ?? []).map(explain));
  };

  const input = element("input", {
    type: "text",
    ariaLabel: "Add a part",
    placeholder: "Type a part",
    maxLength: WORDING_CHARACTERS_MAX,
    autocomplete: "off",
    autocapitalize: "off",
    enterKeyHint: "done",
  });
  input.oninput = async () => {
    const turn = ++searches;
    // Enter makes the same search, and reports any error.
    const found = await call("board/search-parts", { typed: input.value }).catch(() => {});
    if (turn !== searches || !found) return;
    if (found.suggestions.length > 0) reply.replaceChildren(listParts(found.suggestions));
    else reply.querySelector(".wb-chips")?.replaceChildren();
  };
  const submit = iconButton("plus", "Add the part", () => {});
  submit.type = "submit";
  submit.classList.add("is-primary");
  const form = element("form", {}, input, submit);
  form.onsubmit = (event) => {
    event.preventDefault();
    if (input.value.trim()) add(input.value.trim());
    else if (hasTray) showTray();
  };
  const history = /** @type {const} */ (["undo", "redo"]).map((way) => {
    const button = iconButton(way, way === "undo" ? "Undo" : "Redo", () => {
      reply.replaceChildren();
      design[way]();
    });
    return { way, button };
  });
  const tray = hasTray ? textButton("All parts", () => showTray(), "is-link") : "";
  const unrun = textButton("", () => showUnrun(), "is-link os-unrun");
  const box = div("os-add", reply, unrun, form, div("os-add-tools", tray, ...history.map((it) => it.button)));
  box.hidden = !options.isEditable;

  return {
    box,
    showCard,
    /** Waits for the edits so far. */
    settled: () => inTurn(async () => {}),
    focus: () => input.focus(),
    clearReply: () => reply.replaceChildren(),
    showSettings() {
      for (const update of updates) update();
    },
    show() {
      box.hidden = !options.isEditable;
      const entries = described()?.unrun.map((it) => it.entry) ?? [];
      const label = `Runs differently: ${entries.join(", ")}`;
      unrun.hidden = entries.length === 0;
      if (unrun.lastChild && unrun.textContent !== label) unrun.lastChild.textContent = label;
      for (const { way, button } of history) button.ariaDisabled = `${!design.can(way)}`;
    },
  };
}
