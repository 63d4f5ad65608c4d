//! Caches scan cursors so that the next scan can reuse them.
//!
//! Setting up a scan costs one allocation and two reference count updates per sorted run. All threads share those
//! reference counts, so they contend on the same cache lines. To avoid this, a dropped `Range` parks its cursor in the
//! view it was reading, and the same thread's next scan picks it up. This matters most for short scans. A parked cursor
//! pins no blocks and is freed with the view.

use std::sync::{Arc, Mutex, OnceLock};

use super::lock;
use super::scan_debt::ScanDebt;
use super::source::MergeSource;
use crate::merge::{MergeCursor, Visible};
use crate::striped::{STRIPES, thread_stripe_index};

/// The cursor behind a `Range`. It merges the memtables and sorted runs, and yields only visible entries.
pub(super) type RangeCursor = Box<Visible<MergeCursor<MergeSource>>>;

/// A view's slots for parked (reusable) scan cursors, one slot per thread stripe.
#[derive(Debug, Default)]
pub(super) struct CursorPool([OnceLock<Arc<CursorSlot>>; STRIPES]);

/// A slot that holds one reusable scan cursor. Threads share a slot only if there are more threads than slots. The
/// alignment prevents false sharing.
#[derive(Debug)]
#[repr(align(128))]
pub(super) struct CursorSlot {
    cursor: Mutex<Option<RangeCursor>>,
    /// The store's scan debt. Each slot keeps its own `Arc`, so a scan doesn't have to update a reference count shared
    /// by all threads.
    pub(super) debt: Arc<ScanDebt>,
}

impl CursorPool {
    /// Returns the calling thread's cursor slot, creating it on first use.
    pub(super) fn thread_slot(&self, debt: &Arc<ScanDebt>) -> Arc<CursorSlot> {
        Arc::clone(self.0[thread_stripe_index()].get_or_init(|| {
            Arc::new(CursorSlot {
                cursor: Mutex::default(),
                debt: Arc::clone(debt),
            })
        }))
    }
}

impl CursorSlot {
    pub(super) fn take_cursor(&self) -> Option<RangeCursor> {
        lock(&self.cursor).take()
    }

    pub(super) fn store_for_reuse(&self, cursor: RangeCursor) {
        *lock(&self.cursor) = Some(cursor);
    }
}
