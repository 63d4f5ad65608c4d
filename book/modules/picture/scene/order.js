// The lenses about the order of writes: the replicated log, timestamps, version vectors and idempotency keys.
import { centerOf } from "./cast.js";
import { count } from "./replicas.js";
import {
  arrow,
  arrowhead,
  box,
  chip,
  chipWidth,
  firstFitting,
  LINE_HEIGHT,
  label,
  line,
  optional,
  valueChip,
  valuesChip,
  WIDTH,
} from "./shapes.js";

/** The most entries that are drawn of each log, and the most writes on an axis. */
const [ENTRIES_MAX, WRITES_MAX] = [3, 3];
const ENTRY_HEIGHT = 26;

/** Without a log, nothing orders two clients' requests, so each has a lane of its own. @type {Lens} */
function lanes({ requests }, { area }) {
  const own = requests.filter((it) => it.client);
  const clients = [...new Set(own.map((it) => it.client))].slice(0, 2);
  const axes = clients.flatMap((_, lane) =>
    arrow([2, area.y + 20 + 34 * lane], [WIDTH - 1, area.y + 20 + 34 * lane], "soft"),
  );
  const chips = own.flatMap(({ client, is_write, values, outcome }, at) => {
    const lane = clients.indexOf(client);
    const text = is_write
      ? `${client} writes`
      : `${client} sees ${outcome === "ok" ? valuesChip(values).text : outcome}`;
    const content = { text, tag: is_write ? outcome : "", tone: is_write ? "work" : "unconfirmed", widthMax: 136 };
    return lane < 0 ? [] : chip(70 + 68 * at, area.y + 20 + 34 * lane, content);
  });
  return [
    ...axes,
    ...chips,
    area.height > 90 && own.length > 0 ? optional(label(WIDTH - 22, area.y + 76, "is-soft", "time")) : "",
  ];
}

/** Draws the end of each replica's log. @type {Lens} */
export function log(frame, cast) {
  const { nodes, has_leaders, logLegend } = frame;
  const { row, area, frames } = cast;
  if (!has_leaders)
    return (frames.some((it) => it.requests.some((it) => it.client)) && area.height > 66 ? lanes : count)(frame, cast);
  const lines = Math.min(
    logLegend && row.length <= 3 ? ENTRIES_MAX : 2,
    Math.floor((area.height - LINE_HEIGHT - 6) / ENTRY_HEIGHT),
  );
  if (lines < 1) return [];
  const entriesOf = (/** @type {Seat} */ seat) =>
    nodes.find((it) => it.node === seat.nodes[0])?.log.slice(-lines) ?? [];
  const hasRivals = row.flatMap(entriesOf).some((it) => it.state === "rejected");
  const entries = row.flatMap((seat) => {
    const shelf = { x: seat.x, y: area.y, width: seat.width, height: ENTRY_HEIGHT * lines + 4 };
    const chips = entriesOf(seat).map(({ index, term, text, state }, at, all) => {
      const outcome = hasRivals ? (state === "rejected" ? "fails" : state === "applied" ? "wins" : "") : "";
      const made = chip(centerOf(seat), shelf.y + 15 + ENTRY_HEIGHT * at, {
        text: logLegend ? `#${index} t${term}` : `#${index} ${text ?? "delete"}`,
        tag: logLegend ? firstFitting([text ?? ""], Math.max(20, seat.width - 68)) : outcome,
        tone: { applied: "work", logged: "waiting", rejected: "broken", discarded: "broken" }[state],
        isStruck: state === "discarded",
        widthMax: seat.width - 2,
      });
      return optional(made, (at < all.length - 1 && !hasRivals) || row.length > 3);
    });
    return [box(shelf, 8, "scene-shelf"), ...chips];
  });
  const isWaiting = row.flatMap(entriesOf).some((it) => it.state === "logged");
  const legend =
    logLegend ??
    (isWaiting ? "only new or unapplied (dashed) log entries" : "each replica has the leader's log, in its order");
  const areAlike = row.every(
    (seat) => `${entriesOf(seat).map((it) => it.text)}` === `${entriesOf(row[0]).map((it) => it.text)}`,
  );
  const text =
    logLegend || isWaiting || (areAlike && entriesOf(row[0]).length > 0)
      ? legend
      : "the new entries in each replica's log";
  const y = area.y + ENTRY_HEIGHT * lines + 14;
  if (hasRivals)
    return [...entries, label(WIDTH / 2, y, "is-work", "a write fails if the key has changed since its read")];
  return [...entries, optional(label(WIDTH / 2, y, "is-soft", text))];
}

