// The pictures of a lab about a cluster or a storage engine. They are built from the views of the full player.
import { div } from "../core/elements.js";
import { narrator } from "../picture/narrator/narrator.js";
import { words } from "../picture/narrator/words.js";
import { diagram } from "../picture/player/diagram.js";
import { createFilm } from "../picture/player/film.js";
import { filmScene, keyAt, usualLens } from "../picture/player/film-scene.js";
import { serviceBoard } from "../picture/player/service-board.js";
import { dataServices } from "../picture/player/services.js";
import { placeAfter, stepsOf } from "../picture/replay.js";

/** @param {Film} film @param {View} view @returns {LabPicture} */
const pictureOf = (film, view) => ({
  box: div("", view.box),
  draw(place) {
    const moment = film.momentAt(place);
    view.show(moment, keyAt(moment));
  },
});

/** Returns what a picture adds to the engine's scene. @param {LabOpening} opening @returns {Partial<Scene>} */
export const settingOf = (opening) =>
  opening.subject === "placement" ? {} : { sites: opening.sites, delays: opening.delays };

/**
 * Returns the picture of a lab's opening, which needs no engine.
 * @param {ClusterOpening} opening
 */
export function clusterStill(opening) {
  const { scene, services } = opening;
  const film = createFilm({ ...scene, ...settingOf(opening) }, [], false);
  film.services = dataServices.initialState(services);
  const { box, draw } = pictureOf(film, film.services ? serviceBoard(film) : filmScene(film, { isStill: true }));
  return { box, caption: `${narrator.situation(film)}.`, draw: () => draw(film.length) };
}

/**
 * @param {Ran} ran
 * @param {number} scene The index of the cluster to show.
 * @param {{startLine?: number, lens?: SceneLens | null, hasAnswer: boolean, result?: string, setting?: Partial<Scene>}} options
 * @param {LabFaultHandler} injectFault
 * @returns {LabAnimation}
 */
export function clusterAnimation(ran, scene, { startLine, lens, hasAnswer, result, setting }, injectFault) {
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
  const clickable = ({ box, draw }) => ({
    box,
    draw(place) {
      shownPlace = place;
      draw(place);
    },
  });
  /** @param {SceneLens} lens */
  const sceneWith = (lens) => () => clickable(pictureOf(film, filmScene(film, { choose, lens })));
  /** @type {LabAnimation["views"]} */
  const views = {};
  if (film.services) views.Services = () => clickable(pictureOf(film, serviceBoard(film, choose)));
  const first = lens ?? usualLens(film);
  views.Cluster = sceneWith(first);
  if (film.featured && first !== "inside") views.Storage = sceneWith("inside");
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
