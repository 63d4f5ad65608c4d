//! The merge behind flushes and compactions. It reads a memtable or several sorted runs, writes non-overlapping
//! SSTables, and can be paused after any entry.

use core::fmt;

use std::sync::Arc;

use super::Store;
use super::source::MergeSource;
use super::table_options::{flush_table_options, table_options};
use super::view::{SealedMemtable, View};
use crate::compact::{CompactionPlan, Cutter, older_tables_outside};
use crate::describe::{FileId, TableMeta};
use crate::entry::Entry;
use crate::levels::SortedRun;
use crate::merge::{MergeCursor, RangeDeletes, Retain, RetainOptions};
use crate::table::{FillCache, TableBuilder, TableOptions, table_file_name};
use crate::{Error, Result};

/// The per-entry overhead, in bytes, that is charged to a step's budget on top of the key and value sizes.
const ENTRY_BYTES: u64 = 16;

/// The result of one merge step: how many bytes it processed, and whether the merge is finished.
#[derive(Clone, Copy, Debug)]
pub(super) struct MergeProgress {
    pub(super) bytes: u64,
    pub(super) done: bool,
}

pub(super) struct MergeJob {
    stream: Retain<MergeCursor<MergeSource>, IsBottom>,
    output: MergeOutput,
}

/// A predicate that returns true if no SSTable outside the merge's inputs can hold an older version of the key.
type IsBottom = Box<dyn FnMut(&[u8]) -> bool + Send>;

/// Writes the output of a merge to a series of SSTables, in key order.
struct MergeOutput {
    options: TableOptions,
    cutter: Option<Cutter>,
    /// The range tombstones that must be kept in the output.
    deletes: RangeDeletes,
    open: Option<(FileId, TableBuilder)>,
    /// The lower bound of the key range of the SSTable currently being written.
    from: Vec<u8>,
    last_key: Vec<u8>,
    written: Vec<TableMeta>,
    /// The IDs of all output files created so far, so that they can be deleted if the merge fails.
    begun: Vec<FileId>,
}

impl MergeJob {
    /// Creates a job that flushes a sealed memtable to a new sorted run in level 0.
    pub(super) fn for_flush(store: &Store, sealed: &SealedMemtable) -> Self {
        let memtable = &sealed.memtable;
        let sources = vec![MergeSource::Memtable(memtable.cursor())];
        let deletes = sealed.deletes.get_or_rebuild(memtable);
        // A flush is never bottommost: its tombstones may shadow keys in any older run, so they must be kept.
        let bottom: IsBottom = Box::new(|_| false);
        let stream = Retain::new(
            MergeCursor::new(sources),
            &deletes,
            bottom,
            version_retention_options(store, 0),
        );
        let surviving = stream.surviving_range_deletes(&[], None, |_, _| false);
        Self {
            output: MergeOutput::new(flush_table_options(store, memtable), None, surviving),
            stream,
        }
    }

    /// Creates a job that compacts the input runs of `plan` into a single sorted run.
    pub(super) fn for_compaction(
        store: &Store,
        view: &View,
        plan: &CompactionPlan,
    ) -> Result<Self> {
        let CompactionPlan::Merge {
            target_level,
            created_ms,
            ..
        } = *plan
        else {
            return Err(Error::invalid(
                "a compaction job requires a merge plan, not a move or a drop",
            ));
        };
        let mut sources = Vec::new();
        let mut deletes = Vec::new();
        for input in plan.inputs() {
            let Some(run) = view.levels.run(input.place()) else {
                return Err(Error::corruption(
                    "the compaction plan refers to a sorted run that does not exist",
                ));
            };
            let taken = run.tables().iter();
            let taken = taken.filter(|table| input.tables.contains(&table.meta().id));
            let taken = SortedRun::new(input.place(), taken.cloned().collect())?;
            for table in taken.tables() {
                if table.meta().range_deletes > 0 {
                    deletes.push(table.reader_arc()?);
                }
                store
                    .env
                    .counters
                    .compaction_read_bytes
                    .add(table.meta().bytes);
            }
            let all = 0..taken.tables().len();
            sources.push(MergeSource::for_run(&Arc::new(taken), all, FillCache::No));
        }
        let deletes = RangeDeletes::union(deletes.iter().map(|table| table.range_deletes()));
        let older = older_tables_outside(&view.levels, plan);
        let mut below = older.clone();
        let bottom: IsBottom = Box::new(move |key| !below.may_contain_key(key));
        let options = TableOptions {
            created_ms,
            ..table_options(store, target_level)
        };
        let stream = Retain::new(
            MergeCursor::new(sources),
            &deletes,
            bottom,
            version_retention_options(store, target_level),
        );
        let surviving = stream
            .surviving_range_deletes(&[], None, |from, to| !older.may_overlap_range(from, to));
        let cutter = Cutter::new(&view.levels, plan);
        Ok(Self {
            output: MergeOutput::new(options, Some(cutter), surviving),
            stream,
        })
    }

