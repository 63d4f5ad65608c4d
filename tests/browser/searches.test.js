// The search behind a provisional pass, under `kvorum learn` and as a static site. The tests of one mode follow one learner.
import assert from "node:assert/strict";
import { after, afterEach, before, describe, test } from "node:test";
import { pathToFileURL } from "node:url";
import { control, hasPart, press, reachChallenge, solveChallenge } from "./boards.js";
import { staticSite } from "./programs.js";
import { folder, open, violations } from "./served.js";
import { deployments } from "./sweeps.js";

/** A failover can promote the replica that lacks a write, but it doesn't in the story. */
const LUCKY_ANSWER = "a primary with W = 2";
const REFUTED = /The search found a run in which your store .*A read sees every acknowledged write/;
const HOLD_KEY = "holds-searches";

/** Shows provisional results, and holds back every search while the page's storage says so. It runs in the page. */
const controlSearches = (key) => {
  window.kvorumSkipsProvisional = false;
  const released = async () => {
    while (localStorage.getItem(key)) await new Promise((resolve) => setTimeout(resolve, 20));
  };
  const [{ postMessage }, { fetch }] = [Worker.prototype, window];
  Worker.prototype.postMessage = function (message, ...rest) {
    const send = () => postMessage.call(this, message, ...rest);
    message?.call === "challenge/search" ? released().then(send) : send();
  };
  window.fetch = (address, options) =>
    address === "/api/challenge/search" ? released().then(() => fetch(address, options)) : fetch(address, options);
};

for (const isStatic of deployments("static"))
  describe(isStatic ? "the static site, offline" : "kvorum learn", () => {
    let page, wrong, close;
    before(async () => {
      const home = isStatic ? pathToFileURL(`${staticSite(folder)}/`).href : "";
      const device = { stepped: true, offline: isStatic, viewport: { width: 390, height: 664 } };
      ({ page, wrong, close } = await open(`${home}glossary.html`, device));
      await page.addInitScript(controlSearches, HOLD_KEY);
    });
    after(() => close?.());
    afterEach(() => assert.deepEqual(wrong.splice(0), []));

    const go = (name) => page.goto(new URL(name, page.url()).href);
    const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
    const hold = () => page.evaluate((key) => localStorage.setItem(key, "yes"), HOLD_KEY);
    const release = () => page.evaluate((key) => localStorage.removeItem(key), HOLD_KEY);
    const study = (call, sent = {}) =>
      page.evaluate(({ call, sent }) => window.kvorum.modules["core/call.js"].call(`study/${call}`, sent), {
        call,
        sent,
      });
    const status = async (id) => (await study("challenge-list")).statuses[id];
    const isFinal = async (item) =>
      (await study("export")).text
        .split("\n")
        .some((it) => it.includes(`"item":"${item}"`) && it.includes('"right":true'));
    const pass = async (id, words) => {
      await go(`challenges.html?challenge=${id}`);
      await solveChallenge(page, words);
      await shows(".challenge-lead h2", "That fixes it so far");
    };

    test("a pass is provisional, the next challenge doesn't wait for its search, and the search makes it final", async () => {
      await hold();
      await pass("power-failure", "a write-ahead log");
      await shows(".challenge-notes", "This result is provisional");
      await shows(".challenge-fold summary", "1 of 1 requirement met so far");
      await press(page, "Continue");
      await shows(".unit-notice", "so far");
      await pass("double-charge", "idempotency keys");
      await hasPart(page, "Write-ahead log");
      assert.deepEqual([await status("power-failure"), await isFinal("challenge/power-failure")], ["passed", false]);

      await page.reload();
      await shows(".challenge-lead h2", "Passed so far");
      await release();
      await shows(".challenge-notes", "and found none");
      assert.doesNotMatch(await page.locator(".store-challenge").innerText(), /so far/);
      assert.ok((await isFinal("challenge/power-failure")) && (await isFinal("challenge/double-charge")));
    });

    test("a refutation reaches a learner who has left, and leads back to its run", async () => {
      await hold();
      await pass("stale-read", LUCKY_ANSWER);
      await go("glossary.html");
      assert.equal(await status("stale-read"), "passed");
      await release();
      await shows(".search-notice", REFUTED);
      assert.equal(await status("stale-read"), "begun");
      assert.deepEqual(await violations(page), []);

      await go("index.html?path");
      await control(page, "link", "Watch it fail, and fix it").click();
      await reachChallenge(page, "failed");
      await shows(".challenge-changes", REFUTED);
      await control(page, "region", /which fails$/)
        .first()
        .waitFor();
      await hasPart(page, "W=2");
      assert.equal(await page.locator(".search-notice").count(), 0);
    });

    test("a refutation opens the challenge that is still on the screen again, and the hints then repair the store", async () => {
      await hold();
      // A design that has been refuted fails at once, so this one differs from it.
      await solveChallenge(page, `${LUCKY_ANSWER}, and TTLs`);
      await release();
      await reachChallenge(page, "failed");
      await shows(".challenge-changes", REFUTED);
      await page.locator(".search-notice").waitFor({ state: "detached" });
      for (const count of [1, 2, 3]) {
        await press(page, "Hint");
        await page.locator(".challenge-hint", { hasText: `Hint ${count}` }).waitFor();
      }
      await solveChallenge(page, (await page.locator(".challenge-hint").last().innerText()).split('"')[1]);
      await shows(".challenge-notes", "and found none");
      assert.equal(await status("stale-read"), "passed");
    });

    test("a drill's pass is provisional too, and its refutation leads to the drawing and its run", async () => {
      const finish = async (words) => {
        await hold();
        await control(page, "textbox", "Add a part").fill(words);
        await press(page, "My store is finished");
        // Two traces, and three parts to explain.
        for (const _ of Array(5)) {
          await page.locator('.study-app[aria-busy="false"] .drill-round .kv-button:disabled').waitFor();
          await press(page, "I don't know");
        }
        await shows(".study-result", /meets the brief so far.*This result is provisional/);
        await release();
      };
      await go("drill.html?brief=tickets&lesson=3");
      await finish(`wal, idempotency keys, hash ring, virtual nodes, replication, zones, quorums, ${LUCKY_ANSWER}`);
      await shows(".study-result", "The search broke your store");
      await control(page, "link", "Watch it fail, and fix it").click();
      await shows(".drill-task .refused", REFUTED);
      await control(page, "region", /which fails$/)
        .first()
        .waitFor();
      await page.locator(".search-notice").waitFor({ state: "detached" });
      await finish("Raft");
      await shows(".study-result", "and found none");
    });
  });
