// A selector such as `.a:has(.b) > *` makes Chromium restyle the whole page after each change, which slows every animation.
// A tag after `:has()` restyles every element with that tag. Name the elements by their class instead.
import assert from "node:assert/strict";
import { test } from "node:test";
import { open } from "./served.js";

const RESTYLED_FRACTION_MAX = 0.25;

for (const [name, selector] of [
  ["03-replication.html", ".lab"],
  ["whiteboard.html", "[data-box]"],
  ["interview.html", "[data-app] button"],
  ["index.html?tour", ".home button"],
  ["index.html?path", ".path-lessons"],
])
  test(`adding an element to ${name} restyles only a small part of it`, async (context) => {
    const { page, close } = await open(name);
    context.after(close);
    const parent = page.locator(selector).first();
    await parent.waitFor({ state: "attached" });
    const browser = page.context().browser();
    await browser.startTracing(page, { categories: ["devtools.timeline"] });
    await parent.evaluate((element) => {
      const restyle = (label, change) => {
        document.body.getBoundingClientRect();
        console.timeStamp(label);
        change();
        document.body.getBoundingClientRect();
      };
      restyle("part", () => element.insertAdjacentHTML("beforeend", "<span hidden></span>"));
      restyle("whole", () => document.documentElement.style.setProperty("font-size", "11px"));
    });
    const events = JSON.parse(String(await browser.stopTracing())).traceEvents.sort((a, b) => a.ts - b.ts);
    const [part, whole] = ["part", "whole"].map((label) => {
      const later = events.slice(events.findIndex((event) => event.args.data?.message === label));
      return later.find((event) => event.name === "UpdateLayoutTree").args.elementCount;
    });
    context.diagnostic(`${part} of ${whole} elements`);
    assert.ok(part <= whole * RESTYLED_FRACTION_MAX, `${part} of ${whole} elements`);
  });
