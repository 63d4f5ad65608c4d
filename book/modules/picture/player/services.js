// Rebuilds the state of the data services from the typed events of a recording.
import { narrator } from "../narrator/narrator.js";
import { words } from "../narrator/words.js";

const [COORDINATOR, UPLOADER, CHUNKS] = ["Coordinator", "Uploader", "Large values"];
const [MIGRATION, TARGET] = ["Migration worker", "New cluster"];
const STORE_VERBS = ["put", "mput", "get", "mget", "delete", "cas", "incr", "scan", "wait"];
const SERVICE_VERBS = ["transact", "query", "changes", "blob"];
const CHUNK_CHARS_MAX = 8;
/** @type {ServiceStep} */
const BOOKKEEPING = { kind: "Bookkeeping" };

/** @param {WorkerName} worker */
const titleOf = (worker) => (worker.kind === "Migration" ? MIGRATION : `${worker.kind} ${worker.name}`);

/** Returns whether a client waits for a line's result. @param {Step} step */
const isRequest = ({ verb, service }) =>
  verb === "migration"
    ? service?.kind === "VerifyMigration" || service?.kind === "CutOver"
    : [...STORE_VERBS, ...SERVICE_VERBS].includes(verb);

/** Returns the cards that a script line needs. @param {Step["service"] | undefined} line @returns {Record<string, ServiceCard>} */
const cardsOf = (line) => {
  const status = "not started";
  switch (line?.kind) {
    case "Transact":
    case "TransactRead":
    case "ControlCoordinator":
      return { [COORDINATOR]: { service: "transactions", status: "idle" } };
    case "CreateConsumer":
      return { [titleOf({ ...line, kind: "Consumer" })]: { service: "stream", status } };
    case "CreateIndex":
      return { [titleOf({ ...line, kind: "Index" })]: { service: "index", status } };
    case "PutBlob":
    case "GetBlob":
    case "DeleteBlob":
    case "CollectChunks":
      return {
        [UPLOADER]: { service: "blobs", status: "idle" },
        [CHUNKS]: { service: "blobs", status: "", isStore: true },
      };
    case "StartMigration":
    case "VerifyMigration":
    case "CutOver":
      return {
        [MIGRATION]: { service: "migration", status },
        [TARGET]: { service: "migration", status, isStore: true },
      };
    default:
      return {};
  }
};

/** @type {(lines: (Step["service"] | undefined)[]) => ServiceState | undefined} */
const initialState = (lines) => {
  const cards = Object.fromEntries(lines.flatMap((line) => Object.entries(cardsOf(line))));
  return Object.keys(cards).length > 0 ? { cards, locks: {}, active: "" } : undefined;
};

/** Adds a frame for the result of each line that makes a request. @param {Frame[]} frames */
const withResults = (frames) =>
  frames.flatMap((frame, at) => {
    const { step, index } = frame;
    const isLast = step && frames[at + 1]?.step !== step;
    if (!isLast || !isRequest(step) || step.result?.kind === "Started") return [frame];
    return [frame, /** @type {Frame} */ ({ kind: "result", at: frame.at, step, index, text: step.printed })];
  });

