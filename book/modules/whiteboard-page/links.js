// A link contains the whole design, so sharing one uploads nothing.
const PREFIX = "#design=";

/** @param {string} text */
export function linkTo(text) {
  const binary = Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
  // The query may hold the local server's access token, so the link leaves it out.
  const page = location.href.replace(/[?#].*/, "");
  return page + PREFIX + btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Returns the design in the page's address, if it has one. */
export function linkedDesign() {
  // An interview's report links to a load run with the file as plain text.
  if (!location.hash.startsWith(PREFIX)) return new URLSearchParams(location.hash.slice(1)).get("file") ?? undefined;
  try {
    const binary = atob(location.hash.slice(PREFIX.length).replaceAll("-", "+").replaceAll("_", "/"));
    return new TextDecoder("utf-8", { fatal: true }).decode(Uint8Array.from(binary, (it) => it.charCodeAt(0)));
  } catch {
    throw new Error("This link is damaged, so its design wasn't opened. Check that you copied all of it.");
  }
}

/** Removes a link's design from the address, so that a reload shows the learner's own work. */
export function forgetLink() {
  if (/^#(design|file)=/.test(location.hash))
    history.replaceState(history.state, "", location.pathname + location.search);
}
