// The home, review, speaking, progress and settings pages, under `kvorum learn` and as a static site.
// The tests of one mode follow one learner, so each builds on the progress of those before it.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, afterEach, before, describe, test } from "node:test";
import { host, kvorum, staticSite } from "./programs.js";
import { folder, open, violations } from "./served.js";
import { deployments, EXHAUSTIVE } from "./sweeps.js";

const LESSON = "03-replication.html";
const PHONE = { width: 360, height: 640 };
const TALL_PHONE = { width: 390, height: 844 };
const DESKTOP = { width: 1440, height: 900 };
const LAPTOP = { width: 1366, height: 650 };
const KINDS = ["single", "multiple", "ordering", "numeric", "predict", "short"];
const { SEED = "1" } = process.env;
const DAY_MS = 86_400_000;
const TARGET_PX_MIN = 44;

const site = await host(staticSite(folder));
after(site.close);

/** Gives some answer to a question, and confirms the points of a short answer. */
const answerQuestion = async (question) => {
  const press = (name) => question.getByRole("button", { name, exact: true }).click();
  const kind = await question.getAttribute("data-kind");
  const options = await question.locator(".options input").all();
  for (const option of kind === "ordering" ? options.reverse() : options.slice(0, 1)) await option.check();
  if (options.length === 0) await question.locator(".typed :is(input, textarea)").fill("7");
  await press("Check");
  if (kind === "short") await press("Confirm these points");
};

