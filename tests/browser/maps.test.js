// On a phone, every page that draws a store's map keeps its text readable, and its parts within reach.
import assert from "node:assert/strict";
import { test } from "node:test";
import { unreadableStoreLabels } from "./labels.js";
import { PHONE } from "./scenes.js";
import { open } from "./served.js";

const ONE_NODE = "wal, sstables, compaction, bloom filters";
const CLUSTER = "ring, vnodes, replication, zones";

/** Runs in the page. A map may scroll, but only if the reader can get to both of its ends. @param {Element} map */
function unreachableEnds(map) {
  return [...map.querySelectorAll("text, .os-chip")].flatMap((part) => {
    part.scrollIntoView({ block: "center", behavior: "instant" });
    const { x, y, width, height } = part.getBoundingClientRect();
    return map.contains(document.elementFromPoint(x + width / 2, y + height / 2))
      ? []
      : `${part.textContent}is covered`;
  });
}

/** Checks the cluster and the inside of a node. */
async function checkMap(page, when) {
  const map = page.locator(".os-picture > svg:visible").first();
  const tabs = await page.locator(".os-tabs button:visible", { hasText: /^(Cluster|Inside)/ }).all();
  for (const tab of tabs.length > 0 ? tabs : [undefined]) {
    await tab?.click();
    const faults = [...(await map.evaluate(unreadableStoreLabels)), ...(await map.evaluate(unreachableEnds))];
    assert.deepEqual(faults, [], when);
  }
}

/** Adds each list of parts in turn, and checks the map after it. */
async function draw(page, name, lists) {
  for (const [words, title] of lists) {
    await page.getByRole("textbox", { name: "Add a part" }).fill(words);
    await page.keyboard.press("Enter");
    await page.locator(".os-reply", { hasText: title }).waitFor();
    await page.locator(".os-picture", { hasText: title }).waitFor();
    await checkMap(page, `${name}-${title}`);
  }
}

const onPhone = (title, address, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(address, PHONE);
    context.after(close);
    await body(page, (name) => page.getByRole("button", { name, exact: true }).click());
    assert.deepEqual(wrong, []);
  });

const LISTS = [
  [ONE_NODE, "Compaction"],
  [`${CLUSTER}, quorums, gossip`, "Gossip"],
  ["raft", "Raft"],
];

onPhone(
  "the map is readable while a candidate draws",
  "interview.html?scenario=kv&phase=failures",
  async (page, press) => {
    await press("Start");
    await page.locator('.whiteboard:not(.is-read-only)[aria-busy="false"]').waitFor();
    for (const name of ["Add client", "Add store", "Open the store"]) await press(name);
    await draw(page, "interview", LISTS);
  },
);

onPhone("the map is readable in a drawing from memory", "drill.html?lesson=8", (page) => draw(page, "drill", LISTS));

onPhone("the map is readable on the home page", "index.html?short", async (page) => {
  await page.getByRole("button", { name: "Your store" }).click();
  await page.locator(".path-picture").scrollIntoViewIfNeeded();
  await checkMap(page, "home");
});
