//! Many sorted sources as one.
//!
//! [`EntryCursor`]s come in, the merge of their entries goes out, both ways. The child whose entry is next is the
//! *winner*; the others that stand on an entry wait in a binary heap:
//!
//! ```text
//! winner  rest[0] = runner-up
//!         rest[1] rest[2]           a step moves the winner and compares it with the runner-up: while the
//!         ...                       same child keeps winning, that is the only comparison
//! ```
//!
//! A single child is passed through. A heap node carries the first 16 bytes of its key as a number
//! (complemented when going backward, so that lower always wins): keys are looked up and compared only
//! where those are equal. A step allocates nothing and copies neither key nor value. Sixteen bytes rather than
//! eight: the same where eight tell keys apart, 1.4 times as fast with 3 sources and 1.8 with 8 where all keys
//! begin alike (numbers in decimal digits), since a look at a key goes through its cursor (`speed.rs`, prefix
//! changed to a `u64`).
//!
//! Invariants while it stands on an entry. Going forward, each child stands on its first entry that is not
//! before the winner's, or on none past its end; going backward, on its last entry that is not after the
//! winner's, or on none before its start. So a turn moves every child one step, not by a seek. Equal entries
//! (same key and sequence) count as ordered by child. A memtable may grow while it is walked: what comes in is
//! newer than the reader's snapshot, and after a turn it may come out of order, so a reader turns by a seek, as
//! [`Visible`](super::visible::Visible) does.

use core::cmp::Ordering;

use bytes::Bytes;

use super::prefix::{Prefix, prefix};
use crate::Result;
use crate::storage::cursor::{EntryCursor, SeekStage};
use crate::storage::entry::{Entry, Sequence, order};

#[cfg(test)]
pub(super) mod tests;

/// The merge of several cursors.
#[derive(Debug)]
pub struct MergeCursor<C> {
    children: Vec<C>,
    direction: Direction,
    winner: MergeHead,
    /// A binary heap of the other children that stand on an entry.
    rest: Vec<MergeHead>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Direction {
    Forward,
    Backward,
}

/// A child and the prefix of the key it stands on.
#[derive(Clone, Copy, Debug)]
struct MergeHead {
    prefix: Prefix,
    child: usize,
}

/// The winner where no child stands on an entry.
const NONE: MergeHead = MergeHead {
    prefix: Prefix::MAX,
    child: usize::MAX,
};

impl<C: EntryCursor> MergeCursor<C> {
    /// The merge of `children`, the newest source first. Not placed yet.
    #[must_use]
    pub fn new(children: Vec<C>) -> Self {
        Self {
            rest: Vec::with_capacity(children.len()),
            winner: NONE,
            direction: Direction::Forward,
            children,
        }
    }

    /// How many cursors it merges.
    #[must_use]
    pub fn width(&self) -> usize {
        self.children.len()
    }

    /// Its cursors. It is not placed any more.
    pub(crate) fn children_mut(&mut self) -> &mut [C] {
        self.winner = NONE;
        &mut self.children
    }

    /// Where `child` stands, or none.
    #[inline(always)]
    fn head(&self, child: usize) -> Option<MergeHead> {
        let start = prefix(self.children[child].entry()?.key);
        let prefix = match self.direction {
            Direction::Forward => start,
            Direction::Backward => !start,
        };
        Some(MergeHead { prefix, child })
    }

    /// Whether `a` comes out before `b`.
    #[inline]
    fn precedes(&self, a: MergeHead, b: MergeHead) -> bool {
        if a.prefix == b.prefix {
            self.precedes_by_key(a.child, b.child)
        } else {
            a.prefix < b.prefix
        }
    }

    #[inline(never)]
    fn precedes_by_key(&self, a: usize, b: usize) -> bool {
        let entry = |child: usize| self.children[child].entry();
        let order = match (entry(a), entry(b)) {
            (Some(x), Some(y)) => order(x.key, x.sequence, y.key, y.sequence).then(a.cmp(&b)),
            // Only children that stand on an entry are compared.
            _ => a.cmp(&b),
        };
        match self.direction {
            Direction::Forward => order == Ordering::Less,
            Direction::Backward => order == Ordering::Greater,
        }
    }

    /// Places every child with `place`, then finds the winner. After an error it stands on none.
    fn place(
        &mut self,
        direction: Direction,
        mut place: impl FnMut(&mut C) -> Result<()>,
    ) -> Result<()> {
        self.winner = NONE;
        self.direction = direction;
        for child in &mut self.children {
            place(child)?;
        }
        self.build();
        Ok(())
    }

