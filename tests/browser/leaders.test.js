// The player in the leader-based modes: elections, log repair, and the controls that differ from leaderless mode.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { KVORUM, kvorum } from "./programs.js";
import { folder, open, served, violations } from "./served.js";

const STEPS_MAX = 1000;
const LEADERLESS_TERMS = /\b(ring|hints?|siblings?|quorum of|[RW]:)/;

const FAILOVER = `cluster nodes=5 mode=raft partitions=4 seed=7
put cart milk
kill leader(cart)
run 5s
get cart -> milk
expect linearizable`;

// The isolated leader accepts a write that its successor never sees.
const splitBrain = (settings, result) => `cluster nodes=5 ${settings} seed=7
put cart milk
run 1s
old: leader cart
isolate old
put cart eggs via old timeout=300ms -> ${result}
run 3s
put cart tea via leader(cart)
heal
run 1s
get cart -> tea`;

const [scriptFile, playerFile] = [join(folder, "leaders.kv"), join(folder, "leaders.html")];
writeFileSync(scriptFile, "cluster nodes=3\nput cart milk");
kvorum("run", scriptFile, "--html", playerFile);

const natively = (script) =>
  JSON.parse(spawnSync(KVORUM, ["run", "-", "--json"], { input: script, encoding: "utf8" }).stdout);
const printedBy = (script, start) => natively(script).steps.find((step) => step.source.startsWith(start)).printed;

// A test on the self-contained player, which runs the engine as WebAssembly. The player starts paused.
const inPlayer = (title, script, body, settings = {}) =>
  test(title, async () => {
    const address = `${pathToFileURL(playerFile)}#${new URLSearchParams({ script })}`;
    const { page, wrong, close } = await open(address, { offline: true, ...settings });
    try {
      await page.locator(".try .note", { hasText: "trace hash" }).waitFor();
      await body(page);
      assert.deepEqual(wrong, []);
    } finally {
      await close();
    }
  });

// Steps forward with the keyboard until the caption matches, and returns the match.
const stepTo = async (page, pattern) => {
  const [slider, caption] = [page.getByRole("slider", { name: "Time", exact: true }), page.locator(".caption span")];
  await slider.focus();
  for (let step = 0; step < STEPS_MAX; step += 1) {
    await page.keyboard.press("ArrowRight");
    const text = await caption.textContent();
    assert.doesNotMatch(text, LEADERLESS_TERMS);
    if (pattern.test(text)) return text.match(pattern);
  }
  assert.fail(`no caption matches ${pattern}`);
};
const toEnd = (page) => page.getByRole("slider", { name: "Time", exact: true }).press("End");
const card = (page, node) => page.locator(`[data-seat="${node}"]`).last();
const cardName = (page, node) => card(page, node).getAttribute("aria-description");
/** Returns the entries that the scene draws below a node, each with its look. */
const logOf = (page, node) =>
  card(page, node).evaluate((seat) => {
    const { left, right } = seat.getBoundingClientRect();
    const entries = [...seat.closest("svg").querySelectorAll(".scene-bands .scene-chip")];
    return entries
      .filter((it) => it.getBoundingClientRect().left >= left - 2 && it.getBoundingClientRect().right <= right + 2)
      .map((it) => `${it.textContent.trim()}, ${it.classList[1]}`);
  });
const inspected = async (page, node) => {
  await card(page, node).click();
  return page.locator(".inspector").textContent();
};

inPlayer("a failover has the same trace hash in the browser as in the command", FAILOVER, async (page) => {
  const { passed, trace_hash } = natively(FAILOVER);
  assert.ok(passed);
  assert.equal(await page.locator(".try .note").textContent(), `trace hash ${trace_hash}`);
});

