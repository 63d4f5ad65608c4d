// The learner's store, with a tab for each of the three that the path builds.

import { button, element } from "../../core/elements.js";
import { progress } from "../../core/progress.js";
import { keepOwnPartsMarked, loadWritableParts } from "../../study/own-parts.js";
import { parts } from "../../study/parts.js";

/** @type {[PathUnit["store"], string][]} */
const STORES = [
  ["carts", "Carts"],
  ["orders", "Orders"],
  ["cache", "Cache"],
];

/** The legend explains only the colors that the picture has. */
const LEGEND = [
  ["good", "You have learned the green parts."],
  ["warning", "An amber part waits for its unit's follow-up."],
];

/** A narrower picture has the inside of a node below the cluster, so that its labels stay readable. */
const WIDE_PIXELS_MIN = 700;
/** On a laptop, the picture has to fit the window's height. In a box that is flatter than this, the wide one is larger. */
const NARROW_HEIGHT_RATIO_MIN = 0.8;

/** @param {HTMLElement} box */
function prefersNarrow({ clientWidth, clientHeight }) {
  const isFlat = matchMedia("(width >= 900px)").matches && clientHeight < NARROW_HEIGHT_RATIO_MIN * clientWidth;
  return clientWidth < WIDE_PIXELS_MIN && !isFlat;
}

/** Returns the parts that the learner can write. Before their first pass, the static site needn't load the study module. */
async function loadParts() {
  const hasPass = await progress.mayHave((all) => all.some(({ kind, right }) => kind === "exercise" && right));
  return hasPass ? loadWritableParts() : [];
}

/** @param {HTMLElement} toAnswer Shows the board instead. */
export function createStorePanel(toAnswer) {
  const picture = element("div", { className: "path-picture", id: "path-picture", role: "tabpanel" });
  /** @type {PathUnit["store"] | undefined} */
  let chosen;
  let isStarted = false;
  /** The color of each passed challenge's part, which shows whether its unit is learned. @type {PartMarks} */
  let challengeMarks = {};
  /** @type {PathUnit[]} */
  let pathUnits = [];
  const nextPart = element("a", { className: "path-next-part" }, "Next challenge");
  /** The names of the parts whose exercises the learner has passed. @type {string[]} */
  let ownParts = [];
  // The learner's code runs only in the cart store.
  const markOwnParts = keepOwnPartsMarked(picture, () => (chosen === "carts" ? ownParts : []));
  const runLink = element("a", { className: "path-own-parts", href: "exercises.html#store", hidden: true });

  const toWhiteboard = element("a", { hidden: true }, "Open your latest design on the whiteboard");

  const showOwnParts = async () => {
    // The picture reports a module or a server that fails.
    const parts = await loadParts().catch(() => []);
    ownParts = parts.filter((it) => it.is_passed).map((it) => it.name);
    runLink.textContent = `★ You wrote ${ownParts.length} of ${parts.length} parts. Run the store on your code`;
    runLink.hidden = ownParts.length === 0;
    markOwnParts();
  };

  const mount = async () => {
    const store = chosen;
    if (!isStarted || !store) return;
    // Each request has its own box, so a slow one can't replace the picture of a later one.
    const box = element("div");
    const status = element("p", { role: "status" }, "Loading your store…");
    picture.replaceChildren(box, status);
    try {
      const { mountLearnerStore } = await import("../../challenge/main.js");
      const own = await mountLearnerStore(box, { store, challengeMarks, isNarrow: prefersNarrow(picture) });
      if (box.isConnected) [toWhiteboard.href, toWhiteboard.hidden] = [own ?? "", !own];
      if (box.isConnected) explainColors();
      status.remove();
    } catch (error) {
      status.replaceChildren(
        element("span", { className: "refused" }, parts.sentence(error.message)),
        parts.action("Try again", mount),
      );
    }
  };

  /** @param {number} index */
  const choose = (index) => {
    [chosen] = STORES[index];
    for (const [at, tab] of tabs.entries())
      [tab.ariaSelected, tab.tabIndex] = [`${at === index}`, at === index ? 0 : -1];
    picture.ariaLabel = STORES[index][1];
    // Only the unit's title is shown, because the part's name is its answer.
    const own = pathUnits.filter(({ store }) => store === chosen);
    const unit = own.find(({ challenges }) => challenges.some((it) => !it.is_passed));
    nextPart.hidden = !unit;
    if (unit) [nextPart.href, nextPart.title] = [unit.href, unit.title];
    mount();
  };
  const tabs = STORES.map(([, title], at) => button(title, () => choose(at), { className: "", role: "tab" }));
  const tabList = element("div", { role: "tablist", ariaLabel: "Your stores" }, ...tabs);
  tabList.onkeydown = ({ key }) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
    if (!step) return;
    const index = (STORES.findIndex(([store]) => store === chosen) + step + STORES.length) % STORES.length;
    choose(index);
    tabs[index].focus();
  };
  const header = element("header", {}, element("h2", {}, "Your store"), nextPart, tabList, toAnswer);
  const colors = element("span");
  const legend = element("small", { className: "path-legend" }, colors, toWhiteboard);
  const explainColors = () => {
    const shown = LEGEND.filter(([state]) => picture.querySelector(`.os-chip[data-state="${state}"]`));
    colors.textContent = shown.map((it) => `${it[1]} `).join("");
  };
  const box = element("section", { className: "path-store" }, header, picture, legend, runLink);

  return {
    box,
    /** @param {StudyPath} path */
    update({ units, next }) {
      for (const [at, [store, title]] of STORES.entries()) {
        const own = units.filter((unit) => unit.store === store);
        const isBegun = at === 0 || own.some((unit) => unit.challenges.some((it) => it.is_passed));
        const from = element("span", { className: "from" }, `, from lesson ${own[0].lesson}`);
        tabs[at].replaceChildren(title, isBegun ? "" : from);
      }
      if (isStarted) showOwnParts();
      const before = JSON.stringify(challengeMarks);
      [pathUnits, challengeMarks] = [units, {}];
      for (const { challenges, state } of units)
        for (const it of challenges) if (it.is_passed) challengeMarks[it.id] = state === "learned" ? "good" : "warning";
      legend.hidden = Object.keys(challengeMarks).length === 0;
      if (chosen && JSON.stringify(challengeMarks) === before) return;
      const upcoming = units.find(({ id }) => id === next.unit)?.store;
      choose(STORES.findIndex(([store]) => store === (chosen ?? upcoming ?? "carts")));
    },
    /** The picture needs the simulator, which is many times larger than the path, so it loads once it can be seen. */
    start() {
      const observer = new IntersectionObserver((entries) => {
        if (!entries.some((it) => it.isIntersecting)) return;
        observer.disconnect();
        isStarted = true;
        mount();
        showOwnParts();
      });
      observer.observe(picture);
    },
  };
}
