//! Builds blocks. Entries are buffered until the block is full, because their shared key prefix isn't known before
//! then.

use super::{
    COUNT_MAX, FLAG_DEADLINE, FLAG_PUT, HEAD_BYTES, HEADER_BYTES, WIDE, first_four_bytes_as_u32,
    suffix_after_head,
};
use crate::base::codec::put_varint;
use crate::entry::{Entry, EntryKind, NEVER_MS, Sequence};

#[derive(Debug)]
struct StagedEntry {
    key_at: usize,
    value_at: usize,
    sequence: Sequence,
    deadline_ms: u64,
    kind: EntryKind,
}

/// Buffers the entries of one block and then encodes them.
#[derive(Debug, Default)]
pub(in crate::table) struct BlockWriter {
    /// The keys and values of the buffered entries, concatenated.
    staged: Vec<u8>,
    entries: Vec<StagedEntry>,
    /// The length of the prefix shared by the first and last buffered keys. The keys are sorted, so all of them share
    /// it.
    shared: usize,
    key_bytes: usize,
    /// The estimated encoded size of the entries' values and per-entry headers, in bytes. It excludes the keys and the
    /// block's head and offset arrays.
    other_bytes: usize,
}

/// Returns the number of bytes needed to encode `sequence`, from 0 (for sequence number 0) to 7.
#[inline]
fn encoded_sequence_len(sequence: Sequence) -> usize {
    8 - sequence.leading_zeros() as usize / 8
}

#[inline]
fn encoded_varint_len(number: u64) -> usize {
    (70 - (number | 1).leading_zeros() as usize) / 7
}

/// Returns the length of the common prefix of `a` and `b`, in bytes.
#[inline]
pub(in crate::table) fn common_prefix_len(a: &[u8], b: &[u8]) -> usize {
    let (a_words, _) = a.as_chunks::<8>();
    let (b_words, _) = b.as_chunks::<8>();
    let mut shared = 0;
    for (a_word, b_word) in a_words.iter().zip(b_words) {
        let differing = u64::from_le_bytes(*a_word) ^ u64::from_le_bytes(*b_word);
        if differing != 0 {
            return shared + differing.trailing_zeros() as usize / 8;
        }
        shared += 8;
    }
    let rest = a[shared..].iter().zip(&b[shared..]);
    shared + rest.take_while(|(a, b)| a == b).count()
}

impl BlockWriter {
    pub(in crate::table) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub(in crate::table) fn entry_count(&self) -> usize {
        self.entries.len()
    }

    fn entry_size_without_key(entry: &Entry<'_>) -> usize {
        let deadline = match entry.deadline_ms {
            NEVER_MS => 0,
            deadline_ms => encoded_varint_len(deadline_ms),
        };
        1 + encoded_varint_len(entry.key.len() as u64)
            + encoded_sequence_len(entry.sequence)
            + deadline
            + entry.value.len()
    }

    fn first_key(&self) -> &[u8] {
        match self.entries.first() {
            Some(first) => &self.staged[first.key_at..first.value_at],
            None => &[],
        }
    }

    fn shared_prefix_len(&self, key: &[u8]) -> usize {
        if self.entries.is_empty() {
            return key.len().min(usize::from(u16::MAX));
        }
        common_prefix_len(&self.first_key()[..self.shared], key)
    }

    fn estimate_block_size(
        count: usize,
        shared: usize,
        key_bytes: usize,
        other_bytes: usize,
    ) -> usize {
        let once = HEADER_BYTES + shared;
        let cut = (count * (shared + HEAD_BYTES)).min(key_bytes);
        once + count * (HEAD_BYTES + 2) + key_bytes - cut + other_bytes
    }

    /// Returns the estimated size of the encoded block, in bytes.
    pub(in crate::table) fn estimated_bytes(&self) -> usize {
        Self::estimate_block_size(
            self.entry_count(),
            self.shared,
            self.key_bytes,
            self.other_bytes,
        )
    }