inPlayer("a page of its own has the font of every label, whichever fonts the system has", FAILOVER, async (page) => {
  const { used, loaded } = await page.evaluate(() => ({
    used: [...document.querySelectorAll(".scene text")]
      .map((it) => getComputedStyle(it))
      .map((it) => `${it.fontFamily.split(",")[0].replaceAll('"', "")} ${it.fontWeight}`),
    loaded: [...document.fonts]
      .filter((it) => it.status === "loaded")
      .map((it) => `${it.family.replaceAll('"', "")} ${it.weight}`),
  }));
  assert.ok(used.length > 0);
  assert.deepEqual([...new Set(used.filter((it) => !loaded.includes(it)))], []);
});

inPlayer(
  "an election during a run command is shown vote by vote",
  FAILOVER,
  async (page) => {
    const [, old] = await stepTo(page, /(n\d) crashes/);
    const [, next] = await stepTo(page, /(n\d) has stopped hearing from a leader/);
    assert.match(await cardName(page, next), /^n\d, pre-candidate, term 1, 1 of 2 votes/);
    await stepTo(page, new RegExp(`${next} becomes a candidate in term 2`));
    assert.match(await cardName(page, next), /^n\d, candidate, term 2, 1 of 2 votes/);
    const [, voter] = await stepTo(page, new RegExp(`(n\\d) sends ${next} its vote for term 2`));
    assert.match(await cardName(page, voter), new RegExp(`follower, term 2, voted for ${next}`));
    assert.equal(await page.getByRole("button", { name: `vote, ${voter} to ${next}` }).count(), 1);
    assert.deepEqual(await violations(page), []);
    await stepTo(page, new RegExp(`“vote” from ${voter} reaches`));
    assert.match(await cardName(page, next), /2 of 2 votes/);
    await stepTo(page, new RegExp(`${next} becomes the leader of term 2 with votes from`));
    assert.match(await cardName(page, next), /^n\d, leader, term 2/);
    assert.match(await cardName(page, old), /term 1.*down$/);
    assert.equal(next, printedBy(`${FAILOVER}\nleader cart`, "leader"));
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  },
  { viewport: { width: 360, height: 800 }, colorScheme: "dark" },
);

