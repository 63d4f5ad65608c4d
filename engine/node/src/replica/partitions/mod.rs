//! The storage of the leader-based modes: each partition's log and state machine, in the node's one store.
//!
//! The operations form a sequence, in which each builds on the ones before it. If one fails, for example because the disk
//! is full, all later ones fail too, until the node reloads its replicas. A log therefore never has a gap, and a failed
//! write looks exactly like a crash to the replication protocol.

mod layout;
mod machine;
mod read;
mod services;

use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_replication::{
    GroupConfig, GroupSnapshot, HardState, LogEntry, LogPosition, LogWrite, Payload, ReplicaId,
    SNAPSHOT_BYTES_MAX,
};

use super::eviction::LruEviction;
use super::keyspace::Keyspace;
use super::memory::data_bytes;
use super::op::Disk;
use crate::base::time::Wall;
use crate::storage::{Store, WriteBatch};
use crate::types::service_call::AppliedEvent;
use crate::types::{
    Answer, LogCommand, PartitionAssignment, PartitionId, PartitionRange, ReplicationMode,
};
use crate::{Error, NodeId, Result};
use layout::{END, FAILOVER_VOTES, HEADER, ReplicaHeader, log_key};
use machine::{PartitionMachine, delete_sections, put_header, write_and_clear_batch};
use read::LogBatches;

pub(crate) use layout::WriteOutcome;
pub(super) use layout::key_of_value_record;
pub use read::{StoredPartition, read_partition_key, read_partitions, scan_partition};
pub use services::scan_partition_locks;

/// The size at which appended entries continue in a new record, in bytes.
const LOG_RECORD_BYTES: usize = 1 << 20;
/// The number of log records above which compaction uses one range tombstone instead of one tombstone for each.
const POINT_DELETES_MAX: usize = 64;
/// The maximum number of keys that one log entry evicts.
const EVICTED_KEYS_PER_ENTRY_MAX: usize = 256;

/// A storage operation of the leader-based modes.
#[derive(Clone, Debug)]
pub struct PartitionOp {
    /// The operation's position in the sequence, so that a missing operation is noticed.
    pub(crate) sequence: u64,
    pub(crate) task: PartitionTask,
}

impl PartitionOp {
    /// Returns whether the operation may modify the store.
    #[must_use]
    pub fn changes_data(&self) -> bool {
        !matches!(self.task, PartitionTask::Query { .. })
    }
}

#[derive(Clone, Debug)]
pub(crate) enum PartitionTask {
    /// Reads all replicas from the disk and starts a new sequence.
    Load,
    /// Creates an empty replica, unless the node already has a replica of the partition.
    Create(PartitionId, ReplicaId),
    /// Deletes a replica. The range is the one that its group is known to have now.
    Remove(PartitionRange),
    Advance(Box<ReplicaWork>),
    /// Answers a query if the partition still contains `point`.
    Query {
        partition: PartitionId,
        point: PartitionId,
        query: KeyQuery,
        expired: ExpiredValues,
    },
    SaveFailoverVote(PartitionId, HardState),
}

/// The steps that one replica takes in one operation, in the order of the fields.
#[derive(Clone, Debug)]
pub(crate) struct ReplicaWork {
    pub(crate) partition: PartitionId,
    pub(crate) write: Option<LogWrite>,
    pub(crate) committed: Vec<LogEntry>,
    pub(crate) compact: Option<LogPosition>,
    pub(crate) take_snapshot: bool,
    /// Whether the replica leads its partition, and so chooses the keys to evict.
    pub(crate) is_leader: bool,
}

/// A client's read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum KeyQuery {
    Get(Bytes),
    /// Up to `limit` keys from `from` (inclusive) to `to` (exclusive).
    Scan {
        from: Bytes,
        to: Bytes,
        limit: usize,
    },
}

