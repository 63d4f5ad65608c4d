// The site works in the oldest browsers that it names, according to MDN's data, and tells older ones that it doesn't.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, sep } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { transformSync } from "esbuild";
import { OLDEST_BROWSERS, SCRIPT_TARGETS, SUPPORT_CONDITION } from "../../book/modules/browsers.js";
import { host, kvorum, staticSite } from "./programs.js";
import { folder, open } from "./served.js";

const MDN = createRequire(import.meta.url)("@mdn/browser-compat-data");
const BOOK = new URL("../../book/", import.meta.url);

/** The styles that a browser can ignore, because the page still works without them. */
const OPTIONAL_STYLES = [
  "break-after: avoid",
  "content-visibility",
  "::details-content",
  "field-sizing",
  "@page",
  "print-color-adjust: exact",
  // The bundler adds the prefixed property.
  "text-decoration: dotted",
  "scrollbar-width",
  "text-indent: each-line",
  "text-indent: hanging",
  "text-size-adjust",
  "text-wrap",
  // The next font in the list replaces it.
  "font-family: ui-monospace",
];
/** The names that our scripts use for something else, or only after testing for them. */
const OTHER_NAMES = ["difference", "autocapitalize", "transfer", "resize", "grow", "bytes", "restore", "viewport"];

const site = staticSite(folder);
const server = await host(site);
after(server.close);
writeFileSync(join(folder, "run.kv"), "cluster nodes=3\nput cart milk\n");
const player = join(folder, "player.html");
kvorum("run", join(folder, "run.kv"), "--html", player);

