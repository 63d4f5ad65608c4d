// Plain files on a host can be installed, and are whole without a network after the first visit.
"use strict";

(({ plain, element }) => {
  if (!plain || !location.protocol.startsWith("http")) return;
  document.head.append(element("link", { rel: "manifest", href: "manifest.json" }));
  // The rest of the book must not stand in the way of the first lab.
  const LATER_MS = 3_000;
  const register = () => navigator.serviceWorker?.register("offline.js").catch(() => {});
  addEventListener("load", () => setTimeout(register, LATER_MS));
})(window.kvorum);
