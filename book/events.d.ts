// Generated from the Rust types by `BLESS=1 cargo test --release -p kvorum-labs --lib events`.
// Don't edit this file. Durations are in nanoseconds.

/** A client's request to a node. */
type ClientRequest =
  | { kind: "Get"; key: string }
  | { kind: "Put"; key: string; value: string }
  | { kind: "Delete"; key: string }
  | { kind: "Update"; key: string }
  | { kind: "Scan"; from: string }
  | { kind: "Reshape" };

/** A data service's request to a node. */
type ServiceRequest =
  | { kind: "Prepare"; key: string }
  | { kind: "Decide"; key: string; commits: boolean }
  | { kind: "ReadUnlessLocked"; key: string }
  | { kind: "StreamPoll" }
  | { kind: "IndexQuery"; is_local: boolean }
  | { kind: "IndexWrite"; list: number; key: string; revision: number; is_live: boolean }
  | { kind: "ChunkWrite"; key: string; upload: number; number: number; contents: string | null }
  | { kind: "ManifestWrite"; key: string; upload: number }
  | { kind: "RecordDelete" }
  | { kind: "Bookkeeping" };

/** A node's response to a request. */
type ResponseEvent =
  | { kind: "Acknowledged" }
  | { kind: "Found"; values: Array<string> }
  | { kind: "Scanned"; count: number }
  | { kind: "Rejected"; code: string };

/** A step that a service between the clients and the store takes. */
type GatewayEvent =
  | { kind: "CacheHit"; key: string }
  | { kind: "CacheMissed"; key: string }
  | { kind: "CacheCoalesced"; key: string }
  | { kind: "CacheInvalidated"; key: string }
  | { kind: "CacheFillRejected"; key: string }
  | { kind: "CacheFilled"; key: string }
  | { kind: "CacheEvicted"; key: string }
  | { kind: "CacheCrashed" }
  | { kind: "CacheRestarted" }
  | { kind: "ReadHedged"; key: string }
  | { kind: "AttemptAbandoned"; key: string }
  | { kind: "RetryScheduled"; key: string; delay: number }
  | { kind: "RetryBudgetSpent"; key: string }
  | { kind: "PartitionMapLost" }
  | { kind: "BalancerDroppedNode"; node: number; misses: number }
  | { kind: "BalancerRestoredNode"; node: number }
  | { kind: "BalancerChanged"; is_up: boolean }
  | { kind: "MetadataChanged"; is_up: boolean }
  | { kind: "RegionFailed"; region: number }
  | { kind: "RegionRecovered"; region: number }
  | { kind: "RegionPromoted"; region: number }
  | { kind: "StandbyActivated"; region: number };

/** A worker that reads the change stream. */
type WorkerName =
  | { kind: "Consumer"; name: string }
  | { kind: "Index"; name: string }
  | { kind: "Migration" };

/** A step that a data service takes. */
type DataServiceEvent =
  | { kind: "TransactionBegan"; transaction: number }
  | { kind: "TransactionDecided"; transaction: number; commits: boolean }
  | { kind: "TransactionRepeated"; transaction: number; original: number }
  | { kind: "TransactionRecovered"; transaction: number }
  | { kind: "CoordinatorCrashed" }
  | { kind: "TransactionOrphaned"; transaction: number; region: number }
  | { kind: "CoordinatorRestarted" }
  | { kind: "StandbyTookOver" }
  | { kind: "WorkerCrashed"; worker: WorkerName }
  | { kind: "WorkerRestarted"; worker: WorkerName }
  | { kind: "CheckpointSaved"; worker: WorkerName }
  | { kind: "RecordsMissed"; worker: WorkerName }
  | { kind: "BackfillFinished"; worker: WorkerName }
  | { kind: "ChangeReceived"; worker: WorkerName; key: string; value: string | null }
  | { kind: "IndexUpdateSent"; worker: WorkerName; list: number; term: string; key: string; is_live: boolean }
  | { kind: "ChunkWritten"; key: string; number: number; count: number }
  | { kind: "ManifestWritten"; key: string }
  | { kind: "UploaderCrashed"; written: number; count: number }
  | { kind: "ChunksCollected"; count: number }
  | { kind: "KeyCopied"; key: string }
  | { kind: "MissedChangesCopied" }
  | { kind: "DualWriteEnded"; key: string; is_accepted: boolean }
  | { kind: "WritesBlocked" }
  | { kind: "CutoverCanceled" }
  | { kind: "CutoverFinished"; blocked: number }
  | { kind: "MigrationCanceled" }
  | { kind: "RequestRedirected" }
  | { kind: "TargetNodesChanged"; nodes: Array<number>; is_up: boolean }
  | { kind: "TaskStopped"; detail: string };

