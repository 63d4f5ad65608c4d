// The types of the open store. Those of its calls are generated, in `book/generated/calls.d.ts`.

/** A run that the open store can play. With `onNode`, its nodes are buttons. */
interface StoreRun {
  length: number;
  mount(
    nameOf: (node: number) => string,
    onNode?: (node: number) => void,
  ): {
    box: HTMLElement;
    select?(node: number): void;
    draw(index: number, isAnimated: boolean): PlaybackFrame & { hasError?: boolean };
  };
}

/** A node at rest. */
interface NodeLook {
  node: number;
  /** An idle node isn't a replica of the key that the map follows. */
  state: "" | "leader" | "idle";
  role: string;
  /** Its value of that key, or an empty string. */
  value: string;
  memoryBytes?: number;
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

type PartChip = Pick<PartCard, "name" | "title" | "purpose" | "idle">;

type StoreRecording = Awaited<ReturnType<typeof import("./recording.js").recordAtRest>>;
type StoreSight = StoreRecording["sight"];
type StorePlan = ReturnType<typeof import("./floor-plan.js").planPicture>;
type LeaderPlan = Extract<StorePlan, { entry: StoreSeat }>;

/** What the functions that draw the map share. */
interface StoreDrawing {
  recording: StoreRecording;
  sight: StoreSight;
  plan: StorePlan;
  parts: PartCard[];
  /** The settings that the design file gives the store. */
  designSettings: Record<string, string>;
  marks: PartMarks;
  /** The height that a narrow picture has for parts below the cluster. */
  spareHeight: number;
  /** The width that it has for them beside the cluster. */
  spareWidth: number;
  isPartitioned: boolean;
  /** The node whose inside is shown. */
  chosen: number;
  nameOf(node: number): string;
}

/** The user's moves on one store of a design. */
type StoreExperiment = { store: string; moves: StoreMove[] };
