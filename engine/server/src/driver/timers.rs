//! A node's timers, by the millisecond.

use core::time::Duration;
use std::collections::BTreeMap;

use kvorum::base::id::TimerId;
use kvorum::base::time::Mono;

const NANOS_PER_MS: u64 = 1_000_000;

/// None is ever taken out early: the node knows a cancelled timer when it rings, which costs less than to find it here.
#[derive(Debug, Default)]
pub(super) struct TimerQueue(BTreeMap<u64, Vec<TimerId>>);

impl TimerQueue {
    pub(super) fn arm(&mut self, timer: TimerId, at: Mono) {
        self.0
            .entry(at.0.div_ceil(NANOS_PER_MS))
            .or_default()
            .push(timer);
    }

    /// When the next ones ring, from the start of the clock.
    pub(super) fn next_due(&self) -> Option<Duration> {
        self.0.keys().next().copied().map(Duration::from_millis)
    }

    pub(super) fn take_due(&mut self, now: Mono) -> Option<Vec<TimerId>> {
        let first = self.0.first_entry()?;
        (*first.key() <= now.0 / NANOS_PER_MS).then(|| first.remove())
    }
}
