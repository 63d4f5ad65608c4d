//! Adds TTLs to the sequential specification of a register.
//!
//! Expiry is a step of its own in the linearization. It empties the register, so an expired value can't come back. A
//! write's deadline is its TTL plus the reading of some node's clock during the write, and two rules apply:
//!
//! - The value can't expire until some node's clock has reached the deadline.
//! - A request can't find the value if every clock was at or past the deadline throughout that request.
//!
//! With correct clocks, a value therefore expires between its write's call plus the TTL and its write's return plus the
//! TTL. All times here are clock readings, in milliseconds since the start of the run.

use std::collections::BTreeMap;

use super::RULE;
use super::search::{Budget, Interval, SearchOutcome, Specification, search_linearization};
use crate::base::time::Pretty;
use crate::check::Violation;
use crate::check::history::{Asked, Effect, History, Operation};
use crate::check::words::{describe_completion, describe_request, describe_result};
use crate::node::{Condition, Edit, Level};

/// The maximum number of recent writes that an explanation tests for a wrong deadline.
const SUSPECTS_MAX: usize = 8;

/// The range in which a value's deadline must be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct DeadlineRange {
    pub(super) earliest_ms: i64,
    latest_ms: i64,
}

/// The clock bounds of one operation. Every operation on a key that can't expire has the default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ExpiryBounds {
    /// The lowest reading of any clock during the operation.
    lowest_ms: i64,
    /// The highest reading that any clock had reached when the operation returned.
    pub(super) peak_ms: i64,
    /// The deadline that the operation gives its value, if it has a TTL.
    pub(super) deadline: Option<DeadlineRange>,
    ttl_ms: Option<i64>,
    /// Whether the operation is an increment that leaves the deadline of an existing value unchanged.
    pub(super) keeps_deadline: bool,
}

impl ExpiryBounds {
    /// Returns whether the operation can find a value that has this deadline.
    pub(super) fn may_observe(&self, deadline: Option<DeadlineRange>) -> bool {
        deadline.is_none_or(|deadline| self.lowest_ms < deadline.latest_ms)
    }

    /// Returns the deadline of a write that took effect before any clock had passed `peak_ms`. This limits the life of
    /// a value even if its write never returned.
    pub(super) fn latest_deadline(&self, peak_ms: i64) -> Option<DeadlineRange> {
        let limit_ms = self
            .ttl_ms
            .map_or(i64::MAX, |ms| peak_ms.saturating_add(ms));
        self.deadline.map(|deadline| DeadlineRange {
            latest_ms: deadline.latest_ms.min(limit_ms),
            ..deadline
        })
    }
}

/// Sets the clock bounds of `intervals`, which were built from the operations at `places`.
pub(super) fn set_expiry_bounds<O>(
    history: &History,
    places: &[usize],
    intervals: &mut [Interval<O>],
) {
    if !places.iter().any(|place| history[*place].expires) {
        return;
    }
    let mut retries: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    for &place in places
        .iter()
        .filter(|it| history[**it].effect() != Effect::Never)
    {
        if let Some(token) = history[place].token {
            retries.entry(token).or_default().push(place);
        }
    }
    for one in &mut *intervals {
        let attempts = history[one.place]
            .token
            .and_then(|token| retries.get(&token));
        one.bounds = expiry_bounds(history, one, attempts.map_or(&[one.place], |it| it));
    }
    // The search is faster without bounds, and they don't matter if the history ends before the first deadline.
    let ended = intervals.iter().filter(|one| one.ended.is_some());
    let end_ms = ended.map(|one| one.bounds.peak_ms).max();
    let mut deadlines = intervals.iter().filter_map(|one| one.bounds.deadline);
    if deadlines.all(|deadline| Some(deadline.earliest_ms) > end_ms) {
        for one in intervals {
            one.bounds = ExpiryBounds::default();
        }
    }
}

