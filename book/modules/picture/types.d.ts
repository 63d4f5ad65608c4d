// The types of a recorded run, and of the film that the pictures draw.

/// <reference path="../../events.d.ts" />

type Ran = RunReply;

/** A function for each kind of event. */
type EventHandlers<Event extends { kind: string }, Result> = {
  [Kind in Event["kind"]]: (event: Extract<Event, { kind: Kind }>) => Result;
};

interface Scene {
  nodes: number[];
  keys: Key[];
  frames: Frame[];
  end: number;
  is_cut: boolean;
  settings: { nodes: string; replication: string; [name: string]: string };
  /** Only in the leader-based modes. `homes` lists the partitions that each key can be in, newest first. */
  leaders?: {
    mode: string;
    election: number;
    partitions: string[];
    homes: string[][];
    timers?: [at: number, node: number, partition: string, deadline: number | null][];
    is_exercise?: boolean;
  };
  /** The region of each of `nodes`, if there are several regions. */
  regions?: string[];
  /** What a lab calls a zone, such as "Region". */
  sites?: string;
  /** The one-way delays that a lab is about. One without `ends` applies to every link. */
  delays?: { delay: string; ends?: [number, number] }[];
  /** For each key, what the engine's facts add to the recording. A run of a learner's nodes has none. */
  moments?: KeyMoment[][];
  stores: StoreSnapshot[];
  are_stores_cut: boolean;
  /** Set for a run of a learner's code, which the page can't repeat with changes. */
  is_read_only?: boolean;
  /** Set if the scene doesn't say what each node stores. */
  hides_values?: boolean;
  /** Set if a learner wrote the nodes. It says how a node can log a line. */
  output_hint?: string;
}

/** A node's storage engine at one moment. If the store can't be opened, `tables` and the sizes are missing. */
interface StoreSnapshot {
  at: number;
  frames_before: number;
  node: number;
  cause: "work" | "crash" | "restart" | "wipe";
  /** The highest sequence numbers that are applied, fsynced and in an SSTable. */
  sequence: number;
  synced: number;
  flushed: number;
  flushes: number;
  memtable_bytes: number;
  memtable_bytes_max: number;
  is_poisoned: boolean;
  /** The newest WAL records since the previous snapshot. */
  records: [number: number, sequence: number, action: string, key: string, value: string][];
  /** Three numbers for each SSTable: its level, file number and size in bytes. */
  tables?: number[];
}

type StoredRecord = { number: number; sequence: number; action: string; key: string; value: string; isLost?: boolean };
type StoredTable = { level: number; id: number; bytes: number };

/** What `stores.js` makes of a snapshot and the ones before it. */
interface StoreState extends Omit<StoreSnapshot, "records" | "tables"> {
  status: "up" | "down" | "wiped" | "damaged";
  records: StoredRecord[];
  tables: StoredTable[];
  /** The number of records appended so far, and the highest sequence number whose record may be missing here. */
  appended: number;
  omittedThrough: number;
  /** The number of WAL records that a crash has just lost. */
  lost: number;
  /** A caption for the change, its summary, and a label for the timeline. Each can be empty. */
  text: string;
  summary: string;
  label: string;
  // What `film.js` adds.
  place: number;
  frame?: Frame;
}

type StoreChange = {
  was: StoreState;
  is: StoreState;
  appended: StoredRecord[];
  added: StoredTable[];
  removed: StoredTable[];
};

interface LogCell {
  index: number;
  term: number;
  text: string;
  // What `replicas.js` adds: the first node that had the entry, and the number of the change that copied it.
  origin: number;
  copiedAt?: number;
}

/** A replica of a partition. In a frame, `entries` has only those that its previous frame didn't have. */
interface ReplicaState {
  role: string;
  term: number;
  vote: number | null;
  voters: number;
  /** The part of Raft that the node implements, if a learner wrote it. */
  exercise?: "election" | "replication";
  commit: number;
  /** The indexes of the last compacted entry, the first recorded entry and the last entry. */
  base: number;
  first: number;
  last: number;
  entries: LogCell[];
  // What `replicas.js` adds.
  discarded: LogCell[];
  votes: number[];
  refusals: number[];
}