for (const isStatic of deployments("static"))
  describe(isStatic ? "the static site" : "kvorum learn", () => {
    let page, wrong, close;
    /** @type {string[]} */
    const requests = [];

    before(async () => {
      const settings = { viewport: PHONE, serviceWorkers: "block" };
      ({ page, wrong, close } = await open(`${isStatic ? site.home : ""}index.html`, settings));
      page.on("request", (request) => requests.push(`${request.method()} ${request.url()}`));
    });
    after(() => close?.());
    afterEach(() => assert.deepEqual(wrong.splice(0), []));

    const go = (name) => page.goto(new URL(name, page.url()).href);
    const control = (name, part = page) => part.getByRole("button", { name, exact: true });
    const press = (name, part = page) => control(name, part).click();
    const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
    // axe-core is slow and both modes have the same markup, so only EXHAUSTIVE=1 checks both.
    const isAccessible = async () => (isStatic || EXHAUSTIVE) && assert.deepEqual(await violations(page), []);
    const study = (call, sent = {}) =>
      page.evaluate(({ call, sent }) => window.kvorum.modules["core/call.js"].call(`study/${call}`, sent), {
        call,
        sent,
      });
    const attempts = async () =>
      (await study("export")).text
        .trim()
        .split("\n")
        .flatMap((line) => JSON.parse(line).attempt ?? [])
        .filter(({ item }) => !/^(plan|unit)\//.test(item));
    const loadsStudyModule = () => requests.some((request) => /\/(plan|study)-\w+\.bin/.test(request));
    const isOnScreen = async (locator) => {
      const { x, y, width, height } = await locator.boundingBox();
      const screen = page.viewportSize();
      assert.ok(
        x >= 0 && y >= 0 && x + width <= screen.width && y + height <= screen.height,
        `${locator} is at ${x}, ${y}`,
      );
    };
    const onward = () => page.getByRole("link", { name: "Continue" });
    const card = () => page.locator(".study-round");
    const atQuestion = (number) => shows('.study-app[aria-busy="false"] .study-steps', `question ${number} of`);
    // Rejected input is an HTTP error under `kvorum learn`, which the browser logs.
    const expectRejection = () => assert.equal(wrong.splice(0).length, isStatic ? 0 : 1);

    const answer = (question = card()) => answerQuestion(question);

    test("a new visitor's first screen on a phone has the tour, without the study module", async () => {
      await page.setViewportSize(TALL_PHONE);
      await page.reload();
      await isOnScreen(control("Crash a node"));
      await page.setViewportSize(PHONE);
      await press("Crash a node");
      await press("It succeeds");
      await shows(".tour-title", "Correct");
      await isAccessible();
      assert.equal(loadsStudyModule(), false);
    });

    test("a first visitor sees the path without a form, and the placement test checks off units", async () => {
      await page.getByRole("link", { name: "See the path" }).click();
      await shows(".path-next", "Requirements");
      assert.deepEqual(await page.locator("h1:visible").allTextContents(), ["Learn to say the whole answer"]);
      assert.equal(await onward().getAttribute("href"), "01-single-node.html#unit-requirements");
      await isOnScreen(onward());
      await isAccessible();
      await page.getByRole("link", { name: "Take the placement test" }).click();
      await atQuestion(1);
      assert.equal(await control("Hint").count(), 0);
      let count = 0;
      while (await card().count()) {
        count += 1;
        // A beginner answers few questions, and must still get past the placement test.
        if (count > 3) await press("I don't know");
        else {
          await answer();
          await press("Next question");
        }
        await shows('.study-app[aria-busy="false"]', new RegExp(`question ${count + 1} of|You got`));
      }
      const saved = await attempts();
      const right = [...new Map(saved.map((it) => [it.item, it.right])).values()].filter(Boolean).length;
      await shows("h2", `You got ${right} of ${count} questions right`);
      const { units, next } = await study("path");
      assert.equal(units.filter(({ is_done }) => is_done).length, right);
      assert.equal(await onward().getAttribute("href"), next.href);
      await page.locator(".review-results summary").first().click();
      await isAccessible();
    });

    test("the interview date and the options are set from the path, and go into a calendar", async () => {
      await go("index.html");
      await press("Set your interview date");
      await press("3 weeks");
      await press("Cancel");
      await press("Set your interview date");
      await press("2 weeks");
      await page.getByLabel("Study time per day").selectOption("45");
      await page.getByLabel("coding round").check();
      await isAccessible();
      await press("Save");
      await press("Done");
      await page.getByRole("dialog").waitFor({ state: "detached" });
      const { minutes_per_day, settings } = await study("path");
      assert.deepEqual([minutes_per_day, settings.coding_round, settings.project], [45, true, false]);

      await press("Interview in 14 days");
      await page.getByLabel("coding round").uncheck();
      await press("1 week");
      const [download] = await Promise.all([page.waitForEvent("download"), press("Save and add to calendar")]);
      const calendar = readFileSync(await download.path(), "utf8");
      assert.equal(calendar.match(/^STATUS:CONFIRMED\r$/gm)?.length, 8);
      assert.equal(calendar.match(/^STATUS:CANCELLED\r$/gm)?.length, 7, "the interview was a week later");
      assert.equal(calendar.includes("\nURL:"), isStatic);
      await press("Done");
      await shows(".path-date:focus", "Interview in 7 days");
    });

    test("the two-hour path says what it skips, and locks nothing", async () => {
      const timeLeft = () => page.locator(".path-plan").innerText();
      const whole = await timeLeft();
      await press("I only have two hours");
      await shows(".path-note", "It skips Raft");
      assert.match(await timeLeft(), /· (About 2 h|1 h|\d+ min)/);
      await press("9. TTL & Eviction");
      const skipped = page.getByRole("link", { name: "The cache is full Skipped" });
      assert.equal(await skipped.getAttribute("href"), "09-expiry.html#unit-eviction");
      assert.equal(await page.getByRole("link", { name: "Read as a chapter" }).getAttribute("href"), "09-expiry.html");
      await press("Take the whole path");
      await control("I only have two hours").waitFor();
      assert.equal(await timeLeft(), whole);
    });

    test("the terminal shows the plan that the page has", async () => {
      const [file, database] = ["jsonl", "sqlite"].map((type) => join(folder, `plan-${isStatic}.${type}`));
      writeFileSync(file, (await study("export")).text);
      kvorum("progress", "import", file, "--db", database);
      const outline = ({ today }) => today.map(({ id, minutes, is_done }) => ({ id, minutes, is_done }));
      assert.deepEqual(outline(JSON.parse(kvorum("plan", "--json", "--db", database))), outline(await study("path")));
    });

    test("a lesson restores its answers, and reading it checks off its units on the path", async () => {
      await page.setViewportSize(DESKTOP);
      await go("reference.html");
      requests.length = 0;
      await go(LESSON);
      const questions = await page.locator(".question").all();
      for (const question of questions) {
        await answer(question);
        await question.locator(".verdict").waitFor();
      }
      await control("Count as correct").first().click();
      await shows(".verdict", "Counted as correct");
      const state = () =>
        page
          .locator(".question")
          .evaluateAll((all) =>
            all.map((question) => [
              question.querySelector(".verdict")?.textContent,
              question.querySelector(".verdict-box")?.textContent,
              [...question.querySelectorAll("fieldset .options input")].map((input) => input.checked),
            ]),
          );
      const answered = await state();
      await page.reload();
      await questions.at(-1).locator(".verdict").waitFor();
      assert.deepEqual(await state(), answered);
      assert.equal(await page.locator(".lesson-end.is-finished").count(), 0);
      assert.equal(loadsStudyModule(), false);

      await press("Mark as read");
      await page.getByRole("link", { name: "Back to the path" }).last().click();
      await press("3. Replication");
      const statuses = await page.locator(".path-lessons > li").nth(2).locator(".path-unit small").allTextContents();
      assert.match(statuses.join(";"), /^((Learned|Not learned yet);?){4}$/);
    });

    test("a laptop shows the whole path and the store without scrolling, whichever lesson is open", async () => {
      await page.setViewportSize(LAPTOP);
      await page.reload();
      await isOnScreen(page.locator(".answer-board svg").first());
      await press("Your store");
      await shows(".path-picture", "Hash map");
      const { learned, next } = await study("path");
      await shows(".path-learned", `${learned} of 30 units learned`);
      assert.doesNotMatch(await page.locator("main").innerText(), /%/, "the page has one figure, and no forecast");
      for (const toggle of await page.locator(".path-lesson > button").all()) {
        await toggle.click();
        assert.equal(await onward().getAttribute("href"), next.href);
        const overflows = await page
          .locator("html, .path-list")
          .evaluateAll((all) => all.map((it) => it.scrollHeight - it.clientHeight));
        assert.deepEqual(overflows, [0, 0], await toggle.innerText());
      }
      await isOnScreen(page.locator(".path-picture svg").first());
      await page.getByRole("tab", { name: "Carts" }).press("ArrowLeft");
      await page.getByRole("tabpanel", { name: "Cache" }).locator("svg").first().waitFor();
      await isAccessible();
    });

    test("Review starts at once, and Continue moves on even if every question is skipped", async () => {
      await page.setViewportSize(PHONE);
      // Questions that were last answered a month ago are due.
      const first = (await attempts()).find(({ kind }) => kind === "quiz");
      const bank = readFileSync(new URL("../../quizzes/bank/06-gossip.toml", import.meta.url), "utf8");
      const lines = [...bank.matchAll(/^id = "(.*)"/gm)].map(([, item], at) =>
        JSON.stringify({ attempt: { ...first, item, lesson: 6, at_ms: first.at_ms - 30 * DAY_MS + at } }),
      );
      await study("import", { text: lines.join("\n") });
      const path = await study("path");
      assert.equal(path.next.kind, "review");
      await go("index.html");
      await page.getByRole("link", { name: "Review what's due" }).click();
      await shows(".study-steps", new RegExp(`question 1 of ${path.due}$`));
      for (let number = 2; await card().count(); number += 1) {
        await press("Skip");
        await shows('.study-app[aria-busy="false"]', new RegExp(`question ${number} of|You got`));
      }
      const { next } = await study("path");
      assert.notEqual(next.kind, "review");
      assert.equal(await onward().getAttribute("href"), next.href);
      for (const name of ["Answer aloud", "Draw your store from memory"])
        await page.getByRole("link", { name }).waitFor();
      await isAccessible();
    });

    test("every question type can be answered with the keyboard alone, and fits a thumb", async () => {
      await page.setViewportSize(PHONE);
      await go(`review.html?mode=practice&lesson=3&count=300&seed=${SEED}`);
      const unseen = new Set(KINDS);
      const { keyboard } = page;
      for (let number = 1; unseen.size > 0; number += 1) {
        await atQuestion(number);
        const [kind, id] = await card().evaluate(({ dataset }) => [dataset.kind, dataset.id]);
        if (!unseen.delete(kind)) {
          await control("Skip").press("Enter");
          continue;
        }
        await isOnScreen(control("Check"));
        assert.ok((await control("Check").boundingBox()).y > PHONE.height * 0.8, `${kind}: Check is at the bottom`);
        for (const target of await card().locator("button, .options label").all())
          assert.ok((await target.boundingBox()).height >= TARGET_PX_MIN, `${kind}: ${await target.innerText()}`);

        const options = await card().locator(".options label > span").allTextContents();
        const reversed = options.map((_, at) => options.length - at);
        // An ordering starts with a slip, which the same key undoes.
        const predict = options.length > 0 ? [1, 2] : undefined;
        const keys = { single: [1, 2], predict, multiple: [1, 3], ordering: [1, 1, ...reversed] }[kind];
        const check = kind === "short" ? "Control+Enter" : "Enter";
        await keyboard.press(check);
        await shows(".refused", "first.");
        if (keys) await keyboard.type(`h${keys.join("")}`);
        else await keyboard.type(kind === "short" ? "<b>Hash</b> the key" : "7");
        if (keys) await shows(".hint", "Open the lesson");
        await keyboard.press(check);
        if (kind === "short") {
          await shows(".points", "Model answer");
          await isAccessible();
          await keyboard.type("12\n");
          await shows(".verdict", /\(2 of \d key points right\)/);
        }
        await shows(".where a", /./);
        await isOnScreen(control("Next question"));
        await isAccessible();

        const saved = (await attempts()).findLast(({ item }) => item === id);
        const parts = saved.answer.replaceAll("`", "");
        if (kind === "single") assert.equal(parts, options[1]);
        if (kind === "multiple") assert.deepEqual(parts.split(" | ").sort(), [options[0], options[2]].sort());
        if (kind === "ordering") assert.equal(parts, options.toReversed().join(" > "));
        assert.equal(saved.hints, keys ? 1 : 0);
        assert.equal(await card().locator(".verdict.is-right").count(), Number(saved.right));
        assert.equal(await card().locator(".misconception").count(), saved.misconceptions.length);
        await keyboard.press("Enter");
      }
    });

    test("a round survives a reload, and unreadable input can be corrected", async () => {
      await go(`review.html?mode=practice&lesson=2&count=40&seed=${SEED}`);
      let number = 1;
      for (await atQuestion(1); (await card().getAttribute("data-kind")) !== "numeric"; await atQuestion(number)) {
        await press("Skip");
        number += 1;
      }
      const count = (await attempts()).length;
      await card().locator(".typed input").fill("no idea");
      await press("Check");
      await shows(".refused", /type a number/i);
      expectRejection();
      await answer();
      await shows(".verdict", /./);
      const text = await card().innerText();
      await page.reload();
      await shows(".verdict", /./);
      assert.deepEqual([await card().innerText(), (await attempts()).length], [text, count + 1]);
    });

    test("an exam shows its feedback only at the end, and can be taken again", async () => {
      await go(`review.html?mode=exam&count=2&seed=${SEED}`);
      await atQuestion(1);
      await answer();
      await atQuestion(2);
      assert.equal(await page.locator(".verdict, .key, [name=hint]").count(), 0);
      await press("Skip");
      await shows("h2", /You got [01] of 2 questions right/);
      await page.locator(".review-results summary").first().click();
      await shows(".review-results .where", "Review this topic");
      assert.equal((await attempts()).at(-1).exam, true);
      await page.getByRole("link", { name: "Take an exam" }).click();
      await atQuestion(1);
      await page.getByRole("link", { name: "Leave this round" }).click();
      await shows(".path-learned", "of 30 units learned");
    });

    test("a wrong address says what is wrong", async () => {
      for (const [address, message] of [
        ["review.html?mode=constructor", "mode must be one of"],
        ["review.html?mode=practice&count=-1", "count must be a whole number"],
        ["speaking.html?mode=exam", "mode can only be interview"],
        ["speaking.html?lesson=12", "lesson must be a whole number from 1 to 11"],
      ]) {
        await go(address);
        await shows(".refused", message);
      }
    });

    test("a spoken answer is recorded, played back and scored, and the microphone is released", async () => {
      await go("speaking.html?lesson=3&count=2");
      await shows(".speaking-bar", "1 of 2");
      await control("Record").waitFor();
      await isAccessible();
      await page.evaluate(() => {
        const { mediaDevices } = navigator;
        const original = mediaDevices.getUserMedia.bind(mediaDevices);
        mediaDevices.getUserMedia = async (wanted) => {
          const stream = await original(wanted);
          Object.assign(window, { stream });
          return stream;
        };
      });
      requests.length = 0;
      await press("Record");
      await shows("[role=status]", "Recording");
      await shows("[role=timer]", /0:0[1-9]/);
      await press("I'm done");
      await page.locator("audio").evaluate((audio) => audio.play());
      await page.waitForFunction(() => (document.querySelector("audio")?.currentTime ?? 0) > 0);
      assert.equal(await page.evaluate("stream.active"), false);
      assert.deepEqual(
        requests.filter((request) => request.includes(" http") && !/^GET .*\/(fonts\/|favicon-)/.test(request)),
        [],
      );
      for (const point of await page.getByRole("checkbox").all()) await point.check();
      await isAccessible();
      await press("Next question");
      await shows(".speaking-bar", "2 of 2");
      const { kind, lesson, answer } = (await attempts()).at(-1);
      assert.deepEqual([kind, lesson, answer], ["mock", 3, "good"]);
    });

    test("speaking works when the microphone is denied, and says when the time is up", async () => {
      await page.evaluate(() => {
        navigator.mediaDevices.getUserMedia = () => Promise.reject(new DOMException("Denied", "NotAllowedError"));
      });
      await press("Record");
      await shows(".refused", "isn't allowed to use the microphone");
      await page.evaluate(() => {
        const later = performance.now() + 60_000;
        performance.now = () => later;
      });
      await shows("[role=status]", "Time to wrap up.");
      await page.keyboard.press("Enter");
      await shows(".card-points", "Which of these did you say?");
      assert.equal(await page.locator("audio").count(), 0);
      await press("Finish");
      await shows("h2", "You said 1 of 2 answers in full");
      assert.equal(await onward().getAttribute("href"), (await study("path")).next.href);
    });

    test("the history, the weak topics and the store summary are one click from home", async () => {
      for (const name of ["Store summary", "Weak topics", "History"]) {
        await go("index.html");
        await page.getByRole("link", { name }).click();
        await page.locator('[data-app="progress"][aria-busy="false"]').waitFor();
        await isOnScreen(page.getByRole("heading", { name }));
      }
      const { history, weak } = await study("progress");
      await page
        .locator(`.progress-chart [title$="${history.at(-1).right} of ${history.at(-1).answers} correct"]`)
        .waitFor();
      assert.ok(weak.length > 0);
      assert.equal(await page.locator(".progress-weak a").first().getAttribute("href"), weak[0].href);
      assert.ok((await page.locator(".content").evaluate((content) => content.scrollWidth)) <= PHONE.width);
      await isAccessible();
    });

    test("home reminds of an export, and Settings exports and imports the command's format", async () => {
      // An answer that has waited for days makes an export due.
      const first = (await attempts()).find(({ kind }) => kind === "quiz");
      const old = JSON.stringify({ attempt: { ...first, at_ms: first.at_ms - 5 * DAY_MS } });
      await page.evaluate((text) => window.kvorum.modules["core/call.js"].call("study/import", { text }), old);
      await go("index.html");
      const figure = await page.locator(".path h1").textContent();
      assert.equal(await page.locator(".study-notice").count(), Number(isStatic), "the export reminder");

      await page.getByRole("link", { name: "Settings" }).click();
      await control("Reset").waitFor();
      await isAccessible();
      const [download] = await Promise.all([page.waitForEvent("download"), press("Export progress")]);
      await shows("[role=status]", "Your progress was exported.");
      assert.equal(
        await page.evaluate(async () => (await window.kvorum.modules["core/ledger.js"].ledger.reminder()).is_due),
        false,
      );
      const database = ["--db", join(folder, `imported-${isStatic}.sqlite`)];
      kvorum("progress", "import", await download.path(), ...database);
      assert.ok(kvorum("progress", ...database).includes(figure), figure);

      const saved = await attempts();
      const added = JSON.stringify({ attempt: { ...first, at_ms: first.at_ms - DAY_MS } });
      const text = `${readFileSync(await download.path(), "utf8")}${added}\n<b>not JSON</b>\n`;
      const [chooser] = await Promise.all([page.waitForEvent("filechooser"), press("Import progress")]);
      await chooser.setFiles({ name: "<i>.jsonl", mimeType: "text/plain", buffer: Buffer.from(text) });
      await shows(".refused", "Nothing was imported, because <i>.jsonl has 1 unreadable line.");
      assert.equal((await attempts()).length, saved.length);
      await press("Import the other lines");
      await shows("[role=status]", "Imported 1 answer.");
      assert.equal((await attempts()).length, saved.length + 1);
    });

    if (isStatic)
      test("Settings warns when the browser blocks storage", async () => {
        await page.addInitScript(() => {
          indexedDB.open = () => {
            throw new DOMException("Blocked", "SecurityError");
          };
        });
        await page.reload();
        await shows(".study-app p", "This browser isn't saving your progress.");
      });
  });

test("the day after the interview asks about another one, and the path stays open", async (context) => {
  const NOON = new Date("2031-03-03T12:00:00Z").getTime();
  const settings = { viewport: PHONE, serviceWorkers: "block", timezoneId: "UTC" };
  const { page, wrong, close } = await open(`${site.home}reference.html`, settings);
  context.after(close);
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  const openDay = async (day) => {
    await page.clock.setSystemTime(NOON + day * DAY_MS);
    await page.goto(`${site.home}index.html?path`);
  };
  await openDay(0);
  await press("Set your interview date");
  await press("Tomorrow");
  await press("Save");
  await press("Done");
  await page.getByRole("button", { name: "Interview tomorrow" }).waitFor();
  await openDay(1);
  await page.getByRole("button", { name: "Interview today" }).waitFor();
  await openDay(2);
  const question = page.getByRole("heading", { name: "How did your interview go?" });
  await question.waitFor();
  assert.deepEqual([await page.getByRole("link", { name: "Continue" }).count(), await violations(page)], [1, []]);
  await press("Plan for another interview");
  await press("Cancel");
  await press("Keep studying without a date");
  await question.waitFor({ state: "detached" });
  assert.deepEqual(wrong, []);
});
