// The frame of the static site: its destinations, chapters, search and themes, and a new visitor's tour.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { lessonsOf } from "./downloads.js";
import { host, staticSite } from "./programs.js";
import { folder, open, violations } from "./served.js";

const LESSON = "03-replication.html";
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };
const LAPTOP = { viewport: { width: 1440, height: 900 } };
const STEP_SCREENS_MAX = 2;

const site = staticSite(folder);
const server = await host(site);
after(server.close);

const onPage = (title, name, settings, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(server.home + name, { stepped: true, ...settings });
    context.after(close);
    await body(page);
    assert.deepEqual(wrong, []);
  });

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const shows = (page, selector, hasText) =>
  page.locator(selector, { hasText }).filter({ visible: true }).first().waitFor();
const visibleSteps = (page) => page.locator(".lesson-step").filter({ visible: true });

for (const [device, settings] of Object.entries({ phone: PHONE, laptop: LAPTOP }))
  onPage(`a ${device} has the five destinations in one bar`, "reference.html", settings, async (page) => {
    const links = page.locator(".destinations a");
    assert.deepEqual(await links.allInnerTexts(), ["Path", "Review", "Interview", "Whiteboard", "Code"]);
    const { y, height } = await page.locator(".destinations").boundingBox();
    assert.ok(device === "phone" ? Math.abs(y + height - PHONE.viewport.height) < 1 : y < 20, `the bar is at ${y} px`);
    // A phone's whiteboard has its own bar, so it comes last.
    for (const name of ["Review", "Interview", "Code", "Path", "Settings", "Book", "Whiteboard"]) {
      await page.locator(".top-bar").getByRole("link", { name, exact: true }).click();
      await page.locator('.top-bar [aria-current="page"]', { hasText: name }).waitFor({ state: "attached" });
    }
    assert.equal(await page.locator("#system-challenges ~ .challenge-list li").count(), 16);
  });

onPage("the pages that the path replaced lead home", "reference.html", LAPTOP, async (page) => {
  for (const name of ["learn.html#the-two-answers", "practice.html"]) {
    await page.goto(server.home + name, { waitUntil: "commit" });
    await page.waitForURL(/index\.html/);
    await shows(page, ".tour-title", "Three servers");
  }
});

onPage(
  "a new visitor on a phone makes a correct prediction in two taps",
  "index.html",
  { ...PHONE, reducedMotion: "no-preference" },
  async (page) => {
    for (const name of ["Crash a node", "It succeeds"]) {
      const button = page.getByRole("button", { name, exact: true });
      const { y, height } = await button.boundingBox();
      assert.ok(y + height <= PHONE.viewport.height, `'${name}' needs scrolling`);
      await button.tap();
    }
    await shows(page, ".tour-title", "Correct");
  },
);

onPage(
  "the tour grades with the engine, and then leads into the first unit without a form",
  "index.html",
  { reducedMotion: "reduce" },
  async (page) => {
    await press(page, "Crash a node");
    for (const [choice, verdict] of [
      ["It fails", "Not quite"],
      ["milk", "Correct"],
      ["eggs", "Correct"],
      ["It fails", "Correct"],
    ]) {
      await page.getByRole("button", { name: choice, exact: true }).waitFor();
      assert.equal(await page.locator(".scene-band").count(), 0, "a question shows no earlier request's quorum");
      await press(page, choice);
      await shows(page, ".tour-title", verdict);
      await press(page, "Next");
    }
    await shows(page, ".tour-text", "R + W > N");
    await shows(page, ".tour-cluster", "in both");
    assert.deepEqual(await violations(page), []);
    await page.getByRole("link", { name: "Start unit 1" }).click();
    await shows(page, ".unit-bar", "Unit 1 of 30");
    // The tour is shown once, although nothing has been saved yet.
    await page.goto(`${server.home}index.html`);
    await shows(page, ".path-next", "Requirements");
    await page.goto(new URL("index.html?plan", page.url()).href);
    await shows(page, "button", "2 weeks");
  },
);

onPage("marking a chapter as read ticks off its units", LESSON, PHONE, async (page) => {
  await press(page, "Mark as read");
  await shows(page, ".lesson-end.is-finished", "You finished lesson 3");
  assert.deepEqual(await violations(page), []);
  await page.getByRole("link", { name: "Back to the path" }).click();
  await shows(page, ".path-learned", "of 30 units learned");
  const { units } = await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/path", {}));
  assert.deepEqual(
    units.filter(({ is_done }) => is_done),
    units.filter(({ lesson }) => lesson === 3),
  );
});

onPage("a model answer can be checked off without its chapter", `${LESSON}?task=model-answer`, PHONE, async (page) => {
  await page.locator('[data-part="Interview"] .lesson-end').getByRole("button", { name: "Mark as read" }).click();
  await page.waitForURL(/01-single-node/);
  await shows(page, ".unit-bar", "Unit 1 ");
  const { units } = await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/path", {}));
  assert.equal(units.filter(({ is_done }) => is_done).length, 0);
});

onPage("a reader who chose the single-page view keeps it for headings", LESSON, LAPTOP, async (page) => {
  await page.evaluate(() => localStorage.setItem("kvorum-lesson-view", "page"));
  await page.goto(`${server.home}latency.html`);
  await page.goto(`${server.home}${LESSON}#split-brain`);
  assert.equal(await visibleSteps(page).count(), await page.locator(".lesson-step").count());
});