/** Something that the recorder observes, and that the trace doesn't have. */
type RecorderEvent =
  | { kind: "LockChanged"; transaction: number; key: string; is_locked: boolean }
  | { kind: "TargetStored"; key: string; value: string }
  | { kind: "TargetDeleted"; key: string }
  | { kind: "ServiceEventsHidden" };

/** Something that a node reports. `detail` is only for display. */
type NodeNote =
  | { kind: "PeerSeen"; node: number; peer: number; liveness: string }
  | { kind: "EpochEntered"; node: number; detail: string }
  | { kind: "DiskFailed"; node: number; detail: string }
  | { kind: "PartitionSplit"; node: number; child: string }
  | { kind: "ReplicaChanged"; node: number }
  | { kind: "NodeRemarked"; node: number; detail: string };

/** A note that repeats a script line for the diagrams of a trace. */
type ScriptNote =
  | { kind: "LineEchoed" };

/** Something that happens to a node's disk or clock. */
type MachineEvent =
  | { kind: "Synced"; node: number; record: string }
  | { kind: "StateSaved"; node: number; name: string }
  | { kind: "DiskSlowed"; node: number; delay: number }
  | { kind: "DiskFilled"; node: number }
  | { kind: "DiskFreed"; node: number }
  | { kind: "FsyncIgnored"; node: number }
  | { kind: "FsyncFailing"; node: number }
  | { kind: "BitFlipped"; node: number }
  | { kind: "DiskBackedUp"; node: number }
  | { kind: "DiskRestored"; node: number }
  | { kind: "DiskHealed"; node: number }
  | { kind: "ClockSkewed"; node: number; by: number; is_ahead: boolean }
  | { kind: "ClockDrifting"; node: number; ppm: number }
  | { kind: "ClockHealed"; node: number };

type RunEvent =
  | ClientRequest
  | ServiceRequest
  | ResponseEvent
  | GatewayEvent
  | DataServiceEvent
  | RecorderEvent
  | NodeNote
  | ScriptNote
  | MachineEvent;

/** What a script line does, if its effect has no event of its own. */
type LineAction =
  | { kind: "Run"; span: number }
  | { kind: "Traffic"; span: number }
  | { kind: "Load"; count: number; has_reads: boolean; has_writes: boolean }
  | { kind: "SetDelay"; nodes: Array<number>; min: number; max: number };

/** What a script line asks of a data service. */
type ServiceLine =
  | { kind: "Transact"; items: string; token: string | null }
  | { kind: "TransactRead" }
  | { kind: "ControlCoordinator"; disables_recovery: boolean }
  | { kind: "CreateConsumer"; name: string }
  | { kind: "CreateIndex"; name: string; is_local: boolean }
  | { kind: "Query"; index: string; term: string }
  | { kind: "PutBlob"; key: string }
  | { kind: "GetBlob"; key: string }
  | { kind: "DeleteBlob"; key: string }
  | { kind: "CollectChunks" }
  | { kind: "StartMigration"; has_dual_writes: boolean }
  | { kind: "VerifyMigration" }
  | { kind: "CutOver" };

/** A script line's result that differs in form from a node's response. */
type LineResult =
  | { kind: "Started" }
  | { kind: "Moved"; percent: string }
  | { kind: "Checked"; holds: boolean | null }
  | { kind: "Printed" };

type StepOutcome = ResponseEvent | LineResult;
