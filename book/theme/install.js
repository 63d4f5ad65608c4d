// Makes the static site installable, and downloads all of it for offline use when the reader asks or installs it.
// A page offers the download with an element of the class `offline-copy`.
"use strict";

(({ plain, element, button }) => {
  if (!plain || !location.protocol.startsWith("http")) return;
  document.head.append(element("link", { rel: "manifest", href: "manifest.json" }));
  const { serviceWorker } = navigator;
  if (!serviceWorker) return;

  const MESSAGES = {
    absent: "You can download the whole course to study without a network connection.",
    loading: "Downloading the course…",
    ready: "✓ The course is available offline. To run Python offline too, open one exercise while you are online.",
    failed: "The download failed. Check your network connection and your free disk space, and try again.",
  };
  const status = element("p", { role: "status" });
  /** @param {keyof typeof MESSAGES} state */
  const show = (state) => {
    status.textContent = MESSAGES[state];
    offer.hidden = state === "ready";
    offer.ariaDisabled = `${state === "loading"}`;
  };

  /** Shows the state of a worker, which downloads the site as it installs. @param {ServiceWorkerRegistration} [found] */
  const follow = (found) => {
    const worker = found?.active ?? found?.waiting ?? found?.installing;
    // The worker of another site can have a scope that includes this one.
    if (!worker || found?.scope !== new URL(".", location.href).href) return show("absent");
    const update = () =>
      show(worker.state === "redundant" ? "failed" : worker.state === "activated" ? "ready" : "loading");
    worker.onstatechange = update;
    update();
  };
  const download = () => {
    show("loading");
    serviceWorker.register("offline.js").then(follow, () => show("failed"));
  };
  const offer = button("Download for offline use", download);

  addEventListener("appinstalled", download);
  // Safari has no such event, and gives an installed app its own storage.
  if (matchMedia("(display-mode: standalone)").matches) addEventListener("load", download);

  const place = document.querySelector(".offline-copy");
  if (!place) return;
  // If the browser blocks storage, it also blocks service workers, and the page offers nothing.
  serviceWorker.getRegistration().then(
    (found) => {
      follow(found);
      place.append(element("h2", {}, "Study offline"), element("div", { className: "kv-controls" }, status, offer));
    },
    () => {},
  );
})(window.kvorum);
