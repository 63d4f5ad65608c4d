// Starts what the deployment does on every page of the book.
import { plain } from "./deployment.js";
import { pageLoaded } from "./elements.js";
import { startLedger } from "./ledger.js";
import { offerOfflineCopy } from "./static/install.js";
import { modules } from "./static/wasm.js";

export function startCore() {
  // The engine downloads after the page has loaded, so it doesn't delay the text. If the download fails, the first lab
  // tries again and reports it.
  if (plain && document.querySelector(".lab")) pageLoaded.then(() => modules.engine.preload()).catch(() => {});
  startLedger();
  offerOfflineCopy();
}
