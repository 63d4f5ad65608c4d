//! The memory budget for index partitions that are pinned in memory while their SSTable is open.

use core::sync::atomic::{AtomicU64, Ordering};
use std::sync::Arc;

#[derive(Debug)]
struct PinTotal {
    bytes_max: u64,
    bytes: AtomicU64,
}

/// A store-wide limit on the memory used by pinned SSTable indexes. Clones share the same budget.
#[derive(Clone, Debug)]
pub struct PinBudget {
    shared: Arc<PinTotal>,
}

impl PinBudget {
    /// Creates a budget of `bytes_max` bytes. With a budget of 0, every index partition is read through the block
    /// cache.
    #[must_use]
    pub fn new(bytes_max: u64) -> Self {
        Self {
            shared: Arc::new(PinTotal {
                bytes_max,
                bytes: AtomicU64::new(0),
            }),
        }
    }

    /// Returns the number of bytes that are currently pinned.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.shared.bytes.load(Ordering::Relaxed)
    }

    /// Reserves `bytes` from the budget until the returned guard is dropped. Returns `None` if that would exceed the
    /// budget.
    pub(super) fn try_reserve(&self, bytes: u64) -> Option<PinCharge> {
        let fits = |used: u64| -> Option<u64> {
            let used = used.checked_add(bytes)?;
            (used <= self.shared.bytes_max).then_some(used)
        };
        let relaxed = Ordering::Relaxed;
        self.shared
            .bytes
            .fetch_update(relaxed, relaxed, fits)
            .ok()?;
        Some(PinCharge {
            budget: self.clone(),
            bytes,
        })
    }
}

/// A reservation of memory from a `PinBudget`, which is released on drop.
#[derive(Debug)]
pub(super) struct PinCharge {
    budget: PinBudget,
    bytes: u64,
}

impl Drop for PinCharge {
    fn drop(&mut self) {
        self.budget
            .shared
            .bytes
            .fetch_sub(self.bytes, Ordering::Relaxed);
    }
}
