// Starts the player on a run of a learner's code, which the page holds as JSON.
import { debugPanel } from "../picture/player/debugger.js";
import { player } from "../picture/player/player.js";

export function playRecording() {
  /** @type {Ran} */
  const ran = JSON.parse(document.getElementById("recorded-run")?.textContent ?? "");
  const { box, open } = player(debugPanel);
  document.getElementById("recorded")?.append(box);
  open(ran.script ?? "", ran);
}
