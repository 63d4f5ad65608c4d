// Starts the page that `book/src/player/design.rs` writes: a read-only whiteboard whose calls have recorded replies.
import { answerWith } from "../core/call.js";
import { button, element } from "../core/elements.js";

const THEME_POLL_MS = 500;

export async function showDesign() {
  const { view, outcomes, runs, scenes, stores } = JSON.parse(
    document.getElementById("recorded-design")?.textContent ?? "",
  );
  /** @param {SceneRun} run */
  const keyOf = ({ script, steps }) => JSON.stringify([script, steps.map((it) => it.caption)]);
  answerWith(async (name, sent) => {
    if (name === "run") return runs[sent.script];
    if (name !== "scenes") return sent.store ? stores[sent.store] : view;
    const found = scenes.find((/** @type {SceneRun} */ it) => keyOf(it) === keyOf(sent));
    return found?.play ?? Promise.reject(new Error("This page has no recording of that run."));
  });

  // A notebook's theme can differ from the system's. Notebooks share no event for it, but light text means a dark theme.
  const frame = window.frameElement;
  if (frame) {
    const followTheme = () => {
      const [, green] = getComputedStyle(frame).color.match(/\d+/g) ?? [];
      const isDark = Number(green) > 127;
      document.documentElement.classList.toggle("navy", isDark);
      document.documentElement.classList.toggle("light", !isDark);
    };
    followTheme();
    setInterval(followTheme, THEME_POLL_MS);
  }

  // A playback takes the focus and scrolls into view, so it waits for a click.
  const buttons = outcomes.map((it) => button(`Play the counterexample: ${it.claim}`, () => board.play(it)));
  for (const { id, settings } of view.sketch?.boxes ?? [])
    if ("parts" in settings && stores[id])
      buttons.push(button(`Open ${settings.label ?? id}`, () => board.openStore(id)));
  if (buttons.length > outcomes.length) buttons.push(button("Show the system", () => board.openStore(undefined)));
  const problems = view.problems.slice(0, 1).map((it) => `This design can't run yet: ${it.message}`);
  const parent = element("main", {});
  document.body.append(element("nav", {}, ...buttons, ...problems), parent);
  const { mountBoard } = await import("../whiteboard/main.js");
  const board = await mountBoard({ parent, text: view.text, readOnly: true, isExample: true });
}
