// The types of a scene. Those of its frames are generated, in `book/generated/calls.d.ts`.

/** A rectangle, by its top left corner. */
type Area = { x: number; y: number; width: number; height: number };

/** A value or a remark in a rounded box. It is shortened to `widthMax`. */
type Chip = { text: string; tag?: string; tone: string; isStruck?: boolean; isMail?: boolean; widthMax?: number };

/** A card. One with several nodes stands for those that have no room, and a client's has none. Two can face each other. */
type Seat = Area & { nodes: number[]; name: string; isTop: boolean; isAcross?: boolean };

/** A node, with what only a recording knows about it. */
interface ShownNode extends SceneNode {
  /** Replaces the word in the card's corner. */
  note?: [text: string, tone: string];
  term?: number;
  /** The fraction that is left of its election timer. */
  timer?: number;
  /** Its zone or region, if the run is about those. */
  site?: string;
  /** Its part in an election. */
  ballot?: Chip;
  /** Its whole state in words, for a screen reader. */
  description?: string;
}

interface ShownFrame extends SceneFrame {
  nodes: ShownNode[];
  /** A recording has the client's latest request in words, and its result once that has arrived. */
  exchange?: { name: string; asked: string; via?: number; result?: string; isGood: boolean };
  /** The links whose delay a lab is about. */
  links?: { from: number; to: number; label: string }[];
  /** The key that the cards show, if the run has several. */
  subject?: string;
  /** The legend of the log lens, if the logs have every entry with its term. */
  logLegend?: string;
}

/** A recorded message on its way. */
interface Flight {
  from: number;
  to: number;
  label: string;
  /** The fraction of its way that it has gone. */
  gone: number;
  style: "request" | "reply" | "background" | "pulse";
  isBad: boolean;
  isLost: boolean;
  /** Identifies it from one drawing to the next. */
  id: object;
  onPress?(): void;
}

interface CastOptions {
  lens: SceneLens | null;
  /** Whether the learner can choose any node, so that each needs a seat. */
  hasEveryNode?: boolean;
  hasNoClient?: boolean;
  /** Whether the drawing leaves out its empty rows, for a still picture above a question. */
  isCropped?: boolean;
  /** The frames of the run beside this one, so that both draw their bars on one scale. */
  compared?: ShownFrame[];
}

interface Cast extends CastOptions {
  /** The replicas from left to right, and those with the other nodes. */
  row: Seat[];
  seats: Seat[];
  /** There are none if other nodes need all three seats above the row. */
  clients: Seat[];
  /** The room for the lens. */
  area: Area;
  /** Whether the lens fills the cards. */
  hasOwnCards: boolean;
  frames: ShownFrame[];
  nameOf(node: number): string;
  seatOf(node: number, client?: string | null): Seat | undefined;
}

/** Draws one mechanism. It reads only the frame, so it explains any run. */
type Lens = (frame: ShownFrame, cast: Cast) => (SVGElement | string)[];

/** What a judge has said about a step. */
type StepRemarks = { isWrong?: boolean; isReplyWrong?: boolean; clientNote?: string | null };

/** A requirement's run on one store. `detail` follows the title. */
type TitledRun = { title: string; detail: string; result: StoreStory };
type ComparedRun = TitledRun & { play: ScenePlay };
