// The book as a reader meets it: served by `kvorum learn`, in a real browser.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { unreadableLabels } from "./labels.js";
import { folder, KVORUM, open, record, violations, visit } from "./served.js";
import { everyKind, roleOf } from "./sweeps.js";

const LESSON = "02-consistent-hashing.html";

test("lesson 2 shows the ring, labs that were run, and its questions", async () => {
  const { page, wrong, close } = await open(LESSON);
  assert.ok((await page.locator(".diagram-svg").filter({ visible: true }).count()) >= 2);
  const lab = page.locator('.lab[data-name="modulo.kv"]');
  await lab.locator(".lab-main").click();
  await lab.locator(".lab-caption", { hasText: /8[23]\.\d% move/ }).waitFor();
  await lab.locator(".lab-transcript > summary").click();
  const printed = await lab.locator(".steps").innerText();
  assert.match(printed, /moved 8[23]\.\d%/);
  assert.equal(await page.locator(".question").count(), 3, "each unit has a follow-up");
  assert.deepEqual(wrong, []);
  await close();
});

test("a reader changes a lab and sees it run", async () => {
  const { page, wrong, close } = await open(LESSON);
  const lab = page.locator(".lab").first();
  await lab.locator(".lab-main").click();
  await lab.getByText("Script and settings").click();
  await lab.locator(".note", { hasText: "trace hash" }).waitFor();
  await lab.locator("textarea").fill("cluster nodes=3 seed=1\nput cart milk\nget cart -> milk");
  await lab.getByRole("button", { name: "Run", exact: true }).click();
  await lab.locator(".lab-status", { hasText: "This is your changed script." }).waitFor();
  await lab.locator("[data-seat]").first().waitFor();
  await lab.locator(".lab-transcript > summary").click();
  assert.match(await lab.locator(".note").innerText(), /^trace hash [0-9a-f]{16}$/);
  for (const [keys, value] of [
    ["Control+Enter", "eggs"],
    ["Meta+Enter", "bread"],
  ]) {
    const script = `cluster nodes=3 seed=1\nput cart ${value}\nget cart`;
    await lab.locator("textarea").fill(script);
    await lab.locator("textarea").press(keys);
    await lab.locator(".steps samp", { hasText: value }).waitFor();
    assert.equal(await lab.locator("textarea").inputValue(), script, "the keys wrote nothing");
  }
  assert.deepEqual(wrong, []);
  await lab.locator("textarea").fill("puut cart milk");
  await lab.getByRole("button", { name: "Run", exact: true }).click();
  await lab.locator(".refused", { hasText: "lab.kv:1:1: unknown verb 'puut'; did you mean 'put'?" }).waitFor();
  await close();
});

test("an answer on the page is judged, and stands in the record", async () => {
  const { page, wrong, close } = await open(LESSON);
  const question = page.locator('.question[data-kind="single"]').first();
  await question.locator("input[type=radio]").first().check();
  await question.getByRole("button", { name: "Check" }).click();
  await question.locator(".verdict").waitFor();
  assert.equal(await question.locator("label.is-right").count(), 1);
  const link = question.locator(".outcome .where a");
  const part = (await link.getAttribute("href")).split("#")[1];
  await link.click();
  await page.waitForURL(`**/${LESSON}#${part}`);
  const { y } = await page.locator(`[id="${part}"]`).boundingBox();
  assert.ok(y >= 0 && y < page.viewportSize().height, `the heading ${part} is in sight, at ${y} px`);
  assert.deepEqual(wrong, []);
  const progress = JSON.parse(execFileSync(KVORUM, ["progress", "--json", "--db", record], { encoding: "utf8" }));
  const asked = progress.lessons.map((lesson) => lesson.asked);
  assert.equal(
    asked.reduce((sum, one) => sum + one),
    1,
  );
  await close();
});

// The test above answered a question, which the page restores.
const openToAnswerAgain = async () => {
  const opened = await open(LESSON);
  await opened.page.getByRole("button", { name: "Answer again" }).click();
  return opened;
};

test("a verdict stands at the left, above its reasons, wherever it falls out", async () => {
  for (const right of [true, false]) {
    const { page, close } = await openToAnswerAgain();
    const verdict = { right, partial: null, notes: [], key: "k", explanation: "e", interview: "i", source: "s" };
    await page.route("**/api/answer", (route) => route.fulfill({ json: verdict }));
    const question = page.locator('.question[data-kind="single"]').first();
    await question.locator("input[type=radio]").first().check();
    await question.getByRole("button", { name: "Check" }).click();
    const [told, reason] = [
      await question.locator(".verdict").boundingBox(),
      await question.locator(".explanation").boundingBox(),
    ];
    assert.ok(told.x === reason.x && told.y + told.height <= reason.y, `${right}: ${JSON.stringify([told, reason])}`);
    await close();
  }
});

