//! Checks that no acknowledged write is lost.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::history::{Asked, Effect, History, Operation};
use super::retries::AttemptsByToken;
use super::survivors::{Concurrent, Survivors, Tombstones};
use super::verdict::require_requests;
use super::words::{describe_completion, describe_request, format_replica_count};
use super::{Disks, Verdict, Violation, indexes_by_key};
use crate::base::time::Mono;
use crate::causal::{Cell, Dot, Resolve, Stamp, Version};

const RULE: &str = "no lost writes";

/// Checks that every write guaranteed by [`Survivors::write_must_survive`] is still stored, or was superseded by a write that had
/// seen it. `disks` includes nodes that are down, because a write on any disk is not lost.
///
/// Under last-write-wins, a write with a later timestamp may also supersede it, unless that other write had to be
/// ordered first. That is the case if the writer had seen the other write or, with wall-clock timestamps, if the other
/// write completed before this one was called.
///
/// # Errors
/// Returns a violation that describes the first lost write and how it was lost.
pub fn no_lost_writes(
    history: &History,
    disks: &Disks,
    replication: usize,
    resolve: &dyn Resolve,
    survivors: &Survivors,
) -> Verdict {
    let mut merged: BTreeMap<&Bytes, Cell> = BTreeMap::new();
    for (key, cell) in disks.values().flatten() {
        merged.entry(key).or_default().merge(cell, resolve);
    }
    let empty = Cell::default();
    for (key, places) in indexes_by_key(history) {
        let cell = merged.get(key).unwrap_or(&empty);
        let check = LostWriteCheck {
            history,
            writes: places_where(history, &places, Operation::writes),
            winners: winning_write_indexes(history, &places, cell),
            removals: places_where(history, &places, |it| may_have_been_purged(it, cell)),
            attempts: AttemptsByToken::new(history, &places),
            cell,
            resolve,
            survivors,
        };
        for &place in &places {
            if survivors.write_must_survive(&history[place], replication) {
                check.check_write(place)?;
            }
        }
    }
    require_requests(history)
}

fn places_where(
    history: &History,
    places: &[usize],
    is_wanted: impl Fn(&Operation) -> bool,
) -> Vec<usize> {
    let places = places.iter().copied();
    places.filter(|it| is_wanted(&history[*it])).collect()
}

/// Returns the operations that reported the dot of the cell's version with the latest timestamp.
fn winning_write_indexes(history: &History, places: &[usize], cell: &Cell) -> Vec<usize> {
    let live = cell.live().iter();
    let winner = live.max_by_key(|(dot, version)| (version.stamp, *dot));
    winner.map_or_else(Vec::new, |(dot, _)| {
        places_where(history, places, |it| it.dot() == Some(dot))
    })
}

/// Returns whether an operation is a delete or has a TTL, and may have been applied to `cell` and then purged. After
/// that, the versions that it superseded would not be live.
fn may_have_been_purged(operation: &Operation, cell: &Cell) -> bool {
    let ends = matches!(operation.asked, Asked::Delete { .. }) || operation.expires;
    ends && operation.effect() != Effect::Never
        && !operation
            .supersedes()
            .is_some_and(|seen| cell.live().dots().any(|live| seen.covers(live)))
}

/// Returns the ascending indexes in `places`, starting at `place` and wrapping around. The write that supersedes another
/// is usually the next one, so a search in this order ends early, and the whole check takes linear time.
fn starting_at(places: &[usize], place: usize) -> impl Iterator<Item = usize> {
    let (before, after) = places.split_at(places.partition_point(|other| *other < place));
    after.iter().chain(before).copied()
}

/// The inputs of the lost-write check for one key: the indexes of its operations, and its cell merged from all disks.
struct LostWriteCheck<'a> {
    history: &'a History,
    writes: Vec<usize>,
    /// The writes whose version wins under last-write-wins.
    winners: Vec<usize>,
    /// The deletes and the writes with a TTL that may have been purged.
    removals: Vec<usize>,
    attempts: AttemptsByToken<'a>,
    cell: &'a Cell,
    resolve: &'a dyn Resolve,
    survivors: &'a Survivors,
}

