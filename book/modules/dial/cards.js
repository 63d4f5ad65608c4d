// Draws a dial's cards, each with its items. Every card has an arrow to each card of the next row.
import { drawn } from "../core/elements.js";
import { arrow, box, chip, chipWidth, label, mark, WIDTH } from "../picture/scene/shapes.js";

const [CARD_HEIGHT, CARD_WIDTH_MAX, ROW_GAP, GAP] = [66, 240, 44, 5];
/** @type {Record<DialCard["items"][number][1], Omit<Chip, "text">>} */
const LOOKS = {
  plain: { tone: "unconfirmed" },
  right: { tone: "current" },
  wrong: { tone: "broken", tag: "(wrong)" },
  lost: { tone: "broken", isStruck: true },
};

/** @param {DialCard} card @param {number} center @param {number} y @param {number} width */
function drawCard({ title, items }, center, y, width) {
  const chips = items.map(([text, state]) => ({ text, ...LOOKS[state] }));
  let x = center - chips.reduce((sum, it) => sum + chipWidth(it) + GAP, -GAP) / 2;
  const isJudged = items.some(([, state]) => state !== "plain");
  return [
    box({ x: center - width / 2, y, width, height: CARD_HEIGHT }, 10, "scene-card"),
    label(center, y + 17, "", title),
    " ",
    ...chips.map((it) => {
      x += chipWidth(it) + GAP;
      return chip(x - GAP - chipWidth(it) / 2, y + 45, it);
    }),
    isJudged
      ? mark(
          center + width / 2 - 3,
          y + 3,
          items.every(([, state]) => state === "right"),
        )
      : "",
  ];
}

/** @param {DialCard[][]} rows */
export function drawCards(rows) {
  const centers = rows.map((row) => row.map((_, at) => ((at + 0.5) * WIDTH) / row.length));
  const shapes = rows.flatMap((row, index) => {
    const y = 1 + index * (CARD_HEIGHT + ROW_GAP);
    return row.flatMap((card, at) => {
      const x = centers[index][at];
      const arrows = (centers[index + 1] ?? []).flatMap((to) =>
        arrow([x, y + CARD_HEIGHT + 3], [(x + 2 * to) / 3, y + CARD_HEIGHT + ROW_GAP - 3], "work", "is-request"),
      );
      return [...arrows, ...drawCard(card, x, y, Math.min(CARD_WIDTH_MAX, WIDTH / row.length - GAP))];
    });
  });
  const held = (/** @type {DialCard} */ { items }) => items.filter((it) => it[1] !== "lost").map((it) => it[0]);
  const description = rows.flat().map((it) => `${it.title}: ${held(it).join(", ")}.`);
  const viewBox = `0 0 ${WIDTH} ${rows.length * (CARD_HEIGHT + ROW_GAP) - ROW_GAP + 6}`;
  return drawn("svg", { viewBox, role: "img", "aria-label": description.join(" ") }, ...shapes);
}
