// Each lens draws one mechanism in the room below the replicas. It reads only the frame, so it explains any run.
import { centerOf } from "./cast.js";
import { arrowhead, box, chip, chipWidth, label, line, mark, valueChip, valueText, WIDTH } from "./shapes.js";

/** @typedef {(frame: SceneFrame, cast: import("./cast.js").Cast) => (SVGElement | string)[]} Lens */

const LINE_HEIGHT = 16;
/** The most entries that are drawn of each log, and the most versions on the axis of timestamps. */
const [ENTRIES_MAX, TIMESTAMPS_MAX] = [2, 3];

/** @param {SceneRequest} request */
const quorumOf = ({ is_write, needed }) => `${is_write ? "W" : "R"} = ${needed}`;

/** Shades the replicas that counted toward the latest write and the latest read, and says whether the groups overlap. @type {Lens} */
function count({ requests }, { row, lens }) {
  const groups = requests
    .map((request) => ({ request, seats: row.filter((it) => request.counted.includes(it.node)) }))
    .filter((it) => it.seats.length > 0);
  const step = (lens.height - LINE_HEIGHT) / 2;
  const bands = groups.flatMap(({ request, seats }) => {
    const { is_write, outcome, counted } = request;
    const [margin, bottom] = is_write ? [3, lens.y + LINE_HEIGHT + step] : [6, lens.y + lens.height];
    const tone = outcome === "ok" ? "work" : "broken";
    const shades = seats.flatMap((first) => {
      if (seats.includes(row[first.column - 1])) return [];
      const last = seats.find((it) => it.column >= first.column && !seats.includes(row[it.column + 1])) ?? first;
      const [x, y] = [first.x - margin, first.y - margin];
      return box({ x, y, width: last.x + last.width + margin - x, height: bottom - y }, 12, `scene-band is-${tone}`);
    });
    const isOwn = (/** @type {typeof seats[0]} */ seat) =>
      groups.every((it) => it.request === request || !it.seats.includes(seat));
    const x = centerOf(seats.find(isOwn) ?? seats[0]);
    const verb = outcome !== "ok" ? `got ${counted.length} of` : is_write ? "waited for" : "used";
    return [
      ...shades,
      label(x, bottom - 10 - LINE_HEIGHT, `is-${tone} is-light`, `${is_write ? "write" : "read"} ${verb}`),
      label(x, bottom - 10, `is-${tone}`, quorumOf(request)),
    ];
  });
  // Only a read that succeeds after the write has to overlap it.
  if (groups.length < 2 || groups[1].request.is_write || groups[1].request.outcome !== "ok") return bands;
  const shared = groups[0].seats.filter((it) => groups[1].seats.includes(it));
  const verdicts = shared.map((it) => label(centerOf(it), lens.y + 4, "", "in both"));
  const between = groups.every((it) => !it.seats.includes(row[1])) ? row[1] : groups[1].seats[0];
  return [
    ...bands,
    ...(shared.length > 0 ? verdicts : [label(centerOf(between), lens.y + 4, "is-broken", "no overlap")]),
  ];
}

/** Lists the replies that the latest request needed, which shows when a fallback node took a replica's place. @type {Lens} */
function hints({ requests }, { row, lens, nameOf }) {
  const request = requests.at(-1);
  if (!request?.needed) return [];
  const { is_write, counted, needed, replies } = request;
  const [slots, y] = [Math.max(needed, counted.length), lens.y + Math.min(lens.height - 15, 46)];
  const width = Math.min(150, WIDTH / slots - 4);
  const drawSlot = (/** @type {unknown} */ _, /** @type {number} */ at) => {
    const [node, x] = [counted[at], WIDTH / 2 + (at - slots / 2) * (width + 4) + 2];
    const written = row.some((it) => it.node === node) ? "stored it" : "keeps a hint";
    const did = is_write ? written : `had ${replies[at]?.map(valueText).join(", ")}`;
    return [
      box({ x, y: y - 14, width, height: 28 }, 8, `scene-band is-${node ? "work" : "broken"}`),
      mark(x + 14, y, !!node),
      label(x + width / 2 + 10, y, node ? "is-work" : "is-broken", node ? `${nameOf(node)} ${did}` : "no reply"),
    ];
  };
  const title = `the ${is_write ? "write" : "read"} needed ${quorumOf(request)}`;
  return [label(WIDTH / 2, y - 27, "is-work", title), ...Array.from({ length: slots }, drawSlot).flat()];
}

