// Keeps the learner's work for every page. See types.d.ts.
export { drafts, onSave, problem, saveFailure, settled } from "./drafts.js";
export { drawings } from "./drawings.js";
export { recover } from "./recovery.js";
export { randomId, read, swap, textOf } from "./store.js";
export { exportLines, transfer } from "./transfer.js";
