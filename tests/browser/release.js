// Serves a built static site on 127.0.0.1 and runs a lab and a Python exercise in it. tests/release calls this as
// `node release.js SITE`.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { host, KVORUM, launch } from "./programs.js";

const WAIT_MS = 60_000;

const server = await host(process.argv[2]);
const browser = await launch();
try {
  const page = await browser.newPage();
  page.setDefaultTimeout(WAIT_MS);
  const errors = [];
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  page.on("pageerror", (error) => errors.push(String(error)));
  await page.goto(`${server.home}03-replication.html`);

  const lab = page.locator('.lab[data-name="second-ack.kv"]');
  await lab.locator(".lab-main").click();
  await lab.locator(".lab-caption > small:not(:empty)").waitFor();

  // The site's WebAssembly engine is a committed file, so it can be older than the command.
  const script = (await lab.getAttribute("data-script")) ?? "";
  const inPage = await page.evaluate(
    (script) => window.kvorum.modules["core/call.js"].call("run", { script, still: false }),
    script,
  );
  const native = JSON.parse(execFileSync(KVORUM, ["run", "-", "--json"], { input: script, encoding: "utf8" }));
  assert.equal(inPage.trace_hash, native.trace_hash, "the site's engine is out of date; run book/wasm/build");

  await page.goto(`${server.home}exercises.html#2.2`);
  await page.getByRole("button", { name: "Check", exact: true }).click();
  await page.locator(".verdict", { hasText: "jump_hash returned the wrong result" }).waitFor();
  assert.deepEqual(errors, []);
  console.log(`The lab ran in the browser with trace hash ${inPage.trace_hash}.`);
} finally {
  await browser.close();
  server.close();
}
