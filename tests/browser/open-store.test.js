// The open store: its parts, its requirements, and the runs that play in its picture.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { control, example, fromMenu, linkTo, press, source } from "./boards.js";
import { unreadableStoreLabels } from "./labels.js";
import { findFaults } from "./scenes.js";
import { open, served, violations } from "./served.js";

const LAPTOP = { viewport: { width: 1366, height: 650 } };
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true, colorScheme: "dark" };
const storeOf = (...parts) => example("hash-map").replace("parts = []", `parts = ${JSON.stringify(parts)}`);
const FINISHED = linkTo(example("key-value-store"));

const inStore = (title, address, device, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(address, device);
    context.after(close);
    await page.locator("[data-seat]").first().waitFor();
    await body(page);
    assert.deepEqual(wrong, []);
  });
const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
const seats = (page, hasText) => page.locator("[data-seat]:visible", { hasText }).count();
const scene = (page) => page.locator(".os-run .scene").textContent();
const add = async (page, wording) => {
  await control(page, "textbox", "Add a part").fill(wording);
  await page.keyboard.press("Enter");
};
const playToTheEnd = async (page, title) => {
  await control(page, "heading", title).waitFor();
  await press(page, "Skip to the result");
};
/** Presses a button, and waits for the caption that ends its run. */
const attempt = async (page, name, caption) => {
  await press(page, name);
  await shows(page, ".wb-caption", caption);
};

inStore("a first visit opens on a hash map", "whiteboard.html", LAPTOP, async (page) => {
  await shows(page, ".os-picture", "Hash map");
  assert.equal(await seats(page, ""), 1);
});

inStore("a failed requirement offers a fix, with which it holds", "whiteboard.html", LAPTOP, async (page) => {
  await page.locator('[data-requirement="power"][data-status="failed"]').click();
  await page.locator(".os-requirements").getByText("Show a fix").click();
  await control(page, "button", "Apply this fix").waitFor();
  assert.deepEqual(await violations(page), []);
  await press(page, "Apply this fix");
  await playToTheEnd(page, "A passing run: The power fails");
});

inStore("replicas that are up count as reachable before the key has a value", FINISHED, LAPTOP, async (page) => {
  const said = await page.evaluate(async () => {
    const { copies } = await window.kvorum.import("picture/scene/replicas.js");
    const describe = (states) => {
      const nodes = states.map((it) => ({ is_replica: true, values: [{ text: null }], ...it }));
      const view = { row: [], area: { y: 0, height: 80 }, frames: [{ requests: [{}] }] };
      return /** @type {any} */ (copies)({ nodes }, view).at(-1).textContent.trim();
    };
    const lost = { is_down: true, is_wiped: true };
    return [
      [{ is_down: true }, {}, {}],
      [lost, {}, {}],
      [lost, lost, { is_wiped: true }],
    ].map(describe);
  });
  assert.deepEqual(said, [
    "2 of the 3 replicas are reachable",
    "2 of the 3 replicas are left",
    "none of the 3 replicas is left",
  ]);
});

