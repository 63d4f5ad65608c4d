// The dialog that sets the interview date and what the plan adds to the path. The path works without any of it.

import { button, div, element } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { downloadCalendar } from "./calendar.js";

const MINUTES_CHOICES = [15, 20, 30, 45, 60, 90, 120];
const LEVELS = {
  mid: "Junior or mid-level: the path",
  senior: "Senior: adds deep dives, if time allows",
  staff: "Staff: adds one more chapter",
};

/** Returns the date in the browser's time zone as YYYY-MM-DD. @param {number} days The days from today. */
function dateIn(days) {
  const now = new Date();
  return new Date(Date.UTC(now.getFullYear(), now.getMonth(), now.getDate() + days)).toISOString().slice(0, 10);
}

/** Returns buttons that fill in the date field. @param {HTMLInputElement} date */
function dateShortcuts(date) {
  const presets = Object.entries({
    Today: dateIn(0),
    Tomorrow: dateIn(1),
    "1 week": dateIn(7),
    "2 weeks": dateIn(14),
    "3 weeks": dateIn(21),
    "No date": "",
  });
  const shortcuts = presets.map(([text, day]) =>
    button(text, () => {
      date.value = day;
      showPreset();
    }),
  );
  const showPreset = () => {
    for (const [at, shortcut] of shortcuts.entries()) shortcut.ariaPressed = `${presets[at][1] === date.value}`;
  };
  date.addEventListener("input", showPreset);
  showPreset();
  return element("div", { className: "shortcuts", role: "group", ariaLabel: "Time until the interview" }, ...shortcuts);
}

/** Lists the days of a saved plan, and marks those that take longer than the learner chose. @param {PathSchedule} plan */
function dayList({ days, minutes_per_day, coding_round_note }) {
  const items = days.map(({ day, work, minutes }, at) =>
    element(
      "li",
      {},
      element("b", {}, minutes > 0 ? `${day} · ${minutes} min` : day),
      minutes > minutes_per_day ? element("mark", {}, `Longer than your ${minutes_per_day} minutes`) : "",
      element("div", {}, parts.sentence(work.join(", ") || (at === 0 ? "nothing is left" : "free practice"))),
    ),
  );
  const note = coding_round_note ? element("li", {}, coding_round_note) : "";
  return element("ul", { tabIndex: 0, ariaLabel: "The days of your plan" }, note, ...items);
}

/** @param {StudyPath} path @param {(change: object) => Promise<PathSchedule>} changePlan @param {() => void} onClose */
export function openPlanDialog(path, changePlan, onClose) {
  const { action, guarded, row } = parts;
  const date = element("input", { type: "date", min: dateIn(0), value: path.interview?.date ?? "" });
  const choices = [...new Set([...MINUTES_CHOICES, path.minutes_per_day])].sort((one, other) => one - other);
  const minutes = element(
    "select",
    {},
    ...choices.map((it) => new Option(`${it} minutes`, `${it}`, false, it === path.minutes_per_day)),
  );
  const level = element(
    "select",
    {},
    ...Object.entries(LEVELS).map(([name, text]) => new Option(text, name, false, name === path.settings.level)),
  );
  const codingRound = element("input", { type: "checkbox", checked: path.settings.coding_round });
  const project = element("input", { type: "checkbox", checked: path.settings.project });

  const refusal = element("div");
  /** @param {() => Promise<void>} [afterward] */
  const saving = (afterward) =>
    guarded(refusal, async () => {
      if (!form.reportValidity()) return;
      form.ariaBusy = "true";
      try {
        const plan = await changePlan({
          date: date.value || null,
          minutes: Number(minutes.value),
          coding_round: codingRound.checked,
          project: project.checked,
          level: level.value,
        });
        await afterward?.();
        showSaved(plan);
      } finally {
        form.ariaBusy = "false";
      }
    });
  const save = saving();
  /** @param {PathSchedule} plan */
  const showSaved = (plan) => {
    const done = action("Done", () => dialog.close(), true);
    dialog.ariaLabel = "Your plan";
    dialog.replaceChildren(element("h2", {}, dialog.ariaLabel), dayList(plan), row(done));
    done.focus();
  };

  /** @type {HTMLFormElement} */
  const form = element(
    "form",
    {},
    dateShortcuts(date),
    div(
      "fields",
      element("label", {}, "Interview date", date),
      element("label", {}, "Study time per day", minutes),
      element("label", {}, "Level", level),
    ),
    element("label", { className: "choice" }, codingRound, "Do you also have a coding round?"),
    element("label", { className: "choice" }, project, "Include the project: code a store in any language"),
    parts.aside("A coding round gets up to three sittings of 45 minutes. The project needs days to spare."),
    refusal,
    row(
      element("button", { type: "submit", className: "kv-button" }, "Save"),
      action("Save and add to calendar", saving(downloadCalendar)),
      action("Cancel", () => dialog.close()),
    ),
  );
  form.onsubmit = (event) => {
    event.preventDefault();
    save();
  };
  const title = "When is your interview?";
  const properties = { className: "study-app plan-dialog", ariaLabel: title };
  const saved = path.interview ? parts.fold("Your saved plan", dayList(path)) : "";
  const dialog = parts.openDialog(document.body, properties, element("h2", {}, title), form, saved);
  dialog.addEventListener("close", onClose);
}
