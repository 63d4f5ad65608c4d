//! Cursors between two scans.
//!
//! To set up a scan takes an allocation and two counts of users for each run, and these counts are shared by all
//! threads: two threads hand those cache lines back and forth. So a range that is dropped
//! leaves its cursor with the view that it read, for the next range of the same thread. It goes with the view, and holds
//! no block meanwhile. Scans of ten keys are 1.3 times as fast for it, and 1.5 times with two threads.

use std::sync::{Arc, Mutex, OnceLock};

use super::lock;
use super::scan_debt::ScanDebt;
use super::source::MergeSource;
use crate::storage::merge::{MergeCursor, Visible};
use crate::storage::striped::{STRIPES, stripe};

/// The cursor of a range.
pub(super) type RangeCursor = Box<Visible<MergeCursor<MergeSource>>>;

/// The places of one view.
#[derive(Debug, Default)]
pub(super) struct Parking([OnceLock<Arc<ParkingPlace>>; STRIPES]);

/// The place of one thread, as far as they go round; on cache lines of its own.
#[derive(Debug)]
#[repr(align(128))]
pub(super) struct ParkingPlace {
    cursor: Mutex<Option<RangeCursor>>,
    /// The store's. Here a range reaches it without raising a count that all threads share.
    pub(super) debt: Arc<ScanDebt>,
}

impl Parking {
    /// The place of this thread.
    pub(super) fn place(&self, debt: &Arc<ScanDebt>) -> Arc<ParkingPlace> {
        Arc::clone(self.0[stripe()].get_or_init(|| {
            Arc::new(ParkingPlace {
                cursor: Mutex::default(),
                debt: Arc::clone(debt),
            })
        }))
    }
}

impl ParkingPlace {
    pub(super) fn take(&self) -> Option<RangeCursor> {
        lock(&self.cursor).take()
    }

    pub(super) fn park(&self, cursor: RangeCursor) {
        *lock(&self.cursor) = Some(cursor);
    }
}
