//! Commits the results of flushes and compactions: write the manifest edit, publish the new read view, then delete the
//! obsolete files.

use std::sync::{Arc, Mutex};

use super::env::StoreEnv;
use super::jobs::{JobTarget, MaintenanceJob};
use super::view::SealedMemtable;
use super::{Store, lock};
use crate::Result;
use crate::compact::{CompactionPlan, TableChange};
use crate::describe::TableMeta;
use crate::levels::{Levels, RunPlace};
use crate::manifest::{Manifest, VersionEdit};
use crate::table::{TableCache, TableHandle, table_file_name};
use crate::wal::log_file_name;

/// The minimum size, in bytes, of a new SSTable that is opened eagerly. Smaller ones are fast enough to open on first
/// use.
const OPENED_AHEAD_BYTES_MIN: u64 = 1 << 20;

/// The SSTables of an open store: the live ones listed in the manifest, and obsolete ones that readers are still using.
#[derive(Debug)]
pub(super) struct TableSet {
    pub(super) manifest: Mutex<Manifest>,
    pub(super) cache: Arc<TableCache>,
    /// Obsolete SSTables that can't be deleted yet because older views or scans may still be reading them.
    graveyard: Mutex<Vec<Arc<TableHandle>>>,
}

impl TableSet {
    pub(super) fn new(manifest: Manifest, cache: Arc<TableCache>) -> Self {
        Self {
            manifest: Mutex::new(manifest),
            cache,
            graveyard: Mutex::default(),
        }
    }

    /// Commits the output SSTables of a finished flush or compaction.
    pub(super) fn commit_job_output(&self, store: &Store, job: &mut MaintenanceJob) -> Result<()> {
        let handle = |meta: &TableMeta| self.cache.handle(Arc::new(meta.clone()));
        let written: Vec<_> = job.merge.output_tables().iter().map(handle).collect();
        let bytes: u64 = written.iter().map(|table| table.meta().bytes).sum();
        let counters = &store.env.counters;
        self.preload_filters_and_indexes(&written);
        match &job.target {
            JobTarget::Flush(sealed) => {
                self.commit_change(store, Some(sealed), |_| {
                    let run = written.first().map_or(0, |table| table.meta().id);
                    let place = RunPlace { level: 0, run };
                    TableChange {
                        added: written.into_iter().map(|table| (place, table)).collect(),
                        removed: Vec::new(),
                    }
                })?;
                counters.flushes.add(1);
                counters.flush_bytes.add(bytes);
                // The flush is committed, so the memtable's WAL segments can be deleted. Failing to delete them only
                // wastes space.
                let obsolete = lock(&store.writer).retire_wal_segments(store, sealed.log_next);
                for segment in obsolete {
                    // Ignore errors: the next open deletes any orphaned WAL segment.
                    let _ = store.env.vfs.remove(&log_file_name(segment));
                }
            }
            JobTarget::Compact { plan, fresh } => {
                self.commit_change(store, None, |levels| {
                    plan.to_table_change(levels, written, *fresh)
                })?;
                counters.compactions.add(1);
                counters.compaction_write_bytes.add(bytes);
            }
        }
        job.merge.mark_outputs_committed();
        Ok(())
    }

    /// Preloads the Bloom filters and indexes of large new SSTables, which lowers the tail latency of gets. Does
    /// nothing if the store hasn't served any SSTable lookups yet.
    fn preload_filters_and_indexes(&self, tables: &[Arc<TableHandle>]) {
        let counts = self.cache.context().counters.counts();
        if counts.filter_checks + counts.searches == 0 {
            return;
        }
        for table in tables {
            if table.meta().bytes >= OPENED_AHEAD_BYTES_MIN {
                // Ignore errors: a get that needs this SSTable will hit the same error and report it.
                let _ = table.reader();
            }
        }
    }

    /// Applies a compaction plan that only moves or drops SSTables, without rewriting any.
    pub(super) fn apply_trivial_plan(&self, store: &Store, plan: &CompactionPlan) -> Result<()> {
        let fresh = store.env.allocate_file_id();
        self.commit_change(store, None, |levels| {
            plan.to_table_change(levels, Vec::new(), fresh)
        })?;
        let tables = plan.files().count() as u64;
        match plan {
            CompactionPlan::Drop { .. } => store.env.counters.tables_dropped.add(tables),
            _ => store.env.counters.moves.add(tables),
        }
        Ok(())
    }

    /// Commits a change to the levels in the manifest, then publishes it to readers.
    fn commit_change(
        &self,
        store: &Store,
        flushed: Option<&Arc<SealedMemtable>>,
        change: impl FnOnce(&Levels<Arc<TableHandle>>) -> TableChange<Arc<TableHandle>>,
    ) -> Result<()> {
        // The manifest lock serializes all changes to the levels.
        let mut manifest = lock(&self.manifest);
        let before = store.views.load_full();
        let TableChange { added, removed } = change(&before.levels);
        let gone: Vec<_> = removed
            .iter()
            .filter_map(|id| before.levels.find(*id))
            .collect();
        let edit = VersionEdit {
            added: added
                .iter()
                .map(|(place, table)| (*place, Arc::clone(table.meta())))
                .collect(),
            removed: gone
                .iter()
                .map(|(place, table)| (*place, table.meta().id))
                .collect(),
            log_min: flushed.map(|sealed| sealed.log_next),
            next_file: Some(store.env.peek_file_id()),
            last_sequence: flushed.and_then(|sealed| sealed.memtable.sequence_max()),
        };
        // Apply the change in memory first to validate it. An invalid edit in the manifest would make recovery fail.
        let levels = before.levels.apply(added, &removed)?;
        if !edit.added.is_empty() {
            // Make the new SSTables' directory entries durable first. A failure poisons the store, because it can also
            // lose other threads' pending entries, and a later fsync won't restore them.
            store.sync_folder()?;
        }
        if let Err(why) = manifest.commit(&edit) {
            let unknown = manifest.is_poisoned();
            return Err(if unknown { store.env.poison(&why) } else { why });
        }
        let buried: Vec<_> = gone
            .into_iter()
            .filter(|(_, table)| levels.find(table.meta().id).is_none())
            .map(|(_, table)| Arc::clone(table))
            .collect();
        let blocks = &self.cache.context().cache;
        blocks.update_fits_all_tables(levels.bytes_total());
        store.views.publish_levels(levels, flushed);
        drop(manifest);
        lock(&self.graveyard).extend(buried);
        Ok(())
    }

    /// Deletes the files of obsolete SSTables that no reader is using anymore.
    pub(super) fn delete_obsolete_files(&self, env: &StoreEnv) {
        let unread = |table: &mut Arc<TableHandle>| Arc::strong_count(table) == 1;
        let dead: Vec<_> = lock(&self.graveyard).extract_if(.., unread).collect();
        for table in dead {
            // Ignore errors: the next open deletes any orphaned SSTable.
            let _ = env.vfs.remove(&table_file_name(table.meta().id));
        }
    }
}
