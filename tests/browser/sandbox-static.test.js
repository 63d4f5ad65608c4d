// The whiteboard page of the static site, where the load model runs as WebAssembly.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { checks, linkTo, press, settle } from "./boards.js";
import { host, kvorum, staticSite } from "./programs.js";
import { folder, open } from "./served.js";

const site = await host(staticSite(folder));
after(site.close);

for (const name of ["../designs/load-model/benches/design.toml", "10-mock-interview/interview/cart/designs/set.toml"])
  test(`the browser and the command give the same load result for ${name}`, async (context) => {
    const path = fileURLToPath(new URL(`../../lessons/${name}`, import.meta.url));
    const file = readFileSync(path);
    const { load, summary, notes } = JSON.parse(kvorum("design", path, "--json"));
    const { page, wrong, close } = await open(`${site.home}whiteboard.html#design=${file.toString("base64url")}`);
    context.after(close);
    await page.locator(".wb-figure").first().click();
    assert.ok((await page.locator(".wb-summary").innerText()).startsWith(summary[0]));
    const inBrowser = await page.evaluate(
      (text) =>
        window.kvorum.modules["core/static/wasm.js"].modules.study.exchange({
          call: "board/load",
          text,
        }),
      file.toString(),
    );
    assert.deepEqual(inBrowser, { load, summary, notes });
    assert.deepEqual(wrong, []);
  });

test("canceling a check stops its worker, edits don't wait for one, and the next check starts another", async (context) => {
  const slow = readFileSync(new URL("../../designs/check/benches/design.toml", import.meta.url), "utf8");
  const { page, wrong, close } = await open(site.home + linkTo(slow));
  context.after(close);
  await page.locator(".wb-figure").first().waitFor();
  await press(page, "Add note");
  await page.waitForFunction(() => [...document.querySelectorAll("textarea")].some((it) => it.value.includes("notes")));
  const stopped = Promise.race(page.workers().map((it) => new Promise((resolve) => it.once("close", resolve))));
  await press(page, "Cancel");
  await stopped;
  assert.ok(Object.values(await checks(page)).includes("idle"));
  assert.doesNotMatch(await settle(page), /^good/);
  await press(page, "Run again");
  await page.locator('.wb-check[data-status="passed"]').first().waitFor();
  assert.deepEqual(wrong, []);
});
