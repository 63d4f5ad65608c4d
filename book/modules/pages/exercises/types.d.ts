// The types that the scripts of the exercises page share.

type WorkspaceAction = "check" | "run" | "replay";

/** A stored draft. The text is null if the file was deleted. */
interface DraftVersion {
  text: string | null;
  version: unknown;
}

/** An open exercise, hunt or playground, with its draft. `obstacle` says why this site can't run it. */
type ExerciseTask = Omit<OpenedTask, "text" | "version"> & { text: string; version: any; obstacle?: string };

interface LevelsView {
  parts: HTMLElement[];
  update(levels: LevelsState): void;
  /** Says why this site can't check the current level, if it can't. */
  obstacle(): string | undefined;
  /** Hides all levels but the first, and clears the clock. */
  reset(): void;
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
  dataFiles: object;
  loadPyodide(options: object): Promise<any>;
  onTest(name: string): void;
  onCall(): void;
}) => Promise<ExerciseRunner>;
interface Editor {
  text(): string;
  replace(other: string): void;
  mark(line: number): void;
  /** Hides the lines after `after`, through `last`, until the learner clicks `label`. */
  fold(after: number, last: number, label: string): void;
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
