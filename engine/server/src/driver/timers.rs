//! A node's timer queue, with millisecond resolution.

use core::time::Duration;
use std::collections::BTreeMap;

use kvorum::base::time::Mono;

const NANOS_PER_MS: u64 = 1_000_000;

/// Pending timers, grouped by the millisecond in which they fire. Canceled timers stay in the queue, because it is
/// cheaper for the node to ignore them when they fire than to search for them here.
#[derive(Debug)]
pub(super) struct TimerQueue<T>(BTreeMap<u64, Vec<T>>);

impl<T> Default for TimerQueue<T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<T> TimerQueue<T> {
    pub(super) fn arm(&mut self, timer: T, at: Mono) {
        self.0
            .entry(at.0.div_ceil(NANOS_PER_MS))
            .or_default()
            .push(timer);
    }

    /// Returns when the next timer fires, measured from the start of the node's monotonic clock.
    pub(super) fn next_deadline(&self) -> Option<Duration> {
        self.0.keys().next().copied().map(Duration::from_millis)
    }

    pub(super) fn take_due(&mut self, now: Mono) -> Option<Vec<T>> {
        let first = self.0.first_entry()?;
        (*first.key() <= now.0 / NANOS_PER_MS).then(|| first.remove())
    }
}
