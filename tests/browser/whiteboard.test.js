// The whiteboard, mounted on an empty page: drawing by mouse, keyboard and touch, and playing a run on it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { host, staticSite } from "./programs.js";
import { folder, open, violations } from "./served.js";

const site = await host(staticSite(folder));
after(site.close);

const DESKTOP = { viewport: { width: 1440, height: 1100 } };
const PHONE = { viewport: { width: 360, height: 780 }, hasTouch: true, isMobile: true };
const RAFT = 'scenario = "cart"\nclaims = ["no add is refused"]\narchitecture = "raft"\nnodes = 6\nzones = 3\n';
const LEADERLESS = 'scenario = "cart"\nclaims = ["no add is refused"]\nnodes = 6\nzones = 3\n';

// The tests share one page per device, because starting the WebAssembly modules takes longer than a test.
// The desktop uses the static site, and the phone uses `kvorum learn`.
const tabs = new Map();

/** A test on a page that contains only the whiteboard. `window.board` is the component. */
const onBoard = (title, { device = DESKTOP, text = "", readOnly = false, ...media }, body) =>
  test(title, async () => {
    if (!tabs.has(device)) tabs.set(device, await open(`${device === PHONE ? "" : site.home}play.html`, device));
    const { page, wrong } = tabs.get(device);
    await page.emulateMedia({ colorScheme: "light", reducedMotion: "no-preference", ...media });
    await page.evaluate("window.board?.destroy()");
    await page.evaluate(
      async ({ text, readOnly }) => {
        const { kvorum } = window;
        const parent = /** @type {HTMLElement} */ (document.querySelector("main"));
        const call = (request) =>
          kvorum.live
            ? kvorum.post("/api/interview/board", request)
            : kvorum.module("study").exchange({ call: "interview/board", ...request });
        parent.replaceChildren();
        await kvorum.load("apps/whiteboard/whiteboard.js");
        const board = await kvorum.whiteboard({ parent, scenario: "cart", text, readOnly, call });
        Object.assign(window, { board });
      },
      { text, readOnly },
    );
    await body(page);
    assert.deepEqual(wrong.splice(0), []);
  });

const control = (page, role, name) => page.getByRole(role, { name, exact: true });
const press = (page, name) => control(page, "button", name).click();
const box = (page, id) => page.locator(`[data-box="${id}"]`);
const state = (page) => page.evaluate("board.state()");
const middle = async (locator) => {
  const { x, y, width, height } = await locator.boundingBox();
  return { x: x + width / 2, y: y + height / 2 };
};
const drag = async (page, from, to) => {
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(to.x, to.y, { steps: 6 });
  await page.mouse.up();
};
const THREE_ZONES = ["zone", "zone", "zone", "replica", "replica", "replica"];

onBoard("a Raft design is drawn with the mouse, and every step can be undone", {}, async (page) => {
  assert.equal(await page.locator("[data-box]").count(), 0);
  const empty = await state(page);
  assert.deepEqual(await violations(page), []);
  await press(page, "Add partition");
  await control(page, "combobox", "Architecture").selectOption("raft");
  for (const kind of [...THREE_ZONES, "load balancer", "client"]) await press(page, `Add ${kind}`);
  await control(page, "checkbox", "no add is refused").check();
  assert.match((await state(page)).problems[0].message, /from Client to Load balancer/);
  await control(page, "button", "Load balancer checks every 2s").waitFor();
  for (const [from, to] of [
    ["client", "balancer"],
    ["balancer", "partition"],
  ]) {
    await box(page, from).click();
    await drag(page, await middle(box(page, from).locator(".wb-handle")), await middle(box(page, to)));
    await page.locator(`[data-arrow="${from} ${to}"]`).waitFor({ state: "attached" });
  }
  const drawn = await state(page);
  assert.deepEqual(drawn.problems, []);
  for (const line of ['architecture = "raft"', "zones = 3", "replication = 3"])
    assert.ok(drawn.text.includes(line), line);

  await drag(page, await middle(box(page, "replica-3")), await middle(box(page, "replica-1")));
  const [crowded] = (await state(page)).problems;
  assert.match(crowded.message, /Move Replica 3 from Zone A to Zone C/);
  assert.equal(await box(page, "replica-3").locator(".wb-badge").count(), 1);
  assert.deepEqual(await violations(page), []);
  await press(page, "Undo");
  assert.deepEqual(await state(page), drawn);

  const [start, neighbor] = [await middle(box(page, "client")), await middle(box(page, "partition"))];
  await drag(page, start, { x: start.x - 110, y: start.y });
  await state(page);
  assert.ok(Math.abs((await middle(box(page, "client"))).x - start.x + 110) < 6, "the box stays where it was dropped");
  assert.deepEqual(await middle(box(page, "partition")), neighbor);
  await press(page, "Tidy up");
  assert.deepEqual(await state(page), drawn);

  for (let step = 0; step < 20; step += 1) await page.keyboard.press("Control+z");
  assert.deepEqual(await state(page), empty);
  assert.equal(await page.locator("[data-box], [data-arrow]").count(), 0);
  for (let step = 0; step < 20; step += 1) await page.keyboard.press("Control+Shift+z");
  assert.deepEqual(await state(page), drawn);
  assert.equal(await page.locator("[data-arrow]").count(), 5);
});

