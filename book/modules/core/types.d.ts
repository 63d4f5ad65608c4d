// The types of calls, storage and bundles.

type Children = (Node | string)[];

type KvorumModuleName = "engine" | "plan" | "study";

/** A WebAssembly module of the static site, which runs in a worker. */
interface KvorumModule {
  /** Sends one request. If `bankCall` is given, that call first gives a new worker the question bank. */
  exchange(request: object, options?: { timeoutMs?: number; bankCall?: string; signal?: AbortSignal }): Promise<any>;
  /** Sends a request with the answer log, and saves what it adds. It is repeated if another tab wrote meanwhile. */
  record(request: object, options?: Parameters<KvorumModule["exchange"]>[1]): Promise<any>;
  /** Starts the worker with its data files, and with the question bank if `bankCall` is given. */
  preload(bankCall?: string): Promise<unknown>;
}

type StorageRead = <Result>(request: IDBRequest<Result>) => Promise<Result>;

/** If the browser can't store a value, it lasts as long as the page, and `problem` says why. */
interface KvorumStorage {
  get(key: string): Promise<any>;
  keys(prefix?: string): Promise<string[]>;
  /** Returns whether the value was stored. */
  set(key: string, value: unknown): Promise<boolean>;
  remove(key: string): Promise<boolean>;
  /** Changes a value atomically across tabs, and returns the new value. */
  update(key: string, change: (old: any) => unknown): Promise<any>;
  /** Like `update`, but for the learner's work: until the value is stored, the page warns before it closes. */
  keep(key: string, change: (old: any) => unknown): Promise<any>;
  problem(): { kind: "full" | "blocked" | "newer"; message: string } | null;
  /** Asks the browser not to evict this site's data. */
  persist(): void;
  isPersistent(): Promise<boolean>;
  onChange(listener: (key: string) => void): void;
  /** Runs a transaction that writes `key`, or only reads if `key` is null. Returns whether it committed. */
  transact(
    store: "values" | "log",
    key: string | null,
    work: (store: IDBObjectStore, read: StorageRead) => Promise<void>,
  ): Promise<boolean>;
  /** Tells the listeners in every tab that `key` changed. */
  changed(key: string): void;
  /** Adds an Export button to the banner about a problem. */
  offerExport(download: () => unknown): void;
}

interface SavedAttempt {
  revision?: string;
  at_ms: number;
  kind: "quiz" | "exercise" | "poll" | "mock";
  item: string;
  lesson: number;
  seed: number;
  answer: string;
  right: boolean;
  hints: number;
  elapsed_ms: number;
}

interface KvorumLedger {
  lines(): Promise<string[]>;
  read(): Promise<SavedAttempt[]>;
  add(attempts: object[]): Promise<void>;
  hasUnsaved(): boolean;
  /** Runs `work` on the log and appends the lines that it adds. It is repeated if another tab wrote meanwhile. */
  transact(
    work: (lines: string[], attempts: () => SavedAttempt[]) => Promise<{ told: any; added: string[] }>,
  ): Promise<any>;
  reminder(): Promise<{
    is_due: boolean;
    answers: number;
    has_work: boolean;
    exported_ms: number | null;
    message: string;
  }>;
  /** Notes that the browser has work that no export has. */
  noteWork(): void;
  /**
   * Downloads an export, and returns it with the counts of its work, the reasons for any work that it lacks, and the names
   * of the things that it can't have. With `before_reset`, it is that reset's backup. By default, `onIncomplete` alerts.
   */
  download(
    file?: string,
    options?: { before_reset?: { lesson: number | null; at_ms: number }; onIncomplete?(message: string): void },
  ): Promise<{ text: string; summary?: string; omitted: string[]; left_out: string[] }>;
  upload(file: Blob, options?: { skip_bad?: boolean }): Promise<any>;
}

interface CallOptions {
  /** Receives a line of text about a running exercise. */
  onProgress?(text: string): unknown;
  /** Long calls on different lanes can run at once. */
  lane?: number;
  /** Whether the call may finish in spite of its signal, because that is quicker than replacing its worker. */
  isQuick?: boolean;
  /** Takes over the server's successful response, for example to read it as a stream. */
  readResponse?(response: Response): Promise<unknown>;
}

/** Carries a call in one deployment. */
type Transport = (
  name: keyof Calls,
  request: any,
  signal: AbortSignal | undefined,
  options: CallOptions,
) => Promise<any>;

/** Where the learner's progress and work are kept. */
interface ProgressStore {
  /** Returns the items of work whose keys start with `prefix`. */
  read(prefix: string): Promise<WorkItems>;
  /**
   * Stores `value` if the item is still `expected`, and returns the value that it has now as `found`. So neither a tab
   * nor the terminal can overwrite a version that it hasn't seen.
   */
  swap(key: string, expected: unknown, value: unknown): Promise<{ isSaved: boolean; found?: any }>;
  /** Identifies the progress database, once something has been read from it. */
  home(): string;
  /** Says why nothing can be saved, if that is so. A banner shows it too. */
  problem(): string | undefined;
  /** Returns the keys of the drafts that an earlier release left in the browser, although they belong elsewhere. */
  strayDrafts(): Promise<string[]>;
  /** Makes a call that covers all work. `adopt` stores an item that the call has changed. */
  transfer(
    name: "export" | "import" | "reset",
    sent: object,
    adopt: (key: string, value: unknown, ancestors: unknown[]) => Promise<void>,
  ): Promise<any>;
  /** Downloads the backup for a reset, unless the reset saves its own. */
  backUp(file: string, reset: { lesson: number | null; at_ms: number }): Promise<{ text: string } | undefined>;
  /** Returns false only if the saved attempts fail `test`. A page asks this to avoid a call that needs a download. */
  mayHave(test: (attempts: SavedAttempt[]) => boolean): Promise<boolean>;
  /** Returns whether nothing is saved yet, with the path if that took reading it. */
  firstVisit(): Promise<{ isNew: boolean; path?: StudyPath }>;
  /** Marks a lesson as read. */
  finish(lesson: number): Promise<unknown>;
  finishedLessons(): Promise<number[]>;
  /** Saves from a page that has just been hidden, and may be closing. */
  beforeClose(save: () => unknown, saveInOneRequest?: () => unknown): void;
  canSaveWhileClosing: boolean;
  /** Says where the latest answer was saved. */
  kept(): string;
  /** Says where progress is saved, and how safe it is there. */
  describe(): Promise<string>;
  /** Where else an exercise's draft can change, such as "on disk". */
  otherEditor: string;
  /** What resetting a lesson removes besides its answers. */
  resetRemoves: string;
}

/** The one global. It is how classic scripts hand things over, because a site that is opened from disk can't load modules. */
interface Kvorum {
  /** What the builder's data scripts add. */
  files: Record<string, unknown>;
  /** The bundles that have loaded, and the exports that they share once they have run. `build.js` writes both. */
  bundles: Record<string, { needs: string[]; run(): void }>;
  modules: Record<string, any>;
  import(id: string): Promise<any>;
}

interface Window {
  kvorum: Kvorum;
}
