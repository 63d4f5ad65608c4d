// Opens a task, and keeps its draft.
import { call } from "../../core/call.js";
import { canRunJava, canRunThreads } from "../../core/capabilities.js";
import { pythonObstacle } from "../../core/python.js";

/** Returns why this site can't run the task, if it can't. @param {ExerciseTask} task */
const obstacle = async ({ kind, language, needs_threads, levels }) => {
  const learn = "Install Kvorum and run `kvorum learn`, which opens this page with your own";
  if (kind === "hunt") return undefined;
  if (language === "java" && !canRunJava)
    return `Java can't run in a browser. ${learn} JDK. You can also switch to Python here.`;
  if (needs_threads && !canRunThreads && !levels)
    return `This exercise uses real threads, which Python in a browser doesn't have. ${learn} Python.`;
  return pythonObstacle();
};

export const backend = {
  /** @param {{ exercise: string, language?: Language }} wanted @returns {Promise<ExerciseTask>} */
  async open(wanted) {
    const task = /** @type {ExerciseTask} */ (await call("exercise/open", wanted));
    return { ...task, obstacle: await obstacle(task) };
  },
  /** The reply's `found` is the stored draft, if it no longer has `version`. @param {ExerciseTask} task */
  look: ({ exercise, language }, version) => call("exercise/look", { exercise, language, version }),
  /** @param {ExerciseTask} task @param {string} text */
  save: ({ exercise, language }, text, version) => call("exercise/save", { exercise, language, text, version }),
};
