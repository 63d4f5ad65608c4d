// The types of the open store. Those of its calls are generated, in `book/generated/calls.d.ts`.

/** Where the keys are after a script line. `book/wasm/src/layout.rs` writes it. */
interface ClusterLayout {
  members: [node: number, zone: number][];
  tokens: KeyLayout["tokens"];
  partitions: { name: string; start: number; end: number; replicas: number[]; leader: number | null }[];
  keys: { position: number; owners: number[] }[];
  sample: KeyLayout["keys"];
  usage: [node: number, keys: number, memoryBytes: number][];
  memory_limit?: number | null;
}

interface Step {
  /** Missing if the line didn't change it. */
  layout?: ClusterLayout | null;
}

/** A message between two nodes. Node 0 is the client. Messages with a higher `round` leave later. */
type StoreTrip = {
  from: number;
  to: number;
  label: string;
  tone: string;
  round?: number;
  isBulk?: boolean;
  /** Whether the run ends before it arrives or is lost. */
  isUnfinished?: boolean;
};

/** A step with all that the open store draws for it. `node` is the node to look inside. */
type StoreStep = import("../replay.js").ReplayStep & {
  /** The recording that `place` refers to, because a run can have several scenes. */
  recording?: StoreRecording;
  trips: StoreTrip[];
  node?: number;
  /** Whether to draw a load balancer or a metadata service. On the whiteboard, those are the user's own boxes. */
  showsRouter?: boolean;
  /** A few sample keys would make even a balanced store look uneven. */
  hidesCounts?: boolean;
  isWrong?: boolean;
  isReplyLost?: boolean;
  /** Whether the step sums up several lines of a requirement's script. */
  isChapter?: boolean;
  requirement?: string;
  /** The line that sends the step's request, the name of its client, and the writes to the key so far. */
  request?: Step;
  client?: string | null;
  writes?: string[];
  /** There is at most one for each place. A badge without text lights up the part that it names. */
  badges?: StepBadge[];
  /** The run's latest measurement. */
  gauge?: StepGauge | null;
};

/** A node at one step. */
interface NodeLook {
  node: number;
  state: "" | "down" | "troubled" | "leader" | "idle";
  role: string;
  /** Its value of the key that the picture follows, or an empty string. */
  value: string;
  isReplica: boolean;
  /** Whether it is a replica that lacks the last acknowledged write. */
  isBehind: boolean;
  /** Where that write is, if the node is about to apply it. It then isn't behind. */
  awaited: "" | "in its log" | "on its way";
  /** A newer value that is in its Raft log, but that it hasn't applied. */
  logged: string;
  hints: Frame["hints"];
  keyCount?: number;
  memoryBytes?: number;
  isFull: boolean;
  /** Whether its hints of the key have all expired. It drops one only when it would deliver it. */
  hasExpiredHints: boolean;
  /** Whether it is down, and has lost writes that were only in its memory. */
  hasLostMemory: boolean;
  skipsFsync: boolean;
  /** When its value expires, in nanoseconds of the run. */
  deadline?: number;
  storage?: StoreState;
}

/** A node's or the client's box. Its messages leave in the direction `facing`, and bend within `reach` pixels, to the right of `bendMinX`. */
type StoreSeat = BoardRect & { facing: BoardPoint; reach?: number; bendMinX?: number };

/** Nodes that are drawn together. They have a title if they are one zone or region. */
type NodeGroup = { title: string; nodes: number[] };

/** The place of a cluster with leaders, and the usual place of its client. */
type PlanFrame = { isNarrow: boolean; area: Omit<BoardRect, "height">; client: StoreSeat };

/** A cluster with leaders. */
interface ClusterPlan {
  kind: "groups" | "slots";
  client: StoreSeat;
  /** Where the client's messages start. */
  entry: StoreSeat;
  /** The partition map, or the hash slots. */
  table: BoardRect;
  database?: BoardRect;
  seats: Map<number, StoreSeat>;
  zones: (NodeGroup & { titleY: number; area: BoardRect })[];
  right: number;
  bottom: number;
}

type BadgeSide = "above" | "below" | "left" | "right" | "within";

type PartChip = Pick<PartCard, "name" | "title" | "message" | "purpose" | "idle">;

type StoreRecording = ReturnType<typeof import("./recording.js").readRecording>;
type StoreSight = ReturnType<StoreRecording["sightAt"]>;
type StorePlan = ReturnType<typeof import("./floor-plan.js").planPicture>;
type LeaderPlan = Extract<StorePlan, { entry: StoreSeat }>;

/** What the functions that draw one step share. */
interface StoreDrawing {
  recording: StoreRecording;
  step: StoreStep;
  sight: StoreSight;
  plan: StorePlan;
  parts: PartCard[];
  /** The settings that the design file gives the store. */
  designSettings: Record<string, string>;
  marks: PartMarks;
  /** The height that a narrow picture has for parts below the cluster. */
  spareHeight: number;
  isPartitioned: boolean;
  /** The node whose inside is shown. */
  chosen: number;
  nameOf(node: number): string;
}

/** What the picture needs to know about a store, besides its run. `heading` replaces the picture's own name. */
type PicturedStore = Pick<StoreDescription, "parts" | "nodes" | "node_names"> &
  Partial<StoreDescription> & { heading?: string };

/** The user's moves on one store of a design. */
type StoreExperiment = { store: string; moves: StoreMove[] };
