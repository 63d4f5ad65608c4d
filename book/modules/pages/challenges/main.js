// The page of one system challenge. Every other address of this page leads on: a main challenge is a step of its unit.

import { action, brokenDraft, refusal } from "../../challenge/parts.js";
import { openSession } from "../../challenge/session.js";
import { element } from "../../core/elements.js";
import { load } from "../../core/files.js";
import { fillWindow } from "./screen.js";
import { playSystemChallenge } from "./system.js";

const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="challenges"]'));
const query = new URLSearchParams(location.search);
const [id, isReview] = [query.get("challenge"), query.get("review") === "1"];

/** Returns where the page's anchor with this name has moved. @param {string} anchor */
const movedAddress = (anchor) => document.getElementById(anchor)?.dataset.moved;

/** The page stays hidden until the browser has left it. @param {string | URL} address */
const leaveFor = (address) => new Promise(() => location.replace(address));

async function openPage() {
  if (id === null) return leaveFor(movedAddress(location.hash.slice(1)) ?? "index.html?path");
  const step = movedAddress(`step-of-${id}`);
  if (step) {
    const address = new URL(step, location.href);
    if (isReview) address.searchParams.set("review", address.hash.replace("#challenge-", ""));
    return leaveFor(address);
  }
  root.replaceChildren(element("p", { className: "challenge-note" }, "Loading…"));
  const [session] = await Promise.all([
    openSession(id, isReview),
    load("modules/challenge/parts.css"),
    import("../../whiteboard/main.js"),
  ]);
  const screen = fillWindow(root, session.challenge);
  await playSystemChallenge(screen, session).catch((/** @type {Error} */ error) => {
    if (session.draft.text === session.challenge.design.text) throw error;
    screen.body.replaceChildren(...brokenDraft(error));
    const restart = () => session.discardDraft().then(() => location.reload());
    screen.actions.replaceChildren(action("Start this challenge over", restart));
  });
}

export const start = () =>
  openPage().catch((/** @type {Error} */ { message }) => {
    document.body.classList.remove("has-challenge");
    root.replaceChildren(refusal(message));
  });
