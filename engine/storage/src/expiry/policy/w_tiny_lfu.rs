//! W-TinyLFU: a small LRU window in front of a main cache with frequency-based admission (Einziger, Friedman and Manes
//! 2017, "TinyLFU: a highly efficient cache admission policy", ACM Transactions on Storage 13(4), section 4).
//!
//! ```text
//!   new entry --> window, LRU (1%) --oldest--> compare --winner--> probation --hit--> protected (80% of main)
//!                                               |   ^                 |    <--overflow--
//!                                             loser +-----oldest------+
//!                                               v
//!                                            evicted
//! ```
//!
//! An entry that leaves the window enters the main cache only if it has been accessed more often than the entry it
//! would displace. A [`FrequencySketch`] estimates the frequencies of both cached and uncached keys. Scanned keys pass
//! through the window and lose every comparison. The window keeps a newly popular key cached while its count grows.
//!
//! The main cache is a segmented LRU. One hit moves an entry from probation to the protected segment, and the oldest
//! protected entries are demoted back to probation.
//!
//! An item that is too large for the window could displace much of the main cache without a comparison, so its
//! frequency is checked before it is inserted ([`EvictionPolicy::admit`]).

use super::{EvictionPolicy, Item, Slot};
use crate::expiry::chain::{Chain, List};
use crate::expiry::sketch::FrequencySketch;

/// The cache's budget is divided by this number to get the target size of the window.
const WINDOW_SHARE: u64 = 100;
/// The size of the protected segment, as a percentage of the main cache.
const PROTECTED_PERCENT: u64 = 80;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Segment {
    #[default]
    Window,
    Probation,
    Protected,
}

#[derive(Clone, Copy, Debug, Default)]
struct SegmentEntry {
    key_hash: u64,
    weight_bytes: u32,
    segment: Segment,
}

/// One segment of the cache: an LRU list and the total size of its entries.
#[derive(Clone, Debug, Default)]
struct SegmentLru {
    uses: List,
    bytes: u64,
    /// The segment's target maximum size, in bytes.
    bytes_target: u64,
}

/// The W-TinyLFU eviction policy, which the [module docs](self) describe. It uses 24 bytes per slot, plus 8 to 16 bytes
/// per slot for the frequency sketch.
#[derive(Clone, Debug)]
pub struct WTinyLfu {
    chain: Chain<SegmentEntry>,
    segments: [SegmentLru; 3],
    main_bytes_target: u64,
    sketch: FrequencySketch,
}

impl WTinyLfu {
    /// Creates a policy for a cache of `capacity_bytes`, in the same unit as the item weights.
    #[must_use]
    pub fn new(capacity_bytes: u64) -> Self {
        let window = (capacity_bytes / WINDOW_SHARE).max(1);
        let main = capacity_bytes.saturating_sub(window);
        let protected = (u128::from(main) * u128::from(PROTECTED_PERCENT) / 100) as u64;
        let ranks = |bytes_target| SegmentLru {
            bytes_target,
            ..SegmentLru::default()
        };
        Self {
            chain: Chain::default(),
            segments: [ranks(window), ranks(main), ranks(protected)],
            main_bytes_target: main,
            sketch: FrequencySketch::new(0),
        }
    }

    fn segment_mut(&mut self, segment: Segment) -> &mut SegmentLru {
        &mut self.segments[segment as usize]
    }

    fn oldest_in_segment(&self, segment: Segment) -> Option<Slot> {
        self.segments[segment as usize].uses.oldest()
    }

    /// Returns the total size of all segments, in bytes.
    #[cfg(test)]
    pub(super) fn bytes(&self) -> u64 {
        self.segments.iter().map(|ranks| ranks.bytes).sum()
    }

    fn main_cache_bytes(&self) -> u64 {
        let [_, probation, protected] = &self.segments;
        probation.bytes + protected.bytes
    }

    fn push_to_segment(&mut self, slot: Slot, segment: Segment) {
        let state = self.chain.state_mut(slot);
        state.segment = segment;
        let ranks = &mut self.segments[segment as usize];
        ranks.bytes += u64::from(state.weight_bytes);
        self.chain.push_newest(&mut ranks.uses, slot);
    }

    fn remove_from_segment(&mut self, slot: Slot) {
        let state = self.chain.state(slot);
        let ranks = &mut self.segments[state.segment as usize];
        ranks.bytes -= u64::from(state.weight_bytes);
        self.chain.unlink(&mut ranks.uses, slot);
    }

