// Generated from the Rust table of calls by 'npm run types'. Don't edit this file.

type Calls = {
  "run": { request: RunRequest; reply: RunReply };
  "scenes": { request: SceneRun; reply: ScenePlay };
  "ring": { request: RingRequest; reply: RingReply };
  "tree": { request: TreeRequest; reply: TreeReply };
  "curve": { request: CurveRequest; reply: CurveReply };
  "compare": { request: CompareRequest; reply: CompareReply };
  "output": { request: ScriptQuery; reply: StepOutput | null };
  "answer": { request: PageAnswerRequest; reply: RecordedVerdict };
  "mark": { request: PageMarkRequest; reply: AnswerVerdict | null };
  "vote": { request: VoteRequest; reply: VoteReply };
  "predict": { request: PredictRequest; reply: GradedPrediction };
  "recall": { request: RecallRequest; reply: RecallReply };
  "read": { request: LessonMarkRequest; reply: MarkedLessons };
  "finished": { request: Record<never, never>; reply: MarkedLessons };
  "study/path": { request: Record<never, never>; reply: StudyPath };
  "study/progress": { request: Record<never, never>; reply: ProgressReply };
  "study/plan": { request: PlanRequest; reply: PathSchedule };
  "study/read": { request: ReadMarkRequest; reply: FinishedLessons };
  "study/finished": { request: Record<never, never>; reply: FinishedLessons };
  "study/next": { request: NextRequest; reply: ReviewStep };
  "study/hint": { request: HintRequest; reply: SectionLinked<QuestionHint> };
  "study/answer": { request: GradeRequest; reply: SectionLinked<RecordedVerdict> };
  "study/mark": { request: RegradeRequest; reply: RegradeReply };
  "study/cards": { request: CardsRequest; reply: SpeakingRound };
  "study/spoken": { request: SpokenRequest; reply: SpokenScore };
  "study/skip-card": { request: SkipCardRequest; reply: MarkSaved };
  "study/finish-run-through": { request: Record<never, never>; reply: MarkSaved };
  "study/export": { request: ExportRequest; reply: ExportReply };
  "study/import": { request: ProgressImportRequest; reply: ProgressImportReply };
  "study/reset": { request: ResetRequest; reply: ResetReply };
  "study/sitting": { request: SittingRequest; reply: MarkSaved };
  "study/designs": { request: Record<never, never>; reply: SavedDesigns };
  "study/save-design": { request: SaveRequest; reply: ChangedDesign };
  "study/rename-design": { request: RenameRequest; reply: ChangedDesign };
  "study/delete-design": { request: DeleteRequest; reply: SavedDesigns };
  "study/challenge-list": { request: Record<never, never>; reply: ChallengeList };
  "study/challenge-open": { request: ChallengeOpenRequest; reply: OpenedChallenge };
  "study/challenge-answer": { request: ChallengeRequest; reply: ChallengeAnswer };
  "study/challenge-hints": { request: ChallengeRequest; reply: ChallengeHints };
  "study/challenge-solution": { request: ChallengeRequest; reply: ChallengeSolution };
  "study/challenge-check": { request: ChallengeCheckRequest; reply: ChallengeCheck };
  "study/puzzle": { request: PuzzleRequest; reply: PuzzleView };
  "study/solved-puzzle": { request: SolvedPuzzleRequest; reply: SolvedPuzzle };
  "study/drill-open": { request: DrillOpenRequest; reply: OpenedDrill };
  "study/drill-edit": { request: DrillEditRequest; reply: AnswerEdit };
  "study/drill-questions": { request: DrillQuestionsRequest; reply: DrillQuestions };
  "study/drill-check": { request: DrillCheckRequest; reply: DrillResult };
  "study/drill-store": { request: Record<never, never>; reply: StoreSheets };
  "study/searches": { request: SearchesRequest; reply: OpenSearches };
  "challenge/search": { request: GoalRequest; reply: GoalResult };
  "board/edit": { request: EditRequest; reply: BoardView };
  "board/load": { request: TextMessage; reply: LoadReply };
  "board/check": { request: ClaimRequest; reply: ClaimReply };
  "board/overview": { request: OverviewRequest; reply: OverviewReply };
  "board/import": { request: TextMessage; reply: ImportReply };
  "board/mermaid": { request: TextMessage; reply: TextMessage };
  "board/guess": { request: TextMessage; reply: KindGuess };
  "board/gallery": { request: Record<never, never>; reply: ExampleDesigns };
  "board/questions": { request: ReviewRequest; reply: QuestionsReply };
  "board/review": { request: ReviewRequest; reply: DesignReview };
  "board/describe-store": { request: StoreRequest; reply: StoreDescription };
  "board/add-part": { request: StoreRequest; reply: PartEdit };
  "board/search-parts": { request: PartSearchRequest; reply: FoundParts };
  "board/remove-part": { request: StoreRequest; reply: PartEdit };
  "board/set-store-setting": { request: StoreRequest; reply: PartEdit };
  "board/check-requirement": { request: RequirementRequest; reply: CheckResult };
  "board/fix-requirement": { request: StoreRequest; reply: RequirementFix };
  "board/experiment": { request: ExperimentRequest; reply: ExperimentReply };
  "board/store-figures": { request: StoreRequest; reply: StoreFigures };
  "interview/look": { request: LobbyRequest; reply: InterviewLobby };
  "interview/begin": { request: BeginRequest; reply: InterviewState };
  "interview/open": { request: ReopenRequest; reply: InterviewState };
  "interview/say": { request: SayRequest; reply: SayReply };
  "interview/ask": { request: AskRequest; reply: InterviewState };
  "interview/topic": { request: TopicRequest; reply: InterviewState };
  "interview/estimate": { request: EstimatesRequest; reply: InterviewState };
  "interview/next": { request: InterviewRequest; reply: InterviewState };
  "interview/pause": { request: InterviewRequest; reply: InterviewState };
  "interview/resume": { request: InterviewRequest; reply: InterviewState };
  "interview/end": { request: InterviewRequest; reply: InterviewState };
  "interview/design": { request: SubmitRequest; reply: InterviewState };
  "interview/run": { request: InterviewRunRequest; reply: InterviewRunReply };
  "interview/fixes": { request: InterviewRequest; reply: InterviewState };
  "interview/assess": { request: AssessRequest; reply: InterviewState };
  "interview/mark": { request: ScoresRequest; reply: InterviewState };
  "interview/prompt": { request: AssistantRequest; reply: AssistantReply };
  "interview/model-turn": { request: ModelTurnRequest; reply: ModelTurnReply };
  "interview/model-setup": { request: ModelSetupRequest; reply: ModelSetupReply };
  "interview/model-read": { request: ModelReadRequest; reply: ModelReadReply };
  "exercise/open": { request: TaskRequest; reply: OpenedTask };
  "exercise/hint": { request: TaskRequest; reply: RevealedHints };
  "exercise/solution": { request: TaskRequest; reply: TaskSolution };
  "exercise/levels": { request: LevelsRequest; reply: LevelsState };
  "exercise/incident": { request: TaskRequest; reply: IncidentDiagram };
  "exercise/passed": { request: Record<never, never>; reply: PassedTasks };
  "exercise/parts": { request: Record<never, never>; reply: WritableParts };
  "exercise/check": { request: CodeRequest; reply: CheckReport };
  "exercise/run": { request: CodeRequest; reply: ProgramOutput };
  "exercise/replay": { request: CodeRequest; reply: CodeReplay };
  "exercise/look": { request: DraftLookRequest; reply: DraftReply };
  "exercise/save": { request: DraftSaveRequest; reply: DraftReply };
  "exercise/doing": { request: Record<never, never>; reply: CheckProgress };
  "exercise/replay-store": { request: Record<never, never>; reply: CodeReplay };
  "exercise/record": { request: RecordCheckRequest; reply: RecordedCheck };
  "exercise/setup": { request: Record<never, never>; reply: HarnessSetup };
  "exercise/lint": { request: ExerciseLintRequest; reply: ExerciseLint };
  "work/read": { request: WorkReadRequest; reply: WorkListing };
  "work/swap": { request: WorkSwapRequest; reply: WorkSwap };
  "work/reset": { request: WorkResetRequest; reply: WorkResetReply };
  "model/defaults": { request: Record<never, never>; reply: ModelDefaults };
  "model/send": { request: ModelRelayRequest; reply: ChatOutcome };
};

/** How to send a call. `designs/page-calls/src/columns.rs` explains the values. */
type CallTransport = {
  /** The path under `kvorum learn`, unless only the static site makes the call. */
  route: string | null;
  /** The WebAssembly module, unless the call needs the server. */
  module: "engine" | "plan" | "study" | "python" | null;
  envelope: "attempts" | "check" | "flat" | "journals" | "log" | "program" | "settings" | "told";
  timeoutMs: number;
};

type RequestOutcome = "ok" | "timeout" | "conflict" | "error";

/** What the viewer knows about a value. The nodes themselves don't know that theirs is old. */
type ValueAge = "current" | "old" | "unconfirmed" | "expired";

/** A value, a tombstone, or the lack of both. */
type SceneValue = {
  /** The value's text. There is none for a tombstone or an absent key. */
  text: string | null;
  is_tombstone: boolean;
  age: ValueAge;
};

/** What a coordinator waits for. */
type WaitKind = "replicas" | "confirmation" | "silence";

/** A request's latency, and the parts of it that have a known cause. */
type RequestTime = {
  total_ms: number;
  wait: WaitKind | null;
  wait_ms: number;
  /** The time to forward it and its reply. */
  detour_ms: number;
};

type SceneRequest = {
  id: number;
  /** The device that sent it, if the run has several. */
  client: string | null;
  is_write: boolean;
  /** Whether it was sent in this step. */
  is_new: boolean;
  via: number;
  /** The node that did the work, if `via` forwarded it. */
  coordinator: number;
  outcome: RequestOutcome;
  /** What it wrote or returned. */
  values: Array<SceneValue>;
  /** The nodes that counted toward its quorum, and how many had to. Both are missing if no node got that far. */
  counted: Array<number>;
  needed: number | null;
  /** What each of those nodes returned to a leaderless read. */
  replies: Array<Array<SceneValue>>;
  /** The nodes that its messages didn't reach. */
  missed: Array<number>;
  /** Its idempotency key, and whether the store recognized that. */
  token: number | null;
  is_skipped: boolean;
  /** Whether the Raft leader that served this read had a lease. */
  has_lease: boolean | null;
  time: RequestTime | null;
};

/** One node's number in a version vector. */
type VectorEntry = {
  node: number;
  count: number;
};

type SceneVersion = {
  value: SceneValue;
  /** Its timestamp, in milliseconds after that of the key's first version. */
  timestamp_ms: number;
  vector: Array<VectorEntry>;
  /** Whether some replica still has it. */
  is_held: boolean;
};

/** What the facts say about a key from one moment of a recording on. The recording itself has the nodes and their messages. */
type KeyMoment = {
  /** The script's line, and the time in nanoseconds. */
  line: number;
  at: number;
  requests: Array<SceneRequest>;
  versions: Array<SceneVersion>;
  has_vectors: boolean;
  /** The latest writes, and the key's absence, each with its age. */
  values: Array<SceneValue>;
};

type RunRequest = {
  script: string;
  /** Whether to ignore the script's assertions, because they were written for the original script. */
  edited?: boolean;
  /** Whether to draw `trace_svg`. The default is true. */
  still?: boolean | null;
  /** The replication mode to rewrite the script for. */
  mode?: string | null;
  /** The label of the line to describe for a lab's picture. */
  focus?: string | null;
  /** Whether each step that changes the cluster's layout has the new one. */
  open?: boolean;
};

type PartitionLayout = {
  name: string;
  start: number;
  end: number;
  replicas: Array<number>;
  leader: number | null;
};

type RecordedKeyLayout = {
  position: number;
  owners: Array<number>;
};

/** Where the keys are after a script line. */
type ClusterLayout = {
  /** Each node and its zone. */
  members: Array<[number, number]>;
  /** Each node, its number of keys, and the bytes that it has in memory. */
  usage: Array<[number, number, number]>;
  memory_limit: number;
  partitions: Array<PartitionLayout>;
  /** The keys that the script names. */
  keys: Array<RecordedKeyLayout>;
  tokens: Array<[number, number]>;
  sample: Array<[number, number]>;
};

/** A script line. Its text is only for display: `verb` and the fields after it say what the line does. */
type Step = {
  line: number;
  label: string | null;
  source: string;
  printed: string;
  expected: string | null;
  detail: string | null;
  ok: boolean;
  /** The source without its `start NAME:` prefix. */
  command: string;
  verb: string;
  /** The first argument. */
  subject: string | null;
  /** The key whose replicas the line names, as in `kill leader(cart)`. */
  named_key: string | null;
  action: LineAction | null;
  service: ServiceLine | null;
  result: StepOutcome | null;
  /** Missing unless the request asks for layouts, and the line changes it. */
  layout?: ClusterLayout;
  /** For each key of the scene, the nodes whose hints of it have all expired after this line. */
  expired_hints?: Array<Array<number>>;
};

type PlacementMeasure = "join" | "leave" | "balance" | "requests";

type KeyLayout = {
  /** The name of the placement, such as "modulo". */
  rule: string;
  nodes: Array<number>;
  tokens: Array<[number, number]>;
  keys: Array<[number, number]>;
};

/** What a script line measures about a placement. */
type KeyPlacement = {
  measure: PlacementMeasure;
  /** The node that joins or leaves. */
  node: number | null;
  hot: [number, number] | null;
  before: KeyLayout;
  /** The layout after a join or a leave. */
  after: KeyLayout | null;
  /** The shares before a join or a leave. */
  earlier_shares: Array<[number, number]>;
  shares: Array<[number, number]>;
};

type FocusedLine = {
  line: number;
  /** Its output, in one line. */
  result: string;
  /** The placement that it measures. */
  placement: KeyPlacement | null;
};

/** A script's run. Times are in nanoseconds. */
type RunReply = {
  passed: boolean;
  steps: Array<Step>;
  html: string;
  trace_svg: string | null;
  trace_hash: string;
  scenes: Array<Scene>;
  /** The line with the label that the request named. */
  focus?: FocusedLine;
  /** If the request named a mode: the rewritten script, and the settings that were removed from it. */
  script?: string;
  ignored?: Array<string>;
};

/** The mechanism that a scene shows at work. */
type SceneLens = "count" | "copies" | "versions" | "retries" | "hints" | "handoff" | "log" | "latency" | "liveness" | "ring" | "inside" | "expiry" | "trees";

/** Some lines of a script that are told together. */
type ScriptStep = {
  /** Its first line, counted from 1. It ends before the next step. */
  first_line: number;
  caption: string;
  /** The device that sends its requests. */
  client?: string | null;
  /** Whether its client never gets the reply. */
  is_reply_lost?: boolean;
  /** Replaces the run's lens. */
  lens?: SceneLens | null;
};

/** A script, and how to tell it. */
type SceneRun = {
  script: string;
  /** The key to follow. Without one, it is the key of the line that fails, or else the first that a line names. */
  key?: string | null;
  /** Without one, the store's architecture decides. */
  lens?: SceneLens | null;
  steps: Array<ScriptStep>;
  /** The node to look inside. By default, it is the key's first replica. */
  inside_node?: number | null;
  /** Whether the replicas are called A, B and C, and the other nodes X, Y and Z. */
  has_letters?: boolean;
};

type SceneBelief = {
  peer: number;
  is_dead: boolean;
};

/** What has become of a hint. One that is gone stays in the frames until the next write. */
type HintState = "held" | "delivered" | "expired" | "lost" | "skipped";

type SceneHint = {
  target: number;
  state: HintState;
};

type EntryState = "logged" | "applied" | "rejected" | "discarded";

type SceneEntry = {
  index: number;
  term: number;
  /** The value that it writes. A delete has none. */
  text: string | null;
  state: EntryState;
};

type SceneNode = {
  node: number;
  is_replica: boolean;
  is_down: boolean;
  /** Whether it has restarted after a crash, and whether it has lost its disk. */
  is_back: boolean;
  is_wiped: boolean;
  /** The length of its latest outage so far. */
  outage_seconds: number | null;
  zone: number;
  /** Nodes with the same number are connected, directly or through others. */
  side: number;
  /** The nodes on its own side that its messages don't reach. */
  cut_from: Array<number>;
  /** The peers that it suspects or considers dead. */
  beliefs: Array<SceneBelief>;
  /** How far its clock is ahead. */
  clock_lead_seconds: number;
  /** "leader" or "primary", if it acts as one. */
  role: string | null;
  /** Whether another node has led in a later term. */
  is_replaced: boolean;
  values: Array<SceneValue>;
  hints: Array<SceneHint>;
  /** Its log entries for the key, since the scene began. */
  log: Array<SceneEntry>;
};

