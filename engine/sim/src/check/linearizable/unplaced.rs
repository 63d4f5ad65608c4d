//! Tracks the operations that the linearizability search has not placed yet.
//!
//! An operation may be placed next only if it was called before the earliest return among the unplaced operations. The
//! completed operations that meet this condition form the window.

use std::collections::BTreeMap;

use super::search::Interval;
use crate::check::history::Moment;

/// The operations of a search, with a record of which ones are placed. Operations with unknown outcomes come first,
/// followed by completed ones, and each group is in call order.
pub(super) struct SearchFrontier<O> {
    operations: Vec<Interval<O>>,
    /// For each operation with an unknown outcome, the index of the previous identical operation. Identical operations
    /// are placed in call order.
    alike: Vec<Option<usize>>,
    /// A bitset with one bit per operation, set if the operation is placed.
    placed: Vec<u64>,
    /// All completed operations before index `first` are placed, and none at or after index `behind` is.
    first: usize,
    behind: usize,
    window: Vec<usize>,
    closes: Option<Moment>,
}

impl<O: Clone + Ord> SearchFrontier<O> {
    pub(super) fn new(mut operations: Vec<Interval<O>>) -> Self {
        operations.sort_by_key(|one| (one.ended.is_some(), one.called));
        let mut last = BTreeMap::new();
        let unknown = operations.iter().enumerate();
        let unknown = unknown.take_while(|(_, one)| one.ended.is_none());
        let alike: Vec<_> = unknown
            .map(|(at, one)| last.insert((one.operation.clone(), one.bounds), at))
            .collect();
        let mut unplaced = Self {
            placed: vec![0; operations.len().div_ceil(64)],
            first: alike.len(),
            behind: alike.len(),
            window: Vec::new(),
            closes: None,
            operations,
            alike,
        };
        unplaced.refresh_window();
        unplaced
    }

    pub(super) fn interval_at(&self, index: usize) -> &Interval<O> {
        &self.operations[index]
    }

    /// Returns the completed operations that may be placed next. The result is empty once all completed operations are
    /// placed.
    pub(super) fn candidate_window(&self) -> &[usize] {
        &self.window
    }

    /// Returns the highest reading that any clock can have reached by the next step.
    pub(super) fn max_clock_reading_ms(&self) -> i64 {
        let peaks = self
            .window
            .iter()
            .map(|at| self.interval_at(*at).bounds.peak_ms);
        peaks.min().unwrap_or(i64::MAX)
    }

    /// Returns whether an operation called at `called` is too late to be placed next.
    pub(super) fn is_too_late_to_place(&self, called: Moment) -> bool {
        self.closes.is_some_and(|closes| called > closes)
    }

    /// Returns the operations with unknown outcomes that may be placed next. Among identical operations, only the
    /// earliest unplaced one is returned.
    pub(super) fn unknown_outcome_candidates(&self) -> impl Iterator<Item = usize> {
        let called = |at: &usize| !self.is_too_late_to_place(self.operations[*at].called);
        let unknown = (0..self.alike.len()).take_while(called);
        unknown.filter(|at| {
            let is_first = self.alike[*at].is_none_or(|before| self.is_placed(before));
            is_first && !self.is_placed(*at)
        })
    }

    fn is_placed(&self, index: usize) -> bool {
        self.placed[index / 64] >> (index % 64) & 1 == 1
    }

    pub(super) fn mark_placed(&mut self, index: usize) {
        self.placed[index / 64] |= 1 << (index % 64);
        self.refresh_window();
    }

    pub(super) fn backtrack(&mut self, indexes: impl Iterator<Item = usize>) {
        for index in indexes {
            self.placed[index / 64] &= !(1 << (index % 64));
            if index >= self.alike.len() {
                self.first = self.first.min(index);
            }
        }
        self.refresh_window();
    }

    /// Recomputes the window. All operations in the window overlap in time, and no operation after the window is
    /// placed.
    fn refresh_window(&mut self) {
        while self.first < self.operations.len() && self.is_placed(self.first) {
            self.first += 1;
        }
        self.window.clear();
        self.closes = None;
        self.behind = self.first;
        while let Some(one) = self.operations.get(self.behind)
            && !self.is_too_late_to_place(one.called)
        {
            if !self.is_placed(self.behind) {
                self.closes = self.closes.into_iter().chain(one.ended).min();
                self.window.push(self.behind);
            }
            self.behind += 1;
        }
    }

    /// Returns an exact, compact encoding of the set of placed operations, for use as a memoization key.
    pub(super) fn memo_key(&self) -> Box<[u64]> {
        let unknown = &self.placed[..self.alike.len().div_ceil(64)];
        let ended = &self.placed[self.first / 64..self.behind.div_ceil(64)];
        [&[self.first as u64], unknown, ended].concat().into()
    }
}
