//! Checkers for the leader-based modes, in which every key is a register whose version increases with each write.
//!
//! A failover in primary mode can discard the newest versions of a key, and the new primary then uses those numbers
//! again. So a version alone doesn't identify a write, and these checkers compare values as well.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::history::{Asked, Edge, Effect, History, Moment, Operation};
use super::survivors::Survivors;
use super::words::{
    describe_completion, describe_request, describe_result, format_bytes, shown_key,
};
use super::{Verdict, Violation, indexes_by_key};
use crate::base::limits::IDEMPOTENCY_WINDOW_MS;
use crate::node::{Edit, Level, RegisterState};

/// The maximum number of lost writes that a violation describes.
const LISTED_WRITES_MAX: usize = 10;
pub(crate) const OVERWRITTEN: &str = "an overwritten value never returns";
pub(crate) const RESURRECTION: &str = "a deleted value never returns";
pub(crate) const ONCE: &str = "a write is applied once";

/// The keys of a cluster, as the most up-to-date replica of each partition has applied them.
#[derive(Debug, Default)]
pub(crate) struct AppliedKeys {
    /// The keys that have a value.
    pub(crate) held: BTreeMap<Bytes, RegisterState>,
    /// The keys in the history for which `held` may be out of date, because their partition has
    /// committed log entries that no replica has applied yet. Checks against `held` skip these
    /// keys, or a write that is only waiting to be applied would look lost.
    pub(crate) pending: BTreeSet<Bytes>,
    /// The locked keys, each with its transaction.
    pub(crate) locks: Vec<(Bytes, u64)>,
}

fn possibly_applied_cas_edit(operation: &Operation) -> Option<&Edit> {
    match &operation.asked {
        Asked::Cas { edit, .. } if operation.effect() != Effect::Never => Some(edit),
        _ => None,
    }
}

/// Returns whether an operation may have left its key without a value, at once or after a TTL.
pub(super) fn may_remove_value(operation: &Operation) -> bool {
    possibly_applied_cas_edit(operation)
        .is_some_and(|edit| *edit == Edit::Delete || operation.expires)
}

/// Returns the version and the value that an operation wrote or read. A read that finds no value has no version.
pub(crate) fn version_and_value_after(operation: &Operation) -> Option<(u64, Option<&Bytes>)> {
    let answer = operation.answer()?;
    let value = match possibly_applied_cas_edit(operation) {
        Some(Edit::Put(value)) => Some(value),
        Some(Edit::Delete) => None,
        Some(Edit::Add(_)) | None => Some(answer.values.first()?),
    };
    Some((answer.version, value))
}

pub(crate) fn is_leader_read(operation: &Operation) -> bool {
    !operation.writes() && operation.level == Level::Serial && operation.answer().is_some()
}

/// Returns the version below which a key may have lost its value to a delete or a TTL.
fn removable_version_bound(history: &History, places: &[usize]) -> u64 {
    let removals = places.iter().map(|place| &history[*place]);
    let bounds = removals
        .filter(|one| may_remove_value(one))
        .map(|one| match one.answer() {
            Some(answer) if !one.expires => answer.version,
            _ => u64::MAX,
        });
    bounds.max().unwrap_or(0)
}

/// Returns the acknowledged writes that are newer than their key's applied state. The list is complete only if
/// versions never repeat, as in Raft.
pub(crate) fn missing_write_indexes(
    history: &History,
    keys: &AppliedKeys,
    replication: usize,
    survivors: &Survivors,
) -> Vec<usize> {
    let mut missing = Vec::new();
    for (key, places) in indexes_by_key(history) {
        let vanished_below = removable_version_bound(history, &places);
        let is_missing = |place: &usize| {
            let write = &history[*place];
            let promised = write.writes() && survivors.write_must_survive(write, replication);
            let Some((version, value)) = version_and_value_after(write).filter(|_| promised) else {
                return false;
            };
            match keys.held.get(key) {
                Some(held) if held.version == version => held.value.as_ref() != value,
                Some(held) => held.version < version,
                None => value.is_some() && version >= vanished_below,
            }
        };
        if !keys.pending.contains(key) {
            missing.extend(places.iter().copied().filter(is_missing));
        }
    }
    missing.sort();
    missing
}

