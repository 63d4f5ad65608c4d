// What the scripts in theme/ share, for `tsc`, which checks them.

type Children = (Node | string)[];
type Language = "python" | "java";

/** What the server told of a learner's file. */
interface Opened {
  exercise: string;
  language: Language;
  file: string;
  title: string;
  task: string;
  text: string;
  version: unknown;
}

interface Editor {
  text(): string;
  replace(other: string): void;
  mark(line: number): void;
  scrollTo(line: number): void;
  focus(): void;
  close(): void;
}

interface Draft {
  box: HTMLElement;
  note: HTMLElement;
  question: HTMLElement;
  editor: Editor;
  settle(): Promise<boolean>;
  close(): Promise<void>;
}

/** What differs between the sheets that open in a page. */
interface Parts {
  title: string;
  lead: HTMLElement;
  verb: string;
  path: string;
  show(told: any, editor: Editor): Children;
  buttons: HTMLElement[];
  below: HTMLElement[];
}

/** What `book/wasm/src/run.rs` and `scene.rs` answer. Times are nanoseconds. */
interface Ran {
  passed: boolean;
  trace_hash: string;
  html: string;
  steps: Step[];
  scenes: Scene[];
  /** If the request named a mode: the rewritten script, and the settings that were removed from it. */
  script?: string;
  ignored?: string[];
}

interface Step {
  line: number;
  label: string | null;
  source: string;
  printed: string;
  expected: string | null;
  detail: string | null;
  ok: boolean;
}

interface Scene {
  nodes: number[];
  keys: Key[];
  frames: Frame[];
  end: number;
  is_cut: boolean;
  settings: { nodes: string; replication: string; [name: string]: string };
  /** Only in the leader-based modes. `homes` lists the partitions that each key can be in, newest first. */
  leaders?: { mode: string; election: number; partitions: string[]; homes: string[][] };
}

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
  commit: number;
  /** The indexes of the last compacted entry, the first recorded entry and the last entry. */
  base: number;
  first: number;
  last: number;
  entries: LogCell[];
  // What `replicas.js` adds.
  discarded: LogCell[];
  votes: number[];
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
  table: string | null;
  is_register: boolean;
  owners: number[];
}

interface Version {
  value: string | null;
  name: string;
  deadline: number | null;
}

/** Its kind says which of the other fields it has. */
interface Frame {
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
  state?: ReplicaState;
  // What `replicas.js` adds.
  view?: PartitionView;
  headline?: string;
  // What `film.js` adds.
  place: number;
  step: Step;
  start: Frame;
  end?: Frame;
  mark?: string;
}

type Fault = Frame & { until: number };
type Chosen = { node?: number; message?: Frame; mark?: Frame };
type Change = { at: number; line: string };
type ChangePast = (lines: string[], at?: number) => void;

interface Film {
  scene: Scene;
  frames: Frame[];
  faults: Fault[];
  length: number;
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
}

interface View {
  box: HTMLElement;
  show(moment: Moment, key: number, chosen?: Chosen): void;
}

interface PlayerParts {
  film(scene: Scene, steps: Step[], hasRoutine: boolean, pinned?: Pinned): Film;
  replicas: {
    follow(
      scene: Scene,
      frames: Frame[],
      pinned: Pinned,
    ): { frames: Frame[]; first?: PartitionView; last?: PartitionView };
    leaderOf(view: PartitionView | undefined): number | undefined;
  };
  logs(film: Film, picker?: HTMLElement): View;
  words: {
    time(ns: number): string;
    values(held: Version[] | undefined, at: number): string;
    versions(held: Version[] | undefined, at: number): string;
    beliefs(sight: Frame): string[];
    term(of: { term: number }, mode: string | undefined): string;
    role(of: { role: string; term: number }, mode: string | undefined, view?: PartitionView): string;
    vote(replica: ReplicaState, scene: Scene): string;
    says(frame: Frame, key: number): string;
    key(key: Key): string;
  };
  stage(film: Film, choose: (chosen: Chosen) => void): View;
  track(film: Film, seek: (place: number) => void, choose: (chosen: Chosen) => void): View;
  diagram: PlayerParts["track"];
  inspect(chosen: Chosen | undefined, film: Film, moment: Moment, key: number, change: ChangePast): Children;
  fork: {
    rounded(scene: Scene, at: number): number;
    unstated(script: string, steps: Step[]): string;
    run(
      script: string,
      was: Ran,
      scene: number,
      changes: Change[],
    ): Promise<{ script: string; ran: Ran; changes: Change[]; table: HTMLElement }>;
  };
  screen(
    film: Film,
    before: Film | undefined,
    change: ChangePast,
    picker?: HTMLElement,
  ): { box: HTMLElement; seek(place: number): void; choose(chosen: Chosen): void; place(): number; start(): void };
  player(): { box: HTMLElement; open(script: string, ran: Ran, link?: URLSearchParams): Promise<void> };
  knobs(turned: (script: string) => void): { box: HTMLElement; show(script: string, ran: Ran, isNew: boolean): void };
  bench(
    script: string,
    isLab: boolean,
  ): {
    box: HTMLElement;
    output: HTMLElement;
    knobs: HTMLElement;
    open(script: string, link?: URLSearchParams): Promise<void>;
  };
}

interface Kvorum extends PlayerParts {
  /** Loads scripts and style sheets once each. The scripts run in order. */
  load(...paths: string[]): Promise<void>;
  live: boolean;
  plain: boolean;
  hasEngine: boolean;
  files: Record<string, unknown>;
  ask(call: "run", sent: object): Promise<Ran>;
  ask(call: string, sent: object): Promise<any>;
  examine(call: string, sent: object): Promise<any>;
  coalesced(work: () => Promise<void>): () => Promise<void>;
  ledger: { read(): { item: string }[]; add(attempts: object[]): void; kept(): string };
  fit(part: ParentNode): void;
  wheel(
    grab: () => void,
    move: (node: number, index: number | undefined, by: number) => void,
  ): { box: SVGElement; show(told: any, moved: string): void };
  drawn(name: keyof SVGElementTagNameMap, attributes: object, ...children: Children): SVGElement;
  button(text: string, onclick: () => unknown, properties?: Partial<HTMLButtonElement>): HTMLButtonElement;
  slider(label: string): {
    box: HTMLElement;
    set<Value>(values: Value[], value: Value, turned: (value: Value) => void): void;
  };
  element<Name extends keyof HTMLElementTagNameMap>(
    name: Name,
    properties?: Partial<HTMLElementTagNameMap[Name]>,
    ...children: Children
  ): HTMLElementTagNameMap[Name];
  post(path: string, body: object, signal?: AbortSignal): Promise<any>;
  prose(text: string): Children;
  hadThat(attempt: number): HTMLButtonElement;
  makeReachable(part: ParentNode): void;
  action(text: string, className?: string): HTMLButtonElement;
  draft(settings: {
    file: { exercise: string; language: Language };
    told: Opened;
    label: string;
    describedBy: string;
  }): Promise<Draft>;
  openSheet(
    opener: HTMLButtonElement,
    place: Element,
    wanted: { exercise: string; language?: Language },
    partsOf: (told: Opened) => Parts,
  ): Promise<void>;
}

interface Window {
  kvorum: Kvorum;
}

declare module "*/editor.js" {
  export function edit(settings: {
    parent: HTMLElement;
    text: string;
    language: Language;
    label: string;
    describedBy: string;
    changed(): void;
  }): Editor;
}
