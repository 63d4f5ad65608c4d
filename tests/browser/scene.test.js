// Every frame of a puzzle is readable on a phone. The Rust tests of the puzzles compare the frames' values with the engine.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { findFaults, PHONE, randomIndexes } from "./scenes.js";
import { open } from "./served.js";
import { EXHAUSTIVE, everyKind } from "./sweeps.js";

const RANDOM_GAMES = EXHAUSTIVE ? 8 : 1;

const data = readFileSync(new URL("../../lessons/challenges/puzzles.toml", import.meta.url), "utf8");
const puzzles = data
  .split("[[puzzles]]")
  .slice(1)
  .map((entry) => {
    const [id, store, moves] = ["id", "store", "moves"].map((it) => entry.match(`\n${it} = "(.+)"`)?.[1]);
    return { id, moves, lens: data.match(`\n${store} = .*lens = "(\\w+)"`)?.[1] };
  });

const kindsOf = ({ lens, moves }) => (moves ? [lens, ...moves.split(" ").map((it) => it.split(":")[0])] : ["pointing"]);
for (const { id, moves } of everyKind(puzzles, kindsOf))
  test(`every frame of the puzzle ${id} is readable on a phone`, async (context) => {
    const seed = Number(process.env.SEED ?? 1);
    const { page, wrong, close } = await open(`review.html?puzzle=${id}`, { stepped: true, ...PHONE });
    context.after(close);
    const press = async (locator) => {
      await locator?.dispatchEvent("click");
      await page.locator('.puzzle[aria-busy="false"] [data-seat]').first().waitFor();
      const trail = (await page.locator(".puzzle-trail li").allTextContents()).join(", ");
      assert.deepEqual(await page.locator(".puzzle .scene").evaluate(findFaults), [], `SEED=${seed}: ${trail}`);
      const button = await page.locator(".puzzle [data-main]").boundingBox();
      assert.ok(button && button.y + button.height <= PHONE.viewport.height + 1, "the main button is on the screen");
    };
    const named = (name) => page.getByRole("button", { name, exact: true });
    const isOpen = async () => (await page.locator('.puzzle[data-state="open"]').count()) > 0;
    const pressEveryMove = async () => {
      for (const move of await page.locator(".puzzle-trail button").all()) await press(move);
    };

    await press();
    if (!moves) {
      for (const name of ["X", "C"]) await press(page.locator(`[data-seat="${name}"]`));
      await press(named("Check"));
      await pressEveryMove();
      return assert.deepEqual(wrong, []);
    }
    while (await isOpen()) await press(named("Hint"));
    if (await named("Replay on another store").count()) await press(named("Replay on another store"));
    await pressEveryMove();

    const pick = randomIndexes(seed * 7919 + moves.length);
    for (let game = 0; game < RANDOM_GAMES; game += 1) {
      await page.reload();
      await press();
      for (let move = 0; move < 8 && (await isOpen()); move += 1)
        for (const choices of ["[data-seat]", ".puzzle-offers button:not(.is-impossible)"]) {
          const all = await page.locator(choices).all();
          await press(all[pick(all.length)]);
        }
    }
    assert.deepEqual(wrong, []);
  });

test("a move's value travels to the replicas, which change only when it arrives", async (context) => {
  const settings = { stepped: true, reducedMotion: "no-preference", ...PHONE };
  const { page, close } = await open("review.html?puzzle=stale", settings);
  context.after(close);
  await page.locator('.puzzle[aria-busy="false"] [data-seat]').first().waitFor();
  const states = page.evaluate(
    () =>
      new Promise((resolve) => {
        const seen = new Set();
        const values = () => [...document.querySelectorAll("[data-seat] .scene-chip text")].map((it) => it.textContent);
        new MutationObserver(() => {
          seen.add(values().join(" "));
          if (document.querySelector(".scene-result")) resolve([...seen]);
        }).observe(/** @type {Node} */ (document.querySelector(".scene-seats")), { childList: true, subtree: true });
      }),
  );
  await page.getByRole("button", { name: "Put via A" }).click();
  const seen = await states;
  assert.deepEqual([seen[0], seen.at(-1)], ["milk milk milk", "eggs eggs eggs"]);
});
