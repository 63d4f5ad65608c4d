//! Frees the space under range tombstones. A tombstone is tiny however much it deletes, so it reaches none of the size
//! limits that trigger a flush or a compaction.

use super::Store;
use crate::Result;
use crate::merge::RangeDeletes;

/// Flushes the memtables and schedules compactions, if range tombstones hide at least `bytes_min` and at least half of
/// the SSTables' bytes. The work is then in proportion to the space that it frees. Returns whether that was the case.
///
/// The compactions are those that speed up scans, which have the lowest priority. Call this periodically, because one
/// call may not pay for all of them.
///
/// # Errors
/// Same as [`Store::flush`]. It also fails if an SSTable's index can't be read.
pub fn reclaim_deleted_ranges(store: &Store, bytes_min: u64) -> Result<bool> {
    let total = store.stats().table_bytes();
    if total < bytes_min || estimate_deleted_bytes(store)? < bytes_min.max(total / 2) {
        return Ok(false);
    }
    store.flush()?;
    store
        .env
        .scan_debt
        .raise_to(2 * store.stats().table_bytes());
    store.maintenance.notify_listener();
    Ok(true)
}

/// Returns the size of the blocks that range tombstones hide from every reader. It reads no data block.
fn estimate_deleted_bytes(store: &Store) -> Result<u64> {
    let view = store.views.load_full();
    let tables = || view.levels.tables().map(|(_, table)| table);
    let mut sets = vec![view.active_deletes.get_or_rebuild(&view.active)];
    for table in tables().filter(|table| table.meta().range_deletes > 0) {
        sets.push(table.reader_arc()?.range_deletes().clone());
    }
    let deletes = RangeDeletes::union(&sets);
    let oldest_snapshot = store.snapshots.live_sequences().first().copied();
    let mut bytes = 0;
    for table in tables() {
        // The tombstones are ordered by their first keys, and can overlap.
        let mut counted_to = 0;
        for delete in deletes.iter().filter(|delete| {
            delete.sequence > table.meta().sequence_max
                && oldest_snapshot.is_none_or(|oldest| delete.sequence <= oldest)
                && table.meta().touches(&delete.from, &delete.to)
        }) {
            let reader = table.reader_arc()?;
            let from = reader.approximate_offset(&delete.from)?.max(counted_to);
            counted_to = reader.approximate_offset(&delete.to)?.max(from);
            bytes += counted_to - from;
        }
    }
    Ok(bytes)
}
