// The exercises page. It shows the list, or the workspace for the task in the address: `#2.1`, `#hunt-ID`,
// `#playground` or `?exercise=ID`. `#store` runs the learner's parts together.

import { call } from "../../core/call.js";
import { element, refused } from "../../core/elements.js";
import { load } from "../../core/files.js";
import { progress } from "../../core/progress.js";
import { coalesced } from "../../core/turns.js";
import { backend } from "./backend.js";
import { describeResult } from "./results.js";
import { createWorkspace } from "./workspace.js";

// The tests make saving fail.
export { backend };

export async function start() {
  const list = /** @type {HTMLElement} */ (document.querySelector('[data-app="exercises"]'));
  // An exercise that is on both tracks has a second entry, without an id.
  const entries = [...list.querySelectorAll(".exercises li[id]")];
  const problem = refused();
  const loading = element("p", { className: "note", role: "status" }, "Loading…");
  const listTitle = document.title;
  list.before(problem);

  /** @type {Set<string>} */
  let passed = new Set();
  const tally = element("p", { className: "tally", hidden: true });
  list.querySelector("h2")?.before(tally);
  const showMarks = () => {
    for (const link of list.querySelectorAll(".exercises li a")) {
      link.querySelector(".passed")?.remove();
      const isPassed = passed.has(link.getAttribute("href")?.slice(1) ?? "");
      if (isPassed) link.append(element("em", { className: "passed" }, "Passed"));
    }
    /** @param {Element[]} all */
    const countPassed = (all) => all.filter(({ id }) => passed.has(id)).length;
    const hunts = entries.filter(({ id }) => id.startsWith("hunt-"));
    const exercises = entries.filter((it) => !hunts.includes(it));
    const [value, max] = [countPassed(exercises), exercises.length];
    const meter = element("progress", { max, value, ariaLabel: "Exercises passed" });
    tally.replaceChildren(
      meter,
      `${value} of ${max} exercises passed, and ${countPassed(hunts)} of ${hunts.length} bug hunts`,
    );
    tally.hidden = false;
  };
  const refreshMarks = async () => {
    // A new visitor of the static site sees the list without downloading the study module.
    const hasTried = await progress.mayHave((all) => all.some(({ kind }) => kind === "exercise"));
    passed = new Set(hasTried ? (await call("exercise/passed", {})).passed : []);
    showMarks();
  };

  /** @param {string} anchor */
  const nextAfter = (anchor) => {
    const later = entries.slice(entries.findIndex(({ id }) => id === anchor) + 1);
    const next = later.find(({ id }) => !passed.has(id));
    const words = ["b", "span"].map((part) => next?.querySelector(part)?.textContent);
    return next && { href: `#${next.id}`, title: words.join(next.id.startsWith("hunt-") ? ": " : " ") };
  };

  // Returns the task that the address names. Other fragments belong to the list and its headings.
  const wanted = () => {
    const anchor = location.hash.slice(1);
    const isHeading = anchor === "all" || document.getElementById(anchor)?.matches("h1, h2, h3");
    return isHeading ? "" : anchor;
  };

  /** @type {ReturnType<typeof createWorkspace> | undefined} */
  let workspace;
  let openAnchor = "";
  /** @type {Language | undefined} */
  let language;

  /** @param {boolean} isShown */
  const showList = (isShown) => {
    list.hidden = !isShown;
    document.body.classList.toggle("has-workspace", !isShown);
  };

  const createStorePage = async () => (await import("./replay/main.js")).storePage(describeResult);

  /** @param {string} exercise */
  const loadWorkspace = async (exercise) => {
    const [task] = await Promise.all([backend.open({ exercise, language }), load("editor.js")]);
    if (wanted() !== exercise) return undefined;
    history.replaceState(history.state, "", `#${task.exercise}`);
    return createWorkspace(task, {
      isPlanned: history.state?.isPlanned === true,
      hasPassed: () => passed.has(task.exercise),
      onPass: () => passed.add(task.exercise),
      get next() {
        return nextAfter(task.exercise);
      },
      switchTo(other) {
        language = other;
        route();
      },
    });
  };

  /** @param {string} exercise */
  const openWorkspace = async (exercise) => {
    showList(false);
    list.after(loading);
    workspace = await (exercise === "store" ? createStorePage() : loadWorkspace(exercise));
    if (!workspace) return;
    openAnchor = wanted();
    loading.replaceWith(workspace.section);
    document.title = listTitle.replace("Exercises", workspace.title);
    scrollTo(0, 0);
    workspace.open();
  };

  const route = coalesced(async () => {
    if (workspace && !(await workspace.settle()) && !confirm("Your latest changes are not saved. Discard them?")) {
      history.replaceState(history.state, "", `#${openAnchor}`);
      return;
    }
    workspace?.close();
    workspace = undefined;
    problem.textContent = "";
    const exercise = wanted();
    try {
      if (exercise) await openWorkspace(exercise);
    } catch (error) {
      problem.textContent = `Could not open ${exercise}: ${error.message}`;
    }
    loading.remove();
    if (workspace) return;
    const wasHidden = list.hidden;
    showList(true);
    document.title = listTitle;
    if (!wasHidden || problem.textContent) return;
    showMarks();
    const heading = document.getElementById(location.hash.slice(1));
    if (heading) heading.scrollIntoView();
    else document.getElementById(openAnchor)?.querySelector("a")?.focus();
  });

  const address = new URL(location.href);
  if (address.searchParams.has("exercise")) {
    address.hash ||= address.searchParams.get("exercise") ?? "";
    address.searchParams.delete("exercise");
    // Only the path links to a task in this way. The history entry remembers that across a reload.
    history.replaceState({ isPlanned: true }, "", address);
  }
  addEventListener("hashchange", route);
  // After a task failed to open, its link doesn't change the address, but must try again.
  list.addEventListener("click", ({ target }) => {
    if (/** @type {Element} */ (target).closest("a")?.href === location.href) route();
  });
  const reportMarks = () =>
    refreshMarks().catch((error) => {
      problem.textContent ||= `Could not load your results: ${error.message}`;
    });
  // A check may have passed in a terminal or in another tab.
  document.addEventListener("visibilitychange", () => document.hidden || reportMarks());
  await Promise.all([route(), reportMarks()]);
}
