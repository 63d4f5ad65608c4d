// The parts that the study pages share.
import { call } from "../core/call.js";
import { button, div, drawn, element, fold, prose } from "../core/elements.js";
import { ledger } from "../core/ledger.js";

const PATH_PAGE = "index.html?path";

/** @type {StudyParts} */
export const parts = {
  percent: (share) => `${Math.round(100 * share)}%`,
  counted: (count, noun) => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`,
  sentence: (text) => text.charAt(0).toUpperCase() + text.slice(1),
  link: (text, href, className = "") => element("a", { href, className }, ...prose(text)),
  action: (text, onclick, isPrimary) => button(text, onclick, { className: `kv-button${isPrimary ? "" : " plain"}` }),
  row: (...children) => div("study-row", ...children),
  aside: (...children) => element("p", { className: "study-aside" }, ...children),
  heading: (text) => element("h2", { tabIndex: -1 }, ...prose(text)),
  fold,
  /** Formats whole seconds as in "2:05". */
  clockText: (seconds) => `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`,
  /** Opens a modal dialog, which is removed when it closes. */
  openDialog(parent, properties, ...children) {
    const dialog = element("dialog", properties, ...children);
    dialog.addEventListener("close", () => dialog.remove());
    parent.append(dialog);
    dialog.showModal();
    return dialog;
  },
  reread: ({ href = "", heading }) =>
    element("p", { className: "where" }, "Review this topic: ", parts.link(heading ?? "the lesson", href)),

  /** Reads a number from the page's address. */
  wholeNumber(name, max) {
    const text = new URLSearchParams(location.search).get(name);
    if (!text) return undefined;
    if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= max) return Number(text);
    throw new Error(`In this page's address, ${name} must be a whole number from 1 to ${max}.`);
  },

  exitLink: () =>
    element(
      "a",
      {
        className: "unit-exit",
        href: PATH_PAGE,
        ariaLabel: "Leave this round",
        title: "Leave this round. Your answers are saved.",
      },
      drawn("svg", { viewBox: "0 0 24 24", "aria-hidden": true }, drawn("path", { d: "M5 5l14 14M19 5L5 19" })),
    ),

  steps: (label, value, max) =>
    div(
      "study-steps",
      parts.exitLink(),
      element("progress", { max, value, ariaLabel: "Progress through this round" }),
      element("span", {}, label),
    ),

  /** Returns a handler that ignores calls while `work` runs, and shows its errors in `place`. */
  guarded(place, work) {
    place.role = "alert";
    let isBusy = false;
    return async () => {
      if (isBusy) return;
      isBusy = true;
      place.replaceChildren();
      try {
        await work();
      } catch (error) {
        place.replaceChildren(element("p", { className: "refused" }, ...prose(parts.sentence(error.message))));
      }
      isBusy = false;
    };
  },

  failure: (error, retry) => [
    element("p", { className: "refused", role: "alert", tabIndex: -1 }, ...prose(parts.sentence(error.message))),
    parts.row(parts.action("Try again", retry, true), parts.link("Go to the path", PATH_PAGE, "kv-button plain")),
  ],

  /** Replaces the contents of `root`. The old contents can't be used meanwhile, and a failure can be retried. */
  async screen(root, render) {
    if (!root.dataset.isStarted) root.replaceChildren(parts.aside("Loading…"));
    [root.dataset.isStarted, root.ariaBusy, root.inert] = ["true", "true", true];
    try {
      root.replaceChildren(...(await render()));
    } catch (error) {
      const retry = () => parts.screen(root, render).then(() => parts.focus(root));
      root.replaceChildren(...parts.failure(error, retry));
    }
    [root.ariaBusy, root.inert] = ["false", false];
  },

  /** Moves the focus to the start of a new screen, so that the keyboard and screen readers continue from there. */
  focus(root) {
    /** @type {HTMLElement | null} */
    const target = root.querySelector("[data-first]") ?? root.querySelector('[tabindex="-1"]');
    target?.focus({ preventScroll: true });
    scrollTo({ top: 0, behavior: "instant" });
  },

  describeAnswers: ({ can_say, answers }) => `You can say ${can_say} of ${parts.counted(answers, "answer")}`,

  describeNext({ next, is_day_done, interview }) {
    if (next.is_today) return `Today · ${next.minutes} min`;
    return is_day_done && interview
      ? `Today's plan is done · ${next.minutes}\u00a0min\u00a0more`
      : `${next.minutes} min`;
  },

  /** Skipped questions save nothing, so Continue would offer this page's task again. This puts it off until tomorrow. */
  async leaveTask(id) {
    /** @type {StudyPath} */
    const { next } = await call("study/path", {});
    if (next.id === id || new URL(next.href, location.href).href === location.href)
      await call("study/plan", { put_off: next.id });
  },

  /** Without `href`, the link leads to the path until it knows the next task. */
  continueLink(href) {
    const link = parts.link("Continue", href ?? PATH_PAGE, "kv-button");
    // Browsers can treat a link to the current address as a reload, which would show the finished task again.
    link.onclick = () => void (link.href === location.href && history.replaceState(null, ""));
    if (!href)
      call("study/path", {}).then(
        (/** @type {StudyPath} */ { next }) => link.setAttribute("href", next.href),
        // The path's own page reports the failure.
        () => {},
      );
    return link;
  },

  nextStep: (path, ...more) =>
    div(
      "study-next",
      element("p", { className: "what" }, ...prose(`Next: ${path.next.title}`)),
      parts.aside(parts.describeNext(path)),
      parts.row(parts.continueLink(path.next.href), ...more),
    ),

  async exportReminder() {
    const { is_due, message } = await ledger.reminder();
    if (!is_due) return "";
    const refusal = element("div");
    const save = parts.guarded(refusal, async () => {
      await ledger.download();
      notice.replaceChildren(element("p", {}, "Your progress was exported. Keep the file somewhere safe."));
    });
    const text = element("p", {}, ...prose(message));
    const notice = element(
      "div",
      { className: "study-notice", role: "status" },
      text,
      parts.action("Export now", save),
      refusal,
    );
    return notice;
  },
};
