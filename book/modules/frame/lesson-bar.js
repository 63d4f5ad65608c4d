// The bar above a chapter, with its title and its contents.
import { element } from "../core/elements.js";

/** @param {HTMLElement} section */
function linkTo(section) {
  const first = /** @type {HTMLElement} */ (section.firstElementChild);
  // The first section of a part can start with the part's heading, followed by its own.
  const heading = first.nextElementSibling?.matches("h3, h4") ? first.nextElementSibling : first;
  const title = section.querySelector('[data-vote="opening"]') ? "Make a guess" : heading.textContent;
  return element("a", { href: `#${first.id}` }, title || "Deep dives and exercises");
}

/** @param {number} lesson @param {HTMLElement[]} sections */
export function createLessonBar(lesson, sections) {
  const entries = sections.flatMap((section, at) => {
    const { part = "" } = section.dataset;
    return part === sections[at - 1]?.dataset.part ? [linkTo(section)] : [element("p", {}, part), linkTo(section)];
  });
  const summary = element("summary", {}, "Contents");
  const list = element("nav", { ariaLabel: "Sections of this chapter" }, ...entries);
  const outline = element("details", { className: "lesson-outline" }, summary, list);
  outline.onkeydown = ({ key }) => {
    if (key !== "Escape") return;
    outline.open = false;
    summary.focus();
  };
  addEventListener("click", ({ target }) => {
    if (outline.open && target instanceof Node && !summary.contains(target)) outline.open = false;
  });
  const name = element("span", {}, `${lesson}. ${sections[0].querySelector("h1")?.textContent}`);
  return element("div", { className: "lesson-bar" }, element("div", {}, name, outline));
}
