//! A ghost queue, which remembers recently evicted keys by storing only their fingerprints.
//!
//! ```text
//!   key hash ----low bits----> bucket of 4 cells, each (fingerprint: 32 bits | eviction number: 32 bits)
//!            ----high bits---> fingerprint
//! ```
//!
//! A cell is valid while its eviction number is among the last `limit` evictions, so nothing has to be dequeued (as in
//! the S3-FIFO paper, section 4.2). A full bucket overwrites its oldest cell, so a key may be forgotten early. A
//! fingerprint matches the wrong key about once in a billion lookups. Either error only puts an entry in the wrong
//! queue, and never makes the cache return a wrong value.

const CELLS: usize = 4;
/// The value of an empty cell. An occupied cell is never 0, because eviction numbers skip 0.
const EMPTY: u64 = 0;

#[derive(Clone, Debug)]
pub(super) struct Ghost {
    /// The hash buckets. Their number is always a power of two.
    buckets: Vec<[u64; CELLS]>,
    /// How many evictions are remembered.
    limit: u32,
    /// The sequence number of the most recent eviction.
    number: u32,
}

impl Default for Ghost {
    fn default() -> Self {
        Self {
            buckets: vec![[EMPTY; CELLS]; 8],
            limit: 16,
            number: 0,
        }
    }
}

fn fingerprint(hash: u64) -> u64 {
    hash >> 32
}

impl Ghost {
    /// Grows the table to remember at least the last `entries` evictions, up to a maximum size. The table has two cells
    /// per remembered eviction.
    pub(super) fn reserve(&mut self, entries: usize) {
        let wanted = u32::try_from(entries).unwrap_or(u32::MAX >> 1);
        while self.limit < wanted {
            // Doubling copies each bucket into both buckets that share its low hash bits. Every key still finds its
            // cell in one of them, and the other copy ages out.
            self.buckets.extend_from_within(..);
            self.limit = self.limit.saturating_mul(2);
        }
    }

    fn bucket_cells_mut(&mut self, hash: u64) -> &mut [u64; CELLS] {
        let mask = self.buckets.len() - 1;
        &mut self.buckets[hash as usize & mask]
    }

    fn age_in_evictions(&self, cell: u64) -> u32 {
        self.number.wrapping_sub(cell as u32)
    }

    /// Records that the key with this hash was evicted.
    pub(super) fn record_eviction(&mut self, hash: u64) {
        self.number = match self.number.wrapping_add(1) {
            0 => 1,
            number => number,
        };
        let number = self.number;
        let cell = fingerprint(hash) << 32 | u64::from(number);
        let cells = self.bucket_cells_mut(hash);
        let same = |old: &&mut u64| **old != EMPTY && **old >> 32 == fingerprint(hash);
        if let Some(old) = cells.iter_mut().find(same) {
            *old = cell;
            return;
        }
        let age = |old: &&mut u64| match **old {
            EMPTY => u32::MAX,
            old => number.wrapping_sub(old as u32),
        };
        if let Some(oldest) = cells.iter_mut().max_by_key(age) {
            *oldest = cell;
        }
    }

    /// Returns whether the key with this hash was evicted recently, and removes it from the ghost queue.
    pub(super) fn remove_if_recent(&mut self, hash: u64) -> bool {
        let same = |cell: &u64| *cell != EMPTY && *cell >> 32 == fingerprint(hash);
        let Some(at) = self.bucket_cells_mut(hash).iter().position(same) else {
            return false;
        };
        let cell = core::mem::replace(&mut self.bucket_cells_mut(hash)[at], EMPTY);
        self.age_in_evictions(cell) < self.limit
    }
}
