// Draws the inside of one node along the path of a write: the log, the memtable, the SSTables and expiration.
import { drawn } from "../../core/elements.js";
import { widthOf } from "../../whiteboard/text.js";
import { words } from "../narrator/words.js";
import { holdingOf } from "./draw-cluster.js";
import { drawGauge } from "./draw-gauge.js";
import { badgeAt, drawBadge, drawChips, label, tintOf } from "./marks.js";

const [PADDING_PIXELS, TITLE_PIXELS, ROW_PIXELS, ARROW_PIXELS] = [10, 32, 18, 14];
const [RECORDS_MAX, LEVELS_MAX, FILE_PIXELS_MAX] = [2, 3, 44];
/** A shorter log isn't counted, because the node's own records would be much of it. */
const LONG_LOG_RECORDS = 20;
/** The arrows below a file that a read searches, and below one that it skips. A narrower file has none. */
const [READ_ARROW, SKIP_ARROW, FILE_MARK_PIXELS_MIN] = ["M0 28v-10m-3 3 3-3 3 3", "M-6 23h12m-3-3 3 3-3 3", 14];
const DAY_NS = 86_400e9;
/** @type {Record<string, string>} */
const MEDIUM_NAMES = { disk: "on disk", memory: "in memory", values: "with each value" };

/** @typedef {{ part: string, title: string, medium: string, note?: string, rows: number, shapes: Children }} NodeSection Its shapes start at the origin. */

/** @param {string} text @param {number} row @param {number} width */
const line = (text, row, width, className = "os-note") =>
  label(text, 0, row * ROW_PIXELS + 12, `${className} is-start`, width);

/** A step's badges are about its own node, so they go when the user looks inside another. @param {StoreDrawing} drawing @param {string} section */
const sectionBadge = (drawing, section) =>
  drawing.chosen === drawing.step.node ? badgeAt(drawing, section) : undefined;

/** @param {StoreDrawing} drawing @param {NodeLook} look @param {number} width @returns {NodeSection} */
function logSection({ sight, recording }, { storage, node, hasLostMemory, skipsFsync }, width) {
  const { records = [], synced = 0, sequence = 0, flushed = 0 } = storage ?? {};
  const replica = sight.moment.view?.replicas.get(node);
  // The membership is stored under binary keys. Hints and repairs arrive in batches, which name no key.
  const writes = records.filter((it) => (it.key ? !it.key.includes("\ufffd") : it.action === "batch of keys"));
  // With a leader, the readable records are the entries of the partition's log.
  const rows = replica
    ? replica.entries.map(({ text, index }) => [
        text,
        recording.settings.mode !== "raft" ? "" : index > replica.commit ? "pending" : "committed",
      ])
    : writes.map((it) => [
        words.record(it.key === recording.keyName ? it : { ...it, value: "" }),
        it.isLost ? "lost" : it.sequence > synced ? "no fsync yet" : "fsynced",
      ]);
  const shown = rows.slice(-RECORDS_MAX);
  // Only a flush shortens the log. The count stops at the last write, so that a restart's own records don't raise it.
  const count = ((!replica && writes.at(-1)?.sequence) || sequence) - flushed;
  if (recording.settings.sstables === "off" && count >= LONG_LOG_RECORDS)
    shown.splice(0, shown.length - 1, [`${words.counted(count, "record")} so far`, ""]);
  // The recording doesn't say which of a partition's entries a crash has lost.
  if (replica && hasLostMemory) shown.splice(0, shown.length, ["Its unsynced records are at risk", ""]);
  const shapes = shown.flatMap(([text, note], row) => [
    line(text, row, note ? width - widthOf(note) - 6 : width, ""),
    label(note, width, row * ROW_PIXELS + 12, `os-note is-end${note === "lost" ? " is-bad" : ""}`),
  ]);
  if (shapes.length === 0)
    shapes.push(
      line(records.length > 0 ? `No recent write to ${recording.keyName || "this partition"}` : "No records", 0, width),
    );
  const note = skipsFsync ? "no fsync" : undefined;
  return { part: "write-ahead log", title: "Write-ahead log", medium: "disk", note, rows: RECORDS_MAX, shapes };
}

