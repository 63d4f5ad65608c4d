// The types of the optional language model. The replies are built in lessons/interviewer/src/model/page.rs.

/** Settings that the candidate has agreed to. They are stored in the browser, so they never include the key. */
interface ModelSetup {
  url: string;
  model: string;
  disclosure: string;
  /** The extra headers that this endpoint requires of a browser. */
  headers?: Record<string, string> | null;
  timeout_seconds: number;
  /** The token limit for a reply. Settings without one get the default. */
  tokens_max?: number;
  /** The context window, and its field as it was typed. An empty field follows the endpoint. */
  context_tokens?: number;
  typed_context?: string;
  response_bytes_max: number;
  failures_max: number;
  /** Whether the candidate typed a key. */
  needs_key: boolean;
}

/** A preset from lessons/interviewer/providers.toml. */
type ModelProvider = { name: string; url: string; advice: string };

/** A `ChatOutcome`, which the page passes on. */
type ModelOutcome = { kind: string; seconds?: number; detail?: string };

interface InterviewModel {
  setup?: ModelSetup;
  /** The API key, which exists only in this page's memory. */
  key: string;
  /** The number of consecutive turns that failed. */
  failures: number;
  /** The `ChatAttempt` that the server last answered, which says what parameters it accepts. */
  accepted: object;
  /** Resolves once the stored settings are loaded. */
  loaded: Promise<unknown>;
  /** `onPreview` gets the words of a streamed question so far, or an empty text to withdraw them. */
  send(
    setup: ModelSetup & { key: string },
    request: { body: string; stream_bytes_max?: number },
    signal: AbortSignal,
    onPreview: (text: string) => void,
  ): Promise<ModelOutcome>;
  /** Asks for the key after a reload. Resolves to whether there is one. */
  askForKey(setup: ModelSetup, signal: AbortSignal): Promise<boolean>;
}
