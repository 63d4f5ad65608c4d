// The player's client, its view inside a node, and its layout.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { unreadableLabels } from "./labels.js";
import { kvorum } from "./programs.js";
import { open, served, violations } from "./served.js";

const STEPS_MAX = 500;
const [DESKTOP, PHONE] = [
  { width: 1440, height: 900 },
  { width: 390, height: 844 },
];
const ONE_NODE = "cluster nodes=1 replication=1 read=1 write=1 conflict=lww";
const labFile = (name) => fileURLToPath(new URL(`../../lessons/${name}`, import.meta.url));
const labScript = (name) => readFileSync(labFile(name), "utf8");

const onPage = (title, name, body, settings = {}) =>
  test(title, async () => {
    const { page, wrong, close } = await open(name, { viewport: DESKTOP, ...settings });
    try {
      await body(page);
      assert.deepEqual(wrong, []);
    } finally {
      await close();
    }
  });

/** Opens a script in the sandbox, paused at its start. */
const load = (page, script) =>
  page.evaluate(async (script) => {
    const { box, open } = window.kvorum.modules["picture/player/bench.js"].bench(script);
    document.querySelector(".sandbox")?.replaceChildren(box);
    await open(script, new URLSearchParams());
  }, script);

const slider = (page) => page.getByRole("slider", { name: "Time", exact: true });
const stepTo = async (page, pattern) => {
  await slider(page).focus();
  for (let step = 0; step < STEPS_MAX; step += 1) {
    await page.keyboard.press("ArrowRight");
    if (pattern.test(await page.locator(".caption span").textContent())) return;
  }
  assert.fail(`no caption matches ${pattern}`);
};
const rows = (page, part) => page.locator(`.store-${part} li`).allTextContents();

onPage("a request travels from the client to its coordinator, and the response returns", "play.html", async (page) => {
  await load(page, "cluster nodes=3 seed=7\nput cart milk via n2\nkill n1\nkill n3\nget cart via n2");
  // For each label, this collects its distances from the client while the whole run is scrubbed.
  const distances = await slider(page).evaluate((slider) => {
    const found = {};
    for (let place = 0; place < Number(slider.max); place += 0.1) {
      slider.value = place;
      slider.dispatchEvent(new Event("input"));
      const client = /** @type {Element} */ (document.querySelector(".client-box")).getBoundingClientRect();
      for (const chip of document.querySelectorAll(".message.request, .message.response")) {
        const { x, y } = chip.getBoundingClientRect();
        found[chip.ariaLabel] = [...(found[chip.ariaLabel] ?? []), Math.hypot(x - client.x, y - client.y)];
      }
    }
    return found;
  });
  const directions = Object.entries(distances).map(([name, all]) => [name, Math.sign(all.at(-1) - all[0])]);
  assert.deepEqual(directions, [
    ["put, client to n2", 1],
    ["ok, n2 to client", -1],
    ["get, client to n2", 1],
    ["error, n2 to client", -1],
  ]);
  assert.equal(await page.locator(".diagram .flight.request").count(), 2);
  assert.equal(await page.locator(".diagram .flight.response.refused").count(), 1);

  await slider(page).press("Home");
  await stepTo(page, /n2 responds.*error/);
  assert.equal(await page.locator(".node.asked b").textContent(), "n2");
  await page.getByRole("button", { name: "error, n2 to client" }).click();
  assert.match(await page.locator(".inspector").textContent(), /get cart via n2.*result: error/);
  assert.deepEqual(await violations(page), []);
});

onPage("a crash loses the memtable and the records that no fsync persisted", "play.html", async (page) => {
  await load(page, labScript("05-lsm-tree/lie.kv"));
  await stepTo(page, /appends “put cart:alice milk”/);
  assert.deepEqual(await rows(page, "wal"), ["put cart:alice milk not fsynced"]);
  await stepTo(page, /saved a write/);
  assert.deepEqual(await rows(page, "wal"), ["put cart:alice milk on disk"]);

  await stepTo(page, /request: put cart:dora/);
  await stepTo(page, /responds/);
  const durable = ["put cart:alice milk on disk", "put cart:bob eggs on disk", "put cart:carl tea on disk"];
  const volatile = ["delete cart:alice", "put cart:dora jam"];
  assert.deepEqual(await rows(page, "wal"), [...durable, ...volatile.map((it) => `${it} fsync ignored`)]);
  const keys = ["cart:bob eggs", "cart:carl tea"];
  assert.deepEqual(await rows(page, "memtable"), ["cart:alice tombstone", ...keys, "cart:dora jam"]);
  assert.match(await page.locator(".store-summary").textContent(), /could lose 2 WAL records/);
  assert.deepEqual(await violations(page), []);

  await stepTo(page, /loses its memtable, and 2 WAL records/);
  assert.deepEqual(await rows(page, "wal"), [...durable, ...volatile.map((it) => `${it} lost`)]);
  assert.deepEqual(await rows(page, "memtable"), ["Empty, because the node is down"]);
  assert.deepEqual(await violations(page), []);
  await stepTo(page, /replays its WAL/);
  assert.deepEqual(await rows(page, "memtable"), ["cart:alice milk", ...keys]);
});

