// The types that the card and its hosts share.

/** The marks to draw, by name. `ticked` is a point of the open card, and a `missed` mark links to `href`. */
type DrawnMarks = Record<string, { state: MarkState | "ticked"; href: string }>;

interface AnswerBoard {
  box: HTMLElement;
  /** Shows these marks, and the shapes that they need. */
  draw(marks: DrawnMarks): void;
  /** Scrolls a board that doesn't fit to the most of these marks, or of all that it shows. */
  bringIntoView(marks?: string[]): void;
}

interface CardOptions {
  card: AskedCard;
  /** The length of a good answer. */
  seconds: number;
  /** What the main button says while the learner ticks. */
  onwardLabel: string;
  /** Runs once the answer is saved, with the indexes of the ticked points, or with nothing after a skip. */
  onDone(ticked: number[] | undefined): unknown;
  /** Further questions, each of which saves the answer and opens instead of `onDone`. */
  followUps?: { ask: string; open(): void }[];
  /** Replaces the marks that the card's board starts with. */
  before?: DrawnMarks;
}

interface TickingOptions {
  points: string[];
  /** The indexes of the points that start ticked. */
  ticked: number[];
  wholeAnswer: Children;
  /** Says what becomes of the points that aren't ticked. */
  describeMissed(ticked: number[]): Children;
  onTick(ticked: number[], changed: number): void;
}

interface Recording {
  /** The current loudness, from 0 to 1. */
  level(): number;
  /** Releases the microphone, and can be called again. Returns nothing if no sound was recorded. */
  stop(): Promise<Blob | undefined>;
}
