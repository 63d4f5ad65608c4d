// The learner's progress and work. `types.d.ts` describes the interface, which each deployment implements.
import { live } from "./deployment.js";
import { servedProgress } from "./served/progress.js";
import { staticProgress } from "./static/progress.js";

export const progress = live ? servedProgress : staticProgress;
