// The comparison of the three architectures runs again whenever the reader changes one of its inputs.

import { call } from "../../core/call.js";
import { hasEngine } from "../../core/capabilities.js";
import { element, makeReachable } from "../../core/elements.js";
import { coalesced } from "../../core/turns.js";

const makeInput = ({ name, value, choices, most }) => {
  if (!choices) return element("input", { name, type: "number", min: "0", max: most, required: true, value });
  const options = choices.map(([choice, text]) =>
    element("option", { value: choice, selected: choice === value }, text),
  );
  return element("select", { name }, ...options);
};

const makeComparison = (toy) => {
  const picture = toy.querySelector(".toy-picture");
  const controls = JSON.parse(toy.dataset.controls).map((control) => ({ ...control, input: makeInput(control) }));
  const labels = controls.map(({ label, input }) => element("label", {}, element("span", {}, label), input));
  const form = element("form", { className: "compare-controls" }, ...labels);
  const status = element("p", { className: "compare-status", role: "status" });

  const run = coalesced(async () => {
    const invalid = controls.find(({ input }) => !input.validity.valid);
    if (invalid) {
      status.textContent = `${invalid.label}: enter a whole number from 0 to ${invalid.most}.`;
      return;
    }
    const chosen = ({ name, value, input }) => [name, typeof value === "number" ? Number(input.value) : input.value];
    status.textContent = "Running the three clusters…";
    picture.ariaBusy = "true";
    try {
      const { html } = await call("compare", Object.fromEntries(controls.map(chosen)));
      const wasOpen = picture.querySelector("details").open;
      picture.innerHTML = html;
      picture.querySelector("details").open = wasOpen;
      makeReachable(picture);
      status.textContent = "The results are up to date.";
    } catch (rejected) {
      status.textContent = `${rejected.message} The results below are from the previous run.`;
    }
    picture.ariaBusy = "false";
  });
  form.onchange = run;
  form.onsubmit = (event) => event.preventDefault();
  picture.addEventListener("toggle", () => makeReachable(picture), true);
  picture.before(form, status);
};

export function startComparisons() {
  if (hasEngine) document.querySelectorAll(".toy-compare").forEach(makeComparison);
}
