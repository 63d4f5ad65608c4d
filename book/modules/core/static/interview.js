// Makes the interview's calls in the static site. They run in WebAssembly, and this file stores each interview's journal.
import { ledger } from "../ledger.js";
import { read, swap } from "./items.js";

const JOURNAL_PREFIX = "interview/journal/";
/** The calls that can be repeated after another tab has written first. */
const REPEATABLE = ["interview/look", "interview/open", "interview/begin"];

/** @param {string | undefined} id */
const journals = async (id) => {
  const items = Object.entries(await read(JOURNAL_PREFIX + (id ?? "")));
  const all = items.map(([key, entries]) => ({ id: key.slice(JOURNAL_PREFIX.length), entries }));
  return all.filter((it) => !id || it.id === id);
};

/** Appends to a journal, unless another tab has done so first. @param {InterviewStore} store */
const save = async ({ id, at, append, attempts }) => {
  const [stored] = await journals(id);
  const entries = stored?.entries ?? [];
  if (entries.length !== at) return false;
  const { isSaved } = await swap(JOURNAL_PREFIX + id, stored?.entries, [...entries, ...append]);
  if (isSaved) await ledger.add(attempts);
  return isSaved;
};

/** @param {keyof Calls} name @param {{ id?: string }} body @param {(request: object) => Promise<any>} send */
export async function callWithJournals(name, body, send) {
  for (;;) {
    const { store, ...reply } = await send({ ...body, journals: await journals(body.id), now_ms: Date.now() });
    if (!store || (await save(store))) return reply;
    if (!REPEATABLE.includes(name)) throw new Error("This interview has just changed in another tab. Try again.");
  }
}
