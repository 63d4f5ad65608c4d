// The narrator's sentence for each typed event. The types come from Rust, so `tsc` reports an event that has no sentence.
// An empty sentence means that the event isn't worth a caption.
import { words } from "./words.js";

const { counted, duration, nodes: listed, time } = words;

/** @param {WorkerName} worker */
const named = (worker) => {
  if (worker.kind === "Migration") return "The migration worker";
  return worker.kind === "Index" ? `The worker of index “${worker.name}”` : `Consumer ${worker.name}`;
};

/** @type {EventHandlers<GatewayEvent, string>} */
const gateway = {
  CacheHit: ({ key }) => `The cache returns its copy of ${key}`,
  CacheMissed: ({ key }) => `The cache doesn't have ${key}`,
  CacheCoalesced: ({ key }) => `The cache waits for an earlier read of ${key}`,
  CacheInvalidated: ({ key }) => `The cache invalidates ${key}`,
  CacheFillRejected: ({ key }) => `The cache doesn't store ${key}, because the reader's lease was revoked`,
  CacheFilled: ({ key }) => `The cache stores ${key}`,
  CacheEvicted: ({ key }) => `The cache evicts ${key}`,
  CacheCrashed: () => "The cache crashes",
  CacheRestarted: () => "The cache restarts empty",
  ReadHedged: () => "The client sends a hedged read",
  AttemptAbandoned: () => "The client abandons an attempt",
  RetryScheduled: ({ delay }) => `The client waits ${time(delay)} and retries`,
  RetryBudgetSpent: () => "The client has used up the retry budget",
  PartitionMapLost: () => "The clients lose their partition map",
  BalancerDroppedNode: ({ node, misses }) => `The load balancer drops n${node} after ${misses} missed health checks`,
  BalancerRestoredNode: ({ node }) => `The load balancer sends requests to n${node} again`,
  BalancerChanged: ({ is_up }) => `The load balancer ${is_up ? "restarts" : "crashes"}`,
  MetadataChanged: ({ is_up }) => `The metadata service ${is_up ? "restarts" : "crashes"}`,
  RegionFailed: ({ region }) => `Region ${region} is declared failed`,
  RegionRecovered: ({ region }) => `Region ${region} is healthy again`,
  RegionPromoted: ({ region }) => `Region ${region} is promoted`,
  StandbyActivated: ({ region }) => `Region ${region} is promoted from standby to active`,
};