/** The partition that the player shows at one moment. `key` is -1 if none of the script's keys is in it. */
interface PartitionView {
  key: number;
  partition: string;
  replicas: Map<number, ReplicaState>;
  /** The highest term that has had a leader. */
  leaderTerm: number;
  /** The number of changes to the replicas so far. */
  changes: number;
}

type Pinned = { key?: number; partition?: string };

interface Key {
  name: string;
  /** The name as events have it, which shorten a long key. */
  short_name?: string;
  table: string | null;
  is_register: boolean;
  owners: number[];
}

interface Version {
  value: string | null;
  name: string;
  deadline: number | null;
}

/** Its kind says which of the other fields it has. `text` and `phrase` are only for display. */
interface Frame {
  event?: RunEvent;
  /** What a crash did to the files of a learner's store. */
  damage?: string;
  /** Set for a line of output that says what a learner's node does, and that the node didn't print. */
  is_activity?: boolean;
  /** The fields of its state that a learner's node reports. */
  report?: [name: string, value: string | number | null][];
  /** The type and the fields of a request to a learner's store, or of its reply, on separate lines. */
  fields?: string;
  kind: string;
  at: number;
  id: number;
  node: number;
  to: number;
  text: string;
  label: string;
  line: number;
  count: number;
  key: number | null;
  span?: number;
  groups?: number[][];
  versions: Version[];
  is_routine: boolean;
  repairs: boolean;
  holds: Version[][];
  hints: [number, number][];
  doubts: [number, string][];
  partition: string;
  phrase?: string;
  ballot?: number | null;
  /** The ID of the call that a message serves. */
  request?: number;
  /** Why the voter refused its vote. */
  reason?: string;
  /** The narrator's sentence about what happened to a key, on the message that caused it or on a note of its own. */
  effect?: string;
  /** The narrator's sentences about how a request got this answer. */
  evidence?: string[];
  state?: ReplicaState;
  /** Set if a data service makes this call: the name of the service's own record, or else empty. */
  record?: string;
  // What `services.js` adds: a sentence, which is empty for bookkeeping, and the new state if it has changed.
  story?: string;
  services?: ServiceState;
  // What `replicas.js` adds.
  view?: PartitionView;
  headline?: string;
  summary?: string;
  // What `film.js` adds.
  index: number;
  place: number;
  step: Step;
  start: Frame;
  end?: Frame;
  mark?: string;
}

interface ServiceCard {
  service?: "transactions" | "stream" | "index" | "blobs" | "migration";
  /** Whether the card shows stored data. */
  isStore?: boolean;
  status?: string;
  isDown?: boolean;
  /** The part that is down, such as a cluster's nodes or an index's worker. */
  down?: string;
  items?: Record<string, { text: string; tone: string; note?: string }>;
}

/** The data services at one moment. Cards are listed by title, and locks by `#` and the key. */
interface ServiceState {
  cards: Record<string, ServiceCard>;
  locks: Record<string, number>;
  active: string;
  request?: string;
  result?: string;
  isRefused?: boolean;
  storeStatus?: string;
  hasDualWrites?: boolean;
  /** Set once the recording has left out some of the services' events. */
  isPartial?: boolean;
}

/** What `services.js` concludes from an event and the state before it. */
type ServiceFinding =
  | { kind: "Voted"; key: string; error?: string }
  | { kind: "ReadRepeated"; key: string }
  | { kind: "ReadBlocked"; key: string; transaction: number }
  | { kind: "ChangeRepeated"; worker: WorkerName; key: string; value: string | null }
  | { kind: "IndexUpdated"; worker: WorkerName; entry: string; is_live: boolean }
  | { kind: "IndexUpdateIgnored"; entry: string }
  | { kind: "LineRejected" };
type RecordedServiceStep = DataServiceEvent | RecorderEvent | ServiceRequest;
type ServiceStep = RecordedServiceStep | ServiceLine | ServiceFinding;

