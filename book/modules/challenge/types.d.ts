// The options of a challenge, and the replies to the calls in `book/study/src/quiz/challenge.rs`.

type StoreBranch = "trunk" | "leaderless" | "leader" | "cache";
type ChallengeStatus = "new" | "begun" | "seen" | "passed" | "due";

interface ChallengeList {
  statuses: Record<string, ChallengeStatus>;
  /** `text` is the learner's latest design. */
  stores: { branch: StoreBranch; text: string }[];
  /** For each of those stores, the ID of the challenge that adds each part, by the part's name. */
  origins: Record<string, string>[];
}

interface OpenedChallenge {
  id: string;
  title: string;
  /** 0 the first time, and from 1 for the reviews. */
  round: number;
  story: string;
  goals: string[];
  offer: { kinds: string[]; settings: Record<string, Record<string, string[]>> };
  hint_count: number;
  design: { text: string; origin: "start" | "carried" | "solved" | "refuted"; changes: string[] };
  start: string;
  /** The ID of the store's box. A system challenge has none, and doesn't use the fields below. */
  store: string | null;
  /** The question, or what prevents the failure if it `is_already_met`. */
  ask: string;
  requirements: Pick<ChallengeGoal, "id" | "text" | "is_new">[];
  given_up: string[];
  tray: { name: string }[];
  is_already_met: boolean;
  /** The design whose failure to play. */
  failing: string;
}

interface ChallengeAnswer {
  /** The design after the answer. */
  text: string;
  is_changed: boolean;
  /** What changed, or why nothing did. If there are choices, it is their question. */
  message: string;
  choices: string[];
  /** What the next answer has to send back. */
  pending: unknown;
  wants_help: "hint" | "teach" | null;
  /** Whether the words picked a part that Kvorum had offered, which counts as a hint. */
  is_picked: boolean;
  /** The model answer, if the request `wants_model`. */
  words?: string;
}

type ChallengeGoal = Omit<GoalResult, "status"> & { status: GoalResult["status"] | "provisional" };

/** A goal in a list. It has a status only after a run. */
type ListedGoal = Partial<ChallengeGoal> & { text: string; tag?: string };

interface ChallengeDebrief {
  say: string;
  /** A remark if that sentence describes another design than the learner's. */
  note?: string | null;
  solutions: string[];
  mistakes: string[];
}

interface ChallengeVerdict {
  /** Whether the search has yet to run. Unless the request `defers_search`, such a verdict has only `goals` and `load`. */
  provisional?: boolean;
  is_passed?: boolean;
  problems?: string[];
  goals: ChallengeGoal[];
  load: LoadResult | null;
  debrief?: ChallengeDebrief | null;
  /** How a store differs from the one that its challenge opened with. */
  changes?: string[];
  status?: ChallengeStatus;
}

/** The reply to each call, by its name without `challenge-`. */
interface ChallengeReplies {
  list: ChallengeList;
  open: OpenedChallenge;
  answer: ChallengeAnswer;
  hints: { hints: string[] };
  solution: { text: string };
  check: ChallengeVerdict;
}

interface StudyReplies {
  "challenge-list": ChallengeList;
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

type ChallengeSession = Awaited<ReturnType<typeof import("./session.js").openSession>>;

interface StoreChallengeOptions {
  id: string;
  /** Whether the learner has read the steps, so that the model answer replaces Teach me. */
  isTaught?: boolean;
  /** Shows the steps that explain the challenge. Without it, Teach me shows the hints and `reading`. */
  onTeachMe?(): void;
  reading?: { text: string; href: string };
  /** Called when the learner continues after a pass. */
  onPassed?(result: { change: string; met: number; total: number; isProvisional: boolean }): void;
  /** Handles Continue after a pass, and Skip. */
  onContinue(): void;
}

interface StoreChallenge {
  /** Plays the latest run again. */
  replay(): void;
  destroy(): void;
}
