// The optional staff-level chapter: its place in the plan, and the addresses of the sections that it took over.
import assert from "node:assert/strict";
import { test } from "node:test";
import { open } from "./served.js";

test("choosing the staff level adds the chapter to the course, and its questions open", async (context) => {
  const { page, wrong, close } = await open("index.html?path");
  context.after(close);
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  const lastLesson = () =>
    page.evaluate(
      async () => (await window.kvorum.modules["core/call.js"].call("study/progress", {})).lessons.at(-1).lesson,
    );
  await press("Set your interview date");
  assert.equal(await lastLesson(), 10);
  await page.getByLabel("Level").selectOption("staff");
  await press("Save");
  await press("Done");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await press("Set your interview date");
  assert.equal(await page.getByLabel("Level").inputValue(), "staff");
  assert.equal(await lastLesson(), 11);
  await page.goto(new URL("review.html?mode=practice&lesson=11", page.url()).href);
  await page.locator(".study-round[data-kind]").waitFor();
  assert.deepEqual(wrong, []);
});

test("Book links to the chapter, and an old anchor leads to its deep dive", async (context) => {
  const { page, close } = await open("reference.html");
  context.after(close);
  await page.getByRole("link", { name: "Staff-level follow-ups" }).click();
  await page.getByRole("heading", { level: 1, name: "Staff-level follow-ups" }).waitFor();
  await page.goto(new URL("03-replication.html#multi-region-designs", page.url()).href, { waitUntil: "commit" });
  await page.waitForURL(/11-dive-multi-region-designs/);
});
