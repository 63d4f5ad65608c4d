// What `modules/challenge-progress/main.js` provides.

/** How a search in this page ended. After an `error`, the pass is still provisional. */
interface SearchOutcome {
  search: OpenSearch;
  isRefuted: boolean;
  error?: Error;
}

interface Kvorum {
  searches: {
    /** Continues the unfinished searches in the background, and returns all open ones. */
    resume(): Promise<OpenSearch[]>;
    onOutcome(listener: (outcome: SearchOutcome) => void, signal?: AbortSignal): void;
    /** Removes the notice about a refutation for good. */
    dismiss(search: OpenSearch): Promise<void>;
  };
}
