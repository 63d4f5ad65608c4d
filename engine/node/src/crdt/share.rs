//! One actor's contribution (share) to a counter.
//!
//! ```text
//!    increments of one actor, by dot:   1   2   3   4   5   6   7
//!    with an idempotency key            t       t       t   t
//!                                       '-folded-'      '-recent-'     one sum up to a dot, then individual entries
//!    without a key                          2       4           7      one sum up to the actor's latest dot
//! ```
//!
//! A share has two positions that only move forward. `at` is the actor's latest write, and only that actor advances it.
//! `upto` is the point up to which individual entries have been folded (compacted) into a sum. A merge takes the
//! maximum of each and drops the entries that are now folded. An entry marked as a duplicate is never unmarked. Shares
//! therefore form a semilattice, no matter which node folds entries or when.
//!
//! A delete does not subtract from a share, because the actor may miss the delete and keep adding to its existing sums.
//! Instead, the delete records the actor's position and sums at that time, and these amounts are excluded from any
//! share it is merged with. Deleted entries are kept until they are folded, so that a late retry is still recognized.

use std::collections::BTreeMap;

use super::wire::{DOT_BYTES_MAX, STAMP_BYTES_MAX, VARINT_BYTES_MAX};
use crate::base::codec::{Reader, put_signed, put_varint};
use crate::causal::{Stamp, Token};
use crate::{Error, Result};

/// Separate totals of increments and decrements. Both totals only grow.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct CounterTotals {
    plus: u64,
    minus: u64,
}

/// A delete marker, which records that all of an actor's increments up to a given dot were deleted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct DeleteMarker {
    /// The counter of the last deleted dot.
    upto: u64,
    /// The total of the deleted increments that had no idempotency key.
    direct: CounterTotals,
    /// The total of the deleted increments that had an idempotency key, whether folded or not, excluding duplicates.
    tokened: CounterTotals,
}

/// An increment that has an idempotency key, stored individually so that retries can be detected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct TokenIncrement {
    pub(super) token: Token,
    pub(super) delta: i64,
    pub(super) stamp: Stamp,
    /// Whether this entry is a known duplicate, meaning that another entry with the same idempotency key counts
    /// instead.
    pub(super) copy: bool,
}

/// One actor's contribution to a counter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ActorContribution {
    /// The counter of the actor's latest dot (write ID) in this share.
    at: u64,
    /// The total of the increments that had no idempotency key.
    direct: CounterTotals,
    /// The dot counter up to which individual entries have been summed into `folded`.
    upto: u64,
    /// The total of the entries up to `upto`, excluding duplicates.
    folded: CounterTotals,
    /// The increments with an idempotency key that have not been folded into a sum yet, keyed by dot counter.
    recent: BTreeMap<u64, TokenIncrement>,
    deleted: DeleteMarker,
}

impl CounterTotals {
    fn add(&mut self, delta: i64) {
        // `ActorContribution::check_overflow` has already checked valid input. Saturate so that corrupt sums cannot wrap.
        let side = if delta < 0 {
            &mut self.minus
        } else {
            &mut self.plus
        };
        *side = side.saturating_add(delta.unsigned_abs());
    }

    /// Returns the field-wise minimum. Two sums up to the same dot differ only if one side knew of more duplicates, so
    /// the smaller sum is the more accurate one.
    fn fieldwise_min(self, other: Self) -> Self {
        Self {
            plus: self.plus.min(other.plus),
            minus: self.minus.min(other.minus),
        }
    }

    fn subtract(self, other: Self) -> Self {
        Self {
            plus: self.plus.saturating_sub(other.plus),
            minus: self.minus.saturating_sub(other.minus),
        }
    }

    fn net_total(self) -> i128 {
        i128::from(self.plus) - i128::from(self.minus)
    }

