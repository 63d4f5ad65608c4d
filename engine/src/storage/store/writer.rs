//! The one ordered writer: log, then memtable. It is used under its lock.

use std::sync::Arc;

use super::Store;
use super::view::{DeleteSet, Sealed};
use crate::base::hash::hash64;
use crate::storage::WriteBatch;
use crate::storage::describe::FileId;
use crate::storage::entry::{EntryKind, NEVER_MS, SEQUENCE_MAX, Sequence};
use crate::storage::memtable::Memtable;
use crate::storage::options::Durability;
use crate::storage::wal::{
    self, AppendMode, BatchOperation, BatchOperations, Preallocation, Retired, SegmentOptions,
    SegmentWriter, SyncHandle,
};
use crate::{Error, Result};

/// What only one thread at a time may touch.
#[derive(Debug)]
pub(super) struct StoreWriter {
    segment: SegmentWriter,
    /// Segments that hold what no table holds yet, oldest first; the last is being written.
    segments: Vec<FileId>,
    /// Obsolete segments that wait to be overwritten.
    recycled: Vec<String>,
    /// Closed segments that are not known to be synced, and not in tables; oldest first.
    unsynced: Vec<(FileId, SyncHandle)>,
    /// The segment that was being written at the last sync.
    synced_in: Option<FileId>,
    next_sequence: Sequence,
    /// The highest sequence that some writer waits to see synced.
    promised: Sequence,
    active: Arc<Memtable>,
}

/// A write's place in the order.
pub(super) struct LogPosition {
    pub(super) last: Sequence,
    /// Earlier writes up to here must be durable before this one may be seen.
    pub(super) promised: Sequence,
}

impl StoreWriter {
    /// Goes on behind the write `last`, in `segment`, the last of `segments`.
    pub(super) fn new(
        segment: SegmentWriter,
        segments: Vec<FileId>,
        last: Sequence,
        active: Arc<Memtable>,
    ) -> Self {
        Self {
            segment,
            segments,
            recycled: Vec::new(),
            unsynced: Vec::new(),
            synced_in: None,
            next_sequence: last + 1,
            promised: 0,
            active,
        }
    }

    pub(super) fn last_sequence(&self) -> Sequence {
        self.next_sequence - 1
    }

    pub(super) fn write_ahead(&mut self, store: &Store) {
        self.segment.write_ahead(store.env.options.log_ahead);
    }

    pub(super) fn append(
        &mut self,
        store: &Store,
        batch: &WriteBatch,
        durability: Durability,
    ) -> Result<LogPosition> {
        let env = &store.env;
        if self.active.bytes() >= env.options.memtable_bytes {
            self.rotate(store)?;
        }
        let first = self.next_sequence;
        let last = first + batch.len() as u64 - 1;
        if last > SEQUENCE_MAX {
            return Err(Error::Overloaded {
                detail: format!("this store has done {SEQUENCE_MAX} writes: copy it to a new one"),
            });
        }
        let mode = match durability {
            Durability::Memory => AppendMode::Buffer,
            Durability::Os | Durability::Fsync => AppendMode::WriteThrough,
        };
        if durability == Durability::Fsync {
            self.write_ahead(store);
        }
        let before = self.segment.bytes();
        let synced = store.commits.synced();
        let payload = batch.payload();
        match self
            .segment
            .append(first, batch.len(), payload, synced, mode)
        {
            Ok(()) => env.counters.log_bytes.add(self.segment.bytes() - before),
            Err(full @ Error::DiskFull { .. }) => return Err(full),
            Err(why) => return Err(env.poison(&why)),
        }
        insert(&self.active, first, batch.operations());
        env.counters.writes.add(batch.len() as u64);
        env.counters.user_bytes.add(batch.user_bytes() as u64);
        self.next_sequence = last + 1;
        let promised = self.promised;
        if durability == Durability::Fsync {
            self.promised = last;
        }
        Ok(LogPosition { last, promised })
    }

    /// Seals the memtable, unless it is empty.
    ///
    /// # Errors
    /// As [`rotate`](Self::rotate).
    pub(super) fn seal(&mut self, store: &Store) -> Result<()> {
        if self.active.is_empty() {
            return Ok(());
        }
        self.rotate(store)
    }

