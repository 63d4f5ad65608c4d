// Starts the code of the folder pages/NAME, which a page asks for with `<div data-app="NAME">`.
import { hasEngine } from "../core/capabilities.js";
import { refused, showWhenReady } from "../core/elements.js";
import { importModule, load } from "../core/files.js";

export function startPages() {
  // The page for printing contains every other page, and shows only their text.
  if (!hasEngine || /\/print(\.html)?$/.test(location.pathname)) return;
  for (const place of document.querySelectorAll("[data-app]")) {
    const folder = `pages/${place.getAttribute("data-app")}`;
    const started = Promise.all([importModule(`${folder}/main.js`), load(`modules/${folder}/main.css`)]).then(
      ([page]) => page.start(place),
      (error) => place.prepend(refused(error.message)),
    );
    showWhenReady(started);
  }
}
