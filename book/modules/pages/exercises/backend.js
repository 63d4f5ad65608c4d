// The workspace's backend under `kvorum learn`. The server keeps the learner's files and runs the checks.
"use strict";

(({ post }) => {
  const PROGRESS_EVERY_MS = 400;

  /** @type {ExerciseBackend["call"]} */
  const call = (name, sent) => post(`/api/exercise/${name}`, sent);

  window.kvorum.exercises.backend = {
    elsewhere: "on disk",
    call,
    open: (wanted) => call("open", wanted),
    passed: async () => (await call("passed", {})).passed,
    look: ({ exercise, language }, version) => call("look", { exercise, language, version }),
    save: ({ exercise, language }, text, version) => call("save", { exercise, language, text, version }),
    prepare: async () => {},
    replayStore: (_parts, signal) => post("/api/internal/exercise/replay-store", {}, signal),
    async execute({ exercise, language, kind }, action, _text, signal, onProgress) {
      const poll = async () => {
        const { hold, test } = await call("doing", {});
        if (test) onProgress(`${hold} passed, now checking: ${test}`);
      };
      const hasProgress = kind === "exercise" && action === "check";
      const polling = hasProgress ? setInterval(() => poll().catch(() => {}), PROGRESS_EVERY_MS) : undefined;
      try {
        const group = action === "replay" ? "internal/exercise" : "exercise";
        return await post(`/api/${group}/${action}`, { exercise, language }, signal);
      } finally {
        clearInterval(polling);
      }
    },
  };
})(window.kvorum);
