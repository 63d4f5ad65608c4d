// The page that shows a design and plays its counterexamples in a notebook. It is the whiteboard without an engine.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { example, press } from "./boards.js";
import { folder, KVORUM, open } from "./served.js";

const REPLY_BYTES_MAX = 16 << 20;
// The first claim fails in a run of the whole design, and the second in a script for its store.
const DESIGN = `claims = ["highly available", "a large value is never torn"]
arrows = ["users -> db"]
boxes.users = { kind = "client", label = "</script><b>x" }
boxes.db = { kind = "raft", nodes = 3, zones = 1, blobs = { manifest = "first" } }`;

/** @param {object} request */
function call(request) {
  const input = JSON.stringify({ text: DESIGN, ...request });
  const reply = JSON.parse(String(execFileSync(KVORUM, ["design-calls"], { input, maxBuffer: REPLY_BYTES_MAX })));
  assert.equal(reply.error, undefined);
  return reply.result;
}

test("a notebook's frame takes its theme, and plays both kinds of counterexample offline", async (context) => {
  const results = call({ call: "check_claims" });
  assert.ok(results[0].counterexample.steps.length > 0 && results[1].counterexample.script);
  const html = call({ call: "page", results }).replaceAll("&", "&amp;").replaceAll('"', "&quot;");
  const file = join(folder, "notebook.html");
  writeFileSync(
    file,
    `<meta charset="utf-8"><body text="white"><iframe width="900" height="560" srcdoc="${html}"></iframe>`,
  );
  const { page, wrong, close } = await open(pathToFileURL(file).href, { offline: true });
  context.after(close);
  const frame = page.frameLocator("iframe");
  await frame.locator("[data-box]", { hasText: "</script><b>x" }).waitFor();
  assert.equal(await frame.locator("html").evaluate((root) => getComputedStyle(root).colorScheme), "dark");
  for (const { claim } of results) {
    await frame.getByRole("button", { name: claim }).click();
    await frame.getByRole("heading", { name: claim }).waitFor();
    await frame.getByRole("button", { name: "Skip to the result" }).click();
    assert.match(await frame.locator(".wb-verdict").innerText(), /^The requirement fails/);
  }
  assert.deepEqual(wrong, []);
});

test("a notebook shows an open store, and plays a requirement in it", async (context) => {
  const text = example("hash-map")
    .replace("durable", "the store survives a power failure")
    .replace("[]", '["hash ring"]');
  const file = join(folder, "store.html");
  writeFileSync(file, call({ call: "page", text, results: call({ call: "check_claims", text }) }));
  const { page, wrong, close } = await open(pathToFileURL(file).href, { offline: true });
  context.after(close);
  await page.locator("[data-seat]", { hasText: "cart = milk" }).waitFor();
  assert.deepEqual(await page.locator(".os-chip text").allTextContents(), ["Hash ring"]);
  await press(page, /^Play the counterexample/);
  await press(page, "Skip to the result");
  await page.locator(".scene", { hasText: /nothing/ }).waitFor();
  assert.deepEqual(wrong, []);
});