/** Draws the writes in the order of their arrival, with their idempotency keys. @type {Lens} */
export function retries({ requests }, { area }) {
  const writes = requests.filter((it) => it.is_write && it.values.length > 0).slice(-WRITES_MAX);
  const y = area.y + 30;
  if (writes.length === 0 || area.height < 70) return [];
  const drawings = writes.flatMap(({ values, token, is_skipped, client, outcome }, at) => {
    const [x, { text }] = [((at + 0.5) * (WIDTH - 16)) / WRITES_MAX, valuesChip(values)];
    const isUnanswered = (/** @type {SceneRequest} */ it) => it.client === client && it.outcome === "timeout";
    const isRetry = writes.slice(0, at).some((it) => isUnanswered(it) && valuesChip(it.values).text === text);
    const tone = is_skipped ? "gone" : isRetry ? "broken" : "unconfirmed";
    const fate = is_skipped ? `key ${token} seen: skip` : isRetry && outcome === "ok" && "applied again";
    return [
      optional(label(x, y - 21, "is-soft", firstFitting([`${client ?? "Client"}${isRetry ? "'s retry" : ""}`], 110))),
      " ",
      chip(x, y, { text, tag: token === null ? "" : `(key ${token})`, tone, isStruck: is_skipped, widthMax: 110 }),
      fate ? label(x, y + 23, is_skipped ? "is-work" : "is-broken", firstFitting([fate], 130)) : "",
      " ",
    ];
  });
  return [...arrow([2, y], [WIDTH - 1, y], "soft"), ...drawings];
}

/** Returns a version's chip. One that no replica has is struck out, in red if it should still exist. @param {SceneVersion} version @param {string} tag */
function versionChip({ value, is_held }, tag) {
  const isLost = value.age === "current" && !value.is_tombstone;
  return { ...valueChip(value), tag, ...(is_held ? {} : { tone: isLost ? "broken" : "gone", isStruck: true }) };
}

/** @type {Lens} */
function timestamps({ versions, requests }, { area }) {
  const shown = versions.slice(-WRITES_MAX).sort((a, b) => a.timestamp_ms - b.timestamp_ms);
  const y = area.y + Math.min(36, area.height - 38);
  if (shown.length === 0 || area.height < 50) return [];
  const clientOf = (/** @type {SceneVersion} */ { value }) =>
    requests.findLast((it) => it.is_write && it.values[0]?.text === value.text)?.client;
  const chips = shown.flatMap((version, at) => {
    const [x, time] = [((at + 0.5) * (WIDTH - 16)) / WRITES_MAX, `${(version.timestamp_ms / 1e3).toFixed(2)} s`];
    const isOverruled =
      !version.is_held && clientOf(version) && clientOf(version) !== clientOf(shown[shown.length - 1]);
    const content = { ...versionChip(version, time), ...(isOverruled ? { tone: "broken" } : {}), widthMax: 112 };
    if (y - area.y < 30) return [chip(x, y, content)];
    return [label(x, y - 21, "is-soft", time), " ", chip(x, y, { ...content, tag: "" })];
  });
  return [
    ...arrow([2, y], [WIDTH - 1, y], "soft"),
    ...chips,
    label(WIDTH / 2, y + 26, "is-work", "the highest timestamp wins"),
  ];
}

