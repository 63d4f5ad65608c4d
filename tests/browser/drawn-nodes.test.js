// On the whiteboard, a drawn node keeps its name and fails alone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checks, linkTo, middleOfBox, press, settle, tap } from "./boards.js";
import { open } from "./served.js";

const THREE_NODES = `arrows = ["users -> front", "front -> a", "front -> b", "front -> c"]
workload = { rate = "1k", duration = "12s" }
[boxes]
users = { kind = "client" }
front = { kind = "coordinator" }
a = { kind = "node", label = "Node A" }
b = { kind = "node", label = "Node B" }
c = { kind = "node", label = "Node C" }
`;

test("breaking one of three drawn nodes leaves a quorum, and breaking two doesn't", async (context) => {
  const { page, wrong, close } = await open(linkTo(THREE_NODES), { viewport: { width: 1366, height: 650 } });
  context.after(close);
  await settle(page);
  const breakNode = async (id) => {
    await press(page, "Break it");
    await tap(page, await middleOfBox(page, id));
    return settle(page);
  };
  assert.match(
    await breakNode("b"),
    /^neutral: (Almost no|No) requests fail while Node B is down, but no requirement is checked/,
  );
  const down = await page.$$eval("[data-box][data-state=down]", (all) => all.map((it) => it.dataset.box));
  assert.deepEqual(down, ["b"]);
  assert.match(await breakNode("c"), /100%/);
  assert.deepEqual(wrong, []);
});

test("a counterexample lights the node that answers and shows each node's value, and its fix applies", async (context) => {
  const text = `claims = ["no stale reads"]\n${THREE_NODES.replace('"Node A"', '"Node A", read = 1, write = 1')}`;
  const { page, wrong, close } = await open(linkTo(text), { viewport: { width: 1366, height: 650 } });
  context.after(close);
  await settle(page);
  for (const name of ["See why", "Skip to the result", "Previous step"]) await press(page, name);
  const [, name] = /^(Node .) returns v1/.exec(await page.locator(".wb-caption").innerText()) ?? [];
  const lit = await page.locator("[data-kind=store][data-state=active]").allTextContents();
  assert.deepEqual(lit, [`${name} node v1`]);
  assert.ok((await page.locator(".wb-badge").allTextContents()).includes("v2"));
  await press(page, "Close playback");
  await page.getByText("Show a fix").click();
  await press(page, "Apply this fix");
  assert.deepEqual(await checks(page), { "No stale reads": "passed" });
  assert.deepEqual(wrong, []);
});

const SHARDED_PRIMARY = `claims = ["durable"]
arrows = ["users -> a -> b", "a -> c"]
workload = { rate = "1k", duration = "12s" }
[boxes]
users = { kind = "client" }
a = { kind = "sql", label = "Alpha", nodes = 18, partitions = 1024, replication = 3, write = "quorum" }
b = { kind = "replica", label = "Beta" }
c = { kind = "replica", label = "Gamma" }
`;

test("in a store with undrawn nodes, a failover lights the drawn replica that lacks the write", async (context) => {
  const { page, wrong, close } = await open(linkTo(SHARDED_PRIMARY), { viewport: { width: 1366, height: 650 } });
  context.after(close);
  await settle(page);
  for (const name of ["See why", "Skip to the result"]) await press(page, name);
  const caption = () => page.locator(".wb-caption").innerText();
  while (!/becomes the primary/.test(await caption())) await press(page, "Previous step");
  const [, name] = /^(Beta|Gamma) becomes/.exec(await caption()) ?? [];
  const lit = await page.locator("[data-kind=store][data-state=active]").allTextContents();
  assert.match(lit.join("|"), new RegExp(`^${name} [^|]*v1$`));
  assert.deepEqual(wrong, []);
});
