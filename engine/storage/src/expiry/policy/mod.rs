//! Eviction policies, which choose the entry to remove when a cache is full.
//!
//! The cache (a block cache shard or a [`ByteCache`](super::cache::ByteCache)) stores its entries in a slab and reports
//! each event to the policy by slot number. The policy orders the slots and picks the victim. It never sees keys or
//! values. Its state is a few bytes per slot in vectors, so a hit needs no allocation, hashing or search.
//!
//! ```text
//!             insert, hit, update, remove
//!   cache  ------------------------------->  policy
//!   slab   <-------------------------------  order of slots
//!             victim (a slot), admit (yes or no)
//! ```
//!
//! To free space, the cache asks for a victim, asks whether the new entry may replace it, and evicts the victim. It
//! repeats this until the new entry fits:
//!
//! ```
//! use kvorum::expiry::NEVER_MS;
//! use kvorum::expiry::policy::{EvictionPolicy, Item, Lru};
//!
//! let item = |key_hash| Item { key_hash, weight_bytes: 1, deadline_ms: NEVER_MS };
//! let mut policy: Box<dyn EvictionPolicy> = Box::new(Lru::default());
//! policy.on_insert(0, item(10), 0);
//! policy.on_insert(1, item(11), 0);
//! policy.on_hit(0, 0);
//! let victim = policy.victim(item(12), 0).expect("two slots are taken");
//! assert_eq!(victim, 1, "slot 0 was used since");
//! assert!(policy.admit(item(12), victim));
//! policy.on_evict(victim);
//! policy.on_insert(victim, item(12), 0);
//! ```
//!
//! | Policy | Tracks | Effect of a scan | Cost of a hit |
//! |---|---|---|---|
//! | [`Fifo`] | insertion order | flushes the cache | none |
//! | [`Lru`] | exact access order | flushes the cache | six link writes |
//! | [`SecondChance`] | insertion order and a reference bit | flushes most of the cache | one bit |
//! | [`S3Fifo`] | three queues and a 2-bit counter | stays in the small queue | one byte |
//! | [`Random`] | nothing | flushes the cache slowly | none |
//! | [`Sampled`] by [`IdleTime`] | last access time, in seconds | flushes the cache | one field write |
//! | [`Sampled`] by [`LogCounter`] | a logarithmic counter | flushes rarely used entries | one write, one random draw |
//! | [`Sampled`] by [`NearestDeadline`] | expiration time | depends on the TTLs | none |
//! | [`WTinyLfu`] | a window, a segmented LRU, key frequencies | isn't admitted to main | a sketch update, six links |
//! | [`TinyLfu`] | key frequencies, on top of any policy | isn't admitted | a sketch update, plus the inner policy |
//!
//! Lesson 9 compares the policies. W-TinyLFU and S3-FIFO have the best hit ratios and resist scans.
//! S3-FIFO is the choice for the block cache, because it has almost the hit ratio of W-TinyLFU, and its hits are almost
//! as cheap as those of CLOCK.

mod clock;
mod fifo;
mod ghost;
pub mod log_counter;
mod lru;
mod random;
mod rank;
pub mod s3_fifo;
pub mod sampled;
#[cfg(test)]
mod tests;
pub mod tiny_lfu;
pub mod w_tiny_lfu;

use core::fmt::Debug;

pub use clock::SecondChance;
pub use fifo::Fifo;
pub use log_counter::{COUNTER_START, DECAY_MINUTES_USUAL, LOG_FACTOR_USUAL, LogCounter, Uses};
pub use lru::Lru;
pub use random::Random;
pub use rank::{IdleTime, NearestDeadline, TICK_MS_USUAL};
pub use s3_fifo::S3Fifo;
pub use sampled::{POOL_ENTRIES, SAMPLES_MAX, SAMPLES_USUAL, Sampled, VictimRank};
pub use tiny_lfu::TinyLfu;
pub use w_tiny_lfu::WTinyLfu;

pub use super::{SLOTS_MAX, Slot};

/// The information about a cache entry that an eviction policy receives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Item {
    /// A hash of the key, which lets a policy recognize a key that was cached before.
    pub key_hash: u64,
    /// The number of bytes that the entry counts against the cache's budget.
    pub weight_bytes: u32,
    /// The entry's expiration time in milliseconds, or [`NEVER_MS`](super::NEVER_MS) if it has no TTL.
    pub deadline_ms: u64,
}

/// Which entries a policy is allowed to evict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Every entry (`allkeys-`).
    All,
    /// Only entries with a TTL (`volatile-`).
    Volatile,
}

impl Scope {
    fn includes_item(self, item: Item) -> bool {
        self == Self::All || item.deadline_ms != super::NEVER_MS
    }
}

/// Chooses which entries one cache evicts. The cache holds its lock while it calls these methods.
///
/// The cache must insert a slot exactly once before it reports a hit, update, removal or eviction, and must not use the
/// slot after it is removed or evicted. If the cache breaks this rule, a policy may panic but stays memory safe.
pub trait EvictionPolicy: Debug + Send {
    /// Returns the policy's name for reports, such as `lru` or `s3-fifo`.
    fn name(&self) -> &'static str;

    /// Called when a new entry is inserted into `slot`.
    fn on_insert(&mut self, slot: Slot, item: Item, now_ms: u64);

    /// Called when the entry in `slot` is read.
    fn on_hit(&mut self, slot: Slot, now_ms: u64);

    /// Called when the entry in `slot` is overwritten. The key is the same, but the weight and expiration time may
    /// differ.
    fn on_update(&mut self, slot: Slot, item: Item, now_ms: u64);

    /// Called when the entry in `slot` is deleted or expires, as opposed to being evicted.
    fn on_remove(&mut self, slot: Slot);

    /// Called when the cache evicts the entry in `slot`, which [`EvictionPolicy::victim`] chose.
    fn on_evict(&mut self, slot: Slot) {
        self.on_remove(slot);
    }

    /// Chooses an entry to evict to make room for `incoming`, which hasn't been inserted yet. Returns `None` if no
    /// entry is eligible. The policy keeps tracking the victim until the cache actually evicts it.
    fn victim(&mut self, incoming: Item, now_ms: u64) -> Option<Slot>;

    /// Returns whether `newcomer` should replace `victim`. On `false`, the cache keeps the victim and doesn't insert
    /// the new entry.
    fn admit(&mut self, newcomer: Item, victim: Slot) -> bool {
        let _ = (newcomer, victim);
        true
    }

    /// Returns the number of entries that are eligible for eviction.
    fn len(&self) -> usize;

    /// Returns whether no entry is eligible for eviction.
    fn is_empty(&self) -> bool {
        self.len() == 0
    }
}
