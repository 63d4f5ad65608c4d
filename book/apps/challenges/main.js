// The challenges page: the list, one challenge, or the learner's three stores. The Rust judge decides what passes.
"use strict";

window.kvorum.appStarted = (async (kvorum) => {
  const { study } = kvorum;
  const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="challenges"]'));
  const query = new URLSearchParams(location.search);
  const STORE_KIT = "apps/whiteboard/store-kit.js";

  /** The list is in the page already, so this only adds the links above it. */
  const showList = async () => {
    const { link, addressOf } = kvorum.challengeParts;
    root.replaceChildren();
    // The static site would have to download the study module to learn that nothing is passed.
    if (!kvorum.live && (await kvorum.ledger.isEmpty())) {
      const first = document.querySelector("[data-challenge]")?.getAttribute("data-challenge") ?? "";
      return root.append(link("Start the first challenge", addressOf(first)));
    }
    /** @type {ChallengeList} */
    const { next, stores } = await study("challenge-list");
    if (next) root.append(link(`Next: ${next.title}`, addressOf(next.id)));
    if (stores.some((it) => it.done > 0)) root.append(link("Your three stores", "challenges.html?stores=1", "plain"));
  };

  /** The progress has a branch only after an attempt, so this tab remembers the choice until then. @param {string} id */
  const isChosen = (id) => {
    try {
      if (query.has("chosen")) sessionStorage.setItem("kvorum-fork", id);
      return sessionStorage.getItem("kvorum-fork") === id;
    } catch {
      return query.has("chosen");
    }
  };

  /** @param {string} id */
  const showChallenge = async (id) => {
    /** @type {[OpenedChallenge, unknown]} */
    const [challenge] = await Promise.all([
      study("challenge-open", { id, review: query.get("review") === "1" }),
      kvorum.load("apps/work/main.js", "apps/challenges/session.js"),
    ]);
    if (challenge.fork.length > 0 && !isChosen(id)) {
      await kvorum.load("apps/challenges/branches.js");
      return kvorum.challengeBranches.showFork(root, challenge);
    }
    const session = await kvorum.openChallengeSession(root, challenge);
    if (challenge.store) {
      await kvorum.load(STORE_KIT, "apps/challenges/store.js");
      return kvorum.playStoreChallenge(session).catch(session.offerRestart);
    }
    await kvorum.load("apps/whiteboard/whiteboard.js", "apps/challenges/system.js");
    return kvorum.playSystemChallenge(session).catch(session.offerRestart);
  };

  const showStores = async () => {
    const [list] = await Promise.all([study("challenge-list"), kvorum.load(STORE_KIT, "apps/challenges/branches.js")]);
    await kvorum.challengeBranches.showStores(root, list);
  };

  const id = query.get("challenge");
  try {
    root.replaceChildren(kvorum.element("p", { className: "challenge-note" }, "Loading…"));
    await kvorum.load("apps/challenges/parts.js");
    await (id !== null ? showChallenge(id) : query.has("stores") ? showStores() : showList());
  } catch ({ message }) {
    document.body.classList.remove("has-challenge");
    const text = message.charAt(0).toUpperCase() + message.slice(1);
    root.replaceChildren(kvorum.element("p", { className: "refused", role: "alert" }, text));
  }
})(window.kvorum);
