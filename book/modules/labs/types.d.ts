// The types that the lab modules share.

/** The picture before the reader answers, from `book/src/preprocess/lab/opening.rs`. The run continues at `line`. */
type LabOpening = (ClusterOpening | { subject: "placement"; placement: KeyPlacement }) & { lens?: SceneLens | null };
type ClusterOpening = { subject: "cluster" | "storage"; line: number; scene: Scene; services: ServiceLine[] } & Pick<
  Scene,
  "sites" | "delays"
>;

interface LabPicture {
  box: HTMLElement;
  draw(place: number): void;
}

/** What a lab plays: a cluster's run or a change of placement. Playback starts at `start` and pauses at `answer`. */
interface LabAnimation {
  length: number;
  start: number;
  answer: number;
  steps: import("../picture/replay.js").ReplayStep[];
  /** The ways to look at the run, by name. The first is the default. */
  views: Record<string, (seek: (place: number) => void) => LabPicture>;
  /** Says how the reader can change the run. */
  hint?: string;
  timeAt?(place: number): number;
  placeOf?(at: number): number;
  paceLimitAt?(place: number): number;
}

/** Adds a script line to the run at a simulated time. `summary` says what the reader did. */
type LabFaultHandler = (line: string, at: number, summary: string) => void;
