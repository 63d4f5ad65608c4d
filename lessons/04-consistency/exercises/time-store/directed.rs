//! Directed tests for the time-based store exercise, for the rules that need more calls than an example.

use super::{check_against_model, random_calls_with_time_scale};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::edge_cases::{
    MANY, MARKER_VALUES, SIMILAR_KEYS, cases_with_large_times, check_after_many_steps,
};
use crate::{Step, call};

pub(crate) fn rules() -> Vec<DirectedRule> {
    let mut steps = steps![new()];
    // These are the even timestamps below 40, out of order.
    let times = (0..20).map(|number| number * 7 % 20 * 2);
    steps.extend(times.map(|time| call!("put", "price", format!("v{time}"), time)));
    steps.extend((0..40).map(|time| call!("get", "price", time)));
    vec![
        directed_rule(
            "Every version of a long history stays readable",
            check_against_model,
            [steps],
        ),
        directed_rule(
            "Timestamps and their differences can exceed 32 bits",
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
            MARKER_VALUES.map(|value| steps![new(), put("a", value, 1), get("a", 1)]),
        ),
        directed_rule(
            "A key can have hundreds of versions",
            |done| check_after_many_steps(done, check_against_model),
            [many_versions()],
        ),
    ]
}

/// Joined into one string, "k1" at time 1 is the same as "k" at time 11.
fn similar_keys() -> Vec<Step> {
    let versions = [1, 11]
        .map(|time| SIMILAR_KEYS.map(|key| (key, time)))
        .concat();
    let puts = versions
        .iter()
        .enumerate()
        .map(|(at, &(key, time))| call!("put", key, format!("v{at}"), time));
    let gets = Vec::from_iter(versions.iter().map(|&(key, time)| call!("get", key, time)));
    [
        steps![new()],
        puts.collect(),
        steps![delete("k1", 2), get("k", 12)],
        gets,
    ]
    .concat()
}

fn many_versions() -> Vec<Step> {
    let mut steps = steps![new()];
    steps.extend((0..MANY).map(|time| call!("put", "a", format!("v{time}"), time)));
    steps.extend([0, 99, MANY].map(|time| call!("get", "a", time)));
    steps
}
