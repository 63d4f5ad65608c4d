// The static site shows a new learner's first failure and first store from calls that its builder recorded.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { answerChallenge, control, reachChallenge } from "./boards.js";
import { totalBytes } from "./downloads.js";
import { host, staticSite } from "./programs.js";
import { folder, open } from "./served.js";

const FIRST_FAILURE_BYTES_MAX = 2_500_000;
const STUDY_MODULE = /study-\w+\.bin$/;

const server = await host(staticSite(folder), { gzip: true });
after(server.close);

/** Opens a page that makes no call, in a new browser profile. */
const openSite = async (context) => {
  server.sent.clear();
  const { page, wrong, close } = await open(`${server.home}glossary.html`, { stepped: true, serviceWorkers: "block" });
  context.after(close);
  return { page, wrong };
};

test(`the first failure plays after at most ${FIRST_FAILURE_BYTES_MAX} bytes, while the rest loads`, async (context) => {
  const { page, wrong } = await openSite(context);
  let release = (_) => {};
  const released = new Promise((resolve) => {
    release = resolve;
  });
  await page.route(STUDY_MODULE, (route) => released.then(() => route.continue()));
  /** @type {Set<string>} */
  const requested = new Set();
  page.on("request", (request) => requested.add(new URL(request.url()).pathname));
  const preloading = page.waitForRequest(STUDY_MODULE);
  // A file counts in full from its request, so that the result doesn't depend on which download ends first.
  let bytes = 0;
  await page.exposeFunction("countBytes", () => {
    bytes ||= totalBytes(new Map([...requested].map((path) => [path, server.bodyOf(path)?.length ?? 0])));
  });
  await page.addInitScript(() => {
    const count = () => document.querySelector(".store-challenge .scene-run") && Reflect.get(window, "countBytes")();
    new MutationObserver(count).observe(document, { childList: true, subtree: true });
  });

  await page.goto(`${server.home}challenges.html?challenge=power-failure`);
  await reachChallenge(page, "failed");
  await control(page, "region", "Before, which fails").waitFor();
  context.diagnostic(`${bytes} bytes`);
  assert.ok(bytes > 0 && bytes <= FIRST_FAILURE_BYTES_MAX, `${bytes} bytes: ${[...requested].join(" ")}`);

  // An answer that comes before the module waits for it.
  await preloading;
  const answered = answerChallenge(page, "a write-ahead log");
  await page.locator('.store-challenge[aria-busy="true"]').waitFor();
  assert.ok(await control(page, "button", "Teach me").isEnabled());
  release(undefined);
  await answered;
  await reachChallenge(page, "passed");
  assert.deepEqual(wrong, []);
});

test("the store of a learner who has passed nothing is drawn without WebAssembly", async (context) => {
  const { page, wrong } = await openSite(context);
  for (const store of ["carts", "orders", "cache"]) {
    const picture = await page.evaluate(async (store) => {
      const parent = document.createElement("div");
      const { mountLearnerStore } = await window.kvorum.import("challenge/main.js");
      await mountLearnerStore(parent, { store });
      return parent.textContent;
    }, store);
    assert.match(picture, /Hash map/);
  }
  assert.deepEqual([[...server.sent.keys()].filter((path) => path.endsWith(".bin")), wrong], [[], []]);
});

test("every recorded reply equals the reply of the page's own module", async (context) => {
  const { page } = await openSite(context);
  const names = [...server.files.keys()].flatMap((path) => /recorded\/[\w-]+(?=\.js$)/.exec(path)?.[0] ?? []);
  assert.equal(names.length, 2);
  for (const name of names) {
    const calls = await page.evaluate(async (name) => {
      const { modules } = window.kvorum;
      const send = (name, { action, ...request }) =>
        modules["core/call.js"].call(action ? `board/${action}` : name, request);
      const recorded = await modules["core/files.js"].file(name);
      return Promise.all(recorded.map(async (it) => ({ ...it, live: await send(it.call, it.request) })));
    }, name);
    assert.ok(calls.length > 0);
    for (const { call, reply, live } of calls) assert.deepEqual(reply, live, `${name}: ${call}`);
  }
});
