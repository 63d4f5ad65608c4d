//! Checks that CRDT sets, maps and registers keep acknowledged additions, and that removed data doesn't reappear.
//!
//! A "part" is a set element, a map field with its value, or a register's value. The checks examine the final state,
//! after all faults have healed and the replicas have converged.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::history::{Asked, Effect, History};
use super::removals::Removals;
use super::retries::AttemptsByToken;
use super::survivors::Survivors;
use super::verdict::require_requests;
use super::words::{describe_completion, describe_request, shown_key};
use super::{Disks, Verdict, Violation, indexes_by_key};
use crate::base::time::Wall;
use crate::causal::{Cell, KeepSiblings};
use crate::crdt::{self, Change, Kind};

/// Checks that every acknowledged addition to a CRDT set, map or register is present, unless a removal may have removed
/// it. A map field or a register may have been overwritten, so the check only requires it to have some value. Counters
/// are checked by [`counted_once`](super::counted_once) instead.
///
/// # Errors
/// Returns a violation for the first missing element, field or register value.
pub fn parts_are_kept(
    history: &History,
    disks: &Disks,
    kind: Kind,
    survivors: &Survivors,
    replication: usize,
) -> Verdict {
    for (key, places) in keys_to_check(history, kind) {
        let there: BTreeSet<_> = merged_entries(disks, key, kind)?.into_keys().collect();
        let removals = Removals::from_history(history, survivors, replication, &places);
        let removals = removals.group_by(removed_entry_name);
        let attempts = AttemptsByToken::new(history, &places);
        for &place in &places {
            let operation = &history[place];
            let Some((name, _)) = added_entry(&operation.asked) else {
                continue;
            };
            let promised = operation.effect() == Effect::Certain
                && survivors.write_must_survive(operation, replication);
            if !promised || there.contains(&name) {
                continue;
            }
            let mut of_part = [Some(&name), None]
                .into_iter()
                .filter_map(|name| removals.get(&name));
            // Attempts with the same idempotency key are one change, and a removal may have seen any of them.
            let tries = attempts.of(&place);
            // Fields and registers are last-write-wins: a write called earlier can win by timestamp and then be
            // removed.
            let explains = |removals: &Removals<'_>| {
                kind != Kind::OrSet || tries.iter().any(|it| removals.may_have_removed(*it))
            };
            if !of_part.any(explains) {
                let words = format!(
                    "{}, {}, is missing from {}, although no request could have removed it",
                    describe_request(history, place),
                    describe_completion(operation),
                    shown_key(key)
                );
                return Err(Violation::new("no lost writes", words).with_evidence(history, [place]));
            }
        }
    }
    require_requests(history)
}

/// Checks that each stored set element, map field and register value comes from a write that no acknowledged removal
/// had seen.
///
/// # Errors
/// Returns a violation for the first one that reappeared after its removal.
pub fn removed_parts_stay_gone(
    history: &History,
    disks: &Disks,
    kind: Kind,
    survivors: &Survivors,
    replication: usize,
) -> Verdict {
    for (key, places) in keys_to_check(history, kind) {
        let removals = Removals::from_history(history, survivors, replication, &places);
        for (name, value) in merged_entries(disks, key, kind)? {
            let of_part =
                removals.filter(|asked| removed_entry_name(asked).is_none_or(|it| *it == name));
            let mut taken = None;
            let stands = places.iter().any(|place| {
                let operation = &history[*place];
                let same = added_entry(&operation.asked) == Some((name.clone(), value.clone()));
                if !same || operation.effect() == Effect::Never {
                    return false;
                }
                match of_part.first_durable_removal(*place) {
                    Some(removal) => {
                        taken = Some((*place, removal));
                        false
                    }
                    None => true,
                }
            });
            if let (false, Some((place, removal))) = (stands, taken) {
                let words = format!(
                    "{}, {}, removed the data that {} had added to {}, but that data has reappeared",
                    describe_request(history, removal),
                    describe_completion(&history[removal]),
                    describe_request(history, place),
                    shown_key(key)
                );
                let violation = Violation::new("a deleted value never returns", words);
                return Err(violation.with_evidence(history, [place, removal]));
            }
        }
    }
    require_requests(history)
}

/// Returns the keys to check, each with the indexes of its operations. Counters and keys with a TTL are excluded.
fn keys_to_check(history: &History, kind: Kind) -> impl Iterator<Item = (&Bytes, Vec<usize>)> {
    let by_key = match kind.is_counter() {
        true => BTreeMap::new(),
        false => indexes_by_key(history),
    };
    let expires = |places: &[usize]| {
        let mut operations = places.iter().map(|place| &history[*place]);
        operations.any(|operation| operation.expires)
    };
    let lasting = by_key.into_iter();
    lasting.filter(move |(_, places)| !expires(places))
}

/// Returns the name and value that a CRDT update adds. A set element has an empty value, and a register has an empty
/// name.
fn added_entry(asked: &Asked) -> Option<(Bytes, Bytes)> {
    match asked {
        Asked::Update(Change::Insert(element)) => Some((element.clone(), Bytes::new())),
        Asked::Update(Change::Set { field, value }) => Some((field.clone(), value.clone())),
        Asked::Update(Change::Assign(value)) => Some((Bytes::new(), value.clone())),
        _ => None,
    }
}

/// Returns the element or field that the removal `asked` applies to, or `None` if it applies to all of them.
fn removed_entry_name(asked: &Asked) -> Option<&Bytes> {
    match asked {
        Asked::Update(Change::Remove(part) | Change::Unset { field: part }) => Some(part),
        _ => None,
    }
}

/// Merges the CRDT state of `key` from all disks, and returns its contents as a map from name to value.
fn merged_entries(
    disks: &Disks,
    key: &Bytes,
    kind: Kind,
) -> Result<BTreeMap<Bytes, Bytes>, Violation> {
    let mut merged = Cell::default();
    for cell in disks.values().filter_map(|cells| cells.get(key)) {
        merged.merge(cell, &KeepSiblings);
    }
    let state = crdt::merged_state(kind, &merged, Wall(0))
        .map_err(|error| Violation::new("data types can be read", error.to_string()))?;
    let owned = |(name, value): (&Bytes, &Bytes)| (name.clone(), value.clone());
    Ok(match &state {
        crdt::State::OrSet(set) => set
            .elements()
            .map(|name| owned((name, &Bytes::new())))
            .collect(),
        crdt::State::Map(map) => map.fields().map(owned).collect(),
        crdt::State::Register(register) => {
            let value = register.value().into_iter();
            value.map(|value| owned((&Bytes::new(), value))).collect()
        }
        crdt::State::GCounter(_) | crdt::State::PnCounter(_) => BTreeMap::new(),
    })
}
