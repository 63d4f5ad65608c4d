// The responses of the calls in `book/study/src/quiz/drill.rs`.

interface OpenedDrill {
  id: { brief: string; lesson: number; round: number };
  title: string;
  story: string;
  needs: string[];
  need_goals: string[][];
  /** The empty store's design, and the ID of its box. */
  text: string;
  store: string;
  lesson_count: number;
}

interface DrillQuestions {
  traces: { prompt: string; options: TraceStep[] }[];
  parts: { name: string; prompt: string; options: TraceStep[] }[];
}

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