    /// Finds the winner among all children.
    fn build(&mut self) {
        self.rest.clear();
        for child in 0..self.children.len() {
            if let Some(head) = self.head(child) {
                self.rest.push(head);
            }
        }
        for at in (0..self.rest.len() / 2).rev() {
            self.sift_down(at);
        }
        self.winner = self.pop();
    }

    /// Takes the first of the heap out.
    fn pop(&mut self) -> MergeHead {
        let Some(&first) = self.rest.first() else {
            return NONE;
        };
        self.rest.swap_remove(0);
        self.sift_down(0);
        first
    }

    /// Restores the heap below `at`.
    #[inline(always)]
    fn sift_down(&mut self, mut at: usize) {
        loop {
            let left = 2 * at + 1;
            let Some(&head) = self.rest.get(left) else {
                return;
            };
            let (mut best, mut best_head) = (left, head);
            if let Some(&right) = self.rest.get(left + 1)
                && self.precedes(right, best_head)
            {
                (best, best_head) = (left + 1, right);
            }
            if !self.precedes(best_head, self.rest[at]) {
                return;
            }
            self.rest.swap(at, best);
            at = best;
        }
    }

    /// Finds the winner again after the last one has moved.
    #[inline]
    fn settle(&mut self) {
        let Some(&runner_up) = self.rest.first() else {
            return;
        };
        match self.head(self.winner.child) {
            Some(head) if self.precedes(runner_up, head) => {
                self.rest[0] = head;
                self.winner = runner_up;
                self.sift_down(0);
            }
            Some(head) => self.winner = head,
            None => self.winner = self.pop(),
        }
    }

    /// Turns all children but the winner round.
    #[cold]
    fn turn(&mut self, direction: Direction) -> Result<()> {
        let winner = self.winner;
        self.winner = NONE;
        self.direction = direction;
        self.rest.clear();
        for at in 0..self.children.len() {
            if at == winner.child {
                continue;
            }
            let child = &mut self.children[at];
            match (child.entry().is_some(), direction) {
                (true, Direction::Forward) => child.next()?,
                (true, Direction::Backward) => child.prev()?,
                (false, Direction::Forward) => child.seek_first()?,
                (false, Direction::Backward) => child.seek_last()?,
            }
            if let Some(head) = self.head(at) {
                self.rest.push(head);
            }
        }
        for at in (0..self.rest.len() / 2).rev() {
            self.sift_down(at);
        }
        self.winner = winner;
        Ok(())
    }
}

impl<C: EntryCursor> EntryCursor for MergeCursor<C> {
    fn seek_first(&mut self) -> Result<()> {
        self.place(Direction::Forward, C::seek_first)
    }

    fn seek_last(&mut self) -> Result<()> {
        self.place(Direction::Backward, C::seek_last)
    }

    fn seek(&mut self, key: &[u8], sequence: Sequence) -> Result<()> {
        self.winner = NONE;
        for stage in [SeekStage::Block, SeekStage::Entry] {
            for child in &mut self.children {
                child.seek_stage(stage, key, sequence)?;
            }
        }
        self.place(Direction::Forward, |child| {
            child.seek_stage(SeekStage::Stand, key, sequence)
        })
    }

    fn seek_before(&mut self, key: &[u8]) -> Result<()> {
        self.place(Direction::Backward, |child| child.seek_before(key))
    }

    #[inline]
    fn next(&mut self) -> Result<()> {
        if let [only] = self.children.as_mut_slice() {
            return only.next();
        }
        if self.direction == Direction::Backward {
            self.turn(Direction::Forward)?;
        }
        self.children[self.winner.child].next()?;
        self.settle();
        Ok(())
    }

    #[inline]
    fn prev(&mut self) -> Result<()> {
        if let [only] = self.children.as_mut_slice() {
            return only.prev();
        }
        if self.direction == Direction::Forward {
            self.turn(Direction::Backward)?;
        }
        self.children[self.winner.child].prev()?;
        self.settle();
        Ok(())
    }

    #[inline(always)]
    fn entry(&self) -> Option<Entry<'_>> {
        self.children.get(self.winner.child)?.entry()
    }

    #[inline]
    fn value(&self) -> Bytes {
        self.children
            .get(self.winner.child)
            .map_or_else(Bytes::new, C::value)
    }
}
