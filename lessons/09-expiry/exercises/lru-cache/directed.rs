//! Directed tests for the LRU cache exercise, for the rules that need more calls than an example.

use super::matches_model;
use crate::check::{DirectedRule, rule, steps};
use crate::{Step, call};

const KEYS: [&str; 4] = ["a", "b", "c", "d"];

/// Fills a cache, runs `steps`, and then reveals the order by evicting every key.
fn case(steps: Vec<Step>) -> Vec<Step> {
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
        rule(
            "A use moves a key to the end of the order from any position",
            matches_model,
            pairs().map(|(first, second)| case(steps![get(first), put(second, "tea")])),
        ),
        rule(
            "A delete at any position keeps the order of the other keys",
            matches_model,
            pairs().map(|(first, second)| case(steps![delete(first), get(second)])),
        ),
    ]
}