/** Why a message was sent. */
type WirePurpose = "request" | "reply" | "hint" | "handoff" | "repair" | "sync" | "log" | "copy" | "confirm" | "gossip";

/** A message between two nodes. The number 0 is the client. */
type SceneWire = {
  from: number;
  to: number;
  purpose: WirePurpose;
  /** The values that it carries. A request to read has none. */
  values: Array<SceneValue>;
  is_lost: boolean;
  /** The ID of the request that it serves. */
  request: number | null;
  /** Whether it belongs to an earlier step, and only explains this one. */
  is_earlier: boolean;
};

type OtherRequests = {
  count: number;
  failures: number;
};

type RingToken = {
  position: number;
  node: number;
};

type SampleKey = {
  position: number;
  owners: Array<number>;
  /** Its replicas before the latest node joined or left. */
  earlier: Array<number>;
};

type NodeShare = {
  node: number;
  /** The fraction of all keys that it stores. */
  fraction: number;
  is_new: boolean;
  is_full: boolean;
};

type SceneRing = {
  /** The name of the placement, such as "ring" or "modulo". It is "everywhere" if every node has every key. */
  rule: string;
  /** The nodes' positions. There are none without a ring. */
  tokens: Array<RingToken>;
  keys: Array<SampleKey>;
  shares: Array<NodeShare>;
  /** What the shares are of: "keys" or "requests". */
  unit: string;
};

type MemoryEntry = {
  key: string;
  value: SceneValue;
};

type RecordState = "durable" | "volatile" | "lost";

type LogRecord = {
  text: string;
  state: RecordState;
};

/** What a lookup does with an SSTable. */
type FileLookup = "unvisited" | "skipped" | "missed" | "found";

type SceneFile = {
  id: number;
  bytes: number;
  /** The fraction of it that newer files have replaced. */
  replaced: number;
  lookup: FileLookup;
  /** The sought key's bits in its Bloom filter. */
  bits: Array<boolean>;
};

type UsedKey = {
  key: string;
  is_evicted: boolean;
};

type SceneInside = {
  node: number;
  has_wal: boolean;
  has_sstables: boolean;
  /** The size of the memtable, or without SSTables, of all keys and values. */
  memory_bytes: number;
  /** The size at which the memtable is flushed, or else the node's memory. It is 0 if there is no limit. */
  memory_bytes_max: number;
  /** The followed keys that are in memory. */
  entries: Array<MemoryEntry>;
  /** The newest records of the write-ahead log, and whether it has others. */
  log: Array<LogRecord>;
  has_more_records: boolean;
  /** Whether the node has restarted from its log, and has written nothing since. */
  is_replayed: boolean;
  /** The SSTables, newest first. */
  files: Array<SceneFile>;
  /** The number of SSTables that compaction has merged away. */
  merged_files: number;
  /** The key that a client has just read, if the files say what that lookup does. */
  sought: string | null;
  /** The evicted keys, and then the others from the least recently used. A node that never evicts has none. */
  recency: Array<UsedKey>;
  /** How long ago the followed key was written, and the TTL that the cluster gives each write. */
  age_ms: number | null;
  ttl_ms: number | null;
};

type TreePath = {
  /** The first digits of each node's root hash. */
  roots: Array<string>;
  /** The branches that differed, and the leaves that differed in the key's branch. */
  branches: Array<number>;
  leaves: Array<number>;
  differing_keys: number;
};

type SceneTrees = {
  nodes: Array<number>;
  /** The number of keys that both nodes replicate, and how many of those differ now. */
  shared_keys: number;
  differing_keys: number;
  /** The followed key's branch and its leaf in that branch, out of `fanout` each. */
  branch: number;
  leaf: number;
  fanout: number;
  /** The latest comparison that has found the key. */
  path: TreePath | null;
};

/** One key after one step. */
type SceneFrame = {
  nodes: Array<SceneNode>;
  /** The messages that explain the step, in order. */
  wires: Array<SceneWire>;
  /** The latest requests, in order. They include the latest write and the latest read. */
  requests: Array<SceneRequest>;
  /** The latest versions that any replica has stored, oldest first. A store with leaders has none. */
  versions: Array<SceneVersion>;
  /** Whether version vectors order the writes, as opposed to timestamps or a log. */
  has_vectors: boolean;
  has_leaders: boolean;
  /** Whether the key is a CRDT, whose replicas merge their updates. */
  is_merged: boolean;
  /** Whether the cluster has several zones. */
  has_zones: boolean;
  /** The step's requests that have no facts, because they are for other keys or reached no node. */
  others: OtherRequests | null;
  /** Each of these is there only if the run's lens draws it. */
  ring: SceneRing | null;
  inside: SceneInside | null;
  trees: SceneTrees | null;
};

type SceneStep = {
  lens: SceneLens;
  frame: SceneFrame;
  /** What the lens shows, in one sentence. */
  claim: string | null;
  caption: string;
};

/** A whole run, as a page plays it. */
type ScenePlay = {
  key: string;
  /** The name of each node, from n1. */
  names: Array<string>;
  /** The key before the first step. */
  opening: SceneFrame;
  steps: Array<SceneStep>;
};

type DemoMember = {
  node: number;
  zone: number;
  weight: number;
  /** The positions of the node's tokens, as fractions of the ring from 0 to 1. */
  tokens: Array<number>;
};

type DemoRing = {
  /** The number of virtual nodes per unit of weight. */
  each: number;
  members: Array<DemoMember>;
};

type RingRequest = {
  before: DemoRing;
  after: DemoRing;
  copies: number;
};

type RingKey = {
  name: string;
  turn: number;
  owners: Array<number>;
  has_moved: boolean;
};

type KeyMovement = {
  name: string;
  moved: number;
  copies_moved: number;
  fullest: number;
};

type RingReply = {
  /** The request's `after`, with all of its tokens. */
  ring: DemoRing;
  keys: Array<RingKey>;
  /** Each node's fraction of the keys and of the replicas. */
  shares: Record<string, [number, number]>;
  /** What the change moves on this ring, and then with each other algorithm. */
  figures: Array<KeyMovement>;
  /** The number of keys behind the figures. */
  counted: number;
};

type TreePolicy = "leveled" | "tiered" | "lazy";

type TreeAction = { "pour": [number, number] } | { "put": number } | { "delete": number } | { "get": number } | "compact" | "kill";

type TreeRequest = {
  policy: TreePolicy;
  /** The number of Bloom filter bits per key, or 0 for no filter. */
  bits: number;
  deeds: Array<TreeAction>;
};

type TreeReply = {
  /** What the last action did. */
  told: string;
  html: string;
};

type CurveRequest = {
  name: string;
  knob?: number | null;
};

type CurveKnob = {
  label: string;
  least: number;
  most: number;
  value: number;
};

type CurveReply = {
  html: string;
  /** Each line's name and values. */
  lines: Array<[string, Array<number>]>;
  knob: CurveKnob;
};

type CompareRequest = {
  fault?: string;
  seed?: number;
  /** R and W of the leaderless cluster. */
  read?: number;
  write?: number;
  /** The read consistency of the Raft cluster: `strong` or `eventual`. */
  consistency?: string;
  /** The number of replicas that the primary waits for. */
  wait?: number;
};

type ComparedMetrics = {
  name: string;
  script: string;
  /** The p50 and the p99 of the acknowledged writes. */
  latency_ms: [number, number] | null;
  unavailable_ms: [number, number];
  failed: number;
  stale: number;
  lost: number;
};

type ControlValue = string | number;

/** An input of the page. It has either a list of values with their labels, or a maximum. */
type CompareControl = {
  name: string;
  label: string;
  value: ControlValue;
  choices?: Array<[ControlValue, ControlValue]>;
  most?: number;
};

type CompareReply = {
  html: string;
  runs: Array<ComparedMetrics>;
  controls: Array<CompareControl>;
};

/** Asks for the output of one step of a script. */
type ScriptQuery = {
  /** The whole script. */
  script: string;
  /** The step's label. */
  label: string;
};

/** What a prediction is graded against. */
type StepOutput = {
  printed: string;
  /** The step's measurement, with its unit. */
  figure: [number, string] | null;
};

type PageAnswerRequest = {
  id: string;
  answer: string;
  hints?: number;
  elapsed_ms?: number;
};

/** A partial score for an answer that has several parts. */
type PartialCredit = {
  /** The number of correct parts. */
  hit: number;
  /** The total number of parts. */
  of: number;
};

/** Feedback on one part of an answer. */
type VerdictNote = {
  /** The part that the feedback refers to, such as an option's text or a key point. */
  about: string;
  /** Whether the learner got this part right. */
  right: boolean;
  /** The feedback text. */
  text: string;
};

/** A misconception, with the reason that it is tempting and its correction. */
type Misconception = {
  /** The misconception's id, in kebab case. */
  id: string;
  /** A one-line statement of the misconception, in the words of someone who believes it. */
  name: string;
  /** The reason that people believe the misconception. */
  tempting: string;
  /** The correction. */
  truth: string;
  /** A link to the lesson that covers the misconception, as `NN-name` or `NN-name#heading`. */
  where: string;
};

/** The verdict for an answer that has been saved. */
type RecordedVerdict = {
  /** The id of the saved attempt, to pass to [`save_self_assessment()`] or [`regrade_as_correct()`]. */
  attempt: number;
  /** Whether the answer counts as correct. */
  right: boolean;
  /** Whether the answer was accepted only because it is an estimate within a factor of two. */
  by_magnitude: boolean;
  /** Whether this is a short answer that the learner has yet to grade with [`crate::DrawnQuestion::grade_self_assessment`]. Until then, it isn't right, and `notes` lists the key points with none ticked. */
  is_proposed: boolean;
  /** The partial score, for an answer that has several parts. */
  partial: PartialCredit | null;
  /** The learner's answer as text, in the form that the progress database stores. */
  answer: string;
  /** The correct answer as text. */
  key: string;
  /** The worked calculation for a numeric answer, using this variant's values. */
  way: string | null;
  /** The feedback on each part of the answer. */
  notes: Array<VerdictNote>;
  /** The misconceptions that the answer reveals. */
  misconceptions: Array<Misconception>;
  /** The explanation of the correct answer. */
  explanation: string;
  /** A model answer to say aloud in an interview. */
  interview: string;
  /** The citation for the facts in the question. */
  source: string;
  /** The lesson number, starting at 1. */
  lesson: number;
  /** A link to the lesson section that covers this topic. */
  anchor: string;
};

/** Without `id` and `had`, the answer counts as correct. */
type PageMarkRequest = {
  attempt: number;
  id?: string | null;
  /** The 1-based numbers of the key points that the answer had. */
  had?: Array<number> | null;
};

/** The complete result of grading one answer. A terminal or web page can display it without access to the question. */
type AnswerVerdict = {
  /** Whether the answer counts as correct. */
  right: boolean;
  /** Whether the answer was accepted only because it is an estimate within a factor of two. */
  by_magnitude: boolean;
  /** Whether this is a short answer that the learner has yet to grade with [`crate::DrawnQuestion::grade_self_assessment`]. Until then, it isn't right, and `notes` lists the key points with none ticked. */
  is_proposed: boolean;
  /** The partial score, for an answer that has several parts. */
  partial: PartialCredit | null;
  /** The learner's answer as text, in the form that the progress database stores. */
  answer: string;
  /** The correct answer as text. */
  key: string;
  /** The worked calculation for a numeric answer, using this variant's values. */
  way: string | null;
  /** The feedback on each part of the answer. */
  notes: Array<VerdictNote>;
  /** The misconceptions that the answer reveals. */
  misconceptions: Array<Misconception>;
  /** The explanation of the correct answer. */
  explanation: string;
  /** A model answer to say aloud in an interview. */
  interview: string;
  /** The citation for the facts in the question. */
  source: string;
  /** The lesson number, starting at 1. */
  lesson: number;
  /** A link to the lesson section that covers this topic. */
  anchor: string;
};

/** Identifies the opening or the closing question of a lesson's poll. */
type PollRound = "opening" | "closing";

type VoteRequest = {
  lesson: number;
  vote: PollRound;
  /** 1 or 2. */
  side: number;
  elapsed_ms?: number;
};

/** One of the two options of a poll question. */
type PollSide = {
  /** The text of the option. */
  text: string;
  /** Whether this option is correct. */
  holds: boolean;
};

type VoteReply = {
  chosen: string;
  /** The reader's opening vote, if this is the closing one. */
  opening: PollSide | null;
};

type PredictRequest = {
  lab: string;
  step: string;
  prediction: string;
  elapsed_ms?: number;
};

type GradedPrediction = {
  prediction: string;
  right: boolean;
  attempt: number;
  printed: string;
  /** How far off a number may be, if the output has one. */
  tolerance: string | null;
  feedback: string | null;
  misconception: Misconception | null;
};

type RecallRequest = {
  labs: Array<string>;
  questions?: Array<string> | null;
};

/** A saved answer with its current grade. */
type RecalledAnswer = {
  /** The id of the saved attempt, to pass to [`save_self_assessment()`] or [`regrade_as_correct()`]. */
  attempt: number;
  /** Whether the answer counts as correct. */
  right: boolean;
  /** Whether the answer was accepted only because it is an estimate within a factor of two. */
  by_magnitude: boolean;
  /** Whether this is a short answer that the learner has yet to grade with [`crate::DrawnQuestion::grade_self_assessment`]. Until then, it isn't right, and `notes` lists the key points with none ticked. */
  is_proposed: boolean;
  /** The partial score, for an answer that has several parts. */
  partial: PartialCredit | null;
  /** The learner's answer as text, in the form that the progress database stores. */
  answer: string;
  /** The correct answer as text. */
  key: string;
  /** The worked calculation for a numeric answer, using this variant's values. */
  way: string | null;
  /** The feedback on each part of the answer. */
  notes: Array<VerdictNote>;
  /** The misconceptions that the answer reveals. */
  misconceptions: Array<Misconception>;
  /** The explanation of the correct answer. */
  explanation: string;
  /** A model answer to say aloud in an interview. */
  interview: string;
  /** The citation for the facts in the question. */
  source: string;
  /** The lesson number, starting at 1. */
  lesson: number;
  /** A link to the lesson section that covers this topic. */
  anchor: string;
  /** The answer as [`DrawnQuestion::parse`] accepts it, such as `1 3`. */
  line: string;
  /** The number of hints used. */
  hints: number;
  /** Whether the answer counts as correct only because the learner said so. */
  is_regraded: boolean;
};

type RecallReply = Record<string, GradedPrediction> & {
  /** The saved answers by ID, if the request lists `questions`. */
  questions?: Record<string, RecalledAnswer>;
};

type LessonMarkRequest = {
  lesson: number;
};

type MarkedLessons = {
  finished: Array<number>;
};

/** One of the worked interview's two designs. */
type Branch = "dynamo" | "raft";

/** How a board draws a mark. */
type MarkState = "unasked" | "said" | "missed";

type ShownMark = {
  state: MarkState;
  /** The section that teaches its point. */
  href: string;
};

/** The board that the learner can fill from memory. */
type LearnerBoard = {
  branch: Branch;
  /** Whether they have finished the Raft answer's unit, and so can choose a branch. */
  can_switch: boolean;
  /** The length of "Your interview so far", which is 0 until it has a card. */
  minutes: number;
  marks: Record<string, ShownMark>;
};

/** What the path shows for a unit. */
type UnitState = "new" | "done" | "learned";

/** A unit's `status` in `kvorum progress --json`. Unlike [`UnitState`], it fades with time. */
type UnitStatus = "new" | "needs_review" | "ready";

type PathChallenge = {
  id: string;
  title: string;
  is_passed: boolean;
};

type PathUnit = {
  id: string;
  /** Its position on the path, starting at 1. */
  number: number;
  lesson: number;
  title: string;
  href: string;
  minutes: number;
  /** Whether it is on the two-hour path. */
  is_short: boolean;
  /** The store that it shows. */
  store: "carts" | "orders" | "cache";
  state: UnitState;
  status: UnitStatus;
  /** Whether it is ticked off. Answers in practice can make it learned before that. */
  is_done: boolean;
  /** Whether today's plan has it. */
  is_today: boolean;
  challenges: Array<PathChallenge>;
};

type PathLesson = {
  lesson: number;
  title: string;
  href: string;
};

type PathInterview = {
  /** The date, such as `2026-12-19`. */
  date: string;
  days: number;
};

type PathSettings = {
  /** `mid`, `senior` or `staff`. */
  level: string;
  coding_round: boolean;
  project: boolean;
};

type PathTaskKind = "review" | "cards" | "run_through" | "unit" | "drawing" | "mock" | "other";

type PathTask = {
  /** What to send as `put_off` in the `plan` call. */
  id: string;
  kind: PathTaskKind;
  unit: string | null;
  title: string;
  href: string;
  minutes: number;
  is_today: boolean;
  /** Whether it is done, or put off until tomorrow. */
  is_done: boolean;
};

