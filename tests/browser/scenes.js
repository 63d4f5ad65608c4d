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
  for (const seat of svg.querySelectorAll("[data-seat]:has(.is-down):has(.scene-name)"))
    if (!/down/.test(seat.textContent ?? "") && !svg.querySelector(".scene-key, .scene-lens .scene-fill"))
      faults.push(`${seat.getAttribute("data-seat")} is down, and doesn't say so`);
  return faults;
}

/** Returns what a picture and its caption disagree about. It runs in the page. @param {Element} side */
export function findUntruths(side, script = "") {
  const caption = side.querySelector(".scene-caption, .dial-caption .is-shown")?.textContent ?? "";
  const seats = new Map([...side.querySelectorAll("[data-seat]")].map((it) => [it.getAttribute("data-seat"), it]));
  const labels = [...side.querySelectorAll("svg text")].map((it) => it.textContent).join("|");
  const client = [...side.querySelectorAll(".scene-client")].map((it) => it.textContent).join("|");
  // A can be an article, and N, R and W are the sizes of quorums.
  const named = caption.match(/\b(?![ANRW])[A-Z]\b/g) ?? [];
  const faults = named
    .filter((it) => ![...seats.keys()].join(", ").split(", ").includes(it))
    .map((it) => `${it} isn't drawn`);
  if (
    /\bread (used|got)/.test(labels) &&
    !/get|nothing|old|siblings/.test(client) &&
    /put|delete|add/.test(client) &&
    !client.includes("|")
  )
    faults.push("an earlier read is marked beside a write");
  if (/(read used|write waited|write got)/.test(labels) && client.trim() === "Client")
    faults.push("an earlier request is marked");
  const chips = [...side.querySelectorAll("[data-seat] .scene-chip")].map((it) => it.textContent.trim());
  if (/stale/.test(caption) && !side.querySelector(".scene-key") && chips.every((it) => it === "nothing"))
    faults.push("stale keys are drawn as no data");
  const read = side.querySelector(".scene-client .scene-result.is-broken")?.textContent?.match(/^get: (\w+)$/)?.[1];
  const current = [...side.querySelectorAll(".scene-chip.is-current:not(.is-struck)")].map((it) =>
    it.textContent.trim(),
  );
  // A value that has outlived its purpose is still the current one.
  const isOverdue = /never expires/.test(caption);
  if (
    read &&
    !isOverdue &&
    current.length > 0 &&
    current.every((it) => it.replace(/.* = /, "") === read) &&
    !caption.includes(read)
  )
    faults.push("a read of the current value is marked as wrong");
  if (/: ok$/.test(side.querySelector(".scene-client .scene-result.is-broken")?.textContent ?? ""))
    faults.push("a success is marked as a failure");
  const clients = [...side.querySelectorAll(".scene-client")].map((it) => {
    const [name, request = ""] = [...it.querySelectorAll("text")].map((it) => it.textContent);
    return { name, request, isCrossed: !!it.querySelector(".scene-mark.is-broken") };
  });
  for (const { name, request, isCrossed } of clients.filter((it) => it.request && !it.name.startsWith("Client"))) {
    const isRead = !/put|add|delete|timeout|error|conflict|ok/.test(request);
    if (isRead && isCrossed && !caption.toLowerCase().includes(name.toLowerCase()))
      faults.push(`${name}'s earlier read is marked as wrong`);
  }
  if (/\b(A client|Clients) (reads?|writes?|deletes?|keep|add|overwrite)\b/.test(caption) && !/Client/.test(client))
    faults.push("the caption's client isn't drawn");
  if (/It should get|value is back|edit is lost|never expires/.test(caption) && !clients.some((it) => it.isCrossed))
    faults.push("the failure has no cross");
  if (/ wal=off/.test(script) && /\(log\)|(^|\|)log( only)?($|\|)/.test(labels))
    faults.push("a store without a log has one");
  const valuesOf = (seat) => [...(seat?.querySelectorAll(".scene-chip") ?? [])].map((it) => it.textContent).join();
  for (const [, name, value] of caption.matchAll(/\b([A-Z]) (?:still |now )?has (milk|eggs|tea)\b/g))
    if (!(valuesOf(seats.get(name)) || labels).includes(value)) faults.push(`${name} is drawn without ${value}`);
  // The replicas are the lowest row of seats.
  const heightOf = (seat) => Number(seat.querySelector(".scene-card")?.getAttribute("y"));
  const row = [...seats.values()].filter((seat, _, all) => all.every((it) => heightOf(it) <= heightOf(seat)));
  if (row.some(valuesOf) && !row.every(valuesOf)) faults.push("a replica's value is left out");
  const copies = Number(labels.match(/of the (\d+) copies/)?.[1]);
  if (copies > chips.filter((it) => it !== "nothing").length) faults.push("an empty replica counts as a copy");
  // With one copy of each key, the node with the most keys must have the arc that its bar suggests.
  const [arc, ring] = ["path", "circle"].map((it) => side.querySelector(`${it}.scene-arc`));
  const times = Number(labels.match(/has ([\d.]+)× the average of the keys/)?.[1]);
  if (arc instanceof SVGPathElement && ring instanceof SVGCircleElement && !labels.includes("copies of others"))
    if (Math.abs((seats.size * arc.getTotalLength()) / ring.getTotalLength() - times) > 0.2 * times)
      faults.push("a bar doesn't match its node's arcs");
  const hasKeptCopy = [...seats.values()].some(
    (it) => it.querySelector(".is-down") && it.querySelector(".scene-chip.is-current"),
  );
  if (hasKeptCopy && /(is|are) (left|lost)/.test(labels)) faults.push("an unreachable copy is called lost");
  for (const [, name] of caption.matchAll(/waits for ([A-Z])\./g))
    if (/put .*ok/.test(client) && seats.get(name)?.querySelector(".scene-chip.is-old"))
      faults.push(`${name} counted, but lacks the write`);
  return faults.map((it) => `${it}: ${caption}`);
}

/** Returns what a text says about a picture that the picture doesn't show. It runs in the page. @param {string} text @param {Element} picture */
export function findUnshown(text, picture) {
  const COLORS = { green: "held", amber: "mended", red: "wrong", blue: "accent", purple: "client" };
  const styles = [...picture.querySelectorAll("*")].map((it) => getComputedStyle(it));
  const used = new Set(styles.flatMap((it) => [it.fill, it.stroke, it.borderTopColor]));
  const faults = Object.entries(COLORS).flatMap(([word, name]) => {
    const sample = document.body.appendChild(document.createElement("i"));
    sample.style.color = `var(--kv-${name})`;
    const isUsed = used.has(getComputedStyle(sample).color);
    sample.remove();
    return new RegExp(`\\b${word}\\b`).test(text) && !isUsed ? `nothing is ${word}` : [];
  });
  const chips = [...picture.querySelectorAll("[data-seat] .scene-chip:not(.is-gone)")];
  if (
    /\b(is stored|stores|holds)\b/.test(text) &&
    chips.length > 1 &&
    chips.every((it) => it.textContent?.trim() === "nothing")
  )
    faults.push("no node has a value");
  return faults.map((it) => `${it}: ${text}`);
}

/** Returns seeded random indexes. */
export function randomIndexes(seed) {
  let state = seed;
  return (count) => {
    state = (state * 48271) % 2147483647;
    return state % count;
  };
}
