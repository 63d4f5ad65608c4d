//! Directed tests for the snapshot store exercise, for the rules that need more calls than an example.

use super::check_against_model;
use crate::check::{DirectedRule, directed_rule, steps};
use crate::edge_cases::{MANY, MARKER_VALUES, SIMILAR_KEYS, check_after_many_steps};
use crate::{Step, call};

pub(crate) fn rules() -> Vec<DirectedRule> {
    let mut many = steps![new()];
    many.extend((0..20).flat_map(|id| steps![put("a", format!("v{id}")), snapshot()]));
    many.extend((0..20).map(|id| call!("get_at", id, "a")));
    vec![
        directed_rule(
            "A key that was never written is missing",
            check_against_model,
            [steps![
                new(),
                get("a"),
                delete("a"),
                snapshot(),
                get_at(0, "a")
            ]],
        ),
        directed_rule(
            "Every one of many snapshots stays readable",
            check_against_model,
            [many],
        ),
        directed_rule(
            "Similar keys are different keys",
            check_against_model,
            [similar_keys()],
        ),
        directed_rule(
            "No string is reserved as a marker",
            check_against_model,
            MARKER_VALUES.map(|value| {
                steps![
                    new(),
                    put("a", value),
                    snapshot(),
                    get("a"),
                    delete("a"),
                    get_at(0, "a")
                ]
            }),
        ),
        directed_rule(
            "A store can have hundreds of snapshots",
            |done| check_after_many_steps(done, check_against_model),
            [many_snapshots()],
        ),
    ]
}

/// Joined into one string, "k1" in snapshot 1 is the same as "k" in snapshot 11.
fn similar_keys() -> Vec<Step> {
    let mut steps = steps![new()];
    for id in 0..=11 {
        if id % 10 == 1 {
            steps.extend(SIMILAR_KEYS.map(|key| call!("put", key, format!("{key} v{id}"))));
        }
        steps.push(call!("snapshot"));
    }
    steps.extend(
        SIMILAR_KEYS
            .map(|key| steps![get_at(1, key), get_at(11, key)])
            .concat(),
    );
    steps
}

fn many_snapshots() -> Vec<Step> {
    let mut steps = steps![new(), put("a", "milk")];
    steps.extend(vec![call!("snapshot"); MANY]);
    steps.extend(steps![
        put("a", "tea"),
        put("a", "rice"),
        snapshot(),
        delete("a")
    ]);
    steps.extend([0, MANY - 1, MANY].map(|id| call!("get_at", id, "a")));
    steps
}