impl LostWriteCheck<'_> {
    fn check_write(&self, place: usize) -> Verdict {
        let write = &self.history[place];
        let value = match &write.asked {
            Asked::Put { value, .. } => Some(value),
            Asked::Delete { .. } => None,
            // Only puts and deletes are checked here. A CRDT update may be merged with others, so it needs a check
            // specific to its type.
            Asked::Get | Asked::Update(_) | Asked::Cas { .. } => return Ok(()),
        };
        let Some(answer) = write.answer() else {
            return Ok(());
        };
        let Some(dot) = answer.dot else {
            return self.missing_write_verdict(
                place,
                "has no version ID (dot), so no replica can have stored it",
            );
        };
        if !self.cell.seen().covers(dot) {
            return match self.is_explained_by_purge(place, dot) {
                true => Ok(()),
                false => self.missing_write_verdict(place, "is lost: no replica has it"),
            };
        }
        if let Some(version) = self.cell.live().get(dot) {
            return match version.value.as_ref() == value || version.is_dropped() {
                true => Ok(()),
                false => self.missing_write_verdict(
                    place,
                    "is lost: that version now has a different value",
                ),
            };
        }
        // A retry handled by two coordinators is one write with two dots, and the surviving copy may have the other
        // dot.
        let twin = |version: &Version| value.is_some() && version.value.as_ref() == value;
        if write.token.is_some() && self.cell.live().versions().any(twin) {
            return Ok(());
        }
        let superseded = if self.resolve.keeps_siblings() {
            let called = self.history.called(self.first_attempt_index(place)).at;
            self.other_write_indexes(place).any(|other| {
                let is_listed = !self.may_hide_removals(other);
                could_supersede(&self.history[other], is_listed, dot, called)
            })
        } else {
            if let Some(earlier) = self.find_wrong_winner(place, answer.context.stamp) {
                return self.overwritten_verdict(place, earlier);
            }
            self.cell.stamp() >= answer.context.stamp
        };
        match superseded {
            true => Ok(()),
            false => self.missing_write_verdict(
                place,
                "is lost: it was discarded, although no later writer had seen it",
            ),
        }
    }

    /// Returns the key's writes other than `place`, the later ones first.
    fn other_write_indexes(&self, place: usize) -> impl Iterator<Item = usize> {
        starting_at(&self.writes, place).filter(move |other| *other != place)
    }

    fn may_hide_removals(&self, place: usize) -> bool {
        self.history
            .may_hide_removals(place, self.attempts.of(&place))
    }

    /// Returns the index of the first attempt of a write. A retry with the same idempotency key is the same write, so
    /// it may already have been applied and removed when the retry arrives.
    fn first_attempt_index(&self, place: usize) -> usize {
        self.attempts.of(&place)[0]
    }

    /// Returns whether the write at `place` must win over the write at `other` under last-write-wins.
    fn must_win_over(&self, place: usize, other: usize) -> bool {
        let operations = self.history.operations();
        match self.survivors.concurrent {
            Concurrent::LatestByWallWins => self
                .history
                .precedes(other, self.first_attempt_index(place)),
            Concurrent::LatestWins | Concurrent::Kept => {
                let seen = operations[place].supersedes();
                let dot = operations[other].dot();
                seen.zip(dot).is_some_and(|(seen, dot)| seen.covers(dot))
            }
        }
    }

    /// Returns the surviving write that wrongly won over the write at `place`. Returns `None` if there is none, or if a
    /// third write could have legitimately superseded the one at `place`.
    fn find_wrong_winner(&self, place: usize, stamp: Stamp) -> Option<usize> {
        let operations = self.history.operations();
        let winner = starting_at(&self.winners, place).find(|other| *other != place)?;
        let excuses = |other: usize| {
            let operation = &operations[other];
            let may_win = operation
                .answer()
                .is_none_or(|response| response.context.stamp >= stamp);
            operation.effect() != Effect::Never && may_win && !self.must_win_over(place, other)
        };
        (self.must_win_over(place, winner) && !self.other_write_indexes(place).any(excuses))
            .then_some(winner)
    }

    fn overwritten_verdict(&self, place: usize, earlier: usize) -> Verdict {
        let winner = &self.history[earlier];
        let words = format!(
            "{}, {}, is lost: {}, {}, has a later timestamp, although it was written earlier",
            describe_request(self.history, place),
            describe_completion(&self.history[place]),
            describe_request(self.history, earlier),
            describe_completion(winner),
        );
        Err(Violation::new(RULE, words).with_evidence(self.history, [earlier, place]))
    }

    /// Returns whether tombstone purging can explain why no trace of the write remains. It can if the write is a delete
    /// or has a TTL, or if such a write superseded it. This check runs at the end of a run, so replica lag is not an
    /// explanation.
    fn is_explained_by_purge(&self, written: usize, dot: Dot) -> bool {
        if self.survivors.tombstones == Tombstones::Kept {
            return false;
        }
        let write = &self.history[written];
        // Attempts with the same idempotency key are one write, so a delete that saw any of their dots removes it.
        let attempts = self.attempts.of(&written).iter();
        let copies = attempts.filter_map(|place| self.history[*place].dot());
        let removes = |place: usize| {
            let other = &self.history[place];
            let later = || match (other.answer(), write.answer()) {
                (Some(other), Some(write)) => other.context.stamp >= write.context.stamp,
                _ => true,
            };
            other.dot() == Some(dot)
                || self.may_hide_removals(place) && !self.history.precedes(place, written)
                || other
                    .supersedes()
                    .is_none_or(|seen| copies.clone().any(|copy| seen.covers(copy)))
                || !self.resolve.keeps_siblings() && later() && !self.must_win_over(written, place)
        };
        starting_at(&self.removals, written).any(removes)
    }

    fn missing_write_verdict(&self, place: usize, how: &str) -> Verdict {
        let write = &self.history[place];
        let dot = write
            .dot()
            .map_or_else(String::new, |dot| format!(" as version {dot}"));
        let words = format!(
            "{}, acknowledged by {}{dot}, {how}",
            describe_request(self.history, place),
            format_replica_count(write.quorum)
        );
        Err(Violation::new(RULE, words).with_evidence(self.history, [place]))
    }
}

/// Returns whether `write` could have legitimately removed the version with `dot`, whose own write was called at
/// `called`. `is_listed` says whether a delete's response lists all that it removed.
fn could_supersede(write: &Operation, is_listed: bool, dot: Dot, called: Mono) -> bool {
    let context = match &write.asked {
        Asked::Put { context, .. }
        | Asked::Delete {
            context: Some(context),
        } => context,
        Asked::Delete { context: None } => {
            return match (write.effect(), write.answer()) {
                // The response to a delete lists the versions that it read and removed. Without that list, the delete
                // may have removed any version that it could have read before its client stopped waiting.
                (Effect::Certain, Some(answer)) if is_listed => {
                    answer.context.seen.covers(dot) && answer.dot != Some(dot)
                }
                (Effect::Never, _) => false,
                _ => write.ended.is_none_or(|ended| called <= ended),
            };
        }
        Asked::Get | Asked::Update(_) | Asked::Cas { .. } => return false,
    };
    context.seen.covers(dot)
}
