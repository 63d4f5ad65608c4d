// The command, the browser, and the book as plain files. KVORUM, CHROMIUM and FIREFOX name the programs; tests/run sets them.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { extname, join, sep } from "node:path";
import { gzipSync } from "node:zlib";

export const { KVORUM = "kvorum", CHROMIUM = "chromium", FIREFOX = "/usr/bin/firefox-esr" } = process.env;

// Returns an empty folder that lasts as long as the process. An import writes code into the folder in which it runs.
export const newFolder = () => {
  const folder = mkdtempSync(join(tmpdir(), "kvorum-learner-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  return folder;
};

// Returns a function that runs the command in a folder, with that folder's database.
export const terminalIn =
  (cwd) =>
  (line, input = "") =>
    execFileSync(KVORUM, ["--db", "record.sqlite", ...line.split(" ")], {
      cwd,
      input,
      encoding: "utf8",
      stdio: "pipe",
    });

export const kvorum = (...words) => execFileSync(KVORUM, words, { encoding: "utf8" });

// BOOK names a book folder to serve instead of the embedded one, for example a copy with fewer pages.
export const bookOption = process.env.BOOK ? ["--book", process.env.BOOK] : [];

// Returns the folder of the static site, which is built inside `folder` unless SITE names an existing build.
export const staticSite = (folder) => {
  if (process.env.SITE) return process.env.SITE;
  kvorum("book", "build", "--out", join(folder, "site"), ...bookOption);
  return join(folder, "site");
};

// A test's page lives for a second or two, so optimizing any but its hottest WebAssembly costs more than it saves.
const SHORT_LIVED_PAGES = "--js-flags=--wasm-tiering-budget=1000000000 --wasm-lazy-validation";

/** @param {{ isTimed?: boolean, downloadsPath?: string }} [options] With `isTimed`, code is compiled as it is for a reader. */
export const launch = async ({ isTimed = false, ...options } = {}) =>
  (await import("playwright-core")).chromium.launch({
    ...options,
    executablePath: CHROMIUM,
    args: [
      "--disable-gpu",
      "--disable-quic",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
      ...(isTimed ? [] : [SHORT_LIVED_PAGES]),
      // The speaking page records a generated tone, and never a real microphone.
      "--use-fake-device-for-media-stream",
      "--use-fake-ui-for-media-stream",
    ],
  });

// A standard Firefox, driven through WebDriver BiDi. The preferences turn off its background networking.
// It uses playwright-core 1.63 under an alias, because later versions send a command that Firefox 153 ESR doesn't have.
export const launchFirefox = async (options = {}) =>
  (await import("playwright-firefox-esr")).firefox.launch({
    ...options,
    channel: "moz-firefox",
    executablePath: FIREFOX,
    firefoxUserPrefs: {
      "app.normandy.enabled": false,
      "app.update.disabledForTesting": true,
      "browser.newtabpage.enabled": false,
      "browser.region.network.url": "",
      "browser.region.update.enabled": false,
      "browser.safebrowsing.blockedURIs.enabled": false,
      "browser.safebrowsing.downloads.enabled": false,
      "browser.safebrowsing.malware.enabled": false,
      "browser.safebrowsing.phishing.enabled": false,
      "browser.search.update": false,
      "browser.topsites.contile.enabled": false,
      "datareporting.healthreport.uploadEnabled": false,
      "datareporting.policy.dataSubmissionEnabled": false,
      "datareporting.usage.uploadEnabled": false,
      "dom.push.connection.enabled": false,
      "extensions.getAddons.cache.enabled": false,
      "extensions.systemAddon.update.enabled": false,
      "extensions.update.enabled": false,
      "media.gmp-manager.updateEnabled": false,
      "network.captive-portal-service.enabled": false,
      "network.connectivity-service.enabled": false,
      "network.proxy.type": 0,
      "network.trr.mode": 5,
      "services.settings.server": "data:,#remote-settings-dummy/v1",
      "toolkit.telemetry.enabled": false,
      // A service that is missing from this list can't look up its host.
      "network.dns.disabled": true,
    },
    // Without this variable, a release build ignores `services.settings.server`.
    env: { ...process.env, MOZ_REMOTE_SETTINGS_DEVTOOLS: "1" },
  });

// Passes KVORUM_RANDOM_RUNS to the WebAssembly workers of a page or a context. With few random runs, provisional results
// would double the work, so pages skip them until a test calls `showProvisionalResults`.
export const limitRandomRuns = async (target) => {
  if (!process.env.KVORUM_RANDOM_RUNS) return;
  await target.addInitScript((random_runs) => {
    window.kvorumSkipsProvisional = true;
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (message, ...rest) {
      postMessage.call(this, message?.call === "data/install" ? { ...message, random_runs } : message, ...rest);
    };
  }, Number(process.env.KVORUM_RANDOM_RUNS));
};

export const showProvisionalResults = (page, isShown = true) =>
  page.evaluate((isShown) => {
    window.kvorumSkipsProvisional = !isShown;
  }, isShown);

// Leaves out the pages that only lead to another. Without a query, challenges.html is one of them.
export const pagesOf = (site) =>
  readdirSync(site)
    .filter((name) => /^(?!(print|toc|404|index|challenges)\.).*\.html$/.test(name))
    .filter((name) => !readFileSync(join(site, name), "utf8").includes('http-equiv="refresh"'));

// Serves the files of a folder below a sub-path, as any web server does. Only measurements of downloads need `gzip`.
export const host = async (site, { gzip = false } = {}) => {
  const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };
  const names = readdirSync(site, { recursive: true, encoding: "utf8" }).filter(extname);
  const pathOf = (name) => `/book/${name.replaceAll(sep, "/")}`;
  const files = new Map(names.map((name) => [pathOf(name), readFileSync(join(site, name))]));
  /** @type {Map<Buffer, Buffer>} */
  const compressed = new Map();
  /** Returns a file as it is sent. @param {string} path */
  const bodyOf = (path) => {
    const file = files.get(path);
    if (!file || !gzip) return file;
    if (!compressed.has(file)) compressed.set(file, gzipSync(file));
    return compressed.get(file);
  };
  /** The bytes sent for each path, over all requests. @type {Map<string, number>} */
  const sent = new Map();
  const server = createServer((request, response) => {
    const url = (request.url ?? "").replace(/\?.*/, "");
    const body = bodyOf(url);
    if (!body) return response.writeHead(404).end();
    sent.set(url, (sent.get(url) ?? 0) + body.length);
    if (gzip) response.setHeader("Content-Encoding", "gzip");
    response.writeHead(200, { "Content-Type": TYPES[extname(url)] ?? "text/plain" }).end(body);
  });
  await new Promise((listening) => server.listen(0, "127.0.0.1", () => listening(undefined)));
  const { port } = /** @type {any} */ (server.address());
  return {
    home: `http://127.0.0.1:${port}/book/`,
    files,
    bodyOf,
    sent,
    close: () => server.close().closeAllConnections(),
  };
};
