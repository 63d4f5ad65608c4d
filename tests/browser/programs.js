// The command, the browser, and the book as plain files. KVORUM and CHROMIUM name the two programs; tests/run sets them.
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join, sep } from "node:path";
import { gzipSync } from "node:zlib";
import { chromium } from "playwright-core";

export const { KVORUM = "kvorum", CHROMIUM = "chromium" } = process.env;

export const kvorum = (...words) => execFileSync(KVORUM, words, { encoding: "utf8" });

// BOOK names a book folder to serve instead of the embedded one, for example a copy with fewer pages.
export const bookOption = process.env.BOOK ? ["--book", process.env.BOOK] : [];

// Returns the folder of the static site, which is built inside `folder` unless SITE names an existing build.
export const staticSite = (folder) => {
  if (process.env.SITE) return process.env.SITE;
  kvorum("book", "build", "--out", join(folder, "site"), ...bookOption);
  return join(folder, "site");
};

export const launch = () =>
  chromium.launch({
    executablePath: CHROMIUM,
    args: [
      "--disable-gpu",
      "--disable-quic",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
      // The speaking page records a generated tone, and never a real microphone.
      "--use-fake-device-for-media-stream",
      "--use-fake-ui-for-media-stream",
    ],
  });

export const pagesOf = (site) => readdirSync(site).filter((name) => /^(?!(print|toc|404|index)\.).*\.html$/.test(name));

// Any web server: it hands out the files of a folder, compressed, below a path of its own.
export const host = async (site) => {
  const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };
  const names = readdirSync(site, { recursive: true, encoding: "utf8" }).filter(extname);
  const pathOf = (name) => `/book/${name.replaceAll(sep, "/")}`;
  const files = new Map(names.map((name) => [pathOf(name), gzipSync(readFileSync(join(site, name)))]));
  const sent = new Map();
  const server = createServer((request, response) => {
    const url = (request.url ?? "").replace(/\?.*/, "");
    if (!files.has(url)) return response.writeHead(404).end();
    sent.set(url, files.get(url)?.length);
    response
      .writeHead(200, { "Content-Type": TYPES[extname(url)] ?? "text/plain", "Content-Encoding": "gzip" })
      .end(files.get(url));
  });
  await new Promise((listening) => server.listen(0, "127.0.0.1", () => listening(undefined)));
  const { port } = /** @type {any} */ (server.address());
  return { home: `http://127.0.0.1:${port}/book/`, files, sent, close: () => server.close().closeAllConnections() };
};
