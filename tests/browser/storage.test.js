// The learner's data in the browser: two tabs, full or blocked storage, old answers, and moving to and from the command.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { hasPart, settle, source } from "./boards.js";
import { host, KVORUM, kvorum, staticSite } from "./programs.js";
import { folder, open, violations } from "./served.js";
import { fixture, readStorage, writeStorage } from "./stored.js";

/** @typedef {import("playwright-core").Page} Page */

const site = await host(staticSite(folder));
after(site.close);
const LESSON = `${site.home}03-replication.html`;
const BANK = readFileSync(new URL("../../quizzes/bank/03-replication.toml", import.meta.url), "utf8");
const OLD_ANSWERS = readFileSync(new URL("fixtures/answers-53f1c7c.jsonl", import.meta.url), "utf8");

/** Runs a test on a page that must log no errors. @param {string} title @param {(page: Page) => Promise<void>} body */
const onPage = (title, body, address = LESSON) =>
  test(title, async () => {
    const { page, wrong, close } = await open(address, { serviceWorkers: "block", timezoneId: "Pacific/Kiritimati" });
    try {
      await body(page);
      assert.deepEqual(wrong, []);
    } finally {
      await close();
    }
  });

/** @param {Page} page @param {string} call */
const study = (page, call, sent = {}) =>
  page.evaluate(({ call, sent }) => window.kvorum.modules["core/call.js"].call(`study/${call}`, sent), { call, sent });
/** @param {Page} page */
const saved = (page) => page.evaluate(() => window.kvorum.modules["core/ledger.js"].ledger.read());
/** @param {Page} page */
const reminder = (page) => page.evaluate(() => window.kvorum.modules["core/ledger.js"].ledger.reminder());
/** @param {Page} page */
const secondTab = async (page) => {
  const tab = await page.context().newPage();
  await tab.goto(page.url());
  return tab;
};
/** Checks that the path has checked off every unit of lesson 3, which the learner read in an earlier release. @param {Page} page */
const assertReplicationIsDone = async (page) => {
  await page.goto(`${site.home}index.html`);
  const dots = page.locator(".path-lessons > li").nth(2).locator(".path-dots .path-dot");
  await dots.first().waitFor({ state: "attached" });
  const states = await dots.evaluateAll((all) => all.map((it) => it.getAttribute("data-state")));
  assert.match(states.join(" "), /^((learned|done) ?){4}$/);
};
/** Presses an export button, and returns the file's path. @param {Page} page @param {string} name */
const exported = async (page, name) => {
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name }).click()]);
  return download.path();
};
/** Checks an export's first line, and returns the others. @param {string} text */
const afterHeader = (text) => {
  const [header, ...lines] = text.split(/^/m);
  assert.equal(JSON.parse(header).export.lines, lines.length);
  return lines.join("");
};
/** @param {Page} page @param {Buffer} bytes */
const upload = (page, bytes) =>
  page.evaluate(
    (base64) =>
      window.kvorum.modules["core/ledger.js"].ledger.upload(
        new Blob([Uint8Array.from(atob(base64), (char) => char.charCodeAt(0))]),
      ),
    bytes.toString("base64"),
  );
/** Answers the lesson's first poll, and waits for the note on where it was saved. @param {Page} page */
const vote = async (page) => {
  const poll = page.locator(".poll[data-vote]").first();
  await poll.locator("summary").first().click();
  return poll.locator(".kept", { hasText: /saved/i }).innerText();
};

/** Returns an export with this many answers over three weeks, each with a 63-bit seed. @param {number} count */
const history = (count) => {
  const ids = [...BANK.matchAll(/^id = "(.*)"/gm)].map((match) => match[1]);
  const start = Date.now() - 21 * 86_400_000;
  const lines = Array.from({ length: count }, (_, at) => {
    const fields = [
      `"at_ms":${start + Math.floor((at * 20 * 86_400_000) / count)},"kind":"quiz","item":"${ids[at % ids.length]}"`,
      `"revision":"r","lesson":3,"seed":${2n ** 63n - 1n - BigInt(at)},"answer":"“${at}”","right":${at % 7 > 1}`,
      `"elapsed_ms":9000,"hints":0,"misconceptions":[],"confidence":null,"challenge":{"difficulty":3,"guess":0.25}`,
      `"forecast":0.5,"exam":false`,
    ];
    return `{"attempt":{${fields.join(",")}}}\n`;
  });
  return lines.join("");
};

