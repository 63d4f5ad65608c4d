// The types of the whiteboard component. `lessons/interviewer/src/design/board/editor.rs` has the calls behind it.

type BoardPoint = { x: number; y: number };
type BoardRect = BoardPoint & { width: number; height: number };
type BoardSettings = Record<string, string>;
type BoardBehavior = keyof typeof import("./behaviors.js").APPEARANCE;
type BoardTone = "good" | "warning" | "bad" | "neutral";

// The design

type SketchBox = { id: string; kind: string; settings: BoardSettings; at: [number, number] | null };
type SketchArrow = { from: string; to: string; settings: BoardSettings };
type SketchNote = { text: string; at: [number, number] | null };

/** The parts of a design file that the board edits. */
interface Sketch {
  boxes: SketchBox[];
  arrows: SketchArrow[];
  notes: SketchNote[];
  claims: string[];
  events: string[];
  workload: BoardSettings;
  regions: BoardSettings;
}

interface BoardKind {
  preset: string;
  names: string[];
  behavior: BoardBehavior;
  about: string;
  settings: BoardSettings;
  is_opaque: boolean;
  /** Whether the box is a node, a replica or another piece of a store. */
  is_part: boolean;
}

interface BoardField {
  name: string;
  label: string;
  about: string;
  default: string;
  /** Empty if the value is typed. */
  choices: string[];
  is_main: boolean;
  isNew?: boolean;
  /** The architectures of the stores that have this field. Empty means all. */
  architectures: string[];
}

type BoardProblem = { message: string; box?: string; line?: number };
type BoardEdit = { key: string; value: string | null };
type BoardOperation = { title: string; steps: { text: string; arrows: [string, string][] }[] };

interface BoardState {
  text: string;
  ready: boolean;
  problems: BoardProblem[];
}

/** The reply to an edit. `sketch` is null if the file can't be read. */
interface BoardView extends BoardState {
  title?: string | null;
  /** The file to run, which doesn't change with positions or notes. */
  run_text?: string;
  sketch: Sketch | null;
  /** The box of the run that each drawn box is, or is part of. */
  runs_as: Record<string, string>;
  reading: { workload: string; operations: BoardOperation[]; notes: string[] } | null;
  rate?: number | null;
  seconds?: number | null;
  claims: { sentence: string; about: string; required: boolean }[];
  kinds: Record<string, BoardKind>;
  forms: Record<string, BoardField[]>;
  /** The store settings that the scenario dictates. */
  given: BoardSettings;
}

interface ImportedDrawing {
  format: string | null;
  text: string;
  guesses: { id: string; label: string; kind: string; reason: string; confident: boolean }[];
  remarks: string[];
}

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
}

