// Shows a counterexample of the whole design on the user's own boxes and arrows. Its steps come from the search.

const TONES = { step: "request", fault: "error", violation: "error" };

/** @param {BoardScene} scene @param {SystemStep[]} steps @returns {BoardRun} */
export function systemRun({ shapes, links }, steps) {
  /** Returns the drawn boxes that a box of the run stands for. A store can be several. @param {string} id */
  const shapesOf = (id) => shapes.filter((it) => it.runsAs === id);
  /** Returns the drawn arrows between two boxes of the run. A pull is drawn against its messages. @param {string[]} ends */
  const pathsOf = ([source, target]) => {
    const pairs = links.flatMap(({ from, to }) => [
      [from, to],
      [to, from],
    ]);
    const joined = pairs.filter(([from, to]) => from.runsAs === source && to.runsAs === target);
    // A setting can imply an arrow that isn't drawn.
    const implied = [shapesOf(source)[0], shapesOf(target)[0]];
    return joined.length > 0
      ? [...new Map(joined.map((it) => [it[1], it])).values()]
      : implied.every(Boolean)
        ? [implied]
        : [];
  };
  return {
    length: steps.length,
    frameAt(index) {
      const { seconds, kind, boxes, arrow, caption, inside } = steps[index];
      /** @type {BoardMark} */
      const mark =
        kind === "step"
          ? { state: "active" }
          : kind === "violation"
            ? { state: "wrong", tone: "bad", badge: "wrong result" }
            : { state: arrow ? "troubled" : "down", tone: "bad", badge: arrow ? "" : "failure" };
      const marks = new Map(boxes.flatMap(shapesOf).map(({ key }) => [key, mark]));
      const trips = (arrow ? pathsOf(boxes) : []).map((path) => ({ path, label: `${index + 1}`, tone: TONES[kind] }));
      const script = steps.find((it) => it.inside?.store === inside?.store)?.inside?.script;
      const href = script ? `play.html#${new URLSearchParams({ script, line: `${inside?.line}` })}` : undefined;
      return { caption, marks, trips, scenery: [], time: `${Number(seconds.toFixed(3))} s`, href, store: inside?.store };
    },
  };
}
