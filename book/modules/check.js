// Checks the types of the pages' scripts, and that only core/ knows the deployment.
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { sep } from "node:path";
import { fileURLToPath } from "node:url";

const MODULES = new URL(".", import.meta.url);
const ROOT = fileURLToPath(new URL("../../", MODULES));

/** The ways to tell how a page is deployed, or to reach Rust without `call`. */
const DEPLOYMENT_TESTS =
  /core\/(deployment\.js|served\/|static\/)|kvorum-(live|plain)|location\.(protocol|host|port)|["`]\/api\/|kvorum\.modules/;

/** The modules that may have implicit `any` types. Don't add to this list. */
const LAX = [
  "core/(elements|files|fit|ledger|model-transport|storage|served/post|static/(install|interview|offline|wasm|exercises/.*))",
  "lesson/.*",
  "pages/(drill|exercises|interview|review)/[^/]*",
  "picture/player/.*",
  "single-file/.*",
  "study/(keys|parts)",
];
const isLax = new RegExp(`^book/modules/(${LAX.join("|")})\\.js$`);
/** @param {string} path */
const isStrict = (path) => path.startsWith("book/modules/") && !isLax.test(path);

/** @param {string} message */
function report(message) {
  console.error(message);
  process.exitCode = 1;
}

for (const path of readdirSync(MODULES, { recursive: true, encoding: "utf8" }).map((it) => it.replaceAll(sep, "/"))) {
  if (!/^(?!core\/|node_modules\/).+\/.+\.js$/.test(path)) continue;
  for (const [at, line] of readFileSync(new URL(path, MODULES), "utf8").split("\n").entries())
    if (DEPLOYMENT_TESTS.test(line))
      report(`book/modules/${path}:${at + 1}: error: only core/ may know the deployment; use core/capabilities.js`);
}

// tsc applies one setting to all the files that import each other, so it runs twice, and each file gets one run's errors.
for (const noImplicitAny of [true, false]) {
  const { stdout, stderr, status } = spawnSync(
    `tsc --pretty false --noImplicitAny ${noImplicitAny} --skipLibCheck ${!noImplicitAny} --skipDefaultLibCheck`,
    {
      cwd: ROOT,
      shell: true,
      encoding: "utf8",
      maxBuffer: Infinity,
    },
  );
  if (stderr || (status !== 0 && !stdout)) report(`error: tsc failed: ${stderr}`);
  for (const error of stdout.split(/\n(?! )/).filter(Boolean))
    if (isStrict(error.split("(")[0]) === noImplicitAny) report(error);
}
