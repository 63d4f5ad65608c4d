// The whiteboard component, mounted on an empty page: drawing by mouse, keyboard and touch, and playing a run on it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import * as on from "./boards.js";
import { host, staticSite } from "./programs.js";
import { folder, open, violations } from "./served.js";

const { arrows, assertNear, box, control, drag, middle, middleOfArrow, middleOfBox, press, settle, tap } = on;
const site = await host(staticSite(folder));
after(site.close);

/** @type {Record<string, unknown>} */
const DESKTOP = { viewport: { width: 1440, height: 900 }, permissions: ["clipboard-read", "clipboard-write"] };
const PHONE = { viewport: { width: 360, height: 780 }, hasTouch: true, isMobile: true };
const RAFT = 'scenario = "cart"\nclaims = ["no add is refused"]\narchitecture = "raft"\nnodes = 6\nzones = 3\n';
const LEADERLESS = 'scenario = "cart"\nclaims = ["no add is refused"]\nnodes = 6\nzones = 3\n';
const CHAIN = `scenario = "cart"
claims = ["no add is refused"]
arrows = ["users -> api -> db"]

[boxes]
users = "client"
api = "service"
db = { kind = "cassandra", sloppy = true, read = 2 } # Survives a zone.
`;

// The tests share one page per device, because starting the WebAssembly modules takes longer than a test.
// The desktop uses the static site, and the phone uses `kvorum learn`.
const tabs = new Map();

/** A test on a page that contains only the whiteboard. `window.board` is the component. */
const onBoard = (title, { device = DESKTOP, media = {}, ...options }, body) =>
  test(title, async () => {
    if (!tabs.has(device)) tabs.set(device, await open(`${device === PHONE ? "" : site.home}play.html`, device));
    const { page, wrong } = tabs.get(device);
    await page.emulateMedia({ colorScheme: "light", reducedMotion: "reduce", ...media });
    await page.evaluate("window.board?.destroy()");
    await page.evaluate(async (options) => {
      const parent = /** @type {HTMLElement} */ (document.querySelector("main"));
      parent.replaceChildren();
      parent.style.cssText = "max-width: none; height: 80dvh; margin-block: 0 50dvh";
      scrollTo(0, 0);
      const { mountBoard } = await window.kvorum.import("whiteboard/main.js");
      Object.assign(window, { board: await mountBoard({ parent, scenario: "cart", ...options }) });
    }, options);
    await body(page);
    assert.deepEqual(wrong.splice(0), []);
  });

const state = (page) => page.evaluate("board.state()");
const handle = (page, id, side) => middle(box(page, id).locator(`[data-side="${side}"]`));

