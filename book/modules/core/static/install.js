// Makes the static site installable, and downloads all of it for offline use when the reader asks or installs it.
// A page offers the download with an element of the class `offline-copy`.

import { isHosted } from "../deployment.js";
import { button, div, element } from "../elements.js";
import { storage } from "../storage.js";

export function offerOfflineCopy() {
  if (!isHosted) return;
  document.head.append(element("link", { rel: "manifest", href: "manifest.json" }));
  const { serviceWorker } = navigator;
  if (!serviceWorker) return;

  const SWITCH_MS_MAX = 3000;
  const MESSAGES = {
    absent: "You can download the whole course to study without a network connection.",
    loading: "Downloading the course…",
    ready: "✓ The course is available offline. To run Python offline too, open one exercise while you are online.",
    missing: "The offline copy was deleted from this browser. Download it again to study offline.",
    failed: "The download failed. Check your network connection and your free disk space, and try again.",
  };
  const status = element("p", { role: "status" });
  /** @param {keyof typeof MESSAGES} state */
  const show = (state) => {
    status.textContent = MESSAGES[state];
    offer.hidden = state === "ready";
    offer.ariaDisabled = `${state === "loading"}`;
  };

  const findRegistration = async () => {
    const found = await serviceWorker.getRegistration();
    // The worker of another site can have a scope that includes this one.
    return found?.scope === new URL(".", location.href).href ? found : undefined;
  };
  // A build is cached whole or not at all, so one file shows whether it is there.
  const isCached = async () => !!(await caches.match("build.txt"));

  const switchToNewBuild = async () => {
    const waiting = (await findRegistration())?.waiting;
    if (!waiting) return location.reload();
    waiting.addEventListener("statechange", () => location.reload(), { once: true });
    waiting.postMessage("activate");
    // The page's own requests can hold up the switch, and the worker then makes it during the reload.
    setTimeout(() => location.reload(), SWITCH_MS_MAX);
  };
  const notice = element(
    "p",
    { className: "offline-update kv-controls", role: "status" },
    "A new version is ready.",
    button("Update now", switchToNewBuild),
  );

  const place = document.querySelector(".offline-copy");
  let [hasAsked, isRefilling] = [false, false];
  /** Shows the state of the copy, and follows the workers, which download the site as they install. */
  const refresh = async () => {
    const [found, hasFiles] = [await findRegistration(), await isCached()];
    const { installing, waiting, active } = found ?? {};
    if (found) found.onupdatefound = refresh;
    for (const worker of [installing, waiting, active]) if (worker) worker.onstatechange = refresh;
    if (active && waiting) place?.closest("main")?.prepend(notice);
    if (hasFiles && active?.state === "activated") show("ready");
    else if (isRefilling || installing || active?.state === "activating" || (waiting && !active)) show("loading");
    else show(hasAsked ? "failed" : active ? "missing" : "absent");
  };
  serviceWorker.onmessage = () => {
    isRefilling = false;
    refresh();
  };
  const download = async () => {
    if (isRefilling) return;
    show("loading");
    storage.persist();
    const found = await serviceWorker.register("offline.js").catch(() => undefined);
    [hasAsked, isRefilling] = [true, !!found?.active && !found.installing && !(await isCached())];
    if (isRefilling) found?.active?.postMessage("refill");
    refresh().catch(() => show("failed"));
  };
  const offer = button("Download for offline use", download);

  addEventListener("appinstalled", download);
  // Safari has no such event, and gives an installed app its own storage.
  if (matchMedia("(display-mode: standalone)").matches) addEventListener("load", download);

  if (!place) return;
  // If the browser blocks storage, it also blocks service workers, and the page offers nothing.
  refresh().then(
    () => {
      place.append(element("h2", { id: "study-offline" }, "Study offline"), div("kv-controls", status, offer));
    },
    () => {},
  );
}