onPage("after a crash at a random moment, the memtable shows what a scan returns", "play.html", async (page) => {
  const first = Number(process.env.SEED ?? 1);
  const outcomes = new Set();
  const count = process.env.SEED ? 1 : process.env.FULL ? 300 : 16;
  for (let seed = first; seed < first + count; seed += 1) {
    const writes = ["d", "a", "c", "b"].map((key) => `start w${key}: put ${key} v${seed}\nrun ${(seed * 37) % 90}us`);
    await load(page, `${ONE_NODE} seed=${seed}\nput a old\n${writes.join("\n")}\nkill n1\nrestart n1\nscan`);
    await slider(page).press("End");
    const scanned = (await page.locator(".steps samp").last().textContent()).replaceAll("=", " ").split(", ");
    assert.deepEqual(await rows(page, "memtable"), scanned, `SEED=${seed}`);
    outcomes.add(await page.locator(".record.is-lost").count());
  }
  assert.ok(count === 1 || outcomes.size > 1, "some crashes lose a record, and some don't");
});

onPage("a damaged, failed or replaced disk is shown on the node that has it", "play.html", async (page) => {
  const summary = () => page.locator(".store-summary").textContent();
  await load(page, labScript("05-lsm-tree/failsync.kv"));
  await stepTo(page, /n2 rejects writes/);
  assert.equal(await page.locator(".store-view strong").textContent(), "Inside n2");
  assert.deepEqual(await rows(page, "wal"), ["put cart:alice milk on disk", "put cart:alice eggs not fsynced"]);
  assert.deepEqual(await rows(page, "memtable"), ["cart:alice milk"]);

  await load(page, labScript("05-lsm-tree/flip.kv"));
  await stepTo(page, /recovery will fail/);
  assert.match(await summary(), /damaged/);
  await stepTo(page, /starts with an empty store/);
  assert.deepEqual(await rows(page, "wal"), ["No writes"]);
  await slider(page).press("End");
  assert.deepEqual(await rows(page, "memtable"), ["cart:alice milk", "cart:bob eggs"]);
});

onPage("a replica's memtable shows siblings, CRDTs and applied Raft entries as values", "play.html", async (page) => {
  for (const [script, expected] of [
    ["cluster nodes=3\nput cart milk via n1\nput cart eggs via n2", /^cart (milk, eggs|eggs, milk)$/],
    ["cluster nodes=3 conflict=counter\nincr likes 2 via n1\nincr likes 3 via n2", /^likes 5$/],
    ["cluster nodes=3 mode=raft\nput cart milk\nput cart eggs", /^cart eggs$/],
  ]) {
    await load(page, `${script}\nrun 1s`);
    await slider(page).press("End");
    await page.getByRole("button", { name: /^n3, / }).click();
    assert.match((await rows(page, "memtable"))[0], new RegExp(expected));
    for (const record of await rows(page, "wal")) assert.match(record, /^[\w …]+$/);
  }
});

test("recording the stores doesn't change a run", async () => {
  for (const name of ["crash", "failsync", "flip", "lie"].map((it) => `05-lsm-tree/${it}.kv`)) {
    const recorded = await served("run", { script: labScript(name), still: false });
    assert.equal(recorded.trace_hash, JSON.parse(kvorum("run", labFile(name), "--json")).trace_hash, name);
  }
});

const LOAD = `${ONE_NODE}\nload 1500 keys=900 mix=0% size=1000 rate=10000`;
for (const reducedMotion of ["no-preference", "reduce"])
  onPage(
    `flushes and compactions show the engine's SSTables (reduced motion: ${reducedMotion})`,
    "play.html",
    async (page) => {
      await load(page, LOAD);
      await page.evaluate(() => {
        const { animate } = Element.prototype;
        Element.prototype.animate = function (...sent) {
          document.body.dataset.moved += ` ${this.className}`;
          return animate.apply(this, sent);
        };
      });
      const moved = async () => (await page.locator("body").getAttribute("data-moved")) ?? "";
      await stepTo(page, /flushes a full memtable/);
      assert.match((await rows(page, "tables"))[0], /^L0 1 file, \d+ KiB/);
      assert.equal((await moved()).includes("sstable"), reducedMotion !== "reduce");
      await stepTo(page, /compacts SSTables from L0/);
      assert.match((await rows(page, "tables"))[1], /^L\d \d+ files?/);
      assert.equal((await moved()).includes("store-input"), reducedMotion !== "reduce");

      await slider(page).press("End");
      const { stores } = (await served("run", { script: LOAD, still: false })).scenes[0];
      assert.equal(await page.locator(".sstable").count(), stores.at(-1).tables.length / 3);
      assert.ok(stores.length < 100, `1,500 writes took ${stores.length} snapshots`);
      assert.equal((await rows(page, "wal"))[0], "… earlier records");
    },
    { reducedMotion },
  );