/** Draws the end of each replica's log. @type {Lens} */
function log({ nodes }, cast) {
  const entries = cast.row.flatMap((seat) => {
    const own = nodes.find((it) => it.node === seat.node)?.log.slice(-ENTRIES_MAX) ?? [];
    const area = { x: seat.x, y: cast.lens.y, width: seat.width, height: 28 * ENTRIES_MAX + 6 };
    const chips = own.map(({ index, text, state }, at) =>
      chip(centerOf(seat), area.y + 17 + 28 * at, {
        text: `#${index} ${text ?? "delete"}`,
        tone: { applied: "work", logged: "waiting", discarded: "broken" }[state],
        isStruck: state === "discarded",
      }),
    );
    return [box(area, 8, "scene-shelf"), ...chips];
  });
  const isWaiting = nodes.some((node) => node.log.slice(-ENTRIES_MAX).some((it) => it.state === "logged"));
  const legend = isWaiting ? "the logs: a dashed entry isn't applied yet" : "the new entries in each replica's log";
  return [...entries, label(WIDTH / 2, cast.lens.y + 28 * ENTRIES_MAX + 17, "is-soft", legend)];
}

/** Returns a version's chip. One that no replica has is struck out, in red if it should still exist. @param {SceneVersion} version @param {string} tag */
function versionChip({ value, is_held }, tag) {
  const isLost = value.age === "current" && !value.is_tombstone;
  return { ...valueChip(value), tag, ...(is_held ? {} : { tone: isLost ? "broken" : "gone", isStruck: true }) };
}

/** @type {Lens} */
function timestamps({ versions }, cast) {
  const shown = versions.slice(-TIMESTAMPS_MAX).sort((a, b) => a.timestamp_ms - b.timestamp_ms);
  const y = cast.lens.y + cast.lens.height / 2 - 8;
  const chips = shown.map((version, at) =>
    chip(
      ((at + 0.5) * (WIDTH - 16)) / TIMESTAMPS_MAX,
      y,
      versionChip(version, `${(version.timestamp_ms / 1e3).toFixed(2)} s`),
    ),
  );
  const axis = [line(`M2 ${y}H${WIDTH - 8}`, "is-soft"), arrowhead([0, y], [WIDTH - 1, y], "soft")];
  return [...axis, ...chips, label(WIDTH / 2, y + 26, "is-work", "the highest timestamp wins")];
}

/** @type {Lens} */
function vectors({ versions }, cast) {
  const countIn = (/** @type {SceneVersion} */ { vector }, /** @type {number} */ node) =>
    vector.find((it) => it.node === node)?.count ?? 0;
  const covers = (/** @type {SceneVersion} */ a, /** @type {SceneVersion} */ b) =>
    a !== b && b.vector.every((it) => countIn(a, it.node) >= it.count);
  const heads = versions.filter((version) => !versions.some((it) => covers(it, version))).slice(-2);
  const parent = versions.findLast((version) => heads.every((it) => covers(it, version)));
  const writers = cast.row.filter(({ node }) => heads.some((it) => countIn(it, node) > 0));
  const chipOf = (/** @type {SceneVersion} */ version) =>
    versionChip(version, `[${writers.map(({ name, node }) => `${name}:${countIn(version, node)}`).join(" ")}]`);

  // Hints make the cards taller, which leaves no room for the legend.
  const textHeight = (cast.lens.height > 6 * LINE_HEIGHT ? 2 : 1) * LINE_HEIGHT;
  const middle = cast.lens.y + (cast.lens.height - textHeight) / 2 - 2;
  const [left, right] = [WIDTH * 0.22, WIDTH * (parent ? 0.75 : 0.5)];
  const drawings = heads.flatMap((head, at) => {
    const y = middle + (at - (heads.length - 1) / 2) * 26;
    if (!parent) return [chip(right, y, chipOf(head))];
    const from = [left + chipWidth(chipOf(parent)) / 2 + 2, middle];
    const to = [right - chipWidth(chipOf(head)) / 2 - 2, y];
    return [line(`M${from}L${to}`, "is-work"), arrowhead(from, to, "work"), chip(right, y, chipOf(head))];
  });
  const bottom = cast.lens.y + cast.lens.height;
  const isPurged = heads.length === 1 && heads[0].value.is_tombstone && !heads[0].is_held;
  const [rule, tone] =
    heads.length > 1
      ? ["neither vector covers the other, so both stay", "work"]
      : isPurged
        ? ["no replica has the tombstone anymore", parent?.is_held ? "broken" : "soft"]
        : [parent ? "the larger vector replaces the smaller one" : "", "work"];
  return [
    ...drawings,
    parent ? chip(left, middle, chipOf(parent)) : "",
    rule && label(WIDTH / 2, bottom - textHeight + 8, `is-${tone}`, rule),
    textHeight > LINE_HEIGHT
      ? label(WIDTH / 2, bottom - 8, "is-soft", "a vector counts the writes through each node")
      : "",
  ];
}

/** @type {Record<SceneLens, Lens>} */
export const LENSES = {
  count,
  hints,
  log,
  versions: (frame, cast) => (frame.has_vectors ? vectors : timestamps)(frame, cast),
};
