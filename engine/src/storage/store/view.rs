//! What readers read: an immutable picture of the store, swapped whole.
//!
//! A reader takes the view first and the visible sequence second. So the view may be older than the sequence,
//! which makes the read a little older, but never newer: a version that the sequence allows cannot have been
//! merged away from a view that was taken before it.

use core::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use arc_swap::{ArcSwap, Guard};

use super::lock;
use super::parked::Parking;
use crate::storage::describe::{FileId, TableMeta};
use crate::storage::entry::Sequence;
use crate::storage::levels::{Describe, Levels};
use crate::storage::memtable::Memtable;
use crate::storage::merge::RangeDeletes;
use crate::storage::table::TableHandle;

/// The store at one moment.
#[derive(Debug)]
pub(super) struct View {
    /// Takes the writes.
    pub(super) active: Arc<Memtable>,
    pub(super) active_deletes: DeleteSet,
    /// Newest first.
    pub(super) sealed: Vec<Arc<Sealed>>,
    pub(super) levels: Levels<Arc<TableHandle>>,
    pub(super) parking: Parking,
}

/// A memtable that takes no more writes and waits for its flush.
#[derive(Debug)]
pub(super) struct Sealed {
    pub(super) memtable: Arc<Memtable>,
    /// The first log segment that holds none of it: once it is flushed, older segments are obsolete.
    pub(super) log_next: FileId,
    pub(super) deletes: DeleteSet,
}

/// The range deletes of a memtable as a set for ordered reads, built anew only after one was added.
#[derive(Debug, Default)]
pub(super) struct DeleteSet(Mutex<RangeDeletes>);

/// The view of now, and how far into the order of writes readers see.
#[derive(Debug)]
pub(super) struct Views {
    current: ArcSwap<View>,
    /// Held by whoever changes the view; readers do not take it.
    change: Mutex<()>,
    visible: AtomicU64,
}

impl DeleteSet {
    pub(super) fn of(&self, memtable: &Memtable) -> RangeDeletes {
        let mut set = lock(&self.0);
        if set.len() < memtable.range_delete_count() {
            *set = RangeDeletes::new(memtable.range_deletes());
        }
        set.clone()
    }
}

impl Describe for Arc<TableHandle> {
    fn meta(&self) -> &TableMeta {
        TableHandle::meta(self)
    }
}

impl Views {
    pub(super) fn new(view: View, visible: Sequence) -> Self {
        Self {
            current: ArcSwap::from_pointee(view),
            change: Mutex::default(),
            visible: AtomicU64::new(visible),
        }
    }

    #[inline]
    pub(super) fn load(&self) -> Guard<Arc<View>> {
        self.current.load()
    }

    pub(super) fn load_full(&self) -> Arc<View> {
        self.current.load_full()
    }

    /// The highest sequence that readers see.
    #[inline]
    pub(super) fn visible(&self) -> Sequence {
        self.visible.load(Ordering::Acquire)
    }

    /// Lets readers see every write up to `sequence`.
    #[inline]
    pub(super) fn show(&self, sequence: Sequence) {
        self.visible.fetch_max(sequence, Ordering::AcqRel);
    }

    /// Hides every write behind `sequence` again.
    pub(super) fn return_to(&self, sequence: Sequence) {
        self.visible.store(sequence, Ordering::Release);
    }

    /// Puts `active` in the place of the memtable that is `sealed`.
    pub(super) fn seal(&self, sealed: Arc<Sealed>, active: Arc<Memtable>) {
        self.change(|view| View {
            active,
            active_deletes: DeleteSet::default(),
            sealed: core::iter::once(sealed)
                .chain(view.sealed.iter().cloned())
                .collect(),
            levels: view.levels.clone(),
            parking: Parking::default(),
        });
    }

    /// Shows other `levels`, and lets go of the memtable that they hold now.
    pub(super) fn install(&self, levels: Levels<Arc<TableHandle>>, flushed: Option<&Arc<Sealed>>) {
        let waits =
            |sealed: &&Arc<Sealed>| flushed.is_none_or(|flushed| !Arc::ptr_eq(flushed, sealed));
        self.change(|view| View {
            active: Arc::clone(&view.active),
            active_deletes: DeleteSet::default(),
            sealed: view.sealed.iter().filter(waits).cloned().collect(),
            levels,
            parking: Parking::default(),
        });
    }

    fn change(&self, next: impl FnOnce(&View) -> View) {
        let _change = lock(&self.change);
        let view = self.current.load_full();
        self.current.store(Arc::new(next(&view)));
    }
}
