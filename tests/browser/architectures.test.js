// The page that compares the three architectures, on the static site, where the engine runs as WebAssembly.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { staticSite } from "./programs.js";
import { folder, open, served, violations } from "./served.js";

const site = staticSite(folder);
const address = pathToFileURL(join(site, "architectures.html")).href;

const onPage = (title, settings, body) =>
  test(title, async () => {
    const { page, wrong, close } = await open(address, { offline: true, ...settings });
    try {
      await body(page);
      assert.deepEqual(wrong, []);
    } finally {
      await close();
    }
  });

const row = async (page, name) =>
  (await page.locator(".compare-figures tr", { hasText: name }).locator("td b").allTextContents()).map(parseFloat);
const assertNativeFigures = async (page, sent) => {
  const { runs } = await served("compare", sent);
  const native = (figure) => runs.map((run) => run[figure]);
  assert.deepEqual(await row(page, "Stale reads"), native("stale"));
  assert.deepEqual(await row(page, "Lost writes"), native("lost"));
  for (const [at, shown] of (await row(page, "Write latency")).entries()) {
    assert.ok(Math.abs(shown - runs[at].latency_ms[0]) < 0.051, `${runs[at].name}: ${shown}`);
  }
};
const finished = (page) => page.locator(".compare-status", { hasText: "up to date" }).waitFor();

onPage("the default result is shown without JavaScript", { javaScriptEnabled: false }, async (page) => {
  await assertNativeFigures(page, {});
  assert.equal(await page.locator(".compare-lanes svg").count(), 9);
  assert.equal(await page.locator(".compare-lanes .mark-lost").count(), 1);
  assert.equal(await page.locator(".compare-controls").count(), 0);
});

onPage("every input runs the clusters again, with the native engine's results", {}, async (page) => {
  assert.ok((await row(page, "Lost writes"))[2] > 0);
  await page.getByText("Show the three scripts", { exact: true }).click();
  await page.getByLabel("Primary WAIT").selectOption("1");
  await finished(page);
  assert.deepEqual(await row(page, "Lost writes"), [0, 0, 0]);
  assert.equal(await page.locator(".compare-lanes .mark-lost").count(), 0);

  // These changes arrive while a run is in progress, and the last run must include them all.
  await page.getByLabel("Fault").selectOption("slow");
  await page.getByLabel("Leaderless R").selectOption("1");
  await page.getByLabel("Leaderless W").selectOption("1");
  await page.getByLabel("Raft reads").selectOption("eventual");
  await page.getByLabel("Seed").fill("12");
  await page.getByLabel("Seed").press("Enter");
  await finished(page);
  await assertNativeFigures(page, { fault: "slow", read: 1, write: 1, consistency: "eventual", wait: 1, seed: 12 });
  assert.match(await page.locator(".toy-compare pre").first().innerText(), /read=1 write=1 seed=12\n.*delay=40ms/s);
});

onPage("an invalid seed is explained and keeps the last result", {}, async (page) => {
  for (const seed of ["-1", "1.5", "10000", ""]) {
    await page.getByLabel("Seed").fill(seed);
    await page.getByLabel("Seed").blur();
    assert.equal(await page.locator(".compare-status").innerText(), "Seed: enter a whole number from 0 to 9999.");
  }
  await assertNativeFigures(page, {});
});

for (const colorScheme of ["light", "dark"]) {
  const settings = { colorScheme, viewport: { width: 360, height: 740 } };
  onPage(`the comparison fits a phone and is accessible in the ${colorScheme} theme`, settings, async (page) => {
    const overflowing = await page
      .locator(".toy-compare, .toy-compare :is(td, th, label)")
      .evaluateAll((all) => all.filter((it) => it.scrollWidth > it.clientWidth + 1).map((it) => it.textContent));
    assert.deepEqual(overflowing, []);
    assert.deepEqual(await violations(page), []);
  });
}
