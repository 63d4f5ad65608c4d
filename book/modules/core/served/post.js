// Sends requests to `kvorum learn`.
import { live } from "../deployment.js";

// The link that `kvorum learn` prints carries an access token. The token is kept in local storage, which belongs to one
// port. A cookie would also be sent to every other server on this machine.
const TOKEN_KEY = "kvorum-token";
const address = new URL(location.href);
let unstoredToken = live ? address.searchParams.get("token") : null;
if (unstoredToken) {
  try {
    localStorage.setItem(TOKEN_KEY, unstoredToken);
    unstoredToken = null;
    address.searchParams.delete("token");
    history.replaceState(history.state, "", address);
  } catch {
    // Without storage, the token stays in the address and works for this page only.
  }
}
// The token is read for each request, because the link of a later run may have been opened in another tab.
const authorization = () => {
  let token = unstoredToken;
  try {
    token ??= localStorage.getItem(TOKEN_KEY);
  } catch {
    // If the server needs a token, its error message says so.
  }
  return token ? { Authorization: `Bearer ${encodeURIComponent(token)}` } : undefined;
};

// `signal` ends the request, and with it what the server does for it.
// `read` takes over a successful response, for example to read it as a stream.
/** @type {(path: string, body: object, signal?: AbortSignal, read?: (response: Response) => Promise<any>) => Promise<any>} */
export const post = async (path, body, signal, read) => {
  let response;
  try {
    response = await fetch(path, {
      method: "POST",
      headers: { "Content-Type": "application/json", ...authorization() },
      body: JSON.stringify(body),
      signal,
    });
  } catch {
    if (signal?.aborted) throw new Error("Stopped.");
    throw new Error("The server did not respond. Check that kvorum learn is still running.");
  }
  if (read && response.ok) return read(response);
  const isJson = (response.headers.get("Content-Type") || "").startsWith("application/json");
  const answer = isJson ? await response.json() : { error: await response.text() };
  if (!response.ok) throw new Error(answer.error || response.statusText);
  return answer;
};