type PathSitting = {
  /** `today`, or a date such as `Tue 22 Dec`. */
  day: string;
  task: PathTask;
};

type PathDay = {
  /** `Today`, or a date such as `Tue 22 Dec`. */
  day: string;
  work: Array<string>;
  minutes: number;
};

/** The response to the `path` call. */
type StudyPath = {
  /** Whether the learner has neither studied nor made a plan. */
  is_new: boolean;
  /** The number of learned units. */
  learned: number;
  /** The length of Review's queue. */
  due: number;
  /** The number of cards that are due. */
  due_cards: number;
  /** Of the `answers` cards that the finished units have, the number that the learner can say in full. */
  can_say: number;
  answers: number;
  board: LearnerBoard;
  units: Array<PathUnit>;
  lessons: Array<PathLesson>;
  /** The ID of the puzzle that a review ends with. */
  puzzle: string | null;
  /** Whether the learner has chosen the two-hour path. */
  is_short: boolean;
  /** Whether the two-hour path comes first, by that choice or because the whole path won't fit. */
  is_short_first: boolean;
  /** The time for the units that aren't done, in minutes. */
  minutes_left: number;
  interview: PathInterview | null;
  /** The day of the interview if it is over, such as `Sat 19 Dec 2026`. */
  past_interview: string | null;
  minutes_per_day: number;
  settings: PathSettings;
  /** When the coding round's sittings are, and what the plan gives up for them. */
  coding_round_note: string | null;
  /** The coding round's next sitting. */
  sitting: PathSitting | null;
  is_day_done: boolean;
  /** What Continue opens. */
  next: PathTask;
  today: Array<PathTask>;
  /** What is left of today, and then each later day. */
  days: Array<PathDay>;
};

/** What the learner has done in one lesson. */
type LessonProgress = {
  /** The lesson number. */
  lesson: number;
  /** The lesson's title. */
  title: string;
  /** The total number of quiz answers, including repeats. */
  asked: number;
  /** The total number of correct quiz answers. */
  right: number;
  /** The number of exercises attempted. */
  exercises_tried: number;
  /** The number of exercises passed. */
  exercises_passed: number;
  /** The time spent on the lesson's exercises, in minutes. */
  exercise_minutes: number;
};

/** What the learner has done in all, besides answering questions. */
type StudyTotals = {
  /** The number of different challenges passed. */
  challenges: number;
  /** The number of stores drawn from memory. */
  drawings: number;
  /** The number of mock interviews finished, including the short ones about one phase. */
  interviews: number;
};

type HistoryDay = {
  date: string | null;
  answers: number;
  right: number;
  challenges: number;
  drawings: number;
};

/** A value with the link to the section that explains it. */
type SectionLinked<T> = T & {
  href: string;
  heading: string | null;
};

/** A misconception, or a request whose steps the learner got wrong in the latest drill. */
type WeakTopic = {
  /** The misconception's id. */
  id: string;
  /** A one-line statement of the misconception. */
  name: string;
  /** The correction. */
  truth: string;
  /** A link to the lesson section that covers the misconception. */
  anchor: string;
  /** The number of items whose latest answer reveals the misconception. */
  open: number;
  /** The total number of answers that have revealed the misconception. */
  shown: number;
  /** Whether the name states a wrong belief, rather than naming a topic. */
  is_misconception: boolean;
};

/** The scores that one source gave an interview. */
type SourceMarks = {
  /** The source in words, such as `self-assessed`. Version 0.1.0 stored none. */
  label: string;
  /** Each rubric dimension's ID and latest score. */
  marks: Array<[string, number]>;
};

type ProgressInterview = {
  begun_ms: number;
  scenario: string;
  /** Each dimension's latest score, whoever gave it. */
  marks: Array<[string, number]>;
  sources: Array<SourceMarks>;
};

type ProgressReply = {
  lessons: Array<LessonProgress>;
  /** Whether the learner has built a store, in a challenge or a drill. */
  has_store: boolean;
  learned: number;
  /** The number of learned units that haven't faded. */
  ready: number;
  unit_count: number;
  totals: StudyTotals;
  history: Array<HistoryDay>;
  weak: Array<SectionLinked<WeakTopic>>;
  interviews: Array<ProgressInterview>;
};

/** The seniority that the learner is interviewing for. */
type PlanLevel = "mid" | "senior" | "staff";

/** The settings to change. */
type PlanRequest = {
  /** The interview's date. Null clears it. */
  date?: string | null | null;
  minutes?: number | null;
  level?: PlanLevel | null;
  short?: boolean | null;
  coding_round?: boolean | null;
  project?: boolean | null;
  /** The design to rehearse. */
  branch?: Branch | null;
  /** The ID of a task to put off until tomorrow. */
  put_off?: string | null;
};

/** Today's tasks, the later days and the settings. */
type PathSchedule = {
  /** Whether the learner has chosen the two-hour path. */
  is_short: boolean;
  /** Whether the two-hour path comes first, by that choice or because the whole path won't fit. */
  is_short_first: boolean;
  /** The time for the units that aren't done, in minutes. */
  minutes_left: number;
  interview: PathInterview | null;
  /** The day of the interview if it is over, such as `Sat 19 Dec 2026`. */
  past_interview: string | null;
  minutes_per_day: number;
  settings: PathSettings;
  /** When the coding round's sittings are, and what the plan gives up for them. */
  coding_round_note: string | null;
  /** The coding round's next sitting. */
  sitting: PathSitting | null;
  is_day_done: boolean;
  /** What Continue opens. */
  next: PathTask;
  today: Array<PathTask>;
  /** What is left of today, and then each later day. */
  days: Array<PathDay>;
};

type ReadingKind = "sheet" | "essentials" | "model-answer" | "deep-dive";

/** What to mark as read. */
type ReadMarkRequest = {
  lesson?: number | null;
  /** Without it, the whole lesson is marked. */
  task?: ReadingKind | null;
  /** The deep dive's name. */
  section?: string;
};

type FinishedLessons = {
  finished: Array<number>;
};

type RoundMode = "practice" | "review" | "exam" | "placement" | "unit";

/** A question that the session has asked. `right` is `None` if it was skipped. A unit needs only the ID. */
type RoundEntry = string | {
  id: string;
  right?: boolean | null;
};

type NextRequest = {
  mode?: RoundMode;
  lesson?: number | null;
  seed?: number | null;
  asked?: Array<RoundEntry>;
  unit?: string | null;
  /** One of the unit's questions, to ask between its steps. */
  question?: string | null;
};

/** A question without its hint and its answer key. */
type QuizQuestion = {
  id: string;
  revision: string;
  seed: number;
  lesson: number;
  lesson_title: string | null;
  kind: string;
  difficulty: number;
  tags: Array<string>;
  stem: string;
  script: string | null;
  options: Array<string>;
  unit: string | null;
  input: string;
  accepts: string;
};

type PlacementStart = {
  lesson: number;
  title: string;
  href: string;
};

type PlacementResult = {
  /** The lessons, and the titles of the units, that are done. */
  known: Array<number>;
  units: Array<string>;
  start: PlacementStart | null;
};

/** The next question of a session or a unit. There is none at the end. */
type ReviewStep = {
  seed: number;
  number: number;
  of: number;
  question: QuizQuestion | null;
  reason: string | null;
  /** In a unit: its status, and the numbers of ready and of learned units. */
  status?: UnitStatus;
  ready?: number;
  learned?: number;
  /** In the placement test: the lowest number of questions, and the result at the end. */
  at_least?: number;
  placed?: PlacementResult;
};

type HintRequest = {
  id: string;
  seed: number;
};

type QuestionHint = {
  hint: string;
};

type GradeRequest = {
  id: string;
  seed: number;
  /** `null` means "I don't know". The field itself is required, so that a typo in its name saves nothing. */
  answer: string | null;
  hints?: number;
  elapsed_ms?: number;
};

type RegradeRequest = {
  attempt: number;
  had?: Array<number> | null;
};

type RegradeReply = ({
  attempt: number;
  right: boolean;
} & { anchor?: undefined; answer?: undefined; by_magnitude?: undefined; explanation?: undefined; heading?: undefined; href?: undefined; interview?: undefined; is_proposed?: undefined; key?: undefined; lesson?: undefined; misconceptions?: undefined; notes?: undefined; partial?: undefined; source?: undefined; way?: undefined }) | SectionLinked<RecordedVerdict>;

/** Which cards to play. */
type CardsRequest = {
  mode: "due";
  lesson?: number | null;
  count?: number | null;
} | {
  mode: "one";
  card: string;
  unit?: string | null;
} | {
  mode: "interview";
};

type AskedPoint = {
  text: string;
  marks: Array<string>;
};

type AskedCard = {
  id: string;
  lesson: number;
  ask: string;
  /** The whole answer. */
  strong: string;
  /** The section that has the whole answer, or its topic. */
  href: string;
  points: Array<SectionLinked<AskedPoint>>;
  /** The board to show. */
  branch: Branch;
  /** The marks that the board has before the answer. */
  board: Record<string, ShownMark>;
  /** Whether this would be the day's first answer, which alone counts. */
  is_counted: boolean;
  /** Why a round of due cards has it. */
  reason: string | null;
};

type SpeakingRound = {
  /** The length of a good answer. */
  seconds: number;
  cards: Array<AskedCard>;
  /** The design that the learner rehearses. */
  branch: Branch;
  /** Whether this round can be played with the other design. */
  can_switch: boolean;
};

type SpokenRequest = {
  id: string;
  /** The numbers of the points that the learner made, starting at 1. */
  said: Array<number>;
  elapsed_ms?: number;
};

type SpokenScore = {
  /** Whether it was the day's first answer. */
  is_counted: boolean;
  /** The number of days from the counted answer until the card is due. */
  due_days: number;
};

type SkipCardRequest = {
  id: string;
};

/** The reply to a call that only saves a mark. */
type MarkSaved = {
  is_saved: boolean;
};

type ResetScope = {
  /** The lesson to reset, or null for the whole course. It can't be left out. */
  lesson: number | null;
  at_ms?: number | null;
};

/** Asks for the learner's progress, or for the plan as a calendar file. */
type ExportRequest = {
  /** Whether to export the plan as a calendar file, with links to `home`. */
  calendar?: boolean;
  home?: string | null;
  /** The learner's items, which only the static site sends. */
  work?: Record<string, unknown>;
  /** The reset that this export is the backup for. */
  before_reset?: ResetScope | null;
};

/** The text of `kvorum progress export`. */
type ProgressExport = {
  text: string;
  lines: number;
  /** The counts of the work in it. */
  summary: string | null;
  /** The reasons for any work that it lacks. */
  omitted: Array<string>;
  /** The names of the learner's things that an export can't have. */
  left_out: Array<string>;
  /** The items that the static site has to store. */
  changes?: Record<string, unknown>;
};

type ExportReply = ProgressExport | ({
  text: string;
} & { changes?: undefined; left_out?: undefined; lines?: undefined; omitted?: undefined; summary?: undefined });

/** Asks to import the text of an export. */
type ProgressImportRequest = {
  text: string;
  /** Whether to import the valid lines of a damaged file. */
  skip_bad?: boolean;
  /** The learner's items, which only the static site sends. */
  work?: Record<string, unknown>;
};

/** A line of an export that can't be imported. */
type BadExportLine = {
  /** The line's number, starting at 1. */
  line: number;
  /** A description of the problem, which starts with the line's number. */
  error: string;
};

type ProgressImportReply = {
  /** The number of answers added. */
  answers: number;
  /** The number of answers skipped because they were already in the database, other than `still_reset`. */
  known: number;
  /** The number of answers that count in the export but not here, because this device has reset them. */
  still_reset: number;
  /** The number of other entries added, such as plans, resets and the marks of finished units. */
  marks: number;
  /** The lessons whose reset was undone by the import, so that their earlier answers count again. */
  restored: Array<number>;
  /** Sentences about the learner's work. */
  notes: Array<string>;
  is_cut: boolean;
  /** The number of designs that changed. */
  designs: number;
  is_imported: boolean;
  /** The number of lines that can't be imported, and the first of them. */
  bad_count: number;
  bad: Array<BadExportLine>;
  /** The items that the static site has to store. */
  changes?: Record<string, unknown>;
};

type ResetRequest = {
  /** The lesson to reset, or null for the whole course. It can't be left out. */
  lesson: number | null;
  at_ms?: number | null;
  work: Record<string, unknown>;
};

type ResetReply = {
  removed: string | null;
  /** The items that the static site has to store. */
  changes: Record<string, unknown>;
};

/** When a coding round's sitting ends. */
type SittingRequest = {
  /** The round's number, such as `4.7`. */
  exercise: string;
  /** The `sitting_end_ms` of its levels. */
  end_ms?: number | null;
};

/** The current version of a saved design. */
type SavedDesign = {
  /** The design's name, which no other design has. */
  name: string;
  /** The text that was saved. */
  text: string;
  /** Identifies this version, for [`SaveMode::Edit`]. */
  version: string;
  /** The time of the latest change, in milliseconds since the Unix epoch. */
  saved_ms: number;
};

type SavedDesigns = {
  /** The most recent one is first. */
  designs: Array<SavedDesign>;
};

type SaveRequest = {
  name: string;
  text: string;
  version?: string | null;
  is_new?: boolean;
};

type ChangedDesign = {
  design: SavedDesign;
  designs: Array<SavedDesign>;
};

type RenameRequest = {
  name: string;
  to: string;
};

type DeleteRequest = {
  name: string;
};

type ChallengeStatus = "new" | "begun" | "seen" | "passed" | "due";

/** The part of the course's story that a challenge belongs to. */
type ChallengeTrack = "trunk" | "leaderless" | "leader" | "next";

/** What the study plan needs to know about a challenge. */
type ChallengeOutline = {
  /** The name in commands and addresses. */
  id: string;
  /** What happens to the design. */
  title: string;
  /** The lesson to read first, starting at 1. */
  lesson: number;
  /** The part of the story. */
  track: ChallengeTrack;
  /** The challenge whose design this one continues. A learner who skipped it gets a starting design. */
  after: string | null;
};

/** The store that a challenge adds to. */
type StoreBranch = "trunk" | "leaderless" | "leader" | "cache";

/** One of the three stores, as far as the learner has passed its challenges. */
type BuiltStore = {
  branch: StoreBranch;
  title: string;
  /** The learner's own design for the furthest challenge that they have passed. */
  text: string;
  /** The course's store after that challenge, and after the last one. */
  course: string;
  model: string;
  /** The numbers of passed challenges and of all challenges, including the trunk's. */
  done: number;
  total: number;
  /** The challenge that `text` passed. */
  last: string | null;
};

type ChallengeList = {
  statuses: Record<string, ChallengeStatus>;
  next: ChallengeOutline | null;
  stores: Array<BuiltStore>;
  /** For each of those stores, the ID of the challenge that adds each part, by the part's name. */
  origins: Array<Record<string, string>>;
};

type ChallengeOpenRequest = {
  id: string;
  review?: boolean;
};

type LessonLink = {
  lesson: number;
  title: string | null;
  href: string;
};

type ChallengeOffer = {
  /** The kinds of box that the learner may add. */
  kinds: Array<string>;
  /** The allowed values of each setting, by its owner and its name. The owner is a behavior such as `store`, or `arrow`, `table` or `regions`. An empty list allows every value. */
  settings: Record<string, Record<string, Array<string>>>;
};

/** A goal before any run. */
type ListedGoal = {
  id: string;
  text: string;
  is_new: boolean;
};

type DesignOrigin = "start" | "solved" | "refuted";

/** The design that a challenge opens with. */
type OpeningDesign = {
  text: string;
  origin: DesignOrigin;
  /** What the learner has to know about it, such as why its pass was withdrawn. */
  changes: Array<string>;
};

type OpenedChallenge = {
  id: string;
  title: string;
  /** 0 the first time, and from 1 for the reviews. */
  round: number;
  lesson: LessonLink;
  track: ChallengeTrack;
  after: ChallengeOutline | null;
  next: ChallengeOutline | null;
  story: string;
  goals: Array<string>;
  offer: ChallengeOffer;
  branch: StoreBranch | null;
  /** The ID of the store's box. A system challenge has none. */
  store: string | null;
  ask: string;
  requirements: Array<ListedGoal>;
  given_up: Array<string>;
  hint_count: number;
  design: OpeningDesign;
  start: string;
  /** The course's own answer, which a unit's last picture runs. */
  solution: string;
};

/** The question that a challenge has asked. Callers only store it and send it back. */
type PendingQuestion = {
  version?: number;
  challenge?: string;
  /** The question's ID. It is empty during a search of the parts. */
  question?: string;
  /** The exact text of the choices that led here, which haven't run yet. */
  chosen?: Array<string>;
  /** The exact text for each part that the search has found. */
  found?: Array<string>;
  /** Whether the question is about a change that exact text has already made. */
  has_edits?: boolean;
};