/** @type {EventHandlers<ServiceStep, string>} */
const service = {
  Transact: ({ items, token }) =>
    `A client sends the coordinator a transaction: ${items}${token ? ` token=${token}` : ""}`,
  TransactRead: () => "A client starts a read transaction",
  ControlCoordinator: ({ disables_recovery }) =>
    disables_recovery ? "Recovery is off, so no standby will replace a crashed coordinator" : "",
  TransactionBegan: ({ transaction }) => `The coordinator begins transaction T${transaction}`,
  Prepare: ({ key }) => `Phase 1: the coordinator asks the partition of ${key} to prepare`,
  LockChanged: ({ transaction, key, is_locked }) =>
    is_locked
      ? `T${transaction} locks ${key}, so nobody else can write it`
      : `T${transaction} releases its lock on ${key}`,
  Voted: ({ key, error }) => {
    if (error === "conflict") return `The partition of ${key} votes no, because a condition fails`;
    return error ? `The prepare of ${key} fails, which counts as a no` : `The partition of ${key} votes yes`;
  },
  TransactionDecided: ({ transaction, commits }) =>
    `The coordinator stores its decision in the cluster: ${commits ? "commit" : "abort"} T${transaction}`,
  Decide: ({ key, commits }) =>
    `Phase 2: the coordinator tells the partition of ${key} to ${commits ? "commit" : "abort"}`,
  ReadUnlessLocked: ({ key }) => `The coordinator reads ${key}`,
  ReadRepeated: ({ key }) => `The coordinator reads ${key} again, to check that it hasn't changed`,
  ReadBlocked: ({ key, transaction }) => `The read fails, because T${transaction} has locked ${key}`,
  TransactionRepeated: ({ original }) =>
    `T${original} already committed with this idempotency key, so nothing is applied twice`,
  TransactionRecovered: ({ transaction }) =>
    `The new coordinator finds the record of T${transaction}, and finishes the transaction`,
  TransactionOrphaned: ({ transaction, region }) =>
    `The coordinator of T${transaction} crashes along with region ${region}`,
  CoordinatorCrashed: () => "The coordinator crashes",
  CoordinatorRestarted: () => "The coordinator restarts",
  StandbyTookOver: () => "A standby coordinator takes over",

  CreateConsumer: ({ name }) => `Consumer ${name} subscribes to the change stream`,
  ChangeReceived: ({ worker, key, value }) =>
    `${named(worker)} receives ${key}=${value ?? "(deleted)"} from the stream`,
  ChangeRepeated: ({ worker, key, value }) =>
    `${named(worker)} receives ${key}=${value ?? "(deleted)"} again, because its checkpoint is older`,
  WorkerCrashed: ({ worker }) => `${named(worker)} crashes`,
  WorkerRestarted: ({ worker }) => `${named(worker)} restarts from its checkpoint`,
  CheckpointSaved: ({ worker }) => `${named(worker)} saves a checkpoint`,
  RecordsMissed: ({ worker }) => `${named(worker)} has fallen behind the stream's retention, and missed records`,
  BackfillFinished: ({ worker }) => `${named(worker)} finishes the backfill`,
  StreamPoll: () => "",

  CreateIndex: ({ is_local }) =>
    is_local
      ? "Each partition builds a local index of its own keys"
      : "A worker starts to backfill a global index from the existing keys",
  Query: ({ index, term }) => `A client asks index “${index}” which keys have ${term}`,
  IndexQuery: ({ is_local }) =>
    is_local
      ? "A local index is spread over the partitions, so the query asks all of them"
      : "A global index keeps each value's keys together, so the query reads one partition",
  IndexUpdateSent: () => "",
  IndexWrite: () => "",
  IndexUpdated: ({ worker, entry, is_live }) => `${named(worker)} ${is_live ? "adds" : "removes"} the entry ${entry}`,
  IndexUpdateIgnored: ({ entry }) => `The index ignores an old update of ${entry}`,

  PutBlob: ({ key }) => `A client uploads ${key} in chunks`,
  GetBlob: ({ key }) => `A client reads the manifest of ${key}, and then the chunks that it lists`,
  DeleteBlob: ({ key }) => `A client deletes ${key} by emptying its manifest`,
  CollectChunks: () => "The collector looks for old chunks that no manifest lists",
  ChunkWrite: () => "",
  ChunkWritten: ({ number, count }) => `The uploader stores chunk ${number} of ${count}`,
  ManifestWrite: () => "",
  ManifestWritten: () => "The uploader writes the manifest, which tells readers which chunks to read",
  UploaderCrashed: ({ written, count }) => `The uploader crashes after ${written} of ${count} chunks`,
  ChunksCollected: ({ count }) => `The collector deletes ${counted(count, "orphaned chunk")}`,

  StartMigration: ({ has_dual_writes }) =>
    `A migration starts. ${has_dual_writes ? "Clients will send each write to both clusters" : "The new cluster will follow the change stream"}`,
  VerifyMigration: () => "The migration compares the two clusters, to find the keys that differ",
  CutOver: () => "The cutover to the new cluster begins",
  KeyCopied: ({ key }) => `The migration worker sends ${key} to the new cluster`,
  MissedChangesCopied: () => "The migration worker copies the changes that the stream no longer had",
  DualWriteEnded: ({ key, is_accepted }) =>
    `The new cluster ${is_accepted ? "accepts" : "misses"} the dual write of ${key}`,
  TargetStored: ({ key, value }) => `The new cluster stores ${key} = ${value}`,
  TargetDeleted: ({ key }) => `The new cluster deletes ${key}`,
  TargetNodesChanged: ({ nodes, is_up }) => `The new cluster ${is_up ? "restarts" : "loses"} ${listed(nodes)}`,
  WritesBlocked: () => "The migration blocks writes to the old cluster",
  CutoverCanceled: () => "The migration cancels the cutover, and allows writes again",
  CutoverFinished: ({ blocked }) =>
    `The migration sends clients to the new cluster, after blocking writes for ${time(blocked)}`,
  MigrationCanceled: () => "The migration is canceled, and its new cluster is discarded",
  RequestRedirected: () => "The request goes to the new cluster",

  Bookkeeping: () => "",
  RecordDelete: () => "",
  LineRejected: () => "This line is rejected as invalid",
  TaskStopped: ({ detail }) => `A background task of the services has stopped: ${detail}`,
  ServiceEventsHidden: () => "This line has too many events to show them all",
};

