//! Reads what a node has of a watched key, for the simulator's [facts](crate::facts).

use bytes::Bytes;
use kvorum_replication::{LogEntry, Payload};

use super::{
    Replica, read_acceptor, read_cell, read_low_water_mark, read_partition_key, read_partitions,
};
use crate::base::time::Wall;
use crate::causal::Cell;
use crate::facts::{HeldHint, KeyCopy, LoggedWrite};
use crate::storage::Store;
use crate::types::{LogCommand, PartitionId, Settings, Tables};
use crate::{NodeId, Result};

impl KeyCopy {
    pub(crate) fn from_cell(tables: &Tables, key: &[u8], cell: Cell) -> Self {
        let values = tables.table_for_key(key).visible_values(&cell, Wall(0));
        Self {
            values: values.unwrap_or_default(),
            cell,
            version: 0,
        }
    }

    /// Reads a node's copy of a table-prefixed key, in any mode.
    ///
    /// # Errors
    /// Returns the store's error if the copy is unreadable.
    pub fn read(store: &Store, tables: &Tables, key: &[u8]) -> Result<Self> {
        let state = if tables.leaders().mode.has_leaders() {
            read_partition_key(store, key, tables.leaders().partitions)?.unwrap_or_default()
        } else if tables.table_for_key(key).is_of_registers() {
            read_acceptor(store, key, read_low_water_mark(store)?)?.state
        } else {
            return Ok(Self::from_cell(tables, key, read_cell(store, key)?));
        };
        Ok(Self {
            values: Vec::from_iter(state.value),
            cell: Cell::default(),
            version: state.version,
        })
    }
}

impl HeldHint {
    /// Reads the hints of a table-prefixed key on the node `holder`, each with its target.
    ///
    /// # Errors
    /// Returns the store's error if a hint is unreadable.
    pub fn read_all(
        (holder, replica): (NodeId, &Replica),
        key: &[u8],
        settings: &Settings,
    ) -> Result<Vec<(NodeId, Self)>> {
        let lifetime_ms = match settings.keeps_fallback_copies()
            && !replica.keys.is_current_replica(holder, key)
        {
            true => u64::MAX,
            false => u64::try_from(settings.hint_lifetime().as_millis()).unwrap_or(u64::MAX),
        };
        let hints = replica.hints.read_by_key(&replica.store, key)?.into_iter();
        let held = hints.map(|(target, hint)| {
            let held = Self {
                number: hint.number,
                deadline: Wall(hint.at.0.saturating_add(lifetime_ms)),
                copy: KeyCopy::from_cell(&replica.keys.tables, key, hint.cell),
            };
            (target, held)
        });
        Ok(held.collect())
    }
}

impl LoggedWrite {
    /// Reads the unapplied writes of a table-prefixed key from a node's disk, and the index of the last applied entry.
    ///
    /// # Errors
    /// Returns the store's error if the log is unreadable.
    pub fn read_all(store: &Store, key: &[u8], partitions: u32) -> Result<(Vec<Self>, u64)> {
        let point = PartitionId::of_key(key, partitions);
        let Some(stored) = read_partitions(store)?
            .into_iter()
            .rfind(|it| it.range.covers(point))
        else {
            return Ok((Vec::new(), 0));
        };
        let applied = stored.applied.index;
        let mut entries = stored
            .state
            .entries
            .iter()
            .filter(|it| it.position.index > applied);
        Ok((Self::among(&mut entries, key), applied))
    }

    /// Returns the writes of a table-prefixed key among some log entries.
    pub fn among(entries: &mut dyn Iterator<Item = &LogEntry>, key: &[u8]) -> Vec<Self> {
        let writes = entries.filter_map(|entry| {
            let Payload::Command(command) = &entry.payload else {
                return None;
            };
            match LogCommand::decode(command) {
                Ok(LogCommand::Write(_, write)) if write.key == key => Some(Self {
                    position: entry.position,
                    edit: write.edit.clone(),
                }),
                _ => None,
            }
        });
        writes.collect()
    }
}

/// Returns the number of keys that a replica has evicted since it was opened.
#[must_use]
pub fn eviction_count(replica: &Replica) -> u64 {
    replica.lru.evicted_count
}

/// Returns the keys that a replica has evicted, and then the others from the least recently used, each with whether it is evicted.
#[must_use]
pub fn keys_by_last_use(replica: &Replica) -> Vec<(Bytes, bool)> {
    let mut keys = Vec::from_iter(&replica.lru.last_use);
    keys.sort_by_key(|it| it.1);
    Vec::from_iter(keys.into_iter().map(|(key, at)| (key.clone(), *at == 0)))
}
