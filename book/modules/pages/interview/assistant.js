// The page's work with the candidate's own assistant. The start page says how to have it hold an interview, and that
// interview gets a whiteboard and its runs. A report copies a prompt for it, and takes the pasted reply.

import { call } from "../../core/call.js";
import { sharesWithTerminal } from "../../core/capabilities.js";
import { button, div, element, refused, saveFile } from "../../core/elements.js";
import { parts } from "../../study/parts.js";
import { mountWhiteboard } from "./board.js";
import { showInterview } from "./main.js";
import { draftsOf, hooks, root } from "./page.js";
import { createResults } from "./results.js";
import { runsOf } from "./talk.js";

/** The terminal announces no changes, so the page asks this often. */
const POLL_MS = 2_000;
const DRAFT = "board";
const REQUEST = "Run `kvorum interview --skill`, and follow it to interview me.";

hooks.assistantStart = (parent) => {
  const message = element("span", { role: "status" });
  const copy = () =>
    navigator.clipboard.writeText(REQUEST).then(
      () => message.replaceChildren("Copied."),
      () => message.replaceChildren("The clipboard isn't available, so select the text and copy it."),
    );
  const where = sharesWithTerminal
    ? "Its interview then appears on this page, with a whiteboard that you share."
    : "It needs the kvorum command on your computer, and saves its report to that command's progress.";
  parent.append(
    element("h2", {}, "Have your assistant interview you"),
    element(
      "p",
      {},
      "A coding agent listens to your explanations, probes them and scores them, while Kvorum runs your design. Tell it:",
    ),
    element("p", { className: "iv-request" }, REQUEST),
    parts.row(parts.action("Copy the request", copy), message),
    parts.aside(`${where} `, parts.link("How it works", "language-model.html#have-an-assistant-interview-you")),
  );
};

hooks.assistantRoom = (first, signal) => {
  const { id, scenario, builds_store: buildsStore } = first;
  const drafts = draftsOf(id);
  const [boardView, resultsView, problem] = [element("div"), div("iv-results"), element("div")];
  const [boardTab, resultsTab] = [button("Whiteboard", () => show(false)), button("Results", () => show(true))];
  const tabs = div("iv-views", boardTab, resultsTab);
  const about = "Your assistant holds this interview. It reads your edits here, and each of its runs appears here.";
  root.replaceChildren(
    div("iv-held", element("h1", {}, first.title), parts.aside(about), problem, tabs, boardView, resultsView),
  );
  const results = createResults(resultsView, signal);
  let interview = first;
  const wanted = () => drafts.get(DRAFT) ?? interview.design ?? interview.blank ?? "";
  /** The text that the board shows, and whether it is still loading that. */
  let [text, isLoading] = [wanted(), false];
  /** @param {BoardState} state */
  const onChange = (state) => {
    if (isLoading) return;
    text = state.text;
    drafts.set(DRAFT, text);
  };
  // Experiments would answer the interviewer's questions.
  const options = { parent: boardView, scenario, buildsStore, store: { hasExperiments: false }, text, onChange };
  const board = mountWhiteboard(options, signal);

  /** @param {boolean} showsResults */
  const show = (showsResults) => {
    [boardView.hidden, boardTab.ariaPressed] = [showsResults, `${!showsResults}`];
    [resultsView.hidden, resultsTab.ariaPressed] = [!showsResults, `${showsResults}`];
    tabs.hidden = runsOf(interview).length === 0;
    if (showsResults) results.show(interview, runsOf(interview).length - 1);
    else results.stop();
  };
  show(runsOf(first).length > 0);

  const catchUp = async () => {
    // A run turns the draft into the submitted design, so the draft has to be read first.
    await drafts.refresh();
    const latest = await call("interview/open", { id }, signal);
    if (signal.aborted) return;
    if (latest.step.kind === "over") return showInterview(latest);
    const hasNewRun = runsOf(latest).length > runsOf(interview).length;
    interview = latest;
    const made = await board;
    made.showRate(interview.peak_rate);
    await made.state();
    if (text !== wanted()) {
      [text, isLoading] = [wanted(), true];
      await made.setText(text).finally(() => (isLoading = false));
      show(false);
    }
    if (hasNewRun) show(true);
  };
  const poll = async () => {
    try {
      if (!document.hidden) await catchUp();
      problem.replaceChildren();
    } catch (error) {
      if (problem.textContent !== error.message) problem.replaceChildren(refused(error.message));
    }
    setTimeout(() => signal.aborted || poll(), POLL_MS);
  };
  poll();
};

hooks.reportActions = (parent, context) => {
  const [message, refusal] = [element("p", { role: "status" }), element("div")];
  const field = element("textarea", {
    rows: 2,
    spellcheck: false,
    ariaLabel: "The assistant's reply",
    placeholder: "Paste the whole reply here.",
  });
  const copy = parts.guarded(refusal, async () => {
    const { text = "" } = await context.call("prompt");
    try {
      await navigator.clipboard.writeText(text);
      message.textContent = "Copied the rubric, transcript and run results. Paste them into any chat assistant.";
    } catch {
      saveFile(`interview-${context.interview.id}-prompt.txt`, "text/plain", text);
      message.textContent =
        "The clipboard isn't available, so the prompt was downloaded. Give it to any chat assistant.";
    }
  });
  const add = parts.guarded(refusal, async () => {
    message.textContent = "";
    const reply = await context.call("prompt", { reply: field.value });
    [field.value, message.textContent] = ["", reply.message ?? ""];
    message.scrollIntoView({ block: "nearest" });
  });
  parent.append(
    element("h2", {}, "Get feedback on what you said"),
    parts.aside(
      "Give the prompt to any chat assistant, and paste its reply. Its scores and comments join this report as model-labeled.",
    ),
    parts.row(parts.action("Copy as a prompt", copy)),
    field,
    parts.row(parts.action("Add the reply", add)),
    refusal,
    message,
  );
};
