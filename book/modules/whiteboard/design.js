// The design that is being edited. Its only lasting state is the text of its file, so undo restores an earlier text.
// An edit changes the sketch at once, and the text follows when the call returns.
import { call } from "../core/call.js";

const UNDO_STEPS_MAX = 200;

/**
 * @param {BoardView} view @param {string | undefined} scenario
 * @param {{ onUpdate(): void, onChange(state: BoardState): void, onError(error: Error): void }} listeners
 */
export function createDesign(view, scenario, { onUpdate, onChange, onError }) {
  /** @type {{ undo: string[], redo: string[] }} */
  const history = { undo: [], redo: [] };
  let [sketch, queue, pending] = [view.sketch, Promise.resolve(), 0];
  const state = () => ({ text: view.text, ready: view.ready, problems: view.problems });

  /** Runs calls one at a time, so that each sees the result of the one before. @param {() => Promise<void>} work */
  const enqueue = (work) => {
    pending += 1;
    queue = queue
      .then(work)
      .catch(onError)
      .then(() => {
        pending -= 1;
        if (pending > 0) return;
        sketch = view.sketch;
        onUpdate();
      });
    onUpdate();
    return queue;
  };
  /** Returns whether the text changed, and if so pushes the old one. @param {EditRequest} request @param {string[]} stack */
  const apply = async (request, stack) => {
    const before = view.text;
    view = await call("board/edit", { scenario, text: before, ...request });
    if (view.text === before) return false;
    stack.push(before);
    if (stack.length > UNDO_STEPS_MAX) stack.shift();
    onChange(state());
    return true;
  };
  /** @param {EditRequest} request */
  const change = (request) =>
    enqueue(async () => {
      if (await apply(request, history.undo)) history.redo = [];
    });
  /** @param {"undo" | "redo"} from @param {"undo" | "redo"} to */
  const travel = (from, to) =>
    enqueue(async () => {
      if (history[from].length === 0) return;
      await apply({ text: history[from].at(-1) }, history[to]);
      history[from].pop();
    });

  /** The number of calls whose result the sketch can't anticipate. An edit must wait for them, or it would revert them. */
  let replacements = 0;
  /** @param {Promise<void>} done */
  const replacing = async (done) => {
    replacements += 1;
    await done;
    replacements -= 1;
  };
  const settled = async () => {
    while (pending > 0) await queue;
  };
  /** @param {(sketch: Sketch) => void} mutate @returns {Promise<void>} */
  const edit = (mutate) => {
    if (replacements > 0 && pending > 0) return settled().then(() => edit(mutate));
    if (!sketch) return queue;
    const next = structuredClone(sketch);
    mutate(next);
    if (JSON.stringify(next) === JSON.stringify(sketch)) return queue;
    sketch = next;
    return change({ sketch });
  };

  return {
    /** The latest reply. */
    view: () => view,
    /** The sketch with all edits so far, or null if the file can't be read. */
    sketch: () => sketch,
    isBusy: () => pending > 0,
    /** @param {"undo" | "redo"} way */
    can: (way) => history[way].length > 0,
    state: () => settled().then(state),
    edit,
    /** @param {string} text */
    setText: (text) => replacing(change({ text })),
    /** @param {SettingEdit[]} fix */
    applyFix: (fix) => replacing(change({ fix })),
    undo: () => replacing(travel("undo", "redo")),
    redo: () => replacing(travel("redo", "undo")),
    /** Switches to another design. @param {string} text */
    open: (text) =>
      replacing(
        enqueue(async () => {
          view = await call("board/edit", { scenario, text });
          [history.undo, history.redo] = [[], []];
        }),
      ),
  };
}

/** @typedef {ReturnType<typeof createDesign>} BoardDesign */
