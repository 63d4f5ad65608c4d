// The service worker of plain files: all of one build is kept, and answers before the network is asked.
// The builder puts `self.site` before this text.
"use strict";

((/** @type {any} */ worker) => {
  const { scope } = worker.registration;
  const kept = `${scope} ${worker.site.version}`;

  // A local port serves different sites over time, and browsers keep a worker even when its script is gone.
  const isLocal = /^((.+\.)?localhost|127(\.\d+){3}|\[::1\])$/.test(worker.location.hostname);
  const PROBE_TIMEOUT_MS = 2_000;

  const deleteCaches = async (except) => {
    const names = (await caches.keys()).filter((name) => name.startsWith(`${scope} `) && name !== except);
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

  const keep = async () => {
    const cache = await caches.open(kept);
    await cache.addAll(worker.site.files.map((file) => new Request(file, { cache: "no-cache" })));
    // If a new build was published during the download, the cache may have files of both.
    if (await isReplaced()) {
      await caches.delete(kept);
      throw new Error("the site changed during the download");
    }
  };

  // Called when no page of an earlier build is open: its scripts and its engine belong together.
  const takeOver = async () => {
    await deleteCaches(kept);
    await worker.clients.claim();
  };

  const answer = async (request) => {
    if (isLocal && request.mode === "navigate" && (await isReplaced())) {
      await worker.registration.unregister();
      await deleteCaches();
    }
    const path = request.url.replace(/[?#].*/, "").replace(/\/$/, "/index.html");
    const cached = (name) => caches.match(name, { cacheName: kept });
    const found = (await cached(path)) ?? (await cached(`${path}.html`));
    // Made anew: some hosts redirect from x.html to x, and a page may not be answered with that.
    if (found) return new Response(found.body, found);
    const response = await fetch(request);
    // Pyodide is too large to download for every reader, so it is cached when an exercise first needs it.
    if (response.ok && path.startsWith(`${scope}pyodide/`)) {
      const copy = response.clone();
      caches
        .open(kept)
        .then((cache) => cache.put(path, copy))
        .catch(() => {});
    }
    return response;
  };

  worker.oninstall = (event) => event.waitUntil(keep());
  worker.onactivate = (event) => event.waitUntil(takeOver());
  // The handler must not return false, which would cancel the request.
  worker.onfetch = (event) => {
    if (event.request.method === "GET") event.respondWith(answer(event.request));
  };
})(self);
