/**
 * Scrolls as little as possible to show everything from `first` to `last`. If that doesn't fit, the start of `first` is
 * given up, but never the start of `essential`. The scroll margins of `first` keep them clear of the page's bars.
 * @param {Element} first @param {Element} last @param {Element} essential
 */
export function scrollIntoViewTogether(first, last, essential) {
  const { scrollMarginTop, scrollMarginBottom } = getComputedStyle(first);
  const above = (/** @type {Element} */ it) => it.getBoundingClientRect().top - Number.parseFloat(scrollMarginTop);
  const below = last.getBoundingClientRect().bottom + Number.parseFloat(scrollMarginBottom) - innerHeight;
  const top = Math.min(above(essential), Math.max(below, Math.min(above(first), 0)));
  const isCalm = matchMedia("(prefers-reduced-motion: reduce)").matches;
  if (top !== 0) scrollBy({ top, behavior: isCalm ? "instant" : "smooth" });
}
