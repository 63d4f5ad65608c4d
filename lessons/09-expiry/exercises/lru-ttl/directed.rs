//! Directed tests for the LRU cache with TTLs, for the inputs that random cases don't contain.

use super::{check_against_model, random_calls_with_time_scale};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::edge_cases::{
    MANY, MARKER_VALUES, SIMILAR_KEYS, cases_with_large_times, check_after_many_steps,
};
use crate::{Step, call};

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "Times and TTLs can exceed 32 bits",
            check_against_model,
            cases_with_large_times(random_calls_with_time_scale),
        ),
        directed_rule(
            "Similar keys are different keys",
            check_against_model,
            [similar_keys()],
        ),
        directed_rule(
            "No string is reserved as a marker",
            check_against_model,
            MARKER_VALUES.map(|value| steps![new(1), put(0, "a", value, 5), get(0, "a"), size(0)]),
        ),
        directed_rule(
            "Hundreds of keys can be live, and expire at once",
            |done| check_after_many_steps(done, check_against_model),
            [
                steps![put(0, "a", "tea", 900), size(0), size(500)],
                steps![get(500, "k259"), get(500, "k99")],
            ]
            .map(after_many_keys),
        ),
    ]
}

fn similar_keys() -> Vec<Step> {
    let mut steps = steps![new(SIMILAR_KEYS.len())];
    steps.extend(SIMILAR_KEYS.map(|key| call!("put", 0, key, key, 11)));
    steps.extend(SIMILAR_KEYS.map(|key| call!("get", 1, key)));
    steps.extend(steps![put(1, "a", "tea", 50), size(10), size(11)]);
    steps
}

fn after_many_keys(last: Vec<Step>) -> Vec<Step> {
    let puts = (0..MANY).map(|at| call!("put", 0, format!("k{at}"), "milk", 500));
    [steps![new(MANY)], puts.collect(), last].concat()
}
