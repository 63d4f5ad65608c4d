// The replies to the calls in `book/study/src/quiz/challenge.rs`.

type ChallengeOutline = { id: string; title: string; track: "trunk" | "leaderless" | "leader" | "next" };
type StoreBranch = "trunk" | "leaderless" | "leader" | "cache";
type ChallengeStatus = "new" | "begun" | "seen" | "passed" | "due";

interface ChallengeList {
  statuses: Record<string, ChallengeStatus>;
  next: ChallengeOutline | null;
  /** `text` is the learner's latest design, and `model` is the course's finished one. */
  stores: { branch: StoreBranch; title: string; text: string; model: string; done: number; total: number }[];
}

interface OpenedChallenge extends ChallengeOutline {
  /** 0 the first time, and from 1 for the reviews. */
  round: number;
  lesson: { lesson: number; href: string };
  /** The next challenge of the same lesson. */
  next: ChallengeOutline | null;
  story: string;
  goals: string[];
  offer: { kinds: string[]; settings: Record<string, Record<string, string[]>> };
  hint_count: number;
  design: { text: string; origin: "start" | "carried" | "solved"; changes: string[] };
  start: string;
  /** The ID of the store's box. A system challenge has none, and doesn't use the fields below. */
  store: string | null;
  branch: StoreBranch | null;
  ask: string;
  requirements: Pick<ChallengeGoal, "id" | "text" | "is_new">[];
  given_up: string[];
  tray: { name: string }[];
  /** Empty unless the learner has yet to choose a branch here. */
  fork: { id: string; branch: StoreBranch; keeps: string; gives_up: string }[];
  is_already_met: boolean;
  /** The design whose failure to play. */
  failing: string;
}

/** What the learner is asked before a run. */
type RunQuestion = { kind: "predict" | "trace"; prompt: string; options: { id: string; text: string }[] };

interface ChallengeGoal {
  id: string;
  is_new: boolean;
  run: RequirementResult | null;
  text: string;
  status: "met" | "provisional" | "missed" | "unknown";
  detail: string;
  finding: { summary: string; example: { steps?: CounterexampleStep[]; title: string; why: string } | null } | null;
}

interface ChallengeDebrief {
  say: string;
  solutions: string[];
  mistakes: string[];
}

interface ChallengeVerdict {
  /** Whether only the short sweep has run. Such a verdict has only `goals` and `load`. */
  provisional?: boolean;
  is_passed: boolean;
  problems: string[];
  goals: ChallengeGoal[];
  load: LoadResult | null;
  debrief: ChallengeDebrief | null;
  guess: { is_right: boolean; answer: string[]; explanation: string } | null;
  status: ChallengeStatus;
}

/** The work in progress. It belongs to one opening design, so it is set aside when the learner brings another. */
type ChallengeDraft = {
  /** The file of an earlier release has none. */
  opening?: string;
  text: string;
  hints: number;
  /** The drawing that last passed, which the progress log has. */
  passed?: string;
  /** The solution, once it has been shown. */
  solution?: string;
};

type ChallengeOnward = { advice: string; buttons: HTMLElement[] };

interface ChallengeSession extends Record<"view" | "stage" | "body" | "actions" | "story", HTMLElement> {
  challenge: OpenedChallenge;
  draft: ChallengeDraft;
  call(name: "answer" | "check" | "question", request: object): Promise<any>;
  /** Explains that the draft can't be shown, as after a mistake in its file. Without a draft, it rethrows the error. */
  offerRestart(error: Error): void;
  /** Saves an edit. */
  keep(text: string): void;
  judge(
    request: { text: string; is_preview?: boolean; guess?: string[]; hints?: number },
    onProvisional: (verdict: ChallengeVerdict) => void,
  ): Promise<ChallengeVerdict>;
  takeSolution(): Promise<string>;
  takeHint(): Promise<void>;
  /** Updates the hints that were taken, so that they are about the current design. */
  loadHints(): Promise<void>;
  lastHint(): string | undefined;
  hints(): HTMLElement[];
  /** Returns where to go after a pass. */
  onward(): Promise<ChallengeOnward>;
  showWarning(): void;
  followOtherTabs(settle: () => Promise<unknown>, setText: (text: string) => Promise<void>): void;
}

interface Kvorum {
  openChallengeSession(root: HTMLElement, challenge: OpenedChallenge): Promise<ChallengeSession>;
  playStoreChallenge(session: ChallengeSession): Promise<void>;
  playSystemChallenge(session: ChallengeSession): Promise<void>;
  challengeBranches: {
    showFork(root: HTMLElement, challenge: OpenedChallenge): void;
    showStores(root: HTMLElement, list: ChallengeList): Promise<void>;
  };
  challengeParts: {
    /** Returns the address of the lesson if the learner came from there, or else of the list. */
    wayBack(lessonHref: string): string;
    addressOf(id: string): string;
    link(text: string, href: string, look?: string): HTMLElement;
    action(text: string, onclick: () => unknown, look?: string): HTMLButtonElement;
    note(text: string): HTMLElement | "";
    headline(text: string, tone?: string): HTMLElement;
    waiting(text: string): HTMLElement;
    refusal(text: string): HTMLElement;
    sectionTitle(text: string): HTMLElement;
    titledList(title: string, texts: string[]): Children;
    fillWindow(
      root: HTMLElement,
      header: { back: string; place: string; title: string },
      ...content: Children
    ): HTMLElement;
    goalList(
      goals: (Partial<ChallengeGoal> & { text: string; tag?: string })[],
      watcherOf?: (goal: ChallengeGoal) => (() => void) | undefined,
    ): HTMLElement;
    /** Returns the headline of a passing run. */
    outcome(verdict: ChallengeVerdict): Children;
    debrief(debrief: ChallengeDebrief, feedback?: HTMLElement | string): Children;
  };
}