/// How a read treats a value whose TTL has passed but whose removal the log doesn't contain yet.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ExpiredValues {
    /// Returns the value. Only the leader's clock decides when a value expires, so a follower still serves it.
    Return,
    /// Treats it as absent.
    Hide(Wall),
    /// Returns [`QueryResult::Expired`], so that the leader can log the removal first.
    Report(Wall),
}

#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "nearly every result is `Found`")]
pub(crate) enum QueryResult {
    /// The answer, and the range that it is about.
    Found(PartitionRange, Result<Answer>),
    /// A split has moved the key to another partition.
    Moved,
    Expired,
}

/// The state of a replica's state machine, apart from its records.
#[derive(Clone, Debug)]
pub(crate) struct MachineSummary {
    pub(crate) range: PartitionRange,
    pub(crate) applied: LogPosition,
    pub(crate) config: GroupConfig,
    pub(crate) keys: u64,
    pub(crate) bytes: u64,
    pub(crate) next_deadline: Option<Wall>,
}

/// The result of [`ReplicaWork`].
#[derive(Clone, Debug)]
pub(crate) struct ReplicaProgress {
    pub(crate) summary: MachineSummary,
    /// The outcome of each client write that took effect or failed, in log order.
    pub(crate) outcomes: Vec<(LogPosition, WriteOutcome)>,
    /// The replicas that splits have created.
    pub(crate) children: Vec<StoredPartition>,
    /// The snapshot that was asked for, or the reason why there is none.
    pub(crate) snapshot: Option<Result<GroupSnapshot>>,
    /// The keys to evict, if the partition exceeds its part of the memory.
    pub(crate) victims: Vec<Bytes>,
}

/// The result of a [`PartitionOp`].
#[derive(Clone, Debug)]
pub struct PartitionResult(pub(crate) Box<TaskResult>);

#[derive(Clone, Debug)]
pub(crate) enum TaskResult {
    Loaded(Vec<StoredPartition>, BTreeMap<PartitionId, HardState>),
    Created(StoredPartition),
    /// The empty replicas that were created for splits that the removed replica never applied.
    Removed(Vec<StoredPartition>),
    Advanced(ReplicaProgress),
    Queried(QueryResult),
    Done,
}

#[derive(Debug)]
struct OpenPartition {
    header: ReplicaHeader,
    batches: LogBatches,
}

/// The cached headers of a node's replicas.
#[derive(Debug, Default)]
pub(super) struct PartitionStorage {
    open: BTreeMap<PartitionId, OpenPartition>,
    /// The sequence number of the next operation, or `None` after a failure.
    expected: Option<u64>,
    batch: WriteBatch,
    /// The applied events, with their partitions and log indexes, once the simulator has asked for them.
    pub(super) observed: Option<Vec<(PartitionId, u64, AppliedEvent)>>,
}

impl PartitionStorage {
    /// Creates the replicas that `node` hosts in a new cluster. Those that start as a primary get `primary_generation`.
    pub(super) fn create_initial_replicas(
        store: &Store,
        keys: &Keyspace,
        node: NodeId,
        primary_generation: u64,
    ) -> Result<()> {
        let settings = keys.tables.leaders();
        if !settings.mode.has_leaders() {
            return Ok(());
        }
        let history = keys.topology_view().topology.member_history();
        let (replication, is_zone_aware) = (keys.copies(&[0]), keys.switches.is_zone_aware);
        let assignment = PartitionAssignment::new(history, replication, settings, is_zone_aware);
        let mut batch = WriteBatch::new();
        for partition in PartitionId::initial(settings.partitions) {
            let nodes = assignment.nodes_for_partition(partition);
            if !nodes.contains(&node) {
                continue;
            }
            let is_primary = settings.mode == ReplicationMode::Primary && nodes[0] == node;
            let initial = |member: &NodeId| ReplicaId {
                node: *member,
                generation: match is_primary && *member == node {
                    true => primary_generation,
                    false => 0,
                },
            };
            let mut config = GroupConfig::default();
            config.voters.extend(nodes.iter().map(initial));
            config.voters.sort_unstable();
            let mut header = ReplicaHeader::for_new_group(partition, initial(&node), config);
            if settings.mode == ReplicationMode::Primary {
                header.hard = HardState {
                    term: 1,
                    vote: nodes.first().map(initial),
                };
            }
            put_header(&mut batch, &header);
        }
        write_and_clear_batch(store, &mut batch)
    }

