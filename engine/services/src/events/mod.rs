//! What the services report about their work.
//!
//! The text beside each event is its line in a trace, and is part of the trace's hash. The player never reads that
//! text: its captions are in `book/modules/picture/narrator/events.js`. Keys and values are shortened for display.

pub(crate) mod data;

use core::time::Duration;

use kvorum_base::NodeId;
use kvorum_base::hash::hash64;
use kvorum_base::time::Pretty;
use kvorum_node::node::RegionId;

use crate::event_type;

event_type! {
    /// A step that a service between the clients and the store takes.
    pub enum GatewayEvent {
        CacheHit { key: String } => ("cache: hit for {key}"),
        CacheMissed { key: String } => ("cache: miss for {key}"),
        CacheCoalesced { key: String } => ("cache: waits for an earlier read of {key}"),
        CacheInvalidated { key: String } => ("cache: invalidates {key}"),
        CacheFillRejected { key: String } => ("cache: rejects a fill with a revoked lease for {key}"),
        CacheFilled { key: String } => ("cache: fills {key}"),
        CacheEvicted { key: String } => ("cache: evicts {key}"),
        CacheCrashed => ("cache: crashes"),
        CacheRestarted => ("cache: restarts empty"),

        ReadHedged { key: String } => ("client of {key}: sends a hedged read"),
        AttemptAbandoned { key: String } => ("client of {key}: abandons an attempt"),
        RetryScheduled { key: String, delay: Duration } => ("client of {key}: waits {} and retries", Pretty(*delay)),
        RetryBudgetSpent { key: String } => ("client of {key}: has used up the retry budget"),
        PartitionMapLost => ("clients: lose their partition map"),

        BalancerDroppedNode { node: NodeId, misses: u64 } =>
            ("load balancer: drops {node} after {misses} missed health checks"),
        BalancerRestoredNode { node: NodeId } => ("load balancer: sends requests to {node} again"),
        BalancerChanged { is_up: bool } => ("load balancer: {}", if *is_up { "restarts" } else { "crashes" }),
        MetadataChanged { is_up: bool } => ("metadata service: {}", if *is_up { "restarts" } else { "crashes" }),

        RegionFailed { region: RegionId } => ("{region} is declared failed"),
        RegionRecovered { region: RegionId } => ("{region} is healthy again"),
        RegionPromoted { region: RegionId } => ("{region} is promoted"),
        StandbyActivated { region: RegionId } => ("{region} is promoted from standby to active"),
    }
}

event_type! {
    /// A worker that reads the change stream.
    pub enum WorkerName {
        Consumer { name: String } => ("consumer {name}"),
        Index { name: String } => ("index {name}"),
        Migration => ("migration"),
    }
}

event_type! {
    /// A step that a data service takes.
    pub enum DataServiceEvent {
        TransactionBegan { transaction: u64 } => ("coordinator: begins T{transaction}"),
        TransactionDecided { transaction: u64, commits: bool } =>
            ("coordinator: records the decision to {} T{transaction}", if *commits { "commit" } else { "abort" }),
        TransactionRepeated { transaction: u64, original: u64 } =>
            ("coordinator: T{original} already committed with this idempotency key"),
        TransactionRecovered { transaction: u64 } => ("coordinator: recovers T{transaction}"),
        CoordinatorCrashed => ("coordinator: crashes"),
        TransactionOrphaned { transaction: u64, region: RegionId } =>
            ("coordinator: loses T{transaction} with {region}"),
        CoordinatorRestarted => ("coordinator: restarts"),
        StandbyTookOver => ("coordinator: a standby takes over"),

        WorkerCrashed { worker: WorkerName } => ("{worker}: crashes"),
        WorkerRestarted { worker: WorkerName } => ("{worker}: restarts from its checkpoint"),
        CheckpointSaved { worker: WorkerName } => ("{worker}: saves a checkpoint"),
        RecordsMissed { worker: WorkerName } =>
            ("{worker}: has fallen behind the stream's retention, and missed records"),
        BackfillFinished { worker: WorkerName } => ("{worker}: finishes the backfill"),
        ChangeReceived { worker: WorkerName, key: String, value: Option<String> } =>
            ("{worker}: receives {key}={}", value.as_deref().unwrap_or("(deleted)")),
        /// `list` is the [`index_list_id`] of the write that follows.
        IndexUpdateSent { worker: WorkerName, list: u64, term: String, key: String, is_live: bool } =>
            ("{worker}: {} {key} under {term}", if *is_live { "adds" } else { "removes" }),

        ChunkWritten { key: String, number: u64, count: u64 } => ("blob: writes chunk {number} of {count} of {key}"),
        ManifestWritten { key: String } => ("blob: writes the manifest of {key}"),
        UploaderCrashed { written: u64, count: u64 } =>
            ("blob: the uploader crashed after {written} of {count} chunks"),
        ChunksCollected { count: u64 } => ("blob: collects {count} orphaned chunks"),

        KeyCopied { key: String } => ("migration: copies {key}"),
        MissedChangesCopied => ("migration: copies the changes that the stream no longer had"),
        DualWriteEnded { key: String, is_accepted: bool } =>
            ("migration: the new cluster {} the dual write of {key}", if *is_accepted { "accepts" } else { "misses" }),
        WritesBlocked => ("migration: blocks writes to the old cluster"),
        CutoverCanceled => ("migration: cancels the cutover, and allows writes again"),
        CutoverFinished { blocked: Duration } =>
            ("migration: sends clients to the new cluster, after blocking writes for {}", Pretty(*blocked)),
        MigrationCanceled => ("migration: is canceled, and its new cluster is discarded"),
        RequestRedirected => ("migration: the request goes to the new cluster"),
        TargetNodesChanged { nodes: Vec<NodeId>, is_up: bool } =>
            ("migration: target {}{}", if *is_up { "restart" } else { "kill" }, format_nodes(nodes)),

        TaskStopped { detail: String } => ("a background task of the services has stopped: {detail}"),
    }
}

/// Returns a number that identifies a list of a global index, and that JavaScript can represent exactly.
#[must_use]
pub fn index_list_id(list: &[u8]) -> u64 {
    hash64(list) >> (u64::BITS - f64::MANTISSA_DIGITS)
}

fn format_nodes(nodes: &[NodeId]) -> String {
    nodes
        .iter()
        .fold(String::new(), |text, node| format!("{text} {node}"))
}
