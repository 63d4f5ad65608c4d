// The player as a page: of its own script, or of the one in its link.
"use strict";

(({ hasEngine, bench }) => {
  const room = /** @type {HTMLElement | null} */ (document.querySelector(".sandbox"));
  if (!room || !hasEngine) return;
  const own = room.textContent.trimEnd();
  const { box, open } = bench(own, false);
  room.replaceChildren(box);
  const follow = () => {
    const link = new URLSearchParams(location.hash.slice(1));
    if (link.has("script")) open(link.get("script") ?? "", link);
    return link.has("script");
  };
  addEventListener("hashchange", follow);
  if (!follow()) open(own);
})(window.kvorum);
