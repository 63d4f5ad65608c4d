// The types of the optional language model.

/** Settings that the candidate has agreed to. They are stored in the browser, so they never include the key. */
type ModelSetup = Omit<ValidModelSettings, "tokens_max" | "context_tokens"> & {
  /** Settings from an earlier release lack these, and get the defaults. */
  tokens_max?: number;
  context_tokens?: number;
  /** The context window's field as it was typed. An empty field follows the endpoint. */
  typed_context?: string;
  /** Whether the candidate typed a key. */
  needs_key: boolean;
};

interface InterviewModel {
  setup?: ModelSetup;
  /** The API key, which exists only in this page's memory. */
  key: string;
  /** The number of consecutive turns that failed. */
  failures: number;
  /** The `ChatAttempt` that the server last answered, which says what parameters it accepts. */
  accepted: ChatAttempt;
  /** Resolves once the stored settings are loaded. */
  loaded: Promise<unknown>;
  /** `onPreview` gets the words of a streamed question so far, or an empty text to withdraw them. */
  send(
    setup: Omit<ModelSetup, "needs_key"> & { key: string },
    request: { body: string; stream_bytes_max?: number | null },
    signal: AbortSignal,
    onPreview: (text: string) => void,
  ): Promise<ChatOutcome>;
  /** Asks for the key after a reload. Resolves to whether there is one. */
  askForKey(setup: ModelSetup, signal: AbortSignal): Promise<boolean>;
}
