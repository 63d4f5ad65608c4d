// The service worker of plain files: all of one build is kept, and answers before the network is asked.
// The builder puts `self.site` before this text.
"use strict";

((/** @type {any} */ worker) => {
  const { scope } = worker.registration;
  const kept = `${scope} ${worker.site.version}`;

  const keep = async () => {
    const cache = await caches.open(kept);
    await cache.addAll(worker.site.files.map((file) => new Request(file, { cache: "no-cache" })));
  };

  // Called when no page of an earlier build is open: its scripts and its engine belong together.
  const takeOver = async () => {
    const earlier = (await caches.keys()).filter((name) => name.startsWith(`${scope} `) && name !== kept);
    await Promise.all(earlier.map((name) => caches.delete(name)));
    await worker.clients.claim();
  };

  const answer = async (request) => {
    const path = request.url.replace(/[?#].*/, "").replace(/\/$/, "/index.html");
    const cache = await caches.open(kept);
    const found = (await cache.match(path)) ?? (await cache.match(`${path}.html`));
    // Made anew: some hosts redirect from x.html to x, and a page may not be answered with that.
    return found ? new Response(found.body, found) : fetch(request);
  };

  worker.oninstall = (event) => event.waitUntil(keep());
  worker.onactivate = (event) => event.waitUntil(takeOver());
  worker.onfetch = (event) => event.request.method === "GET" && event.respondWith(answer(event.request));
})(self);
