//! Directed tests for the in-memory database. Each is a property with one case, so that it belongs to a level.

use kvorum::base::rng::Rng;

use crate::check::steps;
use crate::edge_cases::{LARGE_TIMES, MARKER_VALUES};
use crate::{Step, call};

/// The greatest time or TTL that the task allows.
const TIME_MS_MAX: i64 = 999_999_999_999_999;
/// Keys and fields that collide if they are joined, swapped or parsed. `an` and `c0` have the same hash code in Java.
const NAMES: [(&str, &str); 12] = [
    ("a", "bc"),
    ("ab", "c"),
    ("bc", "a"),
    ("a:b", "c"),
    ("a", "b:c"),
    ("a:", "c"),
    ("a", ":c"),
    ("a", "bzz"),
    ("an", "1"),
    ("an", "01"),
    ("c0", "1"),
    ("azz", "c"),
];

/// Writes every name with a TTL of its own, and reads the TTLs back.
fn distinct_ttls() -> Vec<Step> {
    let puts = NAMES
        .into_iter()
        .zip(1..)
        .map(|((key, field), ttl_ms)| call!("put_with_ttl", key, field, "x", ttl_ms));
    puts.chain(NAMES.map(|(key, field)| call!("ttl", key, field)))
        .collect()
}

fn distinct_values() -> Vec<Step> {
    let puts = NAMES
        .into_iter()
        .enumerate()
        .map(|(at, (key, field))| call!("put", key, field, format!("v{at}")));
    [steps![new()], puts.collect()].concat()
}

pub(super) fn similar_names(_: &mut Rng) -> Vec<Step> {
    let reads = NAMES.map(|(key, field)| steps![size(), get(key, field), delete(key, field)]);
    [distinct_values(), reads.concat()].concat()
}

pub(super) fn marker_values(_: &mut Rng) -> Vec<Step> {
    let calls = MARKER_VALUES.map(|value| steps![put("a", "b", value), get("a", "b")]);
    [steps![new()], calls.concat()].concat()
}

pub(super) fn similar_prefixes(_: &mut Rng) -> Vec<Step> {
    let scans = ["", "a", "a:", "b", "b:", ":", "0"]
        .map(|prefix| steps![keys(prefix), scan("a", prefix), scan("an", prefix)]);
    [distinct_values(), scans.concat()].concat()
}

pub(super) fn large_ttls(_: &mut Rng) -> Vec<Step> {
    let mut steps = [steps![new(), put("ann", "city", "Oslo")], distinct_ttls()].concat();
    for time in LARGE_TIMES.into_iter().chain([TIME_MS_MAX]) {
        steps.extend(steps![
            set_time(time - 2),
            put_with_ttl("bob", "plan", "free", time),
            put_with_ttl("bob", "code", "42", 2),
            set_time(time - 1),
            ttl("bob", "code"),
            set_time(time),
            scan("bob", ""),
            ttl("bob", "plan"),
            get("ann", "city")
        ]);
    }
    steps
}

pub(super) fn backup_at_large_timestamps_case(_: &mut Rng) -> Vec<Step> {
    let mut steps = distinct_values();
    for time in LARGE_TIMES {
        steps.extend(steps![
            set_time(time),
            put_with_ttl("bob", "code", "41", 1),
            backup(),
            put_with_ttl("bob", "code", "a:b,c|d=e", time + 1),
            backup()
        ]);
    }
    steps.push(call!("set_time", TIME_MS_MAX));
    for at_ms in LARGE_TIMES.into_iter().flat_map(|time| [time - 1, time]) {
        steps.extend(steps![restore(at_ms), ttl("bob", "code"), ttl("a", "bc")]);
    }
    steps.extend(steps![keys(""), scan("a", ""), get("bob", "code")]);
    steps
}
