// The first half of a card: the question, the clock, and the learner's answer. Neither typed text nor sound leaves this page.
import { button, div, element, prose, refused } from "../core/elements.js";
import { parts } from "../study/parts.js";
import { startRecording } from "./recorder.js";

const TICK_MS = 200;
/** A recording stops by itself after this time, because it is held in memory. */
const RECORDING_SECONDS_MAX = 300;
const COUNTS = ["No", "One", "Two", "Three", "Four", "Five"];

/**
 * The clock only counts. Running over never shows the points, so a slow typist still answers first.
 * @param {AskedCard} card @param {number} seconds The length of a good answer. @param {HTMLElement} problem Shows a failure.
 */
export function createAnswering(card, seconds, problem) {
  let [begunMs, isOver] = [performance.now(), false];
  /** @type {Recording | undefined} */
  let recording;
  const points = `${COUNTS[card.points.length] ?? card.points.length} points.`;
  const timer = element("div", { role: "timer", ariaLabel: "Time so far" });
  const status = element("p", { role: "status" });
  const level = element("div", { className: "card-level", hidden: true });
  const field = element("textarea", { ariaLabel: "Your answer", rows: 5, hidden: true, autocomplete: "off" });
  const clock = div("card-clock", timer, level, status);

  const update = () => {
    const elapsed = Math.floor((performance.now() - begunMs) / 1000);
    const isLong = elapsed >= seconds && field.hidden === true;
    const isRecording = recording && elapsed < RECORDING_SECONDS_MAX;
    if (!isRecording) recording?.stop();
    let advice = `${isRecording ? "Recording, only for you to hear." : "Answer aloud, or type."} ${points}`;
    if (!field.hidden) advice = `Keywords are enough, and they aren't saved. ${points}`;
    else if (isLong) advice = "Time to wrap up.";
    timer.textContent = parts.clockText(elapsed);
    if (status.textContent !== advice) status.textContent = advice;
    clock.classList.toggle("is-long", isLong);
    level.hidden = !isRecording;
    level.style.setProperty("--level", parts.percent(recording?.level() ?? 0));
  };
  const ticker = setInterval(update, TICK_MS);
  update();

  const question = element("h2", { className: "card-ask", tabIndex: -1 }, ...prose(card.ask));
  const record = button("Record", async () => {
    problem.replaceChildren();
    question.focus();
    record.hidden = true;
    try {
      const started = await startRecording();
      // The learner may have moved on while the browser asked for permission.
      if (isOver) return void started.stop();
      [recording, begunMs] = [started, performance.now()];
      update();
    } catch (error) {
      record.hidden = false;
      if (!isOver) problem.replaceChildren(refused(`${error.message} You can answer without recording.`));
    }
  });
  const type = button("Type", () => {
    [field.hidden, type.hidden] = [false, true];
    update();
    field.focus();
  });

  return {
    question,
    body: [element("p", { className: "card-label" }, "Interviewer"), question, clock, field],
    tools: [record, type],
    /** Stops the clock, releases the microphone, and returns the answer. */
    async finish() {
      isOver = true;
      clearInterval(ticker);
      const elapsedMs = Math.round(performance.now() - begunMs);
      return { elapsedMs, text: field.value.trim(), wasRecorded: !!recording, sound: await recording?.stop() };
    },
  };
}
