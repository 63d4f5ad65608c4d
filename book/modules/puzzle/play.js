// Plays a "Show me" puzzle. Rust runs and judges the moves, and this keeps only the list of them and the selection.
//
//   open --a winning move--> won --> the same moves with the fix --> the sentence for the interview

import { headline, refusal, sectionTitle, waiting } from "../challenge/parts.js";
import { call } from "../core/call.js";
import { button, element, isRendered } from "../core/elements.js";
import { load } from "../core/files.js";
import { places } from "../core/places.js";
import { queue } from "../core/turns.js";
import { castOf } from "../picture/scene/cast.js";
import { createScene } from "../picture/scene/scene.js";
import { prefersStill } from "../whiteboard/controls.js";

/** How long each move of a replay is shown. */
const REPLAY_STEP_MS = 1800;

/** @param {PuzzleRun} played */
const framesOf = ({ run }) => [run.opening, ...run.moves.map((it) => it.scene)];

/**
 * Fills `parent`, which needs a definite height. `onContinue` also handles Skip. `play` replaces the study call,
 * and then keeps the moves itself.
 * @type {(parent: HTMLElement, options: { id: string; onContinue(): void; play?(request: PuzzleRequest):
 * Promise<PuzzleView> }) => Promise<{ destroy(): void }>}
 */
