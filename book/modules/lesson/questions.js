// The form and the feedback of a quiz question, for lessons and for the review page. The Rust code does all grading.

import { call } from "../core/call.js";
import { hasEngine } from "../core/capabilities.js";
import { button, div, element, fold, listItems, prose } from "../core/elements.js";
import { progress } from "../core/progress.js";
import { hadThat } from "./had-that.js";
import { isHintUsed, setHintUsed } from "./used-hints.js";

/** @param {string} className @param {string} text */
const paragraph = (className, text) => element("p", { className }, ...prose(text));
/** @param {string} className @param {string} title @param {string} text */
const titled = (className, title, text) => element("p", { className }, element("strong", {}, title), ...prose(text));
/** Returns a text of the question bank as the page displays it. @param {string} text */
const displayed = (text) => text.replaceAll("`", "");

/** Draws a row such as `[n1: milk] -x- [n2: down]`, with boxes, cut links, arrows and labels. @param {string} row */
const pictureRow = (row) => {
  const parts = row.split(/\[(.*?)\]/).map((part, at) => {
    const text = displayed(part).trim();
    if (at % 2 === 1) {
      const [, name, state = ""] = text.match(/^(.*?)(?:: (.*)|:)?$/) ?? [];
      const className = /^down\b/.test(state) ? "box is-down" : "box";
      return element("span", { className }, element("b", {}, name), " ", state);
    }
    if (text === "-x-") return element("span", { className: "cut", role: "img", ariaLabel: "is cut off from" }, "✕");
    if (text === "->") return element("span", { role: "img", ariaLabel: "to" }, "→");
    const [, label] = text.match(/^-(.*)-$/) ?? [];
    return text && element("span", { className: label === undefined ? "" : "wire" }, label ?? text);
  });
  return div("stem-picture", ...parts);
};

/** Lays out a question's stem, with its picture and its steps. @type {(stem: string) => HTMLElement[]} */
export const stemParts = (stem) => {
  // A no-break space keeps a formula such as "R = 2" on one line.
  const lines = stem.replace(/\b([NRW]) = /g, "$1\u00a0=\u00a0").split("\n");
  const last = lines.pop() ?? "";
  const [, setting, asked] = last.match(/^(.*\. )([A-Z][^.]*\?.*|Put [^.]*\.)$/) ?? [];
  // An odd number of backticks means that the question starts inside code.
  const isSplit = asked && asked.split("`").length % 2 === 1;
  const steps = element("ol", { className: "setting" });
  const parts = [...lines, ...(isSplit ? [setting] : [])].map((line) => {
    if (!line.startsWith("- ")) return line.endsWith("]") ? pictureRow(line) : paragraph("setting", line);
    steps.append(element("li", {}, ...prose(line.slice(2))));
    return steps;
  });
  return [...new Set(parts), paragraph("", isSplit ? asked : last)];
};

let formCount = 0;

/** @param {QuestionParts} question @returns {AnswerInputs} */
const typedInputs = ({ kind, accepts }) => {
  const field =
    kind === "short"
      ? element("textarea", { rows: 3 })
      : element("input", { type: "text", autocomplete: "off", autocapitalize: "off", spellcheck: false });
  return {
    box: element("label", { className: "typed" }, element("span", {}, `Type ${accepts}`), field),
    missing: `Type ${accepts} first.`,
    read: () => field.value,
    write(line) {
      field.value = line;
    },
  };
};

/**
 * An ordering question uses checkboxes too. The learner selects the items in order, so nothing has to be dragged.
 * @param {QuestionParts} question @returns {AnswerInputs}
 */
