//! The sequential specification of a read/write register, whose state is a value or empty.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::expiry::{DeadlineRange, ExpiryBounds, set_expiry_bounds};
use super::search::{Interval, Specification};
use super::unplaced::SearchFrontier;
use crate::check::history::{Asked, Effect, History, Moment};

/// The value id that represents an empty register.
pub(super) const NOTHING: usize = 0;

/// A read or a write of the register. Each distinct value is represented by an integer id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ReadOrWrite {
    Read(usize),
    Write(usize),
}

impl ReadOrWrite {
    pub(super) fn value_id(self) -> usize {
        match self {
            Self::Read(value) | Self::Write(value) => value,
        }
    }
}

/// Returns one key's reads and writes in call order, omitting operations that reveal nothing about the register.
pub(super) fn reads_and_writes(history: &History, places: &[usize]) -> Vec<Interval<ReadOrWrite>> {
    let mut accesses = Vec::with_capacity(places.len());
    let mut numbers: BTreeMap<Option<&Bytes>, usize> = BTreeMap::new();
    numbers.insert(None, NOTHING);
    let mut number = |value| {
        let next = numbers.len();
        *numbers.entry(value).or_insert(next)
    };
    for &place in places {
        let operation = &history[place];
        let answer = operation.answer();
        let access = match (&operation.asked, answer) {
            _ if operation.effect() == Effect::Never => continue,
            (Asked::Put { value, .. }, _) => ReadOrWrite::Write(number(Some(value))),
            (Asked::Delete { .. }, _) => ReadOrWrite::Write(NOTHING),
            (Asked::Get, Some(answer)) if answer.values.len() <= 1 => {
                ReadOrWrite::Read(number(answer.values.first()))
            }
            _ => continue,
        };
        let access = Interval {
            place,
            called: history.called(place),
            ended: history.ended(place).filter(|_| answer.is_some()),
            operation: access,
            bounds: ExpiryBounds::default(),
        };
        accesses.push(access);
    }
    accesses.sort_by_key(|access| access.called);
    set_expiry_bounds(history, places, &mut accesses);
    accesses
}

/// Returns the history indexes of the writes whose values can expire before another write must have replaced them.
fn expiring_write_indexes(history: &[Interval<ReadOrWrite>]) -> BTreeSet<usize> {
    if history.iter().all(|one| one.bounds.deadline.is_none()) {
        return BTreeSet::new();
    }
    let writes = history
        .iter()
        .filter(|one| one.ended.is_some() && !ReadWriteRegister::is_read(&one.operation));
    let mut writes: Vec<_> = writes.map(|one| (one.called, one.bounds.peak_ms)).collect();
    writes.sort();
    let expiring = history.iter().filter(|one| {
        let next = one
            .ended
            .and_then(|ended| writes.get(writes.partition_point(|(called, _)| *called < ended)));
        let replaced_ms = next.map_or(i64::MAX, |(_, peak_ms)| *peak_ms);
        one.bounds
            .deadline
            .is_some_and(|it| it.earliest_ms <= replaced_ms)
    });
    expiring.map(|one| one.place).collect()
}

/// The [`Specification`] of a read/write register. The search only has to choose the order of concurrent writes whose
/// values are read.
pub(super) struct ReadWriteRegister {
    /// The call time of the last get and of the last put or delete of each value, indexed by value id.
    last_read: Vec<Option<Moment>>,
    last_write: Vec<Option<Moment>>,
    expiring: BTreeSet<usize>,
}

impl Specification for ReadWriteRegister {
    type Operation = ReadOrWrite;
    /// The id of the current value. `None` represents any value that no remaining get returns, because all such values
    /// are equivalent.
    type State = Option<usize>;

