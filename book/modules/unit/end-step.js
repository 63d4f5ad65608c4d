// A unit's last step: the sentence to say in the interview, the learner's readiness, optional work, and Continue.
import { call } from "../core/call.js";
import { element, prose } from "../core/elements.js";
import { createSection, failureMessage, mainAction } from "./section.js";

const HOME = "index.html?path";

/** @param {UnitOutline} unit @returns {UnitLink[]} */
function optionalLinks({ extras, optional, deep_dives }) {
  const steps = optional.map((anchor) => {
    const title = document.getElementById(anchor)?.textContent ?? "";
    return { title, note: "Optional step", href: `#${anchor}` };
  });
  // The chapter keeps each deep dive's anchor beside the link to its page.
  const dives = deep_dives.flatMap((anchor) => {
    const link = document.getElementById(anchor)?.parentElement?.querySelector("a");
    return link ? { title: link.querySelector("b")?.textContent ?? "", note: "Deep dive", href: link.href } : [];
  });
  return [...extras, ...steps, ...dives];
}

/** @param {PathUnit | undefined} unit */
function describeStatus(unit) {
  if (unit?.status === "ready") return "Your last two answers in this unit were right, so it is ready.";
  return unit?.is_done ? "Review will ask you about this unit again." : "Answer the follow-up to finish this unit.";
}

/** Returns what Continue opens. A learner who has jumped ahead goes on from there. @param {StudyPath} path @param {UnitOutline} unit */
function nextTask({ next, units, is_short }, unit) {
  const isBehind = units.some(({ id, number }) => id === next.unit && number < unit.number);
  const later = units.find((it) => it.number > unit.number && !it.is_done && (it.is_short || !is_short));
  return isBehind && later ? later : next;
}

/** @param {UnitOutline} unit @returns {UnitStep} */
export function createEndStep(unit) {
  const links = optionalLinks(unit).map(({ title, note, href }) =>
    element("li", {}, element("a", { href }, element("b", {}, title), " ", element("small", {}, note))),
  );
  const standing = element("div", { className: "unit-standing", ariaLive: "polite" });
  const more = element(
    "aside",
    { className: "step-picture unit-more", ariaLabel: "Optional" },
    element("h3", {}, "If you have more time"),
    element("ul", { className: "link-list" }, ...links),
  );
  const section = createSection(
    element("h2", {}, "In the interview, say"),
    element("blockquote", {}, element("p", {}, ...prose(unit.say))),
    standing,
    links.length > 0 ? more : "",
  );
  section.classList.toggle("has-picture", links.length > 0);

  const enter = async () => {
    standing.replaceChildren(mainAction("Loading…", () => {}));
    try {
      const path = await call("study/path", {});
      const { ready, units, is_day_done, interview } = path;
      const next = nextTask(path, unit);
      const dots = units.map(({ status }) => element("i", { className: `is-${status}` }));
      const lead = is_day_done && interview ? "That completes today's plan. If you have more time: " : "Next: ";
      const short = path.is_short ? units.filter((it) => it.is_short) : [];
      const done = short.filter((it) => it.is_done).length;
      const shortNote = done > 0 ? ` · Two-hour path: ${done} of ${short.length} done` : "";
      standing.replaceChildren(
        element("p", {}, element("b", {}, `Ready on ${ready} of ${units.length} units`), shortNote),
        element("div", { className: "unit-dots", ariaHidden: "true" }, ...dots),
        element("p", {}, describeStatus(units.find(({ id }) => id === unit.id))),
        element("p", {}, lead, element("b", {}, ...prose(next.title)), ` (${next.minutes} min)`),
        mainAction("Continue", () => location.assign(next.href)),
      );
    } catch (error) {
      standing.replaceChildren(
        failureMessage(error),
        mainAction("Back to the path", () => location.assign(HOME)),
      );
    }
  };
  return { kind: "end", anchor: `end-${unit.id}`, section, enter };
}