test("a question with nothing chosen asks for a choice, and nothing is sent", async () => {
  const expected = {
    "04-consistency.html": { single: "Choose an answer first." },
    "01-single-node.html": { multiple: "Choose at least one answer first.", numeric: "Type a number of writes first." },
  };
  await visit(Object.keys(expected), {}, async (page, name, wrong) => {
    const sent = [];
    page.on("request", (request) => request.url().endsWith("/api/answer") && sent.push(request.postData()));
    for (const [kind, asked] of Object.entries(expected[name])) {
      const question = page.locator(`.question[data-kind="${kind}"]`).first();
      await question.getByRole("button", { name: "Check" }).click();
      assert.equal(await question.locator(".refused").innerText(), asked);
    }
    assert.deepEqual([sent, wrong], [[], []]);
  });
});

test("one choice of language turns every tab", async () => {
  const { page, close } = await open("02-code.html");
  await page.getByRole("tab", { name: "Java" }).first().click();
  const shown = page.locator('.tab[data-language="java"]').first();
  assert.ok(await shown.isVisible());
  assert.ok(!(await page.locator('.tab[data-language="python"]').first().isVisible()));
  await close();
});

// Pictures of four pages, on a desk and on a phone, in light and dark: whoever changes the look, looks at them.
test("four pages are photographed", async () => {
  const screens = process.env.SCREENS || join(folder, "screens");
  mkdirSync(screens, { recursive: true });
  for (const [width, height] of [
    [1200, 900],
    [390, 800],
  ]) {
    for (const colorScheme of ["light", "dark"]) {
      const names = ["introduction.html", "04-consistency.html", "10-mock-interview.html", "quiz.html"];
      await visit(names, { viewport: { width, height }, colorScheme }, async (page, name, wrong) => {
        const path = join(screens, name.replace(".html", `-${width}-${colorScheme}.png`));
        const picture = await page.screenshot({ path });
        assert.ok(picture.length > 20_000, `${path} has ${picture.length} bytes`);
        assert.deepEqual(wrong, []);
      });
    }
  }
});

// What was kept under a kind of item, from an export of the record.
const keptAttempts = (kind) =>
  execFileSync(KVORUM, ["progress", "export", "--db", record], { encoding: "utf8" })
    .trim()
    .split("\n")
    .filter((line) => line)
    .map((line) => JSON.parse(line).attempt)
    .filter((attempt) => attempt && attempt.kind === kind);

test("a prediction is committed before the run is unfolded, and kept", async () => {
  const { page, wrong, close } = await open(LESSON);
  const lab = page.locator(".lab[data-ask]").first();
  const run = lab.locator(".lab-run");
  assert.equal(await run.getAttribute("open"), null);
  await lab.getByRole("button", { name: await lab.locator(".lab-result samp").textContent(), exact: true }).click();
  await lab.locator(".prediction .outcome strong").waitFor();
  const told = await lab.innerText();
  assert.match(told, /Correct/);
  assert.match(told, /Saved to your progress/);
  assert.notEqual(await run.getAttribute("open"), null);
  const kept = keptAttempts("poll").filter((attempt) => attempt.item.startsWith("lab/"));
  assert.equal(kept.length, 1);
  assert.ok(kept[0].right && kept[0].item.endsWith(`#${await lab.getAttribute("data-ask")}`));
  assert.deepEqual(wrong, []);
  await close();
});

test("a vote is kept, and the closing one tells how it moved", async () => {
  const { page, wrong, close } = await open(LESSON);
  const vote = async (when, side) => {
    const poll = page.locator(`.poll[data-vote="${when}"]`);
    await poll.locator("summary").nth(side).click();
    await poll.locator(".kept").filter({ hasText: "Saved to your progress" }).waitFor();
    return poll.locator(".kept").innerText();
  };
  await vote("opening", 0);
  assert.match(await vote("closing", 1), /In the opening poll, you chose/);
  const kept = keptAttempts("poll").filter((attempt) => /\/(opening|closing)$/.test(attempt.item));
  assert.equal(kept.length, 2);
  assert.deepEqual(wrong, []);
  await close();
});

test("a lab's explanation stays hidden until the reader answers or skips", async () => {
  const { page, close } = await open("five-minutes.html");
  const [answered, skipped] = await page.locator(".lab").all();
  for (const lab of [answered, skipped]) assert.equal(await lab.locator(".lab-explanation").isVisible(), false);
  await answered.getByRole("button", { name: "eggs", exact: true }).click();
  await answered.locator(".lab-explanation").waitFor();
  assert.equal(await skipped.locator(".lab-explanation").isVisible(), false);
  await skipped.locator(".lab-main").click();
  await skipped.locator(".lab-explanation").waitFor();
  await close();
});

