//! Finds the writes that took effect twice, from the values that clients saw and that the replicas store.
//!
//! The late attempt of a retried write gets a new version, so a checker that compares versions takes it for a new write.
//! This module counts instead: a value that has had more versions than writes was applied twice.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::Violation;
use super::history::{Asked, Effect, History, Operation};
use super::outcome::{first_attempt_indexes, value_written};
use super::versions::{is_leader_read, version_and_value_after};
use super::words::{describe_request, describe_result};
use crate::causal::{Cell, Stamp};

/// Orders the states of a key: by version in a register, and by timestamp under last-write-wins.
pub(crate) type StateOrder = (u64, Stamp);

/// The evidence that a write took effect twice. The numbers are history indexes.
pub(crate) struct RepeatedWrite {
    /// A request that wrote or read the value the first time.
    pub(crate) first: usize,
    /// The requests that then wrote or read another state.
    pub(crate) between: Vec<usize>,
    /// The request that saw the value again, or `None` if the replicas store it now.
    pub(crate) again: Option<usize>,
}

impl RepeatedWrite {
    pub(crate) fn to_violation(
        &self,
        history: &History,
        rule: &'static str,
        between: Option<usize>,
    ) -> Violation {
        let describe = |place: usize| match history[place].writes() {
            true => format!("{} succeeded", describe_request(history, place)),
            false => describe_result(history, place),
        };
        let words = format!(
            "{}{}, but then the earlier write took effect again: {}",
            describe(self.first),
            between.map_or_else(String::new, |it| format!(" and {}", describe(it))),
            self.again.map_or_else(
                || "the replicas store it as a newer version".to_owned(),
                describe
            ),
        );
        Violation::new(rule, words).with_evidence(
            history,
            [Some(self.first), between, self.again]
                .into_iter()
                .flatten(),
        )
    }
}

/// Returns whether a successful request deleted its key or found no value.
pub(crate) fn shows_no_value(request: &Operation) -> bool {
    value_written(request).map_or(
        request.answer().is_some_and(|it| it.values.is_empty()),
        |it| it.is_none(),
    )
}

/// The requests for one key, and the search among them. A search ends when its callback returns a violation.
pub(crate) struct RepeatSearch<'a> {
    pub(crate) history: &'a History,
    pub(crate) places: &'a [usize],
    pub(crate) report: &'a dyn Fn(RepeatedWrite) -> Option<Violation>,
}

