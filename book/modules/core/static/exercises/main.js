// The workspace's backend in the static site. The browser keeps drafts and settings, and WebAssembly runs the checks.
"use strict";

(({ storage, work, files, exercises }) => {
  // The Rust type `Settings`: the learner's seed, and the hints and working time that aren't in the answer log yet.
  const SETTINGS_KEY = "exercise/settings";
  const study = window.kvorum.module("study");
  const isFromDisk = location.protocol === "file:";
  const pyodide = /** @type {{ version: string, isIncluded: boolean }} */ (files.python);

  /** @param {Pick<ExerciseTask, "item">} task */
  const draftKey = ({ item }) => `exercise/draft/${item ?? "playground"}`;
  /** @param {Pick<ExerciseTask, "item">} task @returns {Promise<string | null>} */
  const readDraft = async (task) => (await work.read(draftKey(task)))[draftKey(task)] ?? null;

  /**
   * Reads the settings, passes them to `change`, and saves those in its result. Tabs take turns.
   * @param {(settings: unknown) => Promise<any>} change
   */
  const withSettings = (change) => {
    const update = async () => {
      const { told, settings } = await change(await storage.get(SETTINGS_KEY));
      await storage.set(SETTINGS_KEY, settings);
      return told;
    };
    let hasStarted = false;
    const locked = navigator.locks?.request(SETTINGS_KEY, () => {
      hasStarted = true;
      return update();
    });
    // Locks are unavailable without HTTPS, and are denied when storage is blocked.
    return locked ? locked.catch((error) => (hasStarted ? Promise.reject(error) : update())) : update();
  };

  /** @type {ExerciseBackend["call"]} */
  const call = (name, sent) =>
    withSettings((settings) =>
      study.exchange({ call: `exercise/${name}`, sent: { ...sent, settings }, now_ms: Date.now() }),
    );

  /**
   * Returns why this site can't run the task, if it can't.
   * @param {Pick<ExerciseTask, "kind" | "language" | "needs_threads">} task
   */
  const obstacle = ({ kind, language, needs_threads }) => {
    const learn = "Install Kvorum and run `kvorum learn`, which opens this page with your own";
    if (kind === "hunt") return undefined;
    if (language === "java") return `Java can't run in a browser. ${learn} JDK. You can also switch to Python here.`;
    if (needs_threads)
      return `This exercise uses real threads, which Python in a browser doesn't have. ${learn} Python.`;
    if (!pyodide.isIncluded)
      return `This site was built without Pyodide, so it can't run Python. To add it, run \`npm install pyodide@${pyodide.version}\` and then \`kvorum book build\` in the same folder. You can also run \`kvorum learn\`, which uses your own Python.`;
    if (isFromDisk)
      return "Browsers can't load Python into a page that was opened from a folder. Run `python3 -m http.server` in the site's folder and open the address that it prints, or run `kvorum learn`.";
    return undefined;
  };

  // A draft's version is its text, or null if nothing is stored.
  /** @type {(task: ExerciseTask, text: string | null) => DraftVersion} */
  const found = (task, text) => ({ text: text ?? task.starter, version: text });

  exercises.backend = {
    elsewhere: "in another tab",
    call,
    async open(wanted) {
      const task = await call("open", wanted);
      const stored = await readDraft(task);
      return { ...task, ...found(task, stored), obstacle: obstacle(task) };
    },
    async passed() {
      // A new visitor sees the list without downloading the study module.
      const attempts = await window.kvorum.ledger.read();
      if (!attempts.some(({ kind }) => kind === "exercise")) return [];
      return (await study.record({ call: "exercise/passed" })).passed;
    },
    async look(task, version) {
      const stored = await readDraft(task);
      return stored === version ? { version } : { found: found(task, stored) };
    },
    async save(task, text, version) {
      const stored = (await work.swap(draftKey(task), version ?? undefined, text)).found ?? null;
      return stored === text ? { version: text, isVolatile: !!work.problem() } : { found: found(task, stored) };
    },
    async prepare({ kind }) {
      if (kind !== "hunt") await exercises.checker.exchange(undefined, { needsPython: true });
    },
    async replayStore(parts, signal, onProgress) {
      const problem = obstacle({ kind: "exercise", language: "python" });
      if (problem) throw new Error(problem);
      const drafts = await Promise.all(parts.map(async ({ id }) => [id, await readDraft({ item: id })]));
      const texts = Object.fromEntries(drafts.filter(([, text]) => text !== null));
      const request = { call: "exercise/replay", sent: { exercise: "store", texts } };
      onProgress("Starting Python…");
      return exercises.checker.exchange(request, { needsPython: true, signal, onProgress });
    },
    async execute({ exercise, kind }, action, text, signal, onProgress) {
      const sent = { exercise, text, settings: await storage.get(SETTINGS_KEY) };
      const request = { call: `exercise/${action}`, sent, now_ms: Date.now() };
      const needsPython = kind !== "hunt";
      if (needsPython) onProgress("Starting Python…");
      // A page that was opened from a folder can't start a worker from a file, so a hunt uses the shared one.
      const check = await (isFromDisk
        ? study.exchange(request)
        : exercises.checker.exchange(request, { needsPython, signal, onProgress }));
      if (action !== "check") return check;
      const record = (settings) => study.record({ call: "exercise/record", sent: { check, settings } });
      return (await withSettings(record)) ?? check.told;
    },
  };
})(window.kvorum);
