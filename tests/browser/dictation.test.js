// Dictation on the interview page, with a fake SpeechRecognition.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { open, violations } from "./served.js";

const PHONE = { viewport: { width: 360, height: 780 } };

/** Runs in the page. `availability` is the state of on-device recognition, or "prefixed" or "missing" for the API. */
const installFake = (availability) => {
  const started = [];
  class Fake {
    isOn = false;
    results = [];
    onresult = (_) => {};
    onend = () => {};
    start() {
      this.isOn = true;
      started.push(this);
    }
    stop() {
      this.isOn = false;
      setTimeout(() => this.onend());
    }
    abort() {
      this.stop();
    }
    hear(transcript, isFinal, confidence) {
      this.results = [...this.results.filter((result) => result.isFinal), { 0: { transcript, confidence }, isFinal }];
      this.onresult({ results: this.results });
    }
  }
  const install = async () => {
    availability = "available";
    return true;
  };
  const hasPrefix = availability === "prefixed";
  const isStandard = !hasPrefix && availability !== "missing";
  Object.assign(window, {
    started,
    SpeechRecognition: isStandard ? Object.assign(Fake, { available: async () => availability, install }) : undefined,
    webkitSpeechRecognition: hasPrefix ? Fake : undefined,
  });
};

const onInterview = (name, availability, colorScheme, body) =>
  test(name, async () => {
    const { page, wrong, close } = await open("interview.html", { ...PHONE, colorScheme });
    await page.getByRole("button", { name: "Start", exact: true }).waitFor();
    await page.evaluate(installFake, availability);
    await page.evaluate("kvorum.modules['pages/interview/main.js'].begin({ scenario: 'kv', phase: 'api' })");
    const idle = () => page.locator('[data-app="interview"][data-busy="false"]').waitFor();
    await body({
      page,
      field: page.getByRole("textbox", { name: "Your answer" }),
      press: (label) => page.getByRole("button", { name: label, exact: true }).click().then(idle),
      sees: (text) => page.getByText(text).waitFor(),
      hear: (text, isFinal) => page.evaluate(`started.at(-1).hear(${JSON.stringify(text)}, ${isFinal})`),
      recognizers: () => page.evaluate("started.map((one) => [!!one.processLocally, one.isOn])"),
      async check(screen) {
        assert.deepEqual(await violations(page), []);
        assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
        const path = process.env.SCREENS && join(process.env.SCREENS, `dictation-${screen}-${colorScheme}.png`);
        if (path) await page.screenshot({ path });
      },
    });
    assert.deepEqual(wrong, []);
    await close();
  });

for (const scheme of ["light", "dark"])
  onInterview(
    `${scheme}: words are recognized on the device, and can be corrected`,
    "downloadable",
    scheme,
    async (it) => {
      await it.field.fill("Typed first.");
      await it.press("Dictate");
      await it.sees("your audio may leave this device");
      await it.check("choice");
      await it.press("Download speech pack");
      await it.sees("The speech pack is ready");
      assert.deepEqual(await it.recognizers(), []);
      await it.press("Dictate");
      await it.sees("Your audio stays on this device");
      await it.hear("I use", false);
      await it.hear("I use a core room", true);
      assert.equal(await it.field.inputValue(), "Typed first. I use a core room");
      await it.field.fill("I use a quorum");
      await it.hear(" of <b>two</b>", false);
      await it.check("listening");

      await it.press("Answer");
      await it.sees("Check the text, and then send it");
      assert.equal(await it.page.locator(".talk .you").count(), 0);
      assert.deepEqual(await it.recognizers(), [[true, false]]);
      await it.hear("too late", true);
      await it.press("Answer");
      assert.equal(await it.page.locator(".talk .you p").innerText(), "I use a quorum of <b>two</b>");
    },
  );

for (const availability of ["unavailable", "prefixed"])
  onInterview(`${availability}: audio leaves the device only after consent`, availability, "light", async (it) => {
    await it.press("Dictate");
    await it.sees("your audio may leave this device");
    await it.press("Cancel");
    await it.press("Dictate");
    assert.deepEqual(await it.recognizers(), []);
    await it.press("Agree and dictate");
    await it.hear("get and put", false);
    await it.press("Stop dictating");
    await it.sees("Dictation has stopped");
    assert.equal(await it.field.inputValue(), "get and put");
    await it.press("Dictate");
    await it.sees("Listening. Your audio may leave this device");
    await it.press("Pause");
    assert.deepEqual(await it.recognizers(), [
      [false, false],
      [false, false],
    ]);
    await it.page.reload();
    await it.press("Resume");
    assert.equal(await it.field.inputValue(), "get and put");
  });

onInterview("a failure on the device doesn't fall back to a service", "available", "light", async (it) => {
  await it.press("Dictate");
  await it.sees("Listening");
  await it.page.evaluate("started[0].onerror({ error: 'not-allowed' })");
  await it.sees("isn't allowed to use the microphone");
  assert.deepEqual(await it.recognizers(), [[true, false]]);
});

onInterview("cumulative results add each word once", "available", "light", async (it) => {
  await it.press("Dictate");
  await it.sees("Listening");
  const results = [
    ["how", 0],
    ["How long", 0],
    ["how long is it", 0.9],
    ["very", 0.9],
    ["very long", 0.9],
  ];
  for (const [text, confidence] of results) await it.page.evaluate(`started[0].hear("${text}", true, ${confidence})`);
  assert.equal(await it.field.inputValue(), "how long is it very very long");
});

onInterview("typing works without speech recognition", "missing", "light", async (it) => {
  assert.equal(await it.page.getByRole("button", { name: "Dictate" }).count(), 0);
  await it.field.fill("Get and put.");
  await it.press("Answer");
  assert.equal(await it.page.locator(".talk .you p").innerText(), "Get and put.");
});