    /// Seals the memtable and begins another, with a log segment of its own.
    ///
    /// # Errors
    /// [`Error::DiskFull`]: nothing changed. Any other poisons the store, since a failed sync of the folder drops
    /// names that others wait for too.
    fn rotate(&mut self, store: &Store) -> Result<()> {
        let segment = match self.next_segment(store) {
            Ok(segment) => segment,
            Err(full @ Error::DiskFull { .. }) => return Err(full),
            Err(why) => return Err(store.env.poison(&why)),
        };
        let id = segment.id();
        let closed = core::mem::replace(&mut self.segment, segment);
        self.unsynced.push((closed.id(), closed.sync_handle()));
        self.segments.push(id);
        let active = Arc::new(Memtable::new(store.env.options.memtable_bytes));
        let sealed = Arc::new(Sealed {
            memtable: core::mem::replace(&mut self.active, Arc::clone(&active)),
            log_next: id,
            deletes: DeleteSet::default(),
        });
        store.views.seal(sealed, active);
        store.upkeep.announce();
        Ok(())
    }

    fn next_segment(&mut self, store: &Store) -> Result<SegmentWriter> {
        self.segment.flush_buffer()?;
        let options = SegmentOptions {
            id: store.env.new_file(),
            first_sequence: self.next_sequence,
            durable_sequence: store.commits.synced(),
            ahead: Preallocation::Nothing,
            recycled: self.recycled.pop(),
        };
        SegmentWriter::create(&*store.env.vfs, &options)
    }

    /// What to sync for `wanted` to be durable, and all before it, oldest first; and up to where all is durable then.
    pub(super) fn pending_sync(&mut self, wanted: Sequence) -> Result<(Vec<SyncHandle>, Sequence)> {
        match self.segment.flush_buffer() {
            // There is no room for later writes that wait in the buffer; those that were asked for are in the file.
            Err(Error::DiskFull { .. }) if self.segment.written_sequence() >= wanted => {}
            flushed => flushed?,
        }
        self.synced_in = Some(self.segment.id());
        let mut segments: Vec<_> = self.unsynced.drain(..).map(|(_, file)| file).collect();
        segments.push(self.segment.sync_handle());
        Ok((segments, self.segment.written_sequence()))
    }

    /// Lets go of the log segments before `log_next`, whose writes are all in tables. Those that are returned are for the
    /// caller to remove, which takes too long for this lock.
    ///
    /// Only a log that is synced gains by a recycled file. One that is not loses: a small write to a page that has left
    /// the system's cache waits until the disk has read it. Under a cap on memory a fill is 1.55 times as fast without.
    pub(super) fn retire(&mut self, store: &Store, log_next: FileId) -> Vec<FileId> {
        self.unsynced.retain(|(id, _)| *id >= log_next);
        let keep = self.segments.partition_point(|segment| *segment < log_next);
        let (synced, never_synced): (Vec<_>, _) =
            (self.segments.drain(..keep)).partition(|id| Some(*id) <= self.synced_in);
        for segment in synced {
            // What cannot be retired now is an orphan, which the next open removes.
            if let Ok(Retired::Kept(name)) = wal::retire(&*store.env.vfs, segment) {
                self.recycled.push(name);
            }
        }
        never_synced
    }

    /// Says in the log that it ends here.
    pub(super) fn close(&mut self, store: &Store) -> Result<()> {
        self.segment.close()?;
        store.env.close();
        for spare in self.recycled.drain(..) {
            store.env.vfs.remove(&spare)?;
        }
        Ok(())
    }
}

/// Puts operations into `memtable`, the first of them with the sequence `first`.
pub(super) fn insert(memtable: &Memtable, first: Sequence, operations: BatchOperations<'_>) {
    let mut writer = memtable.writer();
    for (operation, sequence) in operations.zip(first..) {
        match operation {
            BatchOperation::Put {
                key,
                value,
                deadline_ms,
            } => writer.insert(
                key,
                hash64(key),
                sequence,
                EntryKind::Put,
                deadline_ms,
                value,
            ),
            BatchOperation::Delete { key } => {
                writer.insert(key, hash64(key), sequence, EntryKind::Delete, NEVER_MS, &[]);
            }
            BatchOperation::DeleteRange { from, to } => {
                writer.insert_range_delete(from, to, sequence)
            }
        }
    }
}