interface Narrator {
  /** Gives every detail of a frame. `key` is the index of the key that the nodes show. */
  describe(frame: Frame, key?: number): string;
  /** Returns a function that summarizes a frame, unless a first-time reader can skip it. */
  summarizer(film: Film): (frame: Frame) => string | undefined;
  event(event: RunEvent | ServiceStep | Step["action"] | undefined): string | undefined;
  /** Describes faults of one kind that happen together. Other frames get nothing. */
  faults(faults: Frame[]): string | undefined;
  /** Describes messages of one kind that are sent together. `summary` replaces the sentence about who sends them. */
  round(sends: Frame[], lost: Frame[], summary?: string): string;
  /** A notable change also gets a headline for the timeline. */
  replica(
    frame: Frame,
    was: ReplicaState | undefined,
    is: ReplicaState | undefined,
    dropped: LogCell[],
    mode: string,
  ): { text: string; summary: string; headline?: string };
  otherElection(frame: Frame, mode: string): string;
  store(change: StoreChange): { text: string; summary: string; label: string };
  start(scene: Scene): string;
  /** Describes the state at the end of a film, which is a lab's opening. */
  situation(film: Film): string;
  command(step: Step): string;
  output(printed: string): string;
  /** Describes a request's result, unless the node's `response` has already told it. */
  result(step: Step, response: Frame | undefined): string;
  tellsResult(frame: Frame): boolean;
  /** Returns the last caption of a counterexample, with its punctuation. */
  ending(scene: Scene, failed: Step | undefined): string;
  /** Names the services' own records by their kind in a frame's text, so that they don't look like a user's keys. */
  hideRecordKeys(frame: Frame): void;
  isGatewayEvent(event: Frame["event"]): boolean;
  isServiceEvent(event: Frame["event"]): event is RecordedServiceStep;
}

type Fault = Frame & { until: number };
type Chosen = { node?: number; message?: Frame; mark?: Frame };
type Change = { at: number; line: string };
type ChangePast = (lines: string[], at?: number) => void;

interface Film {
  scene: Scene;
  frames: Frame[];
  faults: Fault[];
  stores: Map<number, StoreState[]>;
  /** In a storage lab, the node whose inside is shown from the start. */
  featured?: number;
  /** The initial state of the data services, if the run uses any. */
  services?: ServiceState;
  length: number;
  /** Whether `frames` includes heartbeats and other background messages. */
  hasRoutine: boolean;
  elections: {
    /** Returns the fraction that is left of each running election timer, by node. */
    timersAt(moment: Moment, isEnd: boolean): Map<number, number>;
    heartbeatsAt(moment: Moment): Frame[];
    /** Returns the highest pace, in units per second, at which a reader can follow the timers. */
    paceLimitAt(place: number): number;
  };
  placeOf(at: number): number;
  momentAt(place: number): Moment;
}

interface Moment {
  place: number;
  at: number;
  past: Frame[];
  view?: PartitionView;
  sights: Map<number, Frame>;
  faults: Fault[];
  flights: Frame[];
  calls: Frame[];
  /** The requests and responses between the client and a node, with the fraction of the way that each has gone. */
  trips: { frame: Frame; gone: number }[];
}

interface View {
  box: HTMLElement;
  show(moment: Moment, key: number, chosen?: Chosen): void;
}

interface Playback {
  seek(place: number): void;
  play(until?: number): void;
  pause(): void;
  /** Plays up to a place, or jumps there if the reader prefers reduced motion. */
  start(until?: number): void;
  forth(): void;
  back(): void;
  place(): number;
  isPlaying(): boolean;
}

type DebugPanel = (film: Film, seek: (place: number) => void) => View | undefined;

interface FilmSceneOptions {
  /** Called when a node or a message is pressed. Without it, they aren't buttons. */
  choose?(chosen: Chosen): void;
  lens?: SceneLens;
  /** A still picture has only the nodes. */
  isStill?: boolean;
}
