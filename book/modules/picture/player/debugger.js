// The panel for debugging a learner's nodes: what they report, the current message, and their own log lines.
// Only recorded runs load this file, so lesson pages don't download it.

import { button, div, element } from "../../core/elements.js";
import { words } from "../narrator/words.js";

// The number of log lines to draw on each side of the current one. A run can have thousands.
const LINES_AROUND = 60;

/** @param {string} className @param {Children} heading @param {HTMLElement} body */
const section = (className, heading, body) =>
  element("section", { className }, div("kv-controls kv-bar", ...heading), body);
/** @param {string} text */
const title = (text) => element("strong", {}, text);
/** @param {string} ariaLabel */
const scroller = (ariaLabel) => element("div", { className: "scroller", tabIndex: 0, role: "group", ariaLabel });

/** The chosen message, or else the latest one. @returns {View} */
const messageView = () => {
  const [heading, body] = [title(""), scroller("Message fields")];
  return {
    box: section("message-fields", [heading], body),
    show({ past }, _, chosen) {
      const latest = past.findLast(({ kind, fields }) => ["send", "arrive", "lose"].includes(kind) || fields);
      if (latest?.fields && !chosen?.message) {
        heading.textContent = `Latest ${latest.kind === "call" ? "request, to" : "reply, from"} n${latest.node}`;
        body.textContent = latest.fields;
        return;
      }
      const message = chosen?.message ?? latest?.start ?? latest;
      const which = chosen?.message ? "Selected" : "Latest";
      heading.textContent = message ? `${which} message, from n${message.node} to n${message.to}` : "No message yet";
      body.textContent = message?.text ?? "";
    },
  };
};

/** A table with a row for each node and a column for each field that the nodes report. @param {Film} film @returns {View} */
const reportView = ({ frames, scene }) => {
  const names = frames.find(({ report }) => report)?.report?.map(([name]) => name) ?? [];
  const body = scroller("Reported state");
  const head = element("tr", {}, ...["node", ...names].map((name) => element("th", { scope: "col" }, name)));
  return {
    box: section("node-reports", [title("Reported state")], body),
    show({ past, faults }) {
      const rows = scene.nodes.map((node) => {
        const reports = past.filter((it) => it.report && it.node === node);
        const [now, before] = [reports.at(-1), reports.at(-2)];
        const cells = names.map((_, column) => {
          const [text, earlier] = [now, before].map((it) => `${it?.report?.[column][1] ?? ""}`);
          const isNew = text && now?.at === past.at(-1)?.at && text !== earlier;
          return element("td", {}, isNew ? element("mark", {}, text) : text);
        });
        const isDown = faults.some((it) => it.kind === "kill" && it.node === node);
        return element("tr", {}, element("th", { scope: "row" }, `n${node}${isDown ? " (down)" : ""}`), ...cells);
      });
      body.replaceChildren(element("table", {}, head, ...rows));
    },
  };
};

/** The nodes' log lines. A click on one goes to its step. @param {Film} film @param {(place: number) => void} seek @returns {View} */
const outputView = ({ frames, scene }, seek) => {
  const all = frames.filter(({ kind }) => kind === "output");
  const body = scroller("Log lines");
  const filter = element("input", {
    type: "search",
    placeholder: "Filter, such as n1",
    ariaLabel: "Filter the log lines",
  });
  filter.hidden = all.length === 0;
  let [lines, place, drawn] = [all, 0, ""];
  const draw = () => {
    const count = lines.findLastIndex((it) => it.place <= place) + 1;
    if (drawn === `${count} ${filter.value}`) return;
    drawn = `${count} ${filter.value}`;
    const hadFocus = body.contains(document.activeElement);
    const rows = lines.slice(Math.max(0, count - LINES_AROUND), count + LINES_AROUND).map((line) => {
      const row = button("", () => seek(line.place), { className: line.place > place ? "future" : "" });
      if (line.place === lines[count - 1]?.place) row.ariaCurrent = "step";
      row.append(
        element("i", {}, words.time(line.at)),
        " ",
        element("b", {}, `n${line.node}`),
        " ",
        element(line.is_activity ? "em" : "span", {}, line.text),
      );
      return row;
    });
    const empty = all.length > 0 ? "No line matches the filter." : (scene.output_hint ?? "");
    body.replaceChildren(...(rows.length > 0 ? rows : [empty]));
    const current = rows.findLast((row) => row.ariaCurrent);
    requestAnimationFrame(() => body.scrollTo(0, (current?.offsetTop ?? 0) - body.clientHeight / 2));
    if (hadFocus) current?.focus({ preventScroll: true });
  };
  filter.oninput = () => {
    const wanted = filter.value.trim().toLowerCase();
    const [, node, text] = wanted.match(/^n(\d+)(?: |$)(.*)/) ?? ["", "", wanted];
    lines = all.filter((it) => (!node || it.node === Number(node)) && it.text.toLowerCase().includes(text));
    draw();
  };
  return {
    box: section("node-output", [title("Log lines"), filter], body),
    show(moment) {
      place = moment.place;
      draw();
    },
  };
};

/** @type {(film: Film, seek: (place: number) => void) => View | undefined} */
export const debugPanel = (film, seek) => {
  if (!film.scene.output_hint) return undefined;
  const views = [outputView(film, seek)];
  if (film.frames.some(({ kind, fields }) => kind === "send" || fields)) views.push(messageView());
  if (film.frames.some(({ report }) => report)) views.push(reportView(film));
  return {
    box: div("debugger", ...views.map(({ box }) => box)),
    show(...moment) {
      for (const view of views) view.show(...moment);
    },
  };
};
