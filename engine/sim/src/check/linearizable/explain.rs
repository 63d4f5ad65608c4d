//! Explains why the gets and puts of a key are not linearizable. This module finds the shortest non-linearizable prefix
//! of the history, shrinks it to the few operations that matter, and describes them.
//!
//! That prefix always ends with the return of a get. A put or delete can be linearized after everything that completed
//! before it, so appending its return to a linearizable prefix keeps the prefix linearizable.

use core::convert::Infallible;
use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::plain::{NOTHING, ReadOrWrite, ReadWriteRegister};
use super::search::{
    Budget, Interval, SearchOutcome, first_non_linearizable, history_until, search_linearization,
};
use super::{RULE, expiry};
use crate::base::shrink::shrink_list;
use crate::base::time::format_instant;
use crate::check::Violation;
use crate::check::history::{Asked, Effect, History, Operation};
use crate::check::words::{format_value, shown_key};

/// An explanation lists up to this many writes of the value that the get returned. If there are more, it lists only the
/// last one.
const SAME_VALUE_SHOWN_MAX: usize = 3;

/// The maximum number of related operations that an explanation describes.
const DESCRIBED_MAX: usize = 8;

type Intervals = Vec<Interval<ReadOrWrite>>;

/// Builds the violation for `accesses`, which the search found not to be linearizable.
pub(super) fn explain_violation(
    history: &History,
    accesses: &[Interval<ReadOrWrite>],
    budget: &Budget,
) -> Violation {
    let mut budget = budget.clone();
    let Some(read) = first_non_linearizable::<ReadWriteRegister>(accesses, &mut budget) else {
        return Violation::new(RULE, "no order of the operations explains the responses");
    };
    if let Some(violation) =
        expiry::explain_expiry_violation::<ReadWriteRegister>(history, accesses, read, &budget)
    {
        return violation;
    }
    let is_read = |one: &Interval<ReadOrWrite>| one.place == read.place;
    // Shrinking removes either a value with all its writes and gets, or a single get. Neither removal can make a
    // linearizable history non-linearizable, so the remaining operations are a real counterexample.
    let mut thin = |parts: Vec<Intervals>| {
        let broken = |rest: &[Intervals]| {
            // A search that runs out of budget doesn't prove a violation.
            Ok::<_, Infallible>(
                search_linearization::<ReadWriteRegister>(&rest.concat(), None, &mut budget)
                    == SearchOutcome::NoOrder,
            )
        };
        let Ok(parts) = shrink_list(parts, 1, usize::MAX, broken);
        parts.concat()
    };
    // A value that expires can explain a get that found no value, so the two are only removed together.
    let expiring = accesses.iter().filter(|one| one.bounds.deadline.is_some());
    let expiring: BTreeSet<usize> = expiring.map(|one| one.operation.value_id()).collect();
    let group = |value: usize| {
        if expiring.contains(&value) {
            NOTHING
        } else {
            value
        }
    };
    let mut values: BTreeMap<_, Intervals> = BTreeMap::new();
    for one in history_until::<ReadWriteRegister>(accesses, read.ended) {
        let value = group(one.operation.value_id());
        values
            .entry((value != group(read.operation.value_id()), value))
            .or_default()
            .push(one);
    }
    let shown = thin(values.into_values().collect());
    let (reads, mut kept): (Intervals, Intervals) = shown
        .into_iter()
        .partition(|one| matches!(one.operation, ReadOrWrite::Read(_)) && !is_read(one));
    kept.sort_by_key(|one| one.called);
    let reads = reads.into_iter().map(|read| vec![read]);
    let mut others = thin([kept].into_iter().chain(reads).collect());
    others.retain(|one| !is_read(one));
    others.sort_by_key(|one| one.called);
    let same = ReadOrWrite::Write(read.operation.value_id());
    let mut writes = others.iter().filter(|one| one.operation == same);
    if writes.clone().count() > SAME_VALUE_SHOWN_MAX {
        let last = writes.next_back().map(|last| last.place);
        others.retain(|one| one.operation != same || Some(one.place) == last);
    }
    Explanation {
        history,
        read,
        others,
    }
    .to_violation()
}

struct Explanation<'a> {
    history: &'a History,
    /// The get that could not be linearized.
    read: &'a Interval<ReadOrWrite>,
    others: Intervals,
}

