// The same film drawn still: a line a node, time downwards. It is as wide as its room, and open where the player stands.
import { drawn, element } from "../../core/elements.js";
import { narrator } from "../narrator/narrator.js";
import { words } from "../narrator/words.js";

// Pixels: of one unit of a film's places, of a character, and of the column of times.
const [UNIT, CHARACTER, TIMES] = [40, 6.6, 68];
// The client's line runs between the times and the labels.
const CLIENT_X = TIMES - 5;

export const diagram = (film, seek, choose) => {
  const nodes = film.scene.nodes.toSorted((a, b) => a - b);
  const box = element("div", { className: "diagram", tabIndex: 0, role: "group", ariaLabel: "Message timeline" });
  const now = drawn("line", { class: "now", x1: 0, x2: "100%" });
  let [width, standing] = [0, 0];
  const column = () => (width - TIMES) / nodes.length;
  const x = (node) => TIMES + column() * (nodes.indexOf(node) + 0.5);
  const y = (place) => 6 + UNIT * Math.min(place, film.length);

  // Labels give way to those that stand already.
  let taken;
  const label = (name, whole, middle, top, left = TIMES) => {
    const room = Math.floor((width - left) / CHARACTER);
    const text = whole.length > room ? `${whole.slice(0, room - 1)}…` : whole;
    const span = text.length * CHARACTER;
    const from = Math.max(left, Math.min(middle - span / 2, width - span));
    const row = Math.round(top / 13);
    const near = [row - 1, row, row + 1].flatMap((it) => taken[it] ?? []);
    if (near.some((it) => Math.abs(it.top - top) < 13 && it.from < from + span && from < it.to)) return [];
    taken[row] = [...(taken[row] ?? []), { top, from, to: from + span }];
    return [drawn("text", { class: name, x: from, y: top + 4 }, text)];
  };

  /** Draws a request or a response as an arrow between the client's line and a node's. */
  const trip = (name, x1, x2, y1) => {
    const back = Math.sign(x1 - x2) * 8;
    const tip = drawn("path", { d: `M${x2 + back},${y1 - 3}L${x2},${y1}L${x2 + back},${y1 + 3}` });
    return drawn("g", { class: `flight ${name}` }, drawn("line", { x1, y1, x2, y2: y1 }), tip);
  };

  /** @param {Frame} frame */
  const caption = (frame) => {
    const { kind, node, text, place, step, at, mark } = frame;
    if (["send", "arrive", "lose", "sight", "output", "report"].includes(kind) || (frame.story === "" && !node))
      return [];
    if (kind === "replica")
      return frame.headline ? label(`role ${mark ?? ""}`, `n${node}: ${frame.headline}`, x(node), y(place)) : [];
    if (kind === "store") return frame.label ? label(`role ${mark ?? ""}`, frame.label, x(node), y(place)) : [];
    if (kind === "failure") return label("lost", narrator.describe(frame), width / 2, y(place) + 12);
    if (kind === "stored") return [drawn("circle", { cx: x(node), cy: y(place), r: 4 })];
    if (kind === "line") {
      const rule = drawn("line", { class: "life", x1: 0, x2: width, y1: y(place) - 9, y2: y(place) - 9 });
      return [
        rule,
        ...label(`source ${mark ?? ""}`, step.source, 0, y(place)),
        ...label("time", words.time(at), 0, y(place), 2),
      ];
    }
    if (kind === "call")
      return [trip("request", CLIENT_X, x(node), y(place)), ...label("client", text, 0, y(place) - 8)];
    if (kind === "answer") {
      const told = `${text}, after ${words.time(at - frame.start.at)}`;
      return [trip(`response ${mark}`, x(node), CLIENT_X, y(place)), ...label(`client ${mark}`, told, 0, y(place) + 9)];
    }
    const isFault = kind === "wipe" || film.faults.some((it) => it.kind === kind && it.place === place);
    const told = label(
      kind === "folded" ? "time" : frame.story ? "role" : isFault ? "lost" : "",
      narrator.describe(frame),
      node ? x(node) : width / 2,
      y(place),
    );
    return [...told, ...label("time", words.time(at), 0, y(place), 2)];
  };

  /** @param {Frame} message */
  const arrow = (message) => {
    const { node, to, end, place } = message;
    const [x1, y1, y2] = [x(node), y(place), y(end?.place ?? place + 0.5)];
    // What does not arrive ends before the line of its receiver.
    const x2 = x(to) - (end?.kind === "arrive" ? 0 : (Math.sign(x(to) - x1) * column()) / 3);
    const turn = `translate(${x2} ${y2}) rotate(${(Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI})`;
    const tip = end ? { arrive: "M-8,-3L0,0L-8,3", lose: "M-4,-4L4,4M-4,4L4,-4" }[end.kind] : "";
    const shape = drawn(
      "g",
      {
        class: `flight ${end?.mark ?? (message.is_routine ? "routine" : words.isRefusal(message) ? "refusal" : "")}`,
      },
      drawn("line", { x1, y1, x2, y2 }),
      drawn("line", { class: "grip", x1, y1, x2, y2 }),
      drawn("path", { d: tip, transform: turn }),
      ...label("", message.label, x1 + (x2 - x1) * 0.6, y1 + (y2 - y1) * 0.6 - 5),
    );
    shape.onclick = () => choose({ message });
    return shape;
  };

  const band = ({ node, place, until }) => {
    const across = node ? { x: x(node) - 7, width: 14 } : { x: TIMES, width: width - TIMES };
    return drawn("rect", { ...across, class: node ? "own" : "", y: y(place), height: y(until) - y(place) });
  };

  /** Thickens a node's line for as long as it acts as the leader of the partition in view. */
  const reigns = (node) => {
    const views = [film.momentAt(0), ...film.frames, { place: film.length, view: undefined }];
    const leads = (at) => views[at]?.view?.replicas.get(node)?.role === "leader";
    const turns = views.filter((_, at) => leads(at) !== leads(at - 1)).map(({ place }) => y(place));
    const ends = (at) => ({ x1: x(node), x2: x(node), y1: turns[at], y2: turns[at + 1] });
    return turns.flatMap((_, at) => (at % 2 === 0 ? [drawn("line", { class: "reign", ...ends(at) })] : []));
  };

  const draw = () => {
    [width, taken] = [box.clientWidth, []];
    const height = y(film.length) + 6;
    const named = nodes.filter((_, at) => at % Math.ceil(30 / column()) === 0);
    const names = named.map((node) => drawn("text", { x: x(node), y: 15, "text-anchor": "middle" }, `n${node}`));
    names.push(drawn("text", { class: "client", x: TIMES, y: 15, "text-anchor": "end" }, "Client"));
    const captions = film.frames.flatMap(caption);
    const told = film.frames
      .filter((it) => it.mark)
      .slice(0, 20)
      .map((it) => narrator.describe(it));
    const picture = drawn(
      "svg",
      { width, height, role: "img", "aria-label": told.join(". ") || "No request gets a response in this run." },
      ...film.faults.map(band),
      ...nodes.map((node) => drawn("line", { class: "life", x1: x(node), x2: x(node), y2: height })),
      drawn("line", { class: "life client", x1: CLIENT_X, x2: CLIENT_X, y2: height }),
      ...nodes.flatMap(reigns),
      ...film.frames.filter((frame) => frame.kind === "send").map(arrow),
      ...captions,
      now,
    );
    picture.onclick = (event) => seek((event.clientY - picture.getBoundingClientRect().top - y(0)) / UNIT);
    box.replaceChildren(drawn("svg", { class: "names", width, height: 22, "aria-hidden": true }, ...names), picture);
    show({ place: standing });
  };

  const show = ({ place }) => {
    standing = place;
    if (width === 0) return;
    now.setAttribute("transform", `translate(0 ${y(place)})`);
    const below = y(place) - box.scrollTop;
    if (below < 0 || below > box.clientHeight - 40) box.scrollTop = y(place) - box.clientHeight / 3;
  };
  new ResizeObserver(() => box.clientWidth > 0 && box.clientWidth !== width && requestAnimationFrame(draw)).observe(
    box,
  );
  return { box, show };
};
