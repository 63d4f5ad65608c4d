// Gives the scripts that `cluster-drawings.js` loads their helpers. It is a separate file because it must run first.
import { button, div, drawn, element } from "../core/elements.js";
import { narrator } from "./narrator/narrator.js";
import { words } from "./narrator/words.js";

Object.assign(window.kvorum, { element, div, drawn, button, narrator, words });
