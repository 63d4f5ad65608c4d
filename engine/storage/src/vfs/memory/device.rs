//! The state shared by all files and directories of a [`MemoryDisk`](super::MemoryDisk): its capacity, fsync behavior
//! and generation number.

use core::sync::atomic::{AtomicU64, Ordering};
use std::sync::Mutex;

use super::{Syncs, lock};
use crate::{Error, Result};

#[derive(Debug)]
pub(super) struct Device {
    capacity_bytes: AtomicU64,
    /// The total size of all files that are still linked in a directory, in bytes.
    used_bytes: AtomicU64,
    /// The disk's generation, which is incremented by each crash or wipe. Handles from an earlier generation return
    /// `Error::Closed`.
    generation: AtomicU64,
    syncs: Mutex<SyncState>,
}

/// The number of successful fsyncs, and the faults to inject into future ones.
#[derive(Debug, Default)]
struct SyncState {
    count: u64,
    fail_next: bool,
    behaviour: Syncs,
}

/// Whether an fsync that reported success really made the data durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SyncOutcome {
    Truly,
    InWordOnly,
}

impl Device {
    pub(super) fn new(capacity_bytes: u64) -> Self {
        Self {
            capacity_bytes: AtomicU64::new(capacity_bytes),
            used_bytes: AtomicU64::new(0),
            generation: AtomicU64::new(0),
            syncs: Mutex::default(),
        }
    }

    pub(super) fn generation(&self) -> u64 {
        self.generation.load(Ordering::Acquire)
    }

    /// Starts a new disk generation, which invalidates all open file and subdirectory handles.
    pub(super) fn increment_generation(&self) {
        self.generation.fetch_add(1, Ordering::AcqRel);
    }

    pub(super) fn used_bytes(&self) -> u64 {
        self.used_bytes.load(Ordering::Relaxed)
    }

    pub(super) fn set_used_bytes(&self, bytes: u64) {
        self.used_bytes.store(bytes, Ordering::Relaxed);
    }

    pub(super) fn set_capacity_bytes(&self, bytes: u64) {
        self.capacity_bytes.store(bytes, Ordering::Relaxed);
    }

    /// Reserves up to `wanted` bytes of free space, and returns the number of bytes granted.
    pub(super) fn reserve_space(&self, wanted: u64) -> u64 {
        let capacity = self.capacity_bytes.load(Ordering::Relaxed);
        let mut granted = 0;
        let _ = self
            .used_bytes
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, |used| {
                granted = wanted.min(capacity.saturating_sub(used));
                Some(used + granted)
            });
        granted
    }

    pub(super) fn release_space(&self, bytes: u64) {
        self.used_bytes.fetch_sub(bytes, Ordering::Relaxed);
    }

    pub(super) fn disk_full_error(&self, what: &str) -> Error {
        let capacity = self.capacity_bytes.load(Ordering::Relaxed);
        Error::disk_full(format!(
            "{what}: all {capacity} bytes of this disk are taken"
        ))
    }

    /// Checks that there is space for a new directory entry. This requires at least one free byte, but doesn't consume
    /// it.
    pub(super) fn check_space_for_entry(&self, what: &str) -> Result<()> {
        if self.used_bytes() < self.capacity_bytes.load(Ordering::Relaxed) {
            return Ok(());
        }
        Err(self.disk_full_error(what))
    }

    /// Counts an fsync, or returns an error if a failure was scheduled. `what` names the fsync's target in the error
    /// message.
    pub(super) fn record_sync_or_fail(&self, what: &str) -> Result<SyncOutcome> {
        let mut syncs = lock(&self.syncs);
        if core::mem::take(&mut syncs.fail_next) {
            return Err(Error::io(format!(
                "sync of {what} failed: the disk reports an error, and what it holds is unknown"
            )));
        }
        syncs.count += 1;
        Ok(match syncs.behaviour {
            Syncs::Honest => SyncOutcome::Truly,
            Syncs::Lying => SyncOutcome::InWordOnly,
        })
    }

    pub(super) fn fail_next_sync(&self) {
        lock(&self.syncs).fail_next = true;
    }

    pub(super) fn set_sync_behavior(&self, behaviour: Syncs) {
        lock(&self.syncs).behaviour = behaviour;
    }

    pub(super) fn sync_count(&self) -> u64 {
        lock(&self.syncs).count
    }
}