const optionInputs = ({ kind, options }) => {
  formCount += 1;
  const type = kind === "multiple" || kind === "ordering" ? "checkbox" : "radio";
  const inputs = options.map((_, at) => element("input", { type, name: `question-${formCount}`, value: `${at + 1}` }));
  const ranks = options.map(() => element("b", { className: "rank" }));
  const texts = options.map((option) => element("span", {}, ...option));
  const labels = inputs.map((input, at) =>
    element("label", {}, input, kind === "ordering" ? ranks[at] : "", texts[at]),
  );
  /** The selected inputs, in the order of selection. @type {HTMLInputElement[]} */
  let selected = [];
  const update = () => {
    selected = [...new Set([...selected, ...inputs])].filter((input) => input.checked);
    for (const [at, input] of inputs.entries()) ranks[at].textContent = `${selected.indexOf(input) + 1 || ""}`;
  };
  const list = element("ol", { className: `options ${kind}`, onchange: update });
  list.append(...listItems(labels));
  const [guide, missing] = {
    multiple: [`Select all that apply. There are ${inputs.length} options.`, "Choose at least one answer first."],
    ordering: [
      `Select all ${inputs.length} items in order. Select one again to undo.`,
      "Select all the items in order first.",
    ],
  }[kind] ?? ["", "Choose an answer first."];
  return {
    box: element("div", {}, guide && element("p", { className: "guide" }, guide), list),
    missing,
    read: () =>
      kind === "ordering" && selected.length < inputs.length ? "" : selected.map((input) => input.value).join(" "),
    write(line) {
      selected = line.split(" ").flatMap((position) => inputs[Number(position) - 1] ?? []);
      for (const input of inputs) input.checked = selected.includes(input);
      update();
    },
    reveal(verdict) {
      const keyed = keyItems({ kind, options: texts.map((text) => text.textContent) }, verdict.key);
      for (const [at, input] of inputs.entries()) {
        const place = keyed.indexOf(texts[at].textContent);
        const isRight = kind === "ordering" ? place === selected.indexOf(input) : place >= 0;
        const isMissed = isRight && kind === "multiple" && !input.checked && verdict.line !== "";
        labels[at].className = isMissed ? "is-missed" : isRight ? "is-right" : input.checked ? "is-wrong" : "";
      }
    },
  };
};

/**
 * Splits a verdict's key into options. An option can contain the separator, as in "R + W > N", so this looks for the
 * options in the key instead of splitting the text.
 * @param {{kind: string, options: string[]}} question @param {string} key
 */
const keyItems = ({ kind, options }, key) => {
  const separator = { multiple: " | ", ordering: " > " }[kind] ?? "\n";
  /** @param {string} option */
  const place = (option) => (separator + displayed(key) + separator).indexOf(separator + displayed(option) + separator);
  return options.filter((option) => place(option) >= 0).sort((one, other) => place(one) - place(other));
};

/** @param {{kind: string, options: string[]}} question @param {string} key */
const keyOf = (question, key) => {
  const items = keyItems(question, key).map((item) => element("li", {}, ...prose(item)));
  if (items.length < 2) return titled("key", "Answer: ", key);
  const list = element(question.kind === "ordering" ? "ol" : "ul", {}, ...items);
  return div("key", element("strong", {}, "Answer: "), list);
};

/**
 * Returns the notes that make the feedback's point: those on the mistakes, or else the only one. Without any, the
 * explanation makes it. An ordering's notes only compare positions, which its key already shows.
 * @param {string} kind @param {Verdict} verdict
 */
const mainNotes = (kind, { notes }) =>
  kind === "ordering" ? [] : notes.filter((it) => !it.right || notes.length === 1);

/**
 * Gives the verdict and one reason, and folds the rest. `regrade` handles the button "Count as correct". `isKeyMarked`
 * says that the choices are on the screen, and show the answer.
 * @type {(question: { kind: string; options: string[]; isKeyMarked?: boolean }, verdict: Verdict, regrade: () =>
 * Promise<void>) => HTMLElement}
 */
export const feedback = (question, verdict, regrade) => {
  const counted = question.kind === "short" ? "key points" : question.kind === "ordering" ? "positions" : "checkboxes";
  const partial =
    verdict.partial && !verdict.is_regraded
      ? ` (${verdict.partial.hit} of ${verdict.partial.of} ${counted} right)`
      : "";
  const right = verdict.by_magnitude ? "✓ Correct order of magnitude" : "✓ Correct";
  const isUnanswered = verdict.line === "";
  const heading = isUnanswered
    ? element("p", { className: "verdict" }, "Here is the answer")
    : element(
        "p",
        { className: verdict.right ? "verdict is-right" : "verdict is-wrong" },
        (verdict.is_regraded ? "✓ Counted as correct" : verdict.right ? right : "✗ Not quite") + partial,
      );
  if (!verdict.right && !isUnanswered && verdict.attempt && question.kind !== "short")
    heading.append(" ", hadThat(verdict.attempt, regrade));
  const keyed = keyItems(question, verdict.key).map(displayed);
  const hasParts = question.kind === "multiple" || question.kind === "short";
  const notes = mainNotes(question.kind, verdict).map(({ about, right, text }) => {
    const mark = right ? "✓" : question.kind === "short" || keyed.includes(displayed(about)) ? "Missed:" : "✗";
    const subject = [`${mark} `, element("strong", {}, ...prose(about.replace(/\.$/, ""))), ": "];
    return element("p", { className: "feedback" }, ...(hasParts ? subject : []), ...prose(text));
  });
  const explanation = paragraph("explanation", verdict.explanation);
  const misconceptions = (verdict.misconceptions ?? []).map(({ name, truth }) =>
    titled("misconception", "Common misconception: ", `“${name}” ${truth}`),
  );
  return div(
    "verdict-box",
    heading,
    // A note is about the learner's answer, and says "That is…", so it can't follow the right one.
    ...notes,
    // The learner has already seen the points of a short answer, unless they gave up.
    question.isKeyMarked || (question.kind === "short" && !isUnanswered) ? "" : keyOf(question, verdict.key),
    verdict.way ? titled("", "Calculation: ", verdict.way) : "",
    notes.length > 0 ? "" : explanation,
    fold(
      "More about this",
      notes.length > 0 ? explanation : "",
      ...misconceptions,
      titled("interview", "In an interview, say: ", verdict.interview),
      paragraph("source", `Source: ${verdict.source}`),
    ),
  );
};

