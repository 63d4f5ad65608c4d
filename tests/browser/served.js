// `kvorum learn` and a browser, for one file of tests.
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { bookOption, KVORUM, launch, limitRandomRuns } from "./programs.js";
import { EXHAUSTIVE } from "./sweeps.js";

export { KVORUM };

const WAIT_MS = Number(process.env.WAIT_MS ?? 90_000);
export const folder = mkdtempSync(join(tmpdir(), "kvorum-browser-"));
export const record = join(folder, "record.sqlite");
let server, launching, starting;

// Starts `kvorum learn`, and returns the process and the link that it prints.
export const learn = (env = {}, port = "0", database = record) =>
  new Promise((resolve, reject) => {
    // The learner's exercises are in the directory where the command starts.
    const child = spawn(KVORUM, ["learn", "--no-open", "--port", port, "--db", database, ...bookOption], {
      cwd: folder,
      env: { ...process.env, ...env },
    });
    let told = "";
    child.stdout.on("data", (chunk) => {
      told += chunk;
      const link = told.match(/(http:\/\/127\.0\.0\.1:\d+\/\S*)\s/);
      if (link) resolve({ child, link: link[1] });
    });
    child.on("exit", (code) => reject(new Error(`kvorum learn ended with ${code}: ${told}`)));
  });

// Starts this file's server on first use, because many files never need it.
const ownServer = () => {
  starting ??= learn().then(({ child, link }) => {
    server = child;
    return { link, home: new URL("/", link).href, token: new URL(link).searchParams.get("token") };
  });
  return starting;
};

after(async () => {
  await (await launching)?.close();
  server?.kill("SIGINT");
  rmSync(folder, { recursive: true, force: true });
});

// The link that `kvorum learn` printed.
export const servedLink = async () => (await ownServer()).link;

// What the native engine answers.
export const served = async (call, sent) => {
  const { home, token } = await ownServer();
  const headers = { "Content-Type": "application/json", Authorization: `Bearer ${token}` };
  return (await fetch(`${home}api/${call}`, { method: "POST", headers, body: JSON.stringify(sent) })).json();
};

// The server keeps the drafts, so a new browser context would otherwise continue those of an earlier test.
const removeDrafts = async () => {
  for (const prefix of ["challenge/", "drill/", "interview/draft/", "whiteboard/", "place/"])
    for (const [key, expected] of Object.entries((await served("work/read", { prefix })).items))
      await served("work/swap", { key, expected });
};

// Makes the address of a heading open its whole chapter, so that a test can reach any part of it.
export const showWholeLessons = (context) =>
  context.addInitScript(() => {
    try {
      localStorage.setItem("kvorum-lesson-view", "page");
    } catch {
      // A blank or sandboxed frame has no storage.
    }
  });

// Waits until the page shows its content, which it hides while it loads.
export const revealed = (page) => page.locator("html:not(.is-starting, .is-loading)").waitFor({ state: "attached" });

// A page of the book on which nothing may go wrong behind the reader's back. With `stepped`, a heading's address opens
// its step, as it does for a new reader. Animations are off unless a test sets `reducedMotion` to "no-preference".
/** @param {string} name @param {{ stepped?: boolean, [setting: string]: any }} [options] */
export const open = async (name, { stepped = false, ...settings } = {}) => {
  launching ??= launch();
  const own = URL.canParse(name) ? undefined : await ownServer();
  const address = new URL(name, own?.home);
  if (own) address.searchParams.set("token", own.token);
  if (own) await removeDrafts();
  const context = await (await launching).newContext({ reducedMotion: "reduce", ...settings });
  context.setDefaultTimeout(WAIT_MS);
  await limitRandomRuns(context);
  if (!stepped) await showWholeLessons(context);
  const page = await context.newPage();
  const wrong = [];
  page.on("console", (message) => message.type() === "error" && wrong.push(message.text()));
  page.on("pageerror", (error) => wrong.push(String(error)));
  page.on("request", (request) => {
    const { protocol, origin } = new URL(request.url());
    if (protocol.startsWith("http") && origin !== address.origin) wrong.push(`asked ${request.url()}`);
  });
  await page.goto(address.href);
  await revealed(page);
  return { page, wrong, close: () => context.close() };
};

// Calls `check` on each of these pages. They share one tab, which is much faster than a new browser context for each.
export const visit = async (names, settings, check) => {
  const { page, wrong, close } = await open(names[0], settings);
  try {
    for (const [index, name] of names.entries()) {
      if (index > 0) await page.goto(new URL(name, (await ownServer()).home).href);
      await revealed(page);
      await check(page, name, wrong);
    }
  } finally {
    await close();
  }
};

// The rules of the web content accessibility guidelines that a page breaks, and where.
const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
const runAxe = async (page, options) => {
  const { violations } = await page.evaluate(
    (options) =>
      /** @type {any} */ (window).axe.run(document, {
        ...options,
        // Building a selector for each element that passes takes longer than checking the rules.
        resultTypes: ["violations"],
        preload: location.protocol !== "file:",
      }),
    options,
  );
  return violations.map(({ id, nodes }) => `${id} at ${nodes.map((node) => node.target.join(" ")).join(", ")}`);
};

// The two themes have the same markup, so only the contrast can differ.
const contrastInOtherTheme = async (page) => {
  const isDark = await page.evaluate(() => matchMedia("(prefers-color-scheme: dark)").matches);
  const switchTo = async (colorScheme) => {
    await page.emulateMedia({ colorScheme });
    await page.evaluate(async () => {
      await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
      for (const it of document.getAnimations()) if (it instanceof CSSTransition) it.finish();
    });
  };
  await switchTo(isDark ? "light" : "dark");
  const found = await runAxe(page, { runOnly: { type: "rule", values: ["color-contrast"] } });
  await switchTo(isDark ? "dark" : "light");
  return found.map((it) => `in the other theme, ${it}`);
};

export const violations = async (page, /** @type {string[]} */ extraRules = []) => {
  await revealed(page);
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe);
  const rules = Object.fromEntries(["label-content-name-mismatch", ...extraRules].map((id) => [id, { enabled: true }]));
  const found = await runAxe(page, { runOnly: ["wcag2a", "wcag2aa"], rules });
  return EXHAUSTIVE || process.env.BOTH_THEMES ? [...found, ...(await contrastInOtherTheme(page))] : found;
};
