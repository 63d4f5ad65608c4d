// Gives the optional language model its turns. The `model-turn` call decides what to send,
// when to retry and whether a reply is valid.

import { div, element } from "../../core/elements.js";
import { hooks, model, root } from "./page.js";

const isActive = () => !!model.setup && model.failures < model.setup.failures_max;

/** Returns a function that shows an unfinished question below the conversation. An empty text removes it. */
const makePreview = (/** @type {string} */ name) => {
  const words = element("p");
  const speaker = div("iv-speaker", `Interviewer (${name}) is typing…`);
  // A screen reader announces only the accepted question.
  const line = element("div", { className: "iv-line iv-model-preview", ariaHidden: "true" }, speaker, words);
  return (/** @type {string} */ text) => {
    if (!text) return line.remove();
    const talk = root.querySelector(".talk");
    words.textContent = text;
    talk?.append(line);
    talk?.scrollTo({ top: talk.scrollHeight, behavior: "instant" });
  };
};

/** @param {InterviewContext} context @param {string} [dimension] The dimension to score. */
const takeTurn = async (context, dimension) => {
  const { setup } = model;
  if (!setup) return;
  const task = {
    model: setup.model,
    dimension,
    tokens_max: setup.tokens_max,
    context_tokens: setup.context_tokens,
    stream: true,
  };
  const preview = makePreview(setup.model);
  /** @type {ChatAttempt} */
  let tries = { ...model.accepted, waits: 0 };
  let reply = await context.call("model-turn", { ...task, tries });
  if (reply.send && setup.needs_key && !model.key && !(await model.askForKey(setup, context.signal))) {
    model.failures = setup.failures_max;
    return context.notice("The model is off until you reload this page.");
  }
  while (reply.send) {
    const { wait_seconds, progress, exchange } = reply.send;
    context.status(
      wait_seconds > 0 ? `The model's server is busy. Trying again in ${wait_seconds} s. ${progress}` : progress,
    );
    await new Promise((resolve) => setTimeout(resolve, wait_seconds * 1000));
    context.signal.throwIfAborted();
    // Another tab may have turned the model off, or chosen another endpoint.
    if (model.setup?.url !== setup.url) return;
    tries = reply.send.tries;
    try {
      const outcome = await model.send({ ...setup, key: model.key }, reply.send, context.signal, preview);
      reply = await context.call("model-turn", { ...task, tries, exchange, outcome });
    } finally {
      preview("");
    }
  }
  if (reply.turn.used) Object.assign(model, { failures: 0, accepted: tries });
  if (!reply.turn.failure) return;
  model.failures += 1;
  const off = ` After ${model.failures} failures in a row, the model is off until you reload this page.`;
  context.notice(reply.turn.failure + (isActive() ? "" : off));
};

/** @type {InterviewHooks} */
const own = {
  isActive,
  afterSpeech: (context) => takeTurn(context),
  beforeAssessment: (context, { dimension }) => takeTurn(context, dimension),
};
Object.assign(hooks, own);
