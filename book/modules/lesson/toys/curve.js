// A curve is measured again when its knob is turned.
import { call } from "../../core/call.js";
import { hasEngine } from "../../core/capabilities.js";
import { slider } from "../../core/elements.js";
import { coalesced } from "../../core/turns.js";

const makeCurve = (toy) => {
  const picture = toy.querySelector(".toy-picture");
  let { label, least, most, value } = JSON.parse(toy.dataset.knob);
  const measure = coalesced(async () => {
    try {
      picture.innerHTML = (await call("curve", { name: toy.dataset.name, knob: value })).html;
    } catch (refused) {
      picture.textContent = refused.message;
    }
  });
  const knob = slider(label);
  knob.set(
    Array.from({ length: most - least + 1 }, (_, at) => least + at),
    value,
    (turned) => {
      value = turned;
      measure();
    },
  );
  picture.before(knob.box);
};

export function startCurves() {
  if (hasEngine) document.querySelectorAll(".toy-curve").forEach(makeCurve);
}
