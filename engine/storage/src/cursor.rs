//! The cursor trait for iterating over sorted entries, implemented for memtables, SSTables, sorted runs and merges.

use bytes::Bytes;

use crate::Result;
use crate::entry::{Entry, Sequence};

#[cfg(test)]
pub(crate) mod tests;

/// One stage of a seek that is split up to hide CPU cache misses.
///
/// Each stage prefetches the memory that the next stage reads, and then returns. A merging cursor runs one stage on all
/// its children before starting the next, so that their cache misses overlap.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SeekStage {
    /// Looks up the data block in the SSTable's index.
    Block,
    /// Searches for the entry within the data block.
    Entry,
    /// Positions the cursor on the entry, completing the seek.
    Stand,
}

impl SeekStage {
    /// All seek stages, in the order in which they must run.
    pub const ALL: [Self; 3] = [Self::Block, Self::Entry, Self::Stand];
}

/// A bidirectional cursor over entries sorted by [`order`](crate::entry::order).
///
/// A cursor is either positioned on an entry or invalid. It is invalid before its first seek, after moving past either
/// end, and after an error; callers can't distinguish these cases.
pub trait EntryCursor {
    /// Moves the cursor to the first entry.
    ///
    /// # Errors
    /// Returns an error if the entry's block can't be read. The same applies to every method that moves the cursor.
    fn seek_first(&mut self) -> Result<()>;

    /// Moves the cursor to the last entry.
    ///
    /// # Errors
    /// Same as [`seek_first`](Self::seek_first).
    fn seek_last(&mut self) -> Result<()>;

    /// Moves the cursor to the first entry at or after `(key, sequence)`. That is the newest version of `key` with a
    /// sequence number of at most `sequence` or, if there is none, the first entry of the next key.
    ///
    /// # Errors
    /// Same as [`seek_first`](Self::seek_first).
    fn seek(&mut self, key: &[u8], sequence: Sequence) -> Result<()>;

    /// Runs one stage of a [`seek`](Self::seek). The caller must run all [`SeekStage`]s in order, with the same `key`
    /// and `sequence`, and must not move the cursor in between.
    ///
    /// # Errors
    /// Same as [`seek_first`](Self::seek_first).
    fn seek_stage(&mut self, stage: SeekStage, key: &[u8], sequence: Sequence) -> Result<()> {
        match stage {
            SeekStage::Block | SeekStage::Entry => Ok(()),
            SeekStage::Stand => self.seek(key, sequence),
        }
    }

    /// Moves the cursor to the oldest version of the greatest key that is less than `key`.
    ///
    /// # Errors
    /// Same as [`seek_first`](Self::seek_first).
    fn seek_before(&mut self, key: &[u8]) -> Result<()>;

    /// Moves the cursor to the next entry. The cursor must be positioned on an entry.
    ///
    /// # Errors
    /// Same as [`seek_first`](Self::seek_first).
    fn next(&mut self) -> Result<()>;

    /// Moves the cursor to the previous entry. The cursor must be positioned on an entry.
    ///
    /// # Errors
    /// Same as [`seek_first`](Self::seek_first).
    fn prev(&mut self) -> Result<()>;

    /// Returns the current entry, or `None` if the cursor is not positioned on one.
    fn entry(&self) -> Option<Entry<'_>>;

    /// Returns the current entry's value. A large value shares memory with its block instead of being copied. The
    /// cursor must be positioned on an entry.
    fn value(&self) -> Bytes;
}
