// Connects the whiteboard to an interview. The board shows the candidate's draft if there is one, and otherwise the design
// that was submitted.

import { element } from "../../core/elements.js";
import { drawings } from "../../core/work/main.js";
import { parts } from "../../study/parts.js";
import { runsOf } from "./talk.js";

const DRAFT = "board";

/**
 * Loads the whiteboard, and mounts it until `signal` aborts.
 * @type {(options: WhiteboardOptions, signal?: AbortSignal) => Promise<Whiteboard>}
 */
export const mountWhiteboard = async (options, signal) => {
  const { mountBoard } = await import("../../whiteboard/main.js");
  const board = await mountBoard(options);
  if (signal?.aborted) board.destroy();
  else signal?.addEventListener("abort", board.destroy);
  return board;
};

/** @type {(parent: HTMLElement, room: InterviewRoom, onEdit: () => void) => InterviewBoard} */
export const createBoard = (parent, room, onEdit) => {
  const { drafts, signal } = room;
  const wanted = () => drafts.get(DRAFT) ?? room.interview.design ?? room.interview.blank ?? "";
  const isChanged = () => room.interview.design !== null && wanted() !== room.interview.design;
  /** The text that the board shows, or is about to show. */
  let text = wanted();
  /** The number of texts from elsewhere that are being loaded. Saving those could undo a newer edit in another tab. */
  let loading = 0;

  /** @param {DraftConflict} conflict */
  const resolve = ({ theirs, mine }) => {
    const place = drawings.keepCopy(`Interview ${room.interview.id}`, theirs);
    room.notice(`Another tab or the terminal had different edits. ${place}`);
    return mine;
  };
  /** @param {BoardState} state */
  const onChange = (state) => {
    if (loading > 0) return;
    text = state.text;
    onEdit();
    drafts.set(DRAFT, text, { resolve });
    showNotice();
  };
  /** @type {Promise<Whiteboard> | undefined} */
  let mounted;
  /** Returns the whiteboard. If it failed to load, the next call tries again. */
  const board = () => {
    const { scenario, builds_store: buildsStore } = room.interview;
    // Experiments would answer the interviewer's questions.
    const options = { parent, scenario, buildsStore, store: { hasExperiments: false }, text, onChange };
    mounted ??= mountWhiteboard(options, signal).catch((error) => {
      mounted = undefined;
      throw new Error(`The whiteboard didn't load. ${error.message}`);
    });
    return mounted;
  };

  const sync = async () => {
    showNotice();
    const isStale = text !== wanted();
    text = wanted();
    const made = await board();
    made.showRate(room.interview.peak_rate);
    if (!isStale) return;
    loading += 1;
    await made.setText(text);
    loading -= 1;
  };
  drafts.watch(DRAFT, (draft) => draft !== undefined && sync().catch(room.fail), signal);

  let hasAskedForSize = false;
  const submit = async () => {
    const made = await board();
    const state = await made.state();
    if (!state.ready) {
      room.showView("board");
      made.showProblems();
      throw new Error("The design isn't complete yet. The top of the whiteboard says what is missing.");
    }
    // The open store is drawn at a small scale, so its real size is easy to overlook.
    const unsized = made.sketch()?.boxes.find(({ settings }) => settings.parts && !settings.nodes);
    if (unsized && !hasAskedForSize && room.interview.design === null) {
      hasAskedForSize = true;
      made.select(unsized.id, "nodes");
      return room.notice("How many nodes does your store have? Change the default or keep it, and submit again.");
    }
    // The questions after the first design are about the inside of its store.
    const keepsStore = room.interview.design === null;
    await room.call("design", { text: state.text });
    made.closeSheets(keepsStore);
  };

  const discard = async () =>
    (await board())
      .setText(room.interview.design ?? "")
      .then(() => onChange({ text: room.interview.design ?? "", ready: true, problems: [] }));
  const message = element("p");
  const resubmit = parts.action("Submit changes", () => room.act(submit));
  const notice = element(
    "div",
    { className: "study-notice", hidden: true },
    message,
    parts.row(
      resubmit,
      parts.action("Discard changes", () => discard().catch(room.fail)),
    ),
  );
  const showNotice = () => {
    const hasRun = runsOf(room.interview).length > 0;
    notice.hidden = !isChanged() || ["design", "mend"].includes(room.interview.step.kind);
    resubmit.hidden = hasRun;
    message.textContent = hasRun
      ? "These changes are only a sketch. You can submit a new design only when the interviewer asks for one."
      : "You changed the whiteboard after you submitted your design. Only the submitted design is tested.";
  };
  parent.after(notice);

  return {
    submit,
    isChanged: async () => {
      await (await board()).state();
      return isChanged();
    },
    applyCure: async (edits) => (await board()).applyFix(edits),
    show() {
      if (drafts.get(DRAFT) === room.interview.design) drafts.set(DRAFT, undefined);
      sync().catch(room.fail);
    },
  };
};
