// The learner's work. `quizzes/src/work/mod.rs` lists its keys. Each page gives its own values their type.

type WorkItems = Record<string, any>;

/** Another tab or the terminal changed `base` to `theirs`, while this tab changed it to `mine`. */
type DraftConflict = { key: string; base: any; theirs: any; mine: any };

interface DraftOptions {
  /** The version that was edited, if the page may not show the latest one yet. */
  base?: unknown;
  /** Returns what to store after a conflict. By default, this tab's text stays, and the other becomes a copy. */
  resolve?(conflict: DraftConflict): unknown;
}

/** The drafts under one prefix. Reads and writes are immediate, and saving continues in the background. */
interface Drafts {
  /** Loads the drafts. Until then, `get` finds none. */
  refresh(): Promise<void>;
  names(): string[];
  get(name: string): any;
  /** `undefined` removes the draft. */
  set(name: string, value: unknown, options?: DraftOptions): void;
  clear(except?: string): void;
  /** Calls `listener` when another tab, the terminal or a conflict changes a draft. */
  watch(name: string, listener: (value: any) => unknown, signal?: AbortSignal): void;
}

/** A drawing on the whiteboard. It has no `version` until it has been saved to the progress log. */
type DrawingDraft = { key: string; name: string; text: string; used_ms: number; version?: string; isUnsaved?: boolean };

interface KvorumDrawings {
  newKey(): string;
  /** Returns the drafts of all tabs, with the latest one last. */
  list(): Promise<DrawingDraft[]>;
  get(key: string | undefined): DrawingDraft | undefined;
  /** Stores a draft. If another tab has changed it since `base`, it gets a new key, which `onFork` receives. */
  keep(draft: DrawingDraft, base?: DrawingDraft): void;
  onFork?(key: string, copy: DrawingDraft): void;
  /** Writes a draft to the progress log. It never replaces another design, or a version that the draft hasn't seen. */
  save(draft: DrawingDraft): Promise<void>;
  saveAll(): Promise<void>;
  /** Removes a draft, unless it has unsaved edits. */
  forget(draft: DrawingDraft): void;
  /** Keeps a drawing that is being replaced, and returns a sentence that says where it is. */
  keepCopy(title: string, text: string): string;
}
