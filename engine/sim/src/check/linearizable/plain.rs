//! The sequential specification of a read/write register, whose state is a value or empty.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::search::{Interval, Specification};
use super::unplaced::Unplaced;
use crate::base::cold::ColdSort;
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
    pub(super) fn value(self) -> usize {
        match self {
            Self::Read(value) | Self::Write(value) => value,
        }
    }
}

/// Returns one key's reads and writes in call order, omitting operations that reveal nothing about the register.
pub(super) fn accesses(history: &History, places: &[usize]) -> Vec<Interval<ReadOrWrite>> {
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
        };
        if operation.expires && operation.writes() {
            // The value expires at a time that depends on a clock, so model the expiry as a delete with an unknown
            // outcome.
            accesses.push(Interval {
                ended: None,
                operation: ReadOrWrite::Write(NOTHING),
                ..access
            });
        }
        accesses.push(access);
    }
    accesses.cold_sort_by_key(|access| access.called);
    accesses
}

/// The [`Specification`] of a read/write register. The search only has to choose the order of concurrent writes whose
/// values are read.
pub(super) struct Plain {
    /// The call time of the last get and of the last put or delete of each value, indexed by value id.
    last_read: Vec<Option<Moment>>,
    last_write: Vec<Option<Moment>>,
}

impl Specification for Plain {
    type Operation = ReadOrWrite;
    /// The id of the current value. `None` represents any value that no remaining get returns, because all such values
    /// are equivalent.
    type State = Option<usize>;

    fn new(history: &[Interval<ReadOrWrite>]) -> (Self, Self::State) {
        let values = history.iter().map(|one| one.operation.value() + 1).max();
        let none = vec![None; values.unwrap_or(1)];
        let mut plain = Self {
            last_read: none.clone(),
            last_write: none,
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

    fn unanswered(access: &ReadOrWrite) -> Option<ReadOrWrite> {
        (!Self::is_read(access)).then_some(*access)
    }

    fn after(&self, state: &Self::State, access: &ReadOrWrite) -> Option<Self::State> {
        match access {
            ReadOrWrite::Read(value) => (*state == Some(*value)).then_some(*state),
            ReadOrWrite::Write(value) => Some(Some(*value)),
        }
    }

    /// Prunes the candidates for the next operation with three rules:
    ///
    /// - A write whose value no remaining get returns is placed immediately. If a valid order places it later, it can
    ///   also go here, because neither its value nor the one it overwrites is needed.
    /// - Among writes of the same value, the one that returns first is placed first.
    /// - A write with an unknown outcome is tried only directly before a get of its value, and only if no acknowledged
    ///   write could supply that value.
    fn next(&self, state: &mut Self::State, unplaced: &Unplaced<ReadOrWrite>) -> Vec<usize> {
        let window = || unplaced.window().iter().map(|at| (*at, unplaced.at(*at)));
        let is_left = |access: ReadOrWrite, last: Option<Moment>| {
            let is_later = last.is_some_and(|call| unplaced.is_later(call));
            is_later || window().any(|(_, one)| one.operation == access)
        };
        let is_read = |value: usize| is_left(ReadOrWrite::Read(value), self.last_read[value]);
        let unknown = |value: usize| {
            let mut unknown = unplaced.unknown();
            unknown.find(|at| unplaced.at(*at).operation == ReadOrWrite::Write(value))
        };
        if let Some(value) = *state {
            let is_written = || is_left(ReadOrWrite::Write(value), self.last_write[value]);
            if !is_read(value) {
                *state = None;
            } else if !is_written() && unknown(value).is_none() {
                return Vec::new();
            }
        }
        let mut ways: Vec<(usize, bool, Option<Moment>, usize)> = Vec::new();
        for (at, one) in window() {
            let value = one.operation.value();
            match one.operation {
                ReadOrWrite::Write(_) if !is_read(value) => return vec![at],
                ReadOrWrite::Write(_) => ways.push((value, false, one.ended, at)),
                ReadOrWrite::Read(_) => {
                    ways.extend(unknown(value).map(|at| (value, true, one.ended, at)));
                }
            }
        }
        ways.sort_unstable();
        ways.dedup_by_key(|(value, ..)| *value);
        ways.sort_unstable_by_key(|(.., ended, _)| core::cmp::Reverse(*ended));
        ways.into_iter().map(|(.., at)| at).collect()
    }
}