    fn new(history: &[Interval<ReadOrWrite>]) -> (Self, Self::State) {
        let values = history.iter().map(|one| one.operation.value_id() + 1).max();
        let none = vec![None; values.unwrap_or(1)];
        let mut plain = Self {
            last_read: none.clone(),
            last_write: none,
            expiring: expiring_write_indexes(history),
        };
        for one in history {
            let last = match one.operation {
                ReadOrWrite::Read(value) => &mut plain.last_read[value],
                ReadOrWrite::Write(value) => &mut plain.last_write[value],
            };
            *last = Some(one.called).max(*last);
        }
        (plain, Some(NOTHING))
    }

    fn is_read(access: &ReadOrWrite) -> bool {
        matches!(access, ReadOrWrite::Read(_))
    }

    fn as_pending(access: &ReadOrWrite) -> Option<ReadOrWrite> {
        (!Self::is_read(access)).then_some(*access)
    }

    fn apply(&self, state: &Self::State, access: &ReadOrWrite) -> Option<Self::State> {
        match access {
            ReadOrWrite::Read(value) => (*state == Some(*value)).then_some(*state),
            ReadOrWrite::Write(value) => Some(Some(*value)),
        }
    }

    fn after_expiry(state: &Self::State) -> Option<Self::State> {
        (*state != Some(NOTHING)).then_some(Some(NOTHING))
    }

    /// Prunes the candidates for the next operation with three rules:
    ///
    /// - A write whose value no remaining get returns is placed immediately. If a valid order places it later, it can
    ///   also go here, because neither its value nor the one it overwrites is needed.
    /// - Among writes of the same value, the one that returns first is placed first.
    /// - A write with an unknown outcome is tried only directly before a get of its value, and only if no acknowledged
    ///   write could supply that value.
    ///
    /// A write that can expire also supplies the empty state, and its deadline distinguishes it from other writes of
    /// its value.
    fn candidates(
        &self,
        state: &mut Self::State,
        unplaced: &SearchFrontier<ReadOrWrite>,
    ) -> Vec<usize> {
        let window = || {
            unplaced
                .candidate_window()
                .iter()
                .map(|at| (*at, unplaced.interval_at(*at)))
        };
        let is_left = |access: ReadOrWrite, last: Option<Moment>| {
            let is_later = last.is_some_and(|call| unplaced.is_too_late_to_place(call));
            is_later || window().any(|(_, one)| one.operation == access)
        };
        let is_read = |value: usize| is_left(ReadOrWrite::Read(value), self.last_read[value]);
        let expires = |at: usize| self.expiring.contains(&unplaced.interval_at(at).place);
        let unknown = |value: usize| {
            unplaced.unknown_outcome_candidates().filter(move |at| {
                let one = unplaced.interval_at(*at);
                let is_due = |deadline: DeadlineRange| {
                    deadline.earliest_ms <= unplaced.max_clock_reading_ms()
                };
                one.operation == ReadOrWrite::Write(value)
                    || value == NOTHING && one.bounds.deadline.is_some_and(is_due)
            })
        };
        if let Some(value) = *state {
            let is_written = || {
                value == NOTHING && !self.expiring.is_empty()
                    || is_left(ReadOrWrite::Write(value), self.last_write[value])
            };
            if !is_read(value) {
                *state = None;
            } else if !is_written() && unknown(value).next().is_none() {
                return Vec::new();
            }
        }
        let mut ways = Vec::new();
        for (at, one) in window() {
            let value = one.operation.value_id();
            let way = |at: usize, is_unknown| {
                (
                    (value, expires(at).then_some(at)),
                    is_unknown,
                    one.ended,
                    at,
                )
            };
            match one.operation {
                ReadOrWrite::Write(_) if is_read(value) || expires(at) && is_read(NOTHING) => {
                    ways.push(way(at, false))
                }
                ReadOrWrite::Write(_) => return vec![at],
                ReadOrWrite::Read(_) => ways.extend(unknown(value).map(|at| way(at, true))),
            }
        }
        ways.sort_unstable();
        ways.dedup_by_key(|(effect, ..)| *effect);
        ways.sort_unstable_by_key(|(.., ended, _)| core::cmp::Reverse(*ended));
        ways.into_iter().map(|(.., at)| at).collect()
    }
}
