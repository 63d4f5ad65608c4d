//! Rankings for sampled eviction, by idle time or by expiration time. [`LogCounter`](super::LogCounter) ranks by access
//! frequency.

use super::sampled::VictimRank;
use super::{Item, Sampled, Scope};
use crate::base::rng::Rng;

/// The width of the last-access timestamp, in bits.
const CLOCK_BITS: u32 = 24;
/// The default resolution of the LRU clock, in milliseconds. At this resolution, the clock wraps after 194 days.
pub const TICK_MS_USUAL: u64 = 1_000;

/// Ranks entries by the time since their last access, using a 24-bit clock that ticks once per second, as Redis does.
/// Accesses within one tick are indistinguishable, and an entry that has been idle for 194 days looks recently used.
#[derive(Clone, Debug)]
pub struct IdleTime {
    tick_ms: u64,
}

impl IdleTime {
    /// Creates a ranking with a custom clock resolution of at least 1 ms. Short simulations need a finer resolution
    /// than the default.
    #[must_use]
    pub fn with_tick(tick_ms: u64) -> Self {
        Self {
            tick_ms: tick_ms.max(1),
        }
    }

    fn lru_clock(&self, now_ms: u64) -> u32 {
        (now_ms / self.tick_ms) as u32 & ((1 << CLOCK_BITS) - 1)
    }
}

impl Default for IdleTime {
    fn default() -> Self {
        Self::with_tick(TICK_MS_USUAL)
    }
}

impl VictimRank for IdleTime {
    type Mark = u32;

    fn name(&self) -> &'static str {
        "sampled-lru"
    }

    fn insert(&mut self, _item: Item, now_ms: u64) -> u32 {
        self.lru_clock(now_ms)
    }

    #[inline]
    fn hit(&mut self, _mark: u32, now_ms: u64) -> u32 {
        self.lru_clock(now_ms)
    }

    fn update(&mut self, _mark: u32, _item: Item, now_ms: u64) -> u32 {
        self.lru_clock(now_ms)
    }

    fn score(&self, mark: u32, now_ms: u64) -> u64 {
        let idle = self.lru_clock(now_ms).wrapping_sub(mark);
        u64::from(idle & ((1 << CLOCK_BITS) - 1))
    }
}

/// Ranks entries so that the one that expires soonest is evicted first (`volatile-ttl`).
#[derive(Clone, Debug, Default)]
pub struct NearestDeadline;

impl VictimRank for NearestDeadline {
    type Mark = u64;

    fn name(&self) -> &'static str {
        "ttl"
    }

    fn insert(&mut self, item: Item, _now_ms: u64) -> u64 {
        item.deadline_ms
    }

    #[inline]
    fn hit(&mut self, mark: u64, _now_ms: u64) -> u64 {
        mark
    }

    fn update(&mut self, _mark: u64, item: Item, _now_ms: u64) -> u64 {
        item.deadline_ms
    }

    fn score(&self, mark: u64, _now_ms: u64) -> u64 {
        u64::MAX - mark
    }
}

impl Sampled<IdleTime> {
    /// Creates a sampled LRU policy with the one-second clock resolution of Redis.
    #[must_use]
    pub fn lru(scope: Scope, samples: usize, rng: Rng) -> Self {
        Self::new(IdleTime::default(), scope, samples, rng)
    }
}

impl Sampled<NearestDeadline> {
    /// Creates a policy that evicts the sampled entry that expires soonest. Only entries with a TTL are eligible.
    #[must_use]
    pub fn ttl(samples: usize, rng: Rng) -> Self {
        Self::new(NearestDeadline, Scope::Volatile, samples, rng)
    }
}