    /// Adds `entry` if the block would stay within `bytes_max`, and returns whether it was added. An empty block always
    /// accepts the entry.
    #[inline]
    pub(in crate::table) fn push_if_fits(&mut self, entry: &Entry<'_>, bytes_max: usize) -> bool {
        let shared = self.shared_prefix_len(entry.key);
        let key_bytes = self.key_bytes + entry.key.len();
        let other_bytes = self.other_bytes + Self::entry_size_without_key(entry);
        let count = self.entries.len() + 1;
        let past = Self::estimate_block_size(count, shared, key_bytes, other_bytes) > bytes_max;
        if (past || count > COUNT_MAX) && count > 1 {
            return false;
        }
        let key_at = self.staged.len();
        self.staged.extend_from_slice(entry.key);
        self.staged.extend_from_slice(entry.value);
        self.entries.push(StagedEntry {
            key_at,
            value_at: key_at + entry.key.len(),
            sequence: entry.sequence,
            deadline_ms: entry.deadline_ms,
            kind: entry.kind,
        });
        self.shared = shared;
        self.key_bytes = key_bytes;
        self.other_bytes = other_bytes;
        true
    }

    /// Encodes the block, appends it to `out` and resets the writer for the next block.
    pub(in crate::table) fn finish_into(&mut self, out: &mut Vec<u8>) {
        assert!(
            !self.entries.is_empty(),
            "an SSTable block must not be empty"
        );
        let count = self.entries.len();
        let prefix_bytes = self.shared;
        // Use 32-bit entry offsets if the last entry might start beyond the range of a `u16`. The total entry size is
        // an upper bound on that offset.
        let wide = self.key_bytes + self.other_bytes > usize::from(u16::MAX);
        let start_bytes = if wide { 4 } else { 2 };

        let word = count as u32 | if wide { WIDE } else { 0 };
        out.extend_from_slice(&word.to_le_bytes());
        out.extend_from_slice(&(prefix_bytes as u16).to_le_bytes());
        out.extend_from_slice(&self.first_key()[..prefix_bytes]);
        for entry in &self.entries {
            let suffix = &self.staged[entry.key_at + prefix_bytes..entry.value_at];
            out.extend_from_slice(&first_four_bytes_as_u32(suffix).to_le_bytes());
        }
        let starts_at = out.len();
        let entries_at = starts_at + count * start_bytes;
        out.resize(entries_at, 0);

        let ends = self.entries.iter().skip(1).map(|entry| entry.key_at);
        let ends = ends.chain([self.staged.len()]);
        for (index, (entry, end)) in self.entries.iter().zip(ends).enumerate() {
            let start = ((out.len() - entries_at) as u32).to_le_bytes();
            let start_at = starts_at + index * start_bytes;
            out[start_at..start_at + start_bytes].copy_from_slice(&start[..start_bytes]);

            let suffix = &self.staged[entry.key_at + prefix_bytes..entry.value_at];
            let sequence_bytes = encoded_sequence_len(entry.sequence);
            let mut flags = sequence_bytes as u8;
            if entry.kind == EntryKind::Put {
                flags |= FLAG_PUT;
            }
            if entry.deadline_ms != NEVER_MS {
                flags |= FLAG_DEADLINE;
            }
            out.push(flags);
            put_varint(out, suffix.len() as u64);
            out.extend_from_slice(&entry.sequence.to_le_bytes()[..sequence_bytes]);
            if entry.deadline_ms != NEVER_MS {
                put_varint(out, entry.deadline_ms);
            }
            // The key's remaining bytes and the value are adjacent in both the staging buffer and the block, so copy
            // them together.
            let rest_at = entry.value_at - suffix_after_head(suffix).len();
            out.extend_from_slice(&self.staged[rest_at..end]);
        }
        self.staged.clear();
        self.entries.clear();
        self.shared = 0;
        self.key_bytes = 0;
        self.other_bytes = 0;
    }
}