test("a path can be stepped through with the keyboard", async () => {
  const { page, close } = await open(LESSON);
  const diagram = page.locator(".lesson-diagram").first();
  const hiddenSteps = () =>
    diagram.locator(".is-later").evaluateAll((shapes) => [...new Set(shapes.map((shape) => shape.dataset.step))]);
  assert.deepEqual(await hiddenSteps(), []);
  await diagram.getByRole("button", { name: "Step through" }).press("Enter");
  assert.deepEqual(await hiddenSteps(), ["2", "3", "4"]);
  await page.keyboard.press("Enter");
  assert.deepEqual(await hiddenSteps(), ["3", "4"]);
  assert.match(await diagram.locator("[aria-current]").innerText(), /is hashed to a position/);
  await diagram.getByRole("button", { name: "Back" }).click();
  assert.deepEqual(await hiddenSteps(), ["2", "3", "4"]);
  await diagram.locator("li").last().click();
  await diagram.getByRole("button", { name: "Show all" }).click();
  assert.equal(await diagram.locator(".is-earlier, .is-later, [aria-current]").count(), 0);
  await close();
});

// plain.test.js checks the same diagrams page by page. Laying out the whole book as one page takes over a minute.
const skip = !process.env.FULL && "set FULL=1 to run it";
test("every label of every diagram is readable on a phone, on the print page", { skip }, async () => {
  const { page, close } = await open("print.html", { viewport: { width: 360, height: 740 } });
  await page.evaluate(() => document.fonts.ready);
  assert.ok((await page.locator(".diagram-svg").count()) > 100);
  assert.deepEqual(await page.evaluate(unreadableLabels), []);
  await close();
});

test("a cheat sheet is one page of A4, and one of Letter, with room to spare", async () => {
  const names = ["cheatsheet.html"];
  for (let number = 1; number <= 10; number += 1) names.push(`${String(number).padStart(2, "0")}-cheatsheet.html`);
  const long = [];
  await visit(names, {}, async (page, name) => {
    // Lines break differently on each system, so a sheet also has to fit when it is a little larger.
    for (const zoom of [1, 1.03]) {
      await page.addStyleTag({ content: `.cheatsheet { zoom: ${zoom}; }` });
      for (const format of ["A4", "Letter"]) {
        const pdf = (await page.pdf({ format, preferCSSPageSize: false })).toString("latin1");
        const count = pdf.match(/\/Type\s*\/Page[^s]/g).length;
        if (count !== 1) long.push(`${name}: ${count} pages of ${format} at a zoom of ${zoom}`);
      }
    }
  });
  assert.deepEqual(long, []);
});

test("without a script every lab, poll and answer can be unfolded", async () => {
  const { page, close } = await open(LESSON, { javaScriptEnabled: false });
  for (const part of [".lab-run", ".poll details", ".question .answer"]) {
    const first = page.locator(part).first();
    await first.locator("summary").first().click();
    assert.notEqual(await first.getAttribute("open"), null, part);
  }
  const lab = await page.locator(".lab").first().innerText();
  assert.match(lab, /What percentage of the keys move.*The result is 8\d%/s);
  assert.equal(await page.locator(".prediction").count(), 0);
  await close();
});

for (const colorScheme of ["light", "dark"]) {
  test(`no page breaks a rule of the web content accessibility guidelines, ${colorScheme}`, async () => {
    const broken = [];
    const names = ["", "04-consistency.html", "10-mock-interview.html", "02-cheatsheet.html", "quiz.html", "next.html"];
    names.push("quiz-model.html", "source.html");
    await visit(names, { colorScheme }, async (page, name) => {
      await page.evaluate(() => {
        for (const fold of document.querySelectorAll("details")) fold.open = !fold.closest(".poll");
      });
      await page.waitForFunction(() => !document.querySelector('.lab:not([aria-busy="false"])'));
      for (const rule of await violations(page)) broken.push(`${name}: ${rule}`);
    });
    assert.deepEqual(broken, []);
  });
}

for (const colorScheme of ["light", "dark"]) {
  test(`a phone shows every kind of page without scrolling sideways, ${colorScheme}`, async () => {
    const lessons = [
      "01-single-node",
      "03-replication",
      "04-consistency",
      "05-lsm-tree",
      "06-gossip",
      "07-conflicts",
      "08-anti-entropy",
      "09-expiry",
      "10-mock-interview",
      "11-staff-follow-ups",
      "11-dive-dynamodb-data-modeling",
      "11-dive-cassandra-data-modeling",
    ].map((lesson) => `${lesson}.html`);
    const chapters = [
      "five-minutes",
      "dynamodb",
      "corrections",
      "next",
      "elsewhere",
      "engine",
      "glossary",
      "language",
      "quiz",
    ];
    const names = ["", LESSON, "02-cheatsheet.html", ...lessons, ...chapters.map((chapter) => `${chapter}.html`)];
    await visit(
      everyKind(names, (name) => [name ? roleOf(name) : "home"]),
      { viewport: { width: 390, height: 800 }, colorScheme },
      async (page, name, wrong) => {
        const [page_px, screen_px] = await page.evaluate(() => [document.documentElement.scrollWidth, innerWidth]);
        assert.ok(page_px <= screen_px, `${name || "introduction"}: ${page_px} px on ${screen_px} px`);
        assert.deepEqual(wrong, []);
      },
    );
  });
}
