// Reads the interviewer's lines aloud, if the candidate turns it on and the browser can speak.
"use strict";

(({ interview: app, element }) => {
  const SETTING = "read-aloud";

  app.voice = (currentPrompt, signal) => {
    const synthesis = window.speechSynthesis;
    if (!synthesis) return { control: "", speak() {}, stop() {} };
    const settings = app.drafts("settings");
    const toggle = element("input", { type: "checkbox", checked: settings.get(SETTING) === true });
    const stop = () => synthesis.cancel();

    /** @param {string[]} lines */
    const speak = (lines) => {
      if (!toggle.checked || document.hidden || lines.length === 0) return;
      stop();
      // Chrome cuts off a long utterance, so each sentence gets its own.
      for (const sentence of lines.flatMap((line) => line.split(/(?<=[.?!])\s+/)))
        synthesis.speak(Object.assign(new SpeechSynthesisUtterance(sentence), { lang: "en-US" }));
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
})(window.kvorum);