    fn encode(self, out: &mut Vec<u8>) {
        put_varint(out, self.plus);
        put_varint(out, self.minus);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self> {
        Ok(Self {
            plus: input.varint()?,
            minus: input.varint()?,
        })
    }
}

impl DeleteMarker {
    /// Keeps the delete marker with the higher dot. On a tie, keeps the smaller sums, which exclude more duplicates.
    fn merge(&mut self, other: &Self) {
        if other.upto > self.upto {
            *self = *other;
        } else if other.upto == self.upto {
            self.direct = self.direct.fieldwise_min(other.direct);
            self.tokened = self.tokened.fieldwise_min(other.tokened);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.upto == 0
    }

    pub(super) fn encode(self, out: &mut Vec<u8>) {
        put_varint(out, self.upto);
        self.direct.encode(out);
        self.tokened.encode(out);
    }

    pub(super) fn decode(input: &mut Reader<'_>) -> Result<Self> {
        Ok(Self {
            upto: input.varint()?,
            direct: CounterTotals::decode(input)?,
            tokened: CounterTotals::decode(input)?,
        })
    }
}

impl ActorContribution {
    /// Creates the share for an actor whose first change in this state has dot `counter`. The actor's earlier writes
    /// were deleted, so they are recorded as folded with a sum of zero and cannot come back.
    pub(super) fn starting_at(counter: u64) -> Self {
        let before = counter.saturating_sub(1);
        Self {
            at: before,
            direct: CounterTotals::default(),
            upto: before,
            folded: CounterTotals::default(),
            recent: BTreeMap::new(),
            deleted: DeleteMarker::default(),
        }
    }

    pub(super) fn latest_counter(&self) -> u64 {
        self.at
    }

    pub(super) fn recent_entries(&self) -> &BTreeMap<u64, TokenIncrement> {
        &self.recent
    }

    /// Returns the counter of the last deleted dot, and mutable access to the unfolded entries.
    pub(super) fn deleted_counter_and_entries_mut(
        &mut self,
    ) -> (u64, &mut BTreeMap<u64, TokenIncrement>) {
        (self.deleted.upto, &mut self.recent)
    }

    /// Returns this share's contribution to the counter, excluding deleted amounts and the entries in `recent`.
    pub(super) fn folded_total(&self) -> i128 {
        let DeleteMarker {
            upto,
            direct,
            tokened,
        } = self.deleted;
        let left = |sums: CounterTotals, at, deleted| match at > upto {
            true => sums.subtract(deleted).net_total(),
            false => 0,
        };
        left(self.direct, self.at, direct) + left(self.folded, self.upto, tokened)
    }

    pub(super) fn delete_marker(&self) -> &DeleteMarker {
        &self.deleted
    }

    pub(super) fn with_delete_marker(self, deleted: DeleteMarker) -> Self {
        Self { deleted, ..self }
    }

    /// Returns `true` if the increment with dot `counter` has been deleted.
    pub(super) fn has_deleted(&self, counter: u64) -> bool {
        counter <= self.deleted.upto
    }

    /// Returns `true` if every increment in this share has been deleted.
    pub(super) fn is_fully_deleted(&self) -> bool {
        self.has_deleted(self.at)
    }

    /// Marks every increment in this share as deleted.
    pub(super) fn mark_all_deleted(&mut self) {
        let mut tokened = self.folded;
        let counted = self.recent.values().filter(|entry| !entry.copy);
        counted.for_each(|entry| tokened.add(entry.delta));
        self.deleted = DeleteMarker {
            upto: self.at,
            direct: self.direct,
            tokened,
        };
    }

    pub(super) fn is_grow_only(&self) -> bool {
        let entries_grow = self.recent.values().all(|entry| entry.delta >= 0);
        let deleted = self.deleted.direct.minus == 0 && self.deleted.tokened.minus == 0;
        self.direct.minus == 0 && self.folded.minus == 0 && entries_grow && deleted
    }

    /// Returns an error if adding `delta` would make this share's total increments or total decrements overflow a
    /// `u64`.
    pub(super) fn check_overflow(&self, delta: i64) -> Result<()> {
        let side = |sums: CounterTotals| if delta < 0 { sums.minus } else { sums.plus };
        let same_side = |entry: &&TokenIncrement| (entry.delta < 0) == (delta < 0);
        let recent = self.recent.values().filter(same_side);
        let total = recent
            .map(|entry| u128::from(entry.delta.unsigned_abs()))
            .sum::<u128>()
            + u128::from(side(self.direct))
            + u128::from(side(self.folded))
            + u128::from(delta.unsigned_abs());
        if u64::try_from(total).is_ok() {
            return Ok(());
        }
        Err(Error::invalid(format!(
            "adding {delta} would overflow this node's 64-bit part of the counter: add a smaller amount"
        )))
    }

    /// Adds `delta` with dot `counter`. An increment with an idempotency key is stored as its own `entry`; any other
    /// goes straight into the sum.
    pub(super) fn add(&mut self, counter: u64, delta: i64, entry: Option<TokenIncrement>) {
        assert!(
            counter > self.at,
            "a new dot's counter must exceed the previous counter"
        );
        self.at = counter;
        match entry {
            Some(entry) => _ = self.recent.insert(counter, entry),
            None => self.direct.add(delta),
        }
    }