impl<'a> RepeatSearch<'a> {
    /// Searches a register or a last-write-wins key, whose current state is `stored`. A write in `discarded` was undone
    /// by a failover, so its retry is a new write.
    pub(crate) fn search_ordered(
        &self,
        is_register: bool,
        stored: Option<(StateOrder, Option<&'a Bytes>)>,
        discarded: &BTreeSet<usize>,
    ) -> Option<Violation> {
        let (history, places) = (self.history, self.places.iter().copied());
        let writes = places
            .clone()
            .filter(|it| history[*it].writes() && history[*it].effect() != Effect::Never);
        let has_increments = writes
            .clone()
            .any(|it| value_written(&history[it]).is_none());
        let has_ttl = writes.clone().any(|it| history[it].expires);
        // An increment can produce any number, so all numbers count as one value.
        let number = Some(&b"0"[..]);
        let class_of = |value: Option<&'a Bytes>| match value {
            Some(it)
                if has_increments
                    && str::from_utf8(it).is_ok_and(|it| it.parse::<i64>().is_ok()) =>
            {
                number
            }
            _ => value.map(|it| &it[..]),
        };
        let retries =
            first_attempt_indexes(history, writes.clone().filter(|it| !discarded.contains(it)));
        let mut writes = writes.filter(|it| !retries.contains_key(it)).peekable();

        let mut answered: Vec<usize> = places
            .filter(|it| history[*it].answer().is_some())
            .collect();
        answered.sort_by_key(|it| history.ended(*it));
        let states = answered.into_iter().map(|place| {
            let request = &history[place];
            let state = match is_register {
                true => version_and_value_after(request)
                    .map(|(version, value)| ((version, Stamp::default()), value)),
                false => request.answer().map(|it| {
                    (
                        (0, it.context.stamp),
                        value_written(request).unwrap_or(it.values.first()),
                    )
                }),
            };
            (Some(place), state)
        });

        // `chain` has the requests that saw the newest state so far. For each value, `unused` counts the writes that can
        // still explain a new version, and `last_seen` is its last position in the chain.
        let (mut chain, mut newest, mut repeated) = (Vec::new(), None, None);
        let (mut unused, mut last_seen) = (BTreeMap::<_, usize>::new(), BTreeMap::new());
        for (place, state) in states.chain([(None, stored)]) {
            while let Some(write) =
                writes.next_if(|it| place.is_none_or(|place| !history.precedes(place, *it)))
            {
                *unused
                    .entry(value_written(&history[write]).map_or(number, class_of))
                    .or_default() += 1;
            }
            let Some((order, value)) = state else {
                // An empty register has no version, so only real time orders this read.
                let is_newest = |read: &usize| {
                    is_leader_read(&history[*read])
                        && !history.is_cached_read(*read)
                        && chain.last().is_some_and(|it| history.precedes(*it, *read))
                };
                chain.extend(place.filter(is_newest));
                continue;
            };
            let class = class_of(value);
            let is_write = place.is_some_and(|it| history[it].writes());
            if newest.is_none_or(|(newest, _)| order > newest) {
                newest = Some((order, class));
                let left = unused.entry(class).or_default();
                let is_explained = *left > 0 || value.is_none() && has_ttl;
                // A missing key has the default timestamp, which no write gave it.
                *left = left.saturating_sub(usize::from(order != StateOrder::default()));
                repeated = last_seen
                    .get(&class)
                    .filter(|_| !is_explained)
                    .map(|at| (*at, chain.len()));
            } else if newest != Some((order, class)) {
                continue;
            }
            // Under last-write-wins, the response to a write may have the timestamp of another write that beat it.
            if let Some((first, end)) = repeated.filter(|_| is_register || !is_write) {
                let mut between = chain[first + 1..end].to_vec();
                between.retain(|it| value.is_some() || !shows_no_value(&history[*it]));
                if let found @ Some(_) = (self.report)(RepeatedWrite {
                    first: chain[first],
                    between,
                    again: place,
                }) {
                    return found;
                }
            }
            last_seen.insert(class, chain.len());
            chain.extend(place);
        }
        None
    }

    /// Searches a key that keeps siblings for a second copy of the put at `first`. `stored` is its merged cell.
    pub(crate) fn search_siblings(&self, first: usize, stored: &Cell) -> Option<Violation> {
        let (history, places) = (self.history, self.places.iter().copied());
        let Asked::Put { value, .. } = &history[first].asked else {
            return None;
        };
        let puts = places.clone().map(|it| &history[it]);
        let puts = puts
            .filter(|it| value_written(it) == Some(Some(value)) && it.effect() != Effect::Never);
        let dots: Vec<_> = puts.map(Operation::dot).collect::<Option<_>>()?;
        let mut superseding = places.clone().filter_map(|place| {
            let (dot, seen) = (history[place].dot()?, history[place].supersedes()?);
            dots.iter()
                .all(|it| seen.covers(*it))
                .then_some((place, dot, seen))
        });
        let has_value = |read: &usize| {
            history[*read]
                .answer()
                .is_some_and(|it| it.values.contains(value))
        };
        let reads: Vec<usize> = places.filter(has_value).collect();
        superseding.find_map(|(write, dot, seen)| {
            let later = reads.iter().filter(|read| {
                history[**read]
                    .answer()
                    .is_some_and(|it| it.context.seen.covers(dot))
            });
            let is_stored = stored
                .deduplicated_versions()
                .any(|(dot, it)| !seen.covers(dot) && it.value.as_ref() == Some(value));
            let mut sightings = later.copied().map(Some).chain(is_stored.then_some(None));
            sightings.find_map(|again| {
                (self.report)(RepeatedWrite {
                    first,
                    between: vec![write],
                    again,
                })
            })
        })
    }
}
