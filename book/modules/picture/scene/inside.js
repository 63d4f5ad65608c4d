// The lens that looks inside one node: its memory above, and its disk below.
import { words } from "../narrator/words.js";
import { centerOf } from "./cast.js";
import { arrow, box, chip, firstFitting, label, line, optional, textWidth, valueChip, WIDTH } from "./shapes.js";

const MEMORY = { x: 10, y: 90, width: WIDTH - 20, height: 90 };
const DISK = { ...MEMORY, y: 200, height: 92 };
const [LEFT, RIGHT] = [MEMORY.x + 8, MEMORY.x + MEMORY.width - 8];
const [CHIPS_MAX, FILES_MAX, FILE_WIDTH_MAX, FILE_GAP] = [3, 40, 56, 3];
/** A smaller fill wouldn't be visible in the memory's bar. */
const FILL_MIN = 0.03;
/** A memtable is only a part of the memory, so its bar is shorter. */
const MEMTABLE_FRACTION = 0.3;

const FLOW_EFFECTS = {
  replay: "rebuilds the memory",
  flush: "empties the memtable",
  append: "each put costs disk I/O",
};

/** @param {{ bytes: number }[]} files */
const bytesOf = (files) => files.reduce((sum, it) => sum + it.bytes, 0);
/** @param {SceneFile} file */
const isSearched = ({ lookup }) => lookup === "missed" || lookup === "found";

/** Draws chips in one row. @param {Chip[]} chips @param {number} y */
const drawChips = (chips, y) =>
  chips.map((it, at) => {
    const width = (RIGHT - LEFT + 8) / chips.length;
    return chip(LEFT - 4 + (at + 0.5) * width, y, { ...it, widthMax: width - 2 });
  });

/** Gives each file its place. The files of both runs have one scale. @param {SceneInside} inside @param {Cast} cast @param {number} top @param {number} bottom */
function placeFiles({ files }, { frames, compared = [] }, top, bottom) {
  const shown = files.slice(0, FILES_MAX);
  const all = [...frames, ...compared]
    .map((it) => it.inside?.files.slice(0, FILES_MAX) ?? [])
    .filter((it) => it.length > 0);
  const scale = Math.min(
    ...[...all, shown].map((it) => (RIGHT - LEFT - (FILE_GAP + 2) * it.length) / bytesOf(it)),
    FILE_WIDTH_MAX / Math.min(...shown.map((it) => it.bytes)),
  );
  let x = LEFT;
  return shown.map((file) => {
    const place = { x, y: top, width: 2 + file.bytes * scale, height: bottom - top };
    x += place.width + FILE_GAP;
    return { file, place };
  });
}

/** Draws a read of a key that isn't in the memtable, and the filters that it asks. @param {SceneInside} inside @param {ReturnType<typeof placeFiles>} placed */
function drawLookup({ sought, files }, placed) {
  const skipped = files.filter((it) => it.lookup === "skipped");
  const sample = skipped.find((it) => it.bits.includes(true)) ?? skipped[0];
  const hasFilters = !!sample || files.some((it) => it.bits.length > 0);
  const filterY = MEMORY.y + MEMORY.height - 20;
  const paths = placed.flatMap(({ file, place }) => {
    const x = centerOf(place);
    const bits = file.bits.length > 0 ? file.bits : [isSearched(file)];
    const cells = bits.map((isSet, at) => {
      const width = place.width / bits.length;
      return box(
        { x: place.x + at * width, y: filterY, width, height: 13 },
        0,
        isSet ? "scene-fill is-soft" : "scene-bit",
      );
    });
    const start = hasFilters ? [x, filterY + 14] : [WIDTH / 2, MEMORY.y + 50];
    const way = isSearched(file)
      ? arrow(
          start,
          [x, hasFilters ? place.y : MEMORY.y + MEMORY.height],
          "work",
          "",
          hasFilters ? undefined : [x, place.y],
        )
      : [];
    return file.lookup === "unvisited" ? [] : [...(hasFilters ? cells : []), ...way];
  });
  if (!hasFilters)
    return [
      ...paths,
      chip(WIDTH / 2, MEMORY.y + 39, { text: `${sought} isn't in the memtable`, tone: "plain", widthMax: 300 }),
    ];
  const bits = sample?.bits.map(Number).join(" ");
  const texts = bits
    ? [`hash(${sought}) picks these bits: ${bits}`, "a stored key sets all its bits, so 0 means absent"]
    : [`each file's filter is asked about ${sought}`, "an empty box means that the key is absent"];
  return [
    label(WIDTH / 2, MEMORY.y + 34, "is-work", firstFitting([texts[0]], RIGHT - LEFT)),
    " ",
    label(WIDTH / 2, MEMORY.y + 53, "is-work is-light", texts[1]),
    " ",
    ...paths,
  ];
}