    /// Returns the number of entries that [`ActorContribution::fold_entries_before`] would fold into the sum.
    pub(super) fn foldable_count(&self, before_ms: u64) -> usize {
        let old = |entry: &&TokenIncrement| entry.stamp.wall_ms < before_ms;
        self.recent.values().take_while(old).count()
    }

    /// Folds the entries older than `before_ms` into the sum. It goes in dot order and stops at the first entry that is
    /// not old enough.
    pub(super) fn fold_entries_before(&mut self, before_ms: u64) {
        self.fold_entries_while(|_, entry| entry.stamp.wall_ms < before_ms);
    }

    /// Folds the deleted entries into the sum, regardless of their age.
    pub(super) fn fold_deleted_entries(&mut self) {
        let upto = self.deleted.upto;
        self.fold_entries_while(|counter, _| counter <= upto);
    }

    fn fold_entries_while(&mut self, goes: impl Fn(u64, &TokenIncrement) -> bool) {
        while let Some(first) = self.recent.first_entry() {
            if !goes(*first.key(), first.get()) {
                break;
            }
            let (counter, entry) = first.remove_entry();
            self.upto = counter;
            if !entry.copy {
                self.folded.add(entry.delta);
            }
        }
    }

    pub(super) fn merge(&mut self, other: &Self) {
        if other.upto > self.upto {
            (self.upto, self.folded) = (other.upto, other.folded);
        } else if other.upto == self.upto {
            self.folded = self.folded.fieldwise_min(other.folded);
        }
        if other.at > self.at {
            (self.at, self.direct) = (other.at, other.direct);
            let mine = core::mem::replace(&mut self.recent, other.recent.clone());
            self.copy_duplicate_flags(&mine);
        } else {
            self.copy_duplicate_flags(&other.recent);
        }
        let upto = self.upto;
        self.recent.retain(|counter, _| *counter > upto);
        self.deleted.merge(&other.deleted);
    }

    fn copy_duplicate_flags(&mut self, from: &BTreeMap<u64, TokenIncrement>) {
        for (counter, _) in from.iter().filter(|(_, entry)| entry.copy) {
            if let Some(entry) = self.recent.get_mut(counter) {
                entry.copy = true;
            }
        }
    }

    pub(super) fn max_encoded_len(&self) -> usize {
        // The seven fixed varints are `at`, `upto`, four sums and the entry count. Each entry adds its counter,
        // idempotency key, delta, timestamp and duplicate flag.
        let deleted = match self.deleted.is_empty() {
            true => 0,
            false => 5 * VARINT_BYTES_MAX + DOT_BYTES_MAX,
        };
        7 * VARINT_BYTES_MAX
            + self.recent.len() * (3 * VARINT_BYTES_MAX + STAMP_BYTES_MAX + 1)
            + deleted
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        put_varint(out, self.at);
        self.direct.encode(out);
        put_varint(out, self.upto);
        self.folded.encode(out);
        put_varint(out, self.recent.len() as u64);
        for (&counter, entry) in &self.recent {
            put_varint(out, counter);
            put_varint(out, entry.token.0);
            put_signed(out, entry.delta);
            entry.stamp.encode(out);
            out.push(u8::from(entry.copy));
        }
    }

    pub(super) fn decode(input: &mut Reader<'_>) -> Result<Self> {
        let at = input.varint()?;
        let direct = CounterTotals::decode(input)?;
        let upto = input.varint()?;
        let folded = CounterTotals::decode(input)?;
        let mut recent = BTreeMap::new();
        for _ in 0..input.varint()? {
            let counter = input.varint()?;
            let entry = TokenIncrement {
                token: Token(input.varint()?),
                delta: input.signed()?,
                stamp: Stamp::decode(input)?,
                copy: input.byte()? != 0,
            };
            if counter <= upto || counter > at {
                return Err(Error::corruption(format!(
                    "counter increment {counter} is listed as recent, but it is already in the compacted total or is \
                     newer than its actor's latest write"
                )));
            }
            recent.insert(counter, entry);
        }
        if at == 0 || upto > at {
            return Err(Error::corruption(format!(
                "a counter entry is compacted up to write {upto}, but its latest write is {at}: the latest write must \
                 be nonzero and no earlier"
            )));
        }
        Ok(Self {
            at,
            direct,
            upto,
            folded,
            recent,
            deleted: DeleteMarker::default(),
        })
    }
}
