// Bundles each folder's main.js into a classic script, because a site that is opened from disk can't load modules.
// The bundles are checked in, so building Kvorum doesn't need Node.js. With --check, this only reports outdated bundles.
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";

const BOOK = new URL("../", import.meta.url);
const BUNDLES = {
  challenge: "generated/site/modules/challenge/main.js",
  "pages/challenges": "generated/site/modules/pages/challenges/main.js",
  "challenge-progress": "generated/site/modules/challenge-progress/main.js",
  "pages/exercises/replay": "generated/site/modules/pages/exercises/replay/main.js",
  frame: "generated/frame.js",
  labs: "generated/labs.js",
  "picture/narrator": "generated/narrator.js",
  "pages/home": "generated/site/modules/pages/home/main.js",
  "pages/progress": "generated/site/modules/pages/progress/main.js",
  "pages/settings": "generated/site/modules/pages/settings/main.js",
  "store-kit": "generated/site/modules/store-kit/main.js",
  whiteboard: "generated/site/modules/whiteboard/main.js",
  "pages/whiteboard": "generated/site/modules/pages/whiteboard/main.js",
  "core/work": "generated/site/modules/core/work/main.js",
};

const options = process.argv.slice(2);
const isCheck = options.includes("--check");
const names = options.filter((option) => option !== "--check");
const unknown = names.find((name) => !Object.hasOwn(BUNDLES, name));
if (unknown) throw new Error(`There is no bundle '${unknown}'. The bundles are ${Object.keys(BUNDLES).join(", ")}.`);

for (const [name, path] of Object.entries(BUNDLES)) {
  if (names.length > 0 && !names.includes(name)) continue;
  const { outputFiles } = buildSync({
    absWorkingDir: fileURLToPath(BOOK),
    entryPoints: [`modules/${name}/main.js`],
    banner: { js: `// Generated from book/modules/${name} by 'npm run build'. Don't edit this file.\n"use strict";` },
    bundle: true,
    minify: true,
    // THIRD-PARTY-NOTICES.txt has the libraries' licenses.
    legalComments: "none",
    format: "iife",
    target: "es2022",
    write: false,
  });
  const file = new URL(path, BOOK);
  if (!isCheck) writeFileSync(file, outputFiles[0].text);
  else if (readFileSync(file, "utf8") !== outputFiles[0].text) {
    console.error(`error: book/${path} is out of date; run npm run build`);
    process.exitCode = 1;
  }
}