impl Explanation<'_> {
    fn to_violation(&self) -> Violation {
        let read = self.operation(self.read);
        let value = self.value(self.read);
        let mut words = format!(
            "{}'s get of {} at {} returned {}",
            read.via,
            shown_key(&read.key),
            format_instant(read.called),
            format_value(value)
        );
        let put = ReadOrWrite::Write(self.read.operation.value_id());
        match value {
            Some(_) if !self.others.iter().any(|one| one.operation == put) => {
                words = format!("{words}, {}", self.explain_unwritten_value());
            }
            _ => self.explain_stale_read(&mut words),
        }
        let places = self.others.iter().chain([self.read]).map(|one| one.place);
        Violation::new(RULE, words).with_evidence(self.history, places)
    }

    fn operation(&self, one: &Interval<ReadOrWrite>) -> &Operation {
        &self.history[one.place]
    }

    fn value(&self, one: &Interval<ReadOrWrite>) -> Option<&Bytes> {
        let operation = self.operation(one);
        match &operation.asked {
            _ if one.operation.value_id() == NOTHING => None,
            Asked::Put { value, .. } => Some(value),
            _ => operation.answer().and_then(|answer| answer.values.first()),
        }
    }

    /// Appends the explanation of a stale read: the register held the returned value, but not during the get.
    fn explain_stale_read(&self, words: &mut String) {
        let before = self.others.iter().filter(|one| {
            let differs = one.operation.value_id() != self.read.operation.value_id();
            differs && one.ended.is_some_and(|ended| ended < self.read.called)
        });
        // Prefer a get over a write as evidence, because the get proves that the other value was visible.
        let evidence =
            before.max_by_key(|one| (matches!(one.operation, ReadOrWrite::Read(_)), one.ended));
        if let Some(one) = evidence {
            words.push_str(&format!(", although {}", self.describe_evidence(one)));
        }
        let omitted = self.others.len().saturating_sub(DESCRIBED_MAX);
        for one in &self.others[omitted..] {
            if evidence.is_none_or(|evidence| evidence.place != one.place) {
                words.push_str(&format!("; {}", self.describe_fact(one)));
            }
        }
        let count = self.others.len() + 1;
        words.push_str(&format!(
            ". No order of these {count} requests that respects real time gives this result."
        ));
    }

    fn describe_evidence(&self, one: &Interval<ReadOrWrite>) -> String {
        let operation = self.operation(one);
        // Describe this operation's client relative to the client of the offending get.
        let whom = match (self.operation(self.read).client, operation.client) {
            (0, _) | (_, 0) => format!("via {}", operation.via),
            (mine, other) if mine == other => "by the same client".to_owned(),
            _ => "by another client".to_owned(),
        };
        let asked = format!("at {} {whom}", format_instant(operation.called));
        let ended = operation.ended.map_or_else(String::new, format_instant);
        let value = format_value(self.value(one));
        match one.operation {
            ReadOrWrite::Read(_) => {
                format!("a read {asked} had already returned {value} at {ended}")
            }
            ReadOrWrite::Write(NOTHING) => {
                format!(
                    "the key had been deleted {asked} and the delete was acknowledged at {ended}"
                )
            }
            ReadOrWrite::Write(_) => {
                format!("{value} had been written {asked} and acknowledged at {ended}")
            }
        }
    }

    fn describe_fact(&self, one: &Interval<ReadOrWrite>) -> String {
        let operation = self.operation(one);
        let (asked, value) = (
            format_instant(operation.called),
            format_value(self.value(one)),
        );
        let ended = one.ended.and(operation.ended).map(format_instant);
        let acknowledged = match &ended {
            Some(ended) => format!("acknowledged at {ended}"),
            None => "not acknowledged by then".to_owned(),
        };
        match one.operation {
            ReadOrWrite::Read(_) => format!(
                "{}'s get at {asked} had returned {value} by {}",
                operation.via,
                ended.unwrap_or_default()
            ),
            ReadOrWrite::Write(NOTHING) => {
                format!("a delete was sent at {asked} and {acknowledged}")
            }
            ReadOrWrite::Write(_) => format!("{value} was written at {asked} and {acknowledged}"),
        }
    }

    /// Explains a get that returned a value which no put had written by the time the get completed.
    fn explain_unwritten_value(&self) -> String {
        let read = self.operation(self.read);
        let mut puts = self.history.operations().iter().filter(|operation| {
            let value = match &operation.asked {
                Asked::Put { value, .. } => Some(value),
                _ => None,
            };
            operation.key == read.key && value.is_some() && value == self.value(self.read)
        });
        match puts.next() {
            None => "which no client wrote".to_owned(),
            Some(put) if put.effect() == Effect::Never => {
                "although its write was rejected with an error that guarantees it had no effect"
                    .to_owned()
            }
            Some(put) => format!(
                "which was not written until {}, after this read had finished",
                format_instant(put.called)
            ),
        }
    }
}
