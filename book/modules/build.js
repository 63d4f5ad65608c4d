// Builds the pages' scripts and styles for the browsers in browsers.js.
//
// This bundles the modules into classic scripts, because a site that is opened from disk can't load modules. The bundles are
// checked in, so building Kvorum doesn't need Node.js. With --check, this only reports outdated bundles.
//
// A host is a bundle that a page links. Each page's main.js and each target of `import()` is a bundle that a host loads on
// demand. Such a bundle looks a module up in `kvorum.modules` if the frame has it, or if a bundle that it imports has it.
// It gets its own copy of any other module.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { SCRIPT_TARGETS } from "./browsers.js";
import { buildStyles } from "./build-styles.js";

const MODULES = fileURLToPath(new URL(".", import.meta.url));
const GENERATED = join(MODULES, "../generated");
const FRAME = "frame/main.js";
const HOSTS = { [FRAME]: "frame.js", "single-file/main.js": "single-file.js" };
const ON_DEMAND = "site/modules";

/** @type {import("esbuild").BuildOptions} */
const OPTIONS = { absWorkingDir: MODULES, bundle: true, write: false, target: SCRIPT_TARGETS, logLevel: "warning" };

/** Returns a module's ID, which is its path in this folder. @param {string} folder @param {string} path */
const idOf = (folder, path) => relative(MODULES, join(folder, path)).replaceAll(sep, "/");
/** @param {string} folder @param {RegExp} pattern */
const filesIn = (folder, pattern = /\.js$/) =>
  (existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: "utf8" }) : [])
    .map((path) => path.replaceAll(sep, "/"))
    .filter((path) => pattern.test(path) && !path.includes("node_modules"))
    .sort();

const sources = filesIn(MODULES).filter((id) => id.includes("/"));
const { metafile } = await build({
  ...OPTIONS,
  entryPoints: sources,
  outdir: "unused",
  format: "esm",
  external: ["*"],
  metafile: true,
});
const outlines = new Map(Object.values(metafile.outputs).map((it) => [it.entryPoint, it]));

/** @param {string} id @param {string} [kind] */
const importsOf = (id, kind = "import-statement") =>
  (outlines.get(id)?.imports ?? [])
    .filter((it) => it.kind === kind && it.path.startsWith("."))
    .map((it) => posix.join(posix.dirname(id), it.path));

/** Returns `first` and all that `next` leads to. @param {string} first @param {(id: string) => string[]} next */
function reach(first, next) {
  const found = new Set([first]);
  for (const id of found) for (const other of next(id)) found.add(other);
  return [...found];
}

const inFrame = reach(FRAME, importsOf);
const pages = sources.filter((id) => /^pages\/[^/]+\/main\.js$/.test(id));
const entries = [...new Set([...pages, ...sources.flatMap((id) => importsOf(id, "dynamic-import"))])].filter(
  (id) => !inFrame.includes(id),
);

/** Returns the modules that a bundle has, those that it looks up, and the bundles that must run first. @param {string} entry */
function plan(entry) {
  const needs = reach(entry, importsOf).filter((id) => id !== entry && entries.includes(id));
  const elsewhere = new Set([...inFrame, ...needs.flatMap((id) => reach(id, importsOf))]);
  if (elsewhere.has(entry)) throw new Error(`${entry} and one of ${needs.join(", ")} import each other`);
  const own = reach(entry, (id) => importsOf(id).filter((it) => !elsewhere.has(it)));
  const wanted = own.flatMap((id) => [...importsOf(id), ...importsOf(id, "dynamic-import")]);
  return { entry, needs, own, wanted, borrowed: wanted.filter((id) => elsewhere.has(id)) };
}
const plans = entries.map(plan);

for (const id of sources) {
  const copies = plans.filter((it) => it.own.includes(id)).map((it) => it.entry);
  if (copies.length > 1 && /^(export )?let /m.test(readFileSync(join(MODULES, id), "utf8")))
    throw new Error(`${id} has state, but ${copies.join(" and ")} would each have a copy; load it with import()`);
}