/** @param {StoreDrawing} drawing @param {NodeLook} look @param {number} width @returns {NodeSection} */
function memorySection({ recording: { settings }, sight }, { storage, state, memoryBytes, isFull }, width) {
  const { size } = words;
  const flushes = settings.sstables !== "off";
  const bytes = state === "down" ? 0 : ((flushes ? storage?.memtable_bytes : memoryBytes) ?? 0);
  const limit = flushes ? storage?.memtable_bytes_max : sight.layout.memory_limit;
  const fraction = limit ? Math.min(1, bytes / limit) : 0;
  const amount = !limit
    ? size(bytes)
    : flushes && fraction === 1
      ? `${size(bytes)}, waiting for a flush`
      : `${size(bytes)}${flushes ? ", flushed at" : " of"} ${size(limit)}`;
  const title = flushes ? "Memtable" : "Hash map";
  const text = state === "down" ? "Empty: the node is down" : `${isFull ? "Full: " : ""}${amount}`;
  const shapes = [
    drawn("rect", { class: "os-track", y: 2, width, height: 10, rx: 5 }),
    drawn("rect", { class: `os-fill${isFull ? " is-bad" : ""}`, y: 2, width: width * fraction, height: 10, rx: 5 }),
    line(text, 1, width + 12),
  ];
  if (!limit) return { part: "memtable", title, medium: "memory", rows: 1, shapes: [line(text, 0, width)] };
  return { part: "memtable", title, medium: "memory", rows: 2, shapes };
}

/** @param {StoreDrawing} drawing @param {NodeLook} look @param {number} width @returns {NodeSection} */
function tableSection(drawing, { storage }, width) {
  const [{ counted, size }, { settings }] = [words, drawing.recording];
  const tables = storage?.tables ?? [];
  const searched = sectionBadge(drawing, "sstables")?.count ?? undefined;
  const bytesOf = (/** @type {StoredTable[]} */ some) => some.reduce((sum, it) => sum + it.bytes, 0);
  const levels = [...new Set(tables.map((it) => it.level))].sort((a, b) => a - b).slice(0, LEVELS_MAX);
  const isLast = (/** @type {number} */ row) => row === LEVELS_MAX - 1;
  const rows = levels.map((level, row) =>
    tables.filter((it) => (isLast(row) ? it.level >= level : it.level === level)),
  );
  const scale = Math.min(
    (width - 28) / Math.max(...rows.map(bytesOf)),
    FILE_PIXELS_MAX / Math.min(...tables.map((it) => it.bytes)),
  );
  const shapes = rows.flatMap((files, row) => [
    line(`L${levels[row]}${isLast(row) ? "+" : ""}`, row + 1, width),
    ...files.flatMap((table, at) => {
      const isSearched = tables.indexOf(table) < (searched ?? 0);
      const file = { x: 28 + bytesOf(files.slice(0, at)) * scale, y: (row + 1) * ROW_PIXELS };
      const wide = Math.max(1, table.bytes * scale - 2);
      return [
        drawn("rect", { class: `os-file${isSearched ? " is-bad" : ""}`, ...file, width: wide, height: 15, rx: 2 }),
        searched === undefined || wide < FILE_MARK_PIXELS_MIN
          ? ""
          : drawn("path", {
              class: "os-arrow",
              transform: `translate(${file.x + wide / 2} ${file.y})`,
              d: isSearched ? READ_ARROW : SKIP_ARROW,
            }),
        settings.bloom === "off" ? "" : drawn("rect", { class: "os-filter", ...file, width: wide, height: 4, rx: 1 }),
      ];
    }),
  ]);
  const total = `${counted(tables.length, "file")}, ${size(bytesOf(tables))}`;
  shapes.unshift(tables.length > 0 ? line(total, 0, width, "") : line("No files until the first flush", 0, width + 12));
  return { part: "sstables", title: "SSTables", medium: "disk", rows: 1 + Math.max(2, rows.length), shapes };
}