/** @type {(scene: Scene, frames: Frame[], steps: Map<number, Step>) => { frames: Frame[]; first?: ServiceState }} */
const follow = (scene, recorded, steps) => {
  const lines = scene.frames.filter((it) => it.kind === "line").map((it) => steps.get(it.line)?.service);
  const first = scene.leaders?.mode === "raft" ? initialState(lines) : undefined;
  if (!first) return { frames: recorded };

  // The state is replaced on every change, so a frame can keep an old one.
  let state = first;
  /** @param {Partial<ServiceState>} change @returns {undefined} */
  const set = (change) => {
    state = { ...state, ...change };
  };
  /** Changes a card, and makes it the active one. @param {string} title @param {ServiceCard} change */
  const update = (title, change = {}) => {
    const card = { ...state.cards[title], ...change };
    if (change.items) card.items = { ...state.cards[title]?.items, ...change.items };
    return set({ cards: { ...state.cards, [title]: card }, active: title });
  };
  /** An item without text is removed. @param {string | number} id @param {string} text */
  const item = (id, text, tone = "") => ({ items: { [`#${id}`]: { text, tone } } });
  /** @param {number} id @param {string} status */
  const showTransaction = (id, status, tone = "") => update(COORDINATOR, item(id, `T${id}: ${status}`, tone));
  /** @param {WorkerName} worker @param {ServiceCard} [change] */
  const updateWorker = (worker, change) =>
    update(titleOf(worker), { isDown: false, down: worker.kind === "Index" ? "worker" : "", ...change });

  /** Each consumer's records since its checkpoint, and those that it will receive again. */
  const [unsaved, repeats] = [new Map(), new Map()];
  /** The worker and the term of each index list, and the revision of each entry. */
  const [lists, revisions] = [new Map(), new Map()];
  /** The upload that each manifest points to, the stored chunks, and a short number for each upload. */
  const [manifests, chunks, uploads] = [new Map(), new Map(), new Map()];
  /** The services' own requests, by id. @type {Map<number, Frame["event"]>} */
  const calls = new Map();
  const [readKeys, targetDown] = [new Set(), new Set()];
  let received = 0;
  /** The latest transaction to begin in the current line. */
  let begun = 0;
  /** The latest response to a client in the current line. @type {Frame | undefined} */
  let response;

  /** @param {string} key */
  const showBlob = (key) => {
    const nameOf = (upload) => `set ${uploads.get(upload) ?? uploads.set(upload, uploads.size + 1).size}`;
    const listed = manifests.get(key);
    const { items } = item(key, `manifest of ${key} → ${listed ? nameOf(listed) : "nothing"}`, "wide");
    for (const [name, { key: owner, upload, number, contents }] of chunks) {
      if (owner !== key) continue;
      const shown = contents?.length > CHUNK_CHARS_MAX ? `${contents.slice(0, CHUNK_CHARS_MAX)}…` : contents;
      const text = shown ? `${nameOf(upload)}, chunk ${number}: ${shown}` : "";
      items[name] = upload === listed ? { text, tone: "done" } : { text: text && `${text} (unlisted)`, tone: "open" };
    }
    return update(CHUNKS, { items });
  };

  /**
   * How each event changes the state. A handler returns a more specific event if the state reveals one.
   * @type {Partial<EventHandlers<ServiceStep, ServiceFinding | undefined>>}
   */
  const effects = {
    LockChanged: ({ key, transaction, is_locked }) =>
      set({ locks: { ...state.locks, [`#${key}`]: is_locked ? transaction : 0 } }),
    TransactionBegan({ transaction }) {
      begun = transaction;
      update(COORDINATOR, { status: "up" });
      return showTransaction(transaction, "undecided", "open");
    },
    TransactionDecided: ({ transaction, commits }) =>
      showTransaction(transaction, commits ? "commit" : "abort", commits ? "done" : "failed"),
    TransactionRepeated: ({ transaction, original }) => showTransaction(transaction, `retry of T${original}`),
    ReadUnlessLocked: ({ key }) => (readKeys.has(key) ? { kind: "ReadRepeated", key } : undefined),
    CoordinatorCrashed: () => update(COORDINATOR, { isDown: true }),
    CoordinatorRestarted: () => update(COORDINATOR, { isDown: false, status: "up" }),
    StandbyTookOver: () => update(COORDINATOR, { isDown: false, status: "standby took over" }),

    CreateConsumer: () => update(state.active, { status: "following the stream" }),
    ChangeReceived(event) {
      const [title, record] = [titleOf(event.worker), `${event.key}=${event.value ?? "(deleted)"}`];
      const at = repeats.get(title)?.indexOf(record) ?? -1;
      unsaved.set(title, [...(unsaved.get(title) ?? []), record]);
      received += 1;
      if (at < 0) return update(title, item(received, record));
      repeats.get(title).splice(at, 1);
      update(title, item(received, `${record} (repeat)`, "open"));
      return { ...event, kind: "ChangeRepeated" };
    },
    WorkerCrashed: ({ worker }) => updateWorker(worker, { isDown: true }),
    WorkerRestarted({ worker }) {
      const title = titleOf(worker);
      repeats.set(title, [...(repeats.get(title) ?? []), ...(unsaved.get(title) ?? [])]);
      unsaved.delete(title);
      return updateWorker(worker);
    },
    CheckpointSaved({ worker }) {
      unsaved.delete(titleOf(worker));
      return updateWorker(worker);
    },
    // An index that has missed records is rebuilt from nothing, in new lists.
    RecordsMissed: ({ worker }) =>
      updateWorker(worker, worker.kind === "Index" ? { status: "backfilling", items: undefined } : {}),
    BackfillFinished: ({ worker }) =>
      updateWorker(worker, { status: state.hasDualWrites ? "backfill finished" : "following the stream" }),

    CreateIndex: ({ is_local }) =>
      update(state.active, { status: is_local ? "stored with the keys, updated by each write" : "backfilling" }),
    Query: ({ index }) => set({ active: titleOf({ kind: "Index", name: index }) }),
    IndexUpdateSent({ list, worker, term }) {
      lists.set(list, { worker, term });
      return update(titleOf(worker));
    },

    PutBlob: ({ key }) => update(UPLOADER, { status: `uploading ${key}`, isDown: false }),
    GetBlob: () => update(CHUNKS),
    DeleteBlob: () => update(CHUNKS),
    CollectChunks: () => update(CHUNKS),
    ChunkWritten: ({ number, count }) => update(UPLOADER, { status: `wrote chunk ${number} of ${count}` }),
    ManifestWritten: () => update(UPLOADER, { status: "wrote the manifest" }),
    UploaderCrashed: () => update(UPLOADER, { isDown: true }),

    StartMigration({ has_dual_writes }) {
      set({ hasDualWrites: has_dual_writes });
      update(TARGET, { status: "up" });
      return update(MIGRATION, { status: "backfilling" });
    },
    KeyCopied: () => update(MIGRATION),
    MissedChangesCopied: () => update(MIGRATION),
    DualWriteEnded: () => update(TARGET),
    RequestRedirected: () => update(TARGET),
    TargetStored: ({ key, value }) => update(TARGET, item(key, `${key} = ${value}`, "wide")),
    TargetDeleted: ({ key }) => update(TARGET, item(key, "", "wide")),
    TargetNodesChanged({ nodes, is_up }) {
      for (const node of nodes) targetDown[is_up ? "delete" : "add"](`n${node}`);
      return update(TARGET, { isDown: targetDown.size > 0, down: [...targetDown].join(", ") });
    },
    WritesBlocked: () => set({ storeStatus: "writes blocked" }),
    CutoverCanceled: () => set({ storeStatus: undefined }),
    CutoverFinished() {
      set({ storeStatus: "retired" });
      update(MIGRATION, { status: "finished" });
      return update(TARGET, { status: "serving clients" });
    },
    MigrationCanceled() {
      targetDown.clear();
      set({ hasDualWrites: false });
      update(TARGET, { status: "discarded", isDown: false, items: undefined });
      return update(MIGRATION, { status: "canceled", isDown: false });
    },
    ServiceEventsHidden: () => set({ isPartial: true }),
  };
  /** @param {ServiceStep} event @returns {ServiceStep} */
  const apply = (event) => effects[event.kind]?.(/** @type {never} */ (event)) ?? event;

  /**
   * Applies the response to a service's own request.
   * @param {Frame["event"]} call @param {string | undefined} error @returns {ServiceFinding | undefined}
   */
  const applyResponse = (call, error) => {
    if (call?.kind === "Prepare") return { kind: "Voted", key: call.key, error };
    if (call?.kind === "ReadUnlessLocked") {
      const transaction = state.locks[`#${call.key}`];
      if (!error) readKeys.add(call.key);
      else if (transaction) return { kind: "ReadBlocked", key: call.key, transaction };
    }
    if (error) return undefined;
    if (call?.kind === "IndexWrite" && lists.has(call.list)) {
      const [{ worker, term }, { list, key, revision, is_live }] = [lists.get(call.list), call];
      const entry = `${term} → ${key}`;
      if (revision <= revisions.get(`${list} ${key}`) && scene.settings.mutant !== "backfill-overwrites")
        return { kind: "IndexUpdateIgnored", entry };
      revisions.set(`${list} ${key}`, revision);
      update(titleOf(worker), item(entry, is_live ? entry : ""));
      return { kind: "IndexUpdated", worker, entry, is_live };
    }
    if (call?.kind === "ChunkWrite") chunks.set(`${call.upload} ${call.number} ${call.key}`, call);
    else if (call?.kind === "ManifestWrite") manifests.set(call.key, call.upload);
    else return undefined;
    return showBlob(call.key);
  };

  /** Applies a frame, and returns what a service does in it. @param {Frame} frame @returns {ServiceStep | undefined} */
  const take = (frame) => {
    const { kind, event, step } = frame;
    if (narrator.isServiceEvent(event)) {
      if (kind === "call") calls.set(frame.id, event);
      // A check runs queries of its own.
      return step.verb === "expect" && event.kind === "IndexQuery" ? BOOKKEEPING : apply(event);
    }
    if (kind === "answer" && calls.has(frame.id)) {
      const [call, error] = [calls.get(frame.id), words.errorOf(event)];
      // The contents of the services' own records are binary.
      if (!error && call?.kind !== "ReadUnlessLocked") frame.text = "ok";
      return applyResponse(call, error) ?? BOOKKEEPING;
    }
    if (kind === "answer") response = frame;
    if (kind === "line") {
      readKeys.clear();
      [begun, response] = [0, undefined];
      set({ active: Object.keys(cardsOf(step.service))[0] });
      if (isRequest(step)) set({ request: step.command, result: undefined, isRefused: false });
      if (words.errorOf(step.result) === "invalid-argument") return { kind: "LineRejected" };
      return step.service ? apply(step.service) : undefined;
    }
    if (kind === "result") {
      const error = words.errorOf(step.result);
      set({ result: step.printed, isRefused: !!error });
      const isUndecided = step.verb === "transact" && state.cards[COORDINATOR]?.items?.[`#${begun}`]?.tone === "open";
      if (isUndecided && error && error !== "ambiguous") showTransaction(begun, "rejected", "failed");
    }
    return undefined;
  };

  const frames = withResults(recorded);
  for (const frame of frames) {
    const before = state;
    const event = take(frame);
    if (state !== before) frame.services = state;
    frame.story = frame.kind === "result" ? narrator.result(frame.step, response) : narrator.event(event);
    narrator.hideRecordKeys(frame);
  }
  return { frames, first };
};

export const dataServices = { follow, initialState };
