//! Generates updates, removals and deletes for every CRDT type, on a small number of keys.

use super::settings::FaultMix;
use crate::base::rng::Rng;

/// For each CRDT type: the table name, the conflict policy, the update templates and the removal template. In a
/// template, `#` becomes a small random number and `%` a unique one.
const TYPES: [(&str, &str, &[&str], Option<&str>); 5] = [
    ("count", "counter", &["incr K #", "incr K -#"], None),
    ("likes", "gcounter", &["incr K #"], None),
    ("tags", "orset", &["add K x#"], Some("remove K x#")),
    ("user", "map", &["set K f#:v%"], Some("unset K f#")),
    ("flag", "register", &["set K v%"], None),
];
/// The number of keys in each CRDT table.
const KEYS: u64 = 2;
/// The number of distinct set elements and map fields.
const PARTS: u64 = 4;

/// Returns the script lines that create the CRDT tables.
pub(super) fn crdt_table_lines() -> impl Iterator<Item = String> {
    let types = TYPES.into_iter();
    types.map(|(name, conflict, ..)| format!("table {name} conflict={conflict}"))
}

/// Generates a request on a random CRDT table. The flag is true if the request has an idempotency key and so may be
/// retried.
pub(super) fn random_crdt_request(rng: &mut Rng, mix: &FaultMix, number: u64) -> (String, bool) {
    // Choose counters most often, because a sum has more ways to go wrong.
    let (table, _, changes, removal) = TYPES[rng.index(TYPES.len() + 2).saturating_sub(2)];
    let key = format!("{}{}", &table[..1], rng.below(KEYS));
    let (line, context) = match (rng.below(10), removal) {
        (0..=1, _) => return (format!("get {key} table={table} as ${key}"), false),
        (2, _) if mix.deletes => ("delete K", rng.chance(0.3)),
        (2..=4, Some(removal)) => (removal, rng.chance(0.2)),
        _ => (changes[rng.index(changes.len())], false),
    };
    let part = 1 + rng.below(PARTS);
    let line = line
        .replace('K', &key)
        .replace('#', &part.to_string())
        .replace('%', &number.to_string());
    // Don't combine a context with an idempotency key. A retry must be identical, and the context variable may change
    // in between.
    if context {
        return (format!("{line} table={table} context=${key}"), false);
    }
    if mix.tokens && rng.chance(0.5) {
        return (format!("{line} table={table} token={number}"), true);
    }
    (format!("{line} table={table}"), false)
}
