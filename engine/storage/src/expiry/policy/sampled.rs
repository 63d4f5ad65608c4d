//! Sampled eviction, which Redis uses to avoid keeping all entries in order.
//!
//! Each entry has a mark, a few bytes that hold its last access time, access frequency or expiration time. To find a
//! victim, the policy samples a few random entries (5 by default), adds them to a pool of the 16 best candidates from
//! earlier samples, and evicts the best candidate:
//!
//! ```text
//!   all entries --sample 5--> [ pool of the 16 best candidates ] --best--> victim
//! ```
//!
//! A hit writes only the mark and updates no links, and an entry costs 16 bytes instead of a list node. The trade-off
//! is that the victim is only likely to be old. With 10 samples, the result is close to exact LRU (Redis documentation,
//! "Key eviction").
//!
//! This differs from Redis in two ways, both of which pick better victims. Samples are independent, while Redis takes
//! adjacent entries from its hash table. The pool's scores are recomputed for each eviction, while Redis keeps the
//! score from sampling time and so may evict an entry that has been used since.

use core::fmt::Debug;

use super::{EvictionPolicy, Item, Scope, Slot};
use crate::base::rng::Rng;
use crate::expiry::members::SlotSet;

/// The default number of entries sampled per eviction (`maxmemory-samples` in Redis).
pub const SAMPLES_USUAL: usize = 5;
/// The maximum number of entries sampled per eviction.
pub const SAMPLES_MAX: usize = 64;
/// The number of candidates kept in the pool between evictions.
pub const POOL_ENTRIES: usize = 16;

/// Scores entries for a sampled eviction policy, for example by idle time or access frequency.
pub trait VictimRank: Debug + Send {
    /// The per-entry state from which the score is computed.
    type Mark: Copy + Debug + Default + Send;

    /// Returns the name of the eviction policy.
    fn name(&self) -> &'static str;

    /// Returns the initial state (mark) for a new entry.
    fn insert(&mut self, item: Item, now_ms: u64) -> Self::Mark;

    /// Returns an entry's updated state (mark) after a cache hit.
    fn hit(&mut self, mark: Self::Mark, now_ms: u64) -> Self::Mark;

    /// Returns an entry's updated state (mark) after it is overwritten.
    fn update(&mut self, mark: Self::Mark, item: Item, now_ms: u64) -> Self::Mark;

    /// Returns an entry's eviction score. The entry with the highest score is evicted first.
    fn score(&self, mark: Self::Mark, now_ms: u64) -> u64;
}

/// An eviction policy that samples random entries and evicts the one that `R` scores highest. The [module docs](self)
/// describe the algorithm.
#[derive(Clone, Debug)]
pub struct Sampled<R: VictimRank> {
    rank: R,
    scope: Scope,
    samples: usize,
    members: SlotSet,
    marks: Vec<R::Mark>,
    /// The eviction candidates as (score, slot) pairs, highest score first.
    pool: Vec<(u64, Slot)>,
    rng: Rng,
}

impl<R: VictimRank> Sampled<R> {
    /// Creates a policy that samples `samples` entries in `scope` per eviction. `samples` is clamped to the range from
    /// 1 to [`SAMPLES_MAX`].
    #[must_use]
    pub fn new(rank: R, scope: Scope, samples: usize, rng: Rng) -> Self {
        Self {
            rank,
            scope,
            samples: samples.clamp(1, SAMPLES_MAX),
            members: SlotSet::default(),
            marks: Vec::new(),
            pool: Vec::with_capacity(POOL_ENTRIES + SAMPLES_MAX),
            rng,
        }
    }

    fn add_slot(&mut self, slot: Slot, mark: R::Mark) {
        let index = slot as usize;
        if index >= self.marks.len() {
            self.marks.resize(index + 1, R::Mark::default());
        }
        self.marks[index] = mark;
        self.members.insert(slot);
    }
}

/// Puts the highest score first. This is not a method, so that the sort is compiled once for all policies.
fn sort_by_score_descending(pool: &mut [(u64, Slot)]) {
    pool.sort_unstable_by(|a, b| b.0.cmp(&a.0).then(a.1.cmp(&b.1)));
}

impl<R: VictimRank> EvictionPolicy for Sampled<R> {
    fn name(&self) -> &'static str {
        self.rank.name()
    }

    fn on_insert(&mut self, slot: Slot, item: Item, now_ms: u64) {
        if self.scope.includes_item(item) {
            let mark = self.rank.insert(item, now_ms);
            self.add_slot(slot, mark);
        }
    }

    #[inline]
    fn on_hit(&mut self, slot: Slot, now_ms: u64) {
        // An out-of-scope slot may still have the mark of an earlier entry. Updating it is harmless, because it is
        // never scored.
        if let Some(mark) = self.marks.get_mut(slot as usize) {
            *mark = self.rank.hit(*mark, now_ms);
        }
    }

    fn on_update(&mut self, slot: Slot, item: Item, now_ms: u64) {
        match (self.scope.includes_item(item), self.members.contains(slot)) {
            (true, true) => {
                let mark = &mut self.marks[slot as usize];
                *mark = self.rank.update(*mark, item, now_ms);
            }
            (true, false) => self.on_insert(slot, item, now_ms),
            (false, true) => self.on_remove(slot),
            (false, false) => {}
        }
    }

    fn on_remove(&mut self, slot: Slot) {
        if self.members.remove(slot) {
            self.pool.retain(|(_, pooled)| *pooled != slot);
        }
    }

    fn victim(&mut self, _incoming: Item, now_ms: u64) -> Option<Slot> {
        for _ in 0..self.samples {
            let slot = self.members.random_member(&mut self.rng)?;
            if self.pool.iter().all(|(_, pooled)| *pooled != slot) {
                self.pool.push((0, slot));
            }
        }
        for (score, slot) in &mut self.pool {
            *score = self.rank.score(self.marks[*slot as usize], now_ms);
        }
        sort_by_score_descending(&mut self.pool);
        self.pool.truncate(POOL_ENTRIES);
        self.pool.first().map(|(_, slot)| *slot)
    }

    fn len(&self) -> usize {
        self.members.len()
    }
}
