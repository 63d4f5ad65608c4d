// What the tests of the scenes share.

export const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true };

/** Returns what makes a scene hard to read. It runs in the page. @param {Element} scene */
export function findFaults(scene) {
  const [LABELS_MAX, TEXT_PIXELS_MIN] = [20, 13];
  const svg = /** @type {SVGSVGElement} */ (scene.querySelector("svg"));
  const [scale, frame] = [svg.getScreenCTM()?.a ?? 0, svg.getBoundingClientRect()];
  const labels = [...svg.querySelectorAll("text")].map((it) => {
    const { left, right, top, bottom } = it.getBoundingClientRect();
    // A line's box is taller than its letters.
    const spare = 0.14 * (bottom - top);
    const pixels = Number.parseFloat(getComputedStyle(it).fontSize) * scale;
    const card = it.closest("[data-seat], .scene-client")?.querySelector("rect")?.getBoundingClientRect() ?? frame;
    return { text: it.textContent ?? "", left, right, top: top + spare, bottom: bottom - spare, pixels, card };
  });
  const faults = labels.length > LABELS_MAX ? [`${labels.length} labels`] : [];
  for (const [at, a] of labels.entries()) {
    if (a.pixels < TEXT_PIXELS_MIN - 0.01) faults.push(`${a.text} has ${a.pixels} px`);
    if (/undefined|null|NaN/.test(a.text)) faults.push(`${a.text} has no value`);
    if (a.left < a.card.left || a.right > a.card.right || a.top < a.card.top || a.bottom > a.card.bottom)
      faults.push(`${a.text} is clipped`);
    for (const b of labels.slice(at + 1))
      if (a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)
        faults.push(`${a.text} overlaps ${b.text}`);
  }
  return faults;
}

/** Returns seeded random indexes. */
export function randomIndexes(seed) {
  let state = seed;
  return (count) => {
    state = (state * 48271) % 2147483647;
    return state % count;
  };
}
