// A pasted drawing on the whiteboard: its questions, its findings, and whether it can be read.
import assert from "node:assert/strict";
import { test } from "node:test";
import { box, configure, control, linkTo, middleOfBox, openPanel, press, settle, source, tap } from "./boards.js";
import { open, violations } from "./served.js";

const LAPTOP = { viewport: { width: 1366, height: 650 } };
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true, colorScheme: "dark" };
const NOTES = `# Orders
We expect 2k QPS at peak, and 10 GB of data.
## Write path
~~~mermaid
graph LR
client --> WAL --> Memtable
~~~
## Architecture
~~~mermaid
graph LR
users[Users] -->|sends every request over HTTPS| api[Order API] -->|keeps the orders| db[(Cassandra)]
api --> mail[Mail service]
api -->|retry| api
~~~`;

const onBoard = (title, device, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(linkTo("[workload]\nrate = '1k'\nduration = '5s'\n[boxes]"), device);
    context.after(close);
    await settle(page);
    await body(page);
    // The browser logs each request that the server rejects.
    assert.deepEqual(
      wrong.filter((it) => !/status of 4/.test(it)),
      [],
    );
  });
const drop = async (page, bytes, type = "") => {
  const dataTransfer = await page.evaluateHandle(
    ([bytes, type]) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([new Uint8Array(bytes)], "Orders", { type }));
      return transfer;
    },
    [[...bytes], type],
  );
  for (const event of ["dragover", "drop"]) await page.dispatchEvent(".wb-canvas", event, { dataTransfer });
};
const field = (page, name) => page.locator(`[data-answer="${name}"]`);
const advance = async (page, name) => {
  await press(page, name);
  return settle(page);
};
/** Picks an answer to the open question, and confirms it. */
const choose = async (page, role, name) => {
  await control(page, "region", "Review").getByRole(role, { name }).click();
  await settle(page);
  return advance(page, "Confirm");
};
const chooseProblem = async (page, value) => {
  await field(page, "problem").getByRole("combobox").selectOption(value);
  return advance(page, "Confirm");
};
const assertLegible = async (page) => {
  const { pixels, covered } = await page.evaluate(() => {
    const rects = [...document.querySelectorAll(".wb-canvas :is(.wb-body, .wb-label)")].map((it) =>
      it.getBoundingClientRect(),
    );
    const overlaps = (a, b) =>
      a !== b &&
      Math.min(a.right, b.right) - Math.max(a.left, b.left) > 3 &&
      Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 3;
    const name = /** @type {SVGTextElement} */ (document.querySelector(".wb-name"));
    return {
      pixels: Number.parseFloat(getComputedStyle(name).fontSize) * Number(name.getScreenCTM()?.a),
      covered: rects.filter((a) => rects.some((b) => overlaps(a, b))).length,
    };
  });
  assert.ok(pixels >= 11, `a name has ${pixels} px`);
  assert.equal(covered, 0);
};

