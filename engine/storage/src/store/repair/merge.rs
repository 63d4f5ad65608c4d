//! Merges SSTables whose levels are unknown into one sorted run.
//!
//! A get stops at the first run that has its key, so runs must be ordered from newest to oldest. The SSTables' metadata
//! can't restore that order: an SSTable in a deep level can hold a recent write to one key and an outdated version of
//! another. A merge compares the sequence numbers of each key's versions instead.

use core::cmp::Reverse;
use std::sync::Arc;

use crate::Result;
use crate::cursor::EntryCursor;
use crate::describe::{FileId, TableMeta};
use crate::levels::{RunPlace, SortedRun};
use crate::merge::{MergeCursor, RangeDeletes};
use crate::store::inspect;
use crate::store::source::MergeSource;
use crate::table::{
    Compression, FillCache, TableBuilder, TableCache, TableOptions, table_file_name,
};
use crate::vfs::Vfs;

/// The size at which the merge starts a new SSTable, in bytes.
pub(super) const MERGED_TABLE_BYTES: u64 = 64 << 20;
/// The number of files that the table cache keeps open. Each input run also keeps one open.
const CACHED_FILES_MAX: usize = 16;

/// Returns non-overlapping SSTables that hold the newest version of each key in `tables`. New files are numbered from
/// `first_id` and have about `table_bytes` bytes.
///
/// The inputs stay on disk, and the outputs keep their tombstones and sequence numbers. After an interruption, merging
/// the inputs together with some of the outputs therefore gives the same data.
pub(super) fn merge_into_one_run(
    vfs: &Arc<dyn Vfs>,
    tables: Vec<Arc<TableMeta>>,
    first_id: FileId,
    table_bytes: u64,
) -> Result<Vec<Arc<TableMeta>>> {
    let options = TableOptions {
        compression: Compression::Lz4,
        created_ms: tables
            .iter()
            .map(|table| table.created_ms)
            .max()
            .unwrap_or(0),
        ..TableOptions::default()
    };
    let mut runs = group_into_runs(tables);
    if runs.len() <= 1 {
        return Ok(runs.pop().unwrap_or_default());
    }
    let (mut cursor, range_deletes) = open_runs(vfs, runs)?;
    let mut merged = Vec::new();
    let mut from = Vec::new();
    let mut key = Vec::new();
    cursor.seek_first()?;
    for id in first_id.. {
        let mut table = TableBuilder::new(vfs.open(&table_file_name(id))?, options.clone());
        while let Some(newest) = cursor.entry()
            && (table.is_empty() || table.estimated_bytes() < table_bytes)
        {
            newest.key.clone_into(&mut key);
            table.add(newest)?;
            while cursor.entry().is_some_and(|entry| entry.key == key) {
                cursor.next()?;
            }
        }
        let next_key = cursor.entry().map(|entry| entry.key);
        for delete in range_deletes.clip(&from, next_key).iter() {
            table.add_range_delete(delete.clone())?;
        }
        merged.push(Arc::new(table.finish(id)?));
        let Some(next_key) = next_key else { break };
        next_key.clone_into(&mut from);
    }
    vfs.sync_dir()?;
    Ok(merged)
}

/// Groups SSTables that don't overlap, so that the merge has fewer files open at once. Newer files come first, which
/// decides between two versions whose sequence numbers were both reset to 0 by compaction.
fn group_into_runs(mut tables: Vec<Arc<TableMeta>>) -> Vec<Vec<Arc<TableMeta>>> {
    tables.sort_by_key(|table| Reverse(table.id));
    let mut runs: Vec<Vec<Arc<TableMeta>>> = Vec::new();
    for table in tables {
        let overlaps = |other: &Arc<TableMeta>| other.touches(&table.smallest, &table.end);
        let last_overlap = runs.iter().rposition(|run| run.iter().any(overlaps));
        match runs.get_mut(last_overlap.map_or(0, |index| index + 1)) {
            Some(run) => run.push(table),
            None => runs.push(vec![table]),
        }
    }
    runs
}

/// Returns a cursor over the entries of all runs, and their range tombstones.
fn open_runs(
    vfs: &Arc<dyn Vfs>,
    runs: Vec<Vec<Arc<TableMeta>>>,
) -> Result<(MergeCursor<MergeSource>, RangeDeletes)> {
    let cache = TableCache::new(
        Arc::clone(vfs),
        inspect::uncached_context(),
        CACHED_FILES_MAX,
    );
    let mut sources = Vec::new();
    let mut range_deletes = Vec::new();
    for (run, tables) in (0..).zip(runs) {
        let tables: Vec<_> = tables.into_iter().map(|meta| cache.handle(meta)).collect();
        for table in tables.iter().filter(|table| table.meta().range_deletes > 0) {
            range_deletes.push(table.reader_arc()?.range_deletes().clone());
        }
        let all = 0..tables.len();
        let run = SortedRun::new(RunPlace { level: 0, run }, tables)?;
        sources.push(MergeSource::for_run(&Arc::new(run), all, FillCache::No));
    }
    Ok((
        MergeCursor::new(sources),
        RangeDeletes::union(&range_deletes).condense(&[]),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::manifest::{Manifest, VersionEdit};
    use crate::storage::{Durability, Options, Store, WriteBatch};
    use crate::vfs::MemoryDisk;

    #[test]
    fn a_range_tombstone_is_split_across_the_merged_sstables() {
        let vfs: Arc<dyn Vfs> = Arc::new(MemoryDisk::new());
        let store = Store::open(Arc::clone(&vfs), Options::small()).unwrap();
        let keys = [b"a", b"b", b"c", b"d", b"e"];
        for key in keys {
            store.put(key, b"old").unwrap();
        }
        store.flush().unwrap();
        let mut batch = WriteBatch::new();
        batch.delete_range(b"b", b"e");
        store.write(&batch, Durability::Fsync).unwrap();
        store.put(b"c", b"new").unwrap();
        store.flush().unwrap();
        let expected = store.multi_get(&keys).unwrap();
        drop(store);

        let state = Manifest::inspect(&*vfs).unwrap();
        let tables = state.levels.tables().map(|(_, meta)| Arc::clone(meta));
        let merged = merge_into_one_run(&vfs, tables.collect(), 100, 1).unwrap();
        assert_eq!(merged.len(), keys.len());
        let place = RunPlace { level: 0, run: 99 };
        let edit = VersionEdit {
            added: merged.into_iter().map(|meta| (place, meta)).collect(),
            last_sequence: Some(state.last_sequence),
            log_min: Some(state.log_min),
            ..VersionEdit::default()
        };
        Manifest::replace(Arc::clone(&vfs), &edit).unwrap();
        let store = Store::open(vfs, Options::small()).unwrap();
        assert_eq!(store.multi_get(&keys).unwrap(), expected);
    }
}
