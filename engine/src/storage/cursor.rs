//! A position in a sorted sequence of entries: what the memtable, a table, a run and a merge have in common.

use bytes::Bytes;

use crate::Result;
use crate::storage::entry::{Entry, Sequence};

#[cfg(test)]
pub(super) mod tests;

/// A seek, cut where it would wait for memory: a stage asks for what the next one reads, and returns. A merge takes all
/// its cursors through one stage before the next, so that they wait side by side and not one after another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SeekStage {
    /// Finds the block in the index.
    Block,
    /// Finds the entry in the block.
    Entry,
    /// Stands on it.
    Stand,
}

impl SeekStage {
    /// All, in their order.
    pub const ALL: [Self; 3] = [Self::Block, Self::Entry, Self::Stand];
}

/// A position in entries sorted as [`order`](crate::storage::entry::order) says. It stands on an entry or on
/// none (before the first, after the last, or not placed yet: all the same to the caller). After an error it
/// stands on none.
pub trait EntryCursor {
    /// Moves to the first entry.
    ///
    /// # Errors
    /// What reading the entry's block reports; the same for every move.
    fn seek_first(&mut self) -> Result<()>;

    /// Moves to the last entry.
    ///
    /// # Errors
    /// As [`seek_first`](Self::seek_first).
    fn seek_last(&mut self) -> Result<()>;

    /// Moves to the first entry at or after `(key, sequence)`: the newest version of `key` that is not newer
    /// than `sequence`, or else the first entry of the next key.
    ///
    /// # Errors
    /// As [`seek_first`](Self::seek_first).
    fn seek(&mut self, key: &[u8], sequence: Sequence) -> Result<()>;

    /// A part of a [`seek`](Self::seek). All [`SeekStage`]s follow each other, with the same place and no other move
    /// between.
    ///
    /// # Errors
    /// As [`seek_first`](Self::seek_first).
    fn seek_stage(&mut self, stage: SeekStage, key: &[u8], sequence: Sequence) -> Result<()> {
        match stage {
            SeekStage::Block | SeekStage::Entry => Ok(()),
            SeekStage::Stand => self.seek(key, sequence),
        }
    }

    /// Moves to the last entry (the oldest version) of the last key before `key`.
    ///
    /// # Errors
    /// As [`seek_first`](Self::seek_first).
    fn seek_before(&mut self, key: &[u8]) -> Result<()>;

    /// Moves one entry on. Only when it stands on an entry.
    ///
    /// # Errors
    /// As [`seek_first`](Self::seek_first).
    fn next(&mut self) -> Result<()>;

    /// Moves one entry back. Only when it stands on an entry.
    ///
    /// # Errors
    /// As [`seek_first`](Self::seek_first).
    fn prev(&mut self) -> Result<()>;

    /// The entry it stands on.
    fn entry(&self) -> Option<Entry<'_>>;

    /// The value it stands on; a long one shares memory with its block. Only on an entry.
    fn value(&self) -> Bytes;
}