/** @type {Lens} */
function vectors({ versions, wires }, cast) {
  const countIn = (/** @type {SceneVersion} */ { vector }, /** @type {number} */ node) =>
    vector.find((it) => it.node === node)?.count ?? 0;
  const covers = (/** @type {SceneVersion} */ a, /** @type {SceneVersion} */ b) =>
    a !== b && b.vector.every((it) => countIn(a, it.node) >= it.count);
  const heads = versions.filter((version) => !versions.some((it) => covers(it, version))).slice(-2);
  const parent = versions.findLast((version) => heads.every((it) => covers(it, version)));
  const writers = [...new Set(heads.flatMap((it) => it.vector.map((it) => it.node)))];
  writers.sort((a, b) => cast.nameOf(a).localeCompare(cast.nameOf(b)));
  if (heads.length === 0 || cast.area.height < 66) return [];
  const chipOf = (/** @type {SceneVersion} */ version) =>
    versionChip(version, `[${writers.map((it) => `${cast.nameOf(it)}:${countIn(version, it)}`).join(" ")}]`);

  // Hints make the cards taller, which leaves no room for the legend.
  const textHeight = (cast.area.height > 6 * LINE_HEIGHT ? 2 : 1) * LINE_HEIGHT;
  const middle = cast.area.y + (cast.area.height - textHeight) / 2 - 2;
  const [left, right] = [WIDTH * 0.2, WIDTH * (parent ? 0.745 : 0.5)];
  const drawings = heads.flatMap((head, at) => {
    const y = middle + (at - (heads.length - 1) / 2) * 26;
    if (!parent) return [chip(right, y, chipOf(head))];
    const from = [left + chipWidth({ ...chipOf(parent), widthMax: 2 * left }) / 2 + 2, middle];
    const to = [right - chipWidth(chipOf(head)) / 2 - 2, y];
    return [line(`M${from}L${to}`, "is-work"), arrowhead(from, to, "work"), chip(right, y, chipOf(head))];
  });
  const bottom = cast.area.y + cast.area.height;
  const isPurged = heads.length === 1 && heads[0].value.is_tombstone && !heads[0].is_held;
  const sent = wires.find((it) => it.purpose === "sync" && it.values[0]?.is_tombstone);
  const whyPurged = sent
    ? `${cast.nameOf(sent.from)} kept the tombstone until ${cast.nameOf(sent.to)} had it too`
    : "no old copy is left, so the tombstone can go";
  const [rule, tone] =
    heads.length > 1
      ? heads.every((it) => it.is_held)
        ? ["neither vector covers the other, so both stay", "work"]
        : ["neither vector covers the other, but one is gone", "broken"]
      : isPurged
        ? parent?.is_held
          ? ["no replica remembers the delete", "broken"]
          : [whyPurged, "work"]
        : [parent ? "the larger vector replaces the smaller one" : "", "work"];
  return [
    ...drawings,
    parent ? chip(left, middle, { ...chipOf(parent), widthMax: 2 * left }) : "",
    rule && label(WIDTH / 2, bottom - textHeight + 8, `is-${tone}`, rule),
    textHeight > LINE_HEIGHT
      ? optional(label(WIDTH / 2, bottom - 8, "is-soft", "a vector counts the writes through each node"))
      : "",
  ];
}

/** Draws the latest updates of a CRDT, and the value that they merge into. @type {Lens} */
function merge({ requests, nodes }, { area }) {
  const updates = requests.filter((it) => it.is_write && it.outcome === "ok" && it.values.length > 0).slice(-2);
  const copies = nodes.flatMap((it) => it.values).filter((it) => it.text);
  const fullest = copies.toSorted((a, b) => `${b.text}`.length - `${a.text}`.length)[0];
  if (updates.length === 0 || !fullest || area.height < 72) return [];
  const [merged, middle] = [{ ...valueChip(fullest), widthMax: 150 }, area.y + (area.height - LINE_HEIGHT) / 2 - 2];
  const drawings = updates.flatMap(({ client, values }, at) => {
    const content = { text: `${client ?? "Client"} adds ${valuesChip(values).text}`, tone: "work", widthMax: 150 };
    const y = middle + (at - (updates.length - 1) / 2) * 26;
    const way = arrow([80 + chipWidth(content) / 2 + 2, y], [280 - chipWidth(merged) / 2 - 2, middle], "work");
    return [...way, chip(80, y, content)];
  });
  const rule = label(WIDTH / 2, area.y + area.height - 8, "is-work", "a merge keeps every update");
  return [...drawings, chip(280, middle, merged), rule];
}

/** @type {Lens} */
export const versions = (frame, cast) =>
  (frame.has_leaders ? log : frame.is_merged ? merge : frame.has_vectors ? vectors : timestamps)(frame, cast);