export async function mountPuzzle(parent, { id, onContinue, play }) {
  /** @type {PuzzleView | undefined} */
  let view;
  /** The learner's run, and the same moves with the fix. @type {Partial<Record<"own" | "fixed", PuzzleRun>>} */
  const runs = {};
  /** The run and the index of the move that the picture shows. @type {{ run: "own" | "fixed", index: number }} */
  let shown = { run: "own", index: -1 };
  /** @type {string[]} */
  let selected = [];
  /** Whether the learner has had to choose among all nodes, which then stay in the picture. */
  let hasEveryNode = false;
  let [message, error, hasSeenFix, timer] = ["", "", false, 0];
  const inTurn = queue();
  const isOpen = () => view?.status === "open";
  const isPointing = () => !!view?.choices.length;

  /** Shows a move, and then each later one up to `last`. @param {"own" | "fixed"} run @param {number} index */
  const show = (run, index, last = index) => {
    clearTimeout(timer);
    shown = { run, index: prefersStill() ? last : index };
    const played = runs[run];
    if (played) {
      const frames = framesOf(played);
      const cast = castOf(Object.values(runs).flatMap(framesOf), played.node_names, {
        lens: played.lens,
        hasEveryNode,
      });
      scene.show(cast, frames[shown.index + 1], frames[shown.index]);
      // An undo can remove the selected node from the picture.
      if (!isPointing() && cast.seats.every((it) => it.name !== selected[0])) selected = ["A"];
    }
    if (shown.index < last) timer = window.setTimeout(() => show(run, index + 1, last), REPLAY_STEP_MS);
    render();
  };

  const anchor = `puzzle-${id}`;
  let hasPlace = false;
  /** A finished puzzle, or a pointing question, starts from its beginning next time. @param {PuzzleView} view */
  const savePlace = ({ moves, hints }) => {
    const isBegun = isOpen() && !isPointing() && moves.length + hints > 0;
    if (isBegun) places.set(anchor, { anchor, moves, hints });
    else if (hasPlace) places.set(anchor);
    hasPlace = isBegun;
  };

  /** Sends a request after the earlier ones. @param {(moves: string[]) => Omit<PuzzleRequest, "id">} change */
  const send = (change) =>
    inTurn(async () => {
      if (view && !isOpen()) return;
      root.ariaBusy = "true";
      try {
        const before = view;
        const request = { id, hints: view?.hints, ...change(view?.moves ?? []) };
        const next = await (play?.(request) ?? call("study/puzzle", request));
        const isSame = next.played.run.script === before?.played.run.script;
        runs.own = next.played;
        if (next.fix) runs.fixed = next.fix.played;
        [view, message, error] = [next, next.message, ""];
        hasEveryNode ||= isPointing();
        if (!play) savePlace(next);
        const last = next.moves.length - 1;
        // A pointing question plays several moves at once.
        if (!isSame) show("own", request.picked ? (before?.moves.length ?? 0) : last, last);
      } catch (thrown) {
        error = thrown.message;
      }
      root.ariaBusy = "false";
      render();
    });

  /** @param {string} name */
  const select = (name) => {
    if (!isOpen()) return;
    const isChoice = view?.choices.includes(name);
    message = isPointing() && !isChoice ? `${name} is down, so it isn't a choice.` : "";
    if (!isPointing()) selected = [name];
    else if (isChoice) selected = selected.includes(name) ? selected.filter((it) => it !== name) : [...selected, name];
    render();
  };
  const scene = createScene(select);

  /** @param {MoveOffer} offer */
  const moveOf = ({ kind, has_node }) => (has_node ? `${kind} ${selected[0]}` : kind);
  const replayFix = () =>
    inTurn(async () => {
      hasSeenFix = true;
      show("fixed", 0, view?.fix?.changed ?? (view?.moves.length ?? 0) - 1);
    });
  /** @returns {[string, () => unknown]} */
  const mainCommand = () => {
    if (!view || isOpen())
      return isPointing() && selected.length > 0
        ? ["Check", () => send(() => ({ picked: selected }))]
        : ["Skip", onContinue];
    return view.fix && !hasSeenFix ? ["Replay on another store", replayFix] : ["Continue", onContinue];
  };

  const [lead, trail, dock, offers] = [
    element("div", { className: "challenge-lead", tabIndex: 0 }),
    element("ol", { className: "puzzle-trail", ariaLabel: "Moves so far" }),
    element("div", { className: "challenge-dock" }),
    element("div", { className: "puzzle-offers", role: "group", ariaLabel: "Moves" }),
  ];
  const caption = element("p", { className: "puzzle-caption", role: "status", tabIndex: 0 });
  const main = button("", () => mainCommand()[1](), { className: "kv-button" });
  const [undo, restart, hint] = [
    button("Undo", () => send((moves) => ({ moves: moves.slice(0, -1) }))),
    button("Start over", () => send(() => ({}))),
    button("Hint", () => send((moves) => ({ moves, wants_hint: true }))),
  ];
  main.dataset.main = "";
  const problem = element("div");
  dock.append(
    trail,
    caption,
    problem,
    offers,
    element("div", { className: "challenge-buttons" }, main, undo, restart, hint),
  );
  const stage = element("div", { className: "challenge-stage" }, waiting("Starting the store…"));
  const root = element("div", { className: "store-challenge puzzle", ariaBusy: "true" });
  root.append(element("div", { className: "challenge-text" }, lead), stage, dock);

  /** @param {PuzzleView} view @returns {Children} */
  const leadParts = ({ status, ask, setup, hints, fix, say }) => {
    const question = [
      element("p", { className: "puzzle-ask" }, ask),
      element("p", { className: "challenge-note" }, setup),
    ];
    if (status === "open") return question;
    const title = status === "missed" ? "Not quite" : hints > 0 ? "Solved, with hints" : "Solved";
    const verdict = headline(title, status === "won" ? "good" : "");
    if (fix && !hasSeenFix) return [verdict, ...question];
    return [
      fix ? "" : verdict,
      element("p", {}, fix?.sentence ?? message),
      sectionTitle("Say this in the interview"),
      element("blockquote", {}, say ?? ""),
    ];
  };

  /** @param {PlayedMove} played @param {number} index */
  const trailItem = ({ label, reply }, index) => {
    const earlier = view?.played.run.moves[index].reply;
    const hasChanged = shown.run === "fixed" && earlier !== reply;
    const item = button("", () => show(shown.run, index), { className: "" });
    item.append(
      `${index + 1}. ${label}`,
      reply ? " → " : "",
      hasChanged ? element("s", {}, `${earlier} `) : "",
      reply ? element("b", {}, reply) : "",
    );
    item.ariaCurrent = index === shown.index ? "step" : null;
    return element("li", {}, item);
  };

  /** Says how to play, before there is a move to explain. @param {PuzzleView} view */
  const instructions = ({ moves_max, played: { node_names } }) => {
    if (isPointing())
      return `Tap every node that fits, and then check your answer.${selected.length > 0 ? ` Selected: ${selected.toSorted().join(", ")}.` : ""}`;
    const replicas = node_names.length > 3 ? `Of ${node_names.length} nodes, A, B and C are the cart's replicas. ` : "";
    return `${replicas}${node_names.length > 1 ? "Tap a node, and then a move" : "Tap a move"}. You have ${moves_max} moves.`;
  };

  const render = () => {
    const hadFocus = dock.contains(document.activeElement);
    [main.textContent] = mainCommand();
    main.className = main.textContent === "Skip" ? "plain" : "kv-button";
    problem.replaceChildren(error && refusal(error), error && !view ? button("Try again", () => send(() => ({}))) : "");
    hint.hidden = offers.hidden = !isOpen() || isPointing();
    undo.hidden = restart.hidden = hint.hidden || view?.moves.length === 0;
    if (!view) return;
    root.dataset.state = view.status;
    if (!scene.box.isConnected) stage.replaceChildren(scene.box);
    scene.select((name) => isOpen() && selected.includes(name));
    const parts = leadParts(view);
    const text = parts.map((it) => (typeof it === "string" ? it : it.textContent)).join("");
    if (text !== lead.textContent) lead.replaceChildren(...parts);
    const moves = runs[shown.run]?.run.moves ?? [];
    const wasInTrail = trail.contains(document.activeElement);
    trail.replaceChildren(...moves.map(trailItem));
    const current = /** @type {HTMLElement | null} */ (trail.querySelector("[aria-current]"));
    if (wasInTrail) current?.focus();
    if (current) trail.scrollLeft += current.getBoundingClientRect().right - trail.getBoundingClientRect().right;
    const told = isPointing() || !moves[shown.index] ? instructions(view) : moves[shown.index].caption;
    // A caption's first sentence is its claim, and the rest is the evidence.
    const [, claim = "", evidence = told] =
      (!(isOpen() && message) && moves[shown.index] && !isPointing() && told.match(/^(.+?\.)(.*)$/)) || [];
    caption.replaceChildren(element("b", {}, isOpen() && message ? `${message} ` : claim), evidence);
    // The buttons stay in the page, so that none loses the focus.
    for (const [at, offer] of view.offers.entries()) {
      const made =
        offers.children[at] ??
        offers.appendChild(
          button(
            "",
            () => {
              const move = moveOf(offer);
              send((moves) => ({ moves: [...moves, move] }));
            },
            { className: "", title: offer.about },
          ),
        );
      const node = offer.has_node
        ? [/^(put|get|edit|delete)$/.test(offer.kind) ? " via " : " ", element("b", {}, selected[0])]
        : [];
      made.replaceChildren(offer.label, ...node);
      made.classList.toggle("is-impossible", !offer.possible.includes(moveOf(offer)));
    }
    if (hadFocus && !isRendered(document.activeElement)) (hint.hidden ? main : hint).focus({ preventScroll: true });
  };

  const styles = ["modules/challenge/parts.css", "modules/challenge/store.css", "modules/puzzle/puzzle.css"];
  await Promise.all([load(...styles), play ?? places.load()]);
  parent.replaceChildren(root);
  render();
  lead.focus({ preventScroll: true });
  const { moves, hints } = (!play && places.get(anchor)) || {};
  hasPlace = !!moves;
  send(() => ({ moves, hints })).then(() => {
    if (document.activeElement?.matches("a, button")) return;
    const first = offers.hidden ? root.querySelector('[data-seat][role="button"]') : offers.firstElementChild;
    /** @type {HTMLElement} */ (first ?? main).focus({ preventScroll: true });
  });
  return {
    destroy() {
      clearTimeout(timer);
      root.remove();
    },
  };
}