/** Returns the path and the text of each file with this extension. */
const filesIn = (root, extension) =>
  readdirSync(root, { recursive: true, encoding: "utf8" })
    .map((path) => path.replaceAll(sep, "/"))
    .filter((path) => path.endsWith(extension) && !/node_modules|^pyodide\//.test(path))
    .map((path) => [path, readFileSync(join(root instanceof URL ? root.pathname : root, path), "utf8")]);
const matches = (text, pattern) => Array.from(text.matchAll(pattern), (it) => it.slice(1));

/** Returns whether one of the oldest browsers lacks a feature, even with a prefix. */
const isTooNew = (feature) =>
  !!feature?.__compat &&
  Object.entries(OLDEST_BROWSERS).some(([name, oldest]) =>
    [feature.__compat.support[name.toLowerCase()]]
      .flat()
      .every((it) => it.flags || !(Number.parseFloat(`${it.version_added}`.replace("≤", "")) <= Number(oldest))),
  );

test("the built styles need nothing that the oldest browsers lack", () => {
  const pages = [...filesIn(site, ".html").map(([, html]) => html), readFileSync(player, "utf8")];
  const inline = pages.flatMap((html) => matches(html, /<style>(.*?)<\/style>| style="([^"]*)"/gs)).flat();
  const sheets = [...filesIn(site, ".css"), ...filesIn(new URL("generated/single-file/", BOOK), ".css")];
  const css = [...new Set([...sheets.map(([, text]) => text), ...inline])].join(";");

  const { properties, selectors, types, "at-rules": atRules } = MDN.css;
  const functions = { ...types, ...types.color, ...types.image, ...types.gradient, ...types["easing-function"] };
  const found = new Set();
  const check = (name, feature) => isTooNew(feature) && found.add(name);
  for (const [name, value] of matches(css, /(?<=[{;]\s*)([a-z][a-z-]*):([^;{}]*)(?=[;}])/g))
    if (!check(name, properties[name]))
      for (const word of value.split(/[ ,(]/)) check(`${name}: ${word}`, properties[name]?.[word]);
  for (const [name] of matches(css, /(?<![\w:-])([a-z][a-z-]*)\(/g)) check(`${name}()`, functions[name]);
  for (const [colons, name] of matches(css, /(::?)([a-z][a-z-]*)(?=[^;{}]*\{)/g)) check(colons + name, selectors[name]);
  for (const [name] of matches(css, /@([a-z-]+)/g)) check(`@${name}`, atRules[name]);
  assert.deepEqual(
    [...found].filter((it) => !OPTIONAL_STYLES.includes(it)),
    [],
  );
});

test("the built scripts have no newer syntax, and write no newer colors", () => {
  const inline = matches(readFileSync(join(site, "index.html"), "utf8"), /<script>(.*?)<\/script>/gs).flat();
  const scripts = [...filesIn(site, ".js"), ...inline.map((code) => ["index.html", code])];
  for (const [path, code] of scripts) {
    const [lowered, kept] = [SCRIPT_TARGETS, "esnext"].map((target) => transformSync(code, { target }).code);
    assert.ok(lowered === kept, `${path} has syntax that a browser lacks`);
    assert.ok(!code.includes("light-dark("), `${path} has light-dark(); put the color into a style sheet`);
    // The lowered colors follow only the style sheets' own `color-scheme`.
    assert.ok(!code.includes("style.colorScheme"), `${path} sets the color scheme; set the theme's class instead`);
  }
});

// The libraries test for newer features themselves, and reuse many of their names, so this reads only our own modules.
test("the pages' modules use no API that the oldest browsers lack", () => {
  const owners = { ...MDN.api, ...MDN.javascript.builtins };
  const common = /^((HTML\w*|SVG)?Element|Document|Node|Array|Iterator|Map|Set|String|Promise|Blob|Response|Window)$/;
  const [older, newer] = [new Set(OTHER_NAMES), new Set()];
  for (const [owner, members] of Object.entries(owners))
    for (const [name, member] of Object.entries(members))
      if (!isTooNew(member)) older.add(name);
      else if (common.test(owner) && !isTooNew(members)) newer.add(name);

  const found = [];
  for (const [path, source] of filesIn(new URL("modules/", BOOK), ".js").filter(([path]) => path.includes("/"))) {
    const { code } = transformSync(source, { minifyWhitespace: true });
    for (const [owner, name] of matches(code, /\b([A-Z]\w+)\.(\w+)/g))
      if (isTooNew(owners[owner]?.[`${name}_static`] ?? owners[owner]?.[name])) found.push(`${path}: ${owner}.${name}`);
    for (const [name] of matches(code, /\bnew ([A-Z]\w+)\(/g))
      if (isTooNew(owners[name]) && !new RegExp(`(class|const|let) ${name}\\b`).test(code))
        found.push(`${path}: ${name}`);
    for (const [name] of matches(code, /\.(\w+(?=\()|aria\w+)/g))
      if (newer.has(name) && !older.has(name)) found.push(`${path}: ${name}`);
  }
  assert.deepEqual(found, []);
});

const NOTICE = /too old for Kvorum.*Safari 16\.4/;
const noticeOf = (page) => page.evaluate(() => getComputedStyle(document.documentElement, "::before").content);

test("only a browser without the required features gets a notice, even without scripts", async (context) => {
  const { page, close } = await open(`${server.home}index.html`, { serviceWorkers: "block" });
  context.after(close);
  assert.equal(await noticeOf(page), "none");
  await page.route(/\.js$/, (route) => route.abort());
  // An unknown selector imitates a browser that lacks `:has()`.
  assert.ok(SUPPORT_CONDITION.includes("selector(:has("));
  const imitate = (text) => text.replaceAll("selector(:has(", "selector(:unknown(");
  await page.route(/\.css$/, async (route) =>
    route.fulfill({ contentType: "text/css", body: imitate(await (await route.fetch()).text()) }),
  );
  await page.reload();
  assert.match(await noticeOf(page), NOTICE);

  await page.unrouteAll();
  await page.goto(pathToFileURL(player).href);
  assert.equal(await noticeOf(page), "none");
  writeFileSync(join(folder, "older.html"), imitate(readFileSync(player, "utf8")));
  await page.goto(pathToFileURL(join(folder, "older.html")).href);
  assert.match(await noticeOf(page), NOTICE);
});

test("the lowered colors follow the system's theme and the switch, and are light on paper", async (context) => {
  const { page, close } = await open(`${server.home}reference.html`);
  context.after(close);
  const [LIGHT, DARK] = ["rgb(255, 255, 255)", "rgb(18, 21, 28)"];
  const background = () => page.evaluate(() => getComputedStyle(document.documentElement).backgroundColor);
  for (const [colorScheme, own, other] of /** @type {const} */ ([
    ["light", LIGHT, DARK],
    ["dark", DARK, LIGHT],
  ])) {
    await page.emulateMedia({ colorScheme });
    for (const expected of [own, other]) {
      assert.equal(await background(), expected);
      await page.emulateMedia({ media: "print" });
      assert.equal(await background(), LIGHT);
      await page.emulateMedia({ media: "screen" });
      await page.locator("#switch-theme").click();
    }
  }
});

test("the docs name the oldest browsers", () => {
  const text = readFileSync(new URL("README.md", BOOK), "utf8");
  for (const [name, version] of Object.entries(OLDEST_BROWSERS)) assert.ok(text.includes(`${name} ${version}`), name);
});
