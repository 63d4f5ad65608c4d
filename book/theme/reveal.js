// A lesson is about 50 screens long on a phone, and laying all of it out would delay its first lab. While the page has the
// class `is-lazy` from head.hbs, the browser skips each block of the lesson until the reader comes near it.
"use strict";

(({ fit }) => {
  const { classList } = document.documentElement;
  const waiting = new Set(classList.contains("is-lazy") ? document.querySelectorAll("main > *") : []);

  /** @param {Element[]} blocks */
  const reveal = (blocks) => {
    for (const block of blocks) {
      observer.unobserve(block);
      waiting.delete(block);
      // Chrome restores the scroll position by an element's classes, so they must be the same after a reload.
      block.toggleAttribute("data-revealed", true);
    }
    for (const block of blocks) fit(block);
  };
  const observer = new IntersectionObserver(
    (entries) => reveal(entries.filter((entry) => entry.isIntersecting).map((entry) => entry.target)),
    { rootMargin: "50% 0px" },
  );
  for (const block of waiting) observer.observe(block);

  window.kvorum.revealAll = () => {
    classList.remove("is-lazy");
    reveal([...waiting]);
  };
  addEventListener("beforeprint", window.kvorum.revealAll);
  // A jump to a heading needs the true height of everything above it.
  /** @param {Event} event */
  const beforeJump = ({ target }) => {
    const link = target instanceof Element ? target.closest("a") : null;
    if (link?.hash && link.pathname === location.pathname) window.kvorum.revealAll();
  };
  addEventListener("click", beforeJump, true);

  if (waiting.size === 0) addEventListener("load", () => fit(document));
})(window.kvorum);
