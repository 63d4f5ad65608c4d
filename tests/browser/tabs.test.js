// Drafts in several tabs: a closed or stale tab must not lose work. exercise.test.js covers two editors of one exercise.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { box, closeSettings, control, linkTo, openSettings, press } from "./boards.js";
import { host, staticSite } from "./programs.js";
import { folder, open } from "./served.js";

const site = await host(staticSite(folder));
after(site.close);

/** This design has no client, so an edit starts no run. */
const linkNamed = (title) => linkTo(`title = "${title}"\n[boxes]\ndb = { kind = "store" }\n`);
/** Returns whether the page would ask before it closes. */
const warns = (page) => page.evaluate(() => !dispatchEvent(new Event("beforeunload", { cancelable: true })));
const stored = (page) => page.waitForFunction(() => dispatchEvent(new Event("beforeunload", { cancelable: true })));
const typeLabel = async (page, text, id = "db") => {
  await openSettings(page, id);
  await control(page, "textbox", "Name").fill(text);
};
const label = async (page, text, id = "db") => {
  await typeLabel(page, text, id);
  await closeSettings(page);
  await stored(page);
};
const shows = (page, hasText) => box(page, "db").filter({ hasText }).waitFor();

/** Opens a tab that hears nothing from the others, like one that the browser has suspended. */
const staleTab = async (page, address = page.url()) => {
  const tab = await page.context().newPage();
  await tab.addInitScript(() => {
    Object.defineProperty(BroadcastChannel.prototype, "onmessage", { set() {} });
    for (const name of ["focus", "visibilitychange"])
      addEventListener(name, (event) => event.stopImmediatePropagation());
  });
  await tab.goto(new URL(address, page.url()).href);
  return tab;
};

/** Exports the progress, and returns the designs whose names match, each with its edit. */
const exportedDesigns = async (page, pattern) => {
  await page.evaluate(() => window.kvorum.modules["core/ledger.js"].ledger.download());
  const { designs } = await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/designs", {}));
  return designs.flatMap(({ name, text }) => (pattern.test(name) ? `${name}: ${text.match(/Edit \w+/)}` : [])).sort();
};

const fillStorage = (page) =>
  page.evaluate(() => {
    IDBObjectStore.prototype.put = Storage.prototype.setItem = () => {
      throw new DOMException("The quota has been exceeded.", "QuotaExceededError");
    };
    // Under `kvorum learn`, the server stores the drafts.
    const { fetch } = window;
    window.fetch = async (path, options) =>
      `${path}`.endsWith("/work/swap")
        ? Response.json({ error: "the storage is full" }, { status: 500 })
        : fetch(path, options);
  });

const onPage = (title, address, body) =>
  test(title, async (context) => {
    const { page, wrong, close } = await open(address, { serviceWorkers: "block" });
    context.after(close);
    page.context().on("weberror", (it) => wrong.push(String(it.error())));
    await body(page);
    assert.deepEqual(wrong, []);
  });

for (const [mode, home] of Object.entries({ "static site": site.home, "kvorum learn": "" }))
  onPage(`${mode}: designs survive a closed tab and a stale one`, home + linkNamed("Tuesday"), async (page) => {
    const closed = await staleTab(page, linkNamed("Monday"));
    await typeLabel(closed, "Edit A");
    assert.ok(await warns(closed), "the field's text isn't stored yet");
    await stored(closed);
    await closed.close();
    await label(page, "Edit B");
    assert.deepEqual(await exportedDesigns(page, /day/), ["Monday: Edit A", "Tuesday: Edit B"]);

    const stale = await staleTab(page, "whiteboard.html");
    await shows(stale, "Edit B");
    await label(page, "Edit C");
    await label(stale, "Edit D");
    await stale.getByText("this tab's version is saved as “Tuesday (2)”").waitFor();
    await page.reload();
    await shows(page, "Edit C");

    await press(stale, "Dismiss");
    await press(stale, "Designs");
    await stale.getByRole("button", { name: /^Tuesday Saved/ }).click();
    await shows(stale, "Edit C");
    await label(page, "Edit E");
    await exportedDesigns(page, /day/);
    await control(stale, "textbox", "Design name").fill("Friday");
    await label(stale, "Edit F");
    await press(stale, "Designs");
    await stale.getByRole("button", { name: /^Friday/ }).waitFor();
    const expected = ["Friday: Edit F", "Monday: Edit A", "Tuesday (2): Edit D", "Tuesday: Edit E"];
    assert.deepEqual(await exportedDesigns(page, /day/), expected);
  });

// The drafts of challenges and interviews use the same code in both modes.
onPage(
  "a challenge keeps the drawing that a stale tab replaces",
  "challenges.html?challenge=retry-storm",
  async (page) => {
    const stale = await staleTab(page);
    await box(stale, "db").waitFor();
    await label(page, "Edit A");
    await label(stale, "Edit B");
    await stale.getByText("Another tab or the terminal had different edits").waitFor();
    await stale.close();
    await shows(page, "Edit B");
    await label(page, "Edit C");
    assert.deepEqual(await exportedDesigns(page, /storm/), ["A retry storm (other version): Edit A"]);

    // A new release can change the design that a challenge opens with.
    await page.evaluate(async (key) => {
      const draft = (await (await window.kvorum.import("core/work/main.js")).read(key))[key];
      await (await window.kvorum.import("core/work/main.js")).swap(key, draft, { ...draft, opening: "" });
    }, "challenge/retry-storm/0");
    await page.reload();
    await page.getByText("Your earlier draft started from a different design").waitFor();
    assert.match(`${await exportedDesigns(page, /storm/)}`, /Edit C/);

    await fillStorage(page);
    await typeLabel(page, "Edit D");
    await closeSettings(page);
    await page.locator(".challenge").getByText("storage is full").waitFor();
    assert.ok(await warns(page));
  },
);

onPage("an interview keeps the answers and drawings of both tabs", "interview.html?scenario=cart", async (page) => {
  const field = (tab) => control(tab, "textbox", "Your answer");
  await press(page, "Start");
  await press(page, "Add cache");
  await stored(page);
  const stale = await staleTab(page);
  await box(stale, "cache").waitFor();
  await label(page, "Edit A", "cache");
  await field(page).fill("First");
  await stored(page);
  await page.close();
  await field(stale).fill("Second");
  await stored(stale);
  assert.equal(await field(stale).inputValue(), "First\nSecond");
  await label(stale, "Edit B", "cache");
  await stale.getByText("Another tab or the terminal had different edits").waitFor();
  assert.deepEqual(await exportedDesigns(stale, /^Interview/), ["Interview cart-1 (other version): Edit A"]);
  await fillStorage(stale);
  await field(stale).fill("Third");
  await stale.getByText("storage is full").waitFor();
  assert.ok(await warns(stale));
});

onPage("an exercise that can't be stored warns before it closes", `${site.home}exercises.html#hunt-3`, async (page) => {
  await page.locator(".workspace").getByRole("textbox").click();
  await fillStorage(page);
  await page.keyboard.insertText("# Mine");
  await page.getByText("Not saved: copy your code").waitFor();
  assert.ok(await warns(page));
});
