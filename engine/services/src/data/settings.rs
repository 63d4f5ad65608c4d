//! The settings of the data services, and the progress that they report.

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_base::time::Mono;

use super::ServicePlace;
use super::stream::Positions;
use crate::events::WorkerName;

const POLL_DEFAULT: Duration = Duration::from_millis(250);
const BACKFILL_KEYS_PER_SECOND_DEFAULT: u32 = 1_000;

/// The name of a migration's entry in [`ServiceStatus::workers`].
pub const MIGRATION_WORKER: &str = "";

/// The settings of the transaction coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CoordinatorSettings {
    /// Whether a standby takes over after a crash, which is the default. Otherwise, keys stay locked until a restart.
    pub recovery: bool,
    /// How long the standby takes to notice a crash. The default is one second.
    pub takeover: Duration,
}

impl Default for CoordinatorSettings {
    fn default() -> Self {
        Self {
            recovery: true,
            takeover: Duration::from_secs(1),
        }
    }
}

/// The step of two-phase commit after which the coordinator crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CrashPoint {
    /// All participants have voted, and there is no decision yet.
    Prepare,
    /// The decision is recorded, and no participant knows it.
    Decision,
    /// Only the first participant has committed.
    FirstCommit,
}

impl CrashPoint {
    /// Every crash point, with its name in a script.
    pub const NAMED: &[(&str, Self)] = &[
        ("prepare", Self::Prepare),
        ("decision", Self::Decision),
        ("first-commit", Self::FirstCommit),
    ];
}

/// The settings of a consumer of the change stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ConsumerSettings {
    /// The pause between two polls. The default is 250 milliseconds.
    pub poll: Duration,
    /// The shortest time between two checkpoints. The default is one second.
    pub checkpoint: Duration,
    /// Whether the consumer removes each changed key from every cache.
    pub invalidate: bool,
}

impl Default for ConsumerSettings {
    fn default() -> Self {
        Self {
            poll: POLL_DEFAULT,
            checkpoint: Duration::from_secs(1),
            invalidate: false,
        }
    }
}

/// The settings of a secondary index.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct IndexSettings {
    /// Whether each partition indexes its own keys. By default, the index is global.
    pub is_local: bool,
    /// The field to index in JSON objects and in values such as `name:Ann,city:Oslo`. If this is empty, the whole value
    /// is indexed.
    pub field: Bytes,
    /// The pause between two polls of the stream, for a global index. The default is 250 milliseconds.
    pub poll: Duration,
    /// The most keys per second that a global index backfills. The default is 1,000.
    pub rate: u32,
}

impl Default for IndexSettings {
    fn default() -> Self {
        Self {
            is_local: false,
            field: Bytes::new(),
            poll: POLL_DEFAULT,
            rate: BACKFILL_KEYS_PER_SECOND_DEFAULT,
        }
    }
}

/// How large values are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BlobSettings {
    /// The size of a chunk. The default is 256 KiB.
    pub chunk_bytes: usize,
    /// Whether to use the naive design, which writes the manifest first and overwrites the chunks in place.
    pub manifest_first: bool,
    /// How long after an upload's start the collector leaves its chunks alone. The default is one minute.
    pub grace: Duration,
}

impl Default for BlobSettings {
    fn default() -> Self {
        Self {
            chunk_bytes: 256 << 10,
            manifest_first: false,
            grace: Duration::from_secs(60),
        }
    }
}

/// How a migration's new cluster gets the writes that clients make during the backfill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MigrationMethod {
    /// A worker applies the old cluster's change stream.
    Stream,
    /// The application sends each single-key write to both clusters.
    DualWrites,
}

impl MigrationMethod {
    /// Every method, with its name in a script.
    pub const NAMED: &[(&str, Self)] =
        &[("stream", Self::Stream), ("dual-writes", Self::DualWrites)];
}

/// The settings of a migration and of its new cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MigrationSettings {
    /// The number of nodes in the new cluster. The default is 3.
    pub nodes: u32,
    /// The number of partitions in the new cluster. The default is 4.
    pub partitions: u32,
    /// How the new cluster gets new writes. The default is the change stream.
    pub method: MigrationMethod,
    /// The most keys per second that the backfill copies. The default is 1,000.
    pub rate: u32,
}

