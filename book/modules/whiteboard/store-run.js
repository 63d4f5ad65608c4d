// Shows a recorded run of one store on the drawing. The store opens into its nodes, which appear in their zones.
import { drawn, kvorum } from "../kvorum.js";
import { drawCard } from "./close-up.js";
import { around, center, freeSide } from "./geometry.js";
import { wrap } from "./scene.js";
import { filmOfRun, storyOf } from "./story.js";

const SEAT = { width: 104, height: 50 };
const [GAP_X_PIXELS, GAP_Y_PIXELS, TOP_PIXELS, MARGIN_PIXELS, COLUMNS_MIN] = [58, 34, 62, 16, 3];

/** Returns the shortest chain of boxes from a client to a store. @param {BoardScene} scene @returns {BoardShape[]} */
function routeToStore({ shapes, links }) {
  for (const isDirected of [true, false]) {
    const paths = new Map(shapes.filter((it) => it.behavior === "client").map((it) => [it, [it]]));
    for (const [shape, path] of paths) {
      if (shape.behavior === "store") return path;
      for (const { from, to } of links) {
        const next = from === shape ? to : to === shape && !isDirected ? from : undefined;
        if (next && !paths.has(next)) paths.set(next, [...path, next]);
      }
    }
  }
  throw new Error("no request reaches a store in this drawing.");
}

/** Describes a node at one moment. @param {Film} film @param {number} key @param {Moment} moment @param {number} node */
function lookOf(film, key, moment, node) {
  const { words, replicas } = kvorum;
  const faults = moment.faults.filter((it) => it.node === node);
  const replica = moment.view?.replicas.get(node);
  const isDown = faults.some((it) => it.kind === "kill");
  const isLeader = !isDown && replicas.leaderOf(moment.view) === node && replica?.term === moment.view?.leaderTerm;
  const trouble = faults.map((it) => (it.kind === "pause" ? "paused" : `${it.kind} fault`)).at(-1);
  const isOwner = !film.scene.leaders && film.scene.keys[key]?.owners.includes(node);
  const role = replica ? words.role(replica, film.scene.leaders?.mode, moment.view) : isOwner && "replica";
  const held = moment.sights.get(node)?.holds[key];
  return {
    state: isDown
      ? "down"
      : trouble || words.isStale(replica, moment.view)
        ? "troubled"
        : isLeader
          ? "leader"
          : role
            ? ""
            : "idle",
    name: [`n${node}`, isDown ? "down" : role].filter(Boolean).join(" "),
    detail: !isDown && trouble ? trouble : held?.length ? words.values(held, moment.at) : "",
  };
}

/** @param {BoardScene} scene @param {string} script @param {Ran} ran @returns {BoardRun} */
export function storeRun(scene, script, ran) {
  const [recording, route] = [filmOfRun(ran), routeToStore(scene)];
  const [{ film, key }, store] = [recording, route[route.length - 1]];
  const { nodes, settings } = film.scene;
  // The simulator deals the nodes out to the regions or zones in turn.
  const [unit, groups] =
    Number(settings.regions) > 1 ? ["Region", Number(settings.regions)] : ["Zone", Number(settings.zones) || 1];
  const columns = groups > 1 ? groups : Math.min(nodes.length, COLUMNS_MIN);
  const [pitchX, pitchY] = [SEAT.width + GAP_X_PIXELS, SEAT.height + GAP_Y_PIXELS];
  const size = {
    width: Math.max(2, columns) * pitchX - GAP_X_PIXELS + 2 * MARGIN_PIXELS,
    height: TOP_PIXELS + Math.ceil(Math.max(...nodes) / columns) * pitchY - GAP_Y_PIXELS + MARGIN_PIXELS,
  };
  const area = freeSide(store, size, scene.shapes, 36);
  const seats = new Map(
    nodes.map((node) => {
      const [column, row] = [(node - 1) % columns, Math.floor((node - 1) / columns)];
      return [node, { x: area.x + MARGIN_PIXELS + column * pitchX, y: area.y + TOP_PIXELS + row * pitchY, ...SEAT }];
    }),
  );
  const seatOf = (/** @type {number} */ node) => seats.get(node) ?? store;
  const steps = storyOf(recording, route, seatOf);

  /** @param {Moment} moment */
  const drawNodes = (moment) => {
    const titles = Array.from({ length: groups > 1 ? columns : 0 }, (_, at) => {
      const x = area.x + MARGIN_PIXELS + at * pitchX + SEAT.width / 2;
      return drawn("text", { class: "wb-detail", x, y: area.y + TOP_PIXELS - 12 }, `${unit} ${at + 1}`);
    });
    const cards = [...seats].map(([node, seat]) => {
      const [{ state, name, detail }, { x, y }] = [lookOf(film, key, moment, node), center(seat)];
      return drawn(
        "g",
        { class: "wb-seat", "data-seat": node, "data-state": state },
        drawn("rect", { class: "wb-body", ...seat, rx: 9 }),
        drawn("text", { class: "wb-seat-name", x, y: detail ? y - 3 : y + 5 }, `${name} `),
        drawn("text", { class: "wb-detail", x, y: y + 15 }, wrap(detail, SEAT.width - 12, 1)[0]),
      );
    });
    // A network partition is a red fence around the smaller side, with one fence for a whole column.
    const minorities = moment.faults.flatMap(({ groups = [] }) =>
      groups.toSorted((a, b) => b.length - a.length).slice(1),
    );
    const fences = minorities.flatMap((group) => {
      const inside = group.filter((it) => seats.has(it)).map(seatOf);
      const all = around(inside, 6);
      const isBlock = [...seats].every(
        ([node, { x, y }]) =>
          group.includes(node) || x < all.x || x > all.x + all.width || y < all.y || y > all.y + all.height,
      );
      return (isBlock ? [all] : inside.map((it) => around([it], 6))).map((it) =>
        drawn("rect", { class: "wb-fence", rx: 13, ...it }),
      );
    });
    return drawCard(store, area, `Inside ${wrap(store.name, size.width - 100, 1)[0]}`, [
      ...titles,
      ...cards,
      ...fences,
    ]);
  };

  return {
    length: steps.length,
    area,
    seats: [...seats.values()],
    frameAt(index) {
      const { place, trips, caption } = steps[index];
      const moment = film.momentAt(place);
      const { cards = {} } = film.frames.findLast((it) => it.services && it.place <= place)?.services ?? {};
      const [down] = Object.entries(cards).find(([, card]) => card.isDown) ?? [];
      /** @type {Map<string, BoardMark>} */
      const marks = new Map(down ? [[store.key, { state: "troubled", tone: "bad", badge: `${down} down` }]] : []);
      const link = new URLSearchParams({ script, scene: `${ran.scenes.indexOf(film.scene)}`, place: `${place}` });
      return {
        caption,
        marks,
        trips,
        scenery: [drawNodes(moment)],
        time: kvorum.words.time(moment.at),
        href: `play.html#${link}`,
      };
    },
  };
}
