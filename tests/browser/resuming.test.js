// Imports, saved places and polls, in the static site and under `kvorum learn`.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { press } from "./boards.js";
import { host, staticSite } from "./programs.js";
import { folder, learn, open, revealed, violations } from "./served.js";

const site = await host(staticSite(folder));
after(site.close);

const DAY_MS = 86_400_000;
const LESSON = "03-replication.html";
const INTERVIEW = "10-mock-interview.html";

const shows = (page, selector, hasText) =>
  page.locator(selector, { hasText }).filter({ visible: true }).first().waitFor();
const call = (page, name, request = {}) =>
  page.evaluate((sent) => window.kvorum.modules["core/call.js"].call(sent.name, sent.request), { name, request });
const placesSaved = (page) => page.evaluate(() => window.kvorum.modules["core/places.js"].places.load());
const go = async (page, address) => {
  await placesSaved(page);
  const { href } = new URL(address, page.url());
  await page.goto("about:blank");
  await page.goto(href);
  await revealed(page);
};
const download = async (page) => {
  await go(page, "settings.html");
  const [file] = await Promise.all([page.waitForEvent("download"), press(page, "Export progress")]);
  return readFileSync(await file.path(), "utf8");
};
const upload = async (page, text, result) => {
  await go(page, "settings.html");
  const file = { name: "a.jsonl", mimeType: "text/plain", buffer: Buffer.from(text) };
  await page.locator("input[type=file]").setInputFiles(file);
  await shows(page, "[role=status], [role=alert]", result);
};

/** Runs a test in both deployments. `otherDevice` opens one more, with progress of its own. */
const inBoth = (title, body) => {
  for (const isServed of [false, true])
    test(`${title}, ${isServed ? "under kvorum learn" : "in the static site"}`, async (context) => {
      const device = async () => {
        const database = join(mkdtempSync(join(folder, "device-")), "record.sqlite");
        const server = isServed ? await learn({}, "0", database) : undefined;
        context.after(() => server?.child.kill("SIGINT"));
        const opened = await open(server?.link ?? `${site.home}settings.html`, { stepped: true });
        context.after(opened.close);
        return opened;
      };
      const { page, wrong } = await device();
      await body(page, async () => (await device()).page, wrong);
      assert.deepEqual(wrong, []);
    });
};

inBoth("only a device that had the interview date can clear it", async (laptop, otherDevice) => {
  const hasDate = async (page) => {
    await go(page, "index.html?path");
    return /^Interview in/.test(await page.locator(".path-date").innerText());
  };
  const phone = await otherDevice();
  await call(laptop, "study/plan", { date: new Date(Date.now() + 30 * DAY_MS).toISOString().slice(0, 10) });
  await call(phone, "study/plan", { short: true });
  await upload(phone, await download(laptop), "Imported");
  await upload(laptop, await download(phone), "Imported");
  assert.deepEqual([await hasDate(laptop), await hasDate(phone)], [true, true]);
  await call(phone, "study/plan", { date: null });
  await upload(laptop, await download(phone), "Imported");
  assert.equal(await hasDate(laptop), false);
});

inBoth("an empty file is rejected", async (page, _, wrong) => {
  await upload(page, "", /this file is empty/i);
  await upload(page, "\ufeff \r\n", /this file is empty/i);
  // The browser logs each rejected request.
  wrong.splice(0, Infinity, ...wrong.filter((it) => !it.startsWith("Failed to load resource")));
});

inBoth("an import counts answers as the reminder does, and names those that were reset", async (page, otherDevice) => {
  const fields = { at_ms: 1000, revision: "", lesson: 1, seed: 0, answer: "", elapsed_ms: 0, hints: 0 };
  const attempts = [
    ["quiz", "first", false],
    ["quiz", "first", true],
    ["quiz", "second", true],
    ["poll", "unit/requirements/follow-up", true],
    ["poll", "plan/short-path", true],
    ["poll", "assigned/power-failure", true],
    ["mock", "part/wal", true],
  ].map(([kind, item, right]) => ({ ...fields, kind, item, right, misconceptions: [] }));
  const text = attempts.map((attempt) => JSON.stringify({ attempt })).join("\n");
  const phone = await otherDevice();
  if (phone.url().startsWith(site.home)) {
    const message = await phone.evaluate(async (attempts) => {
      const { ledger } = window.kvorum.modules["core/ledger.js"];
      await ledger.add(attempts);
      return (await ledger.reminder()).message;
    }, attempts);
    assert.match(message, /^2 answers are saved only in this browser/);
  }
  await upload(page, text, "Imported 2 answers.");
  await upload(page, text, "Skipped 2 answers that you already had.");
  await press(page, "Reset");
  await press(page, "Reset lesson 1");
  await shows(page, "[role=status]", "You reset lesson 1");
  await upload(page, text, /^Imported 0 answers\.The file also has 2 answers that you reset here.*import the backup/);
});

/** Opens a unit, moves on by some steps, and returns the anchor of the last one. */
const advance = async (page, address, steps) => {
  await go(page, address);
  await page.waitForURL((url) => !url.hash.startsWith("#unit-"));
  for (let step = 0; step < steps; step += 1) await page.keyboard.press("ArrowRight");
  return new URL(page.url()).hash;
};

