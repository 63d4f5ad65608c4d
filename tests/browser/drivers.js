// One small interface for three browser engines. Playwright drives Chromium and Firefox. It can only drive its own build of
// WebKit, so the distribution's WebKit is driven through WebDriver, on a virtual display.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { limitRandomRuns } from "./programs.js";

const WAIT_MS = 90_000;
const VIEWPORT = { width: 1280, height: 900 };

/**
 * @typedef {object} Driver
 * @property {(address: string) => Promise<unknown>} goto
 * @property {(work: (argument: any) => any, argument?: any) => Promise<any>} evaluate
 * @property {(selector: string, text?: RegExp) => Promise<unknown>} shows Waits for a visible element with this text.
 * @property {(selector: string, text?: RegExp) => Promise<unknown>} click
 * @property {(selector: string, text: string) => Promise<unknown>} type
 * @property {() => Promise<string[]>} errors Returns the errors that pages have reported.
 * @property {() => Promise<unknown>} close
 */

/** @param {any} browser A browser of either version of Playwright. @param {object} [settings] @returns {Promise<Driver>} */
export const playwrightDriver = async (browser, settings) => {
  const page = await browser.newPage({ viewport: VIEWPORT, ...settings });
  page.setDefaultTimeout(WAIT_MS);
  await limitRandomRuns(page);
  const errors = [];
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  page.on("pageerror", (error) => errors.push(String(error)));
  const find = (selector, hasText) => page.locator(selector, { hasText }).filter({ visible: true }).first();
  return {
    goto: (address) => page.goto(address),
    evaluate: (work, argument) => page.evaluate(work, argument),
    shows: (selector, text) => find(selector, text).waitFor(),
    click: (selector, text) => find(selector, text).click(),
    type: (selector, text) => find(selector).fill(text),
    errors: async () => errors,
    close: () => browser.close(),
  };
};

/** Polls `condition` until it succeeds, and throws its last error after the time limit. @param {() => Promise<any>} condition */
const waitFor = async (condition) => {
  for (const deadline = Date.now() + WAIT_MS; ; await sleep(100)) {
    try {
      return await condition();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
};

const freePort = async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  await once(server.close(), "close");
  return port;
};

/** Runs in the page. WebDriver has no event for errors, so this also starts to collect them. */
const findInPage = (selector, source, flags) => {
  if (!("collectsErrors" in window)) {
    Object.assign(window, { collectsErrors: true });
    const record = (error) => sessionStorage.setItem("errors", `${sessionStorage.getItem("errors") ?? ""}${error}\n`);
    addEventListener("error", (event) => record(event.message));
    addEventListener("unhandledrejection", (event) => record(event.reason));
  }
  const pattern = new RegExp(source, flags);
  const found = [...document.querySelectorAll(selector)].find(
    (element) =>
      element.checkVisibility({ visibilityProperty: true }) &&
      !element.closest("[inert], .is-starting, .is-loading") &&
      pattern.test(element.textContent),
  );
  if (!found || document.readyState !== "complete")
    throw new Error(`${location.href} has no ${selector} with ${pattern}`);
  found.scrollIntoView({ block: "center", behavior: "instant" });
  return found;
};

/** @returns {Promise<Driver>} */
export const webKitDriver = async () => {
  const { Builder } = await import("selenium-webdriver");
  const [port, home] = [await freePort(), mkdtempSync(join(tmpdir(), "kvorum-webkit-"))];
  const server = spawn("xvfb-run", ["-a", "-s", "-screen 0 1400x1100x24", "WebKitWebDriver", `--port=${port}`], {
    detached: true,
    stdio: "ignore",
    env: { ...process.env, HOME: home, NO_AT_BRIDGE: "1", WEBKIT_DISABLE_COMPOSITING_MODE: "1" },
  });
  await once(server, "spawn");
  const stop = () => {
    process.kill(-Number(server.pid));
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  };
  const address = `http://127.0.0.1:${port}`;
  const builder = new Builder().disableEnvironmentOverrides().usingServer(address);
  const browser = await waitFor(() => fetch(`${address}/status`))
    .then(() => builder.withCapabilities({ browserName: "MiniBrowser" }).build())
    .catch((error) => {
      stop();
      throw error;
    });
  await browser.manage().window().setRect(VIEWPORT);
  const find = (selector, { source, flags } = /^/) =>
    waitFor(() => browser.executeScript(findInPage, selector, source, flags));
  return {
    goto: (address) => browser.get(address),
    evaluate: (work, argument) => browser.executeScript(work, argument),
    shows: find,
    click: async (selector, text) => (await find(selector, text)).click(),
    type: async (selector, text) => (await find(selector)).sendKeys(text),
    errors: async () => (await browser.executeScript(() => sessionStorage.getItem("errors")))?.trim().split("\n") ?? [],
    close: () => browser.quit().finally(stop),
  };
};
