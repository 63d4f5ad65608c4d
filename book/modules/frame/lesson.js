// Shows a lesson one step at a time. The address names the current step, so links and the Back button work, and the lesson
// resumes where the reader left it. Without JavaScript, and in the single-page view, all steps are on the page.
import { button, element, kvorum } from "../kvorum.js";
import { createLessonBar } from "./lesson-bar.js";
import { createLessonEnd } from "./lesson-end.js";
import { createMainButton } from "./main-button.js";
import { anchorTarget } from "./moved-anchors.js";
import { readPosition, writePosition, writePreference } from "./preferences.js";

const VIEW_KEY = "kvorum-lesson-view";

/** @param {HTMLElement} section @returns {import("./lesson-bar.js").LessonStep} */
function describeStep(section) {
  const first = /** @type {HTMLElement} */ (section.firstElementChild);
  // The first step of a part can start with the part's heading, followed by its own.
  const heading = first.nextElementSibling?.matches("h3, h4") ? first.nextElementSibling : first;
  const title = section.querySelector('[data-vote="opening"]') ? "Make a guess" : heading.textContent;
  return { section, anchor: first.id, title: title || "Deep dives and exercises", part: section.dataset.part ?? "" };
}

/** @param {HTMLElement[]} sections */
export function startLesson(sections) {
  const { classList } = document.documentElement;
  const isStepped = () => classList.contains("is-stepped");
  const steps = sections.map(describeStep);
  const last = steps.length - 1;
  const endBox = /** @type {HTMLElement} */ (sections[last].querySelector(".lesson-end"));
  const lesson = Number(endBox.dataset.number);
  let [current, nextAddress] = [0, "learn.html"];
  const markRead = createLessonEnd(endBox, lesson, (href) => {
    nextAddress = href;
  });
  const notice = element(
    "p",
    { className: "resume-notice" },
    "You left off here.",
    element("a", { href: `#${steps[0].anchor}` }, "Start from the beginning"),
  );

  /** @param {number} index */
  const show = (index) => {
    current = index;
    notice.remove();
    for (const [at, section] of sections.entries()) section.hidden = isStepped() && at !== index;
    update(index, isStepped());
    back.hidden = index === 0;
    follow(sections[index], index === last ? "Continue" : index === last - 1 ? "Finish the lesson" : "Next");
    kvorum.fit(isStepped() ? sections[index] : document);
  };

  /** Moves the view and the focus to the start of the current step, or to `target` inside it. @param {HTMLElement} [target] */
  const focusStep = (target) => {
    const start = /** @type {HTMLElement} */ (sections[current].firstElementChild);
    const focused = target ?? start;
    focused.tabIndex = -1;
    focused.focus({ preventScroll: true });
    if (focused === start) scrollTo(0, 0);
    else focused.scrollIntoView();
  };

  const savePosition = () => {
    const isInside = current > 0 && current < last;
    writePosition(lesson, isInside ? { anchor: steps[current].anchor, fraction: current / last } : undefined);
  };

  /** @param {number} index */
  const goTo = (index) => {
    history.pushState(null, "", `#${steps[index].anchor}`);
    show(index);
    focusStep();
    savePosition();
  };

  const showAddress = () => {
    const target = anchorTarget();
    const index = location.hash ? sections.findIndex((section) => section.contains(target)) : 0;
    if (index < 0 || target?.dataset.moved) return;
    show(index);
    if (isStepped()) focusStep(target ?? undefined);
  };

  const { bar, update } = createLessonBar(`${lesson}. ${steps[0].title}`, steps, () => {
    const onScreen = sections.findIndex((section) => section.getBoundingClientRect().bottom > innerHeight / 3);
    const index = isStepped() ? current : Math.max(onScreen, 0);
    writePreference(VIEW_KEY, classList.toggle("is-stepped") ? null : "page");
    history.replaceState(null, "", `#${steps[index].anchor}`);
    show(index);
    focusStep();
    if (!isStepped()) sections[index].scrollIntoView();
  });
  const back = button("Back", () => goTo(current - 1), { className: "kv-button plain" });
  const advance = () => {
    if (current === last) return location.assign(nextAddress);
    goTo(current + 1);
    const detail = { lesson, from: sections[current - 1], to: sections[current] };
    document.dispatchEvent(new CustomEvent("lesson-advance", { detail }));
    if (current === last) kvorum.showWhenReady(markRead());
  };
  const { main, follow } = createMainButton(advance);
  const content = /** @type {HTMLElement} */ (document.getElementById("mdbook-content"));
  content.before(bar);
  content.after(element("nav", { className: "step-buttons", ariaLabel: "Steps" }, element("div", {}, back, main)));
  document.body.classList.add("has-steps");

  // A link from a quiz question opens one step, and doesn't change the place where the reader stopped.
  const saved = location.hash || !isStepped() ? undefined : readPosition(lesson);
  const resumed = steps.findIndex(({ anchor }) => anchor === saved?.anchor);
  show(Math.max(resumed, 0));
  if (resumed > 0) {
    history.replaceState(null, "", `#${steps[resumed].anchor}`);
    sections[0].before(notice);
    notice.querySelector("a")?.addEventListener("click", () => writePosition(lesson, undefined));
  } else if (location.hash) showAddress();

  addEventListener("hashchange", showAddress);
  addEventListener("keydown", (event) => {
    // An arrow key belongs to the control that has the focus, and turns the step only when none has it.
    const isFree =
      event.target instanceof Element && event.target.matches("body, .content, :is(h1, h2, h3, h4), .step-buttons *");
    if (!isStepped() || !isFree || event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
    if (event.key === "ArrowRight" && current < last) advance();
    if (event.key === "ArrowLeft" && current > 0) goTo(current - 1);
  });
  kvorum.revealAll = () => {
    classList.remove("is-stepped");
    show(current);
  };
}