/// Returns the puts whose value is in the applied state and can't have come from any other write. A retry can keep a
/// write alive although a failover has discarded the log entry that was acknowledged to the client.
pub(crate) fn writes_in_applied_state(history: &History, keys: &AppliedKeys) -> BTreeSet<usize> {
    let mut held = BTreeSet::new();
    for (key, mut places) in indexes_by_key(history) {
        let value = keys.held.get(key).and_then(|state| state.value.as_ref());
        places.retain(|place| match possibly_applied_cas_edit(&history[*place]) {
            Some(Edit::Put(put)) => Some(put) == value,
            Some(Edit::Add(_)) => true,
            Some(Edit::Delete) | None => false,
        });
        let Some(first) = places.first().map(|place| &history[*place]) else {
            continue;
        };
        let is_retry =
            |place: &usize| first.token.is_some() && history[*place].token == first.token;
        if matches!(possibly_applied_cas_edit(first), Some(Edit::Put(_)))
            && places[1..].iter().all(is_retry)
        {
            held.extend(places);
        }
    }
    held
}

/// Reports the acknowledged writes at the history indexes `lost`, if there are any.
pub(crate) fn check_none_lost(history: &History, lost: &[usize]) -> Verdict {
    let mut words = match lost.len() {
        0 => return Ok(()),
        1 => "1 acknowledged write was lost: ".to_owned(),
        count => format!("{count} acknowledged writes were lost: "),
    };
    let listed = &lost[..lost.len().min(LISTED_WRITES_MAX)];
    let describe = |place: &usize| {
        format!(
            "{}, {}",
            describe_request(history, *place),
            describe_completion(&history[*place])
        )
    };
    words += &listed.iter().map(describe).collect::<Vec<_>>().join("; ");
    if lost.len() > listed.len() {
        words += &format!("; and {} more", lost.len() - listed.len());
    }
    Err(Violation::new("no lost writes", words).with_evidence(history, lost.iter().copied()))
}

/// Checks the four session guarantees: no request sees an older state than an earlier request of its session.
pub(crate) fn check_sessions(history: &History) -> Verdict {
    let Some((earlier, later)) =
        first_version_regression(history, |operation, _| operation.session)
    else {
        return Ok(());
    };
    let rule = match (history[earlier].writes(), history[later].writes()) {
        (true, false) => "read your writes",
        (false, false) => "monotonic reads",
        (true, true) => "monotonic writes",
        (false, true) => "writes follow reads",
    };
    let words = format!(
        "{rule}: {}, but earlier in the same session {}",
        describe_result(history, later),
        describe_result(history, earlier)
    );
    Err(Violation::new(rule, words).with_evidence(history, [earlier, later]))
}

/// Checks that no read through the leader misses a write that was acknowledged before the read started.
pub(crate) fn check_no_overwritten_reads(history: &History) -> Verdict {
    let scope = |operation: &Operation, edge| match edge {
        Edge::Call => is_leader_read(operation).then_some(0),
        Edge::Return => operation.writes().then_some(0),
    };
    let Some((write, read)) = first_version_regression(history, scope) else {
        return Ok(());
    };
    let words = format!(
        "{}, but before that {}",
        describe_result(history, read),
        describe_result(history, write)
    );
    Err(Violation::new(OVERWRITTEN, words).with_evidence(history, [write, read]))
}

/// Finds a request that saw an older state of its key than one that had returned before it was called. Only requests
/// to which `scope` gives the same number are compared.
fn first_version_regression(
    history: &History,
    scope: impl Fn(&Operation, Edge) -> Option<u32>,
) -> Option<(usize, usize)> {
    let by_key = indexes_by_key(history).into_iter();
    let vanished_below: BTreeMap<&Bytes, u64> = by_key
        .map(|(key, places)| (key, removable_version_bound(history, &places)))
        .collect();
    let mut newest = BTreeMap::new();
    for event in history.events() {
        let operation = &history[event.place];
        let Some(scope) = scope(operation, event.edge).filter(|_| operation.answer().is_some())
        else {
            continue;
        };
        let (state, slot) = (version_and_value_after(operation), (scope, &operation.key));
        let known = newest.get(&slot).copied();
        if event.edge == Edge::Return {
            if let Some((version, value)) = state
                && known.is_none_or(|(_, known, _)| known <= version)
            {
                newest.insert(slot, (event.place, version, value));
            }
            continue;
        }
        let Some((earlier, version, value)) = known else {
            continue;
        };
        let is_older = match state {
            // A retry returns the version of its first attempt.
            _ if operation.token.is_some() => false,
            Some((made, _)) if operation.writes() => made <= version,
            Some((read, found)) => read < version || read == version && found != value,
            None => value.is_some() && version >= vanished_below[&operation.key],
        };
        if is_older {
            return Some((earlier, event.place));
        }
    }
    None
}

