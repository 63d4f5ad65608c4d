// The field in which the candidate answers, or asks a clarifying question, and the topics that they can ask about.

import { button, div, element } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { createChoices } from "./choices.js";
import { playPuzzle } from "./show-me.js";
import { createDictation } from "./voice.js";

const DRAFT = "answer";
/** The steps at which the candidate can talk although no question is open. */
const WHITEBOARD_STEPS = ["design", "mend", "run"];

/** @param {InterviewRoom} room */
export const createComposer = (room) => {
  const { drafts } = room;
  const choices = createChoices(room, () => room.act(() => send("say")));
  const field = element("textarea", {
    id: "iv-answer",
    rows: 3,
  });
  const showStored = (text = "") => {
    field.value = text;
  };
  /** @param {DraftConflict} conflict */
  const resolve = ({ theirs, mine }) => {
    if (mine.includes(theirs)) return mine;
    room.notice("Your answer now includes what you typed in another tab.");
    return theirs.startsWith(mine) ? theirs : `${theirs}\n${mine}`;
  };
  const save = () => drafts.set(DRAFT, field.value || undefined, { resolve });
  /** @param {string} text */
  const setText = (text) => {
    field.value = text;
    save();
  };
  showStored(drafts.get(DRAFT));
  field.oninput = save;
  drafts.watch(DRAFT, showStored, room.signal);
  const dictation = createDictation((words) => {
    const end = field.value.length;
    // This keeps the caret in place, so the candidate can correct earlier words while they speak.
    const caret = field.selectionStart === end ? "end" : "preserve";
    field.setRangeText(/\S$/.test(field.value) ? ` ${words}` : words, end, end, caret);
    if (caret === "end") field.scrollTop = field.scrollHeight;
    save();
  }, room.signal);

  /** @param {"say" | "ask"} call */
  const send = async (call) => {
    if (dictation.stop()) return room.notice("Your last words were just added. Check the text, and then send it.");
    const typed = field.value;
    const choice = call === "say" ? choices.answer() : "";
    if (!choice && !typed.trim()) {
      choices.box.scrollIntoView({ block: "nearest" });
      if (call === "say" && choices.box.isConnected) throw new Error("Choose an answer first, or skip the question.");
      field.focus();
      if (isAtWhiteboard()) throw new Error("Type your message first.");
      throw new Error(call === "ask" ? "Type your question first." : "Type your answer first, or skip the question.");
    }
    // Whatever the candidate types while the call is under way stays in the field.
    await room.speak(call, choice + typed, () =>
      setText(field.value.startsWith(typed) ? field.value.slice(typed.length) : field.value),
    );
  };
  const isAtWhiteboard = () => WHITEBOARD_STEPS.includes(room.interview.step.kind);
  const isEstimate = () => room.interview.step.kind === "ask" && room.interview.step.estimate !== undefined;
  field.onkeydown = ({ key, ctrlKey, metaKey }) => {
    if (key === "Enter" && (ctrlKey || metaKey)) room.act(() => send(isEstimate() ? "ask" : "say"));
  };
  /** Submits the typed text, so that it isn't lost when the candidate moves on. */
  const flush = async () => {
    dictation.stop();
    save();
    const text = choices.answer() + field.value;
    if ((room.interview.step.kind !== "ask" && !isAtWhiteboard()) || !text.trim()) return;
    await room.call("say", { text });
    setText("");
  };
  const skip = async () => {
    dictation.stop();
    if (field.value.trim()) throw new Error("You have typed an answer. Submit it, or clear it to skip the question.");
    await room.call("say", { text: "" });
  };
  const nextPhase = async () => {
    const phase = room.interview.phase?.id;
    await flush();
    if (room.interview.phase?.id === phase && room.interview.step.kind === "ask") await room.call("next");
  };

  /** @param {string} text @param {() => Promise<unknown>} work */
  const chip = (text, work) => button(text, () => room.act(work), { className: "iv-chip" });

  /** @param {InterviewTopic} topic */
  const topicButton = ({ id, topic }) =>
    chip(parts.sentence(topic), async () => {
      dictation.stop();
      await room.call("topic", { topic: id });
      showTopics(false);
      field.focus({ preventScroll: true });
    });
  const closest = element("div", { className: "iv-topics", role: "group", ariaLabel: "Closest topics" });
  const confirmation = element(
    "div",
    { className: "iv-topics", role: "group", ariaLabel: "Confirm the request paths" },
    chip("Yes, that's right", () => room.call("say", { text: "Yes." })),
    chip("No, let me redraw it", () => room.call("say", { text: "No." })),
  );
  const noMore = div("iv-topics", chip("I have no more questions", skip));
  const showMe = parts.action(
    "Show it on the store",
    () =>
      room.act(async () => {
        const { step } = room.interview;
        dictation.stop();
        if (step.kind === "ask" && step.puzzle) await playPuzzle(room, step.puzzle);
      }),
    true,
  );
  const allTopics = div("iv-topics", ...room.interview.topics.map(topicButton));
  const topicsToggle = button("Topics", () => showTopics(topicsToggle.ariaExpanded !== "true"), {
    className: "iv-quiet",
    ariaLabel: "Topics that you can ask about",
  });
  /** @param {boolean} isOpen */
  const showTopics = (isOpen) => {
    [allTopics.hidden, topicsToggle.ariaExpanded] = [!isOpen, `${isOpen}`];
  };
  showTopics(false);
  const earlierPhases = element("div", { className: "iv-topics", hidden: true });
  /** @param {boolean} isOpen */
  const showPhases = (isOpen) => {
    [earlierPhases.hidden, back.ariaExpanded] = [!isOpen, `${isOpen}`];
  };
  const back = button("Go back", () => showPhases(!!earlierPhases.hidden), {
    className: "iv-quiet",
    ariaExpanded: "false",
  });
  /** @param {InterviewNamed} phase */
  const phaseButton = ({ id, title }) =>
    chip(title, () => room.call("topic", { phase: id }).then(() => showPhases(false)));
  const askForHint = () => room.call("ask", { text: "Can I have a hint?" });
  const answer = parts.action("Answer", () => room.act(() => send("say")), true);
  answer.title = "Ctrl+Enter";
  const skipQuestion = button("Skip", () => room.act(skip), { className: "iv-quiet", ariaLabel: "Skip question" });
  const ask = parts.action("Ask a question", () => room.act(() => send("ask")));
  const next = button("Next phase", () => room.act(nextPhase), { className: "iv-quiet" });
  const label = element("label", { htmlFor: field.id }, "Your answer");
  /** Returns the field's label and its placeholder. @param {boolean} hasChoices */
  const describeField = (hasChoices) => {
    if (isAtWhiteboard()) return ["Your message", "Explain or ask as you go."];
    if (hasChoices) return ["Your answer", "Say why, if you like."];
    if (isEstimate()) return ["Your question", ""];
    if (!showMe.hidden) return ["Your answer", "Or explain it in words (not judged)."];
    if (!noMore.hidden) return ["Your answer", "Ask about the scale, the guarantees and the scope."];
    return ["Your answer", "Answer the way you would say it, or ask a question."];
  };
  const feedbackPlace = element("div");
  const box = div(
    "iv-composer",
    closest,
    confirmation,
    noMore,
    label,
    field,
    dictation.box,
    feedbackPlace,
    parts.row(showMe, answer, ask),
    div(
      "iv-minor",
      dictation.control,
      button("Hint", () => room.act(askForHint), { className: "iv-quiet", ariaLabel: "Get a hint" }),
      topicsToggle,
      skipQuestion,
      back,
      next,
    ),
    allTopics,
    earlierPhases,
  );

  return {
    box,
    field,
    feedbackPlace,
    flush,
    choices: choices.box,
    /** @param {InterviewState} interview */
    show({ step, prompt, paused, offered = [], earlier }) {
      closest.replaceChildren(...offered.map(topicButton));
      confirmation.hidden = step.kind !== "ask" || !step.confirm;
      noMore.hidden = step.kind !== "ask" || step.say !== prompt;
      showMe.hidden = step.kind !== "ask" || !step.puzzle;
      if (step.kind === "wait") return;
      const question = step.kind === "ask" ? step.board : undefined;
      choices.show(question);
      box.classList.toggle("is-choosing", !!question);
      back.hidden = earlier.length === 0;
      if (earlierPhases.childElementCount !== earlier.length)
        earlierPhases.replaceChildren(...earlier.map(phaseButton));
      const isAside = isAtWhiteboard();
      box.hidden = step.kind !== "ask" && !isAside;
      box.classList.toggle("is-compact", isAside);
      if (box.hidden || paused) dictation.stop();
      answer.hidden = isEstimate();
      answer.textContent = isAside ? "Say" : "Answer";
      answer.classList.toggle("plain", isAside || !showMe.hidden);
      skipQuestion.hidden = isEstimate() || isAside;
      [ask.hidden, next.hidden] = [isAside || !!question || !showMe.hidden, isAside || !!room.search.stage()];
      field.rows = isAside || question || !confirmation.hidden || !showMe.hidden ? 1 : 2;
      [label.textContent, field.placeholder] = describeField(!!question);
    },
  };
};
