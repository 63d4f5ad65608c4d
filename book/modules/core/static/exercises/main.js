// Makes the exercises' calls in the static site. The browser keeps drafts and settings, and WebAssembly runs the checks.
import { isFromDisk } from "../../deployment.js";
import { pythonObstacle } from "../../python.js";
import { storage } from "../../storage.js";
import { read, swap } from "../items.js";
import { modules } from "../wasm.js";
import { exchange } from "./checker.js";

// The Rust type `Settings`: the learner's seed, and the hints and working time that aren't in the answer log yet.
const SETTINGS_KEY = "exercise/settings";
const { study } = modules;

/** The tasks that the page has opened, by the name that its requests use. @type {Map<string, ExerciseTask>} */
const opened = new Map();
/** @param {string} exercise */
const taskOf = (exercise) => /** @type {ExerciseTask} */ (opened.get(exercise));

/** @param {Pick<ExerciseTask, "item">} task */
const draftKey = ({ item }) => `exercise/draft/${item ?? "playground"}`;
/** @param {Pick<ExerciseTask, "item">} task @returns {Promise<string | null>} */
const readDraft = async (task) => (await read(draftKey(task)))[draftKey(task)] ?? null;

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

/** @type {Transport} */
const callWithSettings = (call, sent) =>
  withSettings((settings) => study.exchange({ call, sent: { ...sent, settings }, now_ms: Date.now() }));

// A draft's version is its text, or null if nothing is stored.
/** @type {(task: ExerciseTask, text: string | null) => DraftVersion} */
const found = (task, text) => ({ text: text ?? task.starter, version: text });

/** Runs the stored draft. Only a check records its result. @type {Transport} */
const execute = async (call, { exercise }, signal, { onProgress }) => {
  const task = taskOf(exercise);
  const sent = { exercise, text: (await readDraft(task)) ?? task.starter, settings: await storage.get(SETTINGS_KEY) };
  const request = { call, sent, now_ms: Date.now() };
  const needsPython = task.kind !== "hunt";
  if (needsPython) onProgress?.("Starting Python…");
  // A page that was opened from a folder can't start a worker from a file, so a hunt uses the shared one.
  const check = await (isFromDisk ? study.exchange(request) : exchange(request, { needsPython, signal, onProgress }));
  if (call !== "exercise/check") return check;
  const record = (settings) => study.record({ call: "exercise/record", sent: { check, settings } });
  return (await withSettings(record)) ?? check.told;
};

/** The calls that do more than `callWithSettings`. @type {Record<string, Transport>} */
const HANDLERS = {
  async "exercise/open"(...given) {
    const task = await callWithSettings(...given);
    opened.set(task.exercise, task);
    return { ...task, ...found(task, await readDraft(task)) };
  },
  async "exercise/look"(_call, { exercise, version }) {
    const stored = await readDraft(taskOf(exercise));
    return stored === version ? { version } : { found: found(taskOf(exercise), stored) };
  },
  async "exercise/save"(_call, { exercise, text, version }) {
    const task = taskOf(exercise);
    // The starter isn't work, so it mustn't reach an export and replace another device's solution.
    const draft = text === task.starter ? null : text;
    const stored = (await swap(draftKey(task), version ?? undefined, draft ?? undefined)).found ?? null;
    return stored === draft ? { version: draft } : { found: found(task, stored) };
  },
  async "exercise/replay-store"(_call, _request, signal, { onProgress }) {
    const problem = await pythonObstacle();
    if (problem) throw new Error(problem);
    const parts = (await study.record({ call: "exercise/parts" })).parts.filter((it) => it.is_passed);
    const drafts = await Promise.all(parts.map(async ({ id }) => [id, await readDraft({ item: id })]));
    const texts = Object.fromEntries(drafts.filter(([, text]) => text !== null));
    const sent = { exercise: "store", texts, settings: await storage.get(SETTINGS_KEY) };
    const request = { call: "exercise/replay", sent };
    onProgress?.("Starting Python…");
    return exchange(request, { needsPython: true, signal, onProgress });
  },
  "exercise/check": execute,
  "exercise/run": execute,
  "exercise/replay": execute,
};

/** @type {Transport} */
export const callExercise = (name, ...rest) => (HANDLERS[name] ?? callWithSettings)(name, ...rest);

export const startPython = () => exchange(undefined, { needsPython: true });
