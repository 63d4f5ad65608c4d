// The whiteboard's own page: the board fills the window, and its designs have names.

import { call } from "../../core/call.js";
import { canShareLinks } from "../../core/capabilities.js";
import { element, refused } from "../../core/elements.js";
import { div, icon, textButton } from "../../whiteboard/controls.js";
import { showGallery } from "./gallery.js";
import { createLibrary, readDraft } from "./library.js";
import { forgetLink, linkedDesign, linkTo } from "./links.js";

const NAME_CHARACTERS_MAX = 80;
const LINKED_NAME = "Shared design";
/** The store without parts, which a first visit shows. */
const BARE_EXAMPLE = "hash-map";
const place = /** @type {HTMLElement} */ (document.querySelector('[data-app="whiteboard"]'));

/** The experiment is part of the history entry, so it survives a reload. */
const experiment = {
  /** @returns {StoreExperiment | undefined} */
  get: () => history.state?.experiment,
  /** @param {StoreExperiment | undefined} own */
  set: (own) => history.replaceState({ ...history.state, experiment: own }, ""),
};

const showChallenges = () => document.getElementById("system-challenges")?.scrollIntoView();

async function openPage() {
  const [{ designs: examples }, draft, { mountBoard }] = await Promise.all([
    call("board/gallery", {}),
    readDraft(),
    import("../../whiteboard/main.js"),
  ]);
  /** @type {Whiteboard | undefined} */
  let board;
  const alert = refused();
  /** @param {Error} error */
  const fail = (error) => {
    alert.replaceChildren(
      error.message,
      " ",
      textButton("Dismiss", () => alert.replaceChildren()),
    );
  };
  /** @returns {Promise<import("./library.js").OpenDesign | undefined>} */
  const linked = async () => {
    try {
      const { text, experiment: shared } = linkedDesign();
      if (text === undefined) return undefined;
      if (!experiment.get()) experiment.set(shared);
      const { title } = await call("board/edit", { text });
      return { name: title?.slice(0, NAME_CHARACTERS_MAX).trim() || LINKED_NAME, text };
    } catch (error) {
      fail(error);
      return undefined;
    }
  };

  const name = element("input", {
    type: "text",
    className: "wb-design-name",
    ariaLabel: "Design name",
    maxLength: NAME_CHARACTERS_MAX,
  });
  const showName = () => {
    if (document.activeElement !== name) name.value = library.current().name;
  };
  const bare = examples.find((it) => it.id === BARE_EXAMPLE) ?? examples[0];
  const example = { name: "My store", text: bare.text };
  const library = createLibrary((await linked()) ?? draft ?? example, { onUpdate: showName, onError: fail });
  name.onkeydown = ({ key }) => {
    if (key === "Enter") board?.focus();
  };
  name.onfocus = () => name.select();
  name.onblur = async () => {
    const wanted = name.value.trim();
    if (wanted && wanted !== library.current().name) await library.rename(wanted).then(forgetLink, fail);
    showName();
  };
  showName();

  const showExperiment = () => experiment.get()?.moves.length && board?.openStore(experiment.get()?.store);
  /** @param {import("./library.js").OpenDesign} design */
  const open = async (design, isExample = false, isLinked = false) => {
    try {
      await board?.state();
      await library.open(design);
      if (!isLinked) {
        forgetLink();
        experiment.set(undefined);
      }
      board?.closeSheets();
      await board?.open(design.text, { isExample });
      showExperiment();
      board?.focus();
    } catch (error) {
      fail(error);
    }
  };
  const copyLink = async () => {
    const link = linkTo((await board?.state())?.text ?? "", experiment.get());
    try {
      await navigator.clipboard.writeText(link);
      board?.notify(
        canShareLinks ? "Link copied" : "Link copied. It works only on this computer, so send others the file.",
      );
    } catch {
      prompt("Copy this link:", link);
    }
  };

  const fresh = { label: "Start from a hash map", run: () => open({ ...example }) };
  const designs = textButton(
    "Designs",
    () =>
      board &&
      showGallery(
        board,
        library,
        examples.filter((/** @type {unknown} */ it) => it !== bare),
        open,
        fresh,
      ),
    "wb-designs-button",
    "designs",
  );
  designs.title = "New design, examples and your saved designs";
  const back = element(
    "a",
    { href: "index.html?path", className: "wb-button is-icon wb-back", ariaLabel: "Back to the path" },
    icon("previous"),
  );
  const challenges = textButton("Challenges", showChallenges, "wb-challenges-button");
  const frame = div("wb-page");
  place.replaceChildren(alert, frame);
  board = await mountBoard({
    parent: frame,
    text: library.current().text,
    isExample: library.current() === example,
    fillsPage: true,
    store: { command: fresh, experiment },
    title: div("wb-page-title", back, designs, challenges, name),
    commands: [
      { label: "Copy link", run: copyLink },
      { label: "System challenges", run: showChallenges },
      { label: "Help", run: () => document.getElementById("how-to-use-it")?.scrollIntoView() },
    ],
    onChange({ text }) {
      forgetLink();
      library.change(text);
    },
    async beforeImport(title) {
      await board?.state();
      experiment.set(undefined);
      await library.open({ name: title.slice(0, NAME_CHARACTERS_MAX).trim() || "Imported design", text: "" });
    },
  });
  // An interview links to a load run, which an open store would hide.
  if (location.hash.startsWith("#file=")) board.openStore(undefined);
  else showExperiment();
  // The board has pushed the list down since the browser scrolled to it.
  if (location.hash === "#system-challenges") showChallenges();
  else board.focus();
  addEventListener("hashchange", async () => {
    const design = await linked();
    if (design) open(design, false, true);
  });
}

document.body.classList.add("has-workspace");
place.replaceChildren(element("p", { role: "status" }, "Loading the whiteboard…"));
export const start = () => openPage().catch((error) => place.replaceChildren(refused(error.message)));
