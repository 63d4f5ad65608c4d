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
/** Returns the lines about a node in the inspector. */
const inspect = async (page, node = "n1") => {
  await page.locator(`[data-seat="${node}"]`).last().dispatchEvent("click");
  return page.locator(".inspector li").allTextContents();
};
const recordsOf = async (page, node) =>
  (await inspect(page, node))
    .find((it) => it.startsWith("WAL: "))
    .slice(5)
    .split("; ");
/** Returns the keys and values that the scene draws in a node's memory. */
const memoryOf = (page) =>
  page
    .locator(".scene-lens .scene-chip")
    .evaluateAll((chips) => chips.filter((it) => it.getBBox().y < 180).map((it) => it.textContent.trim()));

onPage("a request travels from the client to its coordinator, and the response returns", "play.html", async (page) => {
  await load(page, "cluster nodes=3 seed=7\nput cart milk via n2\nkill n1\nkill n3\nget cart via n2");
  // For each label, this collects its distances from the client while the whole run is scrubbed.
  const distances = await slider(page).evaluate((slider) => {
    const found = {};
    for (let place = 0; place < Number(slider.max); place += 0.1) {
      slider.value = place;
      slider.dispatchEvent(new Event("input"));
      const client = /** @type {Element} */ (document.querySelector(".scene-client rect")).getBoundingClientRect();
      for (const chip of document.querySelectorAll('.scene-message[aria-label*="client"]')) {
        const { x, y } = /** @type {Element} */ (chip.lastElementChild).getBoundingClientRect();
        found[chip.ariaLabel] = [
          ...(found[chip.ariaLabel] ?? []),
          Math.hypot(x - client.x - client.width / 2, y - client.y),
        ];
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
  await page.getByRole("button", { name: "error, n2 to client" }).click();
  assert.match(await page.locator(".inspector").textContent(), /get cart via n2.*result: error/);
  assert.deepEqual(await violations(page), []);
});

onPage("the message timeline prints faults in red, and no other event", "play.html", async (page) => {
  const moves = ["put cart milk", "kill n2", "put cart tea", "restart n2", "run 2s", "oneway n1 n3", "heal", "wipe n3"];
  for (const mode of ["", "mode=raft"]) {
    await load(page, [`cluster nodes=3 seed=7 ${mode}`, ...moves].join("\n"));
    await page.locator(".diagram text", { hasText: "The network heals" }).waitFor();
    const red = await page.locator(".diagram text.lost").allTextContents();
    assert.deepEqual(
      red,
      ["n2 crashes", "Messages from n1 to n3 are lost", "n3 crashes", "n3 loses its disk and everything on it"],
      mode,
    );
  }
});

onPage("a crash loses the memtable and the records that no fsync persisted", "play.html", async (page) => {
  await load(page, labScript("05-lsm-tree/lie.kv"));
  await stepTo(page, /appends “put cart:alice milk”/);
  assert.deepEqual(await recordsOf(page), ["put cart:alice milk (not on disk)"]);
  assert.equal(await page.locator(".scene-lens .scene-chip.is-waiting").count(), 1);
  await stepTo(page, /saved a write/);
  assert.deepEqual(await recordsOf(page), ["put cart:alice milk (on disk)"]);

  await stepTo(page, /request: put cart:dora/);
  await stepTo(page, /responds/);
  const durable = ["put cart:alice milk (on disk)", "put cart:bob eggs (on disk)", "put cart:carl tea (on disk)"];
  const volatile = ["delete cart:alice", "put cart:dora jam"];
  assert.deepEqual(await recordsOf(page), [...durable, ...volatile.map((it) => `${it} (not on disk)`)]);
  assert.match((await memoryOf(page)).at(-1), /^cart:dora = /);
  assert.match(`${await inspect(page)}`, /could lose 2 WAL records/);
  assert.deepEqual(await violations(page), []);

  await stepTo(page, /loses its memtable, and 2 WAL records/);
  assert.deepEqual(await recordsOf(page), [...durable, ...volatile.map((it) => `${it} (lost)`)]);
  assert.deepEqual(await memoryOf(page), []);
  assert.equal(await page.locator(".scene-lens .scene-chip.is-struck").count(), 2);
  assert.deepEqual(await violations(page), []);
  await stepTo(page, /replays its WAL/);
  await slider(page).press("End");
  assert.deepEqual(
    (await memoryOf(page)).map((it) => it.split(" ")[0]),
    ["cart:alice", "cart:bob", "cart:carl"],
  );
});

onPage("after a crash at a random moment, the memtable shows what a scan returns", "play.html", async (page) => {
  const first = Number(process.env.SEED ?? 1);
  const outcomes = new Set();
  const count = process.env.SEED ? 1 : process.env.FULL ? 300 : 16;
  for (let seed = first; seed < first + count; seed += 1) {
    const writes = ["c", "a", "b"].map((key) => `start w${key}: put ${key} v${seed}\nrun ${(seed * 37) % 90}us`);
    await load(page, `${ONE_NODE} seed=${seed}\nput a old\n${writes.join("\n")}\nkill n1\nrestart n1\nscan`);
    await slider(page).press("End");
    const scanned = (await page.locator(".steps samp").last().textContent()).replaceAll("=", " = ").split(", ");
    assert.deepEqual((await memoryOf(page)).sort(), scanned, `SEED=${seed}`);
    outcomes.add((await recordsOf(page)).filter((it) => it.endsWith("(lost)")).length);
  }
  assert.ok(count === 1 || outcomes.size > 1, "some crashes lose a record, and some don't");
});

onPage("a damaged, failed or replaced disk is shown on the node that has it", "play.html", async (page) => {
  const shownNode = () => page.locator("[data-seat]").getAttribute("data-seat");
  await load(page, labScript("05-lsm-tree/failsync.kv"));
  await stepTo(page, /n2 rejects writes/);
  await page.getByLabel("What to show").selectOption("Storage");
  assert.equal(await shownNode(), "n2");
  assert.deepEqual(await recordsOf(page, "n2"), ["put cart:alice milk (on disk)", "put cart:alice eggs (not on disk)"]);
  assert.match(`${await memoryOf(page)}`, /^cart:alice = milk/);

  await load(page, labScript("05-lsm-tree/flip.kv"));
  await stepTo(page, /recovery will fail/);
  await page.getByLabel("What to show").selectOption("Storage");
  assert.match(`${await inspect(page, await shownNode())}`, /damaged/);
  await stepTo(page, /starts with an empty store/);
  assert.deepEqual(await recordsOf(page, await shownNode()), ["no writes"]);
  await slider(page).press("End");
  assert.deepEqual(await memoryOf(page), ["cart:alice = milk", "cart:bob = eggs"]);
});

onPage("a replica's memtable shows siblings, CRDTs and applied Raft entries as values", "play.html", async (page) => {
  for (const [script, expected] of [
    ["cluster nodes=3\nput cart milk via n1\nput cart eggs via n2", ["cart = eggs", "cart = milk"]],
    ["cluster nodes=3 conflict=counter\nincr likes 2 via n1\nincr likes 3 via n2", ["likes = 5"]],
    ["cluster nodes=3 mode=raft\nput cart milk\nput cart eggs", ["cart = eggs"]],
  ]) {
    await load(page, `${script}\nrun 1s`);
    await slider(page).press("End");
    await page.getByRole("button", { name: /^n3 / }).click();
    await page.getByLabel("What to show").selectOption("Storage");
    assert.deepEqual((await memoryOf(page)).sort(), expected);
    for (const record of await recordsOf(page, "n3")) assert.match(record, /^[\w …()]+$/);
  }
});

test("recording the stores doesn't change a run", async () => {
  for (const name of ["crash", "failsync", "flip", "lie"].map((it) => `05-lsm-tree/${it}.kv`)) {
    const recorded = await served("run", { script: labScript(name), still: false });
    assert.equal(recorded.trace_hash, JSON.parse(kvorum("run", labFile(name), "--json")).trace_hash, name);
  }
});

const LOAD = `${ONE_NODE}\nload 1500 keys=900 mix=0% size=1000 rate=10000`;
onPage("flushes and compactions show the engine's SSTables", "play.html", async (page) => {
  const levels = async () => (await inspect(page)).filter((it) => /^L\d/.test(it));
  await load(page, LOAD);
  await stepTo(page, /flushes a full memtable/);
  assert.match((await levels())[0], /^L0: 1 file, \d+ KiB/);
  assert.equal(await page.locator(".scene-file").count(), 1);
  await stepTo(page, /compacts SSTables from L0/);
  assert.match((await levels()).at(-1), /^L[1-9]: \d+ files?/);
  assert.match(await page.locator(".scene-lens").textContent(), /\d+ files merged away/);

  await slider(page).press("End");
  const { stores } = (await served("run", { script: LOAD, still: false })).scenes[0];
  assert.equal(await page.locator(".scene-file").count(), stores.at(-1).tables.length / 3);
  assert.ok(stores.length < 100, `1,500 writes took ${stores.length} snapshots`);
  assert.equal((await recordsOf(page))[0], "earlier records");
});

onPage(
  "on a phone, tapping a node shows Kill, and its storage stays open after a change",
  "play.html",
  async (page) => {
    await page.locator(".try .note", { hasText: "trace hash" }).waitFor();
    assert.deepEqual(await violations(page), []);
    await page.getByRole("button", { name: /^n2 / }).tap();
    const kill = page.getByRole("button", { name: "Kill", exact: true });
    const { y, height } = await kill.boundingBox();
    assert.ok(y >= 0 && y + height <= PHONE.height, `Kill is at ${y} px`);
    await page.getByLabel("What to show").selectOption("Storage");
    assert.deepEqual(await memoryOf(page), ["cart = eggs"]);
    assert.deepEqual(await violations(page), []);
    await kill.tap();
    await page.locator(".scene-lens", { hasText: "erased by the crash" }).waitFor();
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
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
            const parts = [
              ...document.querySelectorAll(".scene-card, .scene-client > rect, .scene-message .scene-chip > rect"),
            ];
            const boxes = parts.map((it) => it.getBoundingClientRect());
            for (const [at, a] of boxes.entries())
              for (const [other, b] of boxes.slice(0, at).entries())
                if (a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1)
                  found.collisions.add(
                    `${parts[at].parentNode?.textContent} covers ${parts[other].parentNode?.textContent}`,
                  );
            found.labels += document.querySelectorAll(".scene-message .scene-chip").length;
            found.dots += document.querySelectorAll(".scene-message circle").length;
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
    await lab.locator(".scene-lens", { hasText: "cart:bob = jam" }).waitFor();
    for (const width of [1920, 1100, 800, 360]) {
      await page.setViewportSize({ width, height: 900 });
      const picture = await lab.locator(".lab-picture").boundingBox();
      assert.ok(picture.x >= 0 && picture.x + picture.width <= width, `the lab is cut off at ${width} px`);
      const parts = await lab.locator(".scene-shelf").all();
      assert.equal(parts.length, 2);
      for (const part of parts) {
        const { x, y, ...size } = await part.boundingBox();
        const fits = x + size.width <= picture.x + picture.width && y + size.height <= picture.y + picture.height;
        assert.ok(fits, `the memory or the disk is cut off at ${width} px`);
      }
    }
    assert.deepEqual(await page.evaluate(unreadableLabels), []);
  },
);
