// Replays of the learner's code, and the Run button, under `kvorum learn` and in the static site with Pyodide.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { host, staticSite } from "./programs.js";
import { folder, open, violations } from "./served.js";

const solutionOf = (path) => readFileSync(new URL(`../../lessons/${path}/python/solution.py`, import.meta.url), "utf8");
const MERKLE = solutionOf("08-anti-entropy/exercises/merkle");
const READ_REPAIR = solutionOf("03-replication/exercises/resolve-read");
const HINTS = solutionOf("08-anti-entropy/exercises/hint-store");

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
const write = async (page, text) => {
  await page.locator(".workspace").getByRole("textbox").click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
  await shows(page, ".where", /Saved$/);
};
const go = async (page, anchor, title) => {
  await page.evaluate((hash) => Object.assign(location, { hash }) && undefined, anchor);
  await shows(page, ".workspace h1", title);
};
const replayToEnd = async (page, name = "Replay") => {
  await press(page, name);
  await press(page, "Skip to the result");
};
// The replay of failing code leads with the failed check, and waits.
const replayFailure = async (page, headline) => {
  await press(page, "Replay");
  await shows(page, ".outcome > .verdict.is-wrong:first-child", headline);
  await replayToEnd(page, "Play the replay");
};
const taggedParts = (page) =>
  page.locator(".os-chip:has(.os-own)").evaluateAll((chips) => chips.map((it) => it.dataset.part).sort());

// The site is built only if one of its tests runs.
let hosting;
after(async () => (await hosting)?.close());
const MODES = {
  served: async () => "",
  static: async () => {
    hosting ??= host(staticSite(folder));
    return (await hosting).home;
  },
};

for (const [mode, homeOf] of Object.entries(MODES)) {
  const onPage = (title, address, body) =>
    test(`${mode}: ${title}`, async () => {
      const settings = { serviceWorkers: "block", viewport: { width: 1366, height: 650 } };
      const { page, wrong, close } = await open(`${await homeOf()}${address}`, settings);
      try {
        await body(page);
        assert.deepEqual(wrong, []);
      } finally {
        await close();
      }
    });

  onPage("a replica stays stale with the Merkle starter, and a tree repairs it", "exercises.html#8.2", async (page) => {
    await shows(page, ".editor .folded", "Show the task here too");
    assert.doesNotMatch(await page.locator(".editor").innerText(), /Constraints/);
    await replayFailure(page, "diff returned the wrong result");
    await shows(page, ".wb-caption", "this replica stays stale");
    assert.equal(await page.locator("[data-seat] .scene-chip.is-old").count(), 1);
    await press(page, "Previous step");
    await shows(page, ".replay-calls li", /\.diff\(merkle\d+\) → \[\]/);
    await shows(page, ".replay-parts", /^Your code: merkle trees$/);
    await shows(page, ".code-replay .scene", /1 differs/);
    assert.deepEqual(await violations(page), []);
    await page.keyboard.press("Escape");

    const broken = MERKLE.replace("differing = self._differing([1], other)", "raise ValueError('<b>')");
    await write(page, broken);
    await replayFailure(page, "diff raised ValueError");
    await shows(page, ".replay-calls .cause", /merkle\.py:\d+ +diff raised ValueError: <b>/);
    await press(page, "Close the replay");
    await shows(page, ".editor .failing", "raise ValueError");

    await write(page, `${MERKLE}\nif __name__ == "__main__":\n    print(Merkle({1: 1}, 1).diff(Merkle({}, 1)))\n`);
    await replayToEnd(page);
    await shows(page, ".wb-verdict", "has passed its checks, and the store runs on it");
    assert.equal(await page.locator("[data-seat] .scene-chip.is-old").count(), 0);
    await shows(page, ".code-replay .scene", /roots differ.*1 leaf differs/);
    await press(page, "Close the replay");
    await press(page, "Run");
    await shows(page, ".outcome pre", /^\[0\]\s*$/);
    const { text } = await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/export", {}));
    assert.doesNotMatch(text, /"item":"merkle"/);
  });

  onPage("the scenes show what the learner's filter, ring and vectors did", "exercises.html#5.1", async (page) => {
    const scene = () => page.locator(".code-replay .scene").textContent();
    const figuresOf = async (pattern) => (await page.locator(".wb-caption").innerText()).match(pattern)?.slice(1) ?? [];
    await write(page, solutionOf("05-lsm-tree/exercises/bloom"));
    await replayToEnd(page);
    await press(page, "Previous step");
    const [searched] = await figuresOf(/searches (\d+) of its/);
    assert.match(await scene(), new RegExp(`\\b${searched} files? read from disk, \\d+ ruled out`));
    await press(page, "Close the replay");

    await go(page, "2.1", "2.1");
    await write(page, solutionOf("02-consistent-hashing/exercises/ring"));
    await replayToEnd(page);
    await press(page, "Previous step");
    assert.match(await scene(), /n6 is new: ◆ [1-9]\d* of 120 keys get a new replica/);
    await press(page, "Close the replay");

    await go(page, "7.1", "7.1");
    await write(page, solutionOf("07-conflicts/exercises/version-vector"));
    await replayToEnd(page);
    await press(page, "Previous step");
    assert.match(await scene(), /neither vector covers the other, so both stay/);
  });

  onPage(
    "passed parts are marked as the learner's, and run together on request",
    "exercises.html#3.2",
    async (page) => {
      await write(page, `${READ_REPAIR}\nprint("loaded")\n`);
      await press(page, "Check");
      await shows(page, ".verdict.is-right", "passed");
      await shows(page, ".outcome pre", "loaded");
      await go(page, "8.1", "8.1");
      await write(page, HINTS);
      await press(page, "Check");
      await shows(page, ".verdict.is-right", "passed");

      // A challenge gives the store the parts of all earlier ones.
      await page.goto(new URL("index.html?path", page.url()).href);
      await page.evaluate(async () => {
        const call = (name, sent) => window.kvorum.modules["core/call.js"].call(`study/challenge-${name}`, sent);
        const id = "hinted-handoff";
        const { text } = await call("answer", {
          id,
          text: (await call("open", { id })).design.text,
          wants_model: true,
        });
        await call("check", { id, round: 0, text, defers_search: true });
      });
      await page.reload();
      await press(page, "Your store");
      await page.locator(".os-own").waitFor();
      assert.deepEqual(await taggedParts(page), ["hinted handoff"]);

      const requests = [];
      page.on("request", (request) => /replay-store|pyodide\//.test(request.url()) && requests.push(request.url()));
      await page.getByRole("link", { name: /You wrote 2 of 6 parts/ }).click();
      await shows(page, ".workspace .status", "2 of 6 parts");
      assert.deepEqual(requests, [], "a link must not run any code");
      await replayToEnd(page, "Run my store");
      await shows(page, ".wb-verdict", "runs on your code for 2 of its 6 parts");
      await shows(page, ".replay-parts", /^Your code: (?=.*hinted handoff)(?=.*read repair)[^,]*,[^,]*$/);
    },
  );
}
