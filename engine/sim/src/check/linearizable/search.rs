//! The backtracking search for a linearization of the operations on one object (Wing and Gong 1993, "Testing and
//! Verifying Concurrent Objects"). The search memoizes each visited pair of object state and placed operations (Lowe
//! 2017, "Testing for Linearizability").
//!
//! Given the operations and the object's [`Specification`], the search decides whether some order explains all
//! responses and respects real time. A read that matches the current state is placed immediately. If several writes
//! could come next, each is tried in turn. [`SearchFrontier`] tracks which operations may come next.

use core::fmt;
use std::collections::BTreeSet;

use super::expiry::{DeadlineRange, ExpiryBounds};
use super::unplaced::SearchFrontier;
use crate::base::limits::{LINEARIZABLE_MEMO_BYTES_MAX, LINEARIZABLE_STEPS_MAX};
use crate::check::history::Moment;

/// The sequential specification of an object: how each operation changes its state.
pub(super) trait Specification: Sized {
    /// A request together with its response.
    type Operation: Clone + Ord;
    type State: Clone + Ord;

    /// Creates the specification for `history`, and returns it with the object's initial state.
    fn new(history: &[Interval<Self::Operation>]) -> (Self, Self::State);
    /// Returns whether the operation never changes the object's state.
    fn is_read(operation: &Self::Operation) -> bool;
    /// Returns the operation as it appears before its response arrives, or `None` if it can be ignored without a
    /// response.
    fn as_pending(operation: &Self::Operation) -> Option<Self::Operation>;
    /// Returns the state after applying `operation`, or `None` if its response is impossible in `state`.
    fn apply(&self, state: &Self::State, operation: &Self::Operation) -> Option<Self::State>;
    /// Returns the state after the value has expired, or `None` if there is no value.
    fn after_expiry(state: &Self::State) -> Option<Self::State>;
    /// Returns the operations to try next, with the most promising one last. The search calls this after placing all
    /// matching reads. An implementation may omit an operation only if that loses no valid order. An empty result means
    /// a dead end.
    fn candidates(
        &self,
        state: &mut Self::State,
        unplaced: &SearchFrontier<Self::Operation>,
    ) -> Vec<usize>;
}

/// An operation with the times of its call and its return.
#[derive(Clone, Debug)]
pub(super) struct Interval<O> {
    /// The index of the operation in the history.
    pub place: usize,
    pub called: Moment,
    /// The moment at which the operation returned, or `None` if its outcome is unknown.
    pub ended: Option<Moment>,
    pub operation: O,
    pub bounds: ExpiryBounds,
}

/// One step of a linearization.
#[derive(Clone, Copy)]
enum SearchStep {
    /// The operation with this index takes effect.
    Place(usize),
    /// The current value expires.
    Expire,
}

/// The result of a search for a linearization.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SearchOutcome {
    Order,
    NoOrder,
    TooLong,
}

/// The remaining step and memory budget of a search.
#[derive(Clone, Debug)]
pub(super) struct Budget {
    pub steps: u64,
    pub memo_bytes: usize,
}

impl Default for Budget {
    fn default() -> Self {
        Self {
            steps: LINEARIZABLE_STEPS_MAX,
            memo_bytes: LINEARIZABLE_MEMO_BYTES_MAX,
        }
    }
}

impl fmt::Display for Budget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (steps, bytes) = (self.steps, self.memo_bytes);
        write!(f, "it may take {steps} steps and {bytes} bytes")
    }
}

