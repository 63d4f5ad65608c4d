// Says how the page is deployed. Only `core/` may import this file. Other code asks `capabilities.js`.

/** Whether `kvorum learn` serves the page, and answers. */
export const live = document.getElementById("kvorum-live") !== null;
/** The builder puts a static page's questions in this element, with the names of the build and of the modules' files. */
export const data = document.getElementById("kvorum-plain");
/** Whether the engine lies among the page's files. The stock mdbook gives neither. */
export const plain = data !== null;
export const isFromDisk = location.protocol === "file:";
export const isHosted = location.protocol.startsWith("http") && !!data?.dataset.build;