onBoard("a design is drawn and changed with the keyboard alone", { colorScheme: "dark" }, async (page) => {
  const tabTo = async (locator, key = "Tab") => {
    for (let presses = 0; !(await locator.evaluate((it) => it === document.activeElement)); presses += 1) {
      assert.ok(presses < 80, `${locator} can't be reached`);
      await page.keyboard.press(key);
    }
  };
  for (const kind of ["client", "cache", "partition", ...THREE_ZONES]) {
    await tabTo(control(page, "button", `Add ${kind}`));
    await page.keyboard.press("Enter");
  }
  await state(page);
  await tabTo(box(page, "client"));
  await page.keyboard.press("Enter");
  await tabTo(control(page, "combobox", "Draw an arrow to"));
  // Passing the cache on the way to the partition must not draw an arrow to it.
  for (const key of ["ArrowDown", "ArrowDown", "Tab", "Escape"]) await page.keyboard.press(key);
  const { text } = await state(page);
  assert.ok(text.includes('from = "client", to = "partition"') && !text.includes('to = "cache"'), text);
  assert.equal(await page.evaluate("document.activeElement.dataset.box"), "client");
  await page.keyboard.press("ArrowLeft");
  assert.match((await state(page)).text, /kind = "client", at = /);
  await tabTo(box(page, "cache"));
  await page.keyboard.press("Delete");
  await state(page);
  await tabTo(box(page, "replica-1"));
  await page.keyboard.press("ArrowRight");
  assert.match((await state(page)).text, /"replica-1", kind = "replica", zone = "zone-2"/);
  await page.keyboard.press("ArrowLeft");
  await state(page);
  await tabTo(control(page, "checkbox", "no add is refused"));
  await page.keyboard.press("Space");
  assert.deepEqual((await state(page)).problems, []);
  assert.deepEqual(await violations(page), []);
});

onBoard("a design is drawn by touch on a phone", { device: PHONE }, async (page) => {
  const session = await page.context().newCDPSession(page);
  const swipe = async (from, to) => {
    const touch = (type, ...touchPoints) => session.send("Input.dispatchTouchEvent", { type, touchPoints });
    await touch("touchStart", from);
    for (let step = 1; step <= 6; step += 1)
      await touch("touchMove", { x: from.x + ((to.x - from.x) * step) / 6, y: from.y + ((to.y - from.y) * step) / 6 });
    await touch("touchEnd");
  };
  for (const kind of ["client", "partition", ...THREE_ZONES]) await control(page, "button", `Add ${kind}`).tap();
  await control(page, "checkbox", "no add is refused").tap();
  await state(page);
  // At the top of the page, a downward swipe couldn't scroll, and a drag that wrongly scrolls would go unnoticed.
  await page.evaluate(async () => {
    scrollTo(0, 150);
    for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
  });
  const client = await middle(box(page, "client"));
  await page.touchscreen.tap(client.x, client.y);
  await box(page, "client").locator(".wb-handle").waitFor();
  const scrolled = await page.evaluate("scrollY");
  assert.ok(scrolled > 100);
  await swipe(await middle(box(page, "client").locator(".wb-handle")), await middle(box(page, "partition")));
  assert.equal(await page.evaluate("scrollY"), scrolled, "dragging a box doesn't scroll the page");
  assert.deepEqual((await state(page)).problems, []);
  await swipe(await middle(box(page, "replica-3")), await middle(box(page, "replica-2")));
  assert.match((await state(page)).problems[0].message, /from Zone B to Zone C/);
  await control(page, "button", "Undo").tap();
  await state(page);
  const overflowing = await page.$$eval("html, .whiteboard, .wb-canvas", (all) =>
    all.filter((it) => it.scrollWidth > it.clientWidth).map((it) => it.className),
  );
  assert.deepEqual(overflowing, []);
  assert.deepEqual(await violations(page), []);
});

onBoard("the text and the drawing follow each other, and a broken file loses nothing", { text: RAFT }, async (page) => {
  const file = control(page, "textbox", "Design file");
  await control(page, "tab", "TOML").click();
  await file.fill(`${RAFT}replication = `);
  assert.equal((await state(page)).problems[0].line, 6);
  assert.equal(await file.inputValue(), `${RAFT}replication = `);
  assert.deepEqual(await violations(page), []);
  await file.fill(`${RAFT}replication = 5 # survives two failures\n`);
  await control(page, "tab", "Drawing").click();
  await box(page, "replica-5").click();
  await press(page, "Delete");
  await box(page, "partition").click();
  await page.locator('[data-setting="nodes"]').fill("12");
  await page.getByText("Claims that the prompt doesn't require").click();
  await control(page, "checkbox", "p99 add under 10ms").check();
  await control(page, "textbox", "Limit in: p99 add under 10ms").fill("25 ms");
  await control(page, "tab", "TOML").click();
  await state(page);
  for (const part of ["replication = 4 # survives two failures", "nodes = 12", '"p99 add under 25ms"'])
    assert.ok((await file.inputValue()).includes(part), part);

  const before = await state(page);
  await page.evaluate("board.setText('[').then(() => board.set({ nodes: '3' }))");
  assert.match(await page.getByRole("alert").first().textContent(), /not applied: fix the design file first/);
  await press(page, "Undo");
  assert.deepEqual(await state(page), before);
});