/** An arrow between two shapes. Its key is `arrow:INDEX`. */
interface BoardLink {
  key: string;
  from: BoardShape;
  to: BoardShape;
  label: string;
  isDashed: boolean;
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

type LoadMetrics = Record<
  "end_seconds" | "offered" | "throughput" | "retries" | "error_ratio" | "limited_ratio",
  number
> &
  Record<"p50_ms" | "p99_ms" | "hit_ratio", number | null>;

interface BoxLoad extends Record<"throughput" | "utilization" | "queue", number[]> {
  id: string;
  tier: string;
  region: number;
  zone: number | null;
}

/** The fields of the load model's result that the board uses. */
interface LoadResult {
  overall: LoadMetrics;
  timeline: LoadMetrics[];
  events: { text: string; start_seconds: number; end_seconds: number }[];
  boxes: BoxLoad[];
  backlogs: { id: string; consumer: string; peak: number; is_growing: boolean; lost: number }[];
  bottleneck: { id: string; resource: string; utilization: number; sentence: string };
  recovery_seconds: number | null;
  unreplicated_writes: number | null;
  notes: string[];
  cost: {
    items: { name: string; usd: number }[];
    total_usd: number;
    dynamodb_on_demand_usd: number;
    dynamodb_provisioned_usd: number;
    prices: string;
  };
}

type SystemStep = {
  seconds: number;
  kind: "step" | "fault" | "violation";
  boxes: string[];
  arrow: boolean;
  caption: string;
  inside?: { store: string; line: number; script: string | null } | null;
};

/** A run to play: the steps of the whole design, or a script for one store. */
interface BoardExample {
  steps?: SystemStep[] | null;
  script?: string | null;
}

interface BoardOutcome extends BoardExample {
  claim: string;
  held: boolean;
  why: string;
  fix?: string;
  edits?: BoardEdit[];
}

interface BoardCheck {
  label: string;
  /** A `provisional` check has passed the short sweep, but not yet the random runs. */
  status: "passed" | "provisional" | "failed" | "unknown" | "pending";
  /** Whether the full search, which also looks for a fix, has yet to replace this result. */
  isPartial?: boolean;
  detail?: string;
  fix?: string;
  edits?: BoardEdit[];
  example?: BoardExample | null;
}

type BoardHeadline = { tone: BoardTone; text: string; detail?: string };

interface BoardVerdict {
  checks?: BoardCheck[];
  headline?: BoardHeadline;
  load?: LoadResult;
}

interface BoardResult extends BoardVerdict {
  checks: BoardCheck[];
  /** The load run in sentences, and what it leaves out. */
  summary?: string[];
  notes?: string[];
  error?: string;
  status: "idle" | "running" | "canceled" | "done";
}

/** A box, or a node of a store that is being played. */
type BoardPlace = BoardRect & { id?: string };
type BoardTrip = { path: BoardPlace[]; label: string; tone: string };

interface BoardFrame {
  caption: string;
  time: string;
  /** The marks of the boxes, by their keys. */
  marks: Map<string, BoardMark>;
  trips: BoardTrip[];
  scenery: SVGElement[];
  /** The address of this moment in the node-level player. */
  href?: string;
  store?: string;
}

interface BoardRun {
  length: number;
  /** The room that the run needs besides the drawing. */
  area?: BoardRect;
  /** The nodes that it draws there, which messages go around. */
  seats?: BoardRect[];
  frameAt(index: number): BoardFrame;
}

// The component

/** Limits what the interface offers. A missing entry means everything. */
interface BoardOffer {
  kinds?: string[];
  /** The settings of each behavior and of arrows, each with its allowed values. An empty list allows any value. */
  settings?: Record<string, Record<string, string[]>>;
  /** The settings to show first and mark as new, such as `store.zones`. */
  featured?: string[];
  /** The IDs of the boxes that can be moved and connected, but not changed or deleted. */
  locked?: string[];
  workload?: boolean;
  requirements?: boolean;
  failures?: boolean;
  files?: boolean;
}

type BoardCommand = { label: string; run(): unknown };

interface WhiteboardOptions {
  /** The board fills this element's height. */
  parent: HTMLElement;
  text?: string;
  /** In an interview: its scenario. The board then only edits claims, because the interviewer runs them. */
  scenario?: string;
  readOnly?: boolean;
  /** False hides the header's results and the side panel, and starts no run. True runs even a read-only board. */
  results?: boolean;
  /** Whether the board is the whole page, so that the wheel pans it even without the focus. */
  fillsPage?: boolean;
  /** Whether the starting text is an example, whose boxes may be rearranged to fit the screen. */
  isExample?: boolean;
  title?: Node | string;
  panel?: HTMLElement;
  panelLabel?: string;
  isPanelOpen?: boolean;
  offer?: BoardOffer;
  /** More entries for the menu. */
  commands?: BoardCommand[];
  onChange?(state: BoardState): void;
  /** If this is given, an import opens as another design once this has resolved. Otherwise it is an edit. */
  beforeImport?(name: string): Promise<void>;
  /** Replaces the board's own checks of the claims. */
  judge?(request: {
    text: string;
    signal: AbortSignal;
    report(verdict: BoardVerdict): void;
    run(path: string, request: object): Promise<any>;
  }): Promise<BoardVerdict>;
  onVerdict?(verdict: BoardVerdict & { text: string }): void;
}

interface Whiteboard {
  element: HTMLElement;
  /** Waits for the edits so far. */
  state(): Promise<BoardState>;
  /** Replaces the design in a step that can be undone. */
  setText(text: string): Promise<void>;
  /** Opens another design, with its own history. It doesn't count as a change. */
  open(text: string, options?: { isExample?: boolean }): Promise<void>;
  applyFix(edits: BoardEdit[]): Promise<void>;
  select(id: string): void;
  /** Closes everything that covers the drawing. */
  closeSheets(): void;
  /** Plays the load run on the drawing, second by second. */
  replayRun(): void;
  /** Focuses the canvas, so that typing adds a box. */
  focus(): void;
  showPanel(): void;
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
  whiteboard(options: WhiteboardOptions): Promise<Whiteboard>;
  /** The `uPlot` class, once `apps/whiteboard/uplot.js` has loaded. */
  Plot: any;
}
