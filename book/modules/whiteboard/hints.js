// What the canvas says: how to start, what the current tool waits for, the time of a replay, and short notices.
import { element } from "../core/elements.js";
import { div, textButton, whenChanged } from "./controls.js";
import { toggleFailure } from "./failures.js";
import { latency, percent } from "./format.js";

const [NOTICE_MS, ERROR_MS] = [4000, 12_000];

/** @param {import("./board.js").BoardParts} board */
export function createHints(board) {
  const { state, actions, design, options } = board;
  const isTouch = matchMedia("(pointer: coarse)").matches;
  const [hint, notice, alert] = [div("wb-hint"), div("wb-notice"), div("wb-notice is-error")];
  [hint.role, notice.role, alert.role] = ["status", "status", "alert"];
  const clock = div("wb-notice wb-clock");
  const empty = div("wb-empty");
  const rebuild = whenChanged();
  let [timer, isTipDismissed] = [0, false];

  const typing = isTouch ? "or double-tap the canvas and type a name" : "or just type a name";
  if (options.readOnly) empty.append(element("p", {}, "Nothing was drawn."));
  else
    empty.append(
      element("b", {}, "Draw a system"),
      element("p", {}, `${isTouch ? "Tap" : "Click"} a box in the toolbar, ${typing}, such as Kafka or Redis.`),
      board.offer.files === false
        ? ""
        : textButton("Import from Excalidraw or Mermaid", () => board.showImport(), "is-link", "import"),
    );

  /** @param {string} label @param {string} action */
  const failure = (label, action) =>
    textButton(label, () => {
      toggleFailure(board, action);
      actions.endMode();
    });
  /** The load run can't show duplicates, so a backlog in a design without requirements leads to the one that can. */
  const untestedQueue = () => {
    const sketch = design.sketch();
    const isCovering = state.showsSettings || (board.isNarrow() && state.isPanelOpen);
    if (isTipDismissed || isCovering || !board.hasRuns || board.offer.requirements === false) return;
    if (!sketch?.events.length || sketch.claims.length > 0) return;
    const filled = board.runs.result().load?.backlogs.filter((it) => it.peak >= 1);
    return board.scene().shapes.find((it) => it.behavior === "queue" && filled?.some(({ id }) => id === it.runsAs))
      ?.name;
  };
  /** @param {string} queue */
  const tipParts = (queue) => [
    element("span", {}, `${queue} can deliver a message twice after a failure.`),
    textButton("Test for duplicates", () => {
      board.canvas.focus();
      design.edit((sketch) => sketch.claims.push("exactly once"));
    }),
    textButton("Not now", () => {
      isTipDismissed = true;
      board.canvas.focus();
      board.render();
    }),
  ];
  /** @param {string | undefined} queue */
  const hintParts = (queue) => {
    const [verb, cancel] = [isTouch ? "Tap" : "Click", textButton("Cancel", actions.endMode)];
    const from = board.shapeOf(state.arrowFrom ?? "");
    if (from)
      return [element("span", {}, `${verb} the box that ${from.name} calls, or an empty spot for a new box.`), cancel];
    if (!state.isBreaking) return queue ? tipParts(queue) : [];
    const region = Number(design.sketch()?.regions.count) > 1 ? [failure("Fail a region", "fail region 1")] : [];
    const others = [failure("Fail a zone", "fail zone 1"), ...region, failure("Spike the traffic", "spike 3x")];
    return [element("span", {}, `${verb} a box to crash it, or an arrow to cut it.`), ...others, cancel];
  };

  return {
    boxes: [empty, div("wb-hints", hint, clock, notice, alert)],
    /** @param {string} message */
    notify(message, isError = false) {
      clearTimeout(timer);
      [notice.textContent, alert.textContent] = isError ? ["", message] : [message, ""];
      timer = window.setTimeout(
        () => [notice, alert].map((it) => it.replaceChildren()),
        isError ? ERROR_MS : NOTICE_MS,
      );
    },
    show() {
      empty.hidden = board.scene().shapes.length > 0 || !design.sketch();
      const queue = untestedQueue();
      rebuild([state.arrowFrom, state.isBreaking, queue], () => hint.replaceChildren(...hintParts(queue)));
      const now = board.shownLoad()?.timeline[state.moment ?? -1];
      const p99 = typeof now?.p99_ms === "number" ? ` · p99 ${latency(now.p99_ms)}` : "";
      clock.textContent = now ? `At ${Math.round(now.end_seconds)} s: errors ${percent(now.error_ratio)}${p99}` : "";
    },
  };
}