/** @param {StoreDrawing} drawing @param {NodeLook} look @param {number} width @returns {NodeSection} */
function expirySection({ recording: { keyName }, sight, step }, { deadline }, width) {
  const { counted, time } = words;
  const left = (deadline ?? 0) - sight.moment.at;
  // A requirement's run scales the time down.
  const when = step.isChapter
    ? "at its deadline"
    : `in ${left < DAY_NS ? time(left) : counted(Math.round(left / DAY_NS), "day")}`;
  const state = !deadline
    ? "Each value gets a deadline"
    : left > 0
      ? `${keyName} expires ${when}`
      : `${keyName} has expired`;
  const shapes = [line(state, 0, width, ""), line("↻ A background task then frees it", 1, width + 24)];
  return { part: "ttls", title: "TTLs", medium: "values", rows: 2, shapes };
}

/** @param {StoreDrawing} drawing @param {BoardRect} area */
export function drawNode(drawing, area) {
  const { sight, chosen, recording, parts, nameOf } = drawing;
  const look = sight.nodes.find((it) => it.node === chosen) ?? sight.nodes[0];
  const [x, outer, width] = [area.x + PADDING_PIXELS, area.width - 2 * PADDING_PIXELS, area.width - 4 * PADDING_PIXELS];
  const sections = [
    ...(recording.settings.wal === "off" ? [] : [logSection(drawing, look, width)]),
    memorySection(drawing, look, width),
    ...(recording.settings.sstables === "off" ? [] : [tableSection(drawing, look, width)]),
    ...(parts.some((it) => it.name === "ttls") ? [expirySection(drawing, look, width)] : []),
  ];
  let y = area.y + TITLE_PIXELS + 2;
  const shapes = sections.flatMap(({ part, title, medium, note = MEDIUM_NAMES[medium], rows, shapes }, at) => {
    const [top, height] = [y, TITLE_PIXELS + rows * ROW_PIXELS + 4];
    const own = parts.filter((it) => it.name === part);
    const badge = sectionBadge(drawing, part);
    const area = { x, y: top, width: outer, height };
    y += height + ARROW_PIXELS;
    return [
      at > 0 ? drawn("path", { class: "os-arrow", d: `M${x + outer / 2} ${top - ARROW_PIXELS}v12m-4-5 4 5 4-5` }) : "",
      drawn("rect", { class: `os-section is-${medium}`, ...area, rx: 9 }),
      drawChips(drawing, own, { x: x + 5, y: top + 5 }).chips[0] ?? label(title, x + 10, top + 21, "os-bold is-start"),
      badge
        ? drawBadge(badge, area, ["within", "above", "below"])
        : label(note, x + outer - PADDING_PIXELS, top + 21, "os-note is-end"),
      drawn("g", { transform: `translate(${x + PADDING_PIXELS} ${top + TITLE_PIXELS})` }, ...shapes),
    ];
  });
  if (sections.every((it) => it.medium !== "disk")) {
    const badge = sectionBadge(drawing, "disk");
    shapes.push(
      drawn("rect", { class: "os-section is-absent", x, y, width: outer, height: 44, rx: 9 }),
      label("Nothing is written to disk", x + outer / 2, y + 26, "os-note"),
      badge ? drawBadge(badge, { x, y, width: outer, height: 32 }, ["below"]) : "",
    );
    y += 44 + ARROW_PIXELS;
  }
  const others = parts.filter(({ place, name }) => place === "node" && sections.every((it) => it.part !== name));
  const { chips, height: rest } = drawChips(drawing, others, { x, y: y - 6 }, outer);
  const height = y + rest - area.y;
  const holding = holdingOf(drawing, look);
  const shape = drawn(
    "g",
    { class: `os-inside tint-${tintOf(look.node)}`, role: "group", "aria-label": `Inside ${nameOf(look.node)}` },
    drawn("rect", { class: "os-zone", ...area, height, rx: 13 }),
    drawn("circle", { class: "os-dot", cx: x + 7, cy: area.y + 17, r: 5 }),
    label(`Inside ${nameOf(look.node)}`, x + 17, area.y + 22, "os-bold is-start", outer / 2 - 17),
    label(holding, x + outer, area.y + 22, `is-end${look.isBehind ? " is-warning" : ""}`, outer / 2),
    ...shapes,
    ...chips,
    // On its own, this is the whole picture.
    drawing.plan.isNarrow && area.y === 0 ? drawGauge(drawing) : "",
  );
  return { shape, height };
}
