//! A leader's cache of small committed values. A hit skips the memtables, filters and blocks of the store.
//!
//! The rows are packed into one buffer, so the cache allocates nothing per row. When it's full, it starts over empty.
//!
//! ```text
//! row = key length:2  capacity:2  value length:2  key  value
//! ```

use kvorum_storage::storage::internal::{prefer_huge_pages, prefetch};

/// The maximum size of a cached key and value together, in bytes.
const ROW_BYTES_MAX: usize = 1 << 10;
const HEADER_BYTES: usize = 6;
/// The value length of a row whose key was deleted, or whose new value didn't fit.
const STALE: u16 = u16::MAX;
/// Rows are padded to a multiple of this size, and slots count in these units.
const UNIT_BYTES: usize = 8;
/// The least memory that a row counts for, in bytes. It keeps the slots at most half full.
const ROW_BYTES_MIN: usize = 128;
const PROBES_MAX: usize = 16;
const PREFETCHED_ROW_BYTES: usize = 192;

#[derive(Debug)]
pub(super) struct RowCache {
    /// A hash table with linear probing. A slot is 0, or has a row's offset above eight bits of its key's hash.
    slots: Vec<u32>,
    rows: Vec<u8>,
    used_bytes: usize,
    capacity_bytes: usize,
}

/// Returns the bits of a key's hash that its slot keeps.
fn fingerprint(hash: u64) -> u8 {
    (hash as u8).max(1)
}

fn first_slot(hash: u64) -> usize {
    (hash >> 33) as usize
}

impl RowCache {
    pub(super) fn new(capacity_bytes: usize) -> Self {
        assert!(
            capacity_bytes <= UNIT_BYTES << 24,
            "a row's offset must fit in a slot"
        );
        let mut rows = Vec::with_capacity(capacity_bytes);
        prefer_huge_pages(rows.spare_capacity_mut());
        Self {
            slots: vec![0; (2 * capacity_bytes / ROW_BYTES_MIN).next_power_of_two()],
            rows,
            used_bytes: 0,
            capacity_bytes,
        }
    }

    fn read_row_header(&self, row: usize) -> [usize; 3] {
        let header = &self.rows[row..][..HEADER_BYTES];
        [0, 2, 4].map(|at| u16::from_le_bytes([header[at], header[at + 1]]).into())
    }

    /// Returns the slot for a key, and the offset of the key's row if it has one.
    fn find_slot(
        &self,
        hash: u64,
        is_key: impl Fn(usize) -> bool,
    ) -> Option<(usize, Option<usize>)> {
        (first_slot(hash)..first_slot(hash) + PROBES_MAX).find_map(|slot| {
            let slot = slot & (self.slots.len() - 1);
            let row = (self.slots[slot] >> 8) as usize * UNIT_BYTES;
            match self.slots[slot] as u8 {
                0 => Some((slot, None)),
                found if found == fingerprint(hash) && is_key(row) => Some((slot, Some(row))),
                _ => None,
            }
        })
    }

    fn find_slot_and_row(&self, key: &[u8], hash: u64) -> Option<(usize, Option<usize>)> {
        self.find_slot(hash, |row| {
            self.rows[row + HEADER_BYTES..][..self.read_row_header(row)[0]] == *key
        })
    }

    /// Loads the rows for some hashes into the processor's cache. These loads overlap, while separate lookups would each
    /// wait for memory twice.
    pub(super) fn prefetch(&self, hashes: &[u64]) {
        for hash in hashes {
            prefetch(&self.slots[first_slot(*hash) & (self.slots.len() - 1)], 1);
        }
        for hash in hashes {
            if let Some((_, Some(row))) = self.find_slot(*hash, |_| true) {
                prefetch(&self.rows[row], PREFETCHED_ROW_BYTES);
            }
        }
    }

    pub(super) fn get(&self, key: &[u8], hash: u64) -> Option<&[u8]> {
        let row = self.find_slot_and_row(key, hash)?.1?;
        let [_, _, length] = self.read_row_header(row);
        (length != usize::from(STALE))
            .then(|| &self.rows[row + HEADER_BYTES + key.len()..][..length])
    }

    /// Adds a value that was just read from the store.
    pub(super) fn insert(&mut self, key: &[u8], hash: u64, value: &[u8]) {
        let bytes = (HEADER_BYTES + key.len() + value.len()).next_multiple_of(UNIT_BYTES);
        if bytes > ROW_BYTES_MAX {
            return;
        }
        if self.used_bytes + bytes > self.capacity_bytes {
            self.slots.fill(0);
            self.rows.clear();
            self.used_bytes = 0;
        }
        let Some((slot, _)) = self.find_slot_and_row(key, hash) else {
            return;
        };
        let row = self.rows.len();
        self.slots[slot] = ((row / UNIT_BYTES) as u32) << 8 | u32::from(fingerprint(hash));
        let header = [key.len(), bytes - HEADER_BYTES - key.len(), value.len()];
        for part in [
            header.map(|it| (it as u16).to_le_bytes()).as_flattened(),
            key,
            value,
        ] {
            self.rows.extend_from_slice(part);
        }
        self.rows.resize(row + bytes, 0);
        self.used_bytes += bytes.max(ROW_BYTES_MIN);
    }

    /// Follows a write to the store, if the key is cached.
    pub(super) fn update_if_cached(&mut self, key: &[u8], hash: u64, value: Option<&[u8]>) {
        let Some((_, Some(row))) = self.find_slot_and_row(key, hash) else {
            return;
        };
        let [_, capacity, _] = self.read_row_header(row);
        let mut length = STALE;
        if let Some(value) = value.filter(|value| value.len() <= capacity) {
            self.rows[row + HEADER_BYTES + key.len()..][..value.len()].copy_from_slice(value);
            length = value.len() as u16;
        }
        self.rows[row + 4..][..2].copy_from_slice(&length.to_le_bytes());
    }
}
