// Reads a lesson as a learner does, and counts what the host sends. The byte budget's test and measure.js share it.
import { pagesOf } from "./programs.js";

/** @param {string} site */
export const lessonsOf = (site) =>
  pagesOf(site).filter((name) => /^\d\d-(?!cheatsheet|dive-|code\.|sources\.)/.test(name));

/**
 * Visits a lesson in a new browser profile. It scrolls through the text, answers a prediction and a question, starts every
 * lab, votes in both polls and marks the lesson as read. Returns the bytes that the host sent for each file.
 * @param {import("playwright-core").Browser} browser
 * @param {Awaited<ReturnType<typeof import("./programs.js").host>>} server @param {string} name
 */
export const readLesson = async (browser, server, name) => {
  server.sent.clear();
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, reducedMotion: "reduce" });
  try {
    const page = await context.newPage();
    page.setDefaultTimeout(60_000);
    // The page's clock runs ahead at the end, which starts any download that waits for a timer.
    await page.clock.install();
    await page.goto(server.home + name);

    const first = page.locator(".lab[data-ask]").first();
    await first.locator(".lab-choice").first().click();
    await first.getByText("Saved in this browser").waitFor();
    await page.locator(".lab-run").evaluateAll((folds) => folds.map((fold) => fold.setAttribute("open", "")));
    for (const lab of await page.locator(".lab").all())
      await lab.locator(".note", { hasText: "trace" }).waitFor({ state: "attached" });

    const kinds = ["single", "multiple", "numeric"].map((kind) => `[data-kind="${kind}"]`);
    const question = page.locator(`.question:is(${kinds.join(", ")})`).first();
    const input = question.locator("input").first();
    await ((await question.getAttribute("data-kind")) === "numeric" ? input.fill("1") : input.check());
    await question.locator("[type=submit]").click();
    await question.locator(".verdict").waitFor();

    await page.locator(".lesson-end button").last().click();
    await page.locator(".lesson-end.is-finished").waitFor();
    for (const poll of await page.locator(".poll[data-vote]").all()) {
      await poll.locator("summary").first().click();
      await poll.getByText("Saved in this browser").waitFor();
    }

    // One long jump would time out a call that the engine is still answering, and the page would then load a new engine.
    // Each step is shorter than that timeout, and `preload` waits for the calls that are already queued.
    for (let step = 0; step < 12; step += 1) {
      await page.evaluate(() => window.kvorum.modules["core/static/wasm.js"].modules.engine.preload().then(Boolean));
      await page.clock.fastForward(5_000);
    }
    await page.evaluate(async () => {
      await Promise.all([document.fonts.ready, window.kvorum.modules["core/progress.js"].progress.finishedLessons()]);
      if (await navigator.serviceWorker.getRegistration()) await navigator.serviceWorker.ready;
    });
    return new Map(server.sent);
  } finally {
    await context.close();
  }
};

/** @param {Map<string, number>} sent */
export const totalBytes = (sent) => [...sent.values()].reduce((sum, bytes) => sum + bytes, 0);

/** Answers the first question of a kind, and returns how often that answer was saved. */
export const answerFirst = (page, kind) =>
  page.evaluate(async (kind) => {
    const { call } = window.kvorum.modules["core/call.js"];
    const { ledger } = window.kvorum.modules["core/ledger.js"];
    for (const asked = []; ; ) {
      const { question } = await call("study/next", { lesson: 3, seed: 1, asked });
      asked.push({ id: question.id, right: null });
      if (question.kind !== kind) continue;
      await call("study/answer", { id: question.id, seed: question.seed, answer: "1" });
      return (await ledger.read()).filter(({ item }) => item === question.id).length;
    }
  }, kind);
