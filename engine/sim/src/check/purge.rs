//! Decides whether a purged tombstone explains why a response is missing earlier writes.
//!
//! Purging a key's tombstone discards the whole cell, including the dots of earlier writes. A later read or write of
//! the key then returns a `seen` vector without dots that a session saw before. That is correct if a delete covers each
//! missing dot and none of the versions that the delete covers is still visible. A replica that is only lagging looks
//! different: it shows some of those versions, or lacks other dots too.

use std::collections::BTreeSet;

use super::covers_all_writes;
use super::history::{Asked, Effect, History, Moment, Operation};
use super::survivors::{Survivors, Tombstones};
use crate::causal::{Dot, VersionVector};

/// Returns whether deletes and tombstone purging can explain why `seen`, observed at `moment`, lacks some dots of
/// `needed`. `places` holds the history indexes of the key's operations.
pub(super) fn is_explained_by_purge(
    history: &History,
    places: &[usize],
    survivors: &Survivors,
    seen: &VersionVector,
    needed: &VersionVector,
    moment: Option<Moment>,
) -> bool {
    if survivors.tombstones == Tombstones::Kept {
        return false;
    }
    let mut covered = seen.clone();
    // A CRDT delete supersedes every existing version, including versions that left nothing to delete.
    let of_type = places
        .iter()
        .any(|place| matches!(history[*place].asked, Asked::Update(_)));
    let untold = dots_of_unknown_writes(history, places, needed);
    for &place in places {
        let operation = &history[place];
        let asked_later = moment.is_some_and(|moment| moment < history.called(place));
        let delete = matches!(operation.asked, Asked::Delete { .. }) || operation.expires;
        if !delete || asked_later || operation.effect() == Effect::Never {
            continue;
        }
        let (context, latest) = (operation.supersedes(), survivors.concurrent.latest_wins());
        // The delete's timestamp is unknown, so under last-write-wins it may have removed any write, even one called
        // later.
        if latest && operation.answer().is_none() && (context.is_none() || seen.is_empty()) {
            return true;
        }
        let mut removed = context.cloned().unwrap_or_default();
        if let Some(answer) = operation.answer().filter(|_| of_type) {
            removed.join(&answer.context.seen);
        }
        match operation.dot() {
            Some(dot) => {
                removed.see(dot);
                // The timestamp of an unacknowledged write is unknown too, and may be lower than the delete's.
                if latest && seen.is_empty() {
                    removed.join(&untold);
                }
            }
            // If any version is visible, an earlier tombstone must be visible too, under some dot. The exception is an
            // expired value, which may be purged before a later write arrives.
            None if seen.is_empty() || shows_only_later_writes(history, places, seen, place) => {
                removed.join(&untold);
            }
            None => {}
        }
        if latest && operation.answer().is_some() {
            add_earlier_writes(history, places, operation, &mut removed);
        } else if latest
            || context.is_none()
            || history.may_hide_removals(place, places)
            || of_type && operation.answer().is_none()
        {
            // The versions that the delete removed are unknown, so assume every write called before it returned.
            removed.join(&dots_called_before_return(history, places, place));
        }
        add_transitively_superseded(history, places, &mut removed);
        if !covers_any_write(history, places, seen, |dot| removed.covers(dot)) {
            covered.join(&removed);
        }
    }
    covers_all_writes(&covered, needed)
}

/// Returns whether the write `operation` has a TTL and returned before every known write in `seen` was called.
fn shows_only_later_writes(
    history: &History,
    places: &[usize],
    seen: &VersionVector,
    operation: usize,
) -> bool {
    let end = history.ended(operation);
    let shown = places.iter().filter(|place| {
        let dot = history[**place].dot();
        dot.is_some_and(|dot| seen.covers(dot))
    });
    let mut shown = shown.into_iter();
    history[operation].expires
        && shown.all(|place| end.is_some_and(|end| end < history.called(*place)))
}

/// Returns the dots in `needed` that belong to no acknowledged write. They may belong to writes with unknown outcomes.
fn dots_of_unknown_writes(
    history: &History,
    places: &[usize],
    needed: &VersionVector,
) -> VersionVector {
    let known: BTreeSet<_> = places
        .iter()
        .filter_map(|place| history[*place].dot())
        .collect();
    let dots = needed
        .counters()
        .flat_map(|(actor, last)| (1..=last).map(move |counter| Dot { actor, counter }))
        .chain(needed.dots_after_gaps());
    let mut untold = VersionVector::default();
    for dot in dots.filter(|dot| !known.contains(dot)) {
        untold.see(dot);
    }
    untold
}

/// Returns the dots of all acknowledged writes that were called before `operation` returned.
fn dots_called_before_return(
    history: &History,
    places: &[usize],
    operation: usize,
) -> VersionVector {
    let mut before = VersionVector::default();
    for &place in places {
        if let Some(dot) = history[place].dot()
            && history
                .ended(operation)
                .is_none_or(|end| history.called(place) < end)
        {
            before.see(dot);
        }
    }
    before
}

/// Adds to `removed` the writes whose timestamp is no later than that of `delete`. Under last-write-wins, the delete
/// removed those writes too.
fn add_earlier_writes(
    history: &History,
    places: &[usize],
    delete: &Operation,
    removed: &mut VersionVector,
) {
    let stamp = |operation: &Operation| operation.answer().map(|answer| answer.context.stamp);
    for place in places {
        let other = &history[*place];
        if let Some(dot) = other.dot()
            && stamp(other) <= stamp(delete)
        {
            removed.see(dot);
        }
    }
}

/// Extends `removed` with every version that its writes superseded, transitively.
fn add_transitively_superseded(history: &History, places: &[usize], removed: &mut VersionVector) {
    loop {
        let before = removed.clone();
        for &place in places {
            let write = &history[place];
            // Attempts with the same idempotency key are one write, so removing one of their dots removes them all.
            let twin = |other: &&usize| {
                let other = &history[**other];
                write.token.is_some()
                    && other.token == write.token
                    && other.dot().is_some_and(|dot| removed.covers(dot))
            };
            if let (Some(dot), Some(_)) = (write.dot(), places.iter().find(twin)) {
                removed.see(dot);
            }
            if let (Some(dot), Some(context)) = (write.dot(), write.supersedes())
                && removed.covers(dot)
            {
                removed.join(context);
            }
        }
        if *removed == before {
            return;
        }
    }
}

/// Returns whether `seen` covers the dot of any acknowledged write for which `which` returns true.
fn covers_any_write(
    history: &History,
    places: &[usize],
    seen: &VersionVector,
    which: impl Fn(Dot) -> bool,
) -> bool {
    // A put after the delete can carry the context of an earlier read, which brings that read's dots back into `seen`.
    // Ignore those dots.
    let mut by_context = VersionVector::default();
    for place in places {
        let operation = &history[*place];
        let Some(context) = operation.supersedes() else {
            continue;
        };
        let shows = match operation.dot() {
            Some(dot) => seen.covers(dot) && !which(dot),
            // An unacknowledged write may be present under a dot that no client knows.
            None => operation.effect() == Effect::Unknown,
        };
        if shows {
            by_context.join(context);
        }
    }
    let dots = places.iter().filter_map(|place| history[*place].dot());
    dots.into_iter()
        .any(|dot| which(dot) && seen.covers(dot) && !by_context.covers(dot))
}
