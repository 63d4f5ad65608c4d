//! Checks that an overwritten value never reappears.
//!
//! A write whose context includes version `d` is causally after `d` (Lloyd et al. 2011, "Don't Settle for Eventual",
//! section 3). Once that write is acknowledged, `d` is obsolete. The store doesn't guarantee monotonic reads across
//! different replicas, so this module doesn't check them.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::history::{Edge, History, Operation, Promise};
use super::purge::is_explained_by_purge;
use super::survivors::{Concurrent, Survivors};
use super::verdict::require_requests;
use super::words::{
    describe_completion, describe_read, describe_request, format_replica_count, format_value,
    format_values, shown_key,
};
use super::{Disks, Verdict, Violation, covers_all_writes, indexes_by_key};
use crate::NodeId;
use crate::causal::{Dot, Version, VersionVector};

const RULE: &str = "an overwritten value never returns";

/// Checks that overwritten values never reappear, on disk or in a read.
///
/// The merged contents of `disks` must not contain a version that an acknowledged write superseded, whether or not the
/// replicas have converged. Also, if R + W exceeds `replication`, a quorum read must see every write that was
/// acknowledged before the read started. W is reduced to account for copies on lost disks. Writes with no durability
/// guarantee ([`Survivors::write_must_survive`]) are skipped.
///
/// # Errors
/// Returns the first violation. The disks are checked first, in key order, and then the reads, in call order.
pub fn overwritten_stays_gone(
    history: &History,
    disks: &Disks,
    replication: usize,
    survivors: &Survivors,
) -> Verdict {
    let by_key = indexes_by_key(history);
    for (key, places) in &by_key {
        for &place in places {
            let write = &history[place];
            if let (Some(dot), Some(superseded)) = (write.dot(), write.supersedes())
                && survivors.write_must_survive(write, replication)
                && let Some((node, old, version)) =
                    find_superseded_live_version(disks, key, superseded, dot, survivors.concurrent)
            {
                return Err(resurrection_violation(
                    history, places, place, node, old, version,
                ));
            }
        }
    }
    check_strict_reads(history, &by_key, replication, survivors)?;
    require_requests(history)
}

/// Returns the first live version of `key`, other than `own`, that `superseded` covers. A version on a replica that is
/// only lagging is ignored, because merging with another replica's cell would remove it.
pub(super) fn find_superseded_live_version<'a>(
    disks: &'a Disks,
    key: &Bytes,
    superseded: &VersionVector,
    own: Dot,
    concurrent: Concurrent,
) -> Option<(NodeId, Dot, &'a Version)> {
    let ends = |dot: Dot, version: &Version| {
        disks
            .values()
            .filter_map(|cells| cells.get(key))
            .any(|cell| {
                let dropped = cell.seen().covers(dot) && !cell.live().contains(dot);
                dropped || concurrent.latest_wins() && cell.stamp() > version.stamp
            })
    };
    disks.iter().find_map(|(node, cells)| {
        let live = cells.get(key)?.live().iter();
        let mut old = live.filter(|(dot, version)| {
            *dot != own && superseded.covers(*dot) && !ends(*dot, version)
        });
        old.next().map(|(dot, version)| (*node, dot, version))
    })
}

fn resurrection_violation(
    history: &History,
    places: &[usize],
    place: usize,
    node: NodeId,
    old: Dot,
    version: &Version,
) -> Violation {
    let write = &history[place];
    let words = format!(
        "{}, {}, overwrote {} at version {old} in key {}, but that value has reappeared on {node}",
        describe_request(history, place),
        describe_completion(write),
        format_value(version.value.as_ref()),
        shown_key(&write.key),
    );
    let written = find_write_by_dot(history, places, old);
    Violation::new(RULE, words).with_evidence(history, written.into_iter().chain([place]))
}

/// Returns the history index of the write that was assigned `dot`.
pub(super) fn find_write_by_dot(history: &History, places: &[usize], dot: Dot) -> Option<usize> {
    let mut found = places.iter().copied();
    found.find(|place| history[*place].dot() == Some(dot))
}

/// The acknowledged writes of one key that a quorum read may have to see. Their dots are grouped by the number of
/// replicas that hold them.
#[derive(Default)]
struct AcknowledgedWrites {
    dots: BTreeMap<usize, VersionVector>,
    places: Vec<usize>,
}

fn check_strict_reads(
    history: &History,
    by_key: &BTreeMap<&Bytes, Vec<usize>>,
    replication: usize,
    survivors: &Survivors,
) -> Verdict {
    let mut acknowledged: BTreeMap<&Bytes, AcknowledgedWrites> = BTreeMap::new();
    for event in history.events() {
        let operation = &history[event.place];
        let Some(answer) = operation.answer() else {
            continue;
        };
        let known = acknowledged.entry(&operation.key).or_default();
        match (event.edge, operation.dot()) {
            (Edge::Return, Some(dot)) if survivors.guaranteed_replica_count(operation) > 0 => {
                let copies = survivors.guaranteed_replica_count(operation);
                known.dots.entry(copies).or_default().see(dot);
                known.places.push(event.place);
            }
            (Edge::Call, _) if is_strict_read(operation) => {
                let meets = |copies: &usize| copies.saturating_add(operation.quorum) > replication;
                let needed = known.dots.iter().filter(|(copies, _)| meets(copies));
                let places = by_key.get(&operation.key).map_or(&[][..], Vec::as_slice);
                for (_, needed) in needed {
                    let seen = &answer.context.seen;
                    let end = history.ended(event.place);
                    if !covers_all_writes(seen, needed)
                        && !is_explained_by_purge(history, places, survivors, seen, needed, end)
                    {
                        return Err(missed_write_violation(
                            history,
                            known,
                            event.place,
                            seen,
                            meets,
                            survivors,
                        ));
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}

pub(super) fn is_strict_read(operation: &Operation) -> bool {
    !operation.writes() && operation.promise == Promise::Strict
}

fn missed_write_violation(
    history: &History,
    known: &AcknowledgedWrites,
    read: usize,
    seen: &VersionVector,
    meets: impl Fn(&usize) -> bool,
    survivors: &Survivors,
) -> Violation {
    let operations = history.operations();
    let unseen = |place: &&usize| {
        let write = &operations[**place];
        meets(&survivors.guaranteed_replica_count(write))
            && write.dot().is_some_and(|dot| !seen.covers(dot))
    };
    // Report the most recent write that the read missed.
    let write = known.places.iter().rev().find(unseen).copied();
    let values = operations[read]
        .answer()
        .map_or_else(String::new, |answer| format_values(&answer.values));
    let after = write.map_or_else(String::new, |write| {
        format!(
            " {}, {} by {}",
            describe_request(history, write),
            describe_completion(&operations[write]),
            format_replica_count(operations[write].quorum)
        )
    });
    let overlap = match history.is_cached_read(read) {
        true => "",
        false => ", although the read and write quorums overlap",
    };
    let words = format!(
        "{} and returned {values}. It missed{after}{overlap}.",
        describe_read(history, read),
    );
    Violation::new(RULE, words).with_evidence(history, write.into_iter().chain([read]))
}