/// Returns the bounds of an operation. Any of its `attempts`, which share an idempotency key, may have set the deadline.
fn expiry_bounds<O>(history: &History, one: &Interval<O>, attempts: &[usize]) -> ExpiryBounds {
    let (operation, ended) = (&history[one.place], one.ended.map(|ended| ended.at));
    let called = history[attempts[0]].called.min(one.called.at);
    let (lowest_ms, highest_ms) = history.skew.clock_reading_bounds_ms(called, ended);
    let (stores, increments) = match &operation.asked {
        Asked::Cas { edit, .. } => (*edit != Edit::Delete, matches!(edit, Edit::Add(_))),
        asked => (matches!(asked, Asked::Put { .. }), false),
    };
    let is_rejected = operation.effect() == Effect::Never;
    let expires = stores && !is_rejected && attempts.iter().any(|it| history[*it].expires);
    let ttl = history.write_ttl(one.place);
    let ttl = ttl.filter(|_| attempts.iter().all(|it| history.write_ttl(*it) == ttl));
    ExpiryBounds {
        lowest_ms,
        peak_ms: ended.map_or(i64::MAX, |ended| history.skew.max_clock_reading_ms(ended)),
        deadline: expires.then(|| DeadlineRange {
            earliest_ms: ttl.map_or(i64::MIN, |ttl| lowest_ms.saturating_add(ttl.as_millis())),
            latest_ms: ttl.map_or(i64::MAX, |ttl| highest_ms.saturating_add(ttl.as_millis())),
        }),
        ttl_ms: ttl.map(|ttl| ttl.as_millis()),
        keeps_deadline: increments && (!expires || ttl.is_some_and(|ttl| ttl.is_default)),
    }
}

/// Returns whether an operation acquired a lease, which means that it put a value with a TTL into an empty register.
pub(super) fn is_lease_acquisition(operation: &Operation) -> bool {
    let creates = matches!(&operation.asked, Asked::Cas { conditions, edit: Edit::Put(_) } if conditions == &[Condition::Absent]);
    creates && operation.expires && operation.answer().is_some()
}

/// Explains why `odd` can't be linearized, if the reason is a value that expired early, expired late or came back.
pub(super) fn explain_expiry_violation<S: Specification>(
    history: &History,
    intervals: &[Interval<S::Operation>],
    odd: &Interval<S::Operation>,
    budget: &Budget,
) -> Option<Violation> {
    let mut budget = budget.clone();
    let mut passes = |relaxed: &[Interval<S::Operation>]| {
        search_linearization::<S>(relaxed, odd.ended, &mut budget) == SearchOutcome::Order
    };
    let writes = intervals.iter().rev().filter(|one| {
        let is_earlier = one.place != odd.place && Some(one.called) < odd.ended;
        is_earlier && history[one.place].expires && !S::is_read(&one.operation)
    });
    // Blame a write only if a different deadline for that write alone would make the history linearizable.
    for write in writes.take(SUSPECTS_MAX) {
        let Some(ttl) = history.write_ttl(write.place) else {
            continue;
        };
        let with_deadline = |earliest_ms: i64| {
            let mut relaxed = intervals.to_vec();
            for one in relaxed.iter_mut().filter(|one| one.place == write.place) {
                one.bounds.deadline = Some(DeadlineRange {
                    earliest_ms,
                    latest_ms: i64::MAX,
                });
                one.bounds.ttl_ms = None;
            }
            relaxed
        };
        let earliest_ms = write.bounds.deadline.map_or(i64::MAX, |it| it.earliest_ms);
        let (state, conclusion) = if !passes(&with_deadline(i64::MIN)) {
            continue;
        } else if passes(&with_deadline(earliest_ms)) {
            ("had already", "The value outlived its TTL.")
        } else if is_lease_acquisition(&history[odd.place]) {
            (
                "had not yet",
                "Two clients held the lease at the same time.",
            )
        } else {
            (
                "had not yet",
                "The value expired early, or the request missed that write.",
            )
        };
        let words = format!(
            "{}, although the {} TTL of {}, {}, {state} run out. {conclusion}",
            describe_result(history, odd.place),
            Pretty(ttl.span),
            describe_request(history, write.place),
            describe_completion(&history[write.place]),
        );
        return Some(Violation::new(RULE, words).with_evidence(history, [write.place, odd.place]));
    }
    let is_miss = |one: &&Interval<S::Operation>| {
        let read = &history[one.place];
        !read.writes() && read.answer().is_some_and(|it| it.values.is_empty())
    };
    let earlier = || {
        intervals
            .iter()
            .rev()
            .filter(|one| history.precedes(one.place, odd.place))
    };
    let write = earlier().find(|one| !S::is_read(&one.operation))?;
    let follows = |one: &&Interval<S::Operation>| history.precedes(write.place, one.place);
    let miss = earlier().filter(follows).find(is_miss)?;
    let others = intervals
        .iter()
        .filter(|one| !(is_miss(one) && follows(one)));
    let may_be_stale = history[odd.place].level == Level::LocalSerial;
    if write.bounds.deadline.is_none()
        || may_be_stale
        || !passes(&others.cloned().collect::<Vec<_>>())
    {
        return None;
    }
    let words = format!(
        "{}, although the earlier {}. A value that has expired must not come back.",
        describe_result(history, odd.place),
        describe_result(history, miss.place),
    );
    Some(Violation::new(RULE, words).with_evidence(history, [write.place, miss.place, odd.place]))
}
