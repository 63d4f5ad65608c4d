// Renders the result of a check, of a program or of a replay.
import { button, element, fold, listItems, prose } from "../../core/elements.js";

/** @type {(text: string, isRight: boolean) => HTMLElement} */
const verdict = (text, isRight) =>
  // A compiler's message has several lines.
  element(text.includes("\n") ? "pre" : "p", { className: `verdict ${isRight ? "is-right" : "is-wrong"}` }, text);

/** @param {{ title: string, text: string }[]} notes */
const notesOf = (notes) =>
  notes.map(({ title, text }) => element("p", {}, element("strong", {}, title), " ", ...prose(text)));

/**
 * Groups a report's lines. Indented lines are preformatted, and the others are prose.
 * @param {string[]} lines
 */
const detailsOf = (lines) => {
  /** @type {{ tag: "pre" | "p", text: string }[]} */
  const blocks = [];
  for (const line of lines) {
    const tag = line === "" || line.startsWith(" ") ? "pre" : "p";
    const previous = blocks.at(-1);
    if (previous?.tag === tag) previous.text += `\n${line}`;
    else blocks.push({ tag, text: line });
  }
  return blocks
    .map(({ tag, text }) => ({ tag, text: text.replace(/^\n+|\s+$/g, "") }))
    .filter(({ text }) => text)
    .map(({ tag, text }) => element(tag, {}, ...(tag === "p" ? prose(text) : [text])));
};

// The engine draws the diagram, and escapes all text in it.
/** @type {(svg: string) => HTMLElement} */
export const pictureOf = (svg) => element("figure", { className: "picture", innerHTML: svg });

const failure = ({ headline, test, passed_count, details, picture }) => [
  verdict(headline, false),
  ...(test ? [element("p", { className: "note" }, `Check ${passed_count + 1} failed: ${test}`)] : []),
  ...detailsOf(details),
  ...(picture ? [pictureOf(picture)] : []),
];

const describeCheck = ({ name, cases }) => (cases > 1 ? `${name} (${cases} cases)` : name);

/** @param {string[]} lines */
const outputOf = (lines) =>
  lines.length > 0
    ? [Object.assign(fold("Your code printed", element("pre", {}, lines.join("\n"))), { open: true })]
    : [];

/** Returns each level's time, and the link to a round's follow-ups. @param {LevelsState} levels */
export const endingOf = ({ summary, follow_ups_href: href }) => [
  ...(summary?.length ? [element("ul", {}, ...listItems(summary))] : []),
  ...(href ? [element("p", {}, element("a", { href, className: "kv-button" }, "Answer two follow-ups aloud"))] : []),
];

const pass = ({ headline, held, beyond, follow_ups = [], levels, output = [] }) => [
  verdict(headline, true),
  ...outputOf(output),
  fold(`${held.length} checks passed`, element("ul", {}, ...listItems(held.map(describeCheck)))),
  ...(levels ? endingOf(levels) : []),
  // A round's notes would give away the answers to its follow-ups.
  ...(levels?.follow_ups_href ? [fold("Notes on the solution", ...notesOf(beyond))] : notesOf(beyond)),
  ...follow_ups.flatMap(({ title, text }) => [
    element("p", {}, element("strong", {}, "Follow-up question:"), " ", ...prose(title)),
    fold("Answer aloud, and then compare", element("p", {}, ...prose(text))),
  ]),
];

const levelPassed = ({ headline, unlocked }) => [
  verdict(headline, true),
  element("p", {}, "The task now shows ", element("strong", {}, unlocked), ". Extend your code to pass it."),
];

// Asks for the root cause until the learner picks the right one.
const rootCause = ({ causes, bug, beyond }) => {
  const reply = element("div", {});
  const choices = causes.map(({ text, but }) => {
    const choose = () => {
      choice.classList.add(but ? "is-wrong" : "is-right");
      const lead = element("strong", {}, but ? "No." : "Yes.");
      reply.replaceChildren(element("p", {}, lead, " ", ...prose(but ?? bug)), ...(but ? [] : notesOf(beyond)));
      reply.scrollIntoView({ block: "nearest" });
    };
    const choice = button("", choose);
    choice.append(...prose(text));
    return choice;
  });
  const legend = element("legend", {}, "What is wrong with this cluster?");
  return [element("fieldset", { className: "causes" }, legend, ...choices), reply];
};

const hunt = (told) => [
  verdict(told.headline, told.passed),
  ...told.failed.map(({ line, source, expected, result }) =>
    element("pre", {}, `line ${line}: ${source}${expected ? ` -> ${expected}` : ""}\n  ${result}`),
  ),
  element("p", {}, ...prose(told.advice)),
  Object.assign(fold("Last events", element("pre", {}, told.events.trimEnd())), { open: !told.passed }),
  ...(told.causes ? rootCause(told) : []),
];

const program = ({ printed, more, failure, advice, how_to_test }) => [
  ...(how_to_test
    ? [element("p", {}, `Your file printed nothing. ${how_to_test.text}`), element("pre", {}, how_to_test.code)]
    : [element("pre", {}, printed || "The program printed nothing.")]),
  ...(more > 0 ? [element("p", {}, `... and ${more} more bytes`)] : []),
  ...(failure ? [verdict(failure, false)] : []),
  ...(advice ? [element("p", {}, ...prose(advice))] : []),
];

/** A failed check comes first, and its story plays only on request. @param {CodeReplay} told */
const replay = (told) => {
  const { failed_check, headline, details, remark, conclusion, scenes } = told;
  const ending = told.replay.at(-1)?.caption ?? "";
  const label = failed_check ? "Play the replay" : "Play it again";
  const play = button(label, async () => (await import("./replay/main.js")).play(told));
  const last = scenes.steps.length > 0 ? [element("p", {}, conclusion), play] : [];
  if (failed_check) return [...failure({ ...failed_check, picture: "" }), ...last];
  if (told.ends_well) return [verdict(conclusion, true), element("p", {}, ending), play];
  return [
    verdict(headline ?? ending, false),
    ...detailsOf(details),
    ...(remark && !headline ? [element("p", {}, ...prose(remark))] : []),
    ...last,
  ];
};

/** @type {(told: any) => HTMLElement[]} */
export const describeResult = (told) => {
  if ("replay" in told) return replay(told);
  if ("printed" in told) return program(told);
  if ("unlocked" in told) return levelPassed(told);
  if ("events" in told) return hunt(told);
  return told.passed ? pass(told) : failure(told);
};
