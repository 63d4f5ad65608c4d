// A question about the candidate's own design: its options, and the run that shows the answer.

import { element } from "../../core/elements.js";
import { queue } from "../../core/turns.js";
import { parts } from "../../study/parts.js";
import { mountWhiteboard } from "./board.js";

const DRAFT = "choice";
/** @param {number} at */
const letterOf = (at) => String.fromCharCode("A".charCodeAt(0) + at);

/**
 * Returns a group of radio buttons, each with its label.
 * @type {(name: string, options: string[]) => InterviewRadios}
 */
export const createRadios = (name, options) => {
  const inputs = options.map(() => element("input", { type: "radio", name }));
  return {
    labels: options.map((text, at) => element("label", { className: "iv-option" }, inputs[at], text)),
    chosen: () => inputs.findIndex(({ checked }) => checked),
    choose(chosen) {
      for (const [at, input] of inputs.entries()) input.checked = at === chosen;
    },
  };
};

/**
 * `answer` returns the chosen option as the start of a message, or an empty text.
 * @param {InterviewRoom} room @param {() => unknown} submit
 */
export const createChoices = (room, submit) => {
  const box = element("div", { className: "iv-board-question", tabIndex: -1 });
  const rate = element("input", { type: "text", autocomplete: "off", placeholder: "For example, 50k" });
  /** @type {InterviewBoardQuestion | undefined} */
  let shown;
  let radios = createRadios("iv-choice", []);
  const chosen = () => radios.chosen();
  const save = () => room.drafts.set(DRAFT, { question: shown?.question, at: chosen(), rate: rate.value });
  box.oninput = save;
  /** @param {{ question?: string, at: number, rate: string } | undefined} stored */
  const fill = (stored) => {
    const draft = stored?.question === shown?.question ? stored : undefined;
    rate.value = draft?.rate ?? "";
    radios.choose(draft?.at);
  };
  room.drafts.watch(DRAFT, (stored) => stored?.question === shown?.question && fill(stored), room.signal);
  rate.onkeydown = ({ key }) => key !== "Enter" || void submit();

  return {
    box,
    answer() {
      if (!shown || chosen() < 0) return "";
      const choice = `${letterOf(chosen())}. ${shown.options[chosen()].text}`;
      if (!shown.wants_rate) return `${choice}. `;
      if (/\d/.test(rate.value)) return `${choice}, at ${rate.value.trim()}. `;
      rate.focus();
      throw new Error("Also enter a rate, as a number.");
    },
    show(question) {
      if (question?.question === shown?.question) return;
      shown = question;
      if (!question) return box.remove();
      const { options, given, wants_rate } = question;
      const texts = options.map(({ text }) => text);
      radios = createRadios("iv-choice", texts);
      fill(room.drafts.get(DRAFT));
      box.replaceChildren(
        given.length > 0 ? parts.aside(given.join(" ")) : "",
        element("fieldset", {}, element("legend", {}, "Choose one"), ...radios.labels),
        wants_rate ? element("label", {}, "Requests per second", rate) : "",
      );
    },
  };
};

/**
 * The returned function shows a run, or without one closes the last.
 * @type {(parent: HTMLElement, signal: AbortSignal) => (run?: QuestionRun) => Promise<unknown>}
 */
export const createQuestionRun = (parent, signal) => {
  const inTurn = queue();
  /** @type {Whiteboard | undefined} */
  let board;
  const stop = () => {
    board?.destroy();
    board = undefined;
  };
  signal.addEventListener("abort", () => inTurn(async () => stop()));
  return (run) =>
    inTurn(async () => {
      stop();
      if (!run) return;
      const { design, claim, steps } = run;
      const isStill = matchMedia("(prefers-reduced-motion: reduce)").matches;
      board = await mountWhiteboard({
        parent,
        text: design,
        readOnly: true,
        results: steps.length === 0,
        offer: { failures: false, workload: false },
        onVerdict: () => isStill || board?.replayRun(),
      });
      const played = run.store_script ? { script: run.store_script } : { steps: run.store_steps ?? steps };
      const why = run.store_script ? (steps.at(-1)?.caption ?? "") : "";
      // The run may use other settings or faults than the candidate's checks, and it can follow a right answer.
      const title = "Example for the question";
      if (steps.length > 0) await board.play({ claim, held: false, why, title, ...played });
      // A store with parts opens by itself, which would hide the load run.
      else board.openStore(undefined);
    });
};
