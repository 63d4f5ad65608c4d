//! A hash table for caches that maps a key's hash to the slot of its entry.
//!
//! The table uses open addressing with linear probing. A removal shifts later entries back, so there are no tombstones
//! (Knuth, TAOCP volume 3, section 6.4, algorithm R). Each bucket is one word that holds the upper half of the hash and
//! the slot number. A false match occurs once in 2^32 comparisons, and the caller resolves it by comparing keys. The
//! load factor is at most 50%, so the table uses 16 to 32 bytes per slot and most lookups need one probe.
//!
//! Unlike the standard `HashMap`, this table is deterministic: it has no random hash seed or random iteration order.

/// The value of an empty bucket. It can't match an entry, because no slot is numbered `u32::MAX`.
const EMPTY: u64 = u64::MAX;
const PLACES_MIN: usize = 16;

/// A hash table from key hashes to slots. It stores no keys, so the caller confirms each match.
#[derive(Debug)]
pub(super) struct SlotIndex {
    places: Vec<u64>,
    used: usize,
}

#[inline]
fn hash_upper_half(hash: u64) -> u64 {
    hash >> 32
}

impl SlotIndex {
    pub(super) fn new() -> Self {
        Self {
            places: vec![EMPTY; PLACES_MIN],
            used: 0,
        }
    }

    /// Returns the bucket at which probing starts for a hash with this upper half.
    #[inline]
    fn home_bucket(&self, fragment: u64) -> usize {
        fragment as usize & (self.places.len() - 1)
    }

    #[inline]
    fn next_bucket(&self, place: usize) -> usize {
        place.wrapping_add(1) & (self.places.len() - 1)
    }

    #[inline]
    fn find_bucket(&self, hash: u64, mut is_it: impl FnMut(u32) -> bool) -> Option<usize> {
        let fragment = hash_upper_half(hash);
        let mut place = self.home_bucket(fragment);
        loop {
            let word = self.places[place];
            if word == EMPTY {
                return None;
            }
            if word >> 32 == fragment && is_it(word as u32) {
                return Some(place);
            }
            place = self.next_bucket(place);
        }
    }

    /// Returns the slot stored under `hash` for which `is_it` returns `true`.
    #[inline]
    pub(super) fn find(&self, hash: u64, is_it: impl FnMut(u32) -> bool) -> Option<u32> {
        let place = self.find_bucket(hash, is_it)?;
        Some(self.places[place] as u32)
    }

    /// Adds a slot under `hash`. The slot must not be in the index yet.
    pub(super) fn add(&mut self, hash: u64, slot: u32) {
        if (self.used + 1) * 2 > self.places.len() {
            self.grow();
        }
        self.used += 1;
        self.insert_packed_entry(hash_upper_half(hash) << 32 | u64::from(slot));
    }

    fn insert_packed_entry(&mut self, word: u64) {
        let mut place = self.home_bucket(word >> 32);
        while self.places[place] != EMPTY {
            place = self.next_bucket(place);
        }
        self.places[place] = word;
    }

    fn grow(&mut self) {
        let doubled = vec![EMPTY; self.places.len() * 2];
        for word in core::mem::replace(&mut self.places, doubled) {
            if word != EMPTY {
                self.insert_packed_entry(word);
            }
        }
    }

    /// Removes `slot` from the index, if it is present.
    pub(super) fn remove(&mut self, hash: u64, slot: u32) {
        let Some(mut hole) = self.find_bucket(hash, |other| other == slot) else {
            return;
        };
        self.used -= 1;
        let mut place = hole;
        loop {
            place = self.next_bucket(place);
            let word = self.places[place];
            if word == EMPTY {
                break;
            }
            // An entry can move into the hole only if the hole is between its home bucket and its current bucket.
            let mask = self.places.len() - 1;
            let from_home = place.wrapping_sub(self.home_bucket(word >> 32)) & mask;
            let from_hole = place.wrapping_sub(hole) & mask;
            if from_home >= from_hole {
                self.places[hole] = word;
                hole = place;
            }
        }
        self.places[hole] = EMPTY;
    }
}
