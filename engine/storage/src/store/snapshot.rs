//! Snapshots. The store tracks the sequence numbers of open snapshots, so that compaction keeps the versions they can
//! see.

use core::fmt;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use super::{Store, lock};
use crate::base::limits::SNAPSHOTS_MAX;
use crate::entry::Sequence;
use crate::{Error, Result};

/// The registry of open snapshots: a reference count for each sequence number in use.
#[derive(Debug, Default)]
pub(super) struct Snapshots(Mutex<BTreeMap<Sequence, usize>>);

/// A consistent, read-only view of the store at one point in time. The versions it can see are kept until it is
/// dropped; later compactions then reclaim their space.
pub struct Snapshot {
    registry: Arc<Snapshots>,
    sequence: Sequence,
}

impl Snapshots {
    /// Returns the sequence numbers of all open snapshots, in ascending order.
    pub(super) fn live_sequences(&self) -> Vec<Sequence> {
        lock(&self.0).keys().copied().collect()
    }

    pub(super) fn count(&self) -> usize {
        lock(&self.0).values().sum()
    }
}

impl Snapshot {
    /// Returns the sequence number of the last write visible to this snapshot.
    #[must_use]
    pub fn sequence(&self) -> Sequence {
        self.sequence
    }

    /// Returns an error unless this snapshot was taken from the store that owns `registry`.
    pub(super) fn check_belongs_to(&self, registry: &Arc<Snapshots>) -> Result<()> {
        if Arc::ptr_eq(&self.registry, registry) {
            return Ok(());
        }
        Err(Error::invalid(
            "the snapshot belongs to another store: use a snapshot of this store",
        ))
    }
}

impl Store {
    /// Takes a snapshot of the store's current state, for consistent reads later.
    ///
    /// ```
    /// use std::sync::Arc;
    /// use kvorum::storage::{Options, Store};
    /// use kvorum::vfs::MemoryDisk;
    ///
    /// let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    /// store.put(b"cart", b"milk")?;
    /// let before = store.snapshot()?;
    /// store.put(b"cart", b"eggs")?;
    /// assert_eq!(store.get_at(&before, b"cart")?.as_deref(), Some(&b"milk"[..]));
    /// # Ok::<(), kvorum::Error>(())
    /// ```
    ///
    /// # Errors
    /// Returns [`Error::Overloaded`] if [`SNAPSHOTS_MAX`] snapshots are already open.
    pub fn snapshot(&self) -> Result<Snapshot> {
        let mut held = lock(&self.snapshots.0);
        if held.values().sum::<usize>() >= SNAPSHOTS_MAX {
            return Err(Error::Overloaded {
                detail: format!("{SNAPSHOTS_MAX} snapshots are held: drop some first"),
            });
        }
        // Read the sequence number while holding the registry lock. A compaction that lists the snapshots later will
        // see this one. A compaction that listed them earlier keeps the newest version of each key in its inputs, which
        // is all this snapshot needs from them.
        let sequence = self.visible_sequence();
        *held.entry(sequence).or_insert(0) += 1;
        Ok(Snapshot {
            registry: Arc::clone(&self.snapshots),
            sequence,
        })
    }

    /// Rolls the state visible to readers back to `snapshot`, hiding all later writes. Use this after a failed fsync
    /// has poisoned the store, because those writes could still be lost in a power failure.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the snapshot belongs to another store, or if this store still accepts
    /// writes.
    pub fn return_to(&self, snapshot: &Snapshot) -> Result<()> {
        snapshot.check_belongs_to(&self.snapshots)?;
        if !self.env.is_poisoned() {
            return Err(Error::invalid(
                "cannot roll back a store that still accepts writes: read from the snapshot instead",
            ));
        }
        self.views.roll_back_to(snapshot.sequence);
        Ok(())
    }
}

impl Drop for Snapshot {
    fn drop(&mut self) {
        let mut held = lock(&self.registry.0);
        if let Some(count) = held.get_mut(&self.sequence) {
            *count -= 1;
            if *count == 0 {
                held.remove(&self.sequence);
            }
        }
    }
}

impl fmt::Debug for Snapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Snapshot").field(&self.sequence).finish()
    }
}