inBoth("each unit of a lesson keeps its own place", async (page) => {
  const { units } = await call(page, "study/path");
  const [first, second] = [27, 28].map((number) => units[number - 1].href);
  assert.ok(first.startsWith(INTERVIEW) && second.startsWith(INTERVIEW));
  const start = await advance(page, first, 0);
  const [one, other] = [await advance(page, first, 3), await advance(page, second, 1)];
  assert.notEqual(one, start);
  assert.deepEqual([await advance(page, first, 0), await advance(page, second, 0)], [one, other]);
});

inBoth("an import brings the later place in a unit", async (page, otherDevice) => {
  const { href } = (await call(page, "study/path")).units[26];
  await advance(page, href, 1);
  const earlier = await download(page);
  const later = await advance(page, href, 2);
  const phone = await otherDevice();
  await upload(phone, await download(page), "Imported");
  await upload(phone, earlier, "Imported");
  assert.equal(await phone.getByText("Other versions", { exact: true }).count(), 0);
  assert.equal(await advance(phone, href, 0), later);
});

inBoth("a place that was stored for a whole lesson resumes, also after a step in another unit", async (page) => {
  const { units } = await call(page, "study/path");
  const [first, second] = [27, 28].map((number) => units[number - 1].href);
  const start = await advance(page, first, 0);
  const anchor = await page.evaluate(() => document.querySelectorAll(".lesson-step h3[id], .lesson-step h4[id]")[2].id);
  assert.notEqual(`#answer-${anchor}`, start);
  await page.evaluate((anchor) => localStorage.setItem("kvorum-lesson-10", anchor), anchor);
  await advance(page, second, 1);
  assert.equal(await advance(page, first, 0), `#answer-${anchor}`);
  assert.equal(await page.evaluate(() => localStorage.getItem("kvorum-lesson-10")), null);
});

inBoth("a puzzle keeps its moves and hints across a reload, until it is solved", async (page) => {
  const reopen = async () => {
    await go(page, "review.html?puzzle=stale");
    await page.locator('.puzzle[aria-busy="false"] [data-seat]').first().waitFor();
    return page.locator(".puzzle-trail li").count();
  };
  assert.equal(await reopen(), 0);
  await press(page, "Hint");
  await shows(page, ".puzzle-trail", "1. ");
  assert.equal(await reopen(), 1);
  await page.locator(".puzzle [data-seat]", { has: page.getByText("B", { exact: true }) }).click();
  await page.locator(".puzzle-offers button", { hasText: /^put/i }).click();
  await shows(page, ".puzzle-trail", "2. ");
  assert.equal(await reopen(), 2);
  await page.locator(".puzzle-offers button", { hasText: /^get/i }).click();
  await shows(page, ".puzzle", "Solved, with hints");
  assert.equal(await reopen(), 0);
});

inBoth("the selected side of a poll is the one that counts", async (page) => {
  await go(page, LESSON);
  const side = (vote, at) => page.locator(`.poll[data-vote="${vote}"] details`).nth(at);
  const choose = async (vote, at) => {
    await side(vote, at).locator("summary").click();
    await side(vote, at).locator(".kept", { hasText: "Saved" }).waitFor();
  };
  await choose("opening", 0);
  await choose("opening", 1);
  await choose("closing", 0);
  const second = await side("opening", 1).locator("summary").innerText();
  assert.ok((await side("closing", 0).locator(".kept").innerText()).includes(second.slice(0, 20)));
  // The closing poll has shown its answer by now.
  await side("closing", 1).locator("summary").click({ force: true });
  const isOpen = (at) => side("closing", at).evaluate((it) => it.open);
  assert.deepEqual([await isOpen(0), await isOpen(1)], [true, false]);
});

inBoth("another version has its draft's title, and shows only what differs", async (page) => {
  await go(page, "settings.html");
  const same = Array.from({ length: 30 }, (_, at) => `# Line ${at}\n`).join("");
  await page.evaluate(async (same) => {
    const { swap } = await window.kvorum.import("core/work/main.js");
    const [key, draft] = ["challenge/two-devices/0", (text) => ({ text: same + text, hints: 0 })];
    await swap(key, undefined, draft("replicas = 3\n"));
    const copies = [
      [key, draft("replicas = 5\n")],
      ["exercise/draft/ring.java", "class Ring {}"],
      ["drill/carts/4", { text: "", traces: [], failures: [] }],
      ["whiteboard/drafts/a", { key: "whiteboard/drafts/a", name: "Shop", text: "" }],
      ["interview/draft/kv-1/board", "nodes = 3"],
    ];
    for (const [at, [key, value]] of copies.entries()) await swap(`copy/${at}`, undefined, { key, value });
  }, same);
  const { title } = await call(page, "study/challenge-open", { id: "two-devices" });
  await go(page, "settings.html");
  await page.getByText(`Challenge: ${title}`, { exact: true }).click();
  for (const name of [/^Exercise 2\.1: .+, in Java$/, /^Drawing from memory: .+, up to lesson 4$/, "Whiteboard: Shop"])
    await shows(page, "summary", name);
  await shows(page, "summary", "Interview kv-1: your drawing");
  await shows(page, ".work-lines", "28 lines are the same");
  const marked = (name) => page.locator(`.work-lines ${name} mark`).allTextContents();
  assert.deepEqual([await marked("del"), await marked("ins")], [["3"], ["5"]]);
  assert.deepEqual(await violations(page), []);
});