    fn move_to_segment(&mut self, slot: Slot, to: Segment) {
        self.remove_from_segment(slot);
        self.push_to_segment(slot, to);
    }

    /// Demotes the oldest protected entries to probation until the protected segment is within its target size.
    fn demote_protected_overflow(&mut self) {
        while self.segment_mut(Segment::Protected).bytes
            > self.segment_mut(Segment::Protected).bytes_target
        {
            match self.oldest_in_segment(Segment::Protected) {
                Some(slot) => self.move_to_segment(slot, Segment::Probation),
                None => break,
            }
        }
    }

    /// Moves entries that overflow the window into probation, without comparing frequencies, while the main cache has
    /// space.
    fn drain_window_overflow(&mut self) {
        while self.segment_mut(Segment::Window).bytes
            > self.segment_mut(Segment::Window).bytes_target
        {
            let Some(slot) = self.oldest_in_segment(Segment::Window) else {
                break;
            };
            let weight = u64::from(self.chain.state(slot).weight_bytes);
            if self.main_cache_bytes() + weight > self.main_bytes_target {
                break;
            }
            self.move_to_segment(slot, Segment::Probation);
        }
    }

    fn estimate_frequency(&self, slot: Slot) -> u8 {
        self.sketch.estimate(self.chain.state(slot).key_hash)
    }
}

impl EvictionPolicy for WTinyLfu {
    fn name(&self) -> &'static str {
        "w-tinylfu"
    }

    fn on_insert(&mut self, slot: Slot, item: Item, _now_ms: u64) {
        self.chain.initialize_slot(
            slot,
            SegmentEntry {
                key_hash: item.key_hash,
                weight_bytes: item.weight_bytes,
                segment: Segment::Window,
            },
        );
        self.sketch.reserve(self.chain.slot_capacity() as u64);
        self.sketch.record(item.key_hash);
        self.push_to_segment(slot, Segment::Window);
        self.drain_window_overflow();
    }

    fn on_hit(&mut self, slot: Slot, _now_ms: u64) {
        let state = *self.chain.state(slot);
        self.sketch.record(state.key_hash);
        match state.segment {
            Segment::Probation => {
                self.move_to_segment(slot, Segment::Protected);
                self.demote_protected_overflow();
            }
            segment => {
                let ranks = &mut self.segments[segment as usize];
                self.chain.move_to_newest(&mut ranks.uses, slot);
            }
        }
    }

    fn on_update(&mut self, slot: Slot, item: Item, now_ms: u64) {
        let state = self.chain.state_mut(slot);
        let before = core::mem::replace(&mut state.weight_bytes, item.weight_bytes);
        let segment = state.segment;
        let ranks = self.segment_mut(segment);
        ranks.bytes -= u64::from(before);
        ranks.bytes += u64::from(item.weight_bytes);
        self.on_hit(slot, now_ms);
        self.demote_protected_overflow();
        self.drain_window_overflow();
    }

    fn on_remove(&mut self, slot: Slot) {
        self.remove_from_segment(slot);
    }

    fn victim(&mut self, incoming: Item, _now_ms: u64) -> Option<Slot> {
        let main = self
            .oldest_in_segment(Segment::Probation)
            .or_else(|| self.oldest_in_segment(Segment::Protected));
        let window = self.segment_mut(Segment::Window);
        let overflows = window.bytes + u64::from(incoming.weight_bytes) > window.bytes_target;
        match (self.oldest_in_segment(Segment::Window), main) {
            (Some(candidate), Some(holder)) if overflows => {
                if self.estimate_frequency(candidate) > self.estimate_frequency(holder) {
                    self.move_to_segment(candidate, Segment::Probation);
                    Some(holder)
                } else {
                    Some(candidate)
                }
            }
            (candidate, holder) => holder.or(candidate),
        }
    }

    fn admit(&mut self, newcomer: Item, victim: Slot) -> bool {
        let fits =
            u64::from(newcomer.weight_bytes) <= self.segment_mut(Segment::Window).bytes_target;
        if fits || self.sketch.estimate(newcomer.key_hash) > self.estimate_frequency(victim) {
            return true;
        }
        self.sketch.record(newcomer.key_hash);
        false
    }

    fn len(&self) -> usize {
        self.segments.iter().map(|ranks| ranks.uses.len()).sum()
    }
}
