// The types of the whiteboard component. Those of its calls are generated, in `book/generated/calls.d.ts`.

/// <reference path="../../generated/calls.d.ts" />

type BoardPoint = { x: number; y: number };
type BoardRect = BoardPoint & { width: number; height: number };
type BoardSettings = Record<string, string>;
type BoardBehavior = keyof typeof import("./behaviors.js").APPEARANCE;
type BoardTone = "good" | "warning" | "bad" | "neutral";

// The design

type Sketch = GraphSketch;

type BoardField = Omit<FormField, "belongs_to_part">;
type BoardState = Pick<BoardView, "text" | "ready" | "problems">;
/** A view with the number of machines that each box had in the last load run. */
type SizedView = BoardView & { sizes?: Map<string, number> };

// The picture

/** A box or a note with its place. Its key is `box:ID` or `note:INDEX`. */
interface BoardShape extends BoardRect {
  key: string;
  /** The box's ID, or an empty string for a note. */
  id: string;
  behavior: BoardBehavior | "box" | "note";
  name: string;
  lines: string[];
  detail: string;
  runsAs: string;
  /** Its entry in `node_numbers`. */
  node?: string;
}

/** An arrow between two shapes. Its key is `arrow:INDEX`. */
interface BoardLink {
  key: string;
  from: BoardShape;
  to: BoardShape;
  label: string;
  isDashed: boolean;
  /** Whether it is only drawn, and carries no operation. */
  isUnused: boolean;
  /** Its offset from the middle of the boxes' sides, which separates arrows between the same two boxes. */
  lane: number;
}

type BoardScene = { shapes: BoardShape[]; links: BoardLink[] };
/** A cubic Bézier curve. */
type BoardCurve = [BoardPoint, BoardPoint, BoardPoint, BoardPoint];

/** What a run shows on a box or an arrow. */
interface BoardMark {
  state?: string;
  badge?: string;
  tone?: BoardTone;
  utilization?: number;
  /** How full a queue is, from 0 to 1. */
  fill?: number;
  /** The direction of an arrow's traffic, relative to the way that it is drawn. */
  flow?: "forward" | "backward";
  description?: string;
}

// Results

/** A run to play: the steps of the whole design, or a script for one store. */
interface BoardExample {
  steps?: CounterexampleStep[] | null;
  script?: string | null;
}

/** A fix's instruction and its edits. Without an instruction, the search found none. */
type BoardRemedy = { fix?: string | null; edits?: SettingEdit[] };

interface BoardOutcome extends BoardExample, BoardRemedy {
  claim: string;
  held: boolean;
  why: string;
  /** The heading of a run that isn't a check of the design. Such a run has no verdict. */
  title?: string;
  /** What the last step shows in place of `fix`. */
  remedy?: HTMLElement;
}

interface BoardCheck extends BoardRemedy {
  label: string;
  /** A `provisional` check has passed the short sweep, but not yet the random runs. */
  status: "passed" | "provisional" | "failed" | "unknown" | "pending";
  /** Whether the full search, which also looks for a fix, has yet to replace this result. */
  isPartial?: boolean;
  /** What a reader needs first, and the whole record. */
  brief?: ResultBrief;
  detail?: string;
  example?: BoardExample | null;
}

type BoardHeadline = { tone: BoardTone; text: string; detail?: string };

interface BoardResult {
  load?: LoadResult;
  checks: BoardCheck[];
  /** The headline of the failures so far, and the order in which to show the checks. */
  overview?: OverviewReply;
  /** The load run in sentences, and what it leaves out. */
  summary?: string[];
  notes?: string[];
  error?: string;
  status: "idle" | "running" | "canceled" | "done";
}

/** What a playback says about its run. The last step shows the verdict, the reason and the fix. */
type PlaybackLabels = { title: string; verdict: string; tone: string; why: string; fix?: HTMLElement };

/** A step that has been drawn. */
interface PlaybackFrame {
  /** What the picture shows, in one sentence before the caption. */
  claim?: string;
  caption: string;
  time: string;
  /** Moves its messages. The progress is from 0 to 1. */
  move(progress: number): void;
  /** The address of this moment in the node-level player. */
  href?: string;
  store?: string;
}

// The component

