// The store's figures before and after the last edit. Those that have changed most come first.
import { element } from "../../core/elements.js";
import { aside, div, openDialog, textButton, whenChanged } from "../controls.js";

/** A figure that changes by a smaller fraction is neither better nor worse. */
const SMALL_CHANGE = 0.2;

/** @param {ReturnType<typeof import("./checks.js").createChecks>} checks @param {HTMLElement} root */
export function createFigures(checks, root) {
  const [strip, rebuild, note] = [div("os-figure-strip"), whenChanged(), aside()];
  const biggest = div("os-biggest-change");
  const all = div("os-figure-list");
  const showAll = () => openDialog(root, "Figures", all, note);
  const box = element(
    "section",
    { className: "os-figures", ariaLabel: "Figures" },
    strip,
    textButton("All figures", showAll, "is-link"),
  );

  /** @param {StoreFigure} figure */
  const compare = (figure) => {
    const was = checks.before().figures.find((it) => it.id === figure.id && it.text !== figure.text);
    const [now, old] = [figure.value, was?.value ?? null];
    return { ...figure, was: was?.text, change: now === null || old === null ? 0 : (now - old) / Math.max(now, old) };
  };
  /** @param {ReturnType<typeof compare>} figure */
  const cell = ({ id, title, text, was, change }) => {
    const now = element("b", {}, text);
    if (Math.abs(change) >= SMALL_CHANGE) now.dataset.tone = change > 0 ? "bad" : "good";
    const made = div(
      "os-figure",
      element("span", {}, `${title} `),
      div("", element("small", {}, was ? `${was} → ` : ""), now),
    );
    made.dataset.figure = id;
    return made;
  };

  return {
    box,
    /** The figure that has changed most, for a screen that has no room for the others. */
    biggest,
    /** @param {string} scaleNote */
    show(scaleNote) {
      const isStale = checks.now().figures.length === 0;
      const figures = (isStale ? checks.before() : checks.now()).figures.map(compare);
      box.classList.toggle("is-stale", isStale);
      box.hidden = figures.length === 0;
      rebuild(figures, () => {
        note.textContent = `Lower is better. ${scaleNote} The cost is that of the whole design, at its full size.`;
        const sorted = figures.toSorted(
          (a, b) => Math.max(SMALL_CHANGE, Math.abs(b.change)) - Math.max(SMALL_CHANGE, Math.abs(a.change)),
        );
        strip.replaceChildren(...sorted.map(cell));
        biggest.replaceChildren(
          ...sorted
            .filter((it) => Math.abs(it.change) >= SMALL_CHANGE)
            .slice(0, 1)
            .map(cell),
        );
        all.replaceChildren(...figures.map(cell));
      });
    },
  };
}