onPage("two tabs that answer at once keep every answer, and each corrects its own", async (page) => {
  const tabs = [page, await secondTab(page)];
  const EACH = 10;
  const [, id] = BANK.match(/^id = "(.*)"\ntype = "single"/m) ?? [];
  await Promise.all(tabs.map((tab) => study(tab, "finished")));
  const work = tabs.map((tab, number) =>
    tab.evaluate(
      async ({ id, number, count }) => {
        const study = (name, sent) => window.kvorum.modules["core/call.js"].call(`study/${name}`, sent);
        const { storage } = window.kvorum.modules["core/storage.js"];
        const answers = [];
        for (let at = 0; at < count; at += 1) {
          const seed = 100 * (number + 1) + at;
          answers.push({ seed, ...(await study("answer", { id, seed, answer: "1" })) });
          await storage.update("test/count", (old = 0) => old + 1);
        }
        for (const { attempt } of answers) await study("mark", { attempt });
        return answers;
      },
      { id, number, count: EACH },
    ),
  );
  const answers = (await Promise.all(work)).flat();
  assert.ok(answers.some(({ right }) => !right));
  await page.reload();
  const log = await saved(page);
  for (const { seed, attempt } of answers) {
    assert.equal(log[attempt - 1].seed, seed);
    assert.equal(log.filter((line) => line.seed === seed).at(-1)?.right, true);
  }
  const { lessons } = await study(page, "progress");
  assert.equal(
    lessons.reduce((sum, { asked }) => sum + asked, 0),
    2 * EACH,
  );
  assert.equal(await page.evaluate(() => window.kvorum.modules["core/storage.js"].storage.get("test/count")), 2 * EACH);
});

onPage("an answer is graded again if another tab saves one while it is being graded", async (page) => {
  const tab = await secondTab(page);
  await page.exposeFunction("interrupt", () => vote(tab));
  const seen = await page.evaluate(async () => {
    const lengths = [];
    await window.kvorum.modules["core/ledger.js"].ledger.transact(async (lines) => {
      lengths.push(lines.length);
      if (lengths.length === 1) await /** @type {any} */ (window).interrupt();
      return { told: null, added: [JSON.stringify({ attempt: { item: `after ${lines.length}` } })] };
    });
    return lengths;
  });
  assert.deepEqual(seen, [0, 1]);
  assert.deepEqual((await saved(tab)).slice(1), [{ item: "after 1" }]);
});

onPage("answers from the site of 53f1c7c are carried over once, and lessons show them", async (page) => {
  const old = OLD_ANSWERS.trim().split("\n");
  await page.evaluate((text) => localStorage.setItem("kvorum-answers", text), OLD_ANSWERS);
  await Promise.all([page.reload(), secondTab(page).then(saved)]);
  await page.goto(`${site.home}03-dive-the-cost-of-each-quorum-size.html`);
  await page.locator('.lab[data-name="window.kv"] .prediction .outcome', { hasText: "Not quite" }).waitFor();
  assert.deepEqual(
    await saved(page),
    old.map((line) => JSON.parse(line).attempt),
  );
  assert.equal(await page.evaluate(() => localStorage.getItem("kvorum-answers")), null);

  // A tab of the old site saves one more answer, and its last line is cut off.
  const later = `${OLD_ANSWERS}${history(1)}{"attempt":{"at`;
  await page.evaluate((text) => localStorage.setItem("kvorum-answers", text), later);
  await page.reload();
  assert.equal((await saved(page)).length, old.length + 1);
  assert.equal(await page.evaluate(() => localStorage.getItem("kvorum-answers")), later);
});

