// The types of the optional language model. The replies are built in lessons/interviewer/src/model/page.rs.

/** Settings that the candidate has agreed to. They are stored in the browser, so they never include the key. */
interface ModelSetup {
  url: string;
  model: string;
  disclosure: string;
  timeout_seconds: number;
  response_bytes_max: number;
  failures_max: number;
  /** Whether the candidate typed a key. */
  needs_key: boolean;
}

/** A `ChatOutcome`, which the page passes on. */
type ModelOutcome = { kind: string; seconds?: number; detail?: string };

interface InterviewModel {
  setup?: ModelSetup;
  /** The API key, which exists only in this page's memory. */
  key: string;
  /** The number of consecutive turns that failed. */
  failures: number;
  /** Whether the server has answered only a request without a schema. */
  isPlain: boolean;
  /** Resolves once the stored settings are loaded. */
  loaded: Promise<unknown>;
  send(setup: ModelSetup, body: string, signal: AbortSignal): Promise<ModelOutcome>;
  /** Asks for the key after a reload. Resolves to whether there is one. */
  askForKey(setup: ModelSetup, signal: AbortSignal): Promise<boolean>;
}

interface InterviewApp {
  model: InterviewModel;
}
