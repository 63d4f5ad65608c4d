//! Describes one node's memory and disk.

use std::collections::BTreeSet;

use kvorum::NodeId;
use kvorum::blocking::Cluster;
use kvorum::blocking::internal::{TableLookup, explain_lookup, keys_by_last_use, storage_usage};
use kvorum::node::{client_key, full_key};
use kvorum::sim::trace::{StoreCause, StoreChange};
use serde::Serialize;

use crate::frame::SceneValue;
use crate::writes::text_of;

/// The most log records that a frame lists.
const RECORDS_MAX: usize = 3;
/// A longer record is named by its key alone.
const RECORD_TEXT_BYTES_MAX: usize = 24;

#[derive(Clone, Debug, Default, Serialize)]
pub struct SceneInside {
    pub node: u32,
    pub has_wal: bool,
    pub has_sstables: bool,
    /// The size of the memtable, or without SSTables, of all keys and values.
    pub memory_bytes: u64,
    /// The size at which the memtable is flushed, or else the node's memory. It is 0 if there is no limit.
    pub memory_bytes_max: u64,
    /// The followed keys that are in memory.
    pub entries: Vec<MemoryEntry>,
    /// The newest records of the write-ahead log, and whether it has others.
    pub log: Vec<LogRecord>,
    pub has_more_records: bool,
    /// Whether the node has restarted from its log, and has written nothing since.
    pub is_replayed: bool,
    /// The SSTables, newest first.
    pub files: Vec<SceneFile>,
    /// The number of SSTables that compaction has merged away.
    pub merged_files: usize,
    /// The key that a client has just read, if the files say what that lookup does.
    pub sought: Option<String>,
    /// The evicted keys, and then the others from the least recently used. A node that never evicts has none.
    pub recency: Vec<UsedKey>,
    /// How long ago the followed key was written, and the TTL that the cluster gives each write.
    pub age_ms: Option<f64>,
    pub ttl_ms: Option<f64>,
}

#[derive(Clone, Debug, Serialize)]
pub struct MemoryEntry {
    pub key: String,
    pub value: SceneValue,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum RecordState {
    Durable,
    /// No fsync has covered it.
    Volatile,
    Lost,
}

#[derive(Clone, Debug, Serialize)]
pub struct LogRecord {
    pub text: String,
    pub state: RecordState,
}

/// What a lookup does with an SSTable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum FileLookup {
    Unvisited,
    /// Its filter rules the key out.
    Skipped,
    Missed,
    Found,
}

#[derive(Clone, Debug, Serialize)]
pub struct SceneFile {
    pub id: u64,
    pub bytes: u64,
    /// The fraction of it that newer files have replaced.
    pub replaced: f64,
    pub lookup: FileLookup,
    /// The sought key's bits in its Bloom filter.
    pub bits: Vec<bool>,
}

#[derive(Clone, Debug, Serialize)]
pub struct UsedKey {
    pub key: String,
    pub is_evicted: bool,
}

impl SceneFile {
    #[must_use]
    pub fn is_searched(&self) -> bool {
        matches!(self.lookup, FileLookup::Missed | FileLookup::Found)
    }
}

/// Returns the clients' writes that are in a node's log and in no SSTable.
fn records_in(changes: &[&StoreChange]) -> Vec<LogRecord> {
    let mut records = Vec::new();
    for change in changes {
        if change.cause == StoreCause::Wipe {
            records.clear();
        }
        let written = change.records.iter().filter(|it| !it.key.is_empty());
        records.extend(written.map(|it| (it, RecordState::Volatile)));
        let Some(sight) = &change.sight else { continue };
        records.retain(|it| it.0.sequence > sight.flushed);
        for (record, state) in records.iter_mut().filter(|it| it.1 != RecordState::Lost) {
            if change.cause == StoreCause::Crash && record.sequence > sight.sequence {
                *state = RecordState::Lost;
            } else if record.sequence <= change.synced {
                *state = RecordState::Durable;
            }
        }
    }
    Vec::from_iter(records.into_iter().map(|(it, state)| LogRecord {
        text: match it.action {
            "put" if it.key.len() + it.value.len() > RECORD_TEXT_BYTES_MAX => it.key.clone(),
            "put" => format!("{} = {}", it.key, it.value),
            action => format!("{action} {}", it.key),
        },
        state,
    }))
}

