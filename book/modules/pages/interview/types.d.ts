// The interview page's types. The replies are built in lessons/interviewer/src/calls/view.rs.

type InterviewTopic = { id: string; topic: string };
type InterviewNamed = { id: string; title: string };
type InterviewQuestion = { id: string; question: string; options: string[] };
type InterviewPrediction = InterviewQuestion & { given: number | null; actual: number; right: boolean; why: string };
type InterviewEstimate = { label: string; given: string | null; expected: string; right: boolean; working: string };
type InterviewEstimateForm = { given: string[]; fields: { id: string; label: string; unit: string; hint: string }[] };
type InterviewEdit = { key: string; value: string | null };
type InterviewStore = { id: string; at: number; append: unknown[]; attempts: SavedAttempt[] };

/** A counterexample if it has steps, and otherwise the design's load run. */
type InterviewQuestionRun = {
  design: string;
  claim: string;
  steps: CounterexampleStep[];
  /** The same run as the open store plays it, if only one store takes part. */
  store_steps?: CounterexampleStep[];
  store_script?: string;
};
/** The open "Show me" puzzle, with the moves so far. */
type InterviewPuzzle = { id: string; moves: string[] };
type InterviewWatcher = (run: InterviewQuestionRun) => unknown;

interface InterviewBoardQuestion {
  question: string;
  given: string[];
  options: { text: string; boxes: string[] }[];
  wants_rate: boolean;
}

interface InterviewFix {
  title: string;
  evidence: string;
  /** The mistakes that have this one cause. */
  mistakes?: string[];
  /** Matches the `entry` of a line in the transcript. */
  entry: number;
  time: string;
  lesson: number;
  read: string;
  section: string;
  unit: { title: string; href: string } | null;
  challenge: string;
  challenge_title: string;
}

interface InterviewClaim {
  claim: string;
  held: boolean;
  status: "held" | "provisional" | "fell" | "untested";
  required: boolean;
  /** Whether the design makes this claim. Requirements are checked even if it doesn't. */
  claimed: boolean;
  /** Whether the result comes from the load model, in which case `script` is a design file. */
  load: boolean;
  why: string;
  script: string;
  steps?: CounterexampleStep[];
  /** The same run as the open store plays it, if only one store takes part. */
  store_steps?: CounterexampleStep[] | null;
  runs: number | null;
  fault: string | null;
  instead: string | null;
  cure_hidden: boolean;
  cure_edits: InterviewEdit[] | null;
}

interface InterviewRun {
  who: "run";
  peak_rate?: number;
  design: string;
  claims: InterviewClaim[];
  unclaimed: string[];
  changes: { what: string; before: string; after: string }[];
  predictions: InterviewPrediction[];
  costs: { what: string; value: string }[];
}

type InterviewLine =
  | { who: "phase"; text: string }
  | { who: "you"; text: string; strong?: string[] }
  | {
      who: "interviewer";
      text: string;
      model?: string;
      question?: string;
      credit?: number | null;
      run?: InterviewQuestionRun | null;
    }
  | { who: "estimates"; text: string; estimates: InterviewEstimate[] }
  | InterviewRun;

interface InterviewScore {
  dimension: string;
  name: string;
  score: number | null;
  source: "checked" | "self" | "model" | "keywords" | null;
  source_label: string;
  summary: string;
  evidence: { text: string; good: boolean }[];
  quote: string | null;
}

interface InterviewReview {
  dimension: string;
  name: string;
  phase: string;
  answers: { ask: string; text: string; strong: string | null }[];
  model_answer: string;
  points: { id: string; text: string }[];
  covered: string[] | null;
  /** Whether the ticks decide the score. */
  counts: boolean;
  /** Whether the phase had no answer, so that nothing can be ticked. */
  unanswered?: boolean;
  note: string;
  score: InterviewScore | null;
}

interface InterviewSection {
  title: string;
  summary: string;
  items: { text: string; details: string[] }[];
}

/** One reader's scores. */
interface InterviewSheet {
  title: string;
  headline: string | null;
  /** The required checks that the design didn't pass. */
  unmet: string[];
  note: string;
  scores: (InterviewScore & { points: number | null })[];
  advice: string[];
}

/** The parts of a report, in their order. */
interface InterviewOutline {
  store: InterviewSection | null;
  fixes_title: string;
  fixes: InterviewFix[];
  fixes_note: string;
  facts: InterviewSection[];
  sheets: InterviewSheet[];
  remarks: InterviewSection[];
  study: { name: string; lesson: number; read: string; section: string; exercise: string; exercise_url: string }[];
  takes_readers: boolean;
}

interface InterviewReport {
  outline: InterviewOutline;
  rubric: { id: string; name: string; levels: string[] }[];
  legacy: boolean;
  ended_early: boolean;
  deciding: string;
  /** The design that the model answer describes. */
  reference?: string;
  reviews: InterviewReview[];
  replay: InterviewNamed;
  markdown: string;
}

