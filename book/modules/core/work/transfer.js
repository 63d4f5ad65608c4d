// Gives Rust all work for an export, an import or a reset.
import { progress } from "../progress.js";
import { queue } from "../turns.js";
import { settled } from "./drafts.js";
import { drawings } from "./drawings.js";
import { recover } from "./recovery.js";
import { adopt, randomId, read } from "./store.js";

/** `quizzes/src/store/documents.rs` defines the parts of a document, and their limit of 4,000 characters. */
const DOCUMENT_PARTS = /.{1,4000}/gsu;
const DOCUMENT_FIELDS = {
  at_ms: 0,
  kind: "poll",
  revision: "",
  lesson: 99,
  right: false,
  elapsed_ms: 0,
  hints: 0,
  misconceptions: [],
};

const inTurn = queue();

/**
 * Calls take turns, so that an export never sees half of an import. Makes a study call that covers all work, and stores
 * its changes.
 * @type {(call: "export" | "import" | "reset", sent?: object) => Promise<any>}
 */
export const transfer = (call, sent) => inTurn(() => callWithWork(call, sent));

/** @type {typeof transfer} */
async function callWithWork(call, sent = {}) {
  await recover();
  // A drawing that can't become a design is exported as a draft.
  if (call === "export") await drawings.saveAll().catch(() => {});
  await settled();
  return progress.transfer(call, sent, adopt);
}

/** Returns the work's lines for an export, without using WebAssembly. @type {() => Promise<string[]>} */
export async function exportLines() {
  const items = Object.entries(await read("")).filter(([key]) => !key.startsWith("versions/"));
  return items.flatMap(([key, value]) => {
    const [item, parts] = [`work/${randomId()}`, JSON.stringify({ key, value }).match(DOCUMENT_PARTS) ?? []];
    return parts.map((answer, seed) => JSON.stringify({ attempt: { ...DOCUMENT_FIELDS, item, seed, answer } }));
  });
}
