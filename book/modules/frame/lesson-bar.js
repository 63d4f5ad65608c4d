// The bar above a chapter, with its title, the search and its contents.
import { button, element } from "../core/elements.js";

/** @param {HTMLElement} section */
function linkTo(section) {
  const first = /** @type {HTMLElement} */ (section.firstElementChild);
  // The first section of a part can start with the part's heading, followed by its own.
  const heading = first.nextElementSibling?.matches("h3, h4") ? first.nextElementSibling : first;
  if (first.matches(".lesson-end")) return element("a", { href: `#${first.id}` }, "Deep dives and exercises");
  const title = section.querySelector('[data-vote="opening"]') ? "Make a guess" : heading.textContent;
  return element("a", { href: `#${first.id}` }, title ?? "");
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
  // The top bar scrolls away in a chapter.
  const opener = document.getElementById("open-search");
  const search = opener && button("", () => opener.click(), { className: "lesson-search", ariaLabel: "Search" });
  search?.append(...[...(opener?.children ?? [])].map((it) => it.cloneNode(true)));
  return element("div", { className: "lesson-bar" }, element("div", {}, name, search ?? "", outline));
}
