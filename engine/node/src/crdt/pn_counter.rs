//! A PN-counter (increments and decrements) that deduplicates retries.
//!
//! Each actor has a [`ActorContribution`] that only that actor adds to, and the value is the sum of all shares (Shapiro et al.
//! 2011, "A comprehensive study", section 3.1.3). In the paper, a PN-counter is two G-counters, one for increments and
//! one for decrements. Here an actor's two sums are kept in one share with one sequence number, so that a delete cannot
//! leave one sum without the other.
//!
//! **Guarantees for idempotency keys.** A client that gets no response retries its increment, possibly on another node,
//! and both attempts may be applied before the nodes merge their states. Increments with an idempotency key are
//! therefore stored as individual entries. Among entries with the same key, only the one with the lowest dot counts, on
//! every replica. This is exact for as long as the entries are kept. An update folds (compacts) entries into the sums
//! once they are more than [`IDEMPOTENCY_WINDOW_MS`] older than its own timestamp. As a result:
//!
//! - **An increment with an idempotency key counts once** under two conditions. Every attempt must be made, and must
//!   reach the nodes that applied the other attempts, within the window. And no node may keep updating the counter for
//!   [`COUNTER_ADOPT_MS`] without learning of the attempts. Clock skew shortens these periods, by at most one minute
//!   with hybrid logical clocks.
//! - **An increment is never lost.**
//! - If a network partition lasts longer than the window and each side has one attempt, both attempts count. With
//!   bounded memory, an evicted key cannot be distinguished from a new one.
//!
//! No increment is lost because an entry is marked as a duplicate only when an entry with a lower dot is present, so
//! the lowest is never marked. A folded increment is not counted twice because an update marks duplicates before it
//! folds. When the lowest entry is folded with its amount, the others are already marked and are folded as zero.
//!
//! Each actor folds its own entries. After [`COUNTER_ADOPT_MS`], any actor may fold them, because a restarted node is a
//! new actor and the entries of its previous incarnation must not stay in the counter forever.

use core::ops::Bound;
use std::collections::BTreeMap;

use super::change::Origin;
use super::share::{ActorContribution, DeleteMarker, TokenIncrement};
use super::wire::{DOT_BYTES_MAX, VARINT_BYTES_MAX};
use crate::base::codec::{Reader, put_varint};
use crate::base::limits::{
    ACTORS_MAX, COUNTER_ADOPT_MS, COUNTER_RECENT_MAX, IDEMPOTENCY_WINDOW_MS,
};
use crate::causal::{Actor, Dot, Token};
use crate::{Error, Result};

/// A counter CRDT that supports increments and decrements (a PN-counter).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PnCounter {
    shares: BTreeMap<Actor, ActorContribution>,
}

impl PnCounter {
    /// Returns the counter's value. Each actor's share fits in a signed 65-bit integer, so the sum cannot overflow.
    #[must_use]
    pub fn sum(&self) -> i128 {
        let settled: i128 = self
            .shares
            .values()
            .map(ActorContribution::folded_total)
            .sum();
        let counting = self.effective_dot_per_token();
        let entries = self.recent_entries().filter(|(dot, entry)| {
            // Skip entries marked as duplicates even if the original entry is gone, because it has been folded into the
            // sums.
            !entry.copy && counting.get(&entry.token) == Some(dot) && !self.has_deleted(*dot)
        });
        settled
            + entries
                .map(|(_, entry)| i128::from(entry.delta))
                .sum::<i128>()
    }

    fn recent_entries(&self) -> impl Iterator<Item = (Dot, &TokenIncrement)> {
        self.shares.iter().flat_map(|(&actor, share)| {
            let dot = move |counter| Dot { actor, counter };
            let entries = share.recent_entries().iter();
            entries.map(move |(&counter, entry)| (dot(counter), entry))
        })
    }

    /// Returns, for each idempotency key, the dot of the entry that counts, which is normally the lowest. If any entry
    /// with that key was deleted, the lowest deleted dot is chosen instead, so that its duplicates are treated as
    /// deleted too.
    fn effective_dot_per_token(&self) -> BTreeMap<Token, Dot> {
        let mut counting = BTreeMap::new();
        for (dot, entry) in self.recent_entries() {
            // Entries are visited in ascending dot order, so the first one for each key is the lowest.
            let first = counting.entry(entry.token).or_insert(dot);
            if self.has_deleted(dot) && !self.has_deleted(*first) {
                *first = dot;
            }
        }
        counting
    }

    fn has_deleted(&self, dot: Dot) -> bool {
        let share = self.shares.get(&dot.actor);
        share.is_some_and(|share| share.has_deleted(dot.counter))
    }

    /// Returns `true` if every increment has been deleted.
    pub(super) fn is_fully_deleted(&self) -> bool {
        self.shares
            .values()
            .all(ActorContribution::is_fully_deleted)
    }

    /// Marks every increment so far as deleted.
    pub(super) fn clear(&mut self) {
        self.mark_duplicates();
        self.shares
            .values_mut()
            .for_each(ActorContribution::mark_all_deleted);
    }

