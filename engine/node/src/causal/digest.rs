//! Computes the digest of a cell without allocating.

use super::cell::Cell;
use super::dot::Dot;
use super::hlc::Stamp;
use crate::base::hash::hash64_with;

/// The hash block size, in bytes. XXH3 has a fast path for inputs of up to 240 bytes, and a typical cell fits in one
/// block.
const BLOCK_BYTES: usize = 240;

/// An incremental hasher for 64-bit words. It buffers the words into blocks and hashes each full block with the
/// previous block's hash as the seed.
struct WordHash {
    hash: u64,
    block: [u8; BLOCK_BYTES],
    filled: usize,
}

impl WordHash {
    fn put_u64(&mut self, word: u64) {
        if self.filled == BLOCK_BYTES {
            self.hash = hash64_with(self.hash, &self.block);
            self.filled = 0;
        }
        let end = self.filled + size_of::<u64>();
        self.block[self.filled..end].copy_from_slice(&word.to_le_bytes());
        self.filled = end;
    }

    fn put_dot(&mut self, dot: Dot) {
        let Dot { actor, counter } = dot;
        self.put_u64(u64::from(actor.node.0) << 32 | u64::from(actor.incarnation));
        self.put_u64(u64::from(actor.epoch));
        self.put_u64(counter);
    }

    fn put_stamp(&mut self, stamp: Stamp) {
        self.put_u64(stamp.wall_ms);
        self.put_u64(u64::from(stamp.logical) << 32 | u64::from(stamp.node.0));
    }

    fn finish(self) -> u64 {
        hash64_with(self.hash, &self.block[..self.filled])
    }
}

/// Returns the digest of `cell`. The list lengths are hashed before the lists, so different cells never produce the
/// same hash input.
pub(super) fn cell_digest(cell: &Cell) -> u64 {
    let mut words = WordHash {
        hash: 0,
        block: [0; BLOCK_BYTES],
        filled: 0,
    };
    let (seen, live, tokens) = (cell.seen(), cell.live(), cell.tokens.records());
    let counters = seen.counters().count() as u64;
    words.put_u64(counters << 32 | (seen.len() as u64 - counters));
    words.put_u64((live.len() as u64) << 32 | tokens.len() as u64);
    for (actor, counter) in seen.counters() {
        words.put_dot(Dot { actor, counter });
    }
    for dot in seen.dots_after_gaps() {
        words.put_dot(dot);
    }
    for (dot, version) in live.iter() {
        words.put_dot(dot);
        words.put_stamp(version.stamp);
        words.put_u64(u64::from(version.is_delete()) << 1 | u64::from(version.deadline.is_some()));
        words.put_u64(version.deadline.map_or(0, |deadline| deadline.0));
    }
    for known in tokens {
        words.put_stamp(known.stamp);
        words.put_u64(known.token.0);
        words.put_dot(known.dot);
    }
    words.finish()
}