/** A call about the design that the learner is working on. */
type ChallengeRequest = {
  id: string;
  round?: number;
  text: string;
  /** The learner's answer. Without one, the reply has the options. */
  words?: string;
  /** The open question, as the previous reply returned it. */
  pending?: PendingQuestion | null;
  /** Whether to apply the model answer, in place of any words. */
  wants_model?: boolean;
};

/** A part that the user can choose. */
type PartSuggestion = {
  /** The part's title, after any verb that the user has typed. */
  label: string;
  /** The user's whole text, with the label in place of the entry that it completes. */
  text: string;
};

/** A question whose choices are the values of one setting. Each choice is exact text. */
type ChoiceRow = {
  ask: string;
  choices: Array<string>;
};

/** The help that a learner can ask for instead of answering. */
type HelpRequest = "hint" | "teach";

type ChallengeAnswer = {
  /** The design after the answer. */
  text: string;
  is_changed: boolean;
  /** What changed, or why nothing did. */
  message: string;
  /** The parts that the learner may have meant. */
  suggestions: Array<PartSuggestion>;
  /** The numbers that the learner has to pick next. */
  rows: Array<ChoiceRow>;
  /** Whether the design is a whole try, which should run now. */
  is_ready: boolean;
  /** The learner's words, if they changed nothing and picked nothing. */
  idea: string | null;
  /** The open question, and its choices. */
  question: string;
  choices: Array<string>;
  /** Whether that question asks for a part's name. */
  is_search: boolean;
  pending: PendingQuestion | null;
  /** The help that the learner asked for, in which case nothing changes. */
  wants_help: HelpRequest | null;
  /** Whether this was a wrong pick or a search of the parts. Either counts as a hint. */
  counts_as_hint: boolean;
  /** The model answer, if the request `wants_model`. */
  words?: string;
};

type ChallengeHints = {
  hints: Array<string>;
};

type ChallengeSolution = {
  text: string;
};

type ChallengeCheckRequest = {
  id: string;
  round: number;
  text: string;
  /** Whether this is the run that shows the opening design, which isn't the learner's attempt. */
  is_preview?: boolean;
  /** Whether to leave out the random runs. The page then asks again for the full verdict. */
  provisional?: boolean;
  /** Whether a store passes by its stories alone, until the page's search refutes it. */
  defers_search?: boolean;
  hints?: number;
  elapsed_ms?: number;
};

/** The outcome of a check. */
type ClaimVerdict = "holds" | "fails" | "unknown";

/** How often a claim was tested under one fault. */
type FaultTally = {
  /** The fault's id, such as `cut`. */
  id: string;
  /** A one-sentence description of the fault. */
  title: string;
  /** The number of runs that tested the claim. A run in which no write was acknowledged, for example, says nothing about lost writes and isn't counted. */
  runs: number;
};

/** A node of the simulated cluster, and its role for the key under test. */
type SimulatedNode = {
  /** The node's name. */
  node: string;
  /** The name of the node's zone. */
  zone: string;
  /** Whether the node stores the key. */
  replica: boolean;
  /** Whether the node leads the key's partition. */
  leader: boolean;
};

/** The parts of the simulated cluster that a fault hits. Nodes and zones are named as in scripts: `n3` and `z2`. */
type FaultFootprint = {
  /** The nodes that crash, lose a disk, are cut off, slow down, have a wrong clock or join. */
  nodes: Array<string>;
  /** The zones whose nodes are all in `nodes`. */
  zones: Array<string>;
  /** The pairs of nodes that a network partition separates. */
  links: Array<[string, string]>;
  /** The cluster before the fault. */
  layout: Array<SimulatedNode>;
  /** Each client's name, with the node that it contacted last. */
  clients: Array<[string, string]>;
};

/** One run of the simulator that can be replayed. */
type ExampleRun = {
  /** The fault's id. */
  fault: string;
  /** A one-sentence description of the fault. */
  title: string;
  /** What the clients observed. */
  why: string;
  /** A script that reproduces the run, with `kvorum run` or in the player. For a run of the load model, this is a design file instead, and `fault` starts with `load-`. For a run of the whole design, `fault` starts with `system-`. The script then replays the store's part, and its comments tell the rest. */
  script: string;
  /** The 1-based number of the script line that fails, if any. */
  step: number | null;
  /** The parts of the cluster that the fault hits. */
  hit: FaultFootprint;
};

/** A place in the scenario script that replays what a store's nodes did in a counterexample. */
type StoreMoment = {
  /** The store's name, with its region if each region has its own cluster. */
  store: string;
  /** The line's number, from 1. */
  line: number;
  /** The script. Only the first of the steps that are in one store has it. */
  script: string | null;
  /** The script's number for each node that is drawn alone, by the ID of its box. It is sent with the script. */
  drawn_nodes?: Record<string, number>;
};

/** One step of a counterexample, on the design's own boxes. */
type CounterexampleStep = {
  /** The virtual time since the first step. */
  seconds: number;
  /** `step`, `fault` or `violation`. */
  kind: string;
  /** The IDs of the boxes to highlight. */
  boxes: Array<string>;
  /** Whether `boxes` are the two ends of an arrow. */
  arrow: boolean;
  /** What happens. */
  caption: string;
  /** The same moment inside the nearest store, unless the run has no store. */
  inside: StoreMoment | null;
};

/** A few words on one thing in the picture. */
type StepBadge = {
  /** `client`, a node such as `n4`, or a section of the node that the picture looks inside, such as `sstables`. */
  place: string;
  text: string;
  /** `good`, `bad` or `neutral`. */
  tone: string;
  /** How many of the place's items it is about, such as the files that a read searched. */
  count: number | null;
};

/** A measured value, which has to stay within a limit. */
type StepGauge = {
  title: string;
  value: number;
  limit: number;
  unit: string;
  /** The value with its unit. */
  text: string;
};

type RequirementStep = {
  /** The step's lines in the script, counted from 1. */
  first_line: number;
  last_line: number;
  /** `step`, `fault` or `violation`. */
  kind: string;
  caption: string;
  /** The node to look inside. */
  node: string | null;
  /** The device that sends the step's requests, if the story has several. */
  client: string | null;
  /** The line of `requirements.toml`'s script that it comes from. Two stores' steps with the same one are the same move. */
  move_number?: number;
  is_reply_lost?: boolean;
  /** What the client knows before it sends its request. */
  client_note?: string | null;
  /** A counterexample that an earlier release stored has neither badges nor a gauge. */
  badges?: Array<StepBadge>;
  gauge?: StepGauge | null;
};

/** One run of a store, told step by step for a scene. */
type StoreStory = {
  /** The verdict that it shows. */
  status: ClaimVerdict;
  /** That verdict in words, with the nodes named as in the script. */
  summary: string;
  /** The failing run or else a passing one, for `kvorum run` and the player. */
  script: string;
  /** The line, from 1, whose assertion fails. There is none if the violation is a measurement. */
  failing_line: number | null;
  /** The key that the story follows. */
  key: string;
  steps: Array<RequirementStep>;
  /** The mechanism that its scene shows. */
  lens?: SceneLens | null;
  /** Its ID in `requirements.toml`, if it replaces the run that decides. */
  id?: string | null;
};

/** One changed line of a design file. */
type SettingEdit = {
  /** The name of a setting, such as `zones` or `index.scope`, or `levels.` followed by the name of an operation. */
  key: string;
  /** The new value in script syntax, or `None` to remove the line. */
  value: string | null;
};

/** A fix for a failed claim: a design change with which the claim passed every planned simulator run. */
type VerifiedCure = {
  /** A sentence that describes the change. */
  text: string;
  /** The lines of the design file to change. */
  changes: Array<SettingEdit>;
  /** A claim that held before the change and fails after it, if there is one. */
  breaks: string | null;
  /** The number of runs that tested the claim with the fix applied. */
  runs: number;
};

/** The judge's result for one goal of a challenge. The progress log stores a counterexample in this form, so a new field needs a default. */
type GoalResult = {
  id: string;
  text: string;
  /** Whether this challenge introduces the goal. */
  is_new: boolean;
  /** Whether the goal is a claim, which a search can refute. Otherwise, it is a limit on a figure. */
  is_claim: boolean;
  /** What the run showed, in the challenge's words. */
  detail: string;
  claim: string;
  status: ClaimVerdict;
  runs: number;
  /** What was tried, why the claim isn't tested, or the anomaly and its cause. */
  summary: string;
  faults: Array<FaultTally>;
  /** The counterexample, or a passing run of a script or of the load model. */
  example: ExampleRun | null;
  /** The steps of a counterexample, on the design's own boxes. A load run and a scenario's own script have none. */
  steps?: Array<CounterexampleStep>;
  /** The run inside one store that a scene plays, if the caller has asked for one. */
  story?: StoreStory;
  /** The edits with which the claim held, once a search has found them. */
  fix: VerifiedCure | null;
};

/** What clients experienced during some period. A latency includes all retries. Requests that timed out are counted, and those that were rejected at once are not. It is `None` if that leaves no requests. */
type LoadMetrics = {
  /** The end of the period, in seconds from the start of the run. */
  end_seconds: number;
  /** New requests per second. */
  offered: number;
  /** Successful requests per second. */
  throughput: number;
  /** Retries per second. */
  retries: number;
  /** The fraction of the finished requests that failed. */
  error_ratio: number;
  /** The part of that fraction that a limiter rejected. */
  limited_ratio: number;
  /** The fraction of the finished reads that failed. */
  read_error_ratio: number;
  /** The fraction of the finished writes that failed. */
  write_error_ratio: number;
  /** The mean latency, in milliseconds. */
  mean_ms: number | null;
  /** The median latency, in milliseconds. */
  p50_ms: number | null;
  /** The 99th percentile of the latency, in milliseconds. */
  p99_ms: number | null;
  /** The 99th percentile of the reads alone, in milliseconds. */
  read_p99_ms: number | null;
  /** The 99th percentile of the writes alone, in milliseconds. */
  write_p99_ms: number | null;
  /** The fraction of reads that the cache served, if there is a cache. */
  hit_ratio: number | null;
};

/** What the clients of one operation experienced. An operation without any traffic still has latencies and error ratios. */
type OperationLoad = {
  /** The operation's name. */
  name: string;
  /** The figures of the whole run. */
  overall: LoadMetrics;
  /** The figures of the last sixth of the run. */
  settled: LoadMetrics;
};

/** An event, for marking on a chart. */
type TimelineEvent = {
  /** What happens, such as `fail zone 1`. */
  text: string;
  /** The time at which it starts. */
  start_seconds: number;
  /** The time at which it ends, or the end of the run. */
  end_seconds: number;
};

/** A set of machines with the same job. */
type MachineTier = "coordinator" | "cache" | "store" | "service" | "limiter" | "queue" | "worker" | "balancer";

/** The load on some machines, with one value per window. Utilization is demand over capacity, so it can exceed 1. */
type BoxLoad = {
  /** The box's ID. */
  id: string;
  /** The machines' job. */
  tier: MachineTier;
  /** The region, counted from 1. */
  region: number;
  /** The zone, counted from 1, or `None` for the whole region. */
  zone: number | null;
  /** The number of machines when the run ends. It is 0 for a managed service or an in-process cache. */
  machines: number;
  /** The requests or messages that the box accepts per second. */
  throughput: Array<number>;
  /** The utilization of the busiest machine's busiest resource. */
  utilization: Array<number>;
  /** The average of that figure over all the machines. */
  mean_utilization: Array<number>;
  /** The number of requests in the longest queue, or of messages in the box's longest backlog. */
  queue: Array<number>;
};

/** The messages that a queue, a change stream or a write-behind cache holds for one consumer. */
type BacklogLoad = {
  /** The ID of the box that holds the messages. */
  id: string;
  /** The ID of the box that gets them. */
  consumer: string;
  /** The most messages that waited. */
  peak: number;
  /** The messages that wait when the run ends. */
  last: number;
  /** Whether the backlog grows during the last sixth of the run. */
  is_growing: boolean;
  /** The time by which the backlog is gone, if there was one and it drained. */
  drained_seconds: number | null;
  /** The acknowledged messages that will never be processed. */
  lost: number;
};

/** The resource with the highest utilization at any time in a run. */
type Bottleneck = {
  /** The ID of the box that has the resource. */
  id: string;
  /** The machines that have the resource. */
  tier: MachineTier;
  /** `CPU`, `disk`, `network`, `space`, `concurrency`, a product's `quota`, `key` for the throughput of one key or partition, or `order` for that of one key's messages. */
  resource: string;
  /** Demand over capacity. */
  utilization: number;
  /** A description for the user. */
  sentence: string;
};

/** One line of the bill. */
type CostItem = {
  /** What is paid for. */
  name: string;
  /** The ID of the box, or `None` for the traffic of all boxes. */
  id: string | null;
  /** The price per month. */
  usd: number;
};

/** Prices per month, in US dollars. They don't include staff, backups or discounts. */
type MonthlyCost = {
  /** The parts of the design that cost something. */
  items: Array<CostItem>;
  /** The sum of the items. */
  total_usd: number;
  /** The price with on-demand DynamoDB in place of each key-value store. It includes the other boxes and their traffic. */
  dynamodb_on_demand_usd: number;
  /** The same, with capacity that is provisioned for the peak. */
  dynamodb_provisioned_usd: number;
  /** The region and date of the prices. */
  prices: string;
};

/** What a load run measured. */
type LoadResult = {
  /** The averages and percentiles of the whole run. */
  overall: LoadMetrics;
  /** The same figures for the last sixth of the run, which shows the state that the system settles in after its events. */
  settled: LoadMetrics;
  /** The same figures for consecutive windows of equal length. */
  timeline: Array<LoadMetrics>;
  /** The figures of each operation that some client can send. */
  operations: Array<OperationLoad>;
  /** The faults and spikes. */
  events: Array<TimelineEvent>;
  /** The load on each box in each region, followed by that box's zones. Clients have no entry. */
  boxes: Array<BoxLoad>;
  /** The messages that wait for each consumer. */
  backlogs: Array<BacklogLoad>;
  /** The resource that runs out first. */
  bottleneck: Bottleneck;
  /** The time from the first event until the errors stop. It is 0 without errors, and `None` if they never stop. */
  recovery_seconds: number | null;
  /** If a region with asynchronous replication failed, the acknowledged writes that no other region had received. */
  unreplicated_writes: number | null;
  /** The average number of messages to and from replicas, before any event. */
  messages_per_request: number;
  /** The monthly cost. */
  cost: MonthlyCost;
  /** Further findings, and what the figures leave out. */
  notes: Array<string>;
};

type ChallengeDebrief = {
  /** The cost of the learner's design. */
  cost_usd: number | null;
  /** The cost of the cheapest known solution. */
  best_usd: number | null;
  /** The sentence to say in an interview. */
  say: string;
  /** A remark if that sentence describes another design than the learner's. */
  note: string | null;
  /** Why each known solution works. */
  solutions: Array<string>;
  /** Why each tempting mistake doesn't. */
  mistakes: Array<string>;
};

type DecidedChallenge = {
  is_passed: boolean;
  /** The reasons why the design can't run. If there are any, the other fields are empty. */
  problems: Array<string>;
  /** The results, in the order of the challenge's goals. */
  goals: Array<GoalResult>;
  load: LoadResult | null;
  /** What the learner gets to see after a pass. */
  debrief: ChallengeDebrief | null;
  /** Whether the search has yet to run, if the request `defers_search`. */
  provisional?: boolean;
  /** How a store differs from the one that its challenge opened with. */
  changes: Array<string>;
  status: ChallengeStatus;
};

type ChallengeCheck = ({
  provisional: boolean;
  goals: Array<GoalResult>;
  load: LoadResult | null;
} & { changes?: undefined; debrief?: undefined; is_passed?: undefined; problems?: undefined; status?: undefined }) | DecidedChallenge;

/** The state of one attempt at a puzzle. */
type PuzzleRequest = {
  id: string;
  /** The moves so far, such as "cut A". */
  moves?: Array<string>;
  /** Whether to play one more move of a solution. */
  wants_hint?: boolean;
  /** The number of earlier hints. */
  hints?: number;
  /** The nodes that answer a pointing question. */
  picked?: Array<string> | null;
};

type PuzzleStatus = "open" | "won" | "missed";

/** A move, and what came of it. */
type PlayedMove = {
  /** The move in a few words. */
  label: string;
  /** What the client got, if it sent a request. */
  reply: string | null;
  /** What happened and why, or why the move is impossible. */
  caption: string;
  /** An impossible move changes nothing. */
  is_impossible: boolean;
  /** The key of the latest request. */
  key: string;
  /** The move's lines in the script, starting at 1. */
  first_line: number;
  last_line: number;
  /** The key after the move. */
  scene: SceneFrame;
};

