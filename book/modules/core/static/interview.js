// Sends the interview's calls, which lessons/interviewer/src/calls.rs documents. Under `kvorum learn`, the server stores
// each interview's journal. In the static site, the calls run in WebAssembly and this file stores the journals.
"use strict";

(({ interview: app, live, post, work, ledger, module, newModule }) => {
  const JOURNAL_PREFIX = "interview/journal/";
  // Testing a design takes hundreds of simulations.
  const CALL_MS_MAX = 300_000;
  /** The calls that can be repeated after another tab has written first. */
  const REPEATABLE = ["look", "open", "begin"];
  /** Runs have their own worker, so that neither the whiteboard nor the conversation waits for one. */
  const runner = newModule("study");

  /** @param {string | undefined} id */
  const journals = async (id) => {
    const items = Object.entries(await work.read(JOURNAL_PREFIX + (id ?? "")));
    const all = items.map(([key, entries]) => ({ id: key.slice(JOURNAL_PREFIX.length), entries }));
    return all.filter((it) => !id || it.id === id);
  };

  /** Appends to a journal, unless another tab has done so first. @param {InterviewStore} store */
  const save = async ({ id, at, append, attempts }) => {
    const [stored] = await journals(id);
    const entries = stored?.entries ?? [];
    if (entries.length !== at) return false;
    const { isSaved } = await work.swap(JOURNAL_PREFIX + id, stored?.entries, [...entries, ...append]);
    if (isSaved) await ledger.add(attempts);
    return isSaved;
  };

  app.drafts = (id, onSet) => work.drafts(`interview/draft/${id}/`, onSet);

  app.call = async (name, body = {}, signal = undefined) => {
    if (live) return post(`/api/interview/${name}`, body, signal);
    for (;;) {
      const stored = name === "board" ? {} : { journals: await journals(body.id), now_ms: Date.now() };
      const request = { ...body, ...stored, call: `interview/${name}` };
      const worker = name === "run" && !body.meanwhile && !body.prepare ? runner : module("study");
      const { store, ...reply } = await worker.exchange(request, { timeoutMs: CALL_MS_MAX, signal });
      if (!store || (await save(store))) return reply;
      if (!REPEATABLE.includes(name)) throw new Error("This interview has just changed in another tab. Try again.");
    }
  };
})(window.kvorum);
