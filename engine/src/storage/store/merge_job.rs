//! A merge that can stop after any entry: a memtable or runs in, disjoint tables out.

use core::fmt;

use std::sync::Arc;

use super::Store;
use super::source::MergeSource;
use super::table_options::{flush_options, table_options};
use super::view::{Sealed, View};
use crate::storage::compact::{CompactionPlan, Cutter, older_tables_outside};
use crate::storage::describe::{FileId, TableMeta};
use crate::storage::entry::Entry;
use crate::storage::levels::SortedRun;
use crate::storage::merge::{MergeCursor, RangeDeletes, Retain, RetainOptions};
use crate::storage::table::{FillCache, TableBuilder, TableOptions, table_file_name};
use crate::{Error, Result};

/// What an entry costs beside its key and value, bytes: for budgets.
const ENTRY_BYTES: u64 = 16;

/// How far a step came.
#[derive(Clone, Copy, Debug)]
pub(super) struct MergeProgress {
    pub(super) bytes: u64,
    pub(super) done: bool,
}

pub(super) struct MergeJob {
    stream: Retain<MergeCursor<MergeSource>, IsBottom>,
    output: MergeOutput,
}

/// Whether no older version of a key is outside of the inputs.
type IsBottom = Box<dyn FnMut(&[u8]) -> bool + Send>;

/// The tables that a merge writes, in key order.
struct MergeOutput {
    options: TableOptions,
    cutter: Option<Cutter>,
    /// The range deletes that outlive the merge.
    deletes: RangeDeletes,
    open: Option<(FileId, TableBuilder)>,
    /// Where the open table's range begins.
    from: Vec<u8>,
    last_key: Vec<u8>,
    written: Vec<TableMeta>,
    /// Every file that was begun, so that a merge that fails leaves none.
    begun: Vec<FileId>,
}

impl MergeJob {
    /// A memtable becomes a run of level 0.
    pub(super) fn flush(store: &Store, sealed: &Sealed) -> Self {
        let memtable = &sealed.memtable;
        let sources = vec![MergeSource::Memtable(memtable.cursor())];
        let deletes = sealed.deletes.of(memtable);
        // A new run is never the bottom: what it deletes may stand in any run below.
        let bottom: IsBottom = Box::new(|_| false);
        let stream = Retain::new(
            MergeCursor::new(sources),
            &deletes,
            bottom,
            retain_options(store, 0),
        );
        let surviving = stream.surviving_range_deletes(&[], None, |_, _| false);
        Self {
            output: MergeOutput::new(flush_options(store, memtable), None, surviving),
            stream,
        }
    }

    /// Runs become one.
    pub(super) fn compaction(store: &Store, view: &View, plan: &CompactionPlan) -> Result<Self> {
        let CompactionPlan::Merge {
            target_level,
            created_ms,
            ..
        } = *plan
        else {
            return Err(Error::invalid("only a merge takes a job"));
        };
        let mut sources = Vec::new();
        let mut deletes = Vec::new();
        for input in plan.inputs() {
            let Some(run) = view.levels.run(input.place()) else {
                return Err(Error::corruption("a plan names a run that is not there"));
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
            sources.push(MergeSource::run(&Arc::new(taken), all, FillCache::No));
        }
        let deletes = RangeDeletes::union(deletes.iter().map(|table| table.range_deletes()));
        let older = older_tables_outside(&view.levels, plan);
        let mut below = older.clone();
        let bottom: IsBottom = Box::new(move |key| !below.holds(key));
        let options = TableOptions {
            created_ms,
            ..table_options(store, target_level)
        };
        let stream = Retain::new(
            MergeCursor::new(sources),
            &deletes,
            bottom,
            retain_options(store, target_level),
        );
        let surviving =
            stream.surviving_range_deletes(&[], None, |from, to| !older.holds_any(from, to));
        let cutter = Cutter::new(&view.levels, plan);
        Ok(Self {
            output: MergeOutput::new(options, Some(cutter), surviving),
            stream,
        })
    }

    /// Merges about `budget_bytes`, and at least one entry; past the last one, completes the last table.
    pub(super) fn advance(&mut self, store: &Store, budget_bytes: u64) -> Result<MergeProgress> {
        let mut bytes = 0;
        while let Some(entry) = self.stream.next()? {
            bytes += (entry.key.len() + entry.value.len()) as u64 + ENTRY_BYTES;
            self.output.add(store, entry)?;
            if bytes >= budget_bytes {
                return Ok(MergeProgress { bytes, done: false });
            }
        }
        self.output.finish(store)?;
        Ok(MergeProgress { bytes, done: true })
    }

    /// The tables, once it is done.
    pub(super) fn written(&self) -> &[TableMeta] {
        &self.output.written
    }

    /// Lets go of the files: the levels have them now.
    pub(super) fn release(&mut self) {
        self.output.begun.clear();
    }

    /// Removes the files of a merge that failed.
    pub(super) fn discard(mut self, store: &Store) {
        self.output.open = None;
        for id in self.output.begun {
            // What cannot be removed now is an orphan, which the next open removes.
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

    fn add(&mut self, store: &Store, entry: Entry<'_>) -> Result<()> {
        // All versions of a key stay in one table.
        if let Some(cutter) = &mut self.cutter
            && (self.open.is_none() || entry.key != self.last_key)
        {
            let open = self.open.as_ref().map(|(_, table)| table.estimated_bytes());
            if cutter.ends_before(entry.key, open) {
                self.complete(Some(entry.key))?;
            }
            self.last_key.clear();
            self.last_key.extend_from_slice(entry.key);
        }
        self.builder(store)?.add(entry)
    }

    fn builder(&mut self, store: &Store) -> Result<&mut TableBuilder> {
        if self.open.is_none() {
            let id = store.env.new_file();
            self.begun.push(id);
            let file = store.env.vfs.open(&table_file_name(id))?;
            self.open = Some((id, TableBuilder::new(file, self.options.clone())));
        }
        let (_, builder) = self.open.as_mut().expect("it was opened above");
        Ok(builder)
    }

    /// Ends the open table before the key `next`, or for good.
    fn complete(&mut self, next: Option<&[u8]>) -> Result<()> {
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

    fn finish(&mut self, store: &Store) -> Result<()> {
        if !self.deletes.clip(&self.from, None).is_empty() {
            self.builder(store)?;
        }
        self.complete(None)
    }
}

impl fmt::Debug for MergeJob {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("MergeJob")
            .field("written", &self.output.written)
            .finish_non_exhaustive()
    }
}

/// What a merge must keep. The snapshots are read after its inputs were chosen, and all of these are visible:
/// a snapshot that is taken later sees all of them.
fn retain_options(store: &Store, level: u8) -> RetainOptions {
    RetainOptions {
        snapshots: store.snapshots.held(),
        now_ms: store.env.now_ms(),
        level,
        filter: store.env.options.compaction_filter.clone(),
    }
}