onPage(
  "on a phone, tapping a node shows Kill and its storage, which stays open after a change",
  "play.html",
  async (page) => {
    await page.locator(".try .note", { hasText: "trace hash" }).waitFor();
    assert.equal(await page.locator(".store-view").count(), 0);
    assert.deepEqual(await violations(page), []);
    await page.getByRole("button", { name: /^n2, / }).tap();
    const kill = page.getByRole("button", { name: "Kill", exact: true });
    const { y, height } = await kill.boundingBox();
    assert.ok(y >= 0 && y + height <= PHONE.height, `Kill is at ${y} px`);
    assert.deepEqual(await rows(page, "memtable"), ["cart eggs"]);
    assert.deepEqual(await violations(page), []);
    await kill.tap();
    await page.locator(".store-summary", { hasText: "The node is down" }).waitFor();
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    await page.getByRole("button", { name: "Close the view inside n2" }).tap();
    assert.equal(await page.locator(".store-view").count(), 0);
  },
  { viewport: PHONE, hasTouch: true },
);

const BUSY = [
  "cluster nodes=5 mode=raft seed=7\nput cart milk\nkill leader(cart)\nrun 3s\nget cart",
  "cluster nodes=6 mode=primary seed=3\nput cart milk\nisolate leader(cart)\nrun 3s",
  "cluster nodes=9 mode=raft replication=5 seed=2\nput cart milk\nkill leader(cart)\nrun 3s",
  "cluster nodes=9 replication=5 seed=5\nmput cart milk hat red\nkill n2\nkill n5\nput cart eggs\nget cart",
  "cluster nodes=3 conflict=cas seed=1\nstart a: put lock a if=absent via n1\nput lock b if=absent via n2\nwait a",
];
for (const viewport of [DESKTOP, { width: 360, height: 740 }])
  onPage(
    `at ${viewport.width} px, no label covers a node or another label`,
    "play.html",
    async (page) => {
      for (const script of BUSY) {
        await load(page, script);
        const { collisions, labels, dots } = await slider(page).evaluate((slider) => {
          const found = { collisions: new Set(), labels: 0, dots: 0 };
          for (let step = 0; step <= 80; step += 1) {
            slider.value = (slider.max * step) / 80;
            slider.dispatchEvent(new Event("input"));
            const parts = [...document.querySelectorAll(".stage-ring > :is(.node, .client-box, .message:not(.dot))")];
            const boxes = parts.map((it) => it.getBoundingClientRect());
            for (const [at, a] of boxes.entries())
              for (const [other, b] of boxes.slice(0, at).entries())
                if (a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1)
                  found.collisions.add(`${parts[at].textContent} covers ${parts[other].textContent}`);
            found.labels += document.querySelectorAll(".message:not(.dot)").length;
            found.dots += document.querySelectorAll(".message.dot").length;
          }
          return { ...found, collisions: [...found.collisions] };
        });
        assert.deepEqual(collisions, [], script);
        assert.ok(labels > 20, `${labels} labels and ${dots} dots in ${script}`);
      }
    },
    { viewport },
  );

onPage(
  "a storage lab fits the page at every width, and lesson 5's diagrams are whole",
  "05-lsm-tree.html",
  async (page) => {
    await page.evaluate(() => document.fonts.ready);
    assert.deepEqual(await page.evaluate(unreadableLabels), []);
    const lab = page.locator('.lab[data-name="restart.kv"]');
    await lab.locator(".lab-main").click();
    await lab.locator(".store-memtable", { hasText: "cart:bob jam" }).waitFor();
    for (const width of [1920, 1100, 800, 360]) {
      await page.setViewportSize({ width, height: 900 });
      const picture = await lab.locator(".lab-picture").boundingBox();
      assert.ok(picture.x >= 0 && picture.x + picture.width <= width, `the lab is cut off at ${width} px`);
      // This lab never flushes, so its picture leaves out the empty list of SSTables.
      const parts = await lab.locator(".store-part:visible").all();
      assert.equal(parts.length, 2);
      for (const part of parts) {
        const { x, y, ...size } = await part.boundingBox();
        const fits = x + size.width <= picture.x + picture.width && y + size.height <= picture.y + picture.height;
        assert.ok(fits, `${await part.innerText()} is cut off at ${width} px`);
      }
    }
    assert.deepEqual(await page.evaluate(unreadableLabels), []);
  },
);
