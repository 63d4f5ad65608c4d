//! The logarithmic counter that Redis uses for sampled LFU. It counts up to about a million accesses in 8 bits (Redis
//! documentation, "Key eviction").
//!
//! ```text
//!   mark: minute of the last decay, 16 bits | counter, 8 bits
//! ```
//!
//! An access increments the counter with probability `1 / ((counter - 5) x factor + 1)`, so a higher counter grows more
//! slowly. A new entry starts at 5, so that it isn't evicted immediately. The counter decreases by 1 for each minute
//! without an access. This table shows the counter's value after a given number of accesses:
//!
//! | factor | 100 accesses | 1,000 | 100,000 | 1,000,000 |
//! |---|---|---|---|---|
//! | 1 | 18 | 49 | 255 | 255 |
//! | 10 | 10 | 18 | 142 | 255 |
//! | 100 | 8 | 11 | 49 | 143 |

use super::sampled::VictimRank;
use super::{Item, Sampled, Scope};
use crate::base::rng::Rng;

/// The initial counter value of a new entry.
pub const COUNTER_START: u8 = 5;
/// The default log factor (`lfu-log-factor` in Redis). A higher factor makes the counter grow more slowly.
pub const LOG_FACTOR_USUAL: u32 = 10;
/// The default number of idle minutes per counter decrement (`lfu-decay-time` in Redis).
pub const DECAY_MINUTES_USUAL: u16 = 1;

const MINUTE_MS: u64 = 60_000;

/// Ranks entries by access frequency, so that the lowest counter after decay is evicted first. The [module docs](self)
/// describe the counter.
#[derive(Clone, Debug)]
pub struct LogCounter {
    log_factor: u32,
    /// The number of idle minutes per counter decrement. 0 disables decay.
    decay_minutes: u16,
    rng: Rng,
}

impl LogCounter {
    /// Creates a counter with a custom log factor and decay time. A `decay_minutes` of 0 disables decay.
    #[must_use]
    pub fn new(log_factor: u32, decay_minutes: u16, rng: Rng) -> Self {
        Self {
            log_factor,
            decay_minutes,
            rng,
        }
    }

    /// Returns the counter's value after one more access. The increment is probabilistic.
    #[must_use]
    pub fn raise(&mut self, counter: u8) -> u8 {
        let above = u32::from(counter.saturating_sub(COUNTER_START));
        let steps = f64::from(above) * f64::from(self.log_factor) + 1.0;
        let rises = counter < u8::MAX && self.rng.chance(1.0 / steps);
        counter + u8::from(rises)
    }

    /// Returns the counter's value after `minutes` without an access.
    #[must_use]
    pub fn decay(&self, counter: u8, minutes: u16) -> u8 {
        match minutes.checked_div(self.decay_minutes) {
            Some(periods) => counter.saturating_sub(u8::try_from(periods).unwrap_or(u8::MAX)),
            None => counter,
        }
    }
}

/// An entry's LFU state: its access counter and the time at which the counter last decayed.
#[derive(Clone, Copy, Debug, Default)]
pub struct Uses {
    /// The time of the last decay in minutes, truncated to 16 bits.
    minute: u16,
    counter: u8,
}

fn to_wrapping_minutes(now_ms: u64) -> u16 {
    (now_ms / MINUTE_MS) as u16
}

impl VictimRank for LogCounter {
    type Mark = Uses;

    fn name(&self) -> &'static str {
        "sampled-lfu"
    }

    fn insert(&mut self, _item: Item, now_ms: u64) -> Uses {
        Uses {
            minute: to_wrapping_minutes(now_ms),
            counter: COUNTER_START,
        }
    }

    #[inline]
    fn hit(&mut self, mark: Uses, now_ms: u64) -> Uses {
        let now = to_wrapping_minutes(now_ms);
        let counter = self.decay(mark.counter, now.wrapping_sub(mark.minute));
        Uses {
            minute: now,
            counter: self.raise(counter),
        }
    }

    fn update(&mut self, mark: Uses, _item: Item, now_ms: u64) -> Uses {
        self.hit(mark, now_ms)
    }

    fn score(&self, mark: Uses, now_ms: u64) -> u64 {
        let minutes = to_wrapping_minutes(now_ms).wrapping_sub(mark.minute);
        u64::from(u8::MAX - self.decay(mark.counter, minutes))
    }
}

impl Sampled<LogCounter> {
    /// Creates a sampled LFU policy with the default log factor and decay time of Redis.
    #[must_use]
    pub fn lfu(scope: Scope, samples: usize, mut rng: Rng) -> Self {
        let counter = LogCounter::new(LOG_FACTOR_USUAL, DECAY_MINUTES_USUAL, rng.fork());
        Self::new(counter, scope, samples, rng)
    }
}
