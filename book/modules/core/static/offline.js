// The service worker of plain files: all of one build is kept, and answers before the network is asked.
// The builder puts `self.site` before this text.
"use strict";

((/** @type {any} */ worker) => {
  const { scope } = worker.registration;
  const kept = `${scope} ${worker.site.version}`;
  // Python has its own cache, which outlasts the builds that use the same version.
  const keptPython = `${scope} python ${worker.site.python.version}`;
  const pythonFiles = worker.site.python.files.map((name) => `${scope}pyodide/${name}`);

  // A local port serves different sites over time, and browsers keep a worker even when its script is gone.
  const isLocal = /^((.+\.)?localhost|127(\.\d+){3}|\[::1\])$/.test(worker.location.hostname);
  const PROBE_TIMEOUT_MS = 2_000;

  const deleteCaches = async (...except) => {
    const names = (await caches.keys()).filter((name) => name.startsWith(`${scope} `) && !except.includes(name));
    await Promise.all(names.map((name) => caches.delete(name)));
  };

  // Returns whether the server now serves something other than this build. If no server answers, the reader is offline.
  const isReplaced = async () => {
    try {
      const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
      const response = await fetch(worker.location.href, { cache: "no-store", redirect: "manual", signal });
      return !(await response.text()).includes(worker.site.version);
    } catch {
      return false;
    }
  };

  // Stores all of the files or none.
  const download = async (cacheName, files) =>
    (await caches.open(cacheName)).addAll(files.map((file) => new Request(file, { cache: "no-cache" })));

  const keep = async () => {
    // A reader who has Python in an earlier build's cache would lose it with that cache.
    const [loader] = pythonFiles;
    if (loader && (await caches.match(loader)) && !(await caches.match(loader, { cacheName: keptPython })))
      await download(keptPython, pythonFiles);
    await download(kept, worker.site.files);
    // If a new build was published during the download, the cache may have files of both.
    if (await isReplaced()) {
      await caches.delete(kept);
      throw new Error("the site changed during the download");
    }
  };

  // Any app on this origin can delete the cache. If this build is gone too, the next one's worker does the download.
  const refill = async () => ((await isReplaced()) ? worker.registration.update() : keep());

  // Called when no page of an earlier build is open, or when the reader asks. Such a page then asks to be reloaded
  // before it loads more files, because its scripts and its engine belong together.
  const takeOver = async () => {
    await deleteCaches(kept, keptPython);
    await worker.clients.claim();
  };

  // A browser keeps the old worker across a reload, so this page starts the new one first. It loads no files, because
  // a request to the old worker can put the switch off for minutes.
  const SWITCH_MS_MAX = 10_000;
  const SWITCH_PAGE = `<!doctype html><meta name="color-scheme" content="light dark"><link rel="icon" href="data:,">
    <title>Updating the course</title><script>
    const reload = () => location.reload();
    setTimeout(reload, ${SWITCH_MS_MAX});
    navigator.serviceWorker.oncontrollerchange = reload;
    navigator.serviceWorker.ready.then(({ waiting }) => (waiting ? waiting.postMessage("activate") : reload()));
    </script>`;
  let isSwitching = false;

  const answer = async (request) => {
    if (isLocal && request.mode === "navigate" && (await isReplaced())) {
      await worker.registration.unregister();
      await deleteCaches();
    } else if (request.destination === "document" && ["no-cache", "reload"].includes(request.cache)) {
      // If that page's own reload still comes here, it gets this build.
      isSwitching = !isSwitching && !!worker.registration.waiting;
      if (isSwitching) return new Response(SWITCH_PAGE, { headers: { "Content-Type": "text/html" } });
    }
    const path = request.url.replace(/[?#].*/, "").replace(/\/$/, "/index.html");
    const isPython = pythonFiles.includes(path);
    const cached = (name) => caches.match(name, { cacheName: isPython ? keptPython : kept });
    const found = (await cached(path)) ?? (await cached(`${path}.html`));
    // Made anew: some hosts redirect from x.html to x, and a page may not be answered with that.
    if (found) return new Response(found.body, found);
    const response = await fetch(request);
    // Pyodide is too large to download for every reader, so it is cached when an exercise first needs it.
    if (response.ok && isPython) {
      const copy = response.clone();
      caches
        .open(keptPython)
        .then((cache) => cache.put(path, copy))
        .catch(() => {});
    }
    return response;
  };

  worker.oninstall = (event) => event.waitUntil(keep());
  worker.onactivate = (event) => event.waitUntil(takeOver());
  // A page of another build may send these messages, so their meaning can't change.
  worker.onmessage = (event) => {
    if (event.data === "activate") worker.skipWaiting();
    if (event.data === "refill") event.waitUntil(refill().finally(() => event.source.postMessage("refill-ended")));
  };
  // The handler must not return false, which would cancel the request.
  worker.onfetch = (event) => {
    if (event.request.method === "GET") event.respondWith(answer(event.request));
  };
})(self);
