// The data services in labs and in the player: their cards, their captions, and what stays hidden.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { open, violations } from "./served.js";

const CHAPTER = "11-staff-follow-ups.html";
const PHONE = { width: 390, height: 844 };
const STEPS_MAX = 60;

/** @param {string} title @param {string} name @param {(page: any) => Promise<void>} body */
const onPage = (title, name, body, settings = {}) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(name, settings);
    context.after(close);
    await body(page);
    assert.deepEqual(wrong, []);
  });

const cardText = (scope, name) => scope.getByRole("group", { name, exact: true }).textContent();

/** Runs a lab and rewinds it. Returns the lab, and a function that steps forward to a caption. */
const rewind = async (page, name) => {
  const lab = page.locator(`.lab[data-name="${name}"]`);
  await lab.locator(".lab-main").click();
  await lab.locator(".lab-caption > small:not(:empty)").waitFor();
  const slider = lab.getByRole("slider", { name: "Time", exact: true });
  await slider.press("Home");
  const stepTo = async (/** @type {RegExp} */ pattern) => {
    for (let step = 0; step < STEPS_MAX; step += 1) {
      await slider.press("ArrowRight");
      const caption = await lab.locator(".lab-caption > span").textContent();
      const overflow = await lab.locator(".service-board").evaluate((it) => it.scrollHeight - it.clientHeight);
      assert.equal(overflow, 0, `the picture is cut off at “${caption}”`);
      if (pattern.test(caption)) return;
    }
    assert.fail(`no caption matches ${pattern}`);
  };
  return { lab, stepTo };
};

for (const colorScheme of ["light", "dark"])
  onPage(
    `a crashed coordinator leaves locks until a standby commits (${colorScheme})`,
    CHAPTER,
    async (page) => {
      const { lab, stepTo } = await rewind(page, "recovery.kv");
      await stepTo(/The coordinator crashes/);
      assert.match(await cardText(lab, "Coordinator"), /down.*T1: commit/);
      assert.match(await cardText(lab, "Keys in the cluster"), /alice = 100 locked by T1bob = 0 locked by T1$/);
      assert.deepEqual(await violations(page), []);
      await stepTo(/A standby coordinator takes over/);
      assert.doesNotMatch(await cardText(lab, "Coordinator"), /down/);
      await stepTo(/The result is 70; 30/);
      assert.match(await cardText(lab, "Keys in the cluster"), /alice = 70 partition p\dbob = 30 partition p\d$/);
    },
    { viewport: PHONE, colorScheme },
  );

for (const [name, caption, card, expected] of /** @type {const} */ ([
  ["stream.kv", /receives order=shipped/, "Consumer mailer", /order=paidorder=paid \(repeat\)order=shipped$/],
  ["index.kv", /The result is ann, bob/, "Index global", /down(Oslo → (ann|bob)){2}$/],
  ["chunks.kv", /The uploader crashes/, "Large values", /chunk 1: BBBBset 1, chunk 2: AAAA$/],
  ["migration.kv", /The result is cart/, "New cluster", /cart = milknote = bye$/],
]))
  onPage(
    `the picture of ${name} explains its result`,
    CHAPTER,
    async (page) => {
      const { lab, stepTo } = await rewind(page, name);
      await stepTo(caption);
      assert.match(await cardText(lab, card), expected);
    },
    { viewport: PHONE },
  );

onPage("each example passes, and its cards end in the state that its reads return", "play.html", async (page) => {
  const endings = /** @type {const} */ ([
    ["Coordinator", /T1: abort$/],
    ["Consumer evictor", /streamcart=eggs$/],
    ["Index city", /streamRome → annOslo → bob$/],
    ["Large values", /chunk 2: AAAA$/],
    ["New cluster", /serving clientscart = rice$/],
  ]);
  const examples = await page.locator(".player-example").all();
  assert.equal(examples.length, endings.length);
  for (const [at, [card, expected]] of endings.entries()) {
    await examples[at].locator("summary").click();
    await examples[at].getByRole("button", { name: "Play this example" }).click();
    await page.getByRole("group", { name: card, exact: true }).waitFor();
    assert.match(await page.locator(".try .note").textContent(), /^trace hash/);
    assert.match(await cardText(page, card), expected);
  }
});

/** Runs in the page. Returns a script's keys, all the text of its films, and what its last line shows. */
async function describeFilms(/** @type {string} */ script) {
  const { modules } = window.kvorum;
  const { call } = modules["core/call.js"];
  const { createFilm } = modules["picture/player/film.js"];
  const { narrator } = modules["picture/narrator/narrator.js"];
  const { scenes, steps } = await call("run", { script, still: false });
  const frames = scenes.flatMap((scene) => createFilm(scene, steps, false).frames);
  return {
    keys: scenes.flatMap((scene) => scene.keys.map((it) => it.name)),
    isCut: scenes.some((scene) => scene.is_cut),
    sentences: frames.map((it) => narrator.describe(it)),
    messages: frames.filter((it) => it.kind === "send").map((it) => it.text),
    lastKinds: frames.filter((it) => it.step === steps.at(-1)).map((it) => it.kind),
  };
}

onPage("records, raw notes and idle polls stay out of the story", "play.html", async (page) => {
  for (const name of ["transfer", "transactions", "streams", "blobs", "migration"]) {
    const script = readFileSync(new URL(`../conformance/${name}.kv`, import.meta.url), "utf8");
    const { keys, isCut, sentences, messages } = await page.evaluate(describeFilms, script);
    const raw = /\ufffd|undefined|(txn|chunk|manifest|checkpoint)\/|^(coordinator|blob|migration|lock|target):/;
    const problems = [
      ...keys.filter((key) => !script.includes(key)),
      ...[...sentences, ...messages].filter((it) => raw.test(it)),
    ];
    assert.deepEqual([problems, isCut], [[], false], name);
  }
  const idle = await page.evaluate(describeFilms, "cluster mode=raft\nconsumer create idle\nrun 5s\nrun 1m");
  assert.deepEqual(idle.lastKinds, ["line"]);
  const busy = await page.evaluate(describeFilms, "cluster mode=raft\nblobs chunk=1B\nblob put big size=200B");
  assert.ok(busy.sentences.includes("This line has too many events to show them all"));
});

onPage("a verdict puts raw output into words", "09-expiry.html", async (page) => {
  const lab = page.locator(".lab", { has: page.locator('.lab-result samp:text-is("nothing")') }).first();
  await lab.getByRole("button", { name: "nothing", exact: true }).click();
  assert.equal(await lab.locator(".lab-verdict").innerText(), "✓ Correct. The result is nothing.");
});
