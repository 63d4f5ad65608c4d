// Marks finished lessons in the sidebar, and ends each lesson with a way to finish it and continue.
"use strict";

(({ hasEngine, element, button, prose, storage }) => {
  if (!hasEngine) return;

  /** @param {number[]} finished */
  const markSidebar = (finished) => {
    for (const link of document.querySelectorAll("#mdbook-sidebar .chapter a")) {
      const lesson = link.getAttribute("href")?.match(/^(\d\d)-(?!cheatsheet)[\w-]+\.html$/)?.[1];
      link.querySelector(".finished-mark")?.remove();
      if (finished.includes(Number(lesson)))
        link.append(element("span", { className: "finished-mark", role: "img", ariaLabel: " (finished)" }, "✓"));
    }
  };

  /** @param {number} lesson @param {string} advice */
  const lessonEnd = (lesson, advice) => {
    const status = element("p", { ariaLive: "polite" });
    const onward = element("a", { className: "kv-button", href: "index.html" }, "Continue");
    const practice = element("a", { href: `review.html?mode=practice&lesson=${lesson}` }, "Practice this lesson");
    const finish = button("Mark as read", async () => {
      if (box.ariaBusy === "true") return;
      box.ariaBusy = "true";
      try {
        await window.kvorum.finish("read", { lesson });
        // Naming the next step takes the study module, which only a learner with a plan has already downloaded.
        const hasPlan = window.kvorum.live || (await window.kvorum.ledger.hasPlan());
        const { next } = hasPlan ? await window.kvorum.study("summary") : { next: undefined };
        showFinished(await window.kvorum.finishedLessons(), next);
        onward.focus();
      } catch (error) {
        status.replaceChildren(element("span", { className: "refused" }, `Not saved: ${error.message}`));
      }
      box.ariaBusy = "false";
    });
    finish.className = "kv-button";
    const box = element("div", { className: "lesson-end" }, status, element("div", {}, finish, onward, practice));
    /** @param {boolean} isFinished @param {{what: string, href: string}} [next] */
    const show = (isFinished, next) => {
      [finish.hidden, onward.hidden, onward.href] = [isFinished, !isFinished, next?.href ?? "index.html"];
      box.classList.toggle("is-finished", isFinished);
      status.replaceChildren(
        element("strong", {}, isFinished ? `✓ You finished lesson ${lesson}. ` : `Finished lesson ${lesson}? `),
        ...prose(!isFinished ? advice : next ? `Next: ${next.what}.` : "Today's plan has your next step."),
      );
    };
    show(false);
    return { box, lesson, show };
  };

  /** @type {ReturnType<typeof lessonEnd>[]} */
  const ends = [];
  // The page for printing has the polls of all lessons.
  const polls = document.querySelectorAll('.poll[data-vote="closing"]');
  if (polls.length === 1) {
    const lesson = Number(polls[0].getAttribute("data-lesson"));
    ends.push(lessonEnd(lesson, "You can stop here. The deep dives below are for senior and staff interviews."));
    ends.push(lessonEnd(lesson, "Mark it as read, and your plan moves on to the next step."));
    document.getElementById("deep-dives")?.before(ends[0].box);
    const main = document.querySelector("main");
    main?.insertBefore(ends[1].box, main.querySelector(":scope > .ledger"));
  }

  let shown = "";
  /** @type {Kvorum["showFinished"]} */
  const showFinished = (finished, next) => {
    if (!next && shown === `${finished}`) return;
    shown = `${finished}`;
    markSidebar(finished);
    for (const end of ends) end.show(finished.includes(end.lesson), next);
  };
  window.kvorum.showFinished = showFinished;

  // The marks are optional, so a page that can't read them shows none.
  const refresh = () => window.kvorum.finishedLessons().then(showFinished, () => {});
  refresh();
  storage.onChange((key) => key === "answers" && refresh());
  document.addEventListener("voted", refresh);
  addEventListener("pageshow", (event) => event.persisted && refresh());
})(window.kvorum);
