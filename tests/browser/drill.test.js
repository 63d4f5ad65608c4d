// The drill, and the learner's store on the progress page. The tests of one mode follow one learner.
import assert from "node:assert/strict";
import { after, afterEach, before, describe, test } from "node:test";
import { host, staticSite } from "./programs.js";
import { folder, open, violations } from "./served.js";
import { deployments } from "./sweeps.js";

const PHONE = { width: 390, height: 664 };
const LARGEST_STORE =
  "wal, sstables, compaction, bloom filters, tombstones, ttls, ring, vnodes, partition map, replication, zones, quorums, " +
  "sloppy quorums, vector clocks, idempotency keys, gossip, hinted handoff, read repair, merkle trees";

for (const isStatic of deployments("served"))
  describe(isStatic ? "the static site" : "kvorum learn", () => {
    let page, wrong, close, site;
    before(async () => {
      site = isStatic ? await host(staticSite(folder)) : undefined;
      const settings = { viewport: PHONE, serviceWorkers: "block" };
      ({ page, wrong, close } = await open(`${site?.home ?? ""}drill.html?lesson=2`, settings));
    });
    after(async () => {
      await close?.();
      site?.close();
    });
    afterEach(() => assert.deepEqual(wrong.splice(0), []));

    const press = (name) => page.getByRole("button", { name, exact: true }).click();
    const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
    const study = (call, sent = {}) =>
      page.evaluate(({ call, sent }) => window.kvorum.modules["core/call.js"].call(`study/${call}`, sent), {
        call,
        sent,
      });
    const isUsable = async () => {
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
      // Both modes have the same markup.
      if (!isStatic) assert.deepEqual(await violations(page), []);
    };

    test("a drill goes from an empty board to the failing run beside the model, and is saved once", async () => {
      const field = page.getByRole("textbox", { name: "Add a part" });
      for (const [words, reply] of [
        ["Dynamo", "stands for several parts, so name each one."],
        ["commit log, consistent hashing", "Added"],
      ]) {
        await field.fill(words);
        await field.press("Enter");
        await shows(".os-reply", reply);
      }
      const isUncovered = (input) => {
        scrollTo(0, 0);
        const { x, y, height } = input.getBoundingClientRect();
        return document.elementFromPoint(x + 20, y + height / 2) === input;
      };
      assert.ok(await field.evaluate(isUncovered), "the field must be on the first screen");
      await page.locator('[data-seat="6"]').waitFor();
      const [brief, board, reply] = await Promise.all(
        [".drill-task", ".drill-board", ".drill-round .actions"].map((it) => page.locator(it).boundingBox()),
      );
      assert.ok(board.y + board.height <= reply.y + 1, "a reply of any length must leave the picture uncovered");
      assert.ok(
        brief.height >= 120 && board.height >= 330 && reply.y + reply.height <= PHONE.height + 1,
        "the brief, the whole picture and the buttons must be on the screen together",
      );
      assert.equal(await page.getByRole("button", { name: "All parts" }).count(), 0);
      await isUsable();
      await field.fill("vnodes");
      await press("My store is finished");
      for (const step of ["route", "log", "apply", "acknowledge"]) await page.locator(`[data-step="${step}"]`).click();
      await press("Next");
      await shows(".os-trace", "Trace a read");
      await page.reload();
      await shows(".os-trace", "Trace a read");
      await press("I don't know");
      for (const _ of [1, 2, 3]) {
        const [part] = (await page.locator('[aria-busy="false"] .drill-task h2').innerText()).split(":");
        await page.locator(`input[value="${part.toLowerCase()}"]`).check();
        await press("Next");
      }
      await shows(".study-result", "Parts recalled: 3 of 4. Requests traced: 1 of 2. Parts explained: 3 of 3.");
      await shows(".study-result", "You left out: Idempotency keys.");
      await page.locator(".drill-board").evaluate((board) => board.scrollIntoView({ block: "center" }));
      await shows(".drill-run .scene-side", "retried write");
      await shows('.drill-model [data-state="bad"]', "Idempotency keys");
      await isUsable();
      const onward = () => page.getByRole("link", { name: "Continue" }).getAttribute("href");
      assert.equal(await onward(), (await study("path")).next.href);
      await press("Another drawing");
      await shows(".drill-title", "Warehouse stock");
      assert.equal(await page.evaluate(() => scrollY), 0);
      assert.equal((await study("export")).text.match(/"drill\//g).length, 1);
    });

    test("the progress page has a summary of the store, and even the largest prints on one page", async () => {
      await page.goto(new URL("progress.html", page.url()).href);
      await shows("#cheat-sheet", "you recalled 3 of 4 and explained 3 of 3.");
      await shows(".progress-store tr", /Idempotency keys.*Missed/);
      await isUsable();
      if (isStatic || page.context().browser().browserType().name() !== "chromium") return;
      const { id, text: empty } = await study("drill-open", { lesson: 2 });
      const { text } = await study("drill-edit", { text: empty, words: LARGEST_STORE, lesson: id.lesson });
      await study("drill-check", { id, text, traces: [[], []], failures: [], elapsed_ms: 0 });
      await page.reload();
      await page.locator(".progress-store tbody tr").nth(18).waitFor();
      for (const format of ["A4", "Letter"]) {
        const pdf = await page.pdf({ format, margin: { top: "1cm", bottom: "1cm", left: "1cm", right: "1cm" } });
        assert.equal(pdf.toString("latin1").match(/\/Type \/Page\b/g).length, 1, format);
      }
    });
  });
