// The whiteboard's own page under `kvorum learn`: drawing, load runs, failures, requirements, saved designs and imports.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import * as on from "./boards.js";
import { showProvisionalResults } from "./programs.js";
import { open, violations } from "./served.js";
import { everyKind } from "./sweeps.js";

const { arrows, box, checks, configure, connect, control, fromMenu, linkTo, middleOfBox, press, settle, source, tap } =
  on;
const DESKTOP = { viewport: { width: 1366, height: 650 }, permissions: ["clipboard-read", "clipboard-write"] };
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true, colorScheme: "dark" };
const SHORTENER = linkTo(on.example("url-shortener"));

const onPage = (title, address, device, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(address, device);
    context.after(close);
    await settle(page);
    await body(page);
    assert.deepEqual(wrong, []);
  });
const newDesign = async (page) => {
  await press(page, "Designs");
  await press(page, "New design");
  await page.locator(".wb-empty").waitFor();
};
const breakBox = async (page, id) => {
  await press(page, "Break it");
  await tap(page, await middleOfBox(page, id));
  return settle(page);
};
const playToTheEnd = async (page) => {
  await settle(page);
  await on.openPanel(page);
  await press(page, "Play the counterexample");
  await press(page, "Skip to the result");
  return control(page, "region", "Playback").innerText();
};
const paste = async (page, text) => {
  await page.evaluate((text) => navigator.clipboard.writeText(text), text);
  await control(page, "group", "Canvas").press("Control+v");
};

const SIX_IN_A_ROW = `arrows = ["users -> lb -> api -> events -> worker -> db"]
boxes = { users = {}, lb = {}, api = {}, events = "kafka", worker = {}, db = {} }
`;

for (const [name, device] of Object.entries({ laptop: DESKTOP, phone: PHONE }))
  for (const address of ["whiteboard.html", linkTo(SIX_IN_A_ROW)])
    onPage(
      `on a ${name}, the canvas has two thirds of the window, and six boxes are legible: ${address.slice(0, 23)}`,
      address,
      device,
      async (page) => {
        // Only an example from the gallery is rearranged for the screen.
        if (address === "whiteboard.html") {
          await press(page, "Designs");
          await press(page, /^URL shortener/);
          await page.locator("[data-box]", { hasText: "Link store" }).waitFor();
          await settle(page);
        }
        const { share, sizes, hidden } = await page.evaluate(() => {
          const isCanvas = (x, y) => !!document.elementFromPoint(x, y)?.closest(".wb-canvas");
          const points = Array.from({ length: 10_000 }, (_, at) => [(at % 100) + 0.5, Math.floor(at / 100) + 0.5]);
          const texts = [...document.querySelectorAll("[data-box] text")].map(
            (it) => /** @type {SVGTextElement} */ (it),
          );
          return {
            share:
              points.filter(([x, y]) => isCanvas((x * innerWidth) / 100, (y * innerHeight) / 100)).length /
              points.length,
            sizes: texts.map((it) => Number.parseFloat(getComputedStyle(it).fontSize) * Number(it.getScreenCTM()?.a)),
            hidden: texts
              .map((it) => it.getBoundingClientRect())
              .filter((it) => !isCanvas(it.left, it.top) || !isCanvas(it.right, it.bottom)).length,
          };
        });
        assert.equal(await page.locator("[data-box]").count(), 6);
        assert.ok(share >= 2 / 3, `${share} of the window is uncovered canvas`);
        assert.ok(Math.min(...sizes) >= 12, `the smallest label has ${Math.min(...sizes)} px`);
        assert.equal(hidden, 0);
        assert.deepEqual(await violations(page), []);
      },
    );