    /// Makes all operations fail until the next [`PartitionTask::Load`].
    pub(super) fn halt_until_reload(&mut self) {
        *self = Self {
            observed: self.observed.take(),
            ..Self::default()
        };
    }

    pub(super) fn execute(
        &mut self,
        store: &Store,
        keys: &Keyspace,
        lru: &mut LruEviction,
        op: PartitionOp,
    ) -> Result<(PartitionResult, Disk)> {
        let in_sequence =
            self.expected == Some(op.sequence) || matches!(op.task, PartitionTask::Load);
        let done = match in_sequence && !store.is_poisoned() {
            true => self.run_task(store, keys, lru, op.task),
            false => Err(Error::io("an earlier disk operation failed")),
        };
        match done {
            Ok(_) => self.expected = Some(op.sequence + 1),
            Err(_) => self.halt_until_reload(),
        }
        done.map(|(result, disk)| (PartitionResult(Box::new(result)), disk))
    }

    fn run_task(
        &mut self,
        store: &Store,
        keys: &Keyspace,
        lru: &mut LruEviction,
        task: PartitionTask,
    ) -> Result<(TaskResult, Disk)> {
        let result = match task {
            PartitionTask::Advance(work) => return self.persist_and_apply(store, keys, lru, *work),
            PartitionTask::Query {
                partition,
                point,
                query,
                expired,
            } => {
                if let KeyQuery::Get(key) = &query {
                    lru.record_use(key);
                }
                let header = self.open.get(&partition).map(|open| &open.header);
                let found = match header.filter(|header| header.machine.range.covers(point)) {
                    Some(header) => read::answer_client_query(store, header, &query, expired)?,
                    None => QueryResult::Moved,
                };
                return Ok((TaskResult::Queried(found), Disk::Clean));
            }
            // A load needs an fsync too, because it may read unsynced writes from an operation that failed partway.
            PartitionTask::Load => {
                self.open.clear();
                let mut replicas = Vec::new();
                for header in read::read_headers(store)? {
                    let (entries, batches) = read::read_log(store, &header)?;
                    replicas.push(StoredPartition::new(&header, entries));
                    self.open
                        .insert(header.partition(), OpenPartition { header, batches });
                }
                TaskResult::Loaded(replicas, read::load_failover_votes(store)?)
            }
            PartitionTask::Create(partition, _) if self.open.contains_key(&partition) => {
                TaskResult::Done
            }
            PartitionTask::Create(partition, id) => {
                let header = ReplicaHeader::uninitialized(partition, id);
                put_header(&mut self.batch, &header);
                write_and_clear_batch(store, &mut self.batch)?;
                TaskResult::Created(self.add_partition(header))
            }
            PartitionTask::Remove(range) => {
                let hosted: Vec<PartitionId> = self.open.keys().copied().collect();
                let children = match self.open.remove(&range.id) {
                    Some(open) => create_replicas_for_skipped_splits(
                        &mut self.batch,
                        &open.header,
                        range,
                        &hosted,
                    ),
                    None => Vec::new(),
                };
                delete_sections(&mut self.batch, range.id, HEADER..END);
                write_and_clear_batch(store, &mut self.batch)?;
                TaskResult::Removed(
                    children
                        .into_iter()
                        .map(|child| self.add_partition(child))
                        .collect(),
                )
            }
            PartitionTask::SaveFailoverVote(partition, vote) => {
                let mut record = Vec::new();
                vote.encode(&mut record);
                self.batch.put(
                    [&[FAILOVER_VOTES][..], &partition.to_bytes()].concat(),
                    record,
                );
                write_and_clear_batch(store, &mut self.batch)?;
                TaskResult::Done
            }
        };
        Ok((result, Disk::Dirty))
    }