const RAFT_SPLIT_BRAIN = splitBrain("mode=raft checkquorum=off", "error ambiguous");
inPlayer("a stale leader's uncommitted entry is overwritten", RAFT_SPLIT_BRAIN, async (page) => {
  const old = printedBy(RAFT_SPLIT_BRAIN, "leader");
  const [, next] = await stepTo(page, /(n\d) commits entry 5/);
  assert.match(await cardName(page, old), /stale leader, term 1/);
  assert.deepEqual(await logOf(page, old), ["#3 t1 milk, is-work", "#4 t1 eggs, is-waiting"]);
  const repaired = ["#4 t2 no-op, is-work", "#5 t2 tea, is-work"];
  assert.deepEqual(await logOf(page, next), repaired);
  assert.deepEqual(await violations(page), []);

  await stepTo(page, new RegExp(`${old} discards uncommitted entry 4 \\(put cart eggs\\)`));
  await toEnd(page);
  assert.equal((await logOf(page, old)).at(-1), repaired[1]);
  const details = await inspected(page, old);
  assert.match(details, /follower, term 2.*last log index 5, commit index 5/);
  assert.match(details, /#3 put cart milk \(term 1\), #4 no-op \(term 2\), #5 put cart tea \(term 2\)/);
  assert.match(details, /discarded: #4 put cart eggs \(term 1\)/);
  assert.deepEqual(await violations(page), []);

  await page.getByRole("slider", { name: "Time", exact: true }).press("Home");
  assert.doesNotMatch(await inspected(page, old), /discarded/);
});

const PRIMARY_SPLIT_BRAIN = splitBrain("mode=primary", "ok");
inPlayer("a primary's acknowledged write is lost in a failover", PRIMARY_SPLIT_BRAIN, async (page) => {
  const old = printedBy(PRIMARY_SPLIT_BRAIN, "leader");
  await stepTo(page, /a poll that asks whether the primary is down/);
  const [, next] = await stepTo(page, /(n\d) asks all nodes to make it the primary/);
  assert.match(await cardName(page, next), /candidate, epoch 1, 1 of 3 votes/);
  await stepTo(page, /becomes the primary of epoch 2 with votes from n\d, n\d, and n\d/);
  assert.match(`${await logOf(page, old)}`, /^#\d t1 milk, is-work,#\d t1 eggs, is-waiting$/);
  await toEnd(page);
  assert.match(await inspected(page, old), /snapshot through.*discarded: #\d put cart eggs \(epoch 1\)/);
  assert.match(await cardName(page, old), new RegExp(`replica, epoch 2, follows ${next}, tea`));
  assert.deepEqual(await violations(page), []);
});

const TWO_KEYS = "cluster nodes=5 mode=raft partitions=64 seed=7\nput cart milk\nput hat red\nrun 1s";
inPlayer("the logs follow the key in use until the reader picks another", TWO_KEYS, async (page) => {
  const logs = () => page.locator(".scene-bands").textContent();
  await stepTo(page, /commits entry 3/);
  assert.match(await logs(), /milk/);
  await toEnd(page);
  assert.match(await logs(), /red/);
  assert.doesNotMatch(await logs(), /milk/);
  const picker = page.getByLabel("Key or partition to show");
  await picker.selectOption("key cart");
  assert.match(await logs(), /milk/);
  assert.ok(await picker.evaluate((it) => it === document.activeElement));
  await picker.selectOption("partition p1");
  assert.doesNotMatch(await logs(), /milk|red/);
});

inPlayer(
  "the sandbox changes its mode, kills the leader and turns the mode's knobs",
  "cluster nodes=3 write=2 seed=7\nput cart milk\nrun 1s",
  async (page) => {
    const script = () => page.locator(".try textarea").inputValue();
    assert.equal(await page.locator(".scene-shelf").count(), 0);
    await page.getByLabel("Replication mode").selectOption("raft");
    await page.locator(".scene-shelf").first().waitFor();
    assert.match(await script(), /^cluster nodes=3 seed=7 mode=raft$/m);
    assert.doesNotMatch(await page.locator(".bench").innerText(), LEADERLESS_TERMS);

    await page.getByRole("button", { name: "Kill the leader" }).press("Enter");
    await page.locator(".differences").waitFor();
    assert.match(await page.locator(".differences").innerText(), /leader of cart\s+n\d, term 1\s+n\d, term 2/);
    assert.deepEqual(await violations(page), []);

    await page.getByLabel("Replication mode").selectOption("primary");
    await page.getByRole("slider", { name: "replicas to wait for" }).press("End");
    await page.locator(".steps", { hasText: "wait=2" }).waitFor();
    await page.getByRole("slider", { name: "replication factor" }).press("Home");
    await page.locator(".steps", { hasText: "wait=0 replication=1" }).waitFor();
    assert.equal(await page.locator("p.refused").count(), 0);
  },
);

test("heartbeats and a heavy load don't crowd an election out of the recording", async () => {
  const idle = "run 2s\n".repeat(300);
  const script = `cluster nodes=5 mode=raft seed=7\nput cart milk\n${idle}at 600100ms kill leader(cart)\nload 3000\nrun 3s`;
  const [scene] = (await served("run", { script, still: false })).scenes;
  assert.equal(scene.is_cut, false);
  const late = scene.frames.filter((it) => it.partition === scene.leaders.homes[0][0] && it.at > 6e11);
  assert.ok(late.some((it) => it.label === "vote"));
  assert.ok(late.some((it) => it.state?.role === "leader" && it.state.term === 2));
});

test("a leaderless recording has no replica frames, and an unknown mode is rejected", async () => {
  const script = "cluster nodes=3\nput cart milk\nkill n1\nrun 1s";
  const [scene] = (await served("run", { script })).scenes;
  assert.deepEqual(Object.keys(scene).sort(), [
    "are_stores_cut",
    "end",
    "frames",
    "is_cut",
    "keys",
    "moments",
    "nodes",
    "settings",
    "stores",
  ]);
  assert.ok(scene.frames.every((it) => it.kind !== "replica" && !("partition" in it)));
  assert.match((await served("run", { script, mode: "paxos" })).error, /leaderless, raft or primary/);
});
