// Gives a unit its main challenge and its puzzle, and the home page the learner's store. See types.d.ts.
export { mountPuzzle } from "../puzzle/play.js";
export { mountLearnerStore } from "./learner-store.js";
export { mountStoreChallenge } from "./mount.js";
