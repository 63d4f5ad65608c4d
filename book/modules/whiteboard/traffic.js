// The side panel's controls for the traffic: its rate, and the numbered steps of each operation.
import { element } from "../core/elements.js";
import { aside, div, panelSection, textButton, whenChanged } from "./controls.js";
import { count } from "./format.js";
import { pointOn } from "./geometry.js";
import { pill } from "./text.js";

/** The slider is logarithmic, from 100 to 10 million requests per second. */
const RATE_EXPONENTS = { min: "2", max: "7", step: "0.05" };

/** @param {import("./board.js").BoardParts} board */
export function createRateControl({ design }) {
  const output = element("output");
  const slider = element("input", { type: "range", ariaLabel: "Load", ...RATE_EXPONENTS });
  const box = Object.assign(panelSection("Load", output, slider), { className: "wb-rate", ariaLabel: null });
  /** @param {number} rate */
  const showRate = (rate) => {
    output.textContent = slider.ariaValueText = `${count(rate)} requests/s`;
  };
  const chosen = () => Number((10 ** slider.valueAsNumber).toPrecision(2));
  slider.oninput = () => showRate(chosen());
  slider.onchange = () => design.edit((sketch) => Object.assign(sketch.workload, { rate: count(chosen()) }));
  const update = whenChanged();
  return {
    box,
    show() {
      const { rate } = design.view();
      box.hidden = !rate;
      if (!rate || design.isBusy()) return;
      update(rate, () => {
        if (rate !== chosen()) slider.value = `${Math.log10(rate)}`;
        showRate(rate);
      });
    },
  };
}

/** Returns the step numbers on each arrow, by its key. @param {BoardLink[]} links @param {BoardOperation} operation */
export function stepsByArrow(links, { steps }) {
  /** @type {Map<string, number[]>} */
  const numbers = new Map();
  for (const [index, { arrows }] of steps.entries())
    for (const [from, to] of arrows) {
      const forward = links.filter((it) => it.from.runsAs === from && it.to.runsAs === to);
      const drawn = forward.length > 0 ? forward : links.filter((it) => it.from.runsAs === to && it.to.runsAs === from);
      for (const { key } of drawn) numbers.set(key, [...new Set([...(numbers.get(key) ?? []), index + 1])]);
    }
  return numbers;
}

/** @param {import("./board.js").BoardParts} board @param {Map<string, number[]>} numbers */
export const drawStepNumbers = ({ canvas, scene }, numbers) =>
  scene().links.flatMap((link) => {
    const { x, y } = pointOn(canvas.curveOf(link), link.label ? 0.3 : 0.42);
    const own = numbers.get(link.key);
    return own ? [pill(own.join(", "), { class: "wb-step", transform: `translate(${x} ${y})` })] : [];
  });

/** @param {import("./board.js").BoardParts} board */
export function createPaths(board) {
  const { design, state } = board;
  const [chips, steps, notes] = [div("wb-chips"), element("ol", { className: "wb-steps" }), element("details")];
  const box = Object.assign(panelSection("Request paths", "", chips, steps, notes), { className: "wb-paths" });
  const [rebuildChips, rebuildText] = [whenChanged(), whenChanged()];
  /** @param {string} name */
  const toggle = (name) => {
    state.operation = state.operation === name ? undefined : name;
    board.render();
  };
  return {
    box,
    show() {
      const { operations = [], notes: remarks = [] } = design.view().reading ?? {};
      const names = operations.map((it) => it.name);
      box.hidden = operations.length === 0;
      const titles = operations.map((it) => `${it.name} (${it.percent})`);
      rebuildChips(titles, () =>
        chips.replaceChildren(...titles.map((title, at) => textButton(title, () => toggle(names[at]), "is-chip"))),
      );
      for (const [at, chip] of [...chips.children].entries()) chip.ariaPressed = `${names[at] === state.operation}`;
      const chosen = operations[names.indexOf(state.operation ?? "")]?.steps ?? [];
      rebuildText([chosen, remarks], () => {
        steps.replaceChildren(...chosen.map((it) => element("li", {}, it.text)));
        const summary = element("summary", {}, "How Kvorum reads your drawing");
        notes.replaceChildren(summary, ...remarks.map((it) => aside(it)));
        notes.hidden = remarks.length === 0;
      });
    },
  };
}
