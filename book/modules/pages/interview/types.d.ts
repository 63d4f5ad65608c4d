// The interview page's types.

type InterviewStore = { id: string; at: number; append: unknown[]; attempts: SavedAttempt[] };

/** The page marks a claim that has survived only the short search. */
type ShownClaim = Omit<InterviewClaim, "status"> & { status: InterviewClaim["status"] | "provisional" };
type InterviewWatcher = (run: QuestionRun) => unknown;

/** Records which points of a strong answer the candidate made in their answer at `entry`. */
type InterviewTicker = (entry: number, ticked: number[]) => unknown;

type InterviewCall = keyof { [Name in keyof Calls as Name extends `interview/${infer Own}` ? Own : never]: true };

/** What a hook can do with the interview on screen. */
interface InterviewContext {
  readonly interview: InterviewState;
  /** Sends a call for this interview. A reply that is an interview is also drawn. */
  call<Name extends InterviewCall>(
    name: Name,
    body?: Omit<Calls[`interview/${Name}`]["request"], "id">,
    canceled?: AbortSignal,
  ): Promise<Calls[`interview/${Name}`]["reply"]>;
  /** Shows a line of progress. An empty text removes it. `done` fills the bar, from 0 to 1. */
  status(text: string, done?: number): void;
  /** Shows a message until the candidate's next action. */
  notice(text: string): void;
  signal: AbortSignal;
}

/** The places where an optional language model takes part. */
interface InterviewHooks {
  settings?(parent: HTMLElement, onChange: () => void): void;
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
  applyCure(edits: SettingEdit[]): Promise<void>;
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
  readonly timer: HTMLElement;
  readonly search: InterviewSearch;
  /** Runs an action of the candidate and shows its errors. It does nothing while another action runs. */
  act(work: () => Promise<unknown>, ifMovedOn?: () => Promise<unknown>): Promise<void>;
  speak(call: "say" | "ask", text: string, onRecorded: () => void): Promise<void>;
  fail(error: Error): void;
  askForFixes(): Promise<void>;
  showView(view: "board" | "results" | "answer"): void;
}

type InterviewTask = { title: string; body: Children; actions: HTMLElement[] };

interface InterviewRadios {
  labels: HTMLElement[];
  /** Returns the position of the checked button, or -1. */
  chosen(): number;
  choose(at: number | undefined): void;
}