type InterviewStep =
  | {
      kind: "ask";
      say: string;
      topics: InterviewTopic[];
      estimate?: InterviewEstimateForm;
      board?: InterviewBoardQuestion;
      /** Whether the interviewer reads back the request paths. */
      confirm?: boolean;
      /** Whether the candidate chooses between moving on and saying more. */
      closing?: boolean;
      puzzle?: InterviewPuzzle;
    }
  | { kind: "design"; say: string; titles: string[] }
  | { kind: "mend"; say: string; titles: string[]; twist: boolean }
  | { kind: "run"; say: string; predictions: InterviewQuestion[] }
  | { kind: "mark"; review: InterviewReview }
  | { kind: "limit"; say: string }
  | { kind: "wait" }
  | { kind: "over"; report: InterviewReport; file?: string };

interface InterviewState {
  id: string;
  scenario: string;
  title: string;
  prompt: string;
  settled: string;
  level: string;
  length: string;
  /** Whether the candidate's own assistant holds the interview. */
  assistant: boolean;
  drill: boolean;
  practice?: boolean;
  /** Whether the candidate builds the store from parts. */
  builds_store?: boolean;
  /** The design file of an empty board. */
  blank?: string;
  /** The requests per second that are now required. */
  peak_rate?: number;
  /** Whether self-assessments are checklists, as opposed to the scores of an older interview. */
  checklists?: boolean;
  phase: (InterviewNamed & { board: string }) | null;
  phases: (InterviewNamed & { minutes: number; spent_ms: number; state: "done" | "current" | "ahead" })[];
  left_ms: number;
  spent_ms: number;
  total_ms: number;
  paused: boolean;
  /** The topics closest to a question that the interviewer didn't understand. */
  offered?: InterviewTopic[];
  clock_runs: boolean;
  topics: InterviewTopic[];
  design: string | null;
  /** The phases that the candidate can go back to. */
  earlier: InterviewNamed[];
  said: (InterviewLine & { entry: number })[];
  step: InterviewStep;
}

interface InterviewSummary extends InterviewNamed {
  level: string;
  length: string;
  begun_ms: number;
  finished: boolean;
  ended_early: boolean;
  verdict: string | null;
  scored: number;
  dimensions: number;
  /** The last run and each reader's verdict, unless an earlier version scored the interview. */
  outcome: string | null;
  legacy: boolean;
}

interface InterviewLobby {
  scenarios: (InterviewNamed & { designs_store?: boolean })[];
  default: string;
  phases: InterviewNamed[];
  levels: string[];
  past: InterviewSummary[];
}

/** What a hook can do with the interview on screen. */
interface InterviewContext {
  readonly interview: InterviewState;
  /** Sends a call for this interview. A reply that is an interview is also drawn. */
  call(name: string, body?: object, canceled?: AbortSignal): Promise<any>;
  /** Shows a line of progress. An empty text removes it. `done` fills the bar, from 0 to 1. */
  status(text: string, done?: number): void;
  /** Shows a message until the candidate's next action. */
  notice(text: string): void;
  signal: AbortSignal;
}

/** The places where an optional language model takes part. */
interface InterviewHooks {
  settings?(parent: HTMLElement): void;
  /** Appends the panel that says how to have an assistant hold the interview. */
  assistantStart?(parent: HTMLElement): void;
  /** Shows an unfinished interview that an assistant holds. */
  assistantRoom?(interview: InterviewState, signal: AbortSignal): void;
  reportActions?(parent: HTMLElement, context: InterviewContext): void;
  /** Whether to call the two hooks below. */
  isActive?(): boolean;
  /** Called once the candidate's text is recorded, and before the scripted interviewer responds. */
  afterSpeech?(context: InterviewContext, speech: { call: "say" | "ask"; text: string }): Promise<unknown>;
  beforeAssessment?(context: InterviewContext, review: InterviewReview): Promise<unknown>;
}

interface InterviewBoard {
  submit(): Promise<void>;
  /** Whether the board differs from the submitted design. */
  isChanged(): Promise<boolean>;
  applyCure(edits: InterviewEdit[]): Promise<void>;
  show(): void;
}

interface InterviewSearch {
  /** Records the predictions, and returns while the search goes on. */
  start(predictions: Record<string, number>): Promise<void>;
  /** Unless a question is open, records a finished search or asks something meanwhile. */
  settle(isEnding?: boolean): Promise<void>;
  stop(): void;
  stage(): "sweep" | "full" | "done" | undefined;
}

interface InterviewRoom extends InterviewContext {
  interview: InterviewState;
  drafts: Drafts;
  readonly board: InterviewBoard;
  readonly search: InterviewSearch;
  /** Runs an action of the candidate and shows its errors. It does nothing while another action runs. */
  act(work: () => Promise<unknown>, ifMovedOn?: () => Promise<unknown>): Promise<void>;
  speak(call: "say" | "ask", text: string, onRecorded: () => void): Promise<void>;
  fail(error: Error): void;
  showView(view: "board" | "results" | "answer"): void;
  play(claim: InterviewClaim): Promise<void>;
}

type InterviewTask = { title: string; body: Children; actions: HTMLElement[] };

interface InterviewRadios {
  labels: HTMLElement[];
  /** Returns the position of the checked button, or -1. */
  chosen(): number;
  choose(at: number | undefined): void;
}