    /// Merges about `budget_bytes` of input, and at least one entry. When the input is exhausted, finishes the last
    /// SSTable.
    pub(super) fn run_merge_step(
        &mut self,
        store: &Store,
        budget_bytes: u64,
    ) -> Result<MergeProgress> {
        let mut bytes = 0;
        while let Some(entry) = self.stream.next()? {
            bytes += (entry.key.len() + entry.value.len()) as u64 + ENTRY_BYTES;
            self.output.add_entry(store, entry)?;
            if bytes >= budget_bytes {
                return Ok(MergeProgress { bytes, done: false });
            }
        }
        self.output.finish_last_table(store)?;
        Ok(MergeProgress { bytes, done: true })
    }

    /// Returns the metadata of the output SSTables. The list is complete only after the merge has finished.
    pub(super) fn output_tables(&self) -> &[TableMeta] {
        &self.output.written
    }

    /// Gives up ownership of the output files once they are committed, so that `discard` won't delete them.
    pub(super) fn mark_outputs_committed(&mut self) {
        self.output.begun.clear();
    }

    /// Deletes the output files of a failed merge.
    pub(super) fn discard_outputs(mut self, store: &Store) {
        self.output.open = None;
        for id in self.output.begun {
            // Ignore errors: the next open deletes any orphaned SSTable.
            let _ = store.env.vfs.remove(&table_file_name(id));
        }
    }
}

impl MergeOutput {
    fn new(options: TableOptions, cutter: Option<Cutter>, deletes: RangeDeletes) -> Self {
        Self {
            options,
            cutter,
            deletes,
            open: None,
            from: Vec::new(),
            last_key: Vec::new(),
            written: Vec::new(),
            begun: Vec::new(),
        }
    }

    fn add_entry(&mut self, store: &Store, entry: Entry<'_>) -> Result<()> {
        // Split the output only between different keys, so that all versions of a key stay in one SSTable.
        if let Some(cutter) = &mut self.cutter
            && (self.open.is_none() || entry.key != self.last_key)
        {
            let open = self.open.as_ref().map(|(_, table)| table.estimated_bytes());
            if cutter.ends_before(entry.key, open) {
                self.finish_table(Some(entry.key))?;
            }
            self.last_key.clear();
            self.last_key.extend_from_slice(entry.key);
        }
        self.get_or_open_builder(store)?.add(entry)
    }

    fn get_or_open_builder(&mut self, store: &Store) -> Result<&mut TableBuilder> {
        if self.open.is_none() {
            let id = store.env.allocate_file_id();
            self.begun.push(id);
            let file = store.env.vfs.open(&table_file_name(id))?;
            self.open = Some((id, TableBuilder::new(file, self.options.clone())));
        }
        let (_, builder) = self
            .open
            .as_mut()
            .expect("the compaction's output SSTable must be open");
        Ok(builder)
    }

    /// Finishes the current SSTable. `next` is the first key of the following SSTable, or `None` if this is the last
    /// one.
    fn finish_table(&mut self, next: Option<&[u8]>) -> Result<()> {
        if let Some((id, mut table)) = self.open.take() {
            for delete in self.deletes.clip(&self.from, next).iter() {
                table.add_range_delete(delete.clone())?;
            }
            self.written.push(table.finish(id)?);
        }
        self.from.clear();
        self.from.extend_from_slice(next.unwrap_or_default());
        Ok(())
    }

    fn finish_last_table(&mut self, store: &Store) -> Result<()> {
        if !self.deletes.clip(&self.from, None).is_empty() {
            self.get_or_open_builder(store)?;
        }
        self.finish_table(None)
    }
}

impl fmt::Debug for MergeJob {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("MergeJob")
            .field("written", &self.output.written)
            .finish_non_exhaustive()
    }
}

/// Returns the options that decide which versions a merge must keep.
///
/// The snapshot list is read after the merge's inputs were chosen, and every input entry is already visible to readers.
/// A snapshot taken later therefore needs only the newest version of each key, so it is safe to miss.
fn version_retention_options(store: &Store, level: u8) -> RetainOptions {
    RetainOptions {
        snapshots: store.snapshots.live_sequences(),
        now_ms: store.env.now_ms(),
        level,
        filter: store.env.options.compaction_filter.clone(),
    }
}
