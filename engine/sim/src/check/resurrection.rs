//! Checks that a deleted value never reappears.
//!
//! A delete leaves a tombstone. If the store purges the tombstone too early, a replica that missed the delete
//! resurrects the value. The check doesn't require the tombstone to exist: an absent key counts as deleted, and only a
//! live value is a violation.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::causal::{find_superseded_live_version, find_write_by_dot, is_strict_read};
use super::history::{Asked, Effect, History};
use super::survivors::Survivors;
use super::verdict::require_requests;
use super::words::{describe_completion, describe_read, describe_request, format_bytes};
use super::{Disks, Verdict, Violation, indexes_by_key};
use crate::causal::VersionVector;

const RULE: &str = "a deleted value never returns";

/// Checks that no value removed by an acknowledged delete reappears. A delete removes the versions in its context, or
/// the versions that it read.
///
/// Such a value must not be live in the merged contents of `disks`, whether or not the replicas have converged. If R +
/// W exceeds `replication`, a get called after the acknowledgment must not return it either. As in
/// [`overwritten_stays_gone`](super::overwritten_stays_gone), W is reduced to account for lost disks, and deletes with
/// no durability guarantee are skipped.
///
/// Gets are checked by value, so a get passes if the same value was also written by a put that no such delete covers.
///
/// # Errors
/// Returns a violation for the first resurrected value.
pub fn deleted_stays_gone(
    history: &History,
    disks: &Disks,
    replication: usize,
    survivors: &Survivors,
) -> Verdict {
    for (key, places) in indexes_by_key(history) {
        for &place in &places {
            let delete = &history[place];
            let (Asked::Delete { .. }, Some(dot), Some(covered)) =
                (&delete.asked, delete.dot(), delete.supersedes())
            else {
                continue;
            };
            if survivors.write_must_survive(delete, replication)
                && let Some((node, old, version)) =
                    find_superseded_live_version(disks, key, covered, dot, survivors.concurrent)
                && let Some(value) = &version.value
            {
                let words = format!(
                    "{}, {}, removed {} at version {old}, but that value has reappeared on {node}",
                    describe_request(history, place),
                    describe_completion(delete),
                    format_bytes(value)
                );
                let put = find_write_by_dot(history, &places, old);
                let shown_by = put.into_iter().chain([place]);
                return Err(Violation::new(RULE, words).with_evidence(history, shown_by));
            }
        }
        let removals = DeletedPuts::from_history(history, &places, survivors);
        for &place in &places {
            removals.check_read(place, replication)?;
        }
    }
    require_requests(history)
}

/// Maps a replica count to the history index of the first delete that was acknowledged by that many replicas.
type FirstDeletes = BTreeMap<usize, usize>;

/// An index of the puts to one key and the deletes that removed them.
struct DeletedPuts<'a> {
    history: &'a History,
    /// For each value, the puts of it that may have taken effect, each with the deletes that cover it.
    puts: BTreeMap<&'a Bytes, Vec<(usize, FirstDeletes)>>,
}

impl<'a> DeletedPuts<'a> {
    fn from_history(history: &'a History, places: &[usize], survivors: &Survivors) -> Self {
        let operations = history.operations();
        let deletes: Vec<(usize, usize, &VersionVector)> = places
            .iter()
            .filter(|place| matches!(operations[**place].asked, Asked::Delete { .. }))
            .filter_map(|place| {
                let delete = &operations[*place];
                delete.dot()?;
                Some((
                    *place,
                    survivors.guaranteed_replica_count(delete),
                    delete.supersedes()?,
                ))
            })
            .filter(|(_, copies, _)| *copies > 0)
            .collect();
        let mut puts: BTreeMap<&Bytes, Vec<_>> = BTreeMap::new();
        for &place in places {
            let put = &operations[place];
            let Asked::Put { value, .. } = &put.asked else {
                continue;
            };
            if put.effect() == Effect::Never {
                continue;
            }
            let mut removed = FirstDeletes::new();
            for (delete, copies, covered) in &deletes {
                if put.dot().is_some_and(|dot| covered.covers(dot)) {
                    let first = removed.entry(*copies).or_insert(*delete);
                    if history.ended(*delete) < history.ended(*first) {
                        *first = *delete;
                    }
                }
            }
            puts.entry(value).or_default().push((place, removed));
        }
        Self { history, puts }
    }

    /// Checks that the get at index `place` returned no deleted value.
    fn check_read(&self, place: usize, replication: usize) -> Verdict {
        let read = &self.history[place];
        let Some(answer) = read.answer().filter(|_| is_strict_read(read)) else {
            return Ok(());
        };
        let removed_before = |removed: &FirstDeletes| {
            let meeting = removed
                .iter()
                .filter(|(copies, _)| copies.saturating_add(read.quorum) > replication);
            let mut deletes = meeting.map(|(_, delete)| *delete);
            deletes.find(|delete| self.history.precedes(*delete, place))
        };
        for value in &answer.values {
            let puts = self.puts.get(value).map_or(&[][..], Vec::as_slice);
            if puts
                .iter()
                .any(|(_, removed)| removed_before(removed).is_none())
            {
                continue;
            }
            let shown = puts.iter().find(|(put, _)| {
                let dot = self.history[*put].dot();
                dot.is_some_and(|dot| answer.context.seen.covers(dot))
            });
            if let Some((put, removed)) = shown
                && let Some(delete) = removed_before(removed)
            {
                return Err(resurrection_violation(
                    self.history,
                    place,
                    delete,
                    *put,
                    value,
                ));
            }
        }
        Ok(())
    }
}

fn resurrection_violation(
    history: &History,
    read: usize,
    delete: usize,
    put: usize,
    value: &Bytes,
) -> Violation {
    let operations = history.operations();
    let words = format!(
        "{} and returned {}, although {}, {}, had removed that value",
        describe_read(history, read),
        format_bytes(value),
        describe_request(history, delete),
        describe_completion(&operations[delete]),
    );
    Violation::new(RULE, words).with_evidence(history, [put, delete, read])
}
