// The oldest browsers that the pages support. `build.js` lowers all scripts and styles for them.
//
// Safari sets the limit with `DecompressionStream`, Chrome with `color-mix()`, and Firefox with `:has()`. No bundler can lower those.
export const OLDEST_BROWSERS = { Safari: "16.4", Chrome: "111", Firefox: "121" };

/** Each of the three browsers got the last of these features in that version. */
export const SUPPORT_CONDITION = "(width: 1lh) and (color: color-mix(in srgb, red, blue)) and selector(:has(a))";

/** The same browsers, as esbuild names them. Every browser on an iPhone is Safari. */
export const SCRIPT_TARGETS = Object.entries({ ...OLDEST_BROWSERS, iOS: OLDEST_BROWSERS.Safari }).map(
  ([name, version]) => name.toLowerCase() + version,
);