/// Returns a node's keys, with the evicted ones first.
fn recency_of(cluster: &Cluster, node: NodeId) -> Vec<UsedKey> {
    let mut keys = keys_by_last_use(cluster, node);
    let is_absent = |key: &[u8]| {
        cluster
            .peek(node, client_key(key))
            .is_ok_and(|it| it.is_empty())
    };
    // A read counts as a use even if it finds nothing. Such a key was evicted if the node's count leaves no other choice.
    let evictions = storage_usage(cluster, node).map_or(0, |it| it.evictions);
    let are_all_evicted = keys.iter().filter(|it| is_absent(&it.0)).count() as u64 == evictions;
    keys.retain(|(key, is_evicted)| *is_evicted == is_absent(key) || are_all_evicted);
    let mut keys = Vec::from_iter(keys.iter().map(|(key, _)| UsedKey {
        key: text_of(client_key(key)),
        is_evicted: is_absent(key),
    }));
    keys.sort_by_key(|it| !it.is_evicted);
    keys
}

impl SceneInside {
    /// Looks inside a node of a recorded cluster. It has `values` for `key`, and a client has just read `sought`.
    pub(crate) fn observe(
        cluster: &Cluster,
        node: NodeId,
        (key, values): (&str, &[SceneValue]),
        sought: Option<&str>,
    ) -> Self {
        let switches = &cluster.config().switches;
        let changes = cluster.trace().recording().map(|it| it.store_changes());
        let changes = Vec::from_iter(changes.into_iter().flatten().filter(|it| it.node == node));
        let sights = || changes.iter().filter_map(|it| it.sight.as_ref());
        // A partition stores its keys under a prefix of its own.
        let has_plain_keys =
            !cluster.mode().has_leaders() && !cluster.holds_registers(None).unwrap_or(true);
        let sought =
            sought.filter(|it| has_plain_keys && cluster.owners(it.as_bytes()).contains(&node));
        let stored_key = full_key(0, sought.unwrap_or(key).as_bytes());
        let asked = has_plain_keys.then_some(&stored_key[..]);
        let (is_in_memtable, tables) = explain_lookup(cluster, node, asked).unwrap_or_default();
        let is_in_memory = cluster.is_up(node)
            && (tables.is_empty() || is_in_memtable && sought.is_none_or(|it| it == key));
        let stored = values
            .iter()
            .filter(|it| it.text.is_some() || it.is_tombstone);
        let ever = BTreeSet::from_iter(sights().flat_map(|it| &it.tables).map(|it| it[1]));
        let mut log = records_in(&changes);
        log.retain(|_| switches.has_wal);
        let latest_write = changes
            .iter()
            .rposition(|it| it.records.iter().any(|it| !it.key.is_empty()));
        let (memory_bytes, memory_bytes_max) = match sights().next_back() {
            Some(sight) if switches.has_sstables => {
                (sight.memtable_bytes, sight.memtable_bytes_max)
            }
            _ => (
                storage_usage(cluster, node).map_or(0, |it| it.memory_bytes),
                switches.memory_bytes,
            ),
        };
        Self {
            node: node.0,
            has_wal: switches.has_wal,
            has_sstables: switches.has_sstables,
            memory_bytes: if cluster.is_up(node) { memory_bytes } else { 0 },
            memory_bytes_max,
            entries: Vec::from_iter(stored.filter(|_| is_in_memory).map(|it| MemoryEntry {
                key: key.to_owned(),
                value: it.clone(),
            })),
            has_more_records: log.len() > RECORDS_MAX,
            is_replayed: cluster.is_up(node)
                && log.iter().any(|it| it.state == RecordState::Durable)
                && changes
                    .iter()
                    .rposition(|it| it.cause == StoreCause::Restart)
                    > latest_write,
            log: log.split_off(log.len().saturating_sub(RECORDS_MAX)),
            merged_files: match changes.iter().any(|it| it.cause == StoreCause::Wipe) {
                true => 0,
                false => ever
                    .iter()
                    .filter(|id| tables.iter().all(|it| it.id != **id))
                    .count(),
            },
            sought: sought
                .filter(|_| !tables.is_empty() && !is_in_memtable)
                .map(str::to_owned),
            files: Vec::from_iter(tables.into_iter().map(|it| SceneFile {
                id: it.id,
                bytes: it.bytes,
                replaced: it.replaced,
                lookup: match it.lookup {
                    _ if sought.is_none() => FileLookup::Unvisited,
                    TableLookup::Unvisited => FileLookup::Unvisited,
                    TableLookup::RuledOut => FileLookup::Skipped,
                    TableLookup::Missed => FileLookup::Missed,
                    TableLookup::Found => FileLookup::Found,
                },
                bits: if sought.is_some() {
                    it.bits
                } else {
                    Vec::new()
                },
            })),
            recency: recency_of(cluster, node),
            age_ms: None,
            ttl_ms: cluster.config().ttl.map(|it| it.as_secs_f64() * 1e3),
        }
    }
}