/** A script, and the moves that its lines play. */
type ExperimentRun = {
  script: string;
  /** The first key before any move. */
  opening: SceneFrame;
  moves: Array<PlayedMove>;
};

/** A run on a puzzle's store. */
type PuzzleRun = {
  /** The names of the nodes, starting with n1. */
  node_names: Array<string>;
  /** There is none if it would give away a challenge's answer. */
  lens: SceneLens | null;
  run: ExperimentRun;
};

/** What a move does. */
type MoveKind = "put" | "get" | "delete" | "edit" | "cut" | "link" | "zone" | "heal" | "crash" | "restart" | "wipe" | "skew" | "wait" | "day" | "join" | "load";

/** A kind of move that the puzzle allows. */
type MoveOffer = {
  kind: MoveKind;
  label: string;
  about: string;
  has_node: boolean;
  /** The moves of this kind that are possible now. */
  possible: Array<string>;
};

/** The winning moves on a store that has the fix. */
type PuzzleFix = {
  played: PuzzleRun;
  /** The index of the first move that goes differently. */
  changed: number | null;
  /** What the fix changes. */
  sentence: string;
  stops_the_moves: boolean;
};

/** Everything that the page or the terminal shows of a puzzle. */
type PuzzleView = {
  id: string;
  title: string;
  ask: string;
  /** How the store is configured. */
  setup: string;
  status: PuzzleStatus;
  /** The moves that were played, to send with the next request. */
  moves: Array<string>;
  moves_max: number;
  hints: number;
  played: PuzzleRun;
  offers: Array<MoveOffer>;
  /** The nodes that a pointing question offers. A puzzle with moves has none. */
  choices: Array<string>;
  /** Why the last move was impossible, what a hint did, or the grade of a pointing question. */
  message: string;
  fix: PuzzleFix | null;
  /** The sentence for the interview, once the puzzle is over. */
  say: string | null;
};

type SolvedPuzzleRequest = {
  unit: string;
};

type SolvedPuzzle = {
  puzzle: PuzzleView | null;
};

type DrillOpenRequest = {
  brief?: string | null;
  lesson?: number | null;
};

/** Everything that determines a drill. */
type DrillId = {
  brief: string;
  /** The last lesson that the drill covers. */
  lesson: number;
  /** The number of earlier drills, which seeds the order of the needs and of the options. */
  round: number;
};

type OpenedDrill = {
  id: DrillId;
  title: string;
  story: string;
  /** What the product needs, in its own terms, and not in the order of the lessons. */
  needs: Array<string>;
  /** The IDs of each need's goals. */
  need_goals: Array<Array<string>>;
  /** The ID of the store's box. */
  store: string;
  /** The empty store's design. */
  text: string;
  lesson_count: number;
};

type DrillEditRequest = {
  text: string;
  words: string;
  lesson: number;
};

type AnswerEdit = {
  /** The design after the answer. */
  text: string;
  is_changed: boolean;
  /** What changed, or why nothing did. */
  message: string;
  /** The parts that the learner may have meant. */
  suggestions: Array<PartSuggestion>;
  /** The numbers that the learner has to pick next. */
  rows: Array<ChoiceRow>;
};

type DrillQuestionsRequest = {
  id: DrillId;
  text: string;
};

type TraceStep = {
  id: string;
  text: string;
};

type RequestTrace = {
  prompt: string;
  /** The steps and one decoy, shuffled. */
  options: Array<TraceStep>;
};

type PartQuestion = {
  name: string;
  prompt: string;
  /** Failures, each with the name of its part as the ID. */
  options: Array<TraceStep>;
};

type DrillQuestions = {
  /** A write and a read. */
  traces: [RequestTrace, RequestTrace];
  parts: Array<PartQuestion>;
};

type DrillCheckRequest = {
  id: DrillId;
  /** The drawn design. */
  text: string;
  /** The IDs of the chosen steps of the write and of the read. */
  traces: [Array<string>, Array<string>];
  /** The name of each part that was asked about, and the ID of the chosen option, which is empty after a skip. */
  failures: Array<[string, string]>;
  elapsed_ms: number;
  /** Whether the store passes by its stories alone, until the page's search refutes it. */
  defers_search?: boolean;
};

/** What a learner should remember about a part. */
type PartNote = {
  name: string;
  title: string;
  /** What happens without it. */
  failure: string;
  purpose: string;
  price: string;
  /** The lesson step that teaches it. */
  href: string;
};

type GradedTrace = {
  title: string;
  is_right: boolean;
  explanation: string;
  steps: Array<TraceStep>;
};

type GradedExplanation = {
  part: PartNote;
  is_right: boolean;
  /** Says which part a wrongly chosen failure belongs to. */
  correction: string;
};

type DrillResult = {
  /** Whether the store meets every goal. Only the runs decide this. */
  is_passed: boolean;
  /** Whether only the stories have run, so that the search can still refute a goal that is met. */
  is_provisional: boolean;
  headline: string;
  scores: string;
  goals: Array<GoalResult>;
  /** The model's design, and the main choice behind it. */
  model: string;
  decision: string;
  /** The model's parts that the learner drew, and those that their store needed but lacked. */
  recalled: Array<PartNote>;
  forgotten: Array<PartNote>;
  /** The learner's parts that the model doesn't have. */
  extra: Array<PartNote>;
  traces: Array<GradedTrace>;
  explanations: Array<GradedExplanation>;
};

/** How well the learner knows a part. A drill asks in this order. */
type PartStanding = "missed" | "untested" | "due" | "known";

type SheetPart = {
  name: string;
  title: string;
  /** What happens without it. */
  failure: string;
  purpose: string;
  price: string;
  /** The lesson step that teaches it. */
  href: string;
  recall: PartStanding;
  explain: PartStanding;
};

type StoreSheet = {
  title: string;
  /** The design, and the ID of its store. */
  text: string;
  store: string;
  parts: Array<SheetPart>;
  /** The steps of each request. */
  write: Array<string>;
  read: Array<string>;
};

/** The learner's stores, with their memory of each part. */
type StoreSheets = {
  sheets: Array<StoreSheet>;
};

type SearchEvent = {
  event: "finished";
  unmet?: GoalResult | null;
} | {
  event: "dismissed";
};

type SearchUpdate = SearchEvent & {
  item: string;
  at_ms: number;
};

type SearchesRequest = {
  update?: SearchUpdate | null;
};

/** A provisional pass whose search is unfinished, or has a refutation that the learner hasn't seen. */
type OpenSearch = {
  /** The item and the time of the attempt, which identify it. */
  item: string;
  at_ms: number;
  /** The ID of the challenge. A drill has none. */
  challenge: string | null;
  title: string;
  /** The design, and the IDs of the goals to search. */
  text: string;
  goals: Array<string>;
  /** The goal that the search has refuted, and the sentences that tell the learner. */
  unmet: GoalResult | null;
  message: string | null;
  /** The page and the command that lead back. */
  href: string;
};

/** The provisional passes that await their search, or that it has refuted. */
type OpenSearches = {
  searches: Array<OpenSearch>;
};

type GoalRequest = {
  text: string;
  goal: string;
};

type SketchBox = {
  id: string;
  kind: string;
  settings: Record<string, string>;
  at: [number, number] | null;
};

type SketchArrow = {
  from: string;
  to: string;
  settings: Record<string, string>;
};

/** A table, an attribute or an operation. */
type SketchEntry = {
  name: string;
  settings: Record<string, string>;
};

type SketchNote = {
  text: string;
  at: [number, number] | null;
};

/** The parts of a graph file that the page edits. */
type GraphSketch = {
  boxes: Array<SketchBox>;
  arrows: Array<SketchArrow>;
  tables?: Array<SketchEntry>;
  /** A sketch without its attributes or operations leaves those of the file as they are. */
  attributes?: Array<SketchEntry> | null;
  operations?: Array<SketchEntry> | null;
  notes: Array<SketchNote>;
  claims: Array<string>;
  events: Array<string>;
  workload: Record<string, string>;
  regions: Record<string, string>;
};

type EditRequest = {
  /** The design file, which is empty for a new board. */
  text?: string;
  /** The interview's scenario, if the board is in an interview. */
  scenario?: string | null;
  sketch?: GraphSketch | null;
  /** The changes of a cure. */
  fix?: Array<SettingEdit>;
};

/** Something that the candidate has to draw or change before the design can run. */
type BoardProblem = {
  message: string;
  /** The ID of the box concerned. */
  box?: string;
  /** The 1-based line of the file, if the problem is in the text. */
  line?: number;
};

type AttributeChoice = {
  name: string;
  about: string;
};

type DataChoices = {
  /** Whether a scenario supplies the attributes and operations. */
  is_given: boolean;
  /** The names of the data. */
  names: Array<string>;
  attributes: Array<AttributeChoice>;
  /** A sentence for each operation. */
  patterns: Array<string>;
};

type BoxReading = {
  id: string;
  text: string;
  /** The names of its parts, if it is an open store. */
  parts?: Array<string>;
};

type OperationStep = {
  text: string;
  /** The IDs of the boxes at the two ends of each arrow that the step follows. */
  arrows: Array<[string, string]>;
};

/** The path of one operation. */
type BoardOperation = {
  title: string;
  name: string;
  /** Its fraction of all requests, and that fraction as the title prints it. */
  fraction: number;
  percent: string;
  steps: Array<OperationStep>;
};

type TableProblemKind = "hot" | "split" | "large" | "scan" | "filter";

type TableProblem = {
  kind: TableProblemKind;
  text: string;
  /** The usual fix, which a challenge or an interview withholds. */
  advice: string;
};

/** A heat map of a table's writes or reads. */
type PartitionHeat = {
  title: string;
  /** The load on each of the busiest partitions, in order. One above 1 is hot. */
  cells: Array<number>;
  /** What the busiest one gets, and what that is compared with. */
  caption: string;
};

type ColumnRole = "partition" | "sort" | "other";

/** One column of the sample rows. */
type SampleColumn = {
  name: string;
  role: ColumnRole;
  values: Array<string>;
};

/** What the report and the board show about one table. */
type TableReview = {
  name: string;
  /** The ID of its store. */
  store: string;
  /** Its data, store and keys. */
  keys: string;
  /** Its size, and that of its largest partition. */
  size: string;
  largest_partition_bytes: number;
  /** A sentence for each operation that uses it. */
  accesses: Array<string>;
  problems: Array<TableProblem>;
  /** The load of its writes, and of its reads. */
  heat: Array<PartitionHeat>;
  /** A few made-up rows, by column. */
  columns: Array<SampleColumn>;
};

type BoardReading = {
  workload: string;
  boxes: Array<BoxReading>;
  operations: Array<BoardOperation>;
  notes: Array<string>;
  tables?: Array<TableReview>;
};

/** A claim that the candidate has made or can make. */
type BoardClaim = {
  /** An identifier that stays the same when the parameter changes. */
  key: string;
  sentence: string;
  /** The duration or number in the sentence, if the candidate can change it. */
  parameter: string | null;
  about: string;
  required: boolean;
  chosen: boolean;
  /** Why the simulator can't confirm the claim for this design, if it can't. */
  untested: string | null;
};

/** A kind of box. */
type BoardKind = {
  preset: string;
  names: Array<string>;
  behavior: BoardBehavior;
  about: string;
  settings: Record<string, string>;
  is_opaque: boolean;
  /** Whether the box is a node, a replica or another piece of a store. */
  is_part: boolean;
};

/** One control of a form. */
type FormField = {
  name: string;
  label: string;
  about: string;
  default: string;
  /** Empty if the value is typed. */
  choices: Array<string>;
  is_main: boolean;
  /** Whether an open store shows this setting with one of its parts, or lets its list of parts decide it. */
  belongs_to_part: boolean;
  /** The architectures of the stores that have this control. Empty means all. */
  architectures: Array<string>;
};

/** Everything that the page shows of a design file. */
type BoardView = {
  text: string;
  /** The file to run, which doesn't change with positions or notes. */
  run_text: string;
  title: string | null;
  ready: boolean;
  problems: Array<BoardProblem>;
  /** Empty if the file can't be read. */
  sketch: GraphSketch | null;
  data: DataChoices | null;
  /** The box of the run that each drawn box is, or is part of. */
  runs_as: Record<string, string>;
  /** The numbers of each drawn node in its store, such as `2` or `4..6`. */
  node_numbers: Record<string, string> | null;
  reading: BoardReading | null;
  rate: number | null;
  seconds: number | null;
  claims: Array<BoardClaim>;
  kinds: Record<string, BoardKind>;
  forms: Record<string, Array<FormField>>;
  /** The store settings that the scenario dictates. */
  given: Record<string, string>;
};

/** A design file, a drawing or the name of a box. */
type TextMessage = {
  text: string;
};

type LoadReply = {
  /** The run in sentences. */
  summary: Array<string>;
  /** What the run leaves out. */
  notes: Array<string>;
  load: LoadResult;
};

type ClaimRequest = {
  text: string;
  /** One of the file's claims, as it is written there. */
  claim?: string;
  /** Whether to leave out the random runs, and to look for no fix. */
  provisional?: boolean | null;
};

type DesignHarm = "loss" | "overload" | "outage" | "race" | "duplicate" | "overwrite" | "divergence" | "limit" | "growth" | "stale" | "rewind" | "hot" | "expiry" | "lingering" | "siblings" | "slow" | "other";

type WaivedFault = {
  id: string;
  description: string;
};

/** What a reader needs first about one claim. */
type ResultBrief = {
  claim: string;
  status: ClaimVerdict;
  harm: DesignHarm;
  /** What went wrong, as a clause such as "the disks of db are 95% full". Only a failure has one. */
  problem: string | null;
  /** The run that failed, why the claim isn't tested, or what limits a pass apart from its waivers. */
  text: string;
  /** The sentences that name the causes of a failure. */
  cause: string | null;
  waivers: Array<WaivedFault>;
  /** The instruction with which the claim held. Claims that share a fix have the same one. */
  fix: string | null;
};

/** Everything that is known about one claim. Every screen prints from it. The progress log stores a refuted requirement in this form, and reads back only the verdict, its words and its story. A new field that is read back needs a default. */
type CheckResult = {
  claim: string;
  status: ClaimVerdict;
  runs: number;
  /** What was tried, why the claim isn't tested, or the anomaly and its cause. */
  summary: string;
  faults: Array<FaultTally>;
  /** The counterexample, or a passing run of a script or of the load model. */
  example: ExampleRun | null;
  /** The steps of a counterexample, on the design's own boxes. A load run and a scenario's own script have none. */
  steps?: Array<CounterexampleStep>;
  /** The run inside one store that a scene plays, if the caller has asked for one. */
  story?: StoreStory;
  /** The edits with which the claim held, once a search has found them. */
  fix: VerifiedCure | null;
};

type ClaimReply = {
  why: string;
  brief: ResultBrief;
  finding: CheckResult;
};

type OverviewRequest = {
  /** One entry for each claim. A claim that is still being checked has none, and counts only toward the total. */
  briefs: Array<ResultBrief | null>;
};

type OverviewReply = {
  /** The count and the worst failure, if any claim fails. The board shows a fix only on request. */
  headline: string | null;
  /** The claims' positions, in the order in which to show them. */
  order: Array<number>;
};

/** The kind that a box was given, and why. */
type BoxGuess = {
  id: string;
  label: string;
  /** The name of a preset. */
  kind: string;
  /** A clause that can follow "because". */
  reason: string;
  confident: boolean;
};

type ImportProblem = {
  message: string;
  box: string | null;
};

/** One of the diagrams in a file. */
type DiagramChoice = {
  title: string;
  /** The names of its connected boxes. */
  boxes: Array<string>;
};

/** An import, as its JSON has it. */
type ImportedDrawing = {
  format: string;
  /** The design file. */
  text: string;
  guesses: Array<BoxGuess>;
  remarks: Array<string>;
  problem: ImportProblem | null;
  diagrams: Array<DiagramChoice>;
  /** The position of the imported diagram. */
  diagram: number;
  /** This is always empty. It remains for programs that read it. */
  figures: Array<string>;
};

type ImportReply = {
  /** Empty unless the text is a Mermaid or Excalidraw drawing. */
  import: ImportedDrawing | null;
};

type KindGuess = {
  kind: string | null;
};

type ExampleDesign = {
  id: string;
  text: string;
  sketch: GraphSketch;
  title: string;
  description: string;
};

type ExampleDesigns = {
  designs: Array<ExampleDesign>;
};

type ReviewRequest = {
  /** A drawing or a design file. */
  text: string;
  answers?: Record<string, string>;
  /** Whether the drawing goes onto an interview's board, where it gets no review. */
  is_for_interview?: boolean;
};

/** One possible answer. */
type AnswerChoice = {
  /** The text to answer with. */
  value: string;
  /** What it means. */
  label: string;
};