// The fixture holds that site's IndexedDB, local storage and export after the steps of journey.test.js, the start of an
// interview, and the setup of a language model. Never regenerate it with a later release.
onPage("everything that the site of f963d352 stored is still there", async (page) => {
  const released = fixture("storage-f963d352");
  await writeStorage(page, released);
  const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();

  await page.goto(`${site.home}settings.html`);
  const text = readFileSync(await exported(page, "Export progress"), "utf8");
  assert.equal(afterHeader(text).replace(/^.*"item":"work\/.*\n/gm, ""), released.exported);
  assert.match(text, /while arrival < buckets:[\s\S]*An unfinished thought[\s\S]*How many users are there/);
  await assertReplicationIsDone(page);

  await page.goto(`${site.home}exercises.html`);
  await page.locator("main").getByRole("link", { name: /^2\.2/ }).click();
  await shows(".editor", "while arrival < buckets:");

  await page.goto(`${site.home}interview.html`);
  await page.getByText("Language model: mock").waitFor();
  await page.evaluate(() => window.kvorum.modules["core/storage.js"].storage.remove("interview/model"));
  await page.goto(`${site.home}interview.html?id=kv-1`);
  await shows(".talk", /How many users are there[\s\S]*No acknowledged write may be lost/);
  await page.locator('[data-box="store"]').waitFor();
  assert.equal(await page.getByRole("textbox", { name: "Your answer" }).inputValue(), "An unfinished thought");
});

/** The boxes of an older drawing that are now the one store, and its settings. */
const STORE_PART = /\b(partition|replica|transactions)(-\d)?\b/g;

/** Checks that the whiteboard has a released design's exact file, and draws its boxes and arrows. @param {Page} page */
const assertBoard = async (page, { text, cells }) => {
  await page.locator('.whiteboard[aria-busy="false"] [data-box]').first().waitFor();
  assert.equal(await page.getByLabel("Design file", { exact: true }).inputValue(), text);
  const drawn = page.locator("[data-box], [data-arrow]");
  const merged = cells.map((it) => it.replace(STORE_PART, "store")).filter((it) => !/^zone-|^store store$/.test(it));
  // A transaction is now a request to the store, which takes the same path as the others.
  const expected = merged.filter((it) => it !== "client store" || cells.includes("client partition"));
  assert.deepEqual(
    await drawn.evaluateAll((all) => all.map(({ dataset }) => dataset.box ?? dataset.arrow).sort()),
    [...new Set(expected)].sort(),
  );
};

// Each site wrote its fixtures for the next two tests, with what it showed at the time. Its learner took the steps of
// journey.test.js, drew a design, and started an interview and lesson 5. Never regenerate them with a later release.
for (const release of ["3c2402d7", "39ab512e"]) {
  onPage(
    `everything that the site of ${release} stored is still there`,
    async (page) => {
      const released = fixture(`storage-${release}`);
      await page.clock.setSystemTime(released.saved_ms);
      await writeStorage(page, released);
      const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();

      await page.goto(`${site.home}reference.html`);
      assert.equal(afterHeader((await study(page, "export")).text), released.exported);
      assert.deepEqual((await study(page, "designs")).designs, released.designs ?? []);
      await assertReplicationIsDone(page);

      await page.goto(`${site.home}exercises.html`);
      await page.locator('[id="2.2"] .passed').click();
      await shows(".editor", "while arrival < buckets:");

      await page.goto(`${site.home}whiteboard.html`);
      await assertBoard(page, released.whiteboard);

      // Since 39ab512e, the learner also left a saved design and a second challenge with unsaved edits.
      if (released.challenge) {
        await page.getByRole("button", { name: "Designs", exact: true }).click();
        await shows("dialog button", released.designs[0].name);
        const texts = (await study(page, "designs")).designs.map(({ text }) => text);
        assert.ok(texts.includes(released.whiteboard.text));
        assert.equal(texts.length, released.designs.length, "the draft updates its design, and isn't a copy");

        await page.goto(`${site.home}challenges.html?challenge=double-charge`);
        // The challenge now builds a store from parts, so the earlier drawing becomes a saved design.
        await shows(".store-challenge .refused", "Your earlier draft started from a different design");
        await hasPart(page, "Write-ahead log");
        await page.evaluate(() => window.kvorum.modules["core/ledger.js"].ledger.download());
        assert.ok((await study(page, "designs")).designs.some(({ text }) => text === released.challenge.text));
        assert.equal((await study(page, "challenge-list")).statuses["power-failure"], "passed");
      }

      await page.goto(`${site.home}interview.html`);
      await page.getByRole("link", { name: /^Continue: / }).click();
      await assertBoard(page, released.interview.board);
      assert.deepEqual(
        await page.locator(".talk :is(.you, .interviewer) p").allTextContents(),
        released.interview.talk,
      );
      await page.getByRole("button", { name: "Answer", exact: true }).click();
      await shows(".talk .you", "An unfinished thought");
    },
    `${site.home}reference.html`,
  );

  const shared = fixture(`whiteboard-link-${release}`);
  onPage(
    `a whiteboard link from ${release} opens with its drawing, its claims and its fault`,
    async (page) => {
      await assertBoard(page, shared.board);
      assert.match(await page.locator(".wb-event").innerText(), /cache restarts/i);
      assert.match(await page.locator(".wb-checks").innerText(), /no acknowledged put is lost/i);
    },
    site.home + shared.link,
  );
}

/** Returns an export's answers, and its items by key. @param {string} text */
const contents = (text) => {
  const attempts = text.split("\n").flatMap((line) => (line && JSON.parse(line).attempt) || []);
  const documents = new Map();
  for (const { item, answer } of attempts.filter(({ item }) => item.startsWith("work/")))
    documents.set(item, (documents.get(item) ?? "") + answer);
  const items = [...documents.values()].map((it) => JSON.parse(it)).map(({ key, value }) => [key, value]);
  return { answers: attempts.filter(({ item }) => !item.startsWith("work/")), items: Object.fromEntries(items) };
};
/** Checks that a new export has everything in an earlier one, and returns its contents. @param {Page} page @param {string} earlier */
const assertExportKeeps = async (page, earlier) => {
  await page.goto(`${site.home}settings.html`);
  const [now, then] = [readFileSync(await exported(page, "Export progress"), "utf8"), earlier].map(contents);
  assert.deepEqual(now.answers, then.answers);
  for (const [key, value] of Object.entries(then.items)) assert.deepEqual(now.items[key], value, key);
  return now;
};

// The learner played two units, stopped in a third, left a draft on each page, and imported code that conflicted.
onPage(
  "everything that the site of 8c3e581a stored is still there",
  async (page) => {
    const released = fixture("storage-8c3e581a");
    await page.clock.setSystemTime(released.saved_ms);
    await writeStorage(page, released);
    const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();

    await assertExportKeeps(page, released.exported);
    const done = (await study(page, "path")).units.filter(({ is_done }) => is_done).map(({ id }) => id);
    assert.deepEqual(done, released.done);

    await page.goto(`${site.home}01-single-node.html`);
    await page.locator(`.lesson-step:not([hidden]) ${released.place}`).waitFor();
    await page.goto(`${site.home}challenges.html?challenge=double-charge`);
    await hasPart(page, "Replication");
    await page.goto(`${site.home}drill.html`);
    await shows(".drill-task", "So far: Write-ahead log");
    await page.goto(`${site.home}exercises.html#2.2`);
    // The editor renders only the lines near its view, and this one is the last.
    await page.waitForFunction(() => {
      document.querySelector(".cm-scroller")?.scrollBy(0, innerHeight);
      return document.querySelector(".editor")?.textContent?.includes("# Café 購物車");
    });
    await page.goto(`${site.home}interview.html?id=kv-1`);
    await shows(".talk .you", "No acknowledged write may be lost");
    assert.equal(await page.getByRole("textbox", { name: "Your answer" }).inputValue(), "An unfinished thought");
    await page.goto(`${site.home}whiteboard.html`);
    await settle(page);
    assert.equal(await source(page), released.drawing);
  },
  `${site.home}reference.html`,
);

// The learner played a unit and a puzzle, stopped in two units, began two challenges, answered aloud, reviewed a drawing,
// finished one interview, began another, and imported code that conflicted. The other fields hold what that site showed.
onPage(
  "everything that the site of 18a8fc54 stored is still there",
  async (page) => {
    const released = fixture("storage-18a8fc54");
    await page.clock.setSystemTime(released.saved_ms);
    await writeStorage(page, released);
    const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
    const texts = (selector) => page.locator(selector).allTextContents();

    const { answers } = await assertExportKeeps(page, released.exported);
    for (const { id, mark } of released.spoken) assert.equal(answers.findLast(({ item }) => item === id).answer, mark);
    const { units } = await study(page, "path");
    const done = units.filter(({ is_done }) => is_done).map(({ id }) => id);
    assert.deepEqual(done, released.done);
    assert.deepEqual((await study(page, "challenge-list")).statuses, released.statuses);
    assert.deepEqual((await study(page, "designs")).designs, released.designs);
    await page.getByText(/^Exercise 2\.1: /).waitFor();

    for (const { page: lesson, hash } of released.places) {
      await page.goto(site.home + units.find(({ href }) => href.startsWith(lesson)).href);
      await page.waitForURL((url) => url.hash === hash);
    }
    await page.goto(`${site.home}challenges.html?challenge=double-charge`);
    await hasPart(page, "Replication");
    await shows(".challenge-hint", "Hint 1");
    assert.equal(await page.getByRole("textbox", { name: "Your answer" }).inputValue(), "half an ans");
    await page.goto(`${site.home}challenges.html?challenge=retry-storm`);
    await page.locator('.whiteboard[aria-busy="false"] [data-box]').first().waitFor();
    assert.equal(await source(page), released.system_challenge);
    await page.goto(`${site.home}drill.html`);
    await shows(".drill-task", /So far: .*ring/i);

    const { finished, open: unfinished, review } = released;
    await page.goto(`${site.home}interview.html?id=${finished.id}`);
    await shows(".iv-verdict", "Verdict from a friend");
    assert.deepEqual(await texts(".iv-verdict h3"), finished.verdicts);
    assert.deepEqual(await texts(".iv-score-head"), finished.scores);
    assert.deepEqual(await texts(".iv-fixes > li > h3"), finished.practice);
    // The report draws its board last, and the recorded text includes the boxes' labels.
    await page.locator('.iv-facts .whiteboard[aria-busy="false"] [data-box="store"]').waitFor();
    assert.deepEqual(await texts(".iv-facts"), finished.facts);
    assert.deepEqual(await texts(".iv-transcript .you p"), finished.answers);
    await page.goto(`${site.home}interview.html?id=${unfinished.id}`);
    await page.locator('.whiteboard[aria-busy="false"] [data-box="store"]').waitFor();
    assert.equal(await source(page), unfinished.board);
    assert.deepEqual(await texts(".talk :is(.you, .interviewer) p"), unfinished.talk);
    assert.equal(await page.getByRole("textbox", { name: "Your answer" }).inputValue(), "An unfinished thought");

    await page.goto(`${site.home}whiteboard.html`);
    await settle(page);
    assert.equal(await source(page), review.text);
  },
  `${site.home}reference.html`,
);

// The study module that is checked in at 0db0bad0 held this interview under rules 7, and gave the scores and the verdict.
// The fixture has the entries and the answers that its calls returned, under the keys at which that site stored them.
onPage(
  "an interview that the site of 0db0bad0 finished keeps its scores and its verdict",
  async (page) => {
    const released = fixture("interview-0db0bad0");
    await writeStorage(page, released);
    await page.goto(`${site.home}interview.html`);
    await page.getByRole("link", { name: /^Open report/ }).click();
    // The second round opens whatever the first one stored.
    for (const _ of [1, 2]) {
      await page.locator(".iv-verdict", { hasText: released.verdict }).waitFor();
      const cards = await page.locator(".iv-score").allTextContents();
      assert.equal(cards.length, released.scores.length);
      for (const [at, { name, score, source_label, summary }] of released.scores.entries())
        for (const text of [name, ` ${score} of 4`, source_label.slice(1), summary])
          assert.ok(cards[at].includes(text), `${cards[at]} lacks ${text}`);
      await page.reload();
    }
  },
  `${site.home}reference.html`,
);

onPage(
  "storage of a newer format is refused and left unchanged",
  async (page) => {
    const { stores, local } = fixture("storage-3c2402d7");
    await writeStorage(page, { version: 1000, stores, local: { ...local, "kvorum-answers": OLD_ANSWERS } });
    const before = await readStorage(page);

    await page.goto(LESSON);
    assert.match(await vote(page), /^Not saved/);
    assert.match(await page.locator(".storage-problem").innerText(), /newer version of Kvorum.*update Kvorum/);

    // This interview gets the id of the stored one.
    await page.goto(`${site.home}interview.html`);
    await page.getByRole("button", { name: "Start", exact: true }).click();
    const field = page.getByRole("textbox", { name: "Your answer" });
    assert.equal(await field.inputValue(), "");
    await field.fill("Another thought");
    await page.getByText("This browser can't save your work").waitFor();
    assert.deepEqual(await readStorage(page), before);
  },
  `${site.home}reference.html`,
);

onPage("when storage is full, the page says so, offers the export, and saves once there is room", async (page) => {
  await page.evaluate(() => {
    const { add } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.add = function (...values) {
      if (document.body.dataset.hasRoom) return add.apply(this, values);
      throw new DOMException("The quota has been exceeded.", "QuotaExceededError");
    };
  });
  assert.match(await vote(page), /^Not saved/);
  assert.match(await page.locator(".storage-problem").innerText(), /storage is full/);
  assert.deepEqual(await violations(page), []);
  assert.match(afterHeader(readFileSync(await exported(page, "Export now"), "utf8")), /^\{"attempt":.*\/opening".*\n$/);

  await page.evaluate(() => Object.assign(document.body.dataset, { hasRoom: "yes" }));
  await study(page, "read", { lesson: 3 });
  assert.equal(await page.locator(".storage-problem").count(), 0);
  await page.reload();
  assert.equal((await saved(page)).length, 2);
});

onPage("when storage is blocked, the page says so, and studying and exporting still work", async (page) => {
  await page.addInitScript(() => {
    const get = () => {
      throw new DOMException("Access is denied for this document.", "SecurityError");
    };
    Object.defineProperty(window, "indexedDB", { get });
  });
  await page.evaluate((text) => localStorage.setItem("kvorum-answers", text), OLD_ANSWERS);
  await page.reload();
  assert.match(await page.locator(".storage-problem").innerText(), /blocking storage/);
  assert.equal((await study(page, "plan", { date: "in 9 days" })).interview.days, 9);
  const lines = afterHeader(readFileSync(await exported(page, "Export now"), "utf8")).split("\n");
  assert.equal(lines.length, OLD_ANSWERS.split("\n").length + 2, "the date and today's plan were added");
  const values = await page.evaluate(async () => {
    const { set, get, keys } = window.kvorum.modules["core/storage.js"].storage;
    return [await set("test/draft", "text"), await get("test/draft"), await keys("test/")];
  });
  assert.deepEqual(values, [false, "text", ["test/draft"]]);
  assert.equal(await page.evaluate(() => localStorage.getItem("kvorum-answers")), OLD_ANSWERS);
});

onPage("the export works even if the study module can't be loaded", async (page) => {
  await page.route("**/{plan,study}-*.bin", (route) => route.fulfill({ body: "" }));
  await vote(page);
  assert.match(
    afterHeader(readFileSync(await exported(page, "Export my answers"), "utf8")),
    /^\{"attempt":.*\/opening".*\n$/,
  );
});

onPage("the reminder counts the answers since the last export", async (page) => {
  await vote(page);
  const first = await reminder(page);
  assert.deepEqual([first.is_due, first.answers, first.exported_ms], [false, 1, null]);
  await page.clock.setFixedTime(Date.now() + 4 * 86_400_000);
  assert.equal((await reminder(page)).is_due, true);
  await page.evaluate(() => window.kvorum.modules["core/ledger.js"].ledger.download());
  await page.reload();
  const second = await reminder(page);
  assert.deepEqual([second.is_due, second.answers], [false, 0]);
  assert.match(second.message, /^Your last export was on/);
});

onPage("a lesson knows the finished lessons without downloading the study module again", async (page) => {
  await study(page, "read", { lesson: 2 });
  const finished = () => page.evaluate(() => window.kvorum.modules["core/progress.js"].progress.finishedLessons());
  assert.deepEqual(await finished(), [2]);
  await page.reload();
  await vote(page);
  assert.deepEqual(await finished(), [2]);
  assert.equal(await page.evaluate(() => "bank" in window.kvorum.files), false);
});

for (const [mode, address] of [
  ["the static site", LESSON],
  ["kvorum learn", "03-replication.html"],
]) {
  onPage(
    `three weeks of answers move between the command and ${mode} unchanged`,
    async (page) => {
      const text = history(3000);
      const utf16 = Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le");
      assert.equal((await upload(page, utf16)).answers, 3000);
      await page.reload();
      assert.equal((await upload(page, Buffer.from(text))).known, 3000);
      const { is_due, exported_ms } = await reminder(page);
      assert.deepEqual([is_due, exported_ms], [false, null], "an import is no export");
      assert.equal(afterHeader((await study(page, "export")).text), text);
      await assert.rejects(upload(page, Buffer.from([0x89, 0x50, 0x4e, 0x47])), /not a text file/);

      const [file, database] = ["jsonl", "sqlite"].map((type) => join(folder, `${mode}.${type}`));
      writeFileSync(file, text);
      kvorum("progress", "import", file, "--db", database);
      // Which answers fall on different days, and so what is learned, depends on the time zone.
      const env = { ...process.env, TZ: "Pacific/Kiritimati" };
      const report = execFileSync(KVORUM, ["progress", "--json", "--db", database], { env, encoding: "utf8" });
      const expected = JSON.parse(report);
      const shown = await study(page, "progress");
      assert.deepEqual([shown.lessons, shown.learned], [expected.lessons, expected.learned]);
      const today = shown.history.at(-1).date;
      assert.equal(today, new Date().toLocaleDateString("en-CA", { timeZone: "Pacific/Kiritimati" }));
    },
    address,
  );
}