    fn add_partition(&mut self, header: ReplicaHeader) -> StoredPartition {
        let stored = StoredPartition::new(&header, Vec::new());
        let batches = LogBatches::new();
        self.open
            .insert(header.partition(), OpenPartition { header, batches });
        stored
    }

    fn persist_and_apply(
        &mut self,
        store: &Store,
        keys: &Keyspace,
        lru: &mut LruEviction,
        work: ReplicaWork,
    ) -> Result<(TaskResult, Disk)> {
        let partition = work.partition;
        // The node's replicas get equal parts of its memory, as separate Redis processes would.
        let bytes_max = lru
            .bytes_max
            .map(|bytes| bytes / self.open.len().max(1) as u64);
        let has_split = |entry: &LogEntry| matches!(&entry.payload, Payload::Command(bytes) if LogCommand::is_split(bytes));
        let installs = work.write.as_ref().is_some_and(|it| it.snapshot.is_some());
        let hosted: Vec<PartitionId> = match installs || work.committed.iter().any(has_split) {
            true => self.open.keys().copied().collect(),
            false => Vec::new(),
        };
        let OpenPartition { header, batches } = self
            .open
            .get_mut(&partition)
            .ok_or_else(|| Error::corruption(format!("this node has no replica of {partition}")))?;
        let mut machine = PartitionMachine {
            store,
            batch: &mut self.batch,
            header,
            partitions: keys.tables.leaders().partitions,
            mutant: keys.mutant,
            staged: BTreeMap::new(),
            now: Wall(0),
            observed: self.observed.as_mut(),
        };
        let (mut outcomes, mut children) = (Vec::new(), Vec::new());
        let appended = work.write.is_some();
        // Most appends leave the header as it is, and then write only their entries.
        let mut header_changed = !work.committed.is_empty();
        if let Some(write) = work.write {
            header_changed |= write.hard != machine.header.hard || write.snapshot.is_some();
            machine.header.hard = write.hard;
            if let Some(snapshot) = write.snapshot {
                let before = machine.header.clone();
                machine.install_snapshot(snapshot)?;
                let range = machine.header.machine.range;
                children =
                    create_replicas_for_skipped_splits(machine.batch, &before, range, &hosted);
                batches.clear();
            }
            append_log_batch(machine.batch, partition, batches, &write.entries);
        }
        for LogEntry { position, payload } in work.committed {
            match payload {
                Payload::Noop => {}
                Payload::Config(config) => machine.header.config = *config,
                Payload::Command(bytes) => match LogCommand::decode(&bytes)? {
                    LogCommand::Write(now, write) => {
                        lru.record_use(&write.key);
                        machine.header.applied = position;
                        outcomes.extend(
                            machine
                                .apply_write_once(now, &write)?
                                .map(|outcome| (position, outcome)),
                        );
                    }
                    LogCommand::Expire(now) => machine.expire_due_records(now, position)?,
                    LogCommand::Split(range) if range == machine.header.machine.range => {
                        // A replica that applies the split late may find that the new group has already added this node.
                        let is_new = range
                            .halves()
                            .is_some_and(|(_, upper)| !hosted.contains(&upper.id));
                        let header = &machine.header;
                        let is_member = header.config.members().any(|member| member == header.id);
                        children.extend(machine.split(is_new && is_member)?);
                        machine.header.applied = position;
                        machine.flush()?;
                    }
                    LogCommand::Evict(victims) => {
                        machine.header.applied = position;
                        for key in victims {
                            if machine.evict(&key)? {
                                lru.record_eviction(&key);
                            }
                        }
                    }
                    LogCommand::Split(_) => {}
                },
            }
            machine.header.applied = position;
            machine.flush_if_large()?;
        }
        if let Some(base) = work.compact {
            machine.header.base = base;
            compact_log(machine.batch, partition, batches, base.index);
        }
        if header_changed {
            machine.flush()?;
        } else if appended {
            write_and_clear_batch(store, machine.batch)?;
        }
        let snapshot = match work.take_snapshot {
            true => Some(machine.snapshot()?.ok_or(Error::TooLarge {
                what: "partition",
                actual: usize::try_from(machine.header.machine.bytes).unwrap_or(usize::MAX),
                limit: SNAPSHOT_BYTES_MAX,
            })),
            false => None,
        };
        let victims = match bytes_max.filter(|max| work.is_leader && header.machine.bytes > *max) {
            Some(bytes_max) => {
                let mut sizes = Vec::new();
                for (key, state) in scan_partition(store, partition)? {
                    let bytes = data_bytes(&key, state.value.as_slice());
                    sizes.push((key, bytes));
                }
                let mut victims = lru.choose_victims(&sizes, bytes_max);
                victims.truncate(EVICTED_KEYS_PER_ENTRY_MAX);
                victims
            }
            None => Vec::new(),
        };
        let summary = MachineSummary {
            range: header.machine.range,
            applied: header.applied,
            config: header.config.clone(),
            keys: header.machine.keys,
            bytes: header.machine.bytes,
            next_deadline: header.machine.next_deadline,
        };
        let disk = match appended || !children.is_empty() {
            true => Disk::Dirty,
            false => Disk::Clean,
        };
        let progress = ReplicaProgress {
            summary,
            victims,
            outcomes,
            children: children
                .into_iter()
                .map(|child| self.add_partition(child))
                .collect(),
            snapshot,
        };
        Ok((TaskResult::Advanced(progress), disk))
    }
}

