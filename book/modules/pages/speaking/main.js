// The speaking page times an answer, plays it back beside the model answer, and saves the points that the learner made.

import { call } from "../../core/call.js";
import { button, div, element, prose } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { startRecording } from "./recorder.js";

export async function start() {
  const { aside, clockText, counted, fold, heading, link } = parts;
  const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="speaking"]'));

  const COUNT_MAX = 99;
  const LESSON_MAX = 11;
  const TICK_MS = 100;
  const WARNING_SECONDS = 10;
  const MARKS = { good: "Good", hard: "Almost there", again: "Needs more practice" };

  /** @type {{seconds: number, prompts: SpeakingPrompt[]} | undefined} */
  let session;
  let position = 0;
  /** @type {{prompt: SpeakingPrompt, score: {mark: string, hit: number, of: number, due_days: number}}[]} */
  const results = [];

  /** @param {(typeof results)[number]["score"]} score */
  const scoreText = ({ mark, hit, of, due_days }) => {
    const days = Math.round(due_days);
    const when = ["later today", "tomorrow"][days] ?? `in ${days} days`;
    return `${MARKS[mark]}: you made ${hit} of ${of} points. This question is due again ${when}.`;
  };

  /** @param {string} text @param {() => unknown} onclick */
  const primary = (text, onclick) => button(text, onclick, { className: "" });

  /** @param {SpeakingPrompt} prompt @param {number} seconds @param {number} total */
  const promptCard = (prompt, seconds, total) => {
    const form = element("form", { onsubmit: (event) => event.preventDefault() });
    const bar = div("question-bar");
    const refusal = element("div");
    const actions = div("actions", refusal, bar);
    const stem = element("p", { className: "stem", tabIndex: -1 }, ...prose(prompt.ask));
    const timer = element("div", { role: "timer", ariaLabel: "Time left" });
    const status = element("p", { role: "status" });
    const level = div("speaking-level");
    const clock = div("speaking-clock", timer, level, status);
    let playback = "";
    // Counts the changes of the screen, so that a late answer to the permission prompt can be recognized.
    let phase = 0;
    /** @param {HTMLElement} body @param {HTMLElement[]} buttons */
    const setPhase = (body, ...buttons) => {
      phase += 1;
      refusal.replaceChildren();
      bar.replaceChildren(...buttons);
      form.replaceChildren(body, actions);
    };
    const advance = () => {
      phase += 1;
      URL.revokeObjectURL(playback);
      position += 1;
      show();
    };

    const prepare = () => {
      URL.revokeObjectURL(playback);
      [timer.textContent, level.hidden] = [clockText(seconds), true];
      clock.classList.remove("is-ending");
      status.textContent =
        "Answer aloud, as you would in an interview. Your recording stays on this device, and it is deleted when you move on.";
      const record = parts.guarded(refusal, async () => {
        const asked = phase;
        try {
          const recording = await startRecording();
          if (phase === asked) speak(recording);
          else await recording.stop();
        } catch (error) {
          if (phase !== asked) return;
          silent.focus();
          throw new Error(`${error.message} You can still start without recording.`);
        }
      });
      const silent = button("Start without recording", () => speak());
      setPhase(clock, primary("Record my answer", record), silent, button("Skip", advance));
    };

    /** @param {Recording} [recording] */
    const speak = (recording) => {
      const begunMs = performance.now();
      const finish = async () => {
        clearInterval(ticker);
        done.disabled = true;
        const elapsedMs = Math.min(Math.round(performance.now() - begunMs), seconds * 1000);
        compare(elapsedMs, await recording?.stop(), recording !== undefined);
      };
      const ticker = setInterval(() => {
        const left = Math.max(0, Math.ceil(seconds - (performance.now() - begunMs) / 1000));
        timer.textContent = clockText(left);
        level.style.setProperty("--level", parts.percent(recording?.level() ?? 0));
        if (left <= WARNING_SECONDS && !clock.classList.contains("is-ending")) {
          clock.classList.add("is-ending");
          status.textContent = "Your time is almost up.";
        }
        if (left === 0) finish();
      }, TICK_MS);
      const done = primary("I'm done", finish);
      level.hidden = !recording;
      setPhase(clock, done);
      status.textContent = recording ? "Recording. Speak now." : "Speak now.";
      done.focus();
    };

    /** @param {number} elapsed_ms @param {Blob | undefined} sound @param {boolean} wasRecorded */
    const compare = (elapsed_ms, sound, wasRecorded) => {
      playback = sound ? URL.createObjectURL(sound) : "";
      const boxes = prompt.points.map(() => element("input", { type: "checkbox" }));
      const points = prompt.points.map((point, at) =>
        element("li", {}, element("label", {}, boxes[at], element("span", {}, ...prose(point)))),
      );
      const fields = element(
        "fieldset",
        { ariaLabel: "Points that you made" },
        element("ol", { className: "options" }, ...points),
      );
      const title = heading("Your answer");
      const time =
        elapsed_ms >= seconds * 1000
          ? "Time is up."
          : `You spoke for ${counted(Math.round(elapsed_ms / 1000), "second")}.`;
      const own = element(
        "div",
        {},
        title,
        sound ? element("audio", { controls: true, src: playback, ariaLabel: "Your recording" }) : "",
        aside(time, wasRecorded && !sound ? " The microphone didn't record any sound." : ""),
        fold("See what a weak answer sounds like", element("p", {}, ...prose(`“${prompt.weak}”`))),
        parts.reread(prompt),
      );
      // Leaving the page would discard the recording.
      own.querySelector("a")?.setAttribute("target", "_blank");
      const save = parts.guarded(refusal, async () => {
        const had = boxes.flatMap((box, at) => (box.checked ? [at + 1] : []));
        repeat.disabled = true;
        const score = await call("study/spoken", { id: prompt.id, had, elapsed_ms }).finally(() => {
          repeat.disabled = false;
        });
        results.push({ prompt, score });
        fields.disabled = true;
        const next = primary(position + 1 < total ? "Next question" : "See your results", advance);
        refusal.append(element("p", { className: "speaking-score" }, scoreText(score)));
        bar.replaceChildren(next);
        next.focus();
      });
      const repeat = button("Try again", () => {
        prepare();
        parts.focus(root);
      });
      const model = element("div", {}, heading("Model answer"), aside("Select the points that you made."), fields);
      setPhase(div("speaking-compare", own, model), primary("Save my points", save), repeat);
      title.focus();
    };

    prepare();
    return element(
      "section",
      { className: "question study-round" },
      parts.steps(`Speaking: question ${position + 1} of ${total}`, position, total),
      aside(`Lesson ${prompt.lesson}, ${prompt.lesson_title} · ${parts.sentence(prompt.reason)}`),
      stem,
      form,
    );
  };

  const render = async () => {
    const wanted = { lesson: parts.wholeNumber("lesson", LESSON_MAX), count: parts.wholeNumber("count", COUNT_MAX) };
    session ??= await call("study/prompts", wanted);
    const { seconds = 0, prompts = [] } = session ?? {};
    if (position < prompts.length) return [promptCard(prompts[position], seconds, prompts.length)];
    await parts.leaveTask();
    const path = await call("study/path", {});
    const items = results.map(({ prompt, score }) =>
      element(
        "li",
        {},
        element("b", {}, ...prose(prompt.ask)),
        element("p", {}, scoreText(score)),
        parts.reread(prompt),
      ),
    );
    return [
      div("study-result", heading(`You answered ${counted(results.length, "question")} aloud`)),
      parts.nextStep(path, link("Another round", location.pathname + location.search, "kv-button plain")),
      element("ol", { className: "speaking-results" }, ...items),
    ];
  };

  const show = async () => {
    await parts.screen(root, render);
    parts.focus(root);
  };
  await show();
}