/** Draws the keys in the order of their last use. @param {UsedKey[]} recency */
function drawRecency(recency) {
  const [y, pitch] = [MEMORY.y + 48, (RIGHT - LEFT) / recency.length];
  const evicted = recency.filter((it) => it.is_evicted).length;
  const keys = recency.map(({ is_evicted }, at) =>
    box(
      { x: LEFT + at * pitch, y, width: Math.max(1, pitch - 2), height: 16 },
      2,
      is_evicted ? "scene-bar is-broken" : "scene-fill is-work",
    ),
  );
  return [
    ...keys,
    label(LEFT, y + 29, "is-start is-broken", `${evicted} least recently used: evicted`),
    " ",
    label(RIGHT, y + 29, "scene-note is-work", "newest"),
  ];
}

/** Draws the time since the key's write, and where its TTL ends. @param {SceneInside} inside */
function drawLifetime({ age_ms, ttl_ms }) {
  if (age_ms === null) return [];
  const y = MEMORY.y + 38;
  const [hasEnded, end] = [ttl_ms !== null && age_ms > ttl_ms, RIGHT - 44];
  const bar = {
    x: LEFT + 56,
    y: y - 11,
    width: (end - LEFT - 56) * (hasEnded ? Math.max(0.5, (ttl_ms ?? 0) / age_ms) : 1),
    height: 22,
  };
  return [
    line(`M${bar.x} ${y}H${end}`, "is-soft"),
    box(bar, 4, `scene-bar is-${ttl_ms === null ? "soft" : "work"}`),
    label(LEFT, y, "is-start is-soft", "written"),
    " ",
    label(
      centerOf(bar),
      y,
      ttl_ms === null ? "is-soft" : "is-work",
      ttl_ms === null ? "no TTL: valid forever" : "valid for its TTL",
    ),
    " ",
    label(RIGHT, y, "scene-note is-soft", "now"),
    " ",
  ];
}

/** @param {ShownFrame} frame @param {SceneInside} inside @param {Cast} cast */
function drawMemory({ others, nodes }, inside, cast) {
  const { memory_bytes, memory_bytes_max, has_sstables, entries, recency, files } = inside;
  const fill = memory_bytes_max > 0 ? Math.min(1, memory_bytes / memory_bytes_max) : 0;
  const isFull = !has_sstables && fill > 0.9 && !!others?.failures;
  const hasBar = cast.lens === "inside" && (fill > FILL_MIN || files.length > 0) && memory_bytes_max > 0;
  const track = {
    x: LEFT,
    y: MEMORY.y + 26,
    width: (RIGHT - LEFT) * (has_sstables ? MEMTABLE_FRACTION : 1),
    height: 12,
  };
  const limit = words.size(memory_bytes_max);
  const size = has_sstables
    ? `memtable, flushed at ${limit}`
    : isFull
      ? `full at ${limit}`
      : `${words.size(memory_bytes)} of ${limit}`;
  const bar = [
    label(RIGHT, MEMORY.y + 13, `scene-note is-${isFull ? "broken" : "soft"}`, size),
    " ",
    box(track, 6, "scene-fill is-faint"),
    box({ ...track, width: track.width * fill }, 6, `scene-fill is-${isFull ? "broken" : "work"}`),
  ];
  const chips = entries
    .slice(-CHIPS_MAX)
    .map(({ key, value }) => ({ ...valueChip(value), text: `${key} = ${valueChip(value).text}` }));
  const hasCrashed = nodes.some((it) => it.node === inside.node && (it.is_down || it.is_back));
  const hasExpired = inside.ttl_ms !== null && (inside.age_ms ?? 0) > inside.ttl_ms;
  const empty = hasExpired ? "expired and removed" : !hasBar && (hasCrashed ? "erased by the crash" : "empty");
  const y = MEMORY.y + (hasBar || cast.lens === "expiry" ? 70 : 50);
  const contents = recency.some((it) => it.is_evicted)
    ? drawRecency(recency)
    : chips.length > 0
      ? drawChips(chips, y)
      : [empty ? label(WIDTH / 2, y, hasCrashed ? "is-broken" : "is-soft", empty) : ""];
  return [...(hasBar ? bar : []), ...(cast.lens === "expiry" ? drawLifetime(inside) : []), ...contents];
}

/** Draws the files that compaction has merged into the others, if there is room. @param {number} count @param {Area} last */
function drawMerge(count, { x, y, width, height }) {
  const [left, rule] = [x + width + 34, "a merge keeps only the newest values"];
  if (count === 0 || height < 36 || left + textWidth(rule) - 26 > RIGHT) return [];
  const pitch = Math.min(12, (RIGHT - left) / count);
  const files = Array.from({ length: Math.min(count, FILES_MAX) }, (_, at) =>
    box({ x: left + at * pitch, y, width: Math.max(1, pitch - 2), height: 18 }, 1, "scene-bar is-old"),
  );
  return [
    ...files,
    ...arrow([left - 3, y + 9], [x + width + 3, y + 9], "work"),
    label(RIGHT, y + 31, "scene-note is-work", rule),
    " ",
  ];
}

