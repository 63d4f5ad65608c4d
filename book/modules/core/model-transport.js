// Carries one request to the language model: through `kvorum learn`, or with fetch in the static site.

import { call } from "./call.js";
import { live } from "./deployment.js";

/** The shortest time between two previews in the static site, where each one parses the whole response so far. */
const PREVIEW_INTERVAL_MS = 100;
/** The names and addresses of this computer and of a private network. */
const LOCAL_HOSTS = /^(127|10|192\.168|172\.(1[6-9]|2\d|3[01]))\.[\d.]+$|^\[(::1\]|f[cd])|(^|\.)local(host)?$/;

/**
 * Reads a body until it is over `bytesMax`, and passes each piece to `onText`.
 * @param {Response} response @param {number} bytesMax @param {(text: string) => void} onText
 */
const readPieces = async (response, bytesMax, onText) => {
  const [reader, decoder] = [response.body?.getReader(), new TextDecoder()];
  for (let bytes = 0; reader && bytes <= bytesMax; ) {
    const { done, value } = await reader.read();
    onText(decoder.decode(value, { stream: !done }));
    if (done) break;
    bytes += value.length;
  }
  await reader?.cancel();
};

/**
 * Reads the JSON lines from `kvorum learn`: any number of previews, and then the outcome.
 * @param {Response} response @param {(text: string) => void} onPreview
 */
const readRelayed = async (response, onPreview) => {
  let unfinished = "";
  /** @type {ChatOutcome} */
  let outcome = { kind: "unreachable", detail: "Check that kvorum learn is still running." };
  await readPieces(response, Infinity, (text) => {
    const lines = (unfinished + text).split("\n");
    unfinished = lines.pop() ?? "";
    for (const line of lines.map((json) => JSON.parse(json))) {
      if (line.kind) outcome = line;
      else onPreview(line.preview);
    }
    // A broken connection leaves the outcome above.
  }).catch(() => {});
  return outcome;
};

/**
 * Returns `Retry-After`, with a date converted to seconds. They count from the server's `Date` if CORS exposes it.
 * @param {Headers} headers
 */
const retryAfterInSeconds = (headers) => {
  const value = headers.get("Retry-After");
  if (!value?.endsWith("GMT")) return value;
  const nowMs = Date.parse(headers.get("Date") ?? "") || Date.now();
  return String(Math.max(0, Date.parse(value) - nowMs) / 1000);
};

/** Returns whether the browser asks before a site can reach `url`, and hasn't been allowed to. @param {string} url */
const lacksLocalAccess = async (url) => {
  if (!LOCAL_HOSTS.test(new URL(url).hostname)) return false;
  const name = /** @type {PermissionName} */ ("local-network-access");
  // A browser without this permission rejects its name.
  const permission = await navigator.permissions?.query({ name }).catch(() => undefined);
  return permission !== undefined && permission.state !== "granted";
};

/** A browser doesn't say why a request failed, so this lists the usual causes. @param {string} url */
const unreachable = async (url) =>
  [
    (await lacksLocalAccess(url))
      ? "A public site needs the browser's permission for local network access, so allow that in this site's settings."
      : "",
    `Check that it's running at ${url}, and that it allows requests from ${location.origin} (CORS).`,
    "For Ollama, add that address to OLLAMA_ORIGINS.",
    location.protocol === "https:" && url.startsWith("http:") ? "Browsers can also block http from an https page." : "",
    "With kvorum learn, CORS doesn't apply.",
  ]
    .filter(Boolean)
    .join(" ");

/** @type {InterviewModel["send"]} */
export const send = async (
  { url, model, key, headers, timeout_seconds, response_bytes_max },
  request,
  signal,
  onPreview,
) => {
  const { body, stream_bytes_max } = request;
  if (live) {
    const sent = { url, model, key, timeout_seconds, body, stream: true };
    return call("model/send", sent, signal, { readResponse: (response) => readRelayed(response, onPreview) });
  }
  const timeout = AbortSignal.timeout(timeout_seconds * 1000);
  // Safari has `AbortSignal.any` only from 17.4.
  const either = new AbortController();
  signal.throwIfAborted();
  for (const it of [signal, timeout]) it.addEventListener("abort", () => either.abort(), { signal: either.signal });
  let response;
  let [text, isReading] = ["", true];
  const showPreviews = async () => {
    for (let shown = ""; isReading; await new Promise((resolve) => setTimeout(resolve, PREVIEW_INTERVAL_MS))) {
      if (text === shown) continue;
      shown = text;
      const { preview } = await call("interview/model-read", { status: 200, body: text, key, partial: true });
      if (isReading) onPreview(preview ?? "");
    }
  };
  try {
    response = await fetch(url, {
      method: "POST",
      headers: { ...headers, "Content-Type": "application/json", ...(key ? { Authorization: `Bearer ${key}` } : {}) },
      body,
      redirect: "manual",
      credentials: "omit",
      cache: "no-store",
      referrerPolicy: "no-referrer",
      signal: either.signal,
    });
    // If a preview fails, the final read below reports the problem.
    if (stream_bytes_max && response.ok) showPreviews().catch(() => {});
    await readPieces(response, stream_bytes_max ?? response_bytes_max, (piece) => {
      text += piece;
    });
  } catch {
    signal.throwIfAborted();
    if (timeout.aborted) return { kind: "timeout", seconds: timeout_seconds };
    return { kind: "unreachable", detail: await unreachable(url) };
  } finally {
    isReading = false;
  }
  // The browser hides a redirect's status code.
  const status = response.type === "opaqueredirect" ? 300 : response.status;
  return /** @type {ChatOutcome} */ (
    await call("interview/model-read", { status, retry_after: retryAfterInSeconds(response.headers), body: text, key })
  );
};

/** Returns the settings in the environment of `kvorum learn`. The static site has none. */
export const readDefaults = async () => (live ? call("model/defaults", {}) : {});
