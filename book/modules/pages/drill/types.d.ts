/** A drill in progress. The terminal has the same type. */
interface DrillDraft {
  text: string;
  /** Whether the learner has moved on to the questions. */
  is_drawn: boolean;
  /** The IDs of the chosen steps of each trace so far. */
  traces: string[][];
  /** Each part that was asked about, and the ID of the chosen option, which is empty after a skip. */
  failures: string[][];
  elapsed_ms: number;
}
