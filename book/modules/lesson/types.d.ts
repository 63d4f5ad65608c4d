// The types of a quiz question's form.

/** A graded answer. `line` is the answer as the form sent it. Only the study module adds `href` and `heading`. */
interface Verdict {
  attempt: number;
  line: string;
  right: boolean;
  by_magnitude: boolean;
  is_proposed: boolean;
  is_regraded?: boolean;
  partial: { hit: number; of: number } | null;
  answer: string;
  key: string;
  way: string | null;
  notes: { about: string; right: boolean; text: string }[];
  misconceptions: { name: string; truth: string }[];
  explanation: string;
  interview: string;
  source: string;
  href: string;
  heading: string | null;
}

interface QuestionParts {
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
  answer(sent: { answer: string; hints: number; elapsed_ms: number }): Promise<Verdict>;
  mark(sent: { attempt: number; had?: number[] }): Promise<Verdict>;
  /** Called after each change of the verdict. `isNew` is false for a restored answer. */
  answered(verdict: Verdict, isNew: boolean): void;
  /** Whether the form hides the feedback, as in an exam. */
  isWithheld?: boolean;
}
