// The challenges on a phone, under `kvorum learn` and as a static site.
// The tests of one mode follow one learner, so each builds on the progress of those before it.
import assert from "node:assert/strict";
import { after, afterEach, before, describe, test } from "node:test";
import {
  answerChallenge,
  closeSettings,
  control,
  openSettings,
  press,
  reachChallenge,
  runStore,
  solveChallenge,
  source,
} from "./boards.js";
import { host, showProvisionalResults, staticSite } from "./programs.js";
import { folder, open, violations } from "./served.js";

const HEADING_RULES = ["heading-order", "aria-allowed-role"];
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
    const reaches = (state) => reachChallenge(page, state);
    const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
    const goals = (status) => page.locator(`.challenge-goals [data-status="${status}"] b`).allTextContents();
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

    test("a lesson links to its challenges, which open with the story, the store and one button", async () => {
      assert.equal(await page.locator(".challenge-list a").count(), 3);
      await page.getByRole("link", { name: "The power fails" }).tap();
      await reaches("intro");
      for (const part of [".challenge-story", ".challenge-goals li", ".challenge-buttons button", "[data-seat]"])
        await isInView(page.locator(part));
      assert.equal(
        await control(page, "link", "Leave this challenge").getAttribute("href"),
        "01-single-node.html#challenges",
      );
      assert.equal(await page.locator(".challenge-actions button:visible").count(), 1);
      assert.deepEqual(await violations(page, HEADING_RULES), []);
    });

    test("the failure plays beside the question, names no part, and isn't an attempt", async () => {
      await press(page, "Watch it fail");
      await reaches("failed");
      await shows("[data-seat]", "no cart");
      for (const part of ["[data-seat]", ".wb-caption", ".wb-verdict", ".challenge-ask input", ".challenge-tally"])
        await isInView(page.locator(part));
      await shows(".challenge-ask", "What would you add?");
      assert.doesNotMatch(await page.locator(".challenge").innerText(), /write-ahead/i);
      assert.deepEqual(await violations(page, HEADING_RULES), []);
      assert.equal((await statuses())["power-failure"], "new");
    });

    test("unknown words change nothing, and a wrong fix fails", async () => {
      await answerChallenge(page, "<img src=x>");
      await page.locator('.os-reply[data-tone="warning"]').waitFor();
      await reaches("failed");
      await answerChallenge(page, "replication");
      await runStore(page);
      await shows(".challenge-tally", "0 of 1 met");
      assert.equal((await statuses())["power-failure"], "begun");
    });

    test("hints come one at a time, and the work survives a reload", async () => {
      await press(page, "Hint");
      await reaches("failed");
      for (const part of [".challenge-hint", ".os-picture", ".challenge-ask input"]) await isInView(page.locator(part));
      assert.doesNotMatch(await page.locator(".challenge").innerText(), /Hint 2/);
      await page.reload();
      await reaches("intro");
      await shows(".os-chip", "Replication");
    });

    test("a provisional pass isn't recorded", async () => {
      const verdict = await page.evaluate(async (id) => {
        const { start } = await window.kvorum.study("challenge-open", { id });
        const { text } = await window.kvorum.study("challenge-answer", { id, round: 0, text: start, words: "WAL" });
        return window.kvorum.study("challenge-check", { id, round: 0, text, provisional: true });
      }, "power-failure");
      assert.ok(verdict.provisional && verdict.goals.every(({ status }) => status === "met"));
      assert.equal((await statuses())["power-failure"], "begun");
    });

    test("the prediction comes before the run, and the model answer after the learner's own", async () => {
      await showProvisionalResults(page);
      await press(page, "Start this challenge over");
      await press(page, "Watch it fail");
      await answerChallenge(page, "checksums");
      await shows(".os-chip", "Checksums");
      await answerChallenge(page, "append to a log first");
      await press(page, "Run my store");
      await reaches("question");
      assert.ok(await control(page, "button", "Run it").isDisabled());
      await page.getByRole("radio", { name: "goes up" }).check();
      await press(page, "Run it");
      await reaches("explain");
      assert.match(await panel(), /Passed\s+Your prediction was right/);
      await isInView(page.locator(".challenge-guess-note"));
      await isInView(page.getByText("This run meets the requirement"));
      assert.equal(await page.locator(".challenge blockquote").count(), 0);
      await press(page, "Show what to say");
      await isInView(page.locator(".challenge-body blockquote"));
      assert.deepEqual(await violations(page, HEADING_RULES), []);
    });

    test("the next challenge continues the learner's store, and checks the earlier requirement again", async () => {
      await control(page, "link", "Next challenge").tap();
      await reaches("intro");
      await press(page, "Watch it fail");
      await shows(".os-chip", "Checksums");
      await press(page, "Show parts to choose from");
      await press(page, /^Idempotency keys/);
      await reaches("edited");
      await press(page, "Write-ahead log");
      await press(page, "Remove");
      await shows(".os-picture", "Nothing is written to disk");
      await press(page, "Run my store");
      for (const step of [/client sends/, /idempotency key/, /in memory/, /acknowledgment/]) await press(page, step);
      assert.deepEqual(await violations(page, HEADING_RULES), []);
      await press(page, "Run it");
      await reaches("failed");
      assert.match(await panel(), /Your trace was right/);
      assert.match(`${await goals("missed")}`, /^[^,]*power failure Now fails$/);
      await shows(".challenge-ask", "An earlier requirement now fails");
    });

    test("the hints end with a solution, which counts only as seen", async () => {
      for (const name of ["Hint", "Hint", "Hint", "Show a solution"]) await press(page, name);
      await shows(".os-chip", "Write-ahead log");
      await runStore(page);
      assert.match(await panel(), /The solution works/);
      await control(page, "link", "Leave this challenge").tap();
      await page.waitForURL("**/challenges.html");
      await go("01-single-node.html#challenges");
      await page.locator(".challenge-list").scrollIntoViewIfNeeded();
      await shows('[data-challenge="power-failure"]', "Passed");
      await shows('[data-challenge="double-charge"]', "Solution seen");
    });

    test("a passed challenge reopens with its solution and makes no copy of it, but a seen one starts over", async () => {
      await go("challenges.html?challenge=power-failure");
      await shows(".os-chip", "Checksums");
      await go("challenges.html?challenge=double-charge");
      await reaches("intro");
      assert.equal(await page.locator('[data-part="idempotency keys"]').count(), 0);
      assert.deepEqual(await page.evaluate(() => window.kvorum.drawings.list()), []);
    });

    test("one machine fills up, and hash mod N is drawn as a table", async () => {
      await go("challenges.html?challenge=full-disk");
      await press(page, "Watch it fail");
      await shows(".os-inside", "Full:");
      await answerChallenge(page, "hash mod N");
      await shows(".os-ring", /hash mod 6.*0 → n1.*5 → n6/);
    });

    test("the fork offers both branches, and the parts of skipped challenges are announced", async () => {
      await go("challenges.html?challenge=last-item");
      for (const name of ["Stay available", "Stay consistent"]) await isInView(control(page, "link", name));
      assert.deepEqual(await violations(page, HEADING_RULES), []);
      await control(page, "link", "Stay available").tap();
      await reaches("intro");
      await go("challenges.html?challenge=accept-writes");
      await shows(".challenge-changes", "Replication");
      assert.match(await panel(), /Given up\s+A read sees/);
      await solveChallenge(page, "W = 1");
      assert.equal((await goals("met")).length, 8);
    });

    test("the three stores are the learner's own, and each has a model", async () => {
      await go("challenges.html?stores=1");
      const cards = page.locator(".challenge-cards > section");
      assert.match(await cards.first().textContent(), /W=1.*Checksums/);
      const models = [
        ["coordinator", "merkle trees"],
        ["raft", "partition map"],
        ["primary", "eviction"],
      ];
      for (const [at, parts] of models.entries()) {
        await press(page, "Show the model store");
        for (const part of parts) await cards.nth(at).locator(`[data-part="${part}"]`).waitFor();
      }
      assert.match(await cards.first().textContent(), /Load balancer/);
      assert.match(await cards.nth(1).textContent(), /Metadata service.*Raft log/);
      for (const text of [
        /Database/,
        /1\. Read cache.*2\. Read DB.*3\. Fill cache/,
        /cart expires in 30 days.*background task.*LRU/,
      ])
        assert.match(await cards.nth(2).textContent(), text);
      assert.deepEqual(await violations(page, HEADING_RULES), []);
    });

    test("a system challenge offers only its own settings, and a review has other numbers", async () => {
      await go("challenges.html?challenge=retry-storm");
      await press(page, "Run the design");
      await reaches("failed");
      await isInView(control(page, "button", "Watch it fail"));
      await choose("users", "budget", "10%");
      const offered = await page.$$eval("[data-setting]", (all) => all.map((it) => it.dataset.setting).sort());
      assert.deepEqual(offered, ["backoff", "budget", "jitter", "retries"]);
      await press(page, "Run my design");
      await reaches("passed");
      await isInView(page.locator(".challenge-body blockquote"));
      assert.deepEqual(await violations(page, HEADING_RULES), []);
      await go("challenges.html?challenge=retry-storm&review=1");
      await shows(".challenge-story", "25,000");
      assert.doesNotMatch(await source(page), /budget/);
      for (const name of ["Run the design", "Hint", "Hint", "Hint", "Show a solution", "Run the solution"])
        await press(page, name);
      await reaches("passed");
    });

    test("hardware with a fixed disk drops the chosen disk size", async () => {
      await go("challenges.html?challenge=half-the-bill");
      await openSettings(page, "db");
      await page.locator('[data-setting="disk"]').selectOption("4TB");
      await page.locator('[data-setting="hardware"]').selectOption("nvme");
      await closeSettings(page);
      await page.locator('.whiteboard[aria-busy="false"]').waitFor();
      assert.match(await source(page), /nvme/);
      assert.doesNotMatch(await source(page), /4TB/);
    });

    test("the list shows the progress, and a wrong address gets advice", async () => {
      await go("challenges.html");
      await control(page, "link", "Next: The data outgrows one machine").waitFor();
      await page.locator(".challenge-list em").first().waitFor();
      assert.equal(await page.locator('.challenge-list [data-status="passed"]').count(), 3);
      await go("challenges.html?challenge=celebrty");
      await page.getByText("did you mean 'celebrity'?").waitFor();
      // A rejected request is an HTTP error under `kvorum learn`, which the browser logs.
      assert.equal(wrong.splice(0).length, isStatic ? 0 : 1);
    });
  });