onBoard("a Raft design is drawn with the mouse, and every step can be undone", {}, async (page) => {
  assert.equal(await page.locator("[data-box]").count(), 0);
  const empty = await state(page);
  assert.deepEqual(await violations(page), []);
  const places = { client: { x: 200, y: 300 }, store: { x: 800, y: 300 } };
  for (const [kind, place] of Object.entries(places)) {
    await drag(page, await middle(control(page, "button", `Add ${kind}`)), place);
    assertNear(await middleOfBox(page, kind), place, "a box is where it was dropped");
  }
  assert.match(await settle(page), /Connect the boxes/);
  await page.mouse.move(places.client.x, places.client.y);
  await drag(page, await handle(page, "client", 0), places.store);
  await drag(page, await middle(control(page, "button", "Add balancer")), await middleOfArrow(page, "client store"));
  assert.deepEqual(await arrows(page), ["balancer>store", "client>balancer"]);

  await tap(page, places.store);
  await control(page, "combobox", "Architecture").selectOption("raft");
  assert.deepEqual(await violations(page), []);
  await press(page, "Close settings");
  assert.match(await settle(page), /^neutral: The design is ready/);
  assert.match(await on.addClaims(page, "no add is refused"), /^neutral: The design is ready/);
  const drawn = await state(page);
  assert.match(drawn.text, /store = \{ kind = "store", architecture = "raft"/);

  const moved = { x: places.client.x - 90, y: places.client.y + 150 };
  await drag(page, places.client, moved);
  await state(page);
  assertNear(await middleOfBox(page, "client"), moved, "the box stays where it was dropped");
  assertNear(await middleOfBox(page, "store"), places.store, "the other boxes stay");
  await on.fromMenu(page, "Tidy up");
  await state(page);
  assert.equal((await middleOfBox(page, "client")).y, (await middleOfBox(page, "store")).y);

  for (let step = 0; step < 20; step += 1) await page.keyboard.press("Control+z");
  assert.deepEqual(await state(page), empty);
  assert.equal(await page.locator("[data-box], [data-arrow]").count(), 0);
  for (let step = 0; step < 20; step += 1) await page.keyboard.press("Control+Shift+z");
  for (let step = 0; step < 2; step += 1) await press(page, "Undo");
  assert.deepEqual(await state(page), drawn);
});

onBoard(
  "an area is selected, moved, copied and deleted, and the canvas pans and zooms",
  { text: CHAIN },
  async (page) => {
    const [users, api, db] = await Promise.all(["users", "api", "db"].map((id) => middleOfBox(page, id)));
    await drag(page, { x: api.x - 100, y: api.y - 90 }, { x: db.x + 100, y: db.y + 90 });
    await drag(page, api, { x: api.x, y: api.y - 140 });
    await state(page);
    assertNear(await middleOfBox(page, "db"), { x: db.x, y: db.y - 140 }, "the selection moves together");
    assertNear(await middleOfBox(page, "users"), users, "the rest stays");

    await page.keyboard.press("Control+c");
    await page.mouse.move(db.x - 100, db.y + 120);
    await page.keyboard.press("Control+v");
    await box(page, "db-2").waitFor();
    assert.deepEqual(await arrows(page), ["api-2>db-2", "api>db", "users>api"]);
    assert.match((await state(page)).text, /db-2 = \{ kind = "cassandra", read = 2, sloppy = "on" \}/);
    await page.keyboard.press("Delete");
    assert.deepEqual(await arrows(page), ["api>db", "users>api"]);

    const { text } = await state(page);
    await page.keyboard.down("Space");
    await drag(page, users, { x: users.x + 40, y: users.y + 30 });
    await page.keyboard.up("Space");
    await page.mouse.wheel(0, -50);
    await page.waitForFunction(
      (y) => Number(document.querySelector("[data-box=users]")?.getBoundingClientRect().y) > y,
      users.y + 10,
    );
    assertNear(await middleOfBox(page, "users"), { x: users.x + 40, y: users.y + 80 }, "the view pans");
    const width = async () => (await box(page, "users").locator(".wb-body").boundingBox()).width;
    const before = await width();
    await press(page, "Zoom in");
    assert.ok((await width()) > before * 1.2);
    assert.equal((await state(page)).text, text, "the view isn't part of the design");
  },
);

onBoard("a design is drawn and changed with the keyboard alone", { media: { colorScheme: "dark" } }, async (page) => {
  const { keyboard } = page;
  const tabTo = async (locator) => {
    for (let presses = 0; !(await locator.evaluate((it) => it === document.activeElement)); presses += 1) {
      assert.ok(presses < 80, `${locator} can't be reached`);
      await keyboard.press("Tab");
    }
  };
  await tabTo(control(page, "group", "Canvas"));
  for (const name of ["Shoppers app", "Cart API", "Cassandra", "Redis"]) {
    await keyboard.type(`${name}\n`);
    await page.locator("[data-box]:focus", { hasText: name }).waitFor();
  }
  await keyboard.press("6");
  await state(page);
  assert.deepEqual(await page.$$eval("[data-box]", (all) => all.slice(1).map((it) => it.dataset.kind)), [
    "service",
    "store",
    "cache",
    "queue",
  ]);
  await keyboard.press("Delete");
  await tabTo(box(page, "shoppers-app"));
  await keyboard.press("Enter");
  await tabTo(control(page, "combobox", "Type"));
  await control(page, "combobox", "Type").selectOption("client");
  await keyboard.press("Escape");
  assert.equal(await page.evaluate("document.activeElement.dataset.box"), "shoppers-app");
  const before = await middleOfBox(page, "shoppers-app");
  await keyboard.press("Shift+ArrowUp");
  await state(page);
  assert.ok((await middleOfBox(page, "shoppers-app")).y < before.y - 20);
  await keyboard.press(">");
  // Passing the other boxes on the way to the cache must not draw arrows to them.
  await tabTo(box(page, "redis"));
  await keyboard.press("Enter");
  assert.deepEqual(await arrows(page), [
    "cart-api>cassandra",
    "cart-api>redis",
    "shoppers-app>cart-api",
    "shoppers-app>redis",
  ]);
  await tabTo(page.locator('[data-arrow="shoppers-app redis"]'));
  await keyboard.press("Delete");
  await tabTo(control(page, "button", "Add claims"));
  await keyboard.press("Enter");
  await tabTo(control(page, "checkbox", "no add is refused"));
  await keyboard.press("Space");
  assert.deepEqual(await violations(page), []);
  await keyboard.press("Escape");
  assert.deepEqual((await state(page)).problems, []);
  assert.equal((await arrows(page)).length, 3);
  assert.deepEqual(await violations(page), []);
});

onBoard("a design is drawn by touch on a phone, and a pinch zooms", { device: PHONE }, async (page) => {
  await press(page, "Add client");
  // At the top of the page, a downward swipe couldn't scroll, and a drag that wrongly scrolls would go unnoticed.
  await page.evaluate(async () => {
    scrollTo(0, 40);
    for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
  });
  const client = await middleOfBox(page, "client");
  await drag(page, client, { x: client.x, y: client.y - 120 });
  await drag(page, await middle(control(page, "button", "Add store")), { x: client.x, y: client.y + 40 });
  await state(page);
  await tap(page, await middleOfBox(page, "client"));
  await control(page, "region", "Settings").waitFor();
  await press(page, "Close settings");
  await drag(page, await handle(page, "client", 1), await middleOfBox(page, "store"));
  assert.deepEqual(await arrows(page), ["client>store"]);
  assert.equal(await page.evaluate("scrollY"), 40, "dragging doesn't scroll the page");

  const [{ text }, body] = [await state(page), box(page, "store").locator(".wb-body")];
  const [{ width }, store] = [await body.boundingBox(), await middle(body)];
  const finger = (from, to) => [from, to].map((dx) => ({ x: store.x + dx, y: store.y }));
  await on.swipe(page, finger(-20, -100), finger(90, 150));
  assert.ok((await body.boundingBox()).width > width * 1.8, "a pinch that starts on a box zooms");
  assert.equal((await state(page)).text, text, "and doesn't move the box");
  await press(page, "Zoom to fit");

  await on.addClaims(page, "no add is refused");
  assert.deepEqual((await state(page)).problems, []);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  assert.deepEqual(await violations(page), []);
});

onBoard(
  "a store opens into its ring or its partitions, and drops what no longer applies",
  { text: CHAIN },
  async (page) => {
    await on.openSettings(page, "db");
    await press(page, "Open");
    await page.locator(".os-ring", { hasText: "ranges" }).waitFor();
    const seats = (hasText) => page.locator("[data-seat]", { hasText }).count();
    assert.deepEqual([await seats(""), await seats("replica")], [6, 3]);
    assert.equal(await page.locator("[data-requirement]").count(), 0, "an interview doesn't give its checks away");
    await press(page, "System");
    assert.match(await on.configure(page, "db", "architecture", "raft"), /^neutral: The design is ready/);
    assert.match((await state(page)).text, /db = \{ kind = "store", architecture = "raft" \} # Survives a zone/);
    await on.openSettings(page, "db");
    await press(page, "Open");
    await page.locator(".os-partitions", { hasText: "Raft groups" }).waitFor();
    assert.deepEqual([await seats("leader"), await seats("follower")], [1, 2]);
  },
);

onBoard(
  "the text and the drawing follow each other, and a broken file loses nothing",
  { text: CHAIN },
  async (page) => {
    assert.match(await on.typeFile(page, `${CHAIN}cache = `), /^bad: The design file has an error/);
    assert.equal((await state(page)).problems[0].line, 9);
    assert.equal(await on.source(page), `${CHAIN}cache = `);
    await press(page, "Show me");
    assert.deepEqual(await violations(page), []);
    await control(page, "textbox", "Design file").fill(`${CHAIN}cache = "redis" # For the hot carts.\n`);
    await box(page, "cache").waitFor();
    await on.configure(page, "cache", "nodes", "12");
    await press(page, "Add claims");
    await control(page, "textbox", "Limit in: p99 add under 10ms").fill("25 ms");
    await press(page, "Done");
    await state(page);
    for (const part of ['cache = { kind = "redis", nodes = 12 } # For the hot carts.', '"p99 add under 25ms"'])
      assert.ok((await on.source(page)).includes(part), part);

    const before = await state(page);
    await page.evaluate("board.setText('[').then(() => board.applyFix([{ key: 'boxes.db.nodes', value: '3' }]))");
    assert.match(await page.getByRole("alert").first().textContent(), /not applied: fix the design file first/);
    await press(page, "Undo");
    assert.deepEqual(await state(page), before);
  },
);

onBoard("the exported SVG stands alone, and a label stays text", { text: RAFT }, async (page) => {
  const label = "<img src=x> & co";
  await on.openSettings(page, "client");
  await control(page, "textbox", "Name").fill(label);
  const [download] = await Promise.all([page.waitForEvent("download"), on.fromMenu(page, "Export SVG")]);
  assert.equal(await page.locator(".whiteboard img").count(), 0);
  const svg = readFileSync(await download.path(), "utf8");
  assert.doesNotMatch(svg, /var\(|color\(|class=/);
  const texts = await page.evaluate((svg) => {
    const parsed = new DOMParser().parseFromString(svg, "image/svg+xml");
    return [...parsed.querySelectorAll("text, parsererror")].map((it) => it.textContent).filter(Boolean);
  }, svg);
  for (const text of [label, "Raft · 6 nodes"]) assert.ok(texts.includes(text), `${text} in ${texts}`);
});

const OFFER = { kinds: ["cache"], settings: { store: { nodes: ["3", "9"] } }, locked: ["users"], files: false };

onBoard("a host limits the boxes and the settings on offer", { text: CHAIN, offer: OFFER }, async (page) => {
  assert.deepEqual(await page.locator(".wb-tool:not(.is-extra)").allInnerTexts(), ["Cache"]);
  await on.openSettings(page, "db");
  assert.deepEqual(await page.locator("[data-setting] option").allInnerTexts(), ["3", "9"]);
  assert.equal(await page.locator("[data-setting]").count(), 1);
  await on.openSettings(page, "users");
  await box(page, "users").press("Delete");
  assert.equal((await state(page)).text, CHAIN);
});

/** Plays a script, and returns what the board shows at each step. */
const stepThrough = async (page, outcome) => {
  await page.evaluate(`board.play(${JSON.stringify({ claim: "no add is refused", why: "It says why.", ...outcome })})`);
  const steps = [];
  const count = Number(await control(page, "slider", "Position").getAttribute("max")) + 1;
  for (let step = 0; step < count; step += 1) {
    steps.push(
      await page.evaluate(() => {
        const all = (selector) => [...document.querySelectorAll(`.whiteboard ${selector}`)];
        const nodes = (state) =>
          all(`.scene [data-seat][aria-description*=", ${state}"]`).map((it) => it.getAttribute("data-seat"));
        const [caption, verdict] = [".wb-caption", ".wb-verdict"].map((it) => all(it)[0].textContent);
        return {
          caption,
          verdict,
          fences: all(".scene-cut").length,
          lost: all(".scene-message.is-lost").length,
          wires: all(".scene-wires path.scene-wire").length,
          leaders: nodes("leader"),
          down: nodes("down"),
        };
      }),
    );
    await control(page, "button", "Next step").dispatchEvent("click");
  }
  return steps;
};

onBoard("a failover plays on the drawing, and the claim holds", { text: RAFT }, async (page) => {
  const script =
    "cluster nodes=3 zones=3 mode=raft seed=3\nput cart pen via leader(cart)\nkill leader(cart)\nrun 2s\nget cart via leader(cart) -> pen\n";
  const steps = await stepThrough(page, { held: true, script });
  const [first, last] = [steps[0], steps[steps.length - 1]];
  assert.equal(first.leaders.length, 1);
  assert.deepEqual([first.down, last.down], [[], first.leaders]);
  assert.ok(last.leaders.length === 1 && last.leaders[0] !== first.leaders[0], "another replica takes over");
  assert.match(await page.locator(`[data-seat="${last.leaders[0]}"]`).textContent(), /leader.*pen/);
  assert.ok(
    steps.some((it) => it.wires > 0),
    JSON.stringify(steps),
  );
  assert.deepEqual(steps.map((it) => it.verdict).filter(Boolean), ["The claim holds. It says why."]);
  assert.deepEqual(await violations(page), []);

  const [player] = await Promise.all([
    page.context().waitForEvent("page"),
    control(page, "link", "Open in the player").click(),
  ]);
  await player.locator(".player:not([hidden])").waitFor();
  assert.equal(await player.locator(".try textarea").inputValue(), script);
  await player.close();
  await press(page, "Close playback");
  assert.equal(await page.locator('.scene, [data-state~="down"]').count(), 0);
  await press(page, "Add cache");
  await box(page, "cache").waitFor();
});

const PARTITIONED =
  "cluster nodes=6 zones=3 seed=1\nput cart pen via n1\npartition n1 n4 | rest\nput cart tea via n1 -> ok\nheal\n";

onBoard(
  "a network partition breaks links, and the claim fails",
  { device: PHONE, text: LEADERLESS, readOnly: true },
  async (page) => {
    assert.equal(await control(page, "button", "Add client").count(), 0);
    const steps = await stepThrough(page, { held: false, script: PARTITIONED });
    assert.equal(steps[0].fences, 0);
    // The coordinator is on the minority side, so it can't reach two of the three replicas.
    const lost = steps.find((it) => it.lost > 0);
    assert.ok(lost && lost.fences > 0, JSON.stringify(steps));
    assert.match(steps.at(-1)?.caption ?? "", /put cart tea.*error/);
    assert.equal(steps.at(-1)?.verdict, "The claim fails. It says why.");
    assert.deepEqual(await violations(page), []);
  },
);

onBoard(
  "a run plays to its end by itself, and a script that can't run says so",
  { text: LEADERLESS, media: { reducedMotion: "no-preference" } },
  async (page) => {
    const play = (script) =>
      page.evaluate(`board.play(${JSON.stringify({ claim: "a claim", held: true, why: "", script })})`);
    // The clock stands still, so that the run can't end before it is paused.
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(3_600_000);
    await play("cluster nodes=3 zones=3\nput cart pen via n1\n");
    await press(page, "Pause");
    await control(page, "combobox", "Speed").selectOption("4");
    await press(page, "Play");
    await page.clock.runFor(10_000);
    await page.clock.resume();
    await page.locator(".wb-verdict", { hasText: "The claim holds" }).waitFor();
    await control(page, "button", "Play").waitFor();
    await page.evaluate("board.applyFix([{ key: 'nodes', value: '9' }])");
    assert.equal(await control(page, "region", "Playback").count(), 0);
    await play("frobnicate");
    assert.match(await page.getByRole("alert").first().textContent(), /This run can't be shown/);
  },
);

onBoard("a new balancer goes in front of the selected store", { device: PHONE, text: CHAIN }, async (page) => {
  await on.openSettings(page, "db");
  await on.closeSettings(page);
  await page.locator('.wb-tool[data-kind="balancer"]').tap();
  assert.deepEqual(await arrows(page), ["api>balancer", "balancer>db", "users>api"]);
});