/** @param {QuestionParts} question @param {AnswerHandlers} handlers */
export const answerForm = (question, handlers) => {
  const shownAt = performance.now();
  const inputs = question.options.length > 0 ? optionInputs(question) : typedInputs(question);
  const texts = question.options.map((option) => element("span", {}, ...option.map(copyOf)).textContent);
  let hints = Number(!!handlers.hint && isHintUsed(question.id));
  const fields = element("fieldset", { ariaLabel: "Your answer" }, inputs.box);
  const hinted = element("div", { ariaLive: "polite" });
  const outcome = element("div", { className: "outcome", tabIndex: -1 });
  const refusal = element("div", { className: "refusal", role: "alert" });
  const check = element("button", { type: "submit" }, "Check");
  const bar = div("question-bar", check);
  const form = element("form", {}, fields, hinted, outcome, div("actions", refusal, bar));

  // Only one request runs at a time. The buttons stay enabled, so that they keep the keyboard focus.
  /** @param {() => Promise<unknown>} work */
  const attempt = async (work) => {
    if (form.ariaBusy === "true") return;
    form.ariaBusy = "true";
    refusal.replaceChildren();
    try {
      await work();
    } catch (error) {
      refusal.replaceChildren(
        paragraph(
          "refused",
          error.message.replace(/^./, (first) => first.toUpperCase()),
        ),
      );
      refusal.scrollIntoView({ block: "nearest" });
    }
    form.ariaBusy = "false";
  };

  const { hint } = handlers;
  if (hint) {
    const showHint = async () => {
      hinted.replaceChildren(element("p", { className: "hint" }, ...(await hint())));
      offer.ariaDisabled = "true";
    };
    const takeHint = async () => {
      if (hinted.hasChildNodes()) return;
      await showHint();
      hints = 1;
      setHintUsed(question.id, true);
      hinted.scrollIntoView({ block: "nearest" });
    };
    const offer = button("Hint", () => attempt(takeHint), { name: "hint" });
    bar.append(offer);
    // If this fails, the button is still there, and reports the problem.
    if (hints > 0) showHint().catch(() => {});
  }

  /** The learner decides which points a short answer made. @param {Verdict} verdict */
  const askForPoints = (verdict) => {
    const boxes = verdict.notes.map((note) => element("input", { type: "checkbox", checked: note.right }));
    const points = verdict.notes.map(({ about }, at) =>
      element("li", {}, element("label", {}, boxes[at], element("span", {}, ...prose(about)))),
    );
    outcome.replaceChildren(
      div(
        "points",
        titled("key", "Model answer: ", `“${verdict.interview}”`),
        paragraph("guide", "Select the points that your answer made."),
        element("ol", { className: "options" }, ...points),
      ),
    );
    bar.replaceChildren(element("button", { type: "submit" }, "Confirm these points"));
    submit = async () => {
      const had = boxes.flatMap((box, at) => (box.checked ? [at + 1] : []));
      show(
        /** @type {Verdict} */ ({
          ...verdict,
          ...(await handlers.mark({ attempt: verdict.attempt, had })),
          line: verdict.line,
        }),
        true,
      );
    };
  };

  /** @param {Verdict} verdict @param {boolean} isNew */
  const show = (verdict, isNew) => {
    fields.disabled = true;
    hinted.remove();
    inputs.write(verdict.line);
    submit = async () => {};
    if (verdict.is_proposed) askForPoints(verdict);
    else if (!handlers.isWithheld) {
      const regrade = async () => {
        await handlers.mark({ attempt: verdict.attempt });
        show({ ...verdict, right: true, is_regraded: true }, true);
      };
      inputs.reveal?.(verdict);
      const isKeyMarked = question.kind !== "ordering" && !!fields.querySelector(".is-right, .is-missed");
      outcome.replaceChildren(feedback({ kind: question.kind, options: texts, isKeyMarked }, verdict, regrade));
    }
    if (isNew) outcome.focus({ preventScroll: true });
    handlers.answered(verdict, isNew);
  };

  let submit = async () => {
    const line = inputs.read();
    if (line.trim() === "") {
      fields.scrollIntoView({ block: "nearest" });
      throw new Error(inputs.missing);
    }
    const elapsed_ms = Math.round(performance.now() - shownAt);
    const verdict = await handlers.answer({ answer: line, hints, elapsed_ms });
    setHintUsed(question.id, false);
    show({ ...verdict, line }, true);
  };
  form.onsubmit = (event) => {
    event.preventDefault();
    attempt(submit);
  };
  form.onkeydown = (event) => {
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) form.requestSubmit();
  };
  return { form, bar, outcome, attempt, restore: (verdict) => show(verdict, false) };
};