impl Default for MigrationSettings {
    fn default() -> Self {
        Self {
            nodes: 3,
            partitions: 4,
            method: MigrationMethod::Stream,
            rate: BACKFILL_KEYS_PER_SECOND_DEFAULT,
        }
    }
}

/// The state of the transaction coordinator.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct CoordinatorStatus {
    /// Its settings.
    pub settings: CoordinatorSettings,
    /// Whether it has crashed, and nothing has replaced it yet.
    pub is_down: bool,
    /// The step after which it is going to crash.
    pub crash_point: Option<CrashPoint>,
    /// The number of the latest write transaction. The first is 1.
    pub last_transaction: u64,
    /// Whether a region has failed with transactions that no standby has taken over.
    pub(super) has_orphans: bool,
    /// The write transactions whose first coordinator is still running them, and where.
    pub(super) running: BTreeMap<u64, Option<ServicePlace>>,
}

/// What a worker does with the table's changes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum WorkerKind {
    /// It delivers them to an application.
    Consumer(ConsumerSettings),
    /// It maintains an index. For a local index, the partitions do that themselves.
    Index(IndexSettings),
    /// It copies them to another cluster.
    Migration(MigrationSettings),
}

/// The progress of a consumer, an index or a migration.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct WorkerStatus {
    /// Its job and settings.
    pub kind: WorkerKind,
    /// Whether it has crashed and not restarted.
    pub is_down: bool,
    /// Whether it has processed the keys that existed before it. A consumer doesn't need to.
    pub is_backfilled: bool,
    /// The number of keys that the latest backfill has processed.
    pub backfilled_keys: u64,
    /// The number of stream records that it has processed, including repeats.
    pub records: u64,
    /// How often it has fallen behind the stream's retention.
    pub gaps: u64,
    /// It has processed every change that was acknowledged before this time.
    pub caught_up_at: Mono,
    /// The number of partitions that an index's latest query read.
    pub queried_partitions: usize,
    /// Where it starts if it has no checkpoint. This is `None` until it has subscribed.
    pub(super) start: Option<Positions>,
    /// When its process last started.
    pub(super) started_at: Mono,
    pub(super) place: Option<ServicePlace>,
}

impl WorkerStatus {
    pub(super) fn new(kind: WorkerKind, place: Option<ServicePlace>) -> Self {
        Self {
            is_down: false,
            is_backfilled: matches!(kind, WorkerKind::Consumer(_)),
            kind,
            backfilled_keys: 0,
            records: 0,
            gaps: 0,
            caught_up_at: Mono(0),
            queried_partitions: 0,
            start: None,
            started_at: Mono(0),
            place,
        }
    }

    /// Returns how messages refer to the worker with this name, such as `index byvalue`.
    #[must_use]
    pub fn display_name(&self, name: &str) -> String {
        self.worker_name(name).to_string()
    }

    pub(super) fn worker_name(&self, name: &str) -> WorkerName {
        let name = name.to_owned();
        match self.kind {
            WorkerKind::Consumer(_) => WorkerName::Consumer { name },
            WorkerKind::Index(_) => WorkerName::Index { name },
            WorkerKind::Migration(_) => WorkerName::Migration,
        }
    }
}

/// The settings and progress of all data services.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ServiceStatus {
    /// The transaction coordinator.
    pub coordinator: CoordinatorStatus,
    /// How long the change stream keeps a record. The default is 24 hours.
    pub retention: Duration,
    /// The consumers, the indexes and the migration, by name.
    pub workers: BTreeMap<String, WorkerStatus>,
    /// How large values are stored.
    pub blobs: BlobSettings,
    /// The number of orphaned chunks that have been deleted.
    pub collected_chunks: u64,
    /// How long the cutover blocked writes, once the clients use the new cluster.
    pub cutover_took: Option<Duration>,
    pub(super) last_upload: u64,
    /// The migration's fence number, as of the start or the failure of the latest cutover.
    pub(super) fence: u64,
}

impl Default for ServiceStatus {
    fn default() -> Self {
        Self {
            coordinator: CoordinatorStatus::default(),
            retention: Duration::from_secs(24 * 3_600),
            workers: BTreeMap::new(),
            blobs: BlobSettings::default(),
            collected_chunks: 0,
            cutover_took: None,
            last_upload: 0,
            fence: 0,
        }
    }
}
