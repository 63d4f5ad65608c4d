// A curve is measured anew when its knob is turned.
"use strict";

(({ hasEngine, slider, ask, coalesced }) => {
  const makeCurve = (toy) => {
    const picture = toy.querySelector(".toy-picture");
    let { label, least, most, value } = JSON.parse(toy.dataset.knob);
    const measure = coalesced(async () => {
      try {
        picture.innerHTML = (await ask("curve", { name: toy.dataset.name, knob: value })).html;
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

  if (hasEngine) document.querySelectorAll(".toy-curve").forEach(makeCurve);
})(window.kvorum);