onBoard("the exported SVG stands alone, and a label stays text", { text: RAFT }, async (page) => {
  const label = "<img src=x> & co";
  await box(page, "client").click();
  await control(page, "textbox", "Label").fill(label);
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Export SVG")]);
  assert.equal(await page.locator(".whiteboard img").count(), 0);
  const svg = readFileSync(await download.path(), "utf8");
  assert.doesNotMatch(svg, /var\(|color\(|class=/);
  const texts = await page.evaluate((svg) => {
    const parsed = new DOMParser().parseFromString(svg, "image/svg+xml");
    return [...parsed.querySelectorAll("text, parsererror")].map((it) => it.textContent).filter(Boolean);
  }, svg);
  for (const text of [label, "Raft, by hash", "Zone C", "Replica 3"])
    assert.ok(texts.includes(text), `${text} in ${texts}`);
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
        const boxes = (state) => all(`[data-box][data-state~="${state}"]`).map((it) => it.getAttribute("data-box"));
        const arrows = all(".wb-line").map((it) => /** @type {SVGPathElement} */ (it));
        const isOnArrow = (token) => {
          const { e: x, f: y } = token.transform.baseVal[0].matrix;
          return arrows.some((arrow) => arrow.isPointInStroke({ x, y }));
        };
        const tokens = all(".wb-token").map((it) => ({ tone: it.getAttribute("data-tone"), isOnArrow: isOnArrow(it) }));
        const [caption, verdict] = [".wb-caption", ".wb-verdict"].map((it) => all(it)[0].textContent);
        return {
          caption,
          verdict,
          tokens,
          leaders: boxes("leader"),
          down: boxes("down"),
          cuts: all(".wb-cross").length,
          fences: all(".wb-fence").length,
        };
      }),
    );
    await control(page, "button", "Next step").dispatchEvent("click");
  }
  return steps;
};

onBoard(
  "a failover plays on the drawing, and the claim holds",
  { text: RAFT, reducedMotion: "reduce" },
  async (page) => {
    const script =
      "cluster nodes=3 zones=3 mode=raft seed=3\nput cart pen via leader(cart)\nkill leader(cart)\nrun 2s\nget cart via leader(cart) -> pen\n";
    const steps = await stepThrough(page, { held: true, script });
    const [first, last] = [steps[0], steps[steps.length - 1]];
    assert.equal(first.leaders.length, 1);
    assert.deepEqual([first.down, last.down], [[], first.leaders]);
    assert.ok(last.leaders.length === 1 && last.leaders[0] !== first.leaders[0], "another replica takes over");
    assert.match(await box(page, last.leaders[0]).textContent(), /leader pen/);
    const tokens = steps.flatMap((it) => it.tokens);
    assert.ok(tokens.length > 6 && tokens.every((it) => it.isOnArrow), JSON.stringify(tokens));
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
    assert.equal(await page.locator('.wb-token, [data-state~="down"]').count(), 0);
    await press(page, "Add cache");
    await box(page, "cache").waitFor();
  },
);

const PARTITIONED =
  "cluster nodes=6 zones=3 seed=1\nput cart pen via n1\npartition n1 n4 | rest\nput cart tea via n1 -> ok\nheal\n";

onBoard(
  "a network partition breaks links, and the claim fails",
  { device: PHONE, text: LEADERLESS, readOnly: true, reducedMotion: "reduce" },
  async (page) => {
    assert.equal(await control(page, "button", "Add client").count(), 0);
    const steps = await stepThrough(page, { held: false, script: PARTITIONED });
    assert.deepEqual([steps[0].fences, steps[0].cuts], [0, 0]);
    // The coordinator is on the minority side, so it can't reach two of the three replicas.
    const lost = steps.find((it) => it.tokens.some(({ tone }) => tone === "lost"));
    assert.deepEqual([lost?.fences, lost?.cuts, lost?.tokens.filter(({ tone }) => tone === "lost").length], [1, 2, 2]);
    // The request that breaks the claim is played before the verdict.
    assert.equal(steps.at(-2)?.tokens[0].tone, "error");
    assert.match(steps.at(-1)?.caption ?? "", /put cart tea.*error/);
    assert.equal(steps.at(-1)?.verdict, "The claim fails. It says why.");
    assert.deepEqual(await violations(page), []);
  },
);

onBoard("a run plays to its end by itself, and a script that can't run says so", { text: LEADERLESS }, async (page) => {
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
  await page.evaluate("board.set({ nodes: '9' })");
  assert.equal(await control(page, "region", "Playback").count(), 0);
  await play("frobnicate");
  assert.match(await page.getByRole("alert").first().textContent(), /This run can't be shown/);
});
