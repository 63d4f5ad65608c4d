// The challenges on a phone, under `kvorum learn` and as a static site.
// The tests of one mode follow one learner, so each builds on the progress of those before it.
import assert from "node:assert/strict";
import { after, afterEach, before, describe, test } from "node:test";
import { box, closeSettings, control, openSettings, press, source } from "./boards.js";
import { host, showProvisionalResults, staticSite } from "./programs.js";
import { folder, open, violations } from "./served.js";

const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true, serviceWorkers: "block" };

for (const isStatic of [false, true])
  describe(isStatic ? "the static site" : "kvorum learn", () => {
    let page, wrong, close, site;

    before(async () => {
      site = isStatic ? await host(staticSite(folder)) : undefined;
      ({ page, wrong, close } = await open(`${site?.home ?? ""}01-single-node.html`, PHONE));
    });
    after(async () => {
      await close?.();
      site?.close();
    });
    afterEach(() => assert.deepEqual(wrong.splice(0), []));

    const go = (name) => page.goto(new URL(name, page.url()).href);
    const reaches = (state) => page.locator(`.challenge[data-state="${state}"][aria-busy="false"]`).waitFor();
    const panel = () => page.locator(".challenge-body").innerText();
    const statuses = async () => (await page.evaluate(() => window.kvorum.study("challenge-list"))).statuses;
    /** Asserts that the reader can see the middle of an element without scrolling. */
    const isInView = async (locator) => {
      const isOnTop = await locator.first().evaluate((it) => {
        const { x, y, width, height } = it.getBoundingClientRect();
        return it.contains(document.elementFromPoint(x + width / 2, y + height / 2));
      });
      assert.ok(isOnTop, `${locator} is hidden`);
    };
    const choose = async (id, name, value) => {
      await openSettings(page, id);
      await page.locator(`[data-setting="${name}"]`).selectOption(value);
      await reaches("edited");
    };

    test("a lesson links to its challenges, which open with the story, the design and one button", async () => {
      assert.equal(await page.locator(".challenge-list a").count(), 3);
      await page.getByRole("link", { name: "The power fails" }).tap();
      await reaches("intro");
      for (const part of [".challenge-story", ".challenge-goals li", ".challenge-actions button", '[data-box="db"]'])
        await isInView(page.locator(part));
      assert.equal(await page.locator(".challenge-actions > *").count(), 1);
      assert.deepEqual(await violations(page), []);
    });

    test("the first run shows the failure on the drawing, and isn't an attempt", async () => {
      await press(page, "Run the design");
      await reaches("failed");
      await isInView(control(page, "button", "Watch it fail"));
      assert.deepEqual(await violations(page), []);
      await press(page, "Watch it fail");
      await isInView(page.locator(".wb-caption"));
      await page.keyboard.press("Escape");
      assert.equal((await statuses())["power-failure"], "new");
    });

    test("only the settings taught so far are offered, and a wrong fix fails", async () => {
      await openSettings(page, "db");
      const offered = await page.$$eval("[data-setting]", (all) => all.map((it) => it.dataset.setting).sort());
      assert.deepEqual(offered, ["disk", "durability", "hardware", "nodes", "replication", "zones"]);
      await isInView(page.locator('[data-setting="durability"]'));
      await choose("db", "hardware", "nvme");
      await press(page, "Run my design");
      await reaches("failed");
      assert.match(await panel(), /1 of 3 goals not met/);
      assert.equal((await statuses())["power-failure"], "begun");
    });

    test("hints come one at a time, and the work survives a reload", async () => {
      await press(page, "Hint");
      await isInView(page.locator(".challenge-hint"));
      assert.doesNotMatch(await panel(), /Hint 2/);
      await page.reload();
      await reaches("intro");
      assert.match(await source(page), /nvme/);
    });

    test("a provisional pass isn't recorded", async () => {
      const verdict = await page.evaluate(async (id) => {
        const { solution: text } = await window.kvorum.study("challenge-open", { id });
        return window.kvorum.study("challenge-check", { id, round: 0, text, provisional: true });
      }, "power-failure");
      assert.ok(verdict.provisional && verdict.goals.every(({ status }) => status === "met"));
      assert.equal((await statuses())["power-failure"], "begun");
    });

    test("a pass shows the cost and the sentence to say", async () => {
      await showProvisionalResults(page);
      await press(page, "Run the design");
      await reaches("failed");
      await choose("db", "hardware", "ssd");
      await choose("db", "durability", "synced");
      await control(page, "textbox", "Name").fill("My shop");
      await closeSettings(page);
      await press(page, "Run my design");
      await reaches("passed");
      await isInView(page.locator(".challenge-costs dd"));
      await isInView(page.locator(".challenge-body blockquote"));
      assert.match(await panel(), /\$711\s+Best known\s+\$651/);
      assert.deepEqual(await violations(page), []);
    });

    test("the next challenge continues the learner's design, and its hints end with a solution", async () => {
      await control(page, "link", "Next challenge").tap();
      await page.getByText("This is your design from “The power fails”").waitFor();
      assert.match(await box(page, "db").textContent(), /My shop/);
      await press(page, "Run the design");
      await reaches("failed");
      for (const name of ["Hint", "Hint", "Hint", "Show a solution"]) await press(page, name);
      await page.getByText("The drawing now has a solution").waitFor();
      await isInView(page.getByText("turn idempotent on"));
      await press(page, "Run the solution");
      await reaches("passed");
    });

    test("the lesson marks the challenges that were passed", async () => {
      await control(page, "link", "Leave this challenge").tap();
      await page.waitForURL("**/01-single-node.html#challenges");
      await page.locator(".challenge-list").scrollIntoViewIfNeeded();
      await page.locator('[data-challenge="double-charge"]', { hasText: "Passed" }).waitFor();
    });

    test("a passed challenge reopens with its solution, and makes no copy of it", async () => {
      await go("challenges.html?challenge=power-failure");
      await reaches("intro");
      assert.match(await source(page), /My shop/);
      assert.deepEqual(await page.evaluate(() => window.kvorum.drawings.list()), []);
    });

    test("a learner who skips ahead gets a starting design, and a review has other numbers", async () => {
      await go("challenges.html?challenge=celebrity");
      await page.getByText("so this is a starting design").waitFor();
      await go("challenges.html?challenge=power-failure&review=1");
      await page.getByText("30 million items").waitFor();
      assert.match(await source(page), /memory/);
    });

    test("the list shows the progress, and a wrong address gets advice", async () => {
      await go("challenges.html");
      await control(page, "link", "Next: A retry storm").waitFor();
      await page.locator(".challenge-list em").first().waitFor();
      assert.equal(await page.locator('.challenge-list [data-status="passed"]').count(), 2);
      await go("challenges.html?challenge=celebrty");
      await page.getByText("did you mean 'celebrity'?").waitFor();
      // A rejected request is an HTTP error under `kvorum learn`, which the browser logs.
      assert.equal(wrong.splice(0).length, isStatic ? 0 : 1);
    });
  });
