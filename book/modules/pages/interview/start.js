// The start screen: the choice of interview, and the list of past ones. The address can preselect `scenario`, `level`,
// `practice` (or `practice=off`), and `minutes` or `phase`.

import { div, element } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { duration } from "./clock.js";
import { begin } from "./main.js";
import { draftsOf, hooks, root } from "./page.js";

const { aside, heading, link, sentence } = parts;
const PAST_SHOWN_MAX = 8;

/** @param {InterviewSummary} past */
const pastItem = ({
  id,
  title,
  level,
  length,
  begun_ms,
  finished,
  ended_early,
  verdict,
  scored,
  dimensions,
  legacy,
  outcome: summary,
}) => {
  const date = new Date(begun_ms).toLocaleString("en-US", { dateStyle: "medium", timeStyle: "short" });
  const scores = `${ended_early ? "Ended early, " : ""}${scored} of ${dimensions} scored`;
  const outcome = !finished ? "In progress" : sentence(summary ?? verdict ?? scores);
  const open = link(finished ? "Open report" : "Continue", `?id=${encodeURIComponent(id)}`, "kv-button plain");
  open.ariaLabel = `${open.textContent}: ${title}, ${date}`;
  const position = finished ? undefined : draftsOf(id).get("position");
  const facts = [level.title, length, date, id, ...(legacy ? ["Scored by keywords, in an earlier version"] : [])];
  const status = element(
    "p",
    { className: "iv-status" },
    element("span", { className: finished ? "" : "is-open" }, outcome),
    position ? ` Last seen in ${position.phase}, at ${duration(position.spent_ms)}` : "",
  );
  return element("li", {}, element("div", {}, element("b", {}, title), status, aside(facts.join(" · "))), open);
};

/** @type {(lobby: InterviewLobby) => void} */
export const showStart = (lobby) => {
  const asked = new URLSearchParams(location.search);
  /** @type {string[]} */
  const unknown = [];
  /** @param {string} label @param {string[]} names The address's parameters. @param {string} fallback @param {string[][]} options @param {string[][]} more */
  const choice = (label, names, fallback, options, more = []) => {
    /** @param {string[]} pair */
    const option = ([value, text]) => new Option(text, value);
    const select = element(
      "select",
      { id: `iv-${names[0]}` },
      ...options.map(option),
      more.length > 0 ? element("optgroup", { label: "More" }, ...more.map(option)) : "",
    );
    const name = names.find((one) => asked.has(one));
    select.value = name ? (asked.get(name) ?? "") : fallback;
    if (!select.value) {
      unknown.push(`There is no choice "${asked.get(name ?? "")}" for ${name}, so the default is selected.`);
      select.value = fallback;
    }
    return { select, box: element("div", {}, element("label", { htmlFor: select.id }, label), select) };
  };
  /** @param {boolean} designsStore */
  const scenarios = (designsStore) =>
    lobby.scenarios.filter((it) => !!it.designs_store === designsStore).map(({ id, title }) => [id, title]);
  const scenario = choice("Scenario", ["scenario"], lobby.default, scenarios(true), scenarios(false));
  const level = choice(
    "Level",
    ["level"],
    "senior",
    lobby.levels.map(({ id, title, about }) => [id, `${title}: ${about}`]),
  );
  const length = choice("Length", ["phase", "minutes"], "45", [
    ["45", "45-minute interview"],
    ["60", "60-minute interview"],
    ...lobby.phases.map(({ id, title }) => [id, `10-minute drill: ${title}`]),
  ]);

  const practice = element("input", { type: "checkbox" });
  /** @type {boolean | undefined} */
  let chosenMode = asked.has("practice") ? asked.get("practice") !== "off" : undefined;
  // A language model's follow-ups would be pointless after a strong answer.
  const wantsPractice = () => chosenMode ?? !hooks.isActive?.();
  // A drill is always in practice mode.
  const showMode = () => {
    practice.disabled = !Number(length.select.value);
    practice.checked = practice.disabled || wantsPractice();
  };
  practice.onchange = () => {
    chosenMode = practice.checked;
  };
  length.select.onchange = showMode;
  showMode();

  const refusal = element("div");
  const start = parts.guarded(refusal, () => {
    const minutes = Number(length.select.value);
    const span = minutes ? { minutes, practice: wantsPractice() } : { phase: length.select.value };
    return begin({ scenario: scenario.select.value, level: level.select.value, ...span });
  });
  const form = div(
    "iv-start",
    div("iv-choices", scenario.box, level.box, length.box),
    element(
      "label",
      { className: "iv-toggle" },
      practice,
      "Practice mode: see a strong answer each time that you answer",
    ),
    ...unknown.map((text) => aside(text)),
    refusal,
    parts.row(parts.action("Start", start, true), aside("The clock starts right away. You can pause at any time.")),
  );
  const assistant = div("iv-with-assistant");
  hooks.assistantStart?.(assistant);
  form.append(assistant);
  hooks.settings?.(form, showMode);

  /** @param {InterviewSummary[]} some */
  const list = (some) => element("ul", { className: "iv-past" }, ...some.map(pastItem));
  // The newest interview comes before the form if it is unfinished, so that its link is on the first screen.
  const open = lobby.past.slice(0, 1).filter((it) => !it.finished);
  const past = lobby.past.slice(open.length);
  const older = past.slice(PAST_SHOWN_MAX);
  root.replaceChildren(
    open.length > 0 ? list(open) : "",
    form,
    ...(past.length > 0 ? [heading("Your interviews"), list(past.slice(0, PAST_SHOWN_MAX))] : []),
    older.length > 0 ? parts.fold(parts.counted(older.length, "older interview"), list(older)) : "",
  );
};
