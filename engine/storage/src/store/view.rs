//! The read view: an immutable set of memtables and SSTables that is replaced atomically, like RocksDB's SuperVersion.
//!
//! A reader must load the view first and the visible sequence number second. The view may then be older than the
//! sequence number, which only makes the read slightly older. In the opposite order, compaction could remove a version
//! that the sequence number needs before the reader loads the view.

use core::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use arc_swap::{ArcSwap, Guard};

use super::lock;
use super::parked::CursorPool;
use crate::describe::{FileId, TableMeta};
use crate::entry::Sequence;
use crate::levels::{Describe, Levels};
use crate::memtable::Memtable;
use crate::merge::RangeDeletes;
use crate::table::TableHandle;

/// The memtables and SSTables that make up the store at one point in time.
#[derive(Debug)]
pub(super) struct View {
    /// The memtable that receives new writes.
    pub(super) active: Arc<Memtable>,
    pub(super) active_deletes: DeleteSet,
    /// The sealed memtables waiting to be flushed, newest first.
    pub(super) sealed: Vec<Arc<SealedMemtable>>,
    pub(super) levels: Levels<Arc<TableHandle>>,
    pub(super) parking: CursorPool,
}

/// An immutable memtable that is waiting to be flushed.
#[derive(Debug)]
pub(super) struct SealedMemtable {
    pub(super) memtable: Arc<Memtable>,
    /// The first WAL segment that has none of this memtable's writes. Older segments become obsolete once the memtable
    /// is flushed.
    pub(super) log_next: FileId,
    pub(super) deletes: DeleteSet,
}

/// A cached set of a memtable's range tombstones, used by scans. It is rebuilt only after a range tombstone has been
/// added.
#[derive(Debug, Default)]
pub(super) struct DeleteSet(Mutex<RangeDeletes>);

/// The current read view, and the highest sequence number visible to readers.
#[derive(Debug)]
pub(super) struct Views {
    current: ArcSwap<View>,
    /// Serializes updates to the view. Readers don't take this lock.
    change: Mutex<()>,
    visible: AtomicU64,
}

impl DeleteSet {
    pub(super) fn get_or_rebuild(&self, memtable: &Memtable) -> RangeDeletes {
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

    /// Returns the highest sequence number visible to readers.
    #[inline]
    pub(super) fn visible_sequence(&self) -> Sequence {
        self.visible.load(Ordering::Acquire)
    }

    /// Makes every write up to and including `sequence` visible to readers.
    #[inline]
    pub(super) fn publish_sequence(&self, sequence: Sequence) {
        self.visible.fetch_max(sequence, Ordering::AcqRel);
    }

    /// Rolls the visible sequence number back to `sequence`, hiding all later writes from readers.
    pub(super) fn roll_back_to(&self, sequence: Sequence) {
        self.visible.store(sequence, Ordering::Release);
    }

    /// Publishes a new view in which `active` receives writes and `sealed` is queued for flushing.
    pub(super) fn publish_sealed_memtable(
        &self,
        sealed: Arc<SealedMemtable>,
        active: Arc<Memtable>,
    ) {
        self.update(|view| View {
            active,
            active_deletes: DeleteSet::default(),
            sealed: core::iter::once(sealed)
                .chain(view.sealed.iter().cloned())
                .collect(),
            levels: view.levels.clone(),
            parking: CursorPool::default(),
        });
    }

    /// Publishes a new view with the given `levels`. After a flush, also removes the `flushed` memtable, whose data is
    /// now in those levels.
    pub(super) fn publish_levels(
        &self,
        levels: Levels<Arc<TableHandle>>,
        flushed: Option<&Arc<SealedMemtable>>,
    ) {
        let waits = |sealed: &&Arc<SealedMemtable>| {
            flushed.is_none_or(|flushed| !Arc::ptr_eq(flushed, sealed))
        };
        self.update(|view| View {
            active: Arc::clone(&view.active),
            active_deletes: DeleteSet::default(),
            sealed: view.sealed.iter().filter(waits).cloned().collect(),
            levels,
            parking: CursorPool::default(),
        });
    }

    fn update(&self, next: impl FnOnce(&View) -> View) {
        let _change = lock(&self.change);
        let view = self.current.load_full();
        self.current.store(Arc::new(next(&view)));
    }
}
