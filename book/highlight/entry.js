// Replaces mdBook's copy of highlight.js, which has about 50 languages and processes every code element at startup.
// mdBook calls the two exported functions.
import hljs from "highlight.js/lib/core";
import bash from "highlight.js/lib/languages/bash";
import java from "highlight.js/lib/languages/java";
import python from "highlight.js/lib/languages/python";
import rust from "highlight.js/lib/languages/rust";

for (const [name, language] of Object.entries({ bash, java, python, rust })) hljs.registerLanguage(name, language);

/** @type {Set<Element>} */
const waiting = new Set();
/** @param {Element} block */
const highlight = (block) => {
  observer.unobserve(block);
  // A block that has markup, such as a marked search term, would lose it.
  if (waiting.delete(block) && block.childElementCount === 0) hljs.highlightElement(/** @type {HTMLElement} */ (block));
};
const observer = new IntersectionObserver(
  (entries) => {
    for (const { isIntersecting, target } of entries) if (isIntersecting) highlight(target);
  },
  { rootMargin: "100% 0px" },
);
addEventListener("beforeprint", () => waiting.forEach(highlight));

export const configure = hljs.configure;

/** Highlights a block of a known language when it comes near the screen. @param {Element} block */
export const highlightBlock = (block) => {
  if (!hljs.getLanguage(block.className.match(/\blanguage-(\w+)/)?.[1] ?? "")) return;
  waiting.add(block);
  observer.observe(block);
};
