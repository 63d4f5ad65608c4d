//! A leader's cache of small committed values. A hit skips the memtables, filters and blocks of the store.
//!
//! The rows are packed into one buffer, so the cache allocates nothing per row. When it's full, it starts over empty.
//!
//! ```text
//! row = key length:2  capacity:2  value length:2  key  value
//! ```

use kvorum::base::hash::hash64;
use smallvec::SmallVec;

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

#[derive(Debug)]
pub(super) struct RowCache {
    /// A hash table with linear probing. A slot is 0, or has a row's offset above eight bits of its key's hash.
    slots: Vec<u32>,
    rows: Vec<u8>,
    used_bytes: usize,
    capacity_bytes: usize,
}

/// Returns the bits that a slot keeps, and the first slot to probe.
fn fingerprint_and_first_slot(key: &[u8]) -> (u8, usize) {
    let hash = hash64(key);
    ((hash as u8).max(1), (hash >> 33) as usize)
}

impl RowCache {
    pub(super) fn new(capacity_bytes: usize) -> Self {
        assert!(
            capacity_bytes <= UNIT_BYTES << 24,
            "a row's offset must fit in a slot"
        );
        Self {
            slots: vec![0; (2 * capacity_bytes / ROW_BYTES_MIN).next_power_of_two()],
            rows: Vec::with_capacity(capacity_bytes),
            used_bytes: 0,
            capacity_bytes,
        }
    }

    fn read_row_header(&self, row: usize) -> [usize; 3] {
        let header = &self.rows[row..][..HEADER_BYTES];
        [0, 2, 4].map(|at| u16::from_le_bytes([header[at], header[at + 1]]).into())
    }

    /// Returns the key's slot, the hash bits for that slot, and the offset of the key's row if it has one.
    fn find_slot_and_row(&self, key: &[u8]) -> Option<(usize, u8, Option<usize>)> {
        let (tag, home) = fingerprint_and_first_slot(key);
        (home..home + PROBES_MAX).find_map(|slot| {
            let slot = slot & (self.slots.len() - 1);
            let row = (self.slots[slot] >> 8) as usize * UNIT_BYTES;
            match self.slots[slot] as u8 {
                0 => Some((slot, tag, None)),
                found
                    if found == tag
                        && self.rows[row + HEADER_BYTES..][..self.read_row_header(row)[0]]
                            == *key =>
                {
                    Some((slot, tag, Some(row)))
                }
                _ => None,
            }
        })
    }

    /// Loads the rows of some keys into the processor's cache. The loads of a tight loop overlap, while separate lookups
    /// would each wait for memory twice.
    pub(super) fn prefetch(&self, keys: impl Iterator<Item: AsRef<[u8]>>) {
        let mut places: SmallVec<[usize; 32]> = keys
            .map(|key| fingerprint_and_first_slot(key.as_ref()).1)
            .collect();
        for place in &mut places {
            *place = (self.slots[*place & (self.slots.len() - 1)] >> 8) as usize * UNIT_BYTES;
        }
        for row in places {
            core::hint::black_box([0, 64, 128].map(|line| self.rows.get(row + line).copied()));
        }
    }

    pub(super) fn get(&self, key: &[u8]) -> Option<&[u8]> {
        let row = self.find_slot_and_row(key)?.2?;
        let [_, _, length] = self.read_row_header(row);
        (length != usize::from(STALE))
            .then(|| &self.rows[row + HEADER_BYTES + key.len()..][..length])
    }

    /// Adds a value that was just read from the store.
    pub(super) fn insert(&mut self, key: &[u8], value: &[u8]) {
        let bytes = (HEADER_BYTES + key.len() + value.len()).next_multiple_of(UNIT_BYTES);
        if bytes > ROW_BYTES_MAX {
            return;
        }
        if self.used_bytes + bytes > self.capacity_bytes {
            self.slots.fill(0);
            self.rows.clear();
            self.used_bytes = 0;
        }
        let Some((slot, tag, _)) = self.find_slot_and_row(key) else {
            return;
        };
        let row = self.rows.len();
        self.slots[slot] = ((row / UNIT_BYTES) as u32) << 8 | u32::from(tag);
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
    pub(super) fn update_if_cached(&mut self, key: &[u8], value: Option<&[u8]>) {
        let Some((_, _, Some(row))) = self.find_slot_and_row(key) else {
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