/// Searches for a linearization of `history`, truncated at `last` if given. Deducts the steps used from `budget`.
pub(super) fn search_linearization<S: Specification>(
    history: &[Interval<S::Operation>],
    last: Option<Moment>,
    budget: &mut Budget,
) -> SearchOutcome {
    let history = history_until::<S>(history, last);
    let (object, mut state) = S::new(&history);
    let mut unplaced = SearchFrontier::new(history);
    let mut memory_left = budget.memo_bytes;
    let mut remembered = BTreeSet::new();
    let mut deadline: Option<DeadlineRange> = None;
    // The steps so far, each with the state and the deadline that preceded it.
    let mut order: Vec<(SearchStep, S::State, Option<DeadlineRange>)> = Vec::new();
    // The backtracking stack. Each choice point has the length of `order` at that point and the untried candidates.
    let mut forks: Vec<(usize, Vec<SearchStep>)> = Vec::new();
    loop {
        while let Some((read, after)) = unplaced.candidate_window().iter().find_map(|at| {
            let one = unplaced.interval_at(*at);
            let may_read = S::is_read(&one.operation) && one.bounds.may_observe(deadline);
            let after = may_read.then(|| object.apply(&state, &one.operation))??;
            (after == state).then_some((*at, after))
        }) {
            unplaced.mark_placed(read);
            order.push((SearchStep::Place(read), after, deadline));
            budget.steps = budget.steps.saturating_sub(1);
        }
        if unplaced.candidate_window().is_empty() {
            return SearchOutcome::Order;
        }
        let mut ways = next_steps(&object, &mut state, deadline, &unplaced);
        let only = match ways.len() {
            1 => ways.pop(),
            _ => None,
        };
        if !ways.is_empty() {
            let key = (state.clone(), unplaced.memo_key(), deadline);
            let bytes = 2 * size_of_val(&*key.1) + size_of_val(&key) + size_of_val(&*ways);
            if remembered.insert(key) {
                if memory_left < bytes {
                    return SearchOutcome::TooLong;
                }
                memory_left -= bytes;
                forks.push((order.len(), ways));
            }
        }
        let way = match only {
            Some(only) => only,
            None => loop {
                let Some((length, ways)) = forks.last_mut() else {
                    return SearchOutcome::NoOrder;
                };
                if let Some((_, before, deadline_before)) = order.get(*length) {
                    (state, deadline) = (before.clone(), *deadline_before);
                }
                unplaced.backtrack(order.drain(*length..).filter_map(|(step, ..)| match step {
                    SearchStep::Place(at) => Some(at),
                    SearchStep::Expire => None,
                }));
                match ways.pop() {
                    Some(way) => break way,
                    None => drop(forks.pop()),
                }
            },
        };
        if budget.steps == 0 {
            return SearchOutcome::TooLong;
        }
        budget.steps -= 1;
        order.push((way, state.clone(), deadline));
        let SearchStep::Place(at) = way else {
            (state, deadline) = (S::after_expiry(&state).unwrap_or(state), None);
            continue;
        };
        let one = unplaced.interval_at(at);
        let keeps_deadline = one.bounds.keeps_deadline && S::after_expiry(&state).is_some();
        if !keeps_deadline && !S::is_read(&one.operation) {
            deadline = match one.ended {
                Some(_) => one.bounds.deadline,
                None => one.bounds.latest_deadline(unplaced.max_clock_reading_ms()),
            };
        }
        state = object.apply(&state, &one.operation).unwrap_or(state);
        unplaced.mark_placed(at);
    }
}

/// Returns the steps that may come next, with the most promising one last.
fn next_steps<S: Specification>(
    object: &S,
    state: &mut S::State,
    deadline: Option<DeadlineRange>,
    unplaced: &SearchFrontier<S::Operation>,
) -> Vec<SearchStep> {
    let mut next = object.candidates(state, unplaced);
    next.retain(|at| unplaced.interval_at(*at).bounds.may_observe(deadline));
    // An expiry is more likely than a write with an unknown outcome, and it leaves that write available for later.
    let unknown = next
        .iter()
        .rposition(|at| unplaced.interval_at(*at).ended.is_none());
    let mut steps: Vec<_> = next.into_iter().map(SearchStep::Place).collect();
    if deadline.is_some_and(|deadline| deadline.earliest_ms <= unplaced.max_clock_reading_ms()) {
        steps.insert(unknown.map_or(0, |last| last + 1), SearchStep::Expire);
    }
    steps
}

/// Returns the prefix of `history` up to `last`. Operations that had not returned by then become pending.
pub(super) fn history_until<S: Specification>(
    history: &[Interval<S::Operation>],
    last: Option<Moment>,
) -> Vec<Interval<S::Operation>> {
    let is_over = |moment: Moment| last.is_none_or(|last| moment <= last);
    let called = history.iter().filter(|one| is_over(one.called));
    let known = called.filter_map(|one| {
        let ended = one.ended.filter(|ended| is_over(*ended));
        let operation = match ended {
            Some(_) => Some(one.operation.clone()),
            None => S::as_pending(&one.operation),
        };
        Some(Interval {
            place: one.place,
            called: one.called,
            ended,
            operation: operation?,
            bounds: one.bounds,
        })
    });
    known.collect()
}

/// Given a non-linearizable history, returns the first operation whose return makes it non-linearizable.
pub(super) fn first_non_linearizable<'a, S: Specification>(
    history: &'a [Interval<S::Operation>],
    budget: &mut Budget,
) -> Option<&'a Interval<S::Operation>> {
    let mut ends: Vec<_> = history.iter().filter(|one| one.ended.is_some()).collect();
    ends.sort_by_key(|one| one.ended);
    let first = ends.partition_point(|one| {
        search_linearization::<S>(history, one.ended, budget) != SearchOutcome::NoOrder
    });
    ends.get(first).or(ends.last()).copied()
}
