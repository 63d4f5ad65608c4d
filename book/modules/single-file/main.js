// The script of the pages that `book/src/player.rs` writes as one file: a script's player, a recording or a design.
import { startSandbox } from "../picture/player/bench.js";
import { showDesign } from "./design.js";
import { playRecording } from "./recorded.js";

// The pictures measure their labels, so they wait for the page's fonts.
Promise.allSettled([...document.fonts].map((font) => font.load())).then(() => {
  if (document.getElementById("recorded-design")) showDesign();
  else if (document.getElementById("recorded-run")) playRecording();
  else startSandbox();
});
