// Draws the inside of one node along the path of a write: the log, the memtable, the SSTables and expiration.
import { drawn } from "../../core/elements.js";
import { words } from "../../picture/narrator/words.js";
import { widthOf } from "../text.js";
import { holdingOf } from "./draw-cluster.js";
import { drawChips, label, tintOf } from "./marks.js";

const [PADDING_PIXELS, TITLE_PIXELS, ROW_PIXELS, ARROW_PIXELS] = [10, 32, 18, 14];
const RECORDS_MAX = 2;
/** @type {Record<string, string>} */
const MEDIUM_NAMES = { disk: "on disk", memory: "in memory", values: "with each value" };

/** @typedef {{ part: string, title: string, medium: string, rows: number, shapes: Children }} NodeSection Its shapes start at the origin. */

/** @param {string} text @param {number} row @param {number} width */
const line = (text, row, width, className = "os-note") =>
  label(text, 0, row * ROW_PIXELS + 12, `${className} is-start`, width);

/** @param {StoreDrawing} drawing @param {NodeLook} look @param {number} width @returns {NodeSection} */
function logSection({ sight, recording }, { storage, node }, width) {
  const replica = sight.moment.view?.replicas.get(node);
  // With a leader, the readable records are the entries of the partition's log.
  const rows = replica
    ? replica.entries.map(({ text, index }) => [
        text,
        recording.settings.mode === "raft" && index <= replica.commit ? "committed" : "",
      ])
    : (storage?.records ?? [])
        .filter((it) => it.key === recording.keyName)
        .map((it) => [words.record(it), it.sequence > (storage?.synced ?? 0) ? "no fsync yet" : "fsynced"]);
  const shapes = rows
    .slice(-RECORDS_MAX)
    .flatMap(([text, note], row) => [
      line(text, row, note ? width - widthOf(note) - 6 : width, ""),
      label(note, width, row * ROW_PIXELS + 12, "os-note is-end"),
    ]);
  if (shapes.length === 0) shapes.push(line(`No write to ${recording.keyName}`, 0, width));
  return { part: "write-ahead log", title: "Write-ahead log", medium: "disk", rows: RECORDS_MAX, shapes };
}

/** A write can take a memtable past its limit before the flush starts. @param {number} bytes @param {number} limit */
const describeMemtable = (bytes, limit) =>
  bytes >= limit ? "Full, and due to be flushed" : `${Math.floor((100 * bytes) / limit)}% of ${words.size(limit)}`;

/** @param {StoreDrawing} drawing @param {NodeLook} look @param {number} width @returns {NodeSection} */
function memorySection({ recording: { settings }, sight }, { storage, memoryBytes }, width) {
  const { size } = words;
  const flushes = settings.sstables !== "off";
  const bytes = (flushes ? storage?.memtable_bytes : memoryBytes) ?? 0;
  const limit = flushes ? storage?.memtable_bytes_max : sight.layout.memory_limit;
  const title = flushes ? "Memtable" : "Hash map";
  if (!limit) return { part: "memtable", title, medium: "memory", rows: 1, shapes: [line(size(bytes), 0, width)] };
  const shapes = [
    drawn("rect", { class: "os-track", y: 2, width, height: 10, rx: 5 }),
    drawn("rect", { class: "os-fill", y: 2, width: width * Math.min(1, bytes / limit), height: 10, rx: 5 }),
    line(flushes ? describeMemtable(bytes, limit) : `${size(bytes)} of ${size(limit)}`, 1, width + 12),
  ];
  return { part: "memtable", title, medium: "memory", rows: 2, shapes };
}

/** @param {NodeLook} look @param {number} width @returns {NodeSection} */
function tableSection({ storage }, width) {
  const count = storage?.tables.length ?? 0;
  const shapes = [line(count > 0 ? words.counted(count, "file") : "No files until the first flush", 0, width + 12)];
  return { part: "sstables", title: "SSTables", medium: "disk", rows: 1, shapes };
}

/** @param {number} width @returns {NodeSection} */
function expirySection(width) {
  const shapes = [
    line("Each value gets a deadline", 0, width, ""),
    line("A background task then frees it", 1, width + 24),
  ];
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
    ...(recording.settings.sstables === "off" ? [] : [tableSection(look, width)]),
    ...(parts.some((it) => it.name === "ttls") ? [expirySection(width)] : []),
  ];
  let y = area.y + TITLE_PIXELS + 2;
  const shapes = sections.flatMap(({ part, title, medium, rows, shapes }, at) => {
    const [top, height] = [y, TITLE_PIXELS + rows * ROW_PIXELS + 4];
    const own = parts.filter((it) => it.name === part);
    const area = { x, y: top, width: outer, height };
    y += height + ARROW_PIXELS;
    return [
      at > 0 ? drawn("path", { class: "os-arrow", d: `M${x + outer / 2} ${top - ARROW_PIXELS}v12m-4-5 4 5 4-5` }) : "",
      drawn("rect", { class: `os-section is-${medium}`, ...area, rx: 9 }),
      drawChips(drawing, own, { x: x + 5, y: top + 5 }).chips[0] ?? label(title, x + 10, top + 21, "os-bold is-start"),
      label(MEDIUM_NAMES[medium], x + outer - PADDING_PIXELS, top + 21, "os-note is-end"),
      drawn("g", { transform: `translate(${x + PADDING_PIXELS} ${top + TITLE_PIXELS})` }, ...shapes),
    ];
  });
  if (sections.every((it) => it.medium !== "disk")) {
    shapes.push(
      drawn("rect", { class: "os-section is-absent", x, y, width: outer, height: 44, rx: 9 }),
      label("Nothing is written to disk", x + outer / 2, y + 26, "os-note"),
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
    label(holding, x + outer, area.y + 22, "is-end", outer / 2),
    ...shapes,
    ...chips,
  );
  return { shape, height };
}
