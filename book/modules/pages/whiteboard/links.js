// A link contains the whole design and any experiment, so sharing one uploads nothing.
const [PREFIX, MOVES_PREFIX] = ["#design=", "&moves="];

/** @param {string} text */
function encode(text) {
  const binary = Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** @param {string} encoded */
function decode(encoded) {
  const binary = atob(encoded.replaceAll("-", "+").replaceAll("_", "/"));
  return new TextDecoder("utf-8", { fatal: true }).decode(Uint8Array.from(binary, (it) => it.charCodeAt(0)));
}

/** @param {string} text @param {StoreExperiment} [experiment] */
export function linkTo(text, experiment) {
  // The query may hold the local server's access token, so the link leaves it out.
  const page = location.href.replace(/[?#].*/, "");
  return (
    page + PREFIX + encode(text) + (experiment?.moves.length ? MOVES_PREFIX + encode(JSON.stringify(experiment)) : "")
  );
}

/** Returns the design in the page's address, if it has one. @returns {{ text?: string, experiment?: StoreExperiment }} */
export function linkedDesign() {
  // An interview's report links to a load run with the file as plain text.
  if (!location.hash.startsWith(PREFIX))
    return { text: new URLSearchParams(location.hash.slice(1)).get("file") ?? undefined };
  try {
    const [text, moves] = location.hash.slice(PREFIX.length).split(MOVES_PREFIX).map(decode);
    const experiment = moves ? JSON.parse(moves) : undefined;
    if (moves && !Array.isArray(experiment.moves)) throw new TypeError("The link has no list of moves.");
    return { text, experiment };
  } catch {
    throw new Error("This link is damaged, so its design wasn't opened. Check that you copied all of it.");
  }
}

/** Removes a link's design from the address, so that a reload shows the learner's own work. */
export function forgetLink() {
  if (/^#(design|file)=/.test(location.hash))
    history.replaceState(history.state, "", location.pathname + location.search);
}
