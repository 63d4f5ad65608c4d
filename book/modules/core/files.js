// Loads code that only some pages need. A page asks for the folder modules/pages/NAME with `<div data-app="NAME">`.
"use strict";

(({ element, refused, hasEngine, showWhenReady }) => {
  /** @type {Map<string, Promise<unknown>>} */
  const requested = new Map();

  /** @param {string} path @param {string} query */
  const request = (path, query) =>
    new Promise((onload, reject) => {
      const onerror = () => {
        requested.delete(path);
        reject(new Error(`Could not load ${path}. Check your network connection, and then reload the page.`));
      };
      // Scripts with `async: false` download in parallel, and run in the order in which they were added.
      document.head.append(
        path.endsWith(".css")
          ? element("link", { rel: "stylesheet", href: path + query, onload, onerror })
          : element("script", { src: path + query, async: false, onload, onerror }),
      );
    });

  window.kvorum.load = async (...paths) => {
    const query = paths.every((path) => requested.has(path)) ? "" : await window.kvorum.buildQuery();
    for (const path of paths) if (!requested.has(path)) requested.set(path, request(path, query));
    await Promise.all(paths.map((path) => requested.get(path)));
  };

  // The page for printing contains every other page, and shows only their text.
  if (!hasEngine || /\/print(\.html)?$/.test(location.pathname)) return;
  for (const place of document.querySelectorAll("[data-app]")) {
    const folder = `modules/pages/${place.getAttribute("data-app")}`;
    const loaded = window.kvorum.load(`${folder}/main.css`, `${folder}/main.js`).catch((error) => {
      place.prepend(refused(error.message));
    });
    showWhenReady(loaded.then(() => window.kvorum.appStarted));
  }
})(window.kvorum);
