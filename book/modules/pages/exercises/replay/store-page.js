// The page that runs all of the learner's parts together. Their code runs only when they press its button.
import { call } from "../../../core/call.js";
import { button, div, element, prose } from "../../../core/elements.js";
import { loadWritableParts } from "../../../study/own-parts.js";
import { play } from "./player.js";

const TITLE = "Run your whole store";

/** @param {WritablePart} part */
function describePart({ number, title, is_passed }) {
  const whose = is_passed ? "The store runs your code." : "Kvorum supplies this part until you pass.";
  const link = element(
    "a",
    { href: `#${number}` },
    element("b", {}, number),
    " ",
    element("span", {}, title),
    " ",
    element("small", {}, whose),
    is_passed ? element("em", { className: "passed" }, "Yours") : "",
  );
  return element("li", {}, link);
}

/**
 * Builds the page that runs all of the learner's parts together.
 * @param {(told: CodeReplay) => HTMLElement[]} describe
 */
export async function storePage(describe) {
  const parts = await loadWritableParts();
  const own = parts.filter((it) => it.is_passed);
  const outcome = element("div", { className: "outcome", role: "region", ariaLabel: "Results", ariaLive: "polite" });
  const count = own.length > 0 ? `${own.length} of ${parts.length} parts` : "Pass one of these exercises first";
  const status = element("span", { className: "note status" }, count);
  /** @type {AbortController | undefined} */
  let running;

  const execute = async () => {
    if (running) return running.abort();
    const current = new AbortController();
    running = current;
    [start.textContent, status.textContent] = ["Stop", "Running…"];
    try {
      /** @param {string} text */
      const onProgress = (text) => running === current && status.replaceChildren(text);
      const told = await call("exercise/replay-store", {}, current.signal, { onProgress });
      const missing = own.filter((it) => !told.own_parts.includes(it.name)).map((it) => it.number);
      const note = `Your code for ${missing.join(", ")} wasn't found here, so Kvorum's own code took its place.`;
      outcome.replaceChildren(...describe(told), missing.length > 0 ? element("p", {}, note) : "");
      if (!told.failed_check) await play(told);
    } catch (error) {
      outcome.replaceChildren(element("p", { className: "refused" }, ...prose(error.message)));
    }
    running = undefined;
    [start.textContent, status.textContent] = ["Run my store", count];
  };
  const start = button("Run my store", execute, { className: "", disabled: own.length === 0 });

  const title = element("h1", { tabIndex: -1 }, TITLE);
  const section = element(
    "section",
    { className: "workspace is-store kv-controls" },
    element("header", {}, element("a", { className: "back", href: "#all" }, "All exercises"), title),
    element(
      "p",
      {},
      "A Dynamo-style store runs on the parts that you have written. It handles concurrent edits, two outages and a new node, and each step shows the calls to your code.",
    ),
    div("workspace-bar", start, status),
    outcome,
    element("ul", { className: "exercises" }, ...parts.map(describePart)),
  );
  return {
    section,
    title: TITLE,
    open: () => title.focus({ preventScroll: true }),
    settle: async () => true,
    close() {
      running?.abort();
      section.remove();
    },
  };
}