/** @type {EventHandlers<NodeNote | MachineEvent | LineAction, string>} */
const cluster = {
  PeerSeen: ({ node, peer, liveness }) =>
    liveness === "suspect" ? `n${node} suspects that n${peer} is down` : `n${node} marks n${peer} as ${liveness}`,
  PartitionSplit: ({ node, child }) => `n${node} splits off ${child}`,
  EpochEntered: ({ node, detail }) => `n${node} ${detail}`,
  NodeRemarked: ({ node, detail }) => `n${node} ${detail}`,
  DiskFailed: ({ node, detail }) => `n${node} reports an error from its ${detail}`,
  ReplicaChanged: () => "",

  Synced: ({ node, record }) => `n${node} has saved a ${record} to disk (fsync)`,
  StateSaved: ({ node, name }) => `n${node} has saved ${name} to disk`,
  DiskSlowed: ({ node, delay }) => `An fsync on n${node} takes ${duration(delay)}`,
  DiskFilled: ({ node }) => `The disk of n${node} is full`,
  DiskFreed: ({ node }) => `The disk of n${node} has free space again`,
  FsyncIgnored: ({ node }) => `The disk of n${node} starts to ignore fsync calls`,
  FsyncFailing: ({ node }) => `The disk of n${node} will fail its next fsync`,
  BitFlipped: ({ node }) => `The disk of n${node} flips one bit of the stored data`,
  DiskBackedUp: ({ node }) => `The disk of n${node} is backed up`,
  DiskRestored: ({ node }) => `The disk of n${node} is restored from its backup`,
  DiskHealed: ({ node }) => `The disk of n${node} is healthy again`,
  ClockSkewed: ({ node, by, is_ahead }) => `The clock of n${node} is ${duration(by)} ${is_ahead ? "ahead" : "behind"}`,
  ClockDrifting: ({ node, ppm }) =>
    `The clock of n${node} ${ppm ? `runs ${Math.abs(ppm) / 1e4}% too ${ppm > 0 ? "fast" : "slowly"}` : "stops drifting"}`,
  ClockHealed: ({ node }) => `The clock of n${node} is correct again`,

  Run: ({ span }) => `The cluster runs for ${duration(span)}`,
  Traffic: ({ span }) => `Clients send requests for ${duration(span)}`,
  Load: ({ count, has_reads, has_writes }) =>
    `Clients send ${count.toLocaleString("en")} ${has_reads ? (has_writes ? "requests" : "reads") : "writes"}. The picture shows the first few`,
  SetDelay: ({ nodes, min, max }) =>
    `A message between ${nodes.length > 0 ? listed(nodes) : "two nodes"} takes ${min === max ? duration(min) : `${time(min)} to ${time(max)}`}`,
};

export { cluster, gateway, service };