/** One value that a question asks for. */
type AnswerField = {
  /** The answer's name, such as `problem`, `values`, `rate`, `path.get`, `part.write-ahead-log` or `db.write`. */
  name: string;
  /** What the value means. */
  label: string;
  /** The given answer, or else the suggested one, or else empty. A path and `values` are lists of box IDs with commas. */
  value: string;
  /** That answer in words. */
  text: string;
  /** Whether an answer or a design file gave the value. A drawing only suggests one. */
  is_stated: boolean;
  /** Whether the review checks nothing until this value is stated. */
  is_required: boolean;
  /** The drawing's labels that state the value. If they disagree, nothing is suggested. */
  quotes: Array<string>;
  /** The possible answers. For traffic these are only offers, and for a path they are the boxes. */
  choices: Array<AnswerChoice>;
};

/** One question about a drawing. */
type DrawingQuestion = {
  /** `diagram`, `problem`, `kinds`, `values`, `replication`, `copies`, `quorums`, `paths`, `waits`, `traffic`, `parts` or `details`. */
  id: string;
  /** The question. */
  text: string;
  /** The values that answer it. */
  fields: Array<AnswerField>;
};

type QuestionsReply = {
  /** The questions, in order. An answer can change the questions after it. */
  questions: Array<DrawingQuestion>;
  /** The design file, with the given and the suggested answers applied. */
  design: string;
  /** Why that design can't run yet, if it can't. */
  obstacle: string | null;
  import: ImportedDrawing | null;
};

/** A way in which a design fails. */
type ReviewFinding = {
  /** What goes wrong. If that rests on an assumption, the text says so. */
  text: string;
  /** The assumption, as a clause that follows "if". */
  assumption: string | null;
  /** The requirement that fails. */
  claim: string;
  /** Why it fails. */
  why: string;
  /** The replay's steps. A load run has none. */
  steps: Array<CounterexampleStep>;
  /** The scenario script that replays what the store did. */
  script: string | null;
  /** The design file whose load run shows the failure, if a load run found it. */
  load_design: string | null;
  /** What to change, and how far that was verified. */
  fix: string;
  /** The design file with that change, if Kvorum can make it. */
  fixed_design: string | null;
  /** What an interviewer would ask. */
  question: string;
};

/** The verdict on one requirement of a review. */
type ReviewCheck = {
  /** The requirement. */
  claim: string;
  /** Whether it holds, fails or is unknown, with the review's stated and assumed values. */
  verdict: ClaimVerdict;
  /** The assumption that decides the verdict, as a clause that follows "if". */
  assumption: string | null;
  /** The extent of the search, the cause of the failure, or the reason why the verdict is unknown. */
  summary: string;
};

/** A value that a review uses. */
type ReviewValue = {
  /** The ID of the box that has the value, if a box does. */
  box_id: string | null;
  /** What the value is about, such as the traffic or a box's name. */
  subject: string;
  /** The value, in words. */
  text: string;
  /** Whether an answer or a design file gave the value. Otherwise, it is assumed. */
  is_stated: boolean;
};

/** The review of a design. */
type DesignReview = {
  /** The outcome, in a sentence. */
  headline: string;
  /** At most three findings, with the worst first. */
  findings: Array<ReviewFinding>;
  /** What the runs leave out, and the questions that this design raises. */
  warnings: Array<string>;
  /** The verdict on each requirement. */
  checks: Array<ReviewCheck>;
  /** Sentences about the first limit and the bill, or about what has to be confirmed first. */
  capacity: Array<string>;
  /** The paths and values that the results rest on. */
  values: Array<ReviewValue>;
  /** The design file that was reviewed, with the answers applied. */
  design: string;
  /** The whole review, as text. */
  description: string;
  /** The questions that an interviewer asks about any design for this problem. */
  standard_questions: Array<string>;
  /** Whether the required answers, the kinds, the rate and the data are confirmed. A design file confirms them. */
  is_confirmed: boolean;
};

/** A call about one store of a design. */
type StoreRequest = {
  /** The design file. */
  text: string;
  /** The ID of the store, or of one of its drawn nodes. */
  store: string;
  /** What the user has typed, or the name of a part or a setting. */
  name?: string;
  /** The setting's new value. */
  value?: string;
};

/** One entry of the table of parts. */
type PartCard = {
  name: string;
  title: string;
  group: string;
  place: string;
  /** The label of the part's own messages in the picture, if it sends any. */
  message: string | null;
  purpose: string;
  price: string;
  settings: Array<string>;
  lesson: string;
  exercise: string;
  source: string;
  is_built_in: boolean;
  is_present: boolean;
  /** Why the part has nothing to do in this store. */
  idle: string | null;
};

/** An entry of a store's list that doesn't run as it is written. */
type UnrunCard = {
  entry: string;
  note: string;
};

/** One of the requirements that every store can attempt. */
type RequirementCard = {
  id: string;
  title: string;
  goal: string;
  /** Whether a sound store may give it up. */
  is_choice: boolean;
};

/** Everything about a store that needs no run. */
type StoreDescription = {
  /** Every part, including those that the store lacks. */
  parts: Array<PartCard>;
  /** The entries of its list that run as something else, or not at all. */
  unrun: Array<UnrunCard>;
  requirements: Array<RequirementCard>;
  architecture: string;
  settings: Record<string, string>;
  /** The number of nodes in the design. A run can have fewer. */
  nodes: number;
  /** The names of the drawn nodes, starting with n1. */
  node_names: Array<string | null>;
  is_partitioned: boolean;
  /** Starts a small cluster, writes `key`, and keeps that write's causal context in `$c`. */
  script: string;
  key: string;
  /** The first and the last words of a write in a script. */
  write_verb: string;
  write_suffix: string;
  scale_note: string;
};

/** The reply to a change of a store. */
type PartEdit = {
  /** What the page has to apply to the file, as it applies a fix. */
  edits: Array<SettingEdit>;
  /** What changed, or why nothing did. */
  message: string;
  /** The parts that the user may have meant. */
  suggestions: Array<PartSuggestion>;
  /** The numbers that the user has to pick next. */
  rows: Array<ChoiceRow>;
};

/** What the user has typed so far in a field for a part. */
type PartSearchRequest = {
  typed: string;
};

type FoundParts = {
  suggestions: Array<PartSuggestion>;
};

/** Asks whether a store meets one requirement. */
type RequirementRequest = {
  text: string;
  store: string;
  /** The requirement's ID. */
  name?: string;
  /** Whether to leave out the random runs. */
  provisional?: boolean | null;
};

/** The instruction and the edits with which a requirement held, if the search found any. */
type RequirementFix = {
  fix: string | null;
  edits: Array<SettingEdit>;
};

/** One request or fault. */
type StoreMove = {
  kind: MoveKind;
  /** The number of its node. A request without one goes through the first running node. */
  node?: number | null;
  /** The other end of a link. */
  other?: number | null;
  /** A request's key, if it isn't that of the previous request. */
  key?: string | null;
  value?: string | null;
};

/** The user's own requests and faults on one store. */
type ExperimentRequest = {
  text: string;
  store: string;
  moves: Array<StoreMove>;
  /** The design before an edit, to compare the same moves on it. */
  earlier_text?: string | null;
};

type ExperimentReply = {
  run: ExperimentRun;
  /** The index of the first move that the edit has changed. */
  changed: number | null;
  /** How the moves went differently, or an empty string if there is no earlier design. */
  difference: string;
};

type StoreFigure = {
  id: string;
  title: string;
  /** A lower value is better. There is none if the store has nothing to measure, or if the requests failed. */
  value: number | null;
  unit: string;
  /** The value with its unit. */
  text: string;
};

type StoreFigures = {
  figures: Array<StoreFigure>;
};

type LobbyRequest = {
  id?: string | null;
  lobby_only?: boolean;
};

type LobbyScenario = {
  id: string;
  title: string;
  designs_store: boolean;
};

type InterviewNamed = {
  id: string;
  title: string;
};

type LobbyLevel = {
  id: string;
  title: string;
  about: string;
};

type CurrentPhase = {
  id: string;
  title: string;
  /** What the whiteboard should show by the end of the phase. */
  board: string;
};

type PhaseState = "done" | "current" | "ahead";

type TimedPhase = {
  id: string;
  title: string;
  minutes: number;
  spent_ms: number;
  state: PhaseState;
};

type InterviewTopic = {
  id: string;
  topic: string;
};

/** A run to watch: a counterexample if it has steps, and otherwise the design's load run. */
type QuestionRun = {
  /** A file for the whiteboard or `kvorum design`. */
  design: string;
  claim: string;
  steps: Array<CounterexampleStep>;
  /** The steps as the open store plays them, if only one store takes part. */
  store_steps?: Array<CounterexampleStep> | null;
  /** The script that the open store plays, if the run is one of the store alone. */
  store_script?: string | null;
};

type InterviewerLine = {
  text: string;
  /** The language model that said it. */
  model?: string;
  /** The question about the board that it asks. */
  question?: string;
  /** The result of such a question: the answer's credit, and the run that shows it. */
  credit?: number | null;
  run?: QuestionRun | null;
};

/** An estimate and the result of checking it. */
type CheckedEstimate = {
  /** The id of the field. */
  id: string;
  /** What was estimated. */
  label: string;
  /** The candidate's number, in requests per second, bytes or nodes. */
  value: number | null;
  /** The candidate's number with its unit. */
  given: string | null;
  /** The computed number with its unit. */
  expected: string;
  /** Whether the candidate's number is close enough. */
  right: boolean;
  /** How the computed number was obtained. */
  working: string;
};

/** A prediction, compared with the simulator's answer. */
type CheckedPrediction = {
  /** The id that the answer is given under. */
  id: string;
  /** The question. */
  question: string;
  /** The possible answers. */
  options: Array<string>;
  /** The index of the option that the simulator showed. */
  actual: number;
  /** An explanation of what happened. */
  why: string;
  /** A script that shows it. */
  script: string;
  /** The index of the option that the candidate chose, unless they skipped the question. */
  given: number | null;
  /** Whether the candidate chose the simulator's answer. */
  right: boolean;
};

type InterviewClaim = {
  claim: string;
  status: ClaimVerdict;
  required: boolean;
  /** Whether the result comes from the load model, in which case `script` is a design file. */
  load: boolean;
  /** What limits a pass, such as a fault that the scenario waives. */
  limits?: string;
  why: string;
  script: string;
  steps?: Array<CounterexampleStep>;
  /** The same run as the open store plays it, if only one store takes part. */
  store_steps: Array<CounterexampleStep> | null;
  step: number | null;
  runs: number | null;
  fault: string | null;
  cure_edits: Array<SettingEdit> | null;
  hit: FaultFootprint | null;
};

type OverviewRow = {
  /** The result's position in the overview's input. */
  index: number;
  claim: string;
  status: ClaimVerdict;
  harm: DesignHarm;
  /** What went wrong, as a clause such as "the disks of db are 95% full". Only a failure has one. */
  problem: string | null;
  /** The run that failed, why the claim isn't tested, or what limits a pass apart from its waivers. */
  text: string;
  /** The sentences that name the causes of a failure. */
  cause: string | null;
  waivers: Array<WaivedFault>;
  /** The instruction with which the claim held. Claims that share a fix have the same one. */
  fix: string | null;
};

/** The failures that one fix removes, with the worst first. A failure without a fix is alone in its group. */
type FailureGroup = {
  fix: string | null;
  rows: Array<OverviewRow>;
};

type ResultOverview = {
  /** The count, the worst failure and the first fix, as in "1 of 18 fails: the disks of db are 95% full. Use 57 nodes.". */
  headline: string;
  /** Only the count, as in "1 of 18 fails.". */
  verdict: string;
  /** The worst verdict of any row. An overview without rows has tested nothing. */
  status: ClaimVerdict;
  failures: Array<FailureGroup>;
  untested: Array<OverviewRow>;
  passes: Array<OverviewRow>;
  /** Each waiver that limits a pass, once. */
  waivers: Array<WaivedFault>;
};

/** A claim result or cost metric that changed when the design was revised. */
type RunChange = {
  /** The name of the claim or cost metric being compared. */
  what: string;
  /** The value before the revision. */
  before: string;
  /** The value after the revision. */
  after: string;
};

/** One cost of a design. */
type CostRow = {
  /** The name of the metric. */
  what: string;
  /** The value with its unit. */
  value: string;
};

type InterviewRun = {
  who: "run";
  claims: Array<InterviewClaim>;
  /** The headline, and the order and the groups in which to show the claims. */
  overview: ResultOverview;
  /** Whether the candidate has yet to ask for the fixes. */
  hides_fixes: boolean;
  changes: Array<RunChange>;
  unclaimed: Array<string>;
  costs: Array<CostRow>;
  design: string | null;
  /** The requests per second that were required, if the run is recorded. */
  peak_rate?: number;
};

type InterviewLine = {
  who: "phase";
  text: string;
} | {
  who: "you";
  text: string;
} | InterviewerLine & {
  who: "interviewer";
} | {
  who: "estimates";
  text: string;
  estimates: Array<CheckedEstimate>;
} | {
  who: "predictions";
  text: string;
  predictions: Array<CheckedPrediction>;
} | InterviewRun;

type TranscriptLine = InterviewLine & {
  /** The index of its entry in the journal. */
  entry: number;
  /** The points of a strong answer, in practice mode or after the interview. */
  strong?: Array<string>;
  /** That whole answer, if its points only describe it. */
  strong_text?: string;
  /** The positions of the points that the candidate ticked. */
  ticked?: Array<number>;
};

type OfferedOption = {
  text: string;
  boxes: Array<string>;
};

type InterviewBoardQuestion = {
  question: string;
  given: Array<string>;
  options: Array<OfferedOption>;
  wants_rate: boolean;
};

/** The open "Show me" puzzle, with the moves so far. */
type InterviewPuzzle = {
  id: string;
  moves: Array<string>;
};

/** A quantity for the candidate to estimate. */
type EstimateQuestion = {
  /** The quantity's id, such as `peak_reads`. */
  id: string;
  /** The name to display. */
  label: string;
  /** The unit: `/s`, `B` or `nodes`. */
  unit: string;
  /** How to type the answer, and what to assume. */
  hint: string;
};

type InterviewEstimateForm = {
  given: Array<string>;
  fields: Array<EstimateQuestion>;
};

type AskingStep = {
  say: string;
  topics: Array<InterviewTopic>;
  board?: InterviewBoardQuestion;
  puzzle?: InterviewPuzzle;
  /** Whether the candidate chooses between moving on and asking more about the requirements. */
  closing?: boolean;
  /** Whether the interviewer reads back the request paths. */
  confirm?: boolean;
  estimate?: InterviewEstimateForm;
};

type DrawingStep = {
  say: string;
  text: string;
  required: Array<string>;
  titles: Array<string>;
};

/** A question about the design's behavior, without its answer. */
type OpenPrediction = {
  /** The id that the answer is given under. */
  id: string;
  /** The question. */
  question: string;
  /** The possible answers. */
  options: Array<string>;
};

/** A phase of the interview. Lesson 10 explains the purpose of each. */
type InterviewPhase = "requirements" | "estimation" | "api" | "high-level" | "deep-dive" | "failures" | "wrap-up";

/** A question, with the candidate's answer and a strong one. */
type ReviewedAnswer = {
  /** The interviewer's question. */
  ask: string;
  /** The candidate's messages while the question was open, one per line. */
  text: string;
  /** A strong answer, unless a language model or an earlier release asked the question. */
  strong: string | null;
};

/** A key point of a model answer. */
type ReviewPoint = {
  /** The id that the tick is recorded under. */
  id: string;
  /** The point, as the candidate would confirm it. */
  text: string;
};

/** Where a score came from. */
type ScoreSource = "checked" | "self" | "model" | "keywords";

/** A finding that a score rests on. */
type ScoreEvidence = {
  /** The finding, as a sentence. */
  text: string;
  /** Whether it is in the candidate's favor. */
  good: boolean;
};

/** The score for one rubric dimension. */
type DimensionScore = {
  /** The id of the rubric dimension. */
  dimension: string;
  /** The dimension's display name. */
  name: string;
  /** The score from 1 to 4, or `None` if the dimension is unscored. */
  score: number | null;
  /** Where the score came from. */
  source: ScoreSource | null;
  /** The source in words, such as `self-assessed`. */
  source_label: string;
  /** The reason for the score. */
  summary: string;
  /** The key points of a self-assessment, and otherwise what Kvorum checked in this dimension. */
  evidence: Array<ScoreEvidence>;
  /** The candidate's words that a language model cited. */
  quote: string | null;
};

