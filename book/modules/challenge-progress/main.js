// Every page loads this once the learner has tried a challenge or a drill. See types.d.ts.
import { markChallenges } from "./marks.js";
import { searches } from "./searches.js";

export { searches };

markChallenges();
// The searches stay in the progress log, so the next page tries again.
searches.resume().catch(() => {});
