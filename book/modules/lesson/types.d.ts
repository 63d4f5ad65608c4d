// The types of a quiz question's form.

/** A graded answer. `line` is the answer as the form sent it. Only the study module adds `href` and `heading`. */
type Verdict = RecordedVerdict & { line: string; is_regraded?: boolean; href?: string; heading?: string | null };

interface QuestionParts {
  id: string;
  kind: string;
  accepts: string;
  options: Children[];
}

/** The inputs of a question. An answer is one line of text, which is empty until the answer is complete. */
interface AnswerInputs {
  box: HTMLElement;
  missing: string;
  read(): string;
  write(line: string): void;
  reveal?(verdict: Verdict): void;
}

interface AnswerHandlers {
  hint?: () => Promise<Children>;
  answer(sent: { answer: string; hints: number; elapsed_ms: number }): Promise<RecordedVerdict>;
  mark(sent: { attempt: number; had?: number[] }): Promise<AnswerVerdict | RegradeReply | null>;
  /** Called after each change of the verdict. `isNew` is false for a restored answer. */
  answered(verdict: Verdict, isNew: boolean): void;
  /** Whether the form hides the feedback, as in an exam. */
  isWithheld?: boolean;
}
