// The types that the scripts of the exercises page share.

type Language = "python" | "java";
type WorkspaceAction = "check" | "run" | "replay";

/** A stored draft. The text is null if the file was deleted. */
interface DraftVersion {
  text: string | null;
  version: unknown;
}

/** An open exercise, hunt or playground. See `PageTask::open` in `book/study`. */
interface ExerciseTask {
  kind: "exercise" | "hunt" | "playground";
  /** The fragment that opens it. */
  exercise: string;
  /** Its id in the answer log. */
  item?: string;
  number: string;
  title: string;
  /** HTML. */
  task: string;
  language: Language;
  file: string;
  starter: string;
  text: string;
  version: unknown;
  revealed: Hints;
  levels?: LevelsState | null;
  needs_threads?: boolean;
  /** The title of its replay, if it has one. */
  story?: string | null;
  /** Why this site can't run it. */
  obstacle?: string;
}

/** The hints that have been shown, and the number of others. */
interface Hints {
  hints: string[];
  left: number;
}

/** The state of an exercise in levels. See `PageTask::levels` in `book/study`. */
interface LevelsState {
  count: number;
  passed: number;
  /** The revealed levels. Each task is HTML. */
  shown: { title: string; task: string }[];
  revealed: Hints;
  clock: { minutes: number; status: string | null; left_ms: number | null };
}

interface LevelsView {
  parts: HTMLElement[];
  update(levels: LevelsState): void;
  focusLatest(): void;
}

/** Without a request, this only starts the worker. */
type ExerciseExchange = (
  request: { call: string } | undefined,
  options: { needsPython: boolean; signal?: AbortSignal; onProgress?(text: string): void },
) => Promise<any>;

interface ExerciseRunner {
  setup: any;
  exchange(request: object): any;
  startPython(): Promise<void>;
  hasCrashed(): boolean;
}

type StartRunner = (host: {
  wasm: BufferSource;
  loadPyodide(options: object): Promise<any>;
  onTest(name: string): void;
  onCall(): void;
}) => Promise<ExerciseRunner>;
interface Editor {
  text(): string;
  replace(other: string): void;
  mark(line: number): void;
  scrollTo(line: number): void;
  focus(): void;
  close(): void;
}

interface WorkspaceLifetime {
  /** Saves the draft, and returns whether that worked. */
  settle(): Promise<boolean>;
  close(): void;
}

interface WorkspaceHost {
  /** Whether the learner came from the path. */
  isPlanned: boolean;
  hasPassed(): boolean;
  onPass(): void;
  readonly next?: { href: string; title: string };
  switchTo(language: Language): void;
}

interface Kvorum {
  /** Set by `editor.js`. */
  editor: {
    edit(settings: {
      parent: HTMLElement;
      text: string;
      language: Language | "script";
      label: string;
      describedBy: string;
      changed(): void;
    }): Editor;
  };
}