type InterviewReview = {
  /** The id of the rubric dimension. */
  dimension: string;
  /** The dimension's display name. */
  name: string;
  /** The phase that the answers come from. */
  phase: InterviewPhase;
  /** What the candidate said in that phase, by question. */
  answers: Array<ReviewedAnswer>;
  /** The model answer for the whole phase. */
  model_answer: string;
  /** The key points to tick. */
  points: Array<ReviewPoint>;
  /** The ids of the ticked points, or `None` until the candidate has used the checklist. */
  covered: Array<string> | null;
  /** Whether the ticks decide the score. */
  counts: boolean;
  /** An explanation of what the ticks do. */
  note: string;
  /** The score so far, if there is one. */
  score: DimensionScore | null;
  /** Whether the phase had no answer, so that nothing can be ticked. */
  unanswered: boolean;
};

/** Everything that the candidate sees in order to assess one rubric dimension. */
type PhaseReview = {
  /** The id of the rubric dimension. */
  dimension: string;
  /** The dimension's display name. */
  name: string;
  /** The phase that the answers come from. */
  phase: InterviewPhase;
  /** What the candidate said in that phase, by question. */
  answers: Array<ReviewedAnswer>;
  /** The model answer for the whole phase. */
  model_answer: string;
  /** The key points to tick. */
  points: Array<ReviewPoint>;
  /** The ids of the ticked points, or `None` until the candidate has used the checklist. */
  covered: Array<string> | null;
  /** Whether the ticks decide the score. */
  counts: boolean;
  /** An explanation of what the ticks do. */
  note: string;
  /** The score so far, if there is one. */
  score: DimensionScore | null;
};

/** A key point that the candidate didn't cover. */
type MissedPoint = {
  /** The id of the rubric dimension. */
  dimension: string;
  /** The key point. */
  text: string;
};

/** A phase that took longer than planned. */
type PhaseOverrun = {
  /** The title of the phase. */
  phase: string;
  /** The extra time, in milliseconds. */
  over_ms: number;
};

/** A lesson section and an exercise that would improve one dimension. */
type StudyPointer = {
  /** The id of the rubric dimension. */
  dimension: string;
  /** The dimension's display name. */
  name: string;
  /** The number of the lesson. */
  lesson: number;
  /** The section's URL, relative to the book's root. */
  read: string;
  /** The section's heading. */
  section: string;
  /** The number of the exercise, such as `2.1`. */
  exercise: string;
  /** The exercise's URL, relative to the book's root. */
  exercise_url: string;
};

/** One statement. */
type ReportItem = {
  /** The statement. */
  text: string;
  /** Its particulars. */
  details: Array<string>;
};

/** A titled list of statements. */
type ReportSection = {
  /** The heading. */
  title: string;
  /** A paragraph that precedes the items, or nothing. */
  summary: string;
  /** The statements. */
  items: Array<ReportItem>;
};

/** A unit of the path. */
type FixUnit = {
  /** Its ID. */
  id: string;
  /** Its position on the path. */
  number: number;
  /** Its title. */
  title: string;
  /** Its URL, relative to the book's root. */
  href: string;
};

/** Something to work on after an interview. */
type NextFix = {
  /** What to learn. */
  title: string;
  /** What happened in the interview. */
  evidence: string;
  /** The mistakes that share the cause which `evidence` names. */
  mistakes: Array<string>;
  /** The index of the transcript's entry for that moment. */
  entry: number;
  /** The interview's clock at that moment, such as `12:05`. It is empty if the journal has no such moment. */
  time: string;
  /** The number of the lesson to read. */
  lesson: number;
  /** The step's URL, relative to the book's root. */
  read: string;
  /** The step's heading. */
  section: string;
  /** The unit of the path that teaches it. A stored report has none. */
  unit: FixUnit | null;
  /** The ID of the challenge to solve, or nothing. */
  challenge: string;
  /** The challenge's title. */
  challenge_title: string;
};

/** Someone who read the answers. A report lists readers in this order. */
type InterviewReader = "assistant" | "friend" | "candidate";

/** A score as a sheet shows it. */
type SheetScore = {
  /** The id of the rubric dimension. */
  dimension: string;
  /** The dimension's display name. */
  name: string;
  /** The score from 1 to 4, or `None` if the dimension is unscored. */
  score: number | null;
  /** Where the score came from. */
  source: ScoreSource | null;
  /** The source in words, such as `self-assessed`. */
  source_label: string;
  /** The reason for the score. */
  summary: string;
  /** The key points of a self-assessment, and otherwise what Kvorum checked in this dimension. */
  evidence: Array<ScoreEvidence>;
  /** The candidate's words that a language model cited. */
  quote: string | null;
  /** The number to show, which can have a fraction. */
  points: number | null;
};

/** One reader's scores. */
type ScoreSheet = {
  /** Who gave the scores. A stored report names the source of each score instead. */
  reader: InterviewReader | null;
  /** The heading, which names the reader. */
  title: string;
  /** The verdict that follows from the scores, if they cover the whole rubric. */
  verdict: string | null;
  /** The verdict and the average, as a phrase. */
  headline: string | null;
  /** The required checks that the design didn't pass, as sentences. */
  unmet: Array<string>;
  /** What the verdict rests on, or why there is none. */
  note: string;
  /** The scores, in rubric order. */
  scores: Array<SheetScore>;
  /** What the reader suggests practicing. */
  advice: Array<string>;
};

/** The parts of a report, in their order. */
type ReportOutline = {
  /** How the first run went, the headline of the last one, and its failures by their fix. The report of an earlier release has none. */
  result?: ReportSection;
  /** The candidate's last design, in words. */
  store: ReportSection | null;
  /** The heading above the `fixes`. */
  fixes_title: string;
  /** The things to practice. */
  fixes: Array<NextFix>;
  /** A sentence that follows the `fixes`, or nothing. */
  fixes_note: string;
  /** What Kvorum observed. */
  facts: Array<ReportSection>;
  /** The scores, with one sheet for each reader. */
  sheets: Array<ScoreSheet>;
  /** What follows the scores in a stored report. */
  remarks: Array<ReportSection>;
  /** The lessons and exercises that a stored report suggests. */
  study: Array<StudyPointer>;
};

type RubricDimension = {
  id: string;
  name: string;
  levels: Array<string>;
};

type PageReport = {
  /** The score for each dimension of the interview, in rubric order. */
  scores: Array<DimensionScore>;
  /** The verdict, which exists only if every dimension of the rubric has a score that isn't a checklist. */
  verdict: string | null;
  /** Why there is no verdict, or what it rests on. */
  verdict_note: string;
  /** The average score, if every dimension of the interview has one that isn't a checklist. */
  average: number | null;
  /** Whether the scores come from the keyword matching of version 0.1.0. */
  legacy: boolean;
  /** Whether the candidate ended the interview before its last phase was over. */
  ended_early: boolean;
  /** The requirement that drives the design. */
  deciding: string;
  /** These replace the reviews of the plain report. */
  reviews: Array<InterviewReview>;
  /** The key points that the candidate didn't tick, weakest dimension first. */
  missed: Array<MissedPoint>;
  /** The phases that took longer than planned. */
  over_time: Array<PhaseOverrun>;
  /** The lessons and exercises that would help, weakest dimension first. */
  study: Array<StudyPointer>;
  outline: ReportOutline;
  rubric: Array<RubricDimension>;
  /** The design that the model answer describes. */
  reference?: string;
  replay: InterviewNamed;
  markdown: string;
};

type FinalStep = {
  report: PageReport;
  /** The path of the report, which only the server adds. */
  file?: string;
};

type InterviewStep = {
  kind: "wait";
} | AskingStep & {
  kind: "ask";
} | DrawingStep & {
  kind: "design";
} | {
  kind: "mend";
  say: string;
  text: string;
  required: Array<string>;
  titles: Array<string>;
  twist: boolean;
} | {
  kind: "run";
  say: string;
  predictions: Array<OpenPrediction>;
  checks: Array<string>;
} | {
  kind: "mark";
  review: InterviewReview | null;
  /** Whether the last answer has just got its strong answer, whose points the candidate may want to tick. */
  awaits_ticks: boolean;
} | FinalStep & {
  kind: "over";
};

/** An interview's transcript, clock and next step. */
type InterviewState = {
  id: string;
  scenario: string;
  title: string;
  prompt: string;
  /** Whether the candidate builds the store from parts. */
  builds_store: boolean;
  /** The design file of an empty board. */
  blank: string;
  /** The requests per second that are now required. */
  peak_rate: number;
  settled: string;
  level: InterviewNamed;
  length: string;
  /** Whether the candidate's own assistant holds the interview. */
  assistant: boolean;
  drill: boolean;
  practice: boolean;
  /** Whether the candidate can ask for the fixes of the latest run. */
  offers_fixes: boolean;
  phase: CurrentPhase | null;
  phases: Array<TimedPhase>;
  left_ms: number;
  spent_ms: number;
  total_ms: number;
  paused: boolean;
  clock_runs: boolean;
  topics: Array<InterviewTopic>;
  /** The topics closest to a question that the interviewer didn't understand. */
  offered: Array<InterviewTopic>;
  /** The phases that the candidate can go back to. */
  earlier: Array<InterviewNamed>;
  design: string | null;
  said: Array<TranscriptLine>;
  step: InterviewStep;
};

type InterviewSummary = {
  id: string;
  scenario: string;
  title: string;
  level: InterviewNamed;
  length: string;
  begun_ms: number;
  finished: boolean;
  ended_early: boolean;
  verdict: string | null;
  scored: number;
  dimensions: number;
  legacy: boolean;
  /** The last run and each reader's verdict, unless the interview has a stored report. */
  outcome: string | null;
};

/** What the page needs before an interview begins. */
type InterviewLobby = {
  scenarios: Array<LobbyScenario>;
  default: string;
  phases: Array<InterviewNamed>;
  levels: Array<LobbyLevel>;
  interview: InterviewState | null;
  /** The newest one is first. */
  past: Array<InterviewSummary>;
};

/** The candidate's seniority, which determines the questions that are asked. */
type Level = "junior" | "senior" | "staff";

type BeginRequest = {
  scenario?: string | null;
  level?: Level | null;
  minutes?: number | null;
  phase?: InterviewPhase | null;
  practice?: boolean | null;
};

type ReopenRequest = {
  id?: string | null;
  away_ms?: number | null;
};

type SayRequest = {
  id?: string | null;
  text?: string | null;
  puzzle?: PuzzleRequest | null;
  hold?: boolean;
};

type SayReply = {
  id: string;
  scenario: string;
  title: string;
  prompt: string;
  /** Whether the candidate builds the store from parts. */
  builds_store: boolean;
  /** The design file of an empty board. */
  blank: string;
  /** The requests per second that are now required. */
  peak_rate: number;
  settled: string;
  level: InterviewNamed;
  length: string;
  /** Whether the candidate's own assistant holds the interview. */
  assistant: boolean;
  drill: boolean;
  practice: boolean;
  /** Whether the candidate can ask for the fixes of the latest run. */
  offers_fixes: boolean;
  phase: CurrentPhase | null;
  phases: Array<TimedPhase>;
  left_ms: number;
  spent_ms: number;
  total_ms: number;
  paused: boolean;
  clock_runs: boolean;
  topics: Array<InterviewTopic>;
  /** The topics closest to a question that the interviewer didn't understand. */
  offered: Array<InterviewTopic>;
  /** The phases that the candidate can go back to. */
  earlier: Array<InterviewNamed>;
  design: string | null;
  said: Array<TranscriptLine>;
  step: InterviewStep;
  /** The view after the request's moves, if it has a `puzzle`. */
  puzzle?: PuzzleView;
};

type AskRequest = {
  id?: string | null;
  text: string;
  hold?: boolean;
};

type TopicRequest = {
  id?: string | null;
  topic?: string | null;
  phase?: string | null;
};

type EstimatesRequest = {
  id?: string | null;
  values: Record<string, string>;
};

/** Without an `id`, a request means the newest interview, unless that has ended. */
type InterviewRequest = {
  id?: string | null;
};

type SubmitRequest = {
  id?: string | null;
  text?: string | null;
};

type InterviewRunRequest = {
  id?: string | null;
  predictions?: Record<string, number>;
  prepare?: boolean;
  check?: number | null;
  provisional?: boolean;
  full?: boolean;
  meanwhile?: boolean;
};

type InterviewRunReply = (InterviewState & { run?: undefined }) | ({
  run: InterviewRun | null;
} & { assistant?: undefined; blank?: undefined; builds_store?: undefined; clock_runs?: undefined; design?: undefined; drill?: undefined; earlier?: undefined; id?: undefined; left_ms?: undefined; length?: undefined; level?: undefined; offered?: undefined; offers_fixes?: undefined; paused?: undefined; peak_rate?: undefined; phase?: undefined; phases?: undefined; practice?: undefined; prompt?: undefined; said?: undefined; scenario?: undefined; settled?: undefined; spent_ms?: undefined; step?: undefined; title?: undefined; topics?: undefined; total_ms?: undefined }) | (Record<never, never> & { assistant?: undefined; blank?: undefined; builds_store?: undefined; clock_runs?: undefined; design?: undefined; drill?: undefined; earlier?: undefined; id?: undefined; left_ms?: undefined; length?: undefined; level?: undefined; offered?: undefined; offers_fixes?: undefined; paused?: undefined; peak_rate?: undefined; phase?: undefined; phases?: undefined; practice?: undefined; prompt?: undefined; run?: undefined; said?: undefined; scenario?: undefined; settled?: undefined; spent_ms?: undefined; step?: undefined; title?: undefined; topics?: undefined; total_ms?: undefined });

type AssessRequest = {
  id?: string | null;
  dimension?: string | null;
  answer?: number | null;
  ticked?: Array<number> | null;
  covered?: Array<string> | null;
  skip?: boolean;
};

/** A reader's score for one dimension. */
type ReaderScore = {
  /** The ID of the rubric dimension. */
  dimension: string;
  /** From 1 to 4. Fields that hold whole numbers round it down. */
  score: number;
  /** The candidate's words that support the score, or nothing. */
  quote?: string;
  /** The reason for the score, or nothing. */
  comment?: string;
};

type ScoresRequest = {
  id?: string | null;
  reader: InterviewReader;
  scores: Array<ReaderScore>;
};

type AssistantRequest = {
  id?: string | null;
  reply?: string | null;
};

type AssistantReply = ({
  text: string;
} & { assistant?: undefined; blank?: undefined; builds_store?: undefined; clock_runs?: undefined; design?: undefined; drill?: undefined; earlier?: undefined; id?: undefined; left_ms?: undefined; length?: undefined; level?: undefined; message?: undefined; offered?: undefined; offers_fixes?: undefined; paused?: undefined; peak_rate?: undefined; phase?: undefined; phases?: undefined; practice?: undefined; prompt?: undefined; said?: undefined; scenario?: undefined; settled?: undefined; spent_ms?: undefined; step?: undefined; title?: undefined; topics?: undefined; total_ms?: undefined }) | (InterviewState & {
  message: string;
} & { text?: undefined });

/** How to send a request next. Each adjustment is made at most once, and none removes the token limit. */
type ChatAttempt = {
  /** The number of times that this request has waited for a busy server. */
  waits?: number;
  /** Whether to leave out the schema and the other optional parameters, because the server rejected them. */
  is_plain?: boolean;
  /** Whether the limit has to be named `max_completion_tokens`. That isn't the default, because a server that doesn't know the name ignores it, and then there is no limit. */
  rejects_max_tokens?: boolean;
  rejects_temperature?: boolean;
  rejects_stream?: boolean;
};

/** How far a task has come. */
type ModelExchange = {
  /** The index of the part that is sent next. */
  part?: number;
  /** The number of parts, once a request has been built. */
  parts?: number;
  /** The fields of the model's reply to the previous part. */
  notes?: Array<[string, string]>;
};

/** The result of one HTTP request. It never contains the API key. */
type ChatOutcome = {
  kind: "reply";
  /** The reply, without the model's reasoning. */
  text: string;
} | {
  kind: "status";
  /** The HTTP status code. */
  code: number;
  /** The wait that the `Retry-After` header or the body asks for, in seconds. */
  retry_seconds: number | null;
  /** The server's message, which may be empty. */
  detail: string;
} | {
  kind: "timeout";
  /** The timeout. */
  seconds: number;
} | {
  kind: "unreachable";
  /** The cause and what to check, as sentences. */
  detail: string;
} | {
  kind: "too-large";
} | {
  kind: "malformed";
};

type ModelTurnRequest = {
  id?: string | null;
  model: string;
  dimension?: string | null;
  tokens_max?: number | null;
  context_tokens?: number | null;
  stream?: boolean;
  tries?: ChatAttempt | null;
  exchange?: ModelExchange | null;
  outcome?: ChatOutcome | null;
};

type TurnRequest = {
  body: string;
  wait_seconds: number;
  tries: ChatAttempt;
  /** The limit for the response, if it is streamed. */
  stream_bytes_max: number | null;
  exchange: ModelExchange;
  progress: string;
};

type TurnResult = {
  used: boolean;
  /** Why the model wasn't used, if it was asked. */
  failure?: string | null;
};