onPage("on a phone, the headline says that requests fail when the store is down", SHORTENER, PHONE, async (page) => {
  assert.match(await settle(page), /^good/);
  assert.match(await breakBox(page, "db"), /^bad: [\d.]+% of requests fail while Link store is down/);
  const { y, height } = await page.locator(".wb-headline").boundingBox();
  assert.ok(y >= 0 && y + height < PHONE.viewport.height && (await page.evaluate("scrollY")) === 0);
  assert.equal(await box(page, "db").getAttribute("data-state"), "down");
  await press(page, "Repair");
  assert.match(await settle(page), /^good/);
});

onPage(
  "the view counter is typed, broken, understood and fixed",
  SHORTENER,
  { ...DESKTOP, reducedMotion: "no-preference" },
  async (page) => {
    await newDesign(page);
    for (const name of ["Viewer", "Ingestion API", "Queue", "Workers", "Store"]) {
      await page.keyboard.type(`${name}\n`);
      await page.locator("[data-box]:focus", { hasText: name }).waitFor();
    }
    await configure(page, "viewer", "workload.reads", "0%");
    assert.deepEqual(await arrows(page), [
      "ingestion-api>queue",
      "queue>workers",
      "viewer>ingestion-api",
      "workers>store",
    ]);
    assert.equal(
      await page.locator(".wb-traffic").evaluateAll((all) => all.filter((it) => it.getAnimations().length > 0).length),
      4,
    );
    await page.emulateMedia({ reducedMotion: "reduce" });
    assert.equal(
      await page.evaluate(() => document.querySelector(".wb-canvas")?.getAnimations({ subtree: true }).length),
      0,
    );
    await page.getByRole("button", { name: /^put/ }).click();
    assert.deepEqual(await page.locator(".wb-step").allTextContents(), ["1", "2", "3", "4"]);
    assert.match(await control(page, "region", "Request paths").innerText(), /Ingestion API.*Queue.*Workers.*Store/s);

    assert.match(
      await breakBox(page, "store"),
      /^warning: Writes are delayed while Store is down\. No requests fail.*messages wait in Queue/,
    );
    assert.match(await box(page, "queue").textContent(), /waiting/);
    await press(page, "Exactly once");
    assert.match(await settle(page), /^bad: “Exactly once” fails\. Separately, writes are delayed/);
    assert.deepEqual(await violations(page), []);
    await press(page, "See why");
    const [caption, last] = [page.locator(".wb-caption"), await page.getByLabel("Position").getAttribute("max")];
    let [story, trips] = ["", 0];
    for (let step = 0; step < Number(last); step += 1) {
      story += await caption.innerText();
      trips += await page.locator(".wb-trail path").count();
      await press(page, "Next step");
    }
    assert.match(story, /Ingestion API #\d crashes.*User 1 sends put request #2/);
    assert.ok(trips >= 4, "a message follows each arrow");
    assert.equal(await box(page, "store").getAttribute("data-state"), "wrong");
    assert.match(await page.locator(".wb-verdict").innerText(), /The requirement fails/);
    assert.deepEqual(await violations(page), []);
    await press(page, "Close playback");

    await configure(page, "workers", "idempotent", true);
    assert.deepEqual(await checks(page), { "Exactly once": "passed" });
    assert.match(await page.locator(".wb-check").innerText(), /Now holds/);
    await configure(page, "workers", "nodes", "24");
    assert.match(await page.locator(".wb-figure", { hasText: "Per month" }).innerText(), /was \$/);
  },
);

const isClipped = (locator) =>
  locator.evaluate((it) => it.scrollWidth > it.clientWidth || it.scrollHeight > it.clientHeight + 2);

onPage(
  "by touch, a crashed worker leads to the double count and to its fix",
  linkTo("[workload]\nrate = '10k'\n[boxes]\nclient = {}\n"),
  PHONE,
  async (page) => {
    await on.openSettings(page, "client");
    await on.closeSettings(page);
    for (const kind of ["service", "queue", "worker", "store", "cache"]) await press(page, `Add ${kind}`);
    await settle(page);
    const button = await control(page, "button", "Break it").boundingBox();
    assert.ok((await box(page, "client").locator(".wb-body").boundingBox()).y >= button.y + button.height);

    assert.match(await breakBox(page, "worker"), /^warning: Writes are delayed while Worker is down/);
    assert.match(await box(page, "store").textContent(), /% afterward/);
    await press(page, "Test for duplicates");
    assert.match(await settle(page), /^bad: “Exactly once” fails/);
    assert.deepEqual(await page.locator(".wb-headline button").allTextContents(), ["See why"]);
    assert.equal(await isClipped(page.locator(".wb-headline-text span")), false);
    await press(page, "See why");
    await press(page, "Skip to the result");
    assert.match(await page.locator(".wb-playback .wb-fix").textContent(), /Idempotent: .*idempotency key/);

    const clicks = await page.evaluateHandle(() => {
      const seen = [];
      addEventListener("click", ({ target }) => seen.push(/** @type {Element} */ (target).ariaLabel), true);
      return seen;
    });
    await tap(page, await middleOfBox(page, "worker"));
    await control(page, "switch", "Idempotent").tap();
    assert.match(await settle(page), /“Exactly once” now holds/);
    assert.deepEqual(
      await clicks.jsonValue(),
      ["Idempotent"],
      "a tap on a box doesn't also click the sheet that it opens",
    );
  },
);

const UNFINISHED = `arrows = ["users -> limiter -> api", "worker -> db"]
[boxes]
users = {}
limiter = { limit = "50k", label = "The rate limiter in front of the public API" }
api = {}
worker = {}
db = {}
`;

onPage(
  "the headline isn't green while no request reaches the store, and a long one wraps",
  linkTo(UNFINISHED),
  DESKTOP,
  async (page) => {
    assert.match(await settle(page), /^neutral: No request reaches worker yet/);
    assert.match(await box(page, "limiter").textContent(), /limit 50k\/s/);
    assert.match(await connect(page, "worker", "api"), /^neutral: Nothing is stored yet/);
    assert.match(await breakBox(page, "limiter"), /^bad: .*public API is down/);
    assert.equal(await isClipped(page.locator(".wb-headline-text b")), false);
  },
);

const CACHED = `claims = ["durable", "no stale reads"]
arrows = ["client -> balancer -> store"]
[workload]
rate = "200k"
reads = "99%"
keys = "10M"
skew = 0.99
[boxes]
client = {}
balancer = {}
store = { kind = "raft", hardware = "nvme" }
`;

onPage(
  "a cache is added, reads stale data, stampedes, is fixed and reopens from its link",
  linkTo(CACHED),
  DESKTOP,
  async (page) => {
    await on.openSettings(page, "client");
    await press(page, "Add cache");
    await configure(page, "cache", "nodes", "24");
    assert.deepEqual(await checks(page), { Durable: "passed", "No stale reads": "failed" });
    // The failure comes first, and it tells its run before it explains the result.
    assert.match(await settle(page), /^bad: 1 of 2 fails: .*stale read/);
    assert.match(await page.locator(".wb-check").first().innerText(), /The fill of Cache with v1 is delayed/);
    const record = await page.locator(".wb-check .wb-fix > p").last().textContent();
    assert.match(record, /^The fill of Cache with v1 is delayed.*This is a stale read/);
    await page.getByText("Show a fix").click();
    await press(page, "Apply this fix");
    assert.deepEqual(await checks(page), { Durable: "passed", "No stale reads": "passed" });
    assert.match(await source(page), /leases = "on"/);
    // Leases also prevent the stampede, which the next steps need.
    await press(page, "Undo");
    await settle(page);

    await page.route("**/api/board/check", () => {});
    await control(page, "slider", "Load").fill("5.9");
    await page.locator(".wb-figure small", { hasText: "was" }).first().waitFor();
    assert.equal(
      await page.locator('.wb-check:not([data-status="pending"])').count(),
      0,
      "an edit clears the old results",
    );
    assert.equal(await page.locator(".wb-headline").getAttribute("data-tone"), "neutral");
    assert.match(await page.locator(".wb-header").textContent(), /Checking the requirements.*\?\/2/);
    const aborted = page.waitForEvent("requestfailed");
    await press(page, "Cancel");
    await aborted;
    await page.unrouteAll();
    await press(page, "Run again");
    await on.openSettings(page, "cache");
    await control(page, "region", "Settings").getByText("Failures").click();
    await press(page, "Restart");
    assert.match(await settle(page), /^bad: .*requests fail.*still failing when the run ends/);
    assert.equal(await box(page, "store").getAttribute("data-state"), "overloaded");
    await page.locator(".wb-figure").first().click();
    await page.locator(".wb-charts canvas").nth(3).waitFor();
    assert.deepEqual(await violations(page), []);
    const fixed = await configure(page, "cache", "coalesce", true);
    assert.match(fixed, /The errors stop/);

    await fromMenu(page, "Copy link");
    await page.getByText("Link copied").waitFor();
    const link = await page.evaluate(() => navigator.clipboard.readText());
    assert.equal(link, new URL(linkTo(await source(page)), page.url()).href);
    const other = await open(`whiteboard.html${new URL(link).hash}`, DESKTOP);
    assert.equal(await settle(other.page), fixed);
    assert.equal(await source(other.page), await source(page));
    await other.close();
  },
);

onPage("provisional results come first, and an edit abandons their search", linkTo(CACHED), DESKTOP, async (page) => {
  await showProvisionalResults(page);
  let finish = () => {};
  const finished = new Promise((resolve) => {
    finish = () => resolve(undefined);
  });
  const isFullSearch = (request) => request.postDataJSON()?.provisional === false;
  await page.route("**/api/board/*", async (route) => {
    if (isFullSearch(route.request())) await finished;
    await route.continue();
  });
  const verdicts = () => page.locator(".wb-check summary small").allInnerTexts();
  await Promise.all([page.waitForRequest(isFullSearch), control(page, "slider", "Load").fill("4")]);
  assert.deepEqual(await verdicts(), ["OK so far", "OK so far"]);
  assert.equal(await page.locator(".wb-headline").getAttribute("data-tone"), "neutral");

  await on.openSettings(page, "client");
  await Promise.all([page.waitForEvent("requestfailed", isFullSearch), press(page, "Add cache")]);
  await page.getByText("Looking for a fix").waitFor();
  await page.getByText("OK so far", { exact: true }).waitFor();
  assert.deepEqual(await verdicts(), ["Now fails", "OK so far"]);
  assert.equal(await page.getByText("Show a fix").count(), 0);
  assert.match(await page.locator(".wb-check").first().textContent(), /This is a stale read/);

  finish();
  assert.deepEqual(await checks(page), { Durable: "passed", "No stale reads": "failed" });
  assert.equal(await page.getByText("Show a fix").count(), 1);
});

const FULL = "arrows = ['users -> db']\n[workload]\nkeys = '500B'\n[boxes]\nusers = 'client'\ndb = 'store'\n";

onPage("a store whose data doesn't fit is marked as full", linkTo(FULL), DESKTOP, async (page) => {
  assert.match(await settle(page), /^bad/);
  assert.match(await box(page, "db").locator(".wb-badge").textContent(), /full/);
});

const PARTS =
  "# 購物車\n[workload]\nduration = '12s'\n[balancer]\n[cache]\n[metadata]\n[coordinator]\nnodes = 9\n[regions]\ncount = 2\n";

onPage("a tap on any box or arrow breaks it, and a second one repairs it", linkTo(PARTS), PHONE, async (page) => {
  assert.equal(await source(page), PARTS);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), PHONE.viewport.width);
  // The headline's second sentence compares with the run before, so it differs after a repair.
  const result = async () => [
    (await settle(page)).split(". ")[0],
    ...(await page.locator(".wb-figure b").allTextContents()),
  ];
  const healthy = await result();
  assert.ok(healthy.length > 2, "the result has its latency and cost");
  const cells = await page.$$eval("[data-box], [data-arrow]", (all) =>
    all.map(({ dataset }) => dataset.box ?? dataset.arrow),
  );
  assert.equal(cells.length, 11);
  for (const cell of everyKind(cells, (it) => [it.includes(" ") ? "arrow" : "box"])) {
    const toggle = async () => {
      await press(page, "Break it");
      await tap(page, await (cell.includes(" ") ? on.middleOfArrow : middleOfBox)(page, cell));
      return result();
    };
    await toggle();
    assert.match(await source(page), /2s\.\.6s: (fail|isolate|spike)/, cell);
    assert.ok(await page.locator(`:is([data-box="${cell}"], [data-arrow="${cell}"])[data-state]`).count(), cell);
    assert.deepEqual(await toggle(), healthy);
  }
  for (const part of ["zone", "region"]) {
    await press(page, "Break it");
    await press(page, `Fail a ${part}`);
    assert.match(await settle(page), new RegExp(`${part} 1 is down`));
  }
  assert.match(await source(page), /# 購物車/);
});

