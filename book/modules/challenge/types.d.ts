// The options of a challenge, its draft, and its goals as the page shows them.

type ChallengeGoal = Omit<GoalResult, "status"> & { status: GoalResult["status"] | "provisional" };

type ChallengeVerdict = Omit<ChallengeCheck, "goals"> & { goals: ChallengeGoal[] };

/** A goal in a list. It has a status only after a run. */
type ShownGoal = Partial<ChallengeGoal> & { text: string; tag?: string };

/** The work in progress. It belongs to one opening design, so it is set aside when the challenge opens with another. */
type ChallengeDraft = {
  /** The file of an earlier release has none. */
  opening?: string;
  text: string;
  hints: number;
  /** Whether the learner has picked a wrong option, or has searched the parts. */
  has_picked?: boolean;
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