/// Checks that a value that was deleted, or that a read through the leader found expired, is neither returned by a
/// later read through the leader nor present in the applied state.
pub(crate) fn check_no_resurrection(history: &History, keys: &AppliedKeys) -> Verdict {
    for (key, places) in indexes_by_key(history) {
        let removals = Removals::from_history(history, &places);
        let report = |gone: usize, back: String, read: Option<usize>| {
            let words = format!("{}, but {back}", describe_result(history, gone));
            Err(Violation::new(RESURRECTION, words)
                .with_evidence(history, read.into_iter().chain([gone])))
        };
        for &read in places
            .iter()
            .filter(|read| is_leader_read(&history[**read]))
        {
            if let Some((version, Some(value))) = version_and_value_after(&history[read])
                && let Some(gone) = removals.find_proof_of_removal(value, version, Some(read))
            {
                return report(
                    gone,
                    format!("later {}", describe_result(history, read)),
                    Some(read),
                );
            }
        }
        if let Some(held) = keys.held.get(key).filter(|_| !keys.pending.contains(key))
            && let Some(value) = held.value.as_ref().filter(|_| held.deadline.is_none())
            && let Some(gone) = removals.find_proof_of_removal(value, held.version, None)
        {
            let back = format!("the older value {} has reappeared", format_bytes(value));
            return report(gone, back, None);
        }
    }
    Ok(())
}

/// The requests that proved one key to have no value, and the writes that could have given it one.
struct Removals<'a> {
    history: &'a History,
    /// The acknowledged deletes and the leader reads that found nothing, in call order.
    gone: Vec<usize>,
    /// When the last write of each value ended, or `None` if one hasn't. Increments are listed under `None`.
    written: BTreeMap<Option<&'a Bytes>, Option<Moment>>,
    /// The version and value of each acknowledged write with a TTL.
    expiring: BTreeSet<(u64, Option<&'a Bytes>)>,
}

impl<'a> Removals<'a> {
    fn from_history(history: &'a History, places: &[usize]) -> Self {
        let (mut gone, mut written, mut expiring) = (Vec::new(), BTreeMap::new(), BTreeSet::new());
        for &place in places {
            let (operation, ended) = (&history[place], history.ended(place));
            let state = version_and_value_after(operation);
            expiring.extend(state.filter(|_| operation.expires));
            let value = match possibly_applied_cas_edit(operation) {
                Some(Edit::Put(value)) => Some(value),
                Some(Edit::Add(_)) => None,
                Some(Edit::Delete) | None => {
                    let found_nothing = is_leader_read(operation) && state.is_none();
                    let deleted = operation.writes() && state.is_some();
                    gone.extend((found_nothing || deleted).then_some(place));
                    continue;
                }
            };
            let last: &mut Option<Moment> = written.entry(value).or_insert(ended);
            *last = last.zip(ended).map(|(last, ended)| last.max(ended));
        }
        Self {
            history,
            gone,
            written,
            expiring,
        }
    }

    /// Returns a request that ended before `read` and proved that this version of the key was gone for good.
    fn find_proof_of_removal(
        &self,
        value: &Bytes,
        version: u64,
        read: Option<usize>,
    ) -> Option<usize> {
        let history = self.history;
        let mut last_write = None;
        for ended in [Some(value), None]
            .iter()
            .filter_map(|it| self.written.get(it))
        {
            last_write = last_write.max(Some((*ended)?));
        }
        let first = self
            .gone
            .partition_point(|gone| Some(history.called(*gone)) < last_write);
        let later = self.gone[first..].iter().copied();
        let mut between = later.take_while(|gone| read.is_none_or(|read| *gone < read));
        between.find(|gone| {
            let covers = match version_and_value_after(&history[*gone]) {
                Some((deleted, _)) => version < deleted,
                None => self.expiring.contains(&(version, Some(value))),
            };
            covers && read.is_none_or(|read| history.precedes(*gone, read))
        })
    }
}