inStore("without Merkle trees, a store shows its stale replica", FINISHED, LAPTOP, async (page) => {
  assert.deepEqual([await seats(page, ""), await seats(page, "cart = milk")], [6, 3]);
  await shows(page, ".os-inside", /[1-9] files?/);
  const [fill, track] = await Promise.all(
    [".os-fill", ".os-track"].map((it) => page.locator(`.os-inside ${it}`).getAttribute("width")),
  );
  await shows(page, ".os-inside", fill === track ? "Full" : `${Math.floor((100 * fill) / track)}% of`);
  await shows(page, ".os-figure", "latency");
  assert.deepEqual(await violations(page), []);
  await control(page, "button", "Merkle trees").press("Enter");
  assert.deepEqual(await violations(page), []);
  await press(page, "Remove");
  await page.locator('[data-requirement="day"]').click();
  await playToTheEnd(page, "Counterexample: A node is gone for a day");
  assert.deepEqual([await seats(page, /back.*milk \(old\)/), await seats(page, "tea")], [1, 2]);
  assert.match(await scene(page), /\d+ differs?/);
  assert.equal(await seats(page, /for n\d|hint expired/), 0);
  await shows(page, '[data-requirement="day"]', "Now fails");
  await shows(page, '[data-figure="repair-traffic"]', /[1-9].* → 0 bytes/);

  const [download] = await Promise.all([page.waitForEvent("download"), fromMenu(page, "Export SVG")]);
  const svg = readFileSync(await download.path(), "utf8");
  assert.doesNotMatch(svg, /var\(|color\(|class=|Merkle/);
  for (const text of ["Hinted handoff", "replica", "Zone 3", "Memtable"]) assert.ok(svg.includes(`>${text}<`), text);

  await page.keyboard.press("Control+z");
  await playToTheEnd(page, "A passing run: A node is gone for a day");
  assert.equal(await seats(page, "tea"), 3);
});

// Without gossip, the first write starts the outage, so it leaves a hint. A fallback node would keep it for good.
for (const { product, grace, note } of [
  { product: "dynamo", grace: "1m", note: /hint expired/ },
  { product: "cassandra", grace: "10d", note: /for n\d/ },
]) {
  const settings = `parts = ["${product}"]\nsloppy = false\ngossip = false\nantientropy = false\ngrace = "${grace}"`;
  const address = linkTo(example("hash-map").replace("parts = []", settings));
  inStore(
    `a stored hint outlives the hint window, until a grace period of ${grace} ends`,
    address,
    LAPTOP,
    async (page) => {
      await page.locator('[data-requirement="day"]').click();
      await playToTheEnd(page, "Counterexample: A node is gone for a day");
      const caption = page.locator(".wb-caption");
      while (!(await caption.innerText()).includes("A day passes"))
        await page.getByRole("button", { name: /previous/i }).press("Enter");
      assert.match(await scene(page), note);
    },
  );
}

inStore("a passing run shows the hint that brought a node up to date", FINISHED, LAPTOP, async (page) => {
  await page.locator('[data-requirement="minute"]').click();
  await playToTheEnd(page, "A passing run: A node is gone for a minute");
  assert.match(await scene(page), /eggs \(hint\)/);
  assert.deepEqual([await seats(page, "eggs"), await seats(page, "milk")], [3, 0]);
});

inStore(
  "typing lists the matching parts, and a sloppy quorum asks for W and R",
  linkTo(storeOf()),
  PHONE,
  async (page) => {
    const reply = page.locator(".os-add .os-reply");
    await control(page, "textbox", "Add a part").fill("ring, hinted handoff, replic");
    await control(reply, "button", "Replication").tap();
    await shows(page, ".os-reply", "Added: Hash ring, Replication, Hinted handoff.");
    await add(page, "sloppy quorum");
    await control(reply, "button", "W = 2").tap();
    assert.deepEqual(await violations(page), []);
    await control(reply, "button", "R = 2").tap();
    await shows(page, ".os-reply", "N = 3, W = 2 and R = 2");
  },
);

inStore("on a phone, a hash map gets parts by name and from the tray", linkTo(storeOf()), PHONE, async (page) => {
  await press(page, /^Requirements /);
  await page.locator('[data-requirement="power"]').tap();
  await playToTheEnd(page, "Counterexample: The power fails");
  assert.match(await scene(page), /erased by the crash.*nothing is written to disk/);
  assert.deepEqual(await violations(page), []);
  await add(page, "commit log");
  await playToTheEnd(page, "A passing run: The power fails");
  await press(page, /^Requirements /);
  await page.locator('[data-requirement="retry"]').tap();
  await playToTheEnd(page, /^Counterexample: A retry/);
  assert.match(await scene(page), /'s retry.*applied again.*eggs \(old\)/);
  await add(page, "<img src=x>");
  await shows(page, ".os-reply", "isn't a part's name");
  await add(page, "B-tree");
  await shows(page, ".os-reply", "runs as storage on disk");
  await press(page, "Store");
  await press(page, "Runs differently: B-tree");
  await press(page, "Remove");
  await shows(page, ".os-reply", "Removed: SSTables, Compaction, Bloom filters.");
  await add(page, "snapshots");
  // The picture has a button of this name too, until the store has run without the part.
  await control(page.locator(".os-reply"), "button", "SSTables").tap();
  await press(page, "All parts");
  await press(page, /^Replication /);
  await press(page, "Cluster");
  await press(page, "Replication: N=3");
  const factor = control(page, "textbox", "Replication factor");
  await factor.fill("many").then(() => factor.press("Enter"));
  await shows(page, "dialog .os-reply", "many");
  // An edit plays the chosen requirement's run again. It must not replace a map that the user has opened meanwhile.
  await page.locator(".open-store:not(.is-stale)").waitFor();
  let release = (_) => {};
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/scenes", (route) => released.then(() => route.continue()));
  await factor.fill("2").then(() => factor.press("Enter"));
  await press(page, "Close");
  await page.locator(".os-chip", { hasText: "N=2" }).waitFor({ state: "attached" });
  await press(page, "Cluster");
  release(undefined);
  await page.locator(".open-store:not(.is-stale)").waitFor();
  assert.equal(await page.locator(".shows-run").count(), 0);
  assert.equal(await seats(page, ""), 2);
  assert.match(await source(page), /parts = \[\s*"write-ahead log",\s+"sstables",\s+"replication",?\s*\]/);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
});

const HINTED = storeOf("wal", "hash ring", "replication", "quorums", "version vectors", "hinted handoff");

inStore("the user's own requests and faults run on the engine", linkTo(HINTED), LAPTOP, async (page) => {
  const value = '<b>"a" #\\';
  const replica = page.locator("[data-seat]", { hasText: "replica" }).last();
  const name = `n${await replica.getAttribute("data-seat")}`;
  await replica.press("Enter");
  await attempt(page, `Crash ${name}`, `${name} is down`);
  await attempt(page, "Put", "acknowledges");
  await attempt(page, "Wait", `keeps a hint for ${name}`);
  assert.deepEqual([await seats(page, "eggs"), await seats(page, `for ${name}`)], [2, 1]);
  await attempt(page, `Restart ${name}`, "running again");
  await attempt(page, "Wait", new RegExp(`Hinted handoff delivers eggs from n. to ${name}`));
  assert.equal(await seats(page, "eggs"), 3);
  await attempt(page, "Add a node", "the new node");
  assert.match(await scene(page), /[1-9]\d* of 120 keys get a new replica/);
  await control(page, "textbox", "Value").fill(value);
  await attempt(page, "Put", "acknowledges");
  await press(page, "Cut a link");
  await attempt(page, `All links of ${name}`, "is cut off");
  await control(page, "combobox", "Coordinator").selectOption(`via ${name}`);
  await attempt(page, "Get", `Only ${name} gave a usable reply, and R is 2`);
  await attempt(page, "Heal", "work again");
  await attempt(page, "Get", `returns ${value}.`);
  assert.equal(await source(page), HINTED);
});

inStore("an experiment survives an edit and a reload, and travels in a link", linkTo(HINTED), LAPTOP, async (page) => {
  const replica = page.locator("[data-seat]", { hasText: "replica" }).last();
  const name = `n${await replica.getAttribute("data-seat")}`;
  await replica.click();
  await attempt(page, `Crash ${name}`, "is down");
  await attempt(page, "Put", "acknowledges");
  await attempt(page, `Restart ${name}`, "running again");
  await attempt(page, "Wait", "Hinted handoff delivers");
  await control(page, "combobox", "Coordinator").selectOption(`via ${name}`);
  await press(page, "Store");
  await control(page, "button", "Hinted handoff").press("Enter");
  await attempt(
    page,
    "Remove",
    new RegExp(`Your 4 moves ran again. The replies stay the same.* After move 4, .*${name} has milk`),
  );
  assert.equal(await control(page, "combobox", "Coordinator").inputValue(), name.slice(1));
  await page.reload();
  await shows(page, ".wb-caption", "Your 4 moves ran again");
  assert.equal(await seats(page, "milk (old)"), 1);

  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await fromMenu(page, "Copy link");
  const [link, other] = [await page.evaluate(() => navigator.clipboard.readText()), await page.context().newPage()];
  await other.goto(link);
  await shows(other, ".wb-caption", "Your 4 moves ran again");
  await press(other, "More");
  await attempt(other, "Undo the last move", "Your 3 moves ran again");
});

inStore("a day outlasts a hint, and an edit reads before it writes", linkTo(HINTED), LAPTOP, async (page) => {
  const replica = page.locator("[data-seat]", { hasText: "replica" }).last();
  const name = `n${await replica.getAttribute("data-seat")}`;
  await replica.click();
  await attempt(page, `Crash ${name}`, "is down");
  await press(page, "More");
  await attempt(page, "Read cart, and then write eggs", "acknowledges");
  await press(page, "More");
  await attempt(page, "Wait a day, so that hints expire", new RegExp(`One day passes.* hint for ${name} expires`));
  await attempt(page, `Restart ${name}`, "running again");
  await attempt(page, "Wait", "60 seconds pass");
  assert.doesNotMatch(await page.locator(".wb-caption").innerText(), /delivers|copies|sends/);
  assert.equal(await seats(page, "milk (old)"), 1);
});

test("a drawn node keeps its name in the picture and in the captions", async (context) => {
  const nodes = ["A", "B", "C"].map((it) => `${it} = { kind = "node", label = "Node ${it}" }`).join("\n");
  const { page, close } = await open(
    linkTo(`arrows = ["users -> A -> B", "A -> C"]\n[boxes]\nusers = {}\n${nodes}`),
    LAPTOP,
  );
  context.after(close);
  await page.locator('[data-box="B"]').press("Enter");
  await press(page, "Open");
  await page.locator("[data-seat]", { hasText: "Node B" }).click();
  await attempt(page, "Crash Node B", "Node B is down");
  assert.equal(await seats(page, "down"), 1);
});

inStore("every part links to a page and to its source code", linkTo(storeOf("wal")), LAPTOP, async (page) => {
  const { parts } = await served("board/describe-store", { text: storeOf(), store: "db" });
  for (const path of parts.flatMap((it) => [it.lesson, `source/${it.source}.txt`]))
    assert.ok((await fetch(new URL(path, page.url()))).ok, path);
  await press(page, "Write-ahead log");
  for (const [name, selector, text] of [
    ["Source code", "body", "fn "],
    // The editor renders only the lines in view, and a new tab may not have scrolled from the task to the code yet.
    ["Exercise", ".cm-content", /encode and replay a write-ahead log|def replay/],
  ]) {
    const [tab] = await Promise.all([page.context().waitForEvent("page"), control(page, "link", name).click()]);
    await shows(tab, selector, text);
  }
});

inStore("a replay draws no zones for a store that ignores them", linkTo(storeOf()), LAPTOP, async (page) => {
  await page.evaluate(
    async (text) => {
      const parent = Object.assign(document.createElement("dialog"), {
        style: "width: 864px; height: 450px; padding: 0",
      });
      document.body.append(parent);
      parent.showModal();
      const board = await (await window.kvorum.import("whiteboard/main.js")).mountBoard({
        parent,
        text,
        readOnly: true,
      });
      const script = "cluster nodes=3 zones=3\nput key v1\nkill n1\nkill n2\nkill n3\nget key -> v1";
      await board.play({ claim: "no acknowledged put is lost", why: "Those replicas share a zone.", script });
    },
    storeOf("wal", "hash ring", "replication", "quorums"),
  );
  await press(page, "Skip to the result");
  assert.equal(await page.locator("dialog [data-seat]:visible").count(), 3);
  assert.doesNotMatch(await page.locator("dialog .os-picture").textContent(), /Zone \d/);
});

inStore(
  "a map that has fewer nodes than the design says so, and its tabs fit a phone",
  linkTo(storeOf("wal", "hash ring", "replication", "quorums").replace("parts =", "nodes = 24\nparts =")),
  PHONE,
  async (page) => {
    for (const tab of await page.locator(".os-tabs button:visible").all())
      assert.ok(await tab.evaluate((it) => it.scrollWidth <= it.clientWidth && it.offsetHeight < 48));
    await shows(page, ".os-picture", "of its 24 nodes");
    assert.deepEqual(await violations(page), []);
    await page.setViewportSize(LAPTOP.viewport);
    await shows(page, ".os-picture", `${await seats(page, "")} of its 24 nodes`);
  },
);

const PICTURES = [
  { parts: ["quorums"], shape: /96 ranges cart goes to n\d, n\d, n\d/, other: /Raft group|Hash slots/ },
  { parts: ["raft", "partition map"], shape: /by the map.*Raft groups/, other: /Router|ranges|slots/ },
  { parts: ["primary"], shape: /owns 0–2729.*Hash slots/, other: /Router|Raft group|96 ranges/ },
];

for (const { parts, shape, other } of PICTURES)
  inStore(
    `a store with ${parts[0]} has its own picture, which is readable on a laptop and on a phone`,
    linkTo(storeOf("wal", "hash ring", "virtual nodes", "replication", "zones", ...parts)),
    LAPTOP,
    async (page) => {
      const text = await page.locator(".os-picture").textContent();
      assert.match(text, shape);
      assert.doesNotMatch(text, other);
      assert.deepEqual(await page.evaluate(unreadableStoreLabels), []);
      await attempt(page, "Put", "acknowledges");
      assert.deepEqual(await page.locator(".scene").evaluate(findFaults), []);
      await page.setViewportSize(PHONE.viewport);
      await press(page, "Cluster");
      assert.deepEqual(await page.evaluate(unreadableStoreLabels), []);
      const nodes = await page.locator('.os-picture [data-seat][role="button"][tabindex="0"]').all();
      const zones = await Promise.all(nodes.map((it) => it.getAttribute("aria-description")));
      assert.equal(zones.join(), "Zone 1,Zone 2,Zone 3,Zone 1,Zone 2,Zone 3");
      for (const node of nodes) {
        await node.click();
        assert.equal(await node.getAttribute("aria-pressed"), "true");
      }
    },
  );

inStore("new nodes get their own shares, and a long reply opens", FINISHED, LAPTOP, async (page) => {
  for (const node of [7, 8, 9]) {
    await press(page, "Add a node");
    await page.locator(`[data-seat="n${node}"]`).waitFor();
  }
  const shares = await page.$$eval(".scene-lens rect.scene-fill", (all) =>
    all.map((it) => Number(it.getAttribute("height"))),
  );
  assert.ok(shares.length === 9 && Math.max(...shares) < 3 * Math.min(...shares), `${shares}`);
  assert.deepEqual(await page.locator(".scene").evaluate(findFaults), []);

  await add(page, "raft");
  await press(page, "Read all");
  await shows(page, "dialog", /Added: Raft.*needs no hints/);
});
