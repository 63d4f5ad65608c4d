//! Reads the replicas in the store of a node that isn't running.

use std::sync::Arc;

use kvorum_base::Result;
use kvorum_replication::{GroupConfig, LogPosition, Payload};
use kvorum_storage::storage::Store;

use super::ShardExport;
use super::disk::{ShardDisk, StoredShard};
use super::parts::{ApplyAction, next_apply_action};
use crate::data::ShardHeader;

/// Checks that the state and the log of each replica can be read.
///
/// # Errors
/// Fails if the store is damaged or can't be read.
pub fn check_shards(store: &Arc<Store>, shards: usize) -> Result<()> {
    (0..shards).try_for_each(|shard| StoredShard::read_complete(store, shard as u8).map(drop))
}

/// Returns the position of the last entry in a replica's log. Its index is 0 if the replica has no data. Among a majority
/// of the replicas, the one with the highest term and then the highest index has every committed entry.
///
/// # Errors
/// Fails if the store is damaged or can't be read.
pub fn last_log_position(store: &Arc<Store>, shard: usize) -> Result<LogPosition> {
    Ok(StoredShard::read(store, shard as u8)?.last_position())
}

/// Returns the members that a replica would count in an election: those of the last change in its log, even if that
/// change isn't committed.
///
/// # Errors
/// Fails if the store is damaged or can't be read.
pub fn latest_members(store: &Arc<Store>, shard: usize) -> Result<GroupConfig> {
    let stored = StoredShard::read(store, shard as u8)?;
    let changed = stored
        .entries
        .iter()
        .rev()
        .find_map(|entry| match &entry.payload {
            Payload::Config(config) => Some((**config).clone()),
            _ => None,
        });
    Ok(changed.unwrap_or(stored.state.config))
}

/// Applies a replica's whole log, and returns an export of the result with its number of keys. The last entries may have
/// been acknowledged without this replica knowing that they are committed, so they are included.
///
/// Use it on a copy of the store. The replica must never run again, because it may have applied uncommitted entries.
///
/// # Errors
/// Fails if the store can't be read or written.
pub fn salvage_shard(store: &Arc<Store>, shard: usize) -> Result<(ShardExport, u64)> {
    let (mut disk, durable) =
        ShardDisk::open(Arc::clone(store), StoredShard::read(store, shard as u8)?)?;
    let first = disk.state.applied + 1;
    let unapplied = durable
        .entries
        .into_iter()
        .skip_while(|entry| entry.position.index < first);
    // In a repaired store, this stops at the first gap in the log.
    let entries: Vec<_> = (first..)
        .zip(unapplied)
        .map_while(|(index, entry)| (entry.position.index == index).then_some(entry))
        .collect();
    loop {
        let rest = &entries[(disk.state.applied + 1 - first) as usize..];
        match next_apply_action(rest) {
            ApplyAction::Apply(count) => _ = disk.apply_entries(&rest[..count])?,
            ApplyAction::Skip(count) => disk.skip_entries(count)?,
            ApplyAction::Wait => break,
        }
    }
    let keys = ShardHeader::load(disk.region())?
        .key_counts()
        .iter()
        .map(|counts| counts.keys)
        .sum();
    Ok((ShardExport::new(&disk)?, keys))
}
