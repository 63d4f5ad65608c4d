// The list of the store's requirements, with their results.
import { element } from "../../core/elements.js";
import { STATUS_WORDS } from "../checklist.js";
import { aside, div, icon, whenChanged } from "../controls.js";
import { STATUSES } from "../runs.js";

/** The two requirements that exclude each other. */
const FORK = ["fresh", "writable"];
const ICONS = { passed: "good", provisional: "good", failed: "bad", unknown: "box", pending: "" };

/**
 * @param {ReturnType<typeof import("./checks.js").createChecks>} checks @param {(id: string) => void} onSelect
 * @param {(id: string) => HTMLElement | undefined} fixFor Returns the fold with a failed requirement's fix.
 */
export function createRequirementList(checks, onSelect, fixFor) {
  const [tally, list] = [element("small"), element("ul")];
  const [done, broken] = [
    aside("That is the best score. No store is both always writable and never stale."),
    div("os-biggest-change wb-problem"),
  ];
  const box = element(
    "section",
    { className: "os-requirements", ariaLabel: "Requirements of the store" },
    div("wb-section-top", element("h2", {}, "Requirements"), tally),
    done,
    list,
  );
  const rebuild = whenChanged();
  /** @type {((selected?: string) => void)[]} */
  let updates = [];

  /** @param {RequirementCard} requirement */
  const row = ({ id, title, goal, is_choice }) => {
    const [symbol, verdict, redraw] = [div("wb-status-icon"), element("small"), whenChanged()];
    const button = element(
      "button",
      { type: "button", className: "os-requirement", title: goal, onclick: () => onSelect(id) },
      symbol,
      element("span", {}, `${title} `),
      verdict,
    );
    const about = aside(goal, is_choice ? " A sound store may trade this for something else." : "");
    const [fix, refix] = [div("os-fix"), whenChanged()];
    updates.push((selected) => {
      const [result, was] = [checks.now(), checks.before()].map((it) => it.results.get(id));
      const status = !result
        ? "pending"
        : result.status === "holds" && !result.isFinal
          ? "provisional"
          : STATUSES[result.status];
      const changed = !!result && (result.isRefuted || (!!was && was.status !== result.status));
      const isGivenUp = is_choice && status === "failed";
      const word = !result && !checks.isRunning() ? "" : isGivenUp && !changed ? "Optional" : STATUS_WORDS[status];
      verdict.textContent = changed && result.isFinal ? `Now ${word.toLowerCase()}` : word;
      button.setAttribute("aria-description", `${STATUS_WORDS[status]}. ${goal}`);
      redraw(ICONS[status], () => symbol.replaceChildren(ICONS[status] && icon(ICONS[status])));
      const tone = isGivenUp
        ? "warning"
        : result
          ? { holds: "good", fails: "bad", unknown: "warning" }[result.status]
          : "neutral";
      Object.assign(button.dataset, { requirement: id, status, tone, changed });
      const isOpening = about.hidden && id === selected;
      [button.ariaPressed, about.hidden] = [`${id === selected}`, id !== selected];
      const hasFix = id === selected && status === "failed";
      refix(hasFix, () => fix.replaceChildren((hasFix && fixFor(id)) || ""));
      if (isOpening) item.scrollIntoView({ block: "nearest" });
    });
    const item = element("li", {}, button, about, fix);
    return item;
  };

  return {
    box,
    /** Names what the last edit broke or the search refuted, for a screen that hides the list. */
    broken,
    /** Returns the tally. @param {RequirementCard[]} requirements @param {string} [selected] */
    show(requirements, selected) {
      rebuild(requirements, () => {
        updates = [];
        list.replaceChildren(...requirements.map(row));
      });
      for (const update of updates) update(selected);
      const results = [...checks.now().results.values()];
      const held = results.filter((it) => it.status === "holds").length;
      const isComplete = results.length === requirements.length;
      const count = `${held} of ${requirements.length} ${results.every((it) => it.isFinal) ? "hold" : "OK so far"}`;
      tally.textContent = isComplete ? count : checks.isRunning() ? "Checking…" : "";
      const failing = requirements.filter((it) => checks.now().results.get(it.id)?.status === "fails");
      const titles = failing
        .filter(
          ({ id }) => checks.before().results.get(id)?.status === "holds" || checks.now().results.get(id)?.isRefuted,
        )
        .map((it) => it.title);
      broken.textContent = titles.length > 0 ? `Now fails: ${titles.join("; ")}` : "";
      const hasChosen =
        failing.length === 1 && FORK.every((id) => checks.now().results.has(id)) && FORK.includes(failing[0].id);
      done.hidden = !hasChosen || held + 1 < requirements.length || results.some((it) => !it.isFinal);
      box.hidden = requirements.length === 0;
      return `${isComplete ? held : "?"}/${requirements.length}`;
    },
  };
}
