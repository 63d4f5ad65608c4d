// The types that the scripts of the exercises page share.

/// <reference path="replay/types.d.ts" />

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

interface ExerciseBackend {
  /** Where else a draft can be changed, such as "on disk". */
  elsewhere: string;
  call(name: string, sent: object): Promise<any>;
  open(wanted: { exercise: string; language?: Language }): Promise<ExerciseTask>;
  passed(): Promise<string[]>;
  /** `found` is the stored draft, if it no longer has `version`. */
  look(task: ExerciseTask, version: unknown): Promise<{ version?: unknown; found?: DraftVersion }>;
  save(
    task: ExerciseTask,
    text: string,
    version: unknown,
  ): Promise<{ version?: unknown; found?: DraftVersion; isVolatile?: boolean }>;
  prepare(task: ExerciseTask): Promise<void>;
  /** Runs the draft. Only a check records its result. */
  execute(
    task: ExerciseTask,
    action: WorkspaceAction,
    text: string,
    signal: AbortSignal,
    onProgress: (text: string) => void,
  ): Promise<any>;
  /** Runs the parts that the learner has passed together. */
  replayStore(parts: WritablePart[], signal: AbortSignal, onProgress: (text: string) => void): Promise<CodeReplay>;
}

interface ExerciseChecker {
  /** Without a request, this only starts the worker. */
  exchange(
    request: { call: string } | undefined,
    options: { needsPython: boolean; signal?: AbortSignal; onProgress?(text: string): void },
  ): Promise<any>;
}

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
declare var startRunner: StartRunner;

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

interface ExercisesApp {
  backend: ExerciseBackend;
  checker: ExerciseChecker;
  draft(
    task: ExerciseTask,
    describedBy: string,
  ): WorkspaceLifetime & {
    box: HTMLElement;
    note: HTMLElement;
    question: HTMLElement;
    editor: Editor;
    replace(text: string): void;
  };
  picture(svg: string): HTMLElement;
  result(told: any): HTMLElement[];
  /** Asks a question in `place`, and calls `act` if the learner presses `answer`. */
  /** Makes a call about a task. It passes the reply to `show`, or puts the error in `problem`. */
  request(
    task: ExerciseTask,
    problem: HTMLElement,
    name: string,
    show: (told: any) => void,
    more?: object,
  ): Promise<void>;
  confirm(place: HTMLElement, question: string, answer: string, act: () => void): void;
  /** `onChange` is called when the learner reaches another level. */
  levels(task: ExerciseTask, onChange: (levels: LevelsState) => void): LevelsView;
  taskPanel(task: ExerciseTask, hasPassed: () => boolean): { panel: HTMLElement; levels?: LevelsView };
  workspace(
    task: ExerciseTask,
    host: WorkspaceHost,
  ): WorkspaceLifetime & { section: HTMLElement; title: string; open(): void };
}

interface Kvorum {
  exercises: ExercisesApp;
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