/** @param {SceneInside} inside @param {ReturnType<typeof placeFiles>} placed */
function drawFiles({ files, sought, merged_files }, placed) {
  const shapes = placed.flatMap(({ file, place }) => {
    const old = { ...place, y: place.y + place.height * (1 - file.replaced), height: place.height * file.replaced };
    const tone = !sought ? "soft" : file.lookup === "found" ? "current" : isSearched(file) ? "work" : "faint";
    return [
      box(place, 2, `scene-bar scene-file is-${tone}`),
      !sought && file.replaced > 0 ? box(old, 2, "scene-fill is-old") : "",
    ];
  });
  const [y, searched] = [DISK.y + DISK.height - 12, files.filter(isSearched).length];
  if (sought) {
    const skipped = files.filter((it) => it.lookup === "skipped").length;
    return [
      ...shapes,
      label(
        WIDTH / 2,
        y,
        "is-work",
        `${words.counted(searched, "file")} read from disk${skipped > 0 ? `, ${skipped} ruled out by filters` : ""}`,
      ),
    ];
  }
  const old = Math.round((100 * files.reduce((sum, it) => sum + it.replaced * it.bytes, 0)) / bytesOf(files));
  return [
    ...shapes,
    ...drawMerge(merged_files, placed[placed.length - 1].place),
    old > 0 ? label(LEFT, y, "is-start is-old", `${old}% old values`) : "",
    " ",
    merged_files > 0 ? label(RIGHT, y, "scene-note is-work", `${merged_files} files merged away`) : "",
  ];
}

/** @type {Lens} */
export function inside(frame, cast) {
  const { inside } = frame;
  if (!inside) return [];
  const { has_wal, has_sstables, log, files, sought, is_replayed } = inside;
  const hasDisk = has_wal || has_sstables;
  const showsLog =
    has_wal &&
    log.length > 0 &&
    !sought &&
    (files.length === 0 || log.some((it) => it.state !== "durable") || is_replayed);
  const placed = placeFiles(inside, cast, DISK.y + (showsLog ? 52 : 27), DISK.y + DISK.height - 24);
  const records = log.slice(inside.has_more_records ? 1 - CHIPS_MAX : -CHIPS_MAX).map(({ text, state }) => ({
    text,
    tag: { durable: "", volatile: "(no fsync)", lost: "" }[state],
    tone: { durable: "work", volatile: "waiting", lost: "broken" }[state],
    isStruck: state === "lost",
  }));
  const contents = [
    showsLog && "write-ahead log",
    files.length > 0 && `${words.counted(files.length, "SSTable")}, ${words.size(bytesOf(files))}`,
  ];
  const [x, top, bottom] = [WIDTH / 2, MEMORY.y + MEMORY.height + 1, DISK.y - 1];
  const flow = sought ? "" : is_replayed ? "replay" : files.length > 0 ? "flush" : showsLog ? "append" : "";
  const replicas = frame.nodes.filter((it) => it.is_replica);
  const hasPeers = replicas.length > 1 && replicas.some((it) => it.node === inside.node);
  return [
    hasPeers ? optional(label(x, MEMORY.y - 13, "is-soft", `one of ${replicas.length} replicas`)) : "",
    " ",
    box(MEMORY, 8, "scene-shelf"),
    box(DISK, 8, `scene-shelf${hasDisk ? "" : " is-absent"}`),
    label(LEFT, MEMORY.y + 13, "is-start is-soft", "in memory"),
    " ",
    ...(sought ? [] : drawMemory(frame, inside, cast)),
    " ",
    ...(flow
      ? [
          ...arrow([x, is_replayed ? bottom : top], [x, is_replayed ? top : bottom], "work"),
          label(x + 10, (top + bottom) / 2, "is-start is-work", flow),
          " ",
          optional(label(x - 10, (top + bottom) / 2, "scene-note is-soft", FLOW_EFFECTS[flow])),
          " ",
        ]
      : []),
    hasDisk ? "" : label(x, DISK.y + DISK.height / 2, "is-soft", "nothing is written to disk"),
    hasDisk && !(sought && files.some(isSearched))
      ? optional(label(LEFT, DISK.y + 13, "is-start is-soft", "on disk"))
      : "",
    " ",
    hasDisk && !(sought && files.some(isSearched))
      ? label(
          RIGHT,
          DISK.y + 13,
          "scene-note is-soft",
          firstFitting(
            [
              contents.filter(Boolean).join(", ") ||
                (inside.has_wal ? "no writes yet" : "no files until the first flush"),
              `${contents[1]}`,
            ],
            260,
          ),
        )
      : "",
    " ",
    ...(showsLog ? drawChips(records, DISK.y + (files.length > 0 ? 37 : 52)) : []),
    ...(files.length > 0 ? drawFiles(inside, placed) : []),
    " ",
    ...(sought ? drawLookup(inside, placed) : []),
  ];
}
