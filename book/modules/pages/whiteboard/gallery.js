// The dialog with the learner's designs and the examples, each as a picture.

import { call } from "../../core/call.js";
import { element } from "../../core/elements.js";
import { aside, div, iconButton, openDialog, textButton } from "../../whiteboard/controls.js";

/**
 * @param {Whiteboard} board @param {ReturnType<typeof import("./library.js").createLibrary>} library
 * @param {ExampleDesign[]} examples @param {(design: import("./library.js").OpenDesign, isExample?: boolean) => unknown} open
 * @param {BoardCommand} fresh Opens a store without parts.
 */
export async function showGallery(board, library, examples, open, fresh) {
  /** @param {() => unknown} work */
  const closing = (work) => () => {
    dialog.close();
    work();
  };
  /** @param {string} title @param {string} text @param {() => unknown} onOpen */
  const card = (title, text, onOpen) => {
    const picture = div("wb-card-picture");
    const button = element(
      "button",
      { type: "button", onclick: closing(onOpen) },
      picture,
      element("b", {}, title),
      element("small", {}, text),
    );
    return { picture, box: div("wb-design", button) };
  };
  const exampleCards = examples.map(({ title, description, text, sketch }) => {
    const { box, picture } = card(title, description, () => open({ name: title, text }, true));
    picture.append(board.thumbnail(sketch));
    return box;
  });
  const [own, alert] = [div("wb-designs"), element("p", { className: "wb-problem", role: "alert" })];
  const ownSection = element(
    "section",
    { hidden: true },
    element("h3", {}, "My designs"),
    aside("They are saved with your progress, and its export includes them."),
    own,
  );
  const dialog = openDialog(
    board.element,
    "Designs",
    div(
      "wb-dialog-buttons is-first",
      textButton(
        "New design",
        closing(() => open({ name: "Untitled", text: "" })),
        "is-primary",
        "plus",
      ),
      textButton(fresh.label, closing(fresh.run), "is-outlined", "ring"),
      textButton("Import", closing(board.showImport), "is-outlined", "import"),
    ),
    alert,
    ownSection,
    element("section", {}, element("h3", {}, "Examples"), div("wb-designs", ...exampleCards)),
  );
  dialog.classList.add("is-wide");
  /** @param {Error} error */
  const fail = (error) => Object.assign(alert, { textContent: error.message });

  const saved = await library.list(fail).catch((error) => void fail(error));
  const cards = (saved ?? []).map(({ name, text, version, saved_ms }) => {
    const when = new Date(saved_ms).toLocaleDateString("en-US", { month: "short", day: "numeric" });
    const made = card(name, `Saved ${when}`, () => open({ name, text, version }));
    const remove = () =>
      confirm(`Delete “${name}”? This can't be undone.`) && library.remove(name).then(() => made.box.remove(), fail);
    made.box.append(iconButton("delete", `Delete ${name}`, remove));
    return { ...made, text };
  });
  own.append(...cards.map((it) => it.box));
  ownSection.hidden = cards.length === 0;
  for (const { picture, text } of cards) {
    if (!dialog.open) return;
    const view = await call("board/edit", { text }).catch(() => undefined);
    if (view?.sketch) picture.append(board.thumbnail(view.sketch));
  }
}