onPage(
  "a loop and a bad value are reported on their box, and a damaged link keeps the drawing",
  linkTo(PARTS),
  DESKTOP,
  async (page) => {
    assert.match(
      await connect(page, "coordinator", "client"),
      /^neutral: No requests fail/,
      "an arrow back to the client is a reply",
    );
    await on.openSettings(page, "coordinator");
    await press(page, "Add service");
    assert.match(await connect(page, "service", "balancer"), /can't run yet.*loop/);
    assert.match(
      await page.locator('[data-box][data-state="troubled"]').getAttribute("aria-description"),
      /closes a loop/,
    );
    assert.equal(await page.locator(".wb-meter, .wb-figure").count(), 0);
    await press(page, "Undo");
    assert.match(await configure(page, "service", "nodes", "many"), /can't run yet\. Service: nodes = "many"/);
    assert.deepEqual(await violations(page), []);
    await press(page, "Undo");
    const before = await settle(page);
    await page.evaluate(() => location.assign("#design=%%%"));
    await page.getByText("This link is damaged").waitFor();
    assert.equal(await settle(page), before);
  },
);

const FRESH = "scenario = 'kv'\nclaims = ['get shows every acknowledged put']\n";
const STALE = `${FRESH}zones = 3\n[levels]\nget = 1\nput = 1\n[cache]\n`;
const RACY = `${FRESH}zones = 3\n[cache]\n[workload]\nrate = '20k'\nkeys = '10M'\n`;

onPage(
  "a store's own run plays on its nodes, in an older file and in an opened graph file",
  linkTo(STALE),
  DESKTOP,
  async (page) => {
    assert.deepEqual(Object.values(await checks(page)), ["failed"], "a counterexample counts despite a cache");
    const text = `${FRESH}arrows = ['user -> db']\n[boxes]\nuser = {}\ndb = { read = 1, write = 1 }\n`;
    for (const file of [undefined, { name: "a.toml", mimeType: "text/plain", buffer: Buffer.from(text) }]) {
      if (file) {
        await fromMenu(page, "Import…");
        await page.locator("dialog input[type=file]").setInputFiles(file);
        await box(page, "db").waitFor();
      }
      assert.match(await playToTheEnd(page), /Open in the player/);
      assert.match(await page.locator(".os-run").textContent(), /n1/);
      await press(page, "Close playback");
    }
  },
);

onPage("the cache's stale-fill race plays on the drawing", linkTo(RACY), DESKTOP, async (page) => {
  assert.match(await playToTheEnd(page), /reads v1, although v2 was acknowledged/);
  await press(page, "Previous step");
  assert.equal(await box(page, "cache").getAttribute("data-state"), "active");

  await page.getByRole("slider", { name: "Position" }).fill("0");
  while (!/acknowledges v2/.test(await page.locator(".wb-caption").innerText())) await press(page, "Next step");
  const [player] = await Promise.all([
    page.context().waitForEvent("page"),
    page.getByRole("link", { name: /^Look inside/ }).click(),
  ]);
  await player.locator(".player:not([hidden])").waitFor();
  const line = Number(new URLSearchParams(new URL(player.url()).hash.slice(1)).get("line"));
  assert.match((await player.locator(".try textarea").inputValue()).split("\n")[line - 1], /put key v2/);
  await player.waitForFunction(() =>
    [...document.querySelectorAll("input")].some((it) => it.type === "range" && it.valueAsNumber > 0),
  );
});

const STANDBY =
  "scenario = 'kv'\nclaims = ['no acknowledged put is lost']\narchitecture = 'raft'\nzones = 3\n[regions]\ncount = 2\ndesign = 'standby'\n";

onPage("a lost region plays on the drawing, and leads to its store", linkTo(STANDBY), DESKTOP, async (page) => {
  assert.match(await playToTheEnd(page), /Region 1 is destroyed/);
  assert.equal(await box(page, "store").getAttribute("data-state"), "wrong");
  assert.ok(await page.getByText("Look inside store in region 1").isVisible());
});

const ATOMIC = 'scenario = "kv"\narchitecture = "raft"\nnodes = 60\nzones = 3\n';

onPage("transactions fail without recovery, play their crash and need Raft", linkTo(ATOMIC), PHONE, async (page) => {
  await configure(page, "store", "transactions", true);
  await configure(page, "store", "transactions.recovery", false);
  await on.addClaims(page, "a transaction changes all of its keys or none");
  assert.match(await page.locator(".wb-fix", { hasText: "Show a fix" }).textContent(), /transactions.recovery = "on"/);
  assert.deepEqual(await violations(page), []);
  assert.match(await playToTheEnd(page), /but it gave “new; old”/);
  assert.match(await page.locator(".os-run").textContent(), /coordinator\s+down/i);
  await press(page, "Close playback");
  await configure(page, "store", "transactions.recovery", true);
  assert.deepEqual(Object.values(await checks(page)), ["passed"]);
  assert.match(await configure(page, "store", "architecture", "leaderless"), /can't run yet.*Raft/i);
});

onPage("an edit turns an older file into a graph that can be wired freely", linkTo(RACY), PHONE, async (page) => {
  await press(page, "Add queue");
  await settle(page);
  await press(page, "Undo");
  await settle(page);
  assert.equal(await source(page), RACY);
  for (const kind of ["queue", "worker", "store"]) await press(page, `Add ${kind}`);
  await on.openSettings(page, "store-2");
  await control(page, "combobox", "Type").selectOption("search");
  await connect(page, "client", "queue");
  await page.locator('[data-arrow="worker store-2"]').press("Enter");
  await control(page, "textbox", "Label").fill("writes");
  await page.keyboard.press("Enter");
  await settle(page);
  assert.match(await source(page), /to = "store-2", label = "writes".*store-2 = \{ kind = "search"/s);
  assert.match(await box(page, "store-2").textContent(), /primary · 3 nodes/);
  assert.deepEqual(await violations(page), []);
});

onPage("designs are saved by name, and a link never replaces one", "whiteboard.html", DESKTOP, async (page) => {
  const home = page.url();
  await newDesign(page);
  await on.typeFile(page, `${SIX_IN_A_ROW}# an hour of work\n`);
  await control(page, "textbox", "Design name").focus();
  await page.keyboard.type("Feed\n");
  await press(page, "Add note");
  await control(page, "textbox", "Note").fill("The last edit");
  await press(page, "Close settings");
  await settle(page);
  await page.waitForFunction(async () =>
    (await (await window.kvorum.import("core/work/main.js")).drawings.list()).at(-1)?.text.includes("The last edit"),
  );
  await page.reload();
  await settle(page);
  const own = await source(page);
  assert.match(own, /an hour of work/);

  await page.goto(new URL("reference.html", home).href);
  await page.goto(new URL(linkTo(CACHED), home).href);
  await settle(page);
  await control(page, "slider", "Load").press("ArrowRight");
  await settle(page);
  await press(page, "Designs");
  await page
    .getByRole("button", { name: /^Shared design/ })
    .first()
    .waitFor();
  assert.equal(await page.locator("dialog section", { hasText: "Examples" }).locator(".wb-thumbnail").count(), 12);
  assert.deepEqual(await violations(page), []);
  await page.getByRole("button", { name: /^Feed/ }).click();
  await box(page, "events").waitFor();
  await settle(page);
  assert.equal(await source(page), own);
  assert.match(
    (await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/export", {}))).text,
    /an hour of work/,
  );
});

const MERMAID = `flowchart LR
  U[Readers] --> G["<img src=x> Thing"] --> P[(Postgres)]
  G --> R[Redis]`;

onPage(
  "a pasted flowchart becomes a design whose guesses can be corrected, and is exported again",
  SHORTENER,
  DESKTOP,
  async (page) => {
    await paste(page, MERMAID);
    const review = control(page, "region", "Review");
    await review.getByText("Check the import").click();
    assert.match(await review.innerText(), /4 boxes and 3 arrows from Mermaid/);
    assert.equal(await control(page, "combobox", "Type of Postgres").inputValue(), "sql");
    await review.getByRole("combobox", { name: /Thing$/ }).selectOption("service");
    await control(page, "combobox", "Type of Readers").selectOption("client");
    await settle(page);
    assert.match(await source(page), /G = \{ kind = "service"/);
    assert.deepEqual(await violations(page), []);
    await press(page, "Close the review");
    assert.match(await settle(page), /requests fail/);
    assert.equal(await page.locator(".whiteboard img").count(), 0);
    const [download] = await Promise.all([page.waitForEvent("download"), fromMenu(page, "Export Mermaid")]);
    assert.match(readFileSync(await download.path(), "utf8"), /flowchart[\s\S]*Postgres/);

    await paste(page, "Ask about the peak rate.");
    await page.locator('.x6-node[data-kind="note"]', { hasText: "peak rate" }).waitFor();
  },
);

onPage(
  "a dropped Excalidraw file becomes a design, and an oversized one is refused",
  SHORTENER,
  DESKTOP,
  async (page) => {
    const shape = (id, x) => [
      { id, type: "rectangle", x, y: 0, width: 120, height: 60 },
      { id: `${id}-text`, type: "text", x: x + 10, y: 20, width: 90, height: 20, text: id, containerId: id },
    ];
    const arrow = {
      id: "a",
      type: "arrow",
      x: 125,
      y: 30,
      width: 170,
      height: 0,
      points: [
        [0, 0],
        [170, 0],
      ],
      endArrowhead: "arrow",
    };
    // The padding takes the file past the size limit of the server's other requests.
    const drawing = {
      type: "excalidraw",
      elements: [...shape("Users", 0), ...shape("MySQL", 300), arrow],
      source: "x".repeat(300_000),
    };
    const drop = async (text, copies) => {
      const dataTransfer = await page.evaluateHandle(
        ([text, copies]) => {
          const transfer = new DataTransfer();
          transfer.items.add(new File(Array(copies).fill(text), "Shop.excalidraw"));
          return transfer;
        },
        [text, copies],
      );
      for (const type of ["dragover", "drop"]) await page.dispatchEvent(".wb-canvas", type, { dataTransfer });
    };
    const before = await source(page);
    await drop(JSON.stringify(drawing), 30);
    await page.getByText("This drawing is larger than 8 MiB").waitFor();
    assert.equal(await source(page), before);
    await drop(JSON.stringify(drawing), 1);
    await page.getByText(/^Question 1 of/).waitFor();
    assert.deepEqual(await arrows(page), ["users>mysql"]);
    assert.equal(await control(page, "textbox", "Design name").inputValue(), "Shop");
  },
);
