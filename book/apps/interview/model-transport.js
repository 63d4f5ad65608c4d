// Carries one request to the language model: through `kvorum learn`, or with fetch in the static site.
"use strict";

(({ interview: app, live, post }) => {
  /** Reads a body until it is over `bytesMax`. @param {Response} response @param {number} bytesMax */
  const limitedText = async (response, bytesMax) => {
    const reader = response.body?.getReader();
    const chunks = [];
    for (let bytes = 0; reader && bytes <= bytesMax; ) {
      const { done, value } = await reader.read();
      if (done) break;
      chunks.push(value);
      bytes += value.length;
    }
    await reader?.cancel();
    return new Blob(chunks).text();
  };

  /** A browser doesn't say why a request failed, so this lists the usual causes. @param {string} url */
  const unreachable = (url) =>
    [
      `Check that it's running at ${url}, and that it allows requests from ${location.origin} (CORS).`,
      "For Ollama, add that address to OLLAMA_ORIGINS.",
      location.protocol === "https:" && url.startsWith("http:")
        ? "Browsers can also block http from an https page."
        : "",
      "With kvorum learn, CORS doesn't apply.",
    ]
      .filter(Boolean)
      .join(" ");

  /** @type {InterviewModel["send"]} */
  const send = async ({ url, model, timeout_seconds, response_bytes_max }, body, signal) => {
    const { key } = app.model;
    if (live) return post("/api/model/send", { url, model, key, timeout_seconds, body }, signal);
    const timeout = AbortSignal.timeout(timeout_seconds * 1000);
    let response, text;
    try {
      response = await fetch(url, {
        method: "POST",
        headers: { "Content-Type": "application/json", ...(key ? { Authorization: `Bearer ${key}` } : {}) },
        body,
        redirect: "manual",
        credentials: "omit",
        cache: "no-store",
        referrerPolicy: "no-referrer",
        signal: AbortSignal.any([signal, timeout]),
      });
      text = await limitedText(response, response_bytes_max);
    } catch {
      signal.throwIfAborted();
      if (timeout.aborted) return { kind: "timeout", seconds: timeout_seconds };
      return { kind: "unreachable", detail: unreachable(url) };
    }
    // The browser hides a redirect's status code.
    const status = response.type === "opaqueredirect" ? 300 : response.status;
    return app.call("model-read", { status, retry_after: response.headers.get("Retry-After"), body: text, key });
  };

  app.model = /** @type {InterviewModel} */ ({ key: "", failures: 0, isPlain: false, send });
})(window.kvorum);