/// Creates an empty replica for each split that `parent` will never apply, because it is being replaced by a snapshot of
/// `range` or deleted. Returns their headers.
///
/// The new groups count this node as a member under the parent's identity, and may need its vote to elect a leader. Only
/// the parent can create that identity, and only once, so the new replicas have no earlier votes to forget.
fn create_replicas_for_skipped_splits(
    batch: &mut WriteBatch,
    parent: &ReplicaHeader,
    range: PartitionRange,
    hosted: &[PartitionId],
) -> Vec<ReplicaHeader> {
    let (mut rest, mut children) = (parent.machine.range, Vec::new());
    // A replica that was invited and has no data yet can't have been a voter.
    let may_be_voter = parent.is_initialized() || rest.depth > 0;
    while may_be_voter
        && rest.depth < range.depth
        && let Some((lower, upper)) = rest.halves()
    {
        rest = lower;
        if !hosted.contains(&upper.id) {
            let mut child = ReplicaHeader::uninitialized(upper.id, parent.id);
            child.machine.range = upper;
            delete_sections(batch, upper.id, HEADER..END);
            put_header(batch, &child);
            children.push(child);
        }
    }
    children
}

/// Stores entries as one record, so that a batch of entries costs the store one key.
fn append_log_batch(
    batch: &mut WriteBatch,
    partition: PartitionId,
    batches: &mut LogBatches,
    entries: &[LogEntry],
) {
    let mut record = Vec::new();
    for (count, entry) in (1..).zip(entries) {
        entry.encode(&mut record);
        if count == entries.len() || record.len() > LOG_RECORD_BYTES {
            let number = batches.back().map_or(0, |(number, _)| number + 1);
            batch.put(log_key(partition, number), &record);
            batches.push_back((number, entry.position.index));
            record.clear();
        }
    }
}

/// Deletes the oldest log records, as long as they hold only entries up to `index`.
fn compact_log(
    batch: &mut WriteBatch,
    partition: PartitionId,
    batches: &mut LogBatches,
    index: u64,
) {
    let count = batches
        .iter()
        .take_while(|(_, last)| *last <= index)
        .count();
    if count > POINT_DELETES_MAX {
        batch.delete_range(
            log_key(partition, 0),
            log_key(partition, batches[count - 1].0 + 1),
        );
    } else {
        for (number, _) in batches.range(..count) {
            batch.delete(log_key(partition, *number));
        }
    }
    batches.drain(..count);
}
