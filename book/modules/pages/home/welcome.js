// What a new visitor sees: a guided tour in which they break a cluster and predict what it does. It saves no answers.
import { button, div, element, prose, refused } from "../../core/elements.js";
import { CONCLUSION, SETUP, STEPS } from "./tour.js";
import { createTourCluster } from "./tour-cluster.js";

const FIRST_UNIT = "01-single-node.html#unit-requirements";

/** @param {string} text @param {() => unknown} onclick @param {boolean} [isPrimary] */
const action = (text, onclick, isPrimary) =>
  button(text, onclick, { className: `kv-button${isPrimary ? "" : " plain"}` });

/** Returns the script up to the question of a step. @param {number} index */
const scriptBefore = (index) => [
  ...SETUP,
  ...STEPS.slice(0, index).flatMap(({ before, asked }) => [...before, asked]),
  ...STEPS[index].before,
];

/** @param {HTMLElement} root @param {() => void} onLeave Called when the visitor goes on to the first unit. */
export function showWelcome(root, onLeave) {
  const panel = /** @type {HTMLElement} */ (root.querySelector(".tour-text"));
  const run = createTourCluster(/** @type {Element} */ (root.querySelector(".tour-cluster")));
  /** @param {string} [className] */
  const firstUnit = (className = "") => element("a", { href: FIRST_UNIT, className, onclick: onLeave }, "Start unit 1");
  /** @param {string} [className] */
  const wholePath = (className = "") => element("a", { href: "index.html?path", className }, "See the path");
  const overview = () => element("a", { href: "five-minutes.html" }, "Watch the design in five minutes");

  /** @param {number} done The number of questions answered. @param {string} title @param {string} text @param {HTMLElement[]} buttons */
  const show = (done, title, text, buttons) => {
    const heading = element("p", { className: "tour-title", tabIndex: -1 }, title);
    const dots = STEPS.map((_, at) => element("i", { className: at < done ? "is-done" : "" }));
    const ariaLabel = `${done} of ${STEPS.length} questions answered`;
    panel.replaceChildren(
      heading,
      element("p", {}, ...prose(text)),
      div("tour-buttons", ...buttons),
      element("div", { className: "tour-dots", role: "img", ariaLabel }, ...dots),
    );
    heading.focus({ preventScroll: true });
    return heading;
  };

  /** Returns a click handler that ignores clicks while the engine works, and shows its error. @param {() => Promise<void>} work */
  const whileBusy = (work) => async () => {
    if (panel.ariaBusy === "true") return;
    panel.ariaBusy = "true";
    panel.querySelector(".refused")?.remove();
    await work().catch((error) => panel.append(refused(error.message)));
    panel.ariaBusy = "false";
  };

  /** @param {number} index */
  const ask = async (index) => {
    const { title, question, choices } = STEPS[index];
    await run(scriptBefore(index), false);
    const answers = Object.keys(choices).map((choice) =>
      action(
        choice,
        whileBusy(() => answer(index, choice)),
      ),
    );
    show(index, title, question, answers);
  };

  /** @param {number} index @param {string} choice */
  const answer = async (index, choice) => {
    const { asked, choices, explanation } = STEPS[index];
    const { request, finished } = await run([...scriptBefore(index), asked], true);
    const waiting = show(index, "Watch the messages…", "", []);
    // The explanation already takes its room, so the links below the tour stay in place when it appears.
    const texts = [`You predicted: ${choice}.`, explanation].map((text) => element("p", {}, ...prose(text)));
    waiting.nextElementSibling?.replaceWith(div("tour-waiting", ...texts));
    await finished;
    const isRight =
      choices[choice] === (request?.outcome !== "ok" ? "error" : request.is_write ? "ok" : request.values[0].text);
    const onward = whileBusy(async () => (index + 1 < STEPS.length ? ask(index + 1) : conclude()));
    const verdict = show(index + 1, isRight ? "✓ Correct" : "✗ Not quite", explanation, [action("Next", onward, true)]);
    verdict.classList.add(isRight ? "is-right" : "is-wrong");
  };

  const conclude = async () => {
    await run([...scriptBefore(CONCLUSION.step), STEPS[CONCLUSION.step].asked], true);
    show(STEPS.length, CONCLUSION.title, CONCLUSION.text, [firstUnit("kv-button"), wholePath("kv-button plain")]);
    shortcuts?.replaceChildren(overview());
  };

  // The simulator is larger than everything that the path needs, so it downloads only for a visitor who starts the tour.
  const label = "Crash a node";
  const begin = whileBusy(async () => {
    crash.textContent = "Loading the simulator…";
    await ask(0).finally(() => crash.replaceChildren(label));
  });
  const crash = action(label, begin, true);
  panel.querySelector(".tour-buttons")?.replaceChildren(crash);
  const shortcuts = root.querySelector(".home-shortcuts");
  const shortPath = element("a", { href: "index.html?short" }, "I only have two hours");
  shortcuts?.replaceChildren(firstUnit(), " · ", shortPath, " · ", overview(), " · ", wholePath());
}