/** Bundles `entry`, and puts the exports of `shared` into `kvorum.modules`. @param {string} entry @param {string[]} shared @param {string[]} borrowed */
async function bundle(entry, shared, borrowed) {
  const ids = [...new Set([entry, ...shared])];
  const contents = ids.map((id, at) => `import * as m${at} from "./${id}"; kvorum.modules["${id}"] = m${at};`);
  /** @param {import("esbuild").PluginBuild} plugin */
  const setup = ({ onResolve, onLoad }) => {
    onResolve({ filter: /^\./ }, ({ path, resolveDir, kind }) => {
      const id = idOf(resolveDir, path);
      if (kind === "dynamic-import" && sources.includes(id)) return { path: `bundle:${id}`, external: true };
      return borrowed.includes(id) ? { path: id, namespace: "borrowed" } : undefined;
    });
    onLoad({ filter: /./, namespace: "borrowed" }, ({ path }) => ({
      contents: `export const { ${outlines.get(path)?.exports} } = kvorum.modules["${path}"];`,
    }));
  };
  const { outputFiles = [] } = await build({
    ...OPTIONS,
    stdin: { contents: contents.join("\n"), resolveDir: MODULES },
    plugins: [{ name: "share", setup }],
    format: "iife",
    minify: true,
    // THIRD-PARTY-NOTICES.txt has the libraries' licenses.
    legalComments: "none",
  });
  return outputFiles[0].text.replaceAll('import("bundle:', 'kvorum.import("');
}

/** The text of each file, by its path in `generated/`. @type {Map<string, string>} */
const outputs = new Map();
/** @param {string} path @param {string} entry @param {string} code */
const add = (path, entry, code) =>
  outputs.set(path, `// Generated from book/modules/${entry} by 'npm run build'. Don't edit this file.\n${code}`);

for (const [entry, path] of Object.entries(HOSTS)) {
  const own = reach(entry, importsOf);
  const first = own.flatMap((id) => importsOf(id, "dynamic-import"));
  const later = reach(entry, (id) => (id === entry ? first : (plans.find((it) => it.entry === id)?.wanted ?? [])));
  // The frame shares all of its modules, which is also how the browser tests reach them.
  const shared = (entry === FRAME ? own : later.filter((id) => inFrame.includes(id))).filter(
    (id) => outlines.get(id)?.exports.length,
  );
  const registry = "window.kvorum={files:{},bundles:{},modules:{}};";
  add(path, entry, `"use strict";${registry}${await bundle(entry, ["core/files.js", ...shared], [])}`);
}
for (const { entry, needs, own, borrowed } of plans) {
  const lent = plans.filter((it) => it.needs.includes(entry)).flatMap((it) => it.borrowed);
  const shared = own.filter((id) => lent.includes(id));
  const run = `run(){"use strict";${await bundle(entry, shared, borrowed)}}`;
  add(`${ON_DEMAND}/${entry}`, entry, `kvorum.bundles["${entry}"]={needs:${JSON.stringify(needs)},${run}};\n`);
}
for (const entry of sources.filter((id) => id.endsWith("/worker.js"))) {
  const { outputFiles = [] } = await build({ ...OPTIONS, entryPoints: [entry], format: "esm", minify: true });
  add(`${ON_DEMAND}/${entry}`, entry, outputFiles[0].text);
}

for (const [path, text] of buildStyles(filesIn(MODULES, /\.css$/))) outputs.set(path, text);

/** The options for each library's bundle, by its folder in `book/`. @type {Record<string, import("esbuild").BuildOptions>} */
const LIBRARIES = {
  editor: {
    outfile: "site/editor.js",
    globalName: "kvorum.editor",
    banner: { js: "// CodeMirror 6, MIT: see THIRD-PARTY-NOTICES.txt. Generated by 'npm run build'." },
  },
  uplot: {
    outfile: "site/uplot.js",
    legalComments: "none",
    define: { navigator: '{"language":"en-US"}' },
    banner: { js: "// uPlot: see uplot-license.txt. Generated by 'npm run build'." },
  },
  // mdBook takes its highlighter only from the theme.
  highlight: {
    outfile: "../theme/highlight.js",
    globalName: "hljs",
    banner: {
      js: `/* Generated by 'npm run build'. It contains highlight.js. ${readFileSync(join(MODULES, "../highlight/LICENSE"), "utf8")}*/`,
    },
  },
};
for (const [folder, { outfile = "", ...options }] of Object.entries(LIBRARIES)) {
  const { outputFiles = [] } = await build({
    ...OPTIONS,
    ...options,
    entryPoints: [`../${folder}/entry.js`],
    outfile: join(GENERATED, outfile),
    format: "iife",
    minify: true,
  });
  for (const { path, text } of outputFiles) outputs.set(relative(GENERATED, path).replaceAll(sep, "/"), text);
}

const existing = filesIn(join(GENERATED, ON_DEMAND), /\.(js|css)$/).map((path) => `${ON_DEMAND}/${path}`);
for (const path of new Set([...outputs.keys(), ...existing])) {
  const [file, text] = [join(GENERATED, path), outputs.get(path)];
  if (existsSync(file) && readFileSync(file, "utf8") === text) continue;
  if (process.argv.includes("--check")) {
    console.error(`error: book/generated/${path} is out of date; run npm run build`);
    process.exitCode = 1;
  } else if (text === undefined) rmSync(file);
  else {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}
