// The pictures of a lab about a cluster or a storage engine. They are built from the views of the full player.
import { element } from "../core/elements.js";
import { logs, stage, stores } from "../picture/cluster-drawings.js";
import { narrator } from "../picture/narrator/narrator.js";
import { words } from "../picture/narrator/words.js";
import { diagram } from "../picture/player/diagram.js";
import { createFilm } from "../picture/player/film.js";
import { serviceBoard } from "../picture/player/service-board.js";
import { dataServices } from "../picture/player/services.js";
import { placeAfter } from "../picture/replay.js";
import { stepsOf } from "./steps.js";

/** Returns the index of the key that the nodes show. @param {Moment} moment */
const keyAt = (moment) => moment.view?.key ?? moment.past.findLast((it) => Number.isInteger(it.key))?.key ?? 0;

/** @param {Film} film @param {View[]} views @returns {LabPicture} */
function pictureOf(film, ...views) {
  return {
    box: element("div", { className: views.length > 1 ? "lab-storage" : "" }, ...views.map((view) => view.box)),
    draw(place) {
      const moment = film.momentAt(place);
      for (const view of views) view.show(moment, keyAt(moment));
    },
  };
}

/** @param {Film} film @param {boolean} hasStorage @param {(chosen: Chosen) => void} choose */
function clusterPicture(film, hasStorage, choose) {
  const node = hasStorage && film.scene.nodes.length === 1 && film.featured;
  return pictureOf(film, stage(film, choose), ...(node ? [stores.view(film, node)] : []));
}

/** Returns what a picture adds to the engine's scene. @param {LabOpening} opening @returns {Partial<Scene>} */
export const settingOf = (opening) =>
  opening.subject === "placement" ? {} : { sites: opening.sites, delays: opening.delays };

/**
 * Returns the picture of a lab's opening, which needs no engine.
 * @param {ClusterOpening} opening
 */
export function clusterStill(opening) {
  const { scene, subject, services } = opening;
  const film = createFilm({ ...scene, ...settingOf(opening) }, [], false);
  film.services = dataServices.initialState(services);
  const { box, draw } = film.services
    ? pictureOf(
        film,
        serviceBoard(film, () => {}),
      )
    : clusterPicture(film, subject === "storage", () => {});
  for (const card of box.querySelectorAll("button")) card.disabled = true;
  return { box, caption: `${narrator.situation(film)}.`, draw: () => draw(film.length) };
}

/**
 * @param {Ran} ran
 * @param {number} scene The index of the cluster to show.
 * @param {{startLine?: number, hasStorage: boolean, hasAnswer: boolean, result?: string, setting?: Partial<Scene>}} options
 * @param {LabFaultHandler} injectFault
 * @returns {LabAnimation}
 */
export function clusterAnimation(ran, scene, { startLine, hasStorage, hasAnswer, result, setting }, injectFault) {
  const film = createFilm({ ...ran.scenes[scene], ...setting }, ran.steps, false);
  const answer = hasAnswer && ran.focus ? placeAfter(film, ran.focus.line) : film.length;
  const start = startLine === undefined ? 0 : Math.min(placeAfter(film, startLine - 1), answer);
  let shownPlace = 0;

  /** A click crashes or restarts a node, or drops a message. @param {Chosen} chosen */
  const choose = ({ node, message }) => {
    if (message) {
      const { id, label, to, at } = message;
      injectFault(`drop m${id}`, at, `You dropped “${label}” from n${message.node} to n${to}.`);
    } else if (node) {
      const { at, faults } = film.momentAt(shownPlace);
      const isDown = faults.some((fault) => fault.kind === "kill" && fault.node === node);
      const [command, done] = isDown ? ["restart", "restarted"] : ["kill", "crashed"];
      injectFault(`${command} n${node}`, at, `You ${done} n${node} at ${words.time(at)}.`);
    }
  };

  /** @param {LabPicture} picture @returns {LabPicture} */
  const clickable = ({ box, draw }) => {
    for (const card of box.querySelectorAll(".node")) card.setAttribute("title", "Crash or restart this node");
    return {
      box,
      draw(place) {
        shownPlace = place;
        draw(place);
      },
    };
  };
  /** @type {LabAnimation["views"]} */
  const views = {};
  if (film.services) views.Services = () => clickable(pictureOf(film, serviceBoard(film, choose)));
  views.Cluster = () => clickable(clusterPicture(film, hasStorage, choose));
  const { featured } = film;
  if (film.scene.leaders) views.Logs = () => pictureOf(film, logs(film));
  if (featured && !(hasStorage && film.scene.nodes.length === 1))
    views.Storage = () => pictureOf(film, stores.view(film, featured));
  views.Timeline = (seek) =>
    pictureOf(
      film,
      diagram(film, seek, () => {}),
    );

  const verb = matchMedia("(pointer: coarse)").matches ? "Tap" : "Click";
  const targets =
    film.scene.nodes.length > 1 ? "a node to crash it, or a message to drop it" : "the node to crash or restart it";
  return {
    length: film.length,
    start,
    answer,
    views,
    steps: stepsOf(
      film,
      hasAnswer && ran.focus ? { place: answer, line: ran.focus.line, result: result || ran.focus.result } : undefined,
    ),
    hint: `${verb} ${film.services ? "a node to crash it" : targets}.`,
    timeAt: (place) => film.momentAt(place).at,
    placeOf: film.placeOf,
    paceLimitAt: film.services ? undefined : film.elections.paceLimitAt,
  };
}
