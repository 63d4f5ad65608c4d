//! The queue through which a node's replicas hand their writes to the driver's storage thread.
//!
//! The writes reach the store in order, and none is skipped, so a crash leaves a state that the node has really been in.
//! A replica therefore goes on as if a queued write had been made, with three exceptions:
//!
//! - Raft learns that an entry is stored only after the write, and after the fsync if it needs one.
//! - A leader keeps the changes in its overlay until the store has them.
//! - Whatever reads the store without that overlay first waits for the writes that it needs.

use core::sync::atomic::{AtomicU64, Ordering};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, OnceLock};

use bytes::Bytes;
use kvorum_base::{Error, Result};
use kvorum_storage::storage::internal::write_unlogged;
use kvorum_storage::storage::{Durability, Snapshot, Store, WriteBatch};

use crate::data::loader::lock;
use crate::data::{StoreRegion, decode_changes};
use crate::limits::QUEUED_WRITE_BYTES_MAX;

/// The memory that a queued write counts for in addition to its data, in bytes.
const WRITE_OVERHEAD_BYTES: usize = 128;

pub(super) type SnapshotSlot = Arc<OnceLock<Result<Snapshot>>>;

#[derive(Debug)]
pub(super) enum StoreWrite {
    Batch(WriteBatch, Durability),
    /// Writes a batch together with the changes that the commands of some log entries make to a region.
    Apply {
        batch: WriteBatch,
        commands: Vec<Bytes>,
        prefix: [u8; 2],
        /// The WAL stores this batch in place of the changes. It has the replica's state and any redo record.
        logged: WriteBatch,
    },
    /// Takes a snapshot that has exactly the earlier writes.
    Snapshot(SnapshotSlot),
}

impl StoreWrite {
    fn size_bytes(&self) -> usize {
        WRITE_OVERHEAD_BYTES
            + match self {
                Self::Batch(batch, _) => batch.record_bytes(),
                Self::Apply {
                    batch, commands, ..
                } => batch.record_bytes() + commands.iter().map(Bytes::len).sum::<usize>(),
                Self::Snapshot(_) => 0,
            }
    }

    /// Makes the write. After an error, it can be repeated.
    pub(super) fn run(&mut self, store: &Store) -> Result<()> {
        match self {
            Self::Batch(batch, durability) => _ = store.write(batch, *durability)?,
            Self::Apply {
                batch,
                commands,
                prefix,
                logged,
            } => {
                let prefix = *prefix;
                for command in &*commands {
                    decode_changes(command, StoreRegion { store, prefix }, batch)?;
                }
                commands.clear();
                write_unlogged(store, batch, logged.clone())?;
            }
            Self::Snapshot(slot) => _ = slot.set(store.snapshot()),
        }
        Ok(())
    }
}

#[derive(Debug, Default)]
struct QueueState {
    /// Each write with its size in bytes.
    writes: VecDeque<(StoreWrite, usize)>,
    /// The size of those writes and of the one in progress.
    bytes: usize,
    /// The number of the latest write. The first has number 1.
    pushed: u64,
    /// The highest number that a replica has waited for.
    awaited: u64,
    /// The number of the last write that can't be postponed. Only an `Apply` that no replica waits for can be.
    urgent: u64,
    has_new_waiter: bool,
    /// Why the oldest write has failed.
    problem: Option<Error>,
}

/// The writes that haven't reached a node's store yet.
#[derive(Debug)]
pub struct WriteQueue {
    store: Arc<Store>,
    /// No thread holds this lock while it waits for the disk.
    state: Mutex<QueueState>,
    /// Held during a write, which keeps the order if several threads empty the queue.
    writing: Mutex<()>,
    written: AtomicU64,
}

impl WriteQueue {
    /// Creates an empty queue.
    #[must_use]
    pub fn new(store: &Arc<Store>) -> Self {
        Self {
            store: Arc::clone(store),
            state: Mutex::default(),
            writing: Mutex::default(),
            written: AtomicU64::new(0),
        }
    }

    /// Adds a write, and returns its number.
    pub(super) fn push(&self, write: StoreWrite) -> u64 {
        let (bytes, mut state) = (write.size_bytes(), lock(&self.state));
        state.bytes += bytes;
        state.pushed += 1;
        if !matches!(write, StoreWrite::Apply { .. }) {
            state.urgent = state.pushed;
        }
        state.writes.push_back((write, bytes));
        state.pushed
    }

    pub(super) fn is_written(&self, number: u64) -> bool {
        self.written.load(Ordering::Acquire) >= number
    }

    /// Asks the driver to poll the host once the writes so far have been made.
    pub(super) fn request_writes(&self) {
        let mut state = lock(&self.state);
        state.has_new_waiter |= state.awaited < state.pushed;
        (state.awaited, state.urgent) = (state.pushed, state.pushed);
    }

    /// Returns whether the queue takes another write. If not, the host is polled when it does.
    pub(super) fn check_capacity(&self) -> bool {
        let state = lock(&self.state);
        let has_room = state.bytes < QUEUED_WRITE_BYTES_MAX && state.problem.is_none();
        drop(state);
        if !has_room {
            self.request_writes();
        }
        has_room
    }

    pub(super) fn problem(&self) -> Option<Error> {
        lock(&self.state).problem.clone()
    }

    /// Returns the size of the unfinished writes, in bytes. It is 0 only if there are none.
    pub fn size_bytes(&self) -> usize {
        lock(&self.state).bytes
    }

    /// Returns whether a replica has begun to wait. The driver must then make the writes so far, and poll the host.
    pub fn take_request(&self) -> bool {
        core::mem::take(&mut lock(&self.state).has_new_waiter)
    }

    /// Makes the oldest write, if there is one.
    ///
    /// # Errors
    /// Fails if the store does. The write then stays in the queue, and the host handles the error in its next poll.
    pub fn write_next(&self) -> Result<()> {
        let _writing = lock(&self.writing);
        let Some((mut write, bytes)) = lock(&self.state).writes.pop_front() else {
            return Ok(());
        };
        let result = write.run(&self.store);
        let mut state = lock(&self.state);
        state.problem = result.clone().err();
        if result.is_ok() {
            state.bytes -= bytes;
            self.written.fetch_add(1, Ordering::Release);
        } else {
            state.writes.push_front((write, bytes));
        }
        result
    }

    /// Makes the writes that were queued before this call.
    ///
    /// # Errors
    /// Same as [`write_next`](Self::write_next).
    pub fn write_all(&self) -> Result<()> {
        let last = lock(&self.state).pushed;
        self.write_up_to(last)
    }

    /// Makes the writes that a replica waits for, or that the host's fsync must cover. Applying entries can come later.
    ///
    /// # Errors
    /// Same as [`write_next`](Self::write_next).
    pub fn write_urgent(&self) -> Result<()> {
        let last = lock(&self.state).urgent;
        self.write_up_to(last)
    }

    /// Returns whether [`write_urgent`](Self::write_urgent) has anything to do.
    pub fn has_urgent_writes(&self) -> bool {
        !self.is_written(lock(&self.state).urgent)
    }

    fn write_up_to(&self, last: u64) -> Result<()> {
        while !self.is_written(last) {
            self.write_next()?;
        }
        Ok(())
    }
}
