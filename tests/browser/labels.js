// Finds labels that are hard to read. These functions run inside the page.
export const unreadableLabels = () => {
  const [FONT_PIXELS_MIN, SLACK_PIXELS] = [11, 1];
  const problems = [];
  for (const svg of /** @type {NodeListOf<SVGSVGElement>} */ (document.querySelectorAll(".diagram-svg"))) {
    const frame = svg.viewBox.baseVal;
    const scale = svg.getBoundingClientRect().width / frame.width;
    // A diagram inside a closed fold can't be measured.
    if (!svg.checkVisibility()) continue;
    const report = (text, problem) =>
      problems.push(`"${text.textContent}" ${problem} (${svg.ariaLabel?.slice(0, 50)}...)`);
    // A text's box includes empty space above and below the letters.
    const inkOf = (text) => {
      const { x, y, width, height } = text.getBBox();
      return { x, width, y: y + height * 0.2, height: height * 0.65 };
    };
    const overlap = (a, b, start, size) =>
      Math.min(a[start] + a[size], b[start] + b[size]) - Math.max(a[start], b[start]);
    const isInside = (inner, outer) =>
      overlap(inner, outer, "x", "width") >= inner.width - SLACK_PIXELS &&
      overlap(inner, outer, "y", "height") >= inner.height - SLACK_PIXELS;
    const labels = [...svg.querySelectorAll("text")].filter((text) => text.textContent !== "");
    const inks = labels.map(inkOf);
    for (const [index, text] of labels.entries()) {
      const ink = inks[index];
      const own = /** @type {SVGGraphicsElement | null} */ (text.parentElement?.querySelector("rect, circle"));
      if (!isInside(ink, frame)) report(text, "leaves the panel");
      if (text.parentElement?.matches(".d-box, .d-group, .d-circle") && own && !isInside(ink, own.getBBox()))
        report(text, "leaves its box");
      if (Number.parseFloat(getComputedStyle(text).fontSize) * scale < FONT_PIXELS_MIN) report(text, "is too small");
      for (let other = index + 1; other < labels.length; other += 1)
        if (overlap(ink, inks[other], "x", "width") > 0 && overlap(ink, inks[other], "y", "height") > 0)
          report(text, `overlaps "${labels[other].textContent}"`);
    }
  }
  return problems;
};

// A store's map has moved groups, so its labels are measured on the screen.
export const unreadableStoreLabels = (/** @type {Element | undefined} */ map) => {
  const [FONT_PIXELS_MIN, SLACK_PIXELS] = [11.99, 1];
  const svg = /** @type {SVGSVGElement} */ (map ?? document.querySelector(".os-picture > svg"));
  const labels = [...svg.querySelectorAll("text")].filter((text) => text.textContent?.trim());
  const inks = labels.map((text) => {
    const { left, right, top, height } = text.getBoundingClientRect();
    return { left, right, top: top + height * 0.2, bottom: top + height * 0.85 };
  });
  const pills = [...svg.querySelectorAll(".os-chip")].map((pill) => ({
    pill,
    area: pill.getBoundingClientRect(),
  }));
  const touches = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > SLACK_PIXELS &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > SLACK_PIXELS;
  return labels.flatMap((text, index) => {
    const { left, right, top, bottom } = inks[index];
    const frame = (
      pills.find(({ pill }) => pill.contains(text))?.pill.querySelector("rect") ??
      text.closest("[data-seat]") ??
      svg
    ).getBoundingClientRect();
    const other = inks.findIndex(
      (it, at) => at > index && it.left < right && left < it.right && it.top < bottom && top < it.bottom,
    );
    const cover = pills.find(({ pill, area }) => !pill.contains(text) && touches(area, inks[index]));
    const pixels = Number.parseFloat(getComputedStyle(text).fontSize) * (text.getScreenCTM()?.a ?? 0);
    return [
      (left < frame.left || right > frame.right || top < frame.top || bottom > frame.bottom) && "leaves its box",
      text.closest("[data-seat], .os-partitions") && text.textContent?.includes("…") && "is cut off",
      pixels < FONT_PIXELS_MIN && "is too small",
      cover && `is under "${cover.pill.querySelector("text")?.textContent}"`,
      other >= 0 && `overlaps "${labels[other].textContent}"`,
    ].flatMap((problem) => (problem ? `"${text.textContent}" ${problem}` : []));
  });
};
