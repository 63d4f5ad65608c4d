// The screen of a system challenge, which fills the window: the board, and a panel that ends with the buttons.

import { storyOf, waiting } from "../../challenge/parts.js";
import { drawn, element } from "../../core/elements.js";

export const LIST_ADDRESS = "whiteboard.html#system-challenges";

/** @param {HTMLElement} root @param {OpenedChallenge} challenge */
export function fillWindow(root, challenge) {
  const { title, round } = challenge;
  const header = element(
    "header",
    {},
    element(
      "a",
      { href: LIST_ADDRESS, ariaLabel: "Leave this challenge", title: "Leave this challenge. Your design is saved." },
      drawn("svg", { viewBox: "0 0 24 24", "aria-hidden": true }, drawn("path", { d: "M5 5l14 14M19 5L5 19" })),
    ),
    element("div", {}, element("small", {}, round > 0 ? "Review" : "System challenge"), element("h1", {}, title)),
  );
  const stage = element("div", { className: "challenge-board" });
  // The board takes a moment to start, which leaves time to read the story.
  const body = element(
    "div",
    { className: "challenge-body challenge-text", tabIndex: 0, role: "region", ariaLabel: "Goals and results" },
    storyOf(challenge),
  );
  const actions = element("div", { className: "challenge-actions" }, waiting("Loading the picture…"));
  const panel = element("div", { className: "challenge-panel" }, body, actions);
  const view = element("section", { className: "challenge", id: "challenge" }, header, stage, panel);
  view.dataset.state = "loading";
  root.replaceChildren(view);
  document.body.classList.add("has-challenge");
  document.title = `${title} - ${document.title}`;
  return { view, stage, body, actions };
}