/** Limits what the interface offers. A missing entry means everything. */
interface BoardOffer {
  kinds?: string[];
  /** The settings of each behavior and of arrows, each with its allowed values. An empty list allows any value. */
  settings?: Record<string, Record<string, string[]>>;
  /** The IDs of the boxes that can be moved and connected, but not changed or deleted. */
  locked?: string[];
  workload?: boolean;
  requirements?: boolean;
  failures?: boolean;
  files?: boolean;
}

interface StoreOffer {
  /** Whether parts can be added and removed, and whether a tray lists them. */
  isEditable: boolean;
  hasTray: boolean;
  /** Whether the user can send requests and cause faults. */
  hasExperiments: boolean;
  /** Keeps the moves of those experiments while the store is closed. */
  experiment?: { get(): StoreExperiment | undefined; set(experiment: StoreExperiment): void };
  /** The IDs of the requirements to check. If this is missing, all are checked. */
  requirements?: string[];
  /** A link below the requirements. */
  command?: BoardCommand;
}

interface OpenStoreOptions extends StoreOffer {
  design: import("./design.js").BoardDesign;
  /** The ID of the store's box, and its name. */
  id: string;
  name: string;
  /** Whether a failed requirement offers a fix. */
  hasFixes: boolean;
  /** Shows only this run. Closing it closes the store. */
  replay?: { run: StoreRun; labels: PlaybackLabels };
  onUpdate(): void;
  onClose(): void;
}

type BoardCommand = { label: string; run(): unknown };

interface WhiteboardOptions {
  /** The board fills this element's height. */
  parent: HTMLElement;
  text?: string;
  /** In an interview: its scenario. The board then only edits claims, because the interviewer runs them. */
  scenario?: string;
  /** Whether a new store starts without parts, unless it names a product. */
  buildsStore?: boolean;
  readOnly?: boolean;
  /** False hides the header's results and the side panel, and starts no run. True runs even a read-only board. */
  results?: boolean;
  /** Whether the board is the whole page, so that the wheel pans it even without the focus. */
  fillsPage?: boolean;
  /** Whether the editor of the tables takes the place of the drawing. */
  showsTables?: boolean;
  /** Whether the starting text is an example, whose boxes may be rearranged to fit the screen. */
  isExample?: boolean;
  title?: Node | string;
  offer?: BoardOffer;
  /** What an open store offers. By default, limited `settings` lock its parts. */
  store?: Partial<StoreOffer>;
  /** More entries for the menu. */
  commands?: BoardCommand[];
  onChange?(state: BoardState): void;
  /** If this is given, an import opens as another design once this has resolved. Otherwise it is an edit. */
  beforeImport?(name: string): Promise<void>;
  onVerdict?(verdict: BoardResult & { text: string }): void;
}

interface Whiteboard {
  element: HTMLElement;
  /** Waits for the edits so far. */
  state(): Promise<BoardState>;
  /** Replaces the design in a step that can be undone. */
  setText(text: string): Promise<void>;
  /** Opens another design, with its own history. It doesn't count as a change. */
  open(text: string, options?: { isExample?: boolean }): Promise<void>;
  applyFix(edits: SettingEdit[]): Promise<void>;
  /** Opens the settings of a box, and focuses `setting` if it is given. */
  select(id: string, setting?: string): void;
  /** Shows the inside of a store, or the whole system again. */
  openStore(id: string | undefined): void;
  /** Closes everything that covers the drawing. */
  closeSheets(keepsStore?: boolean): void;
  /** Plays the load run on the drawing, second by second. */
  replayRun(): void;
  /** Focuses the canvas, so that typing adds a box. */
  focus(): void;
  sketch(): Sketch | null;
  /** Shows this many requests per second on the client, instead of the design's own rate. */
  showRate(rate: number | undefined): void;
  showProblems(): void;
  showLoad(load: LoadResult | undefined): void;
  showImport(): void;
  notify(message: string): void;
  play(outcome: BoardOutcome): Promise<void>;
  stop(): void;
  /** Returns a small picture of any design. */
  thumbnail(sketch: Sketch): SVGElement;
  destroy(): void;
}

interface Window {
  /** Makes the pages ask only for final results. Tests with few random runs set it, to avoid sweeping twice. */
  kvorumSkipsProvisional?: boolean;
}

interface Kvorum {
  /** The `uPlot` class, once `uplot.js` has loaded. */
  Plot: any;
}
