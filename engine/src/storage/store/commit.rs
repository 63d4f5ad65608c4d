//! Commits: the manifest first, then the view, then what became obsolete.

use std::sync::{Arc, Mutex};

use super::env::StoreEnv;
use super::jobs::{JobTarget, UpkeepJob};
use super::view::Sealed;
use super::{Store, lock};
use crate::Result;
use crate::storage::compact::{CompactionPlan, TableChange};
use crate::storage::describe::TableMeta;
use crate::storage::levels::{Levels, RunPlace};
use crate::storage::manifest::{Manifest, VersionEdit};
use crate::storage::table::{TableCache, TableHandle, table_file_name};
use crate::storage::wal::log_file_name;

/// A smaller table is opened in no time, bytes.
const OPENED_AHEAD_BYTES_MIN: u64 = 1 << 20;

/// The tables of an open store: what the manifest says of them, and those that are still read although it names them no
/// more.
#[derive(Debug)]
pub(super) struct TableSet {
    pub(super) manifest: Mutex<Manifest>,
    pub(super) cache: Arc<TableCache>,
    /// Tables that left the view and may still be read by older views and ranges.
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

    /// Commits what a job wrote.
    pub(super) fn commit(&self, store: &Store, job: &mut UpkeepJob) -> Result<()> {
        let handle = |meta: &TableMeta| self.cache.handle(Arc::new(meta.clone()));
        let written: Vec<_> = job.merge.written().iter().map(handle).collect();
        let bytes: u64 = written.iter().map(|table| table.meta().bytes).sum();
        let counters = &store.env.counters;
        self.open_for_gets(&written);
        match &job.target {
            JobTarget::Flush(sealed) => {
                self.change(store, Some(sealed), |_| {
                    let run = written.first().map_or(0, |table| table.meta().id);
                    let place = RunPlace { level: 0, run };
                    TableChange {
                        added: written.into_iter().map(|table| (place, table)).collect(),
                        removed: Vec::new(),
                    }
                })?;
                counters.flushes.add(1);
                counters.flush_bytes.add(bytes);
                // The tables are committed: what is left over in the log is only space.
                let obsolete = lock(&store.writer).retire(store, sealed.log_next);
                for segment in obsolete {
                    // What cannot be removed now is an orphan, which the next open removes.
                    let _ = store.env.vfs.remove(&log_file_name(segment));
                }
            }
            JobTarget::Compact { plan, fresh } => {
                self.change(store, None, |levels| plan.change(levels, written, *fresh))?;
                counters.compactions.add(1);
                counters.compaction_write_bytes.add(bytes);
            }
        }
        job.merge.release();
        Ok(())
    }

    /// In a store that is asked for keys, loads the filters and indexes of large tables before a get has to. Beside
    /// an overwrite that takes a third off the slowest get of a thousand.
    fn open_for_gets(&self, tables: &[Arc<TableHandle>]) {
        let counts = self.cache.context().counters.counts();
        if counts.filter_checks + counts.searches == 0 {
            return;
        }
        for table in tables {
            if table.meta().bytes >= OPENED_AHEAD_BYTES_MIN {
                // What fails here fails again for the get, which reports it.
                let _ = table.reader();
            }
        }
    }

    /// Carries out a plan that only moves or drops tables.
    pub(super) fn carry_out(&self, store: &Store, plan: &CompactionPlan) -> Result<()> {
        let fresh = store.env.new_file();
        self.change(store, None, |levels| plan.change(levels, Vec::new(), fresh))?;
        let tables = plan.files().count() as u64;
        match plan {
            CompactionPlan::Drop { .. } => store.env.counters.tables_dropped.add(tables),
            _ => store.env.counters.moves.add(tables),
        }
        Ok(())
    }

    /// Writes a change of the levels to the manifest, then shows it to readers.
    fn change(
        &self,
        store: &Store,
        flushed: Option<&Arc<Sealed>>,
        change: impl FnOnce(&Levels<Arc<TableHandle>>) -> TableChange<Arc<TableHandle>>,
    ) -> Result<()> {
        // Whoever changes the levels holds the manifest.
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
            next_file: Some(store.env.next_file()),
            last_sequence: flushed.and_then(|sealed| sealed.memtable.sequence_max()),
        };
        // Made before the edit is written: what the manifest holds must be what it can be read back as.
        let levels = before.levels.apply(added, &removed)?;
        if !edit.added.is_empty() {
            // A failed sync drops names that others wait for too, and no later one brings them back.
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
        blocks.expect_table_bytes(levels.bytes_total());
        store.views.install(levels, flushed);
        drop(manifest);
        lock(&self.graveyard).extend(buried);
        Ok(())
    }

    /// Removes the files of tables that nobody reads any more.
    pub(super) fn bury(&self, env: &StoreEnv) {
        let unread = |table: &mut Arc<TableHandle>| Arc::strong_count(table) == 1;
        let dead: Vec<_> = lock(&self.graveyard).extract_if(.., unread).collect();
        for table in dead {
            // What cannot be removed now is an orphan, which the next open removes.
            let _ = env.vfs.remove(&table_file_name(table.meta().id));
        }
    }
}
