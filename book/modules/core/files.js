// Loads the site's other files: bundles, style sheets and data.
import { hasEngine } from "./capabilities.js";
import { data, isHosted } from "./deployment.js";
import { element } from "./elements.js";

const { kvorum } = window;

// Files without a hash in their names must come from this page's build. The query bypasses older copies in the
// browser's cache. If the check itself fails, the request for the file reports the problem.
export const buildQuery = async () => {
  if (!isHosted) return "";
  const build = data?.dataset.build;
  const current = await fetch("build.txt", { cache: "no-store" })
    .then((response) => (response.ok ? response.text() : build))
    .catch(() => build);
  if (current !== build) throw new Error("The course has been updated. Reload the page to continue.");
  return `?build=${build}`;
};

// What a file of the site puts into `kvorum.files`; a folder's files can be run, but not read.
/** @param {string} name */
export const file = async (name) => {
  if (!(name in kvorum.files)) {
    const src = `${name}.js${await buildQuery()}`;
    await new Promise((onload, reject) => {
      const onerror = () =>
        reject(new Error(`Could not load ${name}.js. Check your network connection, and check that the file exists.`));
      document.head.append(element("script", { src, onload, onerror }));
    });
  }
  return kvorum.files[name];
};

/** @type {Map<string, Promise<unknown>>} */
const requested = new Map();

/** @param {string} path @param {string} query */
const request = (path, query) =>
  new Promise((onload, reject) => {
    const onerror = () => {
      requested.delete(path);
      reject(new Error(`Could not load ${path}. Check your network connection, and then reload the page.`));
    };
    // Scripts with `async: false` download in parallel, and run in the order in which they were added.
    document.head.append(
      path.endsWith(".css")
        ? element("link", { rel: "stylesheet", href: path + query, onload, onerror })
        : element("script", { src: path + query, async: false, onload, onerror }),
    );
  });

/** Loads scripts and style sheets once each, by their paths in the site. @param {string[]} paths */
export async function load(...paths) {
  // A single file already has all that it needs.
  if (!hasEngine) return;
  const query = paths.every((path) => requested.has(path)) ? "" : await buildQuery();
  for (const path of paths) if (!requested.has(path)) requested.set(path, request(path, query));
  await Promise.all(paths.map((path) => requested.get(path)));
}

/** Returns the exports of a module, by its path in `modules/`. `build.js` turns each `import()` into this. @param {string} id */
export async function importModule(id) {
  if (!kvorum.modules[id]) {
    await load(`modules/${id}`);
    const { needs, run } = kvorum.bundles[id];
    await Promise.all(needs.map(importModule));
    if (!kvorum.modules[id]) run();
  }
  return kvorum.modules[id];
}

kvorum.import = importModule;
