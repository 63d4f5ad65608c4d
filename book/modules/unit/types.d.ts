// The types that the unit player's modules share.

/** A unit of the path, from `book/src/preprocess/units.rs`. */
interface UnitOutline {
  id: string;
  number: number;
  /** The number of units on the path. */
  count: number;
  /** The chapter's number and title. */
  chapter: string;
  title: string;
  minutes: number;
  steps: UnitStepOutline[];
  /** The ID of the card that follows the last question. */
  card: string | null;
  /** The optional cards, each with its heading's anchor and that of the step which offers it. */
  probes: { id: string; anchor: string; after: string; ask: string }[];
  /** The step at which to resume, for the anchor of each step that has left the lesson's units. */
  moved: Record<string, string>;
  /** The anchors of the optional steps and of the deep dives. */
  optional: string[];
  deep_dives: string[];
  /** The exercises and the system challenges. */
  extras: UnitLink[];
}

type UnitStepOutline =
  | { kind: "summary" }
  | { kind: "card"; id: string; anchor: string }
  | { kind: "section" | "question"; id: string }
  | {
      kind: "challenge" | "puzzle";
      id: string;
      title: string;
      reading?: { text: string; href: string } | null;
      until?: string | null;
    };

interface UnitLink {
  title: string;
  note: string;
  href: string;
}

/** One screen of a unit. A step that isn't part of the chapter's text is on the page only while it is shown. */
interface UnitStep {
  kind: UnitStepOutline["kind"] | "optional" | "follow-up" | "closing" | "end";
  /** Whether it takes the whole window, and has its own buttons. */
  isStage?: boolean;
  anchor: string;
  /** For a card that stands in for a section, that section's anchor, under which the place is saved. */
  heading?: string;
  /** For a challenge, the anchor of the last step that explains it. */
  until?: string | null;
  section: HTMLElement;
  /** Starts the step after it has appeared. */
  enter?(): void;
  leave?(): void;
}

/** What a step can ask of the player. */
interface UnitControls {
  advance(): void;
  jumpTo(anchor: string): void;
  /** Returns whether steps follow that explain the challenge at `anchor`, and whether the learner asked for them. */
  teaching(anchor: string): "unexplained" | "offered" | "taught";
  teach(anchor: string): void;
  /** Shows a line above the next step. */
  announce(notice: HTMLElement): void;
}