    pub(super) fn add(&mut self, delta: i64, origin: &Origin) -> Result<()> {
        let Dot { actor, counter } = origin.dot;
        if self.recent_entries().count() >= COUNTER_RECENT_MAX {
            // The entry limit has been reached, so first free space by folding the deleted entries.
            self.shares
                .values_mut()
                .for_each(ActorContribution::fold_deleted_entries);
        }
        let share = self.shares.get(&actor);
        if share.map_or(0, ActorContribution::latest_counter) >= counter {
            return Err(Error::invalid(format!(
                "dot {} was given before: a change needs a fresh one",
                origin.dot
            )));
        }
        if let Some(token) = origin.token
            && let Some((_, first)) = self
                .recent_entries()
                .find(|(_, entry)| entry.token == token)
        {
            return reject_amount_mismatch(first, delta);
        }
        self.check_capacity(origin)?;
        if let Some(share) = share {
            share.check_overflow(delta)?;
        }
        self.mark_duplicates();
        for (&of, share) in &mut self.shares {
            share.fold_entries_before(fold_cutoff_ms(of, origin));
        }
        let entry = origin.token.map(|token| TokenIncrement {
            token,
            delta,
            stamp: origin.stamp,
            copy: false,
        });
        let share = self.shares.entry(actor);
        share
            .or_insert_with(|| ActorContribution::starting_at(counter))
            .add(counter, delta, entry);
        Ok(())
    }

    fn check_capacity(&self, origin: &Origin) -> Result<()> {
        let overloaded = |detail| Err(Error::Overloaded { detail });
        if !self.shares.contains_key(&origin.dot.actor) && self.shares.len() >= ACTORS_MAX {
            return overloaded(format!("{ACTORS_MAX} actors have written this counter"));
        }
        if origin.token.is_none() {
            return Ok(());
        }
        let left = |(&of, share): (&Actor, &ActorContribution)| {
            share.recent_entries().len() - share.foldable_count(fold_cutoff_ms(of, origin))
        };
        if self.shares.iter().map(left).sum::<usize>() >= COUNTER_RECENT_MAX {
            return overloaded(format!(
                "this counter already tracks {COUNTER_RECENT_MAX} increments with an idempotency key, from the last \
                 {} minutes or from nodes that have been silent since; retry later, or without token=",
                IDEMPOTENCY_WINDOW_MS / 60_000
            ));
        }
        Ok(())
    }

    /// Marks duplicate increments, so that they are still recognized after the original entry has been folded into the
    /// sums.
    fn mark_duplicates(&mut self) {
        let counting = self.effective_dot_per_token();
        for (&actor, share) in &mut self.shares {
            let (deleted, recent) = share.deleted_counter_and_entries_mut();
            // Skip deleted entries. The delete recorded their total, so their duplicate flags must not change.
            for (&counter, entry) in recent.range_mut((Bound::Excluded(deleted), Bound::Unbounded))
            {
                if counting.get(&entry.token) != Some(&Dot { actor, counter }) {
                    entry.copy = true;
                }
            }
        }
    }

    pub(super) fn is_grow_only(&self) -> bool {
        self.shares.values().all(ActorContribution::is_grow_only)
    }

    pub(super) fn merge(&mut self, other: &Self) {
        for (&actor, theirs) in &other.shares {
            match self.shares.get_mut(&actor) {
                Some(mine) => mine.merge(theirs),
                None => _ = self.shares.insert(actor, theirs.clone()),
            }
        }
    }

    pub(super) fn max_encoded_len(&self) -> usize {
        let share = |share: &ActorContribution| DOT_BYTES_MAX + share.max_encoded_len();
        VARINT_BYTES_MAX + self.shares.values().map(share).sum::<usize>()
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        put_varint(out, self.shares.len() as u64);
        for (actor, share) in &self.shares {
            actor.encode(out);
            share.encode(out);
        }
        // Delete markers come last, and are written only for the actors that have one.
        let deleted = |(_, share): &(&Actor, &ActorContribution)| !share.delete_marker().is_empty();
        for (actor, share) in self.shares.iter().filter(deleted) {
            actor.encode(out);
            share.delete_marker().encode(out);
        }
    }

    pub(super) fn decode(input: &mut Reader<'_>) -> Result<Self> {
        let mut shares = BTreeMap::new();
        for _ in 0..input.varint()? {
            let actor = Actor::decode(input)?;
            shares.insert(actor, ActorContribution::decode(input)?);
        }
        while !input.rest().is_empty() {
            let (actor, deleted) = (Actor::decode(input)?, DeleteMarker::decode(input)?);
            let Some(share) = shares.remove(&actor) else {
                return Err(Error::corruption(
                    "a counter records a delete for an actor that has no entry in the counter",
                ));
            };
            shares.insert(actor, share.with_delete_marker(deleted));
        }
        Ok(Self { shares })
    }
}

/// Returns the cutoff time in milliseconds for actor `of`: the update `origin` folds that actor's older entries into
/// its sums. An actor folds its own entries sooner than those of other actors.
fn fold_cutoff_ms(of: Actor, origin: &Origin) -> u64 {
    let age_ms = if of == origin.dot.actor {
        IDEMPOTENCY_WINDOW_MS
    } else {
        COUNTER_ADOPT_MS
    };
    origin.stamp.wall_ms.saturating_sub(age_ms)
}

/// Handles an increment whose idempotency key is already known. It is a no-op retry if the amount matches, and an error
/// otherwise.
fn reject_amount_mismatch(first: &TokenIncrement, delta: i64) -> Result<()> {
    if first.delta == delta {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "this idempotency key was used with {} before and with {delta} now: give each increment its own key",
        first.delta
    )))
}
