//! Directed tests for the LRU cache exercise, for the rules that need more calls than an example.

use super::check_against_model;
use crate::check::{DirectedRule, directed_rule, steps};
use crate::edge_cases::{MANY, MARKER_VALUES, SIMILAR_KEYS, check_after_many_steps};
use crate::{Step, call};

const KEYS: [&str; 4] = ["a", "b", "c", "d"];

/// Fills a cache, runs `steps`, and then reveals the order by evicting every key.
fn eviction_order_case(steps: Vec<Step>) -> Vec<Step> {
    let puts = |keys: [&str; 4]| keys.map(|key| call!("put", key, "milk")).to_vec();
    [
        steps![new(4)],
        puts(KEYS),
        steps,
        puts(["e", "f", "g", "h"]),
    ]
    .concat()
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let pairs = || {
        KEYS.into_iter()
            .flat_map(|first| KEYS.map(|second| (first, second)))
    };
    vec![
        directed_rule(
            "A use moves a key to the end of the order from any position",
            check_against_model,
            pairs()
                .map(|(first, second)| eviction_order_case(steps![get(first), put(second, "tea")])),
        ),
        directed_rule(
            "A delete at any position keeps the order of the other keys",
            check_against_model,
            pairs().map(|(first, second)| eviction_order_case(steps![delete(first), get(second)])),
        ),
        directed_rule(
            "Similar keys are different keys",
            check_against_model,
            [similar_keys()],
        ),
        directed_rule(
            "No string is reserved as a marker",
            check_against_model,
            MARKER_VALUES.map(|value| steps![new(1), put("a", value), get("a"), delete("a")]),
        ),
        directed_rule(
            "A large cache evicts exactly at its capacity",
            |done| check_after_many_steps(done, check_against_model),
            [many_keys()],
        ),
    ]
}

pub(crate) fn similar_keys() -> Vec<Step> {
    let mut steps = steps![new(SIMILAR_KEYS.len())];
    steps.extend(SIMILAR_KEYS.map(|key| call!("put", key, key)));
    steps.extend(SIMILAR_KEYS.map(|key| call!("get", key)));
    steps.extend((0..SIMILAR_KEYS.len()).map(|at| call!("put", format!("new{at}"), "tea")));
    steps
}

pub(crate) fn many_keys() -> Vec<Step> {
    let mut steps = steps![new(MANY)];
    steps.extend((0..MANY).map(|at| call!("put", format!("k{at}"), "milk")));
    steps.extend(steps![get("k0"), put("a", "tea"), put("b", "tea"), size()]);
    steps
}