/** @param {Node | string} child */
const copyOf = (child) => (typeof child === "string" ? child : child.cloneNode(true));

const VERDICT_TOP_FRACTION = 0.35;

/** Turns a question that the book's builder rendered into a form. @param {HTMLElement} section */
const lessonQuestion = (section) => {
  const { id = "", kind = "", accepts = "", hint = "", script = "" } = section.dataset;
  const stem = /** @type {HTMLElement} */ (section.querySelector(".stem"));
  for (const code of stem.querySelectorAll("code")) code.replaceWith(`\`${code.textContent}\``);
  stem.replaceChildren(...stemParts(stem.textContent));
  const player = element("a", { href: `play.html#${new URLSearchParams({ script })}` }, "Watch this run in the player");
  const where = section.querySelector(".answer .where") ?? "";
  const options = [...section.querySelectorAll(".options > li")].map((item) => [...item.childNodes]);
  for (const part of section.querySelectorAll(".answer, .options")) part.remove();
  let isTouched = false;
  section.addEventListener("input", () => {
    isTouched = true;
  });
  const ask = () => {
    const { form, bar, outcome, restore } = answerForm(
      { id, kind, accepts, options },
      {
        hint: async () => prose(hint),
        answer: (sent) => call("answer", { id, ...sent }),
        mark: (sent) => call("mark", { id, ...sent }),
        answered(verdict, isNew) {
          if (verdict.is_proposed) return;
          outcome.append(where, script ? element("p", {}, player) : "");
          bar.replaceChildren(
            button("Answer again", again),
            element("span", { className: "kv-aside" }, progress.kept()),
          );
          // The verdict goes to the upper half of the screen, which leaves the choices above it and the reason below.
          if (isNew) scrollBy(0, Math.max(0, outcome.getBoundingClientRect().top - innerHeight * VERDICT_TOP_FRACTION));
        },
      },
    );
    section.querySelector("form")?.remove();
    section.append(form);
    return restore;
  };
  const again = () => {
    ask();
    /** @type {HTMLElement} */ (section.querySelector("input, textarea")).focus();
  };
  const restore = ask();
  return { id, restore: (/** @type {Verdict} */ verdict) => isTouched || restore(verdict) };
};

/** @param {ReturnType<typeof lessonQuestion>[]} questions */
const restoreAll = async (questions) => {
  const ids = questions.map(({ id }) => id);
  // The static site downloads the question bank only if there is an answer to restore.
  if (ids.length === 0 || !(await progress.mayHave((all) => all.some(({ item }) => ids.includes(item))))) return;
  const { questions: saved = {} } = await call("recall", { labs: [], questions: ids });
  for (const { id, restore } of questions) if (saved[id]) restore(saved[id]);
};

export function startQuestions() {
  const sections = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".quiz .question"));
  // If restoring fails, the questions stay unanswered, and checking an answer reports the problem.
  if (hasEngine) restoreAll([...sections].map(lessonQuestion)).catch(() => {});
}