onPage("every step of a unit fits on two phone screens, and its picture on a laptop", LESSON, PHONE, async (page) => {
  const problems = [];
  for (const name of lessonsOf(site).filter((name) => !name.startsWith("11-"))) {
    await page.goto(server.home + name);
    for (const viewport of [PHONE.viewport, { width: 1366, height: 650 }]) {
      await page.setViewportSize(viewport);
      const steps = await page.evaluate(async () => {
        const units = [...document.querySelectorAll("[data-unit]")].map((it) =>
          JSON.parse(it.getAttribute("data-unit") ?? ""),
        );
        const sections = units.flatMap(({ steps }) => steps).filter(({ kind }) => kind === "section");
        const sizes = [];
        await document.fonts.ready;
        for (const anchor of [...sections.map(({ id }) => id), ...units.flatMap(({ optional }) => optional)]) {
          history.replaceState({ view: "path" }, "", `#${anchor}`);
          dispatchEvent(new PopStateEvent("popstate"));
          const step = /** @type {Element} */ (document.querySelector(".lesson-step:not([hidden])"));
          const picture = step.querySelector(".step-picture");
          const clipped = picture ? picture.scrollHeight - picture.clientHeight : 0;
          sizes.push({
            anchor,
            height: step.getBoundingClientRect().height,
            clipped,
            isOwn: !!step.querySelector(`[id="${anchor}"]`),
          });
        }
        return sizes;
      });
      assert.ok(steps.length >= 10 && steps.every(({ isOwn }) => isOwn), name);
      for (const { anchor, height, clipped } of steps)
        if (viewport === PHONE.viewport ? height > STEP_SCREENS_MAX * viewport.height : clipped > 1)
          problems.push(`${name}#${anchor} at ${viewport.width} px: ${height} px high, ${clipped} px clipped`);
    }
  }
  assert.deepEqual(problems, []);
});

onPage("the address of a section that moved leads to its page", `${LESSON}#hedged-reads`, LAPTOP, async (page) => {
  await page.waitForURL("**/03-dive-hedged-reads.html");
  await shows(page, "h1", "Hedged reads");
  await page.goto(`${server.home}${LESSON}#code`, { waitUntil: "commit" });
  await shows(page, "code.language-python .hljs-keyword", "import");
  await page.goto(`${server.home}introduction.html#try-a-lab`, { waitUntil: "commit" });
  await page.waitForURL("**/guide.html#try-a-lab");
});

onPage(
  "without JavaScript, a lesson is one page that links to its deep dives",
  LESSON,
  { javaScriptEnabled: false },
  async (page) => {
    assert.equal(await visibleSteps(page).count(), await page.locator(".lesson-step").count());
    await page.locator("li:has(#hedged-reads) a").click();
    await shows(page, "h1", "Hedged reads");
    await page.getByRole("link", { name: "Book", exact: true }).click();
    await shows(page, "main a", "Consistent Hashing");
  },
);

onPage("paper gets every step, in dark text", `${LESSON}#unit-leader`, { colorScheme: "dark" }, async (page) => {
  await page.emulateMedia({ media: "print" });
  assert.equal(await visibleSteps(page).count(), await page.locator(".lesson-step").count());
  const color = await page.locator("main h1").evaluate((heading) => getComputedStyle(heading).color);
  assert.ok(Math.max(...color.match(/\d+/g).slice(0, 3)) < 100, color);
  assert.equal(await page.locator(".destinations, .step-buttons").filter({ visible: true }).count(), 0);
});

onPage("two key presses reach the text", LESSON, LAPTOP, async (page) => {
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  assert.equal(await page.evaluate(() => document.activeElement?.id), "mdbook-content");
});

onPage("search puts the definition of a term first", "latency.html?search=tombstone", LAPTOP, async (page) => {
  const first = page.locator("dialog.search li a").first();
  assert.match(await first.locator("b").innerText(), /^tombstone$/i);
  await page.keyboard.press("Escape");
  await page.keyboard.press("/");
  for (const [query, title] of Object.entries({ "split brain": /^split.brain$/i, CAS: /^compare-and-set/i })) {
    await page.getByRole("searchbox").fill(query);
    await shows(page, 'dialog.search [role="status"]', query);
    assert.match(await first.locator("b").innerText(), title);
  }
  assert.deepEqual(await violations(page), []);
  await page.keyboard.press("Enter");
  await page.waitForURL("**/glossary.html#compare-and-set*");
});

onPage(
  "the theme follows the system until the reader switches it",
  "reference.html",
  { colorScheme: "dark" },
  async (page) => {
    const isDark = () => page.evaluate(() => Number(getComputedStyle(document.body).color.match(/\d+/)?.[0]) > 128);
    assert.equal(await isDark(), true);
    await press(page, "Dark theme");
    await page.reload();
    assert.equal(await isDark(), false);
    await press(page, "Dark theme");
    assert.deepEqual([await isDark(), await page.evaluate(() => localStorage.getItem("mdbook-theme"))], [true, null]);
  },
);

for (const colorScheme of ["light", "dark"])
  onPage(`the frame's own pages pass axe, ${colorScheme}`, "index.html", { ...PHONE, colorScheme }, async (page) => {
    for (const name of [
      "index",
      "reference",
      "progress",
      "settings",
      "03-dive-hedged-reads",
      "03-code",
      "03-sources",
    ]) {
      await page.goto(`${server.home}${name}.html`);
      assert.deepEqual(await violations(page), [], name);
    }
  });
