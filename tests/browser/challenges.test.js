// The challenges under `kvorum learn` and as a static site: the main ones in their units, and the system ones on their page.
// The tests of one mode follow one learner, so each builds on the progress of those before it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, afterEach, before, describe, test } from "node:test";
import {
  answerChallenge,
  closeSettings,
  control,
  hasPart,
  openSettings,
  press,
  reachChallenge,
  solveChallenge,
  source,
} from "./boards.js";
import { host, showProvisionalResults, staticSite } from "./programs.js";
import { findFaults } from "./scenes.js";
import { folder, open, violations } from "./served.js";
import { deployments, everyKind } from "./sweeps.js";

const HEADING_RULES = ["heading-order", "aria-allowed-role"];
const COMMON = { stepped: true, serviceWorkers: "block" };
const PHONE = { ...COMMON, viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true };
const LAPTOP = { ...COMMON, viewport: { width: 1366, height: 650 } };

const course = readFileSync(new URL("../../lessons/challenges/data/store-course.toml", import.meta.url), "utf8");
const CHALLENGES = [...course.matchAll(/^\[challenges\.([\w-]+)\]\n([\s\S]*?)\n\n/gm)].map(([, id, entry]) => ({
  id,
  entry,
}));

/** Asserts that the reader can see the middle of an element, or of each line of an inline one, without scrolling. */
const isInView = async (locator) => {
  const isOnTop = await locator.first().evaluate((it) => {
    const areas = [...it.getClientRects()].filter(({ width }) => width > 0);
    const isOwn = ({ x, y, width, height }) => it.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    return areas.length > 0 && areas.every(isOwn);
  });
  assert.ok(isOnTop, `${locator} is hidden`);
};

