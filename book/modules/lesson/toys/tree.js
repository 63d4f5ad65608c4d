// The tree: the reader's deeds go to a real store, which draws itself.

import { call } from "../../core/call.js";
import { hasEngine } from "../../core/capabilities.js";
import { button, div, element, slider } from "../../core/elements.js";
import { coalesced } from "../../core/turns.js";

const POUR_EVERY_MS = 350;

const makeTree = (toy) => {
  const picture = toy.querySelector(".toy-picture");
  const asked = JSON.parse(toy.dataset.asked);
  const [deletes, expiring] = asked.deeds[0].pour;
  const mix = { deletes, expiring };
  const told = element(
    "p",
    { className: "caption", ariaLive: "polite" },
    "This store has received about 1,000 writes. Click “Start writes” to send more.",
  );
  let timer;

  const stop = () => {
    clearInterval(timer);
    [timer, pour.textContent, told.ariaLive] = [undefined, "Start writes", "polite"];
  };
  const show = coalesced(async () => {
    try {
      const answer = await call("tree", asked);
      [picture.innerHTML, told.textContent] = [answer.html, answer.told];
    } catch (refused) {
      stop();
      told.textContent = refused.message;
    }
  });
  const add = (deed) => {
    asked.deeds.push(deed);
    show();
  };
  const once = (deed) => {
    stop();
    add(deed);
  };
  const poured = () => ({ pour: [mix.deletes, mix.expiring] });
  const start = () => {
    [timer, pour.textContent, told.ariaLive] = [setInterval(() => add(poured()), POUR_EVERY_MS), "Pause", "off"];
  };
  const anew = () => {
    asked.deeds = [];
    show();
  };

  const knob = (label, owner, name, values) => {
    const { box, set } = slider(label);
    set(values, owner[name], (value) => {
      owner[name] = value;
      show();
    });
    return box;
  };
  const pour = button("Start writes", () => (timer ? stop() : start()), { className: "play" });
  const key = element("input", { type: "number", min: "0", max: "999", value: "500", required: true });
  const ofKey = (text) => button(text, () => key.reportValidity() && once({ [text.toLowerCase()]: key.valueAsNumber }));
  const bar = (...children) => div("kv-controls kv-bar", ...children);
  // Above the picture, whose height changes under them.
  picture.before(
    div(
      "knobs",
      knob("compaction", asked, "policy", ["leveled", "lazy", "tiered"]),
      knob("Bloom filter bits per key", asked, "bits", [0, 2, 4, 10, 16]),
      knob("deletes (%)", mix, "deletes", [0, 10, 30, 50]),
      knob("writes with a TTL (%)", mix, "expiring", [0, 10, 30, 50]),
    ),
    bar(
      pour,
      button("Step", () => once(poured())),
      button("Crash", () => once("kill")),
      button("Compact all", () => once("compact")),
      button("Clear the store", anew),
    ),
    bar(element("label", {}, "key ", key), ...["Get", "Put", "Delete"].map(ofKey)),
    told,
  );
};

export function startTrees() {
  if (hasEngine) document.querySelectorAll(".toy-tree").forEach(makeTree);
}