onBoard("a page of notes gets its questions, and then a finding that is replayed and fixed", LAPTOP, async (page) => {
  await drop(page, Buffer.from(NOTES));
  assert.ok(await control(page, "radio", "Architecture").isChecked());
  assert.match(await settle(page), /^neutral: Nothing is checked yet/);
  await control(page, "radio", "Write path").click();
  await box(page, "WAL").waitFor();
  await settle(page);
  await control(page, "radio", "Architecture").click();
  await settle(page);
  await assertLegible(page);
  await advance(page, "Confirm");
  await chooseProblem(page, "other");
  await choose(page, "checkbox", "Cassandra");
  assert.match(await field(page, "db.architecture").innerText(), /Your drawing says .?Cassandra/);
  await advance(page, "Confirm");
  await choose(page, "radio", "3");
  await field(page, "db.write").getByRole("radio", { name: "2" }).click();
  await field(page, "db.read").getByRole("radio", { name: "2" }).click();
  await advance(page, "Confirm");

  for (const operation of ["get", "put"]) {
    await field(page, `path.${operation}`).getByRole("button", { name: "Correct it" }).click();
    for (const id of ["users", "api", "mail", "mail", "db"]) await tap(page, await middleOfBox(page, id));
    assert.deepEqual(await page.locator(".wb-badge").allTextContents(), ["1", "2", "3"]);
    await advance(page, "Use this path");
    assert.match(await field(page, `path.${operation}`).innerText(), /Stated\s+Users → Order API → Cassandra\n/);
  }
  assert.deepEqual(await violations(page), []);
  await advance(page, "Confirm");

  assert.match(await field(page, "rate").innerText(), /Assumed/);
  await field(page, "reads").getByRole("textbox").fill("most");
  await advance(page, "Confirm");
  assert.match(await page.locator(".wb-review [role=alert]").innerText(), /reads/i);
  await field(page, "reads").getByRole("textbox").fill("75%");
  await advance(page, "Confirm");
  assert.match(await source(page), /reads = "75%"/);
  assert.match(await advance(page, "Not sure"), /^warning: If .*only periodically/);
  assert.match(await control(page, "region", "Review").innerText(), /the bill is about \$/);

  const loss = page.locator(".wb-finding", { hasText: /^If .*only periodically.* lose/ });
  assert.match(await loss.innerText(), /An interviewer would ask: .*\?/);
  assert.deepEqual(await violations(page), []);
  await loss.getByRole("button", { name: "Replay" }).click();
  await press(page, "Skip to the result");
  assert.match(await page.locator(".wb-verdict").innerText(), /assumes that .*only periodically/);
  await control(page, "region", "Playback").getByText("Show a fix").click();
  await advance(page, "Apply this fix");
  await page.getByText(/^Values \(\d+ stated/).waitFor();
  assert.equal(await loss.count(), 0);

  await configure(page, "api", "nodes", "7");
  assert.match(await control(page, "region", "Review").innerText(), /has changed since its review/);
});

onBoard("a canvas with distant notes is legible on a phone, and a picture is named", PHONE, async (page) => {
  await drop(page, Buffer.from("89504e470d0a1a0a", "hex"), "image/png");
  await page.getByText(/This is a PNG picture.*draw its boxes/).waitFor();
  const text = (text, x, y) => ({ type: "text", text, x, y, width: 60, height: 20 });
  const notes = [0, 60, 120].map((y) => text("A long requirement. ".repeat(9), 9000, y));
  const elements = [text("Users", 0, 0), text("MySQL", 300, 0), { type: "arrow", x: 70, y: 10, width: 220 }, ...notes];
  await drop(page, Buffer.from(`\ufeff${JSON.stringify({ elements })}`, "utf16le"));
  await field(page, "problem").waitFor();
  await settle(page);
  await assertLegible(page);
  assert.deepEqual(await violations(page), []);
});

onBoard("a new box sizes itself until it gets a count, and nothing is green before a check", PHONE, async (page) => {
  await openPanel(page);
  for (const name of ["Designs", "New design"]) await press(page, name);
  await page.locator(".wb-side").waitFor({ state: "hidden" });
  await settle(page);
  for (const kind of ["client", "service", "store"]) await press(page, `Add ${kind}`);
  assert.match(await settle(page), /^neutral: No requests fail, but no requirement is checked/);
  const nodes = async () => Number.parseInt(await box(page, "service").locator(".wb-detail").textContent(), 10);
  const small = await nodes();
  await configure(page, "client", "workload.rate", "200k");
  const large = await nodes();
  assert.ok(large > small, `${large} nodes, after ${small}`);
  await configure(page, "service", "nodes", "2");
  assert.equal(await nodes(), 2);
  // This is Ctrl+Z on a Cyrillic layout.
  await page.dispatchEvent(".wb-canvas", "keydown", { key: "я", code: "KeyZ", ctrlKey: true });
  await settle(page);
  assert.equal(await nodes(), large);
});

onBoard("a dashed arrow to the store is a finding once its author says that nobody waits", PHONE, async (page) => {
  await drop(page, Buffer.from("graph LR\nUsers --> API -.->|save| etcd"));
  await field(page, "problem").waitFor();
  await settle(page);
  await chooseProblem(page, "other");
  await choose(page, "checkbox", "etcd");
  await advance(page, "Confirm");
  await choose(page, "radio", "3");
  await advance(page, "Confirm");
  assert.match(await field(page, "API.waits").innerText(), /wait for "etcd"\?\s+Assumed/);
  await control(page, "radio", "It replies first").click();
  await settle(page);
  await advance(page, "Skip the rest");
  await page.locator(".wb-finding", { hasText: /gets a reply before "etcd"/ }).waitFor();
});

onBoard("a store's questions start empty, except for what its labels state", PHONE, async (page) => {
  const drawing = `graph LR
subgraph a[Option A: leaderless, N=3, W=1]
c[Coordinator] --> n1[Node 1] & n2[Node 2] & n3[Node 3]
end
subgraph b[Option B: Raft]
Leader --> f1[Follower 1] & f2[Follower 2]
end
Users --> c & Leader
n1 --> Gossip`;
  await drop(page, Buffer.from(`# Key-value store\nR=2. We don't keep a WAL.\n~~~mermaid\n${drawing}\n~~~`));
  await field(page, "problem").waitFor();
  await settle(page);
  const review = control(page, "region", "Review");
  const checked = (name) =>
    field(page, name)
      .locator("label", { has: page.locator(":checked") })
      .allTextContents();
  assert.equal(await field(page, "problem").getByRole("combobox").inputValue(), "");
  assert.deepEqual(await review.locator(".wb-review-buttons button").allTextContents(), ["Confirm"]);
  await advance(page, "Confirm");
  assert.equal(await review.getByRole("alert").innerText(), "Choose an answer first.");
  await chooseProblem(page, "kv");
  while (!(await field(page, "values").count())) await advance(page, "Confirm");
  assert.deepEqual([await review.getByRole("checkbox").count(), await checked("values")], [2, []]);
  assert.deepEqual(await violations(page), []);
  await choose(page, "checkbox", /^Option A/);
  assert.equal(await box(page, "Leader").count(), 0);
  assert.match(`${await checked("store.architecture")}`, /^Without a leader/);
  await advance(page, "Confirm");
  assert.deepEqual(await checked("store.replication"), ["3"]);
  await advance(page, "Confirm");
  assert.deepEqual([await checked("store.write"), await checked("store.read")], [["1"], []]);
  assert.match(await field(page, "store.write").innerText(), /Your drawing says .?Option A/);
  assert.deepEqual(await violations(page), []);
  await field(page, "store.read").getByRole("radio", { name: "1" }).click();
  for (let question = 0; question < 3; question++) await advance(page, "Confirm");

  const pressed = (name) => field(page, `part.${name}`).getByRole("button", { pressed: true }).allTextContents();
  assert.deepEqual([await pressed("gossip"), await pressed("write-ahead-log")], [["Present"], []]);
  await field(page, "part.write-ahead-log").getByRole("button", { name: "Absent" }).click();
  await settle(page);
  assert.deepEqual(await violations(page), []);
  assert.match(await advance(page, "Skip the rest"), /^bad: Because /);
  assert.match(await source(page), /read = 1.*write = 1/);
  await advance(page, "Edit the design");
  assert.ok(await review.isHidden());
});

test("a hot key overloads only one of the drawn nodes", async (context) => {
  const boxes = [1, 2, 3].map((it) => `cache${it} = { kind = "cache" }`).join("\n");
  const arrows = "arrows = ['users -> cache1', 'users -> cache2', 'users -> cache3']";
  const workload = "workload = { rate = '2M', hotkey = '90%', duration = '5s' }";
  const { page, close } = await open(linkTo(`${arrows}\n${workload}\n[boxes]\nusers = {}\n${boxes}`), LAPTOP);
  context.after(close);
  await settle(page);
  assert.match(await box(page, "cache1").textContent(), /% load/);
  assert.doesNotMatch(await box(page, "cache2").textContent(), /% load/);
});
