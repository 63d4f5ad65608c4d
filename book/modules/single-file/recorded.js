// Starts the player on a run of a learner's code, which the page holds as JSON.
"use strict";

(({ player }) => {
  /** @type {Ran} */
  const ran = JSON.parse(document.getElementById("recorded-run")?.textContent ?? "");
  const { box, open } = player();
  document.getElementById("recorded")?.append(box);
  open(ran.script ?? "", ran);
})(window.kvorum);