for (const isStatic of deployments("served"))
  describe(isStatic ? "the static site" : "kvorum learn", () => {
    let page, wrong, close, site;

    const start = async (address, device) => {
      await close?.();
      ({ page, wrong, close } = await open(`${site?.home ?? ""}${address}`, device));
    };
    before(async () => {
      site = isStatic ? await host(staticSite(folder)) : undefined;
      await start("challenges.html?challenge=power-failure", PHONE);
    });
    after(async () => {
      await close?.();
      site?.close();
    });
    afterEach(() => assert.deepEqual(wrong.splice(0), []));

    const go = (name) => page.goto(new URL(name, page.url()).href);
    const reaches = (state) => reachChallenge(page, state);
    /** Opens a main challenge by its released address, which always loads a new page. */
    const openStep = async (id, state = "failed") => {
      await go(`challenges.html?challenge=${id}`);
      await reaches(state);
    };
    const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
    const scene = () => page.locator(".is-chosen .scene");
    const caption = () => page.locator(".is-chosen .scene-caption");
    const draws = (hasText) => shows(".is-chosen .scene", hasText);
    const plays = (outcome) => page.locator(`.scene-side.is-chosen[aria-label$="which ${outcome}"]`).waitFor();
    /** The map is behind the run. */
    const maps = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor({ state: "attached" });
    const goals = (status) => page.locator(`.challenge-goals [data-status="${status}"] b`).allTextContents();
    const screen = () => page.locator(".store-challenge").innerText();
    const field = () => control(page, "textbox", "Your answer");
    const main = () => page.locator(".store-challenge [data-main]");
    const hasFocus = (locator) => locator.evaluate((it) => it === document.activeElement);
    const statuses = async () =>
      (await page.evaluate(() => window.kvorum.modules["core/call.js"].call("study/challenge-list", {}))).statuses;
    const choose = async (id, name, value) => {
      await openSettings(page, id);
      await page.locator(`[data-setting="${name}"]`).selectOption(value);
      await reaches("edited");
    };

    test("a main challenge's address leads to its step, where the failure plays beside the question", async () => {
      await reaches("failed");
      assert.match(page.url(), /01-single-node\.html#challenge-power-failure$/);
      await draws("erased by the crash");
      await plays("fails");
      for (const part of [".challenge-story", ".scene > svg", ".scene-caption", ".challenge-ask h2"])
        await isInView(page.locator(part));
      for (const part of [field(), main()]) await isInView(part);
      await shows(".challenge-ask", "What would you add?");
      assert.equal(await main().innerText(), "Show the options");
      assert.ok(!(await hasFocus(field())), "a phone's keyboard would cover the failure");
      assert.doesNotMatch(await screen(), /write-ahead/i);
      assert.deepEqual(await violations(page, HEADING_RULES), []);
      assert.equal((await statuses())["power-failure"], "new");
    });

    test("other words than names only bring up the options, and a wrong fix runs at once and fails", async () => {
      await openStep("power-failure");
      await answerChallenge(page, "<img src=x>");
      assert.equal(await page.locator(".store-challenge img").count(), 0);
      await shows(".challenge-said", "<img src=x>");
      await answerChallenge(page, "append to a log first");
      assert.equal(await page.locator(".challenge-choices button").count(), 5);
      for (const part of [page.locator(".challenge-said"), page.locator(".challenge-choices"), main()])
        await isInView(part);
      assert.deepEqual(await violations(page, HEADING_RULES), []);
      assert.equal((await statuses())["power-failure"], "new");
      await answerChallenge(page, "replication");
      await shows(".challenge-ask", "It still fails");
      assert.equal((await goals("fails")).length, 1);
      assert.equal((await statuses())["power-failure"], "begun");
    });

    test("hints come one at a time, and the work survives a reload", async () => {
      await press(page, "Hint");
      await reaches("failed");
      for (const part of [page.locator(".challenge-hint"), scene(), field()]) await isInView(part);
      assert.doesNotMatch(await screen(), /Hint 2/);
      await page.reload();
      await reaches("failed");
      await hasPart(page, "Replication");
      assert.match(await screen(), /your try from last time[\s\S]*Hint 1[\s\S]*Your next answer replaces this/);
      await field().fill("half an ans");
      await page.reload();
      await reaches("failed");
      assert.equal(await field().inputValue(), "half an ans");
      await field().fill("");
    });

    test("a provisional pass isn't recorded", async () => {
      const verdict = await page.evaluate(async (id) => {
        const { start } = await window.kvorum.modules["core/call.js"].call("study/challenge-open", { id });
        const { text } = await window.kvorum.modules["core/call.js"].call("study/challenge-answer", {
          id,
          round: 0,
          text: start,
          words: "WAL",
        });
        return window.kvorum.modules["core/call.js"].call("study/challenge-check", {
          id,
          round: 0,
          text,
          provisional: true,
        });
      }, "power-failure");
      assert.ok(verdict.provisional && verdict.goals.every(({ status }) => status === "holds"));
      assert.equal((await statuses())["power-failure"], "begun");
    });

    test("an answer replaces a failed try, and a pass shows every change, the run and the sentence to say", async () => {
      await showProvisionalResults(page);
      await solveChallenge(page, "checksums and a WAL");
      assert.match(await page.locator(".challenge-change").innerText(), /^(?=.*Checksums)(?=.*Write-ahead log)/);
      assert.doesNotMatch(await screen(), /Replication/);
      await plays("passes");
      // The end of the search replaces the text above the picture.
      await shows(".challenge-notes", "and found none");
      for (const part of [page.locator(".store-challenge blockquote"), scene(), main()]) await isInView(part);
      const [text, dock] = await Promise.all(
        [caption(), page.locator(".challenge-dock")].map((it) => it.boundingBox()),
      );
      assert.ok(text.y + text.height <= dock.y, "the dock covers the passing run's caption");
      assert.equal(await main().innerText(), "Continue");
      assert.equal((await statuses())["power-failure"], "passed");
      assert.deepEqual(await violations(page, HEADING_RULES), []);
    });

    test("the next challenge opens on the course's store, and checks the earlier requirement again", async () => {
      await openStep("double-charge");
      await hasPart(page, "Write-ahead log");
      assert.equal(await page.locator('[data-part="checksums"]').count(), 0);
      await shows(".challenge-fold summary", "1 of 2 requirements met");
      assert.ok(await page.locator('.challenge-goals [data-status="holds"]').isHidden());
      await press(page, "Store");
      await press(page, "Write-ahead log");
      await press(page, "Remove");
      await reaches("edited");
      await shows(".os-picture", "Nothing is written to disk");
      assert.equal(await main().innerText(), "Run my store");
      await answerChallenge(page, "remove the write-ahead log, and add idempotency keys");
      await reaches("failed");
      assert.match(`${await goals("fails")}`, /^[^,]*power failure Now fails$/);
      await shows(".challenge-ask", "An earlier requirement now fails");
    });

    test("the main button alone leads through the lesson's steps to the model answer, which passes", async () => {
      await main().tap();
      await shows(".challenge-ask", "Which is closest");
      await main().tap();
      while (!(await page.locator(".store-challenge").count()))
        await page.locator(".step-buttons .kv-button:last-child").tap();
      await reaches("failed");
      await main().tap();
      await shows("[data-main]", "Show the model answer");
      await main().tap();
      await reaches("passed");
      await shows(".challenge-change", "The model answer is");
      await hasPart(page, "Write-ahead log");
      assert.equal((await statuses())["double-charge"], "passed");
      await main().tap();
      await page.locator(".store-challenge").waitFor({ state: "detached" });
    });

    test("a passed challenge reopens with its solution and makes no copy of it, but a review starts over", async () => {
      await openStep("power-failure", "passed");
      await hasPart(page, "Checksums");
      await press(page, "Before");
      await plays("fails");
      await openStep("power-failure&review=1");
      assert.equal(await page.locator('[data-part="checksums"]').count(), 0);
      assert.deepEqual(
        await page.evaluate(async () => (await window.kvorum.import("core/work/main.js")).drawings.list()),
        [],
      );
    });

    test("one machine fills up, and hash mod N is drawn as a table", async () => {
      await openStep("full-disk");
      await draws(/\d+ of 24 requests fail.*full/);
      await solveChallenge(page, "hash mod N");
      await draws("hash(key) mod 6");
      await maps(".os-ring", /hash mod 6.*0 → n1.*5 → n6/);
    });

    test("an answer with more parts passes, but it solves no later challenge", async () => {
      await openStep("node-joins");
      await solveChallenge(page, "consistent hashing with virtual nodes");
      await shows(".challenge-lead", "The course continues with only Hash ring");
      await openStep("uneven-ring");
      await draws("has this one arc");
      await main().tap();
      await press(page, "Something else");
      await shows(".challenge-ask", "Which part");
      await field().fill("vno");
      await press(page, /^Virtual nodes/);
      await reaches("passed");
    });

    test("two tries that belong together pass, and the learner can open that store on the whiteboard", async () => {
      await openStep("lost-write");
      await answerChallenge(page, "W = 2");
      await shows(".challenge-ask", "Your next answer replaces this");
      await solveChallenge(page, "sloppy quorums");
      await shows(".challenge-lead", "works together with your earlier try");
      await control(page, "link", "Open this store on the whiteboard").click();
      await page.waitForURL(/whiteboard\.html/);
      await page.locator('.whiteboard[aria-busy="false"]').waitFor();
      assert.match(await source(page), /sloppy quorums/);
    });

    test("there is no fork to choose, and a branch says what it gives up", async () => {
      await openStep("accept-writes");
      await solveChallenge(page, "W = 1");
      // Until the searches end, this says "met so far".
      await page.getByText("8 of 8 requirements met, and").tap();
      assert.equal((await goals("holds")).length, 8);
      assert.match(await screen(), /Given up\s+A read sees/);
    });

    test("each of the three stores is the course's, as far as the learner has passed", async () => {
      const draw = (store) =>
        page.evaluate(async (store) => {
          const parent = document.createElement("div");
          await (await window.kvorum.import("challenge/main.js")).mountLearnerStore(parent, { store });
          return parent.textContent;
        }, store);
      assert.match(await draw("carts"), /^(?!.*Checksums).*Hinted handoff/);
      for (const store of ["orders", "cache"]) assert.match(await draw(store), /^(?!.*Hinted handoff).*Virtual nodes/);
      await assert.rejects(draw("cart"), /no store 'cart'/);
    });

    test("a phone's picture has no covered or tiny text, and its caption is in view below a long story", async () => {
      for (const id of ["stale-read", "dead-node", "extra-hop", "deleted-key"]) {
        await openStep(`${id}&review=1`);
        assert.deepEqual(await scene().evaluate(findFaults), [], id);
        await isInView(caption().locator("b"));
        await isInView(page.locator(".challenge-goals b"));
      }
    });

    test("on a phone, a failure's picture and caption are in view at every step", async () => {
      assert.equal(CHALLENGES.length, 26);
      // What leaves the picture least room is a long story, and more than one requirement.
      const kindsOf = ({ entry }) => [
        `${entry.match(/^story = .*/m)[0].length > 200}, ${entry.match(/^goals = .*/m)[0].includes(",")}`,
      ];
      const hidden = [];
      for (const { id } of everyKind(CHALLENGES, kindsOf)) {
        await openStep(`${id}&review=1`);
        const steps = await page.locator(".store-challenge").evaluate((root) => {
          const position = root.querySelector(".scene-controls input");
          root.scrollTo(0, 0);
          return Array.from({ length: Number(position.max) + 1 }, (_, step) => step).filter((step) => {
            Object.assign(position, { value: step }).dispatchEvent(new Event("input"));
            const [lines, picture] = [new Range(), root.querySelector(".is-chosen > .scene")];
            lines.selectNodeContents(root.querySelector(".is-chosen > .scene-caption"));
            const cover = root.querySelector(".challenge-below:not([hidden])") ?? root.querySelector(".challenge-dock");
            const [text, above, below, all] = [lines, picture, cover, root].map((it) => it.getBoundingClientRect());
            return text.height === 0 || text.bottom > below.top || above.top < all.top;
          });
        });
        hidden.push(...steps.map((it) => `${id}, step ${it + 1}`));
      }
      assert.deepEqual(hidden, []);
    });

    test("a store can't run while a question about the answer is open", async () => {
      await openStep("deleted-key&review=1");
      await answerChallenge(page, "tombstones");
      assert.doesNotMatch(await page.locator(".challenge-buttons").innerText(), /Run/);
      await press(page, /Until a majority/);
      await shows(".challenge-ask", "still came back");
      assert.doesNotMatch(await page.locator(".challenge-buttons").innerText(), /Run/);
      await press(page, /Until every replica has seen it/);
      await reaches("passed");
      assert.doesNotMatch(await screen(), /How long must/);
    });

    test("a system challenge offers only its own settings, and a review has other numbers", async () => {
      await go("challenges.html?challenge=retry-storm");
      await press(page, "Run the design");
      await reaches("failed");
      await isInView(control(page, "button", "Watch it fail"));
      await choose("users", "budget", "10%");
      const offered = await page.$$eval("[data-setting]", (all) => all.map((it) => it.dataset.setting).sort());
      assert.deepEqual(offered, ["backoff", "budget", "jitter", "retries"]);
      await press(page, "Run my design");
      await reaches("passed");
      await isInView(page.locator(".challenge-body blockquote"));
      assert.deepEqual(await violations(page, HEADING_RULES), []);
      await go("challenges.html?challenge=retry-storm&review=1");
      await shows(".challenge-story", "25,000");
      assert.doesNotMatch(await source(page), /budget/);
      for (const name of ["Run the design", "Hint", "Hint", "Hint", "Show a solution", "Run the solution"])
        await press(page, name);
      await reaches("passed");
    });

    test("hardware with a fixed disk drops the chosen disk size", async () => {
      await go("challenges.html?challenge=half-the-bill");
      await openSettings(page, "db");
      await page.locator('[data-setting="disk"]').selectOption("4TB");
      await page.locator('[data-setting="hardware"]').selectOption("nvme");
      await closeSettings(page);
      await page.locator('.whiteboard[aria-busy="false"]').waitFor();
      assert.match(await source(page), /nvme/);
      assert.doesNotMatch(await source(page), /4TB/);
    });

    test("the whiteboard lists the system challenges, and the other old addresses lead on", async () => {
      await go("challenges.html#system-challenges");
      await page.waitForURL("**/whiteboard.html#system-challenges");
      assert.equal(await page.locator(".challenge-list a").count(), 16);
      await shows('[data-challenge="retry-storm"]', "Passed");
      for (const [address, target] of Object.entries({
        "": "index.html",
        "?stores=1": "index.html",
        "#3-replication": "index.html",
        "#how-a-design-is-judged": "guide.html#how-a-challenge-is-judged",
        "?challenge=clock-skew": "07-conflicts.html#challenge-two-devices",
      })) {
        await go(`challenges.html${address}`);
        await page.waitForURL((url) => `${url.pathname}${url.hash}`.endsWith(`/${target}`));
      }
      await go("challenges.html?challenge=celebrty");
      await page.getByText("did you mean 'celebrity'?").waitFor();
      // A rejected request is an HTTP error under `kvorum learn`, which the browser logs.
      assert.equal(wrong.splice(0).length, isStatic ? 0 : 1);
    });

    test("on a laptop, a challenge works by keyboard, and Kvorum's question has numbered choices", async () => {
      await start("09-expiry.html#challenge-diskless-cache", LAPTOP);
      await reaches("failed");
      const [story, picture] = await Promise.all(
        [".challenge-story", ".store-challenge .scene"].map((it) => page.locator(it).boundingBox()),
      );
      assert.ok(story.x + story.width <= picture.x, "the story is beside the picture");
      assert.ok(await hasFocus(field()));
      await page.keyboard.press("Tab");
      assert.ok(await hasFocus(main()));
      await page.keyboard.press("Shift+Tab");

      await page.keyboard.insertText("The answer is long, and all of it has to be visible. ".repeat(4));
      assert.ok(await field().evaluate((it) => it.scrollHeight <= it.clientHeight));
      await page.keyboard.press("ControlOrMeta+A");
      await page.keyboard.type("xyzzy\n");
      await reaches("failed");
      const choices = await control(page, "list", "Choices").getByRole("button").allTextContents();
      assert.deepEqual(await violations(page, HEADING_RULES), []);
      const [number] = choices.find((it) => /keep the replicas/.test(it)).split(" ");
      await page.keyboard.type(number);
      await reaches("passed");
      await shows(".is-below", "xyzzy");
      assert.ok(await hasFocus(main()));
      await page.keyboard.press("Enter");
      await page.waitForURL(/#challenge-fast-cache$/);
    });

    test("a wrong pick plays with its reason, and the options return", async () => {
      await openStep("hinted-handoff&review=1");
      await main().click();
      await press(page, /when its key is read/);
      await shows(".challenge-reply", "only the keys that somebody reads");
      await reaches("failed");
      await hasPart(page, "Read repair");
      await press(page, /hold its writes/);
      await reaches("passed");
      assert.doesNotMatch(await page.locator(".challenge-change").innerText(), /Read repair/);
    });

    test("W and R start unselected, and the store runs only after both are picked", async () => {
      await openStep("stale-read");
      await main().click();
      await control(page, "button", "R = 2").waitFor();
      assert.equal(await page.locator('.os-choice-row [aria-pressed="true"]').count(), 0);
      await press(page, "W = 3");
      assert.equal((await statuses())["stale-read"], "new");
      await press(page, "R = 2");
      await hasPart(page, "W=3, R=2");
      await solveChallenge(page, "R = W = 2");
      await shows(".challenge-change", "W = 2 and R = 2");
      await draws(/in both.*/);
      assert.match(await page.locator(".scene-side").first().textContent(), /no overlap/);
    });

    test("a write after the hint window leaves no hint, in the caption or in the picture", async () => {
      await openStep("long-outage");
      while (!(await caption().innerText()).includes("A client writes cart = eggs")) await press(page, "Previous step");
      assert.match(
        await caption().innerText(),
        /keeps no hint for A, because that outage has outlasted the hint window/,
      );
      assert.doesNotMatch(await scene().textContent(), /for A|hint expired/);
    });

    test("a counterexample from the search shows the design's own quorum sizes", async () => {
      await openStep("stale-read&review=1");
      await answerChallenge(page, "N = 5, W = 2 and R = 2");
      await plays("fails");
      assert.match(await page.locator('[data-part="quorums"]').textContent(), /W=2, R=2/);
    });

    test("a node whose disk died says when it has its keys back", async () => {
      await openStep("dead-disk");
      await draws("the only copy is lost");
      await solveChallenge(page, "replication");
      await draws(/new disk.*milk \(copy\)/);
    });

    test("the picture marks a failure, and then the work of the part that prevents it", async () => {
      await openStep("cold-reads");
      await draws(/\d\d files read from disk/);
      assert.ok((await page.locator(".scene-file.is-work").count()) > 1);
      await solveChallenge(page, "Bloom filters");
      await draws(/0 files read from disk, \d+ ruled out/);
      await openStep("old-sessions");
      await draws("valid forever");
      await solveChallenge(page, "TTLs");
      await draws(/valid for its TTL.*expired/);
      assert.equal(await scene().locator(".scene-chip.is-old").count(), 0);
    });

    test("Teach me shows the hints where no step explains the challenge", async () => {
      await openStep("fast-cache");
      await press(page, "Teach me");
      await shows(".challenge-hint", "Hint 2 of 3");
      await reaches("failed");
      await control(page, "button", "Model answer").waitFor();
    });
  });
