//! Tracks how much of a replica's state has reached the disk (§3.8).
//!
//! Writes are asynchronous. The replica changes its state in memory, hands the change to the host as a [`LogWrite`],
//! and keeps working. It holds back only the messages that depend on the write, such as votes and acknowledgments.

use std::collections::VecDeque;

use super::Raft;
use crate::{GroupSnapshot, HardState, LogWrite};

/// Once this many writes are unfinished, new entries wait and are batched into the next write.
const WRITES_IN_FLIGHT_MAX: usize = 2;

/// The state on disk after a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct WriteProgress {
    id: u64,
    hard: HardState,
    /// The log on disk matches the log in memory up to this index.
    index: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct RaftDisk {
    /// The last write that has finished.
    durable: WriteProgress,
    in_flight: VecDeque<WriteProgress>,
    /// A snapshot that the host hasn't been given yet.
    snapshot: Option<Box<GroupSnapshot>>,
}

impl RaftDisk {
    pub(super) fn new(hard: HardState, index: u64) -> Self {
        Self {
            durable: WriteProgress { id: 0, hard, index },
            in_flight: VecDeque::new(),
            snapshot: None,
        }
    }

    /// Returns whether this term and vote are on disk.
    pub(super) fn is_durable(&self, hard: HardState) -> bool {
        self.durable.hard == hard
    }

    pub(super) fn durable_index(&self) -> u64 {
        self.durable.index
    }

    pub(super) fn mark_persisted(&mut self, id: u64) {
        while let Some(write) = self.in_flight.pop_front_if(|write| write.id <= id) {
            self.durable = write;
        }
    }

    /// Records that the entries after `index` were replaced. Writes of the old entries don't count for the new ones.
    pub(super) fn truncate(&mut self, index: u64) {
        for write in self.in_flight.iter_mut().chain([&mut self.durable]) {
            write.index = write.index.min(index);
        }
    }

    /// Records that a snapshot has replaced the whole log.
    pub(super) fn install_snapshot(&mut self, snapshot: GroupSnapshot) {
        self.truncate(0);
        self.snapshot = Some(Box::new(snapshot));
    }
}

impl Raft {
    /// Returns everything that has changed since the last write, unless it can wait for a larger batch.
    pub(super) fn take_next_disk_write(&mut self) -> Option<LogWrite> {
        let disk = &mut self.disk;
        let written = *disk.in_flight.back().unwrap_or(&disk.durable);
        let last = self.log.last().index;
        // The host must be given an entry to write before it is given that entry to apply.
        let urgent =
            written.hard != self.hard || disk.snapshot.is_some() || written.index < self.commit;
        let due = written.index < last && disk.in_flight.len() < WRITES_IN_FLIGHT_MAX;
        if !urgent && !due {
            return None;
        }
        let id = written.id + 1;
        disk.in_flight.push_back(WriteProgress {
            id,
            hard: self.hard,
            index: last,
        });
        Some(LogWrite {
            id,
            hard: HardState {
                term: self.hard.term,
                vote: self.hard.vote.filter(|_| !self.bugs.forgets_vote()),
            },
            snapshot: disk.snapshot.take().map(|snapshot| *snapshot),
            entries: self.log.after(written.index).cloned().collect(),
        })
    }
}