type ModelTurnReply = ({
  send: TurnRequest;
} & { assistant?: undefined; blank?: undefined; builds_store?: undefined; clock_runs?: undefined; design?: undefined; drill?: undefined; earlier?: undefined; id?: undefined; left_ms?: undefined; length?: undefined; level?: undefined; offered?: undefined; offers_fixes?: undefined; paused?: undefined; peak_rate?: undefined; phase?: undefined; phases?: undefined; practice?: undefined; prompt?: undefined; said?: undefined; scenario?: undefined; settled?: undefined; spent_ms?: undefined; step?: undefined; title?: undefined; topics?: undefined; total_ms?: undefined; turn?: undefined }) | (InterviewState & {
  turn: TurnResult;
} & { send?: undefined });

/** The limits are numbers as the candidate typed them, so that a wrong one gets a message with its range. */
type ModelSetupRequest = {
  providers?: boolean;
  url?: string | null;
  model?: string | null;
  key?: string | null;
  has_key?: boolean;
  timeout_seconds?: number | null;
  tokens_max?: number | null;
  context_tokens?: number | null;
  test?: boolean;
  tries?: ChatAttempt | null;
  outcome?: ChatOutcome | null;
};

/** A preset from `providers.toml`. */
type ModelProvider = {
  /** The name on the command line, such as `ollama`. */
  id: string;
  /** The base URL of the endpoint. */
  url: string;
  name: string;
  advice: string;
  browser_headers?: Record<string, string>;
};

type ValidModelSettings = {
  url: string;
  model: string;
  /** The extra headers that this endpoint requires of a browser. */
  headers: Record<string, string> | null;
  /** What the candidate must agree to. */
  disclosure: string;
  timeout_seconds: number;
  tokens_max: number;
  context_tokens: number;
  response_bytes_max: number;
  failures_max: number;
};

/** A request that the page has to send after a wait. The next call passes `tries` back, with the outcome. */
type ModelSend = {
  body: string;
  wait_seconds: number;
  tries: ChatAttempt;
};

type ModelSetupReply = ({
  providers: Array<ModelProvider>;
} & { context_tokens?: undefined; disclosure?: undefined; failures_max?: undefined; headers?: undefined; message?: undefined; model?: undefined; ok?: undefined; response_bytes_max?: undefined; send?: undefined; timeout_seconds?: undefined; tokens_max?: undefined; url?: undefined }) | (ValidModelSettings & { message?: undefined; ok?: undefined; providers?: undefined; send?: undefined }) | ({
  send: ModelSend;
} & { context_tokens?: undefined; disclosure?: undefined; failures_max?: undefined; headers?: undefined; message?: undefined; model?: undefined; ok?: undefined; providers?: undefined; response_bytes_max?: undefined; timeout_seconds?: undefined; tokens_max?: undefined; url?: undefined }) | ({
  ok: boolean;
  message: string;
} & { context_tokens?: undefined; disclosure?: undefined; failures_max?: undefined; headers?: undefined; model?: undefined; providers?: undefined; response_bytes_max?: undefined; send?: undefined; timeout_seconds?: undefined; tokens_max?: undefined; url?: undefined });

type ModelReadRequest = {
  status: number;
  body: string;
  retry_after?: string | null;
  key?: string | null;
  partial?: boolean;
};

type ModelReadReply = ({
  preview: string;
} & { code?: undefined; detail?: undefined; kind?: undefined; retry_seconds?: undefined; seconds?: undefined; text?: undefined }) | (ChatOutcome & { preview?: undefined });

/** A language that exercises are solved in. */
type Language = "python" | "java";

/** Names an exercise, a bug hunt or the playground. */
type TaskRequest = {
  /** An exercise's number or ID, `hunt-` and a hunt's, or `playground`. */
  exercise: string;
  /** Without it, the server uses the learner's usual language, and the static site uses Python. */
  language?: Language | null;
};

type TaskKindName = "exercise" | "hunt" | "playground";

/** The hints that have been shown, and the number of others. */
type RevealedHints = {
  hints: Array<string>;
  left: number;
};

type RevealedLevel = {
  title: string;
  /** HTML. */
  task: string;
};

type LevelsClockState = {
  minutes: number;
  status: string | null;
  left_ms: number | null;
};

type LevelsState = {
  count: number;
  passed: number;
  shown: Array<RevealedLevel>;
  /** The current level's hints. */
  revealed: RevealedHints;
  clock: LevelsClockState;
  /** Once all levels have passed or the time is up: a sentence on each level's time, and one on the pace. */
  summary: Array<string> | null;
  /** The page that asks a round's follow-up questions. */
  follow_ups_href: string | null;
  /** When a round's sitting ends, which the page passes on to the plan. */
  sitting_end_ms: number | null;
};

/** An open exercise, hunt or playground. */
type OpenedTask = {
  kind: TaskKindName;
  /** The fragment that opens it. */
  exercise: string;
  /** Its ID in the answer log. The playground has none, and no number, title, task or hints. */
  item?: string;
  number?: string;
  title: string | null;
  /** HTML. */
  task: string | null;
  revealed?: RevealedHints;
  language: Language;
  /** The name of the learner's file. The server replaces it with the path. */
  file: string;
  starter: string;
  /** Only an exercise has this field and the next two. */
  needs_threads?: boolean;
  /** The title of its replay, if it has one. */
  story?: string | null;
  levels?: LevelsState | null;
  /** The learner's file, which only the server adds. */
  text?: string;
  /** The version of that file. */
  version?: string;
};

type TaskSolution = {
  solution: string;
};

type ClockAction = "start" | "stop";

type LevelsRequest = {
  /** An exercise's number or ID, `hunt-` and a hunt's, or `playground`. */
  exercise: string;
  /** Without it, the server uses the learner's usual language, and the static site uses Python. */
  language?: Language | null;
  clock?: ClockAction | null;
  /** Whether to return to the first level. */
  reset?: boolean;
};

type IncidentDiagram = {
  picture: string;
};

type PassedTasks = {
  passed: Array<string>;
};

/** A part of the store that the learner can write. */
type WritablePart = {
  /** The part's name, as in the picture. The other fields belong to its exercise. */
  name: string;
  id: string;
  number: string;
  title: string;
  is_passed: boolean;
};

type WritableParts = {
  parts: Array<WritablePart>;
};

/** Asks to run the learner's code. */
type CodeRequest = {
  /** An exercise's number or ID, `hunt-` and a hunt's, or `playground`. */
  exercise: string;
  /** Without it, the server uses the learner's usual language, and the static site uses Python. */
  language?: Language | null;
  /** The learner's code, which the static site needs. The server runs the saved file. */
  text?: string | null;
  /** The code by exercise ID, for the static site's replay of the exercise `store`. */
  texts?: Record<string, string>;
};

type PassedTest = {
  name: string;
  cases: number;
};

type FurtherNote = {
  title: string;
  text: string;
};

type FailedLine = {
  line: number;
  source: string;
  expected: string | null;
  result: string;
};

type PossibleCause = {
  text: string;
  /** Why it isn't the cause, unless it is. */
  but: string | null;
};

/** What the page shows after a check. */
type CheckReport = {
  passed: boolean;
  headline: string;
  /** After a pass: an exercise's tests, the first lines that its code printed, and further notes. */
  held?: Array<PassedTest>;
  output?: Array<string>;
  beyond?: Array<FurtherNote>;
  /** The follow-up questions as titles, and their answers. */
  follow_ups?: Array<FurtherNote>;
  /** After a failure: the test, the number of tests before it, its report and any diagram. */
  test?: string;
  passed_count?: number;
  details?: Array<string>;
  picture?: string;
  /** In a bug hunt: the lines that failed, what to try next and the last events. */
  failed?: Array<FailedLine>;
  advice?: string;
  events?: string;
  /** Once a hunt's bug is found: its possible causes, and the real one. */
  causes?: Array<PossibleCause>;
  bug?: string;
  /** In an exercise with levels: the title of the level that this check revealed, and the levels after it. Recording the check adds both. */
  unlocked?: string;
  levels?: LevelsState;
};

type TestAdvice = {
  text: string;
  code: string;
};

/** What a program printed, and how it ended. */
type ProgramOutput = {
  printed: string;
  /** How much more the program printed. */
  more: number;
  failure: string | null;
  advice: string | null;
  /** How to add a test to an exercise's file, if it printed nothing. */
  how_to_test?: TestAdvice;
};

/** How a step of a replay went. */
type ReplayStepKind = "step" | "fault" | "violation";

/** A call to the learner's code, in their language. */
type ShownCall = {
  /** The call as an expression, or as an assignment if it creates an object. */
  code: string;
  /** What it returned, or why it didn't. It is empty if the call returned nothing. */
  result: string;
  /** Whether it stopped the run. */
  is_wrong: boolean;
};

/** What the learner's code did during one step. */
type StepCalls = {
  /** A sentence that counts the calls of each method. */
  summary: string;
  /** The calls that explain the step, in their order. */
  shown: Array<ShownCall>;
  /** The first lines that the code printed. */
  printed: Array<string>;
};

/** One step of a replay. */
type ReplayStep = {
  /** Its first line in the script, counted from 1. */
  first_line: number;
  /** Its last line. */
  last_line: number;
  /** How it went. */
  kind: ReplayStepKind;
  /** What happened. */
  caption: string;
  /** The node to look inside. */
  node: string | null;
  /** A few words on that node. */
  badge: string | null;
  /** The device that sent its requests. */
  client: string | null;
  /** The number of SSTables that the node searched, if the step measures that. */
  searched: number | null;
  /** What the learner's code did. */
  calls: StepCalls;
};

/** The report of a failed check. */
type ReplayCheckFailure = {
  headline: string;
  /** The name of the check, unless the file didn't load. */
  test: string | null;
  passed_count: number;
  details: Array<string>;
};

/** A story that has run with the learner's code. */
type CodeReplay = {
  title: string;
  key: string;
  /** The names of the store's parts, and of those that are the learner's. */
  parts: Array<string>;
  own_parts: Array<string>;
  script: string;
  replay: Array<ReplayStep>;
  /** It has no steps if the cluster didn't start. */
  scenes: ScenePlay;
  /** The first check that a part failed. The checks run before the story. */
  failed_check: ReplayCheckFailure | null;
  /** Whether the checks have passed and the story went as expected. */
  ends_well: boolean;
  conclusion: string;
  remark: string | null;
  /** The report of the failure that stopped the run, if one did. */
  headline: string | null;
  details: Array<string>;
};

type DraftLookRequest = {
  /** An exercise's number or ID, `hunt-` and a hunt's, or `playground`. */
  exercise: string;
  /** Without it, the server uses the learner's usual language, and the static site uses Python. */
  language?: Language | null;
  /** The version that the page has. */
  version?: string | null;
};

/** A file that differs from the page's version. Both fields are null if it was deleted. */
type FoundDraft = {
  text: string | null;
  version: string | null;
};

type DraftReply = ({
  version: string | null;
} & { found?: undefined }) | ({
  found: FoundDraft;
} & { version?: undefined });

/** Writes `text` if the file still has `version`. */
type DraftSaveRequest = {
  /** An exercise's number or ID, `hunt-` and a hunt's, or `playground`. */
  exercise: string;
  /** Without it, the server uses the learner's usual language, and the static site uses Python. */
  language?: Language | null;
  version?: string | null;
  text: string;
};

/** The progress of the running check. */
type CheckProgress = {
  /** The number of tests that have passed. */
  hold: number;
  /** The name of the running test. */
  test: string;
};

/** The kind of activity that an attempt belongs to. The progress database stores all kinds in the same format. */
type AttemptKind = "quiz" | "exercise" | "poll" | "mock";

/** An item's difficulty and guessing probability, which the ability model uses to weigh an answer. */
type Challenge = {
  /** The difficulty that the author assigned, from 1 to 5. */
  difficulty: number;
  /** The probability of guessing the correct answer, from 0 to 1. */
  guess: number;
};

/** One answer from the learner. The caller supplies the timestamps, so that tests and the book's server can use their own clocks. */
type Attempt = {
  /** The time of the answer, in milliseconds since the Unix epoch. */
  at_ms: number;
  /** The kind of activity. */
  kind: AttemptKind;
  /** The id of the item: a question's UUID, an exercise's id, or a path such as `interview/cart/failures`. Editing the item's text doesn't change its id. */
  item: string;
  /** Identifies the version of the item's text that the learner saw. */
  revision: string;
  /** The item's lesson number, starting at 1. */
  lesson: number;
  /** The seed that chose the question's parameters and option order. It must be below 2^63. */
  seed: number;
  /** The answer as text, truncated to [`ANSWER_CHARS_MAX`] characters. */
  answer: string;
  /** Whether the answer was correct. */
  right: boolean;
  /** The time from showing the question to receiving the answer, in milliseconds. */
  elapsed_ms: number;
  /** The number of hints used before answering. */
  hints: number;
  /** The ids of the misconceptions that the answer revealed. */
  misconceptions: Array<string>;
  /** The learner's stated confidence from 0 to 100, if they were asked for it. */
  confidence: number | null;
  /** The item's difficulty and the probability of guessing it, if known. */
  challenge?: Challenge | null;
  /** The predicted probability of a correct answer, from 0 to 1. [`super::Record::append`] fills it in. */
  forecast?: number | null;
  /** Whether the answer was part of an exam. For an exercise, whether passing it lets the learner test out of the lesson. */
  exam?: boolean;
  /** The IDs of the points that a card's answer missed. It is empty if the learner only rated the whole answer. */
  missed?: Array<string>;
};

/** A finished check that has not been recorded yet. */
type PageCheck = {
  /** What the page shows. */
  told: CheckReport;
  /** The attempt and its outcome, unless the learner's script was invalid. */
  attempt: [Attempt, string] | null;
  is_starter: boolean;
  /** The number of levels that passed, if the exercise has levels. */
  levels_passed: number | null;
};

type RecordCheckRequest = {
  /** The module's response to `exercise/check`. */
  check: PageCheck;
};

/** Tracks the learner's working time and latest check result for one exercise. The time accumulates until a check is saved as an attempt in the progress database, and then restarts from zero. */
type ExerciseWork = {
  /** The time of the learner's last activity, in milliseconds since the Unix epoch. */
  last_ms?: number;
  /** The working time so far, in milliseconds. */
  spent_ms?: number;
  /** The outcome of the latest check: the name of the failed test, or `passed`. */
  outcome?: string | null;
};

/** The learner's latest choices and work in progress, which persist between commands. */
type ExerciseSettings = {
  /** The most recently used language. */
  language?: Language;
  /** The seed for this learner's random test cases. */
  seed?: number;
  /** The id of the exercise that was started last. */
  exercise?: string | null;
  /** The number of hints shown since the last pass, keyed by exercise id. */
  hints?: Record<string, number>;
  /** Work that is not yet in the progress database, keyed by exercise id. */
  work?: Record<string, ExerciseWork>;
};

type RecordedCheck = {
  told: CheckReport;
  settings: ExerciseSettings;
};

/** The harness's Python modules and limits. */
type HarnessSetup = {
  /** The source of each Python module, by its file's name. */
  modules: Record<string, string>;
  call_seconds_max: number;
  program_seconds_max: number;
  memory_mib_max: number;
};

type ExerciseLintRequest = {
  /** An exercise's number or ID, `hunt-` and a hunt's, or `playground`. */
  exercise: string;
  /** Without it, the server uses the learner's usual language, and the static site uses Python. */
  language?: Language | null;
  /** A number that selects one mutant. Without it, all of them run. */
  mutant?: number | null;
};

/** What `kvorum exercise lint` finds with Pyodide. */
type ExerciseLint = {
  findings: Array<string>;
  mutants: number;
  caught: number;
};

type WorkReadRequest = {
  prefix: string;
};

type WorkListing = {
  items: Record<string, unknown>;
  /** Identifies this database. */
  home: string;
};

/** Stores `value` if the item is still `expected`. Null stands for no item. */
type WorkSwapRequest = {
  key: string;
  expected?: unknown;
  value?: unknown;
};

type WorkSwap = {
  is_saved: boolean;
  /** The item's value, unless the new one is saved. */
  found: unknown | null;
};

type WorkResetRequest = {
  /** The lesson to reset, or null for the whole course. It can't be left out. */
  lesson: number | null;
};

type WorkResetReply = {
  removed: string | null;
  has_code: boolean;
  /** The path of the export that was made first. */
  backup: string;
};

/** The environment's endpoint and model, which the page offers as its defaults. Without an endpoint, it has no fields. */
type ModelDefaults = {
  url?: string;
  model?: string | null;
  /** The URL that the environment's key is for. */
  key_url?: string | null;
};

type ModelRelayRequest = {
  url: string;
  model: string;
  key?: string | null;
  body: string;
  timeout_seconds?: number | null;
  /** Whether to respond with a line for each `preview`, before the line with the outcome. */
  stream?: boolean;
};
