//! Active expiration: removing expired entries that no client accesses.
//!
//! | Strategy | Finds | Cost |
//! |---|---|---|
//! | timing wheel | every expired entry, in order | 24 bytes and constant time per entry with a TTL |
//! | sampling | some expired entries, until a sample has few | 8 bytes per entry with a TTL, one draw per check |
//!
//! Sampling follows Redis: pick 20 random keys that have a TTL, remove the expired ones, and repeat while more than 10%
//! of the sample had expired. This gives no guarantee about the remaining keys. A sample of 20 is noisy, so a cycle
//! often stops while far more than 10% of the keys are expired (`cargo run --release -p kvorum --example eviction`).

use super::{ByteCache, RemovalCause};
use crate::base::rng::Rng;
use crate::expiry::Slot;
use crate::expiry::members::SlotSet;
use crate::expiry::wheel::Wheel;

/// The number of keys in one sample (`ACTIVE_EXPIRE_CYCLE_KEYS_PER_LOOP` in Redis).
pub const CYCLE_SAMPLE_KEYS: usize = 20;
/// An expiration cycle continues while more than this percentage of a sample has expired
/// (`ACTIVE_EXPIRE_CYCLE_ACCEPTABLE_STALE` in Redis).
pub const CYCLE_STALE_PERCENT_MAX: usize = 10;
/// The default number of entries that one expiration call examines, which is about 1 ms of work. Redis limits its cycle
/// to 25% of a CPU core, but this code reads no clock, so it limits the amount of work instead.
pub const EXPIRE_ENTRIES_USUAL: usize = 10_000;

/// The strategy for finding expired entries that no client accesses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ActiveExpiry {
    /// Tracks every expiration time in a timing wheel.
    #[default]
    Wheel,
    /// Samples [`CYCLE_SAMPLE_KEYS`] keys, and repeats while more than [`CYCLE_STALE_PERCENT_MAX`] percent have
    /// expired.
    Sampling,
}

/// The result of one active expiration pass.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sweep {
    /// The number of entries examined.
    pub examined: usize,
    /// The number of expired entries removed.
    pub expired: usize,
    /// `true` if the pass ran out of work: the wheel has no expired entries, or the last sample had few enough. `false`
    /// if it stopped at its work limit.
    pub is_idle: bool,
}

/// An index of the entries that have a TTL.
#[derive(Debug)]
pub(super) enum ExpiryTracker {
    Wheel(Wheel),
    Sampling { members: SlotSet, rng: Rng },
}

impl ExpiryTracker {
    pub(super) fn new(way: ActiveExpiry, rng: Rng) -> Self {
        match way {
            ActiveExpiry::Wheel => Self::Wheel(Wheel::new(0)),
            ActiveExpiry::Sampling => Self::Sampling {
                members: SlotSet::default(),
                rng,
            },
        }
    }

    pub(super) fn insert(&mut self, slot: Slot, deadline_ms: u64) {
        match self {
            Self::Wheel(wheel) => wheel.insert(deadline_ms, slot),
            Self::Sampling { members, .. } => {
                members.insert(slot);
            }
        }
    }

    pub(super) fn remove(&mut self, slot: Slot) {
        match self {
            Self::Wheel(wheel) => wheel.cancel(slot),
            Self::Sampling { members, .. } => members.remove(slot),
        };
    }

    /// Removes and returns an expired entry from the timing wheel. With sampling, this always returns `None`.
    pub(super) fn pop_expired(&mut self, now_ms: u64) -> Option<Slot> {
        match self {
            Self::Wheel(wheel) => wheel.pop_due(now_ms).map(|due| due.id),
            Self::Sampling { .. } => None,
        }
    }

    /// Returns up to `entries_max` random entries, or all entries if there are no more than that.
    fn sample(&mut self, entries_max: usize) -> Vec<Slot> {
        match self {
            Self::Sampling { members, .. } if members.len() <= entries_max => {
                members.as_slice().to_vec()
            }
            Self::Sampling { members, rng } => (0..entries_max)
                .filter_map(|_| members.random_member(rng))
                .collect(),
            Self::Wheel(_) => Vec::new(),
        }
    }
}

impl ByteCache {
    /// Removes expired entries without waiting for an access, examining at most `entries_max` entries.
    /// [`EXPIRE_ENTRIES_USUAL`] is a good limit for ten calls per second.
    pub fn expire_due(&mut self, now_ms: u64, entries_max: usize) -> Sweep {
        match self.tracker {
            ExpiryTracker::Wheel(_) => self.expire_from_wheel(now_ms, entries_max),
            ExpiryTracker::Sampling { .. } => self.expire_by_samples(now_ms, entries_max),
        }
    }

    fn expire_from_wheel(&mut self, now_ms: u64, entries_max: usize) -> Sweep {
        let mut sweep = Sweep::default();
        while sweep.examined < entries_max {
            let Some(slot) = self.tracker.pop_expired(now_ms) else {
                sweep.is_idle = true;
                break;
            };
            self.remove(slot, RemovalCause::ExpiredActively);
            sweep.examined += 1;
            sweep.expired += 1;
        }
        sweep
    }

    fn expire_by_samples(&mut self, now_ms: u64, entries_max: usize) -> Sweep {
        let mut sweep = Sweep::default();
        while sweep.examined < entries_max {
            let keys = CYCLE_SAMPLE_KEYS.min(entries_max - sweep.examined);
            let sample = self.tracker.sample(keys);
            let mut stale = 0;
            for slot in &sample {
                // A slot can be sampled twice, so its entry may already have been removed.
                if self.entries.contains(*slot) && self.entries.get(*slot).deadline_ms <= now_ms {
                    self.remove(*slot, RemovalCause::ExpiredActively);
                    stale += 1;
                }
            }
            sweep.examined += sample.len();
            sweep.expired += stale;
            if stale * 100 <= sample.len() * CYCLE_STALE_PERCENT_MAX {
                sweep.is_idle = true;
                break;
            }
        }
        sweep
    }
}
