// Reads the interviewer's lines aloud and takes dictation, if the candidate asks for it and the browser can do it.

import { button, div, element } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { draftsOf } from "./page.js";

const SETTING = "read-aloud";
const LANGUAGE = "en-US";
const ON_DEVICE = { langs: [LANGUAGE], processLocally: true };
const RECOGNITION_PROBLEMS = {
  "not-allowed": "This page isn't allowed to use the microphone. You can allow it in your browser's site settings.",
  "service-not-allowed": "Speech recognition is turned off in this browser.",
  "audio-capture": "No microphone was found, or another program is using it.",
  "language-not-supported": "This browser can't recognize English speech.",
  "no-speech": "No speech was heard.",
  network: "The browser's speech service couldn't be reached.",
};

/**
 * Returns the words that each result adds. Chrome on Android marks a partial result as final, with a confidence of 0,
 * and repeats its words in the next result.
 * @param {SpeechRecognitionAlternative[]} results
 */
const addedWords = (results) => {
  /** @type {string[]} */
  let partial = [];
  return results.map(({ transcript, confidence }) => {
    const words = transcript.split(/\s+/).filter(Boolean);
    if (words.length === 0) return "";
    // The recognizer may have corrected some of the earlier words.
    const same = partial.filter((word, at) => word.toLowerCase() === words[at]?.toLowerCase());
    const added = 2 * same.length >= partial.length ? words.slice(partial.length) : words;
    partial = confidence === 0 ? words : [];
    return added.join(" ");
  });
};

/** @param {() => string[]} currentPrompt @param {AbortSignal} signal */
export const createVoice = (currentPrompt, signal) => {
  const synthesis = window.speechSynthesis;
  if (!synthesis) return { control: "", speak() {}, stop() {} };
  const settings = draftsOf("settings");
  const toggle = element("input", { type: "checkbox", checked: settings.get(SETTING) === true });
  const stop = () => synthesis.cancel();

  /** @param {string[]} lines */
  const speak = (lines) => {
    if (!toggle.checked || document.hidden || lines.length === 0) return;
    stop();
    // Chrome cuts off a long utterance, so each sentence gets its own.
    for (const sentence of lines.flatMap((line) => line.split(/(?<=[.?!])\s+/)))
      synthesis.speak(Object.assign(new SpeechSynthesisUtterance(sentence), { lang: LANGUAGE }));
  };
  toggle.onchange = () => {
    settings.set(SETTING, toggle.checked || undefined);
    stop();
    speak(currentPrompt());
  };
  signal.addEventListener("abort", stop);
  addEventListener("pagehide", stop, { signal });
  return { control: element("label", { className: "iv-toggle" }, toggle, "Read aloud"), speak, stop };
};

/** @param {(words: string) => void} onWords @param {AbortSignal} signal */
export const createDictation = (onWords, signal) => {
  const Recognition = window.SpeechRecognition ?? window.webkitSpeechRecognition;
  if (!Recognition) return { control: "", box: "", stop: () => false };
  const status = element("p", { role: "status" });
  const tentative = element("p", { className: "iv-tentative" });
  const choices = element("div");
  /** The recognizer that is listening. @type {SpeechRecognizer | undefined} */
  let active;
  /** Whether the candidate has agreed, since this screen opened, that audio may leave the device. */
  let allowsRemote = false;
  /** Counts the messages, so that a check or a download that was canceled doesn't open the microphone later. */
  let messageCount = 0;

  /** @param {string} text @param {...HTMLElement} buttons */
  const show = (text, ...buttons) => {
    messageCount += 1;
    if (choices.contains(document.activeElement)) control.focus();
    status.textContent = text;
    choices.replaceChildren(buttons.length > 0 ? parts.row(...buttons, parts.action("Cancel", stop)) : "");
    control.textContent = active ? "Stop dictating" : "Dictate";
    if (buttons.length > 0) choices.scrollIntoView({ block: "nearest", behavior: "instant" });
  };

  /** Closes the microphone, and keeps the words that weren't final yet. Returns whether there were any. */
  const stop = () => {
    const [recognition, words] = [active, tentative.textContent];
    [active, tentative.textContent] = [undefined, ""];
    recognition?.abort();
    if (words) onWords(words);
    show("");
    return !!words;
  };

  /** @param {boolean} isLocal */
  const listen = (isLocal) => {
    const recognition = new Recognition();
    Object.assign(recognition, { lang: LANGUAGE, continuous: true, interimResults: true });
    if (isLocal) recognition.processLocally = true;
    /** @param {string} message */
    const finish = (message) => {
      if (active !== recognition) return;
      stop();
      show(message);
    };
    /** @param {string} error */
    const fail = (error) =>
      finish(`${RECOGNITION_PROBLEMS[error] ?? `Dictation failed (${error}).`} You can still type your answer.`);
    let finalCount = 0;
    recognition.onresult = ({ results }) => {
      if (active !== recognition) return;
      const texts = addedWords(Array.from(results, (result) => result[0]));
      for (; results[finalCount]?.isFinal; finalCount += 1) if (texts[finalCount]) onWords(texts[finalCount]);
      tentative.textContent = texts.slice(finalCount).join(" ").trim();
    };
    recognition.onerror = ({ error }) => fail(error);
    recognition.onend = () => finish("Dictation has stopped. Correct the text if needed, and then send it.");
    // The microphone would pick up the interviewer's voice.
    window.speechSynthesis?.cancel();
    active = recognition;
    show(isLocal ? "Listening. Your audio stays on this device." : "Listening. Your audio may leave this device.");
    try {
      recognition.start();
    } catch (error) {
      fail(error.name);
    }
  };

  /** @param {boolean} canDownload Whether the browser could recognize speech on this device after a download. */
  const askFirst = (canDownload) => {
    const agree = parts.action("Agree and dictate", () => {
      allowsRemote = true;
      listen(false);
    });
    const remote =
      "your audio may leave this device: the browser can send it to its maker's speech service. Kvorum gets only the text.";
    if (!canDownload) return show(`If you dictate, ${remote}`, agree);
    show(
      `To keep your audio on this device, download the browser's English speech pack. Without it, ${remote}`,
      parts.action("Download speech pack", download),
      agree,
    );
  };

  const download = async () => {
    show("Downloading the speech pack. You can type in the meantime.");
    const count = messageCount;
    const isInstalled = await Recognition.install?.(ON_DEVICE).catch(() => false);
    if (count !== messageCount) return;
    // The download can take minutes, so the microphone waits for another press.
    show(isInstalled ? "The speech pack is ready. Press Dictate." : "The speech pack couldn't be downloaded.");
  };

  const toggle = async () => {
    // Unlike `abort`, this lets the browser finish recognizing what it has heard.
    if (active) return active.stop();
    show("");
    const count = messageCount;
    const availability = await Recognition.available?.(ON_DEVICE).catch(() => undefined);
    if (count !== messageCount) return;
    if (availability === "available") listen(true);
    else if (allowsRemote) listen(false);
    else askFirst(availability === "downloadable" || availability === "downloading");
  };
  const control = button("Dictate", toggle, { className: "iv-quiet" });
  signal.addEventListener("abort", stop);
  document.addEventListener("visibilitychange", () => document.hidden && active && stop(), { signal });
  return { control, box: div("iv-dictation", tentative, status, choices), stop };
};