/// Checks that retries of a write report one version, that no key has more versions than writes, and that each counter
/// is the sum of its increments. `is_safe` says whether an acknowledged write must still be part of the applied state.
/// With `counts_lost`, a counter must include its other acknowledged increments too.
pub(crate) fn check_applied_once(
    history: &History,
    keys: &AppliedKeys,
    counts_lost: bool,
    is_safe: impl Fn(usize) -> bool,
) -> Verdict {
    for (key, places) in indexes_by_key(history) {
        // Each write is represented by an attempt that is safe, if it has one.
        let mut writes: Vec<usize> = Vec::new();
        let mut retried: BTreeMap<u64, (usize, usize)> = BTreeMap::new();
        for &place in places
            .iter()
            .filter(|place| possibly_applied_cas_edit(&history[**place]).is_some())
        {
            let operation = &history[place];
            let earlier = operation.token.and_then(|token| retried.get(&token));
            let remembered = earlier.filter(|(first, _)| {
                let ended = operation.ended.unwrap_or(operation.called);
                ended.since(history[*first].called).as_millis() < u128::from(IDEMPOTENCY_WINDOW_MS)
            });
            let Some(&(_, slot)) = remembered else {
                retried.extend(operation.token.map(|token| (token, (place, writes.len()))));
                writes.push(place);
                continue;
            };
            let version = |place: usize| history[place].answer().map(|answer| answer.version);
            if !is_safe(writes[slot]) {
                writes[slot] = place;
            } else if is_safe(place) && version(place) != version(writes[slot]) {
                let words = format!(
                    "{}, and its retry {}",
                    describe_result(history, writes[slot]),
                    describe_result(history, place)
                );
                return Err(
                    Violation::new(ONCE, words).with_evidence(history, [writes[slot], place])
                );
            }
        }
        if !keys.pending.contains(key) && !places.iter().any(|it| may_remove_value(&history[*it])) {
            check_version_and_counter_totals(
                history,
                key,
                keys.held.get(key),
                &writes,
                counts_lost,
                &is_safe,
            )?;
        }
    }
    Ok(())
}

/// Compares the applied state of a key that never lost its value with the distinct writes that may have taken effect.
fn check_version_and_counter_totals(
    history: &History,
    key: &Bytes,
    held: Option<&RegisterState>,
    writes: &[usize],
    counts_lost: bool,
    is_safe: &impl Fn(usize) -> bool,
) -> Verdict {
    let name = shown_key(key);
    let safe = writes.iter().filter(|place| is_safe(**place));
    let first = safe
        .filter_map(|it| Some(history[*it].answer()?.version))
        .min();
    if let (Some(first), Some(held)) = (first, held)
        && held.version >= first + writes.len() as u64
    {
        let words = format!(
            "key {name} went from version {first} to version {}, but only {} other writes were sent",
            held.version,
            writes.len() - 1
        );
        return Err(Violation::new(ONCE, words));
    }
    let (mut least, mut most) = (0, 0);
    for &place in writes {
        let Some(Edit::Add(by)) = possibly_applied_cas_edit(&history[place]) else {
            return Ok(());
        };
        let by = i128::from(*by);
        let counts = is_safe(place) || counts_lost && history[place].answer().is_some();
        least += if counts { by } else { by.min(0) };
        most += if counts { by } else { by.max(0) };
    }
    let value = held.and_then(|held| held.value.as_ref());
    let sum = value.map_or(Some(0), |it| {
        core::str::from_utf8(it).ok()?.parse::<i128>().ok()
    });
    match sum {
        Some(sum) if !writes.is_empty() && !(least..=most).contains(&sum) => Err(Violation::new(
            ONCE,
            match least == most {
                true => format!("counter {name} is {sum}, but its increments add up to {most}"),
                false => format!(
                    "counter {name} is {sum}, but its increments add up to between {least} and {most}"
                ),
            },
        )),
        _ => Ok(()),
    }
}
