//! Directed tests for the LFU cache exercise, for the rules that need more calls than an example.

use super::super::lru_cache::directed::{many_keys, similar_keys};
use super::check_against_model;
use crate::check::{DirectedRule, directed_rule, steps};
use crate::edge_cases::{MANY, MARKER_VALUES, check_after_many_steps};
use crate::{Step, call};

pub(super) const KEYS: [&str; 3] = ["a", "b", "c"];

/// Fills a cache, runs `steps`, and then reveals the order by evicting every key. Each new key is used until it has
/// more uses than any of the old ones, or else it would be the next victim itself.
pub(super) fn eviction_order_case(steps: Vec<Step>) -> Vec<Step> {
    let uses_of = |key: &str| steps.iter().filter(|it| it.text_argument(0) == key).count();
    let uses = KEYS.map(uses_of).into_iter().max().unwrap_or(0);
    let mut all = steps![new(KEYS.len())];
    all.extend(KEYS.map(|key| call!("put", key, "milk")));
    all.extend(steps);
    for key in ["x", "y", "z"] {
        all.push(call!("put", key, "tea"));
        all.extend(vec![call!("get", key); uses]);
    }
    all
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let pairs = || {
        KEYS.into_iter()
            .flat_map(|first| KEYS.map(|second| (first, second)))
    };
    vec![
        directed_rule(
            "A read and an update each add one use, to a key in any position",
            check_against_model,
            pairs().flat_map(|(first, second)| {
                [
                    eviction_order_case(steps![get(first), put(second, "tea")]),
                    eviction_order_case(steps![put(first, "tea"), get(second)]),
                ]
            }),
        ),
        directed_rule(
            "A delete at any position keeps the order of the other keys",
            check_against_model,
            pairs().map(|(first, second)| {
                eviction_order_case(steps![get(first), delete(second), get("b"), get("c")])
            }),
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
        directed_rule(
            "Large counts are exact",
            |done| check_after_many_steps(done, check_against_model),
            [many_uses()],
        ),
    ]
}

/// Gives the older key one use more than the newer one, so that a tie would evict the wrong key.
fn many_uses() -> Vec<Step> {
    let mut steps = steps![new(2), put("a", "milk"), put("b", "tea")];
    steps.extend(vec![call!("get", "a"); MANY + 1]);
    steps.extend(vec![call!("get", "b"); MANY]);
    steps.push(call!("put", "c", "rice"));
    steps
}
