//! A token bucket that limits the rate at which a node sends repair and streaming data.

use crate::base::limits::REPAIR_BYTES_MAX;
use crate::base::time::{Mono, nanos};

const NANOS: i128 = 1_000_000_000;

/// A token bucket that refills at `rate` bytes per second, up to the size of one repair message. While the bucket is
/// not empty, a caller may send a whole cell of any size. The balance then goes negative until it is repaid, which
/// preserves the average rate.
#[derive(Clone, Debug)]
pub(super) struct RepairRateLimiter {
    rate: u64,
    /// The current balance in bytes, scaled by 10^9 so that refills don't lose fractions of a byte.
    level: i128,
    filled: Mono,
}

impl RepairRateLimiter {
    /// Creates a full bucket that refills at `rate` bytes per second. A rate of 0 means unlimited.
    pub(super) fn new(rate: u64) -> Self {
        Self {
            rate,
            level: REPAIR_BYTES_MAX as i128 * NANOS,
            filled: Mono(0),
        }
    }

    /// Returns the number of bytes that may be sent now, up to the size of one message. If this is 0, the caller must
    /// wait.
    pub(super) fn available_bytes(&mut self, now: Mono) -> usize {
        if self.rate == 0 {
            return REPAIR_BYTES_MAX;
        }
        let elapsed = i128::from(nanos(now.since(self.filled)));
        self.filled = self.filled.max(now);
        let full = REPAIR_BYTES_MAX as i128 * NANOS;
        let filled = elapsed.saturating_mul(i128::from(self.rate));
        self.level = self.level.saturating_add(filled).min(full);
        usize::try_from(self.level / NANOS).unwrap_or(0)
    }

    pub(super) fn spend_bytes(&mut self, bytes: usize) {
        if self.rate != 0 {
            self.level -= bytes as i128 * NANOS;
        }
    }
}
