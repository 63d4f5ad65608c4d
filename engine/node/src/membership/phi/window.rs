//! A sliding window of recent heartbeat intervals, used to compute their mean.

use core::time::Duration;

/// The maximum number of heartbeat intervals in a window.
pub const WINDOW_SAMPLES_MAX: usize = 1_000;

/// A ring buffer of heartbeat intervals with a running sum.
///
/// Samples are stored as 32-bit microsecond counts, so 1,000 samples for each of 128 peers take about 0.5 MiB per node.
/// An interval longer than 71 minutes is clamped to 71 minutes.
#[derive(Clone, Debug)]
pub(super) struct IntervalWindow {
    samples_us: Vec<u32>,
    capacity: usize,
    /// The index of the oldest sample, which is overwritten next once the buffer is full.
    oldest: usize,
    sum_us: u64,
}

impl IntervalWindow {
    pub(super) fn new(capacity: usize) -> Self {
        Self {
            samples_us: Vec::new(),
            capacity: capacity.clamp(1, WINDOW_SAMPLES_MAX),
            oldest: 0,
            sum_us: 0,
        }
    }

    pub(super) fn push(&mut self, interval: Duration) {
        let sample = u32::try_from(interval.as_micros()).unwrap_or(u32::MAX);
        self.sum_us += u64::from(sample);
        if self.samples_us.len() < self.capacity {
            self.samples_us.push(sample);
            return;
        }
        let dropped = core::mem::replace(&mut self.samples_us[self.oldest], sample);
        self.sum_us -= u64::from(dropped);
        self.oldest = (self.oldest + 1) % self.capacity;
    }

    /// Returns the mean interval in nanoseconds, or `None` if there are no samples.
    pub(super) fn mean_ns(&self) -> Option<f64> {
        let count = self.samples_us.len();
        (count > 0).then(|| self.sum_us as f64 * 1_000.0 / count as f64)
    }
}
