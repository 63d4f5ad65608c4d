// The slider over a film, with marks above it and faults as bands below.

import { div, element } from "../../core/elements.js";
import { narrator } from "../narrator/narrator.js";
import { words } from "../narrator/words.js";

const SIGNS = {
  acknowledged: "✓",
  refused: "!",
  lost: "×",
  repaired: "+",
  failed: "≠",
  elected: "★",
  discarded: "−",
};
const NAMES = {
  acknowledged: "Success",
  refused: "Error",
  lost: "Lost message",
  repaired: "Repair",
  failed: "Check",
  elected: "Election",
  discarded: "Discarded entries",
};
// Of marks in one such part of the track the gravest stands.
const SLOTS = 16;
const GRAVITY = ["lost", "acknowledged", "repaired", "refused", "elected", "discarded", "failed"];
const LANES_MAX = 4;

/** @type {(film: Film, seek: (place: number) => void, choose: (chosen: Chosen) => void) => View} */
export const track = (film, seek, choose) => {
  const percent = (place) => `${(100 * Math.min(place, film.length)) / film.length}%`;
  const slider = element("input", { type: "range", max: `${film.length}`, step: "any", ariaLabel: "Time" });
  slider.oninput = () => seek(slider.valueAsNumber);

  const marked = film.frames.filter((frame) => frame.mark);
  marked.sort((a, b) => GRAVITY.indexOf(b.mark ?? "") - GRAVITY.indexOf(a.mark ?? ""));
  const standing = [];
  for (const frame of marked) {
    if (standing.every((it) => Math.abs(it.place - frame.place) > film.length / SLOTS)) standing.push(frame);
  }
  const marks = standing
    .sort((a, b) => a.place - b.place)
    .map((frame) => {
      const title = `${NAMES[frame.mark]}: ${narrator.describe(frame)}`;
      const mark = element(
        "button",
        { type: "button", className: `mark ${frame.mark}`, title, ariaLabel: title },
        SIGNS[frame.mark],
      );
      mark.style.left = percent(frame.place);
      mark.onclick = () => {
        seek(frame.place);
        choose({ mark: frame });
      };
      return mark;
    });

  const lanes = [];
  for (const fault of film.faults) {
    const [{ place, until }, title] = [fault, narrator.describe(fault)];
    // A band is narrow, so it shows the trace's short notation if the run has one.
    const band = element("span", { title }, fault.text ?? title);
    Object.assign(band.style, { left: percent(place), right: `calc(100% - ${percent(until)})` });
    if (lanes.every((lane) => lane.until > place)) lanes.push({ box: div("bands"), until: 0 });
    const lane = lanes.find((lane) => lane.until <= place);
    lane.box.append(band);
    lane.until = until;
  }

  const bands = lanes.slice(0, LANES_MAX).map((lane) => lane.box);
  return {
    box: div("track", div("marks", ...marks), slider, ...bands),
    show({ place, at }) {
      slider.valueAsNumber = place;
      slider.ariaValueText = words.time(at);
    },
  };
};
