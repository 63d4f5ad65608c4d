//! A hash index that maps a key's hash to its memtable record, at the cost of one CPU cache miss.
//!
//! The index uses open addressing with linear probing. Each slot is one 64-bit word, which is 0 if the slot is empty:
//!
//! | Bits | Contents |
//! |---|---|
//! | 32..64 | The upper half of the key's hash |
//! | 0..32 | The arena offset of the key's record |
//!
//! The top bits of the stored hash determine the bucket, so a resize fills the new table sequentially without reading
//! any keys. The old table is kept until the memtable is dropped, because a reader may still be using it. Such a reader
//! misses only writes made after its lookup began.

use super::arena::Offset;
use super::sync::{AtomicUsize, OnceLock, Ordering};
use super::words::{WORD_BYTES, WordChunk};

/// The number of slots in the initial hash table, which takes 512 bytes.
const SLOTS_MIN: usize = 64;
/// The number of possible hash table sizes. It is limited because only 32 bits of each hash are stored.
const GENERATIONS_MAX: usize = 26;
/// Once the hash table is within this factor of its expected final size, it grows straight to that size.
const LEAP: usize = 16;
/// The maximum load factor, as a numerator and denominator. The hash table grows when it is more than 3/4 full.
const LOAD_MAX: (usize, usize) = (3, 4);

/// A hash index from keys to memtable records. It retains every table that it has outgrown, but uses only the newest.
#[derive(Debug)]
pub struct HashIndex {
    /// The hash tables allocated so far. Element `g`, if set, has `SLOTS_MIN << g` slots.
    generations: [OnceLock<WordChunk>; GENERATIONS_MAX],
    /// One plus the index of the current table in `generations`, or 0 if no table has been allocated yet.
    current: AtomicUsize,
    /// The expected final number of slots. The table grows in large steps until it reaches this size.
    eager_slots: usize,
}

/// The key count and size of the hash index, which only the memtable's writer tracks.
#[derive(Debug, Default)]
pub struct IndexFill {
    keys: usize,
    slots: usize,
    bytes: usize,
}

impl IndexFill {
    /// Returns the memory used by all of the index's hash tables, including outgrown ones, in bytes.
    pub const fn memory_bytes(&self) -> usize {
        self.bytes
    }
}

impl HashIndex {
    /// Creates an empty index without allocating. The index grows to `eager_slots` slots in a few large steps, because
    /// outgrown tables aren't freed.
    pub fn new(eager_slots: usize) -> Self {
        Self {
            generations: core::array::from_fn(|_| OnceLock::new()),
            current: AtomicUsize::new(0),
            eager_slots: eager_slots.next_power_of_two(),
        }
    }

    #[inline]
    fn current_table(&self) -> Option<&WordChunk> {
        let current = self.current.load(Ordering::Acquire).checked_sub(1)?;
        self.generations[current].get()
    }

    /// Returns the offset of the record that matches `hash` and for which `is_key` returns true.
    #[inline]
    pub fn find(&self, hash: u64, mut is_key: impl FnMut(Offset) -> bool) -> Option<Offset> {
        let table = self.current_table()?;
        let half = hash >> 32;
        let mask = table.len() - 1;
        let mut place = home_slot(half, table.len());
        loop {
            let slot = table.word(place).load(Ordering::Acquire);
            if slot == 0 {
                return None;
            }
            if slot >> 32 == half && is_key(slot as Offset) {
                return Some(slot as Offset);
            }
            place = (place + 1) & mask;
        }
    }

    /// Prefetches the hash table slot for `hash` into the CPU cache.
    #[inline]
    pub fn prefetch(&self, hash: u64) {
        if let Some(table) = self.current_table() {
            table.prefetch(home_slot(hash >> 32, table.len()));
        }
    }

    /// Adds `record` to the index. Its key must not already be indexed.
    #[inline]
    pub fn insert(&self, fill: &mut IndexFill, hash: u64, record: Offset) {
        if (fill.keys + 1) * LOAD_MAX.1 > fill.slots * LOAD_MAX.0 {
            self.grow(fill);
        }
        let table = self
            .current_table()
            .expect("the hash index must be allocated before an insert");
        // Release ordering ensures that a reader that sees the slot also sees the fully written record.
        insert_with_linear_probing(
            table,
            hash & !0xffff_ffff | u64::from(record),
            Ordering::Release,
        );
        fill.keys += 1;
    }

    #[cold]
    fn grow(&self, fill: &mut IndexFill) {
        let slots = match fill.slots {
            0 => SLOTS_MIN,
            few if few < self.eager_slots / LEAP => few * 4,
            some if some < self.eager_slots => self.eager_slots,
            many => many * 2,
        };
        let longer = WordChunk::zeroed(slots);
        if let Some(table) = self.current_table() {
            for slot in table.slice(0, table.len()) {
                let slot = slot.load(Ordering::Relaxed);
                if slot != 0 {
                    insert_with_linear_probing(&longer, slot, Ordering::Relaxed);
                }
            }
        }
        let generation = (slots / SLOTS_MIN).ilog2() as usize;
        let fresh = self.generations[generation].set(longer).is_ok();
        assert!(fresh, "a hash index generation must be allocated only once");
        self.current.store(generation + 1, Ordering::Release);
        fill.slots = slots;
        fill.bytes += slots * WORD_BYTES;
    }
}

/// Returns the first slot to probe for `half`, the upper 32 bits of a hash. `slots` is the table size and must be a
/// power of two.
#[inline]
fn home_slot(half: u64, slots: usize) -> usize {
    (half >> (32 - slots.trailing_zeros())) as usize
}

#[inline]
fn insert_with_linear_probing(table: &WordChunk, slot: u64, order: Ordering) {
    let mask = table.len() - 1;
    let mut place = home_slot(slot >> 32, table.len());
    while table.word(place).load(Ordering::Relaxed) != 0 {
        place = (place + 1) & mask;
    }
    table.word(place).store(slot, order);
}
