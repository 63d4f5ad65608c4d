/** How a search in this page ended. After an `error`, the pass is still provisional. */
interface SearchOutcome {
  search: OpenSearch;
  isRefuted: boolean;
  error?: Error;
}
